package io.berth.resize.queues;

import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.ModelJson;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClass;
import java.util.stream.Stream;

/** The conversion of generic objects to the classes that the accounting reads. */
final class GenericObjects {
  private GenericObjects() {}

  /** fabric8 reads a kind without a registered class, such as a Queue, as a generic object. */
  static HasMetadata typed(HasMetadata object) {
    if (!(object instanceof GenericKubernetesResource)) {
      return object;
    }
    return Stream.<ResourceKind<?>>of(KaiQueue.KIND, KaiPodGroup.KIND, ResourceKind.of(PriorityClass.class), ResourceKind.PODS,
        ResourceKind.NODES, ResourceKind.RESOURCE_CLAIMS, ResourceKind.RESOURCE_SLICES, ResourceKind.DEVICE_CLASSES)
        .filter(kind -> kind.kind().equals(object.getKind()) && kind.apiVersion().equals(object.getApiVersion()))
        .<HasMetadata>map(kind -> ModelJson.shared().convertValue(object, kind.type())).findFirst().orElse(object);
  }
}
