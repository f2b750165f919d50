package io.berth.benchmarks.simulate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The command behind {@code benchmarks/simulate}. */
public final class SimulateBenchmark {
  private static final List<String> NAMES = List.of("start", "apply", "dump", "place", "script", "claims", "jobs", "log");
  private static final int PAIRS = 5;
  private static final double LIMIT_AGAINST_RELEASE = 1.5;
  private static final Pattern PEAK_KIB = Pattern.compile("VmHWM:\\s*(\\d+)");

  private final String berth;
  private final String release;
  private final Inputs inputs;
  private int passed;
  private int failed;

  private record Cost(double seconds, double cpuSeconds, double mebibytes) {}

  private SimulateBenchmark(String berth, String release, Path folder) {
    this.berth = berth;
    this.release = release;
    inputs = new Inputs(folder, 1);
  }

  /** Takes the path of the {@code berth} script, a release's folder and the measurements; exits with 1 if a limit is exceeded. */
  public static void main(String[] args) throws IOException, InterruptedException {
    List<String> names = args.length == 2 ? NAMES : List.of(args).subList(2, args.length);
    boolean replay = names.size() == 2 && names.get(0).equals("replay");
    if (!replay && !NAMES.containsAll(names)) {
      System.err.println("simulate: the measurements are " + String.join(", ", NAMES) + ", or replay with the folder of a trace");
      System.exit(2);
    }
    Path folder = Files.createTempDirectory("berth-simulate");
    folder.toFile().deleteOnExit();
    var benchmark = new SimulateBenchmark(args[0], args[1], folder);
    try {
      if (replay) {
        benchmark.replay(names.get(1));
      } else {
        for (String name : names) {
          benchmark.measure(name);
        }
      }
    } finally {
      try (Stream<Path> files = Files.list(folder)) {
        files.forEach(file -> file.toFile().deleteOnExit());
      }
    }
    System.out.println(benchmark.passed + " passed, " + benchmark.failed + " failed");
    System.exit(benchmark.failed == 0 ? 0 : 1);
  }

  private void measure(String name) throws IOException, InterruptedException {
    switch (name) {
      case "start" -> compareWithRelease(new Inputs.Case("start", List.of(release + "/examples/manifests/shop"), "\n"));
      case "apply" -> compareWithRelease(inputs.dump(500, 10_000));
      case "dump" -> compare(run(inputs.dump(1_000, 10_000)), run(inputs.dump(10_000, 100_000)));
      case "place" -> compare(run(inputs.place(1_000, 10_000)), run(inputs.place(10_000, 100_000)));
      case "claims" -> compare(run(inputs.claims(800)), run(inputs.claims(8_000)));
      case "jobs" -> jobs(gpuCluster());
      case "log" -> check("times the processor time", logSeconds(100_000) / logSeconds(10_000), 12);
      default -> compare(run(inputs.script(1_800)), run(inputs.script(18_000)));
    }
  }

  private String gpuCluster() {
    return Path.of(berth).resolveSibling("examples/config/gpu-cluster.yaml").toString();
  }

  private double logSeconds(int rows) throws IOException, InterruptedException {
    return run(inputs.jobLog(rows, gpuCluster())).cpuSeconds;
  }

  private void jobs(String config) throws IOException, InterruptedException {
    compare(run(inputs.queuedJobs(300, 10, config)), run(inputs.queuedJobs(3_000, 10, config)));
    double ratio = run(inputs.queuedJobs(1_000, 1, config)).cpuSeconds / run(inputs.plainJobs(1_000)).cpuSeconds;
    System.out.printf(Locale.ROOT, "  %.2f times the default profile's processor time%n", ratio);
  }

  /** The machine's speed drifts, so each run is compared with the release's run that follows it. */
  private void compareWithRelease(Inputs.Case input) throws IOException, InterruptedException {
    double[] ratios = new double[PAIRS];
    for (int i = 0; i < PAIRS; i++) {
      ratios[i] = run(input).seconds / run(release + "/berth", input).seconds;
    }
    Arrays.sort(ratios);
    check("times the release's time", ratios[PAIRS / 2], LIMIT_AGAINST_RELEASE);
  }

  private void replay(String trace) throws IOException, InterruptedException {
    String file = inputs.folder().resolve("openb.berth").toString();
    if (new ProcessBuilder(release + "/berth", "record", "--trace-format", "openb", trace, "--out", file).inheritIO()
        .redirectOutput(ProcessBuilder.Redirect.DISCARD).start().waitFor() != 0) {
      check("recordings of the trace", 0, 1);
      return;
    }
    compareWithRelease(Inputs.replay(file, "decide"));
    compareWithRelease(Inputs.replay(file, "follow"));
  }

  private void compare(Cost tenth, Cost whole) {
    check("times the time", whole.seconds / tenth.seconds, 10);
    check("times the memory", whole.mebibytes / tenth.mebibytes, 10);
    check("MiB", whole.mebibytes, 1536);
  }

  private void check(String unit, double value, double limit) {
    boolean holds = value > 0 && value <= limit;
    passed += holds ? 1 : 0;
    failed += holds ? 0 : 1;
    System.out.printf(Locale.ROOT, "  %s %.2f %s (limit %.1f)%n", holds ? "ok" : "FAILED", value, unit, limit);
  }

  private Cost run(Inputs.Case input) throws IOException, InterruptedException {
    return run(berth, input);
  }

  private Cost run(String launcher, Inputs.Case input) throws IOException, InterruptedException {
    Path report = inputs.folder().resolve("report.txt");
    List<String> command = Stream.concat(Stream.of(launcher, "simulate"), input.arguments().stream()).toList();
    Cost cost = observe(new ProcessBuilder(command).inheritIO().redirectOutput(report.toFile()).start());
    if (!Files.readString(report).contains(input.answer())) {
      throw new IOException(input.title() + ": the report does not contain " + input.answer());
    }
    System.out.printf(Locale.ROOT, "%s: %.1f s, %.1f s of CPU, %.0f MiB%n", input.title(), cost.seconds, cost.cpuSeconds, cost.mebibytes);
    return cost;
  }

  private static Cost observe(Process process) throws InterruptedException {
    long start = System.nanoTime();
    Duration cpu = Duration.ZERO;
    long peak = 0;
    while (!process.waitFor(50, TimeUnit.MILLISECONDS)) {
      cpu = process.info().totalCpuDuration().orElse(cpu);
      peak = Math.max(peak, peakKibibytes(process));
    }
    return new Cost((System.nanoTime() - start) / 1e9, cpu.toMillis() / 1e3, peak / 1024.0);
  }

  private static long peakKibibytes(Process process) {
    try {
      Matcher peak = PEAK_KIB.matcher(Files.readString(Path.of("/proc", Long.toString(process.pid()), "status")));
      return peak.find() ? Long.parseLong(peak.group(1)) : 0;
    } catch (IOException ended) {
      return 0;
    }
  }
}
