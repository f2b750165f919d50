package io.berth.app;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.util.Objects;

/** Output that ends without a word when whoever reads it has seen enough, as {@code head} does. Every other failure is one. */
final class ReaderGone extends OutputStream {

  private static final String BROKEN_PIPE = "Broken pipe";

  private final OutputStream out;
  private boolean gone;

  ReaderGone(OutputStream out) {
    this.out = out;
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    if (gone) {
      return;
    }
    try {
      out.write(bytes, offset, length);
    } catch (IOException e) {
      if (!isBrokenPipe(e)) {
        throw e;
      }
      gone = true;
    }
  }

  @Override
  public void flush() throws IOException {
    if (!gone) {
      out.flush();
    }
  }

  /** Java gives no error number, only the system's text in the user's language. A pipe that is broken on purpose shows that text. */
  private static boolean isBrokenPipe(IOException failure) throws IOException {
    if (BROKEN_PIPE.equals(failure.getMessage())) {
      return true;
    }
    Pipe pipe = Pipe.open();
    pipe.source().close();
    try (Pipe.SinkChannel sink = pipe.sink()) {
      sink.write(ByteBuffer.allocate(1));
      return false;
    } catch (IOException broken) {
      return Objects.equals(broken.getMessage(), failure.getMessage());
    }
  }
}
