package io.berth.scheduler.internal.blocked;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.StringTokenizer;

/** The message that a waiting pod shows, and the rules for when it is written again. */
public final class PublishedMessage {
  /** The time after which an event is sent again. The API server keeps an event for an hour by default. */
  public static final Duration EVENT_RENEWAL = Duration.ofMinutes(30);

  private static final Duration BETWEEN_FIGURES = Duration.ofMinutes(5);
  private static final Duration LONG_WAIT = Duration.ofHours(1);
  private static final String BETWEEN_WORDS = " ,.;";

  private String text = "";
  private Instant firstAt = Instant.MIN;
  private Instant publishedAt = Instant.MIN;
  private Instant eventAt = Instant.MIN;

  /** Returns the message, which is empty before the first. */
  public String text() {
    return text;
  }

  /** Returns when a message with other figures alone may replace this one. */
  public Instant figuresDueAt() {
    return publishedAt.plus(BETWEEN_FIGURES);
  }

  /** Returns whether the next message differs only in its figures, and comes too soon. */
  public boolean postpones(String next, Instant now) {
    return now.isBefore(figuresDueAt()) && hasWordsOf(next);
  }

  /** Returns whether the next message differs at most in its figures. */
  public boolean hasWordsOf(String next) {
    return words(next).equals(words(text));
  }

  /** Returns whether the pod has waited for long, and its message is recent. Only another cause is worth a write then. */
  public boolean postponesDetails(Instant now) {
    return publishedAt.isAfter(firstAt.plus(LONG_WAIT)) && now.isBefore(publishedAt.plus(EVENT_RENEWAL));
  }

  /** Returns the words without figures and times. Their order does not count, since upstream sorts its reasons by their figures. */
  private static Set<String> words(String message) {
    Set<String> words = new HashSet<>();
    for (var tokens = new StringTokenizer(message, BETWEEN_WORDS); tokens.hasMoreTokens();) {
      String word = tokens.nextToken();
      if (!Character.isDigit(word.charAt(0))) {
        words.add(word.endsWith("s") ? word.substring(0, word.length() - 1) : word); // 1 GPU, 2 GPUs
      }
    }
    return words;
  }

  /**
   * Notes that the message is written now.
   *
   * @param hasSameCause whether the last event still stands for the message; if not, {@linkplain #renewEvent an event is due}
   */
  public void set(String next, Instant now, boolean hasSameCause) {
    eventAt = hasSameCause ? eventAt : Instant.MIN;
    firstAt = text.isEmpty() ? now : firstAt;
    text = next;
    publishedAt = now;
  }

  /** Returns whether the event must be sent again, and notes that it is. */
  public boolean renewEvent(Instant now) {
    boolean due = !text.isEmpty() && !now.isBefore(eventAt.plus(EVENT_RENEWAL));
    eventAt = due ? now : eventAt;
    return due;
  }
}
