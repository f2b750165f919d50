package io.berth.examples;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ResourceKind;
import io.berth.resize.kai.KaiQueue;
import io.berth.scheduler.Scheduler;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.SampleObjects;
import io.berth.simulator.SimulatedKubelet;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.controllers.ReplicaSetController;
import io.berth.simulator.controllers.ResourceClaimController;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class FourPartsTest {
  private final VirtualTime time = VirtualTime.create();
  private final InMemoryCluster cluster = InMemoryCluster.builder(time, time.executor()).admission(true).build();
  private final Scheduler scheduler =
      Scheduler.builder().cluster(cluster).profile(FourParts.profile()).singleThreaded(time, time.executor()).build();

  @BeforeEach
  void start() {
    SimulatedKubelet.on(time, cluster).start();
    ResourceClaimController.on(time, cluster).start();
    ReplicaSetController.on(time, cluster).start();
    scheduler.start();
    cluster.create(SampleObjects.node("n1", "4", "16Gi"));
  }

  @AfterEach
  void close() {
    scheduler.close();
  }

  private Pod schedule(PodFixture fixture) {
    Pod pod = cluster.create(fixture.schedulerName("berth").obj());
    time.advance(Duration.ofMinutes(5));
    return cluster.get(pod);
  }

  private PodFixture withGpu(String name) {
    cluster.create(Serialization.unmarshal("metadata: {name: " + name + ", namespace: default}\n"
        + "spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu}}]}}", ResourceClaim.class));
    return pod(name).podResourceClaims(new PodResourceClaim("gpu", name, null));
  }

  @Tag("slow")
  @Test
  void aPreemptorGetsTheDeviceOfItsVictim() {
    cluster.create(Serialization.unmarshal("metadata: {name: gpu}\nspec: {}", DeviceClass.class));
    cluster.create(Serialization.unmarshal("""
        metadata: {name: n1}
        spec: {driver: gpu.example.com, nodeName: n1, pool: {name: n1, generation: 1, resourceSliceCount: 1}, devices: [{name: gpu-0}]}
        """, ResourceSlice.class));
    assertThat(schedule(withGpu("nightly")).getSpec().getNodeName()).isEqualTo("n1");

    assertThat(schedule(withGpu("serving").priority(10)).getSpec().getNodeName()).isEqualTo("n1");
    assertThat(cluster.pod("nightly")).isNull();
  }

  @Test
  void theOwnRuleProtectsADatabase() {
    schedule(pod("db").label("database", "orders").cpu("4"));

    assertThat(schedule(pod("web").priority(10).cpu("1")).getStatus().getConditions().get(0).getMessage())
        .contains("databases are protected");
  }

  @Tag("slow")
  @Test
  void aPlanGathersTwoSmallPodsForALargeOne() {
    cluster.create(SampleObjects.node("n2", "4", "16Gi"));
    cluster.create(Serialization.unmarshal("""
        metadata: {name: web, namespace: default}
        spec:
          replicas: 2
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec: {schedulerName: berth, containers: [{name: c, image: web, resources: {requests: {cpu: 2}}}]}
        """, ReplicaSet.class));
    time.advance(Duration.ofHours(1));
    assertThat(cluster.list(ResourceKind.PODS)).extracting(pod -> pod.getSpec().getNodeName()).containsExactlyInAnyOrder("n1", "n2");

    schedule(pod("large").cpu("4"));

    assertThat(cluster.list(ResourceKind.PODS)).extracting(pod -> pod.getSpec().getNodeName()).hasSize(3).doesNotContainNull();
  }

  @Test
  void aQueueCountsAResizedPodAtItsNewSize() {
    cluster.create(KaiQueue.of("team", "").withLimit("cpu", 3000).withLimit("memory", -1));
    Pod api = schedule(pod("api").label("kai.scheduler/queue", "team").cpu("1"));
    cluster.update(api.edit().editSpec().editFirstContainer().editResources().addToRequests("cpu", new Quantity("3")).endResources()
        .endContainer().endSpec().build());

    Pod next = schedule(pod("next").label("kai.scheduler/queue", "team").cpu("1"));

    assertThat(next.getStatus().getConditions().get(0).getMessage()).contains("limit");
  }
}
