package io.berth.queues.internal.backfill;

import io.berth.framework.Handle;
import io.berth.queues.internal.accounting.PodsOnUnreachableNodes;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.accounting.Vacancies;
import io.berth.queues.internal.accounting.Vacancy;
import io.berth.services.internal.room.PodControllers;
import io.berth.services.internal.state.StoredState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The rule for how long a replica's room is held: {@code replicaHold} counts from when its controller may create the replacement. That is
 * when the old pod has gone, unless the controller is held up, as by an old pod that hangs. The extension ends 20 minutes after the old pod
 * should have gone, which covers the longest delay of a controller after a refusal, 1,000 seconds. Both times are stored, so a restart
 * renews neither.
 *
 * <p>For example, both pods of an ordered StatefulSet are drained, and each needs five minutes to become available. {@code llm-1} is
 * created after five minutes, so with a {@code replicaHold} of two its quota is held for up to seven.
 */
final class ReplicaDeadlines {
  private static final Duration LONGEST_EXTENSION = Duration.ofMinutes(20);

  private final Handle handle;
  private final StoredState storedState;
  private final Vacancies vacancies;
  private final PodsOnUnreachableNodes lost;
  private final Duration period;

  ReplicaDeadlines(Handle handle, StoredState storedState, SchedulerQueues queues, Duration period) {
    this.handle = handle;
    this.storedState = storedState;
    this.vacancies = queues.vacancies();
    this.lost = queues.lost();
    this.period = period;
  }

  /** Brings the times of one service's places up to date, and returns those whose time is up. */
  List<Vacancy> expiredAmong(List<Vacancy> places, Predicate<Vacancy> isControllerHeldUp) {
    Instant now = handle.timers().now();
    List<Instant> before = endsOfHeld(places);
    updateDueTimes(places, now);
    for (Vacancy each : places) {
      if (isControllerHeldUp.test(each)) {
        vacancies.awaitControllerUntil(each, each.due().plus(LONGEST_EXTENSION));
      } else {
        vacancies.markCreatable(each, now);
      }
    }
    if (!endsOfHeld(places).equals(before)) {
      storedState.changed();
    }
    return places.stream().filter(each -> !now.isBefore(endOf(each)) && !awaitsWriteOff(each, now)).toList();
  }

  /** Without its place, a pod on a lost node would count against the quota beside its replacement. */
  private boolean awaitsWriteOff(Vacancy place, Instant now) {
    return !vacancies.isGone(place) && lost.isOnUnreachableNode(place.pod())
        && now.isBefore(PodsOnUnreachableNodes.chargedUntil(place.pod()));
  }

  private List<Instant> endsOfHeld(List<Vacancy> places) {
    return places.stream().filter(Vacancy::isHeld).map(this::endOf).toList();
  }

  private Instant endOf(Vacancy place) {
    return endOf(place.creatable(), place.due(), period);
  }

  /** Returns the end of a hold whose old pod is due to have gone at one time, and whose replacement can be created at another. */
  static Instant endOf(Instant creatable, Instant due, Duration period) {
    Instant extended = Collections.min(List.of(creatable.plus(period), due.plus(LONGEST_EXTENSION)));
    return Collections.max(List.of(due.plus(period), extended));
  }

  /** The workers of a LeaderWorkerSet begin to terminate when their leader has gone, and a gang cannot start before the last has ended. */
  private void updateDueTimes(List<Vacancy> places, Instant now) {
    Map<String, List<Vacancy>> byGroup = new HashMap<>();
    boolean areAllGone = places.stream().allMatch(vacancies::isGone);
    for (Vacancy each : places) {
      if (areAllGone && now.isBefore(each.due())) {
        vacancies.expectReplacementAt(each, now);
      }
      String group = PodControllers.groupIndexOf(each.pod());
      if (group != null) {
        byGroup.computeIfAbsent(group, _ -> new ArrayList<>()).add(each);
      }
    }
    for (List<Vacancy> group : byGroup.values()) {
      group.stream().filter(each -> each.isHeld() && now.isBefore(each.due().plus(period))).forEach(each -> awaitLastOf(group, each));
    }
  }

  /** The pods that were created after the loss do not count, or a leader that keeps crashing would renew its workers' hold for ever. */
  private void awaitLastOf(List<Vacancy> group, Vacancy place) {
    for (Vacancy other : group) {
      if (other.due().isAfter(place.due()) && !place.precedes(other.pod())) {
        vacancies.expectReplacementAt(place, other.due());
      }
    }
  }
}
