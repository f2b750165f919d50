package io.berth.cluster.internal.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.AuthInfo;
import io.fabric8.kubernetes.api.model.Cluster;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The selected cluster and user, with absolute paths.
 *
 * @param userFile the file that defines the user
 */
record Target(Cluster cluster, AuthInfo user, String userName, Path userFile, @Nullable String namespace) {
  private static final int MAX_PORT = 65_535;

  /** Returns the server's URL, ending in a slash. */
  URI server() throws AccessException {
    return parseServer(cluster);
  }

  static URI parseServer(Cluster cluster) throws AccessException {
    String server = requireNonNullElse(cluster.getServer(), "");
    URI uri = parseUrl(server.replaceFirst("[?#].*", "").replaceFirst("/?$", "/"), Set.of("http", "https"));
    if (uri == null || uri.getRawAuthority().contains("@")) {
      throw new AccessException("server \"" + server.replaceFirst("//.*@", "//...@")
          + "\": is no address of an API server; give the kubeconfig's cluster one like https://host:6443");
    }
    return uri;
  }

  /** Returns a URL with a host and one of the schemes, or {@code null}. As in Go, a missing scheme means http. */
  static @Nullable URI parseUrl(String text, Set<String> schemes) {
    int end = text.indexOf("://");
    try {
      var uri = new URI(end < 0 ? "http://" + text : text.substring(0, end).toLowerCase(Locale.ROOT) + text.substring(end));
      URI strict = strict(uri);
      return strict.getHost() != null && strict.getPort() <= MAX_PORT && schemes.contains(String.valueOf(uri.getScheme())) ? uri : null;
    } catch (URISyntaxException | IllegalArgumentException malformed) {
      return null;
    }
  }

  /** Go takes underscores in a host name, as those of containers have, whereas {@link URI} then finds no host and no port. */
  private static URI strict(URI uri) {
    return URI.create(uri.toString().replace('_', 'x'));
  }

  static String host(URI uri) {
    return uri.getHost() != null ? uri.getHost() : uri.getAuthority().replaceFirst(".*@", "").replaceFirst(":\\d*$", "");
  }

  static int port(URI uri) {
    int port = strict(uri).getPort();
    return port >= 0 ? port : Map.of("http", 80, "https", 443).getOrDefault(uri.getScheme(), 1080);
  }

  static boolean isHttps(URI uri) {
    return uri.getScheme().equals("https");
  }

  /** Reads the PEM certificates that the server must chain to; empty for the JVM's, or if the server has no TLS. */
  String readAuthorities() throws AccessException {
    return isHttps(server())
        ? Documents.pem("certificate-authority", cluster.getCertificateAuthority(), cluster.getCertificateAuthorityData())
        : "";
  }

  /** Returns the headers for the fields {@code as}, {@code as-uid}, {@code as-groups} and {@code as-user-extra}. */
  Map<String, List<String>> impersonation() {
    var headers = new LinkedHashMap<String, List<String>>();
    headers.put("Impersonate-User", Collections.singletonList(user.getAs()));
    headers.put("Impersonate-Uid", Collections.singletonList(user.getAsUid()));
    headers.put("Impersonate-Group", user.getAsGroups());
    if (user.getAsUserExtra() != null) {
      user.getAsUserExtra()
          .forEach((key, values) -> headers.put("Impersonate-Extra-" + URLEncoder.encode(key, UTF_8).replace("+", "%20"), values));
    }
    headers.values().removeIf(Objects::isNull);
    headers.replaceAll((name, values) -> values.stream().filter(KubeconfigChecks::anySet).map(Target::utf8Bytes).toList());
    return headers;
  }

  /** Netty writes one byte for each character of a header, and the API server reads UTF-8. */
  private static String utf8Bytes(String text) {
    return new String(text.getBytes(UTF_8), ISO_8859_1);
  }

  @Override
  public String toString() {
    return "user " + userName + " of " + userFile; // The beans would print secrets.
  }
}
