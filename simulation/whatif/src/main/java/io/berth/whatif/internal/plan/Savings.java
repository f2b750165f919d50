package io.berth.whatif.internal.plan;

import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.objects.internal.gpus.GpuNames;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.whatif.internal.report.TableReport;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The measure of what the removal of a node saves.
 *
 * @param priceLabel the node label that gives the price, or {@code null} for the capacity
 */
public record Savings(@Nullable String priceLabel) {
  private static final int DECIMALS = 6;
  private static final double UNITS_PER_CLUSTER = 1e9;
  private static final Pattern PRICE = Pattern.compile("\\d{1,8}(\\.\\d{1,20})?");

  /** Returns the saving of each node. A node without a price is reported, and saves nothing. */
  Map<String, Long> of(PlanSnapshot snapshot, List<SnapshotNode> candidates, Problems problems) {
    if (priceLabel == null) {
      return capacities(snapshot);
    }
    Map<String, Long> prices = new HashMap<>();
    for (SnapshotNode node : candidates) {
      String price = node.info().labels().getOrDefault(priceLabel, "");
      if (PRICE.matcher(price).matches()) {
        prices.put(node.name(), new BigDecimal(price).setScale(DECIMALS, RoundingMode.HALF_UP).unscaledValue().longValueExact());
      }
    }
    List<String> unpriced = candidates.stream().map(SnapshotNode::name).filter(name -> !prices.containsKey(name)).toList();
    String option = "--save price=" + priceLabel;
    String advice = "give each node this label with a number such as 0.384";
    if (!unpriced.isEmpty() && prices.isEmpty()) {
      problems.error(Problem.ofFile(option, "no node has a price in this label", advice));
    } else if (!unpriced.isEmpty()) {
      problems.warning("nodes without a price", Problem.ofFile(option, "no saving is counted for " + TableReport.names(unpriced), advice));
    }
    return prices;
  }

  /** Returns the sentence for a sum of savings; {@code null} for capacity, which every report states. */
  @Nullable String describe(long saving) {
    return priceLabel == null ? null : "Price saved: " + BigDecimal.valueOf(saving, DECIMALS).stripTrailingZeros().toPlainString();
  }

  /** A node's capacity is the sum of its shares of the cluster's CPU, memory, devices, and extended resources that pods request. */
  private static Map<String, Long> capacities(PlanSnapshot snapshot) {
    Set<ResourceName> names = new TreeSet<>(Set.of(ResourceName.CPU, ResourceName.MEMORY));
    snapshot.pods().forEach(pod -> names.addAll(pod.requests().names()));
    snapshot.nodes().forEach(node -> node.allocatable().names().stream().filter(GpuNames.USUAL::isResource).forEach(names::add));
    names.removeIf(name -> PlanReport.isSlot(name) || name.equals(ResourceName.EPHEMERAL_STORAGE));
    Resources total = snapshot.nodes().stream().map(SnapshotNode::allocatable).reduce(Resources.EMPTY, Resources::plus);
    double devices = Math.max(1, snapshot.nodes().stream().mapToInt(node -> node.devices().size()).sum());
    Map<String, Long> capacities = new HashMap<>();
    for (SnapshotNode node : snapshot.nodes()) {
      double share = node.devices().size() / devices
          + names.stream().mapToDouble(name -> (double) node.allocatable().get(name) / Math.max(1, total.get(name))).sum();
      capacities.put(node.name(), Math.max(1, Math.round(share * UNITS_PER_CLUSTER)));
    }
    return capacities;
  }
}
