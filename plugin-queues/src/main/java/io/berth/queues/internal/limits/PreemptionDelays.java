package io.berth.queues.internal.limits;

import io.berth.framework.Handle;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.cluster.Lister;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.ObjectTimes;
import io.berth.queues.internal.accounting.PendingJob;
import io.berth.queues.internal.accounting.PluginNames;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.formats.GroupObjects;
import io.berth.queues.internal.reasons.PreemptionRefusals;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.queues.PodJob;
import io.berth.services.internal.ports.DeviceRules;
import io.berth.services.internal.room.JobRoom;
import io.berth.services.internal.waiting.Refusal;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * KAI's delay before a pending job may cause evictions, which gives an autoscaler time to add a node. It counts from the creation of each
 * pod, so the replacement of an evicted pod waits anew. The replacement of a replica also waits while its own room is coming free, and
 * that of a gang's member while the gang has {@link LeavingMembers}. A job that would borrow waits for the new pods of an older, equal job.
 */
public final class PreemptionDelays {
  /** The job is woken when the older one's hold ends. This is only the time until which its refusal stands. */
  private static final Duration OLDER_JOB_RECHECK = Duration.ofMinutes(1);

  private final Handle handle;
  private final Supplier<DeviceRules> deviceRules;
  private final SchedulerQueues queues;
  private final Lister<KaiPodGroup> podGroups;
  private final Remedies remedies;
  private final LeavingMembers leavingMembers;

  PreemptionDelays(Handle handle, Supplier<DeviceRules> deviceRules, SchedulerQueues queues, Remedies remedies) {
    this.remedies = remedies;
    this.handle = handle;
    this.deviceRules = deviceRules;
    this.queues = queues;
    this.podGroups = handle.lister(KaiPodGroup.KIND);
    this.leavingMembers = new LeavingMembers(handle, queues, remedies);
  }

  /** Returns whether the pod's delay is over. If not, the pod is retried when it is. */
  public PreemptionEligibility mayPreempt(PodInfo pod) {
    if (queues.vacancies().awaitsPredecessor(pod)) {
      return new PreemptionEligibility.NotEligible("the pod gets the room of the replica that it replaces", PluginNames.QUEUE_CAPACITY);
    }
    if (queues.usesQueues(pod) && isSizedByClaims(pod)) {
      return new PreemptionEligibility.NotEligible(PreemptionRefusals.SIZED_BY_CLAIMS.clause(), PluginNames.QUEUE_CAPACITY);
    }
    Instant end = endOf(pod);
    if (!end.isAfter(handle.timers().now())) {
      return mayPreemptForItsGang(pod);
    }
    remedies.refuseForNow(pod, PreemptionRefusals.delayed(end));
    return new PreemptionEligibility.NotEligible("the job's preemption delay lasts until " + end, PluginNames.QUEUE_CAPACITY);
  }

  private boolean isSizedByClaims(PodInfo pod) {
    return deviceRules.get().isJobSizedByNode(pod);
  }

  private PreemptionEligibility mayPreemptForItsGang(PodInfo pod) {
    Refusal refusal = refusalOf(pod);
    if (refusal == null) {
      return PreemptionEligibility.ELIGIBLE;
    }
    if (refusal.until() != null) {
      remedies.refuseForNow(pod, refusal);
    }
    return new PreemptionEligibility.NotEligible(refusal.clause(), PluginNames.QUEUE_CAPACITY);
  }

  private @Nullable Refusal refusalOf(PodInfo pod) {
    Refusal ofGang = leavingMembers.refusalOf(pod);
    JobRoom older = ofGang == null ? olderJobOf(pod).orElse(null) : null;
    return older == null ? ofGang : await(older, pod);
  }

  /** Has the pod retried when the hold of an older job ends, and returns its refusal until then. */
  Refusal await(JobRoom older, PodInfo pod) {
    queues.jobRoom().startOverAfter(older, pod);
    return PreemptionRefusals.awaitsOlderJob(older.view().job(), handle.timers().now().plus(OLDER_JOB_RECHECK));
  }

  /** Returns the job that would have been the first to ask for the pod's victims. Where the quota covers both jobs, each gets its own. */
  public Optional<JobRoom> olderJobOf(PodInfo pod) {
    String team = queues.job(pod).membership().queue();
    return queues.jobRoom().equalJobAhead(pod, team).filter(older -> {
      PendingJob own = queues.pending().of(pod);
      return own != null && !queues.standings().of(pod, queues.jobRoom().demandOf(older, team).plus(own.demand())).isWithinOwnQuota();
    });
  }

  public boolean isDelayed(PodInfo pod) {
    return endOf(pod).isAfter(handle.timers().now()) || queues.vacancies().awaitsPredecessor(pod) || leavingMembers.refusalOf(pod) != null;
  }

  private Instant endOf(PodInfo pod) {
    Duration delay = pod.nodeName().isEmpty() ? delayOf(pod, queues, podGroups).orElse(Duration.ZERO) : Duration.ZERO;
    return delay.isZero()
        ? Instant.MIN
        : ObjectTimes.creationOf(pod.pod()).orElse(Instant.EPOCH).plus(delay);
  }

  /** Returns the delay that the pod's workload states. */
  static Optional<Duration> delayOf(PodInfo pod, SchedulerQueues queues, Lister<KaiPodGroup> podGroups) {
    PodJob job = queues.job(pod);
    KaiPodGroup group = job.membership().podGroup().isEmpty() ? null : podGroups.get(pod.namespace(), job.membership().podGroup());
    return Stream.of(group == null ? "" : Objects.toString(group.getSpec().preemptionDelay(), ""),
        GroupObjects.text(job.topOwnerAnnotations(), GroupObjects.DELAY_ANNOTATION),
        GroupObjects.annotation(pod, GroupObjects.DELAY_ANNOTATION))
        .flatMap(text -> Stream.ofNullable(GroupObjects.parseDelay(text))).findFirst();
  }
}
