package io.berth.app.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.AlertRecording;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.app.internal.run.RunCommand.Endpoint;
import io.berth.cluster.LeaseOptions;
import io.berth.cluster.UnusableException;
import io.berth.webhook.internal.http.ServingCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Records what {@code berth run} serves while its connection fails. Time is real here, so one scrape stands for minutes of a fault. */
@Tag("slow")
final class ConnectionAlertsTest {
  private static final String LEASES = "/apis/coordination.k8s.io/v1/namespaces/team/leases";
  private static final String LEADS = "leader_election_master_status{name=\"berth\"} 1";
  private static final Pattern SOMETHING_UP = Pattern.compile("(?m)^berth_(watch|apiserver)_up\\S* 1");
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Duration SCRAPE_INTERVAL = Duration.ofMillis(100);

  @TempDir private Path folder;

  @Test
  void aStandbyThatIsCutOffCannotBeScrapedOnTheSecurePort() throws Exception {
    AlertRecording recording = AlertRecording.ofScheduler();
    try (var leader = new Replica(withFreeLease()); var standby = new Replica(withUnreadableLease())) {
      String healthy = leader.scrapeWith(LEADS);
      recording.add(5, healthy, standby.scrape());
      recording.expectFiring();

      standby.server.goDown();
      recording.add(3, healthy, standby.scrape());
      recording.expectFiring("BerthApiServerLost");

      // The plain port still answers. It shows every watch as down, and none of them raises an alert of its own.
      recording.add(3, healthy, standby.scrapeUntil(scrape -> !SOMETHING_UP.matcher(scrape).find()));
      recording.expectFiring("BerthApiServerLost");
    }
    recording.verify("api-server-lost");
  }

  @Test
  void aReplicaThatIsStillStartingRaisesOnlyALateWarning() throws Exception {
    AlertRecording recording = AlertRecording.ofScheduler();
    try (var leader = new Replica(withFreeLease())) {
      String healthy = leader.scrapeWith(LEADS);
      recording.add(14, healthy, null);
      recording.expectFiring();
      recording.add(3, healthy, null);
      recording.expectFiring("BerthReplicaNotStarting");
    }
    recording.verify("replica-starting");
  }

  @Test
  void noReplicaGetsTheLease() throws Exception {
    AlertRecording recording = AlertRecording.ofScheduler();
    try (var standby = new Replica(withUnreadableLease())) {
      recording.add(3, standby.scrape());
      recording.expectFiring("BerthNoLeader");
    }
    recording.verify("no-leader");
  }

  @Test
  void rightsToWatchAreMissing() throws Exception {
    AlertRecording recording = AlertRecording.ofScheduler();
    MockApiServer refusing = withUnreadableLease();
    refusing.refuse(".*/(pods|storageclasses)", 403);
    refusing.refuse(".*/devicetaintrules", 404); // an optional kind
    try (var leader = new Replica(withFreeLease()); var standby = new Replica(refusing)) {
      String healthy = leader.scrapeWith(LEADS);
      String refused =
          standby.scrapeWith("pods.v1\"} 0", "storageclasses.storage.k8s.io/v1\"} 0", "devicetaintrules.resource.k8s.io/v1\"} 0");

      recording.add(3, healthy, refused);
      recording.expectFiring("BerthWatchLost resource=pods.v1");
      recording.add(8, healthy, refused);
      recording.expectFiring("BerthWatchLost resource=pods.v1", "BerthWatchFailing resource=storageclasses.storage.k8s.io/v1");
    }
    recording.verify("watches-refused");
  }

  private static MockApiServer withFreeLease() {
    var server = new MockApiServer();
    server.refuse(LEASES + "/berth", 404);
    server.answerWrites(LEASES + ".*", lease -> lease);
    return server;
  }

  private static MockApiServer withUnreadableLease() {
    var server = new MockApiServer();
    server.serveObject(LEASES + "/berth", "unreadable");
    return server;
  }

  /** A scheduler with a plain and a secure port, and its own way to the API server. */
  private final class Replica implements AutoCloseable {
    final MockApiServer server;
    private final RunningScheduler running;
    private final HttpClient http;

    Replica(MockApiServer server) throws IOException, UnusableException {
      this.server = server;
      server.answerWrites(".*reviews", review -> "{\"status\":{\"authenticated\":true,\"allowed\":true,\"user\":{}}}");
      Path own = Files.createTempDirectory(folder, "replica");
      var certificate = ServingCertificate.selfSigned(List.of("127.0.0.1"));
      var secure = new Endpoints.SecurePort(0, Files.writeString(own.resolve("tls.crt"), certificate.certificatePem()),
          Files.writeString(own.resolve("tls.key"), certificate.keyPem()));
      http = HttpClient.newBuilder().sslContext(certificate.clientContext()).build();
      running = RunningScheduler.start(SchedulerConfiguration.ofDefaults(List.of("berth")), server.kubeconfig(own),
          new Endpoint(InetAddress.getLoopbackAddress(), 0, secure), service -> service.lease(LeaseOptions.of("team", "berth")));
    }

    /** Scrapes the secure port, as the chart's ServiceMonitor does. Each scrape has a new token, so that no cached review answers. */
    @Nullable String scrape() throws IOException, InterruptedException {
      return get("https");
    }

    String scrapeWith(String... texts) throws IOException, InterruptedException {
      return scrapeUntil(scrape -> Stream.of(texts).allMatch(scrape::contains));
    }

    /** Scrapes the plain port until the process has noticed its situation. */
    String scrapeUntil(Predicate<String> noticed) throws IOException, InterruptedException {
      long deadline = System.nanoTime() + PATIENCE.toNanos();
      String scrape = String.valueOf(get("http"));
      while (!noticed.test(scrape) && System.nanoTime() < deadline) {
        LockSupport.parkNanos(SCRAPE_INTERVAL.toNanos());
        scrape = String.valueOf(get("http"));
      }
      assertThat(scrape).matches(noticed);
      return scrape;
    }

    private @Nullable String get(String scheme) throws IOException, InterruptedException {
      URI metrics = URI.create(running.describe().replaceFirst(".*[; ](" + scheme + "://\\S+/metrics).*", "$1"));
      var answer =
          http.send(HttpRequest.newBuilder(metrics).header("Authorization", "Bearer " + UUID.randomUUID()).build(),
              BodyHandlers.ofString());
      return answer.statusCode() == 200 ? answer.body() : null;
    }

    @Override
    public void close() throws IOException {
      running.close();
      server.close();
    }
  }
}
