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
  private static final List<String> NAMES = List.of("apply", "dump", "place", "script", "claims");
  private static final int REPLAYS = 15;
  private static final int STARTS = 31;
  private static final Pattern PEAK_KIB = Pattern.compile("VmHWM:\\s*(\\d+)");

  private final String berth;
  private final Inputs inputs;
  private int passed;
  private int failed;

  private record Cost(double seconds, double cpuSeconds, double mebibytes) {}

  private SimulateBenchmark(String berth, Path folder) {
    this.berth = berth;
    inputs = new Inputs(folder);
  }

  /** Takes the path of the {@code berth} script and the names of measurements; exits with 1 if a limit is exceeded. */
  public static void main(String[] args) throws IOException, InterruptedException {
    List<String> names = args.length == 1 ? NAMES : List.of(args).subList(1, args.length);
    boolean replay = names.size() == 2 && names.get(0).equals("replay");
    boolean start = names.size() == 2 && names.get(0).equals("start");
    if (!replay && !start && !NAMES.containsAll(names)) {
      System.err.println("simulate: the measurements are " + String.join(", ", NAMES) + ", start, or replay with the folder of a trace");
      System.exit(2);
    }
    Path folder = Files.createTempDirectory("berth-simulate");
    folder.toFile().deleteOnExit();
    var benchmark = new SimulateBenchmark(args[0], folder);
    try {
      if (replay) {
        benchmark.replay(names.get(1));
      } else if (start) {
        benchmark.start(names.get(1));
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
      case "apply" -> check("seconds", medianSeconds(inputs.dump(500, 10_000)), 5);
      case "dump" -> compare(run(inputs.dump(1_000, 10_000)), run(inputs.dump(10_000, 100_000)));
      case "place" -> compare(run(inputs.place(1_000, 10_000)), run(inputs.place(10_000, 100_000)));
      case "claims" -> compare(run(inputs.claims(800)), run(inputs.claims(8_000)));
      default -> compare(run(inputs.script(1_800)), run(inputs.script(18_000)));
    }
  }

  private double medianSeconds(Inputs.Case input) throws IOException, InterruptedException {
    double[] seconds = new double[5];
    for (int i = 0; i < seconds.length; i++) {
      seconds[i] = run(input).seconds;
    }
    return median(seconds);
  }

  private static double median(double[] values) {
    Arrays.sort(values);
    return values[values.length / 2];
  }

  /** Runs this launcher and a release's in turn, on the release's sample. */
  private void start(String release) throws IOException, InterruptedException {
    double[] ratios = new double[STARTS];
    for (int i = 0; i < ratios.length; i++) {
      ratios[i] = secondsForSample(berth, release) / secondsForSample(release + "/berth", release);
    }
    check("times the release's time", median(ratios), 1);
  }

  private static double secondsForSample(String launcher, String release) throws IOException, InterruptedException {
    long start = System.nanoTime();
    var command = new ProcessBuilder(launcher, "simulate", release + "/examples/manifests/shop");
    if (command.inheritIO().redirectOutput(ProcessBuilder.Redirect.DISCARD).start().waitFor() != 0) {
      throw new IOException(launcher + " failed");
    }
    return (System.nanoTime() - start) / 1e9;
  }

  private void replay(String trace) throws IOException, InterruptedException {
    String file = inputs.folder().resolve("openb.berth").toString();
    if (new ProcessBuilder(berth, "record", "--trace-format", "openb", trace, "--out", file).inheritIO()
        .redirectOutput(ProcessBuilder.Redirect.DISCARD).start().waitFor() != 0) {
      check("recordings of the trace", 0, 1);
      return;
    }
    var traced = new Inputs.Case("simulation", List.of("--trace-format", "openb", trace), " failed\n");
    double[] decide = new double[REPLAYS];
    double[] follow = new double[REPLAYS];
    for (int round = 0; round < REPLAYS; round++) { // the machine's speed drifts, so each replay is compared with its neighbour
      decide[round] = run(Inputs.replay(file, "decide")).seconds;
      double simulation = run(traced).seconds;
      decide[round] /= simulation;
      follow[round] = run(Inputs.replay(file, "follow")).seconds / simulation;
    }
    check("times the simulation's time to decide", median(decide), 1);
    check("times the simulation's time to follow", median(follow), 1);
  }

  private void compare(Cost tenth, Cost whole) {
    check("times the time", whole.seconds / tenth.seconds, 10);
    check("times the memory", whole.mebibytes / tenth.mebibytes, 10);
    check("MiB", whole.mebibytes, 1536);
  }

  private void check(String unit, double value, int limit) {
    boolean holds = value > 0 && value <= limit;
    passed += holds ? 1 : 0;
    failed += holds ? 0 : 1;
    System.out.printf(Locale.ROOT, "  %s %.2f %s (limit %d)%n", holds ? "ok" : "FAILED", value, unit, limit);
  }

  private Cost run(Inputs.Case input) throws IOException, InterruptedException {
    Path report = inputs.folder().resolve("report.txt");
    List<String> command = Stream.concat(Stream.of(berth, "simulate"), input.arguments().stream()).toList();
    Cost cost = observe(new ProcessBuilder(command).inheritIO().redirectOutput(report.toFile()).start());
    if (!Files.readString(report).endsWith(input.answer())) {
      throw new IOException(input.title() + ": the report does not end with " + input.answer());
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
