package io.berth.simulator;

import io.berth.framework.Timers;
import io.berth.framework.internal.resource.PodRequests;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.resource.QuantityFormatException;
import io.berth.framework.resource.Resources;
import io.berth.framework.selector.RequiredNodeAffinity;
import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.ResizeEvaluation;
import io.berth.simulator.internal.ClaimedResources;
import io.berth.simulator.internal.Mirror;
import io.berth.simulator.internal.ObjectKey;
import io.berth.simulator.internal.PodRules;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The resizes of a kubelet's pods. A new size is allocated if it fits beside the allocations of the node's other pods and the node still
 * matches the pod's required affinity. The containers have it after a delay. Otherwise it is deferred. Whenever the node's room changes,
 * the deferred resizes are tried in {@linkplain PendingResizes upstream's order} before anything else is allocated. Lives on the kubelets'
 * executor.
 *
 * <p>Source: pkg/kubelet/allocation/allocation_manager.go, v1.38.0-rc.0.
 */
final class KubeletResizes {
  private final KubeletOptions options;
  private final Timers timers;
  private final Mirror<Pod> pods;
  private final Consumer<ObjectKey> recheck;
  private final Consumer<PodRun> checkpoint;

  /**
   * Creates the resizes of a session.
   *
   * @param recheck called for a pod whose status may have to change; it must not call back at once
   * @param checkpoint called when a pod has a new allocation
   */
  KubeletResizes(KubeletOptions options, Timers timers, Mirror<Pod> pods, Consumer<ObjectKey> recheck, Consumer<PodRun> checkpoint) {
    this.options = options;
    this.timers = timers;
    this.pods = pods;
    this.recheck = recheck;
    this.checkpoint = checkpoint;
  }

  /** Returns what the pod takes of its node with the sizes of its spec. */
  Resources amounts(Pod pod) {
    return ClaimedResources.without(pod, options.requests().of(pod).incoming());
  }

  /**
   * Takes over the resize that the status of a loaded pod reports. A deferred resize waits for room. An infeasible or failing one keeps its
   * verdict, which may have reasons that are not simulated, such as the static CPU manager.
   *
   * @param completes whether other resizes are completed
   */
  void load(Pod pod, PodRun run, boolean completes) {
    PodCondition progress = PodRules.condition(pod, KubeletStatus.RESIZE_IN_PROGRESS);
    boolean failing = progress != null && "Error".equals(progress.getReason());
    boolean deferred = PodRequests.isPodResizeDeferred(pod);
    if (deferred) {
      run.ledger.deferred().add(run);
    }
    if (!completes || failing || deferred || PodRequests.isPodResizeInfeasible(pod)) {
      run.loadedSpec = PodAllocation.wanted(pod);
      run.actuatedAt = null;
    }
  }

  /** Advances the pod's resize. Returns the status to write, or null if the present one is right. */
  @Nullable PodStatus sync(Pod pod, PodRun run) {
    PodAllocation wanted = PodAllocation.wanted(pod);
    if (run.loadedSpec != null && run.loadedSpec.sameAs(wanted)) {
      if (!run.ledger.deferred().contains(run) || obstacle(pod, run) != null) {
        return run.isEvaluationStale(isEvaluated(pod)) ? KubeletStatus.withoutEvaluation(pod.getStatus()) : null;
      }
    }
    run.loadedSpec = null;
    run.ledger.deferred().remove(run);
    PodCondition pending = wanted.sameAs(run.allocated) ? null : allocateOrDefer(pod, run);
    if (run.actuatedAt != null && !run.actuatedAt.isAfter(timers.now())) {
      run.actual = run.allocated;
      run.actuatedAt = null;
    }
    if (pending == null && run.actuatedAt == null && reportsSettledSize(pod, run)) {
      return null;
    }
    PodStatus next = KubeletStatus.resized(pod, run, pending, timers.now());
    if (run.isEvaluationStale(isEvaluated(pod)) || !run.ledger.deferred().contains(run)) {
      next = KubeletStatus.withoutEvaluation(next);
    }
    return next.equals(pod.getStatus()) ? null : next;
  }

  private static boolean isEvaluated(Pod pod) {
    return PodRules.condition(pod, ResizeEvaluation.CONDITION) != null;
  }

  private static boolean reportsSettledSize(Pod pod, PodRun run) {
    return PodRules.condition(pod, KubeletStatus.RESIZE_PENDING) == null
        && PodRules.condition(pod, KubeletStatus.RESIZE_IN_PROGRESS) == null
        && !isEvaluated(pod)
        && PodAllocation.allocated(pod).sameAs(run.allocated)
        && PodAllocation.actual(pod, run.actual).sameAs(run.actual);
  }

  private @Nullable PodCondition allocateOrDefer(Pod pod, PodRun run) {
    PodCondition pending = obstacle(pod, run);
    if (pending == null) {
      allocate(pod, run);
      roomChanged(run.ledger);
    } else if ("Deferred".equals(pending.getReason())) {
      run.ledger.deferred().add(run);
    }
    return pending;
  }

  /** Returns the condition that says why the pod cannot have the size of its spec now, or null if it can. */
  private @Nullable PodCondition obstacle(Pod pod, PodRun run) {
    Resources amounts;
    try {
      amounts = amounts(pod);
    } catch (QuantityFormatException unreadable) {
      return KubeletStatus.pendingResize(pod, "Infeasible", String.valueOf(unreadable.getMessage()));
    }
    Optional<String> never = options.resizes().whyInfeasible(pod, amounts, run.ledger.node());
    if (never.isPresent()) {
      return KubeletStatus.pendingResize(pod, "Infeasible", never.get());
    }
    NodeLedger.Rejection rejection = run.ledger.checkResize(run.uid, amounts);
    if (rejection != null) {
      return KubeletStatus.pendingResize(pod, "Deferred", rejection.message());
    }
    NodeInfo node = run.ledger.node();
    return RequiredNodeAffinity.of(pod.getSpec().getNodeSelector(), pod.getSpec().getAffinity()).matches(node.name(), node.labels())
        ? null
        : KubeletStatus.pendingResize(pod, "Deferred", "Predicate NodeAffinity failed: node(s) didn't match Pod's node affinity/selector");
  }

  private void allocate(Pod pod, PodRun run) {
    run.ledger.take(run.uid, amounts(pod));
    run.ledger.deferred().remove(run);
    run.allocated = PodAllocation.wanted(pod);
    run.loadedSpec = null;
    run.actuatedAt = timers.now().plus(options.resizeDelay());
    checkpoint.accept(run);
  }

  /** Grants the deferred resizes that fit now, and lets the scheduler evaluate the others again. */
  void roomChanged(NodeLedger ledger) {
    if (ledger.isConnected()) {
      grantDeferred(ledger);
      for (PodRun run : ledger.deferred()) {
        run.roomChanged();
        recheck.accept(run.key);
      }
    }
  }

  /** Grants the deferred resizes that fit. A grant may free one resource while it takes another, so the search restarts after each. */
  void grantDeferred(NodeLedger ledger) {
    while (ledger.isConnected() && !ledger.deferred().isEmpty()) {
      Optional<PendingResizes.Waiting> first = PendingResizes.inOrder(waiting(ledger), options.requests()).stream()
          .filter(waiting -> obstacle(waiting.pod(), waiting.run()) == null).findFirst();
      if (first.isEmpty()) {
        return;
      }
      allocate(first.get().pod(), first.get().run());
      recheck.accept(first.get().run().key);
      ledger.deferred().forEach(PodRun::roomChanged);
    }
  }

  private List<PendingResizes.Waiting> waiting(NodeLedger ledger) {
    List<PendingResizes.Waiting> waiting = new ArrayList<>();
    for (PodRun run : ledger.deferred()) {
      Pod pod = Objects.requireNonNull(pods.get(run.key), "a pod is released when it is deleted");
      if (!PodRules.isTerminating(pod) && !PodPhases.isFinished(pod)) {
        waiting.add(new PendingResizes.Waiting(pod, run));
      }
    }
    return waiting;
  }
}
