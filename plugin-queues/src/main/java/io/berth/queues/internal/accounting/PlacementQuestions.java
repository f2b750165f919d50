package io.berth.queues.internal.accounting;

import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.PodInfo;
import io.berth.resize.queues.QueueResource;
import io.berth.services.internal.room.StartCheck;
import io.berth.services.internal.room.TrialView;
import io.berth.services.internal.room.TrialView.Assumption;
import io.berth.services.internal.room.UnreleasedPods;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;

/** Prepares the trials that ask where a queue's job could start. The devices of {@linkplain UnreleasedPods ended pods} are free there. */
public final class PlacementQuestions {
  private final SchedulerQueues queues;

  PlacementQuestions(SchedulerQueues queues) {
    this.queues = queues;
  }

  /** Returns the view for a question that is only about nodes. */
  public TrialView nodeView() {
    return TrialView.REAL.assuming(Assumption.NO_BOUNDS).without(queues.ended().all());
  }

  /**
   * Returns the view in which to look for the nodes of waiting jobs, given a pod of each. The bounds of queues count only if they can
   * rule out some placements: those of a claim that takes more GPUs on one node than on another, or of a gang with spare members.
   */
  public TrialView nodeViewFor(List<PodInfo> jobs) {
    return jobs.stream().anyMatch(queues.pending()::mayMeetBoundInCycle) ? TrialView.REAL.without(queues.ended().all()) : nodeView();
  }

  /** Returns a cost for each node, which grows with the GPUs that each kind of a job's members is charged there. */
  public ToLongFunction<String> gpusByNode(List<PodInfo> members) {
    Set<NodeNeeds> seen = new HashSet<>();
    List<PodInfo> kinds = members.stream().filter(pod -> seen.add(NodeNeeds.of(pod))).toList();
    Map<String, Long> costs = new HashMap<>();
    return node -> costs.computeIfAbsent(node, _ -> queues.demandOf(kinds.stream().map(pod -> pod.withNodeName(node)).toList())
        .get(QueueResource.GPU).movePointRight(6).longValue());
  }

  /** Returns whether the job would start in a view without its victims. */
  public boolean wouldStart(Handle profile, List<PodInfo> job, TrialView view) {
    return StartCheck.wouldStartAfterLeaving(profile, job, view.without(queues.ended().onNodesOf(job)), awaited -> {}).isSuccess();
  }

  /** Returns the same with its reason, and has its request await all other pods that it counts on. */
  public Status wouldStart(Handle profile, List<PodInfo> job, TrialView view, RoomRequest.Builder request) {
    List<PodInfo> releasing = queues.ended().onNodesOf(job);
    releasing.forEach(request::await);
    return StartCheck.wouldStartAfterLeaving(profile, job, view.without(releasing), request::await);
  }
}
