package io.berth.framework.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ControlCharactersTest {
  @Test
  void anEscapeSequenceIsShownByItsCodeAndOtherTextIsKept() {
    assertThat(ControlCharacters.escapeLine("größe\033[2J")).isEqualTo("größe\\u001b[2J");
  }

  @Test
  void aLineFeedIsKeptOnlyInATextOfSeveralLines() {
    assertThat(ControlCharacters.escapeLines("a\nb")).isEqualTo("a\nb");
    assertThat(ControlCharacters.escapeLine("a\nb")).isEqualTo("a\\u000ab");
  }
}
