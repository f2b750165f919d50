package io.berth.services.internal.room;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.metrics.Counter;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.Plurals;
import io.berth.objects.internal.workloads.ControllerRef;
import io.berth.services.internal.base.Alarm;
import io.berth.services.internal.base.BoundedMaps;
import io.berth.services.internal.base.EvictionGauges;
import io.berth.services.internal.state.StoredState;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops reclaims and plans that keep evicting one workload without a lasting gain. A request has no lasting gain if it is abandoned after
 * an eviction, or if one of its winners is evicted within ten minutes. Requests that were open at the same time count as one round.
 *
 * <p>After three such rounds in a row within an hour, the workload is spared for ten minutes. The pause doubles each further time, up to 21
 * hours.
 */
final class VictimBrake implements RoomListener {
  private static final Logger LOG = LoggerFactory.getLogger(VictimBrake.class);
  private static final int ROUNDS = 3;
  private static final Duration LASTING = Duration.ofMinutes(10);
  private static final Duration MEMORY = Duration.ofHours(1);
  private static final Duration FIRST_PAUSE = Duration.ofMinutes(10);
  private static final int DOUBLINGS = 7;
  private static final int REMEMBERED = 10_000;
  private static final PreemptionEligibility BRAKED =
      PreemptionEligibility.notEligible("workloads were evicted repeatedly without a lasting gain");

  private final RoomTracker room;
  private final StoredState state;
  private final BrakeGauge gauge;
  private final Map<String, Workload> workloads = BoundedMaps.keepingLast(REMEMBERED);
  private final Map<String, Attempt> byWinner = BoundedMaps.keepingLast(REMEMBERED);
  private final Map<Reservation, Attempt> open = new HashMap<>();
  /** The end of the pause, by workload. */
  private final Map<String, Instant> braked = new HashMap<>();

  private static final class Attempt {
    final Instant opened;
    final Map<String, Victim> victimsByWorkload = new LinkedHashMap<>();
    Instant boundAt = Instant.MAX;
    @Nullable Instant failedAt;

    Attempt(Instant opened) {
      this.opened = opened;
    }
  }

  /** As much of an evicted pod as an event needs. */
  private record Victim(String namespace, String name, String uid, String schedulerName) {
    static Victim of(PodInfo pod) {
      return new Victim(pod.namespace(), pod.name(), pod.uid(), pod.schedulerName());
    }

    PodInfo standIn(Handle handle) {
      return PodInfo.of(new PodBuilder().withNewMetadata().withNamespace(namespace).withName(name).withUid(uid).endMetadata()
          .withNewSpec().withSchedulerName(schedulerName).endSpec().build(), handle.effectiveRequests());
    }
  }

  private static final class Workload {
    final Deque<Attempt> attempts = new ArrayDeque<>();
    int brakings;
  }

  /** A workload in the {@link StoredState}. {@code until} is in the past unless it is spared. */
  private record Stored(String workload, int brakings, Instant until, List<StoredAttempt> attempts) {}

  /** An attempt in the {@link StoredState}. {@code ended} is the time of its failure, or else of its opening. */
  private record StoredAttempt(Instant opened, boolean failed, Instant ended) {
    static StoredAttempt of(Attempt attempt) {
      return new StoredAttempt(attempt.opened, attempt.failedAt != null, requireNonNullElse(attempt.failedAt, attempt.opened));
    }
  }

  VictimBrake(RoomTracker room, StoredState state) {
    this.room = room;
    this.state = state;
    this.gauge = new BrakeGauge(room::handle, EvictionGauges::brakedWorkloads, braked::keySet, ControllerRef::keyOrPod);
    state.add("victimBrake", Stored.class, this::save, entries -> entries.forEach(this::restore));
  }

  PreemptionEligibility mayEvict(PodInfo pod) {
    Instant until = braked.isEmpty() ? null : braked.get(ControllerRef.keyOrPod(pod));
    if (until != null) {
      room.parts().protectionEnds().reportProtection(until);
    }
    return until == null ? PreemptionEligibility.ELIGIBLE : BRAKED;
  }

  /** Counts a reservation that has just been opened. */
  void watch(Reservation reservation) {
    counter();
    open.put(reservation, new Attempt(reservation.since()));
  }

  private Counter counter() {
    return room.handle().metrics().counter(
        "berth_eviction_brakes_total", "Times that reclaims and plans stopped evicting a workload, because they had no lasting gain.");
  }

  /** Does not count the reservation: it ends because its winner was deleted. */
  void excuse(Reservation reservation) {
    open.remove(reservation);
  }

  @Override
  public void evicted(Reservation reservation, RoomRequest.Victim victim) {
    Instant now = room.handle().timers().now();
    Attempt attempt = open.get(reservation);
    String workload = ControllerRef.keyOrPod(victim.pod());
    if (attempt != null && attempt.victimsByWorkload.putIfAbsent(workload, Victim.of(victim.pod())) == null) {
      Deque<Attempt> attempts = workloads.computeIfAbsent(workload, key -> new Workload()).attempts;
      attempts.add(attempt);
      while (attempts.element().opened.plus(MEMORY).isBefore(attempt.opened)) {
        attempts.remove();
      }
    }
    Attempt undone = byWinner.remove(victim.pod().uid());
    if (undone != null && victim.cause() != EvictionCause.PLAN_MOVE && undone.boundAt.plus(LASTING).isAfter(now)) {
      failed(undone, now);
    }
  }

  @Override
  public void released(Reservation reservation, RoomRequest.Placement placement, boolean bound) {
    Attempt attempt = open.get(reservation);
    if (attempt != null && bound) {
      attempt.boundAt = room.handle().timers().now();
      byWinner.put(placement.pod().uid(), attempt);
    }
  }

  @Override
  public void ended(Reservation reservation) {
    Attempt attempt = open.remove(reservation);
    if (attempt != null && reservation.state() == Reservation.State.ABANDONED) {
      failed(attempt, room.handle().timers().now());
    }
  }

  private void failed(Attempt attempt, Instant now) {
    if (attempt.failedAt == null) {
      attempt.failedAt = now;
      state.changed();
      attempt.victimsByWorkload.forEach((name, victim) -> {
        Workload workload = workloads.get(name);
        if (workload != null && roundsInVain(workload, now) >= ROUNDS && !braked.containsKey(name)) {
          apply(name, workload, victim.standIn(room.handle()));
        }
      });
    }
  }

  /** Counts the rounds since the last lasting gain. A gain that may yet last means that there is no loop so far. */
  private static int roundsInVain(Workload workload, Instant now) {
    int rounds = 0;
    boolean undecided = false;
    Instant roundEnd = Instant.MIN;
    for (Attempt attempt : workload.attempts) {
      if (attempt.failedAt == null) {
        undecided = attempt.opened.plus(LASTING).isAfter(now) && (undecided || rounds > 0);
        rounds = attempt.opened.plus(LASTING).isAfter(now) ? rounds : 0;
      } else if (!attempt.opened.isBefore(roundEnd)) {
        rounds++;
        roundEnd = attempt.failedAt;
      }
    }
    return undecided ? 0 : rounds;
  }

  private void apply(String name, Workload workload, PodInfo victim) {
    Handle handle = room.handle();
    Duration pause = FIRST_PAUSE.multipliedBy(1L << Math.min(workload.brakings++, DOUBLINGS));
    workload.attempts.clear();
    String message = "reclaims and plans evicted pods of " + name + " " + ROUNDS + " times without a lasting gain, and leave it alone for "
        + Plurals.count(pause.toMinutes(), "minute");
    LOG.warn("{}", message);
    counter().increment();
    handle.eventRecorder().event(victim, null, EventNote.warning("EvictionsStopped", "Evicting", message, victim.schedulerName()));
    spare(name, handle.timers().now().plus(pause));
  }

  private void spare(String name, Instant until) {
    braked.put(name, until);
    gauge.update();
    room.notify(listener -> listener.brakeApplied(name, until));
    new Alarm(room.handle(), () -> {
      braked.remove(name);
      gauge.update();
      room.notify(listener -> listener.brakeReleased(name));
    }).ringBy(until);
  }

  private List<Stored> save() {
    Instant oldest = room.handle().timers().now().minus(MEMORY);
    List<Stored> entries = new ArrayList<>();
    workloads.forEach((name, workload) -> {
      List<StoredAttempt> recent = workload.attempts.stream().filter(each -> each.opened.isAfter(oldest)).map(StoredAttempt::of).toList();
      if (workload.brakings > 0 || recent.stream().anyMatch(StoredAttempt::failed)) {
        entries.add(new Stored(name, workload.brakings, braked.getOrDefault(name, Instant.EPOCH), recent));
      }
    });
    return entries;
  }

  private void restore(Stored stored) {
    if (braked.containsKey(stored.workload)) { // by this leader, before it could read the state
      return;
    }
    var workload = new Workload();
    workload.brakings = Math.max(0, stored.brakings);
    for (StoredAttempt each : stored.attempts) {
      var attempt = new Attempt(state.atMost(Duration.ZERO, each.opened));
      attempt.failedAt = each.failed ? each.ended : null;
      workload.attempts.add(attempt);
    }
    workloads.put(stored.workload, workload);
    if (stored.until.isAfter(room.handle().timers().now())) {
      spare(stored.workload, state.atMost(FIRST_PAUSE.multipliedBy(1L << DOUBLINGS), stored.until));
    }
  }
}
