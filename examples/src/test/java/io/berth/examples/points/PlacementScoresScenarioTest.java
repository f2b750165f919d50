package io.berth.examples.points;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.app.config.GpuCluster;
import io.berth.examples.custom.TrainingRuns;
import io.berth.framework.Snapshot;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.Placement;
import io.berth.framework.podgroup.PlacementScorePlugin;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.profile.DefaultProfile;
import io.berth.resize.kai.KaiQueue;
import io.berth.scenario.Scenario;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A gang of two members chooses between the racks {@code a} and {@code b}, and a custom plugin prefers one of them. */
@Tag("gangs")
final class PlacementScoresScenarioTest {
  private static final String GPU = "nvidia.com/gpu";
  private static final List<String> NODES = List.of("a1", "a2", "b1", "b2");
  private static final Duration SETTLE = Duration.ofMinutes(5);
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  /** Gives points only if the snapshot has the members in place of their victims. */
  private record CachedIn(String rack) implements PlacementScorePlugin {
    @Override
    public String name() {
      return "CachedIn";
    }

    @Override
    public long scorePlacement(PodGroupInfo group, Placement placement, List<PodInfo> placed, Snapshot snapshot) {
      boolean hasOnlyMembers = placed.stream()
          .allMatch(member -> snapshot.node(member.nodeName()).pods().stream().map(PodInfo::uid).toList().equals(List.of(member.uid())));
      return hasOnlyMembers && placement.name().endsWith("=" + rack) ? 100 : 0;
    }
  }

  private static NodeFixture[] nodes(String label) {
    return NODES.stream().map(name -> node(name).cpu("64").resource(GPU, "8").label(label, name.substring(0, 1)))
        .toArray(NodeFixture[]::new);
  }

  private static Scenario racks(String cached) {
    DefaultProfile.Builder profile = DefaultProfile.builder("berth").enable(GpuCluster.NAME, GpuCluster.factory());
    return Scenario.withNodes(nodes("rack")).inThisOrderOnly()
        .withProfile(profile.enable("CachedIn", _ -> new CachedIn(cached), 100).build())
        .with(KaiQueue.of("guests", "").withQuota("gpu", 0), KaiQueue.of("research", "").withQuota("gpu", 16))
        .with(object("kai.scheduler/v1alpha1", "Topology", null, "racks", Map.of("levels", List.of(Map.of("nodeLabel", "rack")))),
            object("scheduling.run.ai/v2alpha2", "PodGroup", "default", "train", Map.of("queue", "research", "minMember", 2,
                "topologyConstraint", Map.of("topology", "racks", "requiredTopologyLevel", "rack"))));
  }

  private static GenericKubernetesResource object(String apiVersion, String kind, String namespace, String name, Map<String, ?> spec) {
    return new GenericKubernetesResourceBuilder().withApiVersion(apiVersion).withKind(kind)
        .withNewMetadata().withNamespace(namespace).withName(name).endMetadata().addToAdditionalProperties("spec", spec).build();
  }

  private static PodFixture job(String name, String queue) {
    return pod(name).schedulerName("berth").label("kai.scheduler/queue", queue).res("cpu", "1", GPU, "8");
  }

  private static void expectTheGangIn(String rack, Scenario scenario) {
    scenario.after(SETTLE)
        .arrives(job("train-0", "research").annotation("pod-group-name", "train").priority(50),
            job("train-1", "research").annotation("pod-group-name", "train").priority(50))
        .after(SETTLE).then(stage -> assertThat(stage.pod("train-0")).isOnOneOf(rack + "1", rack + "2")).run();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"guests, a", "guests, b", "research, a", "research, b"})
  void aGangReclaimsOrPreemptsInTheRackWithTheBestScore(String queueOfVictims, String rack) {
    Scenario scenario = racks(rack);
    NODES.forEach(node -> scenario.running(job("old-" + node, queueOfVictims).priority(10).on(node)));

    expectTheGangIn(rack, scenario);
  }

  /** At the gang's arrival, the victims in rack {@code a} lose 100.5 minutes with their grace period, so the limit is 115.55 minutes. */
  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"guests, PT7S, b", "guests, PT14M, b", "guests, PT16M, a", "research, PT7S, b", "research, PT16M, a"})
  void aScoreIsWorthOnlyALittleMoreLostWork(String queueOfVictims, Duration olderInB, String rack) {
    Scenario scenario = racks("b");
    Instant inA = START.minus(Duration.ofMinutes(95));
    NODES.forEach(node -> scenario
        .running(job("old-" + node, queueOfVictims).priority(10).startTime(node.startsWith("a") ? inA : inA.minus(olderInB)).on(node)));

    expectTheGangIn(rack, scenario);
  }

  @Test
  void withEqualScoresTheCheapestVictimsGo() {
    Scenario scenario = racks("neither");
    NODES.forEach(
        node -> scenario.running(job("old-" + node, "guests").startTime(START.minusSeconds(node.startsWith("a") ? 7 : 0)).on(node)));

    expectTheGangIn("b", scenario);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void aGangWithoutAQueuePreemptsInTheRackWithTheBestScore(String rack) {
    Scenario scenario =
        Scenario.withNodes(nodes("switch")).inThisOrderOnly().using("TrainingRuns", TrainingRuns::new).using(new CachedIn(rack))
            .with(new ConfigMapBuilder().withNewMetadata().withNamespace("default").withName("train").endMetadata()
                .addToData("workers", "2").build());
    NODES.forEach(node -> scenario.running(pod("old-" + node).res(GPU, "8").startTime(START.minusSeconds(NODES.indexOf(node))).on(node)));

    scenario.arrives(pod("w0").label("run", "train").res(GPU, "8").priority(50), pod("w1").label("run", "train").res(GPU, "8").priority(50))
        .after(SETTLE).then(stage -> assertThat(stage.pod("w0")).isOnOneOf(rack + "1", rack + "2")).run();
  }

  @Test
  void aScoreDoesNotCostAFurtherVictim() {
    Scenario scenario = racks("a");
    List.of("a1", "a2", "b1").forEach(node -> scenario.running(job("old-" + node, "guests").on(node)));

    expectTheGangIn("b", scenario);
  }

  @Test
  void aFailureShowsTheScoresOfThePlacements() {
    assertThatThrownBy(() -> expectTheGangIn("a", racks("b"))).message().containsSubsequence(
        "placement rack=b: fits 2, score 10", "Fullness 100", "CachedIn 100 x 100 = 10000", "placement rack=a: fits 2", "CachedIn 0 x 100");
  }
}
