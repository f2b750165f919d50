package io.berth.queues.internal.inferred;

import io.berth.objects.internal.workloads.GangSpec;
import io.berth.objects.internal.workloads.GangSpec.Order;
import io.berth.objects.internal.workloads.GangSpec.Role;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The order in which an operator creates the roles of a workload. The roles of one <em>phase</em> run side by side, so they are one gang.
 * A role that waits for another to complete is in a later phase. Within a phase, the roles that wait for the same others are a
 * <em>wave</em>.
 *
 * <p>For example, a TrainJob has an initializer, nodes that wait for its completion, and a launcher that waits until the nodes are ready.
 * The initializer is the first phase. The second has two waves, the nodes and the launcher.
 */
final class RoleOrder {
  private final Map<String, Integer> phases = new HashMap<>();

  RoleOrder(GangSpec spec) {
    Set<String> preparing = new HashSet<>();
    for (Role role : spec.roles()) {
      Order order = role.order();
      preparing.addAll(order.complete());
      phases.put(role.name(), Math.max(order.ready().stream().mapToInt(this::phaseOf).max().orElse(0),
          order.complete().stream().mapToInt(name -> phaseOf(name) + 1).max().orElse(0)));
    }
    for (Role role : spec.roles().reversed()) { // a server that stays belongs to the last phase that uses it
      role.order().ready().stream().filter(name -> !preparing.contains(name))
          .forEach(name -> phases.merge(name, phaseOf(role.name()), Math::max));
    }
  }

  int phaseOf(String role) {
    return phases.getOrDefault(role, 0);
  }

  /** Returns the name that the leaves of a role's leaders have as their kind. */
  static String leaderOf(Role role) {
    return role.name() + " leader";
  }

  /**
   * Returns, for each role of a gang and for its leaders, the roles that must have their minimum once one of its pods exists. Returns an
   * empty map if all are created at once.
   */
  static Map<String, Set<String>> neededRoles(List<Role> gang) {
    Map<Order, List<Role>> waves = gang.stream().collect(Collectors.groupingBy(Role::order));
    if (waves.size() == 1 && gang.stream().noneMatch(RoleOrder::hasEarlyLeader)) {
      return Map.of();
    }
    Map<String, Set<String>> needed = new HashMap<>();
    Map<Order, Set<String>> byWave = new HashMap<>();
    for (Role role : gang) {
      Set<String> first = byWave.computeIfAbsent(role.order(), order -> {
        Set<String> names = new HashSet<>();
        order.ready().forEach(earlier -> names.addAll(needed.getOrDefault(earlier, Set.of())));
        for (Role peer : waves.getOrDefault(order, List.of())) {
          names.addAll(hasEarlyLeader(peer) ? List.of(leaderOf(peer)) : List.of(leaderOf(peer), peer.name()));
        }
        return Set.copyOf(names);
      });
      Set<String> all = new HashSet<>(first);
      needed.put(leaderOf(role), first);
      needed.put(role.name(), all.add(role.name()) ? Set.copyOf(all) : first);
    }
    return Map.copyOf(needed);
  }

  private static boolean hasEarlyLeader(Role role) {
    return role.leader() != null && role.leader().startsFirst();
  }
}
