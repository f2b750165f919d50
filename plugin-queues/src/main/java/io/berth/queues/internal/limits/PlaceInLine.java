package io.berth.queues.internal.limits;

import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.nodes.NodeStates;
import io.berth.objects.internal.workloads.JobState;
import io.berth.queues.internal.accounting.NodeNeeds;
import io.berth.queues.internal.accounting.PendingJob;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.reasons.PlacementSurvey;
import io.berth.resize.queues.QueueAmounts;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.base.WatchedJobs;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.JobRoom;
import io.berth.services.internal.waiting.Refusal;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a job from starting in free room that an older, equal job of its team is about to need. The older job was drained or evicted, so
 * its hold has no usable node, and its controller has yet to create the new pods. If the room or the quota covers both jobs, none waits.
 *
 * <p>For example, a borrower is drained, and five seconds later another node comes free. Its Job creates the new pod after 40 seconds. The
 * team's next job would otherwise take the node, and the older job would wait for hours.
 *
 * <p>The wait ends with the older job's hold. It is decided before each cycle, since a gang's cycle sees its own members as placed.
 */
public final class PlaceInLine {
  private final Handle handle;
  private final HeldRoom held;
  private final SchedulerQueues queues;
  private final PreemptionDelays delays;
  private final Remedies remedies;
  /** The job of the running cycle, if it must wait. */
  private @Nullable Wait waiting;

  private record Wait(Set<String> uids, Status status) {}

  PlaceInLine(Handle handle, HeldRoom held, SchedulerQueues queues, PreemptionDelays delays, Remedies remedies) {
    this.handle = handle;
    this.held = held;
    this.queues = queues;
    this.delays = delays;
    this.remedies = remedies;
  }

  /** Returns the rejection of a pod whose running cycle must leave the free room alone, or {@code null}. */
  public @Nullable Status rejectionOf(PodInfo pod) {
    PodWait wait = waiting == null || !waiting.uids.contains(pod.uid()) ? null : handle.podWait(pod.uid());
    return waiting != null && wait != null && wait.stage() == PodWait.Stage.SCHEDULING ? waiting.status : null;
  }

  /** Forgets the last decision, so that it affects no trial before the next one. */
  void clear() {
    waiting = null;
  }

  /** Decides for the cycle that follows. */
  void decideFor(PodInfo pod) {
    List<JobRoom> ahead = queues.jobRoom().lostPodsAhead(pod, queues.job(pod).membership().queue());
    PendingJob job = ahead.isEmpty() || !handle.planning().isRunning() ? null : queues.pending().of(pod);
    if (job == null) {
      return;
    }
    List<JobRoom> older = ahead.stream().filter(hold -> isEqual(hold, job) && withoutRoomIn(hold).findAny().isPresent()).toList();
    if (!older.isEmpty() && !isCoveredByQuota(pod, job, older) && takesRoomOf(older, pod, job)) {
      Refusal refusal = delays.await(older.get(0), pod);
      remedies.refuseForNow(pod, refusal);
      waiting = new Wait(job.members().stream().map(PodInfo::uid).collect(Collectors.toSet()), Status.unresolvable(refusal.clause()));
    }
  }

  /**
   * A gang equals a gang that has lost as much as its core, with or without spare members. A single pod equals each lost pod of its size
   * that can start alone.
   */
  private boolean isEqual(JobRoom hold, PendingJob job) {
    List<PodInfo> lost = hold.view().awaited();
    if (lost.size() < job.core().size()) { // a hold for later pods has lost none
      return false;
    }
    QueueAmounts all = queues.jobRoom().demandOf(hold, job.membership().queue());
    if (job.gang() != null) {
      Stream<PodInfo> spares = job.members().stream().filter(member -> !job.isInCore(member));
      List<PodInfo> asMany = Stream.concat(job.core().stream(), spares).limit(lost.size()).toList();
      return lost.size() == asMany.size() && all.equals(queues.demandOf(asMany));
    }
    QueueAmounts ofEquals = Collections.nCopies(lost.size(), job.demand()).stream().reduce(QueueAmounts.ZERO, QueueAmounts::plus);
    return all.equals(ofEquals) && handle.podGroups().canBePlacedAlone(lost.get(0));
  }

  /** Leaves out the pods whose nodes are held for them, as after a crash, and those that are replaced too late to be worth idle room. */
  private Stream<PodInfo> withoutRoomIn(JobRoom hold) {
    return hold.view().awaited().stream().filter(lost -> !keepsNodeOf(lost, hold) && isReplacedSoon(lost));
  }

  private boolean isReplacedSoon(PodInfo lost) {
    JobState job = WatchedJobs.of(handle).state(WatchedJobs.jobOf(lost));
    return (job != null && !job.awaitsTermination()) || LivePods.latest(handle, lost) == null
        || Remedies.endsSoon(lost, handle.timers().now());
  }

  private boolean keepsNodeOf(PodInfo lost, JobRoom hold) {
    NodeInfo node = handle.planning().currentSnapshot().node(lost.nodeName());
    return node != null && !NodeStates.isClosed(node.node()) && held.allOn(node.name(), JobRoom.class).contains(hold);
  }

  /** The older jobs can then reclaim their room. */
  private boolean isCoveredByQuota(PodInfo pod, PendingJob job, List<JobRoom> older) {
    QueueAmounts all = older.stream().map(hold -> queues.jobRoom().demandOf(hold, job.membership().queue()))
        .reduce(queues.demandOf(job.members()), QueueAmounts::plus);
    return queues.standings().of(pod, all).isWithinOwnQuota();
  }

  /** Returns whether the nodes that suit the lost pods have room for the job, but not for all. Its spare members would start too. */
  private boolean takesRoomOf(List<JobRoom> older, PodInfo pod, PendingJob job) {
    List<PodInfo> lost = older.stream().flatMap(this::withoutRoomIn).toList();
    List<NodeNeeds> needs = lost.stream().map(NodeNeeds::of).distinct().toList();
    int forAll = job.members().size() + lost.size();
    int slots = PlacementSurvey.of(handle)
        .openSlotsFor(pod, forAll, node -> needs.stream().anyMatch(each -> each.areAllowedOn(node, handle.featureGates())));
    return slots >= job.core().size() && slots < forAll;
  }
}
