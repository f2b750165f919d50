package io.berth.cluster;

import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ClusterSession;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class SessionTest {
  private final PlayedApiServer server = new PlayedApiServer();
  private final Fabric8Cluster cluster = Fabric8Cluster.of(server.client());
  private final CompletableFuture<Void> gate = new CompletableFuture<>();

  @AfterEach
  void close() {
    gate.complete(null);
    server.close();
  }

  private CompletionStage<WriteOutcome<Pod>> bind(ClusterSession session, String name) {
    server.answer("POST /api/v1/namespaces/default/pods/%s/binding".formatted(name),
        request -> gate.thenApply(open -> PlayedApiServer.response(201, "{}")).join());
    return session.bind(ObjectRef.of(ResourceKind.PODS, pod(name).obj()), "n1");
  }

  @Test
  void stoppingDropsQueuedWritesAndWaitsForThoseInFlight() {
    ClusterSession session = cluster.openSession();
    List<CompletionStage<WriteOutcome<Pod>>> writes = IntStream.range(0, 20).mapToObj(i -> bind(session, "p" + i)).toList();
    CompletionStage<WriteOutcome<Pod>> behindAnotherWrite = bind(session, "p0");

    CompletionStage<Void> ended = session.stopWrites();

    assertThat(writes.subList(8, 20)).allSatisfy(write -> assertThat(Answers.of(write).describe()).contains("not sent"));
    assertThat(Answers.of(bind(session, "late")).describe()).contains("not sent");
    assertThat(ended.toCompletableFuture()).isNotDone();
    gate.complete(null);
    Answers.of(ended);
    assertThat(writes.subList(0, 8)).allMatch(write -> Answers.of(write).isDone());
    assertThat(Answers.of(behindAnotherWrite).describe()).contains("not sent");
    assertThat(server.requestsSoFar()).hasSize(8);
  }

  @Test
  void theClusterAndLaterSessionsKeepWriting() {
    gate.complete(null);
    Answers.of(cluster.openSession().stopWrites());

    assertThat(Answers.of(bind(cluster, "a")).isDone()).isTrue();
    assertThat(Answers.of(bind(cluster.openSession(), "b")).isDone()).isTrue();
  }
}
