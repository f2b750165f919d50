package io.berth.conformance.cluster;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.internal.SSLUtils;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.TrustManager;

/**
 * A proxy on loopback between one scheduler and the API server, which records writes, spoils requests, or goes silent. It speaks plain
 * HTTP and adds the scheduler's token itself. It passes no WebSockets, so the scheduler watches by streamed responses.
 */
final class FaultProxy implements AutoCloseable {
  private static final List<String> REQUEST_HEADERS = List.of("Accept", "Content-Type", "User-Agent");
  private static final List<String> RESPONSE_HEADERS = List.of("Content-Type", "Retry-After");

  private enum Fault { NONE, FAILED, FAILED_AFTER_EFFECT, THROTTLED, LATE, CLOSED_AFTER_EFFECT, CLOSED, UNANSWERED }

  /** One request in 200 is left unanswered, since each costs the scheduler its whole time limit. */
  private static final List<Fault> FAULTS_OF_200 = Map.of(Fault.FAILED, 4, Fault.FAILED_AFTER_EFFECT, 2, Fault.THROTTLED, 5, Fault.LATE, 4,
      Fault.CLOSED_AFTER_EFFECT, 2, Fault.CLOSED, 2, Fault.UNANSWERED, 1).entrySet().stream()
      .flatMap(share -> Collections.nCopies(share.getValue(), share.getKey()).stream()).sorted().toList();

  private final Config target;
  private final HttpClient client;
  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Random random = new Random(1);
  private final List<String> writes = new CopyOnWriteArrayList<>();
  private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();
  private volatile boolean spoiling;
  private volatile boolean cut;

  FaultProxy(Path kubeconfig) throws IOException {
    target = Config.fromKubeconfig(kubeconfig.toFile());
    client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).proxy(HttpClient.Builder.NO_PROXY)
        .sslContext(SSLUtils.sslContext(null, trustManagers(target))).build();
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 256);
    server.setExecutor(threads);
    server.createContext("/", this::serve);
    server.start();
  }

  private static TrustManager[] trustManagers(Config config) throws IOException {
    try {
      return SSLUtils.trustManagers(config);
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  /** Returns the command with a kubeconfig that leads here. */
  BerthProcess.Command reachedBy(BerthProcess.Command berth) throws IOException {
    int port = server.getAddress().getPort();
    return berth.with(Files.writeString(berth.folder().resolve("proxy-" + port + ".kubeconfig"), kubeconfig(port)));
  }

  /** Returns a kubeconfig for plain HTTP on a port of loopback. */
  static String kubeconfig(int port) {
    return """
        apiVersion: v1
        kind: Config
        current-context: here
        contexts: [{name: here, context: {cluster: here}}]
        clusters: [{name: here, cluster: {server: "http://127.0.0.1:%d"}}]
        """.formatted(port);
  }

  /** Sets whether a tenth of the requests fail, are throttled, are late or get no answer. */
  void spoil(boolean value) {
    spoiling = value;
  }

  /** From now on nothing passes in either direction, and the connections stay open. */
  void cutOff() {
    cut = true;
  }

  /** Returns the writes that have arrived here, except those of Leases. */
  List<String> writes() {
    return List.copyOf(writes);
  }

  /** Returns how many requests met each fault while requests were spoilt. */
  Map<String, Integer> counts() {
    return counts;
  }

  private void serve(HttpExchange exchange) throws IOException {
    try {
      if (exchange.getRequestHeaders().containsKey("Upgrade")) {
        reply(exchange, 400);
        return;
      }
      String path = exchange.getRequestURI().getPath();
      if (!exchange.getRequestMethod().equals("GET") && !path.contains("/leases")) {
        writes.add(exchange.getRequestMethod() + " " + path);
      }
      serve(exchange, cut ? Fault.UNANSWERED : nextFault());
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    }
  }

  /** The server closes the connection if this method throws. */
  private void serve(HttpExchange exchange, Fault fault) throws IOException, InterruptedException {
    switch (fault) {
      case NONE -> relay(exchange, forward(exchange));
      case FAILED -> reply(exchange, 500);
      case FAILED_AFTER_EFFECT -> {
        forward(exchange).body().close();
        reply(exchange, 503);
      }
      case THROTTLED -> {
        exchange.getResponseHeaders().set("Retry-After", "2");
        reply(exchange, 429);
      }
      case LATE -> {
        TimeUnit.SECONDS.sleep(2);
        HttpResponse<InputStream> response = forward(exchange);
        TimeUnit.SECONDS.sleep(2);
        relay(exchange, response);
      }
      case CLOSED_AFTER_EFFECT -> {
        forward(exchange).body().close();
        throw new IOException("closed on purpose");
      }
      case CLOSED -> throw new IOException("closed on purpose");
      case UNANSWERED -> staySilent();
    }
  }

  private static void staySilent() throws IOException, InterruptedException {
    TimeUnit.MINUTES.sleep(2);
    throw new IOException("never answered");
  }

  private Fault nextFault() {
    if (!spoiling) {
      return Fault.NONE;
    }
    int draw = random.nextInt(200);
    Fault fault = draw < FAULTS_OF_200.size() ? FAULTS_OF_200.get(draw) : Fault.NONE;
    counts.merge(fault.name().toLowerCase(Locale.ROOT), 1, Integer::sum);
    return fault;
  }

  private HttpResponse<InputStream> forward(HttpExchange exchange) throws IOException, InterruptedException {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(target.getMasterUrl()).resolve(exchange.getRequestURI()))
        .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()))
        .header("Authorization", "Bearer " + target.getAutoOAuthToken());
    for (String name : REQUEST_HEADERS) {
      exchange.getRequestHeaders().getOrDefault(name, List.of()).forEach(value -> request.header(name, value));
    }
    return client.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
  }

  private void relay(HttpExchange exchange, HttpResponse<InputStream> response) throws IOException, InterruptedException {
    try (InputStream body = response.body()) {
      RESPONSE_HEADERS.forEach(name -> response.headers().firstValue(name).ifPresent(it -> exchange.getResponseHeaders().set(name, it)));
      exchange.sendResponseHeaders(response.statusCode(), 0);
      byte[] buffer = new byte[16_384];
      for (int length = 0; length >= 0; length = body.read(buffer)) {
        if (cut) {
          staySilent();
        }
        exchange.getResponseBody().write(buffer, 0, length);
        exchange.getResponseBody().flush();
      }
    }
    exchange.close();
  }

  private static void reply(HttpExchange exchange, int code) throws IOException {
    exchange.sendResponseHeaders(code, -1);
    exchange.close();
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
