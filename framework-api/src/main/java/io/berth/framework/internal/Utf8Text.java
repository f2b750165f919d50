package io.berth.framework.internal;

import java.nio.charset.StandardCharsets;

/** Shortens text for the API server, whose limits count bytes of UTF-8. */
public final class Utf8Text {
  private static final int MAX_BYTES_OF_A_CHAR = 3;
  private static final String ELLIPSIS = " ...";

  private Utf8Text() {}

  /** Returns the text if it fits. Otherwise cuts it between two characters, and adds an ellipsis that counts for the limit. */
  public static String cut(String text, int maxBytes) {
    if (text.length() <= maxBytes / MAX_BYTES_OF_A_CHAR) {
      return text;
    }
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    if (bytes.length <= maxBytes) {
      return text;
    }
    int end = maxBytes - ELLIPSIS.length();
    while ((bytes[end] & 0xC0) == 0x80) {
      end--;
    }
    return new String(bytes, 0, end, StandardCharsets.UTF_8) + ELLIPSIS;
  }
}
