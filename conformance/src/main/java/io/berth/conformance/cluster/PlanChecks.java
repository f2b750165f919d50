package io.berth.conformance.cluster;

import io.berth.framework.RealTime;
import io.berth.simulator.Controller;
import io.berth.simulator.DisruptionController;
import io.berth.simulator.KubeletOptions;
import io.berth.simulator.SimulatedKubelet;
import io.berth.simulator.controllers.ReplicaSetController;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/** The command behind {@code conformance/cluster --plans}: {@code berth run} with OPSche, beside simulated kubelets and controllers. */
public final class PlanChecks {
  private static final Duration SOON = Duration.ofSeconds(90);

  private static final String CONFIG = """
      apiVersion: kubescheduler.config.k8s.io/v1
      kind: KubeSchedulerConfiguration
      profiles:
        - schedulerName: default-scheduler
          plugins:
            multiPoint:
              enabled:
                - name: OPSche
          pluginConfig:
            - name: OPSche
              args:
                minPendingTime: 0s
                protectServices: false
                shareNodes: false
                maxMoves: 10
      """;

  private final World world;
  private final BerthProcess.Command berth;
  private final Path config;

  private PlanChecks(World world, BerthProcess.Command berth) throws IOException {
    this.world = world;
    this.berth = berth;
    this.config = Files.writeString(berth.folder().resolve("opsche.yaml"), CONFIG);
  }

  /** Runs the checks and ends the process; the arguments are those of {@link Main}. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Checks checks = new Checks(System.out);
    try (World world = new World(Path.of(args[0]), List.of())) {
      new PlanChecks(world, new BerthProcess.Command(Path.of(args[2]), Path.of(args[1]), Path.of(args[3]))).run(checks);
    }
    checks.close();
    System.exit(checks.failed() == 0 ? 0 : 1);
  }

  private void run(Checks checks) throws IOException, InterruptedException {
    world.client().resourceList(Files.readString(berth.script().resolveSibling("examples/config/opsche-rbac.yaml"))).create();
    ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    RealTime time = new RealTime(thread);
    List<Controller> controllers = List.of(
        new SimulatedKubelet(world.cluster(), time, thread, KubeletOptions.defaults().withTerminationDelay(Duration.ofSeconds(30))),
        new ReplicaSetController(world.cluster(), time, thread, Duration.ofMillis(20)),
        new DisruptionController(world.cluster(), time, thread));
    try {
      controllers.forEach(Controller::start);
      checks.check("plans: three moves, one under a budget, while 50 other pods are placed", this::threeMoves);
      checks.check("plans: the cluster settles after the scheduler is killed in the middle of a plan", this::killed);
      checks.check("plans: a plan that a budget forbids is discarded before the first eviction", this::forbidden);
    } finally {
      controllers.forEach(Controller::stop);
      thread.shutdownNow();
    }
  }

  private BerthProcess start(String log, Path file) throws IOException {
    return berth.runAlone(log, "--config", file.toString());
  }

  /** Puts three pods of one CPU on node NAME-large. A pod of four CPUs fits only after they have all moved to NAME-small. */
  private NodePool fragmented(String name, int disruptionsAllowed) throws InterruptedException {
    NodePool pool = NodePool.create(world, name);
    pool.addNode(name + "-large", "4");
    pool.addReplicas("api", 2, "1");
    pool.addReplicas("db", 1, "1");
    pool.awaitBound(name + "-large", 3);
    pool.addBudget("db", disruptionsAllowed);
    pool.addNode(name + "-small", "3");
    return pool;
  }

  private void threeMoves() throws IOException, InterruptedException {
    NodePool others = NodePool.create(world, "others");
    others.addNode("others", "1");
    try (BerthProcess process = start("moves.log", config)) {
      NodePool pool = fragmented("moves", 1);
      pool.addPod("big", "4");
      Checks.await(SOON, "three evictions", () -> pool.terminating() == 3);
      others.addReplicas("other", 50, "10m");
      others.awaitBound("others", 50);
      Checks.expectEquals(3L, pool.terminating(), "victims still terminating after the other pods were bound");
      awaitMoved(pool);
      awaitLog("moves.log", "ended: done");
      Checks.expect(process.get("/metrics").contains("opsche_plan_steps_total{kind=\"move\"} 3.0"), "the metrics lack the three moves");
    }
  }

  private void killed() throws IOException, InterruptedException {
    try (BerthProcess first = start("killed.log", config)) {
      NodePool pool = fragmented("killed", 1);
      pool.addPod("big", "4");
      Checks.await(SOON, "the first eviction", () -> pool.terminating() > 0);
      Checks.expect(first.isAlive(), "the scheduler ended by itself");
    }
    try (BerthProcess second = start("restarted.log", config)) {
      awaitMoved(new NodePool(world, "killed"));
      Checks.expectEquals(0, second.terminate(), "exit status");
    }
  }

  /** The local search respects budgets, so a solver program proposes this plan. */
  private void forbidden() throws IOException, InterruptedException {
    Path answer = Files.writeString(berth.folder().resolve("answer.json"), "{\"plan\": null}");
    String text = CONFIG + "          solverCommand: [cat, '" + answer + "']\n";
    try (BerthProcess process = start("forbidden.log", Files.writeString(berth.folder().resolve("forbidden.yaml"), text))) {
      NodePool pool = fragmented("forbidden", 0);
      var moves = pool.pods().stream()
          .map(pod -> Map.of("pod", pod.getMetadata().getUid(), "from", "forbidden-large", "to", "forbidden-small"))
          .toList();
      var placements = List.of(Map.of("pod", pool.addPod("big", "4").getMetadata().getUid(), "to", "forbidden-large"));
      var plan = Map.of("plan", Map.of("moves", moves, "placements", placements));
      Files.writeString(answer, world.client().getKubernetesSerialization().asJson(plan));
      pool.addPod("trigger", "4"); // the run for the first pod may have read the empty answer
      awaitLog("forbidden.log", "discarded: V8: disruption budget forbidden/db");
      Checks.expectEquals(0, process.terminate(), "exit status");
      Checks.expectEquals(0L, pool.terminating(), "evictions");
    }
  }

  private static void awaitMoved(NodePool pool) throws InterruptedException {
    pool.awaitBound(pool.name() + "-small", 3);
    pool.awaitBound(pool.name() + "-large", 1);
    Checks.expectEquals(4, pool.pods().size(), "pods");
  }

  private void awaitLog(String log, String text) throws InterruptedException {
    Checks.await(SOON, "\"" + text + "\" in " + log, () -> {
      try {
        return Files.readString(berth.folder().resolve(log)).contains(text);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
  }
}
