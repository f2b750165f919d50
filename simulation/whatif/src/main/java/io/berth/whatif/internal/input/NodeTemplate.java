package io.berth.whatif.internal.input;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.resource.ExactQuantity;
import io.berth.framework.selector.Selector;
import io.berth.manifests.Manifest;
import io.berth.manifests.Origin;
import io.berth.manifests.Problems;
import io.berth.objects.internal.Beans;
import io.berth.objects.internal.nodes.NodeRemoval;
import io.berth.objects.internal.nodes.NodeStates;
import io.berth.objects.internal.volumes.Capacity;
import io.berth.objects.internal.volumes.LocalVolumes;
import io.berth.objects.internal.volumes.VolumeInfo;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.Workloads;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSliceBuilder;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacity;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A kind of node, of which healthy copies are made.
 *
 * @param local the node's ResourceSlices, CSINode, storage capacities, static pods and {@link CustomNodeObjects}, which each copy has too
 */
public record NodeTemplate(Node node, List<HasMetadata> local) {

  /** The beginnings of taints that describe the state of one node rather than its kind. */
  private static final List<String> STATE_TAINTS = List.of("node.kubernetes.io/", "node.cloudprovider.kubernetes.io/",
      "DeletionCandidateOfClusterAutoscaler", "status-taint.cluster-autoscaler.kubernetes.io/", "NodeWithImpairedVolumes");

  /** Returns the template of the node, with those of the objects that belong to it. The kinds are those of custom plugins. */
  public static NodeTemplate of(Node node, List<HasMetadata> objects, List<ResourceKind<?>> customKinds, Problems problems) {
    String name = node.getMetadata().getName();
    List<HasMetadata> local = objects.stream()
        .filter(object -> (object instanceof ResourceSlice slice && name.equals(slice.getSpec().getNodeName()))
            || (object instanceof CSINode && name.equals(object.getMetadata().getName()))
            || (object instanceof CSIStorageCapacity capacity && isLocal(capacity, node))
            || (object instanceof Pod pod && Workloads.isStatic(pod) && PodStates.node(pod).equals(name)))
        .map(object -> object instanceof CSIStorageCapacity capacity ? unused(capacity, node, objects) : object)
        .toList();
    List<HasMetadata> custom = CustomNodeObjects.of(node, objects, customKinds, problems);
    return new NodeTemplate(HealthyDevices.of(node), Stream.concat(HealthyDevices.of(local, problems).stream(), custom.stream()).toList());
  }

  /** Returns the capacity that the node had before its own volumes were created. */
  private static HasMetadata unused(CSIStorageCapacity capacity, Node node, List<HasMetadata> objects) {
    ExactQuantity used =
        objects.stream().filter(PersistentVolume.class::isInstance).map(volume -> new VolumeInfo((PersistentVolume) volume))
            .filter(volume -> volume.className().equals(capacity.getStorageClassName()) && LocalVolumes.isLocal(volume)
                && volume.reach().matchesAffinity(node.getMetadata().getLabels()))
            .map(VolumeInfo::capacity).reduce(ExactQuantity.ZERO, ExactQuantity::plus);
    // A largest volume below the free capacity is a limit of the driver, and not what the volumes have left.
    Quantity largest = capacity.getMaximumVolumeSize();
    boolean fixed = largest != null && capacity.getCapacity() != null
        && ExactQuantity.of(largest).compareTo(ExactQuantity.of(capacity.getCapacity())) < 0;
    return capacity.edit().withCapacity(plus(capacity.getCapacity(), used)).withMaximumVolumeSize(fixed ? largest : plus(largest, used))
        .build();
  }

  private static @Nullable Quantity plus(@Nullable Quantity left, ExactQuantity used) {
    return left == null ? null : new Quantity(ExactQuantity.of(left).plus(used).toString());
  }

  private static boolean isLocal(CSIStorageCapacity capacity, Node node) {
    Selector topology = Capacity.of(capacity).topology();
    Map<String, String> labels = node.getMetadata().getLabels();
    return topology.matches(labels) && !renamed(topology.exactLabels(), node, "").equals(topology.exactLabels());
  }

  /** Replaces the node's name in labels. Drivers of local volumes have a topology label of their own with that value. */
  private static Map<String, String> renamed(Map<String, String> labels, Node node, String name) {
    Map<String, String> copy = new LinkedHashMap<>(labels);
    copy.replaceAll((key, value) -> key.equals("kubernetes.io/hostname")
        || ((key.endsWith("node") || key.endsWith("nodename")) && node.getMetadata().getName().equals(value)) ? name : value);
    return copy;
  }

  /** Returns the objects of a new node. */
  public List<Manifest> copy(String name) {
    List<Taint> taints = Stream.ofNullable(node.getSpec()).flatMap(spec -> spec.getTaints().stream())
        .filter(taint -> STATE_TAINTS.stream().noneMatch(taint.getKey()::startsWith))
        .filter(taint -> !NodeStates.isStartupTaint(taint.getKey()) && !NodeRemoval.isAnnouncedBy(taint.getKey()))
        .toList();
    Node copy = new NodeBuilder()
        .withNewMetadata().withName(name).addToLabels(renamed(node.getMetadata().getLabels(), node, name))
        .addToLabels("kubernetes.io/hostname", name)
        .withAnnotations(node.getMetadata().getAnnotations()).endMetadata()
        .withNewSpec().withTaints(taints).endSpec()
        .withNewStatusLike(node.getStatus()).withConditions(List.of()).withImages(List.of()).endStatus()
        .build();
    return Stream.concat(Stream.of(copy), local.stream().map(object -> copy(object, name)))
        .map(object -> new Manifest(object, Origin.of("--nodes-needed")))
        .toList();
  }

  private HasMetadata copy(HasMetadata object, String node) {
    String name = object.getMetadata().getName() + "-" + node;
    if (object instanceof CSINode csiNode) {
      return csiNode.edit().withNewMetadata().withName(node).withAnnotations(csiNode.getMetadata().getAnnotations()).endMetadata().build();
    }
    if (object instanceof CSIStorageCapacity capacity) {
      return capacity.edit().withNewMetadata().withName(name).withNamespace(object.getMetadata().getNamespace()).endMetadata()
          .withNewNodeTopology().withMatchLabels(renamed(Capacity.of(capacity).topology().exactLabels(), this.node, node)).endNodeTopology()
          .build();
    }
    if (object instanceof ResourceSlice slice) {
      return new ResourceSliceBuilder(slice).withNewMetadata().withName(name).endMetadata()
          .editSpec().withNodeName(node).editPool().withName(slice.getSpec().getPool().getName() + "-" + node).endPool().endSpec()
          .build();
    }
    if (!(object instanceof Pod pod)) {
      ObjectMeta meta = object.getMetadata();
      HasMetadata copy = Beans.shallow(object);
      copy.setMetadata(new ObjectMetaBuilder().withName(node).withNamespace(meta.getNamespace())
          .withLabels(renamed(meta.getLabels(), this.node, node)).withAnnotations(meta.getAnnotations()).build());
      return copy;
    }
    PodTemplateSpec template = PodTemplates.of(pod);
    return new PodBuilder()
        .withNewMetadataLike(template.getMetadata()).withName(name).withNamespace(object.getMetadata().getNamespace()).endMetadata()
        .withNewSpecLike(template.getSpec()).withNodeName(node).endSpec()
        .build();
  }
}
