package io.berth.resize.queues;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSliceSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The models of the cluster's GPUs, as the labels of nodes and the attributes of devices name them. */
final class GpuModels {
  /** The first label that a node has counts, since providers name one model differently. */
  private static final List<String> LABELS =
      List.of("nvidia.com/gpu.product", "amd.com/gpu.product-name", "cloud.google.com/gke-accelerator",
          "k8s.amazonaws.com/accelerator", "karpenter.k8s.aws/instance-gpu-name");
  /** NVIDIA's labels end in the way in which a GPU is shared. */
  private static final Pattern SHARING = Pattern.compile("-(SHARED|MIG-.*)$");

  private final Map<String, List<String>> bySource = new HashMap<>();
  private final Map<String, Integer> sourcesByModel = new TreeMap<>();

  /** Returns the names, sorted. */
  Set<String> names() {
    return sourcesByModel.keySet();
  }

  /** Records a node, or its deletion, and returns whether {@link #names} has changed. */
  boolean setNode(String name, @Nullable Node node) {
    Map<String, String> labels = node == null ? null : node.getMetadata().getLabels();
    return set("node " + name, LABELS.stream().map(key -> QueuePod.value(labels, key)).filter(model -> !model.isEmpty()).limit(1));
  }

  /** As {@link #setNode}, for a slice. */
  boolean setSlice(String name, @Nullable ResourceSlice slice) {
    ResourceSliceSpec spec = slice == null ? null : slice.getSpec();
    List<Device> devices = spec == null || !GpuClaim.isGpu(spec.getDriver()) ? null : spec.getDevices();
    return set("slice " + name,
        Stream.ofNullable(devices).flatMap(List::stream).flatMap(device -> Stream.ofNullable(device.getAttributes()))
            .flatMap(attributes -> Stream.ofNullable(attributes.get("productName")))
            .flatMap(value -> Stream.ofNullable(value.getString())));
  }

  private boolean set(String source, Stream<String> given) {
    List<String> after = given.distinct().map(model -> SHARING.matcher(model.replace(' ', '-')).replaceFirst("")).toList();
    List<String> before = requireNonNullElse(after.isEmpty() ? bySource.remove(source) : bySource.put(source, after), List.of());
    if (before.equals(after)) {
      return false;
    }
    Set<String> known = Set.copyOf(names());
    before.forEach(model -> sourcesByModel.computeIfPresent(model, (unused, sources) -> sources == 1 ? null : sources - 1));
    after.forEach(model -> sourcesByModel.merge(model, 1, Integer::sum));
    return !known.equals(names());
  }
}
