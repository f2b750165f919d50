package io.berth.queues.internal.inferred;

import io.berth.objects.internal.AnnotationKeys;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * KAI's annotations that keep each so many workers in one domain. Source: the pod-grouper of KAI-Scheduler.
 *
 * @param required the level of the Topology that the pods of a segment must share, or the empty string
 */
record Segments(int size, String topology, String required, String preferred) {
  /**
   * Reads the annotations of a template, and else those of its workload. Returns {@code null} if they ask for no segments.
   *
   * @throws IllegalArgumentException if the size is invalid
   */
  static @Nullable Segments of(Map<String, String> ofTemplate, Map<String, String> ofWorkload) {
    UnaryOperator<String> value = key -> ofTemplate.getOrDefault(key, ofWorkload.getOrDefault(key, ""));
    String size = value.apply(AnnotationKeys.SEGMENT_SIZE);
    String topology = value.apply(AnnotationKeys.TOPOLOGY);
    String required = value.apply(AnnotationKeys.SEGMENT_REQUIRED_PLACEMENT);
    String preferred = value.apply(AnnotationKeys.SEGMENT_PREFERRED_PLACEMENT);
    if (size.isEmpty() || topology.isEmpty() || (required.isEmpty() && preferred.isEmpty())) {
      return null;
    }
    if (!size.matches("[1-9]\\d{0,8}")) {
      throw new IllegalArgumentException(AnnotationKeys.SEGMENT_SIZE + " is \"" + size + "\"; use a whole number from 1 to 999999999");
    }
    return new Segments(Integer.parseInt(size), topology, required, preferred);
  }
}
