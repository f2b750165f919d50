package io.berth.simulator.record;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The lines of a stream as bytes, which a JSON parser reads without decoding them first. Not thread-safe. */
final class ByteLines {
  private final InputStream in;
  private byte[] buffer = new byte[1 << 16];
  private int start;
  private int end;
  private boolean afterCarriageReturn;

  ByteLines(InputStream in) {
    this.in = in;
  }

  /** Returns the next line, which ends with LF, CR or both, without that ending; {@code null} at the end of the stream. */
  byte @Nullable [] next() throws IOException {
    if (afterCarriageReturn && (start < end || fill()) && buffer[start] == '\n') {
      start++;
    }
    int length = 0;
    do {
      for (; start + length < end; length++) {
        byte next = buffer[start + length];
        if (next == '\n' || next == '\r') {
          afterCarriageReturn = next == '\r';
          return take(length, 1);
        }
      }
    } while (fill());
    return length == 0 ? null : take(length, 0);
  }

  private byte[] take(int length, int separator) {
    byte[] line = Arrays.copyOfRange(buffer, start, start + length);
    start += length + separator;
    return line;
  }

  private boolean fill() throws IOException {
    if (end == buffer.length) {
      buffer = Arrays.copyOfRange(buffer, start, start + Math.max(buffer.length, 2 * (end - start)));
      end -= start;
      start = 0;
    }
    int read = in.read(buffer, end, buffer.length - end);
    end += Math.max(0, read);
    return read >= 0;
  }
}
