package io.berth.conformance.harm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Passing states of a cluster that must cost no pod. */
final class NeedlessEvictionsTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 3, 200})
  void aPodWaitsForTheClaimOfAnEndedPod(int seconds) {
    Story story = Story.play("ended-pod-costs-a-bystander", "--until=20m", "--claim-release-delay=" + seconds + "s");

    assertThat(story.victims()).isEmpty();
    assertThat(story.starts()).containsEntry("next", 100 + seconds);
  }

  @Test
  void theClaimOfAnEndedPodIsNoLongerAwaitedAfterFourMinutes() {
    assertThat(Story.play("ended-pod-costs-a-bystander", "--until=345s", "--claim-release-delay=1h").victims())
        .containsExactly("bystander");
  }

  @Test
  void theReleaseWakesAPodThatAlsoNeedsAVictim() {
    assertThat(Story.play("released-claim-wakes-no-preemptor", "--until=20m").starts()).containsEntry("urgent", 130);
  }

  @Tag("slow")
  @Test
  void aHeldNodeThatReturnsGoesToTheJobWhoseTurnItIs() {
    Story story = Story.play("held-node-returns", Story.QUEUES, "--until=190m");
    assertThat(story.victims()).isEmpty();
    assertThat(story.starts().get("me")).isBetween(3 * 3600, 3 * 3600 + 300);
  }

  @Test
  void aPreemptorKeepsTheReplacementOfItsVictimOutOfItsZone() {
    Story story = Story.play("shunned-replica", Story.QUEUES, "--until=20m");
    assertThat(story.victims()).containsExactly("noisy");
    assertThat(story.starts()).containsKey("quiet");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void releasedDevicesGoToTheHigherPriority(int seconds) {
    Story story =
        Story.play("released-device-goes-to-lower-priority", Story.VOLCANO, "--until=20m", "--claim-release-delay=" + seconds + "s");

    assertThat(story.victims()).isEmpty();
    assertThat(story.starts()).containsEntry("urgent", 100 + seconds);
  }

  @Tag("slow")
  @Test
  void aNewSchedulerFindsTheClaimsOfEndedPods() {
    Story story = Story.play("restart-forgets-ended-pod", Story.DEFAULT_WITH_QUEUES, "--claim-release-delay=90s");

    assertThat(story.victims()).isEmpty();
    assertThat(story.starts()).containsEntry("urgent", 90);
  }

  @Test
  void aHangingPodIsNoVictim() {
    Story story = Story.play("preemptor-waits-for-hung-pod", Story.QUEUES, "--until=1h");

    assertThat(story.victims()).containsExactly("x");
    assertThat(story.starts()).containsKey("me");
  }

  @Test
  void renamingADepartmentEvictsNoJob() {
    Story story = Story.play("renamed-department-loses-its-jobs", Story.QUEUES, "--until=20h10m");

    assertThat(story.starts()).containsKey("training");
    assertThat(story.victims()).isEmpty();
  }

  @Test
  void plansLeaveAWorkloadAloneThatLacksAReplacement() {
    assertThat(Story.play("plans-drain-a-workload", Story.PLANS, "--until=2h").victims()).containsExactly("web");
  }

  @Test
  void aPlanByHandOpensWithTheRefusalOfAdmission() {
    assertThat(
        Story.berth("plan", Story.FOLDER + "plans-drain-a-workload/cluster.yaml", "--fewest-nodes").lines().findFirst().orElseThrow())
        .startsWith("The plan would lose a pod: admission refuses").contains("minimum memory");
  }

  @Test
  void aPlanLeavesPodsThatAResourceQuotaWouldRefuse(@TempDir Path folder) throws IOException {
    String cluster = Files.readString(Path.of(Story.FOLDER, "plans-drain-a-workload/cluster.yaml"))
        .replaceFirst("kind: LimitRange.*", "kind: ResourceQuota, metadata: {name: rq, namespace: shop}, spec: {hard: {memory: 100Gi}}}");

    assertThat(Story.berth("plan", Files.writeString(folder.resolve("cluster.yaml"), cluster).toString(), "--fewest-nodes"))
        .startsWith("0 of ").contains("a ResourceQuota refuses");
  }

  @Test
  void aWorkloadWithReplicaFailureIsNotMoved(@TempDir Path folder) throws IOException {
    String cluster = Files.readString(Path.of(Story.FOLDER, "plans-drain-a-workload/cluster.yaml")).replace(
        "\n{apiVersion: apps/v1,", "\n{status: {replicas: 5, conditions: [{type: ReplicaFailure, status: 'True'}]}, apiVersion: apps/v1,");

    assertThat(Story.berth("plan", Files.writeString(folder.resolve("cluster.yaml"), cluster).toString(), "--fewest-nodes"))
        .startsWith("0 of ").contains("ReplicaFailure");
  }
}
