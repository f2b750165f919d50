package io.berth.opsche;

import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.config.Hold;
import io.berth.opsche.config.Mode;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.snapshot.Pin;
import io.berth.testkit.FakeHandle;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OpscheTest {
  private final FakeHandle handle = new FakeHandle();
  private final CycleState state = new CycleState();

  private PodInfo replacement(String name) {
    PodInfo pod = ActivePlan.web(pod(name)).cpu("1").info();
    handle.objects(ResourceKind.PODS).add(pod.pod());
    return pod;
  }

  @Test
  void oneOfTwoReplacementsGetsTheLastUnitOfQuota() {
    Opsche plugin = ActivePlan.install(handle, Hold.PLAN_NODES);

    assertThat(plugin.reserve(state, replacement("a"), "target")).isEqualTo(Status.SUCCESS);
    assertThat(plugin.reserve(state, replacement("b"), "target").isRejected()).isTrue();
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theUnitOfADeletedPodPassesOnOnlyIfItWasRefunded(boolean refunded) {
    Opsche plugin = ActivePlan.install(handle, Hold.PLAN_NODES);
    PodInfo first = replacement("a");
    assertThat(plugin.reserve(state, first, "source").isRejected()).isTrue();
    assertThat(plugin.reserve(state, first, "target")).isEqualTo(Status.SUCCESS);
    if (refunded) {
      plugin.unreserve(state, first, "target");
      plugin.unreserve(state, first, "target");
    }
    handle.objects(ResourceKind.PODS).delete(first.pod()).delete(handle.pod("default/victim").pod());
    handle.time().advance(ActivePlan.POLL.plusSeconds(1));

    assertThat(plugin.reserve(state, replacement("b"), "target").isSuccess()).isEqualTo(refunded);
    assertThat(plugin.reserve(state, replacement("c"), "target").isRejected()).isTrue();
  }

  @Test
  void aPlanThatTimesOutLeavesNoTimerOrNominationAndNeverDeletes() {
    ActivePlan.install(handle, Hold.ALL);
    handle.time().advance(ActivePlan.EVICTION_TIMEOUT.plus(OpscheArgs.DEFAULT.failureBackoff()));

    assertThat(handle.recordedWrites().requests()).singleElement().asString().startsWith("evict");
    assertThat(handle.time().waitingTimers()).isZero();
    assertThat(handle.nominator().isEmpty()).isTrue();
    assertThat(handle.recordedMetrics().value("opsche_plan_activations_total")).isOne();
    assertThat(handle.recordedMetrics().value("opsche_runs_total", "timed_out")).isOne();
    assertThat(handle.recordedMetrics().value("opsche_plan_active")).isZero();
  }

  @Test
  void profilesShareOneRun() {
    Opsche first = ActivePlan.create(handle, Hold.ALL);
    Opsche second = ActivePlan.create(handle.profileName("batch"), Hold.ALL);
    ActivePlan.install(handle, first);
    PodInfo other = pod("other").schedulerName("batch").info();

    assertThat(second.preEnqueue(other).isRejected()).isTrue();
    assertThat(second.postFilter(state, other, null, Cancellation.NEVER)).isCompleted();
    assertThat(handle.recordedMetrics().value("opsche_solver_runs_total")).isOne();
  }

  @Test
  void profilesWithDifferentArgumentsAreRefused() {
    ActivePlan.create(handle, Hold.ALL);
    assertThatThrownBy(() -> ActivePlan.create(handle.profileName("batch"), Hold.PLAN_NODES)).hasMessageEndingWith("the same arguments");
  }

  @Test
  void argumentsAreReadInTheSpellingOfConfigurationFiles() {
    OpscheArgs read = OpscheArgs.read(Map.of("mode", "stable-queue", "hold", "all", "planTimeout", "4s", "movable", List.of("jobs")));
    assertThat(read.toBuilder().build()).isNotEqualTo(OpscheArgs.DEFAULT).isEqualTo(
        OpscheArgs.builder().mode(Mode.STABLE_QUEUE).hold(Hold.ALL).planTimeout(Duration.ofSeconds(4)).movable(Set.of(Pin.JOB)).build());
  }

  @Test
  void aFileAndTheBuilderHaveTheSameCautiousDefaults() {
    assertThat(OpscheArgs.read(Map.of())).isEqualTo(OpscheArgs.builder().build()).isEqualTo(
        OpscheArgs.read(Map.of("mode", "periodic", "minPendingTime", "1m", "maxMoves", 2, "protectServices", true, "shareNodes", true)));
    assertThat(OpscheArgs.read(Map.of("minPendingTime", "0s")).minPendingTime()).isZero();
  }

  @Test
  void shareNodesFollowsTheHoldUnlessItIsSet() {
    assertThat(OpscheArgs.read(Map.of("hold", "all")).shareNodes()).isFalse();
    assertThat(OpscheArgs.read(Map.of()).toBuilder().hold(Hold.ALL).build().shareNodes()).isFalse();
    assertThat(OpscheArgs.read(Map.of("shareNodes", false)).toBuilder().build().shareNodes()).isFalse();
    assertThatThrownBy(() -> OpscheArgs.read(Map.of("hold", "all", "shareNodes", true))).hasMessageContaining("cannot be combined");
  }

  @Test
  void allInvalidArgumentsAreReportedTogether() {
    Map<String, ?> args = Map.of("mode", "x", "planTimeout", "0s", "solverTimeout", "soon", "movable", List.of("standalone"), "hlod", 1);
    assertThatThrownBy(() -> OpscheArgs.read(args))
        .hasMessageContainingAll("[scheduling-failure, periodic, stable-queue]", "planTimeout", "\"soon\"", "\"standalone\"", "hlod");
  }

  @Test
  void theSolverIsOneOfTheKnownAndSystemPodsCannotBeMadeMovable() {
    assertThat(OpscheArgs.read(Map.of("solver", "thorough")).toBuilder().build().solver()).isEqualTo("thorough");
    assertThatThrownBy(() -> OpscheArgs.read(Map.of("solver", "magic", "movable", List.of("system"))))
        .hasMessageContainingAll("use one of [local, thorough, cpsat]", "unsupported value \"system\"");
    assertThatThrownBy(() -> OpscheArgs.read(Map.of("solver", "cpsat", "solverCommand", List.of("mine"))))
        .hasMessageContaining("cannot be combined with solverCommand");
  }
}
