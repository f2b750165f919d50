package io.berth.conformance.histories;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/** Runs many histories, several at once, each on one thread; tells of those that fail in the order of their seeds. */
final class Batch {
  private static final int SHRUNK = 3;
  private static final int TOLD = 20;

  private final CommandLine command;
  private final PrintStream out;
  private final AtomicLong next = new AtomicLong();
  private final AtomicLong events = new AtomicLong();
  private final Map<String, Long> counts = new ConcurrentSkipListMap<>();

  Batch(CommandLine command, PrintStream out) {
    this.command = command;
    this.out = out;
  }

  /** Returns how many seeds failed without being listed so, or passed although they are listed. */
  long run(Map<Long, ExpectedFailures.Listed> expected) {
    long start = System.nanoTime();
    TreeMap<Long, HistoryRun.Result> failures = runAll();
    double seconds = (System.nanoTime() - start) / 1e9;
    long outdated = expected.keySet().stream().filter(seed -> !failures.containsKey(seed)).count();
    int excused = removeExpected(failures, expected);
    int told = 0;
    for (var failure : failures.entrySet()) {
      if (told < TOLD) {
        tell(failure.getKey(), failure.getValue(), command.shrink() && told < SHRUNK);
      }
      told++;
    }
    if (told > TOLD) {
      out.println("and " + (told - TOLD) + " more");
    }
    counts.forEach((name, count) -> out.printf("%8d %s%n", count, name));
    out.printf("%d histories, %d events, %.1f s, %.1f histories a second%n", command.count(), events.get(), seconds, command.count() / seconds);
    long failed = failures.size() + outdated;
    out.println((command.count() - failed - excused) + " passed, " + failed + " failed"
        + (excused == 0 ? "" : ", " + excused + " failed as expected"));
    return failed;
  }

  /** Returns the number of failures that it has removed. */
  private int removeExpected(Map<Long, HistoryRun.Result> failures, Map<Long, ExpectedFailures.Listed> expected) {
    int before = failures.size();
    expected.forEach((seed, listed) -> {
      HistoryRun.Result result = failures.get(seed);
      if (result == null) {
        out.println("seed " + seed + " is in expected-failures.txt, but passes; remove its line");
      } else if (listed.matches(result)) {
        out.println("seed " + seed + " fails as expected: " + listed.cause());
        failures.remove(seed);
      }
    });
    return before - failures.size();
  }

  private TreeMap<Long, HistoryRun.Result> runAll() {
    TreeMap<Long, HistoryRun.Result> failures = new TreeMap<>();
    ExecutorService pool = Executors.newFixedThreadPool(command.threads());
    try {
      List<Future<?>> workers = new ArrayList<>();
      for (int i = 0; i < command.threads(); i++) {
        workers.add(pool.submit(() -> work(failures)));
      }
      for (Future<?> worker : workers) {
        worker.get();
      }
      return failures;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", interrupted);
    } catch (ExecutionException failed) {
      throw new IllegalStateException(failed.getCause());
    } finally {
      pool.shutdownNow();
    }
  }

  private void work(TreeMap<Long, HistoryRun.Result> failures) {
    for (long i = next.getAndIncrement(); i < command.count(); i = next.getAndIncrement()) {
      long seed = command.seed() + i;
      HistoryRun.Result result = HistoryRun.of(HistoryGenerator.of(seed, command.options()));
      events.addAndGet(result.events());
      result.counts().forEach((name, count) -> counts.merge(name, count, Long::sum));
      if (!result.passed()) {
        synchronized (failures) {
          failures.put(seed, result);
        }
      }
    }
  }

  private void tell(long seed, HistoryRun.Result result, boolean shrink) {
    out.println("seed " + seed + " fails: " + result.rule() + ": " + result.message());
    if (shrink) {
      out.println(ShrunkFailure.of(HistoryGenerator.of(seed, command.options()), result));
    }
  }
}
