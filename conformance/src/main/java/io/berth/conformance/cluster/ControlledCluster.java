package io.berth.conformance.cluster;

import io.berth.framework.RealTime;
import io.berth.simulator.Controller;
import io.berth.simulator.KubeletOptions;
import io.berth.simulator.SimulatedKubelet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/** A {@link SharedCluster} with upstream's controller manager, simulated kubelets, and the definitions and rights of all features. */
record ControlledCluster(World world, SharedCluster cluster, BerthProcess.Command berth) {
  /** With the default times a leader exits when the API server is away or stalls for 10 s, as kube-scheduler does. */
  static final String PATIENT_ELECTION = "{leaderElect: true, leaseDuration: 150s, renewDeadline: 140s}";

  /** The checks of one command. */
  interface Suite {
    void run(ControlledCluster stage, Checks checks) throws IOException, InterruptedException;
  }

  /** Runs a suite and ends the process; the arguments are those of {@link Main}. */
  static void runAndExit(String[] args, KubeletOptions options, Suite suite) throws IOException, InterruptedException {
    var checks = new Checks(System.out);
    var berth = new BerthProcess.Command(Path.of(args[2]), Path.of(args[1]), Path.of(args[3]));
    berth.startControllers(Path.of(args[0]), "deployment,replicaset,statefulset,job,disruption,resourceclaim-controller,garbagecollector");
    ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    try (var world = new World(Path.of(args[0]), List.of(args).subList(4, args.length));
        var definitions = new WebhookInstallation(world.client(), berth);
        var cluster = new SharedCluster(world)) {
      definitions.apply("--crds");
      for (String rights : List.of("queues-rbac.yaml", "opsche-rbac.yaml", "state-rbac.yaml")) {
        world.client().resourceList(Files.readString(berth.script().resolveSibling("examples/config").resolve(rights))).create();
      }
      Controller kubelets = new SimulatedKubelet(world.cluster(), new RealTime(thread), thread, options);
      kubelets.start();
      cluster.start();
      suite.run(new ControlledCluster(world, cluster, berth), checks);
      kubelets.stop();
    } catch (RuntimeException e) {
      checks.fail("the set-up", e.toString());
    } finally {
      thread.shutdownNow();
    }
    checks.close();
    System.exit(checks.failed() == 0 ? 0 : 1);
  }

  /** Grants the rights that the manual names for the Lease. */
  void grantLease() throws IOException {
    world.client().resourceList(Files.readString(berth.script().resolveSibling("examples/config/leader-election-rbac.yaml"))).create();
  }

  /**
   * Starts a scheduler with queues that reclaim at once, and with plans if they are asked for.
   *
   * @param election the value of {@code leaderElection}
   */
  static BerthProcess start(BerthProcess.Command command, String log, String election, boolean plans) throws IOException {
    Path config = Files.writeString(command.folder().resolve(log + ".yaml"), """
        apiVersion: kubescheduler.config.k8s.io/v1
        kind: KubeSchedulerConfiguration
        leaderElection: %s
        profiles:
          - schedulerName: %s
            plugins: {multiPoint: {enabled: [{name: QueueCapacity}, {name: FairShare}%s]}}
            pluginConfig: [{name: QueueCapacity, args: {writeQueueStatus: true, queueStatusInterval: 0s}},
              {name: FairShare, args: {defaultReclaimMinRuntime: 0s, defaultPreemptMinRuntime: 0s}}%s]
        """.formatted(election, SharedCluster.SCHEDULER, plans ? ", {name: OPSche}" : "",
        plans ? ", {name: OPSche, args: {maxMoves: 10, shareNodes: false, minPendingTime: 0s, protectServices: false}}" : ""));
    return command.launch(log, "run", "--config", config.toString(), "--port", "0");
  }
}
