package io.berth.testserver;

import io.berth.framework.cluster.WriteOutcome;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** A refusal of a request, which the client gets as a {@code Status}. */
final class ApiException extends RuntimeException {
  private static final long serialVersionUID = 1;

  final int code;
  private final String reason;

  ApiException(int code, String reason, String message) {
    super(message);
    this.code = code;
    this.reason = reason;
  }

  static ApiException badRequest(String message) {
    return new ApiException(400, "BadRequest", message);
  }

  /** Returns the object of a write that was done, and otherwise throws the refusal. */
  static <T> T resultOf(WriteOutcome<T> outcome) {
    String message = outcome.describe();
    return switch (outcome) {
      case WriteOutcome.Done<T> done -> done.object();
      case WriteOutcome.NotFound<T> _ -> throw new ApiException(404, "NotFound", message);
      case WriteOutcome.Conflict<T> _ ->
          throw new ApiException(409, message.endsWith("already exists") ? "AlreadyExists" : "Conflict", message);
      case WriteOutcome.Throttled<T> _ -> throw new ApiException(429, "TooManyRequests", message);
      case WriteOutcome.Failed<T> _ ->
          throw message.contains("is forbidden") ? new ApiException(403, "Forbidden", message) : new ApiException(422, "Invalid", message);
    };
  }

  static ObjectNode status(int code, String outcome) {
    return JsonMapper.shared().createObjectNode().put("kind", "Status").put("apiVersion", "v1").put("status", outcome).put("code", code);
  }

  ObjectNode status() {
    return status(code, "Failure").put("reason", reason).put("message", getMessage());
  }
}
