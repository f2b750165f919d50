package io.berth.whatif.internal.engine;

import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.PodPhases;
import io.berth.simulator.InMemoryCluster;
import io.berth.whatif.internal.workload.Owner;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.Workloads;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The number of pods with a node that each workload has. Two simulations of one input are compared by it, since their pods differ.
 *
 * @param waiting the workloads that have a pending pod
 * @param preemptions the number of pods that have been preempted
 */
public record PlacedReplicas(Map<String, Integer> byWorkload, Set<String> waiting, int preemptions) {

  public static final PlacedReplicas NONE = new PlacedReplicas(Map.of(), Set.of(), 0);

  /**
   * Counts the pods that run or have succeeded, except node agents. A pending pod counts against its workload's replicas, so a rollout
   * that is stuck with three old pods and a pending new one has two.
   */
  public static PlacedReplicas in(Simulation simulation) {
    InMemoryCluster cluster = simulation.world().cluster();
    Map<String, List<Pod>> podsByWorkload = cluster.list(ResourceKind.PODS).stream()
        .filter(pod -> !Workloads.isNodeAgent(pod) && (PodStates.isActive(pod) || PodPhases.of(pod).equals("Succeeded")))
        .collect(Collectors.groupingBy(pod -> workloadOf(pod, cluster)));
    Map<String, Integer> counts = new TreeMap<>();
    Set<String> waiting = new TreeSet<>();
    podsByWorkload.forEach((workload, pods) -> {
      int pending = (int) pods.stream().filter(pod -> !PodStates.isBound(pod)).count();
      HasMetadata root = Workloads.root(pods.get(0), cluster);
      counts.put(workload, Math.min(pods.size(), Workloads.isWorkload(root) ? Workloads.replicas(root) : pods.size()) - pending);
      if (pending > 0) {
        waiting.add(workload);
      }
    });
    return new PlacedReplicas(counts, waiting, simulation.world().preempted().size());
  }

  /** Returns the subject under which the pod is counted. Pods without a controller count together if their names were generated alike. */
  public static String workloadOf(Pod pod, InMemoryCluster cluster) {
    HasMetadata root = Workloads.root(pod, cluster);
    if (Workloads.isWorkload(root)) {
      return Workloads.subject(root);
    }
    String prefix = pod.getMetadata().getGenerateName();
    return Owner.of(pod).map(Owner::toString)
        .orElseGet(() -> prefix == null ? Workloads.subject(pod) : "Pod " + pod.getMetadata().getNamespace() + "/" + prefix + "*");
  }

  /** Returns whether the workload has any pod, with or without a node. */
  public boolean has(String workload) {
    return byWorkload.containsKey(workload);
  }

  /** Returns the workloads that have fewer pods with a node than in the other state, or that are new and have a pending pod. */
  public List<String> worseThan(PlacedReplicas other) {
    Stream<String> shrunk = other.byWorkload.entrySet().stream()
        .filter(there -> byWorkload.getOrDefault(there.getKey(), 0) < there.getValue()).map(Map.Entry::getKey);
    return Stream.concat(shrunk, waiting.stream().filter(workload -> !other.has(workload))).toList();
  }
}
