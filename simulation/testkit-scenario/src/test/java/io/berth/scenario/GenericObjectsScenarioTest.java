package io.berth.scenario;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Status;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Objects that a test gives in generic form, as fabric8 parses a kind that it does not know. A ConfigMap stands for a gate. */
final class GenericObjectsScenarioTest {
  private static final Duration A_WHILE = Duration.ofSeconds(20);

  private record Gated<T>(Lister<T> gates, Predicate<T> isOpen) implements FilterPlugin {
    @Override
    public String name() {
      return "Gated";
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return gates.list().stream().anyMatch(isOpen) ? Status.SUCCESS : Status.unresolvable("no open gate");
    }
  }

  private static GenericKubernetesResource gate(Object open) {
    return new GenericKubernetesResourceBuilder().withApiVersion("v1").withKind("ConfigMap").withNewMetadata().withNamespace("default")
        .withName("main").endMetadata().addToAdditionalProperties("data", Map.of("open", open)).build();
  }

  private static Scenario gated() {
    return Scenario.withNodes(node("n1")).using("Gated",
        handle -> new Gated<>(handle.lister(ResourceKind.of(ConfigMap.class)), gate -> "true".equals(gate.getData().get("open"))));
  }

  @Test
  void aGenericObjectGetsTheClassThatAPluginReads() {
    assertThat(gated().with(gate(true)).schedule(pod("p"))).isOn("n1");
    assertThat(gated().with(gate(false)).schedule(pod("p"))).isPendingBecause("no open gate");
  }

  @Test
  void aStepCreatesAndUpdatesAGenericObject() {
    gated().when("the gate is created", stage -> stage.create(gate(false))).arrives(pod("p"))
        .then(stage -> assertThat(stage.pod("p")).isPendingBecause("no open gate"))
        .when("it opens", stage -> stage.update(gate(true))).after(A_WHILE)
        .then(stage -> assertThat(stage.pod("p")).isOn("n1")).run();
  }

  @Test
  void aPluginMayReadTheGenericForm() {
    var kind = new ResourceKind<>("example.com", "v1", "gates", "Gate", true, GenericKubernetesResource.class);
    var gate = gate(true).edit().withApiVersion("example.com/v1").withKind("Gate").build();

    assertThat(Scenario.withNodes(node("n1")).with(gate)
        .using("Gated", handle -> new Gated<>(handle.lister(kind), any -> true)).schedule(pod("p"))).isOn("n1");
  }

  @Test
  void aFieldThatDoesNotFitTheClassFailsTheScenario() {
    assertThatThrownBy(gated().with(gate(List.of("ajar"))).arrives(pod("p"))::run).hasMessageContaining("ConfigMap main cannot be read as");
  }
}
