package io.berth.simulator.controllers;

import static io.berth.testkit.Fixtures.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.Beans;
import io.berth.simulator.Controller;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.SimulatedKubelet;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.WriteInterceptor.WriteDecision;
import io.berth.simulator.internal.PodRules;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.apps.DaemonSetBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rollouts of StatefulSets and DaemonSets replace each pod once and one at a time, although requests fail and the controller restarts. */
@Tag("slow")
class RolloutUnderFaultsPropertyTest {
  private static final int PODS = 3;

  private static HasMetadata workload(boolean daemons, String image) {
    var meta = new ObjectMetaBuilder().withNamespace("default").withName("w").build();
    var template = new PodTemplateSpecBuilder().withNewSpec().withTerminationGracePeriodSeconds(30L)
        .addNewContainer().withName("c").withImage(image).endContainer().endSpec().build();
    return daemons
        ? new DaemonSetBuilder().withMetadata(meta).withNewSpec().withTemplate(template).endSpec().build()
        : new StatefulSetBuilder().withMetadata(meta).withNewSpec().withReplicas(PODS).withTemplate(template).endSpec().build();
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11})
  void everyPodIsReplacedOnce(int seed) {
    boolean daemons = seed % 2 == 0;
    var random = new Random(seed);
    VirtualTime time = VirtualTime.create();
    InMemoryCluster cluster = InMemoryCluster.builder(time, time.executor())
        .writeInterceptor(request -> random.nextInt(5) == 0 ? new WriteDecision.Fail("injected") : WriteDecision.PROCEED).build();
    IntStream.range(0, PODS).forEach(i -> cluster.create(node("n" + i).cpu("1").pods(10).obj()));
    Controller controller = daemons ? DaemonSetController.on(time, cluster) : StatefulSetController.on(time, cluster);
    SimulatedKubelet.on(time, cluster).start();
    HasMetadata created = cluster.create(workload(daemons, "old"));
    Set<String> uids = new HashSet<>();

    for (int second = 0; second < 100; second++) {
      if (random.nextInt(3) == 0) {
        controller.stop();
      }
      if (second == 40) {
        HasMetadata next = workload(daemons, "new");
        Beans.set(next, "status", Beans.get(cluster.get(created), "status"));
        cluster.update(next);
      }
      controller.start();
      time.advance(Duration.ofSeconds(1));
      List<Pod> pods = OwnedPods.active(cluster.list(ResourceKind.PODS));
      for (Pod pod : pods) {
        uids.add(pod.getMetadata().getUid());
        cluster.bind(ObjectRef.of(ResourceKind.PODS, pod), daemons ? DaemonTemplate.targetNode(pod) : "n0");
      }
      assertThat(pods).filteredOn(PodRules::isReady).hasSizeBetween(second < 40 ? 0 : PODS - 1, PODS);
    }

    assertThat(cluster.list(ResourceKind.PODS)).hasSize(PODS)
        .allMatch(pod -> pod.getSpec().getContainers().get(0).getImage().equals("new"));
    assertThat(uids).hasSize(2 * PODS);
  }
}
