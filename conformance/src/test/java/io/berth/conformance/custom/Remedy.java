package io.berth.conformance.custom;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static io.berth.testkit.Fixtures.podGroup;
import static io.berth.testkit.Fixtures.priorityClass;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.conformance.GpuCluster;
import io.berth.conformance.opsche.PaperSettings;
import io.berth.framework.FeatureGates;
import io.berth.opsche.Opsche;
import io.berth.preemption.DefaultPreemption;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.Backfill;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.PodCondition;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The ways in which a pod or a gang of two gets the room of others, each with the profile that takes that way. The cluster has four nodes
 * with four CPUs. On each runs one replica, from {@code low0} to {@code low3}, which takes five seconds to end.
 */
enum Remedy {
  PREEMPTION,
  PREEMPTION_WITH_DRA_GATE,
  PREEMPTION_WITH_BACKFILL,
  PREEMPTION_WITH_PLANS,
  GANG_PREEMPTION,
  PREEMPTION_IN_QUEUE,
  GANG_PREEMPTION_IN_QUEUE,
  PREEMPTION_AT_LIMIT,
  RECLAIM,
  GANG_RECLAIM,
  PLAN;

  static final int NODES = 4;

  /** Returns the number of pods that ask for room, each of which needs one victim. */
  int pods() {
    return name().startsWith("GANG") ? 2 : 1;
  }

  /** Returns whether a single pod takes this way in its own cycle. */
  boolean isInCycle() {
    return name().startsWith("PREEMPTION") && this != PREEMPTION_AT_LIMIT;
  }

  boolean hasQueues() {
    return isReclaim() || name().endsWith("IN_QUEUE") || this == PREEMPTION_AT_LIMIT;
  }

  boolean isReclaim() {
    return this == RECLAIM || this == GANG_RECLAIM;
  }

  /** Returns the cluster with these further plugins, after the minimum run time of its replicas. */
  Scenario cluster(UnaryOperator<Scenario> plugins, UnaryOperator<PodFixture> replica) {
    Scenario scenario = plugins.apply(profile()).inThisOrderOnly().with(priorityClass("urgent", 90), priorityClass("low", 1))
        .kubelets(kubelets -> kubelets.withTerminationDelay(ofSeconds(5)).withRunTime(pod -> Optional.empty()));
    for (int i = 0; i < NODES; i++) {
      scenario.running(replica.apply(pod("low" + i).cpu("4").priority(1).priorityClassName("low").on("n" + i)
          .ownerReference("apps/v1", "ReplicaSet", "low" + i).label(GpuCluster.QUEUE, isReclaim() ? "b" : "a")));
    }
    return scenario.after(ofMinutes(20));
  }

  private Scenario profile() {
    NodeFixture[] nodes = IntStream.range(0, NODES).mapToObj(i -> node("n" + i).cpu("4").hostname()).toArray(NodeFixture[]::new);
    Scenario plain = Scenario.withNodes(nodes);
    KaiQueue own = KaiQueue.of("a", "").withQuota("cpu", 4000 * NODES);
    KaiPodGroup gang = KaiPodGroup.of("default", "gang", "a").withSpec(new KaiPodGroup.Spec("a", null, "urgent", 2, null, null, null));
    return switch (this) {
      case PREEMPTION -> plain;
      case PREEMPTION_WITH_DRA_GATE -> plain.gate(FeatureGates.DRA_PREEMPTION, true);
      case PREEMPTION_WITH_BACKFILL -> plain.using(Backfill.NAME, Backfill.factory());
      case PREEMPTION_WITH_PLANS -> plain.using(Opsche.NAME, Opsche.factory(PaperSettings.args().build()));
      case GANG_PREEMPTION -> plain.gate(FeatureGates.GENERIC_WORKLOAD, true).withPodGroups(podGroup("gang", 2).priority(90));
      case PREEMPTION_IN_QUEUE, GANG_PREEMPTION_IN_QUEUE -> GpuCluster.withPlugins(plain).with(own, gang);
      case PREEMPTION_AT_LIMIT -> GpuCluster.withPlugins(plain).with(own.withLimit("cpu", 4000 * NODES));
      case RECLAIM, GANG_RECLAIM -> GpuCluster.withPlugins(plain).with(own, KaiQueue.of("b", "").withQuota("cpu", 0), gang);
      case PLAN -> plain.without(DefaultPreemption.NAME).using(Opsche.NAME, Opsche.factory(PaperSettings.args().build()));
    };
  }

  /** Returns the pods that ask for a whole node each, from {@code urgent0} on. */
  PodFixture[] winners(UnaryOperator<PodFixture> change) {
    return winners("4", change);
  }

  PodFixture[] winners(String cpus, UnaryOperator<PodFixture> change) {
    return IntStream.range(0, pods())
        .mapToObj(i -> change.apply(pod("urgent" + i).cpu(cpus).priority(90).priorityClassName("urgent").label(GpuCluster.QUEUE, "a")))
        .map(pod -> pods() == 1 ? pod : this == GANG_PREEMPTION ? pod.podGroupName("gang") : pod.annotation("pod-group-name", "gang"))
        .toArray(PodFixture[]::new);
  }

  /** Returns the check that the winners run, and that so many pods were evicted. */
  Consumer<Stage> startedAfterEvicting(int victims) {
    return stage -> {
      assertThat(victims(stage)).hasSize(victims);
      IntStream.range(0, pods()).forEach(i -> assertThat(stage.pod("urgent" + i)).isScheduled());
    };
  }

  static void evictedNothing(Stage stage) {
    assertThat(victims(stage)).isEmpty();
  }

  /** Returns the names of the evicted pods. */
  static List<String> victims(Stage stage) {
    return stage.cluster().events().stream().filter(event -> Set.of("Preempted", "EvictedByPlan").contains(event.reason()))
        .map(event -> event.regarding().replaceFirst(".*/", "")).toList();
  }

  static String message(Stage stage, String pod) {
    return requireNonNull(stage.cluster().pod(pod)).getStatus().getConditions().stream()
        .filter(condition -> condition.getType().equals("PodScheduled")).map(PodCondition::getMessage).collect(Collectors.joining());
  }
}
