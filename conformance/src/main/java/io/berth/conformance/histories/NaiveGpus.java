package io.berth.conformance.histories;

import static java.util.Objects.requireNonNull;

import io.berth.conformance.histories.dra.NaiveCharges;
import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.PodResourceClaimStatus;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The GPUs of pods and nodes in millionths, counted from scratch. */
final class NaiveGpus {
  static final long ONE = NaiveCharges.ONE;
  private static final long MOST_DEVICES_OF_A_CLAIM = 32;

  private final Seen seen;
  private final NaiveCharges devices;
  private final Map<String, ResourceClaim> claims = new HashMap<>();
  private final Map<String, NaiveCharges.Charge> charges = new HashMap<>();

  NaiveGpus(Seen seen) {
    this.seen = seen;
    this.devices = new NaiveCharges(seen);
    seen.all(ResourceKind.RESOURCE_CLAIMS).stream().filter(claim -> !NaiveCharges.isForExtendedResources(claim))
        .forEach(claim -> claims.put(claim.getMetadata().getNamespace() + "/" + claim.getMetadata().getName(), claim));
  }

  /** Returns the GPUs that the pods' claims have, each claim once. Where several charges may be right, this is the least. */
  long of(Stream<Pod> pods) {
    return claims.isEmpty() ? 0 : pods.flatMap(this::claimsOf).distinct().mapToLong(claim -> charge(claim).least()).sum();
  }

  /** Returns the least that so many units of the pod's extended resource cost. */
  long ofResource(Pod pod, long units) {
    return units > 0 && devices.hasWholeGpus(pod) ? units * ONE : 0;
  }

  /** Returns the most that the pod may be charged: a whole GPU for each device. A claim that is not allocated yet may get any number. */
  long mostOf(Pod pod) {
    long claimed = claimsOf(pod).map(key -> requireNonNull(claims.get(key)).getStatus())
        .mapToLong(status -> status == null || status.getAllocation() == null ? MOST_DEVICES_OF_A_CLAIM
            : status.getAllocation().getDevices().getResults().size())
        .sum();
    return (claimed + NaivePod.of(pod).takes().getOrDefault(NodeSpec.GPU, 0L)) * ONE;
  }

  boolean mayHaveGpus(Pod pod) {
    return asksForResource(pod) || claimsOf(pod).findAny().isPresent();
  }

  /** Returns whether only one charge is right for each pod: each claim in use belongs to one pod, and its devices have one size. */
  boolean areExact() {
    return areExactFor(seen.all(ResourceKind.PODS));
  }

  boolean areExactFor(Collection<Pod> pods) {
    return pods.stream().allMatch(pod -> (!asksForResource(pod) || devices.hasWholeGpus(pod))
        && claimsOf(pod)
            .allMatch(claim -> charge(claim).exact() && !requireNonNull(claims.get(claim)).getMetadata().getOwnerReferences().isEmpty()));
  }

  /** Returns the node's GPUs. Its device plugin and its driver publish the same ones. */
  long on(Node node) {
    long ofPlugin = NaivePod.amounts(node.getStatus().getAllocatable()).getOrDefault(NodeSpec.GPU, 0L) * ONE;
    return Math.max(ofPlugin, devices.publishedOn(node.getMetadata().getName()));
  }

  /** Returns the node's tainted GPUs, apart from those that these pods use. */
  long taintedOn(Node node, List<Pod> except) {
    return devices.taintedOn(node.getMetadata().getName()) - except.stream().flatMap(this::claimsOf).distinct()
        .mapToLong(key -> devices.taintedPartOf(requireNonNull(claims.get(key)))).sum();
  }

  private static boolean asksForResource(Pod pod) {
    return NaivePod.of(pod).takes().getOrDefault(NodeSpec.GPU, 0L) > 0;
  }

  private NaiveCharges.Charge charge(String claim) {
    return charges.computeIfAbsent(claim, key -> devices.of(requireNonNull(claims.get(key))));
  }

  private Stream<String> claimsOf(Pod pod) {
    return Stream.concat(
        pod.getSpec().getResourceClaims().stream().map(PodResourceClaim::getResourceClaimName),
        pod.getStatus().getResourceClaimStatuses().stream().map(PodResourceClaimStatus::getResourceClaimName))
        .map(name -> pod.getMetadata().getNamespace() + "/" + name).filter(claims::containsKey);
  }
}
