package io.berth.examples.points;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static io.berth.testkit.Fixtures.replicaSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.app.config.GpuCluster;
import io.berth.framework.CycleState;
import io.berth.framework.ScorePlugin;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.scenario.Outcome;
import io.berth.scenario.Scenario;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Custom Score plugins beside the packing and the spreading of {@code GpuCluster}. */
final class OwnScoresScenarioTest {
  private static final String GPU = "nvidia.com/gpu";

  /** Gives the node {@code b} some points more than the others. */
  private record Lead(String name, long points) implements ScorePlugin {
    @Override
    public long score(CycleState state, PodInfo pod, NodeInfo node) {
      return node.name().equals("b") ? points : 0;
    }
  }

  private static NodeFixture server(String name, int gpus) {
    return node(name).cpu("16").memory("64Gi").resource(GPU, Integer.toString(gpus)).zone(name).label("rack", name).hostname();
  }

  private static PodFixture job(String name) {
    return pod(name).res("cpu", "1", GPU, "1");
  }

  private static Scenario gpuCluster(NodeFixture... nodes) {
    return Scenario.withNodes(nodes).inThisOrderOnly().using(GpuCluster.NAME, GpuCluster.factory());
  }

  @Test
  void onePointDoesNotEndTheSpreadingOfReplicas() {
    PodFixture[] replicas = IntStream.range(0, 4)
        .mapToObj(i -> pod("web-" + i).label("app", "web").cpu("1").ownerReference("apps/v1", "ReplicaSet", "web"))
        .toArray(PodFixture[]::new);

    gpuCluster(server("a", 0), server("b", 0)).using(new Lead("Lead", 1)).with(replicaSet("web", 4, "app", "web")).arrives(replicas)
        .then(stage -> assertThat(IntStream.range(0, 4).mapToObj(i -> stage.pod("web-" + i).first().node()))
            .containsExactly("b", "a", "b", "a"))
        .run();
  }

  @Test
  void tenPointsDoNotEndPacking() {
    assertThat(gpuCluster(server("a", 8), server("b", 8)).using(new Lead("Lead", 10)).running(job("old").on("a")).schedule(job("new")))
        .isOn("a");
  }

  @Test
  void aClearPreferenceBeatsPackingAndTheDefaultScoresTogether() {
    Outcome outcome = gpuCluster(server("a", 8), server("b", 8)).using(new PreferredRack())
        .running(job("old").on("a"), pod("busy").cpu("8").on("b")).schedule(job("new").label("preferred-rack", "b"));

    assertThat(outcome).isOn("b");
  }

  @Test
  void aPodWithoutGpusStaysOffTheNodesWithGpus() {
    assertThat(gpuCluster(server("a", 0), server("b", 8)).using(new Lead("Lead", 100)).schedule(pod("web").cpu("1"))).isOn("a");
  }

  @Test
  void aSmallWeightMovesAPodWithoutGpusAmongNodesThatAreUnequallyFull() {
    assertThat(gpuCluster(server("a", 8), server("b", 8)).using(new Lead("Lead", 30))
        .running(job("a1").on("a"), job("a2").on("a"), job("b1").on("b")).schedule(pod("web").cpu("1"))).isOn("b");
  }

  @Test
  void aPodWithoutGpusDoesNotTakeTheCpusThatFreeGpusNeed() {
    assertThat(gpuCluster(server("a", 2), server("b", 8)).using(new Lead("Lead", 100)).running(job("a1").on("a"), job("b1").on("b"))
        .schedule(pod("web").cpu("14"))).isOn("a");
  }

  @Test
  void aPassingAssertionDoesNotCallThePluginsAgain() {
    AtomicInteger calls = new AtomicInteger();
    ScorePlugin counting = new ScorePlugin() {
      @Override
      public String name() {
        return "Counting";
      }

      @Override
      public long score(CycleState state, PodInfo pod, NodeInfo node) {
        return calls.incrementAndGet();
      }
    };
    Outcome outcome = Scenario.withNodes(server("a", 0), server("b", 0)).inThisOrderOnly().using(counting).schedule(pod("web"));

    assertThat(outcome).isOnOneOf("a", "b");
    assertThat(calls).hasValue(2);
  }

  @Test
  void aFailureForAPodOnAnotherNodeShowsVerdictsAndScores() {
    Scenario scenario = gpuCluster(server("a", 8), server("b", 8), server("c", 0)).using(new Lead("Lead", 10)).running(job("old").on("a"));
    String[] lines = {"score of a: ", "GpuPacking 100 x 1000 = 100000", "Lead 10 x 1010 = 10100", "c: NodeResourcesFit: Insufficient"};

    assertThatThrownBy(() -> assertThat(scenario.schedule(job("new"))).isOn("b")).hasMessageContainingAll(lines);
    assertThatThrownBy(scenario.arrives(job("new")).then(stage -> assertThat(stage.pod("new")).isOn("b"))::run)
        .hasMessageContainingAll(lines);
  }
}
