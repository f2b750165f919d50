package io.berth.plugins.noderesources;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.objects.internal.devices.DeviceClassResolver;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("resize")
final class ResizeFitTest {
  private static final Map<String, Quantity> FOUR_CPUS = Map.of("cpu", new Quantity("4"));

  private static Pod deferred(PodFixture pod) {
    return pod.on("n").condition("PodResizePending", "True", "Deferred").obj();
  }

  private static ContainerStatus allocated(List<Container> containers) {
    return new ContainerStatusBuilder().withName(containers.get(0).getName()).withAllocatedResources(FOUR_CPUS).build();
  }

  /** Returns pods that have 4 CPUs and want 6. */
  static Stream<Pod> growingPods() {
    Pod container = deferred(pod("container").cpu("6"));
    container.getStatus().setContainerStatuses(List.of(allocated(container.getSpec().getContainers())));
    Pod sidecar = deferred(pod("sidecar").sidecarReq("cpu", "6"));
    sidecar.getStatus().setInitContainerStatuses(List.of(allocated(sidecar.getSpec().getInitContainers())));
    Pod podLevel = deferred(pod("pod-level").podLevelResourceRequests("cpu", "5").overhead("cpu", "1"));
    podLevel.getStatus().setAllocatedResources(FOUR_CPUS);
    return Stream.of(container, sidecar, podLevel);
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("growingPods")
  void anotherDeferredPodCountsWithWhatItHasUntilADryRunRemovesIt(Pod growing) {
    for (EffectiveRequests rule : List.of(EffectiveRequests.upstream(), EffectiveRequests.perContainer())) {
      PodInfo pod = PodInfo.of(deferred(pod("p").cpu("6")), rule);
      PodInfo other = PodInfo.of(growing, rule);
      Function<String, NodeInfo> alone = cpu -> node("n").cpu(cpu).info().withPod(pod);
      FitRequest request = new FitRequests(List.of(), List.of(), DeviceClassResolver.NONE).of(pod.resources().incoming());
      ResizeFit fit = new ResizeFit(request, pod, alone.apply("10").withPod(other), rule, EffectiveRequests.upstream());

      assertThat(other.resources().onNode()).hasToString("{cpu=6000m}");
      assertThat(fit.check(pod, alone.apply("10").withPod(other)).isSuccess()).isTrue();
      assertThat(fit.check(pod, alone.apply("9999m").withPod(other)).reasons()).containsExactly("Insufficient cpu");
      assertThat(fit.check(pod, alone.apply("6")).isSuccess()).isTrue();
      assertThat(fit.check(pod, alone.apply("5999m")).isSuccess()).isFalse();
    }
  }

  @Test
  void aPodThatShiftsRequestsBetweenContainersNeedsRoomForItsNewSum() {
    Pod shifting = deferred(pod("p").cpu("1").sidecarReq("cpu", "8"));
    shifting.getStatus().setContainerStatuses(List.of(allocated(shifting.getSpec().getContainers())));
    shifting.getStatus().setInitContainerStatuses(List.of(allocated(shifting.getSpec().getInitContainers())));
    PodInfo pod = PodInfo.of(shifting, EffectiveRequests.perContainer());
    FitRequest request = new FitRequests(List.of(), List.of(), DeviceClassResolver.NONE).of(pod.resources().incoming());
    ResizeFit fit = new ResizeFit(request, pod, null, EffectiveRequests.perContainer(), EffectiveRequests.upstream());

    assertThat(pod.resources().onNode()).hasToString("{cpu=12000m}");
    assertThat(fit.check(pod, node("n").cpu("9").info().withPod(pod)).isSuccess()).isTrue();
    assertThat(fit.check(pod, node("n").cpu("8999m").info().withPod(pod)).isSuccess()).isFalse();
  }
}
