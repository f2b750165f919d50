package io.berth.preemption;

import io.berth.framework.Code;
import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.NodeToStatus;
import io.berth.framework.Status;
import io.berth.framework.disruption.DisruptionBudgets;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.preemption.internal.Candidate;
import io.berth.services.internal.victims.Avoidance;
import io.berth.services.internal.victims.AvoidedNodes;
import io.berth.services.internal.victims.VictimPrice;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Looks for candidates on the nodes where preemption may help, from a random one on, until enough are found. Each node is tried on a copy of
 * the cycle state and an overlay of the node, both of which cost the same whatever the cluster's size; or not at all where a pod like it has
 * been tried before and nothing has changed.
 *
 * <p>Source: pkg/scheduler/framework/preemption/preemption.go (findCandidates, DryRunPreemption), v1.38.0-rc.0.
 */
final class DryRun {
  private final Handle handle;
  private final DefaultPreemptionArgs args;
  private final DisruptionBudgets budgets;
  private final AvoidedNodes avoidedNodes;
  private final KnownTrials known;

  DryRun(Handle handle, DefaultPreemptionArgs args, DisruptionBudgets budgets, AvoidedNodes avoidedNodes) {
    this.handle = handle;
    this.args = args;
    this.budgets = budgets;
    this.avoidedNodes = avoidedNodes;
    this.known = new KnownTrials(handle, budgets);
  }

  /**
   * What was found.
   *
   * @param candidates those that violate no budget first
   * @param best the first of those that cost least
   * @param cost that of the best
   * @param others the other nodes that were tried
   * @param reasons why they are none
   * @param error the first that happened, or success
   */
  record Found(List<Candidate> candidates, @Nullable Candidate best, @Nullable PreemptionCost cost, List<NodeInfo> others,
      List<Status> reasons, Status error) {
    /** Why the other nodes are none, by name. */
    Map<String, Status> rejected() {
      Map<String, Status> rejected = new LinkedHashMap<>();
      for (int i = 0; i < others.size(); i++) {
        rejected.put(others.get(i).name(), reasons.get(i));
      }
      return Collections.unmodifiableMap(rejected);
    }
  }

  private boolean hasHangingVictim(Candidate candidate) {
    for (PodInfo victim : candidate.victims()) {
      if (victim.terminating() && !handle.room().isLeaving(victim)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the candidates, if possible without the {@link AvoidedNodes}. */
  Found candidates(CycleState state, Attempt attempt, NodeToStatus statuses) {
    List<NodeInfo> potential = statuses.nodesForStatusCode(Code.UNSCHEDULABLE);
    Found found = candidatesAmong(potential, state, attempt);
    Candidate usual = found.best();
    if (usual == null) {
      return found;
    }
    List<PodInfo> evicted = usual.victims().stream().filter(pod -> !pod.terminating() && !handle.room().isLeaving(pod)).toList();
    for (Avoidance avoidance : avoidedNodes.after(List.of(attempt.preemptor.withNodeName(usual.node())), evicted, handle.snapshot())) {
      Found elsewhere = candidatesAmong(potential.stream().filter(node -> !avoidance.covers(node.name())).toList(), state, attempt);
      Candidate other = elsewhere.best();
      if (other != null && avoidance.accepts(priceOf(other), priceOf(usual))) {
        return elsewhere;
      }
    }
    return found;
  }

  private VictimPrice priceOf(Candidate candidate) {
    return avoidedNodes.priceOf(candidate.victims(), candidate.pdbViolations());
  }

  private Found candidatesAmong(List<NodeInfo> potential, CycleState state, Attempt attempt) {
    // Without such nodes PreFilter may have ended early, and later plugins have no state for a signature.
    KnownTrials.OfPod earlier = potential.isEmpty() ? null : known.of(state, attempt);
    List<Candidate> violating = new ArrayList<>();
    List<NodeInfo> others = new ArrayList<>();
    List<Status> reasons = new ArrayList<>();
    Status error = Status.SUCCESS;
    int count = potential.size();
    int enough = args.enoughOf(count);
    List<Candidate> found = new ArrayList<>(enough);
    NodeTrial.Result.Fits best = null;
    var noVictims = new NodeTrial.Result.Not(NodeTrial.noVictims(attempt.preemptor));
    int at = count == 0 ? 0 : handle.random().nextInt(count);
    for (int i = 0; i < count && (found.isEmpty() || found.size() + violating.size() < enough); i++) {
      NodeInfo node = potential.get(at);
      at = at + 1 == count ? 0 : at + 1;
      NodeTrial.Result result = earlier == null ? null : earlier.find(node);
      if (result instanceof NodeTrial.Result.Fits cached && hasHangingVictim(cached.candidate())) {
        result = null; // no event tells the cache that a pod has begun to hang
      }
      if (result == null && !attempt.mayHaveVictims(node)) {
        result = noVictims;
      } else if (result == null) {
        NodeTrial trial = new NodeTrial(handle.runner(), attempt, budgets, state.copy(), node);
        result = trial.run();
        if (earlier != null && trial.isLasting()) {
          earlier.put(node, result, trial.ranFilter());
        }
      }
      if (result instanceof NodeTrial.Result.Fits fits) {
        List<Candidate> list = fits.cost().pdbViolations() == 0 ? found : violating;
        if (list.size() < enough) {
          list.add(fits.candidate());
          best = best == null || fits.cost().isBelow(best.cost()) ? fits : best;
        }
      } else if (result instanceof NodeTrial.Result.Not not) {
        others.add(node);
        reasons.add(not.status());
        error = error.isSuccess() && not.status().isError() ? not.status() : error;
      }
    }
    found.addAll(violating);
    return new Found(Collections.unmodifiableList(found), best == null ? null : best.candidate(), best == null ? null : best.cost(),
        others, reasons, error);
  }
}
