package io.berth.simulator.trace;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The text of a CSV file, decoded line by line within the limits of the heap. It is UTF-16 with a byte order mark, UTF-8, or else in the
 * Western code page of Windows. Non-breaking spaces become spaces, and every line ends with a line feed.
 */
final class CsvText extends Reader {

  /** The CSV library takes no longer record. */
  private static final int MAX_LINE_LENGTH = 16 << 20;
  private static final Charset WESTERN = Charset.forName("windows-1252");

  /** The objects of a trace need many times the size of their cells, so more than an eighth of the heap cannot be played. */
  private final long maxKept = Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 8);
  private final long maxLines;
  private final boolean utf16;
  /** Returns one character for each byte, unless the text is UTF-16. */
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
    var in = new PushbackInputStream(stream);
    byte[] first = in.readNBytes(1);
    in.unread(first);
    utf16 = first.length > 0 && (first[0] == (byte) 0xff || first[0] == (byte) 0xfe);
    raw = new BufferedReader(new InputStreamReader(in, utf16 ? StandardCharsets.UTF_16 : StandardCharsets.ISO_8859_1));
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
    return decode(line.toString()).replace("\ufeff", "").replace('\u00a0', ' ').replace('\u202f', ' ');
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

  private String decode(String line) {
    if (utf16) {
      return line;
    }
    byte[] bytes = line.getBytes(StandardCharsets.ISO_8859_1);
    String text = new String(bytes, StandardCharsets.UTF_8);
    return text.contains("\ufffd") ? new String(bytes, WESTERN) : text;
  }

  /** Leaves the stream to its owner. */
  @Override
  public void close() {}
}
