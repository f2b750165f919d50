package io.berth.conformance.cluster;

import io.berth.simulator.KubeletOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The command behind {@code conformance/cluster --together}: queues, reclaim, preemption, claim nomination and plans in one
 * {@code berth run}, beside upstream's controller manager. Each check adds demand, and expects rest after the fewest evictions.
 */
public final class TogetherChecks {
  /** Longer than two rounds of periodic plans. */
  private static final Duration QUIET = Duration.ofSeconds(20);

  /** Also longer than the time for which a reclaim holds free room. */
  private static final Duration LONG_QUIET = Duration.ofSeconds(45);

  private static final Duration SOON = Duration.ofSeconds(90);

  private final SharedCluster cluster;
  private final BerthProcess.Command berth;

  private TogetherChecks(SharedCluster cluster, BerthProcess.Command berth) {
    this.cluster = cluster;
    this.berth = berth;
  }

  /** Runs the checks and ends the process; the arguments are those of {@link Main}. */
  public static void main(String[] args) throws IOException, InterruptedException {
    KubeletOptions options = KubeletOptions.defaults().withTerminationDelay(Duration.ofSeconds(8)).withRunTime(pod -> Optional.empty());
    ControlledCluster.runAndExit(args, options, (stage, checks) -> new TogetherChecks(stage.cluster(), stage.berth()).run(checks));
  }

  private BerthProcess start(String log) throws IOException {
    return ControlledCluster.start(berth, log, "{leaderElect: false}", true);
  }

  private void run(Checks checks) throws IOException, InterruptedException {
    try (BerthProcess first = start("together.log")) {
      checks.check("together: a queue borrows up to its limit, and its higher priority evicts no pod of another queue", this::fill);
      checks.check("together: two Jobs reclaim CPUs and GPUs, and /waiting names winner and victims", () -> reclaim(first));
      checks.check("together: pods preempt in their own queue, for CPU and for a GPU", this::preempt);
      checks.check("together: a plan moves three pods under a budget", this::plan);
      checks.check("together: no error is logged, and no brake was needed", () -> expectHealthy(first));
      checks.check("together: a further reclaim begins, and the scheduler is killed", this::beginReclaim);
    }
    try (BerthProcess second = start("restarted.log")) {
      checks.check("together: after the restart the winners run, and the cluster comes to rest", this::finishReclaim);
      checks.check("together: pods with nvidia.com/gpu from a device class reclaim and preempt", this::extendedResources);
      checks.check("together: a queue shows its quota, share and use", this::queueColumns);
      checks.check("together: the restarted scheduler logs no error, and needs no brake", () -> expectHealthy(second));
    }
  }

  private void fill() throws InterruptedException {
    for (String node : List.of("cpu-1", "cpu-2", "gpu-1", "gpu-2")) {
      cluster.node(node, node.startsWith("cpu") ? 8 : 0);
    }
    cluster.workload("StatefulSet", "db", 2, "shop", "service", "cpu", 1);
    cluster.workload("Deployment", "web", 4, "shop", "low", "cpu", 1);
    cluster.budget("db", "minAvailable: 2");
    cluster.budget("web", "maxUnavailable: 1");
    cluster.awaitRest(Map.of("db", 2L, "web", 4L), Duration.ZERO);
    cluster.workload("Deployment", "batch", 14, "a", "medium", "cpu", 1);
    cluster.workload("Deployment", "render", 6, "a", "medium", "gpu", 1);
    expectEvictions(Map.of(), cluster.awaitRest(Map.of("db", 2L, "web", 4L, "batch", 10L, "render", 4L), QUIET));
  }

  private void reclaim(BerthProcess scheduler) throws IOException, InterruptedException {
    cluster.workload("Job", "etl", 2, "b", "low", "cpu", 2);
    cluster.workload("Job", "train", 1, "b", "low", "gpu", 2);
    Checks.await(SOON, "the eviction of a pod with a GPU", () -> cluster.evictions().containsKey("render"));
    String waiting = scheduler.get("/waiting");
    expectEvictions(Map.of("batch", 4L, "render", 2L), cluster.awaitRest(Map.of("etl", 2L, "train", 1L, "batch", 6L, "render", 2L), QUIET));
    Checks.expect(waiting.matches("(?s).*reclaim for default/train-\\w+ on gpu-\\d, victims default/render-.*"), "/waiting: " + waiting);
  }

  private void preempt() throws InterruptedException {
    cluster.workload("Deployment", "urgent", 1, "a", "high", "cpu", 1);
    cluster.workload("StatefulSet", "notebook", 1, "a", "high", "gpu", 1);
    Map<String, Long> running = Map.of("urgent", 1L, "notebook", 1L, "batch", 5L, "render", 1L);
    expectEvictions(Map.of("batch", 1L, "render", 1L), cluster.awaitRest(running, QUIET));
  }

  private void plan() throws InterruptedException {
    cluster.node("lab-large", 4);
    cluster.workload("Deployment", "api", 3, "lab", "low", "lab", 1);
    cluster.budget("api", "maxUnavailable: 3");
    cluster.awaitRest(Map.of("api", 3L), Duration.ZERO);
    cluster.node("lab-small", 3);
    cluster.workload("Job", "big", 1, "lab", "low", "lab", 4);
    expectEvictions(Map.of("api", 3L), cluster.awaitRest(Map.of("api", 3L, "big", 1L), QUIET));
  }

  private void beginReclaim() throws InterruptedException {
    cluster.workload("Job", "tune", 1, "b", "low", "gpu", 2);
    cluster.workload("Deployment", "index", 1, "b", "low", "cpu", 2);
    Checks.await(SOON, "the first eviction", () -> !cluster.evictions().isEmpty());
  }

  /** The kill may have cut the evictions short, so a replacement may take the room and be evicted once more. */
  private void finishReclaim() throws InterruptedException {
    Map<String, Long> running = Map.of("tune", 1L, "index", 1L, "etl", 2L, "train", 1L, "db", 2L, "web", 4L, "api", 3L, "big", 1L);
    Map<String, Long> evictions = cluster.awaitRest(running, LONG_QUIET);
    Checks.expect(List.of("batch", "urgent", "render", "notebook").containsAll(evictions.keySet()), "victims outside a: " + evictions);
    Checks.expect(evictions.values().stream().mapToLong(Long::longValue).sum() <= 8, "over twice the four evictions needed: " + evictions);
  }

  private void extendedResources() throws InterruptedException {
    cluster.node("gpux-1", 0);
    cluster.extendedWorkload("sweep", 2, "lab", "low", "gpux");
    cluster.awaitRest(Map.of("sweep", 2L), Duration.ZERO);
    cluster.extendedWorkload("detect", 1, "vision", "low", "gpux");
    expectEvictions(Map.of("sweep", 1L), cluster.awaitRest(Map.of("detect", 1L, "sweep", 1L), Duration.ZERO));
    cluster.extendedWorkload("demo", 1, "vision", "high", "gpux");
    expectEvictions(Map.of("detect", 1L), cluster.awaitRest(Map.of("demo", 1L, "sweep", 1L), QUIET));
  }

  private void queueColumns() {
    Map<String, String> row = cluster.queueRow("vision");
    Checks.expectEquals(List.of("1", "1", "1"), Stream.of("GPU-Quota", "GPU-Share", "GPU-Used").map(row::get).toList(), "the row " + row);
  }

  private static void expectEvictions(Map<String, Long> expected, Map<String, Long> actual) {
    Checks.expectEquals(expected, actual, "evictions");
  }

  private static void expectHealthy(BerthProcess scheduler) throws IOException, InterruptedException {
    Checks.expectEquals(List.of(), scheduler.said().lines().filter(line -> line.contains("ERROR")).toList(), "errors in the log");
    Checks.expect(scheduler.get("/readyz").startsWith("200"), "it is not ready");
    List<String> brakes = scheduler.get("/metrics").lines().filter(line -> line.matches("berth_eviction_brakes_total.* [1-9].*")).toList();
    Checks.expectEquals(List.of(), brakes, "brakes");
  }
}
