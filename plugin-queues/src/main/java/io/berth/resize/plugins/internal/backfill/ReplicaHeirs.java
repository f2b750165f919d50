package io.berth.resize.plugins.internal.backfill;

import io.berth.framework.Handle;
import io.berth.framework.disruption.internal.PodControllers;
import io.berth.framework.disruption.internal.PodControllers.Replica;
import io.berth.framework.disruption.internal.RoomTracker;
import io.berth.framework.model.PodInfo;
import io.berth.resize.plugins.internal.accounting.Vacancies;
import io.berth.resize.plugins.internal.accounting.Vacancy;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which {@linkplain Vacancy places} a new pod fills. It takes as much as it needs, up to one place and those that are held for a
 * {@linkplain ReplicaSizes change of size}. So it leaves a place for each other missing pod.
 *
 * <p>For example, three replicas of two GPUs become two of three. The first new pod fills one place, and half of another.
 */
final class ReplicaHeirs {
  private final Handle handle;
  private final PodControllers controllers;
  private final Vacancies vacancies;
  private final ReplicaSizes sizes;

  ReplicaHeirs(Handle handle, Vacancies vacancies, ReplicaSizes sizes) {
    this.handle = handle;
    this.controllers = PodControllers.of(handle);
    this.vacancies = vacancies;
    this.sizes = sizes;
  }

  /** Mostly a pod takes a place of its own size on its node. The places of other nodes need not be compared then. */
  void fill(PodInfo heir) {
    List<Vacancy> occupied =
        vacancies.on(heir.nodeName()).stream().filter(place -> vacancies.mayFill(heir, place) && occupies(heir, place)).toList();
    Vacancy best = vacancies.filledBy(heir).isEmpty() ? bestOf(occupied, heir) : null;
    QueueAmounts demand = best == null ? QueueAmounts.ZERO : sizes.demandOf(heir);
    if (best != null && !best.isPartlyFilled() && best.room().get(best.measure()).compareTo(demand.get(best.measure())) == 0) {
      vacancies.fill(best, heir, demand);
    } else {
      fill(heir, place -> true);
    }
  }

  /** A winner is filled in again when it gets its node, and then takes as much as before. */
  void fill(PodInfo heir, Predicate<Vacancy> isEligible) {
    List<Vacancy> former = vacancies.filledBy(heir);
    List<Vacancy> own = vacancies.openTo(heir).filter(isEligible).filter(each -> each.isHeld() || !each.isPartlyFilled()).toList();
    List<Vacancy> further = furtherPlacesOf(heir).filter(isEligible).toList();
    List<Vacancy> places = Stream.of(own, former, further).flatMap(List::stream).toList();
    if (places.isEmpty()) {
      return;
    }
    QueueResource measure = places.get(0).measure();
    BigDecimal allowance = former.isEmpty() ? allowanceIn(own, further, measure)
        : former.stream().map(each -> each.partOf(heir).get(measure)).reduce(BigDecimal.ZERO, BigDecimal::add);
    former.forEach(each -> vacancies.reopen(each, heir));

    QueueAmounts lacking = sizes.demandOf(heir);
    for (Vacancy place = bestOf(places, heir); place != null; place = bestOf(places, heir)) {
      moveToNodeOf(heir, place);
      vacancies.fill(place, heir, lacking);
      lacking = lacking.minus(place.partOf(heir));
      allowance = allowance.subtract(place.partOf(heir).get(measure));
      if (lacking.get(measure).signum() <= 0 || allowance.signum() <= 0) {
        return;
      }
    }
  }

  void reopen(PodInfo formerHeir) {
    vacancies.filledBy(formerHeir).forEach(each -> vacancies.reopen(each, formerHeir));
  }

  private Stream<Vacancy> furtherPlacesOf(PodInfo heir) {
    Replica replica = vacancies.isEmpty() ? null : controllers.replicaOf(heir);
    return replica == null ? Stream.empty() : sizes.heldFor(replica.service()).filter(vacancies.usableBy(heir));
  }

  private static BigDecimal allowanceIn(List<Vacancy> own, List<Vacancy> further, QueueResource measure) {
    BigDecimal largest = own.stream().map(each -> each.room().get(measure)).reduce(BigDecimal.ZERO, BigDecimal::max);
    return further.stream().map(each -> each.room().get(measure)).reduce(largest, BigDecimal::add);
  }

  /** Returns the place that the pod occupies. Failing that, one whose old pod has gone, since it takes that pod's quota. */
  private @Nullable Vacancy bestOf(List<Vacancy> places, PodInfo heir) {
    Comparator<Vacancy> bestLast = Comparator.comparing((Vacancy each) -> occupies(heir, each)).thenComparing(vacancies::isGone)
        .thenComparing(each -> !each.holdsNode()).thenComparing(Vacancy::isPartlyFilled);
    return places.stream().filter(each -> each.heir == null && !each.hasHeir(heir)).max(bestLast).orElse(null);
  }

  private boolean occupies(PodInfo heir, Vacancy place) {
    return place.pod.nodeName().equals(heir.nodeName()) && (!RoomTracker.of(handle).isPlaced(heir) || vacancies.isGone(place));
  }

  /** A leader may start on its worker's node, and the worker then needs the leader's. */
  private void moveToNodeOf(PodInfo heir, Vacancy own) {
    if (vacancies.isGone(own) && !occupies(heir, own)) {
      vacancies.of(own.replica.service()).stream().filter(other -> other.heir == null && other.holdsNode() && vacancies.isGone(other))
          .filter(other -> occupies(heir, other) && other.room().equals(own.room())).findFirst()
          .ifPresent(other -> vacancies.swap(own, other));
    }
  }
}
