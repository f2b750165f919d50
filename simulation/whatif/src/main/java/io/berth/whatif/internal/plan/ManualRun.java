package io.berth.whatif.internal.plan;

import io.berth.framework.cluster.EvictionOutcome;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.opsche.snapshot.Pin;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.simulator.InMemoryCluster;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.engine.Transition;
import io.berth.whatif.internal.input.UnderWay;
import io.berth.whatif.internal.report.TableReport;
import io.berth.whatif.internal.workload.Owner;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.Workloads;
import io.berth.whatif.result.ByHand;
import io.berth.whatif.result.ByHand.Verdict;
import io.berth.whatif.result.ManualStep;
import io.berth.whatif.result.PlanCost;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One run of a plan's manual steps in a simulation with the controllers and the ordinary scheduler. Replicas are interchangeable, so the
 * result is judged by the number of pods with a node that each controller has.
 */
final class ManualRun {
  /** The beginning of the reason of a plan that would lose a pod, whoever carries it out. */
  static final String REFUSED = "admission refuses the replacement of pod ";

  /** Each one costs a simulation of the whole cluster. */
  private static final int MOST_INTERRUPTIONS = 6;

  /** The verdict, and the node that each of the plan's pods or its replacement got; empty if none. */
  record Outcome(ByHand byHand, Map<SnapshotPod, String> nodes, List<PlanCost> lostAlternatives) {

    boolean comesTrue() {
      return byHand.verdict() == Verdict.COMES_TRUE;
    }

    Outcome with(Verdict verdict, String reason) {
      return new Outcome(new ByHand(verdict, reason, byHand.steps()), nodes, lostAlternatives);
    }

    /** Returns a failure if the plan harms any of these workloads, and has not failed otherwise. */
    Outcome harming(List<String> workloads) {
      return workloads.isEmpty() || byHand.verdict() == Verdict.FAILS ? this
          : with(Verdict.FAILS, "the plan and the changes under way leave too little room for " + TableReport.names(workloads));
    }
  }

  private final Simulation simulation;
  private final InMemoryCluster cluster;
  private final PlanSnapshot snapshot;
  private final Plan plan;
  private final Set<String> emptied;
  /** The number of pods with a node that each {@link #owner} has in the snapshot. */
  private final Map<String, Integer> running = new HashMap<>();
  private final List<Step> awaited = new ArrayList<>();
  /** The reason why a wait of the script may never end; empty if there is none. */
  private String endlessWait = "";

  /** Takes a simulation of the plan's input, in which the scheduler has done what it can without a step. */
  ManualRun(Simulation simulation, PlanSnapshot snapshot, Plan plan, Set<String> emptied) {
    this.simulation = simulation;
    this.snapshot = snapshot;
    this.plan = plan;
    this.emptied = emptied;
    cluster = simulation.world().cluster();
    runningPods().forEach(pod -> running.merge(owner(pod), 1, Integer::sum));
  }

  Outcome play(Steering.Procedure procedure) {
    List<SnapshotPod> victims = preempted();
    if (!victims.isEmpty()) { // the steps were made for a cluster that the scheduler does not leave as it is
      String preempts = "the scheduler preempts " + TableReport.names(victims.stream().map(SnapshotPod::toString).toList());
      Optional<String> failure = shortfall().map(what -> preempts + " of its own accord, and then " + what);
      return outcome(failure, failure.isPresent() ? "" : preempts + " of its own accord, and may choose other victims", List.of());
    }
    Optional<String> failure = procedure.steps().stream().flatMap(step -> take(step).stream()).findFirst();
    simulation.settle();
    return outcome(failure.or(this::shortfall), endlessWait.isEmpty() ? procedure.doubt() : endlessWait, procedure.steps());
  }

  /**
   * Returns the numbers of steps after which the changes under way are tried to end, besides before the first. A pod that comes back
   * between two evictions finds most nodes cordoned, and may take the room of a later move. Of many such moments, only a few are tried.
   */
  static List<Integer> interruptions(List<ManualStep> steps, Set<String> emptied) {
    // The first run covers the moment at which only the emptied nodes are cordoned.
    long covered = steps.stream().takeWhile(step -> step.action() == ManualStep.Action.CORDON && emptied.containsAll(step.nodes())).count();
    List<Integer> evictions =
        IntStream.range((int) covered + 1, steps.size()).filter(i -> steps.get(i).action() == ManualStep.Action.EVICT).boxed().toList();
    int tried = Math.min(evictions.size(), MOST_INTERRUPTIONS);
    Stream<Integer> spread = IntStream.range(0, tried).mapToObj(i -> evictions.get(i * evictions.size() / tried));
    return Stream.concat(Stream.of(steps.size()), spread).toList();
  }

  /** Takes the steps without a verdict, and lets the changes under way end after so many of them. */
  void playInterrupted(List<ManualStep> steps, int before, UnderWay underWay) {
    steps.subList(0, before).forEach(this::take);
    new Transition(underWay, simulation).finish(emptied);
    steps.subList(before, steps.size()).forEach(this::take);
    simulation.settle();
  }

  /** Returns the reason if the step cannot be taken. */
  private Optional<String> take(ManualStep step) {
    switch (step.action()) {
      case CORDON, UNCORDON ->
          step.nodes().stream().filter(node -> cluster.node(node) != null) // a leaving node may be gone
              .forEach(node -> simulation.controlPlane().nodes().cordon(node, step.action() == ManualStep.Action.CORDON));
      case WAIT -> simulation.settle();
      case EVICT -> {
        return evict(step.pods());
      }
    }
    simulation.controlPlane().runDue();
    return step.action() == ManualStep.Action.WAIT ? unmetWait(step.pods()) : Optional.empty();
  }

  private Optional<String> evict(List<Step> victims) {
    Map<SnapshotPod, CompletableFuture<EvictionOutcome>> answers = new LinkedHashMap<>();
    for (Step victim : victims) {
      Pod pod = cluster.get(ResourceKind.PODS, victim.pod().info().namespace(), victim.pod().info().name());
      if (pod == null) {
        return Optional.of("pod " + victim.pod() + " is deleted before its step");
      }
      answers.put(victim.pod(), cluster.evict(ObjectRef.of(ResourceKind.PODS, pod), null).toCompletableFuture());
    }
    simulation.controlPlane().runDue();
    return answers.entrySet().stream()
        .filter(answer -> !(answer.getValue().getNow(null) instanceof EvictionOutcome.Evicted))
        .map(answer -> "the eviction of pod " + answer.getKey() + " is refused")
        .findFirst();
  }

  private Optional<String> unmetWait(List<Step> steps) {
    awaited.addAll(steps);
    List<SnapshotPod> pods = steps.stream().map(Step::pod).toList();
    List<SnapshotPod> scaledDown = pods.stream().filter(this::isScaledDown).toList();
    if (endlessWait.isEmpty() && !scaledDown.isEmpty() && missingPod(awaited, scaledDown, pod -> false).isPresent()) {
      endlessWait = "a rollout scales down the ReplicaSet of " + TableReport.names(scaledDown.stream().map(SnapshotPod::toString).toList())
          + ", so the wait for its replicas may never end";
    }
    return missingPod(awaited, pods, this::isScaledDown);
  }

  /** Returns the first way in which the cluster is worse off than the plan promises. */
  private Optional<String> shortfall() {
    List<SnapshotPod> pods = Stream.concat(plan.steps().stream().map(Step::pod), preempted().stream()).toList();
    return missingPod(plan.steps(), pods, this::isScaledDown)
        .or(() -> activePods()
            .filter(pod -> emptied.contains(PodStates.node(pod)) && !Workloads.isNodeAgent(pod))
            .map(pod -> "pod " + Workloads.key(pod) + " ends on node " + PodStates.node(pod))
            .findFirst());
  }

  /** Names the first of the pods whose owner has fewer pods with a node than it should have after these steps. */
  private Optional<String> missingPod(List<Step> done, List<SnapshotPod> pods, Predicate<SnapshotPod> needsNoReplacement) {
    Map<String, Integer> lacking = new HashMap<>(running);
    done.stream().filter(step -> !step.isMove())
        .forEach(step -> lacking.merge(owner(step.pod()), step.isPlacement() ? 1 : -1, Integer::sum));
    Set<String> waiting = new HashSet<>();
    Set<String> names = pods.stream().map(pod -> ownerName(pod.info().pod())).collect(Collectors.toSet());
    cluster.list(ResourceKind.PODS).stream().filter(pod -> names.contains(ownerName(pod)) && PodStates.isActive(pod)).forEach(pod -> {
      if (PodStates.isBound(pod)) {
        lacking.merge(owner(pod), -1, Integer::sum);
      } else {
        waiting.add(owner(pod));
      }
    });
    return pods.stream()
        .filter(pod -> lacking.getOrDefault(owner(pod), 0) > 0 && (waiting.contains(owner(pod)) || !needsNoReplacement.test(pod)))
        .map(pod -> !waiting.contains(owner(pod)) ? whyNotReplaced(pod)
            : (pod.isPending() ? "pod " : "the replacement of pod ") + pod + " stays pending")
        .findFirst();
  }

  private String whyNotReplaced(SnapshotPod pod) {
    String workload = Workloads.subject(Workloads.root(pod.info().pod(), cluster));
    return simulation.controlPlane().shortfalls().stream().filter(each -> each.isRefusal() && each.workload().equals(workload)).findFirst()
        .map(refusal -> REFUSED + pod + " (" + refusal.sentence() + ")").orElse("no controller replaces pod " + pod);
  }

  /** A rollout that the plan sets going again takes replicas from the old ReplicaSet. */
  private boolean isScaledDown(SnapshotPod pod) {
    return Workloads.owner(pod.info().pod(), cluster) instanceof ReplicaSet set
        && Objects.requireNonNullElse(set.getSpec().getReplicas(), 1) < running.getOrDefault(owner(pod), 0);
  }

  private Outcome outcome(Optional<String> failure, String doubt, List<ManualStep> steps) {
    Verdict verdict = failure.isPresent() ? Verdict.FAILS : doubt.isEmpty() ? Verdict.COMES_TRUE : Verdict.UNCERTAIN;
    String reason = Stream.concat(failure.stream(), Stream.of(doubt)).filter(part -> !part.isEmpty()).collect(Collectors.joining("; "));
    return new Outcome(new ByHand(verdict, reason, steps), destinations(), simulation.lostAlternatives());
  }

  /** Gives the nodes of each owner's new pods to its pods in the plan, first to those that the plan sends there. */
  private Map<SnapshotPod, String> destinations() {
    Map<String, List<String>> nodes = new HashMap<>();
    activePods().filter(PodStates::isBound)
        .forEach(pod -> nodes.computeIfAbsent(owner(pod), key -> new ArrayList<>()).add(PodStates.node(pod)));
    Set<SnapshotPod> planned = plan.steps().stream().map(Step::pod).collect(Collectors.toSet());
    Function<SnapshotPod, List<String>> ofOwner = pod -> nodes.computeIfAbsent(owner(pod), key -> new ArrayList<>());
    runningPods().filter(pod -> !planned.contains(pod)).forEach(pod -> ofOwner.apply(pod).remove(pod.node()));
    Map<SnapshotPod, String> destinations = new HashMap<>();
    for (Step step : plan.steps()) {
      if (step.isEviction() || ofOwner.apply(step.pod()).remove(step.to())) {
        destinations.put(step.pod(), step.to());
      }
    }
    for (Step step : plan.steps()) {
      destinations.computeIfAbsent(step.pod(), pod -> ofOwner.apply(pod).isEmpty() ? step.to() : ofOwner.apply(pod).remove(0));
    }
    return destinations;
  }

  private List<SnapshotPod> preempted() {
    Set<String> keys = simulation.world().preempted().stream().map(each -> each.namespace() + "/" + each.pod()).collect(Collectors.toSet());
    return runningPods().filter(pod -> keys.contains(pod.info().key())).toList();
  }

  private Stream<SnapshotPod> runningPods() {
    return snapshot.pods().stream().filter(pod -> !pod.isPending() && pod.occupiesNode() && !Pin.NOMINATED.equals(pod.pin()));
  }

  private Stream<Pod> activePods() {
    return cluster.list(ResourceKind.PODS).stream().filter(PodStates::isActive);
  }

  /** Returns a part of the {@link #owner} that is cheap enough to read for all pods after each step. */
  private static String ownerName(Pod pod) {
    OwnerReference owner = OwnerReferences.controllerOf(pod);
    return owner == null ? pod.getMetadata().getName() : owner.getName();
  }

  private static String owner(SnapshotPod pod) {
    return owner(pod.info().pod());
  }

  private static String owner(Pod pod) {
    return Owner.of(pod).map(owner -> owner.kind() + "/" + owner.namespace() + "/" + owner.name()).orElseGet(() -> Workloads.key(pod));
  }
}
