package io.berth.cluster;

import static io.berth.framework.cluster.ResourceKind.PODS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.EvictionOutcome;
import io.berth.framework.cluster.ObjectRef;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Responses that stop halfway or never begin. The server leaves each request to the test, and refuses WebSockets as some proxies do. */
final class BrokenConnectionsTest {
  private static final ObjectRef<Pod> POD = new ObjectRef<>(PODS, "default", "a", "");
  private static final String LIST = "{\"metadata\":{\"resourceVersion\":\"7\"},\"items\":[%s]}";
  private static final String ITEM = "{\"metadata\":{\"name\":\"a\",\"uid\":\"u\",\"annotations\":{\"price\":\"5 €\"}}}";

  private final BlockingQueue<HttpExchange> requests = new LinkedBlockingQueue<>();
  private final ManualDelays delays = new ManualDelays();
  private final QueuedSink<Pod> sink = new QueuedSink<>();
  private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final KubernetesClient client;
  private final Fabric8Cluster cluster;
  private ClusterEvents.Watch watch = () -> {};

  BrokenConnectionsTest() throws IOException {
    server.createContext(
        "/",
        request -> {
          if (request.getRequestHeaders().containsKey("Upgrade")) {
            begin(request, 400, "").close();
          } else {
            requests.add(request);
          }
        });
    server.start();
    var config = new ConfigBuilder(Config.empty()).withMasterUrl("http://127.0.0.1:" + server.getAddress().getPort());
    config.withWatchReconnectInterval(1).withRequestTimeout(60_000).withMaxConcurrentRequests(1);
    client = new KubernetesClientBuilder().withConfig(config.build()).build();
    cluster = new Fabric8Cluster(client, Clock.systemUTC(), Runnable::run, "test", delays);
  }

  @AfterEach
  void close() {
    watch.close();
    client.close();
    server.stop(0);
  }

  @Tag("slow")
  @Test
  void aRelistWhoseBodyStallsIsReportedAndRepeated() throws Exception {
    begin(listAndAwaitWatch(), 200, "{\"type\":\"ERROR\",\"object\":{\"code\":410}}\n");
    begin(next("limit=500"), 200, "{\"items\":[");

    delays.expire(Transport.STALL_LIMIT);

    assertThat(sink.nextState()).isEqualTo("UNREACHABLE GET /api/v1/pods: no answer: the response stalled for 15 s");
    begin(next("limit=500"), 200, LIST.formatted(ITEM)).close();
    assertThat(sink.next(1)).containsExactly("added(a)");
  }

  @Test
  void aWriteThatStallsFreesItsSlotAndItsObject() throws Exception {
    var stalled = cluster.delete(POD);
    var unanswered = cluster.evict(POD, null);
    var last = cluster.bind(POD, "n1");

    begin(next("/pods/a"), 200, "{");
    delays.expire(Transport.STALL_LIMIT);
    next("/eviction");
    delays.expire(Transport.REQUEST_LIMIT);
    begin(next("/binding"), 201, "{}").close();

    assertThat(Answers.of(stalled).describe()).endsWith("the response stalled for 15 s");
    assertThat(Answers.is(unanswered, EvictionOutcome.Failed.class).message()).endsWith("timed out after 75 s");
    assertThat(Answers.of(last).isDone()).isTrue();
  }

  @Test
  void aSilentServerIsReportedAndSoIsItsReturn() throws Exception {
    begin(listAndAwaitWatch(), 200, "\n");

    delays.expire(ServerProbe.PERIOD);
    next("/livez");
    delays.expire(ServerProbe.LIMIT);

    assertThat(sink.nextState()).startsWith("UNREACHABLE GET /livez: no answer");
    next("resourceVersion=7");
    delays.expire(WatchConnection.SILENCE_LIMIT);
    begin(next("resourceVersion=7"), 403, "roles are not loaded yet").close();
    begin(next("limit=500"), 200, LIST.formatted("")).close();
    begin(next("resourceVersion=7"), 200, "\n");
    assertThat(sink.nextState()).isEqualTo("resumed");
  }

  @Test
  void aServerThatComesBackAndGoesSilentBetweenTwoProbesIsReportedAgain() throws Exception {
    begin(listAndAwaitWatch(), 200, "\n");
    answerProbe(200);
    failProbeAndResumeWatch();

    delays.expire(ServerProbe.PERIOD);
    next("/livez");
    delays.expire(ServerProbe.LIMIT);

    assertThat(sink.nextState()).startsWith("UNREACHABLE GET /livez: no answer");
  }

  @Tag("slow")
  @Test
  void aProxyThatBlocksOnlyTheProbeStopsInterruptingWatches() throws Exception {
    OutputStream resumed = begin(listAndAwaitWatch(), 200, "\n");
    answerProbe(200);
    for (int i = 0; i < ServerProbe.MOST_REPORTS_WITHOUT_SUCCESS; i++) {
      resumed = failProbeAndResumeWatch();
    }

    answerProbe(503);
    answerProbe(503);
    resumed.write(("{\"type\":\"ADDED\",\"object\":" + ITEM + "}\n").getBytes(UTF_8));
    resumed.flush();

    assertThat(sink.next(1)).containsExactly("added(a)");
  }

  @Test
  void aKilledServerIsReportedWithoutWaitingForAnyLimit() throws Exception {
    begin(listAndAwaitWatch(), 200, "\n");

    server.stop(0);

    assertThat(sink.nextState()).startsWith("UNREACHABLE watch /api/v1/pods: no answer");
  }

  @Test
  void aSilentWatchIsReplaced() throws Exception {
    begin(listAndAwaitWatch(), 200, "\n");

    delays.expire(WatchConnection.SILENCE_LIMIT);

    assertThat(next("watch=true").getRequestURI()).hasParameter("resourceVersion", "7");
  }

  @Tag("slow")
  @Test
  void anHttpWatchMaySplitAnEventWithinACharacter() throws Exception {
    OutputStream body = begin(listAndAwaitWatch(), 200, "");

    for (byte each : ("{\"type\":\"ADDED\",\"object\":" + ITEM + "}\n").getBytes(UTF_8)) {
      body.write(each);
      body.flush();
    }

    assertThat(sink.next(1)).containsExactly("added(a)");
    assertThat(sink.objects().get(0).getMetadata().getAnnotations()).containsEntry("price", "5 €");
  }

  private HttpExchange listAndAwaitWatch() throws Exception {
    watch = cluster.watch(PODS, sink);
    begin(next("limit=500"), 200, LIST.formatted("")).close();
    assertThat(sink.next(1)).containsExactly("synced");
    return next("watch=true");
  }

  private void answerProbe(int code) throws Exception {
    delays.expire(ServerProbe.PERIOD);
    begin(next("/livez"), code, "").close();
  }

  private OutputStream failProbeAndResumeWatch() throws Exception {
    answerProbe(503);
    assertThat(sink.nextState()).startsWith("UNREACHABLE");
    OutputStream resumed = begin(next("resourceVersion=7"), 200, "\n");
    assertThat(sink.nextState()).isEqualTo("resumed");
    begin(next("limit=1"), 200, LIST.formatted("")).close();
    return resumed;
  }

  private HttpExchange next(String part) throws InterruptedException {
    HttpExchange request = PlayedApiServer.given(requests.poll(20, TimeUnit.SECONDS), "a request with " + part);
    assertThat(request.getRequestURI().toString()).contains(part);
    return request;
  }

  private static OutputStream begin(HttpExchange request, int code, String text) throws IOException {
    request.sendResponseHeaders(code, 0);
    request.getResponseBody().write(text.getBytes(UTF_8));
    request.getResponseBody().flush();
    return request.getResponseBody();
  }
}
