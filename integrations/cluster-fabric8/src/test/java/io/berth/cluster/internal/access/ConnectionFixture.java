package io.berth.cluster.internal.access;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.WebSocket;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A TLS server, a folder that is also the home and the service account, and a clock that tests set. */
@Timeout(120)
abstract class ConnectionFixture {
  private final Vertx vertx = Vertx.vertx();
  private final AtomicReference<Instant> now = new AtomicReference<>(Instant.parse("2030-01-01T00:00:00Z"));
  private final List<KubernetesClient> clients = new ArrayList<>();
  final Map<String, String> environment = new HashMap<>();
  final LoopbackServer server = serve(Identity.LOOPBACK);
  Duration timeout = Duration.ofMinutes(1);
  double qps;
  @TempDir Path folder;

  @AfterEach
  final void close() {
    clients.forEach(KubernetesClient::close);
    vertx.close().await();
  }

  final LoopbackServer serve(@Nullable Identity identity) {
    return new LoopbackServer(vertx, identity);
  }

  final void advanceSeconds(long seconds) {
    now.updateAndGet(time -> time.plusSeconds(seconds));
  }

  final Path write(String name, String content) throws IOException {
    Files.createDirectories(folder.resolve(name).getParent());
    return Files.writeString(folder.resolve(name), content);
  }

  static String kubeconfig(String cluster, String user) {
    return """
        clusters: [{name: c, cluster: {%s}}]
        users: [{name: u, user: {%s}}]
        contexts: [{name: x, context: {cluster: c, user: u}}]
        current-context: x
        """.formatted(cluster, user);
  }

  final KubernetesClient connect(String cluster, String user) throws IOException {
    return connect(write("kubeconfig", kubeconfig(cluster, user)));
  }

  final KubernetesClient connect(@Nullable Path file) throws IOException {
    environment.put("HOME", folder.toString());
    KubernetesClient client = new Connector(environment, folder, now::get, timeout).connect(file, qps, 1);
    clients.add(client);
    return client;
  }

  /** Sends through a derived client, as the scheduler does. */
  static CompletableFuture<HttpResponse<String>> get(KubernetesClient client, String path) {
    HttpClient http = client.getHttpClient().newBuilder().build();
    return http.sendAsync(http.newHttpRequestBuilder().uri(client.getMasterUrl() + path).build(), String.class);
  }

  static CompletableFuture<WebSocket> socket(KubernetesClient client, String path, WebSocket.Listener listener) {
    return client.getHttpClient().newWebSocketBuilder().uri(URI.create(client.getMasterUrl() + path)).buildAsync(listener);
  }

  /** Sends a request and returns what the server saw. */
  final LoopbackServer.Seen call(KubernetesClient client) {
    get(client, "version").join();
    return server.last();
  }
}
