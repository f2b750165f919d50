package io.berth.whatif.internal.plan;

import static io.berth.objects.internal.Plurals.count;

import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.gpus.GpuNames;
import io.berth.objects.internal.workloads.ControllerRef;
import io.berth.opsche.plan.Goal;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.opsche.plan.internal.Validator;
import io.berth.opsche.snapshot.Pin;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.Pods;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.opsche.snapshot.internal.ReadyPodBudgets;
import io.berth.opsche.solver.internal.Planner;
import io.berth.whatif.internal.timeline.AmountText;
import io.berth.whatif.result.ByHand;
import io.berth.whatif.result.ManualStep;
import io.berth.whatif.result.PlanCost;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The answer of {@code berth plan}, from which all output formats are made.
 *
 * @param pending why each pod remains pending, by {@code namespace/name}
 * @param kept what keeps each node in use that the goal wants empty
 * @param nodes the new node of each pod: the one that it got in the simulation if the plan comes true by hand, and else the planned one
 * @param drain the answer of {@code berth simulate --drain} for the nodes that the goal names; empty if it names none
 * @param given the pods of the input; all others were made up by simulated controllers
 * @param nodeUids the UIDs that the input gives its nodes, by name
 * @param draGpus the number of GPUs that DRA drivers offer, by node
 * @param lacksPods whether the input has workloads, but no running pod of any
 * @param premises the sentences that put the whole answer in doubt, or state what it counts on
 */
public record PlanReport(
    PlanSnapshot snapshot,
    Goal goal,
    @Nullable Savings savings,
    Planner.Result result,
    Map<String, String> pending,
    Map<String, List<String>> kept,
    ByHand byHand,
    Map<SnapshotPod, String> nodes,
    List<PlanCost> costs,
    Map<String, Object> drain,
    List<Pod> given,
    Map<String, String> nodeUids,
    Map<String, Integer> draGpus,
    boolean lacksPods,
    List<String> premises) {
  static final String LACKS_PODS = "No workload of the input has a running pod, so all replicas count as pending and none can move. "
      + "Give the pods too (berth dump saves them), or ask berth simulate whether the workloads fit.";

  /** One request to the API server: the eviction of a step's pod, or the binding of the pod or its replacement. */
  record Action(boolean evicts, Step step) {
    String verb() {
      return evicts ? "evict" : "bind";
    }

    String node() {
      return evicts ? step.from() : step.to();
    }

    String note() {
      if (!evicts) {
        return step.isPlacement() ? "was pending" : "replacement, from " + step.from() + otherSize();
      }
      String budget = budgetOf(step.pod());
      return (step.isMove() ? "moves to " + step.to() : "gets no other node") + (budget == null ? "" : "; uses budget " + budget)
          + (step.isMove() && step.pod().hasUncheckedVolumes() ? "; its volumes were not considered" : "");
    }

    private String otherSize() {
      Resources before = step.pod().info().resources().incoming();
      Resources after = step.pod().replacement().resources().incoming();
      return after.names().stream()
          .filter(name -> after.get(name) != before.get(name))
          .map(name -> "; requests " + name + " " + AmountText.forPeople(name, after.getExact(name)) + " instead of "
              + AmountText.forPeople(name, before.getExact(name)))
          .collect(Collectors.joining());
    }
  }

  /** Returns the pod's budget, unless that only stands for the rule that its workload keeps a ready pod. */
  static @Nullable String budgetOf(SnapshotPod pod) {
    return ReadyPodBudgets.isKey(pod.budget()) ? null : pod.budget();
  }

  public boolean isAnswered() {
    return result.kind() == Planner.Kind.VALID || result.kind() == Planner.Kind.NO_PLAN;
  }

  public Plan plan() {
    return result.plan();
  }

  /** Returns the plan with the {@link #nodes} that its pods get. */
  Plan played() {
    return Plan.of(plan().steps().stream().map(this::played).toList());
  }

  private Step played(Step planned) {
    String node = nodes.getOrDefault(planned.pod(), planned.from());
    return node.equals(planned.from()) ? planned : new Step(planned.pod(), node);
  }

  List<Action> actions() {
    Stream<Action> evictions = plan().victims().stream().map(step -> new Action(true, step));
    return Stream.concat(evictions, plan().arrivals().stream().map(step -> new Action(false, step))).toList();
  }

  List<SnapshotNode> emptied() {
    return goal.emptied(snapshot, plan());
  }

  /** Returns one sentence that answers the question. */
  String headline() {
    if (isRefusedByAdmission()) {
      return "The plan would lose a pod: " + byHand.reason() + ".";
    }
    return gain();
  }

  private boolean isRefusedByAdmission() {
    return byHand.reason().startsWith(ManualRun.REFUSED);
  }

  private String gain() {
    String moves = " with " + count(plan().moves().size(), "move");
    if (goal.choosesNodes()) {
      return emptied().size() + " of " + count(snapshot.nodes().size(), "node") + " can be removed" + moves + ".";
    }
    if (!goal.equals(Goal.PLACE_PENDING)) {
      return emptied().size() + " of " + count(goal.nodes().size(), "node") + " can be emptied" + moves + ".";
    }
    int placed = plan().placements().size();
    String all = count(placed + pending.size(), "pending pod");
    if (placed == 0) {
      return pending.isEmpty() ? "No pod is pending." : "No plan found for " + all + ".";
    }
    String losses = plan().evictions().isEmpty() ? "" : " and " + count(plan().evictions().size(), "eviction") + " without a new node";
    return placed + " of " + all + " can be placed" + moves + losses + ".";
  }

  /** Returns lines that state what the plan wins, and what limited the search. */
  List<String> notes() {
    return notes(" -o kubectl prints the commands.");
  }

  /** Returns the {@link #notes()} for a reader who has the commands already. */
  List<String> scriptNotes() {
    return notes("");
  }

  private List<String> notes(String hint) {
    List<String> notes = new ArrayList<>(premises);
    if (lacksPods) {
      notes.add(LACKS_PODS);
    }
    if (isRefusedByAdmission()) {
      notes.add("Once the workload can create pods, " + gain());
    }
    if (!emptied().isEmpty()) {
      notes.add("Empty afterwards: " + emptied().stream().map(SnapshotNode::name).collect(Collectors.joining(", ")));
      emptied().stream().filter(node -> !node.isRemovable()).forEach(node -> notes.add("Do not remove " + node + ": it " + node.keptBy()));
      addTotal("Capacity freed: ", freedCapacity(), notes);
      Optional.ofNullable(savings).map(measure -> measure.describe(goal.saving(snapshot, plan()))).ifPresent(notes::add);
    }
    addTotal("Requests placed: ", total(plan().placements().stream().map(step -> step.pod().requests())), notes);
    addTotal("Requests evicted: ", total(plan().evictions().stream().map(step -> step.pod().holds())), notes);
    if (goal.equals(Goal.PLACE_PENDING) ? !pending.isEmpty() : !kept.isEmpty()) {
      addLimits(notes);
    }
    int rejection = result.reason().indexOf(Validator.VICTIM_RULES + ": ");
    if (rejection >= 0) {
      notes.add("Refused by the victim rules" + result.reason().substring(rejection + Validator.VICTIM_RULES.length()));
    }
    if (!drain.isEmpty()) {
      notes.add("With kubectl drain instead, " + drain.get("answer"));
    }
    if (!goal.equals(Goal.PLACE_PENDING) || !snapshot.pending().isEmpty()) {
      notes.add(switch (plan().searchEnd()) {
        case PROOF -> "Proven optimal: no better plan exists.";
        case NO_IMPROVEMENT -> "Not proven optimal: the search stopped when it found no further improvement.";
        case LIMIT -> "Not proven optimal: the search stopped at its limit, which --time-limit raises.";
        case UNKNOWN -> "Not proven optimal: a better plan may exist.";
      });
    }
    if (!plan().isEmpty() || !emptied().isEmpty()) {
      notes.add(verdict(hint));
      if (byHand.verdict() != ByHand.Verdict.COMES_TRUE && !lacksPods) {
        notes.add(wayOut());
      }
    }
    return notes;
  }

  private String verdict(String hint) {
    return switch (byHand.verdict()) {
      case COMES_TRUE -> "By hand: comes true under the ordinary scheduler." + hint;
      case UNCERTAIN -> "By hand: uncertain. It came true in the simulation, but " + byHand.reason() + ".";
      case FAILS -> "By hand: does not come true. In the simulation, " + byHand.reason() + ".";
    };
  }

  private String wayOut() {
    if (isRefusedByAdmission()) {
      return "Correct the workload's template, or the rule that refuses it, and plan again.";
    }
    if (plan().moves().stream().anyMatch(move -> ControllerRef.keyOf(move.pod().info()) == null)) {
      return "You must create the moved pods that have no controller again yourself.";
    }
    if (!goal.equals(Goal.PLACE_PENDING) || plan().moves().stream().anyMatch(move -> Pods.isSystemPod(move.pod().info()))) {
      return "The OPSche plugin does not " + (goal.equals(Goal.PLACE_PENDING) ? "move system pods" : "empty nodes")
          + ". Plan again once that cause is gone" + (plan().moves().isEmpty() ? "." : ", or with fewer moves.");
    }
    return "To be certain, the plan needs the OPSche plugin, which holds room for each pod. With \"solver: thorough\" it searches as here.";
  }

  private void addLimits(List<String> notes) {
    List<SnapshotPod> relevant = snapshot.pods().stream().filter(pod -> goal.nodes().isEmpty() || kept.containsKey(pod.node())).toList();
    addHigherPriorities(notes);
    long withoutClaim = relevant.stream().filter(pod -> Pin.MISSING_CLAIM.equals(pod.pin())).count();
    if (withoutClaim > 0) {
      notes.add("Not moved without their resourceclaims in the input: " + count(withoutClaim, "pod"));
    }
    relevant.stream().flatMap(pod -> Stream.ofNullable(pod.pin()))
        .filter(pin -> kept.isEmpty() && pin.isVictimRule())
        .collect(Collectors.groupingBy(Pin::description, TreeMap::new, Collectors.counting()))
        .forEach((description, pods) -> notes.add(count(pods, "pod") + " " + description));
    Map<String, Integer> left = new TreeMap<>();
    relevant.stream().flatMap(pod -> Stream.ofNullable(pod.budget())).forEach(key -> left.put(key, snapshot.budgets().get(key)));
    plan().victims().stream().flatMap(step -> Stream.ofNullable(step.pod().budget()))
        .forEach(key -> left.computeIfPresent(key, (same, evictions) -> evictions - 1));
    Map<String, Long> needed = evictionsToClearANode(relevant);
    long lastReady = left.entrySet().stream()
        .filter(budget -> ReadyPodBudgets.isKey(budget.getKey()) && needed.getOrDefault(budget.getKey(), 0L) > budget.getValue()).count();
    left.keySet().removeIf(ReadyPodBudgets::isKey);
    for (Pin pin : Pin.LIFTABLE) {
      long pods = relevant.stream().filter(pod -> pod.pin() != null && pod.pin().name().equals(pin.name())).count()
          + (pin.equals(Pin.LAST_READY) ? lastReady : 0);
      if (pods > 0) {
        String option = pin.equals(Pin.VOLUME_CLAIM) ? "--ignore-volumes" : "--also-move " + pin.name();
        notes.add("Not moved without " + option + ": " + count(pods, "pod"));
      }
    }
    if (kept.isEmpty()) {
      addTightBudgets(left, needed, notes);
    }
    left.values().removeIf(evictions -> evictions > 0);
    if (!left.isEmpty() && kept.isEmpty()) {
      notes.add("Budgets that allow no further eviction: " + String.join(", ", left.keySet()));
    }
  }

  /** Returns, for each budget, the most pods that it covers on one node among those that stay although they may move. */
  private Map<String, Long> evictionsToClearANode(List<SnapshotPod> pods) {
    Set<SnapshotPod> victims = plan().victims().stream().map(Step::pod).collect(Collectors.toSet());
    Map<String, Long> needed = new TreeMap<>();
    pods.stream().filter(pod -> !pod.isPending() && pod.pin() == null && pod.budget() != null && !victims.contains(pod))
        .collect(Collectors.groupingBy(pod -> List.of(pod.node(), pod.budget()), Collectors.counting()))
        .forEach((nodeAndBudget, count) -> needed.merge(nodeAndBudget.get(1), count, Math::max));
    return needed;
  }

  /** A plan evicts its pods together, so it cannot clear a node that has more pods of a budget than that budget has evictions left. */
  private static void addTightBudgets(Map<String, Integer> left, Map<String, Long> needed, List<String> notes) {
    List<String> tight = left.entrySet().stream()
        .filter(budget -> budget.getValue() > 0 && needed.getOrDefault(budget.getKey(), 0L) > budget.getValue())
        .map(budget -> budget.getKey() + " (" + budget.getValue() + " of " + needed.get(budget.getKey()) + ")").toList();
    if (!tight.isEmpty()) {
      notes.add("Budgets that allow too few evictions to clear a node: " + String.join(", ", tight));
    }
  }

  private void addHigherPriorities(List<String> notes) {
    Set<SnapshotPod> placed = plan().placements().stream().map(Step::pod).collect(Collectors.toSet());
    int lowest = snapshot.pending().stream().filter(pod -> !placed.contains(pod)).mapToInt(pod -> pod.info().priority()).min()
        .orElse(Integer.MAX_VALUE);
    long higher = snapshot.pods().stream().filter(pod -> !pod.isPending() && pod.pin() == null && pod.info().priority() > lowest).count();
    if (goal.equals(Goal.PLACE_PENDING) && higher > 0) {
      notes.add("Not moved for a pending pod of the lower priority " + lowest + ": " + count(higher, "pod"));
    }
  }

  /** Returns whether the resource only counts pods or their disks, and so is no capacity that people pay for. */
  static boolean isSlot(ResourceName name) {
    return name.equals(ResourceName.PODS) || name.name().startsWith("attachable-volumes-csi-");
  }

  /** Returns the resources of the emptied nodes, and their GPUs of DRA drivers unless an extended resource shows those already. */
  private List<String> freedCapacity() {
    int gpus = emptied().stream().filter(node -> node.allocatable().names().stream().noneMatch(GpuNames.USUAL::isResource))
        .mapToInt(node -> draGpus.getOrDefault(node.name(), 0)).sum();
    List<String> resources = total(emptied().stream().map(SnapshotNode::allocatable));
    return gpus == 0 ? resources : Stream.concat(resources.stream(), Stream.of("GPUs " + gpus)).toList();
  }

  private static List<String> total(Stream<Resources> amounts) {
    Resources total = amounts.reduce(Resources.EMPTY, Resources::plus);
    return total.names().stream()
        .filter(name -> !isSlot(name))
        .map(name -> name + " " + AmountText.forPeople(name, total.getExact(name)))
        .toList();
  }

  private static void addTotal(String label, List<String> parts, List<String> notes) {
    if (!parts.isEmpty()) {
      notes.add(label + String.join(", ", parts));
    }
  }

  /** Returns the manual steps if the plan comes true by them, and else the evictions and bindings. The first row is the header. */
  List<List<String>> stepTable() {
    List<List<String>> rows = new ArrayList<>(List.of(List.of("STEP", "ACTION", "POD", "NODE", "NOTE")));
    Stream<List<String>> cells = byHand.verdict() == ByHand.Verdict.COMES_TRUE
        ? byHand.steps().stream().flatMap(this::cells)
        : actions().stream().map(action -> List.of(action.verb(), action.step().pod().toString(), action.node(), action.note()));
    cells.forEach(row -> rows.add(Stream.concat(Stream.of(Integer.toString(rows.size())), row.stream()).toList()));
    return rows;
  }

  private Stream<List<String>> cells(ManualStep step) {
    String verb = step.action().name().toLowerCase(Locale.ROOT);
    if (step.pods().isEmpty()) {
      boolean one = step.nodes().size() == 1;
      String subject = one ? step.nodes().get(0) : step.nodes().size() + " nodes";
      return Stream.of(List.of(verb, "", subject, one ? "" : String.join(", ", step.nodes())));
    }
    if (step.nodes().size() == 1 && step.pods().size() > 1
        && step.pods().stream().allMatch(planned -> planned.isMove() && new Action(false, planned).otherSize().isEmpty())) {
      return Stream.of(List.of(verb, count(step.pods().size(), "pod"), step.nodes().get(0), "the replacements"));
    }
    return step.pods().stream().map(planned -> {
      var action = new Action(step.action() == ManualStep.Action.EVICT, played(planned));
      if (!action.evicts() && planned.isEviction()) {
        return List.of(verb, planned.pod().toString(), planned.from(), "until it is gone");
      }
      String choice = action.evicts() || !step.nodes().isEmpty() ? "" : "; the scheduler chooses the node";
      return List.of(verb, planned.pod().toString(), action.node(), action.note() + choice);
    });
  }

  /** Returns the tables that have rows; the first row of each is its header. */
  List<List<List<String>>> tables() {
    List<List<String>> staying = new ArrayList<>(List.of(List.of("NOT EMPTIED", "REASON")));
    kept.forEach((node, reasons) -> reasons.forEach(reason -> staying.add(List.of(node, reason))));
    List<List<String>> pods = new ArrayList<>(List.of(List.of("STILL PENDING", "REASON")));
    pending.forEach((pod, reason) -> pods.add(List.of(pod, reason)));
    List<List<String>> prices = new ArrayList<>(List.of(List.of("AFFECTED", "COST")));
    costs.forEach(cost -> prices.add(List.of(cost.subject(), cost.description())));
    return Stream.of(stepTable(), prices, staying, pods).filter(table -> table.size() > 1).toList();
  }
}
