package io.berth.queues.internal.search;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.Snapshot;
import io.berth.framework.disruption.Budget;
import io.berth.framework.disruption.DisruptionBudgets;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.disruption.VictimRank;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.gpus.GpuUse;
import io.berth.queues.internal.accounting.GangOutlook;
import io.berth.queues.internal.accounting.RunningJobs;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.fairshare.QuotaStanding;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueuePod;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.gangs.IndexedGroup;
import io.berth.services.internal.room.Groups;
import io.berth.services.internal.victims.EvictionHarm;
import io.berth.services.internal.victims.VictimPrice;
import io.berth.services.internal.victims.VictimUnit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The running pods as {@linkplain PricedUnit priced units}, for the searches of one task. Each pod is read once, when it is first needed. */
public final class Inventory {
  /** A job that loses elastic members runs on. So they go before a whole job unless they lose over this many times as much. */
  private static final int PREFERENCE_FOR_ELASTIC_MEMBERS = 2;

  final Handle handle;
  final SchedulerServices services;
  final SchedulerQueues queues;
  final Snapshot snapshot;
  private final @Nullable DisruptionBudgets budgets;
  private final DisruptionBudgets.Purpose purpose;
  private final StepBudget steps;
  /** By the UID of a pod, the units of its job. */
  private final Map<String, List<PricedUnit>> jobs = new HashMap<>();
  private final Map<String, List<String>> paths = new HashMap<>();
  private final Map<PodInfo, Optional<PodRoom>> leaving = new HashMap<>();
  private final Map<Reservation, List<PodRoom>> winners = new HashMap<>();
  private final Map<IndexedGroup, Boolean> beyondRepair = new HashMap<>();
  private final Map<IndexedGroup, Boolean> borrowingGangs = new HashMap<>();
  private @Nullable FreePlaces freePlaces;
  private @Nullable SpareGpus spareGpus;
  private final RunningJobs running;
  private Groups groups;
  private GangOutlook.Assumed assumed = GangOutlook.Assumed.NODES_RETURN;

  /** A pod on the node that it leaves, or that it has won. */
  record PodRoom(PodInfo pod, List<GpuUse> gpus) {}

  /**
   * Creates an empty inventory.
   *
   * @param handle the handle of the profile whose plugins define groups
   * @param budgets {@code null} if no plugin may read them
   */
  public Inventory(Handle handle, SchedulerServices services, Snapshot snapshot, @Nullable DisruptionBudgets budgets,
      DisruptionBudgets.Purpose purpose, StepBudget steps) {
    this.handle = handle;
    this.services = services;
    this.queues = SchedulerQueues.of(handle);
    this.snapshot = snapshot;
    this.budgets = budgets;
    this.purpose = purpose;
    this.steps = steps;
    groups = new Groups(handle, handle.runner().preemptionExtensions());
    running = new RunningJobs(queues, handle);
  }

  /** Prices gangs as if all unreachable nodes were lost. Must be called before any pod is read. */
  public void giveUpUnreachableNodes() {
    assumed = GangOutlook.Assumed.NODES_ARE_LOST;
  }

  public Handle handle() {
    return handle;
  }

  public Snapshot snapshot() {
    return snapshot;
  }

  public RunningJobs running() {
    return running;
  }

  /** Returns the units of the jobs of these pods, without those that are leaving. */
  public List<PricedUnit> unitsOf(List<PodInfo> pods) {
    Set<List<PricedUnit>> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    List<PricedUnit> units = new ArrayList<>();
    for (PodInfo pod : pods) {
      if (!jobs.containsKey(pod.uid()) && !pod.terminating() && !handle.room().isVictim(pod)) {
        addJob(groupOf(pod));
      }
      List<PricedUnit> job = jobs.getOrDefault(pod.uid(), List.of());
      if (seen.add(job)) {
        units.addAll(job);
      }
    }
    steps.read(pods.size());
    return units;
  }

  /** Returns the units that consist of these pods alone. */
  public List<PricedUnit> unitsWithin(List<PodInfo> pods) {
    Set<String> uids = pods.stream().map(PodInfo::uid).collect(Collectors.toSet());
    return unitsOf(pods).stream().filter(unit -> unit.pods().stream().allMatch(pod -> uids.contains(pod.info().uid()))).toList();
  }

  /** A plugin's group may be larger than the PodGroup. */
  private VictimGroup groupOf(PodInfo pod) {
    return LostWork.jobOf(pod, groups, running, queues);
  }

  /**
   * Prices the units of a job, and returns that of the whole job. A job that only a trial has started must be added by this call, since no
   * plugin knows its group.
   */
  public PricedUnit addJob(VictimGroup group) {
    Map<String, RunningPod> members = new HashMap<>();
    List<PricedUnit> units = new ArrayList<>();
    for (PodInfo member : group.members()) {
      NodeInfo node = snapshot.node(member.nodeName());
      PodInfo placed = node == null ? null : node.pod(member.uid());
      members.put(member.uid(), read(requireNonNullElse(placed, member)));
      jobs.putIfAbsent(member.uid(), units);
    }
    VictimUnit.allOf(handle, group).forEach(unit -> units.add(price(unit, members)));
    steps.spend((long) StepBudget.TO_PRICE_A_POD * members.size());
    return units.getFirst();
  }

  private PricedUnit price(VictimUnit unit, Map<String, RunningPod> members) {
    List<RunningPod> pods = new ArrayList<>(unit.pods().size());
    VictimPrice price = VictimPrice.FREE;
    EvictionHarm saved = EvictionHarm.NONE;
    int leaders = 0;
    for (PodInfo member : unit.pods()) {
      RunningPod pod = requireNonNull(members.get(member.uid()));
      VictimRank rank = queues.ranks().of(member);
      boolean countsWork = queues.savesWork() && !pod.queue().equals(RunningPod.NO_QUEUE);
      Duration lost = countsWork ? lostTimeOf(pod.info()) : Duration.ZERO;
      price = price.plus(new VictimPrice(0, rank.priority(), LostWork.of(pod.charge(), lost, unit.effect())));
      saved = countsWork ? saved.plus(savedWorkOf(pod.info(), pod.charge(), unit.group())) : saved;
      leaders += rank.leader() ? 1 : 0;
      pods.add(pod);
    }
    EvictionHarm ownLoss = price.loss();
    if (!unit.endsJob()) {
      price = price.withLoss(ownLoss.dividedBy(PREFERENCE_FOR_ELASTIC_MEMBERS));
      saved = saved.dividedBy(PREFERENCE_FOR_ELASTIC_MEMBERS);
    }
    EvictionHarm ofDependents = EvictionHarm.NONE;
    for (PodInfo dependent : dependentsOf(unit)) {
      QueueAmounts charge = chargeOf(dependent);
      ofDependents = ofDependents.plus(LostWork.of(charge, lostTimeOf(dependent), EvictionHarm.Effect.ENDS_JOB));
      if (queues.savesWork() && running.lastCheckpoint(dependent).isPresent()) {
        saved = saved.plus(savedWorkOf(dependent, charge, groupOf(dependent)));
      }
    }
    return new PricedUnit(unit, pods, leaders, price.withLoss(price.loss().plus(ofDependents)), saved, ownLoss.minus(price.loss()));
  }

  /** Returns the part of a pod's lost work that its job's last checkpoint has saved. */
  private EvictionHarm savedWorkOf(PodInfo pod, QueueAmounts charge, VictimGroup job) {
    return running.lastCheckpoint(pod, job)
        .map(checkpoint -> lostTimeOf(pod).minus(LostWork.timeSince(checkpoint, pod, running))).filter(time -> !time.isNegative())
        .map(time -> LostWork.of(charge, time, EvictionHarm.NONE.effect())).orElse(EvictionHarm.NONE);
  }

  private Duration lostTimeOf(PodInfo pod) {
    return hasLostItsWork(pod) ? Duration.ZERO : LostWork.timeOf(pod, running);
  }

  /** Returns whether the pod's gang is {@linkplain GangOutlook#isBeyondRepair beyond repair}. */
  public boolean hasLostItsWork(PodInfo pod) {
    return queues.savesWork() && handle.podGroups().of(pod) instanceof IndexedGroup gang
        && beyondRepair.computeIfAbsent(gang,
            _ -> new GangOutlook(queues, handle, gang, snapshot, assumed).isBeyondRepair(steps::spend));
  }

  /** A leader is often the smallest pod of its job, and would otherwise be the cheapest victim. */
  private List<PodInfo> dependentsOf(VictimUnit unit) {
    Set<PodInfo> others = new LinkedHashSet<>();
    unit.pods().forEach(pod -> others.addAll(queues.dependents().of(pod)));
    Set<String> own = others.isEmpty() ? Set.of() : unit.pods().stream().map(PodInfo::uid).collect(Collectors.toSet());
    return others.stream().filter(pod -> !own.contains(pod.uid())).toList();
  }

  private RunningPod read(PodInfo pod) {
    boolean isDead = queues.lost().isDead(pod);
    List<Budget> covering = budgets == null ? List.of() : budgets.covering(pod, purpose);
    if (budgets == null || covering.isEmpty()) {
      return new RunningPod(pod, pathOf(pod), chargeOf(pod), queues.gpus().usesOf(pod), List.of(), false, isDead);
    }
    DisruptionBudgets.Account alone = budgets.open(purpose);
    boolean overBudget = alone.take(pod) != null;
    List<Budget> charged = covering.stream().filter(budget -> alone.left(budget) < disruptionsLeft(budget)).toList();
    return new RunningPod(pod, pathOf(pod), chargeOf(pod), queues.gpus().usesOf(pod), charged, overBudget, isDead);
  }

  int disruptionsLeft(Budget budget) {
    return requireNonNull(budgets).open(purpose).left(budget);
  }

  /** Returns whether a placed pod borrows without a queue, or goes with a gang that does, as the launcher of GPU workers does. */
  public boolean borrowsWithoutQueue(PodInfo pod) {
    return queues.withoutQueue().borrows(pod)
        || (queues.withoutQueue().isPreemptible(pod) && handle.podGroups().of(pod) instanceof IndexedGroup gang
            && borrowingGangs.computeIfAbsent(gang, _ -> gang.placed().stream().anyMatch(queues.withoutQueue()::borrows)));
  }

  List<String> pathOf(PodInfo pod) {
    QueuePod counted = queues.counted(pod);
    return counted == null ? List.of(borrowsWithoutQueue(pod) ? QuotaStanding.UNLABELLED : RunningPod.NO_QUEUE)
        : paths.computeIfAbsent(queues.accounting().membership(counted).queue(),
            queue -> Stream.concat(Stream.of(queue), queues.pathOf(pod).skip(1)).toList());
  }

  /** Returns what a pod uses on its node, or requests. */
  QueueAmounts chargeOf(PodInfo pod) {
    QueuePod counted = queues.counted(pod);
    return queues.accounting().demand(counted == null ? QueuePod.of(pod) : counted, pod.nodeName());
  }

  FreePlaces freePlaces() {
    if (freePlaces == null) {
      freePlaces = new FreePlaces(this);
    }
    return freePlaces;
  }

  public SpareGpus spareGpus() {
    if (spareGpus == null) {
      spareGpus = new SpareGpus(this);
    }
    return spareGpus;
  }

  /** Returns the room of a leaving pod, unless a trial has taken the pod off its node already. */
  Optional<PodRoom> roomOfLeaving(PodInfo pod) {
    return leaving.computeIfAbsent(pod, _ -> Optional.of(pod).filter(this::isOnItsNode).map(this::roomOf));
  }

  /** Returns the room of a request's winners that have no node yet. */
  List<PodRoom> roomOfWinners(Reservation reservation) {
    return winners.computeIfAbsent(reservation, _ -> reservation.placements().stream()
        .map(this::asItIsNow).filter(services.precedence::needsItsRoom)
        .filter(pod -> !isOnItsNode(pod) && Stream.ofNullable(queues.counted(pod)).noneMatch(QueuePod::placed))
        .map(this::roomOfWinner).toList());
  }

  /** An overbooked winner may hold no devices, so the table counts none. Free room is an upper bound, which the trials confirm. */
  private PodRoom roomOfWinner(PodInfo winner) {
    return services.room.isOverbooked(winner) ? new PodRoom(winner, List.of()) : roomOf(winner);
  }

  /** A pending pod can be resized after it has won its room. */
  private PodInfo asItIsNow(RoomRequest.Placement winner) {
    PodInfo latest = winner.standIn() ? null : LivePods.latest(handle, winner.pod());
    return (latest == null ? winner.pod() : latest).withNodeName(winner.node());
  }

  private PodRoom roomOf(PodInfo pod) {
    return new PodRoom(pod, queues.gpus().usesOf(pod));
  }

  boolean isOnItsNode(PodInfo pod) {
    NodeInfo node = snapshot.node(pod.nodeName());
    return node != null && node.pod(pod.uid()) != null;
  }

  /** Has the jobs of these victims read again, after a request was opened for them. Returns the queues of those jobs. */
  public Set<String> forget(List<PricedUnit> victims) {
    Set<String> changed = new HashSet<>();
    for (PricedUnit victim : victims) {
      List<PricedUnit> job = jobs.get(victim.firstPod().uid());
      if (job != null) {
        changed.addAll(job.get(0).queues());
        job.get(0).pods().forEach(member -> jobs.remove(member.info().uid()));
      }
    }
    groups = new Groups(handle, handle.runner().preemptionExtensions());
    running.forgetGroups();
    freePlaces = null; // the request may hold free nodes too
    spareGpus = null;
    return changed;
  }
}
