package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Profile;
import io.berth.framework.cluster.ResourceKind;
import io.berth.plugins.queuesort.PrioritySort;
import io.berth.profile.DefaultProfile;
import io.berth.queues.scenarios.FairShareSettings;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scheduler.Scheduler;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.testkit.DeviceFixtures;
import io.berth.testkit.RecordingMetrics;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSliceBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FairShareMetricsTest {
  private final VirtualTime time = VirtualTime.create();
  private final InMemoryCluster cluster = InMemoryCluster.builder(time, time.executor()).build();
  private final RecordingMetrics metrics = new RecordingMetrics();

  private Scheduler start(HasMetadata... objects) {
    cluster.register(KaiQueue.KIND);
    cluster.register(KaiPodGroup.KIND);
    cluster.createAll(List.of(objects));
    Profile profile = DefaultProfile.profile().toBuilder().disable(PrioritySort.NAME).enable(QueueCapacity.NAME, QueueCapacity.factory())
        .enable(FairShare.NAME, FairShareSettings.kai(Map.of("usageWindow", "1m"))).build();
    var scheduler = Scheduler.builder().cluster(cluster).profile(profile).metrics(metrics).singleThreaded(time, time.executor()).build();
    scheduler.start();
    time.advance(SharedCluster.SETTLE);
    return scheduler;
  }

  @Test
  void sharesAndEvictionsHaveKaisNamesAndUnits() {
    Scheduler scheduler = start(node("n").cpu("8").memory("8G").resource(SharedCluster.GPU, "1").obj(), queue("a", "", 1),
        queue("b", "", 0), in("b", "b0", 1).zeroTerminationGracePeriod().on("n").obj(), in("a", "a0", 1).cpu("1500m").memory("2G").obj());
    assertThat(metrics.value("queue_fair_share_gpu", "a")).isOne();
    assertThat(metrics.value("queue_fair_share_cpu_cores", "a")).isEqualTo(1.5);
    assertThat(metrics.value("queue_fair_share_memory_gb", "a")).isEqualTo(2);
    assertThat(metrics.value("queue_gpu_usage", "b")).isPositive();
    assertThat(metrics.value("pod_group_evicted_pods_total", "default", "b", "reclaim")).isOne();
    assertThat(metrics.value("berth_reclaims_total", "a", "bound")).isOne();
    cluster.remove(queue("b", "", 0));
    time.advance(SharedCluster.SETTLE);
    assertThat(metrics.value("queue_fair_share_gpu", "b")).isNaN();
    assertThat(metrics.value("pod_group_evicted_pods_total", "default", "b", "reclaim")).isNaN();
    assertThat(metrics.value("berth_reclaims_total", "a", "bound")).isOne();
    scheduler.close();
    time.advance(Duration.ofMinutes(1));
    assertThat(time.nextEvent()).isEmpty();
  }

  @Test
  void devicesOfAGpuDriverAreDivided() {
    start(node("n").obj(), slice("s", 1, "d0"), queue("a", "", 0), in("a", "a0", 5).obj()).close();
    assertThat(metrics.value("queue_fair_share_gpu", "a")).isOne();
  }

  @Test
  void onlyThePoolsNewestGenerationIsDivided() {
    ResourceSlice newer = slice("new", 2, "d0");
    try (Scheduler ignored = start(node("n").obj(), slice("old", 1, "d0", "d1"), newer, queue("a", "", 0), in("a", "a0", 5).obj())) {
      assertThat(metrics.value("queue_fair_share_gpu", "a")).isOne();
      cluster.remove(newer);
      time.advance(SharedCluster.SETTLE);
      assertThat(metrics.value("queue_fair_share_gpu", "a")).isEqualTo(2);
    }
  }

  @Test
  void aSliceWithoutDevicesBeginsAGenerationToo() {
    start(node("n").obj(), slice("old", 1, "d0"), slice("counters", 2), queue("a", "", 0), in("a", "a0", 5).obj()).close();
    assertThat(metrics.value("queue_fair_share_gpu", "a")).isZero();
  }

  @Test
  void devicesOfPodsWithoutAQueueAreNotDivided() {
    ResourceClaim claim = DeviceFixtures.claim("c", "gpu", 2);
    List<Pod> users = Stream.of("u0", "u1").map(name -> pod(name).claims("c").on("n").obj()).toList();
    try (Scheduler ignored = start(node("n").obj(), slice("s", 1, "d0", "d1", "d2"), claim, users.get(0), users.get(1), queue("a", "", 0),
        in("a", "a0", 5).obj())) {
      assertThat(metrics.value("queue_fair_share_gpu", "a")).isOne();
      cluster.remove(claim);
      time.advance(SharedCluster.SETTLE);
      assertThat(metrics.value("queue_fair_share_gpu", "a")).isEqualTo(3);
    }
  }

  @Test
  void aClaimThatIsGeneratedForAPodOnANodeLeavesTheTotalToo() {
    ResourceClaim claim = DeviceFixtures.claim("u-c", "gpu", 2);
    Pod user = new PodBuilder(pod("u").obj()).editSpec().withNodeName("n")
        .addNewResourceClaim().withName("c").withResourceClaimTemplateName("t").endResourceClaim().endSpec().build();
    try (Scheduler ignored = start(node("n").obj(), slice("s", 1, "d0", "d1", "d2"), user, queue("a", "", 0), in("a", "a0", 5).obj())) {
      cluster.create(claim);
      cluster.updateStatus(ResourceKind.PODS,
          cluster.pod("u").edit().editStatus().addNewResourceClaimStatus("c", "u-c").endStatus().build());
      time.advance(SharedCluster.SETTLE);
      assertThat(metrics.value("queue_fair_share_gpu", "a")).isOne();
    }
  }

  private static ResourceSlice slice(String name, long generation, String... devices) {
    return new ResourceSliceBuilder().withNewMetadata().withName(name).endMetadata().withNewSpec().withDriver("gpu.nvidia.com")
        .withNodeName("n").withNewPool(generation, "n", 1L)
        .withDevices(Stream.of(devices).map(device -> new DeviceBuilder().withName(device).build()).toList()).endSpec().build();
  }
}
