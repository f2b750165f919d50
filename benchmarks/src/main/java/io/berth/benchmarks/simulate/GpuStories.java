package io.berth.benchmarks.simulate;

import static io.berth.benchmarks.simulate.GpuInputs.NODES_PER_RACK;
import static io.berth.benchmarks.simulate.GpuInputs.PODS_PER_JOB;
import static io.berth.benchmarks.simulate.GpuInputs.TEAMS;
import static io.berth.benchmarks.simulate.GpuInputs.each;
import static io.berth.benchmarks.simulate.GpuInputs.job;
import static io.berth.benchmarks.simulate.GpuInputs.jobs;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.framework.CycleState;
import io.berth.framework.ScorePlugin;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.usage.CountedResource;
import io.berth.whatif.WhatIf;
import io.berth.whatif.result.SimulationResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The features of {@code GpuCluster}. Each story uses its feature in proportion to the number of nodes, and its answer must show that. */
final class GpuStories {
  private static final String COUNTERS = "berth.internal.counters";
  private static final Pattern HANGING_PODS = Pattern.compile("(\\d+) hanging pods");

  private final Commands berth;
  private final int size;
  private final GpuInputs inputs;

  GpuStories(Commands berth) {
    this.berth = berth;
    size = berth.cluster().size() / TEAMS * TEAMS;
    inputs = new GpuInputs(size);
  }

  /** Gangs fill the nodes, and nothing else happens. */
  Work gangs() throws IOException {
    return run("simulate", inputs.cluster() + jobs(size), answers(size, 0));
  }

  Work rejectingNodes() throws IOException {
    int jobs = size * 8 / 10;
    String steps = onEveryTenthNode("at: 0s, break: NODE, fault: refusesPods") + step("1s", "create", jobs(jobs));
    return play(inputs.cluster(), steps, answers(jobs, 0).and(out -> count(out, " is refused by ") >= size / 10), "--timeline");
  }

  /** One team has a wrong image, and one team's jobs crash. They give way to the later jobs of the others. */
  Work startErrors() throws IOException {
    String jobs = each(size, i -> job("job-" + i, i % TEAMS, switch (i % TEAMS) {
      case 0 -> "berth.io/simulated-start-error: ImagePullBackOff";
      case 1 -> "berth.io/simulated-crash-after: 75s";
      default -> "";
    }));
    String steps = step("1m", "create", each(size / 5, i -> job("late-" + i, 2 + i % (TEAMS - 2), "")));
    String evicted = "; " + size / 5 * PODS_PER_JOB + " preempted";
    return play(inputs.cluster() + jobs, steps, answers(size, size / 5).and(out -> out.contains(evicted)), "--until", "45m");
  }

  /** A reclaim in which the scheduler has metrics, as on a cluster. Each victim has worked for at least ten minutes. */
  Work counters() throws IOException {
    double leastLoss = size * 3 / 10 * 8 * 600;
    Work reclaim = reclaim("", out -> lostGpuSeconds(out) >= leastLoss, "-o", "json");
    return () -> {
      System.setProperty(COUNTERS, "true");
      try {
        reclaim.run();
      } finally {
        System.clearProperty(COUNTERS);
      }
    };
  }

  private static double lostGpuSeconds(String report) {
    JsonNode series = new JsonMapper().readTree(report).at("/counters/berth_queue_lost_gpu_seconds_total");
    return series.valueStream().mapToDouble(JsonNode::asDouble).sum();
  }

  /** The faulty nodes get their jobs last, so those are the cheapest victims. */
  Work hangingVictims() throws IOException {
    return reclaim(onEveryTenthNode("at: 0s, break: NODE, fault: neverEndsPods") + onEveryTenthNode("at: 0s, cordon: NODE")
        + onEveryTenthNode("at: 1m, uncordon: NODE"),
        out -> HANGING_PODS.matcher(out).results().anyMatch(pods -> Integer.parseInt(pods.group(1)) >= size / 10 * PODS_PER_JOB));
  }

  /** Half of the teams fill the nodes, and the others reclaim three tenths of them. */
  private Work reclaim(String faults, Predicate<String> isExpected, String... options) throws IOException {
    int half = TEAMS / 2;
    String steps = faults + step("1s", "create", each(size, i -> job("job-" + i, i % half, "")))
        + step("11m", "create", each(size * 3 / 10, i -> job("late-" + i, half + i % half, "")));
    return play(inputs.cluster(), steps, isExpected, options);
  }

  /** One job takes half of the racks, and small ones the rest. Two segments leave one node of a rack empty, though jobs wait. */
  Work segments() throws IOException {
    int racks = size / NODES_PER_RACK;
    String steps = step("1s", "create", each(racks, i -> GpuInputs.pyTorchJob("job-" + i, 8)));
    return play(inputs.cluster() + GpuInputs.topology() + GpuInputs.pyTorchJob("large", 4 * racks), steps,
        out -> out.contains(" " + 8 * racks + " placed, " + 4 * racks + " pending"));
  }

  /** All jobs name parent queues, so they can fill both pools only as flexible jobs. */
  Work pools() throws IOException {
    return run("simulate", inputs.clusterOfTwoPools() + jobs(size * 6 / 5), answers(size, size / 5));
  }

  /** Five teams are paused before their jobs arrive, and two of them resume. */
  Work pause() throws IOException {
    String patch = "- {at: %s, patch: queues.scheduling.run.ai/team-%d, with: {metadata: {annotations: {berth.io/paused: %s}}}}\n";
    String steps = each(5, team -> patch.formatted("0s", team, "'true'")) + step("1s", "create", jobs(size))
        + each(2, team -> patch.formatted("10m", team, "null"));
    return play(inputs.cluster(), steps, answers(size * 7 / 10, size * 3 / 10));
  }

  /** The text would show only the head of each line. */
  Work line() throws IOException {
    return run("queues", inputs.cluster() + jobs(2 * size),
        out -> new JsonMapper().readTree(out).path("lines").valueStream().mapToInt(JsonNode::size).sum() == size, "-o", "json");
  }

  /** Jobs wait for the processors that the DaemonSet frees in its rollout. */
  Work daemonRollout() throws IOException {
    String steps = step("1m", "create", jobs(size * 6 / 10)) + step("2m", "apply", GpuInputs.daemonSet(2));
    return play(inputs.cluster() + GpuInputs.daemonSet(1), steps, out -> count(out, "is held for a pod of DaemonSet") >= size / 10
        && out.contains(" " + 3 * size + " placed, " + size / 10 * PODS_PER_JOB + " pending"), "--timeline");
  }

  /** Each rack has drives for three jobs. The first jobs end one by one, as many others start, and the rest still wait. */
  Work countedResource() {
    int running = size / NODES_PER_RACK * 3;
    int shortest = 120 + running;
    String jobs = each(2 * running + size / 10,
        i -> job("job-" + i, i % TEAMS, "berth.io/simulated-run-time: " + (shortest + i % running) + "s"));
    WhatIf whatIf = whatIf(jobs).until(Duration.ofSeconds(shortest + running + 60))
        .withPlugin("Drives", handle -> CountedResource.inDomains(handle, "Drives", "rack", _ -> 1, _ -> 3 * PODS_PER_JOB));
    return () -> {
      SimulationResult result = whatIf.run();
      Work.require(result.pending().size() == size / 10 * PODS_PER_JOB, result);
    };
  }

  /** Jobs fill four tenths of the nodes, and take those that the plugin prefers. */
  Work ownScore() {
    WhatIf whatIf = whatIf(jobs(size * 4 / 10)).withPlugin("OddNodes", _ -> new OddNodes());
    return () -> {
      SimulationResult result = whatIf.run();
      Work.require(result.everythingRuns() && result.placements().stream().allMatch(placed -> OddNodes.isOdd(placed.node())), result);
    };
  }

  private record OddNodes() implements ScorePlugin {
    static boolean isOdd(String node) {
      return Character.digit(node.charAt(node.length() - 1), 10) % 2 == 1;
    }

    @Override
    public String name() {
      return "OddNodes";
    }

    @Override
    public long score(CycleState state, PodInfo pod, NodeInfo node) {
      return isOdd(node.name()) ? MAX_NODE_SCORE : MIN_NODE_SCORE;
    }
  }

  /** Records the gangs, and a further queue for each node with a password in an annotation. */
  Work recordPasswords() throws IOException {
    String queues = each(size, i -> GpuInputs.queue("name: spare-%1$d, annotations: {login: password-%1$d}".formatted(i), "", 0));
    String file = berth.file("run.berth");
    Work record = run("record", inputs.cluster() + queues + jobs(size), answers(size, 0), "--out", file);
    return () -> {
      record.run();
      try (var in = new GZIPInputStream(Files.newInputStream(Path.of(file)))) {
        String recording = new String(in.readAllBytes(), UTF_8);
        Work.require(count(recording, "\"spare-") >= size && !recording.contains("password-"), "a queue is missing, or a password is kept");
      }
    };
  }

  /** Takes numbers of jobs. */
  private static Predicate<String> answers(int placed, int pending) {
    return out -> out.contains(" " + placed * PODS_PER_JOB + " placed, " + pending * PODS_PER_JOB + " pending");
  }

  private static long count(String text, String part) {
    return Pattern.compile(part, Pattern.LITERAL).matcher(text).results().count();
  }

  private String onEveryTenthNode(String step) {
    return each(size / 10, i -> "- {" + step.replace("NODE", "node-" + 10 * i) + "}\n");
  }

  private String step(String time, String action, String manifests) throws IOException {
    return "- {at: %s, %s: '%s'}\n".formatted(time, action, write("at-" + time + ".yaml", manifests));
  }

  private Work play(String manifests, String steps, Predicate<String> isExpected, String... options) throws IOException {
    List<String> start = List.of("simulate", write("gpus.yaml", manifests), "--config", berth.gpuCluster(), "--script",
        write("script.yaml", steps), "--seed", Long.toString(berth.inputs().seed()));
    return Commands.command(isExpected, start, options);
  }

  private Work run(String command, String manifests, Predicate<String> isExpected, String... options) throws IOException {
    return Commands.command(isExpected, List.of(command, write("gpus.yaml", manifests), "--config", berth.gpuCluster()), options);
  }

  private WhatIf whatIf(String jobs) {
    return WhatIf.ofText(inputs.cluster() + jobs).withConfiguration(Path.of(berth.gpuCluster())).withSeed(berth.inputs().seed());
  }

  private String write(String name, String text) throws IOException {
    return Files.writeString(Path.of(berth.file(name)), text).toString();
  }
}
