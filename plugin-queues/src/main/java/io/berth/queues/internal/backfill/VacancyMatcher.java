package io.berth.queues.internal.backfill;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.framework.usage.Charge;
import io.berth.framework.usage.Usage;
import io.berth.objects.internal.SetMaps;
import io.berth.objects.internal.workloads.ControllerRef;
import io.berth.queues.internal.accounting.Batch;
import io.berth.queues.internal.accounting.Predecessor;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.accounting.Vacancies;
import io.berth.queues.internal.accounting.Vacancy;
import io.berth.queues.internal.limits.Remedies;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.room.PodControllers;
import io.berth.services.internal.room.PodControllers.Replica;
import io.berth.services.internal.room.ShortcutCheck;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which {@linkplain Vacancy vacancies} are held, and for which pending pods. An event of a pod changes only the places that its
 * {@link ReplicaPosition} moves. What no such event shows, a review finds by {@linkplain #renew starting from scratch}.
 *
 * <p>A pending pod is <em>surplus</em> while other pods of its revision have claimed all open places, and need them whole. It replaces no
 * replica, so it gets neither their room nor their quota. For example, a rollout deletes one pod and creates two. If the second counted as a
 * replacement too, it would search for victims, only to take the place of the first.
 */
final class VacancyMatcher {
  private final Handle handle;
  private final ShortcutCheck shortcutCheck;
  private final SchedulerQueues queues;
  private final Vacancies vacancies;
  private final PodControllers controllers;
  private final Usage<Replica> pods;
  private final ReplicaSizes sizes;
  private final Map<String, Service> services = new HashMap<>();
  private final Batch retried;
  private final Set<Replica> retriedPositions = new LinkedHashSet<>();

  private static final class Service {
    final Map<Replica, Position> positions = new HashMap<>();
    final Set<Vacancy> changedPlaces = new LinkedHashSet<>();
    final Set<Position> changedPositions = new LinkedHashSet<>();
    /** The oldest of the open places that no missing pod has got, as far as the service needs them. */
    final NavigableSet<Vacancy> heldForOtherSize = new TreeSet<>(Vacancy.OLDEST_FIRST);
    /** The rest of those places. */
    final NavigableSet<Vacancy> unwanted = new TreeSet<>(Vacancy.OLDEST_FIRST);
    /** The room that the service needed beyond that of its pods when those places were chosen. */
    BigDecimal need = BigDecimal.ZERO;
  }

  private static final class Position {
    ReplicaPosition matching = new ReplicaPosition();
    Vacancy newest;
    /** The number of pods that the service wanted at the last matching. */
    int wanted;
    /** The places that their claimants need whole, by the claimants' revision. */
    final Map<String, Set<Vacancy>> claimedWhole = new HashMap<>();
    /** The revision that has claimed all open places, or the empty string. */
    String surplusRevision = "";

    Position(Vacancy first) {
      newest = first;
    }
  }

  /** {@code retry} is called, in a later task, with the keys of the pending pods whose rights have changed. */
  VacancyMatcher(Handle handle, ShortcutCheck shortcutCheck, SchedulerQueues queues, Usage<Replica> pods, ReplicaSizes sizes,
      Consumer<Set<String>> retry) {
    this.handle = handle;
    this.shortcutCheck = shortcutCheck;
    this.queues = queues;
    this.vacancies = queues.vacancies();
    this.controllers = PodControllers.of(handle);
    this.pods = pods;
    this.sizes = sizes;
    retried = new Batch(handle, Duration.ZERO, this::takeRetriedPods, retry);
    vacancies.onChange(place -> services.computeIfAbsent(place.replica.service(), _ -> new Service()).changedPlaces.add(place));
    vacancies.identifyWith(this::replicaUnlessSurplus);
    shortcutCheck.addAudit(() -> services.forEach(this::audit));
  }

  @Nullable Replica replicaUnlessSurplus(PodInfo pod) {
    Replica replica = controllers.replicaOf(pod);
    Position position = replica == null ? null : positionOf(replica);
    boolean isSurplus =
        position != null && position.matching.waitsWithoutPlace(pod) && position.surplusRevision.equals(ControllerRef.keyOrPod(pod));
    return isSurplus ? null : replica;
  }

  /** Returns the place that is held for a pending pod. */
  @Nullable Vacancy placeOf(PodInfo pod, Replica replica) {
    Position position = positionOf(replica);
    Vacancy place = position == null ? null : position.matching.placeOf(pod);
    return place != null && place.isHeld() && vacancies.contains(place) ? place : null;
  }

  private @Nullable Position positionOf(Replica replica) {
    Service service = services.get(replica.service());
    return service == null ? null : service.positions.get(replica);
  }

  /** Notes that a pod was created or deleted, or has got or lost its room. */
  void podChanged(Replica replica, PodInfo pod, boolean isWaiting) {
    sizes.podChanged(replica, pod);
    Position position = positionOf(replica);
    if (position != null) {
      position.matching.setWaiting(pod, isWaiting);
      requireNonNull(services.get(replica.service())).changedPositions.add(position);
    }
  }

  /** Applies the changes that were noted for a service, and returns the places that may have changed. */
  Set<Vacancy> update(String name) {
    return update(name, false);
  }

  private Set<Vacancy> update(String name, boolean isRenewal) {
    Service service = services.get(name);
    if (service == null) {
      return Set.of();
    }
    service.changedPlaces.forEach(place -> rank(place, service));
    service.changedPlaces.clear();

    Set<Vacancy> changed = new LinkedHashSet<>();
    List<Position> positions = List.copyOf(service.changedPositions);
    service.changedPositions.clear();
    positions.forEach(position -> changed.addAll(match(position, isRenewal)));
    holdForOtherSize(service, changed);
    if (vacancies.of(name).isEmpty()) {
      services.remove(name);
      sizes.forget(name);
    }
    return Collections.unmodifiableSet(changed);
  }

  /** As {@link #update}, but reads all pods and places of the service again. */
  Set<Vacancy> renew(String name) {
    Service service = requireNonNull(services.get(name));
    service.positions.values().forEach(this::readPods);
    sizes.forget(name);
    service.changedPlaces.addAll(vacancies.of(name));
    return update(name, true);
  }

  private Position readPods(Position position) {
    position.matching = new ReplicaPosition();
    waitingIn(position.newest.replica).forEach(pod -> position.matching.setWaiting(pod, true));
    return position;
  }

  private void rank(Vacancy place, Service service) {
    Position position = service.positions.computeIfAbsent(place.replica, _ -> readPods(new Position(place)));
    position.newest = place.number() > position.newest.number() ? place : position.newest;
    position.matching.setOpen(place, isOpen(place));
    service.changedPositions.add(position);
  }

  private boolean isOpen(Vacancy place) {
    return vacancies.contains(place) && place.heir() == null && place.state() != Vacancy.State.GIVEN_UP;
  }

  private List<Vacancy> match(Position position, boolean isRenewal) {
    Replica replica = position.newest.replica;
    position.wanted = controllers.wantedIn(replica, position.newest.pod());
    List<Vacancy> moved = position.matching.match(position.wanted - pods.charges(replica).size());
    Set<String> before = claimantsOf(moved);
    moved.forEach(place -> assign(place, position, isRenewal));
    Set<String> after = claimantsOf(moved);
    Stream.concat(before.stream(), after.stream()).filter(key -> before.contains(key) != after.contains(key)).forEach(retried::add);
    findSurplus(position);
    return moved;
  }

  private static Set<String> claimantsOf(List<Vacancy> places) {
    return places.stream().flatMap(each -> Stream.ofNullable(each.claimant())).map(PodInfo::key)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** A claim outlasts the old pod until the next renewal, so that the claimant has the first cycle for the free room. */
  private void assign(Vacancy place, Position position, boolean isRenewal) {
    boolean wasWanted = place.isWanted();
    boolean staysClaimed = place.claimant() != null && !isRenewal;
    if (place.claimant() != null) {
      SetMaps.remove(position.claimedWhole, ControllerRef.keyOrPod(place.claimant()), place);
    }

    PodInfo pod = position.matching.podFor(place);
    PodInfo claimant =
        pod != null && !place.isNodeGivenUp() && (staysClaimed || isComingFree(place)) && hasGpusFor(place, pod) ? pod : null;
    vacancies.match(place, position.matching.stateOf(place), claimant);
    if (claimant != null && needsWhole(place, claimant)) {
      SetMaps.add(position.claimedWhole, ControllerRef.keyOrPod(claimant), place);
    } else if (!wasWanted && place.isWanted() && !vacancies.isGone(place)) { // its quota is passed on from now on
      retryAllIn(place.replica);
    }
  }

  private boolean isComingFree(Vacancy place) {
    PodInfo old = LivePods.latest(handle, place.pod());
    Instant now = handle.timers().now();
    if (old == null) {
      return queues.ended().deadlineOf(place.pod()).isAfter(now);
    }
    return handle.room().isLeaving(old) && Remedies.endsSoon(old, now);
  }

  /** A larger pod may need several places. It makes a request for them, so that its siblings do not wait for the same ones. */
  private boolean hasGpusFor(Vacancy place, PodInfo replacement) {
    QueueAmounts demand = queues.demandOf(List.of(replacement));
    return demand.get(QueueResource.GPU).compareTo(place.room().get(QueueResource.GPU)) <= 0 || getsSizeOf(place, replacement);
  }

  /** The pod may still have the size of the place that it was matched with before. */
  private static boolean getsSizeOf(Vacancy place, PodInfo replacement) {
    return !place.isPartlyFilled() && Predecessor.haveSameClaims(replacement, place.pod())
        && replacement.resources().onNode().equals(place.pod().resources().onNode());
  }

  /** A smaller pod shares the place with its siblings, and a gang shares all its places. A new pod shows no GPUs until its claim exists. */
  private boolean needsWhole(Vacancy place, PodInfo claimant) {
    BigDecimal size = queues.demandOf(List.of(claimant)).get(place.measure());
    boolean isAsLarge = size.signum() > 0 ? size.compareTo(place.room().get(place.measure())) >= 0
        : claimant.pod().getSpec().getResourceClaims().equals(place.pod().pod().getSpec().getResourceClaims());
    return (isAsLarge || getsSizeOf(place, claimant)) && claimant.schedulingGates().isEmpty()
        && handle.podGroups().canBePlacedAlone(claimant);
  }

  private void findSurplus(Position position) {
    String before = position.surplusRevision;
    int open = position.matching.openPlaces();
    position.surplusRevision = position.claimedWhole.entrySet().stream().filter(revision -> revision.getValue().size() == open)
        .map(Map.Entry::getKey).findFirst().orElse("");
    if (open > 0 && !before.isEmpty() && !before.equals(position.surplusRevision)) {
      retryAllIn(position.newest.replica);
    }
  }

  /** Moves the border between those places and the unwanted ones, and adds the places that cross it to the changed ones. */
  private void holdForOtherSize(Service service, Set<Vacancy> changed) {
    NavigableSet<Vacancy> held = service.heldForOtherSize;
    NavigableSet<Vacancy> unwanted = service.unwanted;
    changed.forEach(held::remove);
    changed.forEach(unwanted::remove);
    changed.stream().filter(place -> isOpen(place) && !place.isHeld()).forEach(unwanted::add);
    while (!unwanted.isEmpty() && held.higher(unwanted.first()) != null) {
      changed.add(holdOldestUnwanted(service));
    }
    if (held.isEmpty() && unwanted.isEmpty()) {
      return;
    }
    Vacancy oldest = held.isEmpty() ? unwanted.first() : held.first();
    QueueResource measure = oldest.measure();
    service.need = sizes.neededBeside(oldest);
    BigDecimal lacking = service.need.subtract(vacancies.heldBeside(oldest).get(measure));
    while (!unwanted.isEmpty() && lacking.signum() > 0) {
      lacking = lacking.subtract(unwanted.first().room().get(measure));
      changed.add(holdOldestUnwanted(service));
    }
    while (!held.isEmpty() && lacking.add(held.last().room().get(measure)).signum() <= 0) {
      lacking = lacking.add(held.last().room().get(measure));
      changed.add(releaseNewestHeld(service));
    }
  }

  private Vacancy holdOldestUnwanted(Service service) {
    Vacancy place = requireNonNull(service.unwanted.pollFirst());
    service.heldForOtherSize.add(place);
    vacancies.holdForOtherSize(place);
    return place;
  }

  private Vacancy releaseNewestHeld(Service service) {
    Vacancy place = requireNonNull(service.heldForOtherSize.pollLast());
    service.unwanted.add(place);
    vacancies.release(place);
    return place;
  }

  /** Returns the further places that a service needs for a change of size, oldest first. */
  Stream<Vacancy> heldForOtherSize(String name) {
    Service service = services.get(name);
    return service == null ? Stream.empty()
        : service.heldForOtherSize.stream().filter(place -> place.state() == Vacancy.State.AWAITS_OTHER_SIZE && vacancies.contains(place));
  }

  /** Compares each position with a matching from scratch. Otherwise the next renewal would hide a missed event. */
  private void audit(String name, Service service) {
    Set<Vacancy> further = furtherPlacesFromScratch(name, service.need);
    service.positions.forEach((replica, position) -> {
      List<Vacancy> open =
          vacancies.of(replica.service()).stream().filter(place -> place.replica.equals(replica) && isOpen(place)).toList();
      ReplicaPosition fresh = readPods(new Position(position.newest)).matching;
      open.forEach(place -> fresh.setOpen(place, true));
      fresh.match(position.wanted - pods.charges(replica).size());
      for (Vacancy place : open) {
        boolean isFurther = fresh.stateOf(place) == Vacancy.State.NEEDLESS && further.contains(place);
        Vacancy.State expected = isFurther ? Vacancy.State.AWAITS_OTHER_SIZE : fresh.stateOf(place);
        if (place.state() != expected) {
          shortcutCheck.fail("the vacancy of pod " + place.pod().key() + " is " + place.state()
              + " instead of " + expected);
        }
      }
      if (sizes.isMiscounted(position.newest)) {
        shortcutCheck.fail("the sum of the pods of " + replica.service() + " is outdated");
      }
    });
  }

  private Set<Vacancy> furtherPlacesFromScratch(String service, BigDecimal need) {
    QueueAmounts held =
        vacancies.of(service).stream().filter(Vacancy::isWanted).map(Vacancy::room).reduce(QueueAmounts.ZERO, QueueAmounts::plus);
    Set<Vacancy> further = new LinkedHashSet<>();
    for (Vacancy place : vacancies.of(service)) {
      if (isOpen(place) && !place.isWanted() && held.get(place.measure()).compareTo(need) < 0) {
        further.add(place);
        held = held.plus(place.room());
      }
    }
    return further;
  }

  /** Returns the pending pods of a position that have won no room. */
  List<PodInfo> waitingIn(Replica replica) {
    return pods.pendingPods(replica) == 0 ? List.of() : pods.charges(replica).stream().filter(charge -> !charge.allocated())
        .map(Charge::pod).filter(pod -> handle.room().reservationOf(pod) == null).toList();
  }

  void retryAllIn(Replica replica) {
    if (pods.pendingPods(replica) > 0) {
      retriedPositions.add(replica);
      retried.addAll();
    }
  }

  private List<String> takeRetriedPods() {
    List<String> keys = retriedPositions.stream().flatMap(replica -> waitingIn(replica).stream()).map(PodInfo::key).toList();
    retriedPositions.clear();
    return keys;
  }
}
