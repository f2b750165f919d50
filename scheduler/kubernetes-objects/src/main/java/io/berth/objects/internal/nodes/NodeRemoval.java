package io.berth.objects.internal.nodes;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.internal.GoDurations;
import io.berth.framework.internal.Timestamps;
import io.berth.objects.internal.AnnotationKeys;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The ways in which a node is removed, from the one that spares the fewest pods. Each is announced by taints. */
public enum NodeRemoval {

  /** The cloud takes the machine away, as after a spot notice. */
  BY_CLOUD,

  /** {@code DeletionCandidateOfClusterAutoscaler} announces no removal, since such a node often stays. */
  BY_CLUSTER_AUTOSCALER,

  /** A node that has only a deletion time counts here too, since Karpenter keeps a deleted node with a finalizer while it drains it. */
  BY_KARPENTER;

  private static final Map<String, NodeRemoval> BY_TAINT = Map.of(
      "cloud.google.com/impending-node-termination", BY_CLOUD,
      "aws-node-termination-handler/spot-itn", BY_CLOUD,
      "aws-node-termination-handler/asg-lifecycle-termination", BY_CLOUD,
      "ToBeDeletedByClusterAutoscaler", BY_CLUSTER_AUTOSCALER,
      "karpenter.sh/disrupted", BY_KARPENTER,
      "karpenter.sh/disruption", BY_KARPENTER);

  /** Returns how the node is being removed, or nothing if it stays. */
  public static Optional<NodeRemoval> of(Node node) {
    return NodeStates.taintKeys(node).flatMap(key -> Stream.ofNullable(BY_TAINT.get(key))).min(Comparator.naturalOrder())
        .or(() -> node.isMarkedForDeletion() ? Optional.of(BY_KARPENTER) : Optional.empty());
  }

  public static boolean isAnnouncedBy(String taintKey) {
    return BY_TAINT.containsKey(taintKey);
  }

  /** Returns whether an annotation keeps the autoscaler from evicting the pod. The pod then keeps its node. */
  public boolean spares(Pod pod, Instant now) {
    return switch (this) {
      case BY_CLOUD -> false;
      case BY_CLUSTER_AUTOSCALER -> annotation(pod, AnnotationKeys.SAFE_TO_EVICT).equals("false");
      case BY_KARPENTER -> annotation(pod, AnnotationKeys.DO_NOT_DISRUPT).equals("true") || undisruptedUntil(pod).isAfter(now);
    };
  }

  /** Returns the end of a {@code do-not-disrupt} that is a duration, which counts from the pod's start; otherwise {@link Instant#MIN}. */
  public static Instant undisruptedUntil(Pod pod) {
    String text = annotation(pod, AnnotationKeys.DO_NOT_DISRUPT);
    Duration period = text.isEmpty() ? null : GoDurations.parse(text);
    if (period == null || period.isNegative() || period.isZero()) {
      return Instant.MIN;
    }
    String start = pod.getStatus() == null ? null : pod.getStatus().getStartTime();
    return Timestamps.parse(start).map(time -> time.plus(period)).orElse(Instant.MAX);
  }

  private static String annotation(Pod pod, String key) {
    Map<String, String> annotations = pod.getMetadata().getAnnotations();
    return annotations == null ? "" : requireNonNullElse(annotations.get(key), "");
  }
}
