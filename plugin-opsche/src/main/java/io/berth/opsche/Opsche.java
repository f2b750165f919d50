package io.berth.opsche;

import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.LifecycleExtensions;
import io.berth.framework.NodeToStatus;
import io.berth.framework.PermitDecision;
import io.berth.framework.PermitPlugin;
import io.berth.framework.PluginFactory;
import io.berth.framework.PodWait;
import io.berth.framework.PostFilterPlugin;
import io.berth.framework.PostFilterResult;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.ReservePlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.StateKey;
import io.berth.framework.Status;
import io.berth.framework.VictimEligibility;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.internal.FeatureFactory;
import io.berth.framework.internal.LikelyMistakes;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupPostFilterPlugin;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.opsche.config.Mode;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.enforce.PlanEvent;
import io.berth.opsche.enforce.PlanObserver;
import io.berth.opsche.enforce.PlanState;
import io.berth.opsche.enforce.internal.Enforcer;
import io.berth.opsche.enforce.internal.Enforcer.Restriction;
import io.berth.opsche.internal.OpscheAccess;
import io.berth.opsche.snapshot.Pods;
import io.berth.opsche.snapshot.internal.Outages;
import io.berth.opsche.snapshot.internal.SnapshotReader;
import io.berth.opsche.solver.Solver;
import io.berth.opsche.solver.internal.ProcessSolver;
import io.berth.opsche.solver.internal.Solvers;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.base.FailureSigner;
import io.berth.services.internal.base.RejectionKind;
import io.berth.services.internal.base.RejectionSource;
import io.berth.services.internal.ports.SchedulerRule;
import io.berth.services.internal.ports.SchedulingRules;
import io.berth.services.internal.ports.SearchFailures;
import io.berth.services.internal.room.ComingRoom;
import io.berth.services.internal.room.RoomControl;
import io.berth.services.internal.waiting.WaitMessage;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The plugin that places pending pods by moving running ones. A solver proposes a plan for the whole cluster. The plugin checks it
 * against the profile's Filter plugins, the eviction rules and the disruption budgets, and then carries it out.
 *
 * <p>It helps when the cluster has enough room in all, but no single node has. A move is an eviction: the pod's controller creates a
 * replacement, for which the planned node is kept. The plugin is not in the default profile. Here, {@code web} leaves the only node that
 * can take {@code large}:
 *
 * <pre>{@code
 * Scenario.withNodes(node("n1").cpu("4"), node("n2").cpu("3"))
 *     .using(Opsche.NAME, Opsche.factory(OpscheArgs.DEFAULT))
 *     .running(pod("web").cpu("2").ownerReference("apps/v1", "ReplicaSet", "web").on("n1"))
 *     .arrives(pod("large").cpu("4"))
 *     .after(Duration.ofMinutes(2))
 *     .then(stage -> assertThat(stage.pod("large")).isOn("n1").evictsExactly("web"))
 *     .run();
 * }</pre>
 *
 * <p>{@link OpscheArgs} sets when plans are sought and which pods may move. Implement {@link Solver} for a search of your own, and
 * {@link PlanObserver} to follow the runs. {@code WhatIf.plan} finds a plan without carrying it out. Instance methods other
 * than {@link #submit} are for the scheduler's thread.
 */
public final class Opsche
    implements
      PreEnqueuePlugin,
      EnqueueExtensions,
      LifecycleExtensions,
      PreFilterPlugin,
      FilterPlugin,
      PostFilterPlugin,
      PodGroupPostFilterPlugin,
      ReservePlugin,
      PermitPlugin,
      PreemptionExtensions,
      FailureSigner,
      RejectionSource,
      BuiltInPlugin {
  /** The name under which the plugin is configured. */
  public static final String NAME = SnapshotReader.PLUGIN;

  private static final String NODE_IN_PLAN = "node(s) were reserved for a placement plan";
  private static final Status CLOSED_NODE = Status.unresolvable(NODE_IN_PLAN).withPlugin(NAME);
  private static final PreemptionEligibility NO_VICTIM = PreemptionEligibility.notEligible(NODE_IN_PLAN);
  private static final PreemptionEligibility NO_PREEMPTOR = PreemptionEligibility.notEligible("not eligible due to a placement plan.");
  private static final PreemptionEligibility AWAITS_ROOM = PreemptionEligibility.notEligible("not eligible while room is coming free.");
  private static final StateKey.Immutable<Predicate<String>> CLOSED_NODES = StateKey.ofImmutable(NAME);

  private final Handle handle;
  private final RoomControl room;
  private final SearchFailures searchFailures;
  private final Supplier<SchedulingRules> rules;
  private final ComingRoom coming;
  private final SharedParts parts;
  private final Enforcer enforcer;
  /** The UID of this cycle's pod, if it gets no plan because room is coming free. No later PostFilter plugin may evict for it. */
  private String awaitingRoom = "";

  static {
    OpscheAccess.BRIDGE.set(Opsche::factoryOf);
  }

  private Opsche(Handle handle, SharedParts parts) {
    this.handle = handle;
    SchedulerServices services = SchedulerServices.of(handle);
    this.room = services.room;
    this.searchFailures = services.searchFailures;
    this.rules = services.rules;
    this.coming = ComingRoom.of(handle);
    this.parts = parts;
    this.enforcer = parts.enforcer();
    services.rules.update(rules -> rules.withAllProfileRules(handle.profileName()));
    services.refusals.enableFor(handle.profileName());
    services.refusals.explainBlocksOf(NAME, WaitMessage.PLAN_UNDER_WAY);
    services.storedState.enable();
    services.engine.beforeEachCycle(() -> awaitingRoom = "");
  }

  /** Returns a factory of the plugin, with the solver that the arguments name. */
  public static PluginFactory factory(OpscheArgs args) {
    return factory(args, PlanObserver.NONE);
  }

  /** As {@link #factory(OpscheArgs)}, with an observer of each run. */
  public static PluginFactory factory(OpscheArgs args, PlanObserver observer) {
    var solver = args.solverCommand().isEmpty() ? solver(args.solver()) : new ProcessSolver(args.solverCommand());
    return factoryOf(args, solver, observer, Outages.COUNTED);
  }

  /**
   * Returns a factory of the plugin with the given solver, and logs a warning if the arguments name another. Profiles of one scheduler
   * share the first profile's solver. The observer of each profile gets the events of all runs, once.
   */
  public static PluginFactory factory(OpscheArgs args, Solver solver, PlanObserver observer) {
    Objects.requireNonNull(args, "args");
    if (!args.solverCommand().isEmpty() || !args.solver().equals(OpscheArgs.DEFAULT.solver())) {
      String field = args.solverCommand().isEmpty() ? "solver" : "solverCommand";
      LikelyMistakes.inInput().warn(NAME + " ignores the argument " + field + ", since Opsche.factory was given a solver; "
          + "remove the argument, or call factory(args, observer)");
    }
    return factoryOf(args, solver, observer, Outages.COUNTED);
  }

  private static PluginFactory factoryOf(OpscheArgs args, Solver solver, PlanObserver observer, Outages outages) {
    Objects.requireNonNull(solver, "solver");
    Objects.requireNonNull(observer, "observer");
    return (FeatureFactory) handle -> new Opsche(handle, SharedParts.join(handle, args, solver, observer, outages));
  }

  private static Solver solver(String name) {
    try {
      return Solvers.named(name);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(NAME + " cannot use the solver " + name + ": " + e.getMessage(), e);
    }
  }

  /** Adds an observer of the scheduler's runs, which all profiles share. */
  public void addObserver(PlanObserver observer) {
    parts.observers().add(Objects.requireNonNull(observer, "observer"));
  }

  /**
   * Hands a plan to the scheduler, such as one from your own optimiser. No pod needs to be pending. Get the plugin with
   * {@code scheduler.plugin(Opsche.class)}, and call this method on any thread.
   *
   * <p>The plan waits until a started scheduler has read the cluster, earlier plans have ended, and {@code maxEvictionsPerMinute} allows
   * its evictions. It is cancelled if that rate stays used up for three minutes, or if the scheduler cannot list a kind that it requires.
   * Cancelling a future of the returned stage does <em>not</em> withdraw it; use {@link #submit(Map, Cancellation)} for that.
   *
   * <p>It is then validated like a solver's, and passes the same {@linkplain PlanState states}. Disruption budgets apply to it, and so do
   * the arguments {@code maxMoves}, {@code movable} and {@code protectServices}. The victim rules are asked with the plan's pending pods
   * and replacements as preemptors, and must let one of them evict each victim. So for a single move, a rule is asked whether the pod's own
   * replacement may evict it, with the cause {@link EvictionCause#PLAN_MOVE}. {@code PlanRequest.forSubmission} plans by the same rules.
   *
   * <p>Pods may leave a cordoned node, and get only the nodes that the plan names. If such a node is deleted, cordoned or tainted, the run
   * ends as {@link PlanState#FAILED}, and its pods are scheduled as usual.
   *
   * @param nodesByPod the target node of each pod, by {@code namespace/name}. A running pod is moved, and a pending pod is placed. An empty
   *     node name evicts a running pod, for a pending pod of higher priority
   * @return a stage that completes normally with the run's last event: {@link PlanState#DONE}, {@link PlanState#DISCARDED} for a plan that
   *     was refused before any eviction, {@link PlanState#NO_PLAN} if there was nothing to do, or another end with its reason. If the
   *     scheduler has not been started, is a standby or has stopped, it is {@link PlanState#CANCELLED} at once, with the run number 0.
   *     Dependent actions may run on the scheduler's thread, and must not block
   */
  public CompletionStage<PlanEvent> submit(Map<String, String> nodesByPod) {
    return submit(nodesByPod, Cancellation.NEVER).thenApply(SubmissionResult::event);
  }

  /**
   * As {@link #submit(Map)}, for a controller: the plan can be withdrawn, and the result says whether to try it again.
   *
   * @param withdrawal ends a plan that still waits as {@link PlanState#CANCELLED}, with the run number 0. A plan that has begun goes on,
   *     so that its evicted pods keep their reserved nodes. {@link io.berth.opsche.solver.StopSignal} is an implementation
   */
  public CompletionStage<SubmissionResult> submit(Map<String, String> nodesByPod, Cancellation withdrawal) {
    return parts.submissions().add(nodesByPod, Objects.requireNonNull(withdrawal, "withdrawal"));
  }

  /** Returns the state of the scheduler's run, or {@link PlanState#IDLE}. */
  public PlanState state() {
    return enforcer.state();
  }

  /**
   * Returns whether a run is in progress, or will start without a further change of the cluster. Retries after three failures in a row do
   * not count, so that a simulation ends. May take a snapshot: call it between cycles.
   */
  public boolean isPlanDue() {
    return state() != PlanState.IDLE || !parts.submissions().isEmpty() || parts.trigger().isDue();
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public RejectionKind rejectionKind() {
    return RejectionKind.PLAN;
  }

  @Override
  public Set<ResourceKind<?>> optionalKinds() {
    return SnapshotReader.OPTIONAL_KINDS;
  }

  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    return List.of(ClusterEventWithHint.of(Enforcer.RELEASED.resource(), ActionType.DELETE),
        ClusterEventWithHint.of(EventResource.NODE, ActionType.ADD));
  }

  @Override
  public Status preEnqueue(PodInfo pod) {
    return enforcer.restrictionOf(pod) instanceof Restriction.Held held ? held.status() : Status.SUCCESS;
  }

  /** Repeats the decision of PreEnqueue, which a pod that is already queued or backing off does not pass again. */
  @Override
  public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
    parts.trigger().podAttempted();
    return switch (enforcer.restrictionOf(pod)) {
      case Restriction.None _ -> {
        Set<String> closed = handle.planning().isInTrial() ? enforcer.closedInTrial(pod, snapshot) : Set.of();
        yield closed.isEmpty() ? PreFilterDecision.SKIP : allBut(closed::contains, state);
      }
      case Restriction.OtherNodes _ -> allBut(enforcer::touches, state);
      case Restriction.OneNode one -> PreFilterDecision.only(Set.of(one.node()));
      case Restriction.Held held -> PreFilterDecision.reject(held.status());
    };
  }

  private static PreFilterDecision allBut(Predicate<String> closed, CycleState state) {
    state.write(CLOSED_NODES, closed);
    return PreFilterDecision.ALL_NODES;
  }

  @Override
  public boolean restrictsNominatedNode() {
    return true;
  }

  @Override
  public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
    Predicate<String> closed = state.find(CLOSED_NODES);
    return closed != null && closed.test(node.name()) ? CLOSED_NODE : Status.SUCCESS;
  }

  @Override
  public CompletionStage<PostFilterResult> postFilter(CycleState state, PodInfo pod, NodeToStatus statuses, Cancellation cancellation) {
    if (Pods.isProtected(pod) || handle.planning().isInTrial()) { // a fit check assumes no plan
      return CompletableFuture.completedStage(PostFilterResult.unschedulable());
    }
    enforcer.unfit(pod);
    if (state() == PlanState.IDLE) {
      withdrawStaleNomination(pod);
    }
    return parts.trigger().podFailed(pod, cancellation).thenApply(result -> {
      awaitingRoom = parts.args().mode() == Mode.SCHEDULING_FAILURE && awaitsRoom(pod) ? pod.uid() : "";
      return withPluginFailure(result, pod);
    });
  }

  /** A pod whose own request holds that room cannot evict anyway, and does not wait for this plugin. */
  private boolean awaitsRoom(PodInfo pod) {
    return !state().isActive() && !room.isManaged(pod)
        && (coming.waitOf(pod).isPresent() || coming.endOfRolloutStep(pod).isPresent());
  }

  /** A plan leaves out a pod for which a plugin has failed, and the pod's condition says so. */
  private PostFilterResult withPluginFailure(PostFilterResult result, PodInfo pod) {
    String failure = result.status().isSuccess() ? null : searchFailures.latest(pod);
    return failure == null ? result : PostFilterResult.unschedulable("plan: " + failure);
  }

  @Override
  public PostFilterResult podGroupPostFilter(PodGroupState group, List<PodInfo> members) {
    if (handle.planning().isInTrial()) {
      return PostFilterResult.unschedulable();
    }
    members.stream().filter(handle.podGroups()::canBePlacedAlone).forEach(enforcer::unfit);
    return members.stream().filter(pod -> !Pods.isProtected(pod)).findFirst()
        .map(member -> withPluginFailure(parts.trigger().gangFailed(member), member))
        .orElseGet(PostFilterResult::unschedulable);
  }

  /**
   * A plan may place one of two equal pods and hold the other, so no pod stands for another. A pod that fails during a plan is retried as
   * usual, since the plan may have kept it from victims on any node.
   */
  @Override
  public @Nullable Object failureSignature(CycleState state, PodInfo pod) {
    return rules.get().has(SchedulerRule.SKIPS_NEEDLESS_CYCLES) && !state().isActive() ? pod.uid() : null;
  }

  @Override
  public void start() {
    handle.schedulingExecutor().execute(this::withdrawNominationsOfGatedPods); // after the room service has resumed its requests
  }

  @Override
  public void close() {
    parts.submissions().close();
  }

  /** A pod that is held in PreEnqueue has no cycle that could use or clear the nomination of an interrupted plan. */
  private void withdrawNominationsOfGatedPods() {
    for (PodWait wait : handle.podWaits()) {
      String node = handle.nominator().nominatedNode(wait.pod().uid());
      if (node != null && wait.stage() == PodWait.Stage.PRE_ENQUEUE && handle.room().reservationOf(wait.pod()) == null) {
        handle.planning().withdraw(wait.pod(), node, List.of());
      }
    }
  }

  /** A plan that a restart interrupted leaves nominations in pods' statuses. Without DefaultPreemption nothing else would clear them. */
  private void withdrawStaleNomination(PodInfo pod) {
    String name = handle.nominator().nominatedNode(pod.uid());
    Reservation held = handle.room().reservationOf(pod);
    if (name == null || (held != null && (held.expires() || !held.isReplaceable()))) {
      return;
    }
    NodeInfo node = handle.snapshot().node(name);
    boolean awaitsVictims = node != null && node.pods().stream().anyMatch(handle.room()::isLeaving);
    if (!awaitsVictims && handle.runner().runVictimExtensionsPodEligibleToPreempt(pod, name).equals(PreemptionEligibility.ELIGIBLE)) {
      handle.planning().withdraw(pod, name, List.of());
    }
  }

  @Override
  public Status reserve(CycleState state, PodInfo pod, String nodeName) {
    coming.notePlacement(pod);
    return enforcer.reserve(pod, nodeName);
  }

  @Override
  public void unreserve(CycleState state, PodInfo pod, String nodeName) {
    enforcer.unreserve(pod);
  }

  @Override
  public PermitDecision permit(CycleState state, PodInfo pod, String nodeName) {
    return enforcer.permit(pod);
  }

  @Override
  public PreemptionEligibility mayPreempt(PodInfo preemptor, EvictionCause cause) {
    return cause.isPlan() ? PreemptionEligibility.ELIGIBLE : mayPreempt(preemptor);
  }

  @Override
  public PreemptionEligibility mayPreempt(PodInfo preemptor) {
    Restriction restriction = enforcer.restrictionOf(preemptor);
    if (restriction instanceof Restriction.Held || restriction instanceof Restriction.OneNode) {
      return NO_PREEMPTOR;
    }
    return preemptor.uid().equals(awaitingRoom) ? AWAITS_ROOM : PreemptionEligibility.ELIGIBLE;
  }

  @Override
  public VictimEligibility victimsOf(PodInfo preemptor) {
    return state().isActive()
        ? (pod, victim, node) -> enforcer.touches(node.name()) ? NO_VICTIM : PreemptionEligibility.ELIGIBLE
        : VictimEligibility.ALL;
  }

  @Override
  public boolean reservesInPodGroupSearch() {
    return false;
  }
}
