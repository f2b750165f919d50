package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.SETTLE;
import static io.berth.queues.scenarios.queues.SharedCluster.cluster;
import static io.berth.queues.scenarios.queues.SharedCluster.evicted;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.many;
import static io.berth.queues.scenarios.queues.SharedCluster.placed;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.Status;
import io.berth.framework.VictimExtensions;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.simulator.WriteInterceptor.Verb;
import io.berth.simulator.faults.WriteFault;
import io.fabric8.kubernetes.api.model.NodeConditionBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The triggers of a round of reclaims, and the state that one round passes on to the next. */
final class ReclaimRoundScenarioTest {
  private final NodeGate gate = new NodeGate();
  private Handle handle;

  /** Counts its calls, and keeps pods off n1 until it is opened. Opening wakes no pod, so a round is the first to see the room. */
  private static final class NodeGate implements FilterPlugin {
    boolean open;
    int calls;

    @Override
    public String name() {
      return "NodeGate";
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      calls++;
      return open || !node.name().equals("n1") ? Status.SUCCESS : Status.unresolvable("closed");
    }
  }

  private static Scenario withTwoVictims(WriteFault fault) {
    return cluster(1, 1).with(queue("a", "", 2), queue("b", "", 0)).running(in("b", "b0", 1).on("n0"), in("b", "b1", 1).on("n1"))
        .when("deletions fail", stage -> stage.faults().arm(fault.on(Verb.DELETE))).arrives(many("a", 1)).after(Duration.ofMinutes(1));
  }

  @Test
  void anotherVictimIsChosenAfterFiveFailedEvictions() {
    withTwoVictims(WriteFault.failing().when(request -> request.name().equals("b1"))).then(evicted("b0")).then(placed("a", 1)).run();
  }

  @Test
  void anotherVictimIsChosenIfOneIsReportedGoneButKeepsRunning() {
    withTwoVictims(WriteFault.conflicting().when(request -> request.name().equals("b1"))).then(evicted("b0")).then(placed("a", 1)).run();
  }

  @Test
  void aVictimWhoseEvictionFailedRemainsTheLastResort() {
    var failing = new AtomicBoolean(true);
    withTwoVictims(WriteFault.failing().when(request -> failing.get())).then(placed("a", 0))
        .when("deletions work again", stage -> failing.set(false)).after(Duration.ofMinutes(1))
        .then(placed("b", 1)).then(placed("a", 1)).run();
  }

  @Test
  void pluginsLearnOfAVictimThatStaysBecauseOtherRoomCameFree() {
    List<String> spared = new ArrayList<>();
    var listener = new VictimExtensions() {
      @Override
      public String name() {
        return "Spared";
      }

      @Override
      public void forgetVictims(PodInfo preemptor, String nodeName, List<PodInfo> victims) {
        victims.forEach(victim -> spared.add(victim.name()));
      }

      @Override
      public PreemptionEligibility podEligibleToPreempt(PodInfo pod, String nominatedNodeName) {
        return PreemptionEligibility.ELIGIBLE;
      }
    };
    cluster(2).using(listener).with(queue("a", "", 2), queue("b", "", 0)).running(many("b", 2, "n0"))
        .when("deletions fail", stage -> stage.faults().arm(WriteFault.failing().on(Verb.DELETE)))
        .arrives(many("a", 1)).after(Duration.ofSeconds(3))
        .when("b0 ends", stage -> stage.cluster().remove(stage.cluster().pod("b0"))).after(SETTLE)
        .then(placed("a", 1)).then(stage -> assertThat(spared).containsExactly("b1")).run();
  }

  @Test
  void aPodThatLosesFreeRoomAsksAgainBeforeItPreempts() {
    cluster(3, 1).using(gate).with(queue("a", "", 3), queue("b", "", 0)).running(many("a", 1, "n0")).running(many("b", 2, "n0"))
        .after(SETTLE).arrives(pod("starts-a-round")).after(Duration.ofMillis(100))
        .arrives(in("a", "high0", 1).priority(9), in("a", "high1", 1).priority(9)).after(Duration.ofMillis(100))
        .when("there is room for one", stage -> gate.open = true).after(SETTLE).then(evicted("b1")).then(placed("high", 2)).run();
  }

  @Test
  void anotherPluginsTrialLeavesAReplacementProtected() {
    cluster(1, 1).with(queue("a", "", 2), queue("b", "", 0)).running(many("b", 1, "n0"))
        .using(gate.name(), given -> {
          handle = given;
          return gate;
        })
        .arrives(many("a", 2)).after(SETTLE).then(evicted("b0"))
        .when("a round starts", stage -> stage.changeNode("n0", node -> node.editMetadata().addToLabels("disk", "ssd").endMetadata()))
        .after(Duration.ofMillis(100))
        .when("the replacement finds room", stage -> {
          gate.open = true;
          stage.create(in("b", "b0", 1));
        })
        .after(SETTLE).then(stage -> assertThat(stage.pod("b0")).isOn("n1"))
        .when("a trial removes it", stage -> handle.planning().trial(trial -> {
          trial.remove(handle.pod("default/b0"));
          return assertThat(trial.place(handle.pod("default/a1"), "n1").isSuccess()).isTrue();
        }))
        .after(SETTLE).then(stage -> assertThat(stage.pod("a1")).isPendingBecause("already reclaimed once")).run();
  }

  private static Consumer<Stage> heartbeat(int second) {
    return stage -> stage.changeNode("n0", node -> node.editStatus().withConditions(new NodeConditionBuilder().withType("Ready")
        .withStatus("True").withLastHeartbeatTime("2026-01-01T00:00:" + second + "Z").build()).endStatus());
  }

  @Test
  void aHeartbeatStartsNoRound() {
    cluster(1, 2).using(gate).with(queue("a", "", 3), queue("b", "", 0)).running(many("b", 1, "n0"))
        .when("n0 reports", heartbeat(10)).arrives(in("a", "a0", 2), in("a", "a1", 1).nodeSelector("disk", "ssd"))
        .after(SETTLE).then(stage -> gate.calls = 0)
        .when("n0 reports again", heartbeat(20)).after(SETTLE).then(stage -> assertThat(gate.calls).isZero())
        .when("n0 gets a label", stage -> stage.changeNode("n0", node -> node.editMetadata().addToLabels("disk", "ssd").endMetadata()))
        .after(SETTLE).then(evicted("b0")).run();
  }
}
