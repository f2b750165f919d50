package io.berth.resize.queues;

import io.berth.resize.queues.GpuClaim.Option;
import java.math.BigDecimal;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The GPUs that one request of an unallocated claim costs. The charge and the allocator both follow {@link #allows}, so a request never
 * gets more than it is charged.
 *
 * <p>For example, "one H100, or else four L4" costs 1 on a node of H100s, and 4 on a node of L4s. On a node with both it costs 4, unless a
 * ceiling below 4 rules out the L4s.
 *
 * @param ceiling the cost above which an alternative is ruled out on the nodes that have a cheaper one, or {@code null}
 */
record RequestCosts(List<Option> options, @Nullable BigDecimal ceiling, GpuEstimates estimates) {
  /** Returns the cost of the largest alternative that the request can get on a node. For the empty name, returns the least of all. */
  BigDecimal on(String node) {
    if (node.isEmpty()) {
      return least();
    }
    if (!isAnyOffered()) { // the devices are unknown, so the node may have any of them
      return most();
    }
    return offeredOn(node).filter(option -> allows(option, node)).map(option -> cost(option, node)).reduce(BigDecimal::max)
        .orElseGet(this::least);
  }

  /** Returns the cost of the alternative among these that the request lists, or else its cost on the node; at most the ceiling. */
  BigDecimal costOf(Set<String> alternatives, String node) {
    BigDecimal chosen = options.stream().filter(option -> alternatives.contains(option.name())).map(option -> cost(option, node))
        .findAny().orElseGet(() -> on(node));
    return ceiling == null ? chosen : chosen.min(ceiling);
  }

  boolean allows(Option option, String node) {
    BigDecimal cost = cost(option, node);
    return ceiling == null || cost.compareTo(ceiling) <= 0 || offeredOn(node).noneMatch(other -> cost(other, node).compareTo(cost) < 0);
  }

  BigDecimal least() {
    return forGpus().map(option -> cost(option, "")).reduce(BigDecimal::min).orElse(BigDecimal.ZERO);
  }

  /** Returns by how much the dearest alternative on any node exceeds the cheapest. It is 0 for a request without alternatives. */
  BigDecimal span() {
    return options.size() < 2 ? BigDecimal.ZERO : most().subtract(least());
  }

  private BigDecimal most() {
    return forGpus().map(option -> estimates.highestCost(option.ask()).multiply(BigDecimal.valueOf(option.count())))
        .reduce(BigDecimal.ZERO, BigDecimal::max);
  }

  /**
   * Returns the alternatives for which some node has enough GPUs. Failing that, returns those whose kind of GPUs the cluster has, or else
   * those whose class suggests GPUs.
   */
  private Stream<Option> forGpus() {
    if (offeredOn("").findAny().isPresent()) {
      return offeredOn("");
    }
    boolean isAnyOffered = isAnyOffered();
    return options.stream().filter(option -> isAnyOffered ? estimates.selectsGpus(option.ask()) : estimates.lacksGpus(option.ask()));
  }

  private boolean isAnyOffered() {
    return options.stream().anyMatch(option -> estimates.selectsGpus(option.ask()));
  }

  private Stream<Option> offeredOn(String node) {
    return options.stream().filter(option -> estimates.selectsEnoughOn(option.ask(), option.count(), node));
  }

  private BigDecimal cost(Option option, String node) {
    return estimates.cost(option.ask(), node).multiply(BigDecimal.valueOf(option.count()));
  }
}
