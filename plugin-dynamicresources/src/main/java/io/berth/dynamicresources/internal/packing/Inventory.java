package io.berth.dynamicresources.internal.packing;

import io.berth.dynamicresources.internal.slices.NodePools;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.resource.Resources;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The GPUs of nodes, read once for each version of a node's slices and allocatable resources, and the asks that give them their kinds. */
final class Inventory {
  private final ScarceResources scarce;
  private final boolean sharing;
  private final List<Ask> asks = new ArrayList<>();
  private final Map<Ask, Integer> askNumbers = new HashMap<>();
  private final Map<GpuLayout, GpuKind> unrefined = new HashMap<>();
  private final Map<String, Stock> byNode = new HashMap<>();
  private final Object version = new Object();

  /** The GPUs of one node, and their kinds in the same order. */
  record Stock(Resources allocatable, NodePools pools, List<Gpu> gpus, List<GpuKind> kinds) {}

  Inventory(ScarceResources scarce, boolean sharing) {
    this.scarce = scarce;
    this.sharing = sharing;
  }

  /** Returns the ask's number, and adds the ask if it is new. */
  int numberOf(Ask ask) {
    return askNumbers.computeIfAbsent(ask, _ -> {
      asks.add(ask);
      return asks.size() - 1;
    });
  }

  /** Returns a small object that stands for this numbering of asks in cache keys. */
  Object version() {
    return version;
  }

  int askCount() {
    return asks.size();
  }

  /** Returns the node's GPUs, with kinds that all known asks have refined. */
  @SuppressWarnings("ReferenceEquality") // a node's pools are replaced when they change
  Stock of(NodeInfo node, NodePools pools) {
    Stock stock = byNode.get(node.name());
    if (stock == null || stock.pools != pools || !stock.allocatable.equals(node.allocatable())) {
      stock = read(node, pools);
      byNode.put(node.name(), stock);
    }
    for (int i = 0; i < stock.gpus.size(); i++) {
      for (GpuKind kind = stock.kinds.get(i); kind.asks() < asks.size(); kind = stock.kinds.get(i)) {
        stock.kinds.set(i, kind.refinedBy(stock.gpus.get(i).optionsFor(asks.get(kind.asks()))));
      }
    }
    return stock;
  }

  private Stock read(NodeInfo node, NodePools pools) {
    List<Gpu> gpus = new ArrayList<>();
    node.allocatable().forEach((name, amount) -> {
      if (amount > 0 && scarce.includes(name)) {
        gpus.add(new Gpu.OfResource(name, amount));
      }
    });
    pools.pools().stream().filter(scarce::includes).forEach(pool -> gpus.addAll(DeviceGpu.of(pool, node.name(), sharing)));
    List<GpuKind> kinds = new ArrayList<>();
    gpus.forEach(gpu -> kinds.add(unrefined.computeIfAbsent(gpu.layout(), GpuKind::new)));
    return new Stock(node.allocatable(), pools, gpus, kinds);
  }

  void forget(String node) {
    byNode.remove(node);
  }
}
