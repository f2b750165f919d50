package io.berth.framework.resource;

import static io.berth.framework.resource.TestPods.container;
import static io.berth.framework.resource.TestPods.infeasible;
import static io.berth.framework.resource.TestPods.list;
import static io.berth.framework.resource.TestPods.pod;
import static io.berth.framework.resource.TestPods.requests;
import static io.berth.framework.resource.TestPods.sidecar;
import static io.berth.framework.resource.TestPods.status;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.internal.LikelyMistakes;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EffectiveRequestsTest {

  private static final long MEBI = 1024 * 1024;

  private final EffectiveRequests upstream = EffectiveRequests.upstream();

  @Test
  void aPodThatRequestsNothingCountsWithAnAssumptionForItsScore() {
    PodResources resources = upstream.of(pod(container("a"), container("b")).build());

    assertThat(resources.incoming()).isEqualTo(Resources.EMPTY);
    assertThat(resources.onNode()).isEqualTo(Resources.EMPTY);
    assertThat(resources.nonZeroMilliCpu()).isEqualTo(200);
    assertThat(resources.nonZeroMemory()).isEqualTo(400 * MEBI);
    assertThat(resources.scored(ResourceName.CPU, false)).isEqualTo(200);
    assertThat(resources.scored(ResourceName.MEMORY, false)).isEqualTo(400 * MEBI);
    assertThat(resources.scored(ResourceName.CPU, true)).isZero();
  }

  @Test
  void whatIsAskedOfANodeIsTheSpecWhileWhatIsTakenFollowsTheStatus() {
    PodResources resources = upstream.of(pod(container("a", "cpu=1", "example.com/gpu=1")).withNewStatus()
        .withContainerStatuses(status("a", list("cpu=3"), list("cpu=2"))).endStatus().build());

    assertThat(resources.incoming().get(ResourceName.CPU)).isEqualTo(1000);
    assertThat(resources.onNode().get(ResourceName.CPU)).isEqualTo(3000);
    assertThat(resources.onNode().get(ResourceName.of("example.com/gpu"))).isEqualTo(1);
    assertThat(resources.scored(ResourceName.CPU, true)).isEqualTo(3000);
    assertThat(resources.scored(ResourceName.CPU, false)).isEqualTo(3000);
    assertThat(resources.scored(ResourceName.of("example.com/gpu"), false)).isEqualTo(1);
  }

  @Test
  void podLevelRequestsAreScoredAndContainersGetDefaultsForTheOtherResource() {
    Pod pod = pod(container("a", "memory=1Gi"), container("b")).editSpec()
        .withResources(requests("cpu=2", "hugepages-2Mi=4Mi")).endSpec().build();
    PodResources resources = upstream.of(pod);

    assertThat(resources.nonZeroMilliCpu()).isEqualTo(2000);
    assertThat(resources.nonZeroMemory()).isEqualTo(1224 * MEBI);
    assertThat(resources.scored(ResourceName.CPU, false)).isEqualTo(2000);
    assertThat(resources.scored(ResourceName.of("hugepages-2Mi"), false)).isEqualTo(4 * MEBI);
    assertThat(resources.scored(ResourceName.of("hugepages-2Mi"), true)).isEqualTo(4 * MEBI);
  }

  @Test
  void aContainerThatWasRemovedFromTheSpecCountsWhileItRuns() {
    Pod pod = pod(container("a", "cpu=1")).editOrNewStatus()
        .addNewContainerStatus().withName("removed").withResources(requests("cpu=2"))
        .withNewState().withNewRunning().endRunning().endState().endContainerStatus()
        .addNewContainerStatus().withName("stopped").withResources(requests("cpu=4")).endContainerStatus()
        .endStatus().build();

    assertThat(upstream.of(pod).onNode()).hasToString("{cpu=3000m}");
    assertThat(EffectiveRequests.perContainer().of(pod).onNode()).hasToString("{cpu=3000m}");
    assertThat(upstream.of(pod).nonZeroMemory()).isEqualTo(200 * MEBI);
  }

  @Test
  void gatesThatAreOffTakeTheirFiguresOut() {
    Pod pod = pod(container("a", "cpu=1")).editSpec().withResources(requests("cpu=2")).endSpec().withNewStatus()
        .withContainerStatuses(status("a", list("cpu=3"), list())).endStatus().build();
    EffectiveRequests off = EffectiveRequests.upstream(new UpstreamRequestOptions(false, false, false, false));

    assertThat(off.of(pod).onNode().get(ResourceName.CPU)).isEqualTo(1000);
    assertThat(upstream.of(pod).onNode().get(ResourceName.CPU)).isEqualTo(2000);
  }

  @Test
  void sharesOneVectorWhereIncomingAndTakenAreTheSame() {
    PodResources resources = upstream.of(pod(container("a", "cpu=100500u", "memory=0.3Gi", "pods=1", "storage=1Gi")).build());

    assertThat(resources.incoming()).isSameAs(resources.onNode()).isSameAs(resources.allocation());
    assertThat(resources.incoming()).hasToString("{cpu=101m, memory=322122548}");
  }

  @Test
  void anAmountThatIsNoQuantityIsNamed() {
    Pod pod = pod(container("a", "memory=1Kb")).build();

    assertThatThrownBy(() -> upstream.of(pod)).isInstanceOf(QuantityFormatException.class).hasMessageContaining("\"1Kb\"");
  }

  @Test
  void anyOneFigureOfTheStatusIsEnoughToCount() {
    PodBuilder allocated = pod(container("a", "cpu=1")).withNewStatus().withContainerStatuses(status("a", list("cpu=3"), list())).endStatus();
    PodBuilder actuated = pod(container("a", "cpu=1")).withNewStatus().withContainerStatuses(status("a", list(), list("cpu=3"))).endStatus();
    PodBuilder ofSidecar = pod().editSpec().addToInitContainers(sidecar("s", "cpu=1")).endSpec()
        .withNewStatus().withInitContainerStatuses(status("s", list("cpu=3"), list())).endStatus();
    PodBuilder allocatedToPod =
        pod().editSpec().withResources(requests("cpu=1")).endSpec().withNewStatus().withAllocatedResources(list("cpu=3")).endStatus();
    PodBuilder actuatedForPod =
        pod().editSpec().withResources(requests("cpu=1")).endSpec().withNewStatus().withResources(requests("cpu=3")).endStatus();

    for (PodBuilder pod : List.of(allocated, actuated, ofSidecar, allocatedToPod, actuatedForPod)) {
      assertThat(upstream.of(pod.build()).onNode()).as("upstream: %s", pod.buildStatus()).hasToString("{cpu=3000m}");
      assertThat(EffectiveRequests.perContainer().of(pod.build()).onNode()).as("KAI: %s", pod.buildStatus()).hasToString("{cpu=3000m}");
    }
  }

  @Test
  void aRefusedResizeWithoutAnyStatusTakesNothingAndIsScoredWithTheAssumption() {
    PodResources resources = upstream.of(infeasible(pod(container("a", "cpu=8", "memory=1Gi"))).build());

    assertThat(resources.onNode()).isEqualTo(Resources.EMPTY);
    assertThat(resources.nonZeroMilliCpu()).isEqualTo(100);
  }

  @Test
  void memoryIsAssumedForEachListOfRequestsThatLacksIt() {
    Container small = container("a", "cpu=1", "memory=1Mi");
    PodBuilder inSpec = pod(container("a", "cpu=1"));
    PodBuilder inInitContainer = pod(small).editSpec().addToInitContainers(container("i", "cpu=1")).endSpec();
    PodBuilder inAllocated = pod(small).withNewStatus().withContainerStatuses(status("a", list("cpu=1"), list())).endStatus();
    PodBuilder inActuated = pod(small).withNewStatus().withContainerStatuses(status("a", list(), list("cpu=1"))).endStatus();

    assertThat(List.of(inSpec, inInitContainer, inAllocated, inActuated))
        .allSatisfy(pod -> assertThat(upstream.of(pod.build()).nonZeroMemory()).isEqualTo(200 * MEBI));
  }

  @Test
  void theOverheadIsAddedToTheSumOfMaximaToo() {
    Pod pod = pod(container("a", "cpu=1")).editSpec().withOverhead(list("cpu=250m")).endSpec()
        .withNewStatus().withContainerStatuses(status("a", list("cpu=2"), list())).endStatus().build();

    assertThat(EffectiveRequests.perContainer().of(pod).onNode()).hasToString("{cpu=2250m}");
  }

  @Test
  void resourcesThatCountAsNothingGetAWarningUnlessThePodIsStored() {
    List<String> warnings = new ArrayList<>();
    LikelyMistakes.inInput().reportTo(warnings::add);
    Quantity one = new Quantity("1");
    var pod = new PodBuilder().withNewMetadata().withUid("stored").endMetadata().withNewSpec().addNewContainer().withNewResources()
        .addToRequests("gpu", one).addToRequests("cpu", one).addToLimits("cpu", one).addToLimits("memory", one)
        .endResources().endContainer().endSpec();
    EffectiveRequests.upstream().of(pod.build());
    assertThat(warnings).isEmpty();

    EffectiveRequests.upstream().of(pod.editMetadata().withUid(null).endMetadata().build());

    assertThat(warnings).satisfiesExactly(
        warning -> assertThat(warning).contains("unknown resource \"gpu\"", "nvidia.com/gpu"),
        warning -> assertThat(warning).contains("a limit for memory and no request", "set the request"));
  }
}
