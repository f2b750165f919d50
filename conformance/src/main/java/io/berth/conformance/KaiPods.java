package io.berth.conformance;

import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Builds the pods of KAI cases. Each pod has the name of its PodGroup. */
final class KaiPods {
  private KaiPods() {}

  private record Part(JsonNode figures, boolean init, boolean sidecar) {}

  static Pod requesting(String group, QueueAmounts amounts, String node) {
    BigDecimal gpus = amounts.get(QueueResource.GPU);
    BigDecimal whole = gpus.setScale(0, RoundingMode.FLOOR);
    return member(group)
        .editMetadata().addToAnnotations("gpu-fraction", gpus.subtract(whole).toPlainString()).endMetadata()
        .editSpec().withNodeName(node).addNewContainer().withName("main").withNewResources()
        .addToRequests("cpu", new Quantity(amounts.get(QueueResource.CPU) + "m"))
        .addToRequests("memory", new Quantity(amounts.get(QueueResource.MEMORY).toPlainString()))
        .addToRequests("nvidia.com/gpu", new Quantity(whole.toPlainString()))
        .endResources().endContainer().endSpec().build();
  }

  /** Returns a pod with the requests of one description and the status of another, as the proposed pod of a resize has. */
  static Pod pod(JsonNode spec, JsonNode status, String group) {
    String phase = status.path("phase").asString("Running");
    boolean scheduled = status.path("scheduled").asBoolean(!phase.equals("Pending"));
    Pod pod = member(group).editSpec().withNodeName(scheduled ? "node" : null).endSpec()
        .withNewStatus().withPhase(phase).endStatus().build();
    pod.getStatus().getConditions().add(condition("PodScheduled", scheduled, ""));
    String resize = status.path("resize").asString("");
    if (resize.equals("Infeasible") || resize.equals("Deferred")) {
      pod.getStatus().getConditions().add(condition("PodResizePending", true, resize));
    }
    parts(spec).forEach((name, part) -> (part.init() ? pod.getSpec().getInitContainers() : pod.getSpec().getContainers())
        .add(new ContainerBuilder().withName(name).withRestartPolicy(part.sidecar() ? "Always" : null)
            .withNewResources().withRequests(list(part.figures(), "cpu", "memoryBytes")).endResources().build()));
    parts(status).forEach((name, part) -> {
      Map<String, Quantity> actual = list(part.figures(), "actualCpu", "actualMemoryBytes");
      if (!actual.isEmpty()) {
        (part.init() ? pod.getStatus().getInitContainerStatuses() : pod.getStatus().getContainerStatuses())
            .add(new ContainerStatusBuilder().withName(name).withAllocatedResources(actual)
                .withNewResources().withRequests(actual).endResources().build());
      }
    });
    return pod;
  }

  private static PodBuilder member(String group) {
    return new PodBuilder().withNewMetadata().withNamespace("default").withName(group).withUid(group)
        .addToAnnotations(KaiPodGroup.ANNOTATION, group).endMetadata().withNewSpec().withSchedulerName("kai-scheduler").endSpec();
  }

  private static PodCondition condition(String type, boolean status, String reason) {
    return new PodConditionBuilder().withType(type).withStatus(status ? "True" : "False").withReason(reason).build();
  }

  /** Containers are a list, a map by name, or the description itself. A bare number is a CPU request. */
  private static Map<String, Part> parts(JsonNode pod) {
    Map<String, Part> parts = new LinkedHashMap<>();
    if (pod.has("initPeakCpu")) {
      parts.put("init", part(pod.get("initPeakCpu"), true, false));
    }
    if (pod.has("sidecarCpu")) {
      parts.put("sidecar", part(pod.get("sidecarCpu"), true, true));
    }
    if (!pod.has("containers")) {
      parts.put("main", part(pod, false, false));
    }
    for (String field : List.of("containers", "sidecars")) {
      List<String> names = List.copyOf(pod.path(field).propertyNames());
      List<JsonNode> containers = List.copyOf(pod.path(field).values());
      for (int i = 0; i < containers.size(); i++) {
        boolean sidecar = containers.get(i).path("sidecar").asBoolean(field.equals("sidecars"));
        parts.put(names.isEmpty() ? field + i : names.get(i), part(containers.get(i), sidecar, sidecar));
      }
    }
    return parts;
  }

  private static Part part(JsonNode figures, boolean init, boolean sidecar) {
    return new Part(figures.isNumber() ? JsonNodeFactory.instance.objectNode().set("cpu", figures) : figures, init, sidecar);
  }

  private static Map<String, Quantity> list(JsonNode figures, String cpuField, String memoryField) {
    Map<String, Quantity> list = new TreeMap<>();
    if (figures.hasNonNull(cpuField)) {
      list.put("cpu", new Quantity(figures.get(cpuField).asLong() + "m"));
    }
    if (figures.hasNonNull(memoryField)) {
      list.put("memory", new Quantity(String.valueOf(figures.get(memoryField).asLong())));
    }
    return list;
  }
}
