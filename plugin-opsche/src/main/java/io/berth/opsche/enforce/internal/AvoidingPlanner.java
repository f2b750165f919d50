package io.berth.opsche.enforce.internal;

import io.berth.framework.Cancellation;
import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.plan.Cut;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.opsche.snapshot.Pin;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.solver.Problem;
import io.berth.opsche.solver.internal.Planner;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.base.AdmissionFailures;
import io.berth.services.internal.victims.Avoidance;
import io.berth.services.internal.victims.AvoidedNodes;
import io.berth.services.internal.victims.VictimPrice;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plans again if a plan makes room on the {@link AvoidedNodes}. */
final class AvoidingPlanner {
  private static final Pin BESIDE_HANGING_POD = Pin.ofVictimRule("an evicted pod hangs on its node");

  private final Handle handle;
  private final Planner planner;
  private final AvoidedNodes avoidedNodes;
  private final AdmissionFailures admissionFailures;

  AvoidingPlanner(Handle handle, Planner planner, SchedulerServices services) {
    this.handle = handle;
    this.planner = planner;
    this.avoidedNodes = services.avoidedNodes;
    this.admissionFailures = services.admissionFailures;
  }

  private record Run(Problem problem, Cancellation cancellation, Runnable onSolving, Runnable onValidating) {}

  /** As in {@link Planner#plan}, the stage completes normally, and a valid plan is delivered in the task that has validated it. */
  CompletionStage<Planner.Result> plan(Problem problem, Cancellation cancellation, Runnable onSolving, Runnable onValidating) {
    return planner.plan(problem, cancellation, onSolving, onValidating).thenCompose(usual -> {
      List<Avoidance> searches = usual.kind() == Planner.Kind.VALID ? searchesAfter(usual.plan()) : List.of();
      return searches.isEmpty() ? CompletableFuture.completedStage(usual)
          : planAgain(new Run(problem, cancellation, onSolving, onValidating), usual.plan(), searches);
    }).exceptionally(failure -> new Planner.Result(Planner.Kind.FAILED, Plan.EMPTY, "the plan could not be validated: " + failure, 0));
  }

  private List<Avoidance> searchesAfter(Plan usual) {
    List<PodInfo> placed = usual.placements().stream().map(step -> step.pod().info().withNodeName(step.to())).toList();
    return avoidedNodes.after(placed, podsOf(usual.victims()), handle.planning().currentSnapshot());
  }

  private CompletionStage<Planner.Result> planAgain(Run run, Plan usual, List<Avoidance> searches) {
    if (searches.isEmpty()) {
      run.onValidating.run(); // the cluster may have changed during the further searches
      return CompletableFuture.completedStage(planner.validate(usual, run.problem.goal(), run.problem.maxMoves(), run.cancellation));
    }
    Avoidance avoidance = searches.getFirst();
    return planner.plan(restricted(run.problem, avoidance), run.cancellation, run.onSolving, run.onValidating)
        .thenCompose(elsewhere -> elsewhere.kind() == Planner.Kind.CANCELLED || replaces(elsewhere.plan(), usual, avoidance)
            ? CompletableFuture.completedStage(elsewhere)
            : planAgain(run, usual, searches.subList(1, searches.size())));
  }

  /** A plan serves several jobs, and a rejecting node is closed only to those whose pods it has rejected. */
  private Problem restricted(Problem problem, Avoidance avoidance) {
    PlanSnapshot snapshot = problem.snapshot();
    List<Cut> cuts = Stream.concat(snapshot.pending().stream(), snapshot.gangs().stream().flatMap(List::stream))
        .flatMap(pod -> admissionFailures.avoidedBy(List.of(pod.info())).stream().filter(avoidance.rejecting()::contains).sorted()
            .map(node -> new Cut(pod.uid(), node, List.of())))
        .toList();
    return problem.withSnapshot(snapshot.pinning(avoidance.hanging(), BESIDE_HANGING_POD)).plusCuts(cuts);
  }

  /** The other plan must serve a pod of the usual one. Any others that it leaves out get the next run. */
  private boolean replaces(Plan elsewhere, Plan usual, Avoidance avoidance) {
    Set<String> served = podsOf(usual.placements()).stream().map(PodInfo::uid).collect(Collectors.toSet());
    return podsOf(elsewhere.placements()).stream().map(PodInfo::uid).anyMatch(served::contains)
        && avoidance.accepts(priceOf(elsewhere), priceOf(usual));
  }

  private VictimPrice priceOf(Plan plan) {
    return avoidedNodes.priceOf(podsOf(plan.victims()), 0);
  }

  private static List<PodInfo> podsOf(List<Step> steps) {
    return steps.stream().map(step -> step.pod().info()).toList();
  }
}
