package io.berth.queues.internal.backfill;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.queues.internal.accounting.Vacancies;
import io.berth.queues.internal.accounting.Vacancy;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import io.berth.services.internal.room.PodControllers;
import io.berth.services.internal.room.PodControllers.Replica;
import io.berth.services.internal.room.RoomControl;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.Iterator;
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
  private final RoomControl room;
  private final PodControllers controllers;
  private final Vacancies vacancies;
  private final ReplicaSizes sizes;
  private final VacancyMatcher matcher;

  ReplicaHeirs(Handle handle, RoomControl room, Vacancies vacancies, ReplicaSizes sizes, VacancyMatcher matcher) {
    this.room = room;
    this.controllers = PodControllers.of(handle);
    this.vacancies = vacancies;
    this.sizes = sizes;
    this.matcher = matcher;
  }

  /** Mostly the places on the pod's own node are enough. Those of other nodes need not be compared then. */
  void fill(PodInfo heir) {
    List<Vacancy> occupied = vacancies.on(heir.nodeName()).stream()
        .filter(place -> vacancies.mayFill(heir, place) && occupies(heir, place) && hasRoomToPassOn(place)).toList();
    if (!occupied.isEmpty() && vacancies.filledBy(heir).isEmpty()) {
      QueueResource measure = occupied.get(0).measure();
      BigDecimal size = sizes.demandOf(heir).get(measure);
      if (addUpTo(size, occupied.stream(), measure)
          && addUpTo(size.subtract(largestOf(occupied, measure)), furtherPlacesOf(heir), measure)) {
        fillBestOf(occupied, heir, size);
        return;
      }
    }
    fill(heir, vacancies.filledBy(heir), place -> true);
  }

  /** Fills places with the part of the pod's demand that has filled none yet. */
  void fillWithRest(PodInfo heir, Predicate<Vacancy> isEligible) {
    if (vacancies.filledBy(heir).stream().allMatch(place -> restOf(heir).get(place.measure()).signum() > 0)) {
      fill(heir, List.of(), isEligible);
    }
  }

  private QueueAmounts restOf(PodInfo heir) {
    return vacancies.filledBy(heir).stream().map(place -> place.partOf(heir.uid())).reduce(sizes.demandOf(heir), QueueAmounts::minus);
  }

  /** A winner is filled in again when it gets its node, and then takes as much as it had of its former places. */
  private void fill(PodInfo heir, List<Vacancy> former, Predicate<Vacancy> isEligible) {
    List<Vacancy> own = vacancies.openTo(heir).filter(isEligible).filter(ReplicaHeirs::hasRoomToPassOn).toList();
    List<Vacancy> further = furtherPlacesOf(heir).filter(isEligible).toList();
    List<Vacancy> places = Stream.of(own, former, further).flatMap(List::stream).toList();
    if (places.isEmpty()) {
      return;
    }
    QueueResource measure = places.get(0).measure();
    BigDecimal allowance = former.isEmpty() ? allowanceIn(own, further, measure)
        : former.stream().map(each -> each.partOf(heir.uid()).get(measure)).reduce(BigDecimal.ZERO, BigDecimal::add);
    former.forEach(each -> vacancies.reopen(each, heir));

    fillBestOf(places, heir, allowance);
  }

  private static boolean hasRoomToPassOn(Vacancy place) {
    return place.isHeld() || !place.isPartlyFilled();
  }

  private void fillBestOf(List<Vacancy> places, PodInfo heir, BigDecimal most) {
    QueueResource measure = places.get(0).measure();
    BigDecimal allowance = most;
    QueueAmounts lacking = restOf(heir);
    for (Vacancy place = bestOf(places, heir); place != null; place = bestOf(places, heir)) {
      moveToNodeOf(heir, place);
      vacancies.fill(place, heir, lacking);
      lacking = lacking.minus(place.partOf(heir.uid()));
      allowance = allowance.subtract(place.partOf(heir.uid()).get(measure));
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
    return replica == null ? Stream.empty() : matcher.heldForOtherSize(replica.service()).filter(vacancies.usableBy(heir));
  }

  private static BigDecimal allowanceIn(List<Vacancy> own, List<Vacancy> further, QueueResource measure) {
    return further.stream().map(each -> each.room().get(measure)).reduce(largestOf(own, measure), BigDecimal::add);
  }

  private static BigDecimal largestOf(List<Vacancy> places, QueueResource measure) {
    return places.stream().map(each -> each.room().get(measure)).reduce(BigDecimal.ZERO, BigDecimal::max);
  }

  /** Returns whether the places have at least this much room, and reads no more of them than it needs. */
  private static boolean addUpTo(BigDecimal amount, Stream<Vacancy> places, QueueResource measure) {
    BigDecimal lacking = amount;
    for (Iterator<Vacancy> rest = places.iterator(); lacking.signum() > 0 && rest.hasNext();) {
      lacking = lacking.subtract(rest.next().room().get(measure));
    }
    return lacking.signum() <= 0;
  }

  /** Returns the place that the pod occupies. Failing that, one whose old pod has gone, since it takes that pod's quota. */
  private @Nullable Vacancy bestOf(List<Vacancy> places, PodInfo heir) {
    Comparator<Vacancy> bestLast = Comparator.comparing((Vacancy each) -> occupies(heir, each)).thenComparing(vacancies::isGone)
        .thenComparing(each -> !each.holdsNode()).thenComparing(Vacancy::isPartlyFilled);
    return places.stream().filter(each -> each.heir() == null && !each.hasHeir(heir)).max(bestLast).orElse(null);
  }

  private boolean occupies(PodInfo heir, Vacancy place) {
    return place.pod().nodeName().equals(heir.nodeName()) && (!room.isPlaced(heir) || vacancies.isGone(place));
  }

  /** A leader may start on its worker's node, and the worker then needs the leader's. */
  private void moveToNodeOf(PodInfo heir, Vacancy own) {
    if (vacancies.isGone(own) && !occupies(heir, own)) {
      vacancies.of(own.replica.service()).stream().filter(other -> other.heir() == null && other.holdsNode() && vacancies.isGone(other))
          .filter(other -> occupies(heir, other) && other.room().equals(own.room())).findFirst()
          .ifPresent(other -> vacancies.swap(own, other));
    }
  }
}
