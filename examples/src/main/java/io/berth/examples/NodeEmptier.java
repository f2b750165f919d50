package io.berth.examples;

import io.berth.framework.Cancellation;
import io.berth.framework.Timers;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.Opsche;
import io.berth.opsche.enforce.PlanState;
import io.berth.opsche.snapshot.Pods;
import io.berth.scheduler.Explanation.NodeExplanation;
import io.berth.scheduler.Scheduler;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Empties a cordoned node with one plan for each pod, so that limits on moves, disruption budgets and ordered StatefulSets only slow it
 * down. Each replacement has its node reserved before the old pod is evicted.
 */
final class NodeEmptier {
  private static final Duration PAUSE = Duration.ofSeconds(10);
  private static final int MAX_FAILURES = 6;

  private final Scheduler scheduler;
  private final Timers timers;
  private final String node;
  private final Cancellation stop;
  /** The reason for each pod that cannot move, by {@code namespace/name}. */
  private final Map<String, String> staying = new TreeMap<>();
  private final Map<String, Integer> failures = new HashMap<>();

  NodeEmptier(Scheduler scheduler, Timers timers, String node, Cancellation stop) {
    this.scheduler = scheduler;
    this.timers = timers;
    this.node = node;
    this.stop = stop;
  }

  /** Moves pods until none is left to try, and returns those that stay, each with its reason. Call it once the scheduler is ready. */
  CompletionStage<Map<String, String>> empty() {
    return betweenPlans(() -> {
      List<String> pods = podsOnNode();
      staying.keySet().retainAll(pods);
      if (staying.keySet().containsAll(pods)) {
        return CompletableFuture.completedStage(staying);
      }
      CompletionStage<Void> round = CompletableFuture.completedStage(null);
      for (String pod : pods.stream().filter(key -> !staying.containsKey(key)).toList()) {
        round = round.thenCompose(previous -> betweenPlans(() -> move(pod)));
      }
      return round.thenCompose(done -> pause()).thenCompose(done -> empty());
    });
  }

  private List<String> podsOnNode() {
    return Stream.ofNullable(scheduler.updateSnapshot().node(node)).flatMap(info -> info.pods().stream())
        .filter(pod -> !Pods.isNodeAgent(pod) && !pod.terminating()).map(PodInfo::key).sorted().toList();
  }

  private CompletionStage<Void> move(String pod) {
    String target = bestOtherNode(pod).orElse(null);
    if (target == null) {
      countFailure(pod, "this scheduler has no other node for it");
      return CompletableFuture.completedStage(null);
    }
    Opsche plugin = scheduler.plugin(Opsche.class);
    return plugin.submit(Map.of(pod, target), stop).thenAccept(result -> {
      PlanState state = result.event().state();
      if (state == PlanState.FAILED || state == PlanState.TIMED_OUT) {
        countFailure(pod, result.event().reason());
      } else if (state != PlanState.DONE && !result.retryable()) {
        staying.put(pod, result.event().reason());
      }
    });
  }

  /** A failure may pass, like a lost target, or last, like a missing right to evict. */
  private void countFailure(String pod, String reason) {
    if (failures.merge(pod, 1, Integer::sum) >= MAX_FAILURES) {
      staying.put(pod, reason);
    }
  }

  /** This is the place for an optimiser of your own. An explanation ties a pod with allocated claims to its node, unlike a plan. */
  private Optional<String> bestOtherNode(String pod) {
    return scheduler.explain(pod).filter(explanation -> node.equals(explanation.nodeName())).stream()
        .flatMap(explanation -> explanation.nodes().stream())
        .filter(other -> other.fits() && !other.nodeName().equals(node))
        .max(Comparator.comparingLong(NodeExplanation::total)).map(NodeExplanation::nodeName);
  }

  /** Runs a step on the scheduler's thread when no plan is under way, since a plan may close nodes for a while. */
  private <T> CompletionStage<T> betweenPlans(Supplier<CompletionStage<T>> step) {
    return scheduler
        .call(() -> scheduler.plugin(Opsche.class).state() == PlanState.IDLE ? step.get() : pause().thenCompose(over -> betweenPlans(step)))
        .thenCompose(stage -> stage);
  }

  private CompletionStage<Void> pause() {
    var over = new CompletableFuture<Void>();
    timers.schedule(PAUSE, () -> over.complete(null));
    return over;
  }
}
