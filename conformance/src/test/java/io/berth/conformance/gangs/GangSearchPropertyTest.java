package io.berth.conformance.gangs;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.FeatureGates;
import io.berth.framework.cluster.ResourceKind;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scenario.Scenario;
import io.berth.testkit.internal.ListedSeeds;
import io.berth.testkit.internal.Sweep;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Seeded gangs with subgroups, topologies, affinity and volumes, judged against an exhaustive search. */
class GangSearchPropertyTest {
  private static final int FIRST = Integer.getInteger("gangs.first", 0);
  private static final int RUNS = Integer.getInteger("gangs.runs", Sweep.share(40));
  /** This gang reaches the limit of steps unless the search notices that a member has no match left. */
  private static final int WAITS_FOR_A_MATCH = 2284;

  @TempDir private Path folder;

  @TestFactory
  Stream<DynamicTest> aGangWaitsOnlyIfNoPlacementExists() {
    return ListedSeeds.askedOr(IntStream.concat(IntStream.range(FIRST, FIRST + RUNS), IntStream.of(WAITS_FOR_A_MATCH)))
        .mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed,
            () -> ListedSeeds.play(getClass(), seed, System.out, () -> run(SmallCluster.of(seed)))));
  }

  private void run(SmallCluster cluster) throws IOException {
    Scenario scenario = Scenario.fromManifests(Files.writeString(folder.resolve("cluster.yaml"), cluster.manifests()));
    if (cluster.kai()) {
      scenario.using(QueueCapacity.NAME, QueueCapacity.factory()).using(KaiPodGroups.NAME, KaiPodGroups.factory());
    } else {
      scenario.gate(FeatureGates.GENERIC_WORKLOAD, true).gate(FeatureGates.TOPOLOGY_AWARE_WORKLOAD_SCHEDULING, true)
          .gate(FeatureGates.COMPOSITE_POD_GROUP, true);
    }
    scenario.then(stage -> judge(cluster, stage.cluster().list(ResourceKind.PODS))).run();
  }

  private static void judge(SmallCluster cluster, List<Pod> pods) {
    int[] nodes =
        pods.stream().map(pod -> pod.getSpec().getNodeName()).mapToInt(node -> node == null ? -1 : node.charAt(1) - '0').toArray();
    assertThat(nodes).hasSameSizeAs(cluster.workers());
    if (Arrays.stream(nodes).allMatch(node -> node < 0)) {
      assertThat(cluster.searchExhaustively())
          .as("a placement for %s, which waits with %s", cluster, pods.get(0).getStatus().getConditions())
          .isEmpty();
      return;
    }
    assertThat(cluster.isComplete(nodes)).as("%s has its minimum on %s", cluster, Arrays.toString(nodes)).isTrue();
    assertThat(IntStream.range(0, nodes.length)).as("the members of %s on %s", cluster, Arrays.toString(nodes))
        .allMatch(
            member -> nodes[member] < 0 || cluster.fitsBeside(member, cluster.hosts().get(nodes[member]), nodes, SmallCluster.Level.ZONE));
  }
}
