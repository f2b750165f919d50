package io.berth.conformance.cluster;

import io.berth.simulator.KubeletOptions;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.io.IOException;
import java.time.Duration;

/**
 * The command behind {@code conformance/cluster --restore}: etcd goes back to a backup, without a bump of its revision, while a standby
 * survives. The new leader then loses its ConfigMap, and the API server for a moment.
 */
public final class RestoreChecks {
  private static final Duration SOON = Duration.ofMinutes(1);
  private static final String WARNING = "as after a restore of etcd";
  /** Far more than a restarted API server writes, so that its version stays behind the watches. */
  private static final int WRITES_AFTER_BACKUP = 300;

  private final ControlledCluster stage;
  private final World world;
  private final Checks checks;

  private RestoreChecks(ControlledCluster stage, Checks checks) {
    this.stage = stage;
    this.world = stage.world();
    this.checks = checks;
  }

  /** Runs the checks and ends the process; the arguments are those of {@link Main}. */
  public static void main(String[] args) throws IOException, InterruptedException {
    ControlledCluster.runAndExit(args, KubeletOptions.defaults(), (stage, checks) -> new RestoreChecks(stage, checks).run());
  }

  private void run() throws IOException, InterruptedException {
    stage.grantLease();
    world.node("only", "4");
    create("older", "1");
    world.controlPlane("back-up-etcd");
    // The standby waits for the first leader's Lease to expire, and must itself keep its Lease through the last outage.
    try (BerthProcess leader = start("leader.log", "{leaderElect: true}")) {
      leader.awaitLine("leading");
      try (BerthProcess standby = start("standby.log", ControlledCluster.PATIENT_ELECTION)) {
        standby.awaitReady();
        checks.check("restore: after the backup, the leader fills the node", this::fillNode);
        leader.signal("KILL");
        world.controlPlane("restore-etcd");
        checks.check("restore: the standby lists again, binds the pod of the backup anew, and gives away the room of a lost pod", () -> {
          create("newer", "3");
          Checks.await(SOON, "both bindings", () -> isBound("older") && isBound("newer"));
          standby.awaitLine(WARNING);
        });
        checks.check("restore: a deleted ConfigMap shows in the gauge, and is filled when it is created again", () -> loseState(standby));
        checks.check("restore: after an ordinary outage the watches are resumed", () -> resume(standby));
      }
    }
  }

  private BerthProcess start(String log, String election) throws IOException {
    return ControlledCluster.start(stage.berth(), log, election, false);
  }

  private void fillNode() throws InterruptedException {
    for (int i = 0; i < WRITES_AFTER_BACKUP; i++) {
      world.client().resource(emptyConfigMap("default", "filler-" + i)).create();
    }
    create("lost", "3");
    Checks.await(SOON, "both bindings", () -> isBound("older") && isBound("lost"));
  }

  private void loseState(BerthProcess leader) throws IOException, InterruptedException {
    Resource<ConfigMap> state = world.client().resource(emptyConfigMap("kube-system", SharedCluster.SCHEDULER + "-state"));
    Checks.await(SOON, "the first write", () -> !state.get().getBinaryData().isEmpty());
    state.delete();
    leader.awaitLine("cannot be written");
    Checks.expectEquals(0.0, leader.metric("berth_stored_state_up"), "the gauge");
    state.create();
    leader.awaitLine("the state is stored in");
    Checks.expect(!state.get().getBinaryData().isEmpty(), "the ConfigMap is still empty");
    Checks.expectEquals(1.0, leader.metric("berth_stored_state_up"), "the gauge");
  }

  private void resume(BerthProcess leader) throws IOException, InterruptedException {
    int logged = leader.said().length();
    world.restartApiServer();
    create("latest", "0");
    Checks.await(SOON, "a binding", () -> isBound("latest"));
    Checks.expect(!leader.said().substring(logged).contains(WARNING), "it took the outage for a restore");
  }

  private static ConfigMap emptyConfigMap(String namespace, String name) {
    return new ConfigMapBuilder().withNewMetadata().withNamespace(namespace).withName(name).endMetadata().build();
  }

  private void create(String name, String cpu) throws InterruptedException {
    world.create(World.pod("default", name, SharedCluster.SCHEDULER, cpu));
  }

  private boolean isBound(String name) {
    Pod pod = world.client().pods().inNamespace("default").withName(name).get();
    return pod != null && pod.getSpec().getNodeName() != null;
  }
}
