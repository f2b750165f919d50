package io.berth.whatif.internal.engine;

import io.berth.framework.Timers;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.workloads.ControllerRef;
import io.berth.simulator.InMemoryCluster;
import io.berth.whatif.internal.timeline.Changes;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

/** Creates the pods of a trace again when a plan has evicted them. They keep their names, by which the trace ends them. */
final class Replacements {
  private final InMemoryCluster cluster;
  private final Timers timers;
  private final Set<String> victims = new HashSet<>();
  private final Map<String, Instant> graceEnds = new HashMap<>();
  private Predicate<String> replacedElsewhere = uid -> false;

  Replacements(InMemoryCluster cluster, Timers timers) {
    this.cluster = cluster;
    this.timers = timers;
  }

  void start() {
    cluster.watch(ResourceKind.PODS, new Changes<Pod>(pod -> {}, (before, after) -> updated(after), this::deleted));
  }

  void leaveOut(Predicate<String> uids) {
    replacedElsewhere = uids;
  }

  /** Notes that a plan is about to evict the pod. */
  void expect(PodInfo victim) {
    if (ControllerRef.keyOf(victim) != null) {
      victims.add(victim.uid());
    }
  }

  private void updated(Pod pod) {
    Long grace = pod.getMetadata().getDeletionGracePeriodSeconds();
    if (grace != null && victims.contains(pod.getMetadata().getUid())) {
      graceEnds.putIfAbsent(pod.getMetadata().getUid(), timers.now().plusSeconds(grace));
    }
  }

  /** A victim that the trace removes before its grace period is over is not replaced. */
  private void deleted(Pod pod) {
    String uid = pod.getMetadata().getUid();
    boolean early = timers.now().isBefore(Objects.requireNonNullElse(graceEnds.remove(uid), Instant.MIN));
    if (victims.remove(uid) && !early && !replacedElsewhere.test(uid) && wasEvicted(pod) && cluster.get(pod) == null) {
      cluster.create(successor(pod));
    }
  }

  private static boolean wasEvicted(Pod pod) {
    return pod.getStatus().getConditions().stream().anyMatch(condition -> "DisruptionTarget".equals(condition.getType()));
  }

  /** A pod with a UID is not admitted again, which a dump without its priority classes would fail. */
  private static Pod successor(Pod pod) {
    return new PodBuilder(pod)
        .editMetadata()
        .withUid(UUID.nameUUIDFromBytes(pod.getMetadata().getUid().getBytes(StandardCharsets.UTF_8)).toString())
        .withResourceVersion(null)
        .withCreationTimestamp(null)
        .withDeletionTimestamp(null)
        .withDeletionGracePeriodSeconds(null)
        .endMetadata()
        .editSpec().withNodeName(null).endSpec()
        .withNewStatus().withPhase("Pending").endStatus()
        .build();
  }
}
