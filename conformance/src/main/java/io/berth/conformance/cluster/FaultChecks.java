package io.berth.conformance.cluster;

import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.ResourceKind;
import io.berth.simulator.KubeletOptions;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The command behind {@code conformance/cluster --faults}: all features under load, with spoilt requests and restarts. */
public final class FaultChecks {
  private static final Duration THIRD = Duration.ofSeconds(100);
  /** Longer than an unanswered request and a Job's backoff, but shorter than the five minutes after which every pod is retried. */
  private static final Duration RECOVERY = Duration.ofMinutes(4);

  private FaultChecks() {}

  /** Runs the checks and ends the process; the arguments are those of {@link Main}. */
  public static void main(String[] args) throws IOException, InterruptedException {
    KubeletOptions kubelets =
        KubeletOptions.defaults().withTerminationDelay(Duration.ofSeconds(4)).withRunTime(KubeletOptions.ofJobs(Duration.ofSeconds(8)));
    ControlledCluster.runAndExit(args, kubelets, FaultChecks::run);
  }

  private static void run(ControlledCluster stage, Checks checks) throws IOException, InterruptedException {
    stage.grantLease();
    World world = stage.world();
    var bindings = new Bindings();
    try (var proxy = new FaultProxy(stage.berth().kubeconfig());
        var load = new Load(stage);
        var scheduler = ControlledCluster.start(proxy.reachedBy(stage.berth()), "faults.log",
            ControlledCluster.PATIENT_ELECTION, true)) {
      ClusterEvents.Watch watch = world.cluster().watch(ResourceKind.PODS, bindings);
      scheduler.awaitLine("leading");
      proxy.spoil(true);
      Map<String, Long> replicas = load.startMixed(Duration.ofSeconds(3));
      load.every(Duration.ofSeconds(3), () -> load.replaceOneOf("batch", "render"));
      Pod tooLarge = world.create(World.pod("default", "too-large", SharedCluster.SCHEDULER, "64"));
      for (String restart : List.of("restart-etcd", "restart-apiserver", "")) {
        int before = load.bound();
        TimeUnit.SECONDS.sleep(THIRD.toSeconds());
        checks.check("faults: pods are bound for 100 s" + (restart.isEmpty() ? "" : ", until " + restart), () -> {
          Checks.expect(load.bound() > before, "no pod was bound");
          if (!restart.isEmpty()) {
            world.controlPlane(restart);
          }
        });
      }
      load.stopChanges();
      proxy.spoil(false);
      System.out.println("        requests by fault: " + proxy.counts());
      checks.check("faults: every pod that fits is placed", () -> awaitPlacements(stage.cluster(), load, replicas));
      checks.check("faults: the pod that fits nowhere has its condition", () -> Checks.expect(
          world.client().resource(tooLarge).get().getStatus().getConditions().stream().anyMatch(it -> "False".equals(it.getStatus())),
          "it has no condition"));
      TimeUnit.MINUTES.sleep(1);
      checks.check("faults: a minute later no pod is assumed, and no request for room is open", () -> expectRest(scheduler, load));
      checks.check("faults: no pod was bound twice", () -> Checks.expectEquals(List.of(), bindings.faults(), "bindings"));
      checks.check("faults: no node, device or limit was given twice", () -> load.expectNothingTwice(60));
      watch.close();
    }
  }

  private static void awaitPlacements(SharedCluster cluster, Load load, Map<String, Long> replicas) throws InterruptedException {
    try {
      Checks.await(RECOVERY, "the placements",
          () -> load.placeable().isEmpty() && !load.hasRunningJobs() && cluster.running().entrySet().containsAll(replicas.entrySet()));
    } catch (Checks.Failure late) {
      throw new Checks.Failure(late.getMessage() + "; pending: " + load.pending() + ", of which these fit: " + load.placeable());
    }
  }

  private static void expectRest(BerthProcess scheduler, Load load) throws IOException, InterruptedException {
    String waiting = scheduler.get("/waiting");
    Checks.expect(waiting.startsWith("200") && !waiting.contains("\"requests\""), waiting);
    Checks.expectEquals(load.pending().size(), waiting.split("\"stage\"", -1).length - 1, "waiting pods");
    Checks.expectEquals(List.of(), load.placeable(), "pending pods that fit");
    Checks.expectEquals(0.0, scheduler.metric("scheduler_cache_size{type=\"assumed_pods\"}"), "assumed pods");
    Checks.expect(scheduler.get("/readyz").startsWith("200"), "it is not ready");
  }
}
