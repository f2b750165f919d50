package io.berth.queues.internal.limits;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.Snapshot;
import io.berth.framework.cluster.Lister;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.objects.internal.workloads.LongRunning;
import io.berth.queues.internal.accounting.ExpectedRooms;
import io.berth.queues.internal.accounting.MemberPlaces;
import io.berth.queues.internal.accounting.RunningJobs;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.fairshare.QuotaStanding;
import io.berth.queues.internal.reasons.PreemptionRefusals;
import io.berth.queues.internal.search.Choice;
import io.berth.queues.internal.search.LostWork;
import io.berth.queues.internal.search.PricedUnit;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.queues.Membership;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueueResource;
import io.berth.services.internal.gangs.BrokenGangs;
import io.berth.services.internal.gangs.IndexedGroup;
import io.berth.services.internal.room.WaitAllowance;
import io.berth.services.internal.victims.EvictionHarm;
import io.berth.services.internal.waiting.Refusal;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * With {@code leastLostWork}, a job waits before a costly eviction if an expected node would have room for it, or cheaper victims. Every job expects the nodes
 * that are {@linkplain NodeOutages away}. With {@code newNodeHold}, a new job also expects those that are starting. Each wait counts against
 * the job's {@link WaitAllowance}.
 *
 * <p>People wait for servers and sessions. So these expect no node that is starting, which usually takes minutes, and the
 * replacement of a replica does not wait at all.
 *
 * <p>A drained node seldom returns in time, but an upgrade often adds or reopens another one meanwhile. That is worth the wait, except for
 * a broken gang: its running members are idle, and its grace period is passing.
 *
 * <p>With {@code nodeProvisionTime}, a job that asks for a node expects it for that long, although none has registered yet. Servers,
 * sessions and workloads with a preemption delay of their own do not.
 *
 * <p>For example, a job could evict a borrower that has run for hours, while the driver of an idle node restarts. It waits for that node.
 */
public final class NodeWaits {
  private final Handle handle;
  private final SchedulerQueues queues;
  private final WaitAllowance allowance;
  private final Lister<KaiPodGroup> podGroups;
  private Duration provisionTime = Duration.ZERO;
  private @Nullable NodeDemand demand;

  NodeWaits(Handle handle, WaitAllowance allowance, SchedulerQueues queues) {
    this.handle = handle;
    this.queues = queues;
    this.allowance = allowance;
    this.podGroups = handle.lister(KaiPodGroup.KIND);
  }

  /** States that an autoscaler adds nodes for this demand. A broken gang's grace period grows by the time for which it has waited. */
  public void expectNodesWithin(Duration time, NodeDemand asking) {
    if (demand != null && !time.equals(provisionTime)) {
      throw new IllegalArgumentException("all profiles share the nodes, so give them the same nodeProvisionTime");
    }
    provisionTime = time;
    demand = asking;
    BrokenGangs.of(handle).spareWhile((gang, overdue) -> gang.pending().stream()
        .anyMatch(member -> overdue.compareTo(allowance.spentBy(member, handle.timers().now())) < 0));
  }

  /** Returns how long an autoscaler needs for a node, or zero if the cluster cannot grow. */
  public Duration provisionTime() {
    return provisionTime;
  }

  /** Returns when the pod stops waiting for the node that it asks for, if that lies ahead. */
  Optional<Instant> endOfProvisioning(PodInfo pod) {
    if (demand == null || !queues.savesWork() || handle.planning().isInTrial() || isAwaitedByPeople(pod)
        || PreemptionDelays.delayOf(pod, queues, podGroups).isPresent()) {
      return Optional.empty();
    }
    Instant now = handle.timers().now();
    return demand.askingSince(pod)
        .map(since -> Collections.min(List.of(since.plus(provisionTime), allowance.deadlineOf(pod, now, provisionTime))))
        .map(end -> end.truncatedTo(ChronoUnit.SECONDS)) // so that equal pods of one burst share their search
        .filter(now::isBefore);
  }

  private static boolean isAwaitedByPeople(PodInfo pod) {
    return LongRunning.restartsAlways(pod) || LongRunning.isSession(pod);
  }

  /** Returns whether the pod expects any node, and has time left. */
  boolean mayWait(PodInfo pod) {
    return mayWaitForKnownNodes(pod) || endOfProvisioning(pod).isPresent();
  }

  private boolean mayWaitForKnownNodes(PodInfo pod) {
    return queues.savesWork() && (queues.outages().areAnyAwaited() || deadlineForStartingNodes(pod).isPresent()) && hasTimeLeft(pod);
  }

  /** A fit check cannot wait. Only a new job waits for starting nodes, so its age limits that wait. */
  private boolean hasTimeLeft(PodInfo pod) {
    Instant now = handle.timers().now();
    return !handle.planning().isInTrial() && allowance.deadlineForOutages(pod, now).isAfter(now);
  }

  private Optional<Instant> deadlineForStartingNodes(PodInfo pod) {
    return CheaperVictims.of(pod, queues, handle).filter(rule -> queues.starting().areAnyAwaited()).map(CheaperVictims::deadline);
  }

  /** Returns why the pod's job waits for nodes instead of evicting these victims, or {@code null}. */
  public @Nullable Refusal insteadOf(Choice choice, PodInfo pod, ExpectedRooms rooms) {
    Optional<Instant> forAutoscaler = endOfProvisioning(pod).filter(end -> isWorthAWait(choice, pod, provisionTime));
    if (forAutoscaler.isPresent()) {
      return PreemptionRefusals.awaitsAutoscaler(forAutoscaler.get());
    }
    if (!mayWaitForKnownNodes(pod) || !isWorthAWait(choice, pod, WaitAllowance.IN_ALL)) {
      return null;
    }
    Optional<Instant> forStartingNodes = deadlineForStartingNodes(pod);
    boolean withStartingNodes =
        forStartingNodes.isPresent() && membersInPlaceOfVictims(choice).stream().noneMatch(NodeWaits::isAwaitedByPeople);
    PodGroupState gang = handle.podGroups().of(pod);
    List<String> withRoom = expectedNodesFor(choice, gang, rooms, withStartingNodes);
    List<String> nodes = !withRoom.isEmpty() || !queues.outages().areAnyAwaited() ? withRoom
        : expectedNodesFor(choice, gang, rooms.without(victimsInsteadOf(choice, pod)), withStartingNodes);
    Function<String, Optional<Instant>> ends = node -> queues.outages().endOf(node).or(() -> forStartingNodes);
    boolean isAnyAway = nodes.stream().anyMatch(node -> queues.outages().endOf(node).isPresent());
    return endOfWait(pod, nodes, ends)
        .map(until -> isAnyAway ? PreemptionRefusals.awayNodes(nodes, until) : PreemptionRefusals.startingNodes(nodes, until)).orElse(null);
  }

  /**
   * Returns why a job that would borrow waits for the room of a node that is away, even before a cheap eviction; or {@code null}. The fair
   * shares lack that node, so the victims' queue may be above its share only until the node is back.
   */
  public @Nullable Refusal insteadOfLoan(Choice choice, PodInfo pod, ExpectedRooms rooms) {
    if (!queues.outages().areAnyAwaited() || !mayWaitForKnownNodes(pod)) {
      return null;
    }
    PodGroupState gang = handle.podGroups().of(pod);
    EvictionHarm loss = choice.fullLoss();
    double idle = idleTimeOf(gang, WaitAllowance.IN_ALL).gpuSeconds();
    boolean savesWork = idle > 0 ? loss.gpuSeconds() > 2 * idle : loss.gpuSeconds() + loss.cpuSeconds() > 0;
    if (!savesWork || !mayMembersWait(choice)) {
      return null;
    }
    List<String> nodes = expectedNodesFor(choice, gang, rooms, false);
    return endOfWait(pod, nodes, queues.outages()::endOf).map(until -> PreemptionRefusals.awayNodes(nodes, until)).orElse(null);
  }

  /** As {@link #insteadOf}, for a job at a limit. It must evict in any case, so it waits only for a node that has cheaper victims. */
  @Nullable Refusal insteadOfAtLimit(Choice choice, PodInfo pod) {
    if (!queues.outages().areAnyAwaited() || !mayWaitForKnownNodes(pod) || !isWorthAWait(choice, pod, WaitAllowance.IN_ALL)) {
      return null;
    }
    String queue = queues.job(pod).membership().queue();
    Predicate<PodInfo> isCheaper = victimsInsteadOf(choice, pod).and(other -> queues.job(other).membership().queue().equals(queue));
    Snapshot snapshot = handle.planning().currentSnapshot();
    List<String> nodes = expectedNodesFor(choice, handle.podGroups().of(pod), new ExpectedRooms(queues).without(isCheaper), false).stream()
        .filter(node -> Stream.ofNullable(snapshot.node(node)).anyMatch(info -> info.pods().stream().anyMatch(isCheaper))).toList();
    return endOfWait(pod, nodes, queues.outages()::endOf).map(until -> PreemptionRefusals.awayNodes(nodes, until)).orElse(null);
  }

  /** As {@link #insteadOf}, for a reclaim of a job at a limit. The victims in its own queue go in any case, so it can spare only others. */
  public @Nullable Refusal insteadOfOtherQueues(Choice choice, PodInfo pod, ExpectedRooms rooms) {
    if (!queues.outages().areAnyAwaited()) {
      return null;
    }
    String queue = queues.job(pod).membership().queue();
    Choice others = choice.only(unit -> !unit.queue().equals(queue));
    return insteadOf(others, pod, rooms.without(amongVictims(choice).and(amongVictims(others).negate())));
  }

  /**
   * Returns why a reclaim waits for the nodes of its own queue's victims, or {@code null}. A victim that leaves only for its quota frees none
   * if it can start again in its place, and a search sees that only while the node takes pods.
   */
  public @Nullable Refusal untilVictimsCanRestart(Choice choice, PodInfo pod) {
    if (!queues.outages().areAnyAwaited() || !mayWaitForKnownNodes(pod) || !isWorthAWait(choice, pod, WaitAllowance.IN_ALL)) {
      return null;
    }
    String queue = queues.job(pod).membership().queue();
    Set<String> taken = choice.placed().stream().map(PodInfo::nodeName).collect(Collectors.toSet());
    List<String> nodes = choice.units().stream()
        .filter(unit -> unit.queue().equals(queue) && unit.isReplaced() && Collections.disjoint(unit.nodes(), taken))
        .flatMap(unit -> unit.nodes().stream()).filter(node -> queues.outages().endOf(node).isPresent())
        .filter(node -> !isBroken(handle.podGroups().of(pod)) || !queues.outages().isDrained(node)).distinct().sorted().toList();
    return endOfWait(pod, nodes, queues.outages()::endOf).map(until -> PreemptionRefusals.awayNodes(nodes, until)).orElse(null);
  }

  /**
   * No search can count on a node that is away. So this only estimates which pods could go to spare the victims on the job's costliest
   * node: the victims on its other nodes, those of a lower priority, and those whose jobs lose less.
   */
  private Predicate<PodInfo> victimsInsteadOf(Choice choice, PodInfo pod) {
    Choice spared = choice.onCostliestNode();
    Set<PricedUnit> sparedUnits = Set.copyOf(spared.units());
    Choice rest = choice.only(unit -> !sparedUnits.contains(unit));
    int highest = choice.price().highestPriority();
    // Only the highest priority of all victims counts, so a lower one is no gain while another node keeps that.
    Predicate<PodInfo> lowersPriority =
        other -> rest.price().highestPriority() < highest && mayBeVictimOf(pod, other) && queues.priority(other) < highest;
    return amongVictims(rest).or(lowersPriority).or(losingLessThan(spared.fullLoss(), highest, pod));
  }

  private static Predicate<PodInfo> amongVictims(Choice choice) {
    Set<String> uids = choice.victims().stream().map(PodInfo::uid).collect(Collectors.toSet());
    return pod -> uids.contains(pod.uid());
  }

  private Predicate<PodInfo> losingLessThan(EvictionHarm limit, int highestPriority, PodInfo pod) {
    var running = new RunningJobs(queues, handle);
    Snapshot snapshot = handle.planning().currentSnapshot();
    Map<Object, EvictionHarm> lossByJob = new HashMap<>();
    Function<String, Set<Object>> cheaperJobsOn = node -> cheapestBelow(limit,
        Stream.ofNullable(snapshot.node(node)).flatMap(info -> info.pods().stream())
            .filter(other -> mayBeVictimOf(pod, other) && queues.priority(other) <= highestPriority)
            .map(other -> Map.entry(jobOf(other), lossByJob.computeIfAbsent(jobOf(other), job -> lossOfJob(other, running)))));
    Map<String, Set<Object>> jobsByNode = new HashMap<>();
    return other -> jobsByNode.computeIfAbsent(other.nodeName(), cheaperJobsOn).contains(jobOf(other));
  }

  private Object jobOf(PodInfo pod) {
    return requireNonNullElse(handle.podGroups().of(pod), pod.uid());
  }

  /** Returns as many of the cheapest jobs as together lose less than the limit. */
  private static Set<Object> cheapestBelow(EvictionHarm limit, Stream<Map.Entry<Object, EvictionHarm>> losses) {
    Set<Object> jobs = new HashSet<>();
    EvictionHarm sum = EvictionHarm.NONE;
    for (Map.Entry<Object, EvictionHarm> loss : losses.distinct().sorted(Map.Entry.comparingByValue()).toList()) {
      sum = sum.plus(loss.getValue());
      if (!CheaperVictims.isLess(sum, limit)) {
        break;
      }
      jobs.add(loss.getKey());
    }
    return jobs;
  }

  private boolean mayBeVictimOf(PodInfo pod, PodInfo other) {
    Membership member = queues.counted(other) == null ? null : queues.job(other).membership();
    QueueInfo queue = member == null ? null : queues.accounting().tree().queue(member.queue());
    if (member == null || queue == null || !member.preemptible()) {
      return false;
    }
    if (member.queue().equals(queues.job(pod).membership().queue())) {
      return queues.priority(other) < queues.priority(pod);
    }
    QueueAmounts used = queues.accounting().tree().usage(queue.name()).allocated();
    QueueResource scarce = queues.gpus().countOf(pod) > 0 ? QueueResource.GPU : QueueResource.CPU;
    return QuotaStanding.isAbove(queue, scarce, used.get(scarce));
  }

  private EvictionHarm lossOfJob(PodInfo member, RunningJobs running) {
    PodGroupState gang = handle.podGroups().of(member);
    List<PodInfo> pods = gang == null ? List.of(member) : gang.placed();
    QueueAmounts charge = queues.accounting().demandTogether(pods.stream().flatMap(pod -> Stream.ofNullable(queues.counted(pod))).toList());
    return LostWork.of(charge, LostWork.timeOf(member, running), EvictionHarm.Effect.ENDS_JOB);
  }

  /** The members that need no victims keep their places if they can. Otherwise the gang may fit in another way, or in another domain. */
  private List<String> expectedNodesFor(Choice choice, @Nullable PodGroupState gang, ExpectedRooms all, boolean withStartingNodes) {
    ExpectedRooms rooms = isBroken(gang) ? all.withoutDrainedNodes() : all;
    List<PodInfo> members = membersInPlaceOfVictims(choice);
    Snapshot snapshot = handle.planning().currentSnapshot();
    PodInfo largest = Collections.max(members, Comparator.comparingDouble(queues.gpus()::countOf));
    NodeInfo anchor = requireNonNull(snapshot.node(largest.nodeName()));
    List<String> nodes = rooms.promiseTo(withoutNodes(members), new MemberPlaces(queues, gang, anchor), snapshot, withStartingNodes);
    return !nodes.isEmpty() || gang == null || choice.placed().size() == 1 ? nodes
        : rooms.promiseBesideOpenNodes(withoutNodes(choice.placed()), gang, anchor, snapshot);
  }

  private static boolean isBroken(@Nullable PodGroupState gang) {
    return gang instanceof IndexedGroup group && group.isBroken();
  }

  private static List<PodInfo> withoutNodes(List<PodInfo> pods) {
    return pods.stream().map(pod -> pod.withNodeName("")).toList();
  }

  /**
   * Returns why the pod's job waits to learn whether a gang has lost its work with an unreachable node, or {@code null}.
   *
   * @param search repeats the search that has found these victims, as if the unreachable nodes were lost
   */
  public @Nullable Refusal untilGangIsLost(Choice choice, PodInfo pod, Supplier<Optional<Choice>> search) {
    if (!hasTimeLeft(pod) || !isWorthAWait(choice, pod, WaitAllowance.IN_ALL)) {
      return null;
    }
    List<String> nodes = search.get().filter(later -> CheaperVictims.isMuchCheaper(later, choice)).stream()
        .flatMap(later -> later.victims().stream()).map(PodInfo::nodeName)
        .filter(node -> queues.outages().endOfSilence(node).isPresent()).distinct().sorted().toList();
    return endOfWait(pod, nodes, queues.outages()::endOfSilence).map(until -> PreemptionRefusals.awayNodes(nodes, until)).orElse(null);
  }

  /** Returns whether the question of {@link #untilGangIsLost} arises. */
  public boolean isAnyGangInDoubt() {
    Snapshot snapshot = handle.planning().currentSnapshot();
    return queues.savesWork() && queues.outages().silentNodes().stream().flatMap(node -> Stream.ofNullable(snapshot.node(node)))
        .flatMap(node -> node.pods().stream()).anyMatch(pod -> handle.podGroups().of(pod) != null);
  }

  private boolean isWorthAWait(Choice choice, PodInfo pod, Duration wait) {
    return CheaperVictims.isMuchLess(idleTimeOf(handle.podGroups().of(pod), wait), choice.fullLoss()) && mayMembersWait(choice);
  }

  private boolean mayMembersWait(Choice choice) {
    List<PodInfo> members = membersInPlaceOfVictims(choice);
    return !members.isEmpty() && members.stream().map(member -> member.withNodeName("")).noneMatch(queues.vacancies()::isReplacement);
  }

  private static List<PodInfo> membersInPlaceOfVictims(Choice choice) {
    Set<String> cleared = choice.victims().stream().map(PodInfo::nodeName).collect(Collectors.toSet());
    return choice.placed().stream().filter(member -> cleared.contains(member.nodeName())).toList();
  }

  /** Returns when the first of these nodes is given up, or the pod's time is up. Without nodes, there is no wait. */
  private Optional<Instant> endOfWait(PodInfo pod, List<String> nodes, Function<String, Optional<Instant>> ends) {
    Instant deadline = allowance.deadlineForOutages(pod, handle.timers().now());
    return nodes.stream().flatMap(node -> ends.apply(node).stream()).min(Comparator.naturalOrder())
        .map(end -> Collections.min(List.of(end, deadline)));
  }

  /** Returns what the wait costs the running members of a broken gang. */
  private EvictionHarm idleTimeOf(@Nullable PodGroupState gang, Duration wait) {
    double gpus = gang == null || gang.hasMinimum() ? 0 : gang.placed().stream().mapToDouble(queues.gpus()::countOf).sum();
    return new EvictionHarm(gpus * (double) wait.toSeconds(), 0, EvictionHarm.NONE.effect());
  }

  /** Returns whether the wait of an equal job is still running, and the pod has enough time left to join it. */
  boolean hasTimeFor(PodInfo pod, Refusal wait) {
    Instant now = handle.timers().now();
    Instant end = requireNonNull(wait.until());
    Instant deadline =
        PreemptionRefusals.awaitsReturn(wait) ? allowance.deadlineForOutages(pod, now)
            : allowance.deadlineOf(pod, now, WaitAllowance.IN_ALL);
    return now.isBefore(end) && !end.isAfter(deadline);
  }

  /** Must be called for each refusal that makes a job wait for nodes or for {@link CheaperVictims}. */
  public void charge(List<PodInfo> members, Refusal wait) {
    Instant now = handle.timers().now();
    WaitAllowance.Cause cause = PreemptionRefusals.awaitsReturn(wait) ? WaitAllowance.Cause.OUTAGE : WaitAllowance.Cause.OTHER;
    members.forEach(member -> allowance.waits(member, cause, now, requireNonNull(wait.until())));
  }
}
