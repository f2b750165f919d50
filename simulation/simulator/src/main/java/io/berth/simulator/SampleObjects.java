package io.berth.simulator;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.Map;
import java.util.TreeMap;

/** Minimal nodes and pods for first experiments. Use {@code edit()} on the result for other fields, or the fixtures of the testkit. */
public final class SampleObjects {
  private static final String KUBELET_MAX_PODS = "110";

  private SampleObjects() {}

  /** Returns a node with this allocatable CPU and memory, such as {@code "4"} and {@code "16Gi"}, and room for 110 pods. */
  public static Node node(String name, String cpu, String memory) {
    return new NodeBuilder()
        .withNewMetadata().withName(name).addToLabels("kubernetes.io/hostname", name).endMetadata()
        .withNewStatus().withAllocatable(amounts(cpu, memory)).addToAllocatable("pods", new Quantity(KUBELET_MAX_PODS)).endStatus()
        .build();
  }

  /** Returns a pending pod in the namespace {@code default} with one container that requests this CPU and memory. */
  public static Pod pod(String name, String cpu, String memory) {
    return new PodBuilder()
        .withNewMetadata().withNamespace("default").withName(name).endMetadata()
        .withNewSpec()
        .addNewContainer().withName("main").withNewResources().withRequests(amounts(cpu, memory)).endResources().endContainer()
        .endSpec()
        .build();
  }

  private static Map<String, Quantity> amounts(String cpu, String memory) {
    return new TreeMap<>(Map.of("cpu", new Quantity(cpu), "memory", new Quantity(memory)));
  }
}
