package io.berth.cluster;

import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.cluster.internal.RequestListener;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.watches.ApiServerSession.LeaseName;
import io.fabric8.kubernetes.api.model.events.v1.Event;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class RestEventsTest {
  private static final LeaseName LEASE = new LeaseName("team", "berth");
  private static final String EVENTS = "POST /apis/events.k8s.io/v1/namespaces/default/events";
  private static final PodInfo POD = pod("a").uid("u1").info();

  private final PlayedApiServer server = new PlayedApiServer();
  private final Clock clock = Clock.fixed(Instant.parse("2026-01-02T03:04:05.000006789Z"), ZoneOffset.UTC);
  private final Fabric8Cluster cluster = new Fabric8Cluster(server.client(), clock, Runnable::run, "host1");

  @AfterEach
  void close() {
    server.close();
  }

  @Test
  void anEventSaysWhatHappenedToWhomAndWhoSaysSo() throws InterruptedException {
    server.answer(EVENTS, request -> PlayedApiServer.response(201, "{}"));

    cluster.event(
        POD, pod("preemptor").uid("u2").info(), EventNote.warning("Preempted", "Preempting", "by a pod on node n1", "berth"));

    String body = body();
    assertThat(body).contains("\"eventTime\":\"2026-01-02T03:04:05.000006Z\"");
    Event event = server.client().getKubernetesSerialization().unmarshal(body, Event.class);
    assertThat(event.getType()).isEqualTo("Warning");
    assertThat(event.getReason()).isEqualTo("Preempted");
    assertThat(event.getAction()).isEqualTo("Preempting");
    assertThat(event.getNote()).isEqualTo("by a pod on node n1");
    assertThat(event.getReportingController()).isEqualTo("berth");
    assertThat(event.getReportingInstance()).isEqualTo("berth-host1");
    assertThat(event.getRegarding().getUid()).isEqualTo("u1");
    assertThat(event.getRelated().getUid()).isEqualTo("u2");
  }

  @Test
  void eventsOfObjectsWithoutANamespaceAreInTheDefaultOne() throws InterruptedException {
    server.answer(EVENTS, request -> PlayedApiServer.response(201, "{}"));

    cluster.event(
        new ObjectRef<>(ResourceKind.RESOURCE_SLICES, "", "s", "u3"),
        EventNote.warning("ResourcePoolIgnored", "Scheduling", "bad", "berth"));

    Event event = server.client().getKubernetesSerialization().unmarshal(body(), Event.class);
    assertThat(event.getMetadata().getNamespace()).isEqualTo("default");
    assertThat(event.getRegarding().getApiVersion()).isEqualTo("resource.k8s.io/v1");
    assertThat(event.getRegarding().getKind()).isEqualTo("ResourceSlice");
    assertThat(event.getRegarding().getName()).isEqualTo("s");
    assertThat(event.getRegarding().getNamespace()).isNull();
    assertThat(event.getReason()).isEqualTo("ResourcePoolIgnored");
  }

  @Test
  void twoEventsOfOneMomentHaveNamesOfTheirOwn() throws InterruptedException {
    server.answer(EVENTS, request -> PlayedApiServer.response(201, "{}"));

    cluster.event(POD, null, EventNote.normal("Scheduled", "Binding", "one", "berth"));
    cluster.event(POD, null, EventNote.normal("Scheduled", "Binding", "two", "berth"));

    assertThat(name(body())).isNotEqualTo(name(body()));
  }

  @Test
  void aRefusedEventHurtsNobody() throws InterruptedException {
    server.answerOnce(EVENTS, 403, PlayedApiServer.status(403, "Forbidden", "no events for you", ""));
    server.answer(EVENTS, request -> PlayedApiServer.response(201, "{}"));

    cluster.event(POD, null, EventNote.normal("Scheduled", "Binding", "one", "berth"));
    assertThat(body()).contains("\"one\"");

    cluster.event(POD, null, EventNote.normal("Scheduled", "Binding", "two", "berth"));
    assertThat(body()).contains("\"two\"");
  }

  @Test
  void eventsLeaveTogetherWithoutOtherWrites() throws IOException {
    assertThat(requestsInFlight(0, 100)).isEqualTo(16);
  }

  @Tag("slow")
  @Test
  void eventsLeaveOneAtATimeDuringABindingUntilTooManyWait() throws IOException {
    assertThat(requestsInFlight(1, RestEvents.MAX_DEFERRED)).isEqualTo(1 + 1);
    assertThat(requestsInFlight(1, RestEvents.MAX_DEFERRED + 100)).isEqualTo(1 + 16);
  }

  @Test
  void waitingEventsLeaveWhenTheLastBindingEndsAlthoughOneEventHangs() throws IOException, InterruptedException {
    try (var silent = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1")); var client = clientOf(silent)) {
      var sent = new Semaphore(0);
      Fabric8Cluster session = new Fabric8Cluster(client, clock, Runnable::run, "host1", new ManualDelays()).fencedBy(LEASE, () -> {
        sent.release();
        return null;
      });
      session.bind(new ObjectRef<>(ResourceKind.PODS, "default", "p", ""), "n1");
      try (Socket binding = silent.accept()) {
        IntStream.range(0, 5).forEach(i -> session.event(POD, null, EventNote.normal("Scheduled", "Binding", "note " + i, "berth")));
        assertThat(sent.drainPermits()).isEqualTo(1 + 1);

        assertThat(binding.getInputStream().read()).as("the request has begun").isEqualTo('P');
        binding.getOutputStream().write("HTTP/1.1 201 Created\r\nContent-Length: 2\r\n\r\n{}".getBytes(StandardCharsets.US_ASCII));

        assertThat(sent.tryAcquire(4, 30, TimeUnit.SECONDS)).isTrue();
      }
      session.stopWrites();
    }
  }

  @Test
  void eventsThatStillWaitAtTheEndAreCountedAsDropped() throws IOException {
    try (var silent = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1")); var client = clientOf(silent)) {
      var dropped = new AtomicInteger();
      var session = new Fabric8Cluster(client, clock, Runnable::run, "host1", new ManualDelays());
      session.setRequestListener(new RequestListener() {
        @Override
        public void eventDropped() {
          dropped.incrementAndGet();
        }
      });
      IntStream.range(0, 20).forEach(i -> session.event(POD, null, EventNote.normal("Scheduled", "Binding", "note " + i, "berth")));

      session.stopWrites();

      assertThat(dropped).as("16 are under way").hasValue(20 - 16);
    }
  }

  private static KubernetesClient clientOf(ServerSocket server) {
    return new KubernetesClientBuilder()
        .withConfig(new ConfigBuilder(Config.empty()).withMasterUrl("http://127.0.0.1:" + server.getLocalPort()).build()).build();
  }

  /** Returns how many requests leave for a server that never answers. Each asks the fence once, on the caller's thread. */
  private int requestsInFlight(int bindings, int events) throws IOException {
    try (var silent = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1")); var client = clientOf(silent)) {
      var sent = new AtomicInteger();
      Fabric8Cluster session = new Fabric8Cluster(client, clock, Runnable::run, "host1", new ManualDelays()).fencedBy(LEASE, () -> {
        sent.incrementAndGet();
        return null;
      });
      IntStream.range(0, bindings).forEach(i -> session.bind(new ObjectRef<>(ResourceKind.PODS, "default", "p" + i, ""), "n1"));
      IntStream.range(0, events).forEach(i -> session.event(POD, null, EventNote.normal("Scheduled", "Binding", "note " + i, "berth")));
      session.stopWrites();
      return sent.get();
    }
  }

  private String body() throws InterruptedException {
    return PlayedApiServer.given(server.nextRequest().getUtf8Body(), "a body");
  }

  private String name(String body) {
    return server.client().getKubernetesSerialization().unmarshal(body, Event.class).getMetadata().getName();
  }

  @Test
  void anEventAboutAnObjectWithTheLongestNameIsNamedByAUuid() throws InterruptedException {
    cluster.event(new ObjectRef<>(ResourceKind.PODS, "team", "p".repeat(253), ""), EventNote.warning("Why", "What", "note", "berth"));

    assertThat(server.nextRequest().getUtf8Body()).containsPattern("\"name\":\"[0-9a-f-]{36}\"");
  }

  @Test
  void anEventWithoutAnActionIsSentWithItsReason() throws InterruptedException {
    cluster.event(POD, null, EventNote.normal("Noticed", "", "note", "berth"));

    assertThat(body()).contains("\"action\":\"Noticed\"");
  }

  @Test
  void equalEventsBecomeASeriesWhoseCountIsWrittenWhenItEnds() throws InterruptedException {
    var delays = new ManualDelays();
    var now = new AtomicReference<>(clock.instant());
    InstantSource time = now::get;
    var timed = new Fabric8Cluster(server.client(), time.withZone(ZoneOffset.UTC), Runnable::run, "host1", delays);
    server.answer(EVENTS, request -> PlayedApiServer.response(201, "{}"));
    String name = "a." + Long.toHexString(clock.millis()) + ".1";
    server.answerOnce(EVENTS.replace("POST", "PATCH") + "/" + name, 200, "{}");

    IntStream.range(0, 7).forEach(i -> timed.event(POD, null, EventNote.warning("FailedScheduling", "Scheduling", "full", "berth")));
    assertThat(body()).contains(name).doesNotContain("series");
    assertThat(body()).startsWith("{\"series\"").contains("\"count\":2");
    now.set(clock.instant().plus(RestEvents.FINISH));
    delays.expire(RestEvents.FINISH);

    assertThat(body()).startsWith("{\"series\"").contains("\"count\":7");
    assertThat(body()).as("the event has expired, and is created again").contains(name, "\"count\":7", "\"note\":\"full\"");
  }
}
