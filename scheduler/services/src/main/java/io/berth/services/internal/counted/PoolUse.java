package io.berth.services.internal.counted;

import io.berth.framework.usage.CountedResource.Holder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The used amount of each pool, in the cluster or in the present trial. A pod and its objects stand for the same units, so each pod counts
 * with the larger of its need and what they hold. That covers both the time before a controller creates them, and the time after the pod.
 */
final class PoolUse {
  private final CountedNeeds needs;
  private final HoldingObjects objects;
  private final BiFunction<String, Map<String, Long>, Map<String, Long>> poolsOnNode;
  private final Map<String, Use> byPod = new HashMap<>();
  private final Map<String, Long> ofPods = new HashMap<>();
  private final Map<String, Long> ofAll = new HashMap<>();

  /** The amounts of one pod by pool, without and with its objects. */
  private record Use(Map<String, Long> ofPod, Map<String, Long> ofAll) {
    static final Use NONE = new Use(Map.of(), Map.of());
  }

  /** Takes the function that assigns the amounts on a node to pools. */
  PoolUse(CountedNeeds needs, HoldingObjects objects, BiFunction<String, Map<String, Long>, Map<String, Long>> poolsOnNode) {
    this.needs = needs;
    this.objects = objects;
    this.poolsOnNode = poolsOnNode;
    objects.addListener(holder -> recount(holder.podUid()));
    needs.addListener(this::recount);
  }

  private void recount(String uid) {
    Map<String, Long> allocated = needs.allocatedTo(uid);
    List<Holder> holders = objects.ofPod(uid);
    Use after = allocated.isEmpty() && holders.isEmpty() ? null : useOf(poolsOf(needs.nodeOf(uid), allocated), holders);
    Use before = after == null ? byPod.remove(uid) : byPod.put(uid, after);
    if (before != null) {
      add(before, -1);
    }
    if (after != null) {
      add(after, 1);
    }
  }

  private Use useOf(Map<String, Long> ofPod, List<Holder> holders) {
    Map<String, Long> all = new HashMap<>();
    holders.forEach(holder -> poolsOf(holder.nodeName(), holder.amounts()).forEach((pool, amount) -> all.merge(pool, amount, Long::sum)));
    ofPod.forEach((pool, amount) -> all.merge(pool, amount, Math::max));
    return new Use(ofPod, Map.copyOf(all));
  }

  private void add(Use use, int sign) {
    add(use.ofPod, sign, ofPods);
    add(use.ofAll, sign, ofAll);
  }

  private static void add(Map<String, Long> amounts, int sign, Map<String, Long> sums) {
    amounts.forEach((pool, amount) -> sums.merge(pool, sign * amount, (sum, more) -> sum + more == 0 ? null : sum + more));
  }

  /** Must be called when a node has come to belong to another pool. */
  void recountAll() {
    List.copyOf(byPod.keySet()).forEach(this::recount);
  }

  /** Returns the pools from which these amounts are taken on a node. */
  Map<String, Long> poolsOf(String node, Map<String, Long> amounts) {
    return amounts.isEmpty() ? amounts : poolsOnNode.apply(node, amounts);
  }

  long total(String pool) {
    return ofAll.getOrDefault(pool, 0L);
  }

  long totalWithoutObjects(String pool) {
    return ofPods.getOrDefault(pool, 0L);
  }

  /** Returns what comes free when the pod with this UID and its objects are gone. */
  Map<String, Long> of(String uid) {
    return byPod.getOrDefault(uid, Use.NONE).ofAll;
  }

  /** Returns a test for the nodes on which a pod or an object has an amount now. */
  Predicate<String> nodesInUse() {
    Set<String> ofPodsOnly = byPod.keySet().stream().map(needs::nodeOf).collect(Collectors.toSet());
    return node -> ofPodsOnly.contains(node) || objects.namesNode(node);
  }
}
