package io.berth.simulator.controllers;

import io.berth.objects.internal.AnnotationKeys;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The reaction of a Deployment to a new number of replicas, which comes before any step of a rollout. Annotations record the number that
 * each ReplicaSet was last sized for. Pure.
 *
 * <p>Source: pkg/controller/deployment/sync.go (scale, isScalingEvent), v1.38.0-rc.0.
 */
final class Scaling {
  private static final String DESIRED = AnnotationKeys.DESIRED_REPLICAS;
  private static final String MAX = "deployment.kubernetes.io/max-replicas";
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,10}");
  private static final Comparator<ReplicaSet> OLDEST_FIRST = Comparator.comparing(Rollout::created);

  private Scaling() {}

  static Map<String, String> annotations(Deployment deployment, @Nullable Map<String, String> others) {
    return Owned.with(Owned.with(others, DESIRED, Integer.toString(Rollout.replicas(deployment))), MAX, Long.toString(allowed(deployment)));
  }

  /** Returns whether an active ReplicaSet was sized for another number of replicas. */
  static boolean isDue(Deployment deployment, List<ReplicaSet> sets) {
    int replicas = Rollout.replicas(deployment);
    return sets.stream().anyMatch(set -> Rollout.wanted(set) > 0 && number(set, DESIRED, replicas) != replicas);
  }

  static boolean isAnnotated(ReplicaSet set) {
    return number(set, DESIRED, -1) >= 0;
  }

  /** Returns the new sizes: all replicas for the only active ReplicaSet, or proportional shares in the middle of a rollout. */
  static Map<ReplicaSet, Integer> scales(Deployment deployment, @Nullable ReplicaSet current, List<ReplicaSet> sets) {
    int replicas = Rollout.replicas(deployment);
    List<ReplicaSet> active = sets.stream().filter(set -> Rollout.wanted(set) > 0).toList();
    if (active.isEmpty()) {
      ReplicaSet latest = current != null ? current : sets.stream().max(OLDEST_FIRST).orElse(null);
      return latest == null || replicas == 0 ? Map.of() : Map.of(latest, replicas);
    }
    if (active.size() == 1) {
      return Map.of(active.get(0), replicas);
    }
    if (current != null && isSaturated(current, replicas)) {
      Map<ReplicaSet, Integer> sizes = new LinkedHashMap<>();
      active.forEach(set -> sizes.put(set, set.equals(current) ? replicas : 0));
      return Collections.unmodifiableMap(sizes);
    }
    return Collections.unmodifiableMap(proportional(active, allowed(deployment)));
  }

  private static boolean isSaturated(ReplicaSet set, int replicas) {
    return Rollout.wanted(set) == replicas && Rollout.available(set) == replicas && number(set, DESIRED, -1) == replicas;
  }

  /** Among sets of one size, the newest grows first and the oldest shrinks first. */
  private static Map<ReplicaSet, Integer> proportional(List<ReplicaSet> active, long allowed) {
    long total = active.stream().mapToLong(Rollout::wanted).sum();
    Comparator<ReplicaSet> byAge = allowed > total ? OLDEST_FIRST.reversed() : OLDEST_FIRST;
    List<ReplicaSet> largestFirst =
        active.stream().sorted(Comparator.comparingInt(Rollout::wanted).reversed().thenComparing(byAge)).toList();
    long left = allowed - total;
    Map<ReplicaSet, Integer> sizes = new LinkedHashMap<>();
    for (ReplicaSet set : largestFirst) {
      int size = Rollout.wanted(set);
      long share = Math.round((double) size * (double) allowed / (double) Math.max(1, number(set, MAX, total))) - size;
      long change = left == 0 ? 0 : allowed > total ? Math.min(share, left) : Math.max(share, left);
      sizes.put(set, (int) (size + change));
      left -= change;
    }
    sizes.merge(largestFirst.get(0), (int) left, (size, rest) -> Math.max(0, size + rest));
    return sizes;
  }

  private static long allowed(Deployment deployment) {
    long replicas = Rollout.replicas(deployment);
    return replicas == 0 ? 0 : replicas + Rollout.maxSurge(deployment);
  }

  static long number(ReplicaSet set, String annotation, long otherwise) {
    String text = Owned.orEmpty(set.getMetadata().getAnnotations()).getOrDefault(annotation, "");
    return NUMBER.matcher(text).matches() ? Long.parseLong(text) : otherwise;
  }
}
