package io.berth.app.internal.simulate.devices;

import static io.berth.app.internal.simulate.GpuInput.DRIVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A search for devices that times out, beside each way to evict. The pod {@code a-me} needs 28 devices, and its claim cannot be pruned,
 * because the selector of its last alternative would fail. So a node with 27 free devices times out, and one with 5 is ruled out.
 */
@Tag("queues")
final class DeviceTimeoutScenarioTest {
  private static final int HARD = 27;
  private static final int EASY = 5;

  @TempDir private Path folder;

  enum Remedy {
    PREEMPTION, GANG_PREEMPTION, QUEUE_PREEMPTION, QUEUE_GANG_PREEMPTION, RECLAIM, GANG_RECLAIM;

    boolean isGang() {
      return name().contains("GANG");
    }

    boolean isReclaim() {
      return name().contains("RECLAIM");
    }

    boolean hasQueues() {
      return isReclaim() || name().contains("QUEUE");
    }
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aPodGoesToTheNodeThatFitsBehindManyThatTimeOut(Remedy remedy) throws IOException {
    GpuInput input = cluster(remedy);
    for (int i = 0; i < 12; i++) {
      input.deviceNode("hard" + i, DRIVER, HARD, "");
    }

    assertThat(play(input.deviceNode("idle", DRIVER, 28, ""), remedy).nodesOf("a-me")).containsExactly("idle");
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void noPodIsEvictedWhileANodeMayFitAsItIs(Remedy remedy) throws IOException {
    GpuInput.Outcome undecided = play(besideAFullNode(remedy, HARD), remedy);

    assertThat(evicted(undecided)).isEmpty();
    assertThat(undecided.report().toString()).contains("node n0: timed out trying to allocate devices");
    assertThat(evicted(play(besideAFullNode(remedy, EASY), remedy))).containsExactly("all");
  }

  /** Without the large pod, 27 devices are free, so it is undecided whether the small one has to go too. */
  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aTimeOutInATrialCostsNoVictimAndLeavesOtherNodesOpen(Remedy remedy) throws IOException {
    assertThat(evicted(play(withLargeAndSmallPod(remedy), remedy))).isEmpty();

    GpuInput withAnother = withLargeAndSmallPod(remedy).deviceNode("n1", DRIVER, 32, "");
    GpuInput.Outcome outcome = play(hold(withAnother, remedy, "all", "n1", 0, 32), remedy);
    assertThat(evicted(outcome)).containsExactly("all");
    assertThat(outcome.nodesOf("a-me")).containsExactly("n1");
  }

  @Test
  void noPlanMovesAPodWhileANodeMayFitAsItIs() {
    assertThat(planBeside(EASY)).contains("busy");
    assertThat(planBeside(HARD)).doesNotContain("busy");
  }

  /** Returns the moves of a plan for a pod whose only other node has the devices, but lacks the CPUs. */
  private static String planBeside(int devices) {
    GpuInput input = cluster(Remedy.PREEMPTION).deviceNode("n0", DRIVER, devices, "").deviceNode("n1", DRIVER, 28, "")
        .add("{apiVersion: v1, kind: Pod, metadata: {name: busy, ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: busy,"
            + " uid: rs, controller: true}]}, spec: {nodeName: n1, containers: [{name: c, image: i, resources: {requests: {cpu: 64}}}]}}");
    return claim(input).pod("a-me", "cpu: 1", "resourceClaims: [{name: r, resourceClaimName: me}]").plan().at("/moves").toString();
  }

  private static GpuInput cluster(Remedy remedy) {
    GpuInput input = new GpuInput().deviceClass(DRIVER, "")
        .add("{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 90}");
    return remedy.hasQueues() ? input.queue("a", "limit: -1, quota: 100").queue("b", "limit: -1, quota: 0, overQuotaWeight: 0") : input;
  }

  private static GpuInput besideAFullNode(Remedy remedy, int devices) {
    return hold(cluster(remedy).deviceNode("n0", DRIVER, devices, "").deviceNode("n1", DRIVER, 28, ""), remedy, "all", "n1", 0, 28);
  }

  private static GpuInput withLargeAndSmallPod(Remedy remedy) {
    return hold(hold(cluster(remedy).deviceNode("n0", DRIVER, 30, ""), remedy, "large", "n0", 0, 26), remedy, "small", "n0", 26, 3);
  }

  private static GpuInput hold(GpuInput input, Remedy remedy, String name, String node, int first, int count) {
    return input.holdingMany((remedy.isReclaim() ? "b-" : "a-") + name, node, first, count);
  }

  private static GpuInput claim(GpuInput input) {
    return input.add("{apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: me}, spec: {devices: {requests: ["
        + "{name: r, exactly: {deviceClassName: devices, count: 27}}, {name: last, firstAvailable: [{name: any, deviceClassName: devices},"
        + " {name: unreached, deviceClassName: devices, selectors: [{cel: {expression: \"device.attributes['x'].y == 1\"}}]}]}]}}}");
  }

  private GpuInput.Outcome play(GpuInput input, Remedy remedy) throws IOException {
    String spec = (remedy.isReclaim() ? "" : "priorityClassName: high, ") + (remedy.isGang() ? "schedulingGroup: {podGroupName: g}, " : "");
    claim(input).pod("a-me", "cpu: 1", spec + "resourceClaims: [{name: r, resourceClaimName: me}]");
    if (remedy.isGang()) {
      input.pod("a-mate", "cpu: 1", spec).add("{apiVersion: scheduling.k8s.io/v1beta1, kind: PodGroup, metadata: {name: g},"
          + " spec: {schedulingPolicy: {gang: {minCount: 2}}, %s}}", remedy.isReclaim() ? "" : "priorityClassName: high");
    }
    String profile = remedy.hasQueues() ? Files.readString(GpuInput.GPU_CLUSTER) + "    pluginConfig:\n"
        : "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\nprofiles:\n  - pluginConfig:\n";
    Path config = Files.writeString(folder.resolve(remedy.name().toLowerCase(Locale.ROOT) + ".yaml"),
        profile + "      - {name: DynamicResources, args: {filterTimeout: 200ms}}\n");
    return input.simulate("--config=" + config, "--feature-gates=DRAPreemption=true,GenericWorkload=true", "--until=7m", "--timeline");
  }

  /** Returns the names of the evicted pods, without their queues. */
  private static List<String> evicted(GpuInput.Outcome outcome) {
    return outcome.report().get("timeline").valueStream().filter(event -> event.get("what").asString().equals("preempted"))
        .map(event -> event.get("pod").asString().substring(2)).toList();
  }
}
