package io.berth.preemption;

import io.berth.framework.Cancellation;
import io.berth.framework.Code;
import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.Handle;
import io.berth.framework.NodeToStatus;
import io.berth.framework.NominatingInfo;
import io.berth.framework.PluginFactory;
import io.berth.framework.PostFilterPlugin;
import io.berth.framework.PostFilterResult;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.Profile;
import io.berth.framework.RelevancePlugin;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.disruption.DisruptionBudgets;
import io.berth.framework.disruption.PreemptionExecutor;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.model.PodInfo;
import io.berth.framework.model.ResizeEvaluation;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Makes room for a pod that fits nowhere: finds the node where evicting pods of lower priority costs least, nominates the pod to it, and
 * evicts them. The evictions go on when the cycle is over; meanwhile the pod is kept out of the active queue.
 *
 * <p>Who may preempt, who may be evicted and who is spared can be changed by {@link PreemptionRules} and by plugins with {@link
 * io.berth.framework.PreemptionExtensions}. Plugins that hold resources for nominated pods take part through
 * {@link io.berth.framework.NominationExtensions}.
 *
 * <p>Source: pkg/scheduler/framework/plugins/defaultpreemption/default_preemption.go and pkg/scheduler/framework/preemption/preemption.go
 * (Preempt), v1.38.0-rc.0.
 */
public final class DefaultPreemption implements PostFilterPlugin, PreEnqueuePlugin, EnqueueExtensions, RelevancePlugin {
  /** The name under which it is configured. */
  public static final String NAME = "DefaultPreemption";

  private final Handle handle;
  private final PreemptorCheck preemptors;
  private final DryRun dryRun;
  private final PreemptionRules rules;
  private final PreemptionExecutor executor;
  private final PreemptionObserver observer;

  private DefaultPreemption(
      Handle handle, DefaultPreemptionArgs args, PreemptionRules rules, PreemptionObserver observer) {
    this.handle = handle;
    this.observer = observer;
    this.rules = rules;
    this.preemptors = new PreemptorCheck(handle);
    this.dryRun = new DryRun(handle, args, DisruptionBudgets.of(handle));
    this.executor = new PreemptionExecutor(handle, NAME);
  }

  /** As upstream configures it, to be put into a profile. */
  public static Profile.EnabledPlugin withDefaults() {
    return new Profile.EnabledPlugin(NAME, factory(DefaultPreemptionArgs.DEFAULT), 1);
  }

  /** With these arguments. */
  public static PluginFactory factory(DefaultPreemptionArgs args) {
    return factory(args, PreemptionRules.UPSTREAM);
  }

  /** With these arguments and rules. */
  public static PluginFactory factory(DefaultPreemptionArgs args, PreemptionRules rules) {
    return factory(args, rules, PreemptionObserver.NONE);
  }

  /** As above, observed. */
  public static PluginFactory factory(DefaultPreemptionArgs args, PreemptionRules rules, PreemptionObserver observer) {
    Objects.requireNonNull(args, "args");
    Objects.requireNonNull(rules, "rules");
    Objects.requireNonNull(observer, "observer");
    return handle -> new DefaultPreemption(handle, args, rules, observer);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean isRelevantForPodResize() {
    return true;
  }

  @Override
  public Set<ResourceKind<?>> reads() {
    return Set.of(ResourceKind.POD_DISRUPTION_BUDGETS);
  }

  /** Budgets only rank victims, so preemption works without them. */
  @Override
  public Set<ResourceKind<?>> optionalKinds() {
    return reads();
  }

  @Override
  public Status preEnqueue(PodInfo pod) {
    return executor.preEnqueue(pod);
  }

  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    return executor.eventsToRegister();
  }

  @Override
  public CompletionStage<PostFilterResult> postFilter(
      CycleState state, PodInfo pod, NodeToStatus statuses, Cancellation cancellation) {
    if (pod.resizeDeferred()) {
      handle.metrics().resizePreemptionAttempt();
    } else {
      handle.metrics().preemptionAttempt();
    }
    long start = handle.timers().nanoTime();
    PostFilterResult result = preempt(state, pod, statuses);
    Status status = result.status();
    handle.metrics().preemptionEvaluation(status.code().toString(), pod.resizeDeferred(), handle.timers().nanoTime() - start);
    Status named = status.reasons().isEmpty()
        ? status
        : new Status(status.code(), List.of("preemption: " + status.message()), NAME, status.cause());
    return CompletableFuture.completedStage(new PostFilterResult(named, result.nominating(), result.waitsFor()));
  }

  private PostFilterResult preempt(CycleState state, PodInfo pod, NodeToStatus statuses) {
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
    AttemptRules attempt = new AttemptRules(rules, handle.runner().preemptionExtensions(), latest);
    if (preemptors.eligible(latest, statuses, attempt.rules()) instanceof PreemptionEligibility.NotEligible not) {
      Set<String> waitsFor = not.plugin() == null ? attempt.refusedBy() : Set.of(not.plugin());
      return new PostFilterResult(Status.unschedulable(not.reason()), NominatingInfo.NOOP, waitsFor);
    }
    DryRun.Found found = dryRun.candidates(state, latest, statuses, attempt.rules());
    Candidate best = found.best();
    if (observer != PreemptionObserver.NONE) {
      observer.considered(latest, found.candidates(), found.rejected(), best);
    }
    if (best != null) {
      return actuate(state, latest, best);
    }
    if (found.error().isError()) {
      return new PostFilterResult(found.error(), NominatingInfo.NOOP);
    }
    String message = NoCandidates.message(latest, handle.snapshot().nodes().size(), found.reasons());
    return new PostFilterResult(Status.unschedulable(message), NominatingInfo.CLEAR, attempt.refusedBy());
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
}
