package io.berth.framework.model;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/** {@link Instant#parse} with a shortcut for the form that an API server writes. The general parser is slow. */
final class Timestamps {
  private static final String FORM = "0000-00-00T00:00:00Z";

  private Timestamps() {}

  static Instant parse(String text) {
    if (text.length() != FORM.length()) {
      return Instant.parse(text);
    }
    int[] fields = new int[6];
    for (int i = 0, field = 0; i < FORM.length(); i++) {
      char found = text.charAt(i);
      if (FORM.charAt(i) == '0' && found >= '0' && found <= '9') {
        fields[field] = 10 * fields[field] + found - '0';
      } else if (found == FORM.charAt(i)) {
        field++;
      } else {
        return Instant.parse(text);
      }
    }
    try {
      return LocalDateTime.of(fields[0], fields[1], fields[2], fields[3], fields[4], fields[5]).toInstant(ZoneOffset.UTC);
    } catch (DateTimeException e) {
      return Instant.parse(text); // a leap second, or an error
    }
  }
}
