package io.berth.resize.queues;

import io.berth.objects.internal.devices.SelectorEvaluator;
import io.berth.objects.internal.gpus.GpuPart;
import io.berth.objects.internal.gpus.GpuPool;
import io.berth.objects.internal.gpus.GpuSupply;
import io.berth.resize.queues.GpuClaim.Ask;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSliceSpec;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The GPUs that one device of a request costs before it is allocated: on each node, the most that a matching device there would cost.
 *
 * <p>For example, a request for 20Gi costs 0.25 on a node with shareable GPUs of 80Gi, and 0.5 on one with GPUs of 40Gi. While no node is
 * chosen, it costs 0.25. If a class selects no device yet, as in a cluster that scales from zero, its name decides between 1 and 0.
 *
 * <p>Selectors are evaluated when an ask, a class or a pool changes, once for each pool of GPUs and list of selectors. Other pools are
 * matched once for each class. Reading changes nothing.
 */
final class GpuEstimates {
  /** Asks that no claim has any more are kept up to this number, since the next pod of a workload has the same. */
  private static final int MOST_IDLE_ASKS = 256;
  /** The count of a shareable device, which one request may get several times. */
  private static final long ANY_NUMBER = Integer.MAX_VALUE;

  private final GpuSupply supply;
  private final Map<String, List<String>> selectorsByClass = new HashMap<>();
  private final Map<Ask, Estimate> estimates = new HashMap<>();
  private final Set<Ask> idle = new HashSet<>();
  /** The number of devices of each size that a list of selectors matches in a pool. */
  private final Map<GpuPool, Map<List<String>, Map<GpuPart, Long>>> matches = new HashMap<>();
  /** The devices that each class matches in the pools without GPUs, by the pool's key. A class of GPUs mostly has none. */
  private final Map<String, Map<String, List<Device>>> otherDevices = new HashMap<>();
  private @Nullable SelectorEvaluator evaluator;

  private static final class Estimate {
    /** The selectors of the class and of the ask, or {@code null} if they cannot be evaluated. */
    @Nullable List<String> selectors;
    final Map<String, BigDecimal> byNode = new HashMap<>();
    final TreeMap<BigDecimal, Integer> nodesByCost = new TreeMap<>();
    /** The least that a matching device holds on each node, and the number of nodes with each such amount. */
    final Map<String, BigDecimal> smallestByNode = new HashMap<>();
    final TreeMap<BigDecimal, Integer> nodesBySmallest = new TreeMap<>();
    /** For an ask for all devices, what those of each node hold together, and the number of nodes with each such amount. */
    final Map<String, BigDecimal> heldByAllByNode = new HashMap<>();
    final TreeMap<BigDecimal, Integer> nodesByHeldByAll = new TreeMap<>();
    /** The number of matching devices on each node, and the number of nodes with each such count. */
    final Map<String, Long> devicesByNode = new HashMap<>();
    final TreeMap<Long, Integer> nodesByDevices = new TreeMap<>();

    /** The keys of the pools with a matching device that is no GPU. */
    final TreeSet<String> otherPools = new TreeSet<>();

    /** The cost while no GPU matches. */
    BigDecimal guess = BigDecimal.ZERO;
    int users;

    BigDecimal least() {
      return nodesByCost.isEmpty() ? guess : nodesByCost.firstKey();
    }

    boolean varies() {
      return nodesByCost.size() > 1;
    }

    /** For the empty name, returns a number that no node exceeds. */
    long devicesFor(String node) {
      long local = node.isEmpty() && !nodesByDevices.isEmpty() ? nodesByDevices.lastKey() : devicesByNode.getOrDefault(node, 0L);
      return local + devicesByNode.getOrDefault(GpuPool.NO_NODE, 0L);
    }

    List<Object> summary() {
      return List.of(least().stripTrailingZeros(), varies(), devicesFor(""), otherPools.isEmpty());
    }
  }

  GpuEstimates(GpuSupply supply) {
    this.supply = supply;
  }

  void setEvaluator(SelectorEvaluator value) {
    evaluator = value;
    matches.clear();
    otherDevices.clear();
    estimates.keySet().forEach(this::estimate);
  }

  /** Records the selectors of a class, or its deletion. */
  void setClass(String name, @Nullable List<String> selectors) {
    List<String> old = selectors == null ? selectorsByClass.remove(name) : selectorsByClass.put(name, selectors);
    if (!Objects.equals(old, selectors)) {
      otherDevices.values().forEach(byClass -> byClass.remove(name));
      estimates.keySet().stream().filter(ask -> ask.deviceClass().equals(name)).forEach(this::estimate);
    }
  }

  /** Adds a user of an ask. Only asks with a user can be read. */
  void retain(Ask ask) {
    Estimate estimate = estimates.get(ask);
    if (estimate == null) {
      estimate = new Estimate();
      estimates.put(ask, estimate);
      estimate(ask);
    }
    estimate.users++;
    idle.remove(ask);
  }

  void release(Ask ask) {
    if (--of(ask).users == 0 && idle.add(ask) && idle.size() > MOST_IDLE_ASKS) {
      estimates.keySet().removeAll(idle);
      idle.clear();
      Set<List<String>> used = estimates.values().stream().flatMap(each -> Stream.ofNullable(each.selectors)).collect(Collectors.toSet());
      matches.values().forEach(bySelectors -> bySelectors.keySet().retainAll(used));
    }
  }

  /** Returns the cost on a node. For the empty name, and for a node without a matching device, returns the least of all nodes. */
  BigDecimal cost(Ask ask, String node) {
    Estimate estimate = of(ask);
    BigDecimal local = node.isEmpty() ? null : estimate.byNode.get(node);
    BigDecimal remote = node.isEmpty() ? null : estimate.byNode.get(GpuPool.NO_NODE);
    if (local != null && remote != null) {
      return ask.all() ? local.add(remote) : local.max(remote);
    }
    return local != null ? local : Objects.requireNonNullElse(remote, estimate.least());
  }

  /** Returns a cost that no node exceeds. */
  BigDecimal highestCost(Ask ask) {
    Estimate estimate = of(ask);
    BigDecimal highest = estimate.nodesByCost.isEmpty() ? estimate.guess : estimate.nodesByCost.lastKey();
    return ask.all() ? highest.add(estimate.byNode.getOrDefault(GpuPool.NO_NODE, BigDecimal.ZERO)) : highest;
  }

  /** Returns the least that any one matching device {@linkplain GpuPart#held holds}. It is 0 if the ask may get a device that is no GPU. */
  BigDecimal smallestDevice(Ask ask) {
    Estimate estimate = of(ask);
    return estimate.nodesBySmallest.isEmpty() || !estimate.otherPools.isEmpty() ? BigDecimal.ZERO : estimate.nodesBySmallest.firstKey();
  }

  /** Returns the least that an ask for all matching devices holds on any node. */
  BigDecimal leastHeldByAll(Ask ask) {
    return of(ask).nodesByHeldByAll.isEmpty() ? BigDecimal.ZERO : of(ask).nodesByHeldByAll.firstKey();
  }

  boolean dependsOnNode(Ask ask) {
    return of(ask).varies() || (ask.all() && selectsGpus(ask));
  }

  /** Returns whether the ask selects GPUs on a node, and at least this many devices. The empty name stands for any node. */
  boolean selectsEnoughOn(Ask ask, long count, String node) {
    return of(ask).devicesFor(node) >= (of(ask).otherPools.isEmpty() ? count : 1);
  }

  boolean selectsGpus(Ask ask) {
    return !of(ask).byNode.isEmpty();
  }

  boolean selectsAnyDevice(Ask ask) {
    return selectsGpus(ask) || !of(ask).otherPools.isEmpty();
  }

  /** Returns a driver whose devices match the ask and do not count, or {@code null} if there is none or a GPU matches too. */
  @Nullable String uncountedDriverOf(Ask ask) {
    TreeSet<String> pools = of(ask).otherPools;
    return pools.isEmpty() || selectsGpus(ask) ? null : driverOfOtherPool(pools.first());
  }

  private @Nullable String driverOfOtherPool(String key) {
    return supply.slicesOfOtherPool(key).stream().map(ResourceSliceSpec::getDriver).findAny().orElse(null);
  }

  /** Returns whether the ask is for GPUs, and no device matches it. */
  boolean lacksGpus(Ask ask) {
    return of(ask).guess.signum() > 0;
  }

  /** Follows a change of slices, and returns whether the demand of a waiting pod may have changed. */
  boolean slicesChanged(Collection<GpuSupply.PoolChange> changes) {
    changes.forEach(change -> matches.remove(change.before()));
    changes.forEach(change -> otherDevices.remove(change.key()));
    boolean changed = false;
    for (Map.Entry<Ask, Estimate> each : estimates.entrySet()) {
      Estimate estimate = each.getValue();
      List<Object> before = estimate.summary();
      changes.forEach(change -> change.nodes().forEach(node -> estimateOn(node, each.getKey(), estimate)));
      changes.forEach(change -> matchOtherPool(change.key(), each.getKey(), estimate));
      guess(each.getKey(), estimate);
      changed |= estimate.users > 0 && !before.equals(estimate.summary());
    }
    return changed;
  }

  private Estimate of(Ask ask) {
    return Objects.requireNonNull(estimates.get(ask));
  }

  private void estimate(Ask ask) {
    Estimate estimate = of(ask);
    List<String> ofClass = evaluator == null ? null : selectorsByClass.get(ask.deviceClass());
    estimate.selectors = ofClass == null ? null : Stream.concat(ofClass.stream(), ask.selectors().stream()).toList();
    supply.nodesWithDevices().forEach(node -> estimateOn(node, ask, estimate));
    supply.otherPools().forEach(key -> matchOtherPool(key, ask, estimate));
    guess(ask, estimate);
  }

  private void guess(Ask ask, Estimate estimate) {
    boolean gpus = estimate.byNode.isEmpty() && supply.names().suggestsGpus(ask.deviceClass()) && estimate.otherPools.isEmpty();
    estimate.guess = gpus ? BigDecimal.ONE : BigDecimal.ZERO;
  }

  private void matchOtherPool(String key, Ask ask, Estimate estimate) {
    String driver = driverOfOtherPool(key);
    boolean hasMatch = driver != null && estimate.selectors != null
        && devicesOfClass(ask.deviceClass(), key, driver).stream().anyMatch(device -> selects(ask.selectors(), driver, device));
    if (hasMatch) {
      estimate.otherPools.add(key);
    } else {
      estimate.otherPools.remove(key);
    }
  }

  /** The asks of a class share this pass over the pool, so a new ask evaluates nothing for the NICs of a cluster. */
  private List<Device> devicesOfClass(String deviceClass, String otherPool, String driver) {
    List<String> selectors = Objects.requireNonNull(selectorsByClass.get(deviceClass));
    return otherDevices.computeIfAbsent(otherPool, _ -> new HashMap<>(2)).computeIfAbsent(deviceClass,
        _ -> supply.slicesOfOtherPool(otherPool).stream().flatMap(slice -> Stream.ofNullable(slice.getDevices())).flatMap(List::stream)
            .filter(device -> selects(selectors, driver, device)).toList());
  }

  private void estimateOn(String node, Ask ask, Estimate estimate) {
    BigDecimal cost = null;
    BigDecimal smallest = null;
    BigDecimal heldByAll = BigDecimal.ZERO;
    long count = 0;
    for (GpuPool pool : supply.poolsOn(node)) {
      for (Map.Entry<GpuPart, Long> devices : matching(pool, ask, estimate.selectors).entrySet()) {
        GpuPart part = devices.getKey();
        Map<String, BigInteger> consumed = part.node().equals(node) ? part.consumedBy(ask.capacity()) : null;
        if (consumed != null) {
          BigDecimal one = part.charge(consumed);
          BigDecimal held = part.held(consumed).roundedDown();
          BigDecimal others = Objects.requireNonNullElse(cost, BigDecimal.ZERO);
          cost = ask.all() ? others.add(one.multiply(BigDecimal.valueOf(devices.getValue()))) : others.max(one);
          smallest = smallest == null ? held : smallest.min(held);
          heldByAll = heldByAll.add(held.multiply(BigDecimal.valueOf(devices.getValue())));
          count += part.shareable() ? ANY_NUMBER : devices.getValue();
        }
      }
    }
    BigDecimal old = cost == null ? estimate.byNode.remove(node) : estimate.byNode.put(node, cost);
    GpuCatalog.recount(estimate.nodesByCost, old, cost);
    BigDecimal oldSmallest = smallest == null ? estimate.smallestByNode.remove(node) : estimate.smallestByNode.put(node, smallest);
    GpuCatalog.recount(estimate.nodesBySmallest, oldSmallest, smallest);
    BigDecimal all = cost == null || !ask.all() ? null : heldByAll;
    BigDecimal oldAll = all == null ? estimate.heldByAllByNode.remove(node) : estimate.heldByAllByNode.put(node, all);
    GpuCatalog.recount(estimate.nodesByHeldByAll, oldAll, all);
    Long counted = count == 0 ? null : Math.min(count, ANY_NUMBER);
    Long oldCount = counted == null ? estimate.devicesByNode.remove(node) : estimate.devicesByNode.put(node, counted);
    GpuCatalog.recount(estimate.nodesByDevices, oldCount, counted);
  }

  /** Without its selectors, a class whose name suggests GPUs may select any of them. */
  private Map<GpuPart, Long> matching(GpuPool pool, Ask ask, @Nullable List<String> selectors) {
    if (selectors == null && !supply.names().suggestsGpus(ask.deviceClass())) {
      return Map.of();
    }
    return matches.computeIfAbsent(pool, _ -> new HashMap<>(2)).computeIfAbsent(Objects.requireNonNullElse(selectors, List.of()),
        all -> pool.devices().stream().filter(device -> selects(all, pool.driver(), device))
            .collect(Collectors.groupingBy(device -> Objects.requireNonNull(pool.part(device.getName())), Collectors.counting())));
  }

  private boolean selects(List<String> selectors, String driver, Device device) {
    return selectors.stream().allMatch(selector -> evaluator != null && evaluator.matches(selector, driver, device));
  }
}
