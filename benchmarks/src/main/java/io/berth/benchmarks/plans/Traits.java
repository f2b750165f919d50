package io.berth.benchmarks.plans;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * What makes the workloads of a cluster harder to move than their size does.
 *
 * @param byWorkload the trait of each workload that has one, by its name
 * @param minimums the minimum of each gang
 * @param idleDisk the number of a node with a local volume whose claim no pod uses, or {@link Cluster#NONE}
 * @param attachLimit the disks that a node can attach
 */
record Traits(Map<String, Trait> byWorkload, Map<String, Integer> minimums, int idleDisk, int attachLimit) {
  static final Traits NONE = new Traits(Map.of(), Map.of(), Cluster.NONE, 0);

  enum Trait { ZONAL_DISKS, LOCAL_DISKS, GANG, UNKNOWN_CONTROLLER, RAY_HEAD }

  /** Gives a trait to about one workload in five. A gang runs whole, or waits whole. */
  static Traits draw(Cluster cluster, Random random) {
    Map<String, Trait> traits = new TreeMap<>();
    Map<String, Integer> minimums = new TreeMap<>();
    for (int index = 0; index < cluster.workloads().size(); index++) {
      Cluster.Workload workload = cluster.workloads().get(index);
      int size = workload.pods().size();
      long running = workload.pods().stream().filter(pod -> pod.node() != Cluster.NONE).count();
      Trait trait = switch (workload.bare() ? -1 : random.nextInt(50)) {
        case 0, 1, 2, 3 -> Trait.ZONAL_DISKS;
        case 4 -> running == size ? Trait.LOCAL_DISKS : null;
        case 5, 6, 7, 8, 9, 10 -> size > 1 && (running == 0 || running == size) ? Trait.GANG : null;
        case 11, 12 -> Trait.UNKNOWN_CONTROLLER;
        case 13 -> Trait.RAY_HEAD;
        default -> null;
      };
      if (trait != null) {
        traits.put("w" + index, trait);
      }
      if (trait == Trait.GANG) {
        minimums.put("w" + index, Math.max(2, size - random.nextInt(4)));
      }
    }
    return new Traits(traits, minimums, random.nextInt(3) == 0 ? random.nextInt(cluster.nodes().size()) : Cluster.NONE,
        2 + random.nextInt(4));
  }

  boolean has(String workload, Trait trait) {
    return byWorkload.get(workload) == trait;
  }

  /** Returns the harm that a plan would do by these evictions, counted by workload, and by removing these nodes. */
  List<String> harm(Cluster cluster, Map<String, Long> evictions, List<String> removed) {
    List<String> harm = new ArrayList<>();
    Set<Integer> withData = new HashSet<>(Set.of(idleDisk));
    for (int index = 0; index < cluster.workloads().size(); index++) {
      Cluster.Workload workload = cluster.workloads().get(index);
      String name = "w" + index;
      long evicted = evictions.getOrDefault(name, 0L);
      if (has(name, Trait.LOCAL_DISKS)) {
        workload.pods().forEach(pod -> withData.add(pod.node()));
      }
      boolean stays = has(name, Trait.LOCAL_DISKS) || has(name, Trait.RAY_HEAD)
          || (has(name, Trait.UNKNOWN_CONTROLLER) && workload.budget() == Cluster.NONE);
      if (evicted > (stays ? 0 : workload.pods().size() - minimums.getOrDefault(name, 0))) {
        harm.add(evicted + " pods of " + name + " (" + byWorkload.get(name) + ") are evicted");
      }
    }
    withData.stream().map(node -> "n" + node).filter(removed::contains)
        .forEach(node -> harm.add("node " + node + " is removed with its data"));
    return harm;
  }
}
