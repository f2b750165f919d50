package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.SETTLE;
import static io.berth.queues.scenarios.queues.SharedCluster.cluster;
import static io.berth.queues.scenarios.queues.SharedCluster.evicted;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.placed;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.NodeToStatus;
import io.berth.framework.PluginFactory;
import io.berth.framework.PostFilterPlugin;
import io.berth.framework.PostFilterResult;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.Status;
import io.berth.framework.VictimEligibility;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.preemption.DefaultPreemption;
import io.berth.preemption.DefaultPreemptionArgs;
import io.berth.preemption.PreemptionEvaluator;
import io.berth.preemption.PreemptionRules;
import io.berth.queues.scenarios.FairShareSettings;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A user's filters, victim rules and preemption beside queues. Each retry must come long before the periodic one of five minutes. */
final class OwnPluginsScenarioTest {
  private static final VictimEligibility UNLESS_SAVING = (pod, victim, node) -> victim.labels().containsKey("saving")
      ? PreemptionEligibility.notEligible("a checkpoint is being written") : PreemptionEligibility.ELIGIBLE;

  private static void endCheckpoint(Stage stage) {
    stage.changePod("old", pod -> pod.editMetadata().removeFromLabels("saving").endMetadata());
  }

  /** Rejects a node while one of its pods has the label {@code saving}. It comes after the filter for resources. */
  private record QuietDisks() implements FilterPlugin, EnqueueExtensions {
    @Override
    public String name() {
      return "QuietDisks";
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return node.pods().stream().anyMatch(other -> other.labels().containsKey("saving")) ? Status.unschedulable("the disk is busy")
          : Status.SUCCESS;
    }

    @Override
    public List<ClusterEventWithHint<?>> eventsToRegister() {
      return List.of(ClusterEventWithHint.on(EventResource.ASSIGNED_POD, ActionType.UPDATE_POD_LABEL.or(ActionType.DELETE)));
    }
  }

  private record Checkpoints() implements PreemptionExtensions, EnqueueExtensions {
    @Override
    public String name() {
      return "Checkpoints";
    }

    @Override
    public VictimEligibility victimsOf(PodInfo preemptor) {
      return UNLESS_SAVING;
    }

    @Override
    public List<ClusterEventWithHint<?>> eventsToRegister() {
      return List.of(ClusterEventWithHint.on(EventResource.ASSIGNED_POD, ActionType.UPDATE_POD_LABEL));
    }
  }

  private record SpotPreemption(PreemptionEvaluator evaluator) implements PostFilterPlugin {
    static SpotPreemption of(Handle handle) {
      return new SpotPreemption(PreemptionEvaluator.builder(handle, "Spot")
          .possibleVictims((pod, node) -> node.pods().stream().filter(other -> other.labels().containsKey("spot")).toList()).build());
    }

    @Override
    public String name() {
      return "Spot";
    }

    @Override
    public CompletionStage<PostFilterResult> postFilter(CycleState state, PodInfo pod, NodeToStatus statuses, Cancellation cancellation) {
      return CompletableFuture.completedFuture(evaluator.preempt(state, pod, statuses));
    }
  }

  private static Scenario twoQueues(int gpus) {
    return cluster(FairShareSettings.withoutMinRuntimes(Map.of()), gpus).with(queue("a", "", gpus), queue("b", "", 0));
  }

  @Test
  void aSecondPreemptionPluginStartsNoLoop() {
    twoQueues(2).using("Spot", SpotPreemption::of).running(in("a", "low", 1).restartPolicy("Never").on("n0")).after(Duration.ofMinutes(3))
        .arrives(in("a", "large", 4).priority(50), in("a", "fits", 1)).after(SETTLE).then(placed("fits", 1)).then(evicted()).run();
  }

  @Test
  void aReclaimNamesTheFilterThatRefusesItAndFollowsItsEvents() {
    twoQueues(2).using(new QuietDisks()).running(in("a", "old", 1).label("saving", "").on("n0"), in("b", "loan", 1).on("n0"))
        .after(Duration.ofMinutes(3)).arrives(in("a", "new", 1)).after(SETTLE)
        .then(stage -> assertThat(stage.pod("new").first().message()).contains("QuietDisks", "the disk is busy")).then(evicted())
        .when("the checkpoint is written", OwnPluginsScenarioTest::endCheckpoint).after(SETTLE).then(evicted("loan")).then(placed("new", 1))
        .run();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void aJobFollowsTheEventsOfTheRuleThatProtectsItsVictim(String queueOfVictim) {
    playCheckpoint(twoQueues(1).using(new Checkpoints()), queueOfVictim);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void afterALambdaAJobFollowsTheLabelsOfRunningPods(String queueOfVictim) {
    PluginFactory withLambda = DefaultPreemption.factory(DefaultPreemptionArgs.DEFAULT, PreemptionRules.UPSTREAM.andVictim(UNLESS_SAVING));
    playCheckpoint(twoQueues(1).without(DefaultPreemption.NAME).using(DefaultPreemption.NAME, withLambda), queueOfVictim);
  }

  private static void playCheckpoint(Scenario scenario, String queueOfVictim) {
    scenario.running(in(queueOfVictim, "old", 1).label("saving", "").on("n0")).after(Duration.ofMinutes(3))
        .arrives(in("a", "new", 1).priority(50)).after(SETTLE).then(evicted())
        .when("the checkpoint is written", OwnPluginsScenarioTest::endCheckpoint).after(SETTLE).then(evicted("old")).then(placed("new", 1))
        .run();
  }
}
