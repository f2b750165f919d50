package io.berth.cluster.internal.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.berth.objects.internal.IoErrors;
import io.fabric8.kubernetes.api.model.Config;
import io.fabric8.kubernetes.api.model.NamedAuthInfo;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.utils.HttpClientUtils;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@code auth-provider} named {@code oidc}: uses the ID token until it expires, then redeems the refresh token. New tokens are saved
 * in the kubeconfig, because an issuer may accept each refresh token only once.
 *
 * <p>Source: client-go/plugin/pkg/client/auth/oidc/oidc.go, v0.38.0-rc.0.
 */
final class OidcProvider implements CredentialSource {
  private static final Logger LOG = LoggerFactory.getLogger(OidcProvider.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration CLOCK_SKEW = Duration.ofSeconds(10);
  private static final String ID_TOKEN = "id-token";
  private static final String REFRESH_TOKEN = "refresh-token";
  private static final String AUTHORITY = "idp-certificate-authority";

  private final Target target;
  private final Map<String, String> environment;
  private final Map<String, String> settings;

  OidcProvider(Target target, Map<String, String> environment) {
    this.target = target;
    this.environment = environment;
    this.settings = new LinkedHashMap<>(requireNonNullElse(target.user().getAuthProvider().getConfig(), Map.of()));
  }

  @Override
  public Credentials load(Instant now) throws AccessException {
    if (!now.isBefore(expiry())) {
      refresh();
      save();
    }
    return new Credentials(Credentials.bearer(require(settings, ID_TOKEN)), "", "", expiry());
  }

  /** A missing or malformed token counts as expired. */
  private Instant expiry() {
    String[] parts = Documents.text(settings, ID_TOKEN).split("\\.", -1);
    try {
      Object seconds = parts.length == 3 ? Documents.object(new String(Base64.getUrlDecoder().decode(parts[1]), UTF_8)).get("exp") : null;
      return seconds instanceof Number number ? Instant.ofEpochSecond(number.longValue()).minus(CLOCK_SKEW) : Instant.EPOCH;
    } catch (IllegalArgumentException | DateTimeException malformed) {
      return Instant.EPOCH;
    }
  }

  private void refresh() throws AccessException {
    var form = new LinkedHashMap<>(Map.of("grant_type", "refresh_token", "refresh_token", require(settings, REFRESH_TOKEN)));
    String id = require(settings, "client-id");
    String secret = Documents.text(settings, "client-secret");
    String discovery = require(settings, "idp-issuer-url").replaceFirst("/?$", "/.well-known/openid-configuration");
    String endpoint = require(body(send(discovery, request -> request)), "token_endpoint");
    String basic = HttpClientUtils.basicCredentials(URLEncoder.encode(id, UTF_8), URLEncoder.encode(secret, UTF_8));
    HttpResponse<String> response = send(endpoint, request -> request.header("Authorization", basic).post(form));
    if (!response.isSuccessful()) { // Some issuers take the client's credentials only in the form.
      form.putAll(secret.isEmpty() ? Map.of("client_id", id) : Map.of("client_id", id, "client_secret", secret));
      response = send(endpoint, request -> request.post(form));
    }
    Map<?, ?> tokens = body(response);
    settings.put(ID_TOKEN, require(tokens, "id_token"));
    if (tokens.get("refresh_token") instanceof String next && !next.isEmpty()) {
      settings.put(REFRESH_TOKEN, next);
    }
  }

  private HttpResponse<String> send(String url, UnaryOperator<HttpRequest.Builder> customize) throws AccessException {
    URI uri = Target.parseUrl(url, Set.of("http", "https"));
    if (uri == null || !url.contains("://")) {
      throw failure("invalid URL " + url);
    }
    String authorities = Documents.pem(AUTHORITY, settings.get(AUTHORITY), settings.get(AUTHORITY + "-data"));
    SSLContext tls = Tls.context(authorities, false, Credentials.NONE);
    try (HttpClient http = VertxTransport.open(tls, "", Proxies.select(uri, "", environment))) {
      HttpRequest request = customize.apply(http.newHttpRequestBuilder().uri(uri)).build();
      return Tasks.await(http.sendAsync(request, String.class), TIMEOUT, cause -> failure(url + ": " + AccessException.reason(cause)));
    }
  }

  private static Map<?, ?> body(HttpResponse<String> response) throws AccessException {
    Map<?, ?> body = Documents.object(response.body());
    if (!response.isSuccessful()) {
      throw failure((response.request().uri() + " answered " + response.code() + " " + Documents.text(body, "error")).strip());
    }
    return body;
  }

  private void save() {
    try {
      Path file = target.userFile().toRealPath();
      Config config = Documents.readKubeconfig(file);
      for (NamedAuthInfo entry : requireNonNullElse(config.getUsers(), List.<NamedAuthInfo>of())) {
        if (target.userName().equals(entry.getName()) && entry.getUser() != null && entry.getUser().getAuthProvider() != null) {
          entry.getUser().getAuthProvider().setConfig(settings);
        }
      }
      Path copy = Files.createTempFile(file.getParent(), ".kubeconfig", null); // Only its owner can read it.
      try {
        Files.move(Files.writeString(copy, Documents.FORMAT.asYaml(config)), file, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        Files.deleteIfExists(copy);
      }
    } catch (IOException e) {
      LOG.warn("cannot save the new OIDC tokens in {} ({}); the next start may need a new login", target.userFile(), IoErrors.describe(e));
    }
  }

  private static String require(Map<?, ?> object, String field) throws AccessException {
    String value = Documents.text(object, field);
    if (value.isEmpty()) {
      throw failure(field + " is missing");
    }
    return value;
  }

  private static AccessException failure(String problem) {
    return new AccessException("auth-provider oidc cannot renew the id-token: " + problem + "; check its config, or log in again");
  }
}
