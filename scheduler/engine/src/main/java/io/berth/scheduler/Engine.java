package io.berth.scheduler;

import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.Plugin;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.Profile;
import io.berth.framework.QueueSortPlugin;
import io.berth.framework.RealTime;
import io.berth.framework.Snapshot;
import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.internal.Polls;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PlacementFeasiblePlugin;
import io.berth.framework.podgroup.PlacementGeneratePlugin;
import io.berth.framework.podgroup.PodGroupFit;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.scheduler.internal.cycle.BindingCycles;
import io.berth.scheduler.internal.cycle.CycleContext;
import io.berth.scheduler.internal.cycle.GroupEvents;
import io.berth.scheduler.internal.cycle.NominationChanges;
import io.berth.scheduler.internal.cycle.PodGroupCycle;
import io.berth.scheduler.internal.cycle.SchedulingCycle;
import io.berth.scheduler.internal.cycle.SnapshotFeed;
import io.berth.scheduler.internal.events.DeferredResizes;
import io.berth.scheduler.internal.events.EventMeter;
import io.berth.scheduler.internal.events.KindHandlers;
import io.berth.scheduler.internal.events.NodeChanges;
import io.berth.scheduler.internal.events.NodeHandler;
import io.berth.scheduler.internal.events.PodChanges;
import io.berth.scheduler.internal.events.PodHandler;
import io.berth.scheduler.internal.events.PodReactions;
import io.berth.scheduler.internal.events.RequiredKinds;
import io.berth.scheduler.internal.events.VanishedPods;
import io.berth.scheduler.internal.events.Watches;
import io.berth.scheduler.internal.explain.Explainer;
import io.berth.scheduler.internal.planning.PlanningService;
import io.berth.scheduler.internal.podgroups.GangScheduling;
import io.berth.scheduler.internal.podgroups.UpstreamPodGroups;
import io.berth.scheduler.internal.queue.HintMap;
import io.berth.scheduler.internal.queue.QueueEvents;
import io.berth.scheduler.internal.queue.QueueSettings;
import io.berth.scheduler.internal.queue.QueuedPod;
import io.berth.scheduler.internal.queue.Role;
import io.berth.scheduler.internal.queue.SchedulingQueue;
import io.berth.scheduler.internal.runtime.BlockedThreadWatchdog;
import io.berth.scheduler.internal.runtime.PluginByPlugin;
import io.berth.scheduler.internal.runtime.PreBindPods;
import io.berth.scheduler.internal.runtime.ProfilePlugins;
import io.berth.scheduler.internal.runtime.ProfileRunner;
import io.berth.scheduler.internal.runtime.RunnerServices;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.base.ActivatingGate;
import io.berth.services.internal.base.DecisionLog;
import io.berth.services.internal.base.WatchedJobs;
import io.berth.services.internal.gangs.IndexedGroup;
import io.berth.services.internal.gangs.PodGroupIndex;
import io.berth.services.internal.guard.HandleGuard;
import io.berth.services.internal.ports.ProfileRule;
import io.berth.services.internal.ports.SchedulerRule;
import io.berth.services.internal.ports.SchedulingRules;
import io.berth.services.internal.room.CustomLimits;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.OwnerEvents;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Everything put together, and the loop: after each task, one cycle if a pod is ready. */
final class Engine {
  private final EngineParts parts;
  private final SchedulerServices services;
  private final SchedulerOptions options;
  private final Map<String, ProfileRunner> profiles = new LinkedHashMap<>();
  private final Map<String, RequiredKinds> requiredKinds = new LinkedHashMap<>();
  private final SchedulingQueue queue;
  private final SnapshotFeed snapshots;
  private final SchedulingCycle cycle;
  private final @Nullable PodGroupCycle groupCycle;
  private @Nullable NodeRanker ranker;
  private final PlanningService planning;
  private final PodWaits waits;
  private final BlockedThreadWatchdog watchdog;
  private final Watches watches;
  private final Set<WatchScope<?>> watchedScopes;
  private final KindHandlers kindHandlers;
  private final NodeHandler nodeHandler;
  private final PodHandler podHandler;
  private final boolean onOwnThreadInRealTime;
  private boolean cyclePosted;
  private boolean standby = true;
  private boolean tookOver;

  Engine(SchedulerBuilder builder, EngineParts parts) {
    this.parts = parts;
    services = parts.services();
    options = builder.options;
    onOwnThreadInRealTime = builder.schedulingExecutor == null && parts.timers() instanceof RealTime;
    List<ProfileHandle> handles = new ArrayList<>();
    List<Created> created = new ArrayList<>();
    for (Profile profile : builder.profiles.values()) {
      var roomHandle = new ProfileHandle(profile.schedulerName(), "RoomService", parts);
      parts.roomHandles().put(profile.schedulerName(), roomHandle);
      handles.add(roomHandle);
      created.add(create(profile));
    }
    created.forEach(each -> handles.addAll(load(each))); // only now is it known whether any profile has queues
    services.held.createTurnGiver();
    if (parts.featureGates().enabled(FeatureGates.RETRY_FIRST_OF_EQUAL_PODS)) {
      services.rules.update(rules -> rules.withEqualPodsFollowingFrom(SchedulingRules.LONG_QUEUE));
    }
    services.fixProviders();
    parts.polls().checkGivenNames();
    watchedScopes = parts.stores().scopes();
    parts.view().pluginsCreated(this::whyNotLeading);
    queue = newQueue(handles);
    SchedulingRules rules = services.rules.get();
    if (rules.has(SchedulerRule.ORDERS_BY_AGE)) {
      queue.orderByAge(services.ages);
    }
    queue.formClassesFrom(rules.equalPodsFollowFrom());
    queue.alsoWake(services.awaitedEvents);
    queue.checkWith(services.shortcutCheck);
    parts.view().connect(queue, services.shareRules.get().wakeUpRule().orElse(null));
    EventMeter meter = new EventMeter(parts.metrics(), parts.timers());
    PodChanges changes = new PodChanges(parts.featureGates());
    PodReactions reactions =
        new PodReactions(parts.cache(), queue, changes, profiles.keySet(), new Interruption(), meter, parts.observer());
    DeferredResizes resizes = new DeferredResizes(queue, changes, profilesThatEvaluateResizes(), new Interruption(), meter);
    parts.nominator().onLoss(new NominationChanges(profiles, parts.cache(), parts.pods(), reactions, parts.room()));
    kindHandlers = new KindHandlers(queue, meter, services.unreleased);
    nodeHandler =
        new NodeHandler(parts.cache(), queue, new NodeChanges(parts.featureGates()), parts.stores(), meter);
    var vanished = new VanishedPods(services.admissionFailures, pod -> rules.has(ProfileRule.AVOIDS_REJECTING_NODES, pod) && isRunning(),
        parts.cluster(), parts.cache(), parts.lifecycle(), parts.timers());
    podHandler = new PodHandler(parts.pods(), parts.requests(), reactions, resizes, vanished, parts.stores(), meter);
    ClusterEvents source = builder.watches == null ? parts.cluster() : builder.watches;
    watches = new Watches(source, parts.thread(), parts.timers(), parts.health(), requiredKinds.values(), this::retryAll);
    handles.forEach(handle -> handle.watchWith(watches));
    parts.room().suspendEvictionsWhile(watches::lacksBudgets);
    watches.onSettled(this::firstListsComplete);
    snapshots = new SnapshotFeed(parts.cache(), profiles.values());
    cycle =
        new SchedulingCycle(
            cycleContext(), profiles, snapshots, parts.random(), options.percentageOfNodesToScore());
    nodeHandler.onDeleted(cycle.bindings()::nodeDeleted);
    nodeHandler.onChanged(parts.room()::nodeChanged);
    planning =
        new PlanningService(
            new PlanningService.Parts(
                parts.cache(), snapshots, parts.usage(), profiles, requiredKinds, services.held, services.rejectionKinds,
                parts.quietServices()),
            () -> watches.isSettled() && !parts.lifecycle().isClosed(),
            this::isRunning,
            parts.lifecycle()::isClosed,
            cycle);
    groupCycle = parts.podGroups().hasSources() ? newGroupCycle() : null;
    waits = new PodWaits(parts, queue.view(), cycle.bindings());
    handles.forEach(handle -> handle.complete(profiles.get(handle.profileName()), queue, planning, waits));
    List<Plugin> plugins = profiles.values().stream().flatMap(runner -> runner.plugins().all().stream()).toList();
    watchdog = new BlockedThreadWatchdog(parts.thread(), parts.timers(), plugins, parts.view()::runningSearch, planning::trialSteps,
        LoggerFactory.getLogger(Scheduler.class)::warn);
    parts.thread().afterTask(this::beginCycleIfReady);
    parts.thread().onError(parts.health()::taskDied);
    parts.thread().onLostTask(parts.health()::taskLost);
  }

  /** The plugins that a profile enables, and their handles by name. */
  private record Created(Profile profile, ProfilePlugins plugins, Map<String, ProfileHandle> handles) {}

  private Created create(Profile profile) {
    Map<String, ProfileHandle> handles = new LinkedHashMap<>();
    profile.plugins().forEach(plugin -> handles.put(plugin.name(), new ProfileHandle(profile.schedulerName(), plugin.name(), parts)));
    return new Created(profile, ProfilePlugins.load(profile, handles::get, parts.lifecycle()::add), handles);
  }

  /** Adds the scheduler's own plugins to a profile, and opens the stores that its plugins read; returns the plugins' handles. */
  private Collection<ProfileHandle> load(Created created) {
    Profile profile = created.profile;
    String name = profile.schedulerName();
    Map<String, ProfileHandle> handles = created.handles;
    Function<String, Handle> handleOf = plugin -> handles.computeIfAbsent(plugin, _ -> new ProfileHandle(name, plugin, parts));
    ProfilePlugins bounded =
        services.queueRules.get().boundsFor(name, handleOf).map(bounds -> created.plugins.with(profile, bounds)).orElse(created.plugins);
    ProfilePlugins plugins = withPodGroups(profile, bounded, handleOf);
    plugins.all().forEach(parts.lifecycle()::add);
    WatchedKinds watched = new WatchedKinds(plugins.all(), plugin -> handles.get(plugin.name()).asked());
    plugins.all().forEach(plugin -> watched.scopesOf(plugin).forEach(this::openStore));
    plugins.all().forEach(plugin -> handles.get(plugin.name()).watched(watched.scopesOf(plugin)));
    CustomLimits custom = services.customLimits;
    plugins.all().forEach(plugin -> custom.addWatches(plugin, watched.scopesOf(plugin)));
    plugins.addTo(custom, name);
    plugins.addTo(services.rejectionKinds, name);
    plugins.addTo(services.unreleased);
    profiles.put(name, new ProfileRunner(profile, plugins, parts.runnerServices()));
    requiredKinds.put(name, new RequiredKinds(watched.requiredBy(plugins.all()), ActivatingGate.plainGatesFirst(plugins.preEnqueue())));
    return handles.values();
  }

  /** Adds upstream's source of pod groups if its gate is on, and the engine's plugin for members if there is any source. */
  private ProfilePlugins withPodGroups(Profile profile, ProfilePlugins loaded, Function<String, Handle> handleOf) {
    ProfilePlugins plugins = parts.featureGates().enabled(FeatureGates.GENERIC_WORKLOAD)
        ? loaded.with(profile, new UpstreamPodGroups(handleOf.apply(UpstreamPodGroups.NAME)))
        : loaded;
    List<PodGroupSource> sources = plugins.of(PodGroupSource.class);
    if (sources.isEmpty()) {
      return plugins;
    }
    parts.podGroups().addProfile(profile.schedulerName(), sources,
        plugins.all().stream().anyMatch(plugin -> plugin instanceof PlacementGeneratePlugin || plugin instanceof PlacementFeasiblePlugin));
    return plugins.with(profile, new GangScheduling(handleOf.apply(PodGroupSource.GANG_SCHEDULING), parts.podGroups()));
  }

  private PodGroupCycle newGroupCycle() {
    PodGroupIndex index = parts.podGroups();
    var groups = new PodGroupCycle(
        new PodGroupCycle.Parts(cycle, index, planning, profiles, snapshots, parts.random(), options.percentageOfNodesToScore()));
    index.connect(queue, groups);
    parts.usage().alsoNotify(index::podChanged);
    Handle handle = parts.roomHandles().get(profiles.keySet().iterator().next());
    parts.pods().onEnded((key, pod) -> {
      if (pod != null && profiles.containsKey(pod.schedulerName())) {
        OwnerEvents.podEnded(handle, pod);
      }
      index.podEnded(key, pod);
    });
    index.follow(services.room);
    WatchedJobs jobs = WatchedJobs.of(handle);
    jobs.addListener((uid, before, after) -> index.jobChanged(uid, after));
    jobs.onObject((job, exists) -> index.jobSeen(job, exists, handle.effectiveRequests()));
    index.onJobMember(jobs::watch);
    queue.reportGatesTo(index::setGated);
    queue.classifyBy(pod -> {
      if (index.isElastic(pod)) {
        return new Role.Elastic(index.needsGroupCycle(pod));
      }
      IndexedGroup group = index.of(pod);
      boolean broken = group != null && group.isBroken();
      return broken || index.needsGroupCycle(pod) ? new Role.Member(broken) : Role.SINGLE;
    });
    return groups;
  }

  Optional<PodGroupFit> explainPodGroup(String podKey) {
    guard().checkThread("Scheduler.explainPodGroup");
    refuseWhileOccupied();
    PodInfo pod = parts.pods().get(podKey);
    return Optional.ofNullable(pod == null || groupCycle == null ? null : groupCycle.explain(pod));
  }

  List<Explanation.PlacementExplanation> explainPlacements(String podKey) {
    guard().checkThread("Scheduler.explainPlacements");
    refuseWhileOccupied();
    PodInfo pod = parts.pods().get(podKey);
    return pod == null || groupCycle == null ? List.of() : groupCycle.explainPlacements(pod);
  }

  Set<String> profilesThatEvaluateResizes() {
    if (!parts.featureGates().enabled(FeatureGates.IN_PLACE_POD_VERTICAL_SCALING_SCHEDULER_PREEMPTION)) {
      return Set.of();
    }
    return profiles.values().stream().filter(ProfileRunner::evaluatesResizes).map(ProfileRunner::name).collect(Collectors.toSet());
  }

  private void firstListsComplete() {
    if (standby) {
      return;
    }
    parts.lifecycle().startPlugins(parts.health());
    if (!tookOver && isRunning()) {
      services.storedState.restore();
    }
    queue.recheckGates(); // PreEnqueue saw the first pods while listers and usage were incomplete
    parts.holds().startReporting();
    if (!tookOver && isRunning()) {
      tookOver = true;
      var takeover = parts.room().takeover();
      profiles.forEach((name, profile) -> takeover.findDeparted(name, profile.nominations()::departedPods));
      takeover.resume(parts.pods().all());
      services.held.turnGiver().ifPresent(HeldRoom.TurnGiver::takeOver);
    }
  }

  private void retryAll() {
    queue.moveAllToActiveOrBackoffQueue(QueueEvents.FORCE_ACTIVATE, null, null, null);
  }

  private void openStore(WatchScope<?> scope) {
    if (!scope.kind().equals(ResourceKind.PODS) && !scope.kind().equals(ResourceKind.NODES)) {
      parts.stores().informer(scope);
    }
  }

  private SchedulingQueue newQueue(List<ProfileHandle> handles) {
    HintMap.Builder hints = HintMap.builder();
    Map<String, List<PreEnqueuePlugin>> preEnqueue = new LinkedHashMap<>();
    Map<String, QueueSortPlugin> sorters = new LinkedHashMap<>();
    profiles.forEach(
        (name, runner) -> {
          hints.profile(name, runner.plugins().all());
          preEnqueue.put(name, requiredKinds.get(name).preEnqueuePlugins());
          sorters.putIfAbsent(runner.plugins().queueSort().name(), runner.plugins().queueSort());
        });
    for (ProfileHandle handle : handles) {
      handle.polled().forEach(name -> hints.event(handle.profileName(), handle.pluginName(), Polls.changeOf(name)));
    }
    List<QueueSortPlugin> sorting = ProfilePlugins.withoutReplaced(List.copyOf(sorters.values()));
    if (sorting.size() > 1) {
      throw new IllegalArgumentException("all profiles must order the queue by the same plugin, not by " + sorters.keySet());
    }
    return new SchedulingQueue(
        QueueSettings.builder()
            .order(sorting.get(0))
            .hints(hints.build())
            .preEnqueue(preEnqueue)
            .nominator(parts.nominator())
            .timers(parts.timers())
            .executor(parts.thread())
            .metrics(parts.metrics())
            .observer(parts.observer())
            .holds(parts.holds())
            .gates(parts.featureGates())
            .limits(
                new QueueSettings.Limits(
                    options.podInitialBackoff(), options.podMaxBackoff(), options.podMaxInUnschedulablePodsDuration()))
            .build());
  }

  private CycleContext cycleContext() {
    return new CycleContext(
        parts.cluster(),
        parts.cache(),
        queue,
        parts.nodeChanges(),
        parts.guards().staleResults(),
        parts.pods(),
        parts.health(),
        parts.waitingPods(),
        parts.preBindPods(),
        parts.preBindTimeout(),
        parts.holds(),
        services.refusals,
        services.admissionFailures,
        parts.room(),
        new GroupEvents(parts.podGroups(), services.refusals, parts.cluster(), parts.timers()),
        parts.thread(),
        parts.timers(),
        parts.metrics(),
        parts.observer());
  }

  /** Ends what is under way for a pod that is going. */
  private final class Interruption implements PodReactions.Interruption {
    @Override
    public boolean assumedPodGone(PodInfo pod) {
      if (parts.waitingPods().reject(pod.uid())) {
        return true;
      }
      PreBindPods.Entry preBind = parts.preBindPods().get(pod.uid());
      if (preBind != null) {
        preBind.abort("pod " + pod.key() + " has been deleted");
      }
      return false;
    }

    @Override
    public void waitingPodGone(PodInfo pod) {
      cycle.podGone(pod);
    }
  }

  void start() {
    parts.lifecycle().start(this::openWatches, this::leaveStandby);
  }

  void startStandby() {
    parts.lifecycle().start(this::openWatches, null);
  }

  /** The whole scheduler waits for polled values. A gate for pods would not stop the takeover and the searches for victims. */
  private void leaveStandby() {
    parts.polls().start();
    List<String> awaited = parts.polls().awaited();
    if (!awaited.isEmpty()) {
      DecisionLog.at(Level.INFO, LoggerFactory.getLogger(Scheduler.class), parts.timers())
          .log("no pod is tried until these polled values have their first answer or time out: {}", String.join(", ", awaited));
    }
    services.storedState.read(() -> parts.polls().afterFirstAnswers(() -> {
      standby = false;
      if (watches.isSettled()) {
        firstListsComplete();
      }
    }));
  }

  private void openWatches() {
    DecisionLog.at(Level.INFO, LoggerFactory.getLogger(Scheduler.class), parts.timers())
        .log("scheduling rules: {}", services.rules.get().describe());
    if (parts.timers() instanceof RealTime) {
      watchdog.start();
      parts.work().warnTo(LoggerFactory.getLogger(Scheduler.class)::warn);
    }
    try {
      watches.open(parts.stores(), kindHandlers, nodeHandler, podHandler);
    } catch (RuntimeException e) {
      parts.health().watchesNotOpened(e);
      throw e;
    }
  }

  /** Runs one cycle if one may begin. */
  boolean scheduleOne() {
    guard().checkThread("Scheduler.scheduleOne");
    if (!mayBegin()) {
      return false;
    }
    services.held.catchUp();
    parts.view().cycleBegins();
    QueuedPod pod = queue.pop();
    if (pod == null) {
      return false;
    }
    try {
      services.shortcutCheck.audit();
      services.queueRules.get().attemptBegins(pod.pod());
      runCycle(pod);
    } catch (AssertionError e) { // Scheduler.call survives a failed assertion, but not one that has left a cycle half done
      if (parts.thread().isInTask()) { // otherwise the test's own thread gets the error, and decides whether to go on
        parts.health().taskDied(e);
      }
      throw e;
    } finally {
      queue.cycleEnded();
    }
    return true;
  }

  private void runCycle(QueuedPod pod) {
    if (requiredKinds.get(pod.pod().schedulerName()).isHolding()) { // queued before a kind turned out to be unavailable
      queue.done(pod.uid());
      queue.add(pod.pod());
      return;
    }
    if (groupCycle != null && groupCycle.run(pod)) {
      return;
    }
    if (!pod.pod().resizeDeferred()) {
      parts.observer().cycleBegins(pod.pod(), pod.attempts());
    }
    cycle.run(pod);
  }

  private boolean isRunning() {
    return !standby && watches.isSettled() && !parts.lifecycle().isClosed() && parts.health().isHealthy();
  }

  private Optional<String> whyNotLeading() {
    boolean closed = parts.lifecycle().isClosed();
    if (!parts.lifecycle().wasActivated()) {
      return Optional.of((closed ? "the scheduler is closed, and has never run" : "the scheduler has not been started, or is a standby")
          + "; a factory is also called for schedulers that never run, so get the plugin from Scheduler.plugin");
    }
    return closed ? Optional.of("the scheduler is closed")
        : Optional.ofNullable(parts.health().problem()).map(problem -> "the scheduler has stopped: " + problem);
  }

  private boolean mayBegin() {
    return isRunning() && !cycle.isOccupied();
  }

  boolean canScheduleOne() {
    return mayBegin() && queue.hasReadyPod();
  }

  private void beginCycleIfReady() {
    if (!options.manualCycles() && !cyclePosted && canScheduleOne()) {
      cyclePosted = true;
      parts.thread().execute(this::postedCycle);
    }
  }

  private void postedCycle() {
    cyclePosted = false;
    scheduleOne();
  }

  <T> Optional<T> explain(String podKey, BiFunction<Explainer, PodInfo, T> question) {
    guard().checkThread("Scheduler.explain");
    PodInfo pod = parts.pods().get(podKey);
    ProfileRunner runner = pod == null ? null : profiles.get(pod.schedulerName());
    if (pod == null || runner == null) {
      return Optional.empty();
    }
    refuseWhileOccupied();
    RunnerServices quiet = parts.quietServices();
    PluginByPlugin plugins = new PluginByPlugin(runner.plugins(), quiet);
    Explainer explainer = new Explainer(parts.cache(), snapshots, runner.quiet(quiet), plugins);
    return Optional.of(planning.whilePending(pod, () -> question.apply(explainer, pod)));
  }

  Optional<NodeRanking> rank(String podKey) {
    guard().checkThread("Scheduler.rank");
    PodInfo pod = parts.pods().get(podKey);
    ProfileRunner runner = pod == null ? null : profiles.get(pod.schedulerName());
    if (pod == null || runner == null || parts.cache().pod(pod.uid()) != null) {
      return Optional.empty();
    }
    refuseWhileOccupied();
    if (ranker == null) {
      ranker = new NodeRanker(parts);
    }
    return Optional.of(ranker.rank(runner, pod, snapshots.update()));
  }

  Snapshot updateSnapshot() {
    guard().checkThread("Scheduler.updateSnapshot");
    refuseWhileOccupied();
    return snapshots.update();
  }

  private void refuseWhileOccupied() {
    if (cycle.isOccupied()) {
      throw new IllegalStateException("a cycle waits for a PostFilter plugin; ask again when it is over (" + cycle.awaited() + ")");
    }
  }

  Watches watches() {
    return watches;
  }

  Set<WatchScope<?>> watchedScopes() {
    return watchedScopes;
  }

  EngineParts parts() {
    return parts;
  }

  SchedulingQueue queue() {
    return queue;
  }

  PodWaits waits() {
    return waits;
  }

  HandleGuard guard() {
    return parts.guards().of("the program");
  }

  SchedulingCycle cycle() {
    return cycle;
  }

  Map<String, ProfileRunner> profiles() {
    return profiles;
  }

  Optional<String> problem() {
    return Optional.ofNullable(parts.health().problem()).or(watchdog::stuck);
  }

  void close() {
    parts.health().closed();
    BindingCycles bindings = cycle.bindings();
    bindings.stopBinding(parts.drain()::leads); // first, so that a cycle which the drain does not see cannot bind
    parts.drain().begin(bindings);
    try {
      parts.lifecycle().close(this::stopAndDrain); // first, or the engine would report the dropped writes
    } finally {
      stopNeedlessWrites();
    }
    if (parts.ownThreads() != null) {
      parts.ownThreads().interruptStuckTasks(parts.thread(), parts.lifecycle()::isEnding);
    }
  }

  void closeNow() {
    parts.drain().giveUp(cycle.bindings());
    close();
  }

  /** The room service would evict for pods that get no further cycle. All other writes stay open during the drain. */
  private void stopNeedlessWrites() {
    parts.roomHandles().values().forEach(ProfileHandle::stopWrites);
    if (!parts.drain().needsWrites()) {
      parts.cluster().stopWrites();
    }
  }

  private void stopAndDrain() {
    stopNeedlessWrites();
    try {
      stop();
    } finally {
      parts.drain().then(cycle.bindings(), () -> parts.lifecycle().end(parts.cluster(), parts::releaseResources));
    }
  }

  /**
   * Returns whether the caller of {@link #close} can wait for the last writes, of binding cycles or the stored state. On an
   * application's executor or clock, the caller may be the one who has to run the closing task.
   */
  boolean canAwaitLastWrite() {
    return onOwnThreadInRealTime && (services.storedState.isKept() || parts.drain().hasBegun()) && !parts.thread().isInTask();
  }

  private void stop() {
    services.storedState.close();
    parts.polls().close();
    watchdog.close();
    watches.close();
    cycle.close();
    if (groupCycle != null) {
      groupCycle.close();
    }
    parts.waitingPods().close();
    cycle.bindings().cancelAll();
    queue.close();
  }
}
