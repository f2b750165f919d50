package io.berth.benchmarks;

import static java.util.Objects.requireNonNull;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import io.berth.app.metrics.MicrometerSchedulerMetrics;
import io.berth.framework.Profile;
import io.berth.framework.RealTime;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.FairShare;
import io.berth.scheduler.PendingPod;
import io.berth.scheduler.Scheduler;
import io.berth.scheduler.SchedulerOptions;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.controllers.ResourceClaimController;
import io.fabric8.kubernetes.api.model.Pod;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One cluster, from its first node to its last binding. Nodes and pods arrive by watch and all pods wait in the active queue before
 * the clock starts with the first cycle, as {@code conformance/upstream/cmd/perf} does it; events are recorded, metrics kept, and
 * pods bound by a plugin that only counts.
 */
final class BenchmarkRun {
  private static final int POLL_MILLIS = 5;
  /** A write, its answer and its echo each pass between the threads. */
  private static final int HANDOVERS = 3;
  private static final Duration ARRIVAL_TIMEOUT = Duration.ofMinutes(5);
  private static final OperatingSystemMXBean PROCESS = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
  private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

  private final Contender contender;
  private final Input input;
  private final int pods;
  private final Duration patience;
  private BooleanSupplier isRoundDue = () -> false;

  /**
   * Describes a run.
   *
   * @param patience after so long without a cycle the run ends
   */
  BenchmarkRun(Contender contender, Input input, Duration patience) {
    this.contender = contender;
    this.input = input;
    this.pods = input.pods().size();
    this.patience = patience;
  }

  RunResult run() throws InterruptedException {
    ExecutorService deliveries = DaemonThreads.single("deliveries");
    ScheduledExecutorService clock = DaemonThreads.timers();
    ExecutorService scheduling = DaemonThreads.single("scheduling");
    ExecutorService controllers = DaemonThreads.single("controllers");
    RealTime timers = new RealTime(clock);
    InMemoryCluster cluster = InMemoryCluster.builder(timers, deliveries).build();
    if (contender.hasQueues()) {
      cluster.register(KaiQueue.KIND);
      cluster.register(KaiPodGroup.KIND);
    }
    Map<Integer, List<Input.Change>> churn = input.changes().stream().collect(Collectors.groupingBy(Input.Change::after));
    IntConsumer progress = bound -> churn.getOrDefault(bound, List.of()).forEach(change -> apply(change, cluster));
    CountingBinder binder = new CountingBinder(progress);
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    try (ResourceClaimController claims = new ResourceClaimController(cluster, timers, controllers, Duration.ZERO);
        Scheduler scheduler =
            Scheduler.builder()
                .cluster(cluster)
                .profile(profile(binder))
                .timers(timers)
                .schedulingExecutor(scheduling)
                .workExecutor(clock)
                .featureGates(contender.allGates())
                .metrics(new MicrometerSchedulerMetrics(registry))
                .options(SchedulerOptions.builder().manualCycles(true).build())
                .build()) {
      scheduler.start();
      await(() -> scheduler.isSynced(), scheduler);
      cluster.createAll(input.cluster());
      if (input.workload().hasClaimController()) {
        claims.start();
      }
      if (contender.hasQueues()) { // registering 2,000 gauges belongs to the start of a scheduler, not to its pods
        await(() -> registry.find("queue_condition").gauge() != null, scheduler);
      }
      cluster.createAll(input.pods());
      await(() -> scheduler.queue().count(PendingPod.Place.ACTIVE) >= pods, scheduler);
      RunResult.Arrival arrival = input.workload().hasBacklog() ? settle(scheduler, timers, deliveries) : null;
      return measure(scheduler, timers, binder, () -> progress.accept(0), arrival);
    } finally {
      end(scheduling);
      end(controllers);
      end(deliveries);
      end(clock);
      registry.close();
    }
  }

  /** Lets the thread do what it has been told. */
  private void end(ExecutorService thread) throws InterruptedException {
    thread.shutdown();
    if (!thread.awaitTermination(patience.toMillis(), TimeUnit.MILLISECONDS)) {
      thread.shutdownNow();
    }
  }

  private Profile profile(CountingBinder binder) {
    Profile.Builder profile = contender.profile().disable("DefaultBinder").enable(CountingBinder.NAME, handle -> binder);
    profile.build().plugins().stream().filter(plugin -> plugin.name().equals(FairShare.NAME))
        .forEach(plugin -> profile.replace(FairShare.NAME, handle -> {
          var fairShare = (FairShare) plugin.factory().create(handle);
          isRoundDue = fairShare::isRoundDue;
          return fairShare;
        }));
    return profile.build();
  }

  /** Runs cycles until all pods are unschedulable, no round of reclaims is due, and the writes of their status have come back. */
  private RunResult.Arrival settle(Scheduler scheduler, RealTime timers, Executor deliveries) throws InterruptedException {
    Executor thread = scheduler.schedulingExecutor();
    IntSupplier resting = () -> scheduler.queue().count(PendingPod.Place.UNSCHEDULABLE);
    long cpuBefore = ask(THREADS::getCurrentThreadCpuTime, thread);
    long bytesBefore = ask(THREADS::getCurrentThreadAllocatedBytes, thread);
    long start = System.nanoTime();
    int cycles = 0;
    do {
      if (System.nanoTime() - start > ARRIVAL_TIMEOUT.toNanos()) {
        throw new IllegalStateException("the backlog did not settle within " + ARRIVAL_TIMEOUT);
      }
      CyclePump pump = new CyclePump(thread, timers, scheduler::scheduleOne, resting, pods, patience);
      thread.execute(pump);
      pump.done().await();
      cycles += pump.latencies().size();
      await(() -> resting.getAsInt() < pods || !isRoundDue.getAsBoolean(), scheduler);
      for (int i = 0; i < HANDOVERS; i++) {
        ask(() -> true, deliveries);
        ask(() -> true, thread);
      }
    } while (ask(() -> resting.getAsInt() < pods || isRoundDue.getAsBoolean(), thread));
    long cpu = ask(THREADS::getCurrentThreadCpuTime, thread) - cpuBefore;
    long bytes = ask(THREADS::getCurrentThreadAllocatedBytes, thread) - bytesBefore;
    return new RunResult.Arrival((System.nanoTime() - start) / 1e9, (double) cycles / pods, cpu / 1e3 / pods, bytes / 1024.0 / pods);
  }

  private void apply(Input.Change change, InMemoryCluster cluster) {
    if (change.delete() && contender.hasQueues()) { // a gang whose members are deleted before they finish would look broken
      cluster.update(Pods.succeeded(requireNonNull(cluster.get((Pod) change.object()))));
    } else if (change.delete()) {
      cluster.remove(change.object());
    } else {
      cluster.create(change.object());
    }
  }

  /** Waits until the scheduler's own thread says yes. */
  private void await(Supplier<Boolean> condition, Scheduler scheduler) throws InterruptedException {
    CountDownLatch never = new CountDownLatch(1);
    long deadline = System.nanoTime() + ARRIVAL_TIMEOUT.toNanos();
    while (!ask(condition, scheduler.schedulingExecutor())) {
      if (System.nanoTime() > deadline) {
        throw new IllegalStateException("nodes and pods did not arrive within " + ARRIVAL_TIMEOUT);
      }
      never.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private static <T> T ask(Supplier<T> question, Executor executor) {
    return CompletableFuture.supplyAsync(question, executor).join();
  }

  private RunResult measure(Scheduler scheduler, RealTime timers, CountingBinder binder, Runnable firstChanges,
      RunResult.@Nullable Arrival arrival) throws InterruptedException {
    System.gc();
    Executor thread = scheduler.schedulingExecutor();
    IntSupplier done =
        input.workload().allFit() ? binder::bound : () -> binder.bound() + scheduler.queue().count(PendingPod.Place.UNSCHEDULABLE);
    CyclePump pump = new CyclePump(thread, timers, scheduler::scheduleOne, done, input.goal(), patience);
    long processCpu = PROCESS.getProcessCpuTime();
    long start = System.nanoTime();
    thread.execute(firstChanges);
    thread.execute(pump);
    pump.done().await();
    processCpu = PROCESS.getProcessCpuTime() - processCpu;
    long cpu = pump.cpu();
    Latencies latencies = pump.latencies();
    return new RunResult(
        binder.bound(),
        (pump.end() - start) / 1e9,
        (double) latencies.size() / Math.max(1, binder.bound()),
        cpu / 1e3 / Math.max(1, binder.bound()),
        processCpu / 1e3 / Math.max(1, binder.bound()),
        pump.bytes() / 1024.0 / Math.max(1, binder.bound()),
        latencies.percentile(50) / 1e3,
        latencies.percentile(99) / 1e3,
        alive(),
        arrival);
  }

  private static long alive() {
    System.gc();
    Runtime runtime = Runtime.getRuntime();
    return (runtime.totalMemory() - runtime.freeMemory()) >> 20;
  }
}
