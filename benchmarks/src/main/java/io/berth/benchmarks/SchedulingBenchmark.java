package io.berth.benchmarks;

import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import tools.jackson.databind.json.JsonMapper;

/**
 * Measures how fast pods are scheduled, cold and warm, and prints one JSON line a workload. Several are run in turn, in one order and in
 * the other, so that what else the machine does concerns all of them; each is compared with the first.
 */
final class SchedulingBenchmark {
  private static final int UNUSABLE = 2;
  private static final int NOT_ALL_BOUND = 1;
  private static final int WARM_AFTER_PODS = 30_000;
  /** The warm-up of a single workload. Several in one JVM undo each other's compiled code at first, so theirs is counted in pods. */
  private static final Duration WARM_AFTER = Duration.ofSeconds(5);
  private static final int RUNS_FOR_A_RATIO = 31;
  private static final int FEWEST_WARMUPS = 3;
  private static final int MOST_WARMUPS = 10;
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private SchedulingBenchmark() {}

  public static void main(String[] args) throws InterruptedException {
    int status = run(args, System.out, System.err);
    if (status != 0) {
      System.exit(status);
    }
  }

  /** As {@link #main}; returns the exit status. */
  static int run(String[] args, PrintStream out, PrintStream err) throws InterruptedException {
    List<Series> all;
    int warmups;
    int runs;
    boolean timed;
    try {
      Options options = Options.parse(args, List.of("nodes", "pods", "warmups", "runs", "openb"));
      if (options.names().isEmpty()) {
        throw new IllegalArgumentException("name a workload: " + Workloads.names());
      }
      all = options.names().stream().map(name -> series(Contender.of(name, options.values().get("openb")), options)).toList();
      int fewest = all.stream().mapToInt(Series::pods).min().orElse(WARM_AFTER_PODS);
      timed = all.size() == 1 && !options.values().containsKey("warmups");
      warmups = timed ? Integer.MAX_VALUE : options.number("warmups", Math.min((WARM_AFTER_PODS + fewest - 1) / fewest, MOST_WARMUPS));
      runs = options.positive("runs", all.size() == 1 ? 1 : RUNS_FOR_A_RATIO);
    } catch (IllegalArgumentException wrong) {
      err.println("benchmarks/run: " + wrong.getMessage());
      return UNUSABLE;
    }
    List<Series> order = new ArrayList<>(all);
    long start = System.nanoTime();
    for (int round = 0; round - runs < warmups; round++) {
      if (timed && round >= FEWEST_WARMUPS && System.nanoTime() - start > WARM_AFTER.toNanos()) {
        warmups = Math.min(warmups, round);
      }
      for (Series series : order) {
        RunResult result = new BenchmarkRun(series.contender(), series.input(), PATIENCE).run();
        series.add(result, round >= warmups);
        if (result.bound() < series.pods() && series.input().workload().allFit()) {
          err.println("benchmarks/run: " + series.contender() + ": " + result.bound() + " of " + series.pods() + " pods were bound");
          return NOT_ALL_BOUND;
        }
      }
      Collections.reverse(order);
    }
    all.forEach(series -> out.println(new JsonMapper().writeValueAsString(series.line(all.get(0)))));
    return 0;
  }

  private static Series series(Contender contender, Options options) {
    Workload workload = contender.workload();
    int nodes = options.positive("nodes", workload.usualNodes());
    // A run of about a second has one round of reclaims or none, by chance. So all running pods of a backlog end.
    int usualPods = workload.hasBacklog() ? workload.wholeGangs(nodes * Backlog.RUNNING_PER_NODE) : workload.usualPods();
    return new Series(contender, nodes, options.positive("pods", usualPods));
  }
}
