package io.berth.queues.scenarios.queues;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.PluginFactory;
import io.berth.framework.cluster.ResourceKind;
import io.berth.plugins.queuesort.PrioritySort;
import io.berth.queues.scenarios.FairShareSettings;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Fixtures for scenarios in which queues share GPUs. */
final class SharedCluster {
  static final Duration SETTLE = Duration.ofSeconds(15);
  static final String GPU = "nvidia.com/gpu";

  private SharedCluster() {}

  /** Returns nodes {@code n0}, {@code n1} and so on with these numbers of GPUs. */
  static Scenario cluster(int... gpus) {
    return cluster(FairShareSettings.kai(), gpus);
  }

  static Scenario cluster(PluginFactory fairShare, int... gpus) {
    NodeFixture[] nodes =
        IntStream.range(0, gpus.length).mapToObj(i -> node("n" + i).cpu("8").resource(GPU, "" + gpus[i])).toArray(NodeFixture[]::new);
    return Scenario.withNodes(nodes).strict().without(PrioritySort.NAME).using(QueueCapacity.NAME, QueueCapacity.factory())
        .using(FairShare.NAME, fairShare).inThisOrderOnly();
  }

  /** Returns the cluster in which a job at a limit does not preempt. */
  static Scenario waitingAtLimits(Scenario cluster) {
    return cluster.profile(profile -> profile.replace(QueueCapacity.NAME, QueueCapacity.factory(Map.of("preemptAtLimit", false))));
  }

  static KaiQueue queue(String name, String parent, int quota) {
    return KaiQueue.of(name, parent).withQuota("gpu", quota);
  }

  static PodFixture in(String queue, String name, int gpus) {
    return pod(name).label("kai.scheduler/queue", queue).request(GPU, "" + gpus);
  }

  /** Returns pods with one GPU each, named after their queue and numbered from 0. */
  static PodFixture[] many(String queue, int count, UnaryOperator<PodFixture> change) {
    return IntStream.range(0, count).mapToObj(i -> change.apply(in(queue, queue + i, 1))).toArray(PodFixture[]::new);
  }

  static PodFixture[] many(String queue, int count) {
    return many(queue, count, pod -> pod);
  }

  static PodFixture[] many(String queue, int count, String node) {
    return many(queue, count, pod -> pod.on(node));
  }

  static Consumer<Stage> evicted(String... names) {
    return stage -> assertThat(stage.world().removed()).containsExactlyInAnyOrder(names);
  }

  static Consumer<Stage> placed(String prefix, int count) {
    return stage -> assertThat(stage.cluster().list(ResourceKind.PODS).stream().filter(pod -> pod.getSpec().getNodeName() != null)
        .map(pod -> pod.getMetadata().getName()).filter(name -> name.startsWith(prefix))).hasSize(count);
  }
}
