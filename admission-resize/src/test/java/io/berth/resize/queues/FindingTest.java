package io.berth.resize.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.EventNote;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FindingTest {
  @Test
  void theLongestValidNameIsQuotedWhole() {
    String name = "n".repeat(63) + "/" + "q".repeat(253);

    assertThat(Finding.quote(name)).isEqualTo('"' + name + '"');
  }

  @ParameterizedTest
  @ValueSource(strings = {"q", "é", "列", "😀"})
  void anEventKeepsTheAdviceAfterALongQuote(String character) {
    String message = "the queue " + Finding.quote(character.repeat(1_000)) + " does not exist; create it";

    assertThat(EventNote.warning("UnknownQueue", "", message, "berth").note()).endsWith(character + " ...\" does not exist; create it");
  }
}
