package io.berth.scenario.internal;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.framework.cluster.ResourceKind;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.whatif.WhatIf;
import io.berth.whatif.result.SimulationResult;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ManifestScenarioTest {
  private static final String NODE = "{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: 2, pods: 9}}}\n---\n";
  private static final String WEB = """
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, selector: {matchLabels: {app: web}},
        template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: i, resources: {limits: {cpu: 1}}}]}}}}
      ---
      """;

  @TempDir Path folder;

  static List<Path> samples() throws IOException {
    try (Stream<Path> all = Files.list(Path.of("../../examples/manifests"))) {
      return all.sorted().toList();
    }
  }

  private Path file(String text) throws IOException {
    return Files.writeString(folder.resolve("in.yaml"), text);
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("samples")
  void eachSampleEndsAsInASimulation(Path sample) {
    SimulationResult expected = WhatIf.of(sample).run();

    Scenario.fromManifests(sample).then(stage -> assertSamePods(stage, expected)).run();
  }

  @Test
  void aPlanOfAnAddedPluginIsWaitedFor() {
    Path sample = Path.of("../../examples/manifests/fragmented");
    var configuration = SchedulerConfiguration.ofDefaults(List.of("default-scheduler"), PluginRegistry.builtIn().enabled("OPSche"));
    SimulationResult expected = WhatIf.of(sample).withConfiguration(configuration).run();
    assertThat(expected.pending().size()).isLessThan(WhatIf.of(sample).run().pending().size());

    Scenario.fromManifests(sample)
        .profile(_ -> configuration.profiles().get(0).toBuilder())
        .then(stage -> assertSamePods(stage, expected))
        .run();
  }

  private static void assertSamePods(Stage stage, SimulationResult expected) {
    expected.placements().forEach(pod -> assertThat(stage.pod(pod.namespace() + "/" + pod.pod())).isOn(pod.node()));
    assertThat(stage.cluster().list(ResourceKind.PODS))
        .filteredOn(pod -> pod.getSpec().getNodeName() == null)
        .extracting(KnownCluster::key)
        .containsExactlyInAnyOrderElementsOf(expected.pending().stream().map(pod -> pod.namespace() + "/" + pod.pod()).toList());
  }

  @Test
  void limitsBecomeRequestsAndAPriorityClassPreempts() throws IOException {
    Path input = file(NODE + WEB + "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 9}");
    Pod urgent = pod("urgent").cpu("1").obj();
    urgent.getMetadata().setUid(null);
    urgent.getSpec().setPriorityClassName("high");

    Scenario.fromManifests(input)
        .arrives(pod("late").cpu("1"))
        .then(stage -> assertThat(stage.pod("late").first().message()).contains("Insufficient cpu"))
        .when("an urgent pod arrives", stage -> stage.create(urgent))
        .after(Duration.ofMinutes(1))
        .then(stage -> assertThat(stage.pod("urgent")).isOn("n1"))
        .then(stage -> assertThat(stage.podsOf("deploy/web")).extracting(pod -> pod.first().node()).containsExactlyInAnyOrder("n1", ""))
        .run();
  }

  @Test
  void controllersReplacePodsForTheNextScheduler() throws IOException {
    Scenario.fromManifests(file(NODE + WEB))
        .when("a pod is deleted while no scheduler runs",
            stage -> stage.crashScheduler().cluster().delete(stage.cluster().list(ResourceKind.PODS).get(0)))
        .after(Duration.ofMinutes(1))
        .then(stage -> assertThat(stage.podsOf("web")).extracting(pod -> pod.first().node()).containsExactlyInAnyOrder("n1", ""))
        .when("a scheduler starts", Stage::startScheduler)
        .then(stage -> assertThat(stage.podsOf("web")).extracting(pod -> pod.first().node()).containsExactly("n1", "n1"))
        .then(stage -> stage.world().rest(Duration.ofMinutes(1), Duration.ofHours(1)))
        .run();
  }

  @Test
  void invalidManifestsAndUnknownWorkloadsFailTheScenario() throws IOException {
    assertThatIllegalArgumentException()
        .isThrownBy(Scenario.fromManifests(file(NODE + WEB.replace("cpu: 1", "cpu: lots")))::run)
        .withMessageContainingAll("in.yaml:", "lots");
    assertThatIllegalArgumentException()
        .isThrownBy(Scenario.fromManifests(file(NODE + WEB)).then(stage -> stage.podsOf("wbe"))::run)
        .withMessage("there is no workload wbe");
  }
}
