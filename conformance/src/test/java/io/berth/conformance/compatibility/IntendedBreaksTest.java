package io.berth.conformance.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

final class IntendedBreaksTest {
  private static final String CHANGELOG = """
      # Changelog

      ## Unreleased

      - **Delete the calls
        of `strict()`.**

      ## 1.0

      - **Set quotas.**
      """;

  @Test
  void excusesOnlyTheListedDifferences() {
    var breaks = new IntendedBreaks(List.of("Delete the calls of `strict()`", "  World.strict/0: METHOD_REMOVED"));

    assertThat(breaks.unlisted(List.of("library.World.strict/0: METHOD_REMOVED", "library.World: CLASS_REMOVED")))
        .containsExactly("library.World: CLASS_REMOVED");
    assertThat(breaks.faults(CHANGELOG)).isEmpty();
  }

  @Test
  void reportsAStepOfAnotherReleaseAndABreakThatDoesNotOccur() {
    var breaks = new IntendedBreaks(List.of("Set quotas", "  lacks .victims"));

    assertThat(breaks.faults(CHANGELOG))
        .containsExactly("the changelog lacks this step under \"Unreleased\": Set quotas", "this break does not occur: lacks .victims");
  }

  @Test
  void refusesABreakWithoutAStep() {
    assertThatIllegalArgumentException().isThrownBy(() -> new IntendedBreaks(List.of("  lacks .victims")))
        .withMessageContaining("no upgrade step");
  }
}
