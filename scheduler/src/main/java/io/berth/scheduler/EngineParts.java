package io.berth.scheduler;

import io.berth.framework.FeatureGates;
import io.berth.framework.NodeChanges;
import io.berth.framework.Timers;
import io.berth.framework.cluster.ClusterSession;
import io.berth.framework.metrics.SchedulerMetrics;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.scheduler.internal.cache.SchedulerCache;
import io.berth.scheduler.internal.events.Health;
import io.berth.scheduler.internal.events.PodStore;
import io.berth.scheduler.internal.events.Stores;
import io.berth.scheduler.internal.holds.Holds;
import io.berth.scheduler.internal.planning.UsageFeed;
import io.berth.scheduler.internal.queue.Nominator;
import io.berth.scheduler.internal.runtime.PreBindPods;
import io.berth.scheduler.internal.runtime.RunnerServices;
import io.berth.scheduler.internal.runtime.SchedulingThread;
import io.berth.scheduler.internal.runtime.WaitingPods;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The parts of an engine that need no plugins.
 *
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
    Executor workExecutor,
    RandomGenerator random,
    SchedulerCache cache,
    PodStore pods,
    UsageFeed usage,
    Stores stores,
    Map<Class<?>, ProfileHandle.Shared> shared,
    NodeChanges nodeChanges,
    Nominator nominator,
    WaitingPods waitingPods,
    PreBindPods preBindPods,
    Duration preBindTimeout,
    Holds holds,
    Guards guards,
    Health health,
    Lifecycle lifecycle,
    @Nullable OwnThreads ownThreads) {

  static EngineParts of(SchedulerBuilder builder) {
    boolean allGiven = builder.timers != null && builder.schedulingExecutor != null && builder.workExecutor != null;
    OwnThreads own = allGiven ? null : new OwnThreads();
    Timers timers = builder.timers == null ? Objects.requireNonNull(own).timers() : builder.timers;
    SchedulingThread thread =
        new SchedulingThread(
            builder.schedulingExecutor == null
                ? Objects.requireNonNull(own).schedulingExecutor()
                : builder.schedulingExecutor);
    Executor work =
        builder.workExecutor == null ? Objects.requireNonNull(own).workExecutor() : builder.workExecutor;
    SchedulerCache cache = new SchedulerCache();
    PodStore pods = new PodStore();
    NodeChanges nodeChanges = new NodeChanges();
    return new EngineParts(
        Objects.requireNonNull(builder.cluster).openSession(),
        builder.featureGates,
        builder.requests(),
        builder.metrics.forNewScheduler(),
        builder.observer,
        timers,
        thread,
        work,
        builder.random == null ? OwnThreads.random() : builder.random,
        cache,
        pods,
        new UsageFeed(cache, pods),
        new Stores(),
        new HashMap<>(),
        nodeChanges,
        new Nominator(pods::isWaiting, nodeChanges),
        new WaitingPods(timers, thread),
        new PreBindPods(),
        builder.preBindTimeout,
        new Holds(timers, thread, builder.observer),
        new Guards(builder.strict, thread.confinement()),
        new Health(),
        new Lifecycle(thread),
        own);
  }

  RunnerServices runnerServices(SchedulerMetrics measurements) {
    return new RunnerServices(nominator, waitingPods, thread, timers, measurements);
  }
}
