package io.berth.examples.custom;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.scenario.Scenario;
import io.berth.whatif.WhatIf;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class RackDrivesTest {
  /** The one replica has all drives of the rack. */
  private static final String STORE = """
      apiVersion: v1
      kind: Node
      metadata: {name: n1, labels: {rack: a, topology.kubernetes.io/zone: east}}
      status: {allocatable: {cpu: "4", memory: 16Gi, pods: "110"}}
      ---
      apiVersion: v1
      kind: Node
      metadata: {name: n2, labels: {rack: a, topology.kubernetes.io/zone: west}}
      status: {allocatable: {cpu: "CPUS", memory: 16Gi, pods: "110"}}
      ---
      apiVersion: apps/v1
      kind: ReplicaSet
      metadata: {name: store, namespace: default, uid: set-1}
      spec:
        replicas: 1
        selector: {matchLabels: {drives: "24"}}
        template:
          metadata: {labels: {drives: "24"}}
          spec: {containers: [{name: c, image: store, resources: {requests: {cpu: "2"}}}]}
      ---
      apiVersion: v1
      kind: Pod
      metadata:
        name: store-1
        namespace: default
        uid: pod-1
        labels: {drives: "24"}
        ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: store, uid: set-1, controller: true}]
      spec: {nodeName: n1, containers: [{name: c, image: store, resources: {requests: {cpu: "2"}}}]}
      status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
      ---
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: store-1, namespace: drives}
      data: {podUid: pod-1, node: n1, rack: a, drives: "24"}
      """;

  private static ConfigMap lease(String podUid, String node, int drives) {
    return new ConfigMapBuilder().withNewMetadata().withNamespace("drives").withName(podUid).endMetadata()
        .withData(Map.of("podUid", podUid, "node", node, "rack", "a", "drives", Integer.toString(drives))).build();
  }

  private static WhatIf store(int cpusOfOtherNode) {
    return WhatIf.ofText(STORE.replace("CPUS", Integer.toString(cpusOfOtherNode))).withPlugin("Drives", RackDrives::create);
  }

  @Test
  void aPreemptorStartsWhenItsVictimsDrivesAreWiped() {
    Scenario.withNodes(node("n1").label("rack", "a")).using("Drives", RackDrives::create)
        .releasing(RackDrives.LEASES, lease -> lease.getData().get("podUid"), Duration.ofSeconds(90))
        .running(pod("low").uid("low").label("drives", "24").on("n1")).with(lease("low", "n1", 24))
        .arrives(pod("urgent").label("drives", "8").priority(9)).after(Duration.ofSeconds(60))
        .then(stage -> assertThat(stage.pod("urgent")).isPendingBecause("Insufficient Drives")).after(Duration.ofSeconds(60))
        .then(stage -> assertThat(stage.pod("urgent")).isOn("n1").evictsExactly("low")).run();
  }

  @Test
  void theLeaseOfANodeThatIsGoneCountsInItsRack() {
    Scenario.withNodes(node("n1").label("rack", "a")).using("Drives", RackDrives::create).with(lease("old", "deleted", 24))
        .arrives(pod("p").label("drives", "1")).then(stage -> assertThat(stage.pod("p")).isPendingBecause("Insufficient Drives")).run();
  }

  @Tag("slow")
  @Test
  void anAnswerThatRestsOnALeaseHasAGuess() {
    assertThat(store(4).drain("n1").guesses()).anyMatch(guess -> guess.contains("Drives of ConfigMap drives/store-1"));
    assertThat(store(4).loseZone("east").guesses()).anyMatch(guess -> guess.contains("Drives of ConfigMap drives/store-1"));
    assertThat(store(1).drain("n1").guesses()).noneMatch(guess -> guess.contains("Drives"));
  }

  @Tag("slow")
  @Test
  void aSimulatedReleaseLetsTheReplicaMove() {
    WhatIf wiping = store(4).releasing(RackDrives.LEASES, lease -> lease.getData().get("podUid"), Duration.ofMinutes(10));

    assertThat(wiping.drain("n1")).satisfies(result -> assertThat(result.order()).containsExactly("n1"),
        result -> assertThat(result.guesses()).noneMatch(guess -> guess.contains("Drives")));
    assertThat(wiping.loseZone("east").pending()).isEmpty();
  }

  @Tag("slow")
  @Test
  void anAnswerHasAGuessIfAPodGetsTheDrivesOfOneThatTheSimulationHasPlaced() {
    String job = """
        apiVersion: v1
        kind: Node
        metadata: {name: n1, labels: {rack: a}}
        status: {allocatable: {cpu: "4", memory: 16Gi, pods: "110"}}
        ---
        apiVersion: batch/v1
        kind: Job
        metadata: {name: batch, namespace: default}
        spec:
          completions: COUNT
          template:
            metadata: {labels: {drives: "24"}, annotations: {berth.io/simulated-run-time: 10m}}
            spec: {restartPolicy: Never, containers: [{name: c, image: batch}]}
        """;

    assertThat(WhatIf.ofText(job.replace("COUNT", "2")).withPlugin("Drives", RackDrives::create).run().guesses())
        .anyMatch(guess -> guess.contains("the Drives of pod default/batch-"));
    assertThat(WhatIf.ofText(job.replace("COUNT", "1")).withPlugin("Drives", RackDrives::create).run().guesses())
        .noneMatch(guess -> guess.contains("Drives"));
  }
}
