package io.berth.scheduler;

import static java.util.Objects.requireNonNullElseGet;

import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.NodeChanges;
import io.berth.framework.Profile;
import io.berth.framework.Timers;
import io.berth.framework.cluster.ClusterSession;
import io.berth.framework.internal.Polls;
import io.berth.framework.metrics.SchedulerMetrics;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.scheduler.internal.blocked.BlockedPods;
import io.berth.scheduler.internal.cache.SchedulerCache;
import io.berth.scheduler.internal.events.Health;
import io.berth.scheduler.internal.events.PodStore;
import io.berth.scheduler.internal.events.Stores;
import io.berth.scheduler.internal.planning.UsageFeed;
import io.berth.scheduler.internal.queue.Nominator;
import io.berth.scheduler.internal.runtime.FailureLog;
import io.berth.scheduler.internal.runtime.PreBindPods;
import io.berth.scheduler.internal.runtime.RoomFilter;
import io.berth.scheduler.internal.runtime.RunnerServices;
import io.berth.scheduler.internal.runtime.SchedulingThread;
import io.berth.scheduler.internal.runtime.WaitingPods;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.gangs.PodGroupIndex;
import io.berth.services.internal.room.RoomEvents;
import io.berth.services.internal.waiting.Refusals;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The parts of an engine that need no plugins.
 *
 * @param roomHandles the handles through which the room service acts, by profile
 * @param ownThreads what must be closed at the end, or {@code null} when time and threads were given
 */
record EngineParts(
    ClusterSession cluster,
    FeatureGates featureGates,
    EffectiveRequests requests,
    SchedulerMetrics metrics,
    SchedulingObserver observer,
    Timers timers,
    SchedulingThread thread,
    WorkPool work,
    RandomGenerator random,
    SchedulerCache cache,
    PodStore pods,
    UsageFeed usage,
    Stores stores,
    Map<Class<?>, ProfileHandle.Shared> shared,
    NodeChanges nodeChanges,
    Nominator nominator,
    SchedulerServices services,
    PluginsEngineView view,
    Map<String, ProfileHandle> roomHandles,
    WaitingPods waitingPods,
    PreBindPods preBindPods,
    Duration preBindTimeout,
    BlockedPods holds,
    Guards guards,
    Health health,
    Lifecycle lifecycle,
    Drain drain,
    Polls polls,
    PodGroupIndex podGroups,
    @Nullable OwnThreads ownThreads) {

  static EngineParts of(SchedulerBuilder builder) {
    EffectiveRequests requests = builder.requests(); // it may throw, so it comes before all that must be closed
    boolean allGiven = builder.timers != null && builder.schedulingExecutor != null && builder.workExecutor != null;
    OwnThreads own = allGiven ? null : new OwnThreads();
    Timers timers = builder.timers == null ? Objects.requireNonNull(own).timers(builder.clock) : builder.timers;
    SchedulingThread thread =
        new SchedulingThread(
            builder.schedulingExecutor == null
                ? Objects.requireNonNull(own).schedulingExecutor()
                : builder.schedulingExecutor);
    Executor work =
        builder.workExecutor == null ? Objects.requireNonNull(own).workExecutor() : builder.workExecutor;
    Function<String, Executor> blocking = builder.workExecutor == null ? Objects.requireNonNull(own)::blockingExecutor : _ -> work;
    SchedulerMetrics metrics = builder.metrics.forNewScheduler();
    SchedulerCache cache = new SchedulerCache(metrics);
    PodStore pods = new PodStore();
    NodeChanges nodeChanges = new NodeChanges();
    Map<String, ProfileHandle> roomHandles = new LinkedHashMap<>();
    Supplier<Handle> anyHandle = () -> roomHandles.values().iterator().next();
    ClusterSession session = Objects.requireNonNull(builder.cluster).openSession();
    var nominator = new Nominator(pods::isWaiting, nodeChanges);
    var lifecycle = new Lifecycle(thread);
    var polls = new Polls();
    thread.measureBy(timers);
    var observers = new Observers(builder.observers);
    thread.onException(new FailureLog(timers, lifecycle::thrower, observers, LoggerFactory.getLogger(Scheduler.class)::error));
    SchedulingObserver observer = observers.guarded();
    var podGroups = new PodGroupIndex(pods::get, cache::pod, nodeChanges, timers, lifecycle);
    var stores = new Stores();
    var view = new PluginsEngineView(stores);
    var services = new SchedulerServices(view, name -> requireNonNullElseGet(roomHandles.get(name), anyHandle),
        uid -> cache.pod(uid) != null, new Refusals(pods::needsRoom, podGroups), timers, metrics);
    Optional.ofNullable(builder.storage(session)).ifPresent(services.storedState::keepIn);
    RoomEvents room = services.roomEvents;
    nominator.pinBy(room::pinnedNode);
    nodeChanges.addListener(new NodeChanges.Listener() {
      @Override
      public void changed(String node) {
        room.nodeChanged(node);
      }

      @Override
      public void allChanged() {
        room.allNodesChanged();
      }
    });
    pods.afterChange(pod -> {
      if (!services.awaitedEvents.isEmpty() && !pods.needsRoom(pod)) {
        services.awaitedEvents.remove(pod.uid());
      }
      if (services.protectionEnds.hasRetries() && !pods.needsRoom(pod)) {
        services.protectionEnds.cancelRetry(pod.key());
      }
      room.podChanged(pod);
      services.refusals.podChanged(pod);
    });
    pods.afterRemoval(room::removalHandled);
    return new EngineParts(
        session,
        Profile.featureGates(builder.profiles.values(), builder.featureGates),
        requests,
        metrics,
        observer,
        timers,
        thread,
        new WorkPool(work, blocking, timers, metrics),
        builder.random == null ? OwnThreads.random() : builder.random,
        cache,
        pods,
        new UsageFeed(cache, pods),
        stores,
        new HashMap<>(Map.of(SchedulerServices.class, new ProfileHandle.Shared(services), Polls.class, new ProfileHandle.Shared(polls))),
        nodeChanges,
        nominator,
        services,
        view,
        roomHandles,
        new WaitingPods(timers, thread),
        new PreBindPods(),
        builder.preBindTimeout,
        new BlockedPods(timers, thread, observer),
        new Guards(builder.strict, thread.confinement()),
        new Health(),
        lifecycle,
        new Drain(session, thread, timers),
        polls,
        podGroups,
        own);
  }

  RoomEvents room() {
    return services.roomEvents;
  }

  RunnerServices runnerServices() {
    var roomFilter = new RoomFilter(services.held, services.precedence, cache::snapshot);
    return new RunnerServices(nominator, roomFilter, waitingPods, thread, timers, metrics, this::isGroupMember);
  }

  /** Returns services that measure nothing and leave no trace. */
  RunnerServices quietServices() {
    return new RunnerServices(nominator, runnerServices().room().quiet(), waitingPods, thread, timers, SchedulerMetrics.NONE,
        this::isGroupMember);
  }

  private boolean isGroupMember(PodInfo pod) {
    return podGroups.of(pod) != null;
  }

  void releaseResources() {
    work.close();
    metrics.schedulerClosed();
    if (ownThreads != null) {
      ownThreads.close();
    }
  }
}
