package io.berth.framework.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class PluginExceptionsTest {
  private final List<String> reported = new ArrayList<>();

  private void inTask(Runnable task) {
    PluginExceptions.reportingTo(failure -> reported.add(failure.message()), task);
  }

  @Test
  void aRuleThatReturnsNullIsReportedAndGetsTheFallback() {
    inTask(() -> assertThat(PluginExceptions.<String>get("Tiers", "victimsOf", () -> null, failure -> "refused")).isEqualTo("refused"));

    assertThat(reported).singleElement().asString().contains("plugin Tiers failed in victimsOf", "it returned null");
  }

  @Test
  void aGuardedListenerIsCalledAgainAfterItHasThrown() {
    List<Integer> seats = new ArrayList<>();
    Consumer<String> handler = text -> seats.add(Integer.parseInt(text));
    Consumer<String> guarded = PluginExceptions.guarding("Licences", "an event handler", Consumer.class, handler);

    inTask(() -> List.of("two", "3").forEach(guarded));

    assertThat(seats).containsExactly(3);
    assertThat(reported).singleElement().asString().contains("plugin Licences failed in an event handler", "two");
  }

  @Test
  void anErrorPassesTheGuard() {
    Runnable fatal = () -> {
      throw new OutOfMemoryError();
    };
    Runnable guarded = PluginExceptions.guarding("Licences", "a task", Runnable.class, fatal);

    assertThatThrownBy(guarded::run).isInstanceOf(OutOfMemoryError.class);
    assertThatThrownBy(() -> PluginExceptions.run("Licences", "a task", fatal)).isInstanceOf(OutOfMemoryError.class);
  }
}
