package io.berth.app.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.internal.refusals.RefusalKind;
import io.berth.framework.internal.refusals.WaitMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the list of causes in {@code waiting.md} with the scheduler's texts. */
class WaitingGuideTest {
  private static final Path GUIDE = Path.of("../docs/guides/waiting.md");

  private record Quote(String kind, String phrase) {
    boolean isFrom(WaitMessage message) {
      return message.kind().toString().equals(kind) && textOf(message).contains(phrase);
    }
  }

  private static String textOf(WaitMessage message) {
    return message.text(Collections.nCopies(9, "…").toArray());
  }

  private static List<Quote> quotes() throws IOException {
    List<Quote> quotes = new ArrayList<>();
    String kind = "";
    for (String line : Files.readAllLines(GUIDE)) {
      if (line.startsWith("- `")) {
        kind = line.split("`", -1)[1];
      } else if (line.startsWith("  - \"")) {
        quotes.add(new Quote(kind, line.split("\"", -1)[1]));
      }
    }
    return quotes;
  }

  @Test
  void theGuideHasEveryKind() throws IOException {
    assertThat(Files.readString(GUIDE))
        .contains(Stream.of(RefusalKind.values()).filter(kind -> kind != RefusalKind.NOT_NEEDED).map(kind -> "`" + kind + "`").toList());
  }

  @Test
  void theGuideQuotesEveryMessageUnderItsKind() throws IOException {
    List<Quote> quotes = quotes();

    assertThat(WaitMessage.values()).allMatch(message -> quotes.stream().anyMatch(quote -> quote.isFrom(message)));
  }

  @Test
  void everyQuotedPhraseIsStillInAMessage() throws IOException {
    assertThat(quotes()).allMatch(quote -> Stream.of(WaitMessage.values()).anyMatch(quote::isFrom));
  }

  @Test
  void everyMessageEndsWithOneSentenceOfAdviceAndHasNoPrivateWord() {
    assertThat(Stream.of(WaitMessage.values()).map(WaitingGuideTest::textOf)).allSatisfy(text -> {
      assertThat(text.substring(text.lastIndexOf(". ") + 2)).matches("(You can|If|Ask|No action|.*; wait) .*\\.");
      assertThat(text).doesNotContain("brake", "bounds", "winner", "the hold");
    });
  }
}
