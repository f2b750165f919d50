package io.berth.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("simulation")
class ReaderGoneTest {

  private int writes;

  private OutputStream failing(String message) {
    return new ReaderGone(
        new OutputStream() {
          @Override
          public void write(int b) throws IOException {
            writes++;
            throw new IOException(message);
          }
        });
  }

  @Test
  void aReaderThatHasGoneIsNoFailureAndGetsNothingMore() throws IOException {
    OutputStream out = failing("Broken pipe");
    out.write(1);
    out.write(2);
    out.flush();
    assertThat(writes).isEqualTo(1);
  }

  @Test
  void anyOtherFailureIsOne() {
    OutputStream out = failing("No space left on device");
    assertThatThrownBy(() -> out.write(1)).isInstanceOf(IOException.class).hasMessage("No space left on device");
  }

  @Test
  void aRealPipeWithoutAReaderIsNoFailureInTheSystemsLanguage() throws IOException {
    Pipe pipe = Pipe.open();
    pipe.source().close();
    try (OutputStream raw = Channels.newOutputStream(pipe.sink())) {
      assertThatThrownBy(() -> raw.write(1)).isInstanceOf(IOException.class);
      assertThatCode(() -> new ReaderGone(raw).write(1)).doesNotThrowAnyException();
    }
  }
}
