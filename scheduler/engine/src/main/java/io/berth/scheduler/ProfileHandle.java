package io.berth.scheduler;

import io.berth.framework.Cancellation;
import io.berth.framework.EventPublisher;
import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.NodeChanges;
import io.berth.framework.PluginsRunner;
import io.berth.framework.PodActivator;
import io.berth.framework.PodInPreBind;
import io.berth.framework.PodNominator;
import io.berth.framework.PodWait;
import io.berth.framework.Polled;
import io.berth.framework.QueueOrder;
import io.berth.framework.Snapshot;
import io.berth.framework.Timers;
import io.berth.framework.WaitingPod;
import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.ClusterSession;
import io.berth.framework.cluster.ClusterWrites;
import io.berth.framework.cluster.EventRecorder;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.event.ClusterEvent;
import io.berth.framework.internal.BlockingCall;
import io.berth.framework.internal.LikelyMistakes;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.metrics.SchedulerMetrics;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Planning;
import io.berth.framework.podgroup.PodGroups;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.Resources;
import io.berth.framework.usage.Usage;
import io.berth.framework.usage.UsageBooks;
import io.berth.scheduler.internal.events.BoundedWrites;
import io.berth.scheduler.internal.events.Watches;
import io.berth.scheduler.internal.planning.PlanningService;
import io.berth.scheduler.internal.queue.SchedulingQueue;
import io.berth.scheduler.internal.runtime.ProfileRunner;
import io.berth.services.internal.base.PeriodicTask;
import io.berth.services.internal.guard.HandleGuard;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The handle of one plugin of a profile. Plugins are made before runner and queue are, so those come in later. */
final class ProfileHandle implements Handle, PodActivator, QueueOrder, EventPublisher {
  private static final Logger LOG = LoggerFactory.getLogger(Scheduler.class);
  private static final int SUSPICIOUS_USAGE_CALLS = 100;

  private final String profileName;
  private final String pluginName;
  private final EngineParts parts;
  private final HandleGuard guard;
  private final PodNominator nominator;
  private final PluginCallbacks callbacks;
  private final Timers timers;
  private final ClusterSession writes;
  private final LikelyMistakes mistakes;
  private final List<WatchScope<?>> asked = new ArrayList<>();
  private final List<String> polled = new ArrayList<>();
  private Set<WatchScope<?>> watched = Set.of();
  private @Nullable ProfileRunner runner;
  private @Nullable SchedulingQueue queue;
  private @Nullable PlanningService planning;
  private @Nullable PodWaits waits;
  private @Nullable Watches watches;
  private int usageCalls;

  /** An object that plugins share, and the scopes and polled values that it reads on behalf of each of them. */
  record Shared(Object object, List<WatchScope<?>> scopes, List<String> polled) {
    Shared(Object object) {
      this(object, List.of(), List.of());
    }
  }

  ProfileHandle(String profileName, String pluginName, EngineParts parts) {
    this.profileName = profileName;
    this.pluginName = pluginName;
    this.parts = parts;
    this.guard = parts.guards().of("plugin " + pluginName);
    this.nominator = guard.guard(parts.nominator());
    this.callbacks = new PluginCallbacks(pluginName, parts.thread());
    this.timers = callbacks.guard(parts.guards().timers(parts.timers()));
    this.writes = parts.drain().awaitingWrites(new BoundedWrites(parts.cluster())).openSession();
    this.mistakes = LikelyMistakes.of(this);
  }

  void complete(ProfileRunner profileRunner, SchedulingQueue schedulingQueue, PlanningService planningService, PodWaits podWaits) {
    waits = podWaits;
    planning = planningService;
    runner = profileRunner;
    queue = schedulingQueue;
  }

  /** Returns the scopes that the factory asked for. */
  List<WatchScope<?>> asked() {
    return asked;
  }

  /** Refuses this plugin's further writes. Any thread. */
  void stopWrites() {
    writes.stopWrites();
  }

  String pluginName() {
    return pluginName;
  }

  /** Returns the names of the values that the factory polls. */
  List<String> polled() {
    return polled;
  }

  /** Sets the scopes that are watched for the plugin. Their listers may be requested at any time. */
  void watched(Set<WatchScope<?>> scopes) {
    watched = scopes;
  }

  private static <T> T there(@Nullable T part, String what) {
    if (part == null) {
      throw new IllegalStateException(what + " is not there yet while plugins are being made");
    }
    return part;
  }

  private SchedulingQueue queue() {
    return there(queue, "the queue");
  }

  @Override
  public String profileName() {
    return profileName;
  }

  @Override
  public FeatureGates featureGates() {
    return parts.featureGates();
  }

  @Override
  public EffectiveRequests effectiveRequests() {
    return parts.requests();
  }

  @Override
  public Snapshot snapshot() {
    guard.checkThread("Handle.snapshot");
    return parts.cache().snapshot();
  }

  @Override
  public @Nullable PodInfo pod(String key) {
    guard.checkThread("Handle.pod");
    return parts.pods().get(key);
  }

  @Override
  public <K> Usage<K> usage(Function<PodInfo, @Nullable K> key, Function<PodInfo, Resources> amount) {
    guard.checkThread("Handle.usage");
    if (++usageCalls == SUSPICIOUS_USAGE_CALLS) {
      LOG.warn("plugin {} has called Handle.usage {} times. Each call opens books that are updated for as long as the scheduler runs: "
          + "call it in the plugin's constructor and keep the result in a field", pluginName, usageCalls);
    }
    return guard.guard(parts.usage().add(pluginName, new UsageBooks<K>(key, amount)));
  }

  @Override
  public RoomService room() {
    return parts.services().room;
  }

  @Override
  public Planning planning() {
    guard.checkThread("Handle.planning");
    return new ProfilePlanning(there(planning, "planning"), profileName, guard);
  }

  @Override
  public PodGroups podGroups() {
    guard.checkThread("Handle.podGroups");
    return parts.podGroups();
  }

  private void changeQueue(Consumer<SchedulingQueue> change) {
    SchedulingQueue target = queue();
    there(planning, "planning").outsideTrial(() -> change.accept(target));
  }

  @Override
  public PluginsRunner runner() {
    guard.checkThread("Handle.runner");
    return there(runner, "the runner of plugins");
  }

  @Override
  public PodNominator nominator() {
    return nominator;
  }

  @Override
  public NodeChanges nodeChanges() {
    guard.checkThread("Handle.nodeChanges");
    return parts.nodeChanges();
  }

  @Override
  public PodActivator activator() {
    return this;
  }

  @Override
  public QueueOrder queueOrder() {
    return this;
  }

  @Override
  public EventPublisher publisher() {
    return this;
  }

  @Override
  public void activate(Collection<PodInfo> pods) {
    guard.checkThread("PodActivator.activate");
    List<PodInfo> copy = List.copyOf(pods);
    changeQueue(target -> {
      if (parts.services().rejectionKinds.isCustom(pluginName)) {
        parts.services().awaitedEvents.noteActivation(copy);
      }
      target.activate(copy);
    });
  }

  @Override
  public void keysChanged(Collection<String> podUids) {
    guard.checkThread("QueueOrder.keysChanged");
    List<String> copy = List.copyOf(podUids);
    changeQueue(target -> target.keysChanged(copy));
  }

  @Override
  public void groupChanged(String group) {
    guard.checkThread("QueueOrder.groupChanged");
    changeQueue(target -> target.groupChanged(group));
  }

  @Override
  public <T> void publish(ClusterEvent<T> event, @Nullable T oldObject, @Nullable T newObject) {
    guard.checkThread("EventPublisher.publish");
    changeQueue(target -> target.moveAllToActiveOrBackoffQueue(event, oldObject, newObject, null));
  }

  @Override
  public List<PodWait> podWaits() {
    guard.checkThread("Handle.podWaits");
    return there(waits, "the queue").list();
  }

  @Override
  public @Nullable PodWait podWait(String uid) {
    guard.checkThread("Handle.podWait");
    return there(waits, "the queue").find(uid);
  }

  @Override
  public void explainWait(PodInfo pod, String plugin, String reason) {
    Objects.requireNonNull(reason, "reason");
    // Always in a task of its own: during permit() the hold does not exist yet.
    parts.thread().execute(() -> parts.holds().update(pod.uid(), plugin, reason));
  }

  @Override
  public List<WaitingPod> waitingPods() {
    guard.checkThread("Handle.waitingPods");
    return parts.waitingPods().list().stream().map(pod -> mistakes.check(pluginName, pod)).toList();
  }

  @Override
  public @Nullable WaitingPod waitingPod(String uid) {
    guard.checkThread("Handle.waitingPod");
    WaitingPod pod = parts.waitingPods().get(uid);
    return pod == null ? null : mistakes.check(pluginName, pod);
  }

  @Override
  public @Nullable PodInPreBind podInPreBind(String uid) {
    guard.checkThread("Handle.podInPreBind");
    return parts.preBindPods().get(uid);
  }

  @Override
  public <T extends HasMetadata> Lister<T> lister(ResourceKind<T> kind) {
    return informer(kind);
  }

  @Override
  public <T extends HasMetadata> Informer<T> informer(ResourceKind<T> kind) {
    return informer(kind.all());
  }

  @Override
  public <T extends HasMetadata> Informer<T> informer(WatchScope<T> scope) {
    if (runner == null) {
      asked.add(scope);
    } else if (!watched.contains(scope)) {
      guard.lateLister(scope.kind());
    }
    return guard.guard(mistakes.check("plugin " + pluginName, scope.kind(), callbacks.guard(parts.stores().informer(scope))));
  }

  void watchWith(Watches open) {
    watches = open;
  }

  @Override
  public <T extends HasMetadata> ClusterEvents.Watch watch(WatchScope<T> scope, EventSink<T> sink) {
    guard.checkThread("Handle.watch");
    return there(watches, "a connection to the cluster").openExtra(scope, callbacks.guard(sink));
  }

  @Override
  public <T> T shared(Class<T> type, Supplier<T> make) {
    Shared known = parts.shared().get(type);
    if (known == null) {
      int before = asked.size();
      int polledBefore = polled.size();
      T object = make.get();
      known = new Shared(object, List.copyOf(asked.subList(before, asked.size())),
          List.copyOf(polled.subList(polledBefore, polled.size())));
      parts.shared().put(type, known);
    } else if (runner == null) {
      asked.addAll(known.scopes());
      polled.addAll(known.polled());
    }
    return type.cast(known.object());
  }

  @Override
  public ClusterWrites writes() {
    return writes;
  }

  @Override
  public EventRecorder eventRecorder() {
    return parts.cluster();
  }

  @Override
  public Timers timers() {
    return timers;
  }

  @Override
  public Executor schedulingExecutor() {
    return callbacks.guard(parts.lifecycle());
  }

  @Override
  public Timers.Timer every(Duration period, Runnable task) {
    return PeriodicTask.start(this, period, () -> PluginExceptions.run(pluginName, "a periodic task", task));
  }

  @Override
  public <T> Polled<T> poll(String name, Duration period, Duration timeout, Callable<T> source) {
    if (runner != null) {
      throw new IllegalStateException("plugin " + pluginName + " polls " + name + " too late; call Handle.poll in the plugin's factory");
    }
    polled.add(name);
    return parts.polls().add(this, pluginName, name, period, timeout, source);
  }

  @Override
  public Executor workExecutor() {
    return guarded(parts.work().of(pluginName));
  }

  @Override
  public <T extends @Nullable Object> CompletionStage<T> blocking(Cancellation cancellation, Callable<T> call) {
    CompletionStage<T> outcome = BlockingCall.start(guarded(parts.work().blockingOf(pluginName)), cancellation, call);
    return parts.drain().awaiting(outcome.whenCompleteAsync((result, failure) -> {}, schedulingExecutor()));
  }

  private Executor guarded(Executor workers) {
    return callbacks.guard(parts.guards().workExecutor(workers));
  }

  @Override
  public RandomGenerator random() {
    guard.checkThread("Handle.random");
    return parts.random();
  }

  @Override
  public SchedulerMetrics metrics() {
    return parts.metrics();
  }
}
