package io.berth.opsche.enforce.internal;

import io.berth.framework.Handle;
import io.berth.framework.PermitDecision;
import io.berth.framework.PodWait;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.Timers;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.opsche.config.Hold;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.enforce.PlanEvent;
import io.berth.opsche.enforce.PlanObserver;
import io.berth.opsche.enforce.PlanState;
import io.berth.opsche.internal.MoveLimit;
import io.berth.opsche.plan.Goal;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.Pods;
import io.berth.opsche.snapshot.internal.SnapshotReader;
import io.berth.opsche.solver.Problem;
import io.berth.opsche.solver.StopSignal;
import io.berth.opsche.solver.internal.Planner;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.base.GangLookup;
import io.berth.services.internal.ports.QueueRules;
import io.berth.services.internal.room.EnginePlanning;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.RoomControl;
import io.berth.services.internal.room.RoomPrecedence;
import io.berth.services.internal.room.StartCheck;
import io.berth.services.internal.room.TrialView;
import io.berth.services.internal.room.TrialView.Assumption;
import io.berth.services.internal.room.UnreleasedPods;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transitions of a run. Callbacks carry their run, and do nothing once it has ended.
 *
 * <p>The paper's plugin records the pods that a run holds back. Here they are read from the scheduling queue at the run's end, so that no
 * second record can be left behind.
 */
final class PlanMachine implements Enforcer {
  private static final Logger LOG = LoggerFactory.getLogger(PlanMachine.class);
  private static final Restriction NONE = new Restriction.None();
  private static final Restriction OTHER_NODES = new Restriction.OtherNodes();
  private static final Restriction BLOCKED = held("waiting while a placement plan is computed");
  private static final Restriction OUTSIDE = held("waiting until a placement plan for other pods is carried out");
  private static final Restriction NOT_YET = held("waiting for earlier steps of its placement plan");

  private final Handle handle;
  private final RoomPrecedence precedence;
  private final HeldRoom heldRoom;
  private final RoomControl room;
  private final Supplier<QueueRules> queueRules;
  private final UnreleasedPods unreleased;
  private final OpscheArgs args;
  private final Planner planner;
  private final AvoidingPlanner avoidingPlanner;
  private final RunReporter reporter;
  private final PlannedFirst plannedFirst;
  private PlanState state = PlanState.IDLE;
  private @Nullable Run current;
  private long runs;

  PlanMachine(Handle handle, SchedulerServices services, OpscheArgs args, Planner planner, RunReporter reporter) {
    this.handle = handle;
    this.precedence = services.precedence;
    this.heldRoom = services.held;
    this.room = services.room;
    this.queueRules = services.queueRules;
    this.unreleased = services.unreleased;
    this.args = args;
    this.planner = planner;
    this.avoidingPlanner = new AvoidingPlanner(handle, planner, services);
    this.reporter = reporter;
    this.plannedFirst = new PlannedFirst(handle, services.customLimits, this::slots);
    services.precedence.openPlansWith(job -> current != null && current.openTo(job));
  }

  private static Restriction held(String reason) {
    return new Restriction.Held(Status.unresolvable(reason).withPlugin(SnapshotReader.PLUGIN));
  }

  @Override
  public PlanState state() {
    return state;
  }

  @Override
  public void start(PlanSnapshot snapshot, PlanObserver progress) {
    begin(progress, false).solve(Problem.of(snapshot).withTimeLimit(args.solverTimeout()).withMaxMoves(MoveLimit.of(args).moves()));
  }

  @Override
  public void startSubmitted(Supplier<PlanSnapshot> snapshot, Map<String, String> nodesByPod, PlanObserver progress) {
    begin(progress, true).adopt(snapshot, nodesByPod);
  }

  private Run begin(PlanObserver progress, boolean isSubmitted) {
    if (current != null) {
      throw new IllegalStateException("run " + runs + " is still " + state);
    }
    current = new Run(++runs, progress, isSubmitted);
    return current;
  }

  @Override
  public void cancelSolving(String reason) {
    if (current != null && state == PlanState.SOLVING) {
      current.end(PlanState.CANCELLED, reason);
    }
  }

  private @Nullable Slots slots() {
    return current == null ? null : current.slots;
  }

  @Override
  public Restriction restrictionOf(PodInfo pod) {
    Restriction restriction = byPlan(pod);
    String own = restriction.equals(NONE)
        ? null
        : precedence.nodeBeforePlan(pod, node -> restriction.equals(OTHER_NODES) && touches(node));
    return own == null ? restriction : new Restriction.OneNode(own);
  }

  /** A turn that could not renew its room during a run would lose it to the pods that are released afterwards. */
  private boolean looksAhead() {
    return planner.isSearching() || heldRoom.view().assumes(Assumption.NO_PAUSES);
  }

  private Restriction byPlan(PodInfo pod) {
    Slots slots = slots();
    if (slots == null) {
      return state == PlanState.SOLVING && args.blocking() && !Pods.isProtected(pod) && !looksAhead() ? BLOCKED : NONE;
    }
    if (slots.isUnrestricted() || Pods.isProtected(pod) || heldRoom.view().assumes(Assumption.NO_PLANS)) {
      return NONE;
    }
    Step step = slots.assign(pod);
    if (step == null && args.hold() == Hold.ALL) {
      return OUTSIDE;
    }
    if (step == null) { // a member beside a core is held during the evictions, or its gang could make room a second time
      return state == PlanState.EVICTING && slots.isBesideCore(pod) ? NOT_YET : sharesNodesWith(pod) ? NONE : OTHER_NODES;
    }
    String earlyNode = slots.earlyNodeOf(pod);
    if (earlyNode != null) {
      return new Restriction.OneNode(earlyNode);
    }
    return slots.mustWait(step) ? NOT_YET : new Restriction.OneNode(step.to());
  }

  private boolean sharesNodesWith(PodInfo pod) {
    Slots slots = slots();
    boolean mayShare = args.shareNodes() || (current != null && current.guests.contains(pod.uid()));
    return mayShare && slots != null && !slots.couldLoseDevicesTo(pod);
  }

  /**
   * A plan shares only the room that is free now. For example, a planned pod needs the room of a victim that ends in 30 s, and another pod
   * of that node ends in ten minutes. If a job reserved the room of the latter, the planned pod would have to wait for both. So a search
   * that counts on a leaving pod of a plan's node finds that node closed.
   */
  @Override
  public Set<String> closedInTrial(PodInfo pod, Snapshot trial) {
    Slots slots = slots();
    if (slots == null || slots.isUnrestricted() || looksAhead() || !sharesNodesWith(pod)) {
      return Set.of();
    }
    String ownNode = heldRoom.ownNode(pod);
    return room.leavingPods().stream().filter(leaving -> touches(leaving.nodeName()) && isGone(leaving, trial))
        .map(PodInfo::nodeName).filter(node -> !node.equals(ownNode)).collect(Collectors.toUnmodifiableSet());
  }

  private static boolean isGone(PodInfo pod, Snapshot trial) {
    NodeInfo node = trial.node(pod.nodeName());
    return node == null || node.pod(pod.uid()) == null;
  }

  @Override
  public boolean touches(String node) {
    Slots slots = slots();
    return slots != null && slots.touches(node);
  }

  @Override
  public Status reserve(PodInfo pod, String node) {
    Slots slots = slots();
    Restriction restriction = restrictionOf(pod);
    if (slots == null || restriction.equals(NONE) || (restriction.equals(OTHER_NODES) && !touches(node))) {
      return Status.SUCCESS;
    }
    if (restriction instanceof Restriction.OneNode planned && planned.node().equals(node)) {
      slots.setReserved(pod, true);
      return Status.SUCCESS;
    }
    return Status.unresolvable("the placement plan has no room for the pod on node " + node);
  }

  @Override
  public PermitDecision permit(PodInfo pod) {
    return plannedFirst.permit(pod);
  }

  @Override
  public void unreserve(PodInfo pod) {
    Slots slots = slots();
    if (slots != null) {
      slots.setReserved(pod, false);
    }
  }

  @Override
  public void unfit(PodInfo pod) {
    Slots slots = slots();
    if (slots != null && state == PlanState.REALISING) {
      slots.clearWayFor(pod);
    }
  }

  private final class Run implements RunControl {
    private final long number;
    private final PlanObserver progress;
    private final boolean isSubmitted;
    /** The UIDs of the pods that may use the plan's nodes, because they would evict otherwise. */
    private final Set<String> guests = new HashSet<>();
    private final StopSignal ended = new StopSignal();
    private final Map<Object, Timers.Timer> timers = new HashMap<>();
    private @Nullable Slots slots;
    private @Nullable EarlyStarts earlyStarts;

    Run(long number, PlanObserver progress, boolean isSubmitted) {
      this.number = number;
      this.progress = progress;
      this.isSubmitted = isSubmitted;
    }

    void adopt(Supplier<PlanSnapshot> snapshot, Map<String, String> nodesByPod) {
      enter(PlanState.SOLVING, "");
      step(() -> {
        Planner.Result given = SubmittedPlan.of(nodesByPod, snapshot.get());
        if (given.kind() == Planner.Kind.VALID) {
          enter(PlanState.VALIDATING, "");
          validateSubmitted(given.plan());
        } else {
          solved(given);
        }
      });
    }

    private void validateSubmitted(Plan plan) {
      MoveLimit limit = MoveLimit.of(args);
      Planner.Result result = planner.validate(plan, Goal.SUBMITTED, limit.moves(), ended);
      if (plan.victims().size() > limit.moves()) {
        end(PlanState.DISCARDED, result.reason() + " (" + limit.argument() + ")");
      } else {
        solved(result);
      }
    }

    /** Lets a job that is about to evict use the unreserved room of the plan's nodes, if it fits there. A job gets one such attempt. */
    boolean openTo(List<PodInfo> job) {
      if (!job.stream().allMatch(pod -> byPlan(pod).equals(OTHER_NODES)) || !EnginePlanning.canBeginTrial(handle)) {
        return false;
      }
      PodGroupState gang = GangLookup.gangOf(handle.podGroups(), job.get(0));
      List<String> members = (gang == null ? job : gang.pending()).stream().map(PodInfo::uid).toList();
      guests.addAll(members);
      boolean fits = StartCheck.withoutVictims(handle, job, gang, TrialView.REAL.assuming(Assumption.ONLY_A_CHECK)).isSuccess();
      if (fits) {
        handle.activator().activate(job);
      } else {
        members.forEach(guests::remove);
      }
      return fits;
    }

    void solve(Problem problem) {
      avoidingPlanner.plan(problem, ended, () -> be(PlanState.SOLVING), () -> be(PlanState.VALIDATING))
          .thenAccept(result -> step(() -> solved(result)));
    }

    /** Planning for gangs takes several attempts, and need not end with the last of them. */
    private void be(PlanState planning) {
      if (state != planning && !ended.isCancelled()) {
        enter(planning, "");
      }
    }

    private void solved(Planner.Result result) {
      be(result.kind() == Planner.Kind.REJECTED ? PlanState.VALIDATING : state);
      switch (result.kind()) {
        case VALID -> install(result.plan());
        case NO_PLAN -> end(PlanState.NO_PLAN, result.reason());
        case REJECTED -> end(PlanState.DISCARDED, result.reason());
        case FAILED -> end(PlanState.FAILED, result.reason());
        case CANCELLED -> end(PlanState.CANCELLED, result.reason());
      }
    }

    private void install(Plan valid) {
      Slots installed = new Slots(handle, queueRules, room, valid, this);
      boolean isAmendable = args.hold() == Hold.PLAN_NODES && !isSubmitted; // a program wants the very steps that it has submitted
      EvictionPhase evictions = new EvictionPhase(handle, room, unreleased, args, installed, isAmendable, this);
      RoomRequest request = installed.request().limits(args.limits()).build();
      RoomService.Opening opening = handle.room().open(request, evictions);
      if (opening instanceof RoomService.Opening.Opened opened) {
        installed.opened(opened.reservation());
        slots = installed;
        earlyStarts = args.hold() == Hold.PLAN_NODES ? new EarlyStarts(handle, unreleased, installed, isAmendable) : null;
        PlanEvent event = enter(PlanState.EVICTING, "");
        if (args.blocking()) {
          wakeHeldPods(event);
        }
        evictions.poll(opened.reservation(), () -> review(installed), () -> activate(installed));
      } else if (opening instanceof RoomService.Opening.Refused refused) {
        boolean isProtected = isSubmitted && room.protectionIn(request).isPresent();
        // A discarded state is not solved again, and a failed one is after a backoff.
        end(isProtected || args.limits().reportOnly() ? PlanState.DISCARDED : PlanState.FAILED, refused.status().message());
      }
    }

    /** The pods of a submitted plan would wait for a lost node until the time-out, so its loss ends the run. */
    private void review(Slots installed) {
      Optional<String> loss = isSubmitted ? installed.lostDestination() : Optional.empty();
      if (loss.isPresent()) {
        end(PlanState.FAILED, loss.get());
      } else if (earlyStarts != null) {
        earlyStarts.review();
      }
    }

    private void activate(Slots installed) {
      enter(PlanState.ACTIVATING, "");
      installed.activate();
      enter(PlanState.REALISING, "");
      Instant start = handle.timers().now();
      after(args.planTimeout(), () -> timeOut(installed, start));
      monitor(installed, start);
    }

    private void timeOut(Slots installed, Instant counted) {
      Instant later = installed.afterBackoff(counted);
      Duration left = Duration.between(handle.timers().now(), later.plus(args.planTimeout()));
      if (later.isAfter(counted) && !left.isNegative()) {
        after(left, () -> timeOut(installed, later));
        return;
      }
      List<Step> open = installed.unfinished(false);
      if (open.isEmpty()) {
        finish(installed);
      } else {
        room.keepWaiting(installed.reservation(),
            () -> end(PlanState.TIMED_OUT, "not done in time: " + RunReporter.some(open)));
      }
    }

    private void monitor(Slots installed, Instant start) {
      after(args.convergenceInterval(), () -> {
        Instant replacementDeadline = installed.afterBackoff(start).plus(args.replacementTimeout());
        if (installed.unfinished(handle.timers().now().isBefore(replacementDeadline)).isEmpty()) {
          finish(installed);
        } else {
          review(installed);
          monitor(installed, start);
        }
      });
    }

    private void finish(Slots installed) {
      List<Step> missing = installed.withoutReplacement();
      if (missing.isEmpty()) {
        end(PlanState.DONE, "");
      } else {
        end(PlanState.FAILED, "no replacement was created for: " + RunReporter.some(missing));
      }
    }

    @Override
    public void end(PlanState outcome, String reason) {
      if (ended.isCancelled()) {
        return;
      }
      PlanEvent event = enter(outcome, reason);
      state = PlanState.IDLE;
      current = null;
      ended.fire("run " + number + " is " + outcome);
      timers.values().forEach(Timers.Timer::cancel);
      if (slots != null) {
        slots.release(outcome == PlanState.DONE ? "a planned pod was deleted" : reason);
      }
      if (slots != null || args.blocking()) {
        wakeHeldPods(event);
      }
    }

    /** The queue knows which pods the plugin has held or rejected; the event reaches a pod that is in its cycle now. */
    private void wakeHeldPods(PlanEvent event) {
      handle.activator().activate(handle.podWaits().stream()
          .filter(wait -> wait.isHeldBy(SnapshotReader.PLUGIN) || wait.rejectedBy().contains(SnapshotReader.PLUGIN))
          .filter(wait -> wait.stage() != PodWait.Stage.SCHEDULING)
          .map(PodWait::pod)
          .toList());
      handle.publisher().publish(RELEASED, event, null);
    }

    private PlanEvent enter(PlanState next, String reason) {
      if (!state.leadsTo(next)) {
        throw new IllegalStateException("run " + number + " cannot go from " + state + " to " + next);
      }
      state = next;
      PlanEvent event = new PlanEvent(number, next, slots == null ? Plan.EMPTY : slots.amendedPlan(), reason);
      reporter.changed(event);
      progress.changed(event);
      return event;
    }

    @Override
    public void after(Duration delay, Runnable task) {
      if (ended.isCancelled()) {
        return;
      }
      Object token = new Object();
      timers.put(token, handle.timers().schedule(delay, () -> execute(() -> {
        timers.remove(token);
        task.run();
      })));
    }

    @Override
    public void execute(Runnable task) {
      handle.schedulingExecutor().execute(() -> step(task));
    }

    private void step(Runnable task) {
      if (!handle.planning().isRunning()) {
        end(PlanState.CANCELLED, "the scheduler has stopped");
      } else if (!ended.isCancelled()) {
        try {
          task.run();
        } catch (RuntimeException e) {
          LOG.error("run {} failed while {}", number, state, e);
          end(PlanState.FAILED, "internal error: " + e);
        }
      }
    }
  }
}
