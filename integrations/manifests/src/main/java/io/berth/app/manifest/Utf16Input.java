package io.berth.app.manifest;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Transcodes UTF-16, which Windows PowerShell writes when it redirects output, to UTF-8. */
final class Utf16Input extends InputStream {
  private static final int CHUNK = 8192;

  private final Reader reader;
  private final char[] chars = new char[CHUNK + 1];
  private ByteArrayInputStream encoded = new ByteArrayInputStream(new byte[0]);

  private Utf16Input(InputStream in, Charset charset) {
    reader = new InputStreamReader(in, charset);
  }

  /** Returns the stream as UTF-8. UTF-16 is recognized by its byte order mark, or by the zero byte of a first ASCII character. */
  static InputStream asUtf8(InputStream in) throws IOException {
    var whole = new PushbackInputStream(in, 2);
    byte[] head = whole.readNBytes(2);
    whole.unread(head);
    if (head.length < 2) {
      return whole;
    } else if (isUtf16(head[0], head[1])) {
      return new Utf16Input(whole, StandardCharsets.UTF_16BE);
    }
    return isUtf16(head[1], head[0]) ? new Utf16Input(whole, StandardCharsets.UTF_16LE) : whole;
  }

  private static boolean isUtf16(byte high, byte low) {
    return (high == (byte) 0xfe && low == (byte) 0xff) || (high == 0 && low > 0);
  }

  @Override
  public int read() throws IOException {
    fill();
    return encoded.read();
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    fill();
    return encoded.read(target, offset, length);
  }

  private void fill() throws IOException {
    int count = encoded.available() > 0 ? 0 : reader.read(chars, 0, CHUNK);
    if (count > 0) {
      if (Character.isHighSurrogate(chars[count - 1]) && reader.read(chars, count, 1) > 0) {
        count++;
      }
      encoded = new ByteArrayInputStream(new String(chars, 0, count).getBytes(StandardCharsets.UTF_8));
    }
  }
}
