package io.berth.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.selector.Selector;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import java.time.Clock;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class KindResourcesTest {
  private final PlayedApiServer server = new PlayedApiServer();
  private final Fabric8Cluster cluster = new Fabric8Cluster(server.client(), Clock.systemUTC(), Runnable::run, "test");

  @AfterEach
  void close() {
    server.close();
  }

  @Test
  void aCustomKindIsWatchedWithoutAClassOfItsOwn() throws InterruptedException {
    var kind = new ResourceKind<>("example.org", "v1", "gadgets", "Gadget", true, GenericKubernetesResource.class);
    var gadget =
        new GenericKubernetesResourceBuilder()
            .withApiVersion("example.org/v1")
            .withKind("Gadget")
            .withNewMetadata()
            .withNamespace("team")
            .withName("g")
            .withUid("u1")
            .withResourceVersion("5")
            .endMetadata()
            .build();
    server.serve("/apis/example.org/v1/gadgets", "7", gadget);
    QueuedSink<GenericKubernetesResource> sink = new QueuedSink<>();

    server.follow(cluster, kind, sink);

    assertThat(sink.next(2)).containsExactly("added(team/g)", "synced");
    server.nextWatch().sends("DELETED", gadget);
    assertThat(sink.next(1)).containsExactly("deleted(team/g)");
  }

  @Test
  void kindsWithoutNamespacesAreWatchedWhereTheyAre() throws InterruptedException {
    server.serve("/apis/resource.k8s.io/v1/deviceclasses", "7");
    QueuedSink<DeviceClass> sink = new QueuedSink<>();

    server.follow(cluster, ResourceKind.DEVICE_CLASSES, sink);

    assertThat(sink.next(1)).containsExactly("synced");
  }

  @Test
  void aKindWhoseClassSaysSomethingElseIsRefused() {
    var kind = new ResourceKind<>("example.org", "v1", "pods", "Pod", true, Pod.class);

    assertThatThrownBy(() -> cluster.watch(kind, new QueuedSink<>()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(
            "io.fabric8.kubernetes.api.model.Pod cannot be watched as namespaced pods.example.org/v1: "
                + "by its annotations it is namespaced pods.v1; use GenericKubernetesResource, or the kind that it is");
  }

  @Test
  void theServerNarrowsTheListAndTheWatchOfAScope() throws InterruptedException {
    String path = "/apis/example.org/v1/namespaces/team/gadgets";
    server.serve(path, "7");
    Selector web = Selector.ofLabels(Map.of("app", "web"));

    var watch = cluster.watch(Gadget.KIND.inNamespace("team").named("a,b").matching(web), new QueuedSink<>());

    String narrowed = path + "?fieldSelector=metadata.name%3Da%5C%2Cb&labelSelector=app%3Dweb&";
    assertThat(server.nextRequest().getPath()).startsWith(narrowed);
    assertThat(server.nextWatch().path()).startsWith(narrowed);
    watch.close();
  }

  @Test
  void anObjectThatDoesNotFitItsClassIsLeftOutAndTheOthersAreTransformed() throws InterruptedException {
    server.answerOnce("GET /apis/example.org/v1/gadgets", 200, """
        {"metadata":{},"items":[{"metadata":{"name":"bad"},"spec":{"size":"large"}},
         {"metadata":{"name":"good"},"spec":{"name":"x","size":2,"unknown":true},"status":{}}]}""");
    QueuedSink<Gadget> sink = new QueuedSink<>();
    UnaryOperator<Gadget> withoutStatus =
        gadget -> {
          gadget.setStatus(null);
          return gadget;
        };

    var watch = cluster.watch(Gadget.KIND.all(), withoutStatus, sink);

    assertThat(sink.next(2)).containsExactly("added(good)", "synced");
    assertThat(sink.objects().get(0).getSpec()).isEqualTo(new Gadget.Part("x", 2));
    assertThat(sink.objects().get(0).getStatus()).isNull();
    watch.close();
  }
}
