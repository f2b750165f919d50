package io.berth.testkit;

import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.EventPublisher;
import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.NodeChanges;
import io.berth.framework.NodeToStatus;
import io.berth.framework.NominatingInfo;
import io.berth.framework.Plugin;
import io.berth.framework.PluginsRunner;
import io.berth.framework.PodActivator;
import io.berth.framework.PodInPreBind;
import io.berth.framework.PodNominator;
import io.berth.framework.PodWait;
import io.berth.framework.PostFilterPlugin;
import io.berth.framework.PostFilterResult;
import io.berth.framework.Profile;
import io.berth.framework.QueueOrder;
import io.berth.framework.Snapshot;
import io.berth.framework.Timers;
import io.berth.framework.WaitingPod;
import io.berth.framework.cluster.ClusterWrites;
import io.berth.framework.cluster.EventRecorder;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.event.ClusterEvent;
import io.berth.framework.internal.Polls;
import io.berth.framework.metrics.SchedulerMetrics;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Planning;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.framework.podgroup.PodGroups;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.Resources;
import io.berth.framework.usage.Usage;
import io.berth.framework.usage.UsageBooks;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.base.PeriodicTask;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A handle for one plugin under test. Everything is there and can be looked at: nodes and pods in {@link #cache()}, objects of other kinds
 * in {@link #objects}, requests in {@link #recordedWrites()}, time in {@link #time()}. It counts as a started scheduler: tasks are not
 * held, and the test itself calls {@link io.berth.framework.LifecycleExtensions#start}. Not thread-safe.
 *
 * <p>It throws when a plugin asks for a lister from an extension point, or calls a method of the scheduler's thread from another thread or
 * from a task of {@link #timers()} or {@link #workExecutor()}. {@link #verify()} finds objects that a plugin has changed.
 */
public final class FakeHandle implements Handle {
  private final FakeCache cache;
  private final Map<ResourceKind<?>, FakeInformer<?>> informers = new LinkedHashMap<>();
  private final FakeChecks checks = new FakeChecks();
  private final Map<ResourceKind<?>, Informer<?>> guardedInformers = new HashMap<>();
  private final NodeChanges changes = new NodeChanges();
  private final FakeNominator nominator = new FakeNominator(changes);
  private final RecordingWrites writes = new RecordingWrites();
  private final RecordingEvents events = new RecordingEvents();
  private final FakeTimers time = new FakeTimers();
  private final List<Plugin> plugins = new ArrayList<>();
  private final List<PodInfo> activated = new ArrayList<>();
  private final List<String> changedKeys = new ArrayList<>();
  private final List<String> changedGroups = new ArrayList<>();
  private final List<ClusterEvent<?>> published = new ArrayList<>();
  private @Nullable EventPublisher listener;
  private final FakePodGroups groups;
  /** The number of open trials. */
  int trials;
  private final Map<Class<?>, Object> shared = new HashMap<>();
  private final List<WaitingPod> waiting = new ArrayList<>();
  private final Map<String, PodInPreBind> preBinding = new LinkedHashMap<>();
  private final RandomGenerator random = new SplittableRandom(1);
  private List<PodWait> podWaits = List.of();
  private FeatureGates gates = FeatureGates.defaults();
  private EffectiveRequests requests = EffectiveRequests.upstream();
  private final RecordingMetrics recordedMetrics = new RecordingMetrics();
  private SchedulerMetrics metrics = recordedMetrics;
  private String profileName = Profile.DEFAULT_SCHEDULER_NAME;

  /** A handle to an empty cluster. */
  public FakeHandle() {
    this(new FakeCache());
  }

  /** A handle to these nodes and pods. */
  public FakeHandle(FakeCache cache) {
    this.cache = cache;
    FakeInformer<Node> nodes = objects(ResourceKind.NODES);
    cache.onNodeChange(node -> {
      checks.borrowed.lend(node);
      nodes.mirror(node);
    }, nodes::mirrorRemoval);
    cache.onPodChange(pod -> checks.borrowed.lend(pod.pod()));
    time.aroundSteps(checks.thread::claim, checks::verify);
    time.onException(checks::pluginThrew);
    groups = new FakePodGroups(this, plugins, changes);
  }

  /** Returns the pod, and lets {@link #verify()} check it. For a pod that the test passes to the plugin itself. */
  public PodInfo lend(PodInfo pod) {
    checks.borrowed.lendIfNew(pod.pod());
    return pod;
  }

  /**
   * Checks that no object of {@link #cache()}, {@link #objects}, {@link #runner()} or {@link #lend} has been changed, and that no misuse
   * was swallowed by a future or another thread. Runs by itself after each step of {@link #time()}.
   *
   * @throws IllegalStateException naming what has gone wrong since the last check
   */
  public void verify() {
    checks.verify();
  }

  /** Makes an exception in a task of {@link #every} fail the step of {@link #time()} and {@link #verify}, which is the default. */
  public FakeHandle strict() {
    checks.allowsExceptions = false;
    return this;
  }

  /** Lets the test go on after an exception in a task of {@link #every}, as a scheduler does. The exception is still printed. */
  public FakeHandle allowPluginExceptions() {
    checks.allowsExceptions = true;
    return this;
  }

  /**
   * Adds pods as a scheduler would know them: all to the informer of pods, and those with a node also to the {@link #cache()}. PostFilter
   * plugins and the room service read both. The snapshot is brought up to date.
   */
  public FakeHandle pods(PodFixture... pods) {
    for (PodFixture fixture : pods) {
      PodInfo pod = fixture.info(requests);
      objects(ResourceKind.PODS).add(pod.pod());
      if (!pod.nodeName().isEmpty()) {
        cache.put(pod);
      }
    }
    cache.snapshot();
    return this;
  }

  /**
   * Calls a PostFilter plugin as a cycle does, with the state and the rejections of the {@link #running} PreFilter and Filter plugins, and
   * runs the tasks that follow. A node that the result names becomes the pod's nomination.
   *
   * @param podKey {@code namespace/name} of a pending pod that {@link #pods} has added
   * @throws IllegalArgumentException if there is no such pod, or it fits a node, so that a cycle would call no PostFilter plugin
   */
  public CompletableFuture<PostFilterResult> postFilter(PostFilterPlugin plugin, String podKey) {
    PodInfo pod = podKey.contains("/") ? pod(podKey) : null;
    if (pod == null || !pod.nodeName().isEmpty()) {
      throw new IllegalArgumentException("there is no pending pod " + podKey + "; add it with pods(...), and name it as namespace/name");
    }
    var state = new CycleState();
    NodeToStatus rejections = new FakePlanning(this, plugins, checks.guard).rejections(state, pod);
    CompletableFuture<PostFilterResult> result = plugin.postFilter(state, pod, rejections, Cancellation.NEVER).thenApply(answer -> {
      if (answer.nominating().mode() != NominatingInfo.Mode.NOOP) {
        nominator.addNominatedPod(pod, answer.nominating());
      }
      return answer;
    }).toCompletableFuture();
    time.run();
    return result;
  }

  /** Sets the gates. */
  public FakeHandle featureGates(FeatureGates featureGates) {
    gates = featureGates;
    return this;
  }

  /** Sets the accounting of requests. */
  public FakeHandle effectiveRequests(EffectiveRequests effectiveRequests) {
    requests = effectiveRequests;
    return this;
  }

  /**
   * Gives or changes a value that the plugin {@linkplain #poll polls}, in place of its source. Otherwise the source is called when
   * {@link #time()} runs.
   */
  public FakeHandle withPolled(String name, Object value) {
    Polls.of(this).give(name, value);
    return this;
  }

  /** Sets the profile's name. */
  public FakeHandle profileName(String name) {
    profileName = name;
    return this;
  }

  /** The plugins that {@link #runner()} runs, beside those given before. */
  public FakeHandle running(Plugin... more) {
    plugins.addAll(List.of(more));
    if (groups.index.hasSources() || Stream.of(more).anyMatch(PodGroupSource.class::isInstance)) {
      groups.use(plugins);
    }
    return this;
  }

  /**
   * Adds or replaces pod groups. A pod belongs to the leaf {@code namespace/name} that its {@link PodFixture#podGroupName} names. Other
   * groups come from the sources given to {@link #running}.
   */
  public FakeHandle podGroups(PodGroupInfo... roots) {
    Stream.of(roots).forEach(groups::put);
    groups.use(plugins);
    return this;
  }

  /**
   * Finds the members in {@link #cache()} and {@code objects(ResourceKind.PODS)}. A search takes the first fit in each placement of a
   * group's root, and does not backtrack.
   */
  @Override
  public PodGroups podGroups() {
    checks.guard.checkThread("Handle.podGroups");
    return groups.index;
  }

  boolean isInTrial() {
    return trials > 0;
  }

  /** Adds a pod that waits in the permit phase. */
  public FakeHandle waiting(WaitingPod pod) {
    waiting.add(pod);
    return this;
  }

  /** Sets what {@link #podWaits()} returns. */
  public FakeHandle podWaits(PodWait... waits) {
    podWaits = List.of(waits);
    return this;
  }

  @Override
  public List<PodWait> podWaits() {
    checks.guard.checkThread("Handle.podWaits");
    return podWaits;
  }

  /** Adds a pod in the PreBind phase. */
  public FakeHandle preBinding(String uid, PodInPreBind pod) {
    preBinding.put(uid, pod);
    return this;
  }

  /** Sets the measurements. */
  public FakeHandle metrics(SchedulerMetrics schedulerMetrics) {
    metrics = schedulerMetrics;
    return this;
  }

  /** The nodes and pods. The lister of nodes shows these nodes too, except those that the test has changed through {@link #objects}. */
  public FakeCache cache() {
    return cache;
  }

  /** The objects of a kind, for the test to change. */
  @SuppressWarnings("unchecked") // an informer is stored under the kind that it was made for
  public <T extends HasMetadata> FakeInformer<T> objects(ResourceKind<T> kind) {
    return (FakeInformer<T>) informers.computeIfAbsent(kind, k -> checks.<T>newInformer());
  }

  /** What the plugin asked the cluster for. */
  public RecordingWrites recordedWrites() {
    return writes;
  }

  /** What the plugin told people. */
  public RecordingEvents recordedEvents() {
    return events;
  }

  /** Returns the plugin's own metrics, unless {@link #metrics(SchedulerMetrics)} has replaced the recorder. */
  public RecordingMetrics recordedMetrics() {
    return recordedMetrics;
  }

  /** Time and both executors; tasks run when the test says so. */
  public FakeTimers time() {
    return time;
  }

  /** The pods that the plugin has activated. */
  public List<PodInfo> activated() {
    return List.copyOf(activated);
  }

  /** The UIDs of pods whose keys the plugin has announced to have changed. */
  public List<String> changedKeys() {
    return List.copyOf(changedKeys);
  }

  /** Returns the groups that the plugin has passed to {@link QueueOrder#groupChanged}, in order. */
  public List<String> changedGroups() {
    return List.copyOf(changedGroups);
  }

  /** From now on this one hears of each event that is published, too. */
  public FakeHandle onPublished(EventPublisher publisher) {
    listener = publisher;
    return this;
  }

  /** The events that the plugin has raised. */
  public List<ClusterEvent<?>> published() {
    return List.copyOf(published);
  }

  @Override
  public String profileName() {
    return profileName;
  }

  @Override
  public FeatureGates featureGates() {
    return gates;
  }

  @Override
  public EffectiveRequests effectiveRequests() {
    return requests;
  }

  @Override
  public Snapshot snapshot() {
    checks.guard.checkThread("Handle.snapshot");
    return cache.lastSnapshot();
  }

  /** Reads it from {@code objects(ResourceKind.PODS)}. */
  @Override
  public @Nullable PodInfo pod(String key) {
    checks.guard.checkThread("Handle.pod");
    int slash = key.indexOf('/');
    Pod pod = objects(ResourceKind.PODS).get(key.substring(0, slash), key.substring(slash + 1));
    return pod == null ? null : PodInfo.of(pod, requests);
  }

  /** Counts the pods of {@link #cache()}, which stand for bound and reserved pods, and those of {@code objects(ResourceKind.PODS)}. */
  @Override
  public <K> Usage<K> usage(Function<PodInfo, @Nullable K> key, Function<PodInfo, Resources> amount) {
    checks.guard.checkThread("Handle.usage");
    return checks.guard.guard(FakeUsageFeed.feed(this, new UsageBooks<K>(key, amount)));
  }

  @Override
  public RoomService room() {
    return SchedulerServices.of(this).room;
  }

  @Override
  public Timers.Timer every(Duration period, Runnable task) {
    return PeriodicTask.start(this, period, task);
  }

  /** Plans on {@link #cache()}, with the plugins given to {@link #running}. */
  @Override
  public Planning planning() {
    checks.guard.checkThread("Handle.planning");
    return new FakePlanning(this, plugins, checks.guard);
  }

  @Override
  public PluginsRunner runner() {
    checks.guard.checkThread("Handle.runner");
    return new FakeRunner(List.copyOf(plugins), nominator, checks.borrowed);
  }

  @Override
  public PodNominator nominator() {
    return checks.guard.guard(nominator);
  }

  @Override
  public NodeChanges nodeChanges() {
    checks.guard.checkThread("Handle.nodeChanges");
    return changes;
  }

  @Override
  public PodActivator activator() {
    return pods -> {
      checks.guard.checkThread("PodActivator.activate");
      activated.addAll(pods);
    };
  }

  @Override
  public QueueOrder queueOrder() {
    return new QueueOrder() {
      @Override
      public void keysChanged(Collection<String> podUids) {
        checks.guard.checkThread("QueueOrder.keysChanged");
        changedKeys.addAll(podUids);
      }

      @Override
      public void groupChanged(String group) {
        checks.guard.checkThread("QueueOrder.groupChanged");
        changedGroups.add(group);
      }
    };
  }

  @Override
  public List<WaitingPod> waitingPods() {
    checks.guard.checkThread("Handle.waitingPods");
    return List.copyOf(waiting);
  }

  @Override
  public @Nullable WaitingPod waitingPod(String uid) {
    checks.guard.checkThread("Handle.waitingPod");
    return waiting.stream().filter(pod -> pod.pod().uid().equals(uid)).findFirst().orElse(null);
  }

  @Override
  public @Nullable PodInPreBind podInPreBind(String uid) {
    checks.guard.checkThread("Handle.podInPreBind");
    return preBinding.get(uid);
  }

  @Override
  public <T extends HasMetadata> Lister<T> lister(ResourceKind<T> kind) {
    return informer(kind);
  }

  @Override
  @SuppressWarnings("unchecked") // an informer is stored under the kind that it was made for
  public <T extends HasMetadata> Informer<T> informer(ResourceKind<T> kind) {
    checks.listerRequested(kind);
    return (Informer<T>) guardedInformers.computeIfAbsent(kind, k -> checks.guard(kind, objects(kind)));
  }

  @Override
  public <T> T shared(Class<T> type, Supplier<T> make) {
    Object known = shared.get(type);
    T object = known == null ? make.get() : type.cast(known);
    shared.put(type, object);
    return object;
  }

  @Override
  public ClusterWrites writes() {
    return writes;
  }

  @Override
  public EventRecorder eventRecorder() {
    return events;
  }

  @Override
  public EventPublisher publisher() {
    return new EventPublisher() {
      @Override
      public <T> void publish(ClusterEvent<T> event, @Nullable T oldObject, @Nullable T newObject) {
        checks.guard.checkThread("EventPublisher.publish");
        published.add(event);
        if (listener != null) {
          listener.publish(event, oldObject, newObject);
        }
      }
    };
  }

  @Override
  public Timers timers() {
    return checks.thread.foreignTimers(time);
  }

  @Override
  public Executor schedulingExecutor() {
    return time;
  }

  @Override
  public Executor workExecutor() {
    return checks.thread.foreign(time);
  }

  @Override
  public RandomGenerator random() {
    checks.guard.checkThread("Handle.random");
    return random;
  }

  @Override
  public SchedulerMetrics metrics() {
    return metrics;
  }
}
