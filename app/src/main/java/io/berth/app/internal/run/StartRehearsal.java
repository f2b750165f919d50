package io.berth.app.internal.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.berth.app.Berth;
import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.app.internal.run.RunCommand.Endpoint;
import io.berth.app.internal.server.LogDefaults;
import io.berth.cluster.LeaseOptions;
import io.berth.cluster.UnusableException;
import io.berth.manifests.Problems;
import io.berth.webhook.internal.http.ServingCertificate;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.HttpsURLConnection;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Goes through a start of {@code berth run}, so that the virtual machine can list the classes for its class-data archive. The script
 * {@code berth-archive-classes} runs it. The API server is a stand-in on loopback with one node, a gang that fits, and a pod that must wait.
 * No cluster is contacted.
 */
final class StartRehearsal {
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  /** No pause of a busy machine ends this Lease. */
  private static final LeaseOptions LEASE =
      LeaseOptions.of("default", "berth").withTimes(PATIENCE.multipliedBy(2), PATIENCE, LeaseOptions.DEFAULT_RETRY_PERIOD);

  /** The items of each list, by the plural of their kind. */
  private final JsonNode lists;
  /** The ends of the paths that have yet to be written. */
  private final Set<String> awaited = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Boolean> finished = new CompletableFuture<>();

  private StartRehearsal() throws IOException {
    try (InputStream objects = Objects.requireNonNull(StartRehearsal.class.getResourceAsStream("rehearsal.json"))) {
      lists = JsonMapper.shared().readTree(objects);
    }
    awaited.addAll(List.of("/member-1/binding", "/member-2/binding", "/waiting/status", "/team/status", "/events"));
  }

  /** Takes the file {@code gpu-cluster.yaml} and a folder for temporary files. Exits with 0 if the scheduler has done its work. */
  public static void main(String[] args) throws IOException, UnusableException {
    LogDefaults.apply("run");
    System.exit(rehearse(Path.of(args[0]), Path.of(args[1])) ? 0 : 1);
  }

  static boolean rehearse(Path config, Path folder) throws IOException, UnusableException {
    return new StartRehearsal().run(config, folder);
  }

  private boolean run(Path config, Path folder) throws IOException, UnusableException {
    var silent = new PrintWriter(Writer.nullWriter());
    Berth.command().execute(silent, silent, "run", "--check", "--config", config.toString()); // for the classes of the command line
    var configuration =
        Objects.requireNonNull(SchedulerConfiguration.read(config, PluginRegistry.builtIn(), new Problems()), "cannot read " + config);
    var certificate = ServingCertificate.selfSigned(List.of(LOOPBACK.getHostAddress()));
    var secure = new Endpoints.SecurePort(0, Files.writeString(folder.resolve("tls.crt"), certificate.certificatePem()),
        Files.writeString(folder.resolve("tls.key"), certificate.keyPem()));
    HttpServer server = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
    server.createContext("/", this::answer);
    server.start();
    try (var running = RunningScheduler.start(configuration, kubeconfig(folder, server), new Endpoint(LOOPBACK, -1, secure),
        service -> service.lease(LEASE))) {
      boolean succeeded = finished.completeOnTimeout(false, PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
      scrape(URI.create(running.describe().replaceFirst(".*; ", "")), certificate);
      return succeeded;
    } finally {
      server.stop(0);
    }
  }

  private static Path kubeconfig(Path folder, HttpServer server) throws IOException {
    return Files.writeString(folder.resolve("kubeconfig"), """
        current-context: rehearsal
        contexts: [{name: rehearsal, context: {cluster: rehearsal}}]
        clusters: [{name: rehearsal, cluster: {server: "http://%s:%d"}}]
        """.formatted(LOOPBACK.getHostAddress(), server.getAddress().getPort()));
  }

  private static void scrape(URI metrics, ServingCertificate certificate) throws IOException {
    var connection = (HttpsURLConnection) metrics.toURL().openConnection(Proxy.NO_PROXY);
    connection.setSSLSocketFactory(certificate.clientContext().getSocketFactory());
    try (InputStream body = connection.getInputStream()) {
      body.readAllBytes();
    }
  }

  private void answer(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    String query = String.valueOf(exchange.getRequestURI().getQuery());
    String last = path.substring(path.lastIndexOf('/') + 1);
    String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
    if (last.endsWith("reviews")) {
      reply(exchange, 201, "{\"status\": {\"allowed\": true}}");
    } else if (!exchange.getRequestMethod().equals("GET")) {
      reply(exchange, 201, body);
      awaited.removeIf(path::endsWith);
      if (awaited.isEmpty()) {
        finished.complete(true);
      }
    } else if (exchange.getRequestHeaders().containsKey("Upgrade")) {
      reply(exchange, 400, "{}"); // the client then watches over HTTP
    } else if (query.contains("watch=true")) {
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().flush(); // sends the headers; the watch then stays open and silent
    } else if (query.contains("limit=")) {
      reply(exchange, 200, "{\"metadata\": {\"resourceVersion\": \"1\"}, \"items\": " + (lists.has(last) ? lists.get(last) : "[]") + "}");
    } else if (last.equals("version")) {
      reply(exchange, 200, "{\"major\": \"1\", \"minor\": \"37\"}");
    } else {
      reply(exchange, 404, "{}");
    }
  }

  private static void reply(HttpExchange exchange, int status, String json) throws IOException {
    try (exchange) {
      exchange.getResponseHeaders().add("Content-Type", "application/json");
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(json.getBytes(UTF_8));
    }
  }
}
