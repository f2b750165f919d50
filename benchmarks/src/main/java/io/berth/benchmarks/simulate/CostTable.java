package io.berth.benchmarks.simulate;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The command behind {@code benchmarks/simulate table}: the cost of each command and call of the library, at a usual size and at ten times
 * that. All run in this process after a warm-up, so the JVM's start is left out.
 */
public final class CostTable {
  private static final int USUAL_NODES = 50;
  private static final double MOST_GROWTH = 12;
  private static final double ANY_RATIO = Double.POSITIVE_INFINITY;

  /** A small run is repeated for this long, since the processor clock ticks only every 10 ms. */
  private static final double FEWEST_SECONDS = 0.5;

  static final List<Row> ROWS = List.of(
      new Row("plain", (berth, library) -> berth.simulate(berth.allPlaced())),
      new Row("json", (berth, library) -> berth.simulate("\"placements\"", "-o", "json")),
      new Row("yaml", (berth, library) -> berth.simulate("placements:", "-o", "yaml")),
      new Row("timeline", (berth, library) -> berth.simulate(berth.allPlaced(), "--timeline")),
      new Row("html", 2, (berth, library) -> berth.simulate(berth.allPlaced(), "--html", berth.file("page.html"))),
      new Row("explain", (berth, library) -> berth.simulate("NodeResourcesFit", "--explain", "deployment/app-0")),
      new Row("apply", (berth, library) -> berth.apply()),
      new Row("headroom", (berth, library) -> berth.headroom()),
      new Row("nodes-needed", 3, (berth, library) -> berth.nodesNeeded()),
      new Row("lose-zone", (berth, library) -> berth.simulate("zone-1", "--lose-zone", "zone-1")),
      new Row("drain", 2, (berth, library) -> berth.drainAFifth()),
      new Row("script", (berth, library) -> berth.simulate(berth.inputs().script(berth.cluster().pods()))),
      new Row("job-log", (berth, library) -> berth.simulate(berth.inputs().jobLog(berth.cluster().pods() / 2, berth.gpuCluster()))),
      new Row("trace", (berth, library) -> berth.trace()),
      new Row("record", (berth, library) -> berth.record()),
      new Row("replay", (berth, library) -> berth.replay()),
      new Row("plan-empty",
          (berth, library) -> berth.plan("kubectl", "--empty", berth.nodeNames(berth.cluster().size() / 10), "-o", "kubectl")),
      new Row("plan-fewest", (berth, library) -> berth.plan("can be removed", "--fewest-nodes", "--html", berth.file("page.html"))),
      new Row("queues", (berth, library) -> berth.queues()),
      new Row("resize-check", (berth, library) -> berth.resizeCheck()),
      new Row("dump", (berth, library) -> berth.dump()),
      new Row("allocator", (berth, library) -> library.allocator()),
      new Row("resize-decision", (berth, library) -> library.resizeDecision()),
      new Row("fit-check", (berth, library) -> library.fitCheck()),
      new Row("what-if", (berth, library) -> library.whatIf()),
      new Row("scenario", (berth, library) -> library.scenario()),
      new Row("gangs", (berth, library) -> new GpuStories(berth).gangs()),
      new Row("rejecting-nodes", (berth, library) -> new GpuStories(berth).rejectingNodes()),
      new Row("start-errors", (berth, library) -> new GpuStories(berth).startErrors()),
      new Row("counters", (berth, library) -> new GpuStories(berth).counters()),
      new Row("hanging-victims", (berth, library) -> new GpuStories(berth).hangingVictims()),
      new Row("segments", (berth, library) -> new GpuStories(berth).segments()),
      new Row("pools", (berth, library) -> new GpuStories(berth).pools()),
      new Row("pause", (berth, library) -> new GpuStories(berth).pause()),
      new Row("line", (berth, library) -> new GpuStories(berth).line()),
      new Row("daemon-rollout", (berth, library) -> new GpuStories(berth).daemonRollout()),
      new Row("counted-resource", (berth, library) -> new GpuStories(berth).countedResource()),
      new Row("own-score", (berth, library) -> new GpuStories(berth).ownScore()),
      new Row("record-passwords", (berth, library) -> new GpuStories(berth).recordPasswords()),
      new Row("dump-passwords", (berth, library) -> berth.dumpPasswords()));

  private final Inputs inputs;
  private final String gpuCluster;

  /** A way to use Berth, and the number of plain runs that it may cost at the large size. */
  record Row(String name, double mostPlainRuns, Preparation preparation) {
    Row(String name, Preparation preparation) {
      this(name, ANY_RATIO, preparation);
    }
  }

  @FunctionalInterface
  interface Preparation {
    Work of(Commands berth, LibraryCalls library) throws IOException, InterruptedException;
  }

  /** The processor time of the whole process, and the memory that its threads have allocated. */
  private record Cost(double seconds, double mebibytes) {}

  CostTable(Inputs inputs, String gpuCluster) {
    this.inputs = inputs;
    this.gpuCluster = gpuCluster;
  }

  /** Takes the path of {@code gpu-cluster.yaml}, then options and the names of rows; exits with 1 if a limit is exceeded. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Deque<String> words = new ArrayDeque<>(List.of(args).subList(1, args.length));
    long seed = new SplittableRandom().nextInt(1_000_000);
    int nodes = USUAL_NODES;
    List<Row> rows = new ArrayList<>();
    while (!words.isEmpty()) {
      String word = words.remove();
      switch (word) {
        case "--seed" -> seed = number(word, words.poll(), 0);
        case "--nodes" -> nodes = number(word, words.poll(), 20);
        default -> rows.add(ROWS.stream().filter(row -> row.name.equals(word)).findFirst()
            .orElseThrow(() -> exit("the rows are " + String.join(", ", ROWS.stream().map(Row::name).toList()))));
      }
    }
    Path folder = Files.createTempDirectory("berth-simulate");
    folder.toFile().deleteOnExit();
    int failed;
    try {
      failed = new CostTable(new Inputs(folder, seed), args[0]).print(rows.isEmpty() ? ROWS : rows, nodes, System.out);
    } finally {
      try (Stream<Path> files = Files.list(folder)) {
        files.forEach(file -> file.toFile().deleteOnExit());
      }
    }
    System.exit(failed == 0 ? 0 : 1);
  }

  private static int number(String option, @Nullable String value, int least) {
    if (value == null || !value.matches("\\d{1,9}") || Integer.parseInt(value) < least) {
      throw exit(option + " takes a number of at least " + least);
    }
    return Integer.parseInt(value);
  }

  private static AssertionError exit(String message) {
    System.err.println("simulate: " + message);
    System.exit(2);
    return new AssertionError();
  }

  /** Prints the table in Markdown, and returns the number of rows that exceed a limit. */
  int print(List<Row> rows, int nodes, PrintStream out) throws IOException, InterruptedException {
    out.printf(Locale.ROOT, "seed %d; %d and %d nodes, with ten pods for each%n%n", inputs.seed(), nodes, 10 * nodes);
    out.println("| row | usual, s | large, s | growth | plain runs | allocated, MiB | growth of that | of a plain run's | limits |");
    out.println("| --- | --: | --: | --: | --: | --: | --: | --: | --- |");
    Row plainRow = ROWS.get(0);
    largeCost(plainRow, nodes); // grows the heap, and compiles the code that all rows share
    Cost usualPlain = usualCost(plainRow, nodes);
    Cost plain = largeCost(plainRow, nodes);
    int failed = 0;
    for (Row row : rows) {
      Cost usual = row.equals(plainRow) ? usualPlain : usualCost(row, nodes);
      Cost large = row.equals(plainRow) ? plain : largeCost(row, nodes);
      double growth = large.seconds / usual.seconds;
      double ratio = row.mostPlainRuns == ANY_RATIO ? large.seconds / plain.seconds : ratioInPairs(row, large, nodes);
      boolean holds = growth <= MOST_GROWTH && ratio <= row.mostPlainRuns;
      failed += holds ? 0 : 1;
      out.printf(Locale.ROOT, "| `%s` | %.2f | %.2f | %.1f | %.1f | %.0f | %.1f | %.1f | %s |%n", row.name, usual.seconds, large.seconds,
          growth, ratio, large.mebibytes, large.mebibytes / usual.mebibytes, large.mebibytes / plain.mebibytes, holds ? "met" : "missed");
    }
    out.println();
    out.println((rows.size() - failed) + " passed, " + failed + " failed");
    return failed;
  }

  /** The machine's speed drifts, so a ratio that has a limit is the median of three runs, each divided by the plain run after it. */
  private double ratioInPairs(Row row, Cost first, int nodes) throws IOException, InterruptedException {
    double[] ratios = new double[3];
    for (int i = 0; i < ratios.length; i++) {
      ratios[i] = (i == 0 ? first : largeCost(row, nodes)).seconds / largeCost(ROWS.get(0), nodes).seconds;
    }
    Arrays.sort(ratios);
    return ratios[1];
  }

  Work prepare(Row row, int nodes) throws IOException, InterruptedException {
    var cluster = new GeneratedCluster(nodes, inputs.seed());
    return row.preparation.of(new Commands(cluster, inputs, gpuCluster), new LibraryCalls(cluster));
  }

  private Cost usualCost(Row row, int nodes) throws IOException, InterruptedException {
    try (Work work = prepare(row, nodes)) {
      measure(work, FEWEST_SECONDS); // the warm-up
      return measure(work, FEWEST_SECONDS);
    }
  }

  private Cost largeCost(Row row, int usualNodes) throws IOException, InterruptedException {
    try (Work work = prepare(row, 10 * usualNodes)) {
      return measure(work, FEWEST_SECONDS);
    }
  }

  /** Returns the mean cost of as many runs as take this processor time. */
  private static Cost measure(Work work, double seconds) throws IOException, InterruptedException {
    System.gc();
    Map<Long, Long> before = allocatedByThread();
    double start = processorSeconds();
    int runs = 0;
    do {
      work.run();
      runs++;
    } while (processorSeconds() - start < seconds);
    double used = processorSeconds() - start;
    long bytes = allocatedByThread().entrySet().stream().mapToLong(each -> each.getValue() - before.getOrDefault(each.getKey(), 0L)).sum();
    return new Cost(used / runs, bytes / 1048576.0 / runs);
  }

  private static double processorSeconds() {
    return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime() / 1e9;
  }

  /** A thread that has ended is missing, so the workers of a solver or a client may not be counted. */
  private static Map<Long, Long> allocatedByThread() {
    ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    Map<Long, Long> bytes = new HashMap<>();
    for (long id : threads.getAllThreadIds()) {
      bytes.put(id, threads.getThreadAllocatedBytes(id));
    }
    bytes.values().removeIf(allocated -> allocated < 0);
    return bytes;
  }
}
