package io.berth.cluster;

import static io.berth.cluster.PlayedApiServer.response;
import static io.berth.cluster.PlayedApiServer.status;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.mockwebserver.http.MockResponse;
import io.fabric8.mockwebserver.http.RecordedRequest;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

final class LeaderElectionTest {
  private static final String LEASES = "/apis/coordination.k8s.io/v1/namespaces/team/leases";
  private static final String PODS = "/api/v1/pods";
  private static final String BINDING = "POST /api/v1/namespaces/default/pods/p/binding";
  private static final Duration RETRY = Duration.ofSeconds(3); // not the probe's period

  private final PlayedApiServer server = new PlayedApiServer();
  private @Nullable ObjectNode stored;
  private int version;

  /** A process whose clocks are its own. */
  private final class Replica {
    final ManualDelays delays = new ManualDelays();
    final AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - Duration.ofSeconds(12).toNanos());
    final LeaderElection election;

    Replica(String name, String wallClock) {
      var cluster = new Fabric8Cluster(server.client(), Clock.fixed(Instant.parse(wallClock), ZoneOffset.UTC), Runnable::run, name, delays);
      var options = LeaseOptions.of("team", "berth").withIdentity(name).withTimes(Duration.ofSeconds(15), Duration.ofSeconds(10), RETRY);
      election = new LeaderElection(cluster, options, nanos::get);
    }

    Replica(String name) {
      this(name, "2026-01-01T00:00:00Z");
    }

    Replica start() throws InterruptedException {
      election.start();
      delays.awaitRunning(RETRY);
      return this;
    }

    void pass(int seconds) {
      nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
    }

    boolean leadsAfter(int seconds) throws InterruptedException {
      pass(seconds);
      delays.expire(RETRY);
      delays.awaitRunning(RETRY);
      return election.isLeader();
    }

    WriteOutcome<Pod> bind() {
      return Answers.of(election.cluster().openSession().bind(ObjectRef.of(ResourceKind.PODS, pod("p").obj()), "n1"));
    }
  }

  @BeforeEach
  void serveLeases() {
    List.of("GET " + LEASES + "/berth", "PUT " + LEASES + "/berth", "POST " + LEASES).forEach(call -> server.answer(call, this::serve));
    server.answer(BINDING, request -> response(201, "{}"));
  }

  private synchronized MockResponse serve(RecordedRequest request) {
    if (stored == null && !request.getMethod().equals("POST")) {
      return response(404, status(404, "NotFound", "no lease", ""));
    }
    if (!request.getMethod().equals("GET") && !request.getPath().contains("dryRun")) {
      var sent = JsonMapper.shared().readValue(request.getUtf8Body(), ObjectNode.class);
      if (stored != null && !sent.at("/metadata/resourceVersion").asString("").equals("" + version)) {
        return response(409, status(409, "Conflict", "modified", ""));
      }
      sent.withObjectProperty("metadata").put("resourceVersion", "" + ++version);
      stored = sent;
    }
    return response(200, String.valueOf(stored));
  }

  private synchronized String spec(String field) {
    return Objects.requireNonNull(stored).at("/spec/" + field).asString();
  }

  @AfterEach
  void close() {
    server.close();
  }

  @Test
  void theFirstProcessLeadsAndOnlyItWrites() throws InterruptedException {
    Replica a = new Replica("a").start();
    Replica b = new Replica("b").start();

    Answers.of(a.election.elected());
    assertThat(b.bind().describe()).isEqualTo("not sent: this process does not hold the Lease team/berth");
    assertThat(server.requestsSoFar()).doesNotContain(BINDING);
    assertThat(a.bind().isDone()).isTrue();
    assertThat(List.of(spec("holderIdentity"), spec("leaseDurationSeconds"), spec("renewTime")))
        .containsExactly("a", "15", "2026-01-01T00:00:00.000000Z");
  }

  @ParameterizedTest
  @ValueSource(strings = {"2020-01-01T00:00:00Z", "2030-01-01T00:00:00Z"})
  void aStandbyGoesByItsOwnClockWhateverTheLeaseSays(String wallClock) throws InterruptedException {
    new Replica("a").start();
    Replica b = new Replica("b", wallClock).start();

    assertThat(b.leadsAfter(14)).isFalse();
    assertThat(b.leadsAfter(1)).isTrue();
    assertThat(spec("leaseTransitions")).isEqualTo("1");
  }

  @Test
  void aRenewalRestartsTheWaitOfTheStandby() throws InterruptedException {
    new Replica("a").start();
    Replica b = new Replica("b").start();
    synchronized (this) {
      Objects.requireNonNull(stored).withObjectProperty("spec").put("renewTime", "2026-01-01T00:00:02.000000Z");
    }

    assertThat(b.leadsAfter(14)).isFalse();
    assertThat(b.leadsAfter(14)).isFalse();
    assertThat(b.leadsAfter(1)).isTrue();
  }

  @Test
  void aPausedLeaderStartsNoWriteAndDoesNotRenew() throws InterruptedException {
    Replica a = new Replica("a").start();
    assertThat(a.leadsAfter(9)).isTrue();
    int renewed = version;

    a.pass(10);

    assertThat(a.bind().describe()).startsWith("not sent");
    a.delays.expire(RETRY);
    assertThat(Answers.of(a.election.lost())).isEqualTo("the Lease team/berth was not renewed within 10.0 s");
    assertThat(version).isEqualTo(renewed);
  }

  @Test
  void aLeaderSurvivesFailedRenewalsUntilItsDeadline() throws InterruptedException {
    Replica a = new Replica("a").start();
    server.answer("PUT " + LEASES + "/berth", request -> response(403, status(403, "Forbidden", "roles are not loaded", "")));

    assertThat(a.leadsAfter(9)).isTrue();
    a.pass(1);
    a.delays.expire(RETRY);
    assertThat(Answers.of(a.election.lost())).endsWith("within 10.0 s: roles are not loaded");
  }

  @Test
  void aLeaderWhoseLeaseWasTakenStopsAtOnce() throws InterruptedException {
    Replica a = new Replica("a").start();
    assertThat(new Replica("b").start().leadsAfter(15)).isTrue();

    a.delays.expire(RETRY);

    assertThat(Answers.of(a.election.lost())).endsWith("was taken by b");
    Answers.of(a.election.release());
    assertThat(spec("holderIdentity")).isEqualTo("b");
  }

  @Test
  void aReleasedLeaseIsTakenAtTheNextAttempt() throws InterruptedException {
    Replica a = new Replica("a").start();
    Replica b = new Replica("b").start();

    Answers.of(a.election.release());

    assertThat(a.bind().describe()).startsWith("not sent");
    assertThat(b.leadsAfter(0)).isTrue();
  }

  @Test
  void aDeletedLeaseStaysItsHolders() throws InterruptedException {
    Replica a = new Replica("a").start();
    Replica b = new Replica("b").start();
    synchronized (this) {
      stored = null;
    }

    assertThat(b.leadsAfter(3)).isFalse();
    assertThat(a.leadsAfter(3)).isTrue();
    assertThat(spec("holderIdentity")).isEqualTo("a");
  }

  @ParameterizedTest
  @CsvSource({"GET, /berth, false", "POST, '', false", "PUT, /berth, false", "PUT, /berth, true"})
  void aMissingRightEndsTheElectionAtItsStart(String method, String name, boolean asStandby) throws InterruptedException {
    if (asStandby) {
      new Replica("leader").start();
    }
    server.answer(method + " " + LEASES + name, request -> response(403, status(403, "Forbidden", "not you", "")));
    LeaderElection election = new Replica("a").election;

    election.start();

    assertThatThrownBy(() -> election.elected().toCompletableFuture().get(20, TimeUnit.SECONDS)).cause()
        .hasMessage("the Lease team/berth cannot be used: not you; "
            + "grant get, create and update on leases.coordination.k8s.io in the namespace team");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aNewLeaderIsAnnouncedWhenItsWatchesHaveCaughtUp(boolean behind) throws InterruptedException {
    Replica a = new Replica("a");
    server.serve(PODS, "5");
    var sink = new QueuedSink<Pod>();
    ClusterEvents.Watch watch = a.election.cluster().openSession().watch(ResourceKind.PODS, sink);
    server.nextWatch();
    server.serve(PODS, "7");

    a.start();
    PlayedApiServer.OpenWatch brief = server.nextWatch();

    assertThat(brief.path()).contains("resourceVersion=5&timeoutSeconds=1&");
    assertThat(a.election.elected().toCompletableFuture()).isNotDone();
    if (behind) {
      brief.sends("ADDED", pod("late").obj().edit().editMetadata().withResourceVersion("7").endMetadata().build());
    } else {
      brief.ends();
    }
    Answers.of(a.election.elected());
    watch.close();
  }

  @Test
  void aLeaderNamesTheWatchThatItAwaitsAndListsAgainIfTheServerDoesNotEndIt() throws InterruptedException {
    Replica a = new Replica("a");
    server.serve(PODS, "5");
    try (var watch = a.election.cluster().watch(ResourceKind.PODS, new QueuedSink<>())) {
      server.nextWatch();
      server.serve(PODS, "7");
      a.start();
      server.nextWatch();

      assertThat(a.leadsAfter(5)).isTrue();
      assertThat(a.election.notReadyReason()).isEmpty();
      assertThat(a.leadsAfter(5)).isTrue();
      assertThat(a.election.notReadyReason()).hasValueSatisfying(reason -> assertThat(reason).contains("team/berth", "watches of pods"));

      a.delays.expire(CatchUp.LIST_AFTER);
      Answers.of(a.election.elected());
      assertThat(a.election.notReadyReason()).isEmpty();
    }
  }

  @Test
  void aLeaseThatIsLostWhileTheWatchesCatchUpEndsBothStages() throws InterruptedException {
    Replica a = new Replica("a");
    server.serve(PODS, "5");
    try (var watch = a.election.cluster().watch(ResourceKind.PODS, new QueuedSink<>())) {
      server.nextWatch();
      server.serve(PODS, "7");
      a.start().pass(10);

      a.delays.expire(RETRY);

      assertThat(Answers.of(a.election.lost())).contains("was not renewed");
      assertThat(a.election.elected()).failsWithin(Duration.ofSeconds(20));
    }
  }

  @Test
  void timesThatLeaveNoMarginAreRefused() {
    LeaseOptions options = LeaseOptions.of("team", "berth");

    assertThatThrownBy(() -> options.withTimes(Duration.ofMillis(10_900), Duration.ofSeconds(10), Duration.ofSeconds(9)))
        .hasMessageContainingAll("must be longer than renewDeadline", "longer than 1.2 times retryPeriod");
  }

  @Test
  void twoElectionsWithTheSameOptionsDoNotBothLead() throws InterruptedException {
    var shared = LeaseOptions.of("team", "berth").withIdentity("shop");
    List<LeaderElection> elections = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      var delays = new ManualDelays();
      var election = LeaderElection.of(new Fabric8Cluster(server.client(), Clock.systemUTC(), Runnable::run, "shop", delays),
          shared.withTimes(Duration.ofHours(1), Duration.ofMinutes(30), RETRY));
      election.start();
      delays.awaitRunning(RETRY);
      elections.add(election);
    }

    assertThat(elections).map(LeaderElection::isLeader).containsExactly(true, false);
    assertThat(spec("holderIdentity")).isEqualTo("shop");
    assertThat(elections.getLast().identity()).startsWith("shop-");
  }
}
