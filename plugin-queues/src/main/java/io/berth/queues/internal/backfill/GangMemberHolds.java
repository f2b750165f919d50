package io.berth.queues.internal.backfill;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.nodes.NodeStates;
import io.berth.objects.internal.state.StoredParts.Snapshot;
import io.berth.objects.internal.workloads.JobSetPods;
import io.berth.objects.internal.workloads.JobState;
import io.berth.objects.internal.workloads.LongRunning;
import io.berth.objects.internal.workloads.Operators;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.queues.internal.accounting.PluginNames;
import io.berth.queues.internal.accounting.Predecessor;
import io.berth.queues.internal.accounting.Vacancy;
import io.berth.services.internal.base.Alarm;
import io.berth.services.internal.base.DecisionLog;
import io.berth.services.internal.base.FitCheckLink;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.base.WatchedJobs;
import io.berth.services.internal.gangs.BrokenGangs;
import io.berth.services.internal.gangs.IdleAllowance;
import io.berth.services.internal.gangs.IndexedGroup;
import io.berth.services.internal.gangs.PodGroupIndex;
import io.berth.services.internal.room.Evictor;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.JobRoom;
import io.berth.services.internal.room.LeavingPods;
import io.berth.services.internal.state.StoredState;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Keeps the room of the members that gangs have lost, until their controllers have replaced them. The hold begins with the first loss of a
 * running gang, before any other pod has a cycle, and grows if the peers crash too. It ends when the gang is whole again, has been evicted,
 * or gets no replacements. Its period counts from the end of the last pod and of its Job's backoff, within an {@link IdleAllowance}.
 *
 * <p>A JobSet that restarts is whole only when as many pods run as before, whatever its minimum. For example, with {@code InOrder} its
 * leader alone is the minimum. A worker crashes, all pods are deleted, and the new leader starts. The room of the workers is still held.
 *
 * <p>The room of a rejected member may move: see {@link RoomAfterRejection}.
 *
 * <p>A standby follows the losses too. A new leader adds those of the {@link StoredState}, and the members that are still terminating.
 */
final class GangMemberHolds {
  private static final Logger LOG = LoggerFactory.getLogger(GangMemberHolds.class);
  /** No event shows that the PodGroup of a gang without pods is deleted. */
  private static final Duration REVIEW_INTERVAL = Duration.ofSeconds(10);
  static final Duration LONGEST_TERMINATION = Duration.ofHours(1);

  private final Handle handle;
  private final HeldRoom held;
  private final StoredState storedState;
  private final BackfillQueueView queues;
  private final RoomAfterRejection otherRoom;
  private final Duration period;
  private final Predicate<PodInfo> isServed;
  private final WatchedJobs jobs;
  private final BrokenGangs brokenGangs;
  private final Alarm alarm;
  private final IdleAllowance allowance = new IdleAllowance();
  /** By the ID of the gang. */
  private final Map<String, Loss> losses = new LinkedHashMap<>();
  /** The IDs of the gangs whose holds had the rules of replicas at the last review. */
  private final Set<String> withReplicas = new HashSet<>();
  /** The UIDs of the members that were lost since the last review. */
  private final Set<String> newlyLost = new HashSet<>();
  /** The members, by UID, that large holds have yet to include. */
  private final SequencedMap<IndexedGroup, Map<String, LostMember>> unheld = new LinkedHashMap<>();
  /** The latest one, since the members of a gang are asked about in a row. */
  private @Nullable MemberPairing pairing;
  private boolean leading;

  /** A member with its devices by node, which are read before its claims are deleted. */
  private record LostMember(PodInfo pod, Map<String, List<AllocationResult>> devices, Instant gone) {}

  /**
   * The lost members of one gang, and when the first and the last of them are gone.
   *
   * @param restarting the number of pods that ran when their JobSet began to restart, or 0 for any other loss
   */
  private record Loss(IndexedGroup gang, List<PodInfo> lost, JobRoom entry, Instant firstGone, Instant lastGone,
      Predicate<PodInfo> olderEquals, long restarting) {
    boolean isLarge() {
      return lost.size() >= HeldRoom.SMALL_HOLD;
    }
  }

  /** Follows the gangs of the pods that a test accepts, unless the period is zero. */
  GangMemberHolds(Handle handle, StoredState storedState, HeldRoom held, BackfillQueueView queues, RoomAfterRejection otherRoom,
      Duration period, Predicate<PodInfo> isServed) {
    this.handle = handle;
    this.held = held;
    this.storedState = storedState;
    this.queues = queues;
    this.otherRoom = otherRoom;
    this.period = period;
    this.isServed = isServed;
    jobs = WatchedJobs.of(handle);
    brokenGangs = BrokenGangs.of(handle);
    alarm = new Alarm(handle, this::review);
    if (!period.isZero()) {
      jobs.addListener((uid, before, after) -> reviewLater());
      PodGroupIndex.of(handle).onMemberLost((gang, pod) -> {
        if (isAccident(gang, pod) && handle.planning().isSynced() && !FitCheckLink.of(handle).isStarted()) {
          lost(gang, pod);
        }
      });
      held.onCatchUp(this::catchUp);
      storedState.add(StoredLoss.part("lostMembers"), this::save, entries -> entries.forEach(this::restore));
    }
  }

  boolean serves(PodInfo pod) {
    return isServed.test(pod);
  }

  private boolean isAccident(IndexedGroup gang, PodInfo pod) {
    return isAccident(pod) && !gang.wasEvicted();
  }

  /** Returns whether a pod of a served profile leaves for another reason than an eviction. */
  boolean isAccident(PodInfo pod) {
    return isServed.test(pod) && !mayBeVictim(pod);
  }

  /** Returns whether a scheduler may have evicted the pod. Only the leader can tell its own use of the Eviction API from a drain. */
  boolean mayBeVictim(PodInfo pod) {
    return handle.room().isVictim(pod) || hasGivenWay(pod) || (leading ? Evictor.isMarked(pod) : Evictor.isDisrupted(pod));
  }

  /** Returns whether the pod was evicted because it could not start. Without a grace period, its last known version may not show that. */
  boolean hasGivenWay(PodInfo pod) {
    return brokenGangs.hasGivenWay(pod);
  }

  private void lost(IndexedGroup gang, PodInfo pod) {
    Loss earlier = losses.get(gang.id());
    boolean isHeld = earlier != null && earlier.entry.isVacating(pod);
    boolean wasRestarting = earlier != null && earlier.restarting > 0;
    boolean restarts = wasRestarting || restartsJobSet(gang, pod);
    if (isHeld || (!restarts && (earlier == null || !gang.isIncomplete()) && gang.stranded().isEmpty())) {
      return;
    }
    Instant now = handle.timers().now();
    Instant gone = LeavingPods.endOfGrace(pod).filter(now::isBefore).orElse(now);
    unheld.computeIfAbsent(gang, _ -> new LinkedHashMap<>())
        .putIfAbsent(pod.uid(), new LostMember(queues.withQueueLabels(pod), held.devicesOf(List.of(pod)), gone));
    newlyLost.add(pod.uid());
    if (earlier == null || !earlier.isLarge() || restarts != wasRestarting) {
      holdLostMembers();
    } else {
      reviewLater();
    }
  }

  /** A large hold must also have the losses that a cycle would only notice when it reads the gang. */
  private void catchUp() {
    if (!losses.isEmpty()) {
      index().resolveMarked();
      holdLostMembers();
    }
  }

  private void holdLostMembers() {
    while (!unheld.isEmpty()) {
      var next = unheld.pollFirstEntry();
      extendHold(next.getKey(), List.copyOf(next.getValue().values()));
    }
  }

  private void extendHold(IndexedGroup gang, List<LostMember> members) {
    Loss earlier = losses.get(gang.id());
    List<PodInfo> lost =
        Stream.concat(earlier == null ? Stream.empty() : earlier.lost.stream(), members.stream().map(LostMember::pod)).toList();
    long restarting = earlier != null && earlier.restarting > 0 ? earlier.restarting : restartingIn(gang, lost);
    Map<String, List<AllocationResult>> devices = new TreeMap<>(earlier == null ? Map.of() : earlier.entry.devices());
    members.forEach(member -> member.devices
        .forEach((node, more) -> devices.merge(node, more, (a, b) -> Stream.concat(a.stream(), b.stream()).distinct().toList())));
    JobRoom entry = roomOf(gang, lost, devices);
    Instant gone = Collections.max(members.stream().map(LostMember::gone).toList());
    if (earlier == null) {
      hold(new Loss(gang, lost, entry, gone, gone, olderEqualsOf(gang, lost), restarting));
    } else {
      Instant lastGone = Collections.max(List.of(gone, earlier.lastGone));
      hold(new Loss(gang, lost, entry, earlier.firstGone, lastGone, earlier.olderEquals, restarting), earlier.isLarge());
    }
  }

  private static boolean restartsJobSet(IndexedGroup gang, PodInfo lost) {
    return gang.restartsWithout(lost) && restartsItsGroup(lost);
  }

  /** Returns {@link Loss#restarting}. */
  private static long restartingIn(IndexedGroup gang, List<PodInfo> lost) {
    return lost.stream().filter(pod -> restartsJobSet(gang, pod)).findFirst().map(JobSetPods::attemptOf)
        .map(attempt -> lost.size() + gang.placed().stream().filter(pod -> JobSetPods.attemptOf(pod) == attempt).count()).orElse(0L);
  }

  private Predicate<PodInfo> olderEqualsOf(IndexedGroup gang, List<PodInfo> lost) {
    return queues.olderEqualsOf(gang.stranded().isEmpty() ? lost : gang.stranded());
  }

  private JobRoom roomOf(IndexedGroup gang, List<PodInfo> lost, Map<String, List<AllocationResult>> devices) {
    int priority = lost.stream().mapToInt(queues::priorityOfDeparted).max().orElseThrow();
    return JobRoom.ofLostMembers(PluginNames.BACKFILL, "a lost member of gang " + gang.root().name(), lost, devices,
        other -> accessOf(other, gang.id(), lost, priority), () -> !queues.heldReplicasAmong(lost).isEmpty());
  }

  /** Returns the hold that keeps the room of a lost pod for its gang. */
  Optional<JobRoom> holdOf(PodInfo lost) {
    return losses.values().stream().map(Loss::entry).filter(hold -> hold.isVacating(lost)).findFirst();
  }

  private void hold(Loss loss) {
    hold(loss, false);
  }

  /** A large hold that only grows wakes no pods, since each of them would search all its nodes again for each loss. */
  private void hold(Loss loss, boolean extendsLargeHold) {
    Loss earlier = losses.put(loss.gang.id(), loss);
    if (earlier != null && extendsLargeHold) {
      held.extend(earlier.entry, loss.entry);
    } else {
      held.put(earlier == null ? null : earlier.entry, loss.entry);
    }
    if (earlier == null) {
      DecisionLog.at(Level.INFO, LOG, handle.timers())
          .log("gang {} has lost pod {}, whose room is held", loss.gang.root().name(), loss.lost.get(0).key());
    }
    storedState.changed();
    reviewLater();
  }

  private Snapshot<StoredLoss> save() {
    return Snapshot.deferring(losses.values().stream()
        .map(loss -> StoredLoss.snapshot(loss.gang.id(), loss.lost, loss.entry.devices(), loss.firstGone, loss.lastGone)));
  }

  /** A standby may have seen the loss of further members. */
  private void restore(StoredLoss stored) {
    List<PodInfo> lost = stored.pods().stream().map(pod -> PodInfo.of(pod, handle.effectiveRequests())).toList();
    IndexedGroup gang = gangWithId(stored.gang(), lost.get(0));
    if (gang == null || !isServed.test(lost.get(0))) {
      return;
    }
    holdLostMembers();
    Loss seen = losses.get(gang.id());
    Instant firstGone = storedState.atMost(LONGEST_TERMINATION, stored.firstGone());
    Instant lastGone = storedState.atMost(LONGEST_TERMINATION, stored.lastGone());
    Set<String> known = lost.stream().map(PodInfo::uid).collect(Collectors.toSet());
    Stream<PodInfo> leftSince = gang.leaving().stream()
        .filter(pod -> !pod.nodeName().isEmpty() && !known.contains(pod.uid()))
        .filter(pod -> JobSetPods.isMember(pod) && JobSetPods.attemptOf(pod) == JobSetPods.attemptOf(lost.get(0)));
    long restarting = restartingIn(gang, Stream.concat(lost.stream(), leftSince).toList());
    hold(new Loss(gang, lost, roomOf(gang, lost, stored.devices()), firstGone, lastGone, olderEqualsOf(gang, lost), restarting));
    Stream.ofNullable(seen).flatMap(loss -> loss.lost.stream()).forEach(pod -> lost(gang, pod));
  }

  /** A gang without pods is found by its lost member. That member may lead nowhere once its Job is deleted, as in a JobSet's restart. */
  private @Nullable IndexedGroup gangWithId(String id, PodInfo lost) {
    return Optional.ofNullable(index().withId(id))
        .or(() -> index().declaredFor(lost).stream().filter(declared -> declared.id().equals(id)).findFirst()).orElse(null);
  }

  /** Holds the room of the members that have begun to terminate before this scheduler could see it. Call it before the first cycle. */
  void takeOver() {
    queues.findLostMembersWith(pod -> Optional.ofNullable(losses.isEmpty() ? null : losses.get(gangOf(pod))).map(Loss::entry),
        this::predecessorOf);
    if (!period.isZero()) {
      PodGroupIndex index = PodGroupIndex.of(handle);
      Stream<IndexedGroup> restarting = losses.values().stream().filter(loss -> loss.restarting > 0).map(loss -> index.current(loss.gang));
      for (IndexedGroup gang : Stream.concat(index.brokenGroups().stream(), restarting).distinct().toList()) {
        List<PodInfo> leaving = gang.leaving().stream().filter(pod -> !pod.nodeName().isEmpty() && handle.room().isLeaving(pod)).toList();
        if (leaving.stream().allMatch(pod -> isAccident(gang, pod))) {
          leaving.forEach(pod -> lost(gang, pod));
        }
      }
      review();
    }
    leading = true;
  }

  /** An owner could reclaim a borrower's room if the gang ran, so idle room yields to it as well. */
  private JobRoom.Access accessOf(PodInfo pod, String gang, List<PodInfo> lost, int priority) {
    if (gang.equals(gangOf(pod))) {
      return JobRoom.Access.OPEN;
    }
    List<Vacancy> replicas = queues.heldReplicasAmong(lost);
    if (!replicas.isEmpty()) { // this hold stands in for the stricter one of their service
      return queues.accessToReplicas(pod, replicas);
    }
    if (queues.priority(pod) > priority) {
      return JobRoom.Access.OPEN;
    }
    Loss loss = losses.get(gang);
    if (loss != null && queues.priority(pod) == priority && yieldsTo(loss, pod)) {
      return JobRoom.Access.OPEN;
    }
    return loss != null && queues.isOwnerAgainst(pod, () -> queues.standingOf(loss.entry))
        ? JobRoom.Access.LAST_RESORT
        : JobRoom.Access.CLOSED;
  }

  /** A gang without survivors has no work left to lose. It comes after a gang that has some, and after an older, equal job. */
  private boolean yieldsTo(Loss loss, PodInfo pod) {
    return !loss.gang.isBroken()
        && (loss.olderEquals.test(pod) || (handle.podGroups().of(pod) instanceof IndexedGroup other && other.isBroken()));
  }

  private String gangOf(PodInfo pod) {
    return handle.podGroups().of(pod) instanceof IndexedGroup gang ? gang.id() : "";
  }

  private @Nullable Predecessor predecessorOf(PodInfo pod) {
    Loss loss = losses.isEmpty() ? null : losses.get(gangOf(pod));
    if (loss == null) {
      return null;
    }
    List<PodInfo> pending = index().current(loss.gang).pending();
    if (pairing == null || !pairing.isFor(pod, pending, loss.lost)) {
      pairing = new MemberPairing(pod, pending, loss.lost);
    }
    return pairing.lostFor(pod)
        .map(lost -> new Predecessor(devicesOf(lost, loss), runsOrHasItsNode(lost), loss.lost.size() > 1)).orElse(null);
  }

  /** A node's devices are in the order of the losses. If members share a claim, it is unknown which are whose. */
  private static List<AllocationResult> devicesOf(PodInfo lost, Loss loss) {
    List<PodInfo> onNode = loss.lost.stream().filter(each -> each.nodeName().equals(lost.nodeName())).toList();
    List<AllocationResult> all = loss.entry.devices().getOrDefault(lost.nodeName(), List.of());
    ToIntFunction<PodInfo> claims = each -> each.pod().getSpec().getResourceClaims().size();
    int first = onNode.stream().takeWhile(each -> !each.uid().equals(lost.uid())).mapToInt(claims).sum();
    return all.size() == onNode.stream().mapToInt(claims).sum() ? all.subList(first, first + claims.applyAsInt(lost)) : List.of();
  }

  private boolean runsOrHasItsNode(PodInfo lost) {
    Node node = Optional.ofNullable(handle.snapshot().node(lost.nodeName())).map(NodeInfo::node).orElse(null);
    return node != null && (!NodeStates.isClosed(node) || (LivePods.latest(handle, lost) != null && !NodeStates.isUnreachable(node)));
  }

  /** Returns whether the pod's gang or service keeps the room of a lost pod. Such a pod comes before the job whose turn it is. */
  boolean isReplacement(PodInfo pod) {
    return (!losses.isEmpty() && losses.containsKey(gangOf(pod))) || queues.hasRoomOfReplica(pod);
  }

  /** Must be called when a pod is placed or leaves. */
  void reviewLater() {
    if (!losses.isEmpty()) {
      boolean hasLargeHold = losses.values().stream().anyMatch(Loss::isLarge);
      alarm.ringBy(handle.timers().now().plus(hasLargeHold ? HeldRoom.REVIEW_DELAY_OF_LARGE_HOLD : Duration.ZERO));
    }
  }

  private void review() {
    Instant now = handle.timers().now();
    Set<String> fresh = Set.copyOf(newlyLost);
    newlyLost.clear();
    for (String id : List.copyOf(losses.keySet())) {
      IndexedGroup gang = index().current(requireNonNull(losses.get(id)).gang);
      holdLostMembers(); // reading the gang may have shown a further loss
      Loss loss = requireNonNull(losses.get(id));
      Instant due = jobs.afterBackoff(loss.lost.stream().map(WatchedJobs::jobOf).toList(), loss.lastGone).plus(period);
      Instant limit = allowance.spentAt(id, loss.firstGone).plus(period);
      String reason = whyNeedless(gang, loss);
      if (reason != null) {
        end(loss, reason);
      } else if (!now.isBefore(due)) {
        end(loss, "no replacement has taken the room in time");
      } else if (!now.isBefore(limit)) {
        end(loss, "the gang has kept room idle for too long");
      } else {
        retryIfReplicasAreGivenUp(loss);
        leaveAvoidedNodes(gang, loss.lost.stream().filter(pod -> fresh.contains(pod.uid())).toList());
        alarm.ringBy(Collections.min(List.of(due, limit, now.plus(REVIEW_INTERVAL))));
      }
    }
  }

  /** Searches once for each member, since a search filters all nodes. A moved member goes last, as its devices do on the new node. */
  private void leaveAvoidedNodes(IndexedGroup gang, List<PodInfo> fresh) {
    if (fresh.stream().anyMatch(otherRoom::mustWait)) {
      fresh.forEach(pod -> newlyLost.add(pod.uid()));
      alarm.ringBy(handle.timers().now().plus(RoomAfterRejection.READ_PAUSE));
      return;
    }
    List<RoomAfterRejection.Move> moves = otherRoom.find(fresh, _ -> List.of(gang));
    Loss loss = losses.get(gang.id());
    if (moves.isEmpty() || loss == null) {
      return;
    }
    List<PodInfo> lost = new ArrayList<>(loss.lost);
    Map<String, List<AllocationResult>> devices = new TreeMap<>(loss.entry.devices());
    for (RoomAfterRejection.Move move : moves) {
      List<AllocationResult> left = devicesOf(move.lost(), loss);
      devices.computeIfPresent(move.lost().nodeName(), (_, all) -> all.stream().filter(each -> !left.contains(each)).toList());
      devices.merge(move.moved().nodeName(), move.devices(), (a, b) -> Stream.concat(a.stream(), b.stream()).distinct().toList());
      lost.remove(move.lost());
      lost.add(move.moved());
    }
    devices.entrySet().removeIf(each -> each.getValue().isEmpty() || lost.stream().noneMatch(pod -> pod.nodeName().equals(each.getKey())));
    List<PodInfo> after = List.copyOf(lost);
    hold(new Loss(loss.gang, after, roomOf(loss.gang, after, devices), loss.firstGone, loss.lastGone, loss.olderEquals, loss.restarting));
  }

  /** The hold then admits more pods, which no event shows. */
  private void retryIfReplicasAreGivenUp(Loss loss) {
    if (!queues.heldReplicasAmong(loss.lost).isEmpty()) {
      withReplicas.add(loss.gang.id());
    } else if (withReplicas.remove(loss.gang.id())) {
      held.amend(loss.entry, loss.entry.inQueues());
      queues.tellBlockedPods(loss.entry);
    }
  }

  private PodGroupIndex index() {
    return (PodGroupIndex) handle.podGroups();
  }

  private @Nullable String whyNeedless(IndexedGroup gang, Loss loss) {
    if (gang.wasEvicted() || loss.gang.wasEvicted()) {
      return "a member was evicted, or a job has reserved its room";
    }
    if (loss.restarting > 0 && JobSetPods.countInLatestAttempt(gang.placed()) < loss.restarting) {
      return null;
    }
    boolean hasSurvivors = !gang.stranded().isEmpty();
    if (!gang.isIncomplete() || (!hasSurvivors && gang.hasMinimum())) {
      return "the gang no longer lacks a member";
    }
    boolean comesBack = loss.lost.stream().anyMatch(pod -> restartsItsGroup(pod) || mayBeReplaced(pod, hasSurvivors));
    return comesBack ? null : "the gang's owner does not replace its members";
  }

  /** Job and PodGroup may be gone during such a restart. */
  private static boolean restartsItsGroup(PodInfo pod) {
    return Operators.restartsGroupOf(pod, !pod.terminating() || Evictor.isDisrupted(pod));
  }

  /**
   * Only a Job tells whether it goes on. Any other controller that ends its job deletes the pods that still run, and the PodGroup. Without
   * survivors, it is therefore awaited only for a pod that has crashed or was disrupted.
   */
  boolean mayBeReplaced(PodInfo pod, boolean hasSurvivors) {
    String uid = WatchedJobs.jobOf(pod);
    JobState job = jobs.state(uid);
    if (job != null) {
      return job.goesOn() && !job.hasGivenUpOn(pod);
    }
    boolean crashed = !pod.terminating() && !LongRunning.restartsAlways(pod);
    return hasSurvivors || (uid.isEmpty() && OwnerReferences.controllerOf(pod.pod()) != null
        && (crashed || Evictor.isDisrupted(pod)) && index().isDeclared(pod));
  }

  private void end(Loss loss, String reason) {
    losses.remove(loss.gang.id());
    pairing = null;
    withReplicas.remove(loss.gang.id());
    storedState.changed();
    allowance.spend(loss.gang.id(), loss.firstGone, handle.timers().now());
    held.end(loss.entry, reason);
    DecisionLog.at(Level.INFO, LOG, handle.timers()).log("{}: room is no longer held, because {}", loss.entry.view().job(), reason);
  }
}
