package io.berth.cluster;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.cluster.PlayedApiServer.OpenWatch;
import io.berth.framework.cluster.ClusterEvents.Watch;
import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.Interceptor;
import io.vertx.core.Context;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReflectorTest {
  private static final String PODS = "/api/v1/pods";

  private final PlayedApiServer server = new PlayedApiServer();
  private final Fabric8Cluster cluster = new Fabric8Cluster(server.client(), Clock.systemUTC(), Runnable::run, "test");
  private final QueuedSink<Pod> sink = new QueuedSink<>();

  @AfterEach
  void close() {
    server.close();
  }

  @Test
  void tellsTheWholeFirstListBeforeItIsSynced() throws InterruptedException {
    server.serve(PODS, "7", version(5, "a"), version(6, "b"));

    server.follow(cluster, ResourceKind.PODS, sink);

    assertThat(sink.next(3)).containsExactly("added(default/a)", "added(default/b)", "synced");
  }

  @Test
  void anEmptyListIsSyncedToo() throws InterruptedException {
    server.serve("/api/v1/nodes", "7");
    QueuedSink<Node> nodes = new QueuedSink<>();

    server.follow(cluster, ResourceKind.NODES, nodes);

    assertThat(nodes.next(1)).containsExactly("synced");
    server.nextWatch().sends("ADDED", node("n1").obj());
    assertThat(nodes.next(1)).containsExactly("added(n1)");
  }

  @Test
  void readsALongListInPagesAndIsSyncedAfterTheLast() throws InterruptedException {
    server.answerOnce("GET " + PODS, 200, server.list("7", "more", List.of(version(5, "a"))));
    server.answerOnce("GET " + PODS, 200, server.list("7", "", List.of(version(6, "b"))));

    server.follow(cluster, ResourceKind.PODS, sink);

    assertThat(sink.next(3)).containsExactly("added(default/a)", "added(default/b)", "synced");
    assertThat(server.nextRequest().getPath()).contains("limit=500").doesNotContain("resourceVersion=");
    assertThat(server.nextRequest().getPath()).contains("limit=500", "continue=more");
  }

  @Test
  void followsWhatIsAddedChangedAndDeleted() throws InterruptedException {
    server.serve(PODS, "7", version(5, "a"));
    server.follow(cluster, ResourceKind.PODS, sink);
    sink.next(2);

    OpenWatch watch = server.nextWatch();
    watch.sends("ADDED", version(8, "b"));
    watch.sends("MODIFIED", version(9, "a"));
    watch.sends("DELETED", version(10, "b"));

    assertThat(sink.next(3)).containsExactly("added(default/b)", "updated(default/a)", "deleted(default/b)");
  }

  @Test
  void aPodThatLosesOrChangesItsNodeIsReplacedDespiteAHigherVersion() throws InterruptedException {
    server.serve(PODS, "7", on("n1", version(5, "a")), on("n1", version(6, "b")));
    server.follow(cluster, ResourceKind.PODS, sink);
    sink.next(3);

    OpenWatch watch = server.nextWatch();
    watch.sends("MODIFIED", version(8, "a"));
    watch.sends("MODIFIED", on("n2", version(9, "b")));
    watch.sends("MODIFIED", on("n1", version(10, "a")));

    assertThat(sink.next(5)).map(call -> call.substring(0, call.indexOf('(')))
        .containsExactly("deleted", "added", "deleted", "added", "updated");
  }

  private static Pod on(String node, Pod pod) {
    return pod.edit().editOrNewSpec().withNodeName(node).endSpec().build();
  }

  @Test
  void tellsNothingTwice() throws InterruptedException {
    server.serve(PODS, "7", version(5, "a"));
    server.follow(cluster, ResourceKind.PODS, sink);
    sink.next(2);

    OpenWatch watch = server.nextWatch();
    watch.sends("ADDED", version(5, "a"));
    watch.sends("MODIFIED", version(8, "a"));
    watch.sends("MODIFIED", version(8, "a"));
    watch.sends("DELETED", version(9, "a"));
    watch.sends("DELETED", version(9, "a"));
    watch.sends("ADDED", version(10, "last"));

    assertThat(sink.next(3)).containsExactly("updated(default/a)", "deleted(default/a)", "added(default/last)");
  }

  @Test
  void whatARelistFindsComesAsUpdateAdditionAndDeletionAndWhatIsUnchangedNotAtAll() throws InterruptedException {
    server.serve(PODS, "7", version(5, "a"), version(6, "b"), version(7, "d"));
    server.follow(cluster, ResourceKind.PODS, sink);
    assertThat(sink.next(4)).endsWith("synced");
    Pod unchanged = sink.objects().get(2);
    server.serve(PODS, "10", version(9, "a"), version(10, "c"), version(7, "d"));

    server.nextWatch().expires();

    assertThat(sink.next(3)).containsExactly("updated(default/a)", "added(default/c)", "deleted(default/b, unknown)");
    server.nextWatch().sends("ADDED", version(11, "e"));
    assertThat(sink.next(1)).containsExactly("added(default/e)");
    assertThat(sink.objects().get(2)).isSameAs(unchanged);
  }

  @Tag("slow")
  @Test
  void aPodThatWasMadeAgainWhileNobodyWatchedIsADeletionAndAnAddition() throws InterruptedException {
    server.serve(PODS, "7", version(5, "a"));
    server.follow(cluster, ResourceKind.PODS, sink);
    sink.next(2);
    server.serve(PODS, "10", new PodBuilder(version(9, "a")).editMetadata().withUid("another").endMetadata().build());

    server.nextWatch().expires();

    assertThat(sink.next(2)).containsExactly("deleted(default/a, unknown)", "added(default/a)");
  }

  @Test
  void aWatchThatIsRefusedSinceItsVersionHasExpiredLeadsToAFreshListWithoutVersion() throws InterruptedException {
    server.serve(PODS, "7", version(5, "a"));
    server.answerOnce("WATCH " + PODS, 410, PlayedApiServer.status(410, "Expired", "too old resource version", ""));

    server.follow(cluster, ResourceKind.PODS, sink);

    assertThat(sink.next(2)).containsExactly("added(default/a)", "synced");
    server.nextWatch().sends("MODIFIED", version(8, "a"));
    assertThat(sink.next(1)).containsExactly("updated(default/a)");
    List<String> lists = server.requestsSoFar().stream().filter(r -> !r.contains("watch=true")).toList();
    assertThat(lists).hasSize(2).noneMatch(r -> r.contains("resourceVersion="));
  }

  @Test
  void aWatchThatEndsIsTakenUpWhereItEndedWithoutAnotherList() throws InterruptedException {
    server.serve(PODS, "7", version(5, "a"));
    server.follow(cluster, ResourceKind.PODS, sink);
    sink.next(2);

    OpenWatch first = server.nextWatch();
    first.sends("MODIFIED", version(8, "a"));
    sink.next(1);
    first.ends();

    OpenWatch second = server.nextWatch();
    assertThat(second.path()).contains("resourceVersion=8");
    second.sends("DELETED", version(9, "a"));
    assertThat(sink.next(1)).containsExactly("deleted(default/a)");
    assertThat(server.requestsSoFar()).filteredOn(r -> !r.contains("watch=true")).hasSize(1);
  }

  @Tag("slow")
  @Test
  void aWatchThatIsAheadOfTheServerAfterAnOutageMakesAllKindsListAgain() throws InterruptedException {
    QueuedSink<Node> nodes = new QueuedSink<>();
    server.serve("/api/v1/nodes", "7", node("lost").obj());
    server.follow(cluster, ResourceKind.NODES, nodes);
    nodes.next(2);
    server.nextWatch();
    server.serve(PODS, "90", version(5, "a"), version(80, "b"), version(90, "c"));
    server.follow(cluster, ResourceKind.PODS, sink);
    sink.next(4);

    server.serve("/api/v1/nodes", "20");
    server.serve(PODS, "20", version(5, "a"), version(6, "b"), version(20, "new"));
    interrupt(server.nextWatch());

    assertThat(sink.next(4))
        .containsExactly("deleted(default/b, unknown)", "added(default/b)", "added(default/new)", "deleted(default/c, unknown)");
    assertThat(nodes.next(1)).containsExactly("deleted(lost, unknown)");
  }

  @Test
  void aWatchThatTheServerHasReachedIsResumedAfterAnOutage() throws InterruptedException {
    server.serve(PODS, "7", version(5, "a"));
    server.follow(cluster, ResourceKind.PODS, sink);
    OpenWatch first = server.nextWatch();
    server.serve(PODS, "9", version(5, "a"), version(9, "b"));

    interrupt(first);

    assertThat(server.nextWatch().path()).contains("resourceVersion=7");
    assertThat(server.requestsSoFar()).filteredOn(request -> request.contains("limit=500")).hasSize(1);
  }

  /** Ends the watch, and refuses the next one as a load balancer without a backend does. */
  private void interrupt(OpenWatch watch) {
    server.answerOnce("WATCH " + PODS, 503, "no backend");
    watch.ends();
  }

  @Test
  void aWatchIsOpenedOnTheEventLoopSoThatItsFirstEventCannotBeLost() throws InterruptedException {
    var onEventLoop = new LinkedBlockingQueue<Boolean>();
    var spy = new Interceptor() {
      @Override
      public void before(BasicBuilder builder, HttpRequest request, RequestTags tags) {
        if (request.uri().toString().contains("watch=true")) {
          onEventLoop.add(Context.isOnEventLoopThread());
        }
      }
    };
    server.serve(PODS, "7");
    try (KubernetesClient client = new KubernetesClientBuilder().withConfig(server.client().getConfiguration())
        .withHttpClientBuilderConsumer(http -> http.addOrReplaceInterceptor("spy", spy)).build()) {
      server.follow(new Fabric8Cluster(client, Clock.systemUTC(), Runnable::run, "test"), ResourceKind.PODS, sink);

      server.nextWatch().ends();
      server.nextWatch();

      assertThat(onEventLoop).containsExactly(true, true);
    }
  }

  @Test
  void noWatchIsAskedToLastLongerThanTenMinutes() throws InterruptedException {
    server.serve(PODS, "7");

    server.follow(cluster, ResourceKind.PODS, sink);

    assertThat(server.nextWatch().path())
        .contains("resourceVersion=7", "allowWatchBookmarks=true")
        .containsPattern("timeoutSeconds=[1-6]?\\d?\\d\\b");
  }

  @Test
  void recoversFromAServerThatFailsThreeTimes() throws InterruptedException {
    for (int i = 0; i < 3; i++) {
      server.answerOnce("GET " + PODS, 500, PlayedApiServer.status(500, "InternalError", "etcd is away", ""));
    }
    server.serve(PODS, "7", version(5, "a"));

    server.follow(cluster, ResourceKind.PODS, sink);

    assertThat(sink.next(2)).containsExactly("added(default/a)", "synced");
  }

  @Test
  void recoversFromAPermissionThatIsGrantedLater() throws InterruptedException {
    server.answerOnce("GET " + PODS, 403, PlayedApiServer.status(403, "Forbidden", "pods is forbidden", ""));
    server.serve(PODS, "7", version(5, "a"));

    server.follow(cluster, ResourceKind.PODS, sink);

    assertThat(sink.next(2)).containsExactly("added(default/a)", "synced");
  }

  @Test
  void recoversFromAnEventThatCannotBeRead() throws InterruptedException {
    server.serve(PODS, "7", version(5, "a"));
    server.follow(cluster, ResourceKind.PODS, sink);
    sink.next(2);
    server.serve(PODS, "9", version(5, "a"), version(9, "b"));

    server.nextWatch().sendsGarbage();

    assertThat(sink.next(1)).containsExactly("added(default/b)");
  }

  @Test
  void saysThatItStoppedWhenItIsClosedAndNothingAfterwards() throws InterruptedException {
    server.serve(PODS, "7", version(5, "a"));
    Watch watch = server.follow(cluster, ResourceKind.PODS, sink);
    sink.next(2);
    OpenWatch open = server.nextWatch();

    watch.close();
    watch.close();
    open.sends("ADDED", version(8, "b"));

    assertThat(sink.next(1)).containsExactly("stopped");
    assertThat(sink.cause()).isNull();
    assertThat(sink.rest()).isEmpty();
  }

  @Test
  void saysWhyItStoppedWhenTheClientIsClosedUnderneath() throws InterruptedException {
    server.answer(
        "GET " + PODS,
        request -> {
          server.client().close();
          return PlayedApiServer.response(500, "");
        });

    server.follow(cluster, ResourceKind.PODS, sink);

    assertThat(sink.next(1)).containsExactly("stopped");
    assertThat(sink.cause()).isNotNull();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"404, NOT_SERVED", "403, FORBIDDEN", "401, ERROR", "500, ERROR"})
  void aFailingListIsReportedOnceAndSoIsItsRecovery(int code, String reason) throws InterruptedException {
    for (int i = 0; i < 3; i++) {
      server.answerOnce("GET " + PODS, code, PlayedApiServer.status(code, "", "no", ""));
    }
    server.serve(PODS, "7");

    server.follow(cluster, ResourceKind.PODS, sink);

    assertThat(List.of(sink.nextState(), sink.nextState())).containsExactly(reason + " no", "resumed");
  }

  @Test
  void aWithdrawnRightToWatchIsReported() throws InterruptedException {
    OpenWatch watch = watchThatMissesPodB();
    server.answerOnce("WATCH " + PODS, 403, PlayedApiServer.status(403, "Forbidden", "cannot watch pods", ""));

    watch.ends();

    assertThat(List.of(sink.nextState(), sink.nextState())).containsExactly("FORBIDDEN cannot watch pods", "resumed");
  }

  @Test
  void status410ForAReopenedWatchLeadsToAList() throws InterruptedException {
    OpenWatch watch = watchThatMissesPodB();
    server.answerOnce("WATCH " + PODS, 410, "");

    watch.ends();

    assertThat(sink.next(1)).containsExactly("added(default/b)");
  }

  @Test
  void anyErrorEventLeadsToAList() throws InterruptedException {
    watchThatMissesPodB().sends("ERROR", PlayedApiServer.status(500, "InternalError", "no leader", ""));

    assertThat(sink.next(1)).containsExactly("added(default/b)");
  }

  @Test
  void aBookmarkAdvancesTheVersionToResumeFrom() throws InterruptedException {
    OpenWatch watch = watchThatMissesPodB();

    watch.sends("BOOKMARK", "{\"metadata\":{\"resourceVersion\":\"8\"}}");
    watch.ends();

    assertThat(server.nextWatch().path()).contains("resourceVersion=8");
  }

  @Test
  void anExpiredContinueTokenLeadsToOneFullList() throws InterruptedException {
    server.answerOnce("GET " + PODS, 200, server.list("7", "more", List.of(version(5, "a"))));
    server.answerOnce("GET " + PODS, 410, "");
    server.serve(PODS, "9", version(9, "b"));

    server.follow(cluster, ResourceKind.PODS, sink);

    assertThat(sink.next(4)).containsExactly("added(default/a)", "added(default/b)", "deleted(default/a, unknown)", "synced");
    assertThat(server.requestsSoFar()).contains("GET " + PODS + "?limit=0");
  }

  private OpenWatch watchThatMissesPodB() throws InterruptedException {
    server.serve(PODS, "7");
    server.follow(cluster, ResourceKind.PODS, sink);
    sink.next(1);
    server.serve(PODS, "9", version(9, "b"));
    return server.nextWatch();
  }

  private static Pod version(int version, String name) {
    return new PodBuilder(pod(name).obj()).editMetadata().withResourceVersion(String.valueOf(version)).endMetadata().build();
  }

  @Test
  void finishedPodsAreLeftToTheServerAndManagedFieldsAreDropped() throws InterruptedException {
    server.serve(PODS, "7", version(5, "a").edit().editMetadata().addNewManagedField().withManager("kubelet").endManagedField()
        .endMetadata().build());

    try (var watch = cluster.openSession().watchPodsExcept(List.of("Succeeded", "Failed"), sink)) {
      String selector = "fieldSelector=status.phase%21%3DSucceeded%2Cstatus.phase%21%3DFailed";
      assertThat(server.nextRequest().getPath()).contains(selector);
      assertThat(server.nextWatch().path()).contains(selector);
      assertThat(sink.objects()).singleElement().satisfies(pod -> assertThat(pod.getMetadata().getManagedFields()).isEmpty());
    }
  }

  @Test
  void aDeniedKindThatTheServerLacksIsAwaitedByDiscovery() throws InterruptedException {
    String group = "/apis/resource.k8s.io/v1";
    server.answerOnce("GET " + group + "/resourceslices", 403, "denied");
    server.serve(group + "/resourceslices", "7");
    IntStream.range(0, 3).forEach(i -> server.answerOnce("GET " + group, 200, "{\"resources\":[{\"name\":\"resourceclaims\"}]}"));
    server.answerOnce("GET " + group, 200, "{\"resources\":[{\"name\":\"resourceslices\"}]}");
    var slices = new QueuedSink<ResourceSlice>();

    server.follow(cluster, ResourceKind.RESOURCE_SLICES, slices);

    assertThat(slices.nextState()).startsWith("NOT_SERVED");
    assertThat(slices.next(1)).containsExactly("synced");
    assertThat(server.requestsSoFar()).filteredOn(request -> request.contains("limit=")).hasSize(2);
  }

  @Test
  void aVersionWhoseWatchKeepsFailingIsReplacedByANewList() throws InterruptedException {
    server.answerOnce("GET " + PODS, 200, server.list("7", "", List.of()));
    server.serve(PODS, "9");
    IntStream.range(0, 3).forEach(i -> server.answerOnce("WATCH " + PODS, 504, "timeout"));

    server.follow(cluster, ResourceKind.PODS, sink);

    assertThat(server.nextWatch().path()).contains("resourceVersion=9");
  }

  @Test
  void replicasShareWhatIsEqualAndKeepWhatDiffers() throws InterruptedException {
    Pod[] pods = {pod("a").req("cpu", "1").obj(), pod("b").req("cpu", "1").obj(), pod("c").req("cpu", "1000m").obj()};
    server.serve(PODS, "7", pods);

    try (var watch = cluster.watchPodsExcept(List.of("Failed"), sink)) {
      sink.next(4);
      List<Pod> seen = sink.objects();
      List<ResourceRequirements> resources = seen.stream().map(pod -> pod.getSpec().getContainers().get(0).getResources()).toList();

      assertThat(resources.get(1)).isSameAs(resources.get(0));
      assertThat(resources.get(2).getRequests().get("cpu")).hasToString("1000m");
      assertThat(seen.get(2).getSpec().getContainers().get(0).getName()).isSameAs(seen.get(0).getSpec().getContainers().get(0).getName());
    }
  }
}
