package io.berth.resize.queues;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.internal.LikelyMistakes;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.objects.internal.ModelJson;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimBuilder;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClass;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClassBuilder;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class QueueAccountingTest {
  private static final EffectiveRequests RULE = EffectiveRequests.perContainer();
  private static final KaiQueue Q = KaiQueue.of("q", "");
  private static final KaiPodGroup JOB = KaiPodGroup.of("default", "job", "q");
  private static final KaiPodGroup PROTECTED_JOB = JOB.withPreemptibility("non-preemptible");

  private final QueueAccounting accounting = new QueueAccounting();

  private static PodFixture member(String name) {
    return pod(name).annotation(KaiPodGroup.ANNOTATION, "job");
  }

  private void put(HasMetadata... objects) {
    Stream.of(objects).forEach(object -> accounting.put(object, RULE));
  }

  private String hold(PodFixture pod) {
    return Objects.toString(new CapacityCheck(accounting).blockOf(QueuePod.of(pod.obj(), RULE)), "fits");
  }

  private BigDecimal allocated(String queue, QueueResource resource) {
    return accounting.tree().usage(queue).allocated().get(resource);
  }

  private List<String> findings() {
    return accounting.findings().stream().map(finding -> finding.reason() + ": " + finding.message()).toList();
  }

  private Membership membership(PodFixture pod) {
    return accounting.membership(QueuePod.of(pod.obj(), RULE));
  }

  private static PriorityClass priorityClass(String name, int value, boolean globalDefault) {
    return new PriorityClassBuilder().withNewMetadata().withName(name).endMetadata()
        .withValue(value).withGlobalDefault(globalDefault).build();
  }

  @ParameterizedTest
  @CsvSource({"CPU,-1,,", "CPU,0,0,0", "CPU,1500,1500,1500", "CPU,-2,-2,", "GPU,-2,-2,", "GPU,0.3,0.3,0.3", "MEMORY,-2,,",
    "MEMORY,1.5,1500000,1500000"})
  void boundsHaveKaisUnitsAndSpecialValues(QueueResource resource, double value, @Nullable Double placing, @Nullable Double resizing) {
    QueueInfo queue = QueueInfo.of(Q.withLimit(resource.key(), value).withQuota(resource.key(), value));
    for (Bound bound : Bound.values()) {
      assertThat(Optional.ofNullable(queue.bound(bound, resource)).map(BigDecimal::doubleValue).orElse(null)).isEqualTo(placing);
      assertThat(Optional.ofNullable(queue.resizeBound(bound, resource)).map(BigDecimal::doubleValue).orElse(null)).isEqualTo(resizing);
    }
  }

  @Test
  void unsetBoundsAreZeroAndMissingResourcesDoNotBoundResizes() {
    KaiQueue bare = KaiQueue.of("q", "");
    bare.setSpec(null);
    put(bare, JOB);

    assertThat(QueueInfo.of(bare).priority()).isEqualTo(100);
    assertThat(QueueInfo.of(bare).resizeBound(Bound.LIMIT, QueueResource.CPU)).isNull();
    assertThat(QueueInfo.of(bare.withQuota("cpu", 1)).resizeBound(Bound.LIMIT, QueueResource.CPU)).isZero();
    assertThat(hold(member("p").cpu("1m"))).contains("CPU limit of 0m", "unset means 0");
    assertThat(findings()).singleElement().asString().startsWith("MissingResources");
  }

  @Test
  void aNegativeWeightIsReported() {
    put(KaiQueue.of("q", "").withWeight("gpu", -1));

    assertThat(findings()).singleElement().asString().startsWith("IgnoredField")
        .contains("negative GPU overQuotaWeight, which counts as 0");
  }

  @Test
  void sidecarsInitPeaksAndOverheadAreCharged() {
    put(Q, JOB, member("p").cpu("4").sidecarReq("cpu", "250m").on("n").obj());
    assertThat(allocated("q", QueueResource.CPU)).isEqualByComparingTo("4250");
    for (int overhead : new int[] {0, 500}) {
      put(member("p").cpu("1").sidecarReq("cpu", "2").initReq("cpu", "3").overhead("cpu", overhead + "m").on("n").obj());
      assertThat(allocated("q", QueueResource.CPU).intValueExact()).isEqualTo(5000 + overhead);
      put(member("p").cpu("1").initReq("cpu", "3").sidecarReq("cpu", "2").overhead("cpu", overhead + "m").on("n").obj());
      assertThat(allocated("q", QueueResource.CPU).intValueExact()).isEqualTo(3000 + overhead);
    }
  }

  @Test
  void gpuFractionsAddUpExactly() {
    put(Q.withQuota("gpu", 0.3), PROTECTED_JOB, member("a").annotation("gpu-fraction", "0.1").on("n").obj());

    assertThat(hold(member("b").annotation("gpu-fraction", "0.2"))).isEqualTo("fits");
    assertThat(hold(member("b").annotation("gpu-fraction", "0.2000001"))).startsWith("NonPreemptibleOverQuota");
  }

  @Test
  void gpuMemoryCountsForEveryDeviceAndByTheNodesSize() {
    PodFixture pod = member("p").annotation("gpu-memory", "6000").annotation("gpu-fraction-num-devices", "2");
    put(Q.withQuota("gpu", 1), PROTECTED_JOB, node("small").label("nvidia.com/gpu.memory", "10000").obj());
    assertThat(hold(pod)).contains("GPU request of 1.2", "GPU quota of 1");

    put(node("large").label("nvidia.com/gpu.memory", "20000").obj());
    assertThat(hold(pod)).isEqualTo("fits");

    put(pod.on("small").obj());
    assertThat(allocated("q", QueueResource.GPU)).isEqualByComparingTo("1.2");
    accounting.remove(node("small").obj());
    assertThat(allocated("q", QueueResource.GPU)).isEqualByComparingTo("2");
  }

  @Test
  void hugeOrInvalidGpuAnnotationsHoldThePod() {
    put(Q.withLimit("gpu", 1), JOB);

    assertThat(hold(member("p").annotation("gpu-fraction", "0.5").annotation("gpu-fraction-num-devices", "9".repeat(18))))
        .startsWith("OverLimit");
    assertThat(hold(member("p").annotation("gpu-fraction-num-devices", "9".repeat(30)))).contains("a positive whole number");
    assertThat(hold(member("p").annotation("gpu-fraction", "-1\n"))).contains("gpu-fraction is \"-1?\"", "between 0 and 1");
  }

  @Test
  void wholeMigAndClaimedGpusCountTogether() {
    Pod pod = member("p").req("nvidia.com/gpu", "1", "amd.com/gpu", "2", "nvidia.com/mig-3g.20gb", "1", "example.com/nic", "7").on("n")
        .obj().edit().editOrNewStatus().addNewResourceClaimStatus("gpu", "p-gpu").endStatus().build();
    put(Q, JOB, pod, new ResourceClaimBuilder().withNewMetadata().withNamespace("default").withName("p-gpu").endMetadata()
        .withNewSpec().withNewDevices()
        .addNewRequest().withNewExactly().withDeviceClassName("gpu.example.com").withCount(4L).endExactly().endRequest()
        .addNewRequest().withNewExactly().withDeviceClassName("nic.example.com").endExactly().endRequest()
        .endDevices().endSpec().build());

    assertThat(allocated("q", QueueResource.GPU)).isEqualByComparingTo("10");
    Map<String, Quantity> status = accounting.tree().usage("q").allocated().toResourceList();
    assertThat(status).hasToString("{amd.com/gpu=2, example.com/nic=7, nvidia.com/gpu=5, nvidia.com/mig-3g.20gb=1}");
    assertThat(QueueAmounts.ofResourceList(status).get(QueueResource.GPU)).isEqualByComparingTo("10");
  }

  @Test
  void theQueueLabelCountsOnlyWithoutAPodGroup() {
    put(Q, KaiQueue.of("b", ""), JOB, member("grouped").label("kai.scheduler/queue", "b").cpu("1").on("n").obj(),
        pod("alone").label("kai.scheduler/queue", "b").cpu("2").on("n").obj());

    assertThat(allocated("q", QueueResource.CPU)).isEqualByComparingTo("1000");
    assertThat(allocated("b", QueueResource.CPU)).isEqualByComparingTo("2000");
  }

  @Test
  void podGroupsOfOneNameInTwoNamespacesAreDistinct() {
    put(KaiPodGroup.of("x", "job", "a"), KaiPodGroup.of("y", "job", "b"),
        member("p").namespace("x").cpu("1").on("n").obj(), member("p").namespace("y").cpu("2").on("n").obj());

    assertThat(allocated("a", QueueResource.CPU)).isEqualByComparingTo("1000");
    assertThat(allocated("b", QueueResource.CPU)).isEqualByComparingTo("2000");
  }

  @Test
  void anExplicitPreemptibilityWinsOverThePriority() {
    put(JOB, priorityClass("train", 99, false), priorityClass("build", 100, false));
    assertThat(membership(member("p").priorityClassName("train")).preemptible()).isTrue();
    assertThat(membership(member("p").priorityClassName("train").label("priorityClassName", "build")).preemptible()).isFalse();
    assertThat(membership(member("p").label("kai.scheduler/preemptibility", "non-preemptible")).preemptible()).isFalse();

    put(JOB.withPreemptibility("preemptible"));
    assertThat(membership(member("p").priorityClassName("build")).preemptible()).isTrue();

    put(JOB.withPreemptibility("semi-preemptible").withCorePods("core"));
    assertThat(membership(member("core")).preemptible()).isFalse();
    assertThat(membership(member("p")).preemptible()).isTrue();
  }

  @Test
  void anUnknownClassOrModeIsAssumedWithAWarning() {
    put(JOB);
    assertThat(membership(member("p").priorityClassName("typo")).warning()).contains("\"typo\"", "treated as preemptible");

    put(priorityClass("standard", 100, true));
    assertThat(membership(member("p").priorityClassName("typo")).preemptible()).isFalse();

    put(JOB.withPreemptibility("sometimes"));
    assertThat(membership(member("p")).preemptible()).isTrue();
    assertThat(membership(member("p")).warning()).contains("\"sometimes\"");
  }

  @Test
  void oversubscribedQuotasWarnAndUnlimitedIsNeverSummed() {
    put(JOB, KaiQueue.of("top", "").withQuota("gpu", 10), KaiQueue.of("q", "top"), KaiQueue.of("b", "top").withQuota("gpu", 5));
    assertThat(findings()).singleElement().asString().contains("child q is unlimited").doesNotContain("4");

    put(KaiQueue.of("q", "top").withQuota("gpu", 6));
    assertThat(findings()).singleElement().asString().contains("quota of 10", "add up to 11");
    assertThat(hold(member("p").request("nvidia.com/gpu", "1"))).isEqualTo("fits");
  }

  @Test
  void everyBrokenLinkFromPodToRootHasAWayOut() {
    assertThat(hold(member("p"))).contains("PodGroup \"default/job\" does not exist; create it");
    put(KaiPodGroup.of("default", "job", ""));
    assertThat(hold(member("p"))).contains("set its spec.queue");
    put(JOB);
    assertThat(hold(member("p"))).contains("queue \"q\" does not exist; create it");
    put(KaiQueue.of("q", "mid"), KaiQueue.of("mid", "top"));
    assertThat(hold(member("p"))).contains("ancestor \"top\" does not exist", "change spec.parentQueue of queue mid");
    put(KaiQueue.of("top", "mid"));
    assertThat(hold(member("p"))).contains("cycle (q -> mid -> top -> mid); change spec.parentQueue of queue top");
    assertThat(accounting.findings()).extracting(Finding::reason).containsExactly("Orphan", "Orphan", "Orphan", "QueueDoesNotExist");
    put(KaiQueue.of("top", ""));
    assertThat(hold(member("p"))).isEqualTo("fits");
    put(KaiQueue.of("leaf", "q"));
    assertThat(hold(member("p"))).isEqualTo("queue q has child queues and cannot run jobs; use a leaf queue, such as leaf");
  }

  @Test
  void theRootOfAVeryDeepTreeBoundsItsLeaf() {
    put(JOB, KaiQueue.of("q", "q0"));
    IntStream.range(0, 10_000).forEach(level -> put(KaiQueue.of("q" + level, "q" + (level + 1))));
    put(KaiQueue.of("q10000", "").withLimit("cpu", 1000), member("a").cpu("1").on("n").obj());

    assertThat(hold(member("b").cpu("1"))).contains("queue q10000 over its CPU limit");
  }

  @Tag("slow")
  @Test
  void eachQueueOfALongCycleHasAShortMessage() {
    IntStream.range(0, 50_000).forEach(level -> put(KaiQueue.of("q" + level, "q" + (level + 1) % 50_000)));

    assertThat(accounting.findings()).hasSize(50_000).allMatch(finding -> finding.message().length() < 250);
    assertThat(accounting.tree().defect("q0")).endsWith("q8 -> q9 -> ... -> q0); change spec.parentQueue of queue q0");
  }

  @Tag("slow")
  @Test
  void queuesAndGroupsCountAlsoAsFabric8ParsesThem() {
    HasMetadata queue = ModelJson.shared().convertValue(Q.withLimit("cpu", 1000), GenericKubernetesResource.class);
    put(queue, ModelJson.shared().convertValue(JOB, GenericKubernetesResource.class));

    assertThat(hold(member("large").cpu("2"))).contains("limit");
    assertThat(hold(member("small").cpu("1"))).isEqualTo("fits");
    accounting.remove(queue);
    assertThat(hold(member("small").cpu("1"))).contains("does not exist");
  }

  @Test
  void anUnknownResourceIsLoggedUnlessThereIsAListener() {
    List<String> warnings = new ArrayList<>();
    LikelyMistakes.inInput().reportTo(warnings::add);
    KaiQueue queue = KaiQueue.of("team", "").withLimit("nvidia.com/gpu", 1).withQuota("CPU", 1000);
    new QueueAccounting(new QueueListener() {}).putQueue(queue);
    assertThat(warnings).isEmpty();

    new QueueAccounting().putQueue(queue);

    assertThat(warnings).containsExactly("queue team cannot bound \"CPU\"; use cpu, memory or gpu",
        "queue team cannot bound \"nvidia.com/gpu\"; use cpu, memory or gpu");
  }

  @Test
  void anExtraResourceThatNothingCanBeNamedGetsAWarning() {
    List<String> warnings = new ArrayList<>();
    LikelyMistakes.inInput().reportTo(warnings::add);

    JobRules.defaults().withExtraResources(List.of("tpu", "google.com/tpu", "tpu.google.com"));

    assertThat(warnings).singleElement().asString().contains("\"tpu\" is not an extended resource");
  }
}
