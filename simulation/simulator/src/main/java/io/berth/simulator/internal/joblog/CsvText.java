package io.berth.simulator.internal.joblog;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The text of a CSV file, decoded line by line within the limits of the heap. It is UTF-8, unless a byte order mark says UTF-16.
 * Non-breaking spaces become spaces, and every line ends with a line feed.
 */
final class CsvText extends Reader {

  /** The CSV library takes no longer record. */
  private static final int MAX_LINE_LENGTH = 16 << 20;

  /** The objects of a trace need many times the size of their cells, so more than an eighth of the heap cannot be played. */
  private final long maxKept = Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 8);
  private final long maxLines;
  private final Reader raw;
  private final Deque<String> ahead = new ArrayDeque<>();
  private CharBuffer current = CharBuffer.allocate(0);
  private boolean afterReturn;
  private long lines;
  private long kept;

  /** Thrown when the file has more lines than the caller has memory for. */
  static final class TooManyLinesException extends IOException {
    private static final long serialVersionUID = 1;
  }

  CsvText(InputStream stream, long maxLines) throws IOException {
    this.maxLines = maxLines;
    var in = BOMInputStream.builder().setInputStream(stream).setByteOrderMarks(ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE).get();
    String marked = in.getBOMCharsetName();
    raw = new BufferedReader(new InputStreamReader(in, marked == null ? StandardCharsets.UTF_8 : Charset.forName(marked)));
  }

  /** Returns whether the text had bytes that are not valid in its encoding. */
  static boolean isGarbled(String text) {
    return text.indexOf('\ufffd') >= 0;
  }

  /** Returns up to this many lines without consuming them. */
  List<String> peek(int count) throws IOException {
    while (ahead.size() < count) {
      String line = nextLine();
      if (line == null) {
        break;
      }
      ahead.add(line);
    }
    return List.copyOf(ahead);
  }

  /** Consumes lines that {@link #peek} has returned. */
  void skipLines(int count) {
    for (int i = 0; i < count; i++) {
      ahead.remove();
    }
  }

  /** Takes characters that the caller has dropped off the count for the limit. */
  void release(int characters) {
    kept -= characters;
  }

  @Override
  public int read(char[] buffer, int offset, int length) throws IOException {
    if (!current.hasRemaining()) {
      String line = ahead.isEmpty() ? nextLine() : ahead.remove();
      if (line == null) {
        return -1;
      }
      current = CharBuffer.wrap(line + "\n");
    }
    int count = Math.min(length, current.remaining());
    current.get(buffer, offset, count);
    return count;
  }

  private @Nullable String nextLine() throws IOException {
    int next = raw.read();
    if (afterReturn && next == '\n') {
      next = raw.read();
    }
    if (next < 0) {
      return null;
    }
    if (++lines > maxLines) {
      throw new TooManyLinesException();
    }
    var line = new StringBuilder();
    for (count(line); next >= 0 && next != '\n' && next != '\r'; next = raw.read()) {
      count(line.append((char) next));
    }
    afterReturn = next == '\r';
    return line.toString().replace("\ufeff", "").replace('\u00a0', ' ').replace('\u202f', ' ');
  }

  /** Counts one more character of a line. */
  private void count(StringBuilder line) throws IOException {
    if (line.length() > MAX_LINE_LENGTH) {
      throw new IOException("a line is longer than " + (MAX_LINE_LENGTH >> 20) + " MiB");
    }
    if (++kept > maxKept) {
      throw new IOException("it is larger than " + (maxKept >> 20) + " MiB; the limit is an eighth of Java's heap, up to 1 GiB");
    }
  }

  /** Leaves the stream to its owner. */
  @Override
  public void close() {}
}
