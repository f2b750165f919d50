package io.berth.benchmarks;

import com.sun.management.ThreadMXBean;
import io.berth.framework.Timers;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * Runs scheduling cycles, one a task, so that events come in between, and notes how long each took. Stops when as many pods are bound
 * as were expected, or when no pod has been ready for a while.
 */
final class CyclePump implements Runnable {
  private static final Duration IDLE = Duration.ofNanos(100_000);
  private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

  private final Executor schedulingThread;
  private final Timers timers;
  private final BooleanSupplier cycle;
  private final IntSupplier bound;
  private final int expected;
  private final Duration patience;
  private final Latencies latencies;
  private final CountDownLatch done = new CountDownLatch(1);
  private long cpuAtStart = -1;
  private long bytesAtStart;
  private long cpu;
  private long bytes;
  private long lastCycle;
  private long end;

  /**
   * Will run cycles.
   *
   * @param cycle runs one; false when no pod was ready
   * @param bound how many pods are done with
   */
  CyclePump(Executor schedulingThread, Timers timers, BooleanSupplier cycle, IntSupplier bound, int expected, Duration patience) {
    this.schedulingThread = schedulingThread;
    this.timers = timers;
    this.cycle = cycle;
    this.bound = bound;
    this.expected = expected;
    this.patience = patience;
    this.latencies = new Latencies(expected);
  }

  /** One cycle, on the scheduler's own thread; then posts the next. */
  @Override
  public void run() {
    if (cpuAtStart < 0) {
      lastCycle = timers.nanoTime();
      cpuAtStart = THREADS.getCurrentThreadCpuTime();
      bytesAtStart = THREADS.getCurrentThreadAllocatedBytes();
    }
    long start = timers.nanoTime();
    boolean ran = cycle.getAsBoolean();
    long now = timers.nanoTime();
    if (ran) {
      latencies.add(now - start);
      lastCycle = now;
    }
    if (bound.getAsInt() >= expected || now - lastCycle > patience.toNanos()) {
      end = now;
      cpu = THREADS.getCurrentThreadCpuTime() - cpuAtStart;
      bytes = THREADS.getCurrentThreadAllocatedBytes() - bytesAtStart;
      done.countDown();
    } else if (ran) {
      schedulingThread.execute(this);
    } else {
      timers.schedule(IDLE, () -> schedulingThread.execute(this));
    }
  }

  /** Opens when the last cycle has ended. */
  CountDownLatch done() {
    return done;
  }

  /** How long the thread ran between the first and the last cycle, in nanoseconds. To be asked for once it is {@link #done()}. */
  long cpu() {
    return cpu;
  }

  /** How much the thread allocated meanwhile, in bytes; as above. */
  long bytes() {
    return bytes;
  }

  /** When the run ended; as above. */
  long end() {
    return end;
  }

  /** How long each cycle took; as above. */
  Latencies latencies() {
    return latencies;
  }
}
