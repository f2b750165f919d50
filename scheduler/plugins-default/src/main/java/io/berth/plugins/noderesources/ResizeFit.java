package io.berth.plugins.noderesources;

import io.berth.framework.StateData;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.DeferredResizes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The fit of a deferred resize on the pod's own node. As in the kubelet's admission, other pods with a deferred resize count with what they
 * have, not with what they want: otherwise two resizes would block each other where there is room for one.
 *
 * <p>The pod itself is fitted by upstream's sum, since the kubelet decides. If its containers go from 3 and 1 CPUs to 1 and 4, it needs
 * room for 5, although the rule {@code perContainer} charges it 7 until then.
 *
 * <p>Source: pkg/scheduler/framework/plugins/helper/resource_fit.go (effectiveRequestedForResize), v1.38.0-rc.0.
 */
final class ResizeFit implements StateData<ResizeFit> {
  private final FitRequest request;
  /** The part of the pod's charge on its node that the kubelet does not ask for. */
  private final Resources surcharge;

  /** The part of each other deferred pod's requests that is not granted yet, by UID. */
  private final Map<String, Resources> ungranted = new HashMap<>();

  ResizeFit(FitRequest request, PodInfo pod, @Nullable NodeInfo node, EffectiveRequests requests, EffectiveRequests ofKubelet) {
    this.request = request;
    surcharge = requests.name().equals(EffectiveRequests.perContainer().name())
        ? pod.resources().onNode().minus(ofKubelet.of(pod.pod()).onNode())
        : Resources.EMPTY;
    for (PodInfo other : node == null ? List.<PodInfo>of() : node.pods()) {
      if (other.resizeDeferred() && !other.uid().equals(pod.uid())) {
        ungranted.put(other.uid(), DeferredResizes.ungrantedOf(other, requests));
      }
    }
  }

  /** Checks a node that already counts the pod. A dry run may have removed other pods from it. */
  Status check(PodInfo pod, NodeInfo node) {
    Resources used = node.requested().minus(pod.resources().incoming()).minus(surcharge);
    for (Map.Entry<String, Resources> other : ungranted.entrySet()) {
      if (node.pod(other.getKey()) != null) {
        used = used.minus(other.getValue());
      }
    }
    return request.check(false, node.allocatable(), used);
  }

  @Override
  public ResizeFit copy() {
    return this;
  }
}
