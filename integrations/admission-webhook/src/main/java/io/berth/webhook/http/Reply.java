package io.berth.webhook.http;

import java.util.Optional;

/**
 * The response to an HTTP request.
 *
 * @param status the HTTP status code
 * @param contentType the media type of the body
 * @param body sent as UTF-8
 */
public record Reply(int status, String contentType, String body) {
  /** Returns a response with the given media type. */
  public static Reply of(int status, String contentType, String body) {
    return new Reply(status, contentType, body);
  }

  /** Returns a plain-text response. */
  public static Reply text(int status, String body) {
    return of(status, "text/plain; charset=utf-8", body);
  }

  /** Returns the response to a probe: 503 with the problem, or 200 if there is none. */
  public static Reply probe(Optional<String> problem) {
    return text(problem.isEmpty() ? 200 : 503, problem.orElse("ok"));
  }

  /** Returns metrics in the Prometheus text format. */
  public static Reply metrics(String scrape) {
    return of(200, "text/plain; version=0.0.4; charset=utf-8", scrape);
  }
}
