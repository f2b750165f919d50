package io.berth.conformance.histories.dra;

import io.berth.conformance.histories.Seen;
import io.berth.conformance.histories.ThemeRun;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.stream.Stream;

/** Nodes that offer GPUs through a device plugin and through the driver. Their pods use only one offer, except in the plain profile. */
final class DoubleOffers {
  private DoubleOffers() {}

  static boolean existOn(Node node, Seen seen) {
    return Devices.hasGpus(node) && seen.all(ResourceKind.RESOURCE_SLICES).stream().anyMatch(
        slice -> node.getMetadata().getName().equals(slice.getSpec().getNodeName()) && PoolSpec.DRIVER.equals(slice.getSpec().getDriver()));
  }

  /** Returns whether the pod and another one on the node may use different offers. Any claim may be for GPUs. */
  static boolean mayConflict(ThemeRun.Question question) {
    Pod pod = question.pod();
    return existOn(question.node(), question.seen()) && neighbours(question)
        .anyMatch(other -> (Devices.gpus(pod) > 0 && hasClaims(other)) || (hasClaims(pod) && Devices.gpus(other) > 0));
  }

  private static Stream<Pod> neighbours(ThemeRun.Question question) {
    String node = question.node().getMetadata().getName();
    return Stream
        .concat(question.seen().all(ResourceKind.PODS).stream().filter(pod -> node.equals(pod.getSpec().getNodeName())),
            Stream.concat(question.seen().chosen().stream(), question.beside().stream()).filter(pod -> node.equals(pod.nodeName()))
                .map(PodInfo::pod))
        .filter(pod -> !question.gone().contains(pod.getMetadata().getUid())
            && !pod.getMetadata().getUid().equals(question.pod().getMetadata().getUid()));
  }

  private static boolean hasClaims(Pod pod) {
    return !pod.getSpec().getResourceClaims().isEmpty()
        || (pod.getStatus() != null && pod.getStatus().getExtendedResourceClaimStatus() != null);
  }
}
