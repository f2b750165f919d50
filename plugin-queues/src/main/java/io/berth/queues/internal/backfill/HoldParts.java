package io.berth.queues.internal.backfill;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The division of each service's held nodes into parts, which have holds of their own. Each change replaces a hold, so one for all nodes
 * would make a rollout's work grow with their square. A node stays in its part as long as the service has a place there.
 */
final class HoldParts {
  private static final int NODES_IN_A_PART = 16;

  private final Map<String, Parts> byService = new HashMap<>();

  private record Parts(Map<String, Part> byNode, List<Part> all) {}

  /** Some nodes of one service. Compared by identity. */
  static final class Part {
    final String service;
    final String name;
    final List<String> nodes = new ArrayList<>();

    private Part(String service, int number) {
      this.service = service;
      this.name = number == 1 ? service : service + " (part " + number + ")";
    }
  }

  /** Returns the part of a node. A new node joins the first part with space, or begins another if all are full. */
  Part of(String service, String node) {
    Parts parts = byService.computeIfAbsent(service, _ -> new Parts(new HashMap<>(), new ArrayList<>()));
    return parts.byNode.computeIfAbsent(node, _ -> {
      if (parts.byNode.size() == NODES_IN_A_PART * parts.all.size()) {
        parts.all.add(new Part(service, parts.all.size() + 1));
      }
      Part part = parts.all.stream().filter(each -> each.nodes.size() < NODES_IN_A_PART).findFirst().orElseThrow();
      part.nodes.add(node);
      return part;
    });
  }

  /** Removes the nodes of a part on which its service has no place any more. */
  void dropNodes(Part part, Predicate<String> isUnused) {
    List<String> unused = part.nodes.stream().filter(isUnused).toList();
    part.nodes.removeAll(unused);
    byService.computeIfPresent(part.service, (_, parts) -> {
      unused.forEach(parts.byNode::remove);
      return parts.byNode.isEmpty() ? null : parts;
    });
  }
}
