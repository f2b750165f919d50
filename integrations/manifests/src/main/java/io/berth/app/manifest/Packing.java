package io.berth.app.manifest;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Pattern;

/** The formats of compressed files and archives, recognized by their first bytes because names mislead: KAI saves a zip as *.gzip. */
enum Packing {
  GZIP("\\x1f\\x8b"),
  ZIP("PK\\x03\\x04"),
  TAR(".{257}ustar(  )?\\x00"),
  BZIP2("BZh.1AY&SY"),
  XZ("\\xfd7zXZ\\x00"),
  ZSTD("\\x28\\xb5\\x2f\\xfd"),
  SEVEN_ZIP("7z\\xbc\\xaf"),
  NONE("");

  /** The number of bytes that shows the format. */
  static final int HEAD = 265;

  private final Pattern signature;

  Packing(String signature) {
    this.signature = Pattern.compile(signature, Pattern.DOTALL);
  }

  static Packing of(byte[] head) {
    String text = new String(head, StandardCharsets.ISO_8859_1);
    return Arrays.stream(values()).filter(packing -> packing.signature.matcher(text).lookingAt()).findFirst().orElse(NONE);
  }
}
