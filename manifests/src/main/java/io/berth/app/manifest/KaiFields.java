package io.berth.app.manifest;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.berth.framework.cluster.ResourceKind;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** Checks of KAI's objects in files. Their classes skip unknown fields, but a misspelt limit means 0 and a misspelt parent means none. */
final class KaiFields {
  private KaiFields() {}

  @JsonIgnoreProperties
  private interface AllRead {}

  @JsonIgnoreProperties({"preemptionDelay", "stalenessGracePeriod", "schedulingBackoff", "markUnschedulable"})
  private interface PartlyRead {}

  /** Makes the mapper notice unknown fields in the specs of queues and PodGroups. */
  static JsonMapper.Builder strictSpecs(JsonMapper.Builder mapper) {
    // A PodGroup's spec is decoded through a record that is not public.
    Stream.of(KaiPodGroup.class.getDeclaredClasses()).filter(type -> type.getSimpleName().endsWith("Spec"))
        .forEach(type -> mapper.addMixIn(type, PartlyRead.class));
    return mapper.addMixIn(KaiQueue.Spec.class, AllRead.class).addMixIn(KaiQueue.Share.class, AllRead.class);
  }

  /** Returns the advice for an invalid bound of a queue, whose units differ from a pod's. */
  static Optional<String> advice(ResourceKind<?> kind, String path) {
    return kind.equals(KaiQueue.KIND) && path.startsWith("spec.resources")
        ? Optional.of("give quota and limit without a suffix: cpu in thousandths of a core, memory in MB, gpu in devices; -1 is unlimited")
        : Optional.empty();
  }
}
