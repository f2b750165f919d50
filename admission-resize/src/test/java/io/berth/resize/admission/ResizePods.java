package io.berth.resize.admission;

import io.berth.resize.kai.KaiPodGroup;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.List;
import java.util.stream.IntStream;

/** Pods before and after a resize. A size is a container's CPU, or CPU and memory as in {@code "4/100Gi"}. */
final class ResizePods {
  private ResizePods() {}

  /** Returns a running pod with one container for each size. */
  static Pod running(String name, String group, String... sizes) {
    Pod pod = new PodBuilder()
        .withNewMetadata().withNamespace("ns").withName(name).withUid(name).withResourceVersion("1")
        .addToAnnotations(KaiPodGroup.ANNOTATION, group).endMetadata()
        .withNewSpec().withNodeName("n1").endSpec()
        .build();
    return enacted(resized(pod, sizes));
  }

  /** Returns the next version of the pod, with other requests and the old status. */
  static Pod resized(Pod pod, String... sizes) {
    Pod next = nextVersion(pod);
    next.getSpec().setContainers(IntStream.range(0, sizes.length).mapToObj(i -> container("c" + i, sizes[i])).toList());
    return next;
  }

  /** Returns the next version of the pod, after the kubelet has applied its spec. */
  static Pod enacted(Pod pod) {
    Pod next = nextVersion(pod);
    next.setStatus(new PodStatus());
    next.getStatus().setContainerStatuses(pod.getSpec().getContainers().stream()
        .map(it -> new ContainerStatusBuilder()
            .withName(it.getName()).withResources(it.getResources()).withAllocatedResources(it.getResources().getRequests()).build())
        .toList());
    return next;
  }

  /** Returns the next version of the pod, after the kubelet has accepted its spec and before it has applied it. */
  static Pod allocated(Pod pod) {
    Pod next = nextVersion(pod);
    next.getStatus().setConditions(List.of());
    for (int i = 0; i < pod.getSpec().getContainers().size(); i++) {
      next.getStatus().getContainerStatuses().get(i)
          .setAllocatedResources(pod.getSpec().getContainers().get(i).getResources().getRequests());
    }
    return next;
  }

  /** Returns the next version of the pod, after the kubelet has found its spec {@code Infeasible} or {@code Deferred}. */
  static Pod pending(Pod pod, String reason) {
    Pod next = nextVersion(pod);
    next.getStatus().setConditions(
        List.of(new PodConditionBuilder().withType("PodResizePending").withStatus("True").withReason(reason).build()));
    return next;
  }

  static Container container(String name, String size) {
    String[] amounts = (size + "/1Gi").split("/", -1);
    return new ContainerBuilder().withName(name).withNewResources()
        .addToRequests("cpu", new Quantity(amounts[0])).addToRequests("memory", new Quantity(amounts[1])).endResources().build();
  }

  private static Pod nextVersion(Pod pod) {
    Pod next = pod.edit().build();
    next.getMetadata().setResourceVersion(Long.toString(Long.parseLong(pod.getMetadata().getResourceVersion()) + 1));
    return next;
  }
}
