package io.berth.examples.points;

import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.Handle;
import io.berth.framework.NodeToStatus;
import io.berth.framework.PostFilterPlugin;
import io.berth.framework.PostFilterResult;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.Status;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.model.PodInfo;
import io.berth.preemption.PreemptionEvaluator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lets a pod without the label {@code spot} evict pods that have it, also those of its own priority. */
public final class EvictSpot implements PostFilterPlugin, PreEnqueuePlugin, EnqueueExtensions {
  private final PreemptionEvaluator evaluator;

  public EvictSpot(Handle handle) {
    evaluator = PreemptionEvaluator.builder(handle, "EvictSpot")
        .possibleVictims((pod, node) -> node.pods().stream().filter(other -> mayEvict(pod, other)).toList())
        .build();
  }

  // A victim must be unable to evict its preemptor in turn, by these rules or by its priority.
  private static boolean mayEvict(PodInfo pod, PodInfo victim) {
    return victim.labels().containsKey("spot") && !pod.labels().containsKey("spot") && victim.priority() <= pod.priority();
  }

  @Override
  public String name() {
    return "EvictSpot";
  }

  @Override
  public CompletionStage<PostFilterResult> postFilter(CycleState state, PodInfo pod, NodeToStatus statuses, Cancellation cancellation) {
    return CompletableFuture.completedFuture(evaluator.preempt(state, pod, statuses));
  }

  // These two hold the pod while its victims are being deleted, and release it afterwards.
  @Override
  public Status preEnqueue(PodInfo pod) {
    return evaluator.preEnqueue(pod);
  }

  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    return evaluator.eventsToRegister();
  }
}
