package io.berth.simulator.controllers;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.resource.ExactQuantity;
import io.berth.objects.internal.Beans;
import io.berth.objects.internal.VolumeKinds;
import io.berth.objects.internal.volumes.Capacity;
import io.berth.objects.internal.volumes.CapacityIndex;
import io.berth.objects.internal.volumes.ClassInfo;
import io.berth.objects.internal.volumes.InTreePlugin;
import io.berth.objects.internal.volumes.LocalVolumes;
import io.berth.objects.internal.volumes.VolumeClaimInfo;
import io.berth.objects.internal.volumes.VolumeInfo;
import io.berth.objects.internal.volumes.ZoneLabel;
import io.berth.simulator.internal.Mirror;
import io.berth.simulator.internal.ObjectKey;
import io.berth.simulator.internal.Session;
import io.berth.simulator.internal.WorkQueue;
import io.berth.simulator.internal.WorkQueue.Next;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.TopologySelectorLabelRequirement;
import io.fabric8.kubernetes.api.model.VolumeNodeAffinity;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSINodeDriver;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A provisioner for all classes. A new volume is reachable from the nodes that share the selected node's topology. The topology keys are
 * those in the node's CSINode, else the host name for a known local provisioner, else those of the class's other volumes, else those of
 * {@code allowedTopologies}, else the zone.
 */
final class Provisioner {
  private final Session session;
  private final Mirror<Node> nodes;
  private final Mirror<CSINode> csiNodes;
  private final Mirror<CSIDriver> drivers;
  private final Mirror<CSIStorageCapacity> capacityObjects;
  private final CapacityIndex capacities = new CapacityIndex();
  private final Map<String, List<String>> keysByClass = new HashMap<>();
  /** The UIDs of the claims whose volumes were requested. */
  private final Set<String> provisioned = new HashSet<>();

  /** The sizes of deleted volumes that are still to be added to each capacity object. */
  private final Map<ObjectKey, ExactQuantity> freed = new HashMap<>();
  private final WorkQueue<ObjectKey> toRaise;
  private final Runnable retry;

  /** Calls {@code retry} when a node is added or deleted, or a capacity is added or raised. */
  Provisioner(Session session, Runnable retry) {
    this.session = session;
    this.retry = retry;
    toRaise = session.queue(this::raise);
    nodes = session.mirror(ResourceKind.NODES, (key, before, after) -> {
      if (before == null || after == null) {
        retry.run();
      }
    });
    csiNodes = session.mirror(VolumeKinds.CSI_NODES, (key, before, after) -> {});
    drivers = session.mirror(VolumeKinds.DRIVERS, (key, before, after) -> {});
    capacityObjects = session.mirror(VolumeKinds.CAPACITIES, (key, before, after) -> {
      capacities.changed(before, after);
      if (before == null) {
        retry.run();
      }
    });
  }

  /** Notes the topology keys of a class's first volume. */
  void learn(@Nullable VolumeInfo volume) {
    if (volume != null) {
      keysByClass.computeIfAbsent(volume.className(), name -> volume.affinityTerms().stream()
          .flatMap(term -> term.getMatchExpressions().stream()).map(NodeSelectorRequirement::getKey).distinct().toList());
    }
  }

  /** Creates the claim's volume, or gives the claim back to the scheduler if its selected node is gone or has no room. */
  Next provision(VolumeClaimInfo claim, StorageClass storageClass) {
    ClassInfo rules = ClassInfo.of(storageClass);
    String selected = claim.selectedNode();
    String uid = claim.claim().getMetadata().getUid();
    if (!rules.provisions() || (rules.delayed() && selected == null) || provisioned.contains(uid)) {
      return Next.DONE;
    }
    CSIDriver driver = drivers.get(new ObjectKey("", rules.provisioner()));
    boolean tracked = driver != null && driver.getSpec() != null && Boolean.TRUE.equals(driver.getSpec().getStorageCapacity());
    List<Node> candidates = (selected == null ? nodes.list().stream() : Stream.ofNullable(nodes.get(new ObjectKey("", selected))))
        .filter(node -> rules.allows(labels(node)) && (!tracked || capacities.covering(claim, labels(node)) != null)).toList();
    if (candidates.isEmpty()) {
      return selected == null ? Next.DONE : new Next.Answered(session.cluster().update(VolumeKinds.CLAIMS,
          claim.claim().edit().editMetadata().removeFromAnnotations(VolumeClaimInfo.SELECTED_NODE).endMetadata().build()));
    }
    Node node = candidates.get(provisioned.size() % candidates.size());
    PersistentVolume volume = volume(claim, storageClass, node);
    CSIStorageCapacity lowered = tracked ? lowered(Objects.requireNonNull(capacities.covering(claim, labels(node))), claim) : null;
    provisioned.add(uid);
    CompletionStage<WriteOutcome<PersistentVolume>> created = lowered == null ? session.cluster().create(VolumeKinds.VOLUMES, volume)
        : session.cluster().update(VolumeKinds.CAPACITIES, lowered).thenCompose(outcome -> outcome.isDone()
            ? session.cluster().create(VolumeKinds.VOLUMES, volume)
            : CompletableFuture.completedStage(new WriteOutcome.Conflict<PersistentVolume>(outcome.describe())));
    return new Next.Answered(created.thenApplyAsync(outcome -> {
      if (!outcome.isDone()) {
        provisioned.remove(uid);
      }
      return outcome;
    }, session.executor()));
  }

  /** Gives the room of a deleted volume back to the capacity that it was taken from. */
  void reclaimed(VolumeInfo volume) {
    nodes.list().stream().map(Provisioner::labels).filter(volume.reach()::matchesAffinity).findFirst()
        .map(labels -> capacities.reached(volume.className(), labels)).map(Provisioner::keyOf).ifPresent(key -> {
          freed.merge(key, volume.capacity(), ExactQuantity::plus);
          toRaise.add(key);
        });
  }

  private Next raise(ObjectKey key) {
    CSIStorageCapacity object = capacityObjects.get(key);
    ExactQuantity amount = freed.remove(key);
    if (object == null || object.getCapacity() == null || amount == null) {
      return Next.DONE;
    }
    CSIStorageCapacity copy = Beans.shallow(object);
    copy.setCapacity(new Quantity(ExactQuantity.of(object.getCapacity()).plus(amount).toString()));
    if (object.getCapacity().equals(object.getMaximumVolumeSize())) {
      copy.setMaximumVolumeSize(copy.getCapacity());
    }
    return new Next.Answered(session.cluster().update(VolumeKinds.CAPACITIES, copy).thenApplyAsync(outcome -> {
      if (outcome.isDone()) {
        retry.run();
      } else {
        freed.merge(key, amount, ExactQuantity::plus);
      }
      return outcome;
    }, session.executor()));
  }

  private static ObjectKey keyOf(Capacity capacity) {
    int slash = capacity.key().indexOf('/');
    return new ObjectKey(capacity.key().substring(0, slash), capacity.key().substring(slash + 1));
  }

  private @Nullable CSIStorageCapacity lowered(Capacity capacity, VolumeClaimInfo claim) {
    CSIStorageCapacity object = capacityObjects.get(keyOf(capacity));
    if (object == null || object.getCapacity() == null) {
      return null;
    }
    ExactQuantity left = Collections.max(List.of(capacity.free().minus(claim.request()), ExactQuantity.ZERO));
    CSIStorageCapacity copy = Beans.shallow(object);
    copy.setCapacity(new Quantity(left.toString()));
    if (object.getMaximumVolumeSize() != null && ExactQuantity.of(object.getMaximumVolumeSize()).compareTo(left) > 0) {
      copy.setMaximumVolumeSize(copy.getCapacity());
    }
    return copy;
  }

  private PersistentVolume volume(VolumeClaimInfo claim, StorageClass storageClass, Node node) {
    String name = "pvc-" + claim.claim().getMetadata().getUid();
    String driver = Objects.requireNonNullElse(InTreePlugin.driverOf(storageClass.getProvisioner()), storageClass.getProvisioner());
    List<NodeSelectorRequirement> place = topologyKeys(storageClass, driver, node).stream().filter(labels(node)::containsKey)
        .map(key -> new NodeSelectorRequirement(key, "In", List.of(labels(node).getOrDefault(key, "")))).toList();
    PersistentVolume volume = new PersistentVolumeBuilder().withNewMetadata().withName(name).endMetadata().withNewSpec()
        .withStorageClassName(claim.className()).withAccessModes(claim.accessModes())
        .withVolumeMode(claim.claim().getSpec().getVolumeMode())
        .withVolumeAttributesClassName(claim.claim().getSpec().getVolumeAttributesClassName())
        .addToCapacity("storage", new Quantity(claim.request().toString()))
        .withPersistentVolumeReclaimPolicy(Objects.requireNonNullElse(storageClass.getReclaimPolicy(), "Delete"))
        .withNodeAffinity(
            place.isEmpty() ? null : new VolumeNodeAffinity(new NodeSelector(List.of(new NodeSelectorTerm(place, List.of())))))
        .withNewCsi().withDriver(driver).withVolumeHandle(name).endCsi().endSpec().build();
    return new VolumeInfo(volume).boundTo(claim).volume();
  }

  private List<String> topologyKeys(StorageClass storageClass, String driver, Node node) {
    List<String> allowed = storageClass.getAllowedTopologies().stream().flatMap(term -> term.getMatchLabelExpressions().stream())
        .map(TopologySelectorLabelRequirement::getKey).distinct().toList();
    List<String> otherwise = LocalVolumes.isLocalProvisioner(driver)
        ? List.of(LocalVolumes.HOSTNAME)
        : keysByClass.getOrDefault(storageClass.getMetadata().getName(), allowed.isEmpty() ? List.of(ZoneLabel.ZONE) : allowed);
    return Stream.ofNullable(csiNodes.get(ObjectKey.of(node))).flatMap(csiNode -> Stream.ofNullable(csiNode.getSpec()))
        .flatMap(spec -> spec.getDrivers().stream()).filter(each -> driver.equals(each.getName()))
        .map(CSINodeDriver::getTopologyKeys).findFirst().orElse(otherwise);
  }

  private static Map<String, String> labels(Node node) {
    return Owned.orEmpty(node.getMetadata().getLabels());
  }
}
