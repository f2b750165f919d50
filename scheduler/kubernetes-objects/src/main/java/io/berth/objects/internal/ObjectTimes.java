package io.berth.objects.internal;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.internal.PodConditions;
import io.berth.framework.internal.Timestamps;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Reads the times in an object's fields, which are by the API server's clock. */
public final class ObjectTimes {
  /** How long a pod is awaited after its grace period. A kubelet needs further seconds for hooks and for the sandbox. */
  public static final Duration GRACE_OVERRUN = Duration.ofSeconds(30);

  /** The characters of a time with nanoseconds and an offset. */
  private static final int LONGEST_TIME = 35;

  private ObjectTimes() {}

  /** Returns the object's creation timestamp, if it has a valid one. */
  public static Optional<Instant> creationOf(HasMetadata object) {
    return Timestamps.parse(object.getMetadata().getCreationTimestamp());
  }

  /**
   * Returns when the pod began to terminate, if it has. Its deletion timestamp is later, at the end of the grace period. If that period was
   * bounded, only the condition of an eviction has the time.
   */
  public static Optional<Instant> startOfTermination(Pod pod) {
    ObjectMeta meta = pod.getMetadata();
    long grace = requireNonNullElse(meta.getDeletionGracePeriodSeconds(), 0L);
    if (ObjectBounds.isEndless(grace)) {
      return Optional.ofNullable(PodConditions.find(pod, "DisruptionTarget")).filter(eviction -> "True".equals(eviction.getStatus()))
          .flatMap(eviction -> Timestamps.parse(eviction.getLastTransitionTime()));
    }
    return Timestamps.parse(meta.getDeletionTimestamp()).map(end -> end.minusSeconds(grace));
  }

  /** Returns the time in the pod's annotation for its last checkpoint. A tenant writes it, so it may be any time. */
  public static Optional<Instant> lastCheckpointOf(Pod pod) {
    return Optional.ofNullable(pod.getMetadata().getAnnotations()).map(all -> all.get(AnnotationKeys.LAST_CHECKPOINT))
        .filter(text -> text.length() <= LONGEST_TIME).flatMap(Timestamps::parse);
  }
}
