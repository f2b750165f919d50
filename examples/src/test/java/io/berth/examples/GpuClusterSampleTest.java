package io.berth.examples;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;

import io.berth.app.config.GpuCluster;
import io.berth.framework.PluginFactory;
import io.berth.framework.Profile;
import io.berth.profile.DefaultProfile;
import io.berth.resize.kai.KaiQueue;
import io.berth.scenario.Scenario;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class GpuClusterSampleTest {
  @Test
  void oneCallKeepsPodsWithinTheLimitOfTheirQueue() {
    Profile profile = DefaultProfile.builder("berth").enable(GpuCluster.NAME, GpuCluster.factory()).build();

    Scenario.withNodes(node("n1").cpu("4")).withProfile(profile)
        .with(KaiQueue.of("team", "").withLimit("cpu", 1000))
        .arrives(pod("large").schedulerName("berth").label("kai.scheduler/queue", "team").cpu("2"))
        .arrives(pod("small").schedulerName("berth").label("kai.scheduler/queue", "team").cpu("1"))
        .then(stage -> assertThat(stage.pod("large")).isHeldBecause("limit"))
        .then(stage -> assertThat(stage.pod("small")).isOn("n1")).run();
  }

  @Test
  void anArgumentReachesItsPlugin() {
    PluginFactory strict = GpuCluster.factory(Map.of("QueueCapacity", Map.of("requireQueue", true)));

    Scenario.withNodes(node("n1").cpu("4")).using(GpuCluster.NAME, strict).arrives(pod("unlabelled").cpu("1"))
        .then(stage -> assertThat(stage.pod("unlabelled")).isHeldBecause("queue")).run();
  }
}
