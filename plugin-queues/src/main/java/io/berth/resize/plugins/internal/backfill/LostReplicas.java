package io.berth.resize.plugins.internal.backfill;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.disruption.internal.Evictor;
import io.berth.framework.disruption.internal.HeldRoom;
import io.berth.framework.disruption.internal.LeavingPods;
import io.berth.framework.disruption.internal.PodControllers;
import io.berth.framework.disruption.internal.PodControllers.Replica;
import io.berth.framework.disruption.internal.RoomHold;
import io.berth.framework.disruption.internal.RoomTracker;
import io.berth.framework.internal.Alarm;
import io.berth.framework.internal.EnginePlanning;
import io.berth.framework.internal.FitCheckLink;
import io.berth.framework.internal.PodAges;
import io.berth.framework.internal.RemedyOrder;
import io.berth.framework.internal.refusals.Refusal;
import io.berth.framework.internal.refusals.RefusalKind;
import io.berth.framework.internal.refusals.Refusals;
import io.berth.framework.internal.refusals.Remedy;
import io.berth.framework.internal.state.StoredState;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.Resources;
import io.berth.framework.usage.Charge;
import io.berth.framework.usage.Usage;
import io.berth.resize.plugins.internal.accounting.Batch;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import io.berth.resize.plugins.internal.accounting.Vacancies;
import io.berth.resize.plugins.internal.accounting.Vacancy;
import io.berth.resize.plugins.internal.limits.Remedies;
import io.berth.resize.plugins.internal.search.WaitingJob;
import io.berth.resize.queues.Membership;
import io.berth.resize.queues.PodJob;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.QueueResource;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the room and the quota of a service's replica until its replacement has them.
 *
 * <ol>
 *   <li>A replica that begins to terminate leaves a {@link Vacancy}, unless the scheduler has evicted it.
 *   <li>The next pod in its position that gets or wins a node {@linkplain ReplicaHeirs fills} it.
 *   <li>Of the other vacancies, as many are held as the service lacks pods. A pending pod for each of them waits, and evicts no pod.
 *       Pods of {@linkplain ReplicaSizes another size} may need more.
 *   <li>A review ends those that are above the quota or whose {@linkplain ReplicaDeadlines time} is up. One whose node is of no use keeps
 *       only its quota.
 * </ol>
 *
 * <p>For example, a Deployment with {@code Recreate} goes from four replicas to three of a new version. All four pods terminate, and the
 * room of three is held. The first three steps run before any other pod has a cycle; the review follows within a second.
 */
final class LostReplicas {
  private static final Refusal COMING_FREE =
      Refusal.of(RefusalKind.ROOM_COMING_FREE, "replica", "The pod replaces a replica, and gets its room when that has ended.");
  private static final Duration REVIEW_DELAY = Duration.ofSeconds(1);
  /** No event of a pod shows that a service has shrunk after its old pods have gone. */
  private static final Duration REVIEW_INTERVAL = Duration.ofSeconds(5);

  private static final Comparator<Vacancy> MOST_USEFUL_FIRST =
      Comparator.comparing(Vacancy::isPartlyFilled).thenComparing(each -> each.isNodeGivenUp);

  private final Handle handle;
  private final SchedulerQueues queues;
  private final LostMembers lostMembers;
  private final Vacancies vacancies;
  private final PodControllers controllers;
  private final ReplicaRoom room;
  private final ReplicaDeadlines deadlines;
  private final ReplicaSizes sizes;
  private final ReplicaHeirs heirs;
  /** The pods of services that are not terminating. */
  private final Usage<Replica> pods;
  private final Batch retried;
  private final Alarm alarm;

  LostReplicas(Handle handle, Duration period, LostMembers lostMembers) {
    this.handle = handle;
    this.lostMembers = lostMembers;
    queues = OptionalQueues.of(handle).requiredBy("replicaHold");
    vacancies = queues.vacancies();
    controllers = PodControllers.of(handle);
    controllers.readDeployments();
    vacancies.identifyWith(controllers::replicaOf);
    room = new ReplicaRoom(handle, queues, lostMembers);
    retried = new Batch(handle, Duration.ZERO, this::retry);
    alarm = new Alarm(handle, this::review);
    pods = handle.usage(pod -> pod.terminating() ? null : controllers.replicaOf(pod), pod -> Resources.EMPTY);
    deadlines = new ReplicaDeadlines(handle, vacancies, period);
    sizes = new ReplicaSizes(handle, queues, pods);
    heirs = new ReplicaHeirs(handle, vacancies, sizes);
    pods.addListener(this::charged);
    HeldRoom.of(handle).onChange(this::holdChanged);
    StoredState.of(handle).add("lostReplicas", StoredVacancy.class,
        () -> vacancies.all().filter(Vacancy::isHeld).map(StoredVacancy::of).toList(),
        entries -> entries.forEach(entry -> add(entry.restore(handle))));
  }

  /** Adds the replicas that have begun to terminate before this scheduler could see it, and their heirs. Call it before the first cycle. */
  void takeOver() {
    Set<Vacancy> stored = vacancies.all().collect(Collectors.toSet());
    for (PodInfo old : queues.planned().leaving()) {
      Replica replica = controllers.replicaOf(old);
      if (replica != null && old.terminating() && !Evictor.isMarked(old) && lostMembers.serves(old)) {
        lost(replica, old);
      }
    }
    List<PodInfo> candidates = possibleHeirs();
    candidates.forEach(pod -> heirs.fill(pod, place -> !stored.contains(place)));
    vacancies.services().forEach(this::changed);
    candidates.forEach(this::fillIfStateIsOutdated);
  }

  /** Returns the placed pods that were created after a loss in their position, youngest first, and the winners. */
  private List<PodInfo> possibleHeirs() {
    Stream<PodInfo> placed = vacancies.all().map(each -> each.replica).distinct().flatMap(replica -> pods.charges(replica).stream())
        .filter(Charge::allocated).map(Charge::pod).filter(pod -> vacancies.openTo(pod).anyMatch(each -> each.precedes(pod)))
        .sorted(Comparator.comparing((PodInfo pod) -> PodAges.creationOf(pod.pod()).orElse(Instant.MIN)).reversed());
    Stream<PodInfo> winners = handle.room().reservations().stream().flatMap(request -> request.placements().stream())
        .filter(LostReplicas::isPending).map(won -> won.pod().withNodeName(won.node()));
    return Stream.concat(placed, winners).toList();
  }

  /**
   * Filled places are not stored, so their heirs must not fill the stored ones too. But if the service has more room than it needs, a pod
   * has got its room after the last write.
   */
  private void fillIfStateIsOutdated(PodInfo pod) {
    if (heirs.filledBy(pod).isEmpty() && sizes.hasRoomToSpareFor(pod)) {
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
    if (after == null && hadNode) {
      left(charge.key(), pod);
    } else if (charge.allocated() && !hadNode && (!isWinner || !heirs.filledBy(pod).isEmpty())) {
      heirs.fill(pod); // any other winner had its room before the vacancy began
    } else if (!charge.allocated() && !isWinner) {
      heirs.reopen(pod);
    }
    changed(charge.key().service());
  }

  /** A pod that its controller has released keeps running, and leaves no room. */
  private void left(Replica replica, PodInfo pod) {
    PodInfo latest = RoomTracker.latest(handle, pod);
    PodInfo last = latest == null ? pod : latest.withNodeName(pod.nodeName());
    if ((latest == null || latest.terminating()) && lostMembers.isAccident(last)) {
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
      vacancies.of(replica.service()).stream().filter(each -> group.equals(PodControllers.groupIndexOf(each.pod))).findFirst()
          .ifPresent(leader -> add(newVacancy(replica, pod, leader.membership, leader.priority)));
    }
  }

  private Vacancy newVacancy(Replica replica, PodInfo pod, Membership membership, int priority) {
    QueueAmounts charge = queues.accounting().demand(QueuePod.of(pod), pod.nodeName());
    List<AllocationResult> devices = HeldRoom.of(handle).devicesOf(List.of(pod)).getOrDefault(pod.nodeName(), List.of());
    Instant now = handle.timers().now();
    return new Vacancy(replica, pod, membership, priority, charge, devices, LeavingPods.endOfGrace(pod).filter(now::isBefore).orElse(now));
  }

  private void add(Vacancy vacancy) {
    vacancies.add(vacancy);
    waitingIn(vacancy.replica).forEach(pod -> retried.add(pod.key())); // they may pass the quota now
    changed(vacancy.replica.service());
  }

  /** Has pending pods start again with the first remedy, apart from the pods that were equal to them. */
  private void retry(Set<String> keys) {
    List<PodInfo> waiting = keys.stream().flatMap(key -> Stream.ofNullable(handle.pod(key)))
        .filter(pod -> !RoomTracker.of(handle).isPlaced(pod) && handle.room().reservationOf(pod) == null).toList();
    for (PodInfo pod : waiting) {
      if (vacancies.awaitsPredecessor(pod)) {
        Refusals.of(handle).record(pod, Remedy.EVICTION, COMING_FREE);
      } else {
        Refusals.of(handle).withdraw(pod, Remedy.EVICTION);
        RemedyOrder.of(handle).beforePlans().startOver(pod);
      }
    }
    OptionalQueues.of(handle).admissionChanged(waiting);
    handle.activator().activate(waiting);
  }

  /** A winner's request holds its room, so the vacancy must not hold it a second time. Nor must it beside the hold of a gang. */
  private void holdChanged(RoomHold hold, boolean inForce) {
    RoomRequest.Placement first = hold.arriving().get(0);
    if (hold.kind() == RoomHold.Kind.LOST_MEMBERS) {
      hold.arriving().stream().flatMap(place -> Stream.ofNullable(vacancies.leftBy(place.pod()))).map(each -> each.replica.service())
          .distinct().toList().forEach(room::update);
    } else if (hold.kind() == RoomHold.Kind.REQUEST && isPending(first) && !RoomTracker.of(handle).isPlaced(first.pod())) {
      vacancies.openTo(first.pod()).findFirst().ifPresent(vacancy -> {
        if (inForce) {
          heirs.fill(first.pod().withNodeName(first.node()));
        } else {
          heirs.reopen(first.pod());
        }
        changed(vacancy.replica.service());
      });
    }
  }

  private static boolean isPending(RoomRequest.Placement winner) {
    return !winner.standIn() && winner.pod().nodeName().isEmpty();
  }

  private boolean isGone(Vacancy vacancy) {
    return vacancies.isGone(vacancy);
  }

  private void changed(String service) {
    if (!vacancies.of(service).isEmpty()) {
      holdAsManyAsNeeded(service);
      alarm.ringBy(handle.timers().now().plus(REVIEW_DELAY));
    }
  }

  private void holdAsManyAsNeeded(String service) {
    Set<String> before = claimantsOf(service);
    byPosition(service).forEach(this::holdAsManyAsNeeded);
    sizes.holdWhatIsLacking(vacancies.of(service));
    Set<String> after = claimantsOf(service);
    Stream.concat(before.stream(), after.stream()).filter(key -> before.contains(key) != after.contains(key)).forEach(retried::add);
    room.update(service);
  }

  private void holdAsManyAsNeeded(Replica replica, List<Vacancy> places) {
    Iterator<PodInfo> waiting = waitingIn(replica).iterator();
    int uncreated = controllers.wantedIn(replica, places.get(places.size() - 1).pod) - pods.charges(replica).size();
    List<Vacancy> unheld = places.stream().filter(place -> !place.isHeld() || place.state == Vacancy.State.AWAITS_OTHER_SIZE).toList();
    for (Vacancy place : places.stream().sorted(MOST_USEFUL_FIRST).toList()) {
      place.claimant = null;
      if (place.state == Vacancy.State.GIVEN_UP) {
        continue;
      }
      if (place.heir == null && waiting.hasNext()) {
        PodInfo next = waiting.next();
        place.state = Vacancy.State.AWAITS_START;
        place.claimant = place.holdsNode() && isComingFree(place) && hasGpusFor(place, next) ? next : null;
      } else if (place.heir == null && uncreated > 0) {
        place.state = Vacancy.State.AWAITS_CREATION;
        uncreated--;
      } else {
        place.state = Vacancy.State.NEEDLESS;
      }
    }
    if (unheld.stream().anyMatch(place -> place.isHeld() && !isGone(place))) { // its quota is passed on from now on
      waitingIn(replica).forEach(pod -> retried.add(pod.key()));
    }
  }

  private Set<String> claimantsOf(String service) {
    return vacancies.of(service).stream().flatMap(each -> Stream.ofNullable(each.claimant)).map(PodInfo::key)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** A larger pod may need several places. It makes a request for them, so that its siblings do not wait for the same ones. */
  private boolean hasGpusFor(Vacancy place, PodInfo replacement) {
    QueueAmounts demand = queues.demandOf(List.of(replacement));
    return demand.get(QueueResource.GPU).compareTo(place.room().get(QueueResource.GPU)) <= 0;
  }

  private boolean isComingFree(Vacancy place) {
    PodInfo old = RoomTracker.latest(handle, place.pod);
    Instant now = handle.timers().now();
    if (old == null) {
      return queues.ended().deadlineOf(place.pod).isAfter(now);
    }
    return handle.room().isLeaving(old) && Remedies.endsSoon(old, now);
  }

  private Map<Replica, List<Vacancy>> byPosition(String service) {
    return vacancies.of(service).stream().collect(Collectors.groupingBy(each -> each.replica, LinkedHashMap::new, Collectors.toList()));
  }

  private List<PodInfo> waitingIn(Replica replica) {
    return pods.pendingPods(replica) == 0 ? List.of() : pods.charges(replica).stream().filter(charge -> !charge.allocated())
        .map(Charge::pod).filter(pod -> handle.room().reservationOf(pod) == null).toList();
  }

  private void review() {
    if (handle.planning().isClosed()) {
      return;
    }
    Instant now = handle.timers().now();
    List<String> services = vacancies.services();
    services.forEach(this::removeExpired);
    vacancies.giveUpAboveQuota();
    giveUpUseless();
    for (String service : services) {
      holdAsManyAsNeeded(service);
      if (vacancies.of(service).stream().allMatch(this::isSettled)) {
        vacancies.of(service).forEach(vacancies::remove);
      } else {
        alarm.ringBy(now.plus(REVIEW_INTERVAL));
      }
    }
  }

  private void removeExpired(String service) {
    Map<Replica, Boolean> lacksClaim = new HashMap<>();
    List<Vacancy> expired = deadlines.expiredAmong(vacancies.of(service), place -> switch (place.state) {
      case AWAITS_CREATION -> controllers.reportsMissingPods(place.replica, place.pod);
      case AWAITS_START -> lacksClaim.computeIfAbsent(place.replica, key -> waitingIn(key).stream().anyMatch(PodControllers::awaitsClaim));
      case AWAITS_OTHER_SIZE -> true; // the rollout has yet to reach the pod that needs it
      case NEEDLESS, GIVEN_UP -> false;
    });
    expired.forEach(vacancies::remove);
    expired.stream().map(each -> each.replica).distinct().flatMap(replica -> waitingIn(replica).stream())
        .forEach(pod -> retried.add(pod.key()));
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
      useless.forEach(place -> latestByNode.put(place.pod.nodeName(), place.replica.service()));
      useless.stream().filter(place -> place.replica.service().equals(latestByNode.get(place.pod.nodeName())))
          .forEach(place -> giveUpNode(place, samplesFor.apply(place)));
      latestByNode.values().stream().distinct().forEach(room::update);
      doubtful = useless.stream().filter(Vacancy::holdsNode).toList();
    }
  }

  /** Returns the position whose pending pods would use the place. A StatefulSet's larger pods use the places of other ordinals. */
  private Replica usersOf(Vacancy place) {
    return place.state != Vacancy.State.AWAITS_OTHER_SIZE ? place.replica : vacancies.of(place.replica.service()).stream()
        .filter(each -> each.state == Vacancy.State.AWAITS_START).findFirst().orElse(place).replica;
  }

  /** A place that is too small for a larger pod grows when its neighbours are replaced. It is kept while the rollout goes on elsewhere. */
  private List<Vacancy> toGiveUp(List<Vacancy> judged, Set<Vacancy> useless) {
    Set<String> goingOn = judged.stream().filter(place -> !useless.contains(place)).map(place -> place.replica.service()).distinct()
        .filter(service -> sizes.heldFor(service).findAny().isPresent()).collect(Collectors.toSet());
    return judged.stream().filter(place -> useless.contains(place) && !goingOn.contains(place.replica.service())).toList();
  }

  private void giveUpNode(Vacancy place, List<PodInfo> waiting) {
    place.isNodeGivenUp = true;
    if (waiting.stream().noneMatch(vacancies::isReplacement)) { // no pod needs its quota either
      place.state = Vacancy.State.GIVEN_UP;
    }
  }

  /** Returns a waiting pod of each revision, or none if one of them cannot be judged yet, as it waits for its claim or its gang. */
  private List<PodInfo> samplesIn(Replica replica) {
    Set<String> revisions = new HashSet<>();
    List<PodInfo> samples = waitingIn(replica).stream().filter(pod -> revisions.add(RoomService.workloadOf(pod))).toList();
    return samples.stream().allMatch(pod -> WaitingJob.of(pod, handle) != null && !queues.job(pod).awaitsOwner()) ? samples : List.of();
  }
}
