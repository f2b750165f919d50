package io.berth.opsche.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.berth.framework.Profile;
import io.berth.opsche.Opsche;
import io.berth.opsche.config.OpscheArgs;
import io.berth.profile.DefaultProfile;
import io.berth.scheduler.Scheduler;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

/** Submissions around the start and the end of a scheduler. */
class SubmitLifecycleTest {
  private final VirtualTime time = VirtualTime.create();
  private final InMemoryCluster cluster = InMemoryCluster.on(time);
  private final Profile profile = DefaultProfile.profile().toBuilder().enable(Opsche.NAME, Opsche.factory(OpscheArgs.DEFAULT)).build();
  private boolean executorHasEnded;

  private Scheduler build(Profile given) {
    return Scheduler.builder().cluster(cluster).profile(given).storedState("default", "state").singleThreaded(time, task -> {
      if (executorHasEnded) {
        throw new RejectedExecutionException();
      }
      time.executor().execute(task);
    }).build();
  }

  private String answerOf(Scheduler scheduler) {
    var answer = scheduler.plugin(Opsche.class).submit(Map.of()).thenApply(end -> end.state() + ": " + end.reason()).toCompletableFuture();
    if (!answer.isDone()) {
      time.advance(Duration.ofMinutes(1));
    }
    return answer.getNow("no answer");
  }

  @Test
  void aPlanIsCancelledUntilTheStartAndTakenRightAfterIt() {
    try (Scheduler scheduler = build(profile)) {
      assertThat(answerOf(scheduler)).startsWith("cancelled: the scheduler has not been started");
      scheduler.startStandby();
      time.advance(Duration.ofSeconds(5));
      assertThat(answerOf(scheduler)).startsWith("cancelled").contains("standby");
      scheduler.start();
      assertThat(answerOf(scheduler)).startsWith("no plan");
    }
  }

  @Test
  void eachSchedulerOfAProfileHasItsOwnPlugin() {
    Scheduler unused = build(profile);
    try (Scheduler running = build(profile)) {
      running.start();
      unused.close();

      assertThat(answerOf(running)).startsWith("no plan");
      assertThat(answerOf(unused)).startsWith("cancelled").contains("has never run", "Scheduler.plugin");
    }
  }

  @Test
  void aPlanAfterTheExecutorsEndIsCancelled() {
    try (Scheduler scheduler = build(profile)) {
      scheduler.start();
      time.advance(Duration.ofMinutes(1));
      executorHasEnded = true;

      assertThat(answerOf(scheduler)).startsWith("cancelled: the scheduler has stopped");
    }
  }

  @Test
  void aSchedulerWithoutThePluginSaysSo() {
    try (Scheduler scheduler = build(DefaultProfile.profile())) {
      assertThatIllegalArgumentException().isThrownBy(() -> scheduler.plugin(Opsche.class)).withMessageContaining("enable it");
    }
  }
}
