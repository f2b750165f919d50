package io.berth.examples.custom;

import static io.berth.examples.custom.TeamScheduler.PLUGINS;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.berth.app.Berth;
import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.fit.FitCheck;
import io.berth.fit.FitQuestion;
import io.berth.framework.CycleState;
import io.berth.framework.FeatureGates;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.scenario.Scenario;
import io.berth.scheduler.Scheduler;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.testkit.NodeFixture;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A plugin is registered once, with a record for its arguments. */
final class OneRegistryTest {
  private final NodeFixture node = node("n1").cpu("4").pods(110);
  private final InMemoryCluster cluster = InMemoryCluster.builder(VirtualTime.create(), Runnable::run).build();
  private final StringWriter printed = new StringWriter();
  private final PluginRegistry withClosed = PluginRegistry.builtIn().plugin("Closed", Notice.class, (handle, notice) -> new Closed(notice));

  @TempDir private Path folder;

  record Notice(String text) {}

  private record Closed(Notice notice) implements FilterPlugin {
    @Override
    public String name() {
      return "Closed";
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return Status.unresolvable(notice.text());
    }
  }

  private Path fileWith(String args) throws IOException {
    return Files.writeString(folder.resolve("scheduler.yaml"), "{apiVersion: kubescheduler.config.k8s.io/v1, "
        + "kind: KubeSchedulerConfiguration, profiles: [{pluginConfig: [{name: Closed, args: " + args + "}]}]}");
  }

  @Test
  void theSampleRegistryServesTheCommandASchedulerAFitCheckAndAScenario() {
    Path file = Path.of("custom-scheduler/scheduler.yaml");

    Berth command = Berth.command(PLUGINS);
    SchedulerConfiguration configuration = SchedulerConfiguration.load(file, PLUGINS);
    Scheduler scheduler = configuration.schedulerBuilder().cluster(cluster).build();
    FitCheck check = configuration.fitCheckBuilder().follow(cluster);
    Scenario scenario = Scenario.withNodes(node).withConfiguration(configuration);

    try (scheduler; check) {
      assertThat(scheduler.watches()).anyMatch(scope -> scope.kind().kind().equals("ConfigMap"));
    }
    assertThat(command.execute(new PrintWriter(printed), new PrintWriter(printed), "run", "--check", "--config", file.toString())).isZero();
    assertThat(scenario.schedule(pod("web").schedulerName("my-scheduler").cpu("1"))).isOn("n1");
  }

  @Test
  void theArgumentsOfTheFileReachAFitCheckAndAScenario() throws IOException, InterruptedException {
    SchedulerConfiguration configuration = SchedulerConfiguration.load(fileWith("{text: closed for the night}"), withClosed);
    cluster.create(node.obj());

    try (FitCheck check = configuration.fitCheckBuilder().follow(cluster)) {
      assertThat(check.ask(FitQuestion.ofPods(List.of(pod("web").cpu("1").obj()))).reason().orElseThrow()).contains("closed for the night");
    }
    assertThat(Scenario.withNodes(node).withConfiguration(configuration).schedule(pod("web")).first().message())
        .contains("closed for the night");
  }

  @Test
  void aMisspeltArgumentIsRefusedWithItsPath() throws IOException {
    Path file = fileWith("{txet: closed}");

    assertThatIllegalArgumentException().isThrownBy(() -> SchedulerConfiguration.load(file, withClosed))
        .withMessageContainingAll("profiles[0].pluginConfig", "txet");
  }

  @Test
  void aScenarioHasTheGatesOfTheConfigurationExceptThoseThatItSets() {
    List<FeatureGates> seen = new ArrayList<>();
    PluginRegistry plugins = PluginRegistry.builtIn().plugin("Closed", handle -> {
      seen.add(handle.featureGates());
      return new Closed(new Notice("closed"));
    });
    SchedulerConfiguration configuration = SchedulerConfiguration.ofDefaults(List.of("berth"), plugins)
        .withGates(FeatureGates.defaults().with(FeatureGates.DRA_PREEMPTION, true));

    Scenario.withNodes(node).gate(FeatureGates.GENERIC_WORKLOAD, true).withConfiguration(configuration).run();

    assertThat(seen).isNotEmpty()
        .allMatch(gates -> gates.enabled(FeatureGates.DRA_PREEMPTION) && gates.enabled(FeatureGates.GENERIC_WORKLOAD));
  }
}
