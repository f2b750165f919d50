package io.berth.manifests.internal;

import io.berth.objects.internal.IoErrors;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A fast path for a YAML {@code List} as kubectl and {@code berth dump} write it, where the general parser would take most of a run's time.
 * Items are read by {@link BlockItem}. The last item, or the first that it declines, goes to {@link YamlTokens} with the whole rest of the
 * document, so the tokens are always the general parser's.
 */
final class DumpTokens implements Tokens {
  private static final Pattern HEADER = Pattern.compile("apiVersion: v1\r?\n(kind: List\r?\n)?items:\r?\n(?=- )");
  private static final int LONGEST_HEADER = 40;
  private static final int CHUNK = 1 << 16;
  private static final int LONGEST_ITEM = 1 << 21;

  private final InputStream in;

  /** Bytes that were read ahead, one character each. */
  private String buffer;

  private int position;
  private int nextLine;
  private Tokens current;

  private DumpTokens(String header, String readAhead, InputStream in, int line) {
    this.in = in;
    buffer = readAhead;
    nextLine = line + (int) header.lines().count();
    Tokens parsed = new YamlTokens(bytes(header + "- item"), line);
    var recorded = new RecordedTokens();
    Token token;
    do {
      token = parsed.next();
      recorded.add(parsed, token);
    } while (token != Token.BEGIN_LIST);
    current = recorded;
  }

  /** Returns the tokens of a YAML document that begins on the given line of its file. */
  static Tokens of(InputStream content, int line) throws IOException {
    String head = new String(content.readNBytes(LONGEST_HEADER), StandardCharsets.ISO_8859_1);
    Matcher header = HEADER.matcher(head);
    return header.lookingAt()
        ? new DumpTokens(header.group(), head.substring(header.end()), content, line)
        : new YamlTokens(new SequenceInputStream(bytes(head), content), line);
  }

  static InputStream bytes(String undecoded) {
    return new ByteArrayInputStream(undecoded.getBytes(StandardCharsets.ISO_8859_1));
  }

  @Override
  public Token next() {
    Token token = current.next();
    if (token != Token.END || current instanceof YamlTokens) {
      return token;
    }
    current = nextItem();
    return current.next();
  }

  private Tokens nextItem() {
    int end = endOfItem();
    var item = new BlockItem(buffer.substring(position, end), nextLine);
    Tokens tokens = end == position ? null : item.read();
    if (tokens != null) {
      position = end;
      nextLine = item.line();
      return tokens;
    }
    Tokens rest = new YamlTokens(new SequenceInputStream(bytes("items:\n" + buffer.substring(position)), in), nextLine - 1);
    while (rest.next() != Token.BEGIN_LIST) {
      // the header has been returned already
    }
    return rest;
  }

  /** Returns where the item after this one begins, or {@link #position} if none is in sight. */
  private int endOfItem() {
    try {
      int end;
      while ((end = buffer.indexOf("\n- ", position)) < 0) {
        byte[] more = in.readNBytes(buffer.length() - position < LONGEST_ITEM ? CHUNK : 0);
        if (more.length == 0) {
          return position;
        }
        buffer = buffer.substring(position) + new String(more, StandardCharsets.ISO_8859_1);
        position = 0;
      }
      return end + 1;
    } catch (IOException e) {
      throw new MalformedException(nextLine, "cannot be read any further (" + IoErrors.describe(e) + ")", "check the file");
    }
  }

  @Override
  public String text() {
    return current.text();
  }

  @Override
  public String written() {
    return current.written();
  }

  @Override
  public int line() {
    return current.line();
  }
}
