package io.berth.conformance.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.berth.app.Berth;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.FieldValidateable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A webhook process that is installed from the generated manifests and has only the rights that they grant. */
final class WebhookInstallation implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(90);

  private final KubernetesClient client;
  private final BerthProcess.Command berth;
  private @Nullable BerthProcess process;

  WebhookInstallation(KubernetesClient client, BerthProcess.Command berth) {
    this.client = client;
    this.berth = berth;
  }

  /** Applies the output of {@code berth webhook manifests} with strict field validation. */
  void apply(String... options) {
    var out = new StringWriter();
    var err = new StringWriter();
    String[] args = Stream.concat(Stream.of("webhook", "manifests"), Stream.of(options)).toArray(String[]::new);
    Checks.expect(Berth.command().execute(new PrintWriter(out), new PrintWriter(err), args) == 0, err.toString());
    client.resourceList(out.toString()).resources()
        .forEach(object -> object.fieldValidation(FieldValidateable.Validation.STRICT).serverSideApply());
  }

  /** Starts the webhook with a token of its service account, waits until it is ready, and points the API server to it. */
  void start(String... options) throws IOException, InterruptedException {
    String token = client.serviceAccounts().inNamespace("berth-system").withName("berth-webhook").tokenRequest().getStatus().getToken();
    Path kubeconfig = Files.writeString(berth.folder().resolve("webhook.kubeconfig"),
        Files.readString(berth.kubeconfig()).replaceFirst("token: \"[^\"]*\"", "token: \"" + token + "\""));
    Stream<String> server =
        Stream.of("--port=0", "--probe-port=0", "--tls-cert-file=" + file("tls.crt"), "--tls-key-file=" + file("tls.key"));
    process = berth.with(kubeconfig).launch("webhook.log", "webhook", Stream.concat(server, Stream.of(options)).toArray(String[]::new));
    awaitLog("berth: ready");
    register(options);
  }

  /** Points the API server to the process, trusting only the present certificate. */
  void register(String... options) {
    Stream<String> target = Stream.of(log().replaceFirst("(?s).* on (https://[^/]+).*", "--url=$1"), "--ca-bundle=" + file("tls.crt"));
    apply(Stream.concat(target, Stream.of(options)).toArray(String[]::new));
  }

  /** Replaces key and certificate. The key has OpenSSL's traditional format, as cert-manager writes it. */
  void newCertificate(String algorithm, String parameter) throws IOException, InterruptedException {
    openssl("req -x509 -nodes -subj /CN=webhook -addext subjectAltName=IP:127.0.0.1 -keyout new.key -out tls.crt -newkey " + algorithm
        + " -pkeyopt " + parameter);
    openssl("pkey -traditional -in new.key -out tls.key");
  }

  void awaitLog(String text) throws InterruptedException {
    Checks.await(TIMEOUT, "\"" + text + "\" in the webhook's log", () -> {
      Checks.expect(process().isAlive(), "the webhook has ended: " + log());
      return log().contains(text);
    });
  }

  BerthProcess process() {
    return requireNonNull(process, "the webhook was not started");
  }

  String log() {
    try {
      return process().said();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path file(String name) {
    return berth.folder().resolve(name);
  }

  private void openssl(String arguments) throws IOException, InterruptedException {
    Process openssl =
        new ProcessBuilder(("openssl " + arguments).split(" ", -1)).directory(berth.folder().toFile()).redirectErrorStream(true).start();
    String output = new String(openssl.getInputStream().readAllBytes(), UTF_8);
    Checks.expect(openssl.waitFor() == 0, output);
  }

  @Override
  public void close() {
    if (process != null) {
      process.close();
    }
  }
}
