package io.berth.benchmarks;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The runs of upstream's scheduler and of Berth on a workload, each in a process of its own. */
final class Match {
  private static final JsonMapper JSON = new JsonMapper();

  /** The share by which the numbers of bound pods may differ where not all pods fit, since ties are broken at random. */
  private static final double TOLERANCE = 0.02;

  private static final double CLEARLY_SLOWER = 0.6;

  private final String perf;
  private final String berth;
  private final @Nullable String baseline;
  private final @Nullable String openb;
  private final int nodesAsked;
  private final int podsAsked;
  private final int runs;
  private final int seconds;
  private final PrintStream progress;

  Match(Options options, PrintStream progress) {
    this.perf = options.required("perf");
    this.berth = options.required("run");
    this.baseline = options.values().get("baseline");
    this.openb = options.values().get("openb");
    this.nodesAsked = options.positive("nodes", 0);
    this.podsAsked = options.positive("pods", 0);
    this.runs = options.positive("runs", 3);
    this.seconds = options.positive("seconds", 10);
    this.progress = progress;
  }

  /** The counted runs of upstream, in its better mode and with the number of pods that this mode reached in time. */
  private record Upstream(boolean batching, int pods, List<JsonNode> runs) {
    List<Double> figures(String name) {
      return runs.stream().map(run -> run.path(name).asDouble()).toList();
    }
  }

  Row play(Workload workload) throws IOException, InterruptedException {
    int nodes = nodesAsked > 0 ? nodesAsked : workload.usualNodes();
    int fullPods = podsAsked > 0 ? podsAsked : workload.usualPods();
    Path file = Files.createTempFile("berth-workload", ".jsonl");
    Upstream upstream;
    try {
      upstream = runUpstream(workload, nodes, fullPods, file);
    } finally {
      Files.delete(file);
    }
    progress.println(workload + ": Berth, " + upstream.pods() + " pods");
    List<String> size = List.of(workload.toString(), "--nodes", nodes + "", "--pods", upstream.pods() + "", "--runs", runs + "");
    JsonNode ours = call(berth, size, openb == null ? List.of() : List.of("--openb", openb));
    checkBound(workload, upstream, ours.path("bound").asInt());
    Double toBaseline = null;
    if (baseline != null) {
      progress.println(workload + ": the baseline");
      JsonNode old = call(baseline, size, List.of("--warmups", ours.path("warmups").asInt() + ""));
      toBaseline = round(ours.path("cpuMicrosPerPod").asDouble() / old.path("cpuMicrosPerPod").asDouble());
    }
    List<Double> rates = ours.path("rates").valueStream().map(JsonNode::asDouble).toList();
    List<Double> theirs = upstream.figures("podsPerSecond");
    return new Row(
        workload.toString(),
        nodes,
        upstream.pods(),
        fullPods,
        runs,
        upstream.batching() ? "batching" : "defaults",
        round(Series.median(upstream.figures("batched")) / upstream.pods()),
        round(Series.median(rates) / Series.median(theirs)),
        round(Collections.min(rates) / Collections.max(theirs)),
        round(Collections.max(rates) / Collections.min(theirs)),
        round(ours.path("coldPodsPerSecond").asDouble() / Series.median(theirs)),
        round(Series.median(rates)),
        ours.path("coldPodsPerSecond").asDouble(),
        round(Series.median(theirs)),
        ours.path("cpuMicrosPerPod").asDouble(),
        ours.path("processCpuMicrosPerPod").asDouble(),
        round(Series.median(upstream.figures("cpuMicrosPerPod"))),
        toBaseline);
  }

  /** Tries each mode for a limited time, and then runs the better one. Its trial is the first counted run if it finished. */
  private Upstream runUpstream(Workload workload, int nodes, int fullPods, Path file) throws IOException, InterruptedException {
    workload.input(nodes, fullPods).write(file);
    boolean batching = workload.isBatchable();
    JsonNode best = runPerf(workload, file, batching, seconds);
    if (batching) {
      JsonNode defaults = tryDefaults(workload, file, pace(best));
      batching = pace(best) > pace(defaults);
      best = batching ? best : defaults;
    }
    List<JsonNode> counted = new ArrayList<>();
    int pods = fullPods;
    if (best.path("finished").asBoolean()) {
      counted.add(best);
    } else {
      pods = Math.min(fullPods, workload.wholeGangs(best.path("attempted").asInt()));
      workload.input(nodes, pods).write(file);
      if (workload.hasBacklog() && best.path("bound").asInt() == pods) { // it had the same objects, and ended with its last binding
        counted.add(best);
      }
    }
    while (counted.size() < runs) {
      counted.add(runPerf(workload, file, batching, 0));
    }
    return new Upstream(batching, pods, counted);
  }

  /** Runs upstream's defaults for a fifth of the time, and again for the whole time unless they are clearly slower than batching. */
  private JsonNode tryDefaults(Workload workload, Path file, double paceOfBatching) throws IOException, InterruptedException {
    int briefly = Math.max(1, seconds / 5);
    JsonNode sample = runPerf(workload, file, false, briefly);
    boolean enough = briefly == seconds || sample.path("finished").asBoolean() || pace(sample) < CLEARLY_SLOWER * paceOfBatching;
    return enough ? sample : runPerf(workload, file, false, seconds);
  }

  /** Returns the pods a second that had a cycle. Bindings would not do: all preemptors may have a cycle before any is bound. */
  private static double pace(JsonNode run) {
    return run.path("attempted").asDouble() / run.path("seconds").asDouble();
  }

  private JsonNode runPerf(Workload workload, Path file, boolean batching, int limit) throws IOException, InterruptedException {
    JsonNode run = call(perf, List.of("-input", file.toString()), List.of("-batching=" + batching, "-seconds", limit + ""));
    progress.println(workload + (batching ? ": upstream with batching: " : ": upstream: ") + run);
    return run;
  }

  private static void checkBound(Workload workload, Upstream upstream, int ours) throws IOException {
    for (double theirs : upstream.figures("bound")) {
      if (workload.allFit() ? theirs != upstream.pods() || ours != upstream.pods() : Math.abs(theirs - ours) > TOLERANCE * ours) {
        throw new IOException("of " + upstream.pods() + " pods, upstream bound " + (int) theirs + " and Berth " + ours);
      }
    }
  }

  /** Runs a program whose last line of output is JSON. */
  private static JsonNode call(String program, List<String> arguments, List<String> more) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(program));
    command.addAll(arguments);
    command.addAll(more);
    Process process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    int status = process.waitFor();
    String last = output.substring(output.lastIndexOf('\n') + 1);
    if (status != 0) {
      throw new IOException(String.join(" ", command) + " ended with status " + status);
    }
    try {
      return JSON.readTree(last);
    } catch (JacksonException broken) {
      throw new IOException(String.join(" ", command) + " printed no JSON: " + last, broken);
    }
  }

  static double round(double value) {
    return Math.round(value * 100) / 100.0;
  }
}
