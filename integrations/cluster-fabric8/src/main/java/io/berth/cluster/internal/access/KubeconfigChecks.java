package io.berth.cluster.internal.access;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.internal.ControlCharacters;
import io.fabric8.kubernetes.api.model.AuthInfo;
import io.fabric8.kubernetes.api.model.Cluster;
import io.fabric8.kubernetes.api.model.ExecConfig;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses the combinations of fields that kubectl refuses, all in one message.
 *
 * <p>Source: client-go/tools/clientcmd/validation.go, client-go/transport/transport.go, v0.38.0-rc.0.
 */
final class KubeconfigChecks {
  private static final Logger LOG = LoggerFactory.getLogger(KubeconfigChecks.class);
  private static final List<String> EXEC_VERSIONS = List.of("client.authentication.k8s.io/v1", "client.authentication.k8s.io/v1beta1");

  private final List<String> problems = new ArrayList<>();
  private final List<String> unknown = new ArrayList<>();

  private KubeconfigChecks() {}

  static void check(String source, Cluster cluster, AuthInfo user) throws AccessException {
    var checks = new KubeconfigChecks();
    checks.cluster(cluster);
    checks.user(user);
    if (!checks.unknown.isEmpty()) {
      LOG.warn("{}", ControlCharacters.escapeLine(source + ": unknown fields are ignored, as kubectl ignores them: " + checks.unknown));
    }
    if (!checks.problems.isEmpty()) {
      throw new AccessException(source + ": " + String.join("; ", checks.problems));
    }
  }

  /** Returns whether any of the values is present and not empty. */
  static boolean anySet(@Nullable Object... values) {
    return Arrays.stream(values).filter(Objects::nonNull).anyMatch(value -> !List.of("", false, List.of(), Map.of()).contains(value));
  }

  private void cluster(Cluster cluster) {
    unknown.addAll(cluster.getAdditionalProperties().keySet());
    fileOrData("certificate-authority", cluster.getCertificateAuthority(), cluster.getCertificateAuthorityData());
    boolean hasAuthority = anySet(cluster.getCertificateAuthority(), cluster.getCertificateAuthorityData());
    notBoth("certificate-authority", hasAuthority, "insecure-skip-tls-verify", cluster.getInsecureSkipTlsVerify());
  }

  private void user(AuthInfo user) {
    unknown.addAll(user.getAdditionalProperties().keySet());
    notBoth("token", anySet(user.getToken(), user.getTokenFile()), "username/password", anySet(user.getUsername(), user.getPassword()));
    if (anySet(user.getClientCertificate(), user.getClientCertificateData())) {
      fileOrData("client-certificate", user.getClientCertificate(), user.getClientCertificateData());
      fileOrData("client-key", user.getClientKey(), user.getClientKeyData());
      require(anySet(user.getClientKey(), user.getClientKeyData()), "client-certificate needs client-key or client-key-data");
    }
    require(
        anySet(user.getAs()) || !anySet(user.getAsUid(), user.getAsGroups(), user.getAsUserExtra()),
        "as-uid, as-groups and as-user-extra need a user name in the field as");
    notBoth("exec", user.getExec(), "auth-provider", user.getAuthProvider());
    if (user.getExec() != null) {
      exec(user.getExec());
    }
    if (user.getAuthProvider() != null) {
      String name = user.getAuthProvider().getName();
      require("oidc".equals(name), "auth-provider \"" + name + "\" is not supported, nor by kubectl: use the provider's exec plugin");
    }
  }

  private void exec(ExecConfig exec) {
    unknown.addAll(exec.getAdditionalProperties().keySet());
    require(anySet(exec.getCommand()), "exec.command is missing");
    require(EXEC_VERSIONS.contains(String.valueOf(exec.getApiVersion())), "exec.apiVersion must be " + String.join(" or ", EXEC_VERSIONS));
    require(
        List.of("", "Never", "IfAvailable", "Always").contains(requireNonNullElse(exec.getInteractiveMode(), "")),
        "exec.interactiveMode must be Never, IfAvailable or Always");
    require(
        exec.getEnv() == null || exec.getEnv().stream().allMatch(variable -> variable != null && anySet(variable.getName())),
        "exec.env has an entry without a name");
  }

  private void fileOrData(String field, @Nullable String file, @Nullable String data) {
    notBoth(field, file, field + "-data", data);
  }

  private void notBoth(String first, @Nullable Object firstValue, String second, @Nullable Object secondValue) {
    require(!anySet(firstValue) || !anySet(secondValue), first + " and " + second + " are both set: remove one");
  }

  private void require(boolean holds, String problem) {
    if (!holds) {
      problems.add(problem);
    }
  }
}
