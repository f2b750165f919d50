package io.berth.app.internal.simulate.questions;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.opsche.plan.Goal;
import io.berth.testkit.internal.ListedSeeds;
import io.berth.whatif.PlanRequest;
import io.berth.whatif.WhatIf;
import io.berth.whatif.result.Answer;
import io.berth.whatif.result.ByHand;
import io.berth.whatif.result.DrainResult;
import io.berth.whatif.result.Headroom;
import io.berth.whatif.result.NodesNeeded;
import io.berth.whatif.result.PlanResult;
import io.berth.whatif.result.ZoneLoss;
import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Saves a {@link LivingCluster}, asks each question of the saved state, and carries each yes out in the cluster that runs on. No app may
 * end with more pending pods than if nothing had been done. Every yes is carried out at once, whatever assumptions it lists.
 */
class SavedMidChangePropertyTest {

  private static final int FIRST_SEED = Integer.getInteger("midChange.seed", LivingCluster.FIRST_MIXED_SEED);
  private static final int SEEDS = Integer.getInteger("midChange.seeds", 1);
  private static final Question[] QUESTIONS = Stream.of(Question.values())
      .filter(question -> question.name().matches(System.getProperty("midChange.questions", ".*"))).toArray(Question[]::new);

  private enum Question {
    DRAIN,
    ZONE,
    HEADROOM,
    NODES,
    PLANS
  }

  private final Map<String, Integer> counts = new TreeMap<>();
  private final List<String> failures = new ArrayList<>();

  @Tag("slow")
  @Test
  void noPodStaysPendingBecauseOfAYes() {
    askAndCarryOut(52, Question.values()); // a yes to each question
    askAndCarryOut(30, Question.values()); // a UID that is given twice
    askAndCarryOut(45, Question.values()); // a node that leaves after a restart
    askAndCarryOut(69, Question.DRAIN); // a rollout that a drain stalls
    askAndCarryOut(100, Question.PLANS); // a pod that returns between two moves
    askAndCarryOut(13, Question.HEADROOM); // a node that starts between the ends of two pods
    askAndCarryOut(73, Question.ZONE); // a choice between equally good nodes
    askAndCarryOut(210, Question.HEADROOM); // pending pods of different sizes that wait for the same room
    askAndCarryOut(1173, Question.DRAIN); // a gang whose Job is in its backoff
    askAndCarryOut(1119, Question.DRAIN); // a gang that overtakes other waiting pods

    assertThat(failures).as("among the yeses %s", counts).isEmpty();
    assertThat(counts).containsKeys("drain", "zone", "headroom", "nodes", "fewest-nodes", "empty-nodes");
  }

  static IntStream seeds() {
    return ListedSeeds.askedOr(IntStream.range(FIRST_SEED, FIRST_SEED + SEEDS));
  }

  @Tag("slow")
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void noPodOfARandomClusterStaysPendingBecauseOfAYes(int seed) throws IOException {
    ListedSeeds.play(getClass(), seed, System.out, () -> {
      askAndCarryOut(seed, QUESTIONS);
      assertThat(failures).isEmpty();
    });
  }

  private void askAndCarryOut(int seed, Question... questions) {
    try (var untouched = new LivingCluster(seed)) {
      WhatIf saved = untouched.save();
      Node node = untouched.node(untouched.nodes().get(seed % untouched.nodes().size()));
      untouched.comeToRest();
      Stream.of(questions).forEach(question -> askAndCarryOut(seed, question, saved, node, untouched));
    }
  }

  private void askAndCarryOut(int seed, Question question, WhatIf saved, Node node, LivingCluster untouched) {
    String name = node.getMetadata().getName();
    Map<String, Long> anyway = untouched.pending();
    switch (question) {
      case DRAIN -> {
        DrainResult drain = saved.drain(name);
        if (drain.drainable()) {
          check(seed, "drain", drain, anyway, cluster -> cluster.drain(drain.order()));
        }
      }
      case ZONE -> {
        ZoneLoss loss = saved.loseZone(node.getMetadata().getLabels().get("topology.kubernetes.io/zone"));
        if (loss.survives()) {
          check(seed, "zone", loss, anyway, cluster -> cluster.lose(loss.nodes()));
        }
      }
      case HEADROOM -> {
        Headroom room = saved.headroom(LivingCluster.read(untouched.extra(1)).get(0).object());
        if (room.replicas() > 0) {
          check(seed, "headroom", room, anyway, cluster -> cluster.apply(cluster.extra(room.replicas())));
        }
      }
      case NODES -> {
        NodesNeeded needed = saved.nodesNeeded(name);
        if (needed.pending().isEmpty()) {
          check(seed, "nodes", needed, Map.of(), cluster -> cluster.buy(needed.nodes(), node));
        }
      }
      case PLANS -> {
        for (Goal goal : List.of(Goal.FEWEST_NODES, Goal.empty(List.of(name)), Goal.PLACE_PENDING)) {
          PlanResult plan = saved.plan(PlanRequest.of(goal));
          if (plan.byHand().verdict() == ByHand.Verdict.COMES_TRUE && !(plan.plan().isEmpty() && plan.emptiedNodes().isEmpty())) {
            check(seed, goal.name(), plan, anyway, cluster -> cluster.carryOut(plan));
          }
        }
      }
    }
  }

  private void check(int seed, String question, Answer answer, Map<String, Long> allowed, Consumer<LivingCluster> action) {
    counts.merge(question, 1, Integer::sum);
    try (var cluster = new LivingCluster(seed)) {
      String before = cluster.placement();
      action.accept(cluster);
      cluster.comeToRest();
      Map<String, Long> pending = cluster.pending();
      if (pending.entrySet().stream().anyMatch(app -> app.getValue() > allowed.getOrDefault(app.getKey(), 0L))) {
        failures.add("seed %s (%s), %s: pending %s instead of %s%nbefore: %s%nafter: %s%n%s"
            .formatted(seed, cluster, question, pending, allowed, before, cluster.placement(), answer));
      }
    }
  }
}
