package io.berth.queues.internal.reasons;

import io.berth.framework.model.NodeInfo;
import io.berth.queues.internal.emptycluster.PodNeeds;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import java.math.BigDecimal;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The room for the equal pods of one job, by arithmetic on GPUs, CPU and memory. A <em>slot</em> is room for one such pod. For example, two
 * nodes with seven free GPUs each have two slots for pods of four GPUs, and none for a pod of eight.
 *
 * @param nodes those that suit the job and have some of its scarcest resource free
 */
record FreeRoom(Job job, List<Node> nodes) {
  private static final QueueResource[] RESOURCES = QueueResource.values();
  /** Keeps a quotient such as 0.3 / 0.1 from being rounded down to 2. */
  private static final double TOLERANCE = 1e-9;

  /**
   * The pods to find room for.
   *
   * @param each the demand of one pod
   * @param topology the labels in which their nodes must be equal
   * @param domain the values of these labels, if running members have decided them
   */
  record Job(PodNeeds needs, QueueAmounts each, int pods, List<String> topology, List<String> domain) {
    boolean isInDomain(NodeInfo node) {
      return domain.isEmpty() || domain.equals(topology.stream().map(node.labels()::get).toList());
    }

    QueueResource scarce() {
      return Figures.scarcest(each);
    }

    BigDecimal total() {
      return each.get(scarce()).multiply(BigDecimal.valueOf(pods));
    }
  }

  record Node(NodeInfo info, QueueAmounts offered, QueueAmounts free) {}

  /** Returns for how many of the job's pods these amounts are enough. */
  int slots(QueueAmounts room) {
    int slots = job.pods;
    for (QueueResource resource : RESOURCES) {
      slots = Math.min(slots, slots(room, resource));
    }
    return slots;
  }

  int slots(QueueAmounts room, QueueResource resource) {
    double request = job.each.get(resource).doubleValue();
    return request <= 0 ? job.pods : (int) Math.max(0, Math.min(job.pods, room.get(resource).doubleValue() / request + TOLERANCE));
  }

  /** Returns the highest sum of slots in any domain of the job's topology, or their sum if it has none. */
  int inBestDomain(ToIntFunction<Node> slots) {
    return job.topology.isEmpty() ? nodes.stream().mapToInt(slots).sum() : inEachDomain(job.topology, slots).reduce(0, Math::max);
  }

  /** Returns for how many subgroups of this size there is room, if each must lie in one domain. */
  int subgroups(List<String> topology, int size) {
    return inEachDomain(topology, node -> slots(node.free)).mapToInt(slots -> slots / size).sum();
  }

  private Stream<Integer> inEachDomain(List<String> topology, ToIntFunction<Node> slots) {
    return nodes.stream().filter(node -> node.info.labels().keySet().containsAll(topology))
        .collect(Collectors.groupingBy(node -> topology.stream().map(node.info.labels()::get).toList(), Collectors.summingInt(slots)))
        .values().stream();
  }

  /** Returns the free amount of the job's scarcest resource. */
  BigDecimal free() {
    QueueResource scarce = job.scarce();
    return nodes.stream().map(node -> node.free.get(scarce)).reduce(BigDecimal.ZERO, BigDecimal::add);
  }

  BigDecimal mostFreeOnOneNode(QueueResource resource) {
    return nodes.stream().map(node -> node.free.get(resource)).reduce(BigDecimal.ZERO, BigDecimal::max);
  }
}
