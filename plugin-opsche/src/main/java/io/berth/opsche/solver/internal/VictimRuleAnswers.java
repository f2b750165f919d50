package io.berth.opsche.solver.internal;

import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.workloads.ControllerRef;
import io.berth.opsche.plan.Cut;
import io.berth.opsche.plan.Refusal;
import io.berth.opsche.plan.internal.Validator;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.SnapshotPod;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The answers of the victim rules for one planning run. They are read only after the rules have rejected a plan, since that takes a
 * call for each pair of pending and running pod. Each further rejection tightens them: first they protect the victims on a pending
 * pod's own node, then those on all nodes.
 *
 * <p>A rule about one pod pins that pod instead. So a cluster without rules pays for no pairs, and gets the paper's plans.
 */
public final class VictimRuleAnswers {
  /** The pairs read in one round for pods that were not rejected themselves. */
  private static final int MAX_PAIRS = 200_000;

  private final Validator validator;
  private final Map<String, Refusal> byPod = new LinkedHashMap<>();
  private final Set<String> everywhere = new HashSet<>();
  private int rejections;

  VictimRuleAnswers(Validator validator) {
    this.validator = validator;
  }

  /** Learns from the cuts of a rejected plan. Returns false if refusals have nothing more to say about those pods. */
  boolean learn(List<Cut> cuts, PlanSnapshot snapshot) {
    Set<String> rejected = cuts.stream().map(Cut::pod).collect(Collectors.toSet());
    boolean news = !everywhere.containsAll(rejected);
    rejected.stream().filter(byPod::containsKey).forEach(everywhere::add);
    Map<List<Object>, Refusal> bySimilarity = new HashMap<>();
    for (SnapshotPod pod : snapshot.pending()) {
      List<Object> similar = similarityOf(pod.info());
      if (rejected.contains(pod.uid())) {
        byPod.put(pod.uid(), validator.refusalFor(pod, snapshot));
      } else if (!byPod.containsKey(pod.uid()) && (bySimilarity.containsKey(similar) || isAffordable(bySimilarity.size(), snapshot))) {
        byPod.put(pod.uid(), bySimilarity.computeIfAbsent(similar, key -> validator.refusalFor(pod, snapshot)));
      }
    }
    if (++rejections > 2) { // or each round could be spent on another pod
      everywhere.addAll(byPod.keySet());
    }
    return news;
  }

  /** Returns a key that is equal for the pending pods of which only one is put to the rules. */
  public static List<Object> similarityOf(PodInfo pod) {
    return List.of(pod.namespace(), String.valueOf(ControllerRef.keyOf(pod)), pod.labels(), pod.priority());
  }

  private static boolean isAffordable(long rows, PlanSnapshot snapshot) {
    return rows * snapshot.pods().size() < MAX_PAIRS;
  }

  /** Returns the refusals, with one entry for all pending pods that have the same. */
  List<Refusal> list() {
    Map<Refusal, List<String>> groups = new LinkedHashMap<>();
    byPod.forEach((pod, own) -> groups
        .computeIfAbsent(new Refusal(List.of(), own.notMoved(), own.notEvicted(), everywhere.contains(pod)), key -> new ArrayList<>())
        .add(pod));
    return groups.entrySet().stream()
        .filter(group -> !group.getKey().notMoved().isEmpty() || !group.getKey().notEvicted().isEmpty())
        .map(group -> new Refusal(group.getValue(), group.getKey().notMoved(), group.getKey().notEvicted(), group.getKey().everywhere()))
        .toList();
  }
}
