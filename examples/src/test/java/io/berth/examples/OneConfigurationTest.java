package io.berth.examples;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.berth.app.config.GpuCluster;
import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.fit.FitCheck;
import io.berth.fit.FitQuestion;
import io.berth.framework.Profile;
import io.berth.opsche.Opsche;
import io.berth.opsche.config.Mode;
import io.berth.opsche.config.OpscheArgs;
import io.berth.profile.DefaultProfile;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.BackfillArgs;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.FairShareArgs;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.resize.plugins.QueueCapacityArgs;
import io.berth.scenario.Scenario;
import io.berth.scheduler.Scheduler;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.berth.whatif.WhatIf;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One profile or configuration serves a scheduler, a scenario, a fit check and a simulation. */
final class OneConfigurationTest {
  private final NodeFixture node = node("n1").cpu("8").pods(110);
  private final KaiQueue queue = KaiQueue.of("team", "").withLimit("cpu", 1000);
  private final PodFixture large = pod("large").schedulerName("berth").label("kai.scheduler/queue", "team").cpu("2");
  private final List<HasMetadata> objects = List.of(node.obj(), queue);

  private static Profile profile() {
    QueueCapacityArgs queues = QueueCapacityArgs.builder().requireQueue(true).build();
    FairShareArgs fairShare = FairShareArgs.builder().defaultReclaimMinRuntime(Duration.ofMinutes(10)).build();
    OpscheArgs plans = OpscheArgs.builder().mode(Mode.STABLE_QUEUE).maxMoves(4).build();
    return DefaultProfile.builder("berth")
        .enable(QueueCapacity.NAME, QueueCapacity.factory(queues))
        .enable(FairShare.NAME, FairShare.factory(fairShare))
        .enable(Opsche.NAME, Opsche.factory(plans))
        .build();
  }

  @Tag("slow")
  @Test
  void aProfileServesAllFourUses() throws InterruptedException {
    assertThatTheLimitApplies(SchedulerConfiguration.of(profile()));

    assertThat(WhatIf.of(objects).withProfile(profile()).apply(List.of(large.obj())).run().pending().get(0).message()).contains("limit");
  }

  @Tag("slow")
  @Test
  void aResourceAndItsTextServeAllFourUses() throws IOException, InterruptedException {
    assertThatTheLimitApplies(SchedulerConfiguration.loadResource("scheduler.yaml"));
    assertThatTheLimitApplies(SchedulerConfiguration.parse(Files.readString(Path.of("src/test/resources/scheduler.yaml"))));
  }

  private void assertThatTheLimitApplies(SchedulerConfiguration configuration) throws InterruptedException {
    VirtualTime time = VirtualTime.create();
    InMemoryCluster cluster = InMemoryCluster.on(time);
    cluster.createAll(List.of(node.obj(), queue, large.obj()));

    Scheduler scheduler = configuration.schedulerBuilder().cluster(cluster).singleThreaded(time, time.executor()).build();
    FitCheck check = configuration.fitCheckBuilder().load(objects);
    Scenario scenario = Scenario.withNodes(node).withConfiguration(configuration);
    WhatIf whatIf = WhatIf.of(objects).withConfiguration(configuration);

    try (scheduler; check) {
      scheduler.start();
      time.advance(Duration.ofSeconds(5));
      assertThat(cluster.pod("large").getStatus().getConditions().get(0).getMessage()).contains("limit");
      assertThat(check.ask(FitQuestion.ofPods(List.of(large.obj()))).reason().orElseThrow()).contains("limit");
    }
    scenario.with(queue).arrives(large).then(stage -> assertThat(stage.pod("large")).isHeldBecause("limit")).run();
    assertThat(whatIf.apply(List.of(large.obj())).run().pending().get(0).message()).contains("limit");
  }

  @Test
  void aScenarioRunsTheProfileOfTheApplication() {
    KaiQueue team = KaiQueue.of("team", "").withQuota("cpu", 2000).withLimit("cpu", 4000).withWeight("cpu", 2).withMinRuntimes("5m", "10m");
    Scenario.withNodes(node("n1").cpu("8")).withProfile(profile()).with(team)
        .arrives(pod("large").schedulerName("berth").label("kai.scheduler/queue", "team").cpu("5"))
        .then(stage -> assertThat(stage.pod("large")).isHeldBecause("limit"))
        .run();
  }

  @Test
  void aTypedArgumentReachesItsPlugin() {
    Scenario.withNodes(node).withProfile(profile()).arrives(pod("unlabelled").schedulerName("berth").cpu("1"))
        .then(stage -> assertThat(stage.pod("unlabelled")).isHeldBecause("queue")).run();
  }

  @Test
  void thePresetKeepsItsOwnDefaultsBesideTypedArguments() {
    QueueCapacityArgs queues = QueueCapacityArgs.builder().requireQueue(true).build();
    Profile profile = DefaultProfile.builder("berth")
        .enable(GpuCluster.NAME, GpuCluster.factory(queues, FairShareArgs.DEFAULT, BackfillArgs.DEFAULT))
        .build();

    Scenario.withNodes(node).withProfile(profile).with(queue).arrives(pod("unlabelled").schedulerName("berth").cpu("1"), large)
        .after(Duration.ofMinutes(1))
        .then(stage -> assertThat(stage.pod("unlabelled")).isHeldBecause("queue"))
        .then(stage -> assertThat(stage.cluster().get(queue).getStatus()).isNotNull()).run();
  }

  @Test
  void textMayNameThePluginsOfARegistry() {
    String text = "{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, "
        + "profiles: [{plugins: {filter: {enabled: [{name: Maintenance}]}}}]}";
    PluginRegistry plugins = PluginRegistry.builtIn().plugin("Maintenance", handle -> new MyScheduler());

    assertThat(SchedulerConfiguration.parse(text, plugins).profiles().get(0).toBuilder().isEnabled("Maintenance")).isTrue();
    assertThatIllegalArgumentException().isThrownBy(() -> SchedulerConfiguration.parse(text)).withMessageContainingAll("text",
        "Maintenance");
  }

  @Test
  void aMissingOrInvalidResourceIsNamed() {
    assertThatIllegalArgumentException().isThrownBy(() -> SchedulerConfiguration.loadResource("missing.yaml"))
        .withMessageStartingWith("missing.yaml: is not on the class path");
    assertThatIllegalArgumentException().isThrownBy(() -> SchedulerConfiguration.loadResource("/full-node.yaml"))
        .withMessageContainingAll("full-node.yaml", "KubeSchedulerConfiguration");
  }

  @Test
  void aQueueFromAManifestAdmitsNothingOfAResourceWhoseLimitItOmits() {
    String manifest = """
        apiVersion: scheduling.run.ai/v2
        kind: Queue
        metadata: {name: team}
        spec: {resources: {gpu: {limit: 8}}}
        """;
    Scenario.withNodes(node("n1").cpu("8")).using(QueueCapacity.NAME, QueueCapacity.factory())
        .with(new KubernetesSerialization().unmarshal(manifest, GenericKubernetesResource.class))
        .arrives(pod("small").label("kai.scheduler/queue", "team").cpu("1"))
        .then(stage -> assertThat(stage.pod("small")).isHeldBecause("limit")).run();
  }
}
