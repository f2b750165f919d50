package io.berth.scenario.internal.gangs;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.FeatureGates;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.podgroup.CompositePodGroup;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.simulator.RecordedEvent;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroup;
import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroupBuilder;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Fixtures and checks for scenarios with upstream's pod groups, shared by the tests of several modules. */
public final class Gangs {
  public static final Duration SETTLE = Duration.ofSeconds(15);
  public static final String RACK = "rack";

  private Gangs() {}

  /** Returns nodes {@code n0}, {@code n1} and so on with these numbers of CPUs. */
  public static NodeFixture[] nodes(int... cpus) {
    return IntStream.range(0, cpus.length).mapToObj(i -> node("n" + i).hostname().cpu("" + cpus[i])).toArray(NodeFixture[]::new);
  }

  /** Returns racks {@code a}, {@code b} and so on with these numbers of nodes. Each node, such as {@code a0}, has one CPU. */
  public static NodeFixture[] racks(int... sizes) {
    return IntStream.range(0, sizes.length).boxed().flatMap(rack -> IntStream.range(0, sizes[rack]).mapToObj(i -> {
      String name = Character.toString('a' + rack);
      return node(name + i).hostname().label(RACK, name).label("zone", "z" + rack / 2).cpu("1");
    })).toArray(NodeFixture[]::new);
  }

  public static Scenario upstream(NodeFixture... nodes) {
    return Scenario.withNodes(nodes).strict().gate(FeatureGates.GENERIC_WORKLOAD, true)
        .gate(FeatureGates.TOPOLOGY_AWARE_WORKLOAD_SCHEDULING, true)
        .gate(FeatureGates.COMPOSITE_POD_GROUP, true);
  }

  public static PodGroup group(String name, int minimum) {
    return new PodGroupBuilder().withNewMetadata().withNamespace("default").withName(name).endMetadata()
        .withNewSpec().withNewSchedulingPolicy().withNewGang(minimum).endSchedulingPolicy().endSpec().build();
  }

  public static PodGroup in(String key, PodGroup group) {
    return new PodGroupBuilder(group).editSpec().withNewSchedulingConstraints().addNewTopology(key).endSchedulingConstraints().endSpec()
        .build();
  }

  public static PodGroup child(String parent, PodGroup group) {
    return new PodGroupBuilder(group).editSpec().withParentCompositePodGroupName(parent).endSpec().build();
  }

  public static CompositePodGroup composite(String name, int minimum) {
    var group = new CompositePodGroup();
    group.setMetadata(new ObjectMetaBuilder().withNamespace("default").withName(name).build());
    group.setSpec(new io.fabric8.kubernetes.api.model.scheduling.v1alpha3.CompositePodGroupSpecBuilder()
        .withNewSchedulingPolicy().withNewGang(minimum).endSchedulingPolicy().build());
    return group;
  }

  /** Returns the pods {@code group-0}, {@code group-1} and so on of upstream's group, with one CPU each. */
  public static PodFixture[] members(String group, int count) {
    return members(group, count, (pod, i) -> pod);
  }

  public static PodFixture[] members(String group, int count, BiFunction<PodFixture, Integer, PodFixture> change) {
    return IntStream.range(0, count).mapToObj(i -> change.apply(pod(group + "-" + i).podGroupName(group).cpu("1"), i))
        .toArray(PodFixture[]::new);
  }

  private static Stream<String> nodesOf(Stage stage, String prefix) {
    return stage.cluster().list(ResourceKind.PODS).stream().filter(pod -> pod.getMetadata().getName().startsWith(prefix))
        .flatMap(pod -> Stream.ofNullable(pod.getSpec().getNodeName()));
  }

  /** Checks how many pods with this prefix have a node. */
  public static Consumer<Stage> bound(String prefix, int count) {
    return stage -> assertThat(nodesOf(stage, prefix)).as("the nodes of %s*", prefix).hasSize(count);
  }

  /** Returns a label's values on the nodes of the pods with this prefix. */
  public static List<String> domains(Stage stage, String prefix, String key) {
    return nodesOf(stage, prefix).map(name -> requireNonNull(stage.cluster().node(name)).getMetadata().getLabels().get(key)).distinct()
        .toList();
  }

  public static Consumer<Stage> evicted(String... names) {
    return stage -> assertThat(stage.world().removed()).containsExactlyInAnyOrder(names);
  }

  /** Returns the notes of the events with this reason about an object in the namespace {@code default}. */
  public static List<String> events(Stage stage, String name, String reason) {
    return stage.cluster().events().stream().filter(event -> event.regarding().equals("default/" + name) && event.reason().equals(reason))
        .map(RecordedEvent::note).toList();
  }

  public static Consumer<Stage> condition(String group, String status) {
    return stage -> assertThat(requireNonNull(stage.cluster().get(group(group, 1))).getStatus().getConditions())
        .extracting(condition -> condition.getType() + "=" + condition.getStatus()).containsExactly("PodGroupInitiallyScheduled=" + status);
  }
}
