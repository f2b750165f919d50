package io.berth.plugins.noderesources;

import io.berth.framework.StateData;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.DeferredResizes;
import java.util.Map;
import java.util.Set;

/**
 * The fit of a replica on the nodes that are held for it, and on which a pod asks to grow. A resize that the kubelet cannot grant counts
 * with what it has. At its target, it would take the replica's room although that stays free.
 */
record ReplacementFit(FitRequest request, Set<String> nodes, EffectiveRequests requests) implements StateData<ReplacementFit> {
  Status check(NodeInfo node) {
    if (!nodes.contains(node.name())) {
      return request.check(node);
    }
    Map<String, Resources> sizes = DeferredResizes.expectedSizes(node.pods(), node.allocatable(), requests);
    Resources used = node.requested();
    for (PodInfo other : node.pods()) {
      used = used.minus(other.resources().onNode()).plus(sizes.getOrDefault(other.uid(), Resources.EMPTY));
    }
    return request.check(node.podCount() >= node.allowedPodNumber(), node.allocatable(), used);
  }

  @Override
  public ReplacementFit copy() {
    return this;
  }
}
