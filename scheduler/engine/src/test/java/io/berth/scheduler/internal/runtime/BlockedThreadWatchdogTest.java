package io.berth.scheduler.internal.runtime;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Plugin;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.testkit.FakeTimers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Fake time passes inside the plugin's call, so the watchdog samples a real stack without a second thread. */
class BlockedThreadWatchdogTest {
  private final FakeTimers time = new FakeTimers();
  private final SchedulingThread thread = new SchedulingThread(Runnable::run);
  private final List<String> log = new ArrayList<>();
  private final Slow plugin = new Slow("Inventory", time);
  private volatile String search = "";
  private volatile long trialSteps;
  private final BlockedThreadWatchdog watchdog =
      new BlockedThreadWatchdog(thread, time, List.of(plugin), () -> search, () -> trialSteps, log::add);

  private record Slow(String name, FakeTimers time) implements Plugin {
    void callService(Duration duration) {
      time.advance(duration);
    }

    void await(Semaphore answer) {
      answer.acquireUninterruptibly();
    }
  }

  @Test
  void aPluginThatWaitsIsNamedInItsFirstCall() throws InterruptedException {
    var answer = new Semaphore(0);
    var caller = new Thread(() -> thread.execute(() -> plugin.await(answer)));
    watchdog.start();
    caller.start();
    while (caller.getState() != Thread.State.WAITING) {
      Thread.onSpinWait();
    }
    time.advance(ofSeconds(1));
    answer.release();
    caller.join();

    assertThat(log).singleElement().asString().contains("plugin Inventory is blocking", "Slow.await");
  }

  @Test
  void aPluginThatComputesIsNamedWithItsStackOnceAMinuteAfterItsWarmUp() {
    watchdog.start();
    time.advance(Duration.ofHours(1)); // a standby
    thread.execute(() -> plugin.callService(ofSeconds(8)));
    thread.execute(() -> plugin.callService(ofSeconds(2)));
    assertThat(log).isEmpty();

    time.advance(ofSeconds(60));
    thread.execute(() -> plugin.callService(ofSeconds(1)));
    assertThat(log).singleElement().asString().contains("plugin Inventory is blocking", "about 1s", "handle.blocking", "Slow.callService");

    thread.execute(() -> plugin.callService(ofSeconds(90)));
    assertThat(log).hasSize(2);
  }

  @Test
  void aPluginThatIsStuckInItsFirstCallIsNamedBeforeTheLivenessProbeEndsTheProcess() {
    watchdog.start();
    thread.execute(() -> plugin.callService(ofSeconds(11)));

    assertThat(log).singleElement().asString().contains("plugin Inventory is blocking");
  }

  @Test
  void aSlowSearchIsNamedWithItsJobInsteadOfThePluginsThatItCalls() {
    thread.measureBy(time);
    watchdog.start();
    thread.execute(() -> {
      search = "the search for the victims of gang team/train";
      plugin.callService(ofSeconds(11));
      log.add(watchdog.stuck().orElseThrow());
    });
    assertThat(log).hasSize(2).allSatisfy(line -> assertThat(line).contains("the search for the victims of gang team/train")
        .doesNotContain("plugin Inventory", "handle.blocking"));
  }

  @Test
  void aSearchThatAdvancesIsBlamedOnlyOnAUsersPlugin() {
    record Bundled(String name) implements Plugin, BuiltInPlugin {
      void compute(Runnable work) {
        work.run();
      }
    }

    var bundled = new Bundled("NodeResourcesFit");
    new BlockedThreadWatchdog(thread, time, List.of(plugin, bundled), () -> "", new AtomicLong()::incrementAndGet, log::add).start();
    thread.execute(() -> bundled.compute(() -> time.advance(ofSeconds(12))));
    assertThat(log).singleElement().asString().startsWith("a search is blocking").doesNotContain("handle.blocking");

    thread.execute(() -> bundled.compute(() -> plugin.callService(ofSeconds(12))));
    assertThat(log).hasSize(2).last().asString().startsWith("plugin Inventory is blocking");
  }

  @ParameterizedTest
  @CsvSource({"299, 0, false", "60, 9, false", "60, 11, true", "300, 0, true"})
  void aSearchThatAdvancesIsNotStuckForFiveMinutes(int advancingSeconds, int silentSeconds, boolean isStuck) {
    List<Boolean> answers = new ArrayList<>();
    thread.measureBy(time);
    watchdog.start();
    thread.execute(() -> {
      for (int second = 1; second <= advancingSeconds; second++) {
        plugin.callService(ofMillis(500));
        trialSteps = second;
        plugin.callService(ofMillis(500));
      }
      plugin.callService(ofSeconds(silentSeconds));
      answers.add(watchdog.stuck().isPresent());
    });
    thread.execute(() -> {
      plugin.callService(ofSeconds(10));
      answers.add(watchdog.stuck().isPresent());
    });

    assertThat(answers).as("this task, and the next one, which never advances").containsExactly(isStuck, true);
  }

  @ParameterizedTest
  @CsvSource({"15, false", "299, false", "300, true"})
  void aTaskThatComputesOutsideOfUsersPluginsIsNotStuckForFiveMinutes(int seconds, boolean isStuck) {
    List<Boolean> answers = new ArrayList<>();
    thread.measureBy(time);
    watchdog.start();
    thread.execute(() -> {
      time.advance(ofSeconds(seconds));
      answers.add(watchdog.stuck().isPresent());
    });

    assertThat(answers).containsExactly(isStuck);
  }

  @Test
  void aTaskThatWaitsOutsideOfPluginsIsStuckAfterTenSeconds() throws InterruptedException {
    var answer = new Semaphore(0);
    var caller = new Thread(() -> thread.execute(answer::acquireUninterruptibly));
    thread.measureBy(time);
    watchdog.start();
    caller.start();
    while (!answer.hasQueuedThreads() || caller.getState() != Thread.State.WAITING) {
      Thread.onSpinWait();
    }
    time.advance(ofSeconds(10));
    Optional<String> problem = watchdog.stuck();
    answer.release();
    caller.join();

    assertThat(problem).contains("the scheduler's thread has not answered for 10 s");
  }

  @Test
  void shortTasksAndIdleTimeAreNotReported() {
    watchdog.start();
    for (int i = 0; i < 20; i++) {
      thread.execute(() -> plugin.callService(ofMillis(700)));
    }
    time.advance(ofSeconds(10));
    watchdog.close();
    assertThat(log).isEmpty();
    assertThat(time.waitingTimers()).isZero();
  }

  @Test
  void classLoadingIsNotBlamedOnAPlugin() {
    var slowLoader =
        new ClassLoader() {
          @Override
          public Class<?> loadClass(String name) {
            plugin.callService(ofSeconds(10));
            return Object.class;
          }
        };
    watchdog.start();
    thread.execute(() -> slowLoader.loadClass("Any"));
    assertThat(log).isEmpty();

    thread.execute(() -> time.advance(ofSeconds(10)));
    assertThat(log).singleElement().asString().startsWith("a task is blocking").contains("about 5s");
  }
}
