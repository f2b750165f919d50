package io.berth.conformance;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.NodeToStatus;
import io.berth.framework.NominationExtensions;
import io.berth.framework.NominationLoss;
import io.berth.framework.PostFilterPlugin;
import io.berth.framework.PostFilterResult;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.VictimExtensions;
import io.berth.framework.model.PodInfo;
import io.berth.profile.DefaultProfile;
import io.berth.testkit.PodFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The order in which the complete scheduler calls NominationExtensions and VictimExtensions. */
@Tag("preemption")
class NominationStepsScenarioTest {

  private final List<String> calls = new ArrayList<>();

  private final class Recorder implements NominationExtensions, VictimExtensions, PostFilterPlugin {
    @Override
    public String name() {
      return "Recorder";
    }

    @Override
    public Object prepareNomination(CycleState state, PodInfo pod, String nodeName, List<PodInfo> victims) {
      calls.add("prepare " + victims.stream().map(PodInfo::name).toList());
      return "data";
    }

    @Override
    public void addNomination(PodInfo pod, String nodeName, @Nullable Object data) {
      calls.add("add " + nodeName + " " + data);
    }

    @Override
    public void removeNomination(PodInfo pod, String nodeName, NominationLoss reason) {
      calls.add("remove " + nodeName + " " + reason);
    }

    @Override
    public void assumeVictim(PodInfo victim) {
      calls.add("victim " + victim.name());
    }

    @Override
    public PreemptionEligibility podEligibleToPreempt(PodInfo pod, String nodeName) {
      calls.add("eligible [" + nodeName + "]");
      return PreemptionEligibility.ELIGIBLE;
    }

    @Override
    public CompletionStage<PostFilterResult> postFilter(CycleState state, PodInfo pod, NodeToStatus statuses, Cancellation cancellation) {
      return CompletableFuture.completedStage(PostFilterResult.nominate("n2"));
    }
  }

  private final SteppedScheduler scheduler =
      new SteppedScheduler(DefaultProfile.profile().toBuilder().enable("Recorder", handle -> new Recorder()).build());

  private void schedule(PodFixture pod) {
    scheduler.cluster().create(node("n1").cpu("1").obj());
    scheduler.cluster().create(pod("low").priority(1).cpu("1").on("n1").obj());
    scheduler.cluster().create(pod.cpu("1").obj());
    cycle();
  }

  private void cycle() {
    scheduler.settle();
    scheduler.cycle();
    scheduler.settle();
  }

  @AfterEach
  void close() {
    scheduler.check();
    scheduler.close();
  }

  @Test
  void aPreemptionIsPreparedAddedAndRemoved() {
    schedule(pod("high").priority(10));
    cycle();

    assertThat(calls).containsExactly("eligible []", "prepare [low]", "add n1 data", "victim low", "remove n1 BOUND");
  }

  @Test
  void aNominationFromTheStatusHasNoDataAndIsReplacedWithoutARemoval() {
    schedule(pod("high").priority(10).nominatedNodeName("n1"));

    assertThat(calls).containsExactly("add n1 null", "eligible [n1]", "prepare [low]", "add n1 data", "victim low");
  }

  @Test
  void aNominationWithoutPreemptionIsPreparedTooAndRemovesTheOldOneFirst() {
    schedule(pod("equal").priority(1).nominatedNodeName("n1"));

    assertThat(calls).containsExactly("add n1 null", "eligible [n1]", "prepare []", "remove n1 REPLACED", "add n2 data");
  }
}
