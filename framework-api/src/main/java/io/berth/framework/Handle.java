package io.berth.framework;

import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.ClusterWrites;
import io.berth.framework.cluster.EventRecorder;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.internal.BlockingCall;
import io.berth.framework.internal.Polls;
import io.berth.framework.metrics.SchedulerMetrics;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Planning;
import io.berth.framework.podgroup.PodGroups;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.Resources;
import io.berth.framework.usage.Usage;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A plugin's access to the scheduler. Each plugin has its own handle. Unless said otherwise, methods are for the scheduler's own thread.
 *
 * <p>A plugin's factory receives the handle. Ask for listers, sums and shared objects in the constructor, and keep them:
 *
 * <pre>{@code
 * public TeamQuota(Handle handle) {
 *   this.handle = handle;
 *   quotas = handle.lister(CONFIG_MAPS.inNamespace(NAMESPACE).named(CONFIG_MAP));
 *   usage = handle.usage(TeamQuota::team);
 *   nominated = handle.shared(Nominated.class, () -> new Nominated(new HashMap<>())).pods();
 *   rejections = handle.metrics().counter("team_quota_rejections_total", "Checks that found a pod over its team's quota.", "team");
 * }
 * }</pre>
 *
 * <ul>
 *   <li>To read the cluster: {@link #lister(ResourceKind) lister}, {@link #informer(ResourceKind) informer}, {@link #snapshot},
 *       {@link #pod}, {@link #podGroups}, {@link #usage}, {@link #effectiveRequests}.
 *   <li>To hold and retry pods: {@link #activate}, {@link #publisher}, {@link #waitingPod}, {@link #podWaits}, {@link #queueOrder}.
 *   <li>To call services and write: {@link #poll}, {@link #blocking(Callable) blocking}, {@link #writes}, {@link #timers},
 *       {@link #every}, {@link #schedulingExecutor}.
 *   <li>To report to people: {@link #explainWait}, {@link #eventRecorder} (Kubernetes Events), {@link #metrics}.
 *   <li>To preempt and plan: {@link #room}, {@link #planning}, {@link #runner}, {@link #nominator}, {@link #nodeChanges}.
 *   <li>For setup: {@link #profileName}, {@link #featureGates}, {@link #shared}, {@link #random}.
 * </ul>
 *
 * <p>{@link FilterPlugin} and {@link ScorePlugin} are the simplest extension points. In a unit test, pass a {@code FakeHandle}.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface Handle {
  /** The profile's name, which is the {@code schedulerName} that pods ask for. */
  String profileName();

  /** The gates in force. Any thread. */
  FeatureGates featureGates();

  /** The one accounting of requests in this scheduler. Any thread. */
  EffectiveRequests effectiveRequests();

  /** The snapshot of the current cycle, or the last one's; not for hints and PreEnqueue, which must not rely on it. */
  Snapshot snapshot();

  /** The pod of this {@code namespace/name} as the cluster last told of it, or {@code null}; one that has ended may be missing. */
  @Nullable PodInfo pod(String key);

  /**
   * Returns live sums of pods' effective requests by key. They are exact at every extension point, in PreEnqueue and in hints too; a pod
   * is allocated already when Reserve is called for it. Each call opens new books: call it at creation, and keep the result.
   *
   * @param key returns a pod's key, or {@code null} to leave the pod out; called once for each version of a pod
   */
  default <K> Usage<K> usage(Function<PodInfo, @Nullable K> key) {
    return usage(key, pod -> pod.resources().onNode());
  }

  /** As {@link #usage(Function)}, counting another amount than the effective request. */
  <K> Usage<K> usage(Function<PodInfo, @Nullable K> key, Function<PodInfo, Resources> amount);

  /** Returns the services for plugins that plan: the current cluster, trials and nominations. Not available while plugins are created. */
  Planning planning();

  /** Returns the service that says which pods may be evicted, evicts them, and holds their room. One serves all profiles. */
  RoomService room();

  /** Returns the pod groups of all profiles. */
  PodGroups podGroups();

  /** Runs this profile's plugins. */
  PluginsRunner runner();

  /** Nominations. */
  PodNominator nominator();

  /** Where plugins tell, and hear, that Filter may say something else of a node. */
  NodeChanges nodeChanges();

  /** Wakes pods. */
  PodActivator activator();

  /** Moves one waiting pod to the active queue; short for {@link #activator()}. */
  default void activate(PodInfo pod) {
    activator().activate(List.of(pod));
  }

  /** Announces changed keys of the queue's order. */
  QueueOrder queueOrder();

  /**
   * Returns every pod of this scheduler that is not bound yet, with what it waits for: all profiles' pods, active ones first, in queue
   * order. Visits each such pod, so it is meant for planning, not for every cycle.
   */
  List<PodWait> podWaits();

  /** Returns what the pod with this UID waits for, or {@code null} if it does not wait. The engine answers in constant time. */
  default @Nullable PodWait podWait(String uid) {
    return podWaits().stream().filter(wait -> wait.pod().uid().equals(uid)).findFirst().orElse(null);
  }

  /**
   * Sets the reason that users see while this plugin holds the pod in Permit or PreBind. Call it from {@code permit} or {@code preBind},
   * or later when the reason changes. Has no effect if the plugin does not hold the pod. Any thread.
   */
  default void explainWait(PodInfo pod, String plugin, String reason) {}

  /** Pods that wait in the permit phase, all profiles', in the order in which they began to wait. */
  List<WaitingPod> waitingPods();

  /** The waiting pod with this UID, or {@code null}. */
  @Nullable WaitingPod waitingPod(String uid);

  /** The pod in the PreBind phase with this UID, or {@code null}. */
  @Nullable PodInPreBind podInPreBind(String uid);

  /**
   * Returns the objects of a kind, as the scheduler's thread has seen them. Call this in the plugin's factory and keep the result: the
   * call makes the scheduler watch the kind. A later call fails in the testkit; a running scheduler warns, and the lister may be empty.
   */
  <T extends HasMetadata> Lister<T> lister(ResourceKind<T> kind);

  /**
   * Returns a lister for some objects of a kind. Only these objects are watched for the plugin, even if it registers events of the kind.
   * Its queueing hints are also called for objects that other plugins watch. Call this in the plugin's factory and keep the result.
   */
  default <T extends HasMetadata> Lister<T> lister(WatchScope<T> scope) {
    return informer(scope);
  }

  /** As {@link #lister}, with changes told on the scheduler's thread before the queue hears of them. */
  <T extends HasMetadata> Informer<T> informer(ResourceKind<T> kind);

  /** Returns an informer for some objects of a kind; see {@link #lister(WatchScope)}. */
  default <T extends HasMetadata> Informer<T> informer(WatchScope<T> scope) {
    return scope.view(informer(scope.kind()));
  }

  /**
   * Opens a watch while the scheduler runs, for a kind that only its objects reveal, such as the owners of pods. The sink is called on the
   * scheduler's thread, and the watch ends with the scheduler. If the first lists are not complete yet, cycles wait for this one too.
   * Unlike an {@linkplain #informer(ResourceKind) informer}, it raises no cluster events, and its failures are left to the sink. The
   * default reports an empty list.
   */
  default <T extends HasMetadata> ClusterEvents.Watch watch(WatchScope<T> scope, EventSink<T> sink) {
    schedulingExecutor().execute(sink::synced);
    return () -> {};
  }

  /**
   * Returns the one object of this type that the plugins of all profiles share, such as the record of a resource that they all hand out.
   * Call it when the plugin is created, and keep the result.
   *
   * @param type the key; use a class of your own, so that no other plugin gets the object
   * @param make creates the object at the first call
   */
  <T> T shared(Class<T> type, Supplier<T> make);

  /** Writes to the cluster. Any thread. */
  ClusterWrites writes();

  /** Events for people. Any thread. */
  EventRecorder eventRecorder();

  /** Returns the publisher of cluster events that no watched object shows. The queue retries the pods that wait for them. */
  EventPublisher publisher();

  /** Returns the scheduler's clock and timers, which are virtual in tests and simulations. Any thread. */
  Timers timers();

  /** The scheduler's own thread: hand it what must run there. Tasks wait for the scheduler's start, and end with it. Any thread. */
  Executor schedulingExecutor();

  /**
   * Runs a task on the scheduler's thread after each period, until it is cancelled or the scheduler closes. The period counts from the end
   * of the previous run. Runs before the first lists are skipped, and an exception is logged and ends only that run. The task must not
   * block; it may call {@link #blocking(Callable)}. To read a value from a service, use {@link #poll} instead. Any thread.
   *
   * @throws IllegalArgumentException if the period is not positive
   */
  Timers.Timer every(Duration period, Runnable task);

  /**
   * Returns a value that the scheduler keeps fetching from a source, such as the nodes' loads from a metrics service. Call this in the
   * plugin's factory, and keep the result.
   *
   * <p>The polls begin when the scheduler becomes the leader. Until each value has its first answer or its time-out has passed, no plugin
   * is {@linkplain LifecycleExtensions#start started} and no pod of any profile is tried, not even a system-critical one. So keep the
   * time-out to seconds. A failed call is repeated each second during that time, and later after the period. Tests and simulations can give
   * the value with {@code withPolled}.
   *
   * @param name identifies the value in metrics and tests. All plugins and profiles that use this name share the first caller's source
   * @param period the pause between two calls, which never overlap
   * @param timeout how long a call may take before it is interrupted. In virtual time the call runs on a platform thread, where an
   *     interrupt ends {@code HttpClient.send} but not the read of a plain socket
   * @param source a {@linkplain #blocking(Callable) blocking call}. Its answers must be immutable and not {@code null}, and are compared
   *     with {@code equals}
   * @throws IllegalArgumentException if a duration is not positive, or the name is in use with other durations
   */
  default <T> Polled<T> poll(String name, Duration period, Duration timeout, Callable<T> source) {
    return Polls.of(this).add(this, "", name, period, timeout, source);
  }

  /** For long computations, such as a solver's. By default, all plugins share 16 platform threads for them. Any thread. */
  Executor workExecutor();

  /**
   * Runs a blocking call, such as a request to a service, on a virtual thread. The stage completes on the scheduler's thread with what
   * the call returns or throws. The call itself must not use methods that belong to the scheduler's thread. Any thread.
   *
   * <p><b>Give the call a time-out of its own.</b> Each plugin can have 64 calls running, and its further calls wait. The scheduler is not
   * ready while one has waited for ten seconds. A scheduler that was given a {@linkplain #workExecutor() work executor} runs the calls
   * there instead. In simulations and scenarios, virtual time stands still until the call returns.
   */
  default <T extends @Nullable Object> CompletionStage<T> blocking(Callable<T> call) {
    return blocking(Cancellation.NEVER, call);
  }

  /** As {@link #blocking(Callable)}; the cancellation interrupts the call, or prevents it if it has not started. Any thread. */
  default <T extends @Nullable Object> CompletionStage<T> blocking(Cancellation cancellation, Callable<T> call) {
    return BlockingCall.start(workExecutor(), cancellation, call).whenCompleteAsync((result, failure) -> {}, schedulingExecutor());
  }

  /** Returns the scheduler's random generator. Use it instead of your own, so that a seed repeats a run. */
  RandomGenerator random();

  /** Measurements. Any thread. */
  SchedulerMetrics metrics();
}
