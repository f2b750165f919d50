package io.berth.examples.alone;

import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.ResourceName;
import io.fabric8.kubernetes.api.model.Pod;

/** Effective requests with {@code berth-framework-api} alone. */
final class Requests {
  private Requests() {}

  /** Returns the thousandths of a CPU that the pod takes on its node. */
  static long milliCpu(Pod pod) {
    return EffectiveRequests.upstream().of(pod).onNode().get(ResourceName.CPU);
  }
}
