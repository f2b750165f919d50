package io.berth.examples;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.berth.app.Berth;
import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.fit.FitCheck;
import io.berth.fit.FitQuestion;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.Profile;
import io.berth.preemption.DefaultPreemption;
import io.berth.preemption.DefaultPreemptionArgs;
import io.berth.preemption.PreemptionRules;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.Backfill;
import io.berth.scenario.Scenario;
import io.berth.scenario.ScenarioAssertions;
import io.berth.scheduler.Scheduler;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConfigurationFileTest {
  private final Path file = Path.of("config/gpu-cluster.yaml");

  @Tag("slow")
  @Test
  void oneFileGivesASchedulerAFitCheckAndAScenario() throws InterruptedException {
    InMemoryCluster cluster = InMemoryCluster.builder(VirtualTime.create(), Runnable::run).build();
    NodeFixture node = node("n1").cpu("4").pods(110);
    KaiQueue queue = KaiQueue.of("team", "").withLimit("cpu", 1000);
    PodFixture large = pod("large").schedulerName("berth").label("kai.scheduler/queue", "team").cpu("2");
    cluster.createAll(List.of(node.obj(), queue));

    Scheduler scheduler = SchedulerConfiguration.load(file).schedulerBuilder().cluster(cluster).build();
    FitCheck check = SchedulerConfiguration.load(file).fitCheckBuilder().follow(cluster);
    Scenario scenario = Scenario.withNodes(node).withConfiguration(file);

    try (scheduler; check) {
      assertThat(scheduler.watches()).contains(KaiQueue.KIND.all());
      assertThat(check.ask(FitQuestion.ofPods(List.of(large.obj()))).reason().orElseThrow()).contains("limit");
    }
    scenario.with(queue).arrives(large, pod("small").schedulerName("berth").label("kai.scheduler/queue", "team").cpu("1"))
        .then(stage -> {
          ScenarioAssertions.assertThat(stage.pod("large")).isPending();
          ScenarioAssertions.assertThat(stage.pod("small")).isOn("n1");
        }).run();
  }

  @Test
  void aScenarioHasAllProfilesOfItsFile(@TempDir Path folder) throws IOException {
    Path two = Files.writeString(folder.resolve("two.yaml"), """
        apiVersion: kubescheduler.config.k8s.io/v1
        kind: KubeSchedulerConfiguration
        profiles: [{schedulerName: a}, {schedulerName: b}]
        """);

    ScenarioAssertions.assertThat(Scenario.withNodes(node("n1").cpu("1")).withConfiguration(two).schedule(pod("web").schedulerName("b")))
        .isOn("n1");
  }

  @Test
  void aMissingFileThrows() {
    Path missing = Path.of("missing.yaml");

    assertThatIllegalArgumentException().isThrownBy(() -> SchedulerConfiguration.load(missing)).withMessageContaining("does not exist");
    assertThatIllegalArgumentException().isThrownBy(() -> Scenario.withNodes().withConfiguration(missing))
        .withMessageContaining("missing.yaml");
  }

  @Test
  void pluginArgumentsTakeADuration() {
    assertThat(Backfill.factory(Map.of("holdAfter", Duration.ofMinutes(1)))).isNotNull();
    assertThatIllegalArgumentException().isThrownBy(() -> Backfill.factory(Map.of("holdAfter", Duration.ofMinutes(-1))))
        .withMessageContaining("holdAfter");
  }

  private static Path write(Path folder, String fields) throws IOException {
    return Files.writeString(folder.resolve("scheduler.yaml"),
        "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n" + fields);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      delayCacheUntilActive: true                                                  | delayCacheUntilActive has no effect
      clientConnection: {kubeconfig: other}                                        | kubeconfig has no effect
      clientConnection: {burst: 5}                                                 | qps and burst have no effect
      enableProfiling: true                                                        | enableProfiling is not supported
      profiles: [{plugins: {multiPoint: {disabled: [{name: Maintenance}]}}}]       | plugin Maintenance was given
      """)
  void eachSettingOrPluginWithoutEffectGetsOneWarning(String fields, String warning, @TempDir Path folder) throws IOException {
    PluginRegistry plugins = PluginRegistry.builtIn().plugin("Maintenance", handle -> new MyScheduler());
    List<String> warnings = new ArrayList<>();

    SchedulerConfiguration.load(write(folder, fields), plugins, warnings::add);

    assertThat(warnings).singleElement().asString().contains("scheduler.yaml", warning);
  }

  @Test
  void aProfileThatWouldLoseTheProgramsEvictionRulesIsRefused(@TempDir Path folder) throws IOException {
    PreemptionRules rules = PreemptionRules.UPSTREAM.andVictim((preemptor, victim, node) -> PreemptionEligibility.notEligible("never"));
    PluginRegistry plugins = PluginRegistry.builtIn()
        .plugin("Maintenance", handle -> new MyScheduler())
        .with(DefaultPreemption.NAME, args -> DefaultPreemption.factory(DefaultPreemptionArgs.from(args), rules));
    Profile kept = SchedulerConfiguration
        .load(write(folder, "profiles: [{plugins: {postFilter: {disabled: [{name: DefaultPreemption}]}}}]"), plugins).profiles().get(0);
    Path dropping = write(folder, "profiles: [{plugins: {multiPoint: {disabled: [{name: DefaultPreemption}]}}}]");

    List<ThrowingCallable> ways = List.of(() -> SchedulerConfiguration.load(dropping, plugins),
        () -> SchedulerConfiguration.ofDefaults(List.of("berth"), plugins.offByDefault(DefaultPreemption.NAME)),
        () -> kept.toBuilder().disable(DefaultPreemption.NAME),
        () -> kept.toBuilder().replace(DefaultPreemption.NAME, DefaultPreemption.withDefaults().factory()));

    assertThat(ways).allSatisfy(
        way -> assertThatIllegalArgumentException().isThrownBy(way).withMessageContainingAll("drops the eviction rules", "PostFilter"));
    assertThat(SchedulerConfiguration.load(dropping).profiles()).as("without such rules").hasSize(1);
    var printed = new PrintWriter(new StringWriter());
    assertThat(Berth.command(plugins).execute(printed, printed, "simulate", "manifests/shop", "--headroom", "shop/web"))
        .as("a question that turns preemption off").isZero();
  }

  @Test
  void aStrictScenarioOnlyWarnsOfAPluginThatItsFileDrops(@TempDir Path folder) throws IOException {
    PrintStream original = System.err;
    var printed = new ByteArrayOutputStream();
    System.setErr(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      Scenario.withNodes(node("n1")).using(new MyScheduler()).withConfiguration(write(folder, "")).arrives(pod("p")).run();
    } finally {
      System.setErr(original);
    }
    assertThat(printed.toString(StandardCharsets.UTF_8)).containsOnlyOnce("withConfiguration drops").contains("plugin Maintenance");
  }
}
