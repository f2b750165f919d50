package io.berth.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
class EscapingLogTest {
  @Test
  void messagesAndStackTracesAreEscapedAndKeepTheirTabs() {
    var written = new ByteArrayOutputStream();
    var log = new EscapingLog(new PrintStream(written, true, UTF_8));

    log.println("pod \033[31m");
    new IllegalStateException("a\rb").printStackTrace(log);

    assertThat(written.toString(UTF_8)).startsWith("pod \\u001b[31m").contains("a\\u000db", "\tat ");
  }

  @Test
  void aLineIsWrittenTogetherWithItsEnd() {
    List<String> writes = new ArrayList<>();
    var log = new EscapingLog(new PrintStream(OutputStream.nullOutputStream(), true, UTF_8) {
      @Override
      public void write(byte[] bytes, int offset, int length) {
        writes.add(new String(bytes, offset, length, UTF_8));
      }
    });

    log.println("text");
    log.println(List.of("object"));

    assertThat(writes).containsExactly("text\n", "[object]\n");
  }
}
