package io.berth.objects.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.ExactQuantity;
import io.berth.framework.resource.ResourceName;
import io.berth.objects.internal.workloads.JobState;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ObjectBoundsTest {
  private static Pod withScratch(String size) {
    return new PodBuilder().withNewMetadata().withName("p").withUid("u").endMetadata().withNewSpec().addNewContainer().withName("c")
        .endContainer().addNewVolume().withNewEmptyDir().withSizeLimit(new Quantity(size)).endEmptyDir().endVolume().endSpec().build();
  }

  private static Quantity scratchOf(Pod pod) {
    return pod.getSpec().getVolumes().get(0).getEmptyDir().getSizeLimit();
  }

  private static Pod withContainers(int count, String resourcePrefix, int names) {
    List<Container> containers = IntStream.range(0, count).mapToObj(i -> new ContainerBuilder().withName("c" + i).withNewResources()
        .addToRequests(resourcePrefix + i % names, new Quantity("1")).endResources().build()).toList();
    Pod pod = withScratch("1Gi");
    pod.getSpec().setContainers(containers);
    return pod;
  }

  private static PodInfo read(Pod pod) {
    return PodInfo.of(ObjectBounds.apply(pod), EffectiveRequests.upstream());
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "500m", "1.5Gi", "8Ei", "100E", "12e6", "1E3", "9e99", "1e399", "1e-99",
    "123456789012345678901234567890", "XX"})
  void anObjectWithAnOrdinaryOrInvalidQuantityIsNotCopied(String size) {
    Pod pod = withScratch(size);
    assertThat(ObjectBounds.apply(pod)).isSameAs(pod);
  }

  @ParameterizedTest
  @CsvSource({"1e99999999,1e399", "1e2000000000,1e399", "1e400,1e399", "-1e99999999,-1e399", "1e-99999999,1n", "0e99999999,0",
    "1e00003,1k"})
  void anExtremeQuantityIsBoundedInACopyThatCanBeHashed(String size, String bounded) {
    Pod pod = withScratch(size);
    Pod copy = ObjectBounds.apply(pod);

    assertThat(ExactQuantity.of(scratchOf(copy))).isEqualTo(ExactQuantity.parse(bounded));
    assertThat(copy).isEqualTo(ObjectBounds.apply(withScratch(size))).hasSameHashCodeAs(ObjectBounds.apply(withScratch(size)));
    assertThat(ObjectBounds.apply(copy)).isSameAs(copy);
    assertThat(scratchOf(pod)).hasToString(size);
  }

  @Test
  void aQuantityOfManyDigitsKeepsItsValueBelowTheCeiling() {
    assertThat(scratchOf(ObjectBounds.apply(withScratch("7".repeat(500_000))))).hasToString("1e399");
    assertThat(scratchOf(ObjectBounds.apply(withScratch("0".repeat(500_000) + "5Gi")))).hasToString("5Gi");
    assertThat(scratchOf(ObjectBounds.apply(withScratch("2." + "0".repeat(500_000) + "1")))).hasToString("2000000001n");
    assertThat(scratchOf(ObjectBounds.apply(withScratch("2." + "0".repeat(500_000) + "Ki")))).hasToString("2Ki");
  }

  @Test
  void aBoundedRequestExceedsABoundedSupply() {
    Node node = new NodeBuilder().withNewStatus().addToAllocatable("memory", new Quantity("1e5000")).endStatus().build();
    Quantity supply = ObjectBounds.apply(node).getStatus().getAllocatable().get("memory");
    assertThat(ExactQuantity.of(scratchOf(ObjectBounds.apply(withScratch("1e6000"))))).isGreaterThan(ExactQuantity.of(supply));
  }

  @Test
  void secondsAreBoundedInBothDirections() {
    Pod pod = withScratch("1Gi").edit().editSpec().withTerminationGracePeriodSeconds(Long.MAX_VALUE).withActiveDeadlineSeconds(86_400L)
        .addNewToleration().withTolerationSeconds(Long.MIN_VALUE).endToleration().endSpec().build();
    Pod copy = ObjectBounds.apply(pod);
    assertThat(copy.getSpec().getTerminationGracePeriodSeconds()).isEqualTo(Integer.MAX_VALUE);
    assertThat(copy.getSpec().getTolerations().get(0).getTolerationSeconds()).isEqualTo(-Integer.MAX_VALUE);
    assertThat(copy.getSpec().getActiveDeadlineSeconds()).isEqualTo(86_400);
  }

  @Test
  void restoringKeepsTheChangesAndPutsTheStoredValuesBack() {
    Pod stored = withScratch("1e2000000000");
    stored.getSpec().setTerminationGracePeriodSeconds(Long.MAX_VALUE);
    Pod changed = ObjectBounds.apply(stored).edit().editMetadata().addToAnnotations("new", "yes").endMetadata()
        .editSpec().addNewVolume().withName("second").endVolume().endSpec().build();

    Pod written = ObjectBounds.restore(changed, stored);

    assertThat(scratchOf(written)).hasToString("1e2000000000");
    assertThat(written.getSpec().getTerminationGracePeriodSeconds()).isEqualTo(Long.MAX_VALUE);
    assertThat(written.getSpec().getVolumes()).hasSize(2);
    assertThat(written.getMetadata().getAnnotations()).containsOnlyKeys("new");
  }

  @Test
  void restoringKeepsAValueThatTheCallerHasReplaced() {
    Pod stored = withScratch("1e2000000000");
    Pod changed = ObjectBounds.apply(stored).edit().withSpec(withScratch("1Gi").getSpec()).build();
    assertThat(scratchOf(ObjectBounds.restore(changed, stored))).hasToString("1Gi");
  }

  @Test
  void aRefusedPodIsWrittenWithAllItsParts() {
    Pod stored = withContainers(1_001, "a.io/r", 1);
    Pod changed = ObjectBounds.apply(stored).edit().editMetadata().addToLabels("new", "yes").endMetadata().build();
    assertThat(ObjectBounds.restore(changed, stored))
        .isEqualTo(stored.edit().editMetadata().addToLabels("new", "yes").endMetadata().build());
  }

  @Test
  void aPendingPodIsRefusedOnlyAboveALimit() {
    assertThat(ObjectBounds.admit(read(withContainers(1_000, "a.io/r", 256))).isSuccess()).isTrue();
    assertThat(ObjectBounds.admit(read(withContainers(1_001, "a.io/r", 1))).message())
        .isEqualTo("the pod has 1001 containers and init containers, and the limit is 1000; create it again with fewer");
    assertThat(ObjectBounds.admit(read(withContainers(257, "a.io/r", 257))).message()).contains("257 names of resources");
  }

  @Test
  void aBoundPodAboveTheLimitsCountsWhole() {
    Pod pod = withContainers(2_000, "a.io/r", 1_000);
    pod.getSpec().setNodeName("n1");
    assertThat(ObjectBounds.admit(read(pod)).isSuccess()).isTrue();
    assertThat(read(pod).resources().onNode().get(ResourceName.of("a.io/r999"))).isEqualTo(2);
  }

  @Test
  void theBoundedDeadlineOfAJobNeverComes() {
    Job job = new JobBuilder().withNewMetadata().withName("j").endMetadata().withNewSpec().withActiveDeadlineSeconds(Long.MAX_VALUE)
        .endSpec().withNewStatus().withStartTime("2026-03-01T10:00:00Z").endStatus().build();

    assertThat(JobState.of(ObjectBounds.apply(job)).deadline()).isEqualTo(Instant.MAX);
  }
}
