package io.berth.conformance.gangs;

import static io.berth.scenario.internal.gangs.Gangs.RACK;
import static io.berth.scenario.internal.gangs.Gangs.group;
import static io.berth.scenario.internal.gangs.Gangs.in;
import static io.berth.scenario.internal.gangs.Gangs.members;
import static io.berth.scenario.internal.gangs.Gangs.upstream;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ResourceKind;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.testkit.NodeFixture;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroup;
import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroupBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Seeded runs of competing gangs on small clusters, judged at rest against an exhaustive search. */
class GangPropertyTest {
  private static final int RUNS = Integer.getInteger("gangs.runs", 25);
  private static final int NODES = 4;

  @SuppressWarnings("ArrayRecordComponent") // never compared or changed
  private record Gang(String name, int minimum, int[] cpus, int priority, boolean inOneRack) {
    int cpusOf(Pod pod) {
      return cpus[Integer.parseInt(pod.getMetadata().getName().substring(name.length() + 1))];
    }

    List<Pod> pods(Stage stage) {
      return stage.cluster().list(ResourceKind.PODS).stream().filter(pod -> pod.getMetadata().getName().startsWith(name + "-")).toList();
    }
  }

  @TestFactory
  Stream<DynamicTest> gangsRunWholeAndWaitOnlyIfTheyDoNotFit() {
    return IntStream.range(0, RUNS).mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, () -> run(new SplittableRandom(seed))));
  }

  private static void run(SplittableRandom random) {
    int[] capacity = random.ints(NODES, 2, 7).toArray();
    Scenario scenario = upstream(IntStream.range(0, NODES).mapToObj(i -> node("n" + i).label(RACK, "r" + i / 2).cpu("" + capacity[i]))
        .toArray(NodeFixture[]::new)).inThisOrderOnly();
    List<Gang> gangs = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      int size = random.nextInt(2, 5);
      var gang = new Gang("g" + i, size - random.nextInt(2), random.ints(size, 1, 4).toArray(), random.nextInt(3), random.nextBoolean());
      PodGroup whole = new PodGroupBuilder(group(gang.name, gang.minimum))
          .editSpec().withNewDisruptionMode().withNewAll().endAll().endDisruptionMode().endSpec().build();
      gangs.add(gang);
      List<Gang> soFar = List.copyOf(gangs);
      Set<String> removedBefore = new HashSet<>();
      scenario.with(gang.inOneRack ? in(RACK, whole) : whole).then(stage -> removedBefore.addAll(stage.world().removed()))
          .arrives(members(gang.name, size, (pod, at) -> pod(gang.name + "-" + at).podGroupName(gang.name).cpu("" + gang.cpus[at])
              .priority(gang.priority)))
          .after(Duration.ofMinutes(2)).then(stage -> {
            judge(stage, soFar, capacity);
            if (!removedBefore.containsAll(stage.world().removed())) {
              assertThat(gang.pods(stage)).as("the gang that caused evictions runs").anyMatch(pod -> nodeOf(pod) >= 0);
            }
          });
    }
    scenario.run();
  }

  private static int nodeOf(Pod pod) {
    return pod.getSpec().getNodeName() == null ? -1 : pod.getSpec().getNodeName().charAt(1) - '0';
  }

  private static void judge(Stage stage, List<Gang> gangs, int[] capacity) {
    for (Gang gang : gangs) {
      List<Pod> pods = gang.pods(stage);
      List<Integer> nodes = pods.stream().map(GangPropertyTest::nodeOf).filter(node -> node >= 0).toList();
      if (!nodes.isEmpty()) {
        assertThat(nodes).as("the nodes of %s", gang.name).hasSizeGreaterThanOrEqualTo(gang.minimum);
        assertThat(nodes.stream().map(node -> gang.inOneRack ? node / 2 : 0).distinct()).as("the racks of %s", gang.name).hasSize(1);
        continue;
      }
      int[] free = capacity.clone();
      gangs.stream().filter(other -> other.priority >= gang.priority).forEach(
          other -> other.pods(stage).stream().filter(pod -> nodeOf(pod) >= 0).forEach(pod -> free[nodeOf(pod)] -= other.cpusOf(pod)));
      int[] cpus = pods.stream().mapToInt(gang::cpusOf).toArray();
      List<int[]> domains = gang.inOneRack ? List.of(Arrays.copyOfRange(free, 0, 2), Arrays.copyOfRange(free, 2, 4)) : List.of(free);
      assertThat(domains).as("room for the waiting %s without lower priorities", gang.name)
          .noneMatch(it -> fits(cpus, 0, gang.minimum, it));
    }
  }

  private static boolean fits(int[] cpus, int at, int missing, int[] free) {
    if (missing == 0 || at == cpus.length) {
      return missing == 0;
    }
    return fits(cpus, at + 1, missing, free) || IntStream.range(0, free.length).filter(node -> free[node] >= cpus[at]).anyMatch(node -> {
      int[] rest = free.clone();
      rest[node] -= cpus[at];
      return fits(cpus, at + 1, missing - 1, rest);
    });
  }
}
