package io.berth.resize.admission;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.PodRequests;
import io.berth.framework.resource.PodResources;
import io.berth.framework.resource.Resources;
import io.berth.resize.queues.QueuePod;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.math.BigInteger;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The figures of one proposed resize. They depend on the two pods only.
 *
 * @param pod the old pod
 * @param version the resource version of the old pod
 * @param held the old effective request
 * @param requested the total of the proposed spec
 * @param target the effective request once the kubelet has seen the resize
 * @param delta the growth by the policy's rule
 * @param wasInfeasible whether the old pod has an infeasible resize
 */
record Resize(QueuePod pod, @Nullable String version, Size held, Size requested, Size target, Size delta, boolean wasInfeasible) {

  static Resize of(Pod old, Pod proposed, EffectiveRequests requests, DeltaRule rule) {
    PodResources before = requests.of(old);
    PodResources after = requests.of(withoutInfeasibleCondition(proposed));
    Size held = Size.of(before.onNode());
    Size requested = Size.of(after.incoming());
    Size oldRequested = Size.of(before.incoming());
    boolean unchanged = requested.equals(oldRequested) && specRequests(old).equals(specRequests(proposed));
    Size target = unchanged ? held : Size.of(after.onNode());
    Size delta = switch (rule) {
      case EFFECTIVE -> target.above(held);
      case KAI -> requested.combine(oldRequested, (now, was) -> now.equals(was) ? BigInteger.ZERO : now).above(held);
    };
    return new Resize(QueuePod.of(old, same -> before), old.getMetadata().getResourceVersion(), held, requested, target, delta,
        PodRequests.isPodResizeInfeasible(old));
  }

  /** Returns whether bounds apply. Moving requests between containers can have a delta although no total grows. */
  boolean grows() {
    return !delta.isZero() && !requested.above(held).isZero();
  }

  /** The condition describes the previous spec; the kubelet has not seen the proposed one. */
  private static Pod withoutInfeasibleCondition(Pod pod) {
    if (!PodRequests.isPodResizeInfeasible(pod)) {
      return pod;
    }
    PodStatus status = pod.getStatus().edit().removeMatchingFromConditions(it -> "PodResizePending".equals(it.getType())).build();
    return new Pod(pod.getApiVersion(), pod.getKind(), pod.getMetadata(), pod.getSpec(), status);
  }

  /** Returns the requests of each container and of the pod level. A resize cannot add, remove or reorder containers. */
  private static List<Resources> specRequests(Pod pod) {
    PodSpec spec = requireNonNullElse(pod.getSpec(), new PodSpec());
    Stream<Resources> containers = Stream.concat(Stream.ofNullable(spec.getInitContainers()), Stream.ofNullable(spec.getContainers()))
        .flatMap(List::stream)
        .map(container -> requestsOf(container.getResources()));
    return Stream.concat(containers, Stream.of(requestsOf(spec.getResources()))).toList();
  }

  private static Resources requestsOf(@Nullable ResourceRequirements requirements) {
    return requirements == null ? Resources.EMPTY : Resources.of(requirements.getRequests());
  }
}
