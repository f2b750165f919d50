package io.berth.scheduler.internal.cycle;

import io.berth.framework.NodeChanges;
import io.berth.framework.Timers;
import io.berth.framework.cluster.Cluster;
import io.berth.framework.metrics.SchedulerMetrics;
import io.berth.scheduler.SchedulingObserver;
import io.berth.scheduler.internal.blocked.BlockedPods;
import io.berth.scheduler.internal.cache.SchedulerCache;
import io.berth.scheduler.internal.events.Health;
import io.berth.scheduler.internal.events.PodStore;
import io.berth.scheduler.internal.queue.SchedulingQueue;
import io.berth.scheduler.internal.runtime.PreBindPods;
import io.berth.scheduler.internal.runtime.SchedulingThread;
import io.berth.scheduler.internal.runtime.WaitingPods;
import io.berth.services.internal.base.AdmissionFailures;
import io.berth.services.internal.room.RoomEvents;
import io.berth.services.internal.waiting.Refusals;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What all cycles of a scheduler share.
 *
 * @param cluster where decisions are written
 * @param cache what is on which node
 * @param queue who waits
 * @param nodeChanges tells that Filter may say something else of a node
 * @param staleResults receives a message for each wrong cached result; {@code null} to trust the cache
 * @param pods what the cluster last told of pods
 * @param health whether what the scheduler knows is still true
 * @param waitingPods pods in the permit phase
 * @param preBindPods pods in the PreBind phase
 * @param preBindTimeout the time limit of that phase; zero for none
 * @param holds records why pods are held
 * @param refusals records why remedies do not help
 * @param admissionFailures the nodes that pods avoid
 * @param room the reservations
 * @param groupEvents repeats the reasons of members on their groups
 * @param thread the scheduler's own
 * @param timers time
 * @param metrics measurements
 * @param observer hears of failed attempts
 */
public record CycleContext(
    Cluster cluster,
    SchedulerCache cache,
    SchedulingQueue queue,
    NodeChanges nodeChanges,
    @Nullable Consumer<String> staleResults,
    PodStore pods,
    Health health,
    WaitingPods waitingPods,
    PreBindPods preBindPods,
    Duration preBindTimeout,
    BlockedPods holds,
    Refusals refusals,
    AdmissionFailures admissionFailures,
    RoomEvents room,
    GroupEvents groupEvents,
    SchedulingThread thread,
    Timers timers,
    SchedulerMetrics metrics,
    SchedulingObserver observer) {}
