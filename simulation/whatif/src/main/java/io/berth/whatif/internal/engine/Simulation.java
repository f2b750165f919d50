package io.berth.whatif.internal.engine;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.resource.Resources;
import io.berth.manifests.Manifest;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.manifests.internal.HelmHooks;
import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.volumes.PodVolumes;
import io.berth.queues.internal.formats.SpecObject;
import io.berth.simulator.SimulatedKubelet;
import io.berth.whatif.internal.input.InputGaps;
import io.berth.whatif.internal.input.Progress;
import io.berth.whatif.internal.input.SimulationInput;
import io.berth.whatif.internal.report.Caveats;
import io.berth.whatif.internal.report.ControllerReport;
import io.berth.whatif.internal.report.Devices;
import io.berth.whatif.internal.report.Differences;
import io.berth.whatif.internal.report.Explained;
import io.berth.whatif.internal.report.Report;
import io.berth.whatif.internal.report.Report.Counts;
import io.berth.whatif.internal.report.TableReport;
import io.berth.whatif.internal.report.Utilisation;
import io.berth.whatif.internal.script.Script;
import io.berth.whatif.internal.script.ScriptPlayer;
import io.berth.whatif.internal.workload.Applier;
import io.berth.whatif.internal.workload.ControlPlane;
import io.berth.whatif.internal.workload.JobShortfalls;
import io.berth.whatif.internal.workload.PodHistory.Replica;
import io.berth.whatif.internal.workload.PodLimit;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.RunTimes;
import io.berth.whatif.internal.workload.Shortfall;
import io.berth.whatif.internal.workload.Workloads;
import io.berth.whatif.result.PendingPod;
import io.berth.whatif.result.Placement;
import io.berth.whatif.result.PlanCost;
import io.berth.whatif.result.PodChange;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An input with its controllers and its scheduler. It is loaded, started, and then changed and settled any number of times. */
public final class Simulation {
  /** Pending pods are retried every few minutes, so a run would cost as much as its end is far. No wait of a real cluster is longer. */
  private static final Duration LONGEST_PAUSE = Duration.ofDays(365);

  /** The scheduler has long timers that a settled cluster does not show, such as a turn's deadline. A shorter run rarely meets one. */
  private static final Duration SHORT_RUN = Duration.ofMinutes(5);

  private static final String DEVICE_API = "resource.k8s.io/";

  private final SimulationInput input;
  private final World world;
  private final ControlPlane plane;
  private final Problems problems;
  private final Progress progress;
  private final Function<Pod, Resources> requests;
  private final Utilisation before;
  private final Devices devicesBefore;
  private final Map<String, Applier.Result> applied = new LinkedHashMap<>();
  private final Map<String, String> writtenSubjects = new LinkedHashMap<>();

  /** The workloads that are applied, or created by the script, and the Topologies that they may name. */
  private final List<Manifest> laterWorkloads = new ArrayList<>();

  /** The replicas that were to be placed before the first change. */
  private List<Replica> initial = List.of();

  private @Nullable Map<Replica, Pod> baseline;
  private @Nullable ChosenAlternatives alternativesOfBaseline;
  /** The workloads that are incomplete without the input's changes. */
  private final Set<String> incompleteAnyway = new HashSet<>();
  /** The differences that also occur without the input's changes. */
  private Set<PodChange> changedAnyway = Set.of();
  /** The time from which pods may have changed for other reasons than the input's changes. */
  private Instant firstOtherCause = Instant.MAX;
  private boolean hookStalled;
  private Runnable afterSettling = () -> {};

  private Simulation(SimulationInput input, World world, ControlPlane plane, Progress progress, Problems problems) {
    this.input = input;
    this.problems = problems;
    this.world = world;
    this.plane = plane;
    this.progress = progress;
    requests = Utilisation.requestsBy(world.requests());
    before = Utilisation.of(world.cluster(), nodeNames(), requests);
    devicesBefore = devices();
    if (!devicesBefore.claims().isEmpty()) {
      Caveats.tellAbsentConsumers(devicesBefore, input.podKeys(), problems);
    }
  }

  /**
   * What the user wants to know.
   *
   * @param explain names of pods
   * @param ignoreVolumes whether volumes were ignored, so that they are counted
   * @param plan what happens later, and when it ends
   * @param allRejections whether to find out for every pending pod why each node was turned down, or for the first groups only
   */
  public record Wishes(List<String> explain, boolean ignoreVolumes, Plan plan, boolean allRejections) {}

  /**
   * Runs it; {@code null} when the input turns out to be unusable, which is told.
   *
   * @param furtherWorlds creates empty worlds like the first, for {@link Reruns}
   */
  public static @Nullable Report run(
      SimulationInput input, World world, Supplier<World> furtherWorlds, Wishes wishes, Progress progress, Problems problems) {
    Simulation simulation = load(input, world, progress, problems);
    if (simulation == null) {
      return null;
    }
    if (!simulation.play(wishes.plan)) {
      return null;
    }
    try (var reruns = new Reruns(input, wishes.plan, furtherWorlds, progress)) {
      if (!problems.hasErrors()) {
        reruns.correct(simulation);
      }
      Report report = simulation.report(wishes);
      return problems.hasErrors() ? null : report;
    }
  }

  /** Loads the input into an empty world; returns {@code null} after reporting errors. */
  public static @Nullable Simulation load(SimulationInput input, World world, Progress progress, Problems problems) {
    ControlPlane plane = world.load(input, problems);
    return problems.hasErrors() ? null : new Simulation(input, world, plane, progress, problems);
  }

  /** Starts the scheduler, applies the input's changes, and follows the plan to its end. Returns false if it is refused. */
  boolean play(Plan plan) {
    if (plan.until() == null && !endsByItself(plan)) {
      return false;
    }
    ScriptPlayer player = player();
    start(plan, () -> {});
    JobSource log = plan.log();
    if (log != null) {
      return playLog(log, plan, player);
    }
    world.skipPausesAfter(LONGEST_PAUSE);
    plan.run(world, player, Collections.emptyIterator(), this::showProgress);
    world.jobs().finish(plan.isTimed(), job -> true, null);
    return true;
  }

  /** As {@link #play}, but applies no changes, and ends at this time. */
  void playWithoutChanges(Plan plan, Instant end) {
    ScriptPlayer player = player();
    startUpToChanges(plan, () -> {});
    world.skipPausesAfter(LONGEST_PAUSE);
    new Plan(plan.script(), null, Duration.between(plane.now(), end), plan.steps())
        .run(world, player, Collections.emptyIterator(), this::showProgress);
  }

  /** Lets time pass until nothing changes any more, and all pods with a run time have ended. */
  void runToEnd() {
    world.runToEnd(this::showProgress);
  }

  private ScriptPlayer player() {
    ScriptPlayer player = ScriptPlayer.on(plane, world.kinds(), problems);
    player.resizeThrough(world.resizes());
    return player;
  }

  private boolean endsByItself(Plan plan) {
    List<Manifest> endless = Stream.of(input.manifests(), input.changes(), plan.script().brings()).flatMap(List::stream)
        .filter(manifest -> PodLimit.runsTooLong(manifest.object())).toList();
    endless.forEach(job -> problems.error(new Problem(job.origin(), job.subject(), "spec.completions",
        "would be reached only after more than " + PodLimit.MOST + " pods", "lower it, or give the run an end")));
    return endless.isEmpty();
  }

  private boolean playLog(JobSource log, Plan plan, ScriptPlayer player) {
    world.runDue(this::showProgress);
    Iterator<Script.Step> arrivals = log.begin(plane);
    if (problems.hasErrors()) {
      progress.clear();
      return false;
    }
    world.jobs().restrictTo(log::isReported);
    world.skipLongPauses();
    plan.run(world, player, arrivals, () -> progress.show(log::progress));
    laterWorkloads.addAll(log.samples());
    // The wait of a job that can never start has no length.
    world.jobs().finish(true, job -> job.hasStarted() || plan.until() != null, log);
    return true;
  }

  /** Starts the scheduler. If the input has changes, the cluster settles, is {@linkplain #mark marked}, and gets them. */
  public void start() {
    start(() -> {});
  }

  /** As above, with a task that runs when the pending pods have been tried once, and before the changes. */
  public void start(Runnable first) {
    start(Plan.simple(), first);
  }

  private void start(Plan plan, Runnable first) {
    startUpToChanges(plan, first);
    if (!input.changes().isEmpty()) {
      plan.steps().accept("apply " + TableReport.names(input.changes().stream().map(Manifest::subject).toList()));
      applyChanges(plan.isTimed());
    }
  }

  private void startUpToChanges(Plan plan, Runnable first) {
    Stream.of(input.manifests(), plan.script().brings()).forEach(this::runDevicesFor);
    Stream.of(input.changes(), plan.script().brings()).flatMap(List::stream)
        .filter(manifest -> Workloads.isWorkload(manifest.object()) || manifest.object() instanceof SpecObject.KaiTopology)
        .forEach(laterWorkloads::add);
    plane.startNodeControllers();
    world.start();
    world.runDue(this::showProgress);
    initial = plane.history().toPlace();
    first.run();
    if (!input.changes().isEmpty()) {
      plane.finishTerminations();
      if (!plan.isTimed()) {
        settle();
      }
      mark();
      incompleteAnyway.addAll(incompleteWorkloads());
      firstOtherCause = nextOtherCause(plan);
    }
  }

  /** Returns the earliest time at which a pod may change if nothing is applied now. */
  private Instant nextOtherCause(Plan plan) {
    boolean arePodsPending = plane.history().pending().findAny().isPresent();
    if (!plan.script().steps().isEmpty() || (plan.isTimed() && arePodsPending) || !world.isAtRest()) {
      return plane.now();
    }
    Instant ofPendingPods = arePodsPending ? plane.now().plus(SHORT_RUN) : Instant.MAX;
    return Collections.min(List.of(ofPendingPods, plane.nextPodEnd().orElse(Instant.MAX), plane.nextJobDeadline()));
  }

  /** Returns the workloads that lack pods, except those that the input's reader has left out. */
  Set<String> incompleteWorkloads() {
    return plane.shortfalls().stream().filter(shortfall -> !input.leftOut().contains(shortfall))
        .map(Shortfall::workload).collect(Collectors.toSet());
  }

  /** Returns whether a workload that was not applied has changed, at a time when the cluster might have changed by itself. */
  boolean mayListOtherCauses() {
    return !firstOtherCause.isAfter(plane.now()) && (!changesOfBystanders().isEmpty()
        || incompleteWorkloads().stream().anyMatch(workload -> !incompleteAnyway.contains(workload) && !applied.containsKey(workload)));
  }

  Bystanders bystanders() {
    return new Bystanders(changesOfBystanders(), pending(), world);
  }

  private Map<Replica, PodChange> changesOfBystanders() {
    return Differences.ofBystanders(markedState(), applied, plane);
  }

  /** Keeps these changes out of the {@link #differences}. Neither they nor these incomplete workloads count against the manifests. */
  void excuse(Set<PodChange> changes, Set<String> incomplete) {
    changedAnyway = changes;
    incompleteAnyway.addAll(incomplete);
  }

  /** In a timed run the clock belongs to the script, so a hook only gets its node before the next stage, and ends later. */
  private void applyChanges(boolean timed) {
    for (HelmStages.Stage stage : HelmStages.of(input.changes(), world.cluster(), problems)) {
      if (!stage.isHook()) {
        apply(stage.manifests());
      } else if (timed) {
        world.runDue(this::showProgress);
        apply(stage.manifests());
        world.runDue(this::showProgress);
        noteIfOvertaken(stage.manifests().get(0));
      } else {
        runToItsEnd(stage.manifests().get(0));
      }
    }
  }

  private void runToItsEnd(Manifest hook) {
    settle();
    Set<String> earlier = podsOfHooks().map(Workloads::key).collect(Collectors.toSet());
    Supplier<Stream<Pod>> own = () -> podsOfHooks().filter(pod -> !earlier.contains(Workloads.key(pod)));
    Set<String> incomplete = plane.shortfalls().stream().map(Shortfall::workload).collect(Collectors.toSet());
    apply(List.of(hook));
    settle();
    while (own.get().anyMatch(pod -> PodPhases.of(pod).equals("Running")) && plane.nextPodEnd().isPresent()) {
      world.goTo(plane.nextPodEnd().orElseThrow());
      settle();
    }
    List<Pod> pending = own.get().filter(pod -> !PodStates.isBound(pod)).limit(1).toList();
    Stream<String> refusals = plane.shortfalls().stream()
        .filter(each -> each.isRefusal() && each.workload().startsWith(hook.subject()) && !incomplete.contains(each.workload()))
        .map(Shortfall::reason);
    Stream.concat(new PendingReasons(world, progress).of(pending, false).stream().map(PendingPod::message), refusals).findFirst()
        .ifPresent(reason -> noteStalled(hook, reason.replaceFirst("\\.? preemption: .*", "")));
  }

  private Stream<Pod> podsOfHooks() {
    return world.cluster().list(ResourceKind.PODS).stream()
        .filter(pod -> RunTimes.isGiven(pod) && PodStates.isActive(pod) && HelmHooks.isHook(Workloads.root(pod, world.cluster())));
  }

  /** Gives the reason now, because the hook may start later, when the objects of its chart exist. */
  private void noteStalled(Manifest hook, String reason) {
    hookStalled = true;
    String what = "this hook cannot start in its turn, so Helm would wait for it and then fail (" + reason + ")";
    problems.guess("stalled hook", new Problem(hook.origin(), hook.subject(), "", what,
        "the other objects are applied all the same, so a number of nodes includes room for both at once"));
  }

  private void noteIfOvertaken(Manifest hook) {
    if (podsOfHooks().anyMatch(pod -> !PodStates.isBound(pod))) {
      String what = "in a run with --until or --script, the rest of the chart does not wait for this hook";
      problems.guess("timed hook", new Problem(hook.origin(), hook.subject(), "", what, "run --apply alone to see whether the chart fits"));
    }
  }

  /** Lets time pass until nothing changes any more. */
  public void settle() {
    world.settle(this::showProgress);
    afterSettling.run();
  }

  /** Sets a task that runs at the end of each {@link #settle}. */
  public void afterSettling(Runnable task) {
    afterSettling = task;
  }

  /** Makes the present state the one that {@link #differences} compares with. */
  public void mark() {
    baseline = Differences.snapshot(plane);
    alternativesOfBaseline = new ChosenAlternatives(plane);
    applied.clear();
  }

  /** Does what {@code kubectl apply} does. */
  public void apply(List<Manifest> manifests) {
    runDevicesFor(manifests);
    Iterator<Applier.Result> results = plane.apply(manifests, Applier.Mode.APPLY).iterator();
    manifests.forEach(manifest -> applied.put(manifest.subject(), results.next()));
    manifests.forEach(manifest -> writtenSubjects.put(manifest.subject(), Workloads.writtenSubject(manifest)));
  }

  /** Warns of what the input lacks for the decisions so far, which include evictions or not. */
  public void warnOfGaps(boolean evictions, Problems out) {
    Caveats.tellIgnoredDevices(world.cluster().events(), out);
    List<Pod> scheduled = plane.history().toPlace().stream().map(Replica::pod).toList();
    List<Manifest> known = Stream.concat(input.manifests().stream(), laterWorkloads.stream()).toList();
    warnOfWaits(out);
    Caveats.warnOfPodsWithoutDevices(world.cluster(), out);
    VolumeGaps.warn(input, world.cluster(), scheduled, out);
    plane.warnOfIdleWorkloads(known, out);
    JobShortfalls.warnOfOtherControllers(known, out);
    InputGaps.warn(known, scheduled, evictions, world.pluginInputs().kinds(), out);
    world.gangs().warnOfIgnored(known, scheduled, plane::owners, out);
    lostAlternatives().forEach(
        loss -> out.warning("alternative of " + loss.subject(), new Problem(null, "Pod " + loss.subject(), "", loss.description(), "")));
  }

  /** Warns of what a pending pod may wait for beyond the run: a later eviction, or the release of a custom plugin's resource. */
  public void warnOfWaits(Problems out) {
    world.warnOfTimedRefusals(out);
    AwaitedReleases.warn(world, this::pending, out);
    world.instantReleases.warn(out);
  }

  /** Returns the pods of the marked state whose replacements have got a later alternative of a claim. */
  public List<PlanCost> lostAlternatives() {
    return alternativesOfBaseline == null ? List.of() : alternativesOfBaseline.lost();
  }

  public World world() {
    return world;
  }

  public ControlPlane controlPlane() {
    return plane;
  }

  /** Returns the pods that have no node. */
  public List<Pod> pending() {
    return outcome().pending();
  }

  /** Returns whether the changes have all their pods on nodes, and have cost no other pod its place. */
  private boolean changesRun() {
    if (baseline == null) {
      return input.leftOut().isEmpty();
    }
    Set<PodChange.Kind> losses = Set.of(PodChange.Kind.DOES_NOT_FIT, PodChange.Kind.NO_LONGER_FITS);
    return !hookStalled && pendingForChanges().isEmpty()
        && differences().entries().stream().noneMatch(change -> losses.contains(change.kind()))
        && plane.shortfalls().stream().map(Shortfall::workload)
            .allMatch(workload -> incompleteAnyway.contains(workload) && !applied.containsKey(workload));
  }

  /** Returns the pending pods of the applied workloads. */
  private List<Pod> pendingForChanges() {
    return applied.isEmpty() ? List.of() : pending().stream().filter(pod -> plane.owners(pod).anyMatch(applied::containsKey)).toList();
  }

  public Differences differences() {
    return Differences.since(markedState(), applied, writtenSubjects, plane).without(changedAnyway);
  }

  private Map<Replica, Pod> markedState() {
    return Objects.requireNonNull(baseline, "no state was marked");
  }

  /** Describes the present state. A name in the wishes that matches no pod is reported as an error. */
  public Report report(Wishes wishes) {
    world.check();
    List<String> nodes = nodeNames();
    Outcome outcome = outcome();
    List<PendingPod> reasons = new PendingReasons(world, progress).of(outcome.pending(), wishes.allRejections);
    JobSource log = wishes.plan.log();
    List<Explained> explanations =
        new ExplainRequests(input, world, plane, problems).answer(log == null ? wishes.explain : log.toExplain());
    progress.clear();
    Caveats.tellVolumes(reasons, problems);
    TolerationGaps.warn(input, world, outcome.pending(), problems);
    Caveats.warnOfOtherSchedulers(pendingForChanges(), world.schedulerNames(), problems);
    Caveats.warnOfLostPods(plane.nodes().lostBarePods(), problems);
    Caveats.warnOfRunOncePods(plane.nodes().lostRunOncePods(), problems);
    FaultyPods.warn(plane, wishes.plan.until() == null && !outcome.pending().isEmpty(), problems);
    warnOfGaps(!plane.nodes().drains().isEmpty() || !world.preempted().isEmpty() || world.plans().isEnabled(), problems);
    return new Report(
        counts(wishes, outcome),
        outcome.placements(),
        reasons,
        leftOut(),
        world.preempted(),
        before.with(nodes.subList(before.nodes().size(), nodes.size())),
        Utilisation.of(world.cluster(), nodes, requests),
        devicesBefore,
        devices(),
        explanations,
        problems.warnings(),
        new ControllerReport(baseline == null ? null : differences(), plane.nodes().drains(), plane.shortfalls()),
        changesRun(),
        PendingReasons.refusals(outcome.pending(), world));
  }

  private List<String> nodeNames() {
    Stream<String> loaded = input.nodes().stream().map(manifest -> manifest.object().getMetadata().getName());
    return Stream.concat(loaded, plane.createdNodes().stream()).distinct().toList();
  }

  /**
   * What became of the pods that were to be placed.
   *
   * @param gone how many are no longer there
   */
  private record Outcome(List<Placement> placements, List<Pod> pending, int gone) {
    int all() {
      return placements.size() + pending.size() + gone;
    }
  }

  private Outcome outcome() {
    var placements = new ArrayList<Placement>();
    var pending = new ArrayList<Pod>();
    int gone = 0;
    for (Replica replica : toPlace()) {
      Pod pod = replica.pod();
      if (replica.isGone()) {
        gone++;
      } else if (PodStates.isBound(pod)) {
        placements.add(new Placement(pod.getMetadata().getNamespace(), pod.getMetadata().getName(), PodStates.node(pod)));
      } else {
        pending.add(pod);
      }
    }
    return new Outcome(placements, pending, gone);
  }

  private void runDevicesFor(List<Manifest> manifests) {
    Predicate<HasMetadata> usesDevices =
        each -> each.getApiVersion().startsWith(DEVICE_API) || (each instanceof Pod pod && !pod.getSpec().getResourceClaims().isEmpty());
    if (manifests.stream().map(Manifest::object).anyMatch(usesDevices)) {
      world.runDevices();
    }
  }

  private Devices devices() {
    return Devices.of(
        world.cluster().list(ResourceKind.RESOURCE_SLICES), world.cluster().list(ResourceKind.RESOURCE_CLAIMS), world.held());
  }

  /** Returns the initial replicas in the order of the input, followed by the later ones. */
  private Set<Replica> toPlace() {
    Map<String, List<Replica>> bySource = initial.stream().collect(Collectors.groupingBy(this::source));
    Set<Replica> ordered = new LinkedHashSet<>();
    input.manifests().forEach(manifest -> ordered.addAll(bySource.getOrDefault(manifest.subject(), List.of())));
    ordered.addAll(plane.history().toPlace());
    return ordered;
  }

  private String source(Replica replica) {
    return Workloads.subject(replica.isLoaded() ? replica.pod() : Workloads.root(replica.pod(), world.cluster()));
  }

  private List<Placement> leftOut() {
    return input.unknownNode().stream()
        .map(m -> (Pod) m.object())
        .map(pod -> new Placement(pod.getMetadata().getNamespace(), pod.getMetadata().getName(), pod.getSpec().getNodeName()))
        .toList();
  }

  private void showProgress() {
    progress.show(() -> "placing " + plane.history().toPlace().size() + " pods: " + world.bound() + " placed");
  }

  private Counts counts(Wishes wishes, Outcome outcome) {
    int volumes = 0;
    if (wishes.ignoreVolumes) {
      volumes = (int) plane.history().toPlace().stream().filter(replica -> PodVolumes.hasScheduledVolume(replica.pod())).count();
    }
    return new Counts(
        nodeNames().size(),
        input.running().size(),
        input.finished().size(),
        input.unknownNode().size(),
        (int) initial.stream().filter(replica -> !replica.isLoaded()).count(),
        volumes,
        outcome.all(),
        outcome.gone(),
        world.evictedByPlans());
  }

  /** Returns the kubelets that run the pods. */
  public SimulatedKubelet kubelets() {
    return plane.kubelets().simulated();
  }
}
