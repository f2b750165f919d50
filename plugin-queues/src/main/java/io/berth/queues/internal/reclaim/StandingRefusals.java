package io.berth.queues.internal.reclaim;

import static java.util.Objects.requireNonNull;

import io.berth.framework.model.PodInfo;
import io.berth.queues.internal.accounting.PendingJob;
import io.berth.queues.internal.accounting.PlannedUsage;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.fairshare.ShareExcess;
import io.berth.queues.internal.reasons.ReclaimRefusals;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.fairshare.ShareAmounts;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import io.berth.services.internal.waiting.Refusal;
import io.berth.services.internal.waiting.RefusalKind;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of a long queue that were refused as above their queue's share, and still are. Rounds pass over them, so that a round costs an
 * attempt only for the jobs that may reclaim. A refusal ends when the job would fit the share without the queue's lower priorities, when
 * it changes or asks again, or when the queue becomes short.
 *
 * <p>For example, a queue uses 39 GPUs of a share of 40, and 500 different jobs wait in it. Those of two GPUs or more keep their refusal.
 * If the queue runs lower priorities with three GPUs, only those of five or more do. The others may reclaim and preempt together.
 */
final class StandingRefusals {
  private final SharedFairShare shared;
  private final SchedulerQueues queues;
  /** By queue and priority, what is left of the share without the lower priorities. It lasts for one round. */
  private final Map<String, Map<Integer, ShareAmounts>> headrooms = new HashMap<>();
  private boolean awaitsRelease;

  StandingRefusals(SharedFairShare shared) {
    this.shared = shared;
    this.queues = shared.queues;
  }

  /** Notes a round's answer. */
  void answered(PodInfo pod, @Nullable Refusal answer) {
    PendingJob job = queues.pending().of(pod);
    if (job != null) {
      job.setLastRefusal(answer);
    }
  }

  /** Has the pod's whole job ask again. */
  void forget(PodInfo pod) {
    answered(pod, null);
  }

  /** The demand of a PodGroup whose pods are placed one by one depends on its winners, so it is asked each time. */
  private @Nullable PendingJob jobAboveShare(PodInfo pod) {
    PendingJob job = queues.pending().of(pod);
    Refusal last = job == null ? null : job.lastRefusal();
    if (job == null || last == null || last.kind() != RefusalKind.ABOVE_SHARE || job.sharesClaims()) {
      return null;
    }
    return job.gang() != null || queues.accounting().minMember(requireNonNull(queues.counted(pod))) == 1 ? job : null;
  }

  /**
   * An ended pod releases its claims a moment later, and as a rule the next job of its queue then takes its room. So one round lets the
   * refusals stand meanwhile. Otherwise the messages of that queue's jobs would change twice for each pod that ends.
   */
  void roundBegins() {
    headrooms.clear();
    awaitsRelease = !awaitsRelease && !queues.ended().all().isEmpty();
  }

  boolean awaitsRelease() {
    return awaitsRelease;
  }

  /** Returns the pod's job if another attempt would be refused for the same reason, or else {@code null}. */
  @Nullable PendingJob standingJobOf(PodInfo pod) {
    PendingJob job = jobAboveShare(pod);
    QueueShare queue = job == null ? null : shared.shares.byName().get(job.membership().queue());
    if (job == null || queue == null) {
      return null;
    }
    // The share of this resource counts for the job whatever the quotas are.
    QueueResource scarce = job.demand().get(QueueResource.GPU).signum() > 0 ? QueueResource.GPU : QueueResource.CPU;
    boolean exceedsShare = job.demand().get(scarce).compareTo(headroomOf(queue, job.priority()).get(scarce)) > 0;
    if (!exceedsShare && awaitsRelease) {
      shared.ticker.request();
      shared.reclaimers.add(queue.name(), pod); // no borrower may preempt for its room meanwhile
    }
    return exceedsShare || awaitsRelease ? job : null;
  }

  private ShareAmounts headroomOf(QueueShare queue, int priority) {
    return headrooms.computeIfAbsent(queue.name(), _ -> new HashMap<>()).computeIfAbsent(priority, _ -> {
      QueueAmounts used = queues.planned().of(queue.name()).allocated().minus(queues.placed().chargesBelow(queue.name(), priority));
      return ShareAmounts.of(resource -> queue.fairShare().get(resource).subtract(used.get(resource)));
    });
  }

  /** Returns an answer with the usage and the share that the queue has now, for a message. */
  Refusal withLatestFigures(PodInfo pod, Refusal answer) {
    PendingJob job = answer.kind() == RefusalKind.ABOVE_SHARE ? jobAboveShare(pod) : null;
    QueueShare queue = job == null ? null : shared.shares.byName().get(job.membership().queue());
    if (job == null || queue == null) {
      return answer;
    }
    PlannedUsage planned = queues.planned();
    ShareExcess excess = shared.shares
        .check(queue, job.demand(), job.membership().preemptible(), shared.shares.inPoolOf(queue, planned::of), planned::reserved).excess();
    Refusal latest = excess == null ? answer : ReclaimRefusals.of(excess, queues.accounting().tree().queue(excess.queue()),
        ReclaimRefusals.wayOut(queue.name(), new QuotaAdvice(shared).quotasToRaise(queue, job.demand())));
    return latest.hasSameCause(answer) ? latest.withClause(answer.clause()) : answer;
  }
}
