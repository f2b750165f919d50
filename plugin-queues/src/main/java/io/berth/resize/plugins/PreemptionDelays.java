package io.berth.resize.plugins;

import io.berth.framework.Handle;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.Timers;
import io.berth.framework.cluster.Lister;
import io.berth.framework.config.GoDurations;
import io.berth.framework.internal.TimedRefusals;
import io.berth.framework.model.PodInfo;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.queues.PodJob;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * KAI's delay before a pending job may cause evictions, which gives an autoscaler time to add a node. It counts from the creation of each
 * pod, so the replacement of an evicted pod waits anew.
 */
final class PreemptionDelays {
  static final String ANNOTATION = "kai.scheduler/preemption-delay";
  static final String FIELD = "preemptionDelay";

  private final Handle handle;
  private final SchedulerQueues queues;
  private final Lister<KaiPodGroup> podGroups;
  /** By the key of a pod that was refused. */
  private final Map<String, Alarm> alarms = new HashMap<>();
  private Consumer<PodInfo> listener = pod -> {};

  private record Alarm(Instant time, Timers.Timer timer) {}

  PreemptionDelays(Handle handle, SchedulerQueues queues) {
    this.handle = handle;
    this.queues = queues;
    this.podGroups = handle.lister(KaiPodGroup.KIND);
  }

  /** Returns the duration, or {@code null} if the text is invalid or negative. */
  static @Nullable Duration parse(String text) {
    Duration delay = text.isEmpty() ? null : GoDurations.parse(text);
    return delay == null || delay.isNegative() ? null : delay;
  }

  /** Sets the listener for a pod whose delay has ended. It is called before the pod is retried. */
  void onEnd(Consumer<PodInfo> value) {
    listener = value;
  }

  /** Returns whether the pod's delay is over. If not, the pod is retried when it is. */
  PreemptionEligibility mayPreempt(PodInfo pod) {
    Instant end = endOf(pod);
    if (!end.isAfter(handle.timers().now())) {
      return PreemptionEligibility.ELIGIBLE;
    }
    retryAt(pod, end);
    TimedRefusals.of(handle).report(pod, end, FIELD);
    return new PreemptionEligibility.NotEligible("the job's preemption delay lasts until " + end, QueueCapacity.NAME);
  }

  boolean isDelayed(PodInfo pod) {
    return endOf(pod).isAfter(handle.timers().now());
  }

  private Instant endOf(PodInfo pod) {
    Duration delay = pod.nodeName().isEmpty() ? delayOf(pod) : Duration.ZERO;
    return delay.isZero()
        ? Instant.MIN
        : RunningJobs.parseTime(pod.pod().getMetadata().getCreationTimestamp()).orElse(Instant.EPOCH).plus(delay);
  }

  private Duration delayOf(PodInfo pod) {
    PodJob job = queues.job(pod);
    KaiPodGroup group = job.membership().podGroup().isEmpty() ? null : podGroups.get(pod.namespace(), job.membership().podGroup());
    return Stream.of(group == null ? "" : GroupObjects.text(group.otherSettings(), FIELD),
        GroupObjects.text(job.topOwnerAnnotations(), ANNOTATION), GroupObjects.annotation(pod, ANNOTATION))
        .flatMap(text -> Stream.ofNullable(parse(text))).findFirst().orElse(Duration.ZERO);
  }

  private void retryAt(PodInfo pod, Instant time) {
    Alarm known = alarms.get(pod.key());
    if (known == null || !known.time.equals(time)) {
      cancel(pod.key());
      Duration rest = Duration.between(handle.timers().now(), time);
      alarms.put(pod.key(), new Alarm(time, handle.timers().schedule(rest, () -> handle.schedulingExecutor().execute(() -> ended(pod)))));
    }
  }

  private void ended(PodInfo pod) {
    cancel(pod.key());
    listener.accept(pod);
    handle.activate(pod);
  }

  /** Must be called when a pod is placed or gone. */
  void cancel(String key) {
    Alarm alarm = alarms.remove(key);
    if (alarm != null) {
      alarm.timer.cancel();
    }
  }
}
