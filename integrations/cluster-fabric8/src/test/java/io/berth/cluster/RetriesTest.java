package io.berth.cluster;

import static io.berth.cluster.PlayedApiServer.response;
import static io.berth.cluster.PlayedApiServer.status;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.cluster.internal.RequestListener;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.PodStatusPatch;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.objects.internal.watches.ApiServerSession.LeaseName;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RetriesTest {
  private static final LeaseName LEASE = new LeaseName("team", "berth");
  private static final ObjectRef<Pod> POD = ObjectRef.of(ResourceKind.PODS, pod("a").obj());
  private static final String BINDING = "POST /api/v1/namespaces/default/pods/a/binding";
  private static final String STATUS = "PATCH /api/v1/namespaces/default/pods/a/status";
  private static final String BUSY = status(429, "TooManyRequests", "later", "");
  private static final Duration FIVE = Duration.ofSeconds(5);

  private final PlayedApiServer server = new PlayedApiServer();
  private final ManualDelays delays = new ManualDelays();
  private final Fabric8Cluster cluster = new Fabric8Cluster(server.client(), Clock.systemUTC(), Runnable::run, "host", delays);

  @AfterEach
  void close() {
    server.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {429, 503})
  void aBindingIsRepeatedAfterTheTimeThatTheServerNames(int code) throws InterruptedException {
    server.answerOnce(BINDING, code, BUSY, "Retry-After", "5");
    server.answerOnce(BINDING, 201, "{}");
    var codes = new CopyOnWriteArrayList<Integer>();
    cluster.setRequestListener(new RequestListener() {
      @Override
      public void completed(String method, String host, int status, Duration latency) {
        codes.add(status);
      }
    });

    CompletionStage<WriteOutcome<Pod>> bound = cluster.bind(POD, "n1");
    delays.awaitRunning(FIVE);
    assertThat(server.requestsSoFar()).containsExactly(BINDING);
    delays.expire(FIVE);

    assertThat(Answers.of(bound).isDone()).isTrue();
    assertThat(server.requestsSoFar()).containsExactly(BINDING, BINDING);
    assertThat(codes).containsExactly(code, 201);
    assertThat(server.nextRequest().getHeader("User-Agent")).matches("berth/\\S+ \\(.+/.+\\)");
  }

  @Test
  void theEleventhRefusalIsTheOutcome() {
    server.answer(BINDING, request -> response(429, BUSY, "Retry-After", "0"));

    Answers.is(cluster.bind(POD, "n1"), WriteOutcome.Throttled.class);
    assertThat(server.requestsSoFar()).hasSize(11);
  }

  @Test
  void aWriteThatWaitsToBeRepeatedIsDroppedByAStop() throws InterruptedException {
    server.answerOnce(BINDING, 429, BUSY, "Retry-After", "5");
    CompletionStage<WriteOutcome<Pod>> bound = cluster.bind(POD, "n1");
    delays.awaitRunning(FIVE);

    Answers.of(cluster.stopWrites());

    assertThat(Answers.of(bound).describe()).startsWith("not sent");
    assertThat(server.requestsSoFar()).hasSize(1);
  }

  @Test
  void aRepetitionMustPassTheFenceAgain() throws InterruptedException {
    var leads = new AtomicBoolean(true);
    server.answerOnce(BINDING, 429, BUSY, "Retry-After", "5");
    CompletionStage<WriteOutcome<Pod>> bound = cluster.fencedBy(LEASE, () -> leads.get() ? null : "too late").bind(POD, "n1");
    delays.awaitRunning(FIVE);

    leads.set(false);
    delays.expire(FIVE);

    assertThat(Answers.of(bound).describe()).isEqualTo("not sent: too late");
    assertThat(server.requestsSoFar()).hasSize(1);
  }

  @Test
  void aStatusPatchIsRepeatedAfterServerErrorsOnly() {
    server.answerOnce(STATUS, 500, status(500, "InternalError", "etcd", ""));
    server.answerOnce(STATUS, 503, "no backend");
    server.answerOnce(STATUS, 200, "{}");
    server.answerOnce(STATUS, 403, status(403, "Forbidden", "no", ""));

    assertThat(Answers.of(cluster.patchPodStatus(POD, new PodStatusPatch(List.of(), "n1"))).isDone()).isTrue();
    assertThat(Answers.of(cluster.patchPodStatus(POD, new PodStatusPatch(List.of(), "n2"))).isDone()).isFalse();
    assertThat(server.requestsSoFar()).hasSize(4);
  }
}
