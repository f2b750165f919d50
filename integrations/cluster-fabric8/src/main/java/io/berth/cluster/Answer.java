package io.berth.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.cluster.internal.access.SendGuard;
import io.fabric8.kubernetes.client.http.HttpResponse;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The response to a request, or the reason why none arrived. */
final class Answer {
  private static final long NO_RETRY_AFTER = -1;
  private static final String NOT_SENT = "not sent: ";

  private final int code;
  private final byte[] bytes;
  private final long retryAfterSeconds;
  private final @Nullable Throwable failure;

  private Answer(int code, byte[] bytes, long retryAfterSeconds, @Nullable Throwable failure) {
    this.code = code;
    this.bytes = bytes;
    this.retryAfterSeconds = retryAfterSeconds;
    this.failure = failure;
  }

  static Answer of(HttpResponse<?> response, byte[] body) {
    String header = response.header("Retry-After");
    return new Answer(response.code(), body, header != null && header.matches("\\d{1,9}") ? Long.parseLong(header) : NO_RETRY_AFTER, null);
  }

  /** Returns the refusal of a request that was not sent, because the server could not have accepted it. */
  static Answer refused(int code, String message) {
    return new Answer(code, message.getBytes(UTF_8), NO_RETRY_AFTER, new NoAnswerException(message));
  }

  /** Returns the result of a call that this process has withheld. */
  static Answer notSent(String reason) {
    return refused(0, NOT_SENT + reason);
  }

  /** Returns the result of a call that got no complete response. */
  static Answer none(String call, Throwable failure) {
    Throwable cause = Transport.unwrap(failure);
    if (cause instanceof SendGuard.Refused) {
      return notSent(String.valueOf(cause.getMessage()));
    }
    return refused(0, call + ": no answer: " + Objects.requireNonNullElse(cause.getMessage(), cause.getClass().getSimpleName()));
  }

  /** Returns this response with another body. */
  Answer withBody(String text) {
    return new Answer(code, text.getBytes(UTF_8), retryAfterSeconds, failure);
  }

  /** Returns the HTTP status, or 0 if no response arrived. */
  int code() {
    return code;
  }

  boolean isSuccess() {
    return code >= 200 && code < 300;
  }

  byte[] bytes() {
    return bytes;
  }

  /** Returns the body as text, or the message of the {@link #failure}. */
  String body() {
    return new String(bytes, UTF_8);
  }

  /** Returns the value of the Retry-After header, or 0. */
  long retryAfterSeconds() {
    return Math.max(0, retryAfterSeconds);
  }

  boolean hasRetryAfter() {
    return retryAfterSeconds != NO_RETRY_AFTER;
  }

  boolean wasSent() {
    return code != 0 || !body().startsWith(NOT_SENT);
  }

  /** Returns why there is no response from the server, or {@code null} if there is one. */
  @Nullable Throwable failure() {
    return failure;
  }
}
