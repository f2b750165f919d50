package io.berth.conformance.harm;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.NodeToStatus;
import io.berth.framework.NominatingInfo;
import io.berth.framework.PostFilterPlugin;
import io.berth.framework.PostFilterResult;
import io.berth.framework.Status;
import io.berth.framework.disruption.PreemptionExecutor;
import io.berth.framework.model.PodInfo;
import io.berth.preemption.DefaultPreemption;
import io.berth.scenario.Scenario;
import io.berth.testkit.PodFixture;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The winners' brake also stops a user's PostFilter, which asks no rule, in a profile without queues and with the default gates. */
final class OwnPreemptionBrakeTest {
  /** Evicts a pod of n1 for each failure, although the preemptor is too large for that node. */
  private record Careless(Handle handle, PreemptionExecutor executor) implements PostFilterPlugin {
    @Override
    public String name() {
      return "Careless";
    }

    @Override
    public CompletionStage<PostFilterResult> postFilter(CycleState state, PodInfo pod, NodeToStatus statuses, Cancellation cancellation) {
      List<PodInfo> victim = requireNonNull(handle.snapshot().node("n1")).pods().stream().limit(1).toList();
      Status status = executor.preempt(state, pod, "n1", victim);
      return CompletableFuture.completedFuture(
          new PostFilterResult(status, status.isSuccess() ? NominatingInfo.override("n1") : NominatingInfo.NOOP));
    }
  }

  @Test
  void itEvictsInVainOnlyTwice() {
    Scenario.withNodes(node("n1").cpu("8")).strict().inThisOrderOnly().without(DefaultPreemption.NAME)
        .using("Careless", handle -> new Careless(handle, new PreemptionExecutor(handle, "Careless")))
        .running(IntStream.range(0, 8).mapToObj(i -> pod("small-" + i).cpu("1").on("n1")).toArray(PodFixture[]::new))
        .arrives(pod("large").cpu("9").priority(50)).after(Duration.ofMinutes(55))
        .then(stage -> assertThat(stage.world().removed()).hasSize(2)).run();
  }
}
