package io.berth.app.internal.simulate.preemption;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuInput;
import io.berth.app.internal.simulate.GpuInput.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pods that share a volume or a ResourceClaim with a victim, or with a pod on a lost node. */
@Tag("queues")
@Tag("devices")
final class SharedClaimsScenarioTest {
  private static final String VOLUME = "volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]";
  private static final String CLAIM = "resourceClaims: [{name: r, resourceClaimName: shared}]";
  private static final String ON_N0 = "nodeSelector: {kubernetes.io/hostname: n0}";
  private static final String HIGH = "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 90}";

  @TempDir
  Path folder;

  private static GpuInput withVolume(GpuInput input, String mode) {
    return input.add(HIGH)
        .add("{apiVersion: v1, kind: PersistentVolume, metadata: {name: disk}, spec: {accessModes: [%s], capacity: {storage: 1Gi},"
            + " claimRef: {namespace: default, name: data}, csi: {driver: csi.example.com, volumeHandle: disk}}}", mode)
        .add("{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, annotations: {pv.kubernetes.io/bind-completed: 'yes'}},"
            + " spec: {accessModes: [%s], volumeName: disk, resources: {requests: {storage: 1Gi}}}}", mode);
  }

  private static String replicaSet(String name, String queue, String limits, String spec) {
    return ("{apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: %s}, spec: {replicas: 1, selector: {matchLabels: {app: %1$s}},"
        + " template: {metadata: {labels: {app: %1$s, kai.scheduler/queue: %s}}, spec: {schedulerName: berth,"
        + " containers: [{name: c, image: i, resources: {limits: {%s}}}], %s}}}}").formatted(name, queue, limits, spec);
  }

  private static String pod(String name, String queue, String limits, String spec) {
    return ("{apiVersion: v1, kind: Pod, metadata: {name: %s, labels: {kai.scheduler/queue: %s}}, spec: {schedulerName: berth,"
        + " containers: [{name: c, image: i, resources: {limits: {%s}}}], %s}}").formatted(name, queue, limits, spec);
  }

  private Outcome play(GpuInput input, String steps) throws IOException {
    Path script = Files.writeString(folder.resolve("script.yaml"), "[" + steps + "]");
    return input.simulate("--config=" + GpuInput.GPU_CLUSTER, "--script=" + script, "--until=20m", "--timeline");
  }

  private static List<String> evicted(Outcome outcome) {
    return outcome.report().get("timeline").valueStream().filter(event -> event.get("what").asString().equals("preempted"))
        .map(event -> event.get("pod").asString().split("-", -1)[0]).toList();
  }

  /** The volume's user is gone long before the second victim, and n1 has room for its replacement. */
  @ParameterizedTest
  @CsvSource({"ReadWriteOncePod, 0", "ReadWriteMany, 1"})
  void aVictimsReplacementLeavesAnExclusiveVolumeToThePreemptor(String mode, int replacements) throws IOException {
    GpuInput input = withVolume(new GpuInput().node("n0", "example.com/gpu: 2").queue("q", "quota: -1, limit: -1"), mode)
        .add(replicaSet("user", "q", "example.com/gpu: 1", VOLUME + ", terminationGracePeriodSeconds: 1"))
        .add(pod("slow", "q", "example.com/gpu: 1", "terminationGracePeriodSeconds: 60"));

    Outcome outcome = play(input,
        "{at: 4m, create: {apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: 8, pods: 9, example.com/gpu: 1}}}},"
            + "{at: 5m, create: " + pod("urgent", "q", "example.com/gpu: 2", VOLUME + ", priorityClassName: high") + "}");

    assertThat(evicted(outcome)).containsExactlyInAnyOrder("user", "slow");
    assertThat(outcome.nodesOf("urgent")).containsExactly("n0");
    assertThat(outcome.nodesOf("user")).hasSize(replacements);
  }

  @ParameterizedTest
  @CsvSource({"0, true", "1, false"})
  void aPodReclaimsAnExclusiveVolumeOnAnotherNodeOnlyFromABorrower(int quotaOfUser, boolean starts) throws IOException {
    GpuInput input = withVolume(new GpuInput().nodes(2, "example.com/gpu: 1"), "ReadWriteOncePod").queue("owner", "quota: 1, limit: -1")
        .queue("other", "quota: " + quotaOfUser + ", limit: -1")
        .add(replicaSet("user", "other", "example.com/gpu: 1", VOLUME + ", nodeSelector: {kubernetes.io/hostname: n1}"));

    Outcome outcome = play(input, "{at: 5m, create: " + pod("job", "owner", "example.com/gpu: 1", VOLUME + ", " + ON_N0) + "}");

    assertThat(evicted(outcome)).hasSize(starts ? 1 : 0);
    assertThat(outcome.nodesOf("job")).hasSize(starts ? 1 : 0);
  }

  private static GpuInput withClaim(GpuInput input) {
    return input.add(HIGH).deviceClass(GpuInput.DRIVER, "").add("{apiVersion: resource.k8s.io/v1, kind: ResourceClaim,"
        + " metadata: {name: shared}, spec: {devices: {requests: [{name: r, exactly: {deviceClassName: devices}}]}}}");
  }

  @ParameterizedTest
  @CsvSource({"0, false", "1, true"})
  void aPodPreemptsTheLastUserOfItsClaimOnlyIfTheLimitCoversTheClaim(int limit, boolean starts) throws IOException {
    GpuInput input = withClaim(new GpuInput().deviceNode("n0", GpuInput.DRIVER, 1, "")).queue("q", "quota: 0, limit: 1")
        .add(pod("user", "q", "cpu: 40", CLAIM));

    Outcome outcome = play(input, "{at: 4m, patch: queue/q, with: {spec: {resources: {gpu: {limit: " + limit + "}}}}},"
        + "{at: 5m, create: " + pod("urgent", "q", "cpu: 40", CLAIM + ", priorityClassName: high") + "}");

    assertThat(evicted(outcome)).hasSize(starts ? 1 : 0);
    assertThat(outcome.nodesOf("urgent")).hasSize(starts ? 1 : 0);
  }

  @ParameterizedTest
  @CsvSource({"a, b, ', priorityClassName: high'", "b, a, ', priorityClassName: high'", "a, b, ''", "b, a, ''"})
  void aPodAboveItsLimitPreemptsAUserOfItsClaimIfAnotherStays(String large, String small, String classOfSmall) throws IOException {
    GpuInput input = withClaim(new GpuInput().deviceNode("n0", GpuInput.DRIVER, 1, "")).queue("q", "quota: 0, limit: 1")
        .add(pod(large, "q", "cpu: 40", CLAIM)).add(pod(small, "q", "cpu: 1", CLAIM + classOfSmall));

    Outcome outcome = play(input, "{at: 4m, patch: queue/q, with: {spec: {resources: {gpu: {limit: 0}}}}},"
        + "{at: 5m, create: " + pod("urgent", "q", "cpu: 40", CLAIM + ", priorityClassName: high") + "}");

    assertThat(evicted(outcome)).containsExactly(large);
    assertThat(outcome.nodesOf("urgent")).containsExactly("n0");
  }

  /** The other node is full, so that the replacement seems to lack only room. */
  @ParameterizedTest
  @CsvSource({"true, ResourceClaim stays with pod default/user-", "false, ReadWriteOncePod volume stays with pod default/user-"})
  void aReplacementIsToldThatALostPodKeepsItsClaim(boolean isDevice, String cause) throws IOException {
    GpuInput input = new GpuInput().deviceNode("n0", GpuInput.DRIVER, 1, "").deviceNode("n1", GpuInput.DRIVER, 1, "")
        .queue("q", "quota: -1, limit: -1").holdingMany("q-job", "n1", 0, 1).pod("q-cpus", "cpu: 60", "nodeName: n1");
    input = isDevice ? withClaim(input) : withVolume(input, "ReadWriteOncePod");
    input.add(replicaSet("user", "q", "cpu: 8", isDevice ? CLAIM : VOLUME));

    assertThat(play(input, "{at: 1m, lose: n0}").report().at("/pending/0/message").asString())
        .contains(cause, "node n0 is unreachable").doesNotContain("wait for pods to end");
    assertThat(play(input, "{at: 1m, lose: n0}, {at: 10m, recover: n0}").nodesOf("user")).hasSize(1);
  }

  @Test
  void aLostPodWithAnotherClaimIsNoCauseOfAWait() throws IOException {
    GpuInput input = withClaim(new GpuInput().deviceNode("n0", GpuInput.DRIVER, 1, "").deviceNode("n1", GpuInput.DRIVER, 1, ""))
        .queue("q", "quota: -1, limit: -1").holdingMany("q-lost", "n0", 0, 1).holdingMany("q-job", "n1", 0, 1);

    Outcome outcome = play(input, "{at: 1m, lose: n0}, {at: 3m, create: " + pod("new", "q", "cpu: 1", CLAIM) + "}");

    assertThat(outcome.report().at("/pending/0/message").asString()).contains("The job needs").doesNotContain("stays with pod");
  }

  private Outcome gangBesideTwoUsers(int cpuOfMember) throws IOException {
    String user =
        "{apiVersion: v1, kind: Pod, metadata: {name: %s}, spec: {containers: [{name: c, image: i, resources: {limits: {cpu: %d}}}],"
            + CLAIM + ", %s}}";
    String member = "{at: 1m, create: " + user + "}";
    String ofMember = "priorityClassName: high, schedulingGroup: {podGroupName: g}";
    GpuInput input = withClaim(new GpuInput().deviceNode("n0", GpuInput.DRIVER, 1, "").deviceNode("n1", GpuInput.DRIVER, 1, ""))
        .add(user, "large", 50, ON_N0).add(user, "small", 4, ON_N0)
        .add("{apiVersion: v1, kind: Pod, metadata: {name: fixed}, spec: {priorityClassName: high, %s,"
            + " containers: [{name: c, image: i, resources: {limits: {cpu: 4}}}]}}", ON_N0)
        .add("{apiVersion: scheduling.k8s.io/v1beta1, kind: PodGroup, metadata: {name: g},"
            + " spec: {priorityClassName: high, schedulingPolicy: {gang: {minCount: 2}}}}");
    Path script = Files.writeString(folder.resolve("script.yaml"),
        List.of(member.formatted("m0", cpuOfMember, ofMember), member.formatted("m1", cpuOfMember, ofMember)).toString());
    return input.simulate("--feature-gates=DRAPreemption=true,GenericWorkload=true", "--script=" + script, "--until=5m", "--timeline");
  }

  @Test
  void aGangLeavesItsClaimInPlaceIfThatSparesAUser() throws IOException {
    Outcome outcome = gangBesideTwoUsers(10);

    assertThat(evicted(outcome)).containsExactly("large");
    assertThat(outcome.nodesOf("m")).containsExactly("n0", "n0");
  }

  @Test
  void aGangThatDoesNotFitTheNodeOfItsClaimEvictsAllUsers() throws IOException {
    Outcome outcome = gangBesideTwoUsers(32);

    assertThat(evicted(outcome)).containsExactlyInAnyOrder("large", "small");
    assertThat(outcome.nodesOf("m")).containsExactly("n1", "n1");
  }
}
