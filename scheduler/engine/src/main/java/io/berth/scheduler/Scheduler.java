package io.berth.scheduler;

import io.berth.framework.Plugin;
import io.berth.framework.Snapshot;
import io.berth.framework.cluster.WatchFailure;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.podgroup.PodGroupFit;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.scheduler.internal.explain.Explainer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Places the pods of a cluster on its nodes.
 *
 * <p>Build one from a cluster and at least one profile, start it, and close it when your application ends. It serves the pods whose
 * {@code schedulerName} is that of a profile. This one runs on the calling thread, in the virtual time of a test:
 *
 * <pre>{@code
 * SchedulerBuilder builder = Scheduler.builder().cluster(cluster).profile(DefaultProfile.profile());
 * try (Scheduler scheduler = builder.singleThreaded(time, time.executor()).build()) {
 *   scheduler.start();
 *   time.run();
 * }
 * }</pre>
 *
 * <p>Everything that a scheduler does happens in tasks that run one at a time, on what is called its thread: events of the cluster, cycles,
 * what follows from timers and from writes. Nothing blocks it. Methods are for that thread unless said otherwise; {@link #call} is the way
 * there.
 *
 * <p>For a real cluster, pass a {@code Fabric8Cluster} and leave out {@code singleThreaded}; the scheduler then has threads of its own.
 * {@link SchedulerBuilder} has all settings, and {@code SchedulerConfiguration} reads them from a file. Use {@link #healthy} for a
 * liveness probe.
 *
 * <p>Source: pkg/scheduler/scheduler.go, v1.38.0-rc.0.
 */
public final class Scheduler implements AutoCloseable {
  private static final Duration CLOSE_PATIENCE = Duration.ofSeconds(2);

  private final Engine engine;
  private final QueueView queue;
  private final Executor programTasks;
  private final ProgramCalls calls;

  Scheduler(Engine engine) {
    this.engine = engine;
    this.queue = new QueueView(engine.queue().view(), engine.waits(), engine.guard());
    this.programTasks = engine.parts().thread()::executeOrThrow;
    this.calls = new ProgramCalls(programTasks);
  }

  /** Starts to build one. */
  public static SchedulerBuilder builder() {
    return new SchedulerBuilder();
  }

  /**
   * Opens the watches; when all have delivered what is there, plugins start and cycles begin. A second call has no effect. Any thread.
   *
   * @throws IllegalStateException if the scheduler is closed
   */
  public void start() {
    engine.start();
  }

  /**
   * Opens the watches and keeps the caches up to date, but starts no plugin, runs no cycle and writes nothing until {@link #start()}.
   * For a replica that waits to be elected. Has no effect after a start. Any thread.
   *
   * @throws IllegalStateException if the scheduler is closed
   */
  public void startStandby() {
    engine.startStandby();
  }

  /** Returns whether all watches have delivered their first lists, except those of optional kinds that are unavailable. */
  public boolean isSynced() {
    return engine.watches().allSynced();
  }

  /**
   * Returns why the scheduler's view of the cluster is incomplete or out of date: the kinds that are not listed yet, a kind that is missing
   * or forbidden, an unreachable API server, a polled value whose first answer is awaited. It also names a PostFilter plugin that has kept
   * all cycles waiting for 30 seconds, and a plugin whose {@linkplain io.berth.framework.Handle#blocking blocking call} has waited for ten.
   * Meant for a readiness probe; unlike a {@link #problem()}, it ends without a restart. A closed scheduler is never ready. Any thread.
   */
  public Optional<String> notReadyReason() {
    return engine.parts().lifecycle().isClosed()
        ? Optional.of("the scheduler is closed")
        : engine.watches().notReadyReason().or(() -> Optional.ofNullable(engine.parts().health().stall()))
            .or(this::awaitedPolls).or(engine.parts().work()::whyFull).or(engine.parts().services().loopFailures::notReadyReason);
  }

  private Optional<String> awaitedPolls() {
    return engine.parts().polls().awaited().stream().findFirst().map(name -> "waiting for the first answer of the polled value " + name);
  }

  /** Returns the failures of the watches that are interrupted now, including those of optional kinds and of pods' owners. Any thread. */
  public List<WatchFailure> watchFailures() {
    return Stream.concat(engine.watches().failures().stream(), engine.watches().extraKindFailures().stream()).toList();
  }

  /**
   * Whether the scheduler still sees its cluster, its executor has refused no task, and no task has died of an {@link Error}, be it a
   * plugin's. One that is not healthy binds no more pods; it has to be replaced. Any thread.
   */
  public boolean healthy() {
    return engine.parts().health().isHealthy();
  }

  /**
   * Returns the answer for a liveness probe: why the scheduler is not {@linkplain #healthy healthy}, or that its thread is stuck.
   * It is when one task has been blocked or in a user's plugin for ten seconds, or has run for five minutes. That ends if the task does.
   * Any thread.
   */
  public Optional<String> problem() {
    return engine.problem();
  }

  /**
   * Begins a cycle if a pod is ready and none is under way; for {@link SchedulerOptions#manualCycles()}.
   *
   * @return whether a pod was popped
   */
  public boolean scheduleOne() {
    return engine.scheduleOne();
  }

  /** Whether {@link #scheduleOne()} would begin a cycle now. */
  public boolean canScheduleOne() {
    return engine.canScheduleOne();
  }

  /** Returns the scopes that the scheduler lists and watches: nodes, pods, and what its plugins read. Any thread, also before the start. */
  public Set<WatchScope<?>> watches() {
    return engine.watchedScopes();
  }

  /**
   * Returns this scheduler's instance of a plugin, as in {@code scheduler.plugin(Opsche.class)}. If several plugins have the type, it is
   * the first of the first such profile. Do not keep what a factory creates instead: fit checks and simulations call factories too.
   * Any thread, also before the start; the plugin's own methods are for the scheduler's thread unless they say otherwise.
   *
   * @throws IllegalArgumentException if no profile has such a plugin
   */
  public <T extends Plugin> T plugin(Class<T> type) {
    return engine.profiles().values().stream().flatMap(profile -> profile.plugins().all().stream())
        .filter(type::isInstance).map(type::cast).findFirst()
        .orElseThrow(() -> new IllegalArgumentException(
            "the scheduler has no plugin of type " + type.getName() + "; enable it in one of the profiles " + engine.profiles().keySet()));
  }

  /** Where pods wait. */
  public QueueView queue() {
    return queue;
  }

  /** Returns the requests for room of all profiles. Listeners may be added on any thread. */
  public RoomService room() {
    return engine.parts().room();
  }

  /** The cluster as the last cycle saw it. */
  public Snapshot snapshot() {
    engine.guard().checkThread("Scheduler.snapshot");
    return engine.parts().cache().snapshot();
  }

  /**
   * The cluster as it is now. Brings the snapshot up to date as the next cycle would, and tells the plugins that keep indexes.
   *
   * @throws IllegalStateException while a cycle waits for a PostFilter plugin, which must not see the cluster change
   */
  public Snapshot updateSnapshot() {
    return engine.updateSnapshot();
  }

  /**
   * What every plugin says of a pod on every node, now. Changes nothing, measures nothing and draws no lots.
   *
   * @param podKey {@code namespace/name}
   * @return empty when there is no such pod, or it asks for another scheduler
   * @throws IllegalStateException while a cycle waits for a PostFilter plugin, which must not see the cluster change
   */
  public Optional<Explanation> explain(String podKey) {
    return engine.explain(podKey, Explainer::explain);
  }

  /**
   * Returns the {@linkplain io.berth.framework.FilterPlugin#explainRejection causes} of the rejections that {@link #explain} lists,
   * by node name. Each line begins with the name of its plugin. Has the preconditions of {@link #explain}, and is empty when that is.
   */
  public Map<String, List<String>> explainRejections(String podKey) {
    return engine.explain(podKey, Explainer::causes).orElse(Map.of());
  }

  /** Returns the group of the pod with this {@code namespace/name}, if it is in one. For the scheduler's own thread. */
  public Optional<PodGroupState> podGroupOf(String podKey) {
    engine.guard().checkThread("Scheduler.podGroupOf");
    return Optional.ofNullable(engine.parts().pods().get(podKey)).map(engine.parts().podGroups()::of);
  }

  /**
   * Returns how many pending members of the pod's group fit together, in which placement, and what stops the next. Has the preconditions of
   * {@link #explain}, and is empty if the pod is in no group with pending members.
   */
  public Optional<PodGroupFit> explainPodGroup(String podKey) {
    return engine.explainPodGroup(podKey);
  }

  /**
   * Returns the placements among which the pod's group would choose now, such as racks, with their scores and the best first. If the pod
   * has a node, the whole group is judged as if it had not been placed. Has the preconditions of {@link #explain}, and is empty if the pod
   * is in no group, or if the group has only one placement. The placements of subgroups are not listed. It compares all placements,
   * whereas a cycle in a large cluster may stop after some of them.
   */
  public List<Explanation.PlacementExplanation> explainPlacements(String podKey) {
    return engine.explainPlacements(podKey);
  }

  /**
   * Returns the total scores that {@link #explain} would give to the nodes that fit, at the cost of one cycle over all nodes.
   *
   * @param podKey {@code namespace/name}
   * @return empty unless the pod is pending and asks for this scheduler
   * @throws IllegalStateException while a cycle waits for a PostFilter plugin
   */
  public Optional<NodeRanking> rank(String podKey) {
    return engine.rank(podKey);
  }

  /**
   * Runs a call on the scheduler's thread, between other tasks, for example {@code scheduler.call(scheduler.queue()::waits)} for a status
   * page. The call must not block. It also runs before the start. An exception or a failed assertion fails only the stage; any other
   * {@link Error} also makes the scheduler {@linkplain #healthy unhealthy}. So does an assertion that fails inside the cycle of
   * {@code call(scheduler::scheduleOne)}, since it leaves that cycle half done. Any thread.
   *
   * @return a stage with what the call returns or throws. It fails with an {@link IllegalStateException} if the scheduler is closed before
   *     the call begins, and with the executor's exception if that refuses the call, which leaves the scheduler healthy. Dependent
   *     actions may run on the scheduler's thread, so give slow ones an executor. Never wait for the stage on that thread
   */
  public <T extends @Nullable Object> CompletionStage<T> call(Callable<T> call) {
    return calls.call(Objects.requireNonNull(call, "call"));
  }

  /**
   * Runs tasks on the scheduler's own thread, between others. Prefer {@link #call}, which returns the outcome: here a task may be dropped
   * after {@link #close()}, and a failed assertion ends the scheduler. Any thread.
   */
  public Executor schedulingExecutor() {
    return programTasks;
  }

  /**
   * Stops the scheduler in an orderly way. No cycle begins. Pods whose binding has not been sent are unreserved, after their PreBind has
   * been cancelled, but a gang whose binding has begun is bound to its end. The scheduler waits for that, and for the blocking calls and
   * writes that plugins start meanwhile: up to seven seconds, or 20 for such a gang. If no pod is being bound, or its
   * {@code LeaderElection} has lost the Lease, this method does the same as {@link #closeNow}. The cluster and its client stay open.
   * Idempotent. Any thread.
   *
   * <p>A scheduler that runs on its own threads in real time blocks the caller for that wait, and up to two more seconds for the last write
   * of its {@linkplain SchedulerBuilder#storedState stored state}, so the client may be closed next. Otherwise, and on the scheduler's
   * thread, this method returns at once; see {@link #closed()}. If the application's executor has ended first, the plugins are closed on
   * the caller's thread.
   */
  @Override
  public void close() {
    close(engine::close);
  }

  /**
   * Stops a scheduler that is no longer the leader by an election of the application. No further write is sent, except that of the stored
   * state. Writes in flight may still take effect until {@link #closed()} completes. PreBind is cancelled, and calls that still block a
   * thread of the scheduler are interrupted. No pod is unreserved, because the next leader may be binding it. Idempotent. Any thread.
   */
  public void closeNow() {
    close(engine::closeNow);
  }

  private void close(Runnable closeEngine) {
    try {
      closeEngine.run();
    } finally {
      calls.close();
    }
    if (engine.canAwaitLastWrite()) {
      awaitClosed();
    }
  }

  /** An earlier interrupt is often the reason for closing, so only a new one ends the wait. */
  private void awaitClosed() {
    var ended = new CountDownLatch(1);
    closed().thenRun(ended::countDown);
    boolean interrupted = Thread.interrupted();
    try {
      engine.parts().drain().await();
      ended.await(CLOSE_PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      interrupted = true;
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Returns a stage that completes after {@link #close()}, when the watches and plugins are closed and the writes in flight have ended,
   * including the last one of the {@linkplain SchedulerBuilder#storedState stored state}. Do not wait for it on the scheduler's thread.
   * Any thread.
   */
  public CompletionStage<Void> closed() {
    return engine.parts().lifecycle().ended()
        .thenCompose(nothing -> engine.parts().services().storedState.writesEnded().handle((outcome, failure) -> null));
  }

  Engine engine() {
    return engine;
  }
}
