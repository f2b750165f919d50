package io.berth.webhook.http;

import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpServerRequest;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The path and query of a GET request, both percent-decoded.
 *
 * @hidden not API
 */
public final class Request {
  private final String path;
  private final MultiMap parameters;

  /** Throws {@link IllegalArgumentException} if the request has an invalid percent escape. */
  Request(HttpServerRequest request) {
    this.path = URLDecoder.decode(request.path().replace("+", "%2B"), StandardCharsets.UTF_8);
    this.parameters = request.params();
  }

  /** Returns the whole path, without the query. */
  public String path() {
    return path;
  }

  /** Returns the first value of a query parameter. */
  public Optional<String> parameter(String name) {
    return Optional.ofNullable(parameters.get(name));
  }
}
