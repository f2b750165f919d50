package io.berth.queues.internal.backfill;

import io.berth.framework.Handle;
import io.berth.framework.metrics.Gauge;
import io.berth.framework.metrics.SchedulerMetrics;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.room.RoomHold;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The gauges of held room and of turns. */
final class HoldMetrics {
  private static final Duration AGE_INTERVAL = Duration.ofSeconds(15);

  private final Handle handle;
  private final BackfillQueueView queues;
  private final List<Turn> turns;
  private final Gauge gpus;
  private final Gauge count;
  private final Gauge age;
  /** Counted when a hold begins, since the claims of a lost member do not last. */
  private final Map<RoomHold, BigDecimal> gpusByHold = new HashMap<>();
  private final Map<RoomHold.Kind, BigDecimal> gpusByKind = new EnumMap<>(RoomHold.Kind.class);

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
      List.of(RoomHold.Kind.values()).forEach(kind -> metrics.add(kind, BigDecimal.ZERO));
      metrics.publishTurns();
      SchedulerServices.of(handle).held.onChange(metrics::changed);
      handle.every(AGE_INTERVAL, metrics::publishTurns);
    }
  }

  private void changed(RoomHold hold, boolean inForce) {
    BigDecimal after = inForce ? queues.gpusOf(hold) : BigDecimal.ZERO;
    BigDecimal before = inForce ? gpusByHold.put(hold, after) : gpusByHold.remove(hold);
    add(hold.kind(), before == null ? after : after.subtract(before));
    publishTurns();
  }

  private void add(RoomHold.Kind kind, BigDecimal difference) {
    gpus.set(gpusByKind.merge(kind, difference, BigDecimal::add).doubleValue(), switch (kind) {
      case REQUEST -> "eviction";
      case LOST_MEMBERS -> "missing_members";
      case TURN -> "turn";
    });
  }

  private void publishTurns() {
    Instant now = handle.timers().now();
    count.set(turns.size());
    age.set((double) Duration.between(turns.stream().map(Turn::began).min(Comparator.naturalOrder()).orElse(now), now).toSeconds());
  }
}
