package io.berth.resize.queues;

import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.internal.Utf8Text;

/**
 * A problem with a queue or PodGroup that an administrator should know about.
 *
 * @param object the queue or PodGroup
 * @param reason the kind of problem in one word, as in an event
 * @param message the cause and a way out
 */
public record Finding(ObjectRef<?> object, String reason, String message) {
  /** More than any valid name has with its namespace. */
  private static final int MAX_QUOTED_BYTES = 320;

  /** Quotes free text of an object for a one-line message. A long text is cut, so that the advice after it fits into an event. */
  static String quote(String text) {
    return "\"" + Utf8Text.cut(text, MAX_QUOTED_BYTES).replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?") + "\"";
  }
}
