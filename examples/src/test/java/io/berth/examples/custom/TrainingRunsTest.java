package io.berth.examples.custom;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Handle;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.scenario.Scenario;
import io.berth.testkit.FakeHandle;
import io.berth.testkit.PodFixture;
import io.berth.testkit.contract.PlacementContract;
import io.berth.testkit.contract.PodGroupSourceContract;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class TrainingRunsTest {
  private static ConfigMap run(String name, int workers) {
    return new ConfigMapBuilder().withNewMetadata().withNamespace("default").withName(name).endMetadata()
        .addToData("workers", Integer.toString(workers)).build();
  }

  private static PodFixture worker(String name) {
    return pod(name).label("run", "bert").cpu("2");
  }

  @Test
  void aRunFollowsItsConfigMap() {
    var handle = new FakeHandle();
    handle.running(new TrainingRuns(handle)).cache().nodes(node("n1")).pods(worker("w1").on("n1"));
    handle.objects(ResourceKind.PODS).add(worker("w2").obj());
    handle.objects(ResourceKind.of(ConfigMap.class)).add(run("bert", 2));
    assertThat(handle.podGroups().of(worker("w1").info()).missingCore()).extracting(PodInfo::name).containsExactly("w2");

    handle.objects(ResourceKind.of(ConfigMap.class)).update(run("bert", 1));
    assertThat(handle.podGroups().of(worker("w1").info()).hasMinimum()).isTrue();
  }

  @Test
  void aRunWaitsUntilItFitsWholeAndTakesTheFewestNodes() {
    Scenario.withNodes(node("a1").label("switch", "a").cpu("2"), node("a2").label("switch", "a").cpu("2"),
        node("b1").label("switch", "b").cpu("5"))
        .with(run("bert", 3))
        .using("TrainingRuns", TrainingRuns::new)
        .arrives(worker("w1"), worker("w2"), worker("w3"))
        .then(stage -> assertThat(stage.pod("w1")).isPendingBecause("gang default/bert needs 3 pods, but only 2 fit"))
        .then(stage -> assertThat(stage.explainPodGroup("w1").placed()).hasSize(2))
        .when("the run shrinks", stage -> stage.delete("w3").update(run("bert", 2)))
        .after(Duration.ofSeconds(15))
        .then(stage -> List.of("w1", "w2").forEach(name -> assertThat(stage.pod(name)).isOn("b1")))
        .run();
  }

  @Nested
  class Source extends PodGroupSourceContract<TrainingRuns> {
    @Override
    protected TrainingRuns create(Handle handle) {
      return new TrainingRuns(handle);
    }

    @Override
    protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
      return pod.label("run", random.nextBoolean() ? "bert" : "llama");
    }

    @Override
    protected List<ConfigMap> otherObjects(RandomGenerator random) {
      return List.of(run("bert", random.nextInt(1, 5)));
    }
  }

  @Nested
  class Placements extends PlacementContract<TrainingRuns> {
    @Override
    protected TrainingRuns create(Handle handle) {
      return new TrainingRuns(handle);
    }
  }
}
