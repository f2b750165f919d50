package io.berth.plugins.volumes;

import static io.berth.testkit.Fixtures.matching;
import static io.berth.testkit.Fixtures.node;

import io.berth.framework.CycleState;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.SnapshotListener;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceKind;
import io.berth.testkit.FakeCache;
import io.berth.testkit.FakeHandle;
import io.berth.testkit.FakeInformer;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSIDriverBuilder;
import io.fabric8.kubernetes.api.model.storage.CSIDriverSpecBuilder;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSINodeBuilder;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacity;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacityBuilder;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** One volume plugin, the nodes {@code n1} in zone a and {@code n2} in zone b, and storage objects of one CSI driver and one class. */
final class VolumeBench {
  static final String DRIVER = "disk.example.com";
  static final String HOST = "kubernetes.io/hostname";
  private static final String CLASS = "fast";

  final FakeHandle handle = new FakeHandle(new FakeCache().nodes(node("n1").hostname().zone("a"), node("n2").hostname().zone("b")));
  final CycleState state = new CycleState();
  final VolumePlugin plugin;
  private int version;

  VolumeBench(String pluginName) {
    plugin = (VolumePlugin) VolumePlugins.factory(pluginName, Map.of()).create(handle);
    if (plugin instanceof SnapshotListener listener) {
      handle.cache().listen(listener);
    }
  }

  static StorageClass delayedClass(String provisioner) {
    return new StorageClassBuilder().withNewMetadata().withName(CLASS).endMetadata().withProvisioner(provisioner)
        .withVolumeBindingMode("WaitForFirstConsumer").build();
  }

  /** Returns an available volume that every node reaches. */
  static PersistentVolume volume(String name, String size) {
    return new PersistentVolumeBuilder().withNewMetadata().withName(name).endMetadata()
        .withNewSpec().withStorageClassName(CLASS).withAccessModes("ReadWriteOnce").addToCapacity("storage", new Quantity(size))
        .withNewCsi().withDriver(DRIVER).withVolumeHandle(name).endCsi().endSpec()
        .withNewStatus().withPhase("Available").endStatus().build();
  }

  static PersistentVolume localVolume(String name, String size, String node) {
    var term = new NodeSelectorTerm(List.of(new NodeSelectorRequirement(HOST, "In", List.of(node))), List.of());
    return volume(name, size).edit().editSpec().withNewNodeAffinity().withRequired(new NodeSelector(List.of(term))).endNodeAffinity()
        .endSpec().build();
  }

  static PersistentVolumeClaim unboundClaim(String name, String size) {
    return new PersistentVolumeClaimBuilder().withNewMetadata().withNamespace("default").withName(name).withUid(name).endMetadata()
        .withNewSpec().withStorageClassName(CLASS).withAccessModes("ReadWriteOnce")
        .withNewResources().addToRequests("storage", new Quantity(size)).endResources().endSpec().build();
  }

  static PersistentVolumeClaim boundClaim(String name, String volume) {
    return unboundClaim(name, "1Gi").edit().editMetadata().addToAnnotations("pv.kubernetes.io/bind-completed", "yes").endMetadata()
        .editSpec().withVolumeName(volume).endSpec().build();
  }

  static CSIStorageCapacity capacity(String node, String free) {
    return new CSIStorageCapacityBuilder().withNewMetadata().withNamespace("default").withName(node).endMetadata()
        .withStorageClassName(CLASS).withNodeTopology(matching(HOST, node)).withCapacity(new Quantity(free)).build();
  }

  static CSIDriver driver(CSIDriverSpecBuilder spec) {
    return new CSIDriverBuilder().withNewMetadata().withName(DRIVER).endMetadata().withSpec(spec.build()).build();
  }

  static CSINode attachLimit(String node, int count) {
    return new CSINodeBuilder().withNewMetadata().withName(node).endMetadata()
        .withNewSpec().addNewDriver().withName(DRIVER).withNewAllocatable(count).endDriver().endSpec().build();
  }

  /** Adds or replaces storage objects, each with a newer resource version. */
  VolumeBench put(HasMetadata... objects) {
    Stream.of(objects).forEach(object -> put(ResourceKind.of(object.getClass()), object));
    return this;
  }

  private <T extends HasMetadata> void put(ResourceKind<T> kind, HasMetadata object) {
    ObjectMeta meta = object.getMetadata();
    meta.setResourceVersion(Integer.toString(++version));
    FakeInformer<T> informer = handle.objects(kind);
    if (informer.get(Objects.requireNonNullElse(meta.getNamespace(), ""), meta.getName()) == null) {
      informer.add(kind.type().cast(object));
    } else {
      informer.update(kind.type().cast(object));
    }
  }

  PreFilterDecision preFilter(PodFixture pod) {
    return plugin.preFilter(state, pod.info(), handle.cache().snapshot());
  }

  /** Runs PreFilter and then Filter, as a cycle does. */
  Status filter(PodFixture pod, String node) {
    PreFilterDecision decision = preFilter(pod);
    if (decision instanceof PreFilterDecision.Reject reject) {
      return reject.status();
    }
    return decision instanceof PreFilterDecision.Skip ? Status.SUCCESS : plugin.filter(state, pod.info(), handle.cache().node(node));
  }

  /** Returns the causes of the last rejection. */
  List<String> explain(PodFixture pod, String node) {
    return plugin.explainRejection(state, pod.info(), handle.cache().node(node));
  }
}
