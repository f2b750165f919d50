package io.berth.whatif.internal.plan;

import io.berth.opsche.plan.Plan;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.solver.Planner;
import io.berth.whatif.internal.report.Rendering;
import io.berth.whatif.result.ByHand;
import io.berth.whatif.result.PlanCost;
import io.berth.whatif.result.PlanResult;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A report on a plan as the result of {@code WhatIf.plan}. */
public record PlanAnswer(PlanReport report, Rendering rendering) implements PlanResult, Rendering.Rendered {
  public static PlanAnswer of(PlanReport report, List<String> warnings) {
    List<String> inTree = report.lacksPods() ? Stream.concat(Stream.of(PlanReport.LACKS_PODS), warnings.stream()).toList() : warnings;
    return new PlanAnswer(report, new Rendering(() -> PlanText.of(report), () -> PlanTree.of(report, inTree), warnings));
  }

  @Override
  public Plan plan() {
    return report.plan();
  }

  @Override
  public ByHand byHand() {
    return report.byHand();
  }

  @Override
  public String toKubectl() {
    return toKubectl(List.of());
  }

  /** Returns the script, in which every call of kubectl has these options. */
  public String toKubectl(List<String> options) {
    return KubectlScript.of(report, options);
  }

  @Override
  public List<PlanCost> costs() {
    return report.costs();
  }

  @Override
  public List<String> emptiedNodes() {
    return report.emptied().stream().map(SnapshotNode::name).toList();
  }

  @Override
  public Map<String, List<String>> keptNodes() {
    return Collections.unmodifiableMap(report.kept());
  }

  @Override
  public Map<String, String> pendingPods() {
    return Collections.unmodifiableMap(report.pending());
  }

  @Override
  public Optional<String> failure() {
    String prefix = report.result().kind() == Planner.Kind.REJECTED ? "the solver's plan was rejected by " : "";
    return report.isAnswered() ? Optional.empty() : Optional.of(prefix + report.result().reason());
  }

  @Override
  public String toString() {
    return failure().orElseGet(rendering::toString);
  }
}
