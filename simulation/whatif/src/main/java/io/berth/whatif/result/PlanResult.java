package io.berth.whatif.result;

import io.berth.opsche.plan.Plan;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The pod moves that reach a goal. */
public interface PlanResult extends Answer {
  /** Returns the moves, evictions and placements; an empty plan if none was found. */
  Plan plan();

  /** Returns the steps that a person can take, and whether the plan comes true by them. */
  ByHand byHand();

  /** Returns the steps as a script for bash, as {@code berth plan -o kubectl} prints it. */
  String toKubectl();

  /** Returns what the plan costs beyond its evictions. */
  List<PlanCost> costs();

  /** Returns the names of the nodes that the goal wants empty and that are empty afterwards, sorted. */
  List<String> emptiedNodes();

  /** Returns the reasons why each other node of the goal stays in use. */
  Map<String, List<String>> keptNodes();

  /** Returns the reason why each pod stays pending, by {@code namespace/name}. */
  Map<String, String> pendingPods();

  /** Returns the reason if the solver failed or its plan was rejected. Finding no plan is not a failure. */
  Optional<String> failure();
}
