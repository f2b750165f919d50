package io.berth.examples;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.DeviceFixtures.claim;
import static io.berth.testkit.DeviceFixtures.deviceClass;
import static io.berth.testkit.DeviceFixtures.slice;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.examples.custom.GpuReserve;
import io.berth.examples.custom.Licences;
import io.berth.framework.FeatureGates;
import io.berth.framework.PluginFactory;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.Profile;
import io.berth.framework.VictimEligibility;
import io.berth.framework.cluster.ResourceKind;
import io.berth.opsche.Opsche;
import io.berth.opsche.config.OpscheArgs;
import io.berth.preemption.DefaultPreemption;
import io.berth.preemption.DefaultPreemptionArgs;
import io.berth.preemption.PreemptionRules;
import io.berth.profile.DefaultProfile;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scenario.Scenario;
import io.berth.scheduler.Scheduler;
import io.berth.scheduler.SchedulerBuilder;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.whatif.WhatIf;
import io.berth.whatif.result.SimulationResult;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Runs the Javadoc's samples that are not excerpts of another sample. {@link GuidesTest} compares the texts. */
final class JavadocSamplesTest {

  @Test
  void aSchedulerBindsAPodInMemory() {
    VirtualTime time = VirtualTime.create();
    InMemoryCluster cluster = InMemoryCluster.on(time);
    cluster.create(node("n1").cpu("2").obj());
    cluster.create(pod("web").cpu("1").obj());

    SchedulerBuilder builder = Scheduler.builder().cluster(cluster).profile(DefaultProfile.profile());
    try (Scheduler scheduler = builder.singleThreaded(time, time.executor()).build()) {
      scheduler.start();
      time.run();
    }

    assertThat(cluster.get(ResourceKind.PODS, "default", "web").getSpec().getNodeName()).isEqualTo("n1");
  }

  @Test
  void aFileEnablesYourPlugin() {
    PluginRegistry plugins = PluginRegistry.builtIn().plugin("Licences", Licences.Args.class, Licences::new);
    SchedulerConfiguration configuration = SchedulerConfiguration.load(Path.of("custom-scheduler/licences.yaml"), plugins);

    assertThat(configuration.profiles().get(0).toBuilder().isEnabled("Licences")).isTrue();
  }

  @Test
  void aProfileAddsAndRemovesPlugins() {
    Profile profile = DefaultProfile.builder("berth")
        .enable("GpuReserve", handle -> new GpuReserve())
        .disable("ImageLocality")
        .build();

    assertThat(profile.plugins()).map(Profile.EnabledPlugin::name).contains("GpuReserve").doesNotContain("ImageLocality");
  }

  @Test
  void aDeviceIsHeldForItsPreemptor() {
    Scenario.withNodes(node("n1")).gate(FeatureGates.DRA_PREEMPTION, true).withClaimController()
        .with(deviceClass("gpu"), slice("n1", "gpu-0"), claim("old", "gpu", 1), claim("new", "gpu", 1))
        .running(pod("batch").claims("old").on("n1"))
        .arrives(pod("urgent").priority(10).claims("new"))
        .then(stage -> assertThat(stage.devicesHeldFor("urgent")).containsExactly("n1/gpu-0"))
        .after(Duration.ofMinutes(1))
        .then(stage -> assertThat(stage.pod("urgent")).isOn("n1").evictsExactly("batch"))
        .run();
  }

  @Test
  void aRuleSparesADatabase() {
    VictimEligibility spareDatabases = (preemptor, victim, node) -> victim.labels().containsKey("database")
        ? PreemptionEligibility.notEligible("databases are protected")
        : PreemptionEligibility.ELIGIBLE;
    PreemptionRules rules = PreemptionRules.UPSTREAM.andVictim(spareDatabases);
    PluginFactory preemption = DefaultPreemption.factory(DefaultPreemptionArgs.from(Map.of()), rules);

    assertThat(Scenario.withNodes(node("n1").cpu("2")).using(DefaultPreemption.NAME, preemption)
        .running(pod("db").label("database", "yes").cpu("1").on("n1"), pod("web").priority(1).cpu("1").on("n1"))
        .schedule(pod("urgent").priority(9).cpu("1"))).evictsExactly("web");
  }

  @Test
  void aPlanMovesAPod() {
    Scenario.withNodes(node("n1").cpu("4"), node("n2").cpu("3"))
        .using(Opsche.NAME, Opsche.factory(OpscheArgs.DEFAULT))
        .running(pod("web").cpu("2").ownerReference("apps/v1", "ReplicaSet", "web").on("n1"))
        .arrives(pod("large").cpu("4"))
        .after(Duration.ofMinutes(2))
        .then(stage -> assertThat(stage.pod("large")).isOn("n1").evictsExactly("web"))
        .run();
  }

  @Test
  void aQueueHoldsAPodAboveItsLimit() {
    Scenario.withNodes(node("n1").cpu("8"))
        .using(QueueCapacity.NAME, QueueCapacity.factory())
        .with(KaiQueue.of("team", "").withLimit("cpu", 4000))
        .arrives(pod("large").label("kai.scheduler/queue", "team").cpu("5"))
        .then(stage -> assertThat(stage.pod("large")).isHeldBecause("limit"))
        .run();
  }

  @Test
  void aChangeIsSimulated() {
    WhatIf shop = WhatIf.of(Path.of("manifests/two-zones"));
    SimulationResult today = shop.run();
    SimulationResult scaled = shop.apply(Path.of("changes/ten-web.yaml")).run();

    assertThat(today.everythingRuns()).isTrue();
    assertThat(scaled.placements()).hasSizeGreaterThan(today.placements().size());
  }

  @Test
  void aScenarioPlacesPodsAtOnceOrOverTime() {
    var outcome = Scenario.withNodes(node("n1").cpu("2"), node("n2").cpu("4"))
        .running(pod("low").cpu("3").on("n2"))
        .schedule(pod("high").cpu("2"));
    assertThat(outcome).isOn("n1");

    Scenario.withNodes(node("n1").cpu("2"))
        .running(pod("low").cpu("2").on("n1"))
        .arrives(pod("next").cpu("2"))
        .when("low is deleted", stage -> stage.delete("low"))
        .after(Duration.ofSeconds(3))
        .then(stage -> assertThat(stage.pod("next")).isOn("n1"))
        .run();
  }
}
