package io.berth.queues.internal.accounting;

import io.berth.framework.Handle;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.internal.PodConditions;
import io.berth.framework.internal.Timestamps;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.objects.internal.ObjectTimes;
import io.berth.services.internal.base.GroupWarnings;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The times at which running pods last saved their work, by their annotation or by a plugin. An annotation is judged once, when it
 * appears. So a time in the future stays ignored after it has passed.
 */
final class ReportedCheckpoints {
  private static final String REASON = "CheckpointIgnored";
  /** The clock of a node may be a little ahead. */
  private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(5);

  private final Handle handle;
  private final SchedulerQueues queues;
  private final GroupWarnings warnings;
  private final Batch toWarnOf;
  /** By the UID of a pod. */
  private final Map<String, Annotation> annotations = new HashMap<>();

  /** The time is {@code null} if the text is ignored. */
  private record Annotation(String text, @Nullable Instant time) {}

  ReportedCheckpoints(Handle handle, SchedulerQueues queues, Duration warningDelay) {
    this.handle = handle;
    this.queues = queues;
    warnings = new GroupWarnings(handle);
    toWarnOf = new Batch(handle, warningDelay, keys -> keys.forEach(this::warn));
    ObjectChanges.follow(handle.informer(ResourceKind.PODS), this::changed);
  }

  private void changed(@Nullable Pod before, @Nullable Pod pod) {
    if (before != null && (pod == null || !before.getMetadata().getUid().equals(pod.getMetadata().getUid()))) {
      annotations.remove(before.getMetadata().getUid());
    }
    if (pod != null && pod.getSpec() != null && pod.getSpec().getNodeName() != null) {
      Map<String, String> all = pod.getMetadata().getAnnotations();
      String text = all == null ? null : all.get(AnnotationKeys.LAST_CHECKPOINT);
      annotations.compute(pod.getMetadata().getUid(),
          (uid, known) -> text == null ? null : known != null && known.text.equals(text) ? known : read(text, pod));
    }
  }

  private Annotation read(String text, Pod pod) {
    Optional<Instant> time = ObjectTimes.lastCheckpointOf(pod).filter(checkpoint -> isPlausible(checkpoint, pod));
    if (time.isEmpty()) {
      toWarnOf.add(pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName());
    }
    return new Annotation(text, time.orElse(null));
  }

  private boolean isPlausible(Instant checkpoint, Pod pod) {
    Instant start = PodConditions.boundAt(pod)
        .or(() -> Optional.ofNullable(pod.getStatus()).flatMap(status -> Timestamps.parse(status.getStartTime())))
        .or(() -> ObjectTimes.creationOf(pod)).orElse(Instant.EPOCH);
    return !checkpoint.isBefore(start) && !checkpoint.isAfter(handle.timers().now().plus(CLOCK_TOLERANCE));
  }

  /** Returns the pod's last checkpoint. The plugins of the given profile come before the annotation. */
  Optional<Instant> of(PodInfo pod, Handle profile) {
    for (PreemptionExtensions plugin : profile.runner().preemptionExtensions()) {
      Instant time = PluginExceptions.getOrNull(plugin.name(), "lastCheckpointOf", () -> plugin.lastCheckpointOf(pod));
      if (time != null && isPlausible(time, pod.pod())) {
        return Optional.of(time);
      }
      if (time != null && handle.planning().isRunning()) {
        warn(pod, "the checkpoint that plugin " + plugin.name() + " reports is ignored, because it is not between the pod's start and now");
      }
    }
    return Optional.ofNullable(annotations.get(pod.uid())).map(Annotation::time);
  }

  private void warn(String key) {
    PodInfo pod = handle.pod(key);
    if (pod != null && queues.counted(pod) != null) {
      warn(pod,
          "the annotation " + AnnotationKeys.LAST_CHECKPOINT + " is ignored, because it is not a time between the pod's start and now; "
              + "write it in UTC after each checkpoint, like 2026-03-02T09:30:00Z");
    }
  }

  /** The message names the workload and no value, so that a job gets one warning for all its pods and checkpoints. */
  private void warn(PodInfo pod, String problem) {
    ObjectRef<?> workload = GroupWarnings.subjectOf(pod);
    warnings.warnOnce(workload, REASON, workload.kind().kind() + " " + workload.key() + ": " + problem);
  }
}
