package io.berth.whatif.internal.report;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A part of a report, in both forms.
 *
 * @param text for people; empty, or ending with an empty line
 * @param fields the same facts as fields of the JSON object
 */
public record Section(String text, Map<String, Object> fields) {
  /** A section that adds nothing to a report. */
  public static final Section EMPTY = new Section("", Map.of());

  /** Returns this section followed by the next. */
  public Section and(Section next) {
    Map<String, Object> all = new LinkedHashMap<>(fields);
    all.putAll(next.fields);
    return new Section(text + next.text, all);
  }
}
