package io.berth.whatif.internal.plan;

import static io.berth.app.manifest.Problem.ofFile;

import io.berth.app.config.SchedulerConfiguration;
import io.berth.app.manifest.Problems;
import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.Plugin;
import io.berth.framework.PodWait;
import io.berth.framework.Profile;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.plan.Goal;
import io.berth.opsche.plan.Obstacles;
import io.berth.opsche.plan.Step;
import io.berth.opsche.snapshot.Pin;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.Pods;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.opsche.snapshot.SnapshotReader;
import io.berth.opsche.solver.Planner;
import io.berth.opsche.solver.Problem;
import io.berth.opsche.solver.Solver;
import io.berth.simulator.VirtualTime;
import io.berth.whatif.internal.input.InputReader;
import io.berth.whatif.internal.input.Progress;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A request for a plan, and its evaluation on a cluster read from files. */
public record Question(Goal goal, Solver solver, Duration timeLimit, int maxMoves, Set<Pin> lifted) {
  /** A plugin without extension points that gives the command a handle. It takes the place of the plugin that enforces plans. */
  private record Probe(Handle handle, SnapshotReader reader, Lister<Pod> pods) implements Plugin {
    @Override
    public String name() {
      return SnapshotReader.PLUGIN;
    }

    @Override
    public Set<ResourceKind<?>> optionalKinds() {
      return SnapshotReader.OPTIONAL_KINDS;
    }
  }

  /** Returns the report, or {@code null} after reporting errors. */
  public @Nullable PlanReport answer(InputReader.Request request, SchedulerConfiguration configuration, Progress progress, Problems problems) {
    List<Probe> probes = new ArrayList<>();
    FrozenCluster cluster = FrozenCluster.read(request, withProbe(configuration, probes::add), progress, problems);
    if (cluster == null) {
      return null;
    }
    try (cluster) {
      return answer(cluster, probes, configuration, problems);
    }
  }

  private @Nullable PlanReport answer(FrozenCluster cluster, List<Probe> probes, SchedulerConfiguration configuration, Problems problems) {
    VirtualTime time = cluster.time();
    Executor schedulerThread = probes.get(0).handle().schedulingExecutor();
    CompletableFuture<Void> bound = CompletableFuture.runAsync(() -> ProtectedPods.bind(probes.get(0).handle(), goal), schedulerThread);
    time.advance(Duration.ofSeconds(1));
    CompletableFuture<Optional<PlanReport>> report =
        bound.thenComposeAsync(done -> ask(probes.get(0), problems), schedulerThread);
    time.run(); // all solvers finish within one task
    return report.join().map(answered -> complete(answered, cluster, configuration, problems)).orElse(null);
  }

  private PlanReport complete(PlanReport report, FrozenCluster cluster, SchedulerConfiguration configuration, Problems problems) {
    Stream<SnapshotPod> pods = Stream.concat(report.snapshot().pending().stream(), report.plan().victims().stream().map(Step::pod));
    cluster.warnOfGaps(pods.map(pod -> pod.info().pod()).toList(), problems);
    List<String> nodes = goal.nodes().stream().sorted().toList();
    return nodes.isEmpty() ? report : report.withDrain(cluster.drain(nodes, configuration.without(SnapshotReader.PLUGIN)));
  }

  private SchedulerConfiguration withProbe(SchedulerConfiguration given, Consumer<Probe> created) {
    List<Profile> profiles = new ArrayList<>(given.without(SnapshotReader.PLUGIN).profiles());
    Set<String> names = profiles.stream().map(Profile::schedulerName).collect(Collectors.toSet());
    profiles.set(0, profiles.get(0).toBuilder().enable(SnapshotReader.PLUGIN, handle -> {
      var probe = new Probe(handle, new SnapshotReader(handle, names::contains, lifted), handle.lister(ResourceKind.PODS));
      created.accept(probe);
      return probe;
    }).build());
    return given.withProfiles(profiles).withGates(given.gates().with(FeatureGates.DRA_PREEMPTION, true));
  }

  private CompletionStage<Optional<PlanReport>> ask(Probe probe, Problems problems) {
    PlanSnapshot snapshot = probe.reader().take(latestStart(probe.handle()));
    goal.nodes().stream().filter(name -> snapshot.node(name) == null).forEach(name ->
        problems.error(ofFile("--empty " + name, "the input has no node of this name", "use the names that kubectl get nodes prints")));
    if (problems.hasErrors()) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    Problem problem = Problem.of(snapshot).withGoal(goal).withTimeLimit(timeLimit).withMaxMoves(maxMoves);
    return new Planner(probe.handle(), probe.reader(), solver).plan(problem).thenApply(result -> {
      var obstacles = new Obstacles(probe.handle(), snapshot, goal, result.plan());
      Map<String, String> pending = new TreeMap<>(obstacles.ofPendingPods());
      probe.pods().list().stream()
          .filter(pod -> pod.getSpec().getNodeName() == null || pod.getSpec().getNodeName().isEmpty())
          .map(pod -> PodInfo.of(pod, probe.handle().effectiveRequests()))
          .forEach(pod -> whyNotPlanned(pod, snapshot, probe.handle()).ifPresent(why -> pending.put(pod.key(), "not planned: it " + why)));
      return Optional.of(new PlanReport(snapshot, goal, result, pending, obstacles.ofNodes(maxMoves), Map.of()));
    });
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
