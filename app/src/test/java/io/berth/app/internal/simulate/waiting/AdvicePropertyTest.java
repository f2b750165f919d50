package io.berth.app.internal.simulate.waiting;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.waiting.PlantedWait.Cause;
import io.berth.testkit.internal.Sweep;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Follows the advice in the messages of {@link PlantedWait}s. More seeds: {@code -Dadvice.seed=FIRST -Dadvice.runs=N}. */
@Tag("slow")
@Tag("queues")
class AdvicePropertyTest {
  private static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");

  @TempDir private Path folder;

  static Stream<PlantedWait> waits() {
    long first = Long.getLong("advice.seed", 1);
    return LongStream.range(first, first + Integer.getInteger("advice.runs", Sweep.share(60))).mapToObj(PlantedWait::of);
  }

  @ParameterizedTest
  @MethodSource("waits")
  void removingEachNamedCauseOrAwaitingThePromisedTimeStartsTheJob(PlantedWait planted) throws IOException {
    String readAt = planted.seed() % 2 == 0 ? "22m" : "28m"; // before and after the job is due for a turn
    PlantedWait wait = planted;
    while (!wait.causes().isEmpty()) {
      GpuOutcome outcome = GpuOutcome.of(wait.story(), readAt, folder);
      JsonNode first = outcome.pending("me").at("/refusals/0");
      String story = wait + ": " + outcome.message("me");
      List<Cause> named = wait.causes().stream().filter(cause -> cause.isNamedBy(first)).toList();

      assertThat(named).as(story).isNotEmpty();
      assertThat(named.get(0).isPermanent()).as(story).isEqualTo(wait.causes().stream().anyMatch(Cause::isPermanent));
      if (first.has("until")) {
        assertStartsAt(Instant.parse(first.get("until").asString()), wait, story);
      }
      wait = wait.without(named.get(0));
    }
    assertThat(GpuOutcome.of(wait.story(), readAt, folder).starts("me")).containsOnly(20);
  }

  /** Victims have half a minute to stop. */
  private void assertStartsAt(Instant promised, PlantedWait wait, String story) throws IOException {
    int minute = (int) Duration.between(BEGIN, promised).toMinutes();

    assertThat(story).doesNotContain("if that makes enough room");
    assertThat(GpuOutcome.of(wait.story(), (minute + 2) + "m", folder).starts("me")).as(story).isNotEmpty()
        .allMatch(start -> Math.abs(start - minute) <= 1);
  }
}
