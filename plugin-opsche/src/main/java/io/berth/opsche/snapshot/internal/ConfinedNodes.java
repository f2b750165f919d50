package io.berth.opsche.snapshot.internal;

import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.services.internal.ports.PoolRule;
import io.berth.services.internal.ports.QueueRules;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The nodes that plugins confine pods to, such as the node pool of a queue, for one snapshot. */
final class ConfinedNodes {
  private final QueueRules queues;
  private final List<SnapshotNode> nodes;
  private final Map<PoolRule, Set<String>> byRule = new HashMap<>();

  ConfinedNodes(QueueRules queues, List<SnapshotNode> nodes) {
    this.queues = queues;
    this.nodes = nodes;
  }

  /** Returns those of the given nodes that the pod may go to. Both sets are {@code null} for all nodes. */
  @Nullable Set<String> allowedAmong(@Nullable Set<String> given, SnapshotPod pod) {
    PoolRule rule = queues.nodePoolOf(pod.arriving());
    if (rule == null) {
      return given;
    }
    Set<String> allowed = byRule.computeIfAbsent(rule,
        absent -> nodes.stream().filter(node -> rule.allows(node.info().labels())).map(SnapshotNode::name).collect(Collectors.toSet()));
    return given == null ? allowed : given.stream().filter(allowed::contains).collect(Collectors.toSet());
  }
}
