package io.berth.opsche.plan;

import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.planning.Trial;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The reasons why a valid plan does not achieve more, for any solver. Runs trials, so it is called on the scheduler's thread. */
public final class Obstacles {
  private final Handle handle;
  private final PlanSnapshot snapshot;
  private final Goal goal;
  private final Plan plan;
  private final Set<String> planned;
  private final List<SnapshotPod> victims;
  private final Set<SnapshotNode> emptied;

  /** Creates the explanation of a plan, which may be empty, for a snapshot that is still current. */
  public Obstacles(Handle handle, PlanSnapshot snapshot, Goal goal, Plan plan) {
    this.handle = handle;
    this.snapshot = snapshot;
    this.goal = goal;
    this.plan = plan;
    planned = plan.steps().stream().map(step -> step.pod().uid()).collect(Collectors.toSet());
    victims = plan.victims().stream().map(Step::pod).toList();
    emptied = Set.copyOf(goal.emptied(snapshot, plan));
  }

  /** Returns why each pod that the plan leaves pending has no node, by {@code namespace/name}. */
  public Map<String, String> ofPendingPods() {
    return afterPlan(trial -> {
      Map<String, String> reasons = new LinkedHashMap<>();
      List<String> nodes = destinations("");
      snapshot.pending().stream().filter(pod -> !planned.contains(pod.uid())).forEach(pod ->
          reasons.put(pod.info().key(), rejections(trial, pod, nodes).orElse("it fits, but this plan does not place it")));
      return reasons;
    });
  }

  /** Returns what keeps each node in use that the goal wants empty, by node name. */
  public Map<String, List<String>> ofNodes(int maxMoves) {
    return afterPlan(trial -> {
      Map<String, List<String>> reasons = new LinkedHashMap<>();
      snapshot.nodes().stream()
          .filter(node -> goal.wantsEmpty(node) && !emptied.contains(node))
          .forEach(node -> reasons.put(node.name(), ofNode(trial, node, maxMoves)));
      return reasons;
    });
  }

  private <T> T afterPlan(Function<Trial, T> question) {
    return handle.planning().trial(trial -> {
      new FilterCheck(trial, snapshot, plan).run();
      return question.apply(trial);
    });
  }

  private List<String> ofNode(Trial trial, SnapshotNode node, int maxMoves) {
    List<SnapshotPod> staying = node.pods().stream().filter(pod -> pod.occupiesNode() && !planned.contains(pod.uid())).toList();
    List<String> reasons = new ArrayList<>();
    staying.stream().flatMap(Validator::pinned).forEach(reasons::add);
    List<SnapshotPod> allVictims = Stream.concat(victims.stream(), staying.stream()).toList();
    Validator.exceededBudgets(allVictims, snapshot).forEach(reasons::add);
    if (reasons.isEmpty() && allVictims.size() > maxMoves) {
      reasons.add("emptying it would bring the number of moves to " + allVictims.size() + ", and the limit is " + maxMoves);
    }
    if (!reasons.isEmpty()) {
      return reasons;
    }
    if (plan.steps().stream().anyMatch(step -> step.to().equals(node.name()))) {
      return List.of("it receives pods in this plan");
    }
    List<String> others = destinations(node.name());
    for (SnapshotPod pod : staying) {
      trial.remove(pod.info());
      rejections(trial, pod, others).ifPresent(why -> reasons.add("pod " + pod + " cannot move" + otherSize(pod) + ": " + why));
      trial.place(pod.info(), node.name()); // refused on a cordoned node, which is not a destination either
    }
    return reasons.isEmpty() ? List.of("each of its pods fits elsewhere, but no room for all was found within the time limit") : reasons;
  }

  private static String otherSize(SnapshotPod pod) {
    return pod.requests().equals(pod.holds()) ? "" : " at the size of its template";
  }

  private List<String> destinations(String except) {
    return snapshot.nodes().stream()
        .filter(node -> node.unusable() == null && !goal.nodes().contains(node.name()) && (except.isEmpty() || !emptied.contains(node)))
        .map(SnapshotNode::name)
        .filter(name -> !name.equals(except))
        .toList();
  }

  /** Returns the plugins' reasons with the number of nodes for each; empty if the pod fits on one of the nodes. */
  private static Optional<String> rejections(Trial trial, SnapshotPod pod, List<String> nodes) {
    if (nodes.isEmpty()) {
      return Optional.of("no usable node remains");
    }
    Map<String, Integer> counts = new TreeMap<>();
    for (Status status : trial.fits(pod.replacement(), nodes).values()) {
      if (status.isSuccess()) {
        return Optional.empty();
      }
      status.reasons().forEach(reason -> counts.merge(reason, 1, Integer::sum));
    }
    return Optional.of(counts.entrySet().stream()
        .map(count -> count.getValue() + " " + count.getKey())
        .collect(Collectors.joining(", ", "0/" + nodes.size() + " nodes are available: ", "")));
  }
}
