package io.berth.queues.internal.backfill;

import io.berth.framework.Handle;
import io.berth.framework.metrics.Gauge;
import io.berth.framework.metrics.SchedulerMetrics;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.room.JobRoom;
import io.berth.services.internal.room.RoomHold;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The gauges of held room and of turns. */
final class HoldMetrics {
  private static final Duration AGE_INTERVAL = Duration.ofSeconds(15);
  private static final String EVICTION = "eviction";
  private static final String MISSING_MEMBERS = "missing_members";
  private static final String TURN = "turn";

  private final Handle handle;
  private final BackfillQueueView queues;
  private final List<Turn> turns;
  private final Gauge gpus;
  private final Gauge count;
  private final Gauge age;
  /** Counted when a hold begins, since the claims of a lost member do not last. */
  private final Map<RoomHold, BigDecimal> gpusByHold = new HashMap<>();
  private final Map<String, BigDecimal> gpusByLabel = new HashMap<>();

  private HoldMetrics(Handle handle, BackfillQueueView queues, List<Turn> turns) {
    this.handle = handle;
    this.queues = queues;
    this.turns = turns;
    SchedulerMetrics metrics = handle.metrics();
    gpus = metrics.gauge("berth_held_gpus", "GPUs of the pods that room is held for, free or still in use.", "reason");
    count = metrics.gauge("berth_turns", "Waiting jobs whose turn it is.");
    age = metrics.gauge("berth_oldest_turn_age_seconds", "The time since the oldest turn began; 0 if there is none.");
  }

  /** Follows the store of held room, and reads the list of turns whenever that store changes. */
  static void publish(Handle handle, BackfillQueueView queues, List<Turn> turns) {
    if (!handle.metrics().equals(SchedulerMetrics.NONE)) {
      var metrics = new HoldMetrics(handle, queues, turns);
      List.of(EVICTION, MISSING_MEMBERS, TURN).forEach(label -> metrics.add(label, BigDecimal.ZERO));
      metrics.publishTurns();
      SchedulerServices.of(handle).held.onChange(metrics::changed);
      handle.every(AGE_INTERVAL, metrics::publishTurns);
    }
  }

  private void changed(RoomHold hold, boolean inForce) {
    BigDecimal after = inForce ? queues.gpusOf(hold) : BigDecimal.ZERO;
    BigDecimal before = inForce ? gpusByHold.put(hold, after) : gpusByHold.remove(hold);
    add(labelOf(hold), before == null ? after : after.subtract(before));
    publishTurns();
  }

  private static String labelOf(RoomHold hold) {
    if (!(hold instanceof JobRoom job)) {
      return EVICTION;
    }
    return switch (job.reason()) {
      case LOST_MEMBERS, LOST_JOB, REPLICAS, LATER_PODS, KEPT_PLACES -> MISSING_MEMBERS;
      case TURN, TURN_AT_LIMIT, STARTING_NODES -> TURN;
    };
  }

  private void add(String label, BigDecimal difference) {
    gpus.set(gpusByLabel.merge(label, difference, BigDecimal::add).doubleValue(), label);
  }

  private void publishTurns() {
    Instant now = handle.timers().now();
    count.set(turns.size());
    age.set((double) Duration.between(turns.stream().map(Turn::began).min(Comparator.naturalOrder()).orElse(now), now).toSeconds());
  }
}
