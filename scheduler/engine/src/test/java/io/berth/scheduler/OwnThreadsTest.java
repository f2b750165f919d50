package io.berth.scheduler;

import static io.berth.scheduler.fake.Plugins.profile;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.Profile;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import io.berth.scheduler.fake.FakeCluster;
import io.berth.testkit.FakeTimers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class OwnThreadsTest {
  @Test
  void aSchedulerThatIsGivenNoTimeUsesTheMachinesOwn() {
    FakeCluster cluster = new FakeCluster();
    cluster.put(node("n1").obj());
    cluster.put(pod("p").obj());
    CompletableFuture<String> bound = new CompletableFuture<>();
    cluster.bindWith((name, nodeName) -> {
      bound.complete(name + ">" + nodeName + " by " + Thread.currentThread().getName());
      return CompletableFuture.completedFuture(cluster.bindNow(name, nodeName));
    });
    try (Scheduler scheduler = Scheduler.builder().cluster(cluster).profile(profile("default-scheduler").build()).build()) {
      scheduler.start();

      assertThat(bound).succeedsWithin(Duration.ofSeconds(30)).isEqualTo("p>n1 by berth-scheduling-1");
      assertThat(scheduler.healthy()).isTrue();
    }
  }

  @Test
  void whatComesAfterTheEndIsIgnored() {
    OwnThreads time = new OwnThreads();
    time.close();
    CompletableFuture<String> late = new CompletableFuture<>();
    time.schedulingExecutor().execute(() -> late.complete("ran"));
    time.workExecutor().execute(() -> late.complete("ran"));
    time.blockingExecutor("Late").execute(() -> late.complete("ran"));
    time.timers().schedule(Duration.ZERO, () -> late.complete("ran"));

    assertThat(late).isNotDone();
  }

  @Test
  void timersFireAndCanBeTakenBack() {
    try (OwnThreads time = new OwnThreads()) {
      CompletableFuture<String> fired = new CompletableFuture<>();
      assertThat(time.timers().schedule(Duration.ofHours(1), () -> fired.complete("late")).cancel()).isTrue();
      time.timers().schedule(Duration.ZERO, () -> fired.complete("now"));

      assertThat(fired).succeedsWithin(Duration.ofSeconds(30)).isEqualTo("now");
    }
  }

  /** A PreEnqueue plugin that runs an action for each pod, and records that it is closed. */
  private record Acting(String name, Callable<?> action, List<String> closed) implements PreEnqueuePlugin, AutoCloseable {
    @Override
    public Status preEnqueue(PodInfo pod) {
      try {
        action.call();
        return Status.SUCCESS;
      } catch (Exception e) {
        return Status.error(e);
      }
    }

    @Override
    public void close() {
      closed.add(name);
    }
  }

  private static SchedulerBuilder withPod(Profile.Builder profile) {
    FakeCluster cluster = new FakeCluster();
    cluster.put(pod("p").obj());
    return Scheduler.builder().cluster(cluster).profile(profile.build());
  }

  private static Callable<Object> hanging(CompletableFuture<Thread> entered) {
    return () -> {
      entered.complete(Thread.currentThread());
      return new CompletableFuture<>().get();
    };
  }

  private static void assertEnds(CompletableFuture<Thread> thread) throws InterruptedException {
    thread.join().join(30_000);
    assertThat(thread.join().isAlive()).isFalse();
  }

  @Test
  void aStuckThreadIsAProblemUntilItGoesOn() {
    var time = new FakeTimers();
    var entered = new CompletableFuture<Thread>();
    var plugin = new Acting("Slow", () -> entered.isDone() ? "" : hanging(entered).call(), new ArrayList<>());
    try (Scheduler scheduler = withPod(profile("default-scheduler").enable("Slow", handle -> plugin)).timers(time).build()) {
      scheduler.start();
      assertThat(entered).succeedsWithin(Duration.ofSeconds(30));
      time.advance(Duration.ofSeconds(9));
      assertThat(scheduler.problem()).isEmpty();
      time.advance(Duration.ofSeconds(1));
      assertThat(scheduler.problem()).contains("the scheduler's thread has not answered for 10 s; it is stuck in plugin Slow");

      entered.join().interrupt();
      assertThat(CompletableFuture.supplyAsync(scheduler::problem, scheduler.schedulingExecutor()).join()).isEmpty();
    }
  }

  @Test
  void aCallRunsOnTheSchedulersThreadAndPassesOnItsException() {
    try (Scheduler scheduler = withPod(profile("default-scheduler")).build()) {
      assertThat(scheduler.call(() -> Thread.currentThread().getName())).succeedsWithin(Duration.ofSeconds(30))
          .isEqualTo("berth-scheduling-1");
      assertThat(scheduler.call(() -> Integer.parseInt("x"))).failsWithin(Duration.ofSeconds(30))
          .withThrowableThat().withCauseInstanceOf(NumberFormatException.class);
      assertThat(scheduler.healthy()).isTrue();
    }
  }

  @Tag("slow")
  @Test
  void closeFailsTheCallsThatWaitBehindAStuckTaskAndAllLaterOnes() {
    var entered = new CompletableFuture<Thread>();
    Scheduler scheduler = withPod(profile("default-scheduler")).build();
    var stuck = scheduler.call(hanging(entered));
    var behind = scheduler.call(scheduler.queue()::size);
    assertThat(entered).succeedsWithin(Duration.ofSeconds(30));

    scheduler.close();

    assertThat(behind).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("the scheduler is closed");
    assertThat(stuck).failsWithin(Duration.ofSeconds(30)).withThrowableThat().withCauseInstanceOf(InterruptedException.class);
    assertThat(scheduler.closed()).succeedsWithin(Duration.ofSeconds(30));
    assertThat(scheduler.call(() -> 1)).isCompletedExceptionally();
  }

  @Tag("slow")
  @Test
  void closeInterruptsAStuckPluginAndABlockingCall() throws InterruptedException {
    var own = new CompletableFuture<Thread>();
    var worker = new CompletableFuture<Thread>();
    Scheduler scheduler = withPod(profile("default-scheduler").enable("Slow", handle -> {
      handle.blocking(hanging(worker));
      return new Acting("Slow", hanging(own), new ArrayList<>());
    })).build();
    scheduler.start();
    assertThat(CompletableFuture.allOf(own, worker)).succeedsWithin(Duration.ofSeconds(30));

    scheduler.close();

    assertThat(scheduler.closed()).succeedsWithin(Duration.ofSeconds(30));
    assertEnds(own);
    assertEnds(worker);
  }

  @Test
  void aFailedBuildClosesTheEarlierPluginsAndItsThreads() throws InterruptedException {
    List<String> closed = new ArrayList<>();
    var clock = new CompletableFuture<Thread>();
    SchedulerBuilder builder = withPod(profile("first").enable("A", handle -> new Acting("A", () -> "", closed)))
        .profile(profile("second").enable("B", handle -> new Acting("B", () -> "", closed)).enable("C", handle -> {
          handle.timers().schedule(Duration.ZERO, () -> clock.complete(Thread.currentThread()));
          clock.join();
          throw new IllegalStateException("no database");
        }).build());

    assertThatThrownBy(builder::build).hasMessage("no database");
    assertThat(closed).containsExactly("B", "A");
    assertEnds(clock);
  }
}
