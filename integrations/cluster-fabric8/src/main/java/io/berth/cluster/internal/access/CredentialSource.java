package io.berth.cluster.internal.access;

import static io.berth.cluster.internal.access.KubeconfigChecks.anySet;
import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.AuthInfo;
import io.fabric8.kubernetes.client.utils.HttpClientUtils;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * Loads a user's credentials. May block; calls never overlap.
 *
 * <p>Source: client-go/tools/clientcmd/client_config.go, client-go/transport/round_trippers.go, v0.38.0-rc.0.
 */
@FunctionalInterface
interface CredentialSource {
  /** How long the content of a token, certificate or key file is used before the file is read again. */
  Duration FILE_LIFETIME = Duration.ofMinutes(1);

  Credentials load(Instant now) throws AccessException;

  /** Chooses as client-go does: nothing is sent without TLS, and credentials in the kubeconfig win over a plugin's. */
  static CredentialSource of(Target target, Map<String, String> environment) throws AccessException {
    AuthInfo user = target.user();
    if (!Target.isHttps(target.server())) {
      return now -> Credentials.NONE;
    }
    boolean hasHeader = anySet(user.getToken(), user.getTokenFile(), user.getUsername());
    if (user.getExec() != null && !hasHeader && !hasCertificate(user)) {
      return new ExecPlugin(target, environment, ExecPlugin.TIMEOUT);
    }
    if (user.getAuthProvider() != null && !hasHeader) {
      var provider = new OidcProvider(target, environment);
      return now -> {
        Credentials token = provider.load(now);
        return withCertificate(user, token.authorization(), Collections.min(List.of(token.expiry(), now.plus(FILE_LIFETIME))));
      };
    }
    return now -> withCertificate(user, authorization(user), now.plus(FILE_LIFETIME));
  }

  private static boolean hasCertificate(AuthInfo user) {
    return anySet(user.getClientCertificate(), user.getClientCertificateData());
  }

  private static Credentials withCertificate(AuthInfo user, String authorization, Instant expiry) throws AccessException {
    String certificate = Documents.pem("client-certificate", user.getClientCertificate(), user.getClientCertificateData());
    String key = hasCertificate(user) ? Documents.pem("client-key", user.getClientKey(), user.getClientKeyData()) : "";
    return new Credentials(authorization, certificate, key, expiry);
  }

  private static String authorization(AuthInfo user) throws AccessException {
    if (anySet(user.getUsername())) {
      return HttpClientUtils.basicCredentials(user.getUsername(), requireNonNullElse(user.getPassword(), ""));
    }
    String inline = requireNonNullElse(user.getToken(), "");
    try {
      return Credentials.bearer(anySet(user.getTokenFile()) ? Documents.readNonEmpty("tokenFile", user.getTokenFile()) : inline);
    } catch (AccessException unreadable) {
      if (inline.isEmpty()) {
        throw unreadable;
      }
      return Credentials.bearer(inline);
    }
  }
}
