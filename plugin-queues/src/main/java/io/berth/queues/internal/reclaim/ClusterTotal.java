package io.berth.queues.internal.reclaim;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.gpus.GpuPool;
import io.berth.objects.internal.nodes.NodeStates;
import io.berth.resize.queues.NodePools;
import io.berth.resize.queues.QueueAmounts;
import io.fabric8.kubernetes.api.model.Node;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The resources that queues share: those of ready, uncordoned nodes, minus the pods on them that have no queue. */
final class ClusterTotal {
  private final Map<String, QueueAmounts> byNode = new HashMap<>();
  private final Map<String, BigDecimal> gpusByNode = new HashMap<>();
  /** The value of the label of node pools for each node that counts. */
  private final Map<String, String> ready = new HashMap<>(Map.of(GpuPool.NO_NODE, ""));
  private final Map<String, QueueAmounts> byLabelValue = new HashMap<>();
  private final NodePools pools;
  private long version;

  ClusterTotal(NodePools pools) {
    this.pools = pools;
  }

  /** Returns the totals by node pool, as a new map. */
  Map<String, QueueAmounts> byPool() {
    Map<String, QueueAmounts> totals = new HashMap<>();
    byLabelValue.forEach((value, amounts) -> totals.merge(pools.ofValue(value), amounts, QueueAmounts::plus));
    return totals;
  }

  /** Returns a number that grows when a total changes. */
  long version() {
    return version;
  }

  /** Returns whether the node's resources are part of the total. */
  boolean includes(String node) {
    return ready.containsKey(node);
  }

  /** Returns whether the node has joined or left the total of a pool. */
  boolean nodeChanged(@Nullable Node before, @Nullable Node after) {
    String name = requireNonNull(after == null ? before : after).getMetadata().getName();
    add(name, allocatable(after).minus(allocatable(before)));
    String value = after == null || NodeStates.isCordoned(after) || !NodeStates.isReady(after) ? null : labelValue(after);
    String old = value == null ? ready.remove(name) : ready.put(name, value);
    if (Objects.equals(old, value)) {
      return false;
    }
    QueueAmounts amounts = byNode.getOrDefault(name, QueueAmounts.ZERO);
    count(old, QueueAmounts.ZERO.minus(amounts));
    count(value, amounts);
    return true;
  }

  private String labelValue(Node node) {
    Map<String, String> labels = node.getMetadata().getLabels();
    return labels == null ? "" : requireNonNullElse(labels.get(pools.label()), "");
  }

  private void count(@Nullable String labelValue, QueueAmounts difference) {
    if (labelValue != null && !difference.isZero()) {
      byLabelValue.merge(labelValue, difference, QueueAmounts::plus);
      byLabelValue.remove(labelValue, QueueAmounts.ZERO);
      version++;
    }
  }

  /** Returns the node's CPU and memory. */
  private static QueueAmounts allocatable(@Nullable Node node) {
    Resources all = node == null || node.getStatus() == null ? Resources.EMPTY : Resources.of(node.getStatus().getAllocatable());
    return QueueAmounts.of(all.get(ResourceName.CPU), all.get(ResourceName.MEMORY));
  }

  void setGpus(String node, BigDecimal gpus) {
    BigDecimal before = gpus.signum() == 0 ? gpusByNode.remove(node) : gpusByNode.put(node, gpus);
    add(node, QueueAmounts.ZERO.plusGpus(gpus.subtract(requireNonNullElse(before, BigDecimal.ZERO))));
  }

  /** Adds a difference to what a node offers. The node need not be known yet. */
  void add(String node, QueueAmounts difference) {
    byNode.merge(node, difference, QueueAmounts::plus);
    byNode.remove(node, QueueAmounts.ZERO);
    count(ready.get(node), difference);
  }
}
