package io.berth.scheduler;

import io.berth.framework.RealTime;
import io.berth.framework.Timers;
import io.berth.scheduler.internal.cycle.UnseededRandom;
import io.berth.scheduler.internal.runtime.SchedulingThread;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The machine's own clock, threads and chance, for schedulers that were given none. The only place of this module that makes any. */
final class OwnThreads implements AutoCloseable {
  private static final int WORKERS = 16;
  /** Virtual threads are cheap, but a backlog of thousands of pods must not flood a plugin's service. */
  private static final int CALLS_PER_PLUGIN = 64;
  private static final int IDLE_SECONDS = 30;

  /** How long a task may go on after the scheduler is closed. */
  private static final Duration GRACE = Duration.ofMillis(250);

  /** How long the plugins may take to close. */
  private static final Duration CLOSING_GRACE = Duration.ofSeconds(30);

  /** What comes after the end is of no interest to anybody. */
  private static final RejectedExecutionHandler DISCARD = new ThreadPoolExecutor.DiscardPolicy();

  private final ScheduledThreadPoolExecutor clock = new ScheduledThreadPoolExecutor(1, threads("berth-timers"), DISCARD);
  private final ThreadPoolExecutor scheduling = pool(1, "berth-scheduling");
  private final ThreadPoolExecutor work = pool(WORKERS, "berth-work");
  private final ExecutorService calls = Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("berth-blocking-", 1).factory());
  private final Map<String, Semaphore> permitsByPlugin = new ConcurrentHashMap<>();

  OwnThreads() {
    clock.setRemoveOnCancelPolicy(true);
    work.allowCoreThreadTimeOut(true);
  }

  private static ThreadPoolExecutor pool(int threads, String name) {
    return new ThreadPoolExecutor(
        threads, threads, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads(name), DISCARD);
  }

  private static ThreadFactory threads(String name) {
    AtomicInteger count = new AtomicInteger();
    return task -> {
      Thread thread = new Thread(task, name + "-" + count.incrementAndGet());
      thread.setDaemon(true);
      return thread;
    };
  }

  static RandomGenerator random() {
    return new UnseededRandom();
  }

  Executor schedulingExecutor() {
    return scheduling;
  }

  Executor workExecutor() {
    return work;
  }

  /** Returns the executor for a plugin's blocking calls. Each has a virtual thread, on which it first waits for the plugin's limit. */
  Executor blockingExecutor(String plugin) {
    Semaphore permits = permitsByPlugin.computeIfAbsent(plugin, _ -> new Semaphore(CALLS_PER_PLUGIN, true));
    return task -> {
      try {
        calls.execute(() -> runWithPermit(permits, task));
      } catch (RejectedExecutionException _) {
        // the scheduler has ended, and the pools discard their late tasks too
      }
    };
  }

  private static void runWithPermit(Semaphore permits, Runnable task) {
    try {
      permits.acquire();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return;
    }
    try {
      task.run();
    } finally {
      permits.release();
    }
  }

  Timers timers() {
    return new RealTime(clock);
  }

  /** Returns timers that show the time of the source, if there is one. Delays and durations are real in any case. */
  Timers timers(@Nullable InstantSource source) {
    return source == null ? timers() : new OtherTime(source, timers());
  }

  private record OtherTime(InstantSource source, Timers real) implements Timers {
    @Override
    public Instant now() {
      return source.instant();
    }

    @Override
    public long nanoTime() {
      return real.nanoTime();
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
      return real.schedule(delay, task);
    }
  }

  /** Interrupts each task that keeps a closed scheduler from its end, unless it runs on an executor of the application. */
  void interruptStuckTasks(SchedulingThread thread, BooleanSupplier closingPlugins) {
    timers().schedule(GRACE, () -> {
      if (scheduling.getActiveCount() > 0) {
        thread.interruptAfter(closingPlugins.getAsBoolean() ? CLOSING_GRACE : GRACE);
      }
      interruptStuckTasks(thread, closingPlugins);
    });
  }

  /** Ends the threads. Blocking calls that outlast a short grace period are interrupted. */
  @Override
  public void close() {
    clock.shutdownNow();
    scheduling.shutdown();
    List<ExecutorService> executors = List.of(calls, work);
    executors.forEach(ExecutorService::shutdown);
    executors.forEach(OwnThreads::awaitOrInterrupt);
  }

  private static void awaitOrInterrupt(ExecutorService executor) {
    try {
      if (!executor.awaitTermination(GRACE.toMillis(), TimeUnit.MILLISECONDS)) {
        executor.shutdownNow();
        executor.awaitTermination(GRACE.toMillis(), TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      executor.shutdownNow();
      Thread.currentThread().interrupt();
    }
  }
}
