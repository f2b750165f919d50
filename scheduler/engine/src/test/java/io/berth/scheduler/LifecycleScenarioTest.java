package io.berth.scheduler;

import static io.berth.scheduler.fake.Plugins.profile;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.berth.framework.Handle;
import io.berth.framework.LifecycleExtensions;
import io.berth.framework.Profile;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.scheduler.fake.FakeCluster;
import io.berth.scheduler.fake.SchedulerHarness;
import io.berth.testkit.FakeTimers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

final class LifecycleScenarioTest {
  private final List<String> calls = new ArrayList<>();
  private final List<Handle> handles = new ArrayList<>();
  private Set<String> failing = Set.of();

  private final class Poller implements LifecycleExtensions {
    private final String name;
    private final Handle handle;

    Poller(String name, Handle handle) {
      this.name = name;
      this.handle = handle;
      handles.add(handle);
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public void start() {
      call("start");
      handle.every(Duration.ofSeconds(10), () -> call("poll"));
    }

    @Override
    public void close() {
      call("close");
    }

    private void call(String method) {
      calls.add(method + " " + name);
      if (failing.contains(method + " " + name)) {
        throw new IllegalStateException("no connection");
      }
    }
  }

  private Profile pollers() {
    return profile("default-scheduler").enable("A", handle -> new Poller("A", handle)).enable("B", handle -> new Poller("B", handle))
        .build();
  }

  @Test
  void pluginsStartInOrderPollAndCloseInReverseDespiteFailures() {
    failing = Set.of("poll A", "close B");
    var harness = new SchedulerHarness(pollers()).advance(Duration.ofSeconds(25));

    harness.scheduler().close();
    harness.scheduler().close();
    harness.time.advance(Duration.ofMinutes(1));

    assertThat(calls).containsExactly("start A", "start B", "poll A", "poll B", "poll A", "poll B", "close B", "close A");
    assertThat(harness.time.waitingTimers()).isZero();
  }

  @Test
  void aStandbyFollowsTheClusterAndActsOnlyWhenItIsStarted() {
    var harness = SchedulerHarness.standby(pollers()).given(node("n").capacity("pods", "9").obj(), pod("p").obj());
    harness.advance(Duration.ofMinutes(1));
    assertThat(harness.scheduler().notReadyReason()).isEmpty();
    assertThat(harness.waiting("p").place()).isEqualTo(PendingPod.Place.ACTIVE);
    assertThat(calls).isEmpty();

    harness.scheduler().start();
    harness.scheduler().startStandby();

    assertThat(harness.run().nodeOf("p")).isEqualTo("n");
    assertThat(calls).containsExactly("start A", "start B");
  }

  @Test
  void pluginsDoNotStartBeforeTheFirstListsButAreClosed() {
    var harness = SchedulerHarness.unsynced(pollers());

    harness.scheduler().close();
    harness.time.run();

    assertThat(calls).containsExactly("close B", "close A");
  }

  @Test
  void pluginsStartAfterTheTasksThatWerePostedDuringTheLists() {
    var harness = SchedulerHarness.unsynced(pollers());
    Executor thread = handles.get(0).schedulingExecutor();

    thread.execute(() -> thread.execute(() -> calls.add("posted")));
    harness.cluster.sink(ResourceKind.NODES).synced();
    harness.cluster.sink(ResourceKind.PODS).synced();
    harness.run();

    assertThat(calls).containsExactly("posted", "start A", "start B");
  }

  @Test
  void aFailedStartMakesTheSchedulerUnhealthy() {
    failing = Set.of("start A");
    var harness = new SchedulerHarness(pollers()).given(node("n1").obj(), pod("p").obj());

    assertThat(harness.scheduler().problem()).hasValueSatisfying(problem -> assertThat(problem).contains("plugin A", "no connection"));
    assertThat(harness.nodeOf("p")).isEmpty();
  }

  @Test
  void aFactorysTaskWaitsForTheStart() {
    var time = new FakeTimers();
    Profile profile = profile("default-scheduler").enable("A", handle -> {
      handle.schedulingExecutor().execute(() -> calls.add("closed: " + handle.planning().isClosed()));
      time.run(); // as a real thread would, while other plugins are created
      return new Poller("A", handle);
    }).build();
    Scheduler scheduler = Scheduler.builder().cluster(new FakeCluster()).singleThreaded(time, time).profile(profile).build();

    scheduler.start();
    scheduler.start();
    time.run();

    assertThat(calls).containsExactly("closed: false", "start A");
    assertThat(SchedulerInvariants.violations(scheduler)).isEmpty();
  }

  @Test
  void aClosedSchedulerIsNotReadyRefusesWritesAndCannotStart() {
    var harness = new SchedulerHarness(pollers()).given(node("n1").obj(), pod("p").on("n1").obj());
    Scheduler scheduler = harness.scheduler();

    scheduler.close();

    assertThat(handles.get(0).writes().delete(ObjectRef.of(ResourceKind.PODS, harness.cluster.pod("p"))).toCompletableFuture())
        .isCompletedWithValueMatching(outcome -> outcome.describe().equals("not sent: the scheduler is closed"));
    assertThat(scheduler.notReadyReason()).hasValue("the scheduler is closed");
    assertThatIllegalStateException().isThrownBy(scheduler::start).withMessageContaining("build a new one");
    assertThat(scheduler.closed().toCompletableFuture()).isNotDone();
    harness.time.run();
    assertThat(scheduler.closed().toCompletableFuture()).isCompleted();
  }

  @Test
  void watchesMayComeFromAnotherSource() {
    var source = new FakeCluster();
    var harness = new SchedulerHarness(builder -> builder.watches(source), pollers());

    source.put(node("only-watched").obj());
    harness.given(node("only-written").obj());

    assertThat(harness.scheduler().updateSnapshot().nodes()).map(node -> node.name()).containsExactly("only-watched");
  }
}
