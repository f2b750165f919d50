package io.berth.resize.plugins.internal.reclaim;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.internal.AnnotationKeys;
import io.berth.framework.internal.NodeConfinement;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.Resources;
import io.berth.framework.usage.Charge;
import io.berth.framework.usage.Usage;
import io.berth.resize.plugins.internal.accounting.NodeNeeds;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.QueueResource;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The pending pods that no node could hold even if all pods of queues left it, because of their size, node pool, node affinity or
 * tolerations. A queue's pods with equal needs are checked once, and first on the node that could hold them the last time.
 */
final class UnplaceablePods {
  private final SchedulerQueues queues;
  private final ClusterTotal total;
  private final Usage<Shape> pending;
  private final Map<String, NodeInfo> nodes = new LinkedHashMap<>();
  private Map<Shape, String> lastNodes = Map.of();

  /** The needs of a pod. The GPUs of a claim template count only once the pod has its claim. */
  private record Shape(String queue, NodeNeeds needs, Resources requests, Set<Map.Entry<String, String>> gpuFractions,
      int generatedClaims) {}

  UnplaceablePods(Handle handle, SchedulerQueues queues, ClusterTotal total) {
    this.queues = queues;
    this.total = total;
    pending = handle.usage(pod -> pod.nodeName().isEmpty() && !pod.terminating() && pod.schedulingGates().isEmpty()
        ? new Shape(queues.job(pod).membership().queue(), NodeNeeds.of(pod), pod.resources().incoming(), gpuFractions(pod),
            generatedClaims(pod))
        : null);
  }

  static int generatedClaims(PodInfo pod) {
    PodStatus status = pod.pod().getStatus();
    return status == null || status.getResourceClaimStatuses() == null ? 0 : status.getResourceClaimStatuses().size();
  }

  /** Returns KAI's annotations that ask for parts of GPUs, which the requests do not show. */
  private static Set<Map.Entry<String, String>> gpuFractions(PodInfo pod) {
    return requireNonNullElse(pod.pod().getMetadata().getAnnotations(), Map.<String, String>of()).entrySet().stream()
        .filter(entry -> AnnotationKeys.asksForGpuFraction(entry.getKey()) || entry.getKey().equals(AnnotationKeys.GPU_FRACTION_DEVICES))
        .collect(Collectors.toSet());
  }

  void nodeChanged(@Nullable Node before, @Nullable Node after) {
    nodes.compute(requireNonNull(after == null ? before : after).getMetadata().getName(),
        (name, old) -> after == null ? null : NodeInfo.of(after));
  }

  void jobChanged(QueuePod pod) {
    pending.recomputePod(pod.uid());
  }

  /**
   * Returns the requests of these pods by queue, each with those of its descendants.
   *
   * @param unqueuedClaimants the placed pods without a queue that may have devices
   */
  Map<String, QueueAmounts> requestsByQueue(Collection<QueuePod> unqueuedClaimants) {
    Map<String, List<QueuePod>> claimantsByNode = unqueuedClaimants.stream().collect(Collectors.groupingBy(QueuePod::node));
    Map<String, QueueAmounts> requests = new HashMap<>();
    Map<Shape, String> found = new HashMap<>();
    for (Shape shape : pending.keys()) {
      QueuePod first = podsWith(shape).findFirst().orElse(null);
      String node = first == null ? null : nodeFor(shape, first, claimantsByNode);
      if (node != null) {
        found.put(shape, node);
      } else {
        podsWith(shape).forEach(pod -> queues.pathOf(queues.info(pod))
            .forEach(queue -> requests.merge(queue, queues.accounting().demand(pod, ""), QueueAmounts::plus)));
      }
    }
    lastNodes = found;
    return requests;
  }

  private Stream<QueuePod> podsWith(Shape shape) {
    Stream<PodInfo> pods = pending.charges(shape).stream().map(Charge::pod);
    return pods.map(queues::counted).filter(Objects::nonNull).filter(pod -> !pod.placed());
  }

  private @Nullable String nodeFor(Shape shape, QueuePod pod, Map<String, List<QueuePod>> claimantsByNode) {
    NodeConfinement.Rule pool = queues.nodePoolOf(queues.info(pod));
    return Stream.concat(Stream.ofNullable(nodes.get(lastNodes.getOrDefault(shape, ""))), nodes.values().stream())
        .filter(node -> pool == null || pool.allows(node.labels()))
        .filter(node -> shape.needs.areAllowedOn(node) && couldHold(node.name(), pod, claimantsByNode.getOrDefault(node.name(), List.of())))
        .map(NodeInfo::name).findFirst().orElse(null);
  }

  private boolean couldHold(String node, QueuePod pod, List<QueuePod> claimants) {
    QueueAmounts demand = queues.accounting().demand(pod, node);
    boolean wantsGpus = demand.get(QueueResource.GPU).signum() > 0;
    return total.couldHold(node, wantsGpus ? demand.plusGpus(queues.accounting().claimedGpus(claimants)) : demand);
  }
}
