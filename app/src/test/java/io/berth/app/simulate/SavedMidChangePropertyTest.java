package io.berth.app.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.opsche.plan.Goal;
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
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Saves a {@link LivingCluster}, asks each question of the saved state, and carries each yes out in the cluster that runs on. No app may
 * end with more pending pods than if nothing had been done. A yes is carried out at once. If its report advises to wait and ask
 * again, the test does that instead.
 */
class SavedMidChangePropertyTest {

  private static final int FIRST_SEED = Integer.getInteger("midChange.seed", 0);
  private static final int SEEDS = Integer.getInteger("midChange.seeds", 1);

  /**
   * These always run: a yes to each question, a UID that is given twice, a node that leaves after a restart, a rollout that a drain stalls,
   * and a pod that returns between two moves.
   */
  private static final List<Integer> FIXED_SEEDS = List.of(52, 30, 45, 69, 100);

  private final Map<String, Integer> counts = new TreeMap<>();
  private final List<String> failures = new ArrayList<>();
  private final Set<Integer> advisedToWait = new HashSet<>();

  private record Moment(int seed, boolean atRest) {

    LivingCluster reach() {
      var cluster = new LivingCluster(seed);
      if (atRest) {
        cluster.comeToRest();
      }
      return cluster;
    }
  }

  @Test
  void noPodStaysPendingBecauseOfAYes() {
    for (int seed : Stream.concat(FIXED_SEEDS.stream(), IntStream.range(FIRST_SEED, FIRST_SEED + SEEDS).boxed()).distinct().toList()) {
      askAndCarryOut(new Moment(seed, false));
      if (advisedToWait.contains(seed)) {
        askAndCarryOut(new Moment(seed, true));
      }
    }

    assertThat(failures).as("among the yeses %s", counts).isEmpty();
    assertThat(counts).containsKeys("drain", "zone", "headroom", "nodes", "fewest-nodes", "empty-nodes");
  }

  private void askAndCarryOut(Moment moment) {
    int seed = moment.seed;
    try (var untouched = moment.reach()) {
      WhatIf saved = WhatIf.of(untouched.save());
      String name = untouched.nodes().get(seed % untouched.nodes().size());
      Node node = untouched.node(name);
      untouched.comeToRest();
      Map<String, Long> anyway = untouched.pending();

      DrainResult drain = saved.drain(name);
      if (drain.drainable()) {
        check(moment, "drain", drain, anyway, cluster -> cluster.drain(drain.order()));
      }
      ZoneLoss loss = saved.loseZone(node.getMetadata().getLabels().get("topology.kubernetes.io/zone"));
      if (loss.survives()) {
        check(moment, "zone", loss, anyway, cluster -> cluster.lose(loss.nodes()));
      }
      IntFunction<Sample> extra = replicas -> new Sample().workload("Deployment", "extra", "replicas: " + replicas, 1 + seed % 3, "");
      Headroom room = saved.headroom(LivingCluster.read(extra.apply(1)).get(0).object());
      if (room.replicas() > 0) {
        check(moment, "headroom", room, anyway, cluster -> cluster.apply(extra.apply(room.replicas())));
      }
      NodesNeeded needed = saved.nodesNeeded(name);
      if (needed.pending().isEmpty()) {
        check(moment, "nodes", needed, Map.of(), cluster -> cluster.buy(needed.nodes(), node));
      }
      for (Goal goal : List.of(Goal.FEWEST_NODES, Goal.empty(List.of(name)), Goal.PLACE_PENDING)) {
        PlanResult plan = saved.plan(PlanRequest.of(goal));
        if (plan.byHand().verdict() == ByHand.Verdict.COMES_TRUE && !(plan.plan().isEmpty() && plan.emptiedNodes().isEmpty())) {
          check(moment, goal.name(), plan, anyway, cluster -> cluster.carryOut(plan));
        }
      }
    }
  }

  private void check(Moment moment, String question, Answer answer, Map<String, Long> allowed, Consumer<LivingCluster> action) {
    if (!moment.atRest && answer.guesses().stream().anyMatch(guess -> guess.endsWith("wait for them, and ask again"))) {
      advisedToWait.add(moment.seed);
      counts.merge(question + " in doubt", 1, Integer::sum);
      return;
    }
    counts.merge(moment.atRest ? "at rest" : question, 1, Integer::sum);
    try (var cluster = moment.reach()) {
      action.accept(cluster);
      cluster.comeToRest();
      Map<String, Long> pending = cluster.pending();
      if (pending.entrySet().stream().anyMatch(app -> app.getValue() > allowed.getOrDefault(app.getKey(), 0L))) {
        failures.add("%s (%s), %s: pending %s instead of %s%n%s".formatted(moment, cluster, question, pending, allowed, answer));
      }
    }
  }
}
