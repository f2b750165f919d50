package io.berth.queues.internal.accounting;

import io.berth.framework.Handle;
import io.berth.framework.Timers;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.metrics.Gauge;
import io.berth.objects.internal.state.StatePart.Rank;
import io.berth.resize.queues.Finding;
import io.berth.resize.queues.Membership;
import io.berth.resize.queues.QueuePod;
import io.berth.services.internal.state.StoredState;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The placed pods whose queue does not exist or has no root. They are reported in a gauge, and by an event of each pod. If the queue has had
 * a root, they are protected for ten minutes: a department that is renamed, for example, is missing for a moment.
 */
final class OrphanPods {
  private static final Duration GRACE = Duration.ofMinutes(10);

  private final Timers timers;
  private final StoredState state;
  /** The queues that had a root when they were last looked at. */
  private final Set<String> rooted = new HashSet<>();
  private final Map<String, Instant> graceEnds = new HashMap<>();
  private final SchedulerQueues queues;
  private final Gauge gauge;
  private final FindingReporter events;
  /** The keys of the pods, by the queue that they name. */
  private final Map<String, List<String>> byQueue = new HashMap<>();

  /** A queue that has lost its root, in the {@link StoredState}. */
  private record Stored(String queue, Instant until) {}

  OrphanPods(Handle handle, StoredState state, SchedulerQueues queues) {
    this.queues = queues;
    timers = handle.timers();
    gauge = handle.metrics().gauge("berth_orphan_pods", "Placed pods whose queue does not exist or has no root.", "queue_name");
    events = FindingReporter.withoutLog(handle, this::findings); // the queue's own finding is logged
    this.state = state;
    state.add("lostQueues", Stored.class, Rank.ROOM, this::saveLost,
        entries -> entries.forEach(entry -> graceEnds.put(entry.queue, state.atMost(GRACE, entry.until))));
    state.add("queues", String.class, Rank.ROOM, () -> rooted.stream().sorted().toList(), this::restoreRooted);
  }

  private List<Stored> saveLost() {
    return graceEnds.entrySet().stream().sorted(Map.Entry.comparingByKey()).map(end -> new Stored(end.getKey(), end.getValue())).toList();
  }

  /** A queue may have lost its root while no scheduler was leading. */
  private void restoreRooted(List<String> names) {
    rooted.addAll(names);
    names.forEach(this::observe);
  }

  /** Returns the end of the protection of the queue's pods, or {@code null} if they are no orphans or it has ended. */
  @Nullable Instant protectedUntil(String queue) {
    observe(queue);
    Instant end = graceEnds.get(queue);
    return end != null && timers.now().isBefore(end) ? end : null;
  }

  private void observe(String queue) {
    if (queues.accounting().tree().defect(queue) == null) {
      if (rooted.add(queue)) {
        state.changed();
      }
      graceEnds.remove(queue);
    } else if (rooted.remove(queue)) {
      graceEnds.values().removeIf(timers.now()::isAfter);
      graceEnds.put(queue, timers.now().plus(GRACE));
      state.changed();
    }
  }

  /** Must be called after a change of the queue, its ancestors or its usage. */
  void update(String queue) {
    observe(queue);
    List<String> pods = queues.accounting().tree().defect(queue) == null
        ? List.of()
        : Stream.of(true, false).flatMap(preemptible -> queues.placed().in(queue, preemptible)).map(QueuePod::key).toList();
    List<String> before = pods.isEmpty() ? byQueue.remove(queue) : byQueue.put(queue, pods);
    Stream.concat(Stream.ofNullable(before).flatMap(List::stream), pods.stream()).forEach(events::changed);
    if (!pods.isEmpty()) {
      gauge.set(pods.size(), queue);
    } else if (before != null) {
      gauge.remove(queue);
    }
  }

  private List<Finding> findings(String key) {
    QueuePod pod = queues.accounting().pod(key);
    Membership member = pod == null || !pod.placed() ? null : queues.accounting().membership(pod);
    if (pod == null || member == null || member.queue().isEmpty() || queues.accounting().tree().defect(member.queue()) == null) {
      return List.of();
    }
    Instant end = protectedUntil(member.queue());
    String from = end == null ? "" : " from " + end.truncatedTo(ChronoUnit.SECONDS);
    String fate = member.preemptible() ? "the pod is the first victim of any reclaim" + from : "the pod runs outside of every share";
    return List.of(new Finding(
        ObjectRef.of(ResourceKind.PODS, queues.info(pod).pod()), "Orphan",
        fate + ": " + queues.accounting().tree().defect(member.queue())));
  }
}
