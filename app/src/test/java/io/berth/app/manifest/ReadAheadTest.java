package io.berth.app.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReadAheadTest {
  @ParameterizedTest
  @ValueSource(ints = {-4, -3, -2, -1, 0})
  void aMalformedDocumentAtTheEdgeOfABatchLeavesItsNeighboursWhole(int offset) {
    int items = ReadAhead.BATCH_TOKENS + offset;
    InputStream in = DumpTokens.bytes("- a\n".repeat(items) + "---\n'unclosed\n---\n- b\n");
    var tokens = new ReadAhead(new Source("in.yaml", 0, true, () -> in), in, bytes -> {});

    assertThat(textsOfNextDocument(tokens)).isEqualTo(items);
    assertThatThrownBy(() -> textsOfNextDocument(tokens)).isInstanceOf(MalformedException.class);
    assertThat(textsOfNextDocument(tokens)).isEqualTo(1);
    assertThat(tokens.nextDocument()).isFalse();
  }

  private static int textsOfNextDocument(ReadAhead tokens) {
    assertThat(tokens.nextDocument()).isTrue();
    int texts = 0;
    for (Token token = tokens.next(); token != Token.END; token = tokens.next()) {
      texts += token == Token.TEXT ? 1 : 0;
    }
    return texts;
  }
}
