package io.berth.testserver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.fabric8.mockwebserver.http.RecordedRequest;
import java.net.URI;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A request below {@code /api} or {@code /apis}. The parts that its path lacks are empty.
 *
 * <p>Source: apiserver/pkg/endpoints/request/requestinfo.go, v0.38.0-rc.0.
 */
record ApiRequest(String method, String apiVersion, String namespace, String plural, String name, String subresource,
    Map<String, String> query, String contentType, String body) {
  private static final Pattern PATH = Pattern.compile("/(?:api/(?<core>v1)|apis/(?<group>[^/]+/[^/]+))"
      + "(?:/namespaces/(?<namespace>[^/]+)(?=/(?!status$)[^/]))?(?:/(?<plural>[^/]+)(?:/(?<name>[^/]+)(?:/(?<sub>[^/]+))?)?)?/?");

  static ApiRequest of(RecordedRequest request) {
    URI uri = URI.create(request.getPath());
    Matcher path = PATH.matcher(uri.getPath());
    if (!path.matches()) {
      throw new ApiException(404, "NotFound", "the test server has no path " + uri.getPath());
    }
    Map<String, String> query = new HashMap<>();
    for (String pair : requireNonNullElse(uri.getRawQuery(), "").split("&", -1)) {
      String[] parts = pair.split("=", 2);
      query.put(parts[0], parts.length == 2 ? URLDecoder.decode(parts[1], UTF_8) : "");
    }
    Function<String, String> part = name -> requireNonNullElse(path.group(name), "");
    return new ApiRequest(request.getMethod(), part.apply("core") + part.apply("group"), part.apply("namespace"), part.apply("plural"),
        part.apply("name"), part.apply("sub"), query, requireNonNullElse(request.getHeader("Content-Type"), "").replaceFirst(";.*", ""),
        request.getBody() == null ? "" : request.getUtf8Body());
  }

  /** Returns the value of a query parameter; empty if it is absent. */
  String parameter(String name) {
    return query.getOrDefault(name, "");
  }

  JsonNode json() {
    return JsonMapper.shared().readTree(body);
  }
}
