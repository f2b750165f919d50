package io.berth.opsche.enforce.internal;

import static io.berth.opsche.enforce.internal.EnforcerBench.web;
import static io.berth.testkit.BerthAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.CycleState;
import io.berth.framework.PodWait;
import io.berth.framework.disruption.EvictionLimits;
import io.berth.framework.disruption.PreemptionExecutor;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.opsche.Opsche;
import io.berth.opsche.enforce.PlanState;
import io.berth.opsche.snapshot.Pin;
import io.berth.opsche.snapshot.Pods;
import io.berth.opsche.solver.Solver;
import io.berth.services.internal.base.WatchedJobs;
import io.berth.testkit.FakeTimers;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The ways in which a run ends, and its effect on the pods outside of its plan. */
class PlanMachineTest {
  private static final Solver NEVER_ANSWERS = (problem, work, stop) -> new CompletableFuture<>();

  private final EnforcerBench bench = new EnforcerBench();
  private final PodInfo planned = bench.pending(pod("planned").cpu("4"));
  private final PodInfo other = pod("other").info();

  private Enforcer moveTwo() {
    return bench.running(web("a", 1).on("source"), web("b", 1).on("source")).start("a>target", "b>target", "planned>source");
  }

  @ParameterizedTest(name = "blocking: {0}")
  @CsvSource({"true, Held", "false, None"})
  void onlyABlockingRunHoldsPodsWhileItSolvesAndNeverAProtectedOne(boolean blocking, String restriction) {
    bench.args.blocking(blocking);

    bench.start(NEVER_ANSWERS);

    assertThat(bench.placeOf(other)).isEqualTo(restriction);
    assertThat(bench.placeOf(pod("vip").label(Pods.PROTECTED_LABEL, "true").info())).isEqualTo("None");
  }

  @Test
  void aCancelledBlockingRunWakesThePodsThatItHasHeldOrRejectedAndNoOthers() {
    bench.args.blocking(true);
    Enforcer enforcer = bench.start(NEVER_ANSWERS);
    bench.heldBy(Opsche.NAME, pod("held"));
    bench.heldBy("Another", pod("held-by-another"));
    bench.waiting(PodWait.queued(pod("rejected").info(), PodWait.Stage.UNSCHEDULABLE, FakeTimers.START, Set.of(Opsche.NAME)));
    bench.waiting(PodWait.queued(pod("in-its-cycle").info(), PodWait.Stage.SCHEDULING, FakeTimers.START, Set.of(Opsche.NAME)));

    assertThat(bench.activatedBy(() -> enforcer.cancelSolving("the queue has changed"))).containsExactly("held", "rejected");
    assertThat(bench.handle.published()).as("for the pod in its cycle").containsExactly(Enforcer.RELEASED);
    assertThat(bench.lastState()).isEqualTo(PlanState.CANCELLED);
  }

  @Test
  void aBlockingRunWakesItsHeldPodsOnceThePlanIsActive() {
    bench.args.blocking(true);
    bench.heldBy(Opsche.NAME, pod("held"));

    assertThat(bench.activatedBy(this::moveTwo)).contains("held");
  }

  @Test
  void anActivePlanIsNotCancelledWithTheSolving() {
    moveTwo().cancelSolving("the queue has changed");

    assertThat(bench.lastState()).isEqualTo(PlanState.EVICTING);
  }

  @Test
  void aSolverThatFailsEndsTheRun() {
    bench.start((problem, work, stop) -> CompletableFuture.failedStage(new IllegalStateException("no licence")));

    assertThat(bench.lastState()).isEqualTo(PlanState.FAILED);
  }

  @Test
  void aPlanThatIsOnlyReportedIsDiscardedWithoutAnEviction() {
    bench.args.limits(new EvictionLimits(0, true));

    moveTwo();

    assertThat(bench.lastState()).isEqualTo(PlanState.DISCARDED);
    assertThat(bench.handle.recordedWrites().requests()).isEmpty();
  }

  @Test
  void anotherPodMayReserveOnlyANodeThatThePlanDoesNotTouch() {
    Enforcer enforcer = moveTwo();

    assertThat(enforcer.reserve(other, "untouched")).isSuccess();
    assertThat(enforcer.reserve(other, "target")).isUnresolvable();
  }

  @ParameterizedTest(name = "with room on {0}: {1}")
  @CsvSource({"target, target", "untouched, OtherNodes"})
  void aPreemptorKeepsItsRoomOnANodeThatThePlanCloses(String node, String place) {
    moveTwo();
    PodInfo preemptor = bench.pending(pod("preemptor"));

    new PreemptionExecutor(bench.handle, "Test").preempt(new CycleState(), preemptor, node, List.of());

    assertThat(bench.placeOf(preemptor)).isEqualTo(place);
  }

  @Test
  void noFurtherPodIsEvictedOnceADestinationIsCordoned() {
    bench.handle.recordedWrites().hold();
    moveTwo();

    bench.handle.cache().nodes(node("target").cpu("4").unschedulable(true));
    bench.handle.recordedWrites().releaseAll();
    bench.pass(1);

    assertThat(bench.handle.recordedWrites().requests()).containsExactly("evict default/a");
    assertThat(bench.lastState()).isEqualTo(PlanState.FAILED);
    assertThat(bench.lastReason()).isEqualTo("node target was cordoned");
  }

  @Test
  void noFurtherPodIsEvictedOnceTheSchedulerHasStopped() {
    bench.handle.recordedWrites().hold();
    moveTwo();

    bench.stopScheduler();
    bench.handle.recordedWrites().releaseAll();
    bench.pass(1);

    assertThat(bench.handle.recordedWrites().requests()).containsExactly("evict default/a");
    assertThat(bench.lastState()).isEqualTo(PlanState.CANCELLED);
  }

  @Test
  void anExceptionWhileAPlanIsCarriedOutEndsItAndOpensItsNodes() {
    moveTwo();
    bench.delete("a", "b");

    bench.failOnceToListWaitingPods(new IllegalStateException("broken"));
    bench.pass(1);

    assertThat(bench.lastState()).isEqualTo(PlanState.FAILED);
    assertThat(bench.placeOf(other)).isEqualTo("None");
  }

  @Test
  void aVictimsGracePeriodAndMarginCountFromItsOwnEviction() {
    bench.handle.recordedWrites().hold();
    moveTwo();
    bench.pass(20);
    bench.handle.recordedWrites().releaseAll();

    bench.pass(59);
    assertThat(bench.lastState()).isEqualTo(PlanState.EVICTING);

    assertThat(bench.pass(2)).as("woken at the end").contains(planned.name());
    assertThat(bench.lastState()).isEqualTo(PlanState.TIMED_OUT);
  }

  @Test
  void thePlanTimeoutCountsFromTheEndOfAJobsBackoff() {
    JobBuilder job = new JobBuilder().withNewMetadata().withName("j").withUid("j").endMetadata()
        .withNewSpec().withCompletions(1).endSpec().withNewStatus().withStartTime(FakeTimers.START.toString()).endStatus();
    bench.args.movable(Set.of(Pin.JOB));
    bench.running(pod("worker").cpu("1").ownerReference("batch/v1", "Job", "j").restartPolicy("Never").on("source"))
        .start("worker>target", "planned>source");
    bench.delete("worker");
    WatchedJobs.of(bench.handle).added(job.build());
    bench.pass(100);

    WatchedJobs.of(bench.handle).added(job.editStatus().withActive(1).endStatus().build());

    bench.pass(29);
    assertThat(bench.lastState()).isEqualTo(PlanState.REALISING);
    bench.pass(2);
    assertThat(bench.lastState()).isEqualTo(PlanState.TIMED_OUT);
  }

  @Test
  void aPlanWhosePodsAreAllBoundAtItsTimeoutIsDone() {
    bench.args.convergenceInterval(Duration.ofMinutes(5));
    bench.start("planned>source");

    bench.bind(planned, "source");
    bench.pass(30);

    assertThat(bench.lastState()).isEqualTo(PlanState.DONE);
  }

  @Test
  void aMemberBesideThePlannedCoreIsHeldUntilTheEvictionsAreOver() {
    bench.handle.podGroups(PodGroupInfo.builder("PodGroup", "default/g").minPods(2).build());
    Stream.of("g-0", "g-1").forEach(name -> bench.pending(pod(name).podGroupName("g").cpu("2")));
    bench.running(web("a", 1).on("source")).start("a>target", "g-0>source", "g-1>source");
    PodInfo elastic = bench.pending(pod("g-2").podGroupName("g").cpu("2"));
    assertThat(bench.placeOf(elastic)).isEqualTo("Held");

    bench.delete("a");
    bench.pass(1);

    assertThat(bench.placeOf(elastic)).isEqualTo("OtherNodes");
  }
}
