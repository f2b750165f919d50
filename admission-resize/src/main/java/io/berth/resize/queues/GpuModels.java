package io.berth.resize.queues;

import static java.util.Objects.requireNonNullElse;

import io.berth.objects.internal.gpus.GpuNames;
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

/**
 * The models of the cluster's GPUs, as the labels of nodes and the attributes of devices name them. Sources name one model differently, as
 * in {@code a10g} and {@code NVIDIA-A10G}, so only names of one source are compared.
 */
final class GpuModels {
  /** The labels of each source. The two vendors never name the same model, so they are one source. */
  private static final List<List<String>> LABELS =
      List.of(List.of("nvidia.com/gpu.product", "amd.com/gpu.product-name"), List.of("cloud.google.com/gke-accelerator"),
          List.of("k8s.amazonaws.com/accelerator"), List.of("karpenter.k8s.aws/instance-gpu-name"));
  /** NVIDIA's labels end in the way in which a GPU is shared. */
  private static final Pattern SHARING = Pattern.compile("-(SHARED|MIG-.*)$");

  private final List<Source> ofLabels = LABELS.stream().map(Source::new).toList();
  private final Source ofSlices = new Source(List.of());

  /** Returns the sorted names of the source that knows the most models. */
  Set<String> names() {
    Set<String> most = ofSlices.names();
    for (Source source : ofLabels) {
      if (source.names().size() > most.size()) {
        most = source.names();
      }
    }
    return most;
  }

  /** Records a node, or its deletion, and returns whether {@link #names} may have changed. */
  boolean setNode(String name, @Nullable Node node) {
    Map<String, String> labels = node == null ? null : node.getMetadata().getLabels();
    boolean changed = false;
    for (Source source : ofLabels) {
      changed |= source.set(name, source.labels.stream().map(key -> QueuePod.value(labels, key)).filter(model -> !model.isEmpty()));
    }
    return changed;
  }

  /** As {@link #setNode}, for a slice. */
  boolean setSlice(String name, @Nullable ResourceSlice slice, GpuNames gpuNames) {
    ResourceSliceSpec spec = slice == null ? null : slice.getSpec();
    List<Device> devices = spec == null || !gpuNames.isDriver(spec.getDriver()) ? null : spec.getDevices();
    return ofSlices.set(name,
        Stream.ofNullable(devices).flatMap(List::stream).flatMap(device -> Stream.ofNullable(device.getAttributes()))
            .flatMap(attributes -> Stream.ofNullable(attributes.get("productName")))
            .flatMap(value -> Stream.ofNullable(value.getString())));
  }

  private static final class Source {
    final List<String> labels;
    private final Map<String, List<String>> byObject = new HashMap<>();
    private final Map<String, Integer> objectsByModel = new TreeMap<>();

    Source(List<String> labels) {
      this.labels = labels;
    }

    Set<String> names() {
      return objectsByModel.keySet();
    }

    boolean set(String object, Stream<String> given) {
      List<String> after = given.distinct().map(model -> SHARING.matcher(model.replace(' ', '-')).replaceFirst("")).toList();
      List<String> before = requireNonNullElse(after.isEmpty() ? byObject.remove(object) : byObject.put(object, after), List.of());
      if (before.equals(after)) {
        return false;
      }
      Set<String> known = Set.copyOf(names());
      before.forEach(model -> objectsByModel.computeIfPresent(model, (_, objects) -> objects == 1 ? null : objects - 1));
      after.forEach(model -> objectsByModel.merge(model, 1, Integer::sum));
      return !known.equals(names());
    }
  }
}
