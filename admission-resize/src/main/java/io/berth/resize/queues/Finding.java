package io.berth.resize.queues;

import io.berth.framework.cluster.ObjectRef;

/**
 * A problem with a queue or PodGroup that an administrator should know about.
 *
 * @param object the queue or PodGroup
 * @param reason the kind of problem in one word, as in an event
 * @param message the cause and a way out
 */
public record Finding(ObjectRef<?> object, String reason, String message) {
  /** Quotes free text of an object for a one-line message. */
  static String quote(String text) {
    return "\"" + text.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?") + "\"";
  }
}
