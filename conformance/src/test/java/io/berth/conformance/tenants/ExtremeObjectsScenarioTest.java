package io.berth.conformance.tenants;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.config.SchedulerConfiguration;
import io.berth.fit.FitAnswer;
import io.berth.fit.FitCheck;
import io.berth.fit.FitQuestion;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.PodConditions;
import io.berth.framework.resource.PodResources;
import io.berth.objects.internal.ObjectBounds;
import io.berth.profile.DefaultProfile;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.scheduler.Scheduler;
import io.berth.scheduler.SchedulingObserver;
import io.berth.services.internal.room.RoomEvents;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.SimulatedKubelet;
import io.berth.simulator.VirtualTime;
import io.berth.testkit.DeviceFixtures;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the fate of the extreme object itself, and of other jobs when the search for one job fails. */
final class ExtremeObjectsScenarioTest {
  private static final String GPU = "nvidia.com/gpu";

  private final VirtualTime time = VirtualTime.create();
  private final InMemoryCluster cluster =
      InMemoryCluster.builder(time, time.executor()).admission(false).kind(KaiQueue.KIND).kind(KaiPodGroup.KIND).build();
  private final List<Throwable> thrown = new ArrayList<>();
  private final Scheduler scheduler = SchedulerConfiguration.load(Path.of("../examples/config/gpu-cluster.yaml")).schedulerBuilder()
      .cluster(cluster).singleThreaded(time, time.executor()).random(new Random(1)).observer(new SchedulingObserver() {
        @Override
        public void pluginThrew(String plugin, Throwable exception) {
          thrown.add(exception);
        }
      }).build();

  ExtremeObjectsScenarioTest() {
    cluster.create(node("n1").hostname().cpu("8").resource(GPU, "8").obj());
    cluster.create(node("n2").hostname().cpu("8").resource(GPU, "8").obj());
    cluster.create(KaiQueue.of("vision", "").withQuota("gpu", 9).withLimit("cpu", 6_000));
    cluster.create(KaiQueue.of("speech", "").withQuota("gpu", 7));
    cluster.create(KaiQueue.of("zoo", "").withQuota("gpu", 0));
    SimulatedKubelet.on(time, cluster).start();
    scheduler.start();
  }

  @AfterEach
  void close() {
    scheduler.close();
  }

  private static PodFixture podOf(String queue, String name, int gpus) {
    return pod(name).schedulerName("berth").label("kai.scheduler/queue", queue).res(GPU, Integer.toString(gpus));
  }

  private static Container[] containers(int count) {
    return IntStream.range(0, count).mapToObj(i -> new ContainerBuilder().withName("i" + i).withImage("x").build())
        .toArray(Container[]::new);
  }

  private static PodFixture withScratch(PodFixture pod, String size) {
    return pod.volumes(new VolumeBuilder().withName("v").withNewEmptyDir().withSizeLimit(new Quantity(size)).endEmptyDir().build());
  }

  private static Pod onlyOn(String node, PodFixture pod) {
    return pod.obj().edit().editSpec().addToNodeSelector("kubernetes.io/hostname", node).endSpec().build();
  }

  private @Nullable String nodeOf(String pod) {
    return requireNonNull(cluster.pod(pod)).getSpec().getNodeName();
  }

  private String messageOf(String pod) {
    return requireNonNull(PodConditions.find(requireNonNull(cluster.pod(pod)), "PodScheduled")).getMessage();
  }

  @Test
  void aPodAboveALimitWaitsWithTheReasonInItsConditionAndAnEvent() {
    cluster.create(podOf("vision", "large", 1).initContainers(containers(1_000)).obj());
    cluster.create(podOf("vision", "largest-allowed", 1).initContainers(containers(999)).obj());
    time.advance(Duration.ofSeconds(10));

    assertThat(nodeOf("largest-allowed")).isNotNull();
    assertThat(nodeOf("large")).isNull();
    assertThat(messageOf("large")).contains("SizeLimits", "the pod has 1001 containers and init containers, and the limit is 1000");
    assertThat(cluster.events()).anyMatch(event -> event.note().contains("the limit is 1000"));
    assertThat(requireNonNull(cluster.pod("large")).getSpec().getInitContainers()).hasSize(1_000);
    assertThat(thrown).isEmpty();
  }

  @Test
  void aBoundPodAboveALimitCountsOnItsNodeAndInItsQueue() {
    cluster.create(pod("large").schedulerName("berth").label("kai.scheduler/queue", "vision").cpu("6").initContainers(containers(1_500))
        .on("n1").obj());
    cluster.create(onlyOn("n1", podOf("speech", "same-node", 0).cpu("3")));
    cluster.create(onlyOn("n2", podOf("vision", "same-queue", 0).cpu("1")));
    time.advance(Duration.ofMinutes(1));

    assertThat(messageOf("same-node")).contains("Insufficient cpu");
    assertThat(messageOf("same-queue")).contains("limit");
  }

  @Test
  void aClaimIsAllocatedAndKeepsTheExtremeQuantityOfAnotherAlternative() {
    cluster.create(DeviceFixtures.deviceClass("gpu"));
    cluster.create(DeviceFixtures.slice("n1", "gpu-0"));
    cluster.create(Trees.bean(Trees.of("""
        {metadata: {namespace: 'default', name: 'claim'}, spec: {devices: {requests: [{name: 'r', firstAvailable: [
          {name: 'vast', deviceClassName: 'gpu', allocationMode: 'ExactCount', count: 1, capacity: {requests: {memory: '1e2000000000'}}},
          {name: 'any', deviceClassName: 'gpu', allocationMode: 'ExactCount', count: 1}]}]}}}"""), ResourceClaim.class));
    cluster.create(podOf("vision", "user", 0).claims("claim").obj());
    time.advance(Duration.ofSeconds(10));

    ResourceClaim claim = requireNonNull(cluster.get(ResourceKind.RESOURCE_CLAIMS, "default", "claim"));
    assertThat(nodeOf("user")).isEqualTo("n1");
    assertThat(claim.getStatus().getAllocation().getDevices().getResults().get(0).getRequest()).isEqualTo("r/any");
    assertThat(Trees.ofBean(claim).toString()).contains("1e2000000000").doesNotContain("1e399", "berth.io");
    assertThat(thrown).isEmpty();
  }

  @Test
  void aVictimWithTheLongestGracePeriodIsEvicted() {
    cluster.create(podOf("zoo", "loan", 8).terminationGracePeriodSeconds(Long.MAX_VALUE).on("n1").obj());
    cluster.create(onlyOn("n1", podOf("speech", "owner", 7)));
    time.advance(Duration.ofMinutes(5));

    assertThat(nodeOf("owner")).isEqualTo("n1");
    assertThat(thrown).isEmpty();
  }

  /** No API server accepts the size "1x". It passes the bounds, and throws wherever the pod's spec is hashed. */
  @Test
  void anExceptionInOneJobsSearchRefusesOnlyThatJob() {
    cluster.create(podOf("vision", "first", 8).on("n1").obj());
    cluster.create(podOf("zoo", "loan", 8).on("n2").obj());
    cluster.create(onlyOn("n1", withScratch(podOf("vision", "broken", 1), "1x")));
    time.advance(Duration.ofMinutes(3));
    cluster.create(podOf("speech", "owner", 7).obj());
    time.advance(Duration.ofMinutes(1));

    assertThat(thrown).isNotEmpty();
    assertThat(nodeOf("owner")).isEqualTo("n2");
    assertThat(messageOf("broken")).contains("the search has failed");
    assertThat(scheduler.notReadyReason()).isEmpty();
  }

  @Test
  void anExceptionInTheSearchForHopelessPodsDoesNotEndTheRound() {
    cluster.create(podOf("vision", "first", 8).on("n1").obj());
    cluster.create(podOf("zoo", "loan", 8).on("n2").obj());
    cluster.create(DeviceFixtures.deviceClass("gpu"));
    cluster.create(DeviceFixtures.slice("n1", "gpu-0"));
    cluster.create(Trees.bean(Trees.of("""
        {metadata: {namespace: 'default', name: 'claim'}, spec: {devices: {requests: [{name: 'r', exactly:
          {deviceClassName: 'gpu', allocationMode: 'ExactCount', count: 1, capacity: {requests: {memory: '1x'}}}}]}}}"""),
        ResourceClaim.class));
    cluster.create(podOf("vision", "broken", 1).claims("claim").obj());
    cluster.create(podOf("speech", "owner", 7).obj());
    time.advance(Duration.ofMinutes(3));

    assertThat(thrown).anyMatch(each -> Stream.of(each.getStackTrace()).anyMatch(frame -> frame.getClassName().endsWith("HopelessPods")));
    assertThat(nodeOf("owner")).isEqualTo("n2");
    assertThat(scheduler.notReadyReason()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"speech, other, false", "vision, other, true", "speech, default, true"})
  void isNotReadyWhileTheSearchesOfSeveralTenantsAllFail(String queue, String namespace, boolean staysReady) {
    cluster.create(podOf("vision", "first", 8).on("n1").obj());
    cluster.create(onlyOn("n1", withScratch(podOf("vision", "broken", 1), "1x")));
    Pod second = cluster.create(onlyOn("n1", withScratch(podOf(queue, "second", 1).namespace(namespace), "1x")));
    time.advance(Duration.ofMinutes(3));
    assertThat(thrown).isNotEmpty();
    assertThat(scheduler.notReadyReason().isEmpty()).isEqualTo(staysReady);

    cluster.remove(second);
    time.advance(Duration.ofSeconds(15));
    assertThat(scheduler.notReadyReason()).isEmpty();
  }

  @Test
  void anUpdateThatLeavesTheRequestsAloneDoesNotComputeThemAgain() {
    cluster.create(podOf("vision", "p", 0).cpu("100").obj());
    PodResources first = resourcesOfThePod();

    cluster.update(requireNonNull(cluster.pod("p")).edit().editMetadata().addToLabels("new", "label").endMetadata().build());
    assertThat(resourcesOfThePod()).isSameAs(first);

    cluster.update(requireNonNull(cluster.pod("p")).edit().editSpec().editFirstContainer().editResources()
        .addToRequests("cpu", new Quantity("99")).endResources().endContainer().endSpec().build());
    assertThat(resourcesOfThePod().nonZeroMilliCpu()).isEqualTo(99_000);
  }

  private PodResources resourcesOfThePod() {
    time.advance(Duration.ofSeconds(10));
    return scheduler.queue().waitOf("default/p").orElseThrow().pod().resources();
  }

  @Test
  void aFitCheckAnswersForExtremePods() throws InterruptedException {
    Pod running = withScratch(pod("running").cpu("1").on("n1"), "1e99999999").obj();
    try (FitCheck check = FitCheck.builder().profile(DefaultProfile.profile()).load(List.of(node("n1").cpu("4").obj(), running))) {
      FitAnswer answer = check.ask(FitQuestion.ofPods(List.of(withScratch(pod("fits").cpu("1"), "1e2000000000").obj(),
          pod("vast").cpu("1e2000000000").obj(), pod("large").cpu("1").initContainers(containers(1_001)).obj())));

      assertThat(answer.pods().get(0).fits()).isTrue();
      assertThat(answer.pods().get(1).reason()).contains("Insufficient cpu");
      assertThat(answer.pods().get(2).reason()).contains("the limit is 1000");
    }
  }

  @Test
  void aPluginCannotCreateAnObjectFromABoundedCopy() {
    var writes = ((RoomEvents) scheduler.room()).handle().writes();
    var bounded = writes.create(ResourceKind.PODS, ObjectBounds.apply(withScratch(pod("copy"), "1e2000000000").obj()));
    var plain = writes.create(ResourceKind.PODS, ObjectBounds.apply(withScratch(pod("plain"), "1Gi").obj()));
    time.advance(Duration.ofSeconds(1));

    assertThat(bounded.toCompletableFuture().join().describe()).contains("berth.io/bounded");
    assertThat(cluster.pod("copy")).isNull();
    assertThat(plain.toCompletableFuture().join().isDone()).isTrue();
  }
}
