package io.berth.resize.plugins.internal.backfill;

import io.berth.framework.Handle;
import io.berth.framework.disruption.JobHold;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.internal.JobRoom;
import io.berth.framework.disruption.internal.StartCheck;
import io.berth.framework.disruption.internal.TrialView;
import io.berth.framework.disruption.internal.TrialView.Assumption;
import io.berth.framework.internal.DecisionLog;
import io.berth.framework.internal.refusals.Refusal;
import io.berth.framework.internal.refusals.Refusals;
import io.berth.framework.internal.refusals.Remedy;
import io.berth.framework.model.PodInfo;
import io.berth.resize.fairshare.internal.QuotaStanding;
import io.berth.resize.plugins.Backfill;
import io.berth.resize.plugins.internal.reasons.TurnNotice;
import io.berth.resize.plugins.internal.reasons.TurnRefusals;
import io.berth.resize.plugins.internal.search.WaitingJob;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The turn of a job that its queue's limit blocks, on a cluster that can grow. It keeps the limit from later jobs, and holds no nodes.
 *
 * <pre>
 * DRAINING --its queues admit it--&gt; ASKING --no node in nodeProvisionTime--&gt; LATE --the same time again--&gt; OVER
 * </pre>
 *
 * <p>A late job gets an ordinary {@link Turn} if the present nodes can hold it. For example, a team runs small jobs on one node, and a gang
 * needs its whole limit of two nodes. No further small job starts. When the last has ended, the gang asks for its second node.
 */
final class LimitTurn {
  private static final Logger LOG = LoggerFactory.getLogger(Backfill.class);

  private final Turn.Parts parts;
  private final Handle handle;
  private final BackfillQueueView queues;
  private final WaitingJob job;
  private final Set<String> members;
  private final String queue;
  /** The pods that had to end at the beginning and are still there, by UID. Only their ends are progress. */
  private final Map<String, PodInfo> awaited = new LinkedHashMap<>();
  private final JobRoom hold;
  private Stage stage = Stage.DRAINING;
  /** The last progress while it drains, and afterwards the time at which it began to ask. */
  private Instant since;

  enum Stage { DRAINING, ASKING, LATE, OVER }

  /** Creates a turn that has not begun. The predicate selects the pods of the turns that go before it. */
  LimitTurn(Turn.Parts parts, WaitingJob job, List<PodInfo> inTheWay, Predicate<PodInfo> goesFirst) {
    this.parts = parts;
    this.handle = parts.handle();
    this.queues = parts.queues();
    this.job = job;
    members = uidsOf(job);
    queue = queues.queueOf(job.head());
    since = handle.timers().now();
    inTheWay.forEach(pod -> awaited.put(pod.uid(), pod));

    Instant free = parts.ends().ofAll(inTheWay, since);
    Instant start = inTheWay.isEmpty() || free.equals(PodEnds.UNKNOWN) ? null : free;
    List<RoomRequest.Placement> placements = job.core().stream().map(pod -> new RoomRequest.Placement(pod, "", false)).toList();
    Function<PodInfo, JobRoom.Access> access =
        Turn.accessTo(parts, job, job.core(), start, queues.olderEqualsOf(job.core()), this::standing);
    hold = new JobRoom(Backfill.NAME, new JobHold(job.name(), placements, inTheWay, null), List.of(), Map.of(),
        new JobRoom.InQueues(List.of(), queues.toCome(job)), pod -> goesFirst.test(pod) ? JobRoom.Access.OPEN : access.apply(pod));
  }

  private static Set<String> uidsOf(WaitingJob job) {
    return job.pods().stream().map(PodInfo::uid).collect(Collectors.toSet());
  }

  private QuotaStanding standing() {
    return queues.standingOf(hold);
  }

  void begin() {
    queues.holdInQueues(hold, true);
    queues.admissionChanged(job.pods());
    enter(Stage.DRAINING);
    DecisionLog.at(Level.INFO, LOG, handle.timers()).log("{}: {}", job.name(), TurnNotice.of(hold.view()));
  }

  WaitingJob job() {
    return job;
  }

  Stage stage() {
    return stage;
  }

  boolean isFor(PodInfo pod) {
    return members.contains(pod.uid());
  }

  /** A queue has one such turn at a time, or the jobs of a backlog would each keep a part of the limit from the others. */
  boolean competesWith(PodInfo other) {
    return queue.equals(queues.queueOf(other)) || queues.competeForBound(job.head(), other);
  }

  /** Must be called when a pod has left its node. */
  void left(PodInfo pod) {
    if (awaited.remove(pod.uid()) != null && stage == Stage.DRAINING) {
      since = handle.timers().now();
    }
  }

  /** Returns whether the job still waits with the pods and in the queue that the limit is kept for. */
  boolean isCurrent(@Nullable WaitingJob latest) {
    return latest != null && uidsOf(latest).equals(members) && latest.core().size() == job.core().size()
        && queues.queueOf(latest.head()).equals(queue);
  }

  /** Moves on to the next stage if that is due. Returns false if the job waits for its limit, and the awaited pods will not give it that. */
  boolean advance(WaitingJob latest) {
    Instant now = handle.timers().now();
    boolean isAdmitted = TrialView.REAL.assuming(Assumption.NO_PAUSES)
        .trial(handle, trial -> StartCheck.admit(trial, List.of(latest.head())).isSuccess());
    if (stage == Stage.DRAINING && isAdmitted) {
      since = now;
      enter(Stage.ASKING);
    } else if (stage == Stage.DRAINING && !now.isBefore(endOfStage())) {
      parts.ends().giveUpOn(awaited.values());
      return false;
    } else if (stage == Stage.ASKING && !now.isBefore(endOfStage())) {
      enter(Stage.LATE);
    }
    return isAdmitted || (stage == Stage.DRAINING && !awaited.isEmpty());
  }

  Instant endOfStage() {
    return switch (stage) {
      case DRAINING -> since.plus(parts.args().progressDeadline());
      case ASKING -> since.plus(queues.nodeProvisionTime());
      case LATE, OVER -> expiry();
    };
  }

  private Instant expiry() {
    return since.plus(queues.nodeProvisionTime().multipliedBy(2));
  }

  /** Returns the answer that the job's pods show. */
  Refusal notice() {
    return stage == Stage.DRAINING ? TurnRefusals.awaitsLimit(queue) : TurnRefusals.asksForNodes(queue, expiry());
  }

  private void enter(Stage next) {
    stage = next;
    showNotice();
    handle.activator().activate(job.pods());
  }

  void showNotice() {
    Refusal notice = notice();
    job.pods().forEach(pod -> Refusals.of(handle).record(pod, Remedy.BACKFILL, notice));
  }

  void end(String reason) {
    stage = Stage.OVER;
    queues.holdInQueues(hold, false);
    job.pods().forEach(pod -> Refusals.of(handle).withdraw(pod, Remedy.BACKFILL));
    handle.activator().activate(job.pods());
    DecisionLog.at(Level.INFO, LOG, handle.timers()).log("{}: the limit is no longer held, because {}", job.name(), reason);
  }
}
