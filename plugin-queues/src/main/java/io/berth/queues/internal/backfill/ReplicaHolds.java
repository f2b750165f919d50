package io.berth.queues.internal.backfill;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.Resources;
import io.berth.framework.usage.Charge;
import io.berth.framework.usage.Usage;
import io.berth.objects.internal.ObjectTimes;
import io.berth.objects.internal.state.StatePart;
import io.berth.objects.internal.state.StatePart.Rank;
import io.berth.objects.internal.state.StoredParts.Snapshot;
import io.berth.objects.internal.workloads.ControllerRef;
import io.berth.queues.internal.accounting.GrownPods;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.accounting.Vacancies;
import io.berth.queues.internal.accounting.Vacancy;
import io.berth.queues.internal.reasons.HeldRoomRefusals;
import io.berth.queues.internal.search.WaitingJob;
import io.berth.resize.queues.Membership;
import io.berth.resize.queues.PodJob;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueuePod;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.base.Alarm;
import io.berth.services.internal.base.FitCheckLink;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.ports.QueueRules;
import io.berth.services.internal.room.EnginePlanning;
import io.berth.services.internal.room.Evictor;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.JobRoom;
import io.berth.services.internal.room.LeavingPods;
import io.berth.services.internal.room.PodControllers;
import io.berth.services.internal.room.PodControllers.Replica;
import io.berth.services.internal.room.RoomControl;
import io.berth.services.internal.room.RoomHold;
import io.berth.services.internal.waiting.Refusals;
import io.berth.services.internal.waiting.Remedy;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the room and the quota of a service's replica until its replacement has them.
 *
 * <ol>
 *   <li>A replica that begins to terminate leaves a {@link Vacancy}, unless the scheduler has evicted it.
 *   <li>The next pod in its position that gets or wins a node {@linkplain ReplicaHeirs fills} it.
 *   <li>Of the other vacancies, as many are held as the service {@linkplain VacancyMatcher lacks pods}. A pending pod for each of them
 *       waits, and evicts no pod. Pods of {@linkplain ReplicaSizes another size} may need more.
 *   <li>A review ends those that are above the quota or whose {@linkplain ReplicaDeadlines time} is up. One whose node is of no use keeps
 *       only its quota.
 * </ol>
 *
 * <p>For example, a Deployment with {@code Recreate} goes from four replicas to three of a new version. All four pods terminate, and the
 * room of three is held. The first three steps run before any other pod has a cycle; the review follows within a second.
 */
final class ReplicaHolds {
  private static final Duration REVIEW_DELAY = Duration.ofSeconds(1);
  /** No event of a pod shows that a service has shrunk after its old pods have gone. */
  private static final Duration REVIEW_INTERVAL = Duration.ofSeconds(5);

  private final Handle handle;
  private final HeldRoom held;
  private final RoomControl roomControl;
  private final Refusals refusals;
  private final Supplier<QueueRules> queueRules;
  private final SchedulerQueues queues;
  private final GangMemberHolds memberHolds;
  private final Vacancies vacancies;
  private final PodControllers controllers;
  private final ReplicaRoom room;
  private final ReplicaDeadlines deadlines;
  private final ReplicaSizes sizes;
  private final ReplicaHeirs heirs;
  /** The pods of services that are not terminating. */
  private final Usage<Replica> pods;
  private final VacancyMatcher matcher;
  private final SystemPodHolds systemPods;
  private final Alarm alarm;
  private final List<StoredHeir> storedHeirs = new ArrayList<>();
  private final Set<GivenUpNode> givenUpNodes = new HashSet<>();

  /** Marks a {@link StoredVacancy} that keeps only its quota. Other pods may have got its room since. */
  record GivenUpNode(String oldUid) {}

  ReplicaHolds(Handle handle, SchedulerServices services, Duration period, GangMemberHolds memberHolds) {
    this.handle = handle;
    this.held = services.held;
    this.roomControl = services.room;
    this.refusals = services.refusals;
    this.queueRules = services.queueRules;
    this.memberHolds = memberHolds;
    queues = SchedulerQueues.of(handle);
    vacancies = queues.vacancies();
    controllers = PodControllers.of(handle);
    controllers.readDeployments();
    room = new ReplicaRoom(handle, services, queues, memberHolds);
    alarm = new Alarm(handle, this::review);
    pods = handle.usage(pod -> pod.terminating() ? null : controllers.replicaOf(pod), pod -> Resources.EMPTY);
    deadlines = new ReplicaDeadlines(handle, services.storedState, queues, period);
    sizes = new ReplicaSizes(handle, queues, pods);
    matcher = new VacancyMatcher(handle, services.shortcutCheck, queues, pods, sizes, this::retry);
    heirs = new ReplicaHeirs(handle, services.room, vacancies, sizes, matcher);
    queues.sizes().findWith(new ReplicaPredecessors(handle, services.held, queues, pods, matcher, sizes)::of);
    systemPods = new SystemPodHolds(handle, services.held, memberHolds, period, this::reviewSoon);
    pods.addListener(this::charged);
    services.held.onChange(this::holdChanged);
    services.storedState.add("givenUpNodes", GivenUpNode.class, Rank.ROOM,
        () -> vacancies.all().filter(Vacancy::holdsOnlyQuota).map(each -> new GivenUpNode(each.pod().uid())).toList(),
        givenUpNodes::addAll);
    services.storedState.add(StatePart.of("lostReplicas", StoredVacancy.class, Rank.ROOM),
        () -> Snapshot.deferring(vacancies.all().filter(Vacancy::isHeld).map(each -> StoredVacancy.snapshot(each, vacancies.isGone(each)))),
        entries -> entries.forEach(this::restore));
    services.storedState.add("replicaHeirs", StoredHeir.class, Rank.ROOM,
        () -> vacancies.all().filter(each -> each.isHeld() && !isGone(each)).flatMap(StoredHeir::allOf).toList(), storedHeirs::addAll);
    vacancies.grown().follow(services.storedState::changed);
    services.storedState.add("grownPods", GrownPods.Stored.class, Rank.ROOM, vacancies.grown()::save, vacancies.grown()::restore);
  }

  boolean holdsQuotaWithoutNode() {
    return vacancies.all().anyMatch(Vacancy::holdsOnlyQuota);
  }

  /** Needs the given-up nodes first. A vacancy that this scheduler has already keeps the result of its own reviews, which is newer. */
  private void restore(StoredVacancy entry) {
    Vacancy place = entry.restore(handle);
    if (givenUpNodes.remove(new GivenUpNode(place.pod().uid()))) {
      vacancies.giveUpNode(place);
    }
    add(place);
  }

  /** Adds the replicas that have begun to terminate before this scheduler could see it, and their heirs. Call it before the first cycle. */
  void takeOver() {
    Set<Vacancy> stored = vacancies.all().collect(Collectors.toSet());
    for (PodInfo old : queues.planned().leaving()) {
      Replica replica = controllers.replicaOf(old);
      if (replica != null && old.terminating() && !Evictor.isMarked(old) && memberHolds.serves(old)) {
        lost(replica, old);
      }
    }
    Predicate<Vacancy> isRebuilt = place -> !stored.contains(place);
    restoreHeirs();
    fillWithLostHeirs(isRebuilt);
    List<PodInfo> candidates = possibleHeirs();
    candidates.forEach(pod -> heirs.fillWithRest(pod, isRebuilt));
    vacancies.services().forEach(service -> hold(matcher.renew(service)));
    candidates.forEach(this::fillIfStateIsOutdated);
    systemPods.takeOver();
  }

  /** After two quick changes, the heir of a terminating pod has left a vacancy too. */
  private void fillWithLostHeirs(Predicate<Vacancy> isEligible) {
    Map<Replica, Vacancy> firstLosses = firstLossesAmong(vacancies.all().filter(isEligible));
    List<Vacancy> ofHeirs = vacancies.all()
        .filter(place -> Stream.ofNullable(firstLosses.get(place.replica)).anyMatch(first -> first.precedes(place.pod())))
        .sorted(Comparator.comparing(place -> creationOf(place.pod()))).toList();
    for (Vacancy later : ofHeirs) {
      heirs.fillWithRest(later.pod(), place -> isEligible.test(place) && place.precedes(later.pod()) && !later.precedes(place.pod()));
    }
  }

  private static Map<Replica, Vacancy> firstLossesAmong(Stream<Vacancy> places) {
    BinaryOperator<Vacancy> earlier = BinaryOperator.minBy(Comparator.comparingLong(Vacancy::secondOfLoss));
    return places.collect(Collectors.toMap(place -> place.replica, place -> place, earlier, LinkedHashMap::new));
  }

  private static Instant creationOf(PodInfo pod) {
    return ObjectTimes.creationOf(pod.pod()).orElse(Instant.MIN);
  }

  private void restoreHeirs() {
    Map<String, Vacancy> byOldUid = vacancies.all().collect(Collectors.toMap(place -> place.pod().uid(), place -> place));
    for (StoredHeir entry : storedHeirs) {
      Vacancy place = byOldUid.get(entry.oldUid());
      Optional<PodInfo> heir = Optional.ofNullable(pods.charge(entry.uid())).map(Charge::pod).filter(sizes::hasRoom)
          .or(() -> Optional.ofNullable(byOldUid.get(entry.uid())).map(ofLostHeir -> ofLostHeir.pod()));
      if (place != null && heir.isPresent()) {
        vacancies.fill(place, heir.get(), entry.part());
      }
    }
    storedHeirs.clear();
  }

  /** Returns the placed pods that were created after a loss in their position, youngest first, and the winners. */
  private List<PodInfo> possibleHeirs() {
    Stream<PodInfo> placed = firstLossesAmong(vacancies.all()).values().stream()
        .flatMap(first -> pods.charges(first.replica).stream().filter(Charge::allocated).map(Charge::pod).filter(first::precedes))
        .filter(pod -> vacancies.openTo(pod).anyMatch(each -> each.precedes(pod)))
        .sorted(Comparator.comparing(ReplicaHolds::creationOf).reversed());
    Stream<PodInfo> winners = handle.room().reservations().stream().flatMap(request -> request.placements().stream())
        .filter(ReplicaHolds::isPending).map(won -> won.pod().withNodeName(won.node()));
    return Stream.concat(placed, winners).toList();
  }

  /**
   * Filled places are not stored, so their heirs must not fill the stored ones too. But if the service has more room than it needs, a pod
   * has got its room after the last write.
   */
  private void fillIfStateIsOutdated(PodInfo pod) {
    if (vacancies.filledBy(pod).isEmpty() && sizes.hasRoomToSpareFor(pod)) {
      heirs.fill(pod);
      changed(requireNonNull(controllers.replicaOf(pod)).service());
    }
  }

  private void charged(@Nullable Charge<Replica> before, @Nullable Charge<Replica> after) {
    if (handle.planning().isInTrial() || !handle.planning().isSynced() || FitCheckLink.of(handle).isStarted()) {
      return;
    }
    Charge<Replica> charge = requireNonNull(after == null ? before : after);
    PodInfo pod = charge.pod();
    boolean hadNode = before != null && before.allocated();
    boolean isWinner = handle.room().reservationOf(pod) != null;
    matcher.podChanged(charge.key(), pod, after != null && !after.allocated() && !isWinner);
    if (after == null || after.allocated()) {
      vacancies.grown().noLongerWaits(pod);
    }
    if (after == null && hadNode) {
      left(charge.key(), pod);
    } else if (charge.allocated() && !hadNode && (!isWinner || !vacancies.filledBy(pod).isEmpty())) {
      heirs.fill(pod); // any other winner had its room before the vacancy began
    } else if (!charge.allocated() && !isWinner) {
      heirs.reopen(pod);
    }
    changed(charge.key().service());
  }

  /** A pod that its controller has released keeps running, and leaves no room. */
  private void left(Replica replica, PodInfo pod) {
    PodInfo latest = LivePods.latest(handle, pod);
    PodInfo last = latest == null ? pod : latest.withNodeName(pod.nodeName());
    if ((latest == null || latest.terminating()) && memberHolds.isAccident(last)) {
      lost(replica, last);
    }
  }

  /** The PodGroup that names a worker's queue may have been deleted with its leader. The leader's vacancy still has that queue. */
  private void lost(Replica replica, PodInfo pod) {
    PodJob job = queues.job(pod);
    String group = PodControllers.groupIndexOf(pod);
    if (!job.membership().queue().isEmpty()) {
      add(newVacancy(replica, pod, job.membership(), job.priority()));
    } else if (group != null) {
      vacancies.of(replica.service()).stream().filter(each -> group.equals(PodControllers.groupIndexOf(each.pod()))).findFirst()
          .ifPresent(leader -> add(newVacancy(replica, pod, leader.membership, leader.priority)));
    }
  }

  private Vacancy newVacancy(Replica replica, PodInfo pod, Membership membership, int priority) {
    QueueAmounts charge = queues.accounting().demand(QueuePod.of(pod), pod.nodeName());
    List<AllocationResult> devices = held.devicesOf(List.of(pod)).getOrDefault(pod.nodeName(), List.of());
    Instant now = handle.timers().now();
    Instant due = LeavingPods.endOfGrace(pod).filter(now::isBefore).orElse(now);
    return new Vacancy(replica, pod, membership, priority, charge, devices, due, due);
  }

  private void add(Vacancy vacancy) {
    vacancies.add(vacancy);
    if (isGone(vacancy)) {
      matcher.retryAllIn(vacancy.replica); // they may pass the quota now
    }
    changed(vacancy.replica.service());
  }

  /** Has pending pods start again with the first remedy, apart from the pods that were equal to them. */
  private void retry(Set<String> keys) {
    List<PodInfo> waiting = keys.stream().flatMap(key -> Stream.ofNullable(handle.pod(key)))
        .filter(pod -> !roomControl.isPlaced(pod) && handle.room().reservationOf(pod) == null).toList();
    for (PodInfo pod : waiting) {
      if (vacancies.awaitsPredecessor(pod)) {
        String node = requireNonNull(vacancies.claimedBy(pod)).pod().nodeName();
        refusals.record(pod, Remedy.EVICTION, HeldRoomRefusals.awaitsPredecessor(node));
      } else {
        refusals.withdraw(pod, Remedy.EVICTION);
        queueRules.get().startOver(pod);
      }
    }
    BackfillQueueView.of(handle).admissionChanged(waiting);
    handle.activator().activate(waiting);
  }

  /** A winner's request holds its room, so the vacancy must not hold it a second time. Nor must it beside the hold of a gang. */
  private void holdChanged(RoomHold hold, boolean inForce) {
    RoomRequest.Placement first = hold.arriving().get(0);
    if (hold instanceof JobRoom job && mayCoverVacancies(job)) {
      room.update(hold.arriving().stream().flatMap(place -> Stream.ofNullable(vacancies.leftBy(place.pod()))).toList());
    } else if (hold.rank() == RoomHold.Rank.REQUEST && isPending(first) && !roomControl.isPlaced(first.pod())) {
      requestChanged(first, inForce);
    }
  }

  /** The holds for replicas are the result of an update, and must not cause another. */
  private static boolean mayCoverVacancies(JobRoom hold) {
    return switch (hold.reason()) {
      case LOST_MEMBERS, LOST_JOB, LATER_PODS, KEPT_PLACES -> true;
      case REPLICAS, TURN, TURN_AT_LIMIT, STARTING_NODES -> false;
    };
  }

  /** A surplus pod has won other room than that of the claimants, and fills no place. */
  private void requestChanged(RoomRequest.Placement winner, boolean inForce) {
    Charge<Replica> charge = pods.charge(winner.pod().uid());
    Replica replica = controllers.replicaOf(winner.pod());
    if (replica == null) {
      return;
    }
    if (!inForce) {
      heirs.reopen(winner.pod());
    } else if (vacancies.isReplacement(winner.pod())) {
      heirs.fill(winner.pod().withNodeName(winner.node()));
    }
    matcher.podChanged(replica, winner.pod(), !inForce && charge != null && !charge.allocated());
    changed(replica.service());
  }

  private static boolean isPending(RoomRequest.Placement winner) {
    return !winner.standIn() && winner.pod().nodeName().isEmpty();
  }

  private boolean isGone(Vacancy vacancy) {
    return vacancies.isGone(vacancy);
  }

  private void changed(String service) {
    if (!vacancies.of(service).isEmpty()) {
      hold(matcher.update(service));
    }
  }

  private void hold(Set<Vacancy> changedPlaces) {
    room.update(changedPlaces);
    reviewSoon();
  }

  private void reviewSoon() {
    alarm.ringBy(handle.timers().now().plus(REVIEW_DELAY));
  }

  private void review() {
    if (handle.planning().isClosed()) {
      return;
    }
    Instant now = handle.timers().now();
    systemPods.review(now);
    if (!systemPods.isEmpty()) {
      alarm.ringBy(now.plus(REVIEW_INTERVAL));
    }
    List<String> services = vacancies.services();
    services.forEach(this::removeExpired);
    vacancies.giveUpAboveQuota();
    giveUpUseless();
    for (String service : services) {
      room.update(matcher.renew(service));
      if (vacancies.of(service).stream().allMatch(this::isSettled)) {
        vacancies.of(service).forEach(vacancies::remove);
        room.update(matcher.update(service));
      } else {
        alarm.ringBy(now.plus(REVIEW_INTERVAL));
      }
    }
  }

  /** {@code Recreate} and StatefulSets wait for old pods. One that was created after a place's loss does not count for that place. */
  private void removeExpired(String service) {
    Map<Replica, Boolean> lacksClaim = new HashMap<>();
    Optional<PodInfo> oldestLeft = vacancies.of(service).stream().filter(place -> !isGone(place)).map(Vacancy::pod)
        .min(Comparator.comparing(ReplicaHolds::creationOf));
    boolean isAnyAwaited = vacancies.of(service).stream().anyMatch(place -> place.state() == Vacancy.State.AWAITS_CREATION);
    List<Vacancy> expired = deadlines.expiredAmong(vacancies.of(service), place -> switch (place.state()) {
      case AWAITS_CREATION -> oldestLeft.filter(old -> !place.precedes(old)).isPresent()
          || controllers.reportsMissingPods(place.replica, place.pod());
      case AWAITS_START -> isGone(place)
          && lacksClaim.computeIfAbsent(place.replica, key -> matcher.waitingIn(key).stream().anyMatch(PodControllers::awaitsClaim));
      case AWAITS_OTHER_SIZE -> isGone(place); // the rollout has yet to reach the pod that needs it
      case NEEDLESS, GIVEN_UP -> !isGone(place) && place.heir() == null && isAnyAwaited;
    });
    expired.forEach(place -> vacancies.grown().expires(place, () -> matcher.waitingIn(place.replica)));
    expired.forEach(vacancies::remove);
    expired.stream().map(each -> each.replica).distinct().forEach(matcher::retryAllIn);
  }

  /** An heir that is not bound yet may still lose its node. */
  private boolean isSettled(Vacancy vacancy) {
    return isGone(vacancy) && !vacancy.isHeld() && vacancy.uidsOfHeirs().allMatch(uid -> handle.podWait(uid) == null);
  }

  /**
   * One trial serves all services, since it has to remove all leaving pods. If two services hold a node that has room for only one, it
   * rejects both. So the latest service of each node gives it up first, and the others are judged again.
   */
  private void giveUpUseless() {
    Map<Replica, List<PodInfo>> samples = new HashMap<>();
    Function<Vacancy, List<PodInfo>> samplesFor = place -> samples.computeIfAbsent(place.replica, key -> samplesIn(usersOf(place)));
    List<Vacancy> doubtful = vacancies.all().filter(place -> place.holdsNode() && !samplesFor.apply(place).isEmpty()).toList();
    while (!doubtful.isEmpty() && EnginePlanning.canBeginTrial(handle)) {
      List<Vacancy> useless = toGiveUp(doubtful, room.uselessAmong(doubtful, samplesFor));
      Map<String, String> latestByNode = new LinkedHashMap<>();
      useless.forEach(place -> latestByNode.put(place.pod().nodeName(), place.replica.service()));
      useless.stream().filter(place -> place.replica.service().equals(latestByNode.get(place.pod().nodeName())))
          .forEach(place -> giveUpNode(place, samplesFor.apply(place)));
      room.update(useless);
      doubtful = useless.stream().filter(Vacancy::holdsNode).toList();
    }
  }

  /** Returns the position whose pending pods would use the place. A StatefulSet's larger pods use the places of other ordinals. */
  private Replica usersOf(Vacancy place) {
    return place.state() != Vacancy.State.AWAITS_OTHER_SIZE ? place.replica : vacancies.of(place.replica.service()).stream()
        .filter(each -> each.state() == Vacancy.State.AWAITS_START).findFirst().orElse(place).replica;
  }

  /** A place that is too small for a larger pod grows when its neighbours are replaced. It is kept while the rollout goes on elsewhere. */
  private List<Vacancy> toGiveUp(List<Vacancy> judged, Set<Vacancy> useless) {
    Set<String> goingOn = judged.stream().filter(place -> !useless.contains(place)).map(place -> place.replica.service()).distinct()
        .filter(service -> matcher.heldForOtherSize(service).findAny().isPresent()).collect(Collectors.toSet());
    return judged.stream().filter(place -> useless.contains(place) && !goingOn.contains(place.replica.service())).toList();
  }

  private void giveUpNode(Vacancy place, List<PodInfo> waiting) {
    vacancies.giveUpNode(place);
    if (waiting.stream().noneMatch(vacancies::isReplacement)) { // no pod needs its quota either
      vacancies.giveUp(place);
    }
  }

  /** Returns a waiting pod of each revision, or none if one of them cannot be judged yet, as it waits for its claim or its gang. */
  private List<PodInfo> samplesIn(Replica replica) {
    Set<String> revisions = new HashSet<>();
    List<PodInfo> samples = matcher.waitingIn(replica).stream()
        .filter(pod -> matcher.replicaUnlessSurplus(pod) != null && revisions.add(ControllerRef.keyOrPod(pod))).toList();
    return samples.stream().allMatch(pod -> WaitingJob.of(pod, handle) != null && !queues.job(pod).awaitsOwner()) ? samples : List.of();
  }
}
