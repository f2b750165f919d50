package io.berth.queues.internal.limits;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.disruption.DisruptionBudgets;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.ResizeEvaluation;
import io.berth.queues.internal.accounting.Batch;
import io.berth.queues.internal.accounting.ClaimAlternatives;
import io.berth.queues.internal.accounting.ExpectedRooms;
import io.berth.queues.internal.accounting.NodeNeeds;
import io.berth.queues.internal.accounting.PendingJob;
import io.berth.queues.internal.accounting.PlannedUsage;
import io.berth.queues.internal.accounting.PluginNames;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.fairshare.QuotaStanding;
import io.berth.queues.internal.reasons.EvictionOutlook;
import io.berth.queues.internal.reasons.PreemptionRefusals;
import io.berth.queues.internal.search.Choice;
import io.berth.queues.internal.search.RefusingPlugins;
import io.berth.queues.internal.search.StepBudget;
import io.berth.queues.internal.search.WaitingJob;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueueListener;
import io.berth.resize.queues.QueuePod;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.base.GangLookup;
import io.berth.services.internal.base.LoopFailures;
import io.berth.services.internal.base.RejectionKinds;
import io.berth.services.internal.ports.PodAges;
import io.berth.services.internal.ports.ProtectionEnds;
import io.berth.services.internal.ports.QueueRules;
import io.berth.services.internal.room.AwaitedEvents;
import io.berth.services.internal.room.ComingRoom;
import io.berth.services.internal.room.LeavingPods;
import io.berth.services.internal.room.ShortcutCheck;
import io.berth.services.internal.room.StartCheck;
import io.berth.services.internal.room.TrialView;
import io.berth.services.internal.room.WaitAllowance;
import io.berth.services.internal.waiting.Refusal;
import io.berth.services.internal.waiting.Refusals;
import io.berth.services.internal.waiting.Remedy;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The order of remedies for a pod of a queue: room that is already coming free, a reclaim, a preemption, a plan. Each waits for the refusal
 * of the earlier ones. A round of reclaims looks for room that is coming free itself, but only for a pod within its share.
 *
 * <p>A preemption can run no trial inside its cycle. So if such room may suffice, or there may be an objection to its victims, the pod is
 * checked in a task and preempts in its next cycle. An objection is checked again after each round and each release of claims, or when its
 * time is up.
 *
 * <p>For example, a reclaim frees eight GPUs for a pod that needs one. A second pod gets one of the other seven.
 */
public final class Remedies implements QueueListener {
  private static final String CHECK_FIRST = "room that is coming free, and the quotas of other queues, are checked first";
  private static final Duration SOON = Duration.ofMinutes(15);

  private final Handle handle;
  private final ShortcutCheck shortcutCheck;
  private final RejectionKinds rejectionKinds;
  private final AwaitedEvents awaitedEvents;
  private final ProtectionEnds protectionEnds;
  private final PodAges ages;
  private final SchedulerQueues queues;
  private final Batch checks;
  private final Refusals refusals;
  private final QueuePreemption preemption;
  private final NodeWaits nodeWaits;
  // By the key of a pod.
  /** The pods whose check is due, or has met an objection. */
  private final Set<String> uncleared = new LinkedHashSet<>();
  private final Set<String> cleared = new HashSet<>();

  /** The answer of the running cycle. Several plugins may preempt in it, and each of them asks. */
  private final Map<String, PreemptionEligibility> answersOfCycle = new HashMap<>();
  private @Nullable Reclaiming reclaiming;
  private @Nullable Reclaimers reclaimers;
  private @Nullable DisruptionBudgets budgets;

  /** The rounds of reclaims. */
  public interface Reclaiming {
    boolean hasYetToRefuse(PodInfo pod);

    /** Returns whether the pod has yet to ask, or has victims that it may evict by this time. */
    boolean mayFindVictimsBy(Instant time, PodInfo pod);

    /** Drops the pod's last answer. */
    void askAgain(PodInfo pod);

    /** Returns {@code null} for a job that may not ask for a reclaim. */
    @Nullable LiftedReclaim lifted(WaitingJob job, StepBudget steps);
  }

  /** The part of the {@link SearchesWithoutRules} that reclaims. */
  public interface LiftedReclaim {
    /** As {@link EvictionOutlook.Searches#refusalAt}. */
    @Nullable Refusal refusalAt(Instant time);

    /** Returns the preemptible pods of the queues that the job may take from. */
    List<PodInfo> podsOfGivers();
  }

  /** The waiting pods that could reclaim what a winner gets. */
  public interface Reclaimers {
    /** A guess without a trial. */
    boolean mayObjectTo(PodInfo winner);

    /** As {@link QueueRules#objectionTo}. */
    @Nullable Refusal objectionTo(List<PodInfo> winners, List<PodInfo> arriving, List<PodInfo> victims, StepBudget steps);
  }

  Remedies(Handle handle, SchedulerServices services, SchedulerQueues queues) {
    this.handle = handle;
    this.shortcutCheck = services.shortcutCheck;
    this.rejectionKinds = services.rejectionKinds;
    this.awaitedEvents = services.awaitedEvents;
    this.protectionEnds = services.protectionEnds;
    this.ages = services.ages;
    this.queues = queues;
    this.refusals = services.refusals;
    preemption = new QueuePreemption(handle, services, queues);
    nodeWaits = new NodeWaits(handle, services.waitAllowance, queues);
    checks = new Batch(handle, Duration.ZERO, this::checkAll);
    services.engine.beforeEachCycle(answersOfCycle::clear);
    queues.ended().onRelease(this::checkAllAgain);
    protectionEnds.beforeRetry(pod -> {
      searchBegins(pod);
      startOver(pod);
    });
  }

  public void reclaimWith(Reclaiming rounds, Reclaimers waiting) {
    reclaiming = rounds;
    reclaimers = waiting;
  }

  QueuePreemption preemption() {
    return preemption;
  }

  public NodeWaits nodeWaits() {
    return nodeWaits;
  }

  /** Only the plugins that search for victims have the right to read budgets. */
  public DisruptionBudgets watchBudgets(Handle plugin) {
    budgets = DisruptionBudgets.of(plugin);
    return budgets;
  }

  boolean isProtectedByBudget(PodInfo pod) {
    return budgets != null && budgets.open(DisruptionBudgets.Purpose.EVICTION).take(pod) != null;
  }

  public void checkAllAgain() {
    uncleared.forEach(checks::add);
  }

  /** A smaller alternative of a claim comes before all remedies. A larger one that leaving pods make affordable comes before evictions. */
  public void fitAlternatives(PodInfo pod) {
    ClaimAlternatives alternatives = queues.alternatives();
    queues.sizes().prepare(pod);
    alternatives.fitWinnerToBounds(pod);
    alternatives.fitToBounds(pod, this::fitsFreeRoom);
    PendingJob job = alternatives.restrictedJobOf(pod);
    if (job == null || !handle.planning().isRunning()) {
      return;
    }
    // A nominee of an earlier scheduler waits for its victims, however long they take.
    List<PodInfo> leaving = handle.nominator().nominatedNode(pod.uid()) == null ? leavingSoon(handle) : queues.planned().leaving();
    if (freesBoundOf(job, leaving) && !fitsFreeRoom(job) && !fitAlternativesWithout(leaving, job)) {
      alternatives.fitToBounds(pod, this::fitsFreeRoom);
    }
  }

  private boolean freesBoundOf(PendingJob job, List<PodInfo> leaving) {
    List<QueueInfo> bounds = queues.boundsOf(job.membership());
    return leaving.stream().map(pod -> queues.job(pod).membership().queue()).distinct()
        .flatMap(leaf -> queues.accounting().tree().path(leaf).stream()).anyMatch(bounds::contains);
  }

  /** Returns whether the job fits once these pods have left. Its ceilings are raised to the bounds of that time, unless they suffice. */
  private boolean fitAlternativesWithout(List<PodInfo> leaving, PendingJob job) {
    return TrialView.REAL.without(queues.ended().all()).without(leaving).chargedTo(StepBudget.ofTask(queues)).trial(handle, trial -> {
      if (fits(job, trial)) {
        return true;
      }
      queues.alternatives().fitToBounds(job.core().get(0), same -> fits(same, trial));
      return fits(job, trial);
    });
  }

  private boolean fitsFreeRoom(PendingJob job) {
    return handle.planning().isRunning() && TrialView.REAL.chargedTo(StepBudget.ofTask(queues)).trial(handle, trial -> fits(job, trial));
  }

  private static boolean fits(PendingJob job, Trial trial) {
    PodGroupState gang = job.gang();
    WaitingJob waiting = gang == null ? WaitingJob.ofPod(job.core().get(0)) : WaitingJob.ofGang(gang, job.core(), job.core());
    return !waiting.search(trial, node -> 0).isEmpty();
  }

  /** Answers a preemption in the pod's cycle. The answer stays the same until that cycle ends. */
  public PreemptionEligibility mayPreempt(PodInfo pod) {
    PreemptionEligibility answer = answersOfCycle.get(pod.key());
    if (answer == null) {
      answer = decideForCycle(pod);
      answersOfCycle.put(pod.key(), answer);
    }
    return answer;
  }

  /** Uses up the result of the pod's check. A reclaim that has yet to answer refuses the preemption by itself. */
  private PreemptionEligibility decideForCycle(PodInfo pod) {
    if (!hasVictims(pod) || awaitsReclaim(pod) || cleared.remove(pod.key()) || !needsCheck(pod)) {
      uncleared.remove(pod.key());
      refusals.withdraw(pod, Remedy.PREEMPTION_CHECK);
      if (!awaitsReclaim(pod)) {
        searchBegins(pod);
      }
      return PreemptionEligibility.ELIGIBLE;
    }
    Refusal objection = refusals.answer(pod, Remedy.PREEMPTION_CHECK);
    if (objection == null) {
      refusals.ask(pod, Remedy.PREEMPTION_CHECK);
    }
    checkLater(pod);
    return new PreemptionEligibility.NotEligible((objection == null ? CHECK_FIRST : objection.clause()) + ".", PluginNames.QUEUE_CAPACITY);
  }

  private boolean needsCheck(PodInfo pod) {
    if (isWaitingResize(pod)) {
      return !leavingBeside(pod).isEmpty();
    }
    return WaitingJob.of(pod, handle) != null && (mayFitWithoutLeavingPods(pod) || mayMeetObjection(pod));
  }

  private boolean isWaitingResize(PodInfo pod) {
    return ResizeEvaluation.isPending(pod) && handle.room().reservationOf(pod) == null;
  }

  private List<PodInfo> leavingBeside(PodInfo pod) {
    return leavingSoon(handle).stream()
        .filter(other -> other.nodeName().equals(pod.nodeName()) && !other.uid().equals(pod.uid())).toList();
  }

  private void checkLater(PodInfo pod) {
    uncleared.add(pod.key());
    checks.add(pod.key());
  }

  /** Drops the last refusal of a preemption. The search that follows states it again if it still holds. */
  void searchBegins(PodInfo pod) {
    if (refusals.answer(pod, Remedy.PREEMPTION) != null) {
      membersOfJob(pod).forEach(member -> refusals.withdraw(member, Remedy.PREEMPTION));
    }
  }

  private List<PodInfo> membersOfJob(PodInfo pod) {
    PodGroupState gang = GangLookup.gangOf(handle.podGroups(), pod);
    return gang == null || !pod.nodeName().isEmpty() ? List.of(pod) : gang.pending();
  }

  public boolean hasVictims(PodInfo pod) {
    return !pod.isSystemCritical() && queues.placed().hasBelow(queues.job(pod).membership().queue(), queues.priority(pod));
  }

  private boolean awaitsReclaim(PodInfo pod) {
    return reclaiming != null && reclaiming.hasYetToRefuse(pod);
  }

  /** Returns whether a reclaim may get the pod room within the two minutes for which a job waits to spare victims. */
  public boolean mayReclaimSoon(PodInfo pod) {
    return reclaiming != null && queues.savesWork() && reclaiming.mayFindVictimsBy(handle.timers().now().plus(WaitAllowance.IN_ALL), pod);
  }

  private boolean mayMeetObjection(PodInfo pod) {
    return mayOwnerObject(pod) || mayNeedEndedPods(pod) || CheaperVictims.of(pod, queues, handle).isPresent() || nodeWaits.mayWait(pod);
  }

  private boolean mayNeedEndedPods(PodInfo member) {
    return !queues.ended().all().isEmpty() && membersOfJob(member).stream().map(NodeNeeds::of)
        .anyMatch(needs -> !needs.claims().isEmpty() || needs.resources().stream().anyMatch(ResourceName::isDraExtended));
  }

  private boolean mayOwnerObject(PodInfo pod) {
    return reclaimers != null && reclaimers.mayObjectTo(pod);
  }

  /** Returns the leaving pods that are worth a wait. Otherwise one team's long grace periods would delay the urgent jobs of all. */
  static List<PodInfo> leavingSoon(Handle handle) {
    return ComingRoom.leavingBy(handle, handle.timers().now().plus(SOON));
  }

  /** Returns whether the grace period of a leaving replica ends soon enough for its replacement to wait. */
  public static boolean endsSoon(PodInfo pod, Instant now) {
    return !LeavingPods.endOfGrace(pod, now).isAfter(now.plus(SOON));
  }

  /** A guess that saves most checks. A gang's preemption counts on all leaving pods anyway. */
  private boolean mayFitWithoutLeavingPods(PodInfo pod) {
    return handle.podGroups().canBePlacedAlone(pod) && leavingSoon(handle).stream().map(PodInfo::nodeName).distinct()
        .flatMap(name -> Stream.ofNullable(handle.snapshot().node(name)))
        .anyMatch(node -> PlannedUsage.mayFit(pod, node, plannedRequestsOn(node, pod)));
  }

  private Resources plannedRequestsOn(NodeInfo node, PodInfo pod) {
    List<PodInfo> leaving = node.pods().stream().filter(queues.planned()::isLeaving).toList();
    return queues.vacancies().grown().leastRequestedOn(node, pod, leaving).plus(queues.planned().arrivingOn(node, pod));
  }

  /** Leaves the other pods to a later task once the budget is spent. */
  private void checkAll(Set<String> keys) {
    Map<Object, Optional<Refusal>> objectionsByShape = new HashMap<>();
    StepBudget steps = StepBudget.ofTask(queues);
    for (String key : keys) {
      if (steps.isSpent()) {
        checks.add(key);
        continue;
      }
      PodInfo pod = uncleared.remove(key) ? handle.pod(key) : null;
      if (pod != null) {
        LoopFailures.runForJob("the check before a preemption", pod, () -> check(pod, objectionsByShape, steps.forNextJob()));
      }
    }
  }

  private void check(PodInfo pod, Map<Object, Optional<Refusal>> objectionsByShape, StepBudget steps) {
    String key = pod.key();
    boolean isFirstAnswer = refusals.isAsked(pod, Remedy.PREEMPTION_CHECK);
    refusals.withdraw(pod, Remedy.PREEMPTION_CHECK);
    if (handle.planning().isRunning() && isWaitingResize(pod)) {
      checkResize(pod, steps);
      return;
    }
    WaitingJob job = handle.planning().isRunning() ? WaitingJob.of(pod, handle) : null;
    if (job == null) {
      return;
    }
    List<PodInfo> placed = job.gang() != null || mayFitWithoutLeavingPods(pod) ? placeInRoomComingFree(job, steps) : List.of();
    if (!placed.isEmpty() && open(Choice.withoutVictims(placed), TrialView.REAL.chargedTo(steps), "")) {
      handle.activate(pod);
      return;
    }
    Refusal objection = !mayMeetObjection(pod) ? null
        : objectionsByShape.computeIfAbsent(
            List.of(queues.pending().shapeOf(pod), CheaperVictims.of(pod, queues, handle), nodeWaits.mayWait(pod),
                nodeWaits.endOfProvisioning(pod)),
            shapeAndAge -> Optional.ofNullable(objectionToPreemption(job, pod, steps))).orElse(null);
    shortcutCheck.expectSame("that nothing objects to the preemption of an equal pod", objection == null,
        () -> objectionToPreemption(job, pod, StepBudget.ofTask(queues)) == null);
    if (objection == null) {
      cleared.add(key);
    } else {
      uncleared.add(key);
      refusals.record(pod, Remedy.PREEMPTION_CHECK, objection);
      if (PreemptionRefusals.awaitsCheaperVictims(objection)) {
        nodeWaits.charge(membersOfJob(pod), objection);
        protectionEnds.retryAt(requireNonNull(objection.until()), pod, handle);
      }
    }
    if (isFirstAnswer || objection == null) {
      handle.activate(pod);
    }
  }

  /** Has a resize await the pods that are leaving its node, if they free enough. Otherwise it preempts in its next cycle. */
  private void checkResize(PodInfo pod, StepBudget steps) {
    TrialView view = TrialView.PREEMPTING.without(leavingBeside(pod)).chargedTo(steps);
    RoomRequest request = RoomRequest.builder(PluginNames.QUEUE_CAPACITY, EvictionCause.RESIZE).place(pod, pod.nodeName()).build();
    boolean waits = StartCheck.wouldStart(handle, List.of(pod), view).isSuccess()
        && handle.room().open(request, new ResizeRetry()) instanceof RoomService.Opening.Opened;
    if (!waits) {
      cleared.add(pod.key());
    }
    handle.activate(pod);
  }

  /** Lets a resize preempt after all if the room has not come, as when a pod hangs. It has no nomination whose loss would wake it. */
  private final class ResizeRetry implements RoomListener {
    @Override
    public void released(Reservation reservation, RoomRequest.Placement placement, boolean bound) {
      if (!bound) {
        handle.schedulingExecutor().execute(() -> handle.activate(placement.pod()));
      }
    }
  }

  private boolean needsOnlyRoomComingFree(WaitingJob job, StepBudget steps) {
    if (queues.ended().all().isEmpty() && placeInRoomComingFree(job, steps).isEmpty()) {
      return false;
    }
    List<PodInfo> placed = job.placeIn(handle, queues.questions().nodeViewFor(List.of(job.head())).chargedTo(steps));
    return placed.isEmpty() ? !placeInRoomComingFree(job, steps).isEmpty() : !queues.ended().onNodesOf(placed).isEmpty();
  }

  private List<PodInfo> placeInRoomComingFree(WaitingJob job, StepBudget steps) {
    List<PodInfo> leaving = leavingSoon(handle);
    return leaving.isEmpty() ? List.of()
        : job.placeIn(handle, queues.questions().nodeViewFor(List.of(job.head())).without(leaving).chargedTo(steps.quarterOfRest()));
  }

  /** Predicts the victims of the job's preemption, and returns why they should stay for now, or {@code null}. */
  private @Nullable Refusal objectionToPreemption(WaitingJob job, PodInfo member, StepBudget steps) {
    boolean mayObject =
        mayOwnerObject(member) || mayNeedEndedPods(member) || nodeWaits.mayWait(member) || waitForMoreVictims(member, steps).isPresent();
    Choice found = mayObject ? searchInQueue(job, member, steps).orElse(null) : null;
    if (found == null) {
      return null;
    }
    Refusal wait = nodeWaits.insteadOf(found, member, new ExpectedRooms(queues));
    if (wait != null) {
      return wait;
    }
    // The dry run of a preemption would see these devices as taken.
    return !mayNeedEndedPods(member) || queues.ended().onNodesOf(found.placed()).isEmpty()
        ? objectionToVictims(job, member, found, steps)
        : PreemptionRefusals.DEVICES_COMING_FREE;
  }

  /** Searches among the pods of the job's queue that have a lower priority than this member. */
  Optional<Choice> searchInQueue(WaitingJob job, PodInfo member, StepBudget steps) {
    return searchInQueue(job, member, Instant.MIN, steps);
  }

  Optional<Choice> searchInQueue(WaitingJob job, PodInfo member, Instant horizon, StepBudget steps) {
    return preemption.find(job, member, horizon, budgets, steps);
  }

  /** Returns the searches that check the refusals of a pod which waits for room. */
  public Optional<EvictionOutlook.Searches> liftedSearches(PodInfo pod) {
    return Optional.ofNullable(WaitingJob.of(pod, handle)).map(job -> new SearchesWithoutRules(handle, this, reclaiming, job));
  }

  /** Returns the rule for a new job, if a minimum run time in its queue ends while it may wait. */
  private Optional<CheaperVictims> waitForMoreVictims(PodInfo member, StepBudget steps) {
    ToIntFunction<Instant> possible =
        horizon -> QueuePreemption.possibleVictims(member, horizon, handle, new RefusingPlugins(handle, rejectionKinds, awaitedEvents),
            steps).size();
    return CheaperVictims.of(member, queues, handle)
        .filter(rule -> possible.applyAsInt(rule.deadline()) > possible.applyAsInt(Instant.MIN));
  }

  /** Returns a refusal if the job should wait for cheaper victims, or if an owner would take its room. */
  @Nullable Refusal objectionToVictims(WaitingJob job, PodInfo member, Choice found, StepBudget steps) {
    Refusal wait = waitForMoreVictims(member, steps)
        .map(rule -> rule.insteadOf(found, horizon -> preemption.find(job, member, horizon, budgets, steps))).orElse(null);
    return wait != null || reclaimers == null ? wait : reclaimers.objectionTo(found.placed(), found.placed(), found.victims(), steps);
  }

  /** As {@link #objectionToVictims}. A job at a limit may also wait for a node that has cheaper victims. */
  @Nullable Refusal objectionAtLimit(WaitingJob job, PodInfo member, Choice found, StepBudget steps) {
    Refusal objection = objectionToVictims(job, member, found, steps);
    return objection != null ? objection : nodeWaits.insteadOfAtLimit(found, member);
  }

  /** Charges a job at a limit for its wait for cheaper victims, and retries it afterwards. */
  void waitAtLimit(PodInfo member, Refusal wait) {
    nodeWaits.charge(membersOfJob(member), wait);
    refuseForNow(member, wait);
  }

  /** Holds the room and evicts the victims, if the job would then start. */
  boolean open(Choice found, TrialView view, String message) {
    RoomRequest.Builder request =
        RoomRequest.builder(PluginNames.QUEUE_CAPACITY, EvictionCause.PREEMPTION).allOrNothing(found.placed().size() > 1);
    found.placed().forEach(pod -> request.place(pod.withNodeName(""), pod.nodeName()));
    found.victims().forEach(victim -> request.evict(victim, message));
    boolean opened = queues.questions().wouldStart(handle, found.placed(), view.without(found.victims()), request).isSuccess()
        && handle.room().open(request.build(), new RoomListener() {}) instanceof RoomService.Opening.Opened;
    if (opened && !found.victims().isEmpty()) {
      handle.metrics().preemptionVictims(found.victims().size());
    }
    return opened;
  }

  /** Records a refusal with a known end, unless another ends sooner. The pod is retried then, from the first remedy on. */
  public void refuseForNow(PodInfo pod, Refusal refusal) {
    Instant time = requireNonNull(refusal.until());
    Refusal known = refusals.answer(pod, Remedy.PREEMPTION);
    if (known == null || Refusal.DECIDING_FIRST.compare(refusal, known) < 0) {
      membersOfJob(pod).forEach(member -> refusals.record(member, Remedy.PREEMPTION, refusal));
    }
    protectionEnds.reportProtection(time);
    protectionEnds.retryAt(time, pod, handle);
  }

  void startOver(PodInfo pod) {
    if (reclaiming != null) {
      reclaiming.askAgain(pod);
    }
  }

  /** If a quota covers either of two jobs but not both, the second comes after other teams' owners, and still before borrowers. */
  List<List<PodInfo>> ownersFirst(List<PodInfo> jobs) {
    Gangs gangs = Limits.of(handle).gangs();
    Comparator<PodInfo> order =
        Comparator.<PodInfo>comparingInt(queues::priority).reversed().thenComparing(ages::of);
    Map<String, QuotaStanding> inTurn =
        gangs.standingsInTurn(jobs.stream().filter(pod -> queues.counted(pod) != null).sorted(order).toList());
    return QuotaStanding.ownersFirst(jobs, pod -> queues.counted(pod) == null ? QuotaStanding.WITHOUT_QUEUE : gangs.standingOf(pod))
        .stream()
        .flatMap(rank -> QuotaStanding.ownersFirst(rank, pod -> inTurn.getOrDefault(pod.uid(), QuotaStanding.WITHOUT_QUEUE)).stream())
        .toList();
  }

  /** A pod in the active queue is about to try a preemption. */
  boolean haveYetToRefuse(PodInfo pod) {
    PodWait wait = handle.podWait(pod.uid());
    boolean preemptsNext = refusals.isAsked(pod, Remedy.PREEMPTION_CHECK) || (wait != null && wait.stage() == PodWait.Stage.ACTIVE);
    return queues.counted(pod) != null && (awaitsReclaim(pod) || (preemptsNext && hasVictims(pod)));
  }

  @Nullable String objectionTo(List<PodInfo> job, List<PodInfo> arriving, List<PodInfo> victims) {
    PodInfo first = job.get(0).withNodeName("");
    WaitingJob waiting = queues.counted(first) == null || !handle.planning().isRunning() ? null : WaitingJob.of(first, handle);
    StepBudget steps = StepBudget.ofTask(queues);
    if (waiting == null || !needsOnlyRoomComingFree(waiting, steps)) {
      Refusal objection = reclaimers == null ? null : reclaimers.objectionTo(job, arriving, victims, steps);
      return objection == null ? null : objection.clause();
    }
    refusals.ask(first, Remedy.PREEMPTION_CHECK);
    checkLater(first); // holds that room, so that no other job counts on it
    leavingSoon(handle)
        .forEach(pod -> protectionEnds.reportProtection(LeavingPods.dueAt(pod, handle.timers().now())));
    return "room for it is already coming free";
  }

  @Override
  public void podChanged(String key) {
    QueuePod counted = queues.accounting().pod(key);
    PodInfo pod = handle.pod(key);
    if (counted == null || pod == null || (counted.placed() && !pod.resizeDeferred())) {
      uncleared.remove(key);
      cleared.remove(key);
      protectionEnds.cancelRetry(key);
    }
  }
}
