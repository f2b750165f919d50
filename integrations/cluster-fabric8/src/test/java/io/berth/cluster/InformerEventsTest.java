package io.berth.cluster;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.berth.framework.cluster.ClusterEvents.Watch;
import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class InformerEventsTest {
  private final PlayedApiServer server = new PlayedApiServer();
  private final SharedIndexInformer<Pod> informer = server.client().pods().inAnyNamespace().runnableInformer(0);
  private final InformerEvents events = InformerEvents.over(Fabric8Cluster.of(server.client())).with(ResourceKind.PODS, informer);
  private final QueuedSink<Pod> sink = new QueuedSink<>();

  @AfterEach
  void close() {
    informer.close();
    server.close();
  }

  private static Pod version(String name, String uid, String version) {
    return new PodBuilder(pod(name).obj()).editMetadata().withUid(uid).withResourceVersion(version).endMetadata().build();
  }

  private List<String> nextVerbs(QueuedSink<?> from, int count) throws InterruptedException {
    return from.next(count).stream().map(call -> call.split("\\(", 2)[0]).toList();
  }

  @Test
  void aRunningInformerGivesItsListAndChangesAndOutlivesTheWatch() throws InterruptedException {
    server.serve("/api/v1/pods", "1", version("a", "u1", "1"));
    informer.run();
    PlayedApiServer.OpenWatch stream = server.nextWatch();

    Watch watch = events.watch(ResourceKind.PODS.all(), sink);

    assertThat(nextVerbs(sink, 2)).containsExactly("added", "synced");
    stream.sends("MODIFIED", version("a", "u1", "2"));
    assertThat(nextVerbs(sink, 1)).containsExactly("updated");
    stream.sends("MODIFIED", version("a", "u2", "3"));
    assertThat(nextVerbs(sink, 2)).containsExactly("deleted", "added");
    stream.sends("DELETED", version("a", "u2", "4"));
    assertThat(nextVerbs(sink, 1)).containsExactly("deleted");
    watch.close();
    assertThat(nextVerbs(sink, 1)).containsExactly("stopped");
    assertThat(sink.cause()).isNull();
    assertThat(informer.isRunning()).isTrue();
    assertThat(server.requestsSoFar()).as("the informer's list and watch").hasSize(2);
  }

  @Test
  void anInformerOfOneNamespaceServesOnlyWatchesOfThatNamespace() throws InterruptedException {
    ResourceKind<PodDisruptionBudget> kind = ResourceKind.POD_DISRUPTION_BUDGETS;
    var budgets = new QueuedSink<PodDisruptionBudget>();
    server.serve("/apis/policy/v1/namespaces/mine/poddisruptionbudgets", "1");
    try (var confined = server.client().policy().v1().podDisruptionBudget().inNamespace("mine").inform()) {
      InformerEvents shared = events.with(kind, confined);

      shared.watch(kind.all().inNamespace("mine"), budgets).close();

      assertThat(nextVerbs(budgets, 2)).containsExactly("synced", "stopped");
      for (var scope : List.of(kind.all(), kind.all().inNamespace("other"))) {
        assertThatIllegalArgumentException().isThrownBy(() -> shared.watch(scope, budgets)).withMessageContaining("outside namespace mine");
      }
    }
  }

  @Test
  void theInformerMayStartLaterAndItsEndIsAFailure() throws InterruptedException {
    server.serve("/api/v1/pods", "1", version("a", "u1", "1"));
    events.watch(ResourceKind.PODS, sink);
    assertThat(sink.rest()).isEmpty();

    informer.run();
    assertThat(nextVerbs(sink, 2)).containsExactly("added", "synced");

    informer.stop();
    assertThat(nextVerbs(sink, 1)).containsExactly("stopped");
    assertThat(sink.cause()).hasMessage("its informer was stopped");
  }

  @Test
  void otherKindsComeFromTheCluster() throws InterruptedException {
    server.serve("/api/v1/nodes", "1", node("n1").obj());
    var nodes = new QueuedSink<Node>();

    try (Watch watch = events.watch(ResourceKind.NODES.all(), nodes)) {
      assertThat(nextVerbs(nodes, 2)).containsExactly("added", "synced");
    }
  }
}
