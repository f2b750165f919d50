package io.berth.whatif.internal.plan;

import io.berth.objects.internal.workloads.ControllerRef;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.whatif.internal.report.ReportTree;
import io.berth.whatif.result.ByHand;
import io.berth.whatif.result.ManualStep;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** A report as maps and lists, for JSON and YAML. */
public final class PlanTree {
  private PlanTree() {}

  public static Map<String, Object> of(PlanReport report, List<String> warnings) {
    Plan plan = report.plan();
    Map<String, Object> tree = new LinkedHashMap<>();
    tree.put("goal", report.goal().name());
    tree.put("summary", report.headline());
    tree.put("provenOptimal", plan.isProvenOptimal());
    tree.put("searchEnd", word(plan.searchEnd()));
    tree.put("solverRuns", report.result().solverRuns());
    tree.put("placements", plan.placements().stream().map(PlanTree::step).toList());
    tree.put("moves", plan.moves().stream().map(PlanTree::step).toList());
    tree.put("evictions", plan.evictions().stream().map(PlanTree::step).toList());
    tree.put("quotas", plan.quotas());
    tree.put("order", report.actions().stream().map(PlanTree::action).toList());
    ByHand byHand = report.byHand();
    tree.put("byHand", ReportTree.map(
        "verdict", word(byHand.verdict()), "reason", byHand.reason(), "steps", byHand.steps().stream().map(PlanTree::manualStep).toList()));
    tree.put("costs", report.costs().stream()
        .map(cost -> ReportTree.map("kind", word(cost.kind()), "subject", cost.subject(), "description", cost.description()))
        .toList());
    tree.put("emptiedNodes", report.emptied().stream().map(SnapshotNode::name).toList());
    tree.put("keptNodes", report.kept());
    tree.put("pendingPods", report.pending());
    if (!report.drain().isEmpty()) {
      tree.put("drain", report.drain());
    }
    tree.put("warnings", warnings);
    return tree;
  }

  private static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static Map<String, Object> manualStep(ManualStep step) {
    List<String> pods = step.pods().stream().map(each -> each.pod().toString()).toList();
    return ReportTree.map("action", word(step.action()), "nodes", step.nodes(), "pods", pods);
  }

  private static Map<String, String> action(PlanReport.Action action) {
    return new TreeMap<>(Map.of("action", action.verb(), "node", action.node(), "pod", action.step().pod().toString()));
  }

  private static Map<String, String> step(Step step) {
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("pod", step.pod().toString());
    fields.put("workload", Objects.requireNonNullElse(ControllerRef.keyOf(step.pod().info()), ""));
    fields.put("from", step.from());
    fields.put("to", step.to());
    fields.put("budget", Objects.requireNonNullElse(PlanReport.budgetOf(step.pod()), ""));
    fields.values().removeIf(String::isEmpty);
    return fields;
  }
}
