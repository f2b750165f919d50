package io.berth.testkit;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class FakeListersTest {
  private final FakeHandle handle = new FakeHandle(new FakeCache().nodes(node("n1")));
  private final FakeInformer<Pod> pods = handle.objects(ResourceKind.PODS);
  private final Lister<Node> nodes = handle.lister(ResourceKind.NODES);

  private static @Nullable String nodeOf(Pod pod) {
    return pod.getSpec().getNodeName();
  }

  @Test
  void anIndexFollowsItsScopeInTheOrderOfTheLister() {
    Pod early = pod("z").on("n1").obj();
    Pod late = pod("a").on("n1").obj();
    pods.add(early);
    Function<String, List<Pod>> podsOn = handle.lister(ResourceKind.PODS.inNamespace("default")).index(FakeListersTest::nodeOf);

    pods.add(pod("a").obj()).add(pod("far").namespace("other").on("n1").obj());
    assertThat(podsOn.apply("n1")).containsExactly(early);
    pods.update(late);
    assertThat(podsOn.apply("n1")).containsExactly(late, early).isUnmodifiable();
    pods.delete(pod("z").on("n2").obj());
    assertThat(podsOn.apply("n1")).containsExactly(late);
    assertThat(podsOn.apply("n2")).isEmpty();
  }

  @Test
  void anIndexForEachLookupIsRefusedBeforeItFillsTheHeap() {
    Lister<Pod> lister = handle.lister(ResourceKind.PODS);

    assertThatThrownBy(() -> IntStream.range(0, 2000).forEach(_ -> assertThat(lister.index(FakeListersTest::nodeOf).apply("n1")).isEmpty()))
        .hasMessageContaining("once, in the plugin's constructor");
  }

  @Test
  void theListerOfNodesFollowsTheCache() {
    assertThat(nodes.get("n1")).isSameAs(handle.cache().node("n1").node());

    handle.cache().nodes(node("n2"), node("n2").zone("z1")).removeNode("n1");

    assertThat(nodes.list()).containsExactly(node("n2").zone("z1").obj());
  }

  @Test
  void aTestCanStillDriveANodeOfTheCacheThroughItsInformer() {
    Node own = node("n1").zone("own").obj();

    handle.objects(ResourceKind.NODES).add(own);
    handle.cache().nodes(node("n1").zone("cached")).removeNode("n1");

    assertThat(nodes.list()).containsExactly(own);
  }
}
