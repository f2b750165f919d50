package io.berth.scheduler.internal.cycle;

import io.berth.framework.model.NodeInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.scheduler.internal.cache.ClusterSnapshot;
import java.math.BigInteger;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * Rules out placements by the free resources of nodes alone. It makes two tests: the sums must fit, and for each size of member, the nodes
 * must have a slot for every needed member of at least that size. For example, two nodes with three free GPUs each pass the first test for
 * three members of two GPUs, but have only two slots.
 */
record RoomBound(ClusterSnapshot snapshot) {
  /**
   * A number of members that are needed out of some candidates.
   *
   * @param requests the number of candidates with each request
   * @param nodes the places in the snapshot of the nodes that may take one
   */
  record Demand(int count, Map<Resources, Integer> requests, BitSet nodes) {
    /** Returns the number of members with at least this request that any choice of candidates has. */
    int neededOfAtLeast(Resources size) {
      int smaller = requests.entrySet().stream().filter(entry -> !size.fits(entry.getKey(), Resources.EMPTY))
          .mapToInt(Map.Entry::getValue).sum();
      return Math.max(0, count - smaller);
    }

    /** Returns the smallest sum of a resource that any choice of candidates has. */
    BigInteger leastSum(ResourceName name) {
      BigInteger sum = BigInteger.ZERO;
      int left = count;
      for (Resources request : requests.keySet().stream().sorted(Comparator.comparingLong(each -> each.get(name))).toList()) {
        int taken = Math.min(left, requests.getOrDefault(request, 0));
        sum = sum.add(request.getExact(name).multiply(BigInteger.valueOf(taken)));
        left -= taken;
      }
      return sum;
    }
  }

  /** Returns false only if the demands cannot be met together. */
  boolean allows(List<Demand> all) {
    List<Demand> demands = all.stream().filter(demand -> demand.count > 0).toList();
    List<Resources> sizes = demands.stream().flatMap(demand -> demand.requests.keySet().stream()).distinct().toList();
    return demands.stream().allMatch(demand -> hasSlots(Resources.EMPTY, List.of(demand)))
        && sizes.stream().allMatch(size -> hasSlots(size, demands))
        && sizes.stream().flatMap(size -> size.names().stream()).distinct().allMatch(name -> hasSum(name, demands));
  }

  private boolean hasSlots(Resources size, List<Demand> demands) {
    List<Demand> concerned = demands.stream().filter(demand -> demand.neededOfAtLeast(size) > 0).toList();
    long lacking = concerned.stream().mapToLong(demand -> demand.neededOfAtLeast(size)).sum();
    for (Iterator<NodeInfo> nodes = nodesOf(concerned); lacking > 0 && nodes.hasNext();) {
      NodeInfo node = nodes.next();
      lacking -= size.names().stream().filter(name -> size.get(name) > 0).mapToLong(name -> free(node, name) / size.get(name))
          .reduce(lacking, Math::min);
    }
    return lacking <= 0;
  }

  private boolean hasSum(ResourceName name, List<Demand> demands) {
    List<Demand> concerned = demands.stream().filter(demand -> demand.leastSum(name).signum() > 0).toList();
    BigInteger lacking = concerned.stream().map(demand -> demand.leastSum(name)).reduce(BigInteger.ZERO, BigInteger::add);
    for (Iterator<NodeInfo> nodes = nodesOf(concerned); lacking.signum() > 0 && nodes.hasNext();) {
      lacking = lacking.subtract(BigInteger.valueOf(free(nodes.next(), name)));
    }
    return lacking.signum() <= 0;
  }

  private Iterator<NodeInfo> nodesOf(List<Demand> demands) {
    var nodes = new BitSet();
    demands.forEach(demand -> nodes.or(demand.nodes));
    return nodes.stream().mapToObj(snapshot.nodes()::get).iterator();
  }

  /** A node that passes Filter without having the resource gets it elsewhere, such as from devices, so its amount is unknown. */
  private static long free(NodeInfo node, ResourceName name) {
    return node.allocatable(name) == 0 ? Long.MAX_VALUE : Math.max(0, node.allocatable(name) - node.requested(name));
  }
}
