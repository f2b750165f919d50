package io.berth.whatif.internal.plan;

import static io.berth.manifests.Problem.ofFile;

import io.berth.app.config.SchedulerConfiguration;
import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.Plugin;
import io.berth.framework.PodWait;
import io.berth.framework.Profile;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.manifests.Problems;
import io.berth.objects.internal.Plurals;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.enforce.internal.TemporaryRefusals;
import io.berth.opsche.plan.Goal;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.opsche.plan.internal.Obstacles;
import io.berth.opsche.snapshot.Pin;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.Pods;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.opsche.snapshot.internal.SnapshotReader;
import io.berth.opsche.solver.Problem;
import io.berth.opsche.solver.Solver;
import io.berth.opsche.solver.internal.Planner;
import io.berth.services.internal.SchedulerServices;
import io.berth.simulator.VirtualTime;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.input.InputGaps;
import io.berth.whatif.internal.input.InputReader;
import io.berth.whatif.internal.input.Progress;
import io.berth.whatif.internal.input.SimulationInput;
import io.berth.whatif.internal.report.Renderer;
import io.berth.whatif.result.ByHand;
import io.berth.whatif.result.ManualStep;
import io.berth.whatif.result.PlanCost;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A request for a plan, and its evaluation on a cluster read from files.
 *
 * @param plugin the arguments of the plugin to which the plan will be submitted, or {@code null} if a person carries it out
 */
public record Question(Goal goal, Solver solver, Duration timeLimit, int maxMoves, Set<Pin> lifted, @Nullable Savings savings,
    @Nullable OpscheArgs plugin) {
  /** The results of the scheduler's thread. */
  private record Found(PlanSnapshot snapshot, Goal goal, Planner.Result result, Map<String, String> pending,
      Map<String, List<String>> kept, Steering.Procedure procedure) {

    Set<String> emptiedNodes() {
      return emptied(goal, snapshot, result.plan());
    }
  }

  /** A search, the manual run of its plan, and sentences on what the changes under way have cost it. */
  private record Attempt(Found found, ManualRun.Outcome played, List<String> notes) {
    Attempt(Found found, ManualRun.Outcome played) {
      this(found, played, List.of());
    }

    int emptiedNodes() {
      return found.emptiedNodes().size();
    }
  }

  /**
   * A plugin without extension points that gives the command a handle. It takes the place of the plugin that enforces plans.
   *
   * @param presumed the {@link ProtectedPods} that count as running, by key
   */
  private record Probe(Handle handle, SnapshotReader reader, Lister<Pod> pods, Map<String, PodInfo> presumed)
      implements
        Plugin,
        BuiltInPlugin {
    @Override
    public String name() {
      return SnapshotReader.PLUGIN;
    }

    @Override
    public Set<ResourceKind<?>> optionalKinds() {
      return SnapshotReader.OPTIONAL_KINDS;
    }
  }

  /** Returns the report, or {@code null} after reporting errors. The input is passed to {@code inspect} before the search. */
  public @Nullable PlanReport answer(InputReader.Request request, Consumer<SimulationInput> inspect,
      SchedulerConfiguration configuration, Progress progress, Problems problems, Renderer renderer) {
    List<Probe> probes = new ArrayList<>();
    FrozenCluster cluster = FrozenCluster.read(request, withProbe(configuration, probes::add), progress, problems, renderer);
    if (cluster == null) {
      return null;
    }
    try (cluster) {
      inspect.accept(cluster.input());
      SchedulerConfiguration ordinary = configuration.without(SnapshotReader.PLUGIN);
      Forecast forecast = cluster.forecast(ordinary, problems);
      Probe probe = probes.get(probes.size() - 1); // an earlier scheduler may have served only to read the input
      if (goal.choosesNodes()) {
        cluster.forbidRemoval(forecast.nodesOfNewPods().keySet());
      }
      prepare(cluster, probe);
      Function<Map<String, String>, Optional<Attempt>> attempt = keptNodes -> progress
          .during("searching for a plan", () -> findWithCordons(cluster, () -> find(cluster.time(), probe, forecast, keptNodes, problems)))
          .map(found -> new Attempt(found,
              progress.during("playing the plan's steps", () -> play(found, forecast, cluster, ordinary, problems))));
      return inTwoAttempts(forecast, attempt)
          .map(each -> progress.during("playing the plan's steps", () -> complete(each, cluster, ordinary, probe.handle(), problems)))
          .orElse(null);
    } catch (FrozenCluster.UnplayableException e) {
      problems.error(ofFile("the plan cannot be simulated", String.valueOf(e.getMessage()), ""));
      return null;
    }
  }

  /**
   * The first search proposes no node for removal that gets a pod of the forecast, since that pod may arrive before the cordon. It may
   * fill those nodes, since most such pods have a choice. If its plan does not come true, a second search leaves them alone. Nodes that the
   * user has named are given up only if the first plan fails.
   */
  private Optional<Attempt> inTwoAttempts(Forecast forecast, Function<Map<String, String>, Optional<Attempt>> attempt) {
    Map<String, String> kept = new TreeMap<>(goal.choosesNodes() ? forecast.unremovableNodes() : Map.of());
    return attempt.apply(kept).flatMap(first -> {
      boolean fails = first.played.byHand().verdict() == ByHand.Verdict.FAILS;
      Set<String> placedByPlan =
          first.found.result.plan().placements().stream().map(step -> step.pod().info().key()).collect(Collectors.toSet());
      Map<String, String> needed = forecast.neededNodes(placedByPlan);
      if (first.played.comesTrue() || !(fails || goal.choosesNodes()) || kept.keySet().containsAll(needed.keySet())) {
        return Optional.of(first);
      }
      needed.forEach(kept::putIfAbsent);
      return attempt.apply(kept).map(second -> new Attempt(second.found, second.played, costOfChanges(first, second)));
    });
  }

  private List<String> costOfChanges(Attempt first, Attempt second) {
    List<String> notes = new ArrayList<>();
    if (goal.choosesNodes() && first.emptiedNodes() > second.emptiedNodes()) {
      notes.add("A plan that leaves no room for the changes under way would empty " + Plurals.count(first.emptiedNodes(), "node")
          + ", but is not safe now.");
    }
    if (!second.played.comesTrue()) {
      notes.add("Pods that start during the changes under way may take the room of a step, so ask again after those changes.");
    }
    return notes;
  }

  private void prepare(FrozenCluster cluster, Probe probe) {
    cluster.closeLeavingNodes(goal.nodes());
    cluster.time().run();
    CompletableFuture<Void> bound = CompletableFuture.runAsync(
        () -> ProtectedPods.bind(probe.handle(), goal).forEach(pod -> probe.presumed().put(pod.key(), pod)),
        probe.handle().schedulingExecutor());
    cluster.time().advance(Duration.ofSeconds(1));
    bound.join();
    // This scheduler runs no cycles, before which queues would restrict the alternatives of claims.
    probe.handle().schedulingExecutor().execute(
        () -> SchedulerServices.of(probe.handle()).queueRules.get().attemptsBegin(probe.handle().podGroups(), probe.reader().pending()));
  }

  /** Searches, and then again with the taint of a cordon on as many {@link CordonCandidates} as can be emptied. */
  private static Optional<Found> findWithCordons(FrozenCluster cluster, Supplier<Optional<Found>> search) {
    return search.get().map(first -> {
      Found best = first;
      for (String key : CordonCandidates.keys(first.snapshot)) {
        best = emptyMore(best, CordonCandidates.besides(best.emptiedNodes(), key, first.goal, first.snapshot), cluster, search);
      }
      return best;
    });
  }

  /** Finds the number of domains that can be emptied too by bisection, which begins with all of them. */
  private static Found emptyMore(Found before, List<List<String>> domains, FrozenCluster cluster, Supplier<Optional<Found>> search) {
    Found best = before;
    int possible = 0;
    int impossible = domains.size() + 1;
    for (int count = domains.size(); count > possible; count = (possible + impossible) / 2) {
      List<String> nodes = Stream.concat(before.emptiedNodes().stream(), domains.stream().limit(count).flatMap(List::stream)).toList();
      Found next = cluster.whileTainted(nodes, search).orElse(before);
      if (next.emptiedNodes().containsAll(nodes) && next.pending.size() <= before.pending.size()) {
        best = next;
        possible = count;
      } else {
        impossible = count;
      }
    }
    return best;
  }

  private Optional<Found> find(VirtualTime time, Probe probe, Forecast forecast, Map<String, String> keptNodes, Problems problems) {
    var awaited = new AwaitedSolver(solver, time);
    CompletableFuture<Optional<Found>> found = CompletableFuture
        .supplyAsync(() -> search(probe, awaited, forecast, keptNodes, problems), probe.handle().schedulingExecutor())
        .thenCompose(Function.identity());
    awaited.runUntilDone(found);
    return found.join();
  }

  private PlanReport complete(Attempt attempt, FrozenCluster cluster, SchedulerConfiguration ordinary, Handle handle, Problems problems) {
    Found found = attempt.found;
    ManualRun.Outcome played = attempt.played;
    PlanSnapshot snapshot = found.snapshot;
    Plan plan = found.result.plan();
    Stream<SnapshotPod> pods = Stream.concat(snapshot.pending().stream(), plan.victims().stream().map(Step::pod));
    cluster.warnOfGaps(pods.map(pod -> pod.info().pod()).toList(), problems);
    InputGaps.warnOfUncheckedMoves(cluster.input().manifests(), plan.moves().stream().map(step -> step.pod().info().pod()).toList(),
        problems);
    cluster.warnOfDeletedPods(problems);
    warnOfHeldPods(found, handle, problems);
    plan.moves().stream().map(Step::pod).filter(SnapshotPod::hasUncheckedVolumes).forEach(pod -> problems.guess("ignored volumes",
        ofPod(pod.toString(), "is moved as if it had no volumes", "its data may not be reachable from the new node")));
    Set<String> emptied = emptied(found.goal, snapshot, plan);
    cluster.warnOfUnscheduledPods(emptied.isEmpty() ? Set.of() : found.pending.keySet(), problems);
    if (emptied.isEmpty() || !goal.nodes().isEmpty()) {
      cluster.warnOfOtherSchedulers(snapshot, found.kept, problems);
    }
    Map<SnapshotPod, String> nodes = played.comesTrue()
        ? played.nodes()
        : plan.steps().stream().collect(Collectors.toMap(Step::pod, Step::to));
    Map<String, Object> drain = goal.nodes().isEmpty() ? Map.of() : cluster.drain(goal.nodes().stream().sorted().toList(), ordinary);
    List<PlanCost> costs =
        Stream.concat(PlanCosts.of(snapshot, nodes, emptied, ordinary.gates()).stream(), played.lostAlternatives().stream()).toList();
    return new PlanReport(snapshot, found.goal, savings, found.result, found.pending, found.kept, played.byHand(), nodes,
        costs, drain, cluster.givenPods(), cluster.nodeUids(), cluster.draGpus(), cluster.lacksPods(),
        Stream.concat(cluster.premises().stream(), attempt.notes.stream()).toList());
  }

  /** A plan takes the first answer of a custom PreEnqueue plugin as final, although that plugin may only be waiting for a service. */
  private static void warnOfHeldPods(Found found, Handle handle, Problems problems) {
    String why = "the plan does not wait for a plugin to admit a pod, so a better one may exist";
    for (SnapshotPod pod : found.snapshot.pods()) {
      Pin pin = pod.pin();
      boolean mayMatter = !found.pending.isEmpty() || found.kept.containsKey(pod.info().nodeName());
      if (mayMatter && pin != null && pin.name().equals(TemporaryRefusals.BLOCKED_REPLACEMENT)) {
        problems.guess("blocked replacements", ofPod(pod.toString(), pin.description(), why));
      }
    }
    for (PodWait wait : handle.podWaits()) {
      wait.holds().keySet().stream().filter(SchedulerServices.of(handle).rejectionKinds::isCustom).forEach(plugin -> problems
          .guess("pods held by " + plugin,
              ofPod(wait.pod().key(), "gets no room, because plugin " + plugin + " holds it back", why)));
    }
  }

  /** The pod is the subject, so that the same guess of a simulation is not counted again. */
  private static io.berth.manifests.Problem ofPod(String key, String what, String advice) {
    return new io.berth.manifests.Problem(null, "Pod " + key, "", what, advice);
  }

  /**
   * Plays the plan with the emptied nodes cordoned from the start. In a cluster that runs, the scheduler may try the pending pods before
   * a person can cordon, so a plan is certain only if it comes true in that order too. The changes under way may end before,
   * between or after the steps, and must find their room in each case.
   */
  private static ManualRun.Outcome play(Found found, Forecast forecast, FrozenCluster cluster, SchedulerConfiguration ordinary,
      Problems problems) {
    Plan plan = found.result.plan();
    Set<String> emptied = emptied(found.goal, found.snapshot, plan);
    if (plan.isEmpty() && emptied.isEmpty()) {
      return new ManualRun.Outcome(new ByHand(ByHand.Verdict.COMES_TRUE, "", List.of()), Map.of(), List.of());
    }
    Function<Simulation, ManualRun> manualRun = simulation -> new ManualRun(simulation, found.snapshot, plan, emptied);
    Function<Set<String>, ManualRun.Outcome> afterCordonOf = nodes -> cluster.simulate(ordinary, inquiry -> {
      Simulation simulation = inquiry.startForPlan(nodes, emptied);
      ManualRun.Outcome outcome = manualRun.apply(simulation).play(found.procedure);
      simulation.warnOfWaits(problems);
      return outcome.harming(forecast.harmedBy(plan, simulation));
    });

    ManualRun.Outcome played = afterCordonOf.apply(emptied);
    List<ManualStep> steps = found.procedure.steps();
    if (forecast.hasArrivals() && !plan.isEmpty() && played.byHand().verdict() != ByHand.Verdict.FAILS) {
      played = played.harming(ManualRun.interruptions(steps, emptied).stream().map(before -> cluster.simulate(ordinary, inquiry -> {
        Simulation simulation = inquiry.startUnsettled(emptied);
        manualRun.apply(simulation).playInterrupted(steps, before, inquiry.underWay());
        return forecast.harmedBy(plan, simulation);
      })).filter(harmed -> !harmed.isEmpty()).findFirst().orElse(List.of()));
    }
    boolean podsArrive = forecast.hasArrivals() || !found.snapshot.pending().isEmpty();
    if (!played.comesTrue() || emptied.isEmpty() || !podsArrive || cluster.lacksPods()) {
      return played;
    }
    ByHand late = afterCordonOf.apply(Set.of()).byHand();
    if (late.verdict() == ByHand.Verdict.COMES_TRUE && found.procedure.race().isEmpty()) {
      return played;
    }
    String reason = late.reason().isEmpty() ? found.procedure.race() : "if the scheduler is quicker than the cordon, " + late.reason();
    return played.with(ByHand.Verdict.UNCERTAIN, reason);
  }

  private SchedulerConfiguration withProbe(SchedulerConfiguration given, Consumer<Probe> created) {
    List<Profile> profiles = new ArrayList<>(given.without(SnapshotReader.PLUGIN).profiles());
    Set<String> names = profiles.stream().map(Profile::schedulerName).collect(Collectors.toSet());
    profiles.set(0, profiles.get(0).toBuilder().enable(SnapshotReader.PLUGIN, handle -> {
      Map<String, PodInfo> presumed = new TreeMap<>();
      var reader = new SnapshotReader(handle, names::contains, lifted, pod -> plugin == null && !presumed.containsKey(pod.key()));
      SchedulerServices.of(handle).planPremises.readFromFile();
      if (plugin != null) {
        SchedulerServices.of(handle).planPremises.planForSubmission(!goal.equals(Goal.PLACE_PENDING));
      }
      if (plugin == null ? !lifted.contains(Pin.LAST_READY) : plugin.protectServices()) {
        reader.protectServices();
      }
      var probe = new Probe(handle, reader, handle.lister(ResourceKind.PODS), presumed);
      created.accept(probe);
      return probe;
    }).build());
    return given.withProfiles(profiles).withGates(plugin != null ? given.gates() : given.gates().with(FeatureGates.DRA_PREEMPTION, true));
  }

  private CompletionStage<Optional<Found>> search(Probe probe, Solver awaited, Forecast forecast, Map<String, String> keptNodes,
      Problems problems) {
    Map<String, String> startingNodes = withWholeGangs(forecast.startingNodeByPod(), probe);
    List<PodInfo> unserved = probe.reader().pending().stream().filter(pod -> !startingNodes.containsKey(pod.key())).toList();
    PlanSnapshot snapshot = probe.reader().take(latestStart(probe.handle()), unserved).keeping(keptNodes);
    goal.nodes().stream().filter(name -> snapshot.node(name) == null).forEach(name -> problems
        .error(ofFile("--empty " + name, "the input has no node of this name", "use the names that kubectl get nodes prints")));
    Goal valued = savings == null
        ? goal
        : goal.withSavings(savings.of(snapshot, snapshot.nodes().stream().filter(goal::wantsEmpty).toList(), problems));
    if (problems.hasErrors()) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    Problem problem = Problem.of(snapshot).withGoal(valued).withTimeLimit(timeLimit).withMaxMoves(maxMoves);
    return new Planner(probe.handle(), probe.reader(), awaited).plan(problem).thenApply(validated -> {
      Planner.Result result = inTermsOf(snapshot, validated);
      var obstacles = new Obstacles(probe.handle(), snapshot, valued, result.plan());
      Map<String, String> pending = new TreeMap<>(obstacles.ofPendingPods());
      probe.pods().list().stream()
          .filter(pod -> pod.getSpec().getNodeName() == null || pod.getSpec().getNodeName().isEmpty())
          .map(pod -> PodInfo.of(pod, probe.handle().effectiveRequests()))
          .forEach(pod -> whyNotPlanned(pod, snapshot, probe.handle()).ifPresent(why -> pending.put(pod.key(), "not planned: it " + why)));
      startingNodes.forEach((pod, node) -> pending.replace(pod, "it needs no move, and waits for node " + node + " to start"));
      PlanSnapshot seen = withMembersPending(snapshot);
      Map<String, List<String>> kept = kept(obstacles, snapshot);
      if (goal.choosesNodes()) {
        forecast.nodesOfNewPods().forEach((node, why) -> kept.replace(node, List.of("it " + keptNodes.getOrDefault(node, why))));
      }
      return Optional.of(new Found(seen, valued, result, pending, kept, steer(probe, seen, result.plan())));
    });
  }

  /** A gang waits for a starting node if one of its members does. */
  private static Map<String, String> withWholeGangs(Map<String, String> nodeByPod, Probe probe) {
    Map<PodGroupState, String> nodeByGang = new LinkedHashMap<>();
    for (PodInfo pod : probe.reader().pending()) {
      if (nodeByPod.containsKey(pod.key()) && !probe.handle().podGroups().canBePlacedAlone(pod)) {
        nodeByGang.putIfAbsent(probe.handle().podGroups().of(pod), nodeByPod.get(pod.key()));
      }
    }
    Map<String, String> all = new TreeMap<>(nodeByPod);
    nodeByGang.forEach((gang, node) -> gang.pending().forEach(member -> all.putIfAbsent(member.key(), node)));
    return all;
  }

  /** Returns what keeps each node in use. A pod that only an operator's unknown reaction keeps is named with the way out. */
  private Map<String, List<String>> kept(Obstacles obstacles, PlanSnapshot snapshot) {
    String name = Pin.OPERATOR_MANAGED.name();
    Set<String> liftable = snapshot.pods().stream().filter(pod -> pod.pin() != null && pod.pin().name().equals(name))
        .map(pod -> "pod " + pod + " " + pod.pin().description()).collect(Collectors.toSet());
    Map<String, List<String>> kept = new LinkedHashMap<>(obstacles.ofNodes(maxMoves));
    kept.replaceAll(
        (node, reasons) -> reasons.stream().map(why -> liftable.contains(why) ? why + "; see --also-move " + name : why).toList());
    return kept;
  }

  /** The steps and the report treat the members of gangs as pending pods. */
  private static PlanSnapshot withMembersPending(PlanSnapshot snapshot) {
    Set<String> nodes = snapshot.nodes().stream().map(SnapshotNode::name).collect(Collectors.toSet());
    Stream<SnapshotPod> pods = Stream.concat(snapshot.pending().stream(), snapshot.gangs().stream().flatMap(List::stream));
    return snapshot.gangs().isEmpty() ? snapshot : snapshot.withPending(pods.collect(Collectors.toMap(pod -> pod, pod -> nodes)));
  }

  /** Validation takes a snapshot of its own, and pods are compared by identity. */
  private static Planner.Result inTermsOf(PlanSnapshot snapshot, Planner.Result result) {
    List<Step> steps =
        result.plan().steps().stream().map(step -> new Step(Objects.requireNonNull(snapshot.pod(step.pod().uid())), step.to())).toList();
    return new Planner.Result(result.kind(), Plan.of(steps).endedBy(result.plan().searchEnd()), result.reason(), result.solverRuns());
  }

  private Steering.Procedure steer(Probe probe, PlanSnapshot snapshot, Plan plan) {
    Steering.Procedure procedure = Steering.of(probe.handle().planning(), snapshot, plan, emptied(goal, snapshot, plan), goal.nodes());
    return probe.presumed().values().stream()
        .filter(pod -> !Pods.isNodeAgent(pod) && procedure.doubt().isEmpty())
        .findFirst()
        .map(pod -> "the plan presumes that pod " + pod.key() + " gets node " + pod.nodeName())
        .map(doubt -> new Steering.Procedure(procedure.steps(), doubt, procedure.race()))
        .orElse(procedure);
  }

  private static Set<String> emptied(Goal goal, PlanSnapshot snapshot, Plan plan) {
    return goal.emptied(snapshot, plan).stream().map(SnapshotNode::name).collect(Collectors.toCollection(TreeSet::new));
  }

  private static Optional<String> whyNotPlanned(PodInfo pod, PlanSnapshot snapshot, Handle handle) {
    SnapshotPod known = snapshot.pod(pod.uid());
    if (known != null || pod.terminating()) {
      return Optional.ofNullable(known).map(SnapshotPod::pin).map(Pin::description);
    }
    PodWait wait = handle.podWait(pod.uid());
    if (wait == null) {
      return Optional.of("asks for the scheduler " + pod.schedulerName() + "; see --scheduler-name");
    }
    return Optional.of(Pods.isProtected(pod) ? "is protected" : "is held back: " + String.join("; ", wait.holds().values()));
  }

  /** A dump does not say when it was taken. Counting running times up to the latest start gives the same plan on any day. */
  private static Instant latestStart(Handle handle) {
    return handle.planning().currentSnapshot().nodes().stream()
        .flatMap(node -> node.pods().stream())
        .flatMap(pod -> Stream.ofNullable(pod.startTime()))
        .max(Comparator.naturalOrder())
        .orElse(Instant.EPOCH);
  }
}
