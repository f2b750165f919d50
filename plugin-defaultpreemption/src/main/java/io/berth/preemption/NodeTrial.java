package io.berth.preemption;

import io.berth.framework.CycleState;
import io.berth.framework.PluginsRunner;
import io.berth.framework.Status;
import io.berth.framework.disruption.DisruptionBudgets;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.preemption.internal.Candidate;
import io.berth.services.internal.room.UndecidedNodes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The dry run on one node: takes all pods off that may be victims, sees whether the preemptor fits, and then spares as many as possible, the
 * most important first, those that a disruption budget protects before the others.
 *
 * <p>Source: pkg/scheduler/framework/plugins/defaultpreemption/default_preemption.go (SelectVictimsOnNode), v1.38.0-rc.0.
 */
final class NodeTrial {
  private static final Status NO_VICTIMS = Status.unresolvable("No preemption victims found for incoming pod");
  private static final Status NO_VICTIMS_FOR_RESIZE = Status.unresolvable("No preemption victims found for pod resize");

  private final PluginsRunner runner;
  private final Attempt attempt;
  private final DisruptionBudgets budgets;
  private final CycleState state;
  private final PodInfo preemptor;
  private final NodeInfo node;
  private final NodeInfo.Edit edit;
  private final List<PodInfo> victims = new ArrayList<>();
  private Status failure = Status.SUCCESS;
  private boolean lasting = true;
  private boolean ranFilter;
  private boolean hasPodsElsewhere;

  /**
   * Prepares the dry run.
   *
   * @param state a copy, for this dry run alone
   */
  NodeTrial(PluginsRunner runner, Attempt attempt, DisruptionBudgets budgets, CycleState state, NodeInfo node) {
    this.runner = runner;
    this.attempt = attempt;
    this.budgets = budgets;
    this.state = state;
    this.preemptor = attempt.preemptor;
    this.node = node;
    this.edit = node.edit();
    attempt.countEarlierWinners(state, node);
  }

  /** What came of a dry run. */
  sealed interface Result {
    record Fits(Candidate candidate, PreemptionCost cost) implements Result {}

    /** Preemption does not help on this node, or something failed. */
    record Not(Status status) implements Result {}
  }

  static Status noVictims(PodInfo preemptor) {
    return preemptor.resizeDeferred() ? NO_VICTIMS_FOR_RESIZE : NO_VICTIMS;
  }

  Result run() {
    Set<String> vetoes = new LinkedHashSet<>(0);
    Result result = run(vetoes);
    // A pod without a candidate waits for the plugins that refused, and the rules note only those that they have asked.
    lasting &= vetoes.isEmpty() || result instanceof Result.Fits;
    return result;
  }

  private Result run(Set<String> vetoes) {
    List<Attempt.Unit> potential = attempt.units(node, vetoes);
    hasPodsElsewhere = attempt.sawGroups();
    lasting = !attempt.sawGroups();
    if (potential.isEmpty()) {
      return new Result.Not(because(noVictims(preemptor), vetoes));
    }
    ranFilter = true;
    for (Attempt.Unit unit : potential) {
      if (!remove(unit)) {
        return new Result.Not(failure);
      }
    }
    Status status = filter();
    if (!status.isSuccess()) {
      return new Result.Not(because(status, vetoes));
    }
    if (potential.size() > 1) {
      potential.sort(attempt::compareImportance);
    }
    return reprieve(potential);
  }

  /** Returns the preemptor's status without these pods, of which some may be on other nodes. */
  Status filterWithout(List<PodInfo> pods) {
    hasPodsElsewhere = true;
    return remove(new Attempt.Unit(pods, "", 0)) ? filter() : failure;
  }

  /** Returns the same without the node's nominated pods too. */
  Status filterWithoutNominees(List<PodInfo> pods) {
    hasPodsElsewhere = true;
    return remove(new Attempt.Unit(pods, "", 0)) ? runner.runFilterPlugins(state, preemptor, edit.view()) : failure;
  }

  /** Whether the result was come to without an error, and so is that of another dry run of the same. */
  boolean isLasting() {
    return lasting;
  }

  /** Returns whether the result depends on Filter plugins. */
  boolean ranFilter() {
    return ranFilter;
  }

  private static Status because(Status status, Set<String> vetoes) {
    Status told = status;
    for (String veto : vetoes) {
      told = told.withReason(veto);
    }
    return told;
  }

  private Result reprieve(List<Attempt.Unit> potential) {
    DisruptionBudgets.Account account = budgets.open(DisruptionBudgets.Purpose.PREEMPTION);
    Set<PodInfo> protectedPods = new HashSet<>(0);
    for (Attempt.Unit unit : potential) {
      for (PodInfo pod : unit.pods()) {
        if (account.take(pod) != null) {
          protectedPods.add(pod);
        }
      }
    }
    if (!protectedPods.isEmpty()) {
      potential.sort(Comparator.comparing(unit -> Collections.disjoint(unit.pods(), protectedPods)));
    }
    if (attempt.sawGroups()) {
      Attempt.putCoresBeforeTheirMembers(potential);
    }
    if (!spare(potential)) {
      return new Result.Not(failure);
    }
    if (victims.isEmpty()) {
      return new Result.Not(NO_VICTIMS);
    }
    if (attempt.sawGroups()) { // spare members may together take their subgroup below its minimum
      attempt.withDependents(victims).stream().skip(victims.size()).forEach(victims::add);
    }
    victims.sort(attempt::compareImportance);
    int violations = protectedPods.isEmpty() ? 0 : (int) victims.stream().filter(protectedPods::contains).count();
    var candidate = new Candidate(node.name(), victims, violations);
    return new Result.Fits(candidate, PreemptionCost.of(candidate, attempt.rules));
  }

  /** Puts each unit back that leaves the preemptor enough; the others become victims. False when something failed. */
  private boolean spare(List<Attempt.Unit> units) {
    Set<String> lostGroups = new HashSet<>(0);
    for (Attempt.Unit unit : units) {
      if (!lostGroups.contains(unit.group())) {
        if (!add(unit)) {
          return false;
        }
        Status status = filter();
        if (status.isSuccess()) {
          continue;
        } else if (UndecidedNodes.isUndecided(status)) { // the unit might stay, so the node is no candidate
          failure = status;
          return false;
        } else if (!remove(unit)) {
          return false;
        }
      }
      victims.addAll(unit.pods());
      if (unit.isCore()) {
        lostGroups.add(unit.group());
      }
    }
    return true;
  }

  private Status filter() {
    Status status = runner.runFilterPluginsWithNominatedPods(state, preemptor, edit.view());
    lasting &= !status.isError();
    return status;
  }

  private boolean add(Attempt.Unit unit) {
    for (PodInfo pod : unit.pods()) {
      if (isHere(pod)) {
        edit.add(pod);
      }
      if (!succeeded(runner.runPreFilterExtensionAddPod(state, preemptor, pod, nodeOf(pod)))) {
        return false;
      }
    }
    return true;
  }

  private boolean remove(Attempt.Unit unit) {
    for (PodInfo pod : unit.pods()) {
      if (isHere(pod)) {
        edit.remove(pod);
      }
      if (!succeeded(runner.runPreFilterExtensionRemovePod(state, preemptor, pod, nodeOf(pod)))) {
        return false;
      }
    }
    return true;
  }

  private boolean isHere(PodInfo pod) {
    return !hasPodsElsewhere || node.pod(pod.uid()) != null;
  }

  /** A group's members on other nodes count for spread and affinity too. */
  private NodeInfo nodeOf(PodInfo pod) {
    return isHere(pod) ? edit.view() : attempt.nodeOf(pod);
  }

  private boolean succeeded(Status status) {
    if (!status.isSuccess()) {
      failure = asError(status);
    }
    return status.isSuccess();
  }

  private static Status asError(Status status) {
    return status.isError() ? status : Status.error(status.message());
  }
}
