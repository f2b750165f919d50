package io.berth.conformance.custom;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static io.berth.testkit.Fixtures.podGroup;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.conformance.GpuCluster;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.usage.CountedResource;
import io.berth.resize.kai.KaiQueue;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.services.internal.room.ShortcutCheck;
import io.berth.simulator.WriteInterceptor.Verb;
import io.berth.simulator.faults.WriteFault;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.berth.testkit.SeededCases;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Random arrivals, gangs, deletions, failed bindings and crashes, with seats for the cluster and ports on each node. Neither is ever
 * overfilled, no shortcut is wrong, and in the end no pod waits that would fit. The checks count the cluster's pods themselves.
 */
final class CountedResourcePropertyTest {
  private static final int CASES = Integer.getInteger("counted.cases", 8);
  private static final int SEATS = 6;
  private static final int PORTS = 3;
  private static final int CPUS = 4;
  private static final List<String> NODES = List.of("n0", "n1", "n2");

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nothingIsOverfilledAndNoPodWaitsThatFits(boolean withQueues) {
    SeededCases.of(CASES).check(random -> {
      Scenario scenario = cluster(withQueues);
      for (int step = 0; step < 25; step++) {
        addStep(scenario, "p" + step, random);
        IntStream.range(0, random.nextInt(4))
            .forEach(i -> scenario.after(ofSeconds(5)).then(CountedResourcePropertyTest::nothingIsOverfilled));
      }
      scenario.after(ofMinutes(3)).then(CountedResourcePropertyTest::nothingIsOverfilled);
      if (!withQueues) { // queues hold free room for waiting jobs
        scenario.then(CountedResourcePropertyTest::noSinglePodWaitsThatFits);
      }
      scenario.run();
    });
  }

  private static Scenario cluster(boolean withQueues) {
    NodeFixture[] nodes = NODES.stream().map(name -> node(name).cpu(Integer.toString(CPUS)).hostname()).toArray(NodeFixture[]::new);
    Scenario scenario = withQueues
        ? GpuCluster.withNodes(nodes).with(KaiQueue.of("q0", "").withQuota("cpu", 8000), KaiQueue.of("q1", "").withQuota("cpu", 1000))
        : Scenario.withNodes(nodes).inThisOrderOnly().kubelets(kubelets -> kubelets.withTerminationDelay(ofMinutes(1)));
    return scenario.withPodGroups().withStoredState()
        .using("Seats", handle -> CountedResource.inCluster(handle, "Seats", pod -> number(pod.labels(), "seats"), () -> SEATS))
        .using("Ports", handle -> {
          ShortcutCheck.set(handle.room(), true);
          return CountedResource.onNodes(handle, "Ports", pod -> number(pod.labels(), "ports"), node -> PORTS);
        });
  }

  private static void addStep(Scenario scenario, String name, RandomGenerator random) {
    int priority = random.nextInt(4);
    int choice = random.nextInt(100);
    switch (random.nextInt(12)) {
      case 0 -> scenario.when("the scheduler crashes", stage -> stage.crashScheduler().startScheduler());
      case 1 -> scenario.when("bindings fail", stage -> stage.faults().arm(WriteFault.failing().on(Verb.BIND).atMost(2)));
      case 2 ->
          scenario.when("an answer is lost", stage -> stage.faults().arm(WriteFault.answerLost(ofSeconds(3)).on(Verb.BIND).atMost(1)));
      case 3, 4 -> scenario.when("a pod is deleted", stage -> {
        List<Pod> pods = stage.cluster().list(ResourceKind.PODS);
        pods.stream().skip(choice % Math.max(1, pods.size())).findFirst().ifPresent(stage.cluster()::delete);
      });
      case 5 -> scenario.when("a gang is created", stage -> stage.create(podGroup(name, 2).priority(priority).obj()))
          .arrives(randomPod(name + "-a", priority, choice, random).podGroupName(name),
              randomPod(name + "-b", priority, choice, random).podGroupName(name));
      case 6 -> scenario.after(ofMinutes(3)); // longer than the minimum run time of a queue's victims
      default -> scenario.arrives(randomPod(name, priority, choice, random));
    }
  }

  private static PodFixture randomPod(String name, int priority, int team, RandomGenerator random) {
    return pod(name).priority(priority).cpu("1").label(GpuCluster.QUEUE, "q" + team % 2).terminationGracePeriodSeconds(random.nextInt(30))
        .label("seats", Integer.toString(random.nextInt(3))).label("ports", Integer.toString(random.nextInt(3)));
  }

  private static long number(Map<String, String> labels, String key) {
    return Long.parseLong(requireNonNull(labels.get(key)));
  }

  private static List<Pod> podsOn(Stage stage, String node) {
    return stage.cluster().list(ResourceKind.PODS).stream().filter(pod -> node.equals(Objects.toString(pod.getSpec().getNodeName(), "")))
        .toList();
  }

  private static long sum(List<Pod> pods, String key) {
    return pods.stream().mapToLong(pod -> number(pod.getMetadata().getLabels(), key)).sum();
  }

  private static long seatsInUse(Stage stage) {
    return NODES.stream().mapToLong(node -> sum(podsOn(stage, node), "seats")).sum();
  }

  private static void nothingIsOverfilled(Stage stage) {
    assertThat(seatsInUse(stage)).as("seats in use").isLessThanOrEqualTo(SEATS);
    NODES.forEach(node -> assertThat(sum(podsOn(stage, node), "ports")).as("ports on " + node).isLessThanOrEqualTo(PORTS));
  }

  private static void noSinglePodWaitsThatFits(Stage stage) {
    assertThat(podsOn(stage, "")).filteredOn(pod -> !pod.getMetadata().getName().contains("-"))
        .filteredOn(pod -> seatsInUse(stage) + sum(List.of(pod), "seats") <= SEATS)
        .filteredOn(pod -> NODES.stream().map(node -> podsOn(stage, node))
            .anyMatch(pods -> pods.size() < CPUS && sum(pods, "ports") + sum(List.of(pod), "ports") <= PORTS))
        .extracting(pod -> pod.getMetadata().getName()).isEmpty();
  }
}
