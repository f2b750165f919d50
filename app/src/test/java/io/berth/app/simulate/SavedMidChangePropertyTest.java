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
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Saves a {@link LivingCluster}, asks each question of the saved state, and carries each yes out in the cluster that runs on. No app may
 * end with more pending pods than if nothing had been done. Every yes is carried out at once, whatever assumptions it lists.
 */
class SavedMidChangePropertyTest {

  private static final int FIRST_SEED = Integer.getInteger("midChange.seed", 0);
  private static final int SEEDS = Integer.getInteger("midChange.seeds", 1);

  /**
   * These always run: a yes to each question, a UID that is given twice, a node that leaves after a restart, a rollout that a drain stalls,
   * a pod that returns between two moves, a node that starts between the ends of two pods, and a choice between equally good nodes.
   */
  private static final List<Integer> FIXED_SEEDS = List.of(52, 30, 45, 69, 100, 13, 73);

  private final Map<String, Integer> counts = new TreeMap<>();
  private final List<String> failures = new ArrayList<>();

  @Test
  void noPodStaysPendingBecauseOfAYes() {
    for (int seed : Stream.concat(FIXED_SEEDS.stream(), IntStream.range(FIRST_SEED, FIRST_SEED + SEEDS).boxed()).distinct().toList()) {
      askAndCarryOut(seed);
    }

    assertThat(failures).as("among the yeses %s", counts).isEmpty();
    assertThat(counts).containsKeys("drain", "zone", "headroom", "nodes", "fewest-nodes", "empty-nodes");
  }

  private void askAndCarryOut(int seed) {
    try (var untouched = new LivingCluster(seed)) {
      WhatIf saved = WhatIf.of(untouched.save());
      String name = untouched.nodes().get(seed % untouched.nodes().size());
      Node node = untouched.node(name);
      untouched.comeToRest();
      Map<String, Long> anyway = untouched.pending();

      DrainResult drain = saved.drain(name);
      if (drain.drainable()) {
        check(seed, "drain", drain, anyway, cluster -> cluster.drain(drain.order()));
      }
      ZoneLoss loss = saved.loseZone(node.getMetadata().getLabels().get("topology.kubernetes.io/zone"));
      if (loss.survives()) {
        check(seed, "zone", loss, anyway, cluster -> cluster.lose(loss.nodes()));
      }
      IntFunction<Sample> extra = replicas -> new Sample().workload("Deployment", "extra", "replicas: " + replicas, 1 + seed % 3, "");
      Headroom room = saved.headroom(LivingCluster.read(extra.apply(1)).get(0).object());
      if (room.replicas() > 0) {
        check(seed, "headroom", room, anyway, cluster -> cluster.apply(extra.apply(room.replicas())));
      }
      NodesNeeded needed = saved.nodesNeeded(name);
      if (needed.pending().isEmpty()) {
        check(seed, "nodes", needed, Map.of(), cluster -> cluster.buy(needed.nodes(), node));
      }
      for (Goal goal : List.of(Goal.FEWEST_NODES, Goal.empty(List.of(name)), Goal.PLACE_PENDING)) {
        PlanResult plan = saved.plan(PlanRequest.of(goal));
        if (plan.byHand().verdict() == ByHand.Verdict.COMES_TRUE && !(plan.plan().isEmpty() && plan.emptiedNodes().isEmpty())) {
          check(seed, goal.name(), plan, anyway, cluster -> cluster.carryOut(plan));
        }
      }
    }
  }

  private void check(int seed, String question, Answer answer, Map<String, Long> allowed, Consumer<LivingCluster> action) {
    counts.merge(question, 1, Integer::sum);
    try (var cluster = new LivingCluster(seed)) {
      action.accept(cluster);
      cluster.comeToRest();
      Map<String, Long> pending = cluster.pending();
      if (pending.entrySet().stream().anyMatch(app -> app.getValue() > allowed.getOrDefault(app.getKey(), 0L))) {
        failures.add("seed %s (%s), %s: pending %s instead of %s%n%s".formatted(seed, cluster, question, pending, allowed, answer));
      }
    }
  }
}
