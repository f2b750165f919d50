package io.berth.opsche.solver;

import static io.berth.opsche.FakeCluster.replica;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Cancellation;
import io.berth.opsche.FakeCluster;
import io.berth.opsche.plan.Goal;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.opsche.snapshot.Pods;
import io.berth.testkit.PodFixture;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Among equally short plans, the search takes one in which the fewest workloads lose all their ready pods. */
class OutagesTest {
  private static final Instant NOW = Instant.parse("2026-06-01T00:00:00Z");

  private final FakeCluster cluster = new FakeCluster();

  /** Returns a pod of one CPU. Its workload is its name up to the dash. */
  private static PodFixture member(String name, String node, Duration age) {
    return replica(name, 1).ownerReference("apps/v1", "ReplicaSet", name.replaceFirst("-.*", "")).startTime(NOW.minus(age)).on(node);
  }

  private static PodFixture young(String name, String node) {
    return member(name, node, Duration.ZERO);
  }

  private static PodFixture old(String name, String node) {
    return member(name, node, Duration.ofDays(300));
  }

  private static Plan solve(FakeCluster cluster, Goal goal, LocalSearch search) {
    return search.search(Problem.of(cluster.reader.take(NOW)).withGoal(goal), Cancellation.NEVER);
  }

  private static List<String> sources(Plan plan) {
    return plan.victims().stream().map(Step::from).distinct().sorted().toList();
  }

  @ParameterizedTest
  @CsvSource({"2,false", "3,false", "4,false", "6,false", "2,true", "4,true", "6,true"})
  void oldPodsOfSeveralWorkloadsMoveRatherThanAllYoungReplicasOfOne(int size, boolean thorough) {
    cluster.nodes(size + 2, size + 2, size + 1, size + 1).put(replica("pending", size + 2));
    for (int i = 0; i < size; i++) {
      cluster.put(young("api-" + i, "n1"), old("w" + i + "-a", "n2"), old("w" + i + "-b", i % 2 == 0 ? "n3" : "n4"));
    }

    Plan plan = solve(cluster, Goal.PLACE_PENDING, thorough ? new LocalSearch().thorough() : new LocalSearch());

    assertThat(plan.moves()).hasSize(size);
    assertThat(sources(plan)).containsExactly("n2");
  }

  @Test
  void anOutageIsAcceptedIfAvoidingItTakesAnotherMove() {
    cluster.nodes(5, 5, 4, 4).put(replica("pending", 5), old("api-1", "n1"), old("api-2", "n1"));
    IntStream.range(0, 3).forEach(i -> cluster.put(young("w" + i + "-a", "n2"), young("w" + i + "-b", "n3")));

    assertThat(sources(solve(cluster, Goal.PLACE_PENDING, new LocalSearch()))).containsExactly("n1");
  }

  @Test
  void twoPendingPodsDoNotTakeTheTwoNodesOfOneWorkload() {
    cluster.nodes(4, 4, 4, 3).put(replica("p1", 4), replica("p2", 4))
        .put(young("api-1", "n1"), young("api-2", "n2"), old("web-1", "n3"), old("web-2", "n4"));

    assertThat(sources(solve(cluster, Goal.PLACE_PENDING, new LocalSearch()))).hasSize(2).contains("n3");
  }

  @Test
  void theReplicaSetsOfADeploymentCountTogetherAndUnreadyPodsDoNot() {
    cluster.nodes(9).put(
        young("a", "n1").ownerReference("apps/v1", "ReplicaSet", "web-old").label("pod-template-hash", "old"),
        young("b", "n1").ownerReference("apps/v1", "ReplicaSet", "web-new").label("pod-template-hash", "new"),
        young("db-1", "n1"), pod("db-2").ownerReference("apps/v1", "ReplicaSet", "db").on("n1"),
        young("kept-1", "n1"), young("kept-2", "n1").label("opsche.berth.io/protected", "true"));

    assertThat(cluster.reader.take().outageSets()).map(Object::toString).containsExactly("[default/a, default/b]", "[default/db-1]");
  }

  /** Each of six nodes has two pods and room for a third, so any two nodes can be emptied with four moves. */
  @Tag("slow")
  @Test
  void emptyingTakesTheNodesWithTheFewestOutages() {
    for (int seed = 0; seed < 60; seed++) {
      var random = new Random(seed * 7919L);
      List<String> workloads = new ArrayList<>(List.of("a", "a", "b", "b", "c", "c", "d", "d", "e", "e", "f", "g"));
      Collections.shuffle(workloads, random);
      var seeded = new FakeCluster().nodes(3, 3, 3, 3, 3, 3);
      for (int i = 0; i < workloads.size(); i++) {
        seeded.put(member(workloads.get(i) + "-" + i, "n" + (1 + i / 2), Duration.ofDays(random.nextInt(3) * 100L)));
      }
      long fewest = IntStream.range(0, 36).filter(pair -> pair / 6 < pair % 6).mapToLong(pair -> outages(workloads,
          IntStream.range(0, 12).filter(i -> i / 2 == pair / 6 || i / 2 == pair % 6).mapToObj(workloads::get).toList())).min()
          .orElseThrow();

      Plan plan = solve(seeded, Goal.FEWEST_NODES, new LocalSearch().thorough());

      assertThat(plan.moves()).as("seed " + seed).hasSize(4);
      List<String> moved = plan.moves().stream().map(step -> Pods.rootWorkload(step.pod().info()).replaceFirst(".*/", "")).toList();
      assertThat(outages(workloads, moved)).as("seed " + seed).isEqualTo(fewest);
    }
  }

  private static long outages(List<String> all, List<String> moved) {
    return moved.stream().distinct().filter(name -> Collections.frequency(moved, name) == Collections.frequency(all, name)).count();
  }
}
