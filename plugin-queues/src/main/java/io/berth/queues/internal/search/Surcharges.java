package io.berth.queues.internal.search;

import static java.util.Objects.requireNonNull;

import io.berth.framework.model.NodeInfo;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.QueueResource;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The GPUs that a job's members are charged on each node beyond their least demand. A {@link NodeTable} ignores them, and so may choose
 * a node that the job's quota or limit does not allow.
 *
 * <p>For example, a claim takes two H100s, or else four A100s. Its surcharge on a node with A100s is two. With a limit of three GPUs, the
 * job must pass over such a node even if it is idle.
 */
final class Surcharges {
  private final List<JobNeeds.Kind> kinds;
  private final IdentityHashMap<JobNeeds.Kind, Map<String, BigDecimal>> byKindAndNode = new IdentityHashMap<>();

  Surcharges(List<JobNeeds.Kind> kinds, Inventory inventory, StepBudget steps) {
    this.kinds = kinds;
    kinds.forEach(kind -> byKindAndNode.put(kind, count(kind, inventory, steps)));
  }

  /** Returns the kinds without the nodes whose surcharge would break a limit even if all units left. */
  static List<JobNeeds.Kind> withinLimits(List<JobNeeds.Kind> kinds, Offer offer, StepBudget steps) {
    BigDecimal most = mayApplyTo(kinds, offer.inventory) ? offer.mostSurcharge().orElse(null) : null;
    return most == null ? kinds : new Surcharges(kinds, offer.inventory, steps).confineAll(most);
  }

  static boolean mayApplyTo(List<JobNeeds.Kind> kinds, Inventory inventory) {
    return kinds.stream().anyMatch(kind -> mayApplyTo(kind, inventory));
  }

  private static boolean mayApplyTo(JobNeeds.Kind kind, Inventory inventory) {
    QueuePod member = inventory.queues.counted(kind.members().get(0));
    return member != null && !member.placed() && inventory.queues.accounting().demandDependsOnNode(member);
  }

  /** Returns the surcharge on each node that the kind may use, or nothing if its demand is the same everywhere. */
  private static Map<String, BigDecimal> count(JobNeeds.Kind kind, Inventory inventory, StepBudget steps) {
    if (!mayApplyTo(kind, inventory)) {
      return Map.of();
    }
    QueueAccounting accounting = inventory.queues.accounting();
    QueuePod member = requireNonNull(inventory.queues.counted(kind.members().get(0)));
    BigDecimal least = accounting.demand(member, "").get(QueueResource.GPU);
    Map<String, BigDecimal> byNode = new HashMap<>();
    for (NodeInfo node : inventory.snapshot.nodes()) {
      if (kind.mayUse().test(node)) {
        byNode.put(node.name(), accounting.demand(member, node.name()).get(QueueResource.GPU).subtract(least).stripTrailingZeros());
      }
    }
    steps.spend(byNode.size());
    return Collections.unmodifiableMap(byNode);
  }

  /** Returns the surcharges that occur, in descending order, without the highest. */
  List<BigDecimal> allButHighest() {
    return byKindAndNode.values().stream().flatMap(byNode -> byNode.values().stream()).distinct().sorted(Comparator.reverseOrder()).skip(1)
        .toList();
  }

  /** Returns the number of members that may use nodes up to this surcharge, and also dearer ones. */
  int confinableTo(BigDecimal most) {
    return kinds.stream().filter(kind -> isConfinable(kind, most)).mapToInt(kind -> kind.members().size()).sum();
  }

  private boolean isConfinable(JobNeeds.Kind kind, BigDecimal most) {
    return byNodeOf(kind).values().stream().map(surcharge -> surcharge.compareTo(most) <= 0).distinct().count() == 2;
  }

  /** Returns kinds in which so many of those members may not use the dearer nodes. */
  List<JobNeeds.Kind> confine(int members, BigDecimal most) {
    List<JobNeeds.Kind> split = new ArrayList<>();
    int left = members;
    for (JobNeeds.Kind kind : kinds) {
      int all = kind.members().size();
      int confined = isConfinable(kind, most) ? Math.min(left, all) : 0;
      left -= confined;
      split.add(kind.part(0, confined).onlyOn(nodesUpTo(most, kind)));
      split.add(kind.part(confined, all));
    }
    split.removeIf(kind -> kind.members().isEmpty());
    return split;
  }

  private List<JobNeeds.Kind> confineAll(BigDecimal most) {
    return kinds.stream().map(kind -> byNodeOf(kind).isEmpty() ? kind : kind.onlyOn(nodesUpTo(most, kind))).toList();
  }

  private Predicate<String> nodesUpTo(BigDecimal most, JobNeeds.Kind kind) {
    Map<String, BigDecimal> byNode = byNodeOf(kind);
    return node -> byNode.getOrDefault(node, BigDecimal.ZERO).compareTo(most) <= 0;
  }

  private Map<String, BigDecimal> byNodeOf(JobNeeds.Kind kind) {
    return requireNonNull(byKindAndNode.get(kind));
  }
}
