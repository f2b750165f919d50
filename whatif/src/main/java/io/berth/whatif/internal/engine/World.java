package io.berth.whatif.internal.engine;

import io.berth.app.config.SchedulerConfiguration;
import io.berth.app.manifest.Manifest;
import io.berth.app.manifest.Problems;
import io.berth.app.resize.internal.ResizeSimulation;
import io.berth.app.timeline.Recorder;
import io.berth.app.workload.internal.ControlPlane;
import io.berth.app.workload.internal.Departures;
import io.berth.dynamicresources.DeviceHolds;
import io.berth.framework.PodWait;
import io.berth.framework.Profile;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.resize.kai.KaiQueue;
import io.berth.scheduler.Explanation;
import io.berth.scheduler.NodeRanking;
import io.berth.scheduler.PendingPod;
import io.berth.scheduler.PendingPod.Place;
import io.berth.scheduler.Scheduler;
import io.berth.scheduler.SchedulerInvariants;
import io.berth.scheduler.SchedulerOptions;
import io.berth.scheduler.SchedulingObserver;
import io.berth.simulator.Controller;
import io.berth.simulator.DeviceReadiness;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.RecordedEvent;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.WriteInterceptor.Verb;
import io.berth.simulator.WriteInterceptor.WriteDecision;
import io.berth.simulator.controllers.OwnerGarbageCollector;
import io.berth.simulator.controllers.ResourceClaimController;
import io.berth.simulator.record.PluginInputs;
import io.berth.simulator.record.RecordingPlayer;
import io.berth.whatif.internal.input.SimulationInput;
import io.berth.whatif.internal.input.StartTime;
import io.berth.whatif.internal.report.Caveats;
import io.berth.whatif.internal.report.Loop;
import io.berth.whatif.internal.report.Report;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A cluster and its scheduler in virtual time, all on the calling thread: the same input gives the same result. */
public final class World {

  /** Longer than any binding waits for anything. */
  private static final Duration LONGEST_BINDING = Duration.ofMinutes(30);

  private static final int STEPS_BETWEEN_LOOKS = 512;

  /** Enough for the million pods that workloads may create at one instant. */
  private static final long EVENTS_PER_INSTANT = 100_000_000;

  private final VirtualTime time;
  private final InMemoryCluster cluster;
  private final Scheduler scheduler;
  private final Set<String> schedulerNames;
  private final Map<String, Instant> boundAt = new HashMap<>();
  private final List<Controller> deviceControllers;

  private SchedulingObserver observer = SchedulingObserver.NONE;

  /** Within this time every pod that backs off is tried. */
  private final Duration patience;
  private final EffectiveRequests requests;
  private final ResizeSimulation resizes;
  private final SimulatedPlans plans;

  private final SchedulerConfiguration configuration;
  private final Pace pace;

  private final HeldDevices heldDevices = new HeldDevices();

  private final Preemptions preemptions;

  private final Departures departures;

  private final Loops loops;
  private final EvictionLoops evictionLoops;
  private final LoopGuard loopGuard;
  private final SimulatedRoom room;

  /** Absent in replays of traces and recordings, which create their pods themselves. */
  private @Nullable ControlPlane controlPlane;

  private Runnable beforeStart = () -> {};

  private World(SchedulerConfiguration configuration, Pace pace, boolean watching, Instant start) {
    time = VirtualTime.startingAt(start, EVENTS_PER_INSTANT);
    this.configuration = configuration;
    this.pace = pace;
    cluster =
        InMemoryCluster.builder(time, time.executor())
            .admission(true)
            .eventListener(this::told)
            .writeInterceptor(
                request -> {
                  if (request.verb() == Verb.BIND) {
                    boundAt.put(request.namespace() + "/" + request.name(), time.now());
                  }
                  return WriteDecision.PROCEED;
                })
            .build();
    var builder =
        Scheduler.builder()
            .cluster(cluster)
            .timers(time)
            .schedulingExecutor(time.executor())
            .workExecutor(time.executor())
            .random(new Random(RecordingPlayer.SEED)) // ties between nodes are broken by chance, always the same
            .observer(new Observers())
            .featureGates(configuration.gates())
            .options(
                SchedulerOptions.builder()
                    .percentageOfNodesToScore(configuration.percentageOfNodesToScore())
                    .podInitialBackoff(configuration.podInitialBackoff())
                    .podMaxBackoff(configuration.podMaxBackoff())
                    .manualCycles(watching)
                    .build());
    loops = new Loops(time);
    evictionLoops = new EvictionLoops(loops);
    loopGuard = new LoopGuard(loops, time);
    plans = new SimulatedPlans(cluster, time, loops);
    requests = configuration.effectiveRequests();
    resizes = new ResizeSimulation(cluster, time, requests);
    configuration.profiles().stream().map(resizes.shares()::watched)
        .forEach(profile -> builder.profile(heldDevices.watched(watching ? profile : loopGuard.guarded(plans.watched(profile)))));
    scheduler = builder.build();
    room = new SimulatedRoom(time, evictionLoops);
    scheduler.room().addListener(room);
    kinds().forEach(cluster::register);
    preemptions = new Preemptions(cluster, time);
    cluster.watch(ResourceKind.PODS, preemptions);
    departures = new Departures(cluster, time);
    if (!watching) {
      departures.start(cluster);
    }
    List<ResourceKind<?>> owned = List.of(ResourceKind.PODS, ResourceKind.RESOURCE_CLAIMS);
    deviceControllers =
        List.of(
            ResourceClaimController.on(time, cluster),
            new OwnerGarbageCollector(cluster, time, time.executor(), Duration.ZERO, owned),
            DeviceReadiness.on(time, cluster, Duration.ofSeconds(1)));
    patience = configuration.podMaxBackoff().multipliedBy(2).plusSeconds(1);
    schedulerNames = configuration.profiles().stream().map(Profile::schedulerName).collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * A world without anything in it.
   *
   * @throws IllegalArgumentException when the profiles do not work together, with everything that is wrong
   */
  public static World of(SchedulerConfiguration configuration) {
    return new World(configuration, Pace.FLAT_OUT, false, StartTime.EARLIEST);
  }

  /** As above; time passes as the pace says. */
  public static World of(SchedulerConfiguration configuration, Pace pace) {
    return new World(configuration, pace, false, StartTime.EARLIEST);
  }

  /** Returns an empty world whose clock suits the input. */
  public static World of(SchedulerConfiguration configuration, SimulationInput input) {
    return new World(configuration, Pace.FLAT_OUT, false, StartTime.of(input.manifests()));
  }

  /** Returns this world, which must be empty, or one like it whose clock suits the input. */
  public World withClockFor(SimulationInput input) {
    Instant start = StartTime.of(input.manifests());
    return start.equals(time.now()) ? this : new World(configuration, pace, false, start);
  }

  /** The same with a scheduler that sees everything, can be asked, and schedules nothing. */
  public static World watching(SchedulerConfiguration configuration) {
    return new World(configuration, Pace.FLAT_OUT, true, StartTime.EARLIEST);
  }

  /** Returns the scheduler's rule for requests, which reports must use too. */
  public EffectiveRequests requests() {
    return requests;
  }

  /** The pods that were evicted for others, in order. */
  List<Report.Preempted> preempted() {
    return preemptions.all();
  }

  private void told(RecordedEvent event) {
    preemptions.told(event);
  }

  /** What is held for nominated pods now. */
  List<DeviceHolds.Hold> held() {
    return heldDevices.all();
  }

  /** Has something done when everything is loaded and the scheduler is about to start. */
  public void beforeStart(Runnable task) {
    beforeStart = task;
  }

  /** Whoever wants to hear of the scheduler's doings, once there is somebody. */
  private final class Observers implements SchedulingObserver {
    @Override
    public void queued(PodInfo pod, Place place, String event) {
      observer.queued(pod, place, event);
    }

    @Override
    public void held(PodWait wait) {
      observer.held(wait);
    }

    @Override
    public void cycleBegins(PodInfo pod, int attempt) {
      observer.cycleBegins(pod, attempt);
      loopGuard.cycleBegins(pod);
    }

    @Override
    public void attemptFailed(PodInfo pod, boolean unschedulable, String message) {
      observer.attemptFailed(pod, unschedulable, Caveats.withoutNotFound(message));
      loopGuard.attemptFailed(pod, rejectedBy(pod.key()), Caveats.withoutNotFound(message));
    }
  }

  /** From now on it is told what happens; to be called before the start. */
  public void record(Recorder recorder) {
    observer = recorder;
    preemptions.record(recorder);
    resizes.record(recorder::note);
    plans.record(recorder::note);
    loops.record(recorder::note);
    room.record(recorder::note);
    heldDevices.listen(recorder);
    recorder.watch(cluster);
  }

  /** Lets time pass until then, and everything happen that is due. */
  public void goTo(Instant instant) {
    pace.pass(time, instant);
  }

  public ResizeSimulation resizes() {
    return resizes;
  }

  SimulatedPlans plans() {
    return plans;
  }

  /** Returns the sections that loops, evictions, plans, resizes and queues add to a report. */
  public String sections() {
    return Loop.section(loops()) + room.text() + plans.text() + resizes.text();
  }

  /** Returns the tree of a report with the same sections added. */
  public Map<String, Object> withSections(Map<String, Object> report) {
    return resizes.addTo(plans.addTo(room.addTo(Loop.addTo(report, loops()))));
  }

  public List<Loop> loops() {
    return loops.all();
  }

  /** Notes a step of the user. What has been a loop so far may end by it. */
  void userChanged() {
    evictionLoops.reset();
  }

  public SchedulerConfiguration configuration() {
    return configuration;
  }

  public VirtualTime time() {
    return time;
  }

  public InMemoryCluster cluster() {
    return cluster;
  }

  /**
   * From the start on claims are made, given back and deleted, and devices are ready a second after they were allocated; to be called before
   * the start.
   */
  public void runDevices() {
    deviceControllers.forEach(Controller::start);
  }

  /** Stores the input and starts the controllers of its workloads. */
  public ControlPlane load(SimulationInput input, Problems problems) {
    controlPlane = new ControlPlane(cluster, time, departures, kinds(), problems);
    controlPlane.load(input.toStore(), input.omitted());
    if (kinds().contains(KaiQueue.KIND)) {
      storeCustomOwners(input);
    }
    return controlPlane;
  }

  /** Stores the custom workloads of the input, whose labels give the queue of the pods that they own. */
  private void storeCustomOwners(SimulationInput input) {
    for (ResourceKind<?> kind : input.rules().kindsAnd(List.of())) {
      List<HasMetadata> owners = input.manifests().stream().map(Manifest::object).filter(kind::describes).toList();
      if (!owners.isEmpty() && kinds().stream().noneMatch(watched -> watched.describes(owners.get(0)))) {
        cluster.register(kind);
        cluster.createAll(owners);
      }
    }
  }

  /** Starts the scheduler on what is there; nothing runs yet. */
  public void start() {
    beforeStart.run();
    resizes.watch(kinds(), configuration.profiles());
    plans.start(controlPlane == null);
    evictionLoops.start(cluster, controlPlane);
    scheduler.start();
  }

  /**
   * Lets time pass until no pod is being tried any more, or those that are tried again and again (since a plugin fails, or there are no
   * nodes) have all been tried since the last binding: nothing else changes here. A pod whose binding waits for something, such as its
   * devices, is waited for, and so are a plan and a controller that will act later. Nothing that is part of a loop is waited for.
   *
   * @param look called now and then
   */
  public void settle(Runnable look) {
    userChanged();
    Instant quietSince = time.now();
    long changes = loops.changes();
    while (true) {
      int before = bound();
      runDue(look);
      boolean awaited = isAnythingAwaited();
      boolean progress = loops.isActive() ? loops.changes() > changes : bound() > before;
      changes = loops.changes();
      if (progress || awaited) {
        quietSince = time.now();
      }
      Optional<Instant> next = time.nextEvent();
      boolean binding = !SchedulerInvariants.unrest(scheduler).isEmpty();
      Duration limit = binding ? LONGEST_BINDING : patience;
      boolean quiet = idle() && !binding || next.isEmpty() || next.get().isAfter(quietSince.plus(limit));
      if (next.isEmpty() || !awaited && quiet) {
        return;
      }
      goTo(next.get());
      if (awaited) { // the awaited event may have been long in coming
        quietSince = time.now();
      }
    }
  }

  private boolean isAnythingAwaited() {
    return departures.isUnderWayExcept(evictionLoops::contains)
        || (controlPlane != null && controlPlane.isWaitingSince(loops.isActive() ? loops.lastChange() : Long.MAX_VALUE))
        || plans.isDue();
  }

  /** Runs what is due now, and calls {@code look} now and then. */
  void runDue(Runnable look) {
    for (int i = 1; time.step(); i++) {
      if (i % STEPS_BETWEEN_LOOKS == 0) {
        look.run();
      }
    }
  }

  /** A scheduler that has lost its cluster has a fault, and what it did is no result. */
  public void check() {
    scheduler.problem().ifPresent(problem -> {
      throw new IllegalStateException("the scheduler has come to a stop: " + problem);
    });
  }

  private boolean idle() {
    var queue = scheduler.queue();
    return queue.count(Place.ACTIVE) + queue.count(Place.BACKOFF) + queue.count(Place.IN_FLIGHT) == 0
        && !resizes.shares().isRoundDue()
        && !loopGuard.hasPausedPods();
  }

  /** How many pods have been bound. */
  int bound() {
    return boundAt.size();
  }

  /** When the pod was bound; {@code null} if it never was. */
  public @Nullable Instant boundAt(String key) {
    return boundAt.get(key);
  }

  /** What every plugin thinks of a pod; empty when no profile serves it. */
  public Optional<Explanation> explain(String key) {
    return scheduler.explain(key);
  }

  Map<String, List<String>> explainRejections(String key) {
    return scheduler.explainRejections(key);
  }

  /** Returns the scores of the nodes that fit a pending pod. */
  public Optional<NodeRanking> rank(String key) {
    return scheduler.rank(key);
  }

  /** Returns the hold on the pod with this {@code namespace/name}, if plugins hold it. */
  public Optional<PodWait> holdOf(String key) {
    return scheduler.queue().waitOf(key).filter(PodWait::isHeld);
  }

  private Set<String> rejectedBy(String key) {
    return scheduler.queue().pod(key).map(PendingPod::rejectedBy).orElse(Set.of());
  }

  /** Returns the rejections by Reserve, Permit and PreBind plugins in the pod's last attempt. An explanation does not ask those. */
  List<Report.Rejection> lateRejections(String key) {
    List<String> reasons = List.of("rejected after the node was reserved");
    return loopGuard.nodeGivenBack(key).stream()
        .flatMap(node -> rejectedBy(key).stream().map(plugin -> new Report.Rejection(plugin, "Unschedulable", reasons, List.of(node))))
        .toList();
  }

  /** The names of the schedulers that are simulated. */
  public Set<String> schedulerNames() {
    return schedulerNames;
  }

  /** Returns the kinds that the scheduler and its enabled plugins watch, and those that decide on resizes. */
  public List<ResourceKind<?>> kinds() {
    return ResizeSimulation.kinds(scheduler.watches().stream().<ResourceKind<?>>map(WatchScope::kind).distinct().toList());
  }

  /** Returns the scopes in which the {@link #kinds} are read. */
  public List<WatchScope<?>> watches() {
    List<WatchScope<?>> scopes = new ArrayList<>(scheduler.watches());
    kinds().stream().filter(kind -> scopes.stream().noneMatch(scope -> scope.kind().equals(kind))).forEach(kind -> scopes.add(kind.all()));
    return scopes;
  }

  /** Returns what the enabled plugins read beyond the default content of a recording. */
  public PluginInputs pluginInputs() {
    return PluginInputs.of(scheduler.watches());
  }
}
