package io.berth.scheduler;

import static io.berth.scheduler.fake.Plugins.cpuFilter;
import static io.berth.scheduler.fake.Plugins.profile;
import static io.berth.scheduler.fake.Plugins.score;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static io.berth.testkit.Fixtures.podGroup;

import io.berth.framework.FeatureGates;
import io.berth.framework.Plugin;
import io.berth.framework.Profile;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.podgroup.CompositePodGroup;
import io.berth.framework.resource.ResourceName;
import io.berth.scheduler.fake.SchedulerHarness;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.scheduling.v1alpha3.CompositePodGroupSpecBuilder;
import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroup;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A scheduler for Kubernetes' pod groups. Its nodes have only CPUs, and it prefers the largest node. */
final class GangCluster {
  static final String RACK = "rack";
  private static final FeatureGates GATES = FeatureGates.defaults()
      .with(FeatureGates.GENERIC_WORKLOAD, true)
      .with(FeatureGates.TOPOLOGY_AWARE_WORKLOAD_SCHEDULING, true)
      .with(FeatureGates.COMPOSITE_POD_GROUP, true);
  /** Longer than a pod's longest backoff. */
  private static final Duration SETTLE = Duration.ofSeconds(15);

  final SchedulerHarness harness;

  GangCluster(Plugin... plugins) {
    this(profile -> {}, plugins);
  }

  GangCluster(Consumer<Profile.Builder> change, Plugin... plugins) {
    Profile.Builder profile = profile(Profile.DEFAULT_SCHEDULER_NAME)
        .enable("Cpu", handle -> cpuFilter("Cpu"))
        .enable("Largest", handle -> score("Largest", node -> node.allocatable(ResourceName.CPU) / 1000));
    Stream.of(plugins).forEach(plugin -> profile.enable(plugin.name(), handle -> plugin));
    change.accept(profile);
    harness = new SchedulerHarness(builder -> builder.featureGates(GATES), profile.build());
  }

  static PodGroup gang(String name, int minimum) {
    return podGroup(name, minimum).obj();
  }

  static PodGroup gangInOneRack(String name, int minimum) {
    return podGroup(name, minimum).topologyKey(RACK).obj();
  }

  static PodGroup childOf(String parent, PodGroup group) {
    return group.edit().editSpec().withParentCompositePodGroupName(parent).endSpec().build();
  }

  static CompositePodGroup composite(String name, int neededChildren) {
    var group = new CompositePodGroup();
    group.setMetadata(new ObjectMetaBuilder().withNamespace("default").withName(name).build());
    group.setSpec(new CompositePodGroupSpecBuilder().withNewSchedulingPolicy().withNewGang(neededChildren).endSchedulingPolicy().build());
    return group;
  }

  /** Returns the pod {@code GROUP-INDEX} with one CPU. */
  static PodFixture member(String group, int index) {
    return pod(group + "-" + index).podGroupName(group).cpu("1");
  }

  static Pod[] members(String group, int count) {
    return IntStream.range(0, count).mapToObj(index -> member(group, index).obj()).toArray(Pod[]::new);
  }

  /** Adds the nodes {@code n0}, {@code n1} and so on. */
  GangCluster nodesWithCpus(int... cpus) {
    return add(IntStream.range(0, cpus.length).mapToObj(i -> node("n" + i).cpu("" + cpus[i]).obj()).toArray(Node[]::new));
  }

  /** Adds nodes with one CPU each, such as {@code a0} and {@code a1} for the rack {@code a}. */
  GangCluster rack(String name, int nodes) {
    return add(IntStream.range(0, nodes).mapToObj(i -> node(name + i).label(RACK, name).cpu("1").obj()).toArray(Node[]::new));
  }

  /** Adds or replaces objects, and lets the scheduler settle. */
  GangCluster add(HasMetadata... objects) {
    harness.given(objects);
    return settle();
  }

  GangCluster delete(String pod) {
    harness.without(harness.cluster.pod(pod));
    return this;
  }

  GangCluster settle() {
    harness.advance(SETTLE);
    return this;
  }

  /** Returns the nodes of the bound pods whose names have this prefix. */
  List<String> nodesOf(String prefix) {
    return harness.cluster.podNames().stream().filter(name -> name.startsWith(prefix)).map(harness::nodeOf)
        .filter(node -> !node.isEmpty()).toList();
  }

  /** Returns the number of pods that take room in the scheduler's cache, bound or only reserved. */
  int podsWithRoom() {
    return harness.scheduler().updateSnapshot().podCount();
  }

  String whyWaits(String pod) {
    return harness.scheduler().queue().waitOf("default/" + pod).orElseThrow().message();
  }

  /** Returns the conditions of a PodGroup, each as {@code TYPE=STATUS}. */
  List<String> conditionsOf(String group) {
    return text(stored(ResourceKind.of(PodGroup.class), group).getStatus().getConditions());
  }

  List<String> conditionsOfComposite(String group) {
    return text(stored(CompositePodGroup.KIND, group).getStatus().getConditions());
  }

  private static List<String> text(List<Condition> conditions) {
    return conditions.stream().map(condition -> condition.getType() + "=" + condition.getStatus()).toList();
  }

  private <T extends HasMetadata> T stored(ResourceKind<T> kind, String name) {
    WriteOutcome<T> found = harness.cluster.get(new ObjectRef<>(kind, "default", name, "")).toCompletableFuture().join();
    return ((WriteOutcome.Done<T>) found).object();
  }
}
