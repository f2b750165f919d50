package io.berth.conformance.histories.dra;

import io.berth.conformance.histories.Seen;
import io.berth.conformance.histories.ThemeRun;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/** Nodes that offer GPUs through a device plugin and through the driver. Their pods use only one offer, except in the plain profile. */
final class DoubleOffers {
  private final Set<String> withPlugin = new HashSet<>();
  private final Set<String> withDriver = new HashSet<>();

  /** Remembers the present offers, and the nodes to which claims tie GPUs. Pods keep their GPUs when an offer ends. */
  void note(Seen seen) {
    seen.all(ResourceKind.NODES).stream().filter(Devices::hasGpus).forEach(node -> withPlugin.add(node.getMetadata().getName()));
    seen.all(ResourceKind.RESOURCE_SLICES).stream().filter(slice -> PoolSpec.DRIVER.equals(slice.getSpec().getDriver()))
        .flatMap(slice -> Stream.ofNullable(slice.getSpec().getNodeName())).forEach(withDriver::add);
    seen.all(ResourceKind.RESOURCE_CLAIMS).stream().flatMap(claim -> Stream.ofNullable(claim.getStatus()))
        .flatMap(status -> Stream.ofNullable(status.getAllocation()))
        .filter(allocation -> allocation.getDevices().getResults().stream().anyMatch(device -> PoolSpec.DRIVER.equals(device.getDriver())))
        .flatMap(allocation -> Stream.ofNullable(allocation.getNodeSelector()))
        .flatMap(selector -> selector.getNodeSelectorTerms().stream())
        .flatMap(term -> term.getMatchFields().stream()).forEach(field -> withDriver.addAll(field.getValues()));
  }

  boolean exist() {
    return !Collections.disjoint(withPlugin, withDriver);
  }

  /** Returns whether the pod and another one on the node may use different offers. Any claim may be for GPUs. */
  boolean mayConflict(ThemeRun.Question question) {
    note(question.seen());
    Pod pod = question.pod();
    String node = question.node().getMetadata().getName();
    return withPlugin.contains(node) && withDriver.contains(node) && neighbours(question)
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
