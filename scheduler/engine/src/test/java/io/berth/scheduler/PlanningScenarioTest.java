package io.berth.scheduler;

import static io.berth.scheduler.fake.Plugins.cpuFilter;
import static io.berth.scheduler.fake.Plugins.filter;
import static io.berth.scheduler.fake.Plugins.postFilter;
import static io.berth.scheduler.fake.Plugins.profile;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.Plugin;
import io.berth.framework.PostFilterResult;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.Profile;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.framework.usage.Usage;
import io.berth.scheduler.fake.SchedulerHarness;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlanningScenarioTest {
  private Handle handle;
  private Usage<String> byNode;

  private SchedulerHarness start(Plugin... plugins) {
    Profile.Builder profile = profile("default-scheduler").enable("Cpu", given -> {
      handle = given;
      byNode = given.usage(PodInfo::nodeName);
      return cpuFilter("Cpu");
    });
    Arrays.stream(plugins).forEach(plugin -> profile.enable(plugin.name(), given -> plugin));
    return new SchedulerHarness(profile.build())
        .given(node("n1").cpu("4").obj(), node("n2").cpu("2").obj(), pod("small").cpu("2").on("n1").obj());
  }

  private PodInfo known(String name) {
    return handle.pod("default/" + name);
  }

  @Test
  void aTrialSeesItsOwnStepsAndIsRolledBackAfterAnException() {
    SchedulerHarness harness = start().given(pod("big").cpu("4").obj());
    List<NodeInfo> before = handle.planning().currentSnapshot().nodes();

    assertThatThrownBy(() -> handle.planning().trial(trial -> {
      assertThat(trial.place(known("big"), "n1").plugin()).isEqualTo("Cpu");
      trial.remove(known("small"));
      assertThat(trial.place(known("big"), "n1")).isEqualTo(Status.SUCCESS);
      assertThat(trial.fits(known("small"), List.of("n1", "n2", "n3")).values()).map(Status::isSuccess).containsExactly(false, true, false);
      assertThat(trial.place(known("small"), "n2")).isEqualTo(Status.SUCCESS);
      assertThat(byNode.keys()).containsExactlyInAnyOrder("n1", "n2");
      return trial.place(known("small"), "n1");
    })).hasMessage("pod default/small is on a node in this trial; remove it first");

    assertThat(handle.snapshot().nodes()).isEqualTo(before);
    assertThat(byNode.keys()).containsExactlyInAnyOrder("n1", "");
    assertThat(harness.run().cluster.bindings()).isEmpty();
  }

  @Test
  void aNominationHoldsRoomUntilTheTrialRemovesItsPod() {
    start().given(pod("big").cpu("4").obj());
    assertThat(handle.planning().nominate(known("big"), "n1", List.of(known("small")))).isEqualTo(Status.SUCCESS);
    PodInfo other = pod("other").cpu("1").info();

    Trial kept = handle.planning().trial(trial -> {
      assertThat(trial.fits(other, "n1").isRejected()).isTrue();
      trial.remove(known("big"));
      assertThat(trial.fits(other, "n1")).isEqualTo(Status.SUCCESS);
      return trial;
    });

    assertThat(handle.nominator().nominatedNode(known("big").uid())).isEqualTo("n1");
    assertThatThrownBy(kept::snapshot).hasMessageStartingWith("the trial is over");
  }

  @Test
  void anActivationDuringATrialTakesEffectAfterIt() {
    SchedulerHarness harness = start().given(pod("big").cpu("4").obj());
    PendingPod.Place during = handle.planning().trial(trial -> {
      handle.activate(known("big"));
      return harness.waiting("big").place();
    });
    assertThat(during).isEqualTo(PendingPod.Place.UNSCHEDULABLE);
    assertThat(harness.waiting("big").place()).isEqualTo(PendingPod.Place.ACTIVE);
  }

  @ParameterizedTest
  @CsvSource({"1, 1, ''", "4, 0, n3"})
  void laterPostFilterPluginsRunOnlyIfThePodFailsOnTheNewSnapshot(String cpu, int calls, String bound) {
    CompletableFuture<PostFilterResult> pending = new CompletableFuture<>();
    List<String> asked = new ArrayList<>();
    SchedulerHarness harness = start(postFilter("First", (pod, stop) -> pending), postFilter("Second", (pod, stop) -> {
      asked.add(pod.name());
      return new CompletableFuture<>();
    }));
    harness.given(pod("big").cpu("4").obj()).given(node("n3").cpu(cpu).obj());
    assertThat(handle.planning().currentSnapshot().nodes()).hasSize(3);

    pending.complete(PostFilterResult.unschedulable());

    assertThat(harness.run().nodeOf("big")).isEqualTo(bound);
    assertThat(asked).hasSize(calls);
  }

  @Test
  void planningInFilterFailsThePodWithAdvice() {
    SchedulerHarness harness = start(filter("Early", (pod, node) -> handle.planning().trial(trial -> Status.SUCCESS)));
    assertThat(harness.given(pod("p").obj()).cluster.conditionMessage("p")).contains("inside a scheduling cycle; call it in PostFilter");
  }

  @ParameterizedTest
  @CsvSource({"false, n1", "true, n2"})
  void preFilterRulesOutTheNominatedNodeOnlyOnRequest(boolean restricts, String bound) {
    record OnlySecondNode(String name, boolean restrictsNominatedNode) implements PreFilterPlugin {
      @Override
      public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
        return PreFilterDecision.only(Set.of("n2"));
      }
    }
    assertThat(start(new OnlySecondNode("Only", restricts)).given(pod("p").nominatedNodeName("n1").obj()).nodeOf("p")).isEqualTo(bound);
  }

  @Test
  void aNominationAndItsWithdrawalReachThePodStatus() {
    SchedulerHarness harness = start().given(pod("big").cpu("4").obj());
    handle.planning().nominate(known("big"), "n1", List.of());
    handle.planning().withdraw(known("big"), "n2", List.of());
    assertThat(harness.run().cluster.pod("big").getStatus().getNominatedNodeName()).isEqualTo("n1");

    handle.planning().withdraw(known("big"), "n1", List.of());
    assertThat(harness.run().cluster.pod("big").getStatus().getNominatedNodeName()).isNullOrEmpty();
  }
}
