package io.berth.cluster;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.berth.fit.FitAnswer;
import io.berth.fit.FitCheck;
import io.berth.fit.FitQuestion;
import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.watches.BorrowedWatch;
import io.berth.objects.internal.watches.RemoteWatch;
import io.berth.plugins.DefaultPlugins;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PartialObjectMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("questions")
final class FitCheckOnInformersTest {
  private static final FitQuestion ROOM = FitQuestion.ofHeadroom("default", new PodTemplateSpec(null, pod("web").cpu("1").obj().getSpec()));

  private final PlayedApiServer server = new PlayedApiServer();
  private final FitCheck.Builder builder = FitCheck.builder().profile(DefaultPlugins.profile());
  private final Pod filling = pod("filling").namespace("other").cpu("8").on("n1").obj();

  @BeforeEach
  void serveAFullCluster() {
    try (var empty = builder.load(List.of())) {
      empty.watches().forEach(scope -> server.serve(KindResources.collection(scope.kind(), null), "1"));
    }
    server.serve("/api/v1/nodes", "1", node("n1").cpu("8").pods(110).obj());
    server.serve("/api/v1/namespaces/mine/pods", "1");
    server.answer("GET /api/v1/pods", request -> PlayedApiServer.response(200,
        server.list("1", "", request.getPath().contains("labelSelector") ? List.of() : List.of(filling))));
  }

  @AfterEach
  void close() {
    server.close();
  }

  private InformerEvents over(SharedIndexInformer<Pod> informer) {
    return InformerEvents.over(Fabric8Cluster.of(server.client())).with(ResourceKind.PODS, informer);
  }

  private FitAnswer askThrough(SharedIndexInformer<Pod> informer) throws InterruptedException {
    try (informer; var check = builder.follow(over(informer))) {
      return check.ask(ROOM.withTimeLimit(Duration.ofMinutes(1)));
    }
  }

  @Test
  void anInformerOfAllPodsLeavesNoDoubt() throws InterruptedException {
    FitAnswer answer = askThrough(server.client().pods().inAnyNamespace().inform());

    assertThat(answer.fitting()).isZero();
    assertThat(answer.doubts()).isEmpty();
  }

  @Test
  void anInformerOfOneNamespaceIsRefused() {
    try (var informer = server.client().pods().inNamespace("mine").inform()) {
      assertThatIllegalArgumentException().isThrownBy(() -> over(informer)).withMessageContaining("the pods outside namespace mine");
    }
  }

  @Test
  void anInformerWithASelectorIsADoubt() throws InterruptedException {
    assertThat(askThrough(server.client().pods().inAnyNamespace().withLabel("app").inform()).doubts())
        .singleElement().asString().contains("such as other/filling");
  }

  @Test
  void anInformerThatOnlyLagsHasNoGapOnceItCatchesUp() throws InterruptedException {
    server.answerOnce("GET /api/v1/pods", 200, server.list("1", "", List.of()));
    var sink = new QueuedSink<Pod>();
    try (var informer = server.client().pods().inAnyNamespace().inform();
        var watch = (BorrowedWatch) over(informer).watch(ResourceKind.PODS, sink)) {
      PlayedApiServer.OpenWatch stream = server.nextWatch();
      watch.compareWithServer().toCompletableFuture().join();
      assertThat(watch.gap()).isPresent();

      stream.sends("ADDED", filling);
      sink.next(2);

      assertThat(watch.gap()).isEmpty();
    }
  }

  @Test
  void aPodThatIsDeletedBeforeTheInformerSeesItLeavesNoGap() {
    var listed = new PartialObjectMetadata();
    listed.setMetadata(filling.getMetadata());
    var closed = new AtomicBoolean();
    try (var informer = server.client().pods().inAnyNamespace().withLabel("app").inform()) {
      var coverage = new InformerCoverage(informer, ResourceKind.PODS.all(), new ClusterEvents() {
        @Override
        public <T extends HasMetadata> Watch watch(ResourceKind<T> kind, EventSink<T> sink) {
          return () -> closed.set(true);
        }
      });
      coverage.compare();
      coverage.added(listed);
      coverage.synced();
      assertThat(coverage.gap()).isPresent();
      assertThat(closed).isFalse();

      coverage.deleted(listed, false);

      assertThat(coverage.gap()).isEmpty();
      assertThat(closed).isTrue();
    }
  }

  @Test
  void closingACheckEndsTheConnectionsOfItsWatches() throws Exception {
    Fabric8Cluster cluster = Fabric8Cluster.of(server.client());
    List<CompletableFuture<Void>> ends = new CopyOnWriteArrayList<>();
    try (var check = builder.follow(new ClusterEvents() {
      @Override
      public <T extends HasMetadata> Watch watch(ResourceKind<T> kind, EventSink<T> sink) {
        var watch = (RemoteWatch) cluster.watch(kind, sink);
        ends.add(watch.disconnected().toCompletableFuture());
        return watch;
      }
    })) {
      check.ask(ROOM.withTimeLimit(Duration.ofMinutes(1)));
      server.nextWatch();
      assertThat(ends).isNotEmpty().noneMatch(CompletableFuture::isDone);
    }

    assertThat(ends).allSatisfy(end -> assertThat(end).succeedsWithin(Duration.ofMinutes(1)));
  }
}
