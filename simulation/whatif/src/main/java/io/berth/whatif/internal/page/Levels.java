package io.berth.whatif.internal.page;

import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.whatif.internal.timeline.AmountText;
import io.berth.whatif.internal.timeline.History;
import io.berth.whatif.internal.timeline.Moment;
import io.berth.whatif.internal.timeline.NodeState;
import io.berth.whatif.internal.timeline.PoolUse;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The use of each resource over time, on each node and in the whole cluster, in the words of the text report. The caller plays the history
 * row by row, and each figure that changes is noted. The devices of a driver count as one more resource. Not thread-safe.
 */
final class Levels {
  private static final int CLUSTER = -1;
  private static final int PARTS = 10_000;

  private final History history;
  private final List<ResourceName> resources;
  private final List<String> drivers;
  private final Map<Integer, Resources> fromClaims;
  private final Map<String, Integer> nodeIndexes;
  private final Map<Integer, Account> accounts = new HashMap<>();
  private final Map<Integer, Integer> podNodes = new HashMap<>();
  private final Map<Integer, Resources> resized = new HashMap<>();
  private final Map<Amounts, Integer> known = new HashMap<>();
  private final Numbered<Level> levels = new Numbered<>();
  private final List<Integer> changes = new ArrayList<>();

  /**
   * The figures of one resource. The cluster's have no amounts, since the page shows none.
   *
   * @param parts the used share in ten-thousandths, for bars and curves
   */
  record Level(String used, String total, String percent, int parts) {}

  private record Amounts(ResourceName name, BigInteger used, BigInteger total) {}

  /** The amounts that a node, or the cluster, has and gives. */
  private final class Account {
    final BigInteger[] used = zeros();
    final BigInteger[] total = zeros();
    final PoolUse.Count[] devices = new PoolUse.Count[drivers.size()];
    final int[] shown = new int[resources.size() + drivers.size()];
    boolean isThere;

    Account() {
      Arrays.fill(devices, PoolUse.Count.NONE);
      Arrays.fill(shown, -1);
    }
  }

  /**
   * Starts before the first moment.
   *
   * @param fromClaims by pod, the requests that a claim meets in place of the node
   */
  Levels(History history, List<ResourceName> resources, List<String> drivers, Map<String, Integer> nodeIndexes,
      Map<Integer, Resources> fromClaims) {
    this.history = history;
    this.resources = resources;
    this.drivers = drivers;
    this.nodeIndexes = nodeIndexes;
    this.fromClaims = fromClaims;
  }

  void play(int row, Moment moment) {
    switch (moment.what()) {
      case NODE_JOINED, NODE_CHANGED -> setNode(row, moment.subject(), history.states().get(moment.number()), true);
      case NODE_LEFT -> setNode(row, moment.subject(), new NodeState(Resources.EMPTY, 0, false, List.of(), Map.of()), false);
      case POD_RUNNING, BOUND -> {
        if (moment.node() >= 0) {
          podNodes.put(moment.subject(), moment.node());
          count(moment.subject(), moment.node(), 1);
          show(row, moment.node());
        }
      }
      case ENDED, POD_GONE -> {
        Integer node = podNodes.remove(moment.subject());
        if (node != null) {
          count(moment.subject(), node, -1);
          show(row, node);
        }
      }
      default -> {
      }
    }
  }

  void resize(int row, int pod, Resources requests) {
    Integer node = podNodes.get(pod);
    if (node == null) {
      resized.put(pod, requests);
      return;
    }
    count(pod, node, -1);
    resized.put(pod, requests);
    count(pod, node, 1);
    show(row, node);
  }

  /** Counts a change of the pool's devices. Those of a node that is not in the history count only for the cluster. */
  void play(int row, PoolUse use) {
    int driver = drivers.indexOf(history.devices().pools().get(use.pool()).driver());
    use.byNode().forEach((name, change) -> {
      Integer node = nodeIndexes.get(name);
      for (int index : node == null ? List.of(CLUSTER) : List.of(node, CLUSTER)) {
        account(index).devices[driver] = account(index).devices[driver].plus(change);
      }
      if (node != null) {
        showOnly(row, node);
      }
    });
    showOnly(row, CLUSTER);
  }

  List<Level> levels() {
    return levels.values();
  }

  /** Returns four numbers for each change: the row, the node or -1 for the cluster, the resource, and its level or -1 for none. */
  List<Integer> changes() {
    return changes;
  }

  /** As in the report, the pods of a node that has left no longer count for the cluster. */
  private void setNode(int row, int node, NodeState state, boolean isThere) {
    Account account = account(node);
    Account cluster = account(CLUSTER);
    BigInteger presence = BigInteger.valueOf(Boolean.compare(isThere, account.isThere));
    for (int r = 0; r < resources.size(); r++) {
      ResourceName name = resources.get(r);
      BigInteger total = name.equals(ResourceName.PODS) ? BigInteger.valueOf(state.allowedPods()) : state.allocatable().getExact(name);
      cluster.total[r] = cluster.total[r].add(total).subtract(account.total[r]);
      cluster.used[r] = cluster.used[r].add(account.used[r].multiply(presence));
      account.total[r] = total;
    }
    account.isThere = isThere;
    show(row, node);
  }

  private void count(int pod, int node, int sign) {
    Resources requests = resized.getOrDefault(pod, history.pods().get(pod).requests()).minus(fromClaims.getOrDefault(pod, Resources.EMPTY));
    Account account = account(node);
    Account cluster = account(CLUSTER);
    for (int r = 0; r < resources.size(); r++) {
      BigInteger amount = resources.get(r).equals(ResourceName.PODS) ? BigInteger.ONE : requests.getExact(resources.get(r));
      BigInteger change = sign < 0 ? amount.negate() : amount;
      account.used[r] = account.used[r].add(change);
      if (account.isThere) {
        cluster.used[r] = cluster.used[r].add(change);
      }
    }
  }

  private void show(int row, int node) {
    showOnly(row, node);
    showOnly(row, CLUSTER);
  }

  private void showOnly(int row, int node) {
    Account account = account(node);
    for (int r = 0; r < account.shown.length; r++) {
      int level = r < resources.size()
          ? levelOf(new Amounts(resources.get(r), account.used[r], account.total[r]), node == CLUSTER)
          : levelOf(account.devices[r - resources.size()], node == CLUSTER);
      if (level != account.shown[r]) {
        account.shown[r] = level;
        changes.addAll(List.of(row, node, r, level));
      }
    }
  }

  private int levelOf(Amounts amounts, boolean ofCluster) {
    if (amounts.used.signum() == 0 && amounts.total.signum() == 0) {
      return -1;
    }
    double used = amounts.used.doubleValue();
    double total = amounts.total.doubleValue();
    return ofCluster ? levelOf("", "", used, total) : known.computeIfAbsent(amounts,
        _ -> levelOf(AmountText.forPeople(amounts.name, amounts.used), AmountText.forPeople(amounts.name, amounts.total), used,
            total));
  }

  private int levelOf(PoolUse.Count count, boolean ofCluster) {
    if (count.total() == 0) {
      return -1;
    }
    BigDecimal used = count.used();
    return ofCluster
        ? levelOf("", "", used.doubleValue(), count.total())
        : levelOf(AmountText.ofDevices(used), String.valueOf(count.total()), used.doubleValue(), count.total());
  }

  private int levelOf(String usedText, String totalText, double used, double total) {
    int parts = total == 0 ? 0 : (int) Math.ceil(PARTS * Math.min(1, used / total));
    return levels.of(new Level(usedText, totalText, AmountText.percent(used, total), parts));
  }

  private Account account(int node) {
    return accounts.computeIfAbsent(node, _ -> new Account());
  }

  private BigInteger[] zeros() {
    var zeros = new BigInteger[resources.size()];
    Arrays.fill(zeros, BigInteger.ZERO);
    return zeros;
  }
}
