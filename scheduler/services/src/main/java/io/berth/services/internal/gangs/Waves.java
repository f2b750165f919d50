package io.berth.services.internal.gangs;

import io.berth.framework.podgroup.PodGroupInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The present minimums of an inferred gang. Its source declares all pods of the spec, but the gang must await only those that are due.
 *
 * <ul>
 *   <li>A <em>wave</em> is the roles that an operator creates together. It is needed from its first member on, and so starts whole.
 *   <li>A leaf with a succeeded member needs no more pods than it has. Its Jobs may have ended long before another wave is created.
 *   <li>The same holds if one of its Jobs goes on with failed indexes, which get no further pod.
 * </ul>
 *
 * <p>For example, an MPIJob creates its launcher when its four workers are ready. The gang needs four pods, and five once the launcher
 * exists. To {@link Scaling} that is a raised minimum, so the workers are not evicted while the launcher is pending.
 */
final class Waves {
  /** The members that have not succeeded, by the roles that they need. */
  private final Map<Set<String>, Integer> byNeededRoles = new HashMap<>();
  private final Map<String, Integer> unfinishedByLeaf = new HashMap<>();
  /** The members that show that their leaf has lost pods for good. */
  private final Map<String, Integer> shortenedByLeaf = new HashMap<>();

  /** A member's part in the waves. See {@link InferringSource.Inference} for the roles. */
  record Stage(Set<String> neededRoles, boolean hasSucceeded, boolean hasFailedIndexes) {}

  /** Adds or removes a member, and returns whether that may change the minimums. */
  boolean tally(String leaf, Stage stage, int difference) {
    boolean shortens = stage.hasSucceeded || stage.hasFailedIndexes;
    add(shortenedByLeaf, leaf, shortens ? difference : 0);
    add(unfinishedByLeaf, leaf, stage.hasSucceeded ? 0 : difference);
    int waves = byNeededRoles.size();
    if (!stage.hasSucceeded && !stage.neededRoles.isEmpty()) {
      add(byNeededRoles, stage.neededRoles, difference);
    }
    return waves != byNeededRoles.size() || shortens || shortenedByLeaf.containsKey(leaf);
  }

  private static <K> void add(Map<K, Integer> counts, K key, int difference) {
    int sum = counts.getOrDefault(key, 0) + difference;
    counts.compute(key, (_, _) -> sum == 0 ? null : sum);
  }

  PodGroupInfo apply(PodGroupInfo declared) {
    if (byNeededRoles.isEmpty()) {
      return shortenedByLeaf.isEmpty() ? declared : apply(declared, _ -> true);
    }
    return apply(declared, byNeededRoles.keySet().stream().flatMap(Set::stream).collect(Collectors.toSet())::contains);
  }

  private PodGroupInfo apply(PodGroupInfo node, Predicate<String> isNeeded) {
    if (!node.children().isEmpty()) {
      return copyOf(node, node.minPods(), node.children().stream().map(child -> apply(child, isNeeded)).toList());
    }
    int most = shortenedByLeaf.containsKey(node.toString()) ? unfinishedByLeaf.getOrDefault(node.toString(), 0) : node.minPods();
    return copyOf(node, isNeeded.test(node.kind()) ? Math.min(most, node.minPods()) : 0, List.of());
  }

  /** Returns the node with another minimum and other versions of its children. */
  static PodGroupInfo copyOf(PodGroupInfo node, int minPods, List<PodGroupInfo> children) {
    return PodGroupInfo.builder(node.kind(), node.name()).minPods(minPods).children(children, node.minChildren())
        .topology(node.requiredKeys(), node.preferredKeys()).disruptionMode(node.disruptionMode()).build();
  }
}
