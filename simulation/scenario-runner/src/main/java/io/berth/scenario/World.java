package io.berth.scenario;

import io.berth.framework.Handle;
import io.berth.framework.PodNominator;
import io.berth.framework.PodWait;
import io.berth.framework.Profile;
import io.berth.framework.Timers;
import io.berth.framework.cluster.Cluster;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.Polls;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.plugins.noderesources.NodeResourcesFit;
import io.berth.scenario.internal.Component;
import io.berth.scenario.internal.KnownCluster;
import io.berth.scenario.internal.ManifestCluster;
import io.berth.scenario.internal.SchedulerClock;
import io.berth.scenario.internal.Story;
import io.berth.scenario.internal.WorldAccess;
import io.berth.scenario.internal.WorldObserver;
import io.berth.scheduler.PendingPod;
import io.berth.scheduler.Scheduler;
import io.berth.scheduler.SchedulerBuilder;
import io.berth.scheduler.SchedulerInvariants;
import io.berth.scheduler.SchedulingObserver;
import io.berth.services.internal.room.ShortcutCheck;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.SimulatedKubelet;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.WatchInterceptor.WatchedChange;
import io.berth.simulator.faults.Faults;
import io.berth.simulator.record.RecordingPlayer;
import io.berth.testkit.internal.fakes.BorrowedObjects;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A cluster in memory, its kubelets and one scheduler on one clock. Time stands still but for {@link #advance}, {@link #step} and
 * {@link #rest}; they run one event after the other, and look after each whether the invariants hold. The scheduler may crash and be
 * started anew; it then knows no more than what the cluster remembers.
 *
 * <p>Not thread-safe. The same calls in the same order make the same world.
 */
public final class World implements AutoCloseable {
  static {
    WorldAccess.BRIDGE.set(new WorldInternals());
  }

  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final long MOST_EVENTS_AT_ONCE = 100_000;
  private static final long MOST_EVENTS_AT_ONCE_WITH_WORKLOADS = 2_000_000;
  private static final Duration NOTICED_AFTER = Duration.ofSeconds(1);

  private final WorldSettings settings;
  private final LongFunction<RandomGenerator> chance;
  private final VirtualTime time;
  private final Story story;
  private final FaultLog faultLog;
  private final Faults faults;
  private final @Nullable ManifestCluster manifests;
  private final InMemoryCluster cluster;
  private final SimulatedKubelet kubelets;
  private final List<Profile> profiles = new ArrayList<>();
  private final List<WorldObserver> observers = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();
  private final List<String> removed = new ArrayList<>();
  private final Set<String> unwritten = new HashSet<>();
  private final BorrowedObjects borrowed = new BorrowedObjects();
  private final EngineInvariants engineInvariants = new EngineInvariants();
  private final GenericObjects genericObjects;
  private final List<SchedulerProcess> crashed = new ArrayList<>();
  private @Nullable PluginFaults pluginFaults;
  private @Nullable String brokenRule;
  private @Nullable SchedulerProcess process;
  private int starts;
  private boolean replacing;
  private final Map<String, Object> polled = new LinkedHashMap<>();
  private boolean storesState;

  /** A world without a scheduler yet; the kubelets work. It fails for a plugin's exception or wrong signature, as a scenario does. */
  public World(WorldSettings settings) {
    this(settings, SplittableRandom::new, null);
    pluginFaults = new PluginFaults();
    observers.add(new KubeletInvariants());
    kubelets.start();
  }

  /** A world whose pods start and end as somebody else says. */
  static World withoutKubelets(WorldSettings settings, LongFunction<RandomGenerator> chance) {
    return new World(settings, chance, null);
  }

  /** Returns a world with the clock, admission and tie-breaking of {@code berth simulate}. The manifests' control plane runs its pods. */
  static World forManifests(WorldSettings settings, ManifestCluster manifests) {
    return new World(settings, seed -> new Random(RecordingPlayer.SEED), manifests);
  }

  private World(WorldSettings settings, LongFunction<RandomGenerator> chance, @Nullable ManifestCluster manifests) {
    this.manifests = manifests;
    time = manifests == null
        ? VirtualTime.startingAt(START, MOST_EVENTS_AT_ONCE)
        : VirtualTime.startingAt(manifests.start(), MOST_EVENTS_AT_ONCE_WITH_WORKLOADS);
    story = new Story(time);
    faultLog = new FaultLog(time, story);
    faults = new Faults(faultLog);
    this.settings = settings;
    this.chance = chance;
    profiles.add(settings.profile());
    this.cluster = createCluster();
    this.genericObjects = new GenericObjects(cluster);
    this.kubelets =
        new SimulatedKubelet(portsFor(Component.KUBELETS), time, time.executor(), settings.kubelets());
    observers.add(new PodEnds());
    observers.add(engineInvariants);
    if (settings.profile().plugins().stream().anyMatch(plugin -> plugin.name().equals(NodeResourcesFit.NAME))) {
      observers.add(new Overcommitment());
    }
    observers.add(new BindingInvariants());
    observers.add(new NominationInvariants());
    observers.add(new RestInvariants());
  }

  private InMemoryCluster createCluster() {
    return manifests == null
        ? InMemoryCluster.builder(time, time.executor()).admission(false).writeInterceptor(faults).watchInterceptor(faults).build()
        : manifests.createCluster(time, builder -> builder.admission(true).writeInterceptor(faults).watchInterceptor(faults), new Attempts());
  }

  /** Makes the run fail if a plugin throws an exception, which is the default. Returns this world. */
  public World strict() {
    Objects.requireNonNull(pluginFaults).allowExceptions(false);
    return this;
  }

  /** Lets the run go on after a plugin's exception, as {@link Scenario#allowPluginExceptions} does. Returns this world. */
  public World allowPluginExceptions() {
    Objects.requireNonNull(pluginFaults).allowExceptions(true);
    return this;
  }

  /** The clock. */
  public VirtualTime time() {
    return time;
  }

  Timers schedulerClock() {
    return observers.stream().filter(SchedulerClock.class::isInstance).findFirst().map(own -> ((SchedulerClock) own).timers()).orElse(time);
  }

  /** The cluster. */
  public InMemoryCluster cluster() {
    return cluster;
  }

  /** What goes wrong. */
  public Faults faults() {
    return faults;
  }

  /** The cluster as a component sees it: what is armed for its watches hits it. */
  Cluster portsFor(Component component) {
    return new ComponentCluster(cluster, faultLog, component);
  }

  /** For {@link #faults}: picks the changes that the component is told. */
  Predicate<WatchedChange> toldTo(Component component) {
    return change -> faultLog.isWatchOf(component, change);
  }

  /** How many requests have gone wrong so far because of what is armed. */
  public long requestsHit() {
    return faultLog.writes();
  }

  void reportTo(@Nullable PluginFaults reported) {
    pluginFaults = reported;
  }

  void create(HasMetadata object) {
    if (pluginFaults != null) {
      pluginFaults.checkNamespace(object);
    }
    genericObjects.create(object);
  }

  GenericObjects genericObjects() {
    return genericObjects;
  }

  void storeState() {
    storesState = true;
  }

  /** Gives a polled value to the running scheduler, and to all later ones. */
  void setPolled(String name, Object value) {
    polled.put(name, value);
    if (process != null) {
      givePolled(Map.of(name, value));
      process.scheduler.schedulingExecutor().execute(() -> {}); // a cycle begins only after a task
    }
  }

  private void givePolled(Map<String, Object> values) {
    Polls polls = Polls.of(handle());
    values.forEach(polls::give);
    polls.checkGivenNames();
  }

  Scheduler buildScheduler(List<Profile> witnessed, Consumer<SchedulerBuilder> ports) {
    Consumer<SchedulerBuilder> wiring = storesState ? ports.andThen(builder -> builder.storedState("kube-system", "berth-state")) : ports;
    if (manifests != null) {
      return manifests.buildScheduler(witnessed, wiring);
    }
    SchedulerBuilder builder = Scheduler.builder().observer(new Attempts());
    wiring.accept(builder);
    witnessed.forEach(builder::profile);
    return builder.build();
  }

  boolean isFromManifests() {
    return manifests != null;
  }

  Handle handle() {
    return Objects.requireNonNull(process, "no scheduler runs").handle();
  }

  FaultLog faultLog() {
    return faultLog;
  }

  /** What has happened. */
  Story story() {
    return story;
  }

  /** The kubelets of all nodes, which may be stopped and started. */
  public SimulatedKubelet kubelets() {
    return kubelets;
  }

  /** Returns the kubelets that run the pods. A world from manifests has those of its control plane. */
  SimulatedKubelet activeKubelets() {
    return manifests == null ? kubelets : manifests.kubelets();
  }

  /** Adds somebody who looks on. */
  void observe(WorldObserver observer) {
    observers.add(observer);
  }

  /** Adds a profile beside that of the settings, for the schedulers that are started from now on. */
  public void addProfile(Profile profile) {
    profiles.add(profile);
  }

  /** Returns the scheduler's profiles, beginning with that of the settings. */
  public List<Profile> profiles() {
    return List.copyOf(profiles);
  }

  /** The scheduler that runs, or {@code null}. */
  public @Nullable Scheduler scheduler() {
    return process == null ? null : process.scheduler;
  }

  /** What the scheduler that runs knows; {@code null} when none does. */
  @Nullable KnownCluster known() {
    return process == null ? null : process.known;
  }

  /** Starts a scheduler; does nothing when one runs. */
  public void startScheduler() {
    if (process == null) {
      createScheduler().start();
    }
  }

  /** Creates a scheduler that the caller is about to start. */
  Scheduler createScheduler() {
    story.tell("scheduler starts");
    process = new SchedulerProcess(this, settings, chance.apply(settings.seed() + 31L * starts++));
    unwritten.clear();
    Scheduler scheduler = process.scheduler;
    givePolled(polled);
    ShortcutCheck.reportTo(scheduler.room(), message -> violated("shortcut", message));
    if (pluginFaults != null) {
      pluginFaults.schedulerBuilt(this, scheduler);
    }
    observe(observer -> observer.schedulerStarted(this, scheduler));
    return scheduler;
  }

  /** The scheduler ends from one moment to the next, with everything that it knew. */
  public void crashScheduler() {
    if (process != null) {
      engineInvariants.check(this);
      story.tell("scheduler crashes");
      process.crash();
      crashed.add(process);
      process = null;
    }
  }

  /** The scheduler is told to end, and another one is started as soon as the first has ended its binding cycles and stored its state. */
  public void replaceScheduler() {
    Scheduler old = scheduler();
    replaceScheduler(Scheduler::close, storesState || (old != null && hasBindingCycles(old)));
  }

  /**
   * The scheduler is {@linkplain Scheduler#closeNow closed at once}, and leaves its binding cycles unfinished. Another one is started at
   * once; with a stored state, as soon as the first has written it.
   */
  public void replaceSchedulerNow() {
    replaceScheduler(Scheduler::closeNow, storesState);
  }

  private void replaceScheduler(Consumer<Scheduler> close, boolean awaitsEnd) {
    Scheduler old = scheduler();
    if (old != null) {
      engineInvariants.check(this);
      story.tell("scheduler is closed");
      close.accept(old);
      process = null;
    }
    Scheduler next = createScheduler();
    if (old != null && awaitsEnd) {
      old.closed().thenRun(next::start);
    } else {
      next.start();
    }
  }

  private static boolean hasBindingCycles(Scheduler scheduler) {
    var stages = EnumSet.of(PodWait.Stage.PERMIT, PodWait.Stage.PRE_BIND, PodWait.Stage.BIND);
    return scheduler.queue().waits().stream().anyMatch(wait -> stages.contains(wait.stage()));
  }

  /** A plugin of the scheduler wants the pod tried at once. */
  public void activate(Pod pod) {
    SchedulerProcess asked = process;
    if (asked != null) {
      PodInfo info = PodInfo.of(pod, EffectiveRequests.upstream());
      asked.scheduler.schedulingExecutor().execute(
          () -> {
            asked.handle().activator().activate(List.of(info));
            Optional<PendingPod> after = asked.scheduler.queue().pod(info.key());
            boolean rests =
                after.isPresent()
                    && after.get().pod().uid().equals(info.uid())
                    && (after.get().place() == PendingPod.Place.UNSCHEDULABLE || after.get().place() == PendingPod.Place.BACKOFF);
            check("activation", !rests, () -> "pod " + info.key() + " was activated and still rests");
          });
    }
  }

  /** Runs one event that is due until the instant; false when there is none. */
  public boolean step(Instant limit) {
    long before = time.eventsRun();
    try {
      if (!time.stepUntil(limit)) {
        return false;
      }
    } catch (IllegalStateException e) {
      throw time.eventsRun() > before ? e : new IllegalStateException(e.getMessage() + retries(), e); // no event ran: the limit is reached
    }
    afterEvent();
    return true;
  }

  /** Runs up to so many events that are due now. */
  public void steps(int count) {
    for (int i = 0; i < count && step(time.now()); i++) {
      // one event after the other
    }
    engineInvariants.check(this);
    raise();
  }

  /** Lets the time pass and everything happen that is due within it. */
  public void advance(Duration duration) {
    Instant limit = time.now().plus(duration);
    while (step(limit)) {
      // one event after the other
    }
    time.runUntil(limit);
    checkAtEndOfStep();
  }

  /**
   * Lets time pass, without faults, until nothing happens any more but that pods wait; then everything must fit together.
   *
   * @param atLeast so long in any case
   * @param atMost after this time the world is said not to come to rest
   */
  public void rest(Duration atLeast, Duration atMost) {
    faults.clear();
    if (manifests == null) {
      kubelets.start();
    }
    startScheduler();
    Instant limit = time.now().plus(atMost);
    advance(atLeast);
    while ((!isQuiet() || isBinding()) && step(limit)) {
      // until it is quiet
    }
    check("rest", isQuiet(), () -> "the world does not come to rest; pods wait as " + waiting() + retries());
    checkAtEndOfStep();
    observe(observer -> observer.atRest(this));
    raise();
  }

  /** Returns whether a binding cycle is under way, as for a pod that was placed in the last moment of a rest. */
  private boolean isBinding() {
    Scheduler scheduler = scheduler();
    return scheduler != null && !SchedulerInvariants.unrest(scheduler).isEmpty();
  }

  private boolean isQuiet() {
    Scheduler scheduler = scheduler();
    boolean somethingDue = time.nextEvent().map(next -> !next.isAfter(time.now())).orElse(false);
    boolean retries = cluster.list(ResourceKind.NODES).isEmpty();
    return scheduler != null
        && scheduler.isSynced()
        && !somethingDue
        && scheduler.queue().count(PendingPod.Place.ACTIVE) == 0
        && scheduler.queue().count(PendingPod.Place.IN_FLIGHT) == 0
        && (retries || scheduler.queue().count(PendingPod.Place.BACKOFF) == 0);
  }

  /** Returns the message of the pod's last failed attempt under the running scheduler. */
  Optional<String> lastFailure(Pod pod) {
    return process == null ? Optional.empty() : process.retries.lastMessage(pod.getMetadata().getUid());
  }

  private String retries() {
    return process == null ? "" : process.retries.describe();
  }

  private List<String> waiting() {
    Scheduler scheduler = scheduler();
    return scheduler == null ? List.of() : scheduler.queue().pods().stream().map(pod -> pod.key() + " " + pod.place()).toList();
  }

  /** The seed of the scheduler's chance. */
  public long seed() {
    return settings.seed();
  }

  /** The names of the pods that the scheduler has evicted or deleted, in order. */
  public List<String> removed() {
    return List.copyOf(removed);
  }

  void removes(String podName) {
    removed.add(podName);
  }

  /** Whether the pod asks for the scheduler of this world. */
  public boolean isOurs(Pod pod) {
    return profiles.stream().anyMatch(profile -> profile.schedulerName().equals(pod.getSpec().getSchedulerName()));
  }

  /** The pods that the scheduler has nominated, each with the node that it is nominated to. */
  public List<PodInfo> nominations() {
    List<PodInfo> all = new ArrayList<>();
    if (process != null && !process.handle().nominator().isEmpty()) {
      PodNominator nominator = process.handle().nominator();
      Set<String> names = new TreeSet<>();
      cluster.list(ResourceKind.NODES).forEach(node -> names.add(node.getMetadata().getName()));
      process.known.nodes().forEach(node -> names.add(node.getMetadata().getName())); // the scheduler may not have seen a deletion yet
      for (Pod pod : cluster.list(ResourceKind.PODS)) {
        names.add(String.valueOf(pod.getStatus().getNominatedNodeName()));
        names.add(String.valueOf(nominator.nominatedNode(pod.getMetadata().getUid()))); // which need not be there
      }
      for (String name : names) {
        nominator.nominatedPodsForNode(name).forEach(pod -> all.add(pod.withNodeName(name)));
      }
    }
    return all;
  }

  /** Says that something does not hold. The run ends after the event under way. */
  public void violated(String rule, String what) {
    if (brokenRule == null) {
      brokenRule = rule;
    }
    violations.add(what);
  }

  private void check(String rule, boolean holds, Supplier<String> what) {
    if (!holds) {
      violated(rule, what.get());
    }
  }

  /** A status of the pod was not written, so that the cluster's may differ from what the scheduler knows. */
  void unwritten(String podUid) {
    unwritten.add(podUid);
  }

  boolean isUnwritten(String podUid) {
    return unwritten.contains(podUid);
  }

  void observe(Consumer<WorldObserver> call) {
    observers.forEach(call);
  }

  BorrowedObjects borrowed() {
    return borrowed;
  }

  void checkAtEndOfStep() {
    engineInvariants.check(this);
    borrowed.takeChanges().forEach(change -> violated("borrowed", change));
    raise();
  }

  private void afterEvent() {
    observe(observer -> observer.afterEvent(this));
    raise();
    Scheduler scheduler = scheduler();
    if (scheduler != null && !scheduler.healthy() && !replacing) {
      story.tell("scheduler is not healthy: " + scheduler.problem().orElse(""));
      replacing = true;
      time.schedule(NOTICED_AFTER, this::replaceUnhealthy);
    }
  }

  private void replaceUnhealthy() {
    replacing = false;
    if (process != null && !process.scheduler.healthy()) {
      crashScheduler();
      startScheduler();
    }
  }

  private void raise() {
    if (brokenRule != null) {
      throw new InvariantViolation(brokenRule, violations, story);
    }
  }

  /** Ends the world. The cluster stays as it is, and the plugins of all schedulers are closed, also of those that have crashed. */
  @Override
  public void close() {
    boolean hadFailed = brokenRule != null;
    if (process != null) {
      process.crash();
      crashed.add(process);
      process = null;
    }
    kubelets.stop();
    crashed.forEach(SchedulerProcess::closeAfterCrash);
    crashed.clear();
    if (pluginFaults != null && !hadFailed) {
      genericObjects.warnings().forEach(pluginFaults::warnOnce);
      raise();
    }
  }

  /** Notifies the observers if no node fits a single pod. Upstream's text for that may follow the sentence of a deciding cause. */
  void attemptFailed(PodInfo pod, String message, KnownCluster known) {
    if (message.startsWith("0/") || message.contains(" Details: 0/")) {
      observe(observer -> observer.unfit(this, pod, known));
    }
  }

  private final class Attempts implements SchedulingObserver {
    @Override
    public void attemptFailed(PodInfo pod, boolean unschedulable, String message) {
      if (process != null) {
        process.retries.attemptFailed(pod, message);
        World.this.attemptFailed(pod, message, process.known);
      }
    }

    @Override
    public void pluginThrew(String plugin, Throwable exception) {
      if (pluginFaults != null) {
        pluginFaults.pluginThrew(World.this, plugin, exception);
      }
      observers.forEach(observer -> observer.pluginThrew(World.this, plugin, exception));
    }
  }
}
