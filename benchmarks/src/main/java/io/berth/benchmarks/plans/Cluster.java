package io.berth.benchmarks.plans;

import java.util.List;

/**
 * A cluster and the question that is asked about it. All pods have one priority, so no plan may evict a pod without giving it a new node.
 *
 * @param fewestNodes whether the goal is to free nodes; otherwise it is to place the pending pods
 * @param sharedGpus whether GPUs are DRA devices that pods can share; otherwise they are an extended resource
 */
record Cluster(String name, boolean fewestNodes, boolean sharedGpus, List<Node> nodes, List<Workload> workloads) {
  static final int WHOLE_GPU = 1000;
  static final int MAX_PODS = 110;
  /** The value of a workload's zone or budget if it has none, and the node of a pending pod. */
  static final int NONE = -1;

  /** A node, with CPU in thousandths and memory in MiB. */
  record Node(int cpu, int memory, int gpus, int zone) {}

  /** The requests of a pod: {@code share} thousandths of each of {@code gpus} GPUs. */
  record Size(int cpu, int memory, int gpus, int share) {}

  /**
   * Equal pods.
   *
   * @param zone the zone that a node selector asks for
   * @param apart whether a required anti-affinity allows one pod on each node
   * @param budget the {@code maxUnavailable} of a disruption budget
   * @param bare whether the pods have no controller, and so cannot move
   */
  record Workload(Size size, int zone, boolean apart, int budget, boolean bare, List<Pod> pods) {
    boolean allows(Node node) {
      return (zone == NONE || zone == node.zone) && size.cpu <= node.cpu && size.memory <= node.memory && size.gpus <= node.gpus;
    }
  }

  /** A pod, with the indexes of its node and of its GPUs there. */
  record Pod(int node, List<Integer> gpus) {
    static final Pod PENDING = new Pod(NONE, List.of());
  }
}
