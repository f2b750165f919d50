package io.berth.opsche.solver;

import static io.berth.opsche.FakeCluster.replica;
import static io.berth.testkit.Fixtures.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Cancellation;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.FakeCluster;
import io.berth.opsche.plan.Goal;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.opsche.plan.internal.Verdict;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.ports.QueueRules;
import io.berth.testkit.AffinityKind;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LocalSearchTest {
  private final FakeCluster cluster = new FakeCluster();

  private static List<String> solve(Problem problem) {
    return FakeCluster.steps(new LocalSearch().search(problem, Cancellation.NEVER));
  }

  @Test
  void findsTheOneMoveOfThePapersFirstFigure() {
    assertThat(solve(FakeCluster.oneMove().problem())).containsExactly("pod4>n2", "pod3>n1");
  }

  @Test
  void evictsALowerPriorityUnlessThePodNeverPreempts() {
    cluster.nodes(10).put(replica("low", 6).on("n1"), replica("high", 7).priority(1));
    assertThat(solve(cluster.problem())).containsExactly("low>", "high>n1");
    assertThat(solve(cluster.put(replica("high", 7).priority(1).preemptionPolicy("Never")).problem())).isEmpty();
    assertThat(solve(cluster.put(replica("high", 7)).problem())).isEmpty();
  }

  @Test
  void evictsNothingForAJobWhoseClassNeverPreempts() {
    cluster.nodes(10).put(replica("low", 6).on("n1"), replica("high", 7).priority(1));
    long withEvictions = cluster.reader.take().fingerprint();
    SchedulerServices.of(cluster.handle).queueRules.provide(new QueueRules() {
      @Override
      public boolean neverPreempts(PodInfo pod) {
        return pod.name().equals("high");
      }
    });

    assertThat(solve(cluster.problem())).isEmpty();
    assertThat(cluster.reader.take().fingerprint()).isNotEqualTo(withEvictions);
  }

  @Test
  void evictsNothingOnANodeThatWasOnlyTried() {
    cluster.nodes(4, 4).put(replica("v1", 2).on("n1"), replica("top", 2).priority(9).on("n1"), replica("v2", 4).on("n2"));
    assertThat(solve(cluster.put(replica("p", 4).priority(5)).problem())).containsExactly("v2>", "p>n2");
  }

  @Test
  void movesAPeerIntoTheRoomOfAnEvictedPod() {
    cluster.nodes(6, 3).put(replica("peer", 3).priority(1).on("n1"), replica("low", 3).on("n2"), replica("p", 6).priority(1));
    assertThat(solve(cluster.problem())).containsExactlyInAnyOrder("p>n1", "peer>n2", "low>");
  }

  @Test
  void findsAChainOfThreeMovesWithinTheLimitOnMoves() {
    cluster.nodes(8, 7, 6, 5).put(replica("a", 7).on("n1"), replica("b", 6).on("n2"), replica("c", 5).on("n3"), replica("p", 8));
    assertThat(solve(cluster.problem())).containsExactly("p>n1", "a>n2", "b>n3", "c>n4");
    assertThat(solve(cluster.problem().withMaxMoves(2))).isEmpty();
  }

  @Test
  void repackingFindsFourMovesForOnePodWithinTheLimitsAndBudgets() {
    cluster.nodes(8, 7, 6, 5, 4).put(replica("a", 7).on("n1"), replica("b", 6).on("n2"), replica("c", 5).on("n3"), replica("p", 8));
    cluster.put(replica("d", 4).label("app", "web").on("n4"));
    assertThat(solve(cluster.problem())).containsExactlyInAnyOrder("p>n1", "a>n2", "b>n3", "c>n4", "d>n5");
    assertThat(new LocalSearch().withEffort(Duration.ZERO).search(cluster.problem(), Cancellation.NEVER).steps()).isEmpty();
    assertThat(solve(cluster.problem().withMaxMoves(3))).isEmpty();
    assertThat(solve(cluster.budget("web", 0).problem())).isEmpty();
  }

  @Test
  void aLargePodGetsAllTheMovesThatItNeedsWithinTheLimitsAndBudgets() {
    cluster.nodes(32, 32).put(replica("large", 32));
    IntStream.range(0, 13).forEach(i -> cluster.put(replica("small" + i, 1).label("app", "on-n" + (1 + i % 2)).on("n" + (1 + i % 2))));
    assertThat(solve(cluster.problem())).hasSize(7).contains("large>n2");
    assertThat(solve(cluster.problem().withMaxMoves(5))).isEmpty();
    assertThat(solve(cluster.budget("on-n2", 5).problem())).hasSize(8).contains("large>n1");
  }

  @Test
  void aLargePodMovesItsPeersIntoTheRoomOfEvictedPods() {
    cluster.nodes(8, 6).put(replica("large", 8).priority(1), replica("low", 6).on("n2"));
    IntStream.range(0, 6).forEach(i -> cluster.put(replica("peer" + i, 1).priority(1).on("n1")));
    assertThat(solve(cluster.problem())).hasSize(8).contains("large>n1", "low>", "peer0>n2");
    assertThat(solve(cluster.put(replica("large", 8).priority(1).preemptionPolicy("Never")).problem())).isEmpty();
  }

  @Test
  void onlyTheThoroughSearchFollowsAChainOfSixMoves() {
    cluster.nodes(17, 16, 15, 14, 13, 12, 11).put(replica("p", 17));
    IntStream.rangeClosed(1, 6).forEach(i -> cluster.put(replica("pod" + i, 17 - i).on("n" + i)));
    assertThat(solve(cluster.problem())).isEmpty();
    assertThat(new LocalSearch().thorough().search(cluster.problem(), Cancellation.NEVER).moves()).hasSize(6);
  }

  @Test
  void theSearchSaysWhyItHasStopped() {
    cluster.nodes(IntStream.range(0, 40).map(i -> 10).toArray());
    IntStream.range(0, 120).forEach(i -> cluster.put(replica("pod" + i, 1 + i % 3).on("n" + (1 + i / 3))));
    Problem problem = cluster.problem().withGoal(Goal.FEWEST_NODES);
    LocalSearch search = new LocalSearch().thorough();
    assertThat(search.search(problem.withTimeLimit(Duration.ofMillis(1)), Cancellation.NEVER).searchEnd()).isEqualTo(Plan.SearchEnd.LIMIT);
    Plan plan = search.search(problem.withTimeLimit(Duration.ofMillis(200)), Cancellation.NEVER);
    assertThat(plan.searchEnd()).isEqualTo(Plan.SearchEnd.NO_IMPROVEMENT);
    assertThat(Goal.FEWEST_NODES.emptied(problem.snapshot(), plan)).hasSize(16);
  }

  @Test
  void theLargerSavingWinsOverMoreNodes() {
    cluster.nodes(4, 4, 4, 64).put(replica("a", 1).on("n1"), replica("b", 1).on("n2"), replica("c", 1).on("n3"), replica("d", 3).on("n4"));
    assertThat(solve(cluster.problem().withGoal(Goal.FEWEST_NODES))).containsExactlyInAnyOrder("a>n4", "b>n4", "c>n4");
    Goal goal = Goal.FEWEST_NODES.withSavings(Map.of("n1", 4L, "n2", 4L, "n3", 4L, "n4", 64L));
    Problem problem = cluster.problem().withGoal(goal);
    Plan plan = new LocalSearch().search(problem, Cancellation.NEVER);
    assertThat(goal.saving(problem.snapshot(), plan)).isEqualTo(68);
    assertThat(cluster.validate(plan, goal)).isInstanceOf(Verdict.Valid.class);
  }

  @Test
  void onlyThePapersObjectiveEvictsAPodForTwoOfItsPriority() {
    LocalSearch paper = new LocalSearch().withPaperObjective();
    cluster.nodes(6).put(replica("big", 6).on("n1"), replica("a", 3), replica("b", 3));
    assertThat(solve(cluster.problem())).isEmpty();
    assertThat(FakeCluster.steps(paper.search(cluster.problem(), Cancellation.NEVER))).containsExactlyInAnyOrder("big>", "a>n1", "b>n1");
    cluster.put(replica("b", 3).preemptionPolicy("Never"));
    assertThat(paper.search(cluster.problem(), Cancellation.NEVER).steps()).isEmpty();
  }

  @Test
  void improveTakesBackNeedlessMovesAndRejectsAnOverload() {
    Problem problem = cluster.nodes(4, 4).put(replica("a", 1).on("n1"), replica("b", 2).on("n2"), replica("p", 3)).problem();
    var place = new Step(problem.snapshot().pod("p"), "n1");
    Plan needless = Plan.of(List.of(new Step(problem.snapshot().pod("a"), "n2"), place));
    Plan overload = Plan.of(List.of(new Step(problem.snapshot().pod("b"), "n1"), place));
    assertThat(new LocalSearch().improve(problem, needless, Cancellation.NEVER).steps()).containsExactly(place);
    assertThat(new LocalSearch().improve(problem, overload, Cancellation.NEVER).steps()).isEmpty();
  }

  @Test
  void doesNotMoveAHigherPriority() {
    assertThat(solve(FakeCluster.oneMove().put(replica("pod4", 7).priority(-1)).problem())).isEmpty();
  }

  @Test
  void movesTheYoungerPodUnlessItsBudgetForbids() {
    Instant now = cluster.handle.timers().now();
    cluster.nodes(4, 4).put(replica("old", 2).startTime(now.minusSeconds(9000)).on("n2"), replica("p", 4));
    cluster.put(replica("young", 2).label("app", "web").startTime(now.minusSeconds(60)).on("n1"));
    assertThat(solve(cluster.problem())).containsExactly("p>n1", "young>n2");
    assertThat(solve(cluster.budget("web", 0).problem())).containsExactly("p>n2", "old>n1");
  }

  @Test
  void movesAnAntiAffinePodOutOfTheZoneFromAnotherNode() {
    cluster.put(node("n1").cpu("4").label("zone", "a")).put(node("n2").cpu("1").label("zone", "a"));
    cluster.put(node("n3").cpu("1").label("zone", "b")).put(replica("x", 1).label("app", "x").on("n2"));
    cluster.put(replica("p", 4).podAntiAffinityIn("app", "zone", AffinityKind.REQUIRED, "x"));
    assertThat(solve(cluster.problem())).containsExactly("p>n1", "x>n3");
  }

  @Test
  void emptiesACordonedNodeAndLeavesItsDaemonPod() {
    cluster.nodes(4, 4).put(node("n1").cpu("4").unschedulable(true));
    cluster.put(replica("a", 2).on("n1"), replica("agent", 1).ownerReference("apps/v1", "DaemonSet", "agent").on("n1"));
    assertThat(solve(cluster.problem().withGoal(Goal.empty(List.of("n1"))))).containsExactly("a>n2");
    assertThat(solve(cluster.put(replica("b", 3).on("n1")).problem().withGoal(Goal.empty(List.of("n1"))))).isEmpty();
  }

  @Test
  void replacesSmallNodesByALargeEmptyOne() {
    cluster.nodes(2, 2, 2, 6).put(replica("a", 2).on("n1"), replica("b", 2).on("n2"), replica("c", 2).on("n3"));
    Problem problem = cluster.problem().withGoal(Goal.FEWEST_NODES);
    assertThat(solve(problem)).containsExactlyInAnyOrder("a>n4", "b>n4", "c>n4");
    assertThat(solve(problem.withMaxMoves(2))).hasSize(2);
    assertThat(solve(problem.withMaxMoves(1))).isEmpty();
  }

  @Test
  void aNodeThatAPendingPodCanUseOnceItIsEmptyIsNotFreed() {
    cluster.nodes(4, 4).put(replica("a", 2).on("n1"), replica("b", 2).on("n2"), replica("p", 4));
    assertThat(solve(cluster.problem().withGoal(Goal.FEWEST_NODES))).containsExactly("a>n2", "p>n1");
  }

  @Tag("slow")
  @Test
  void aStopAtAnyMomentLeavesAValidPlanOrNone() {
    FakeCluster given = FakeCluster.oneMove().put(replica("small", 1));
    Set<Integer> placed = new TreeSet<>();
    for (int polls = 0; polls < 150; polls++) {
      var left = new AtomicInteger(polls);
      Plan plan = new LocalSearch().search(given.problem(), new Cancellation() {
        @Override
        public String reason() {
          return left.getAndDecrement() > 0 ? null : "stop";
        }

        @Override
        public void onCancel(Runnable action) {}
      });
      assertThat(plan.isEmpty() || given.validate(plan, Goal.PLACE_PENDING) instanceof Verdict.Valid).isTrue();
      placed.add(plan.placements().size());
    }
    assertThat(placed).containsExactly(0, 1, 2);
  }
}
