package io.berth.queues.internal.search;

import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.workloads.LongRunning;
import io.berth.queues.internal.accounting.RunningJobs;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import io.berth.services.internal.room.LeavingPods;
import io.berth.services.internal.victims.EvictionHarm;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The work that an eviction destroys, as {@code leastLostWork} counts it: a pod's charge times the time from its start to its end. Within
 * one queue, it counts from the last checkpoint that the pod's job has reported; see {@link CheckpointSearch}.
 *
 * <p>For example, a pod with eight GPUs has run for 30 minutes, and has a grace period of one hour. It loses 12 GPU-hours.
 */
public final class LostWork {
  /** The run time up to which a pod has done little work. A plain server never loses more, since it is simply started again. */
  private static final Duration LITTLE = Duration.ofMinutes(15);
  private static final long LONGEST_GRACE_SECONDS = Duration.ofHours(1).toSeconds();

  private LostWork() {}

  public static EvictionHarm of(QueueAmounts charge, Duration time, EvictionHarm.Effect effect) {
    double seconds = (double) time.toSeconds();
    double cpus = charge.get(QueueResource.CPU).doubleValue() / 1000;
    return new EvictionHarm(charge.get(QueueResource.GPU).doubleValue() * seconds, cpus * seconds, effect);
  }

  public static Duration timeOf(PodInfo pod, RunningJobs running) {
    return timeAfter(pod, running.runTime(pod));
  }

  /** Returns the time that a pod loses whose job has saved its work at this checkpoint. */
  static Duration timeSince(Instant checkpoint, PodInfo pod, RunningJobs running) {
    return timeAfter(pod, running.runTimeSince(checkpoint, pod));
  }

  private static Duration timeAfter(PodInfo pod, Duration work) {
    if (hasNeverStarted(pod)) {
      return Duration.ZERO;
    }
    long ran = Math.max(1, work.toSeconds());
    long lost = LongRunning.isPlainServer(pod) ? Math.min(ran, LITTLE.toSeconds()) : ran;
    return Duration.ofSeconds(lost + Math.min(LeavingPods.graceSecondsOf(pod), LONGEST_GRACE_SECONDS));
  }

  /** Returns whether the pod may be evicted for a loan. */
  public static boolean isLittle(PodInfo pod, RunningJobs running) {
    return isLittleAfter(pod, running.runTime(pod));
  }

  /** Returns whether the pod may be evicted for a loan once it has run for this time. */
  public static boolean isLittleAfter(PodInfo pod, Duration runTime) {
    return LongRunning.isPlainServer(pod) || (runTime.compareTo(LITTLE) <= 0 && !LongRunning.isSession(pod));
  }

  /** A pod is also Pending while its init containers work, or while only some of its containers run. */
  private static boolean hasNeverStarted(PodInfo pod) {
    PodStatus status = pod.pod().getStatus();
    return status != null && "Pending".equals(status.getPhase())
        && Stream.of(status.getInitContainerStatuses(), status.getContainerStatuses()).filter(Objects::nonNull).flatMap(List::stream)
            .allMatch(container -> container.getState() == null || container.getState().getWaiting() != null);
  }
}
