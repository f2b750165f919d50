package io.berth.conformance.histories;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.fail;

import io.berth.testkit.internal.ListedSeeds;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ExpectedFailuresTest {
  @Test
  void aLineAppliesOnlyToItsCheckItsOptionsAndASeedThatIsPlayed() {
    List<String> lines = List.of("# a comment", "", "histories | --with queues,dra | 2 | shortcut | Known.",
        "histories | --with dra | 3 | shortcut | Other themes.", "histories | --with dra,queues | 6 | shortcut | Not played.",
        "judges/devices/run | | 4 | starts | Another check.");

    assertThat(ExpectedFailures.among(lines, CommandLine.parse(List.of("--with", "dra,queues", "--count", "5")))).containsOnlyKeys(2L);
  }

  @Test
  void aFailureOfAnotherShortcutIsNotExpected() {
    var failure = new HistoryRun.Result("shortcut", "the table has 0 places", "", 0, Map.of());

    assertThat(new ExpectedFailures.Listed("shortcut: the table", "Known.").matches(failure)).isTrue();
    assertThat(new ExpectedFailures.Listed("shortcut: the verdict", "Known.").matches(failure)).isFalse();
  }

  @Test
  void aSeededTestMustFailExactlyAsListed() {
    var listed = new ListedSeeds(List.of("# a comment", "ExpectedFailuresTest | | 1 | late | Known."));

    assertThatCode(() -> listed.check(getClass(), 1, () -> fail("too late"))).doesNotThrowAnyException();
    assertThatCode(() -> listed.check(getClass(), 1, () -> fail("too early"))).hasMessage("too early");
    assertThatCode(() -> listed.check(getClass(), 2, () -> fail("too late"))).hasMessage("too late");
    assertThatCode(() -> listed.check(getClass(), 1, () -> {})).hasMessageContaining("but passes");
  }

  @Test
  void aListedSeedThatPassesIsAnError() {
    CommandLine command = CommandLine.parse(List.of("--count", "1"));
    var output = new ByteArrayOutputStream();
    var batch = new Batch(command, new PrintStream(output, true, UTF_8));

    assertThat(batch.run(ExpectedFailures.among(List.of("histories | | 1 | decision | Mended."), command))).isEqualTo(1);
    assertThat(output.toString(UTF_8)).contains("seed 1 is in expected-failures.txt, but passes");
  }
}
