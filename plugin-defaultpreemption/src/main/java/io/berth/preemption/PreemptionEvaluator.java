package io.berth.preemption;

import io.berth.framework.Code;
import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.NodeToStatus;
import io.berth.framework.NominatingInfo;
import io.berth.framework.PostFilterResult;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.Status;
import io.berth.framework.VictimOrder;
import io.berth.framework.disruption.DisruptionBudgets;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.PreemptionExecutor;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.ResizeEvaluation;
import io.berth.preemption.internal.Candidate;
import io.berth.preemption.internal.PreemptionObserver;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.base.RejectionKinds;
import io.berth.services.internal.ports.ProtectionEnds;
import io.berth.services.internal.ports.QueueRules;
import io.berth.services.internal.room.AwaitedEvents;
import io.berth.services.internal.room.RoomPrecedence;
import io.berth.services.internal.room.UnreleasedPods;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Preemption for a PostFilter plugin that has its own idea of who may be a victim. The plugin gives a function for the possible victims
 * on a node. The evaluator samples the nodes, tries each without those pods, spares as many as it can, observes disruption budgets,
 * groups and the rules of the profile's other plugins, chooses the cheapest node, and starts the evictions.
 *
 * <p>Build it in the plugin's factory. The plugin delegates {@link #preEnqueue}, {@link #eventsToRegister} and its PostFilter here.
 *
 * <p>Source: pkg/scheduler/framework/preemption/preemption.go (Evaluator), v1.38.0-rc.0.
 */
public final class PreemptionEvaluator {
  private final Handle handle;
  private final Supplier<QueueRules> queueRules;
  private final RejectionKinds rejectionKinds;
  private final AwaitedEvents awaitedEvents;
  private final ProtectionEnds protectionEnds;
  private final RoomPrecedence precedence;
  private final String plugin;
  private final PossibleVictims possibleVictims;
  private final VictimOrder order;
  private final PreemptionObserver observer;
  private final @Nullable PreemptionExtensions ownRules;
  private final DisruptionBudgets budgets;
  private final PreemptorCheck preemptors;
  private final DryRun dryRun;
  private final ComingRelease comingRelease;
  private final TerminationWait terminationWait;
  private final LowestRanks lowestRanks;
  private final PreemptionExecutor executor;

  /** The pods of a node that a preemptor may take, before the profile's victim rules are asked. */
  @FunctionalInterface
  public interface PossibleVictims {
    /** The pods of lower priority, as in kube-scheduler. The evaluator compares {@linkplain VictimRules#rankOf ranks}. */
    PossibleVictims LOWER_PRIORITY =
        (preemptor, node) -> node.pods().stream().filter(pod -> pod.priority() < preemptor.priority()).toList();

    /**
     * Returns some of the node's pods, terminating ones included. Called on the scheduler's thread, also for nodes that only hold other
     * members of a victim's group.
     */
    List<PodInfo> on(PodInfo preemptor, NodeInfo node);
  }

  private PreemptionEvaluator(Builder builder) {
    handle = builder.handle;
    SchedulerServices services = SchedulerServices.of(handle);
    this.queueRules = services.queueRules;
    this.rejectionKinds = services.rejectionKinds;
    this.awaitedEvents = services.awaitedEvents;
    this.protectionEnds = services.protectionEnds;
    this.precedence = services.precedence;
    plugin = builder.plugin;
    possibleVictims = builder.possibleVictims;
    order = builder.order;
    observer = builder.observer;
    ownRules = builder.ownRules;
    budgets = DisruptionBudgets.of(handle);
    preemptors = new PreemptorCheck(handle, services.room);
    dryRun = new DryRun(handle, builder.args, budgets, services.avoidedNodes);
    comingRelease = new ComingRelease(handle, services.room, services.unreleased, services.rejectionKinds);
    terminationWait = new TerminationWait(handle, services.room, services.queueRules, services.held, plugin);
    lowestRanks = new LowestRanks(handle);
    executor = new PreemptionExecutor(handle, plugin);
  }

  /** Starts an evaluator that acts in the name of a plugin. Without further settings it decides as DefaultPreemption does. */
  public static Builder builder(Handle handle, String pluginName) {
    return new Builder(handle, pluginName);
  }

  /** Returns a rejection while the pod's victims are being removed, and success otherwise. */
  public Status preEnqueue(PodInfo pod) {
    return executor.preEnqueue(pod);
  }

  /** Returns the events on which a held preemptor is checked again. */
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    return executor.eventsToRegister();
  }

  /** Makes room for the pod if it can, and returns the result of PostFilter. */
  public PostFilterResult preempt(CycleState state, PodInfo pod, NodeToStatus statuses) {
    if (pod.resizeDeferred()) {
      handle.metrics().resizePreemptionAttempt();
    } else {
      handle.metrics().preemptionAttempt();
    }
    long start = handle.timers().nanoTime();
    PostFilterResult result = evaluate(state, pod, statuses);
    Status status = result.status();
    handle.metrics().preemptionEvaluation(status.code().toString(), pod.resizeDeferred(), handle.timers().nanoTime() - start);
    Status named = status.reasons().isEmpty()
        ? status
        : new Status(status.code(), List.of("preemption: " + status.message()), plugin, status.cause());
    return new PostFilterResult(named, result.nominating(), result.waitsFor());
  }

  private PostFilterResult evaluate(CycleState state, PodInfo pod, NodeToStatus statuses) {
    if (executor.turnAway(pod)) {
      return PostFilterResult.unschedulable(PreemptionExecutor.WAITING);
    }
    PodInfo latest = handle.pod(pod.key());
    if (latest == null || !latest.uid().equals(pod.uid())) {
      return new PostFilterResult(Status.error("pod \"" + pod.name() + "\" not found"), NominatingInfo.NOOP);
    }
    if (pod.resizeDeferred() && !ResizeEvaluation.isPending(latest)) {
      return PostFilterResult.unschedulable("pod resize on node " + pod.nodeName() + " is no longer deferred or already evaluated");
    }
    EvictionCause cause = EvictionCause.ofPreemptor(latest);
    VictimRules rules = ownRules == null ? handle.room().victimRules(cause, latest) : handle.room().victimRules(cause, latest, ownRules);
    var attempt = new Attempt(handle, queueRules, rejectionKinds, latest, rules, possibleVictims, order, handle.snapshot(), lowestRanks);
    Instant now = handle.timers().now();
    if (preemptors.eligible(state, attempt, statuses) instanceof PreemptionEligibility.NotEligible not) {
      // The victim rules report their ends themselves, but VictimExtensions may have refused too.
      Optional.ofNullable(not.until()).ifPresent(end -> protectionEnds.retryAfterRule(end, now, latest, handle));
      if (attempt.neverPreempts()) {
        comingRelease.await(state, attempt, statuses, cost -> false);
      }
      awaitedEvents.awaitOwnRules(handle, rules, List.of(latest));
      Set<String> waitsFor = not.plugin() == null ? rules.refusedBy() : Set.of(not.plugin());
      return new PostFilterResult(Status.unschedulable(not.reason()), NominatingInfo.NOOP, waitsFor);
    }
    var ofQueue = new QueueChoice(handle, rejectionKinds, queueRules, precedence, attempt, state, statuses, budgets);
    if (ofQueue.fitsOnceEarlierWinnersRun()) {
      return PostFilterResult.unschedulable("waiting for nominated pods that its spread constraints count.");
    }
    DryRun.Found found = dryRun.candidates(state, attempt, statuses);
    PreemptionCost cheapest = found.cost();
    List<String> awaited = comingRelease.await(state, attempt, statuses, cost -> cheapest == null || cost.isBelow(cheapest));
    if (!awaited.isEmpty()) {
      return PostFilterResult.unschedulable("waiting for ended pods to release " + UnreleasedPods.inWords(awaited) + ".");
    }
    Optional<Candidate> chosen = found.best() == null ? Optional.empty() : ofQueue.find();
    if (chosen.isEmpty() && ofQueue.error().isError()) {
      return new PostFilterResult(ofQueue.error(), NominatingInfo.NOOP);
    }
    Candidate best = chosen.orElse(found.best());
    if (!observer.equals(PreemptionObserver.NONE)) {
      List<Candidate> candidates = chosen.map(it -> including(it, found.candidates())).orElse(found.candidates());
      PluginExceptions.run("", "a PreemptionObserver", () -> observer.considered(latest, candidates, found.rejected(), best));
    }
    if (best != null) {
      return terminationWait.insteadOf(best, latest).orElseGet(() -> actuate(state, latest, best));
    }
    if (found.error().isError()) {
      return new PostFilterResult(found.error(), NominatingInfo.NOOP);
    }
    ofQueue.refusedWithoutVictims(found.reasons());
    awaitedEvents.awaitOwnRules(handle, rules, List.of(latest));
    String message = NoCandidates.message(latest, handle.snapshot().nodes().size(), found.reasons());
    return new PostFilterResult(Status.unschedulable(message), NominatingInfo.CLEAR,
        comingRelease.pluginsToAwait(attempt, found.reasons()));
  }

  /** Returns the candidates with the chosen one in the place of its node's. */
  private static List<Candidate> including(Candidate chosen, List<Candidate> candidates) {
    Map<String, Candidate> byNode = new LinkedHashMap<>();
    candidates.forEach(candidate -> byNode.put(candidate.node(), candidate));
    byNode.put(chosen.node(), chosen);
    return byNode.values().stream().sorted(Comparator.comparing(candidate -> candidate.pdbViolations() > 0)).toList();
  }

  private PostFilterResult actuate(CycleState state, PodInfo pod, Candidate best) {
    Status started = executor.preempt(state, pod, best.node(), best.victims());
    if (!started.isSuccess()) {
      return new PostFilterResult(started, NominatingInfo.NOOP);
    }
    if (best.pdbViolations() > 0) {
      handle.metrics().preemptionPdbViolations(pod.resizeDeferred(), best.pdbViolations());
    }
    String found = pod.resizeDeferred() ? "found potential victims for pod resize" : "found a potential placement for pod";
    String message = found + " on node " + best.node() + ", preempting " + best.victims().size() + " victims";
    return new PostFilterResult(Status.of(Code.SUCCESS, message), NominatingInfo.override(best.node()));
  }

  /** A builder of evaluators. */
  public static final class Builder {
    private final Handle handle;
    private final String plugin;
    private PossibleVictims possibleVictims = PossibleVictims.LOWER_PRIORITY;
    private VictimOrder order = VictimOrder.UPSTREAM;
    private DefaultPreemptionArgs args = DefaultPreemptionArgs.DEFAULT;
    private PreemptionObserver observer = PreemptionObserver.NONE;
    private @Nullable PreemptionExtensions ownRules;

    private Builder(Handle handle, String plugin) {
      this.handle = handle;
      this.plugin = plugin;
    }

    /** Sets the function for the possible victims. */
    public Builder possibleVictims(PossibleVictims function) {
      possibleVictims = function;
      return this;
    }

    /** Sets the order in which possible victims are spared. */
    public Builder order(VictimOrder value) {
      order = value;
      return this;
    }

    /** Sets how many candidate nodes are enough. */
    public Builder args(DefaultPreemptionArgs value) {
      args = value;
      return this;
    }

    /** Sets the observer of each decision. */
    Builder observer(PreemptionObserver value) {
      observer = value;
      return this;
    }

    Builder ownRules(PreemptionExtensions rules) {
      ownRules = rules;
      return this;
    }

    /** Returns the evaluator. From now on the scheduler watches disruption budgets. */
    public PreemptionEvaluator build() {
      return new PreemptionEvaluator(this);
    }
  }
}
