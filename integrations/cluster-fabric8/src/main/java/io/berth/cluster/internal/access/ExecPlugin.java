package io.berth.cluster.internal.access;

import static io.berth.cluster.internal.access.KubeconfigChecks.anySet;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Cluster;
import io.fabric8.kubernetes.api.model.ExecConfig;
import io.fabric8.kubernetes.api.model.ExecEnvVar;
import io.fabric8.kubernetes.api.model.NamedExtension;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;

/**
 * Runs a kubeconfig's credential plugin, without a shell. The plugin's standard error is that of this process.
 *
 * <p>Source: client-go/plugin/pkg/client/auth/exec/exec.go, v0.38.0-rc.0.
 */
final class ExecPlugin implements CredentialSource {
  /** Long enough for a login in a browser. */
  static final Duration TIMEOUT = Duration.ofMinutes(3);

  private static final int MAX_OUTPUT_BYTES = 1 << 20;

  private final Target target;
  private final ExecConfig exec;
  private final Map<String, String> environment;
  private final Duration timeout;

  ExecPlugin(Target target, Map<String, String> environment, Duration timeout) {
    this.target = target;
    this.exec = target.user().getExec();
    this.environment = environment;
    this.timeout = timeout;
  }

  @Override
  public Credentials load(Instant now) throws AccessException {
    Process process = start();
    try {
      return parse(Documents.object(awaitOutput(process)));
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  private Process start() throws AccessException {
    boolean interactive = !"Never".equals(exec.getInteractiveMode()) && hasTerminal();
    if (!interactive && "Always".equals(exec.getInteractiveMode())) {
      throw failure("has interactiveMode Always, but this process has no terminal; use IfAvailable or Never");
    }
    var builder = new ProcessBuilder(exec.getCommand()).redirectError(Redirect.INHERIT);
    requireNonNullElse(exec.getArgs(), List.<String>of()).forEach(arg -> builder.command().add(requireNonNullElse(arg, "")));
    String info = execInfo(interactive);
    try {
      builder.environment().putAll(environment);
      for (ExecEnvVar variable : requireNonNullElse(exec.getEnv(), List.<ExecEnvVar>of())) {
        builder.environment().put(variable.getName(), requireNonNullElse(variable.getValue(), ""));
      }
      builder.environment().put("KUBERNETES_EXEC_INFO", info);
      return builder.redirectInput(interactive ? Redirect.INHERIT : Redirect.PIPE).start();
    } catch (IOException | IllegalArgumentException e) {
      String hint = anySet(exec.getInstallHint()) ? exec.getInstallHint().strip() : "install it, or correct exec.command";
      throw failure("cannot be started (" + AccessException.reason(e) + "); " + hint.replaceAll("\\s+", " "));
    }
  }

  /** As in client-go, only standard input counts. Java has no console once standard output is redirected, so a shell is asked. */
  @SuppressWarnings("SystemConsoleNull") // Java 25 returns null again if there is no terminal
  private static boolean hasTerminal() {
    try {
      return new ProcessBuilder("/bin/sh", "-c", "test -t 0").redirectInput(Redirect.INHERIT).start().onExit().join().exitValue() == 0;
    } catch (IOException noShell) {
      return System.console() != null;
    }
  }

  private String execInfo(boolean interactive) throws AccessException {
    var spec = new LinkedHashMap<String, Object>(Map.of("interactive", interactive));
    if (anySet(exec.getProvideClusterInfo())) {
      spec.put("cluster", clusterInfo());
    }
    return Documents.FORMAT.asJson(Map.of("kind", "ExecCredential", "apiVersion", exec.getApiVersion(), "spec", spec));
  }

  private Map<String, Object> clusterInfo() throws AccessException {
    Cluster cluster = target.cluster();
    var info = new LinkedHashMap<String, Object>();
    info.put("server", cluster.getServer());
    info.put("tls-server-name", cluster.getTlsServerName());
    info.put("insecure-skip-tls-verify", cluster.getInsecureSkipTlsVerify());
    info.put("certificate-authority-data", Base64.getEncoder().encodeToString(target.readAuthorities().getBytes(UTF_8)));
    info.put("proxy-url", cluster.getProxyUrl());
    info.put("disable-compression", cluster.getDisableCompression());
    info.values().removeIf(value -> !anySet(value));
    for (NamedExtension extension : requireNonNullElse(cluster.getExtensions(), List.<NamedExtension>of())) {
      if (extension != null && "client.authentication.k8s.io/exec".equals(extension.getName())) {
        info.put("config", extension.getExtension());
      }
    }
    return info;
  }

  private String awaitOutput(Process process) throws AccessException {
    var output = new FutureTask<>(() -> {
      process.getOutputStream().close();
      byte[] bytes;
      try (InputStream in = process.getInputStream()) {
        bytes = in.readNBytes(MAX_OUTPUT_BYTES);
      }
      process.waitFor();
      return new String(bytes, UTF_8);
    });
    Tasks.start("berth-exec-plugin", output);
    String text = Tasks.await(output, timeout, cause -> failure("failed: " + AccessException.reason(cause) + "; run it by hand"));
    if (process.exitValue() != 0) {
      throw failure("failed with exit status " + process.exitValue() + "; see its messages on standard error");
    }
    return text;
  }

  private Credentials parse(Map<?, ?> output) throws AccessException {
    if (!exec.getApiVersion().equals(output.get("apiVersion")) || !(output.get("status") instanceof Map<?, ?> status)) {
      throw failure("must print an ExecCredential of " + exec.getApiVersion() + " with a status, and nothing else, on standard output");
    }
    String token = Documents.text(status, "token");
    String certificate = Documents.text(status, "clientCertificateData");
    String key = Documents.text(status, "clientKeyData");
    if (certificate.isEmpty() != key.isEmpty() || !anySet(token, certificate)) {
      throw failure("must return status.token, or both status.clientCertificateData and status.clientKeyData");
    }
    Object timestamp = status.get("expirationTimestamp");
    try {
      Instant expiry = timestamp == null ? Instant.MAX : OffsetDateTime.parse(timestamp.toString()).toInstant();
      return new Credentials(Credentials.bearer(token), certificate, key, expiry);
    } catch (DateTimeException e) {
      throw failure("must return status.expirationTimestamp in the form 2030-01-31T12:00:00Z, not \"" + timestamp + "\"");
    }
  }

  private AccessException failure(String problem) {
    return new AccessException("exec plugin " + exec.getCommand() + " " + problem);
  }
}
