package io.berth.opsche;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.config.Hold;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.enforce.PlanObserver;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.opsche.solver.Solver;
import io.berth.testkit.FakeHandle;
import io.berth.testkit.FakeTimers;
import io.berth.testkit.PodFixture;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Puts a plugin into the eviction phase of a plan that moves a pod of workload {@code web} from "source" to "target". */
final class ActivePlan {
  static final PodInfo PLANNED = pod("planned").cpu("2").info();
  static final Duration EVICTION_TIMEOUT = Duration.ofDays(1);
  static final Duration POLL = Duration.ofMinutes(10);

  private ActivePlan() {}

  static PodFixture web(PodFixture pod) {
    return pod.ownerReference("apps/v1", "ReplicaSet", "web");
  }

  static Opsche create(Handle handle, Hold hold) {
    Solver solver = (problem, work, stop) -> CompletableFuture.completedStage(Plan.of(
        List.of(new Step(problem.snapshot().pod("victim"), "target"), new Step(problem.snapshot().pod("planned"), "source"))));
    OpscheArgs args = EagerArgs.builder().hold(hold).evictionTimeout(EVICTION_TIMEOUT).evictionPollInterval(POLL).build();
    return (Opsche) Opsche.factory(args, solver, PlanObserver.NONE).create(handle);
  }

  static Opsche install(Handle handle, Hold hold) {
    return install((FakeHandle) handle, create(handle, hold));
  }

  static Opsche install(FakeHandle handle, Opsche plugin) {
    PodFixture victim = web(pod("victim")).cpu("1").on("source");
    handle.cache().nodes(node("source").cpu("2"), node("target").cpu("1")).pods(victim);
    handle.objects(ResourceKind.PODS).add(victim.obj()).add(PLANNED.pod());
    handle.podWaits(PodWait.queued(PLANNED, PodWait.Stage.SCHEDULING, FakeTimers.START, List.of()));
    var result = plugin.postFilter(new CycleState(), PLANNED, null, Cancellation.NEVER);
    handle.time().run();
    assertThat(result).isCompletedWithValueMatching(answer -> answer.status().isSuccess());
    return plugin;
  }
}
