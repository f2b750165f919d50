package io.berth.queues.internal.reasons;

import io.berth.framework.Snapshot;
import io.berth.framework.cluster.Lister;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.selector.NodeSelectorMatcher;
import io.berth.objects.internal.nodes.NodeStates;
import io.berth.queues.internal.accounting.NodeNeeds;
import io.berth.queues.internal.accounting.NodeOutages;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.waiting.Refusal;
import io.berth.services.internal.waiting.WaitMessage;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Explains the wait of a pod whose claim is kept by a pod on an unreachable node. No kubelet confirms the end of such a pod, so the claim
 * stays there however many other pods end.
 */
final class ClaimsOfLostPods {
  private final Lister<ResourceClaim> claims;
  private final HeldRoom held;
  private final NodeOutages outages;

  ClaimsOfLostPods(Lister<ResourceClaim> claims, HeldRoom held, NodeOutages outages) {
    this.claims = claims;
    this.held = held;
    this.outages = outages;
  }

  /** This runs for each failed pod, so it reads all nodes only if a lost pod names one of the pod's claims. */
  Optional<Refusal> refusalOf(PodInfo pod, Snapshot snapshot) {
    List<String> named = NodeNeeds.namedClaims(pod).toList();
    if (named.isEmpty() && !held.hasExclusiveVolume(pod)) {
      return Optional.empty();
    }
    Map<String, Boolean> outOfReach = new HashMap<>();
    Predicate<PodInfo> keepsDevices = other -> other.namespace().equals(pod.namespace())
        && NodeNeeds.namedClaims(other).filter(named::contains)
            .anyMatch(name -> outOfReach.computeIfAbsent(name, _ -> isOutOfReach(pod.namespace(), name, snapshot)));
    Predicate<PodInfo> keepsVolume = held.rivalsForVolumesOf(pod);
    return outages.unreachableNodes().flatMap(name -> Stream.ofNullable(snapshot.node(name))).flatMap(node -> node.pods().stream())
        .filter(keepsDevices.or(keepsVolume)).findFirst()
        .map(lost -> WaitMessage.CLAIM_OF_LOST_POD.refusal(lost.nodeName(),
            keepsVolume.test(lost) ? "ReadWriteOncePod volume" : "ResourceClaim", lost.key(), lost.nodeName()));
  }

  /** Returns whether the claim is allocated, and only unreachable nodes can use its devices. */
  private boolean isOutOfReach(String namespace, String name, Snapshot snapshot) {
    NodeSelector selector = Optional.ofNullable(claims.get(namespace, name)).map(ResourceClaim::getStatus)
        .map(ResourceClaimStatus::getAllocation).map(AllocationResult::getNodeSelector).orElse(null);
    if (selector == null) {
      return false;
    }
    NodeSelectorMatcher matcher = NodeSelectorMatcher.of(selector);
    return snapshot.nodes().stream().filter(node -> matcher.matches(node.name(), node.labels())).allMatch(ClaimsOfLostPods::isUnreachable);
  }

  private static boolean isUnreachable(NodeInfo node) {
    return NodeStates.isUnreachable(node.node());
  }
}
