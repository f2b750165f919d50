package io.berth.conformance.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HTTPGetAction;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/**
 * A replica of a Deployment, run as a process with the container's arguments, variables, files and service account. A folder takes the
 * place of its file system, a loopback address that of its network, and a kubeconfig that of the mounted token.
 */
final class ChartPod implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final KubernetesClient client;
  private final Deployment deployment;
  private final Container container;
  private final Path folder;
  private final String address;
  private final Process process;

  ChartPod(KubernetesClient client, Deployment deployment, BerthProcess.Command berth, String address) throws IOException {
    this.client = client;
    this.deployment = deployment;
    this.container = template().getSpec().getContainers().get(0);
    this.folder = Files.createDirectory(berth.folder().resolve(deployment.getMetadata().getName() + "-" + address));
    this.address = address;
    mountVolumes();
    List<String> command = new ArrayList<>(List.of(berth.script().toString()));
    container.getArgs().forEach(argument -> command.add(argument.replace("=/", "=" + folder + "/").replace("=0.0.0.0", "=" + address)));
    var builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(folder.resolve("log").toFile());
    container.getEnv().forEach(variable -> builder.environment().put(variable.getName(), variable.getValue()));
    String token = token(client, namespace(), template().getSpec().getServiceAccountName());
    builder.environment().put("KUBECONFIG", kubeconfig(berth, folder.resolve("kubeconfig"), token).toString());
    // The JVM sizes its heap by the container's limit. The processes are too short-lived to gain from the optimising compiler.
    String limit = requireNonNull(container.getResources().getLimits().get("memory")).getNumericalAmount().toPlainString();
    builder.environment().put("BERTH_JAVA_OPTS", "-XX:MaxRAM=" + limit + " -XX:TieredStopAtLevel=1");
    process = builder.start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly, "kill-pod"));
  }

  static String token(KubernetesClient client, String namespace, String serviceAccount) {
    return client.serviceAccounts().inNamespace(namespace).withName(serviceAccount).tokenRequest().getStatus().getToken();
  }

  static Path kubeconfig(BerthProcess.Command berth, Path file, String token) throws IOException {
    return Files.writeString(file, Files.readString(berth.kubeconfig()).replaceFirst("token: \"[^\"]*\"", "token: \"" + token + "\""));
  }

  PodTemplateSpec template() {
    return deployment.getSpec().getTemplate();
  }

  /** Returns the Deployment as it was when this replica was created. */
  Deployment deployment() {
    return deployment;
  }

  /** Waits until the process has ended by itself, and returns its status. */
  int awaitEnd() throws InterruptedException {
    Checks.expect(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS), deploymentName() + " goes on: " + log());
    return process.exitValue();
  }

  String deploymentName() {
    return deployment.getMetadata().getName();
  }

  String address() {
    return address;
  }

  private String namespace() {
    return deployment.getMetadata().getNamespace();
  }

  /** Writes the present content of the mounted ConfigMaps and Secrets, as a kubelet does now and then. */
  void mountVolumes() throws IOException {
    for (VolumeMount mount : container.getVolumeMounts()) {
      Volume volume = template().getSpec().getVolumes().stream().filter(each -> each.getName().equals(mount.getName())).findAny().get();
      Map<String, String> files = new HashMap<>();
      if (volume.getConfigMap() != null) {
        files.putAll(client.configMaps().inNamespace(namespace()).withName(volume.getConfigMap().getName()).require().getData());
      } else if (volume.getDownwardAPI() != null) {
        volume.getDownwardAPI().getItems()
            .forEach(item -> files.put(item.getPath(), requireNonNull(template().getMetadata().getAnnotations()
                .get(item.getFieldRef().getFieldPath().replaceFirst("metadata\\.annotations\\['(.*)']", "$1")))));
      } else if (volume.getSecret() != null) {
        client.secrets().inNamespace(namespace()).withName(volume.getSecret().getSecretName()).require().getData()
            .forEach((name, content) -> files.put(name, new String(Base64.getDecoder().decode(content), UTF_8)));
      }
      Path target = Files.createDirectories(Path.of(folder + mount.getMountPath()));
      for (Map.Entry<String, String> file : files.entrySet()) {
        Path next = Files.writeString(folder.resolve("next"), file.getValue());
        Files.move(next, target.resolve(file.getKey()), StandardCopyOption.ATOMIC_MOVE);
      }
    }
  }

  /** Waits until each of the container's probes succeeds. */
  void awaitReady() throws InterruptedException {
    for (Probe probe : List.of(container.getStartupProbe(), container.getReadinessProbe(), container.getLivenessProbe())) {
      HTTPGetAction action = probe.getHttpGet();
      await(action.getPath(), () -> {
        try {
          return get(action.getPort().getStrVal(), action.getScheme(), action.getPath(), "").startsWith("200");
        } catch (IOException e) {
          return false; // it does not listen yet
        }
      });
    }
  }

  void awaitLog(String text) throws InterruptedException {
    await("\"" + text + "\" in the log", () -> log().contains(text));
  }

  private void await(String what, BooleanSupplier condition) throws InterruptedException {
    Checks.await(TIMEOUT, what + " of " + deploymentName(), () -> {
      Checks.expect(process.isAlive(), deploymentName() + " has ended: " + log());
      return condition.getAsBoolean();
    });
  }

  /** Returns status and body. Over HTTPS, the certificate must be valid for the Service's name and come from the mounted authority. */
  String get(String portName, String scheme, String path, String token) throws IOException {
    int port = container.getPorts().stream().filter(each -> each.getName().equals(portName)).findAny().orElseThrow().getContainerPort();
    try (Socket plain = new Socket(address, port); Socket socket = scheme.equalsIgnoreCase("https") ? secure(plain) : plain) {
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      String header = token.isEmpty() ? "" : "Authorization: Bearer " + token + "\r\n";
      socket.getOutputStream().write(("GET " + path + " HTTP/1.1\r\nHost: pod\r\nConnection: close\r\n" + header + "\r\n").getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8).replaceFirst("(?s)^\\S+ (\\d+).*?\r\n\r\n", "$1 ");
    }
  }

  private Socket secure(Socket plain) throws IOException {
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      var authority = new ByteArrayInputStream(Files.readAllBytes(folder.resolve("etc/berth/tls/ca.crt")));
      store.setCertificateEntry("authority", CertificateFactory.getInstance("X.509").generateCertificate(authority));
      TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      String serviceName = deploymentName() + "." + namespace() + ".svc";
      var socket = (SSLSocket) context.getSocketFactory().createSocket(plain, serviceName, plain.getPort(), true);
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      socket.setSSLParameters(parameters);
      return socket;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  String log() {
    try {
      return new String(Files.readAllBytes(folder.resolve("log")), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends SIGTERM, and expects status 0 within the pod's grace period. */
  void terminate() throws InterruptedException {
    process.destroy();
    boolean ended = process.waitFor(template().getSpec().getTerminationGracePeriodSeconds(), TimeUnit.SECONDS);
    Checks.expect(ended && process.exitValue() == 0, deploymentName() + " did not end with status 0: " + log());
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
