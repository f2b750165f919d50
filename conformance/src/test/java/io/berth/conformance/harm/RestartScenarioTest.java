package io.berth.conformance.harm;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ResourceKind;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.ConfigMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A guest is reclaimed and runs again. The scheduler restarts, and then the owner of the quota returns. */
final class RestartScenarioTest {
  private static final String GPU = "nvidia.com/gpu";
  private static final ResourceKind<ConfigMap> CONFIG_MAPS = ResourceKind.of(ConfigMap.class);

  @Test
  void withTheStoredStateAReclaimedJobKeepsItsProtectionAfterACrash() {
    restart(oneGpu().withStoredState(), RestartScenarioTest::crash)
        .then(stage -> assertThat(stage.world().removed()).containsExactly("guest-0")).run();
  }

  @Test
  void withTheStoredStateAReclaimedJobKeepsItsProtectionAfterAnOrderlyRestart() {
    restart(oneGpu().withStoredState(), RestartScenarioTest::replace)
        .then(stage -> assertThat(stage.world().removed()).containsExactly("guest-0")).run();
  }

  @Test
  void withoutTheStoredStateTheJobIsReclaimedAgain() {
    restart(oneGpu(), RestartScenarioTest::crash).then(stage -> {
      assertThat(stage.world().removed()).containsExactly("guest-0", "guest-1");
      assertThat(stage.cluster().list(CONFIG_MAPS)).isEmpty();
    }).run();
  }

  @Test
  void aScenarioFromManifestsStoresTheStateToo(@TempDir Path folder) throws IOException {
    Path nodes = Files.writeString(folder.resolve("nodes.yaml"),
        "{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: '1', memory: 1Gi, pods: '10'}}}");

    withQueues(Scenario.fromManifests(nodes)).withStoredState().when("the scheduler restarts", RestartScenarioTest::replace)
        .then(stage -> assertThat(stage.cluster().get(CONFIG_MAPS, "kube-system", "berth-state")).isNotNull()).run();
  }

  private static void crash(Stage stage) {
    stage.crashScheduler().startScheduler();
  }

  private static void replace(Stage stage) {
    stage.world().replaceScheduler();
  }

  private static Scenario oneGpu() {
    return withQueues(Scenario.withNodes(node("n1").cpu("8").resource(GPU, "1"))).with(queue("owner", 1), queue("guest", 0));
  }

  private static Scenario withQueues(Scenario scenario) {
    return scenario.strict().without("PrioritySort").using(QueueCapacity.NAME, QueueCapacity.factory())
        .using(FairShare.NAME, FairShare.factory(Map.of("defaultReclaimMinRuntime", "0s")));
  }

  private static Scenario restart(Scenario scenario, Consumer<Stage> restart) {
    return scenario.arrives(guest("guest-0")).arrives(job("first", "owner")).after(ofMinutes(3))
        .arrives(guest("guest-1")).when("the owner's job ends", stage -> stage.delete("first")).after(ofMinutes(1))
        .when("the scheduler restarts", restart)
        .arrives(job("second", "owner")).after(ofMinutes(3));
  }

  private static KaiQueue queue(String name, int gpus) {
    return KaiQueue.of(name, "").withQuota("gpu", gpus).withWeight("gpu", 1);
  }

  private static PodFixture guest(String name) {
    return job(name, "guest").ownerReference("batch/v1", "Job", "guest");
  }

  private static PodFixture job(String name, String queue) {
    return pod(name).label("kai.scheduler/queue", queue).restartPolicy("Never").res(GPU, "1");
  }
}
