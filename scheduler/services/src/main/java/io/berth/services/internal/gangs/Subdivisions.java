package io.berth.services.internal.gangs;

import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.objects.internal.workloads.RayPods;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The subgroups of one gang that only the labels of its members show. The tree that its source has declared is divided in three ways:
 *
 * <ul>
 *   <li>A <em>replica</em> with several hosts works only whole, so it becomes a subgroup of its leaf.
 *   <li>A RayService starts its next <em>cluster</em> in the gang of the old one. Each cluster gets a copy of the tree, and the gang needs
 *       one of them. A copy needs no more pods than its cluster has, since the declared minimum may still be that of the other cluster.
 *   <li>If a gang without subgroups is divided, Ray's <em>head</em> gets one, so that it is no spare member.
 * </ul>
 *
 * <p>Before that, the tree of an inferred gang gets the minimums that its {@link Waves} have at present.
 *
 * <p>For example, a worker group needs two pods, and has six in three replicas. Its leaf becomes a node that still needs two pods, with
 * three children that need two each. A reclaim of one node then takes one replica, and the next replica starts only if both hosts fit.
 */
final class Subdivisions {
  private final Map<Part, Count> counts = new HashMap<>();
  /** The labels of the leaves that the last division has made. */
  private final Map<Part, String> leaves = new HashMap<>();
  private final Waves waves = new Waves();
  private boolean isOutdated;
  private boolean isByCluster;

  /**
   * The members of a declared leaf that always stay in one leaf. The texts are empty if the pods have no such label.
   *
   * @param size the declared size of the replica, or 0 if it needs all its pods
   * @param stage {@code null} unless the gang is inferred
   */
  record Part(String leaf, String cluster, boolean isHead, String replica, int size, Waves.@Nullable Stage stage) {
    static final Part NONE = new Part("", "", false, "", 0, null);

    static Part of(PodInfo pod, PodGroupInfo leaf, PodGroupSource source, Waves.@Nullable Stage stage) {
      Optional<ReplicaSource.Replica> declared = source instanceof ReplicaSource replicas ? replicas.replicaOf(pod) : Optional.empty();
      ReplicaSource.Replica replica = declared.orElseGet(() -> new ReplicaSource.Replica(RayPods.replicaOf(pod), 0));
      return new Part(leaf.toString(), RayPods.clusterOf(pod), RayPods.isHead(pod), replica.name(), replica.size(), stage);
    }
  }

  private static final class Count {
    int now;
    /** A replica that has lost a host still needs it. */
    int most;
  }

  void tally(Part part, int difference) {
    Count count = counts.computeIfAbsent(part, _ -> new Count());
    count.now += difference;
    boolean mayShapeTree = !part.cluster.isEmpty() || !part.replica.isEmpty() || hasDivided();
    isOutdated |= mayShapeTree && (count.now == 0 || count.now > count.most);
    if (part.stage != null) {
      isOutdated |= waves.tally(part.leaf, part.stage, difference);
    }
    count.most = Math.max(count.most, count.now);
  }

  /** Returns whether {@link #divide} may give another tree now. */
  boolean isOutdated() {
    return isOutdated;
  }

  /** Returns whether the last tree differs from the declared one. */
  boolean hasDivided() {
    return !leaves.isEmpty();
  }

  /** Returns the label of a part's leaf in the last tree. */
  String leafOf(Part part) {
    return leaves.getOrDefault(part, part.leaf);
  }

  /** Returns whether the gang has members of another Ray cluster than this part's. */
  boolean hasOtherCluster(Part part) {
    return !part.cluster.isEmpty() && counts.entrySet().stream().anyMatch(
        each -> each.getValue().now > 0 && !each.getKey().cluster.isEmpty() && !each.getKey().cluster.equals(part.cluster));
  }

  /** Returns the tree for the present members. A group in the format of Kubernetes stays as upstream has it. */
  PodGroupInfo divide(PodGroupInfo ofSource) {
    PodGroupInfo declared = waves.apply(ofSource);
    isOutdated = false;
    leaves.clear();
    counts.values().removeIf(count -> count.now == 0);
    List<Part> parts = List.copyOf(counts.keySet());
    List<String> clusters = parts.stream().map(Part::cluster).distinct().sorted().toList();
    // Clusters of which none has the minimum by itself are meant to start together.
    isByCluster = declared.putsCoreFirst() && clusters.size() > 1 && !clusters.contains("")
        && (isByCluster || clusters.stream().anyMatch(cluster -> hasMinimum(declared, partsOf(cluster, parts))));
    if (isByCluster) {
      List<PodGroupInfo> copies = clusters.stream()
          .map(cluster -> copyTree(declared, PodGroupInfo.builder("cluster", cluster), " of cluster " + cluster, partsOf(cluster, parts)))
          .toList();
      return PodGroupInfo.builder(declared.kind(), declared.name()).children(copies, 1).build();
    }
    return declared.putsCoreFirst() && parts.stream().anyMatch(part -> !part.replica.isEmpty())
        ? copyTree(declared, PodGroupInfo.builder(declared.kind(), declared.name()), "", parts)
        : declared;
  }

  private static List<Part> partsOf(String cluster, List<Part> parts) {
    return select(parts, part -> part.cluster.equals(cluster));
  }

  private static List<Part> select(List<Part> parts, Predicate<Part> which) {
    return parts.stream().filter(which).toList();
  }

  private static List<Part> partsBelow(PodGroupInfo node, List<Part> parts) {
    var labels = node.tree().map(PodGroupInfo::toString).collect(Collectors.toSet());
    return select(parts, part -> labels.contains(part.leaf));
  }

  private boolean hasMinimum(PodGroupInfo declared, List<Part> parts) {
    return declared.hasMinimum(leaf -> sizeOf(partsBelow(leaf, parts)));
  }

  private int sizeOf(List<Part> parts) {
    return parts.stream().mapToInt(part -> counts.getOrDefault(part, new Count()).most).sum();
  }

  /** Returns the copy of the whole tree for these parts. The suffix makes the names of its nodes unique. */
  private PodGroupInfo copyTree(PodGroupInfo declared, PodGroupInfo.Builder top, String suffix, List<Part> parts) {
    List<Part> heads = select(parts, Part::isHead);
    if (!declared.children().isEmpty() || heads.isEmpty()) {
      return copy(declared, top, suffix, parts);
    }
    PodGroupInfo head = leaf(PodGroupInfo.builder("Ray", "head" + suffix).minPods(1), heads);
    PodGroupInfo.Builder workers = PodGroupInfo.builder("Ray", "workers" + suffix).minPods(minimumOf(declared, parts) - 1);
    return withRulesOf(declared, top, parts).children(List.of(head, byReplica(workers, suffix, select(parts, part -> !part.isHead))), 2)
        .build();
  }

  private PodGroupInfo copy(PodGroupInfo node, PodGroupInfo.Builder copy, String suffix, List<Part> parts) {
    if (node.children().isEmpty()) {
      return byReplica(withRulesOf(node, copy, parts), suffix, parts);
    }
    List<PodGroupInfo> children = node.children().stream()
        .map(child -> copy(child, PodGroupInfo.builder(child.kind(), child.name() + suffix), suffix, partsBelow(child, parts))).toList();
    return withRulesOf(node, copy, parts).children(children, node.minChildren()).build();
  }

  private PodGroupInfo.Builder withRulesOf(PodGroupInfo node, PodGroupInfo.Builder copy, List<Part> parts) {
    return copy.minPods(minimumOf(node, parts)).topology(node.requiredKeys(), node.preferredKeys()).disruptionMode(node.disruptionMode());
  }

  private int minimumOf(PodGroupInfo node, List<Part> parts) {
    return isByCluster ? Math.min(node.minPods(), sizeOf(parts)) : node.minPods();
  }

  private PodGroupInfo byReplica(PodGroupInfo.Builder leaf, String suffix, List<Part> parts) {
    List<Part> single = select(parts, part -> part.replica.isEmpty());
    if (single.size() == parts.size()) {
      return leaf(leaf, parts);
    }
    List<PodGroupInfo> children = new ArrayList<>();
    Map<String, List<Part>> replicas = parts.stream().filter(part -> !part.replica.isEmpty())
        .collect(Collectors.groupingBy(Part::replica, TreeMap::new, Collectors.toList()));
    replicas.forEach((name, hosts) -> children.add(leaf(
        PodGroupInfo.builder("replica", name + suffix).minPods(hosts.get(0).size > 0 ? hosts.get(0).size : sizeOf(hosts)), hosts)));
    children.add(leaf(PodGroupInfo.builder("the other pods of", leaf.build().toString()), single));
    return leaf.children(children, 0).build();
  }

  private PodGroupInfo leaf(PodGroupInfo.Builder builder, List<Part> parts) {
    PodGroupInfo leaf = builder.build();
    parts.forEach(part -> leaves.put(part, leaf.toString()));
    return leaf;
  }
}
