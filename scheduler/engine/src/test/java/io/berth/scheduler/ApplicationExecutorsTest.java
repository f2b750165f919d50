package io.berth.scheduler;

import static io.berth.scheduler.fake.Plugins.cpuFilter;
import static io.berth.scheduler.fake.Plugins.filter;
import static io.berth.scheduler.fake.Plugins.profile;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.Handle;
import io.berth.framework.LifecycleExtensions;
import io.berth.framework.Profile;
import io.berth.framework.model.PodInfo;
import io.berth.scheduler.fake.FakeCluster;
import io.berth.testkit.FakeTimers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A scheduler on the executors that an application may pass, and with the assertions that its tests may make. */
final class ApplicationExecutorsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final FakeCluster cluster = new FakeCluster();
  private final FakeTimers time = new FakeTimers();
  private final List<Handle> handles = new ArrayList<>();
  private final CompletableFuture<Void> pluginClosed = new CompletableFuture<>();

  private final class Probe implements LifecycleExtensions {
    @Override
    public String name() {
      return "Probe";
    }

    @Override
    public void close() {
      pluginClosed.complete(null);
    }
  }

  private SchedulerBuilder builder(Profile.Builder profile) {
    return Scheduler.builder().cluster(cluster).profile(profile.enable("Probe", handle -> {
      handles.add(handle);
      return new Probe();
    }).build());
  }

  private SchedulerBuilder builder() {
    return builder(profile("default-scheduler").enable("Cpu", handle -> cpuFilter("Cpu")));
  }

  private static ExecutorService bounded(RejectedExecutionHandler whenFull) {
    return new ThreadPoolExecutor(2, 2, 0, SECONDS, new ArrayBlockingQueue<>(1), whenFull);
  }

  static Stream<Named<Supplier<ExecutorService>>> pools() {
    return Stream.of(
        Named.of("one thread", Executors::newSingleThreadExecutor),
        Named.of("four threads", () -> Executors.newFixedThreadPool(4)),
        Named.of("cached threads", Executors::newCachedThreadPool),
        Named.of("work stealing", () -> Executors.newWorkStealingPool(4)),
        Named.of("the caller runs the overflow", () -> bounded(new ThreadPoolExecutor.CallerRunsPolicy())));
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("pools")
  void noPoolOverfillsANodeOrTripsTheChecksOfThreads(Supplier<ExecutorService> pools) throws InterruptedException {
    for (int i = 0; i < 100; i++) {
      cluster.put(node("n" + i % 10).cpu("8").obj());
      cluster.put(pod("p" + i).cpu("1").obj());
    }
    var refused = new CountDownLatch(20);
    var observer = new SchedulingObserver() {
      @Override
      public void attemptFailed(PodInfo pod, boolean unschedulable, String message) {
        refused.countDown();
      }
    };
    ExecutorService pool = pools.get();
    try (Scheduler scheduler = builder().strict().schedulingExecutor(pool).observer(observer).build()) {
      scheduler.start();

      assertThat(refused.await(PATIENCE.toSeconds(), SECONDS)).isTrue();
      assertThat(scheduler.call(() -> cluster.bindings().size())).succeedsWithin(PATIENCE).isEqualTo(80);
      assertThat(scheduler.call(() -> SchedulerInvariants.violations(scheduler))).succeedsWithin(PATIENCE).isEqualTo(List.of());
    } finally {
      pool.shutdown();
    }
  }

  @Test
  void aDirectExecutorRunsATimersTaskAsTheSchedulersThread() {
    cluster.put(node("n1").cpu("1").obj());
    cluster.put(pod("p").cpu("1").obj());
    try (Scheduler scheduler = builder().strict().singleThreaded(time, Runnable::run).build()) {
      scheduler.start();
      Handle handle = handles.get(0);
      List<PodInfo> read = new ArrayList<>();
      handle.timers().schedule(Duration.ZERO, () -> handle.schedulingExecutor().execute(() -> read.add(handle.pod("default/p"))));
      time.advance(Duration.ZERO);

      assertThat(read).extracting(PodInfo::nodeName).containsExactly("n1");
      assertThat(SchedulerInvariants.violations(scheduler)).isEmpty();
    }
  }

  @Test
  void workOnTheThreadOfTheLastTaskDoesNotMakeTheNextTaskAMisuse() {
    Queue<Runnable> tasks = new ArrayDeque<>();
    Scheduler scheduler = builder().strict().singleThreaded(time, tasks::add).build();
    var size = new CompletableFuture<Integer>();
    handles.get(0).workExecutor().execute(() -> {
      scheduler.call(() -> size.complete(scheduler.queue().size()));
      CompletableFuture.runAsync(tasks.remove(), task -> new Thread(task).start()).join();
    });

    tasks.remove().run();

    assertThat(size).isCompletedWithValue(0);
  }

  @Test
  void aProgramOnAWrongThreadIsToldToUseCall() {
    try (Scheduler scheduler = builder().strict().build()) {
      assertThat(scheduler.call(scheduler.queue()::size)).succeedsWithin(PATIENCE);

      assertThatIllegalStateException().isThrownBy(scheduler.queue()::size).withMessageEndingWith("wrap the call in scheduler.call(...)");
      assertThatIllegalStateException().isThrownBy(scheduler::snapshot).withMessageEndingWith("wrap the call in scheduler.call(...)");
    }
  }

  @ParameterizedTest
  @MethodSource("pools")
  void closeEndsASchedulerWhoseExecutorHasEndedFirst(Supplier<ExecutorService> pools) {
    ExecutorService pool = pools.get();
    Scheduler scheduler = builder().schedulingExecutor(pool).build();
    pool.shutdownNow();

    scheduler.close();

    assertThat(scheduler.closed()).isCompleted();
    assertThat(pluginClosed).isCompleted();
  }

  @ParameterizedTest
  @MethodSource("pools")
  void aTaskThatAnEndedExecutorLosesMakesTheSchedulerUnhealthy(Supplier<ExecutorService> pools) {
    ExecutorService pool = pools.get();
    try (Scheduler scheduler = builder().schedulingExecutor(pool).build()) {
      pool.shutdown();

      assertThat(scheduler.call(() -> 1)).failsWithin(Duration.ZERO).withThrowableThat()
          .withCauseInstanceOf(RejectedExecutionException.class);
      assertThatThrownBy(scheduler::start).isInstanceOf(RejectedExecutionException.class);
      assertThat(scheduler.problem().orElseThrow()).contains("has refused a task");
    }
  }

  @Test
  void aFailedAssertionInACallFailsOnlyItsStage() {
    cluster.put(node("n1").cpu("1").obj());
    try (Scheduler scheduler = builder().singleThreaded(time, time).build()) {
      scheduler.start();
      var polled = scheduler.call(() -> assertThat(scheduler.queue().size()).isOne());
      time.run();
      cluster.put(pod("p").cpu("1").obj());
      time.run();

      assertThat(polled).failsWithin(Duration.ZERO).withThrowableThat().withCauseInstanceOf(AssertionError.class);
      assertThat(scheduler.problem()).isEmpty();
      assertThat(cluster.bindings()).containsExactly("p>n1");
    }
  }

  @Test
  void aPluginsFailedAssertionInACalledCycleStillMakesTheSchedulerUnhealthy() {
    cluster.put(node("n1").obj());
    cluster.put(pod("p").obj());
    Profile.Builder profile = profile("default-scheduler").enable("Broken", handle -> filter("Broken", (pod, node) -> {
      throw new AssertionError("half done");
    }));
    SchedulerOptions manual = SchedulerOptions.builder().manualCycles(true).build();
    try (Scheduler scheduler = builder(profile).options(manual).singleThreaded(time, time).build()) {
      scheduler.start();
      time.run();
      scheduler.call(scheduler::scheduleOne);
      time.run();

      assertThat(scheduler.problem().orElseThrow()).contains("half done");
    }
  }

  private Executor refusingWhile(AtomicBoolean refuses) {
    return task -> {
      if (refuses.get()) {
        throw new RejectedExecutionException("refused");
      }
      time.execute(task);
    };
  }

  @Test
  void aProgramsTaskThatAFullExecutorRefusesFailsOnlyForItsCaller() {
    var full = new AtomicBoolean();
    cluster.put(node("n1").cpu("1").obj());
    try (Scheduler scheduler = builder().singleThreaded(time, refusingWhile(full)).build()) {
      scheduler.start();
      time.run();

      full.set(true);
      assertThat(scheduler.call(() -> 1)).isCompletedExceptionally();
      assertThatThrownBy(() -> scheduler.schedulingExecutor().execute(() -> {})).hasMessage("refused");
      full.set(false);
      cluster.put(pod("p").cpu("1").obj());
      time.run();

      assertThat(scheduler.problem()).isEmpty();
      assertThat(cluster.bindings()).containsExactly("p>n1");
    }
  }

  @Test
  void noTaskIsLeftToATurnThatAnEndedExecutorHasDropped() {
    var ended = new AtomicBoolean();
    try (Scheduler scheduler = builder().singleThreaded(time, refusingWhile(ended)).build()) {
      scheduler.schedulingExecutor().execute(() -> {}); // its turn never comes
      ended.set(true);

      assertThat(scheduler.call(() -> 1)).isCompletedExceptionally();
      assertThatThrownBy(scheduler::start).hasMessage("refused");
      assertThat(scheduler.problem().orElseThrow()).contains("has refused a task");
    }
  }

  @Test
  void aFailedAssertionInACycleOnTheTestsOwnThreadOnlyReachesTheTest() {
    cluster.put(node("n1").obj());
    cluster.put(pod("p").obj());
    Profile.Builder profile = profile("default-scheduler").enable("Broken", handle -> filter("Broken", (pod, node) -> {
      throw new AssertionError("expected");
    }));
    SchedulerOptions manual = SchedulerOptions.builder().manualCycles(true).build();
    try (Scheduler scheduler = builder(profile).options(manual).singleThreaded(time, time).build()) {
      scheduler.start();
      time.run();

      assertThatThrownBy(scheduler::scheduleOne).isInstanceOf(AssertionError.class).hasMessageContaining("expected");
      assertThat(scheduler.problem()).isEmpty();
    }
  }
}
