package io.berth.framework.usage;

import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.Resources;

/**
 * One pod's entry in a {@link Usage}.
 *
 * @param key the key that the pod is counted under
 * @param pod the latest version of the pod; a reserved pod has its node's name already
 * @param amount the resources counted for the pod
 */
public record Charge<K>(K key, PodInfo pod, Resources amount) {
  /** Returns whether the pod is bound to a node or reserved on one; otherwise it is pending. */
  public boolean allocated() {
    return !pod.nodeName().isEmpty();
  }
}
