package io.berth.conformance.histories;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.cluster.ResourceKind;
import io.berth.scenario.World;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** How far a pod has come. */
public final class PodStates {
  static final int SYSTEM_CRITICAL = 2_000_000_000;

  private static final Set<String> ENDED = Set.of("Succeeded", "Failed");

  private PodStates() {}

  /** Whether the pod is bound. */
  public static boolean hasNode(Pod pod) {
    String node = pod.getSpec().getNodeName();
    return node != null && !node.isEmpty();
  }

  /** Whether the pod runs no more and never will. */
  public static boolean isEnded(Pod pod) {
    return ENDED.contains(pod.getStatus().getPhase());
  }

  /** Returns whether a pod on the node has been deleted, and its grace period is not over. A rest may end just after an eviction. */
  public static boolean hasPodInGracePeriod(World world, String node) {
    return world.cluster().list(ResourceKind.PODS).stream().filter(pod -> node.equals(pod.getSpec().getNodeName()))
        .anyMatch(pod -> pod.isMarkedForDeletion() && Instant.parse(pod.getMetadata().getDeletionTimestamp()).isAfter(world.time().now()));
  }

  /** Whether the scheduler has a place to find for the pod. */
  static boolean waits(World world, Pod pod) {
    return world.isOurs(pod)
        && !hasNode(pod)
        && pod.getSpec().getSchedulingGates().isEmpty()
        && pod.getMetadata().getDeletionTimestamp() == null
        && !isEnded(pod);
  }

  /** Returns whether the pod reports that the winners' brake has stopped it. */
  static boolean isStopped(Pod pod) {
    return pod.getStatus().getConditions().stream().map(condition -> String.valueOf(condition.getMessage()))
        .anyMatch(text -> text.matches("(?s).*(were in vain|evictions are paused).*"));
  }

  /** Returns whether the pod's profile has the plugin. */
  static boolean isServedBy(World world, Pod pod, String plugin) {
    return world.profiles().stream()
        .filter(profile -> profile.schedulerName().equals(pod.getSpec().getSchedulerName()))
        .anyMatch(profile -> profile.plugins().stream().anyMatch(enabled -> enabled.name().equals(plugin)));
  }

  static int priority(Pod pod) {
    return requireNonNullElse(pod.getSpec().getPriority(), 0);
  }

  static boolean isSystemCritical(Pod pod) {
    return priority(pod) >= SYSTEM_CRITICAL;
  }

  static Set<String> uids(List<Pod> pods) {
    return pods.stream().map(pod -> pod.getMetadata().getUid()).collect(Collectors.toSet());
  }
}
