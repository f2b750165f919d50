package io.berth.scheduler.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.internal.PluginExceptions.Failure;
import io.berth.scheduler.SchedulingObserver;
import io.berth.testkit.FakeTimers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FailureLogTest {
  private final FakeTimers time = new FakeTimers();
  private final List<String> lines = new ArrayList<>();
  private final List<String> observed = new ArrayList<>();

  @Test
  void aRepeatedFailureIsLoggedOnceInTenMinutesAndAlwaysObserved() {
    var observer = new SchedulingObserver() {
      @Override
      public void pluginThrew(String plugin, Throwable exception) {
        observed.add(plugin);
      }
    };
    var log = new FailureLog(time, thrown -> "InStack", observer, (line, stack) -> lines.add(line));

    for (int minute = 0; minute <= 10; minute++) {
      log.accept(new Failure("Quota", "a rule", new IllegalStateException("pod " + minute)));
      time.advance(Duration.ofMinutes(1));
    }
    log.accept(new Failure("", "a rule", new IllegalStateException("other")));

    assertThat(lines).containsExactly("plugin Quota failed in a rule: pod 0",
        "plugin Quota failed in a rule: pod 10 (and 9 more since the last such line)", "plugin InStack failed in a rule: other");
    assertThat(observed).hasSize(12).endsWith("Quota", "InStack");
  }
}
