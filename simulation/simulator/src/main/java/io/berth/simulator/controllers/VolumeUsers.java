package io.berth.simulator.controllers;

import io.berth.framework.cluster.Cluster;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.SetMaps;
import io.berth.objects.internal.VolumeKinds;
import io.berth.objects.internal.defaults.ClaimTemplates;
import io.berth.objects.internal.volumes.PodVolumes;
import io.berth.objects.internal.volumes.VolumeClaimInfo;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.simulator.internal.Mirror;
import io.berth.simulator.internal.ObjectKey;
import io.berth.simulator.internal.PodRules;
import io.berth.simulator.internal.Session;
import io.berth.simulator.internal.WorkQueue;
import io.berth.simulator.internal.WorkQueue.Next;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachmentBuilder;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachmentSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The objects that exist because of pods: the claims of StatefulSets and of ephemeral volumes, and attachments. */
final class VolumeUsers {
  private record Slot(String node, String volume) {}

  private final Cluster cluster;
  private final Mirror<PersistentVolumeClaim> claims;
  private final Mirror<PersistentVolume> volumes;
  private final UnaryOperator<PersistentVolumeClaim> defaults;
  private final Mirror<Pod> pods;
  private final Mirror<StatefulSet> sets;
  private final Mirror<CSIDriver> drivers;
  private final WorkQueue<ObjectKey> podQueue;
  private final WorkQueue<Slot> slotQueue;
  private final Map<Slot, VolumeAttachment> attachments = new HashMap<>();
  private final Map<Slot, Set<ObjectKey>> users = new HashMap<>();
  private final Map<ObjectKey, List<Slot>> slotsByPod = new HashMap<>();
  /** Claims that running pods use and the input lacks. They exist somewhere, so a new claim would hide where their data is. */
  private final Set<ObjectKey> unknownClaims = new HashSet<>();
  /** The claims of ephemeral volumes, by the names of their pods. */
  private final Map<ObjectKey, Set<ObjectKey>> ephemeral = new HashMap<>();

  VolumeUsers(Session session, Mirror<PersistentVolumeClaim> claims, Mirror<PersistentVolume> volumes,
      UnaryOperator<PersistentVolumeClaim> defaults) {
    cluster = session.cluster();
    this.claims = claims;
    this.volumes = volumes;
    this.defaults = defaults;
    podQueue = session.queue(this::reconcilePod);
    slotQueue = session.queue(this::reconcileSlot);
    var retention = new ClaimRetention(session, claims);
    sets = session.mirror(ResourceKind.STATEFUL_SETS, (key, before, after) -> retention.setChanged(before, after));
    drivers = session.mirror(VolumeKinds.DRIVERS, (key, before, after) -> {});
    pods = session.mirror(ResourceKind.PODS, (key, before, after) -> {
      if (Stream.of(before, after).anyMatch(pod -> pod != null && !PodVolumes.claimNames(pod).isEmpty())) {
        podQueue.add(key);
      }
      if (before != null && after == null) {
        retention.podDeleted(before);
      }
    });
    session.mirror(VolumeKinds.ATTACHMENTS, (key, before, after) -> {
      VolumeAttachmentSpec spec = Objects.requireNonNull(after != null ? after : before).getSpec();
      if (spec != null && spec.getSource() != null) {
        attachments.compute(new Slot(spec.getNodeName(), spec.getSource().getPersistentVolumeName()), (slot, known) -> after);
      }
    });
  }

  private Next reconcilePod(ObjectKey key) {
    Pod pod = pods.get(key);
    use(key, pod == null || PodPhases.isFinished(pod) || PodRules.nodeName(pod).isEmpty() ? List.of() : slots(pod));
    for (ObjectKey name : ephemeral.getOrDefault(key, Set.of())) {
      PersistentVolumeClaim claim = claims.get(name);
      if (claim != null && !claim.isMarkedForDeletion() && (pod == null || !OwnerReferences.isControlledBy(claim, pod))) {
        return new Next.Answered(cluster.delete(ObjectRef.of(VolumeKinds.CLAIMS, claim)), Duration.ofMillis(1));
      }
    }
    ephemeral.remove(key);
    return pod == null ? Next.DONE : createClaims(key, pod);
  }

  private Next createClaims(ObjectKey key, Pod pod) {
    List<CompletionStage<WriteOutcome<PersistentVolumeClaim>>> writes = new ArrayList<>();
    for (Volume volume : PodVolumes.of(pod)) {
      String name = PodVolumes.claimName(pod, volume);
      if (name == null) {
        continue;
      }
      var claimKey = new ObjectKey(key.namespace(), name);
      PersistentVolumeClaim known = claims.get(claimKey);
      if (volume.getEphemeral() != null && (known == null || OwnerReferences.isControlledBy(known, pod))) {
        ephemeral.computeIfAbsent(key, _ -> new TreeSet<>()).add(claimKey);
      }
      if (known == null && volume.getEphemeral() == null && !PodRules.nodeName(pod).isEmpty()) {
        unknownClaims.add(claimKey);
      } else if (known == null && !unknownClaims.contains(claimKey) && !PodRules.isTerminating(pod)) {
        template(pod, volume, name).map(defaults).ifPresent(claim -> writes.add(create(claim, pod)));
      }
    }
    return writes.isEmpty() ? Next.DONE : new Next.Answered(Writes.all(writes));
  }

  private Optional<PersistentVolumeClaim> template(Pod pod, Volume volume, String name) {
    String namespace = pod.getMetadata().getNamespace();
    var claim = new PersistentVolumeClaimBuilder().withNewMetadata().withNamespace(namespace).withName(name).endMetadata();
    if (volume.getEphemeral() != null) {
      return Optional.ofNullable(ClaimTemplates.volumeClaim(pod, volume));
    }
    OwnerReference owner = Owned.controller(pod, ResourceKind.STATEFUL_SETS);
    return Stream.ofNullable(owner == null ? null : sets.get(new ObjectKey(namespace, owner.getName())))
        .flatMap(set -> set.getSpec().getVolumeClaimTemplates().stream())
        .filter(template -> name.equals(template.getMetadata().getName() + "-" + pod.getMetadata().getName())).findFirst()
        .map(template -> claim.withSpec(template.getSpec()).editMetadata().withLabels(template.getMetadata().getLabels())
            .withAnnotations(template.getMetadata().getAnnotations()).endMetadata().build());
  }

  private List<Slot> slots(Pod pod) {
    return PodVolumes.claimNames(pod).stream()
        .flatMap(name -> Stream.ofNullable(claims.get(new ObjectKey(pod.getMetadata().getNamespace(), name))))
        .map(claim -> new Slot(PodRules.nodeName(pod), new VolumeClaimInfo(claim).volumeName())).toList();
  }

  private void use(ObjectKey pod, List<Slot> slots) {
    List<Slot> before = Objects.requireNonNullElse(slots.isEmpty() ? slotsByPod.remove(pod) : slotsByPod.put(pod, slots), List.of());
    if (!before.equals(slots)) {
      before.forEach(slot -> SetMaps.remove(users, slot, pod));
      slots.forEach(slot -> SetMaps.add(users, slot, pod));
      Stream.concat(before.stream(), slots.stream()).forEach(slotQueue::add);
    }
  }

  private Next reconcileSlot(Slot slot) {
    VolumeAttachment attachment = attachments.get(slot);
    if (!users.containsKey(slot)) { // the attacher's finalizer is simulated too
      return attachment == null ? Next.DONE : attachment.getFinalizers().isEmpty()
          ? new Next.Answered(cluster.delete(ObjectRef.of(VolumeKinds.ATTACHMENTS, attachment)))
          : new Next.Answered(cluster.update(VolumeKinds.ATTACHMENTS,
              attachment.edit().editMetadata().withFinalizers(List.of()).endMetadata().build()), Duration.ofMillis(1));
    }
    PersistentVolume volume = volumes.get(new ObjectKey("", slot.volume));
    var csi = volume == null || volume.getSpec() == null ? null : volume.getSpec().getCsi();
    CSIDriver driver = csi == null ? null : drivers.get(new ObjectKey("", String.valueOf(csi.getDriver())));
    if (attachment != null || csi == null
        || (driver != null && driver.getSpec() != null && Boolean.FALSE.equals(driver.getSpec().getAttachRequired()))) {
      return Next.DONE;
    }
    return new Next.Answered(cluster.create(VolumeKinds.ATTACHMENTS, new VolumeAttachmentBuilder()
        .withNewMetadata().withName("csi-" + slot.volume + "-" + slot.node).endMetadata()
        .withNewSpec().withAttacher(csi.getDriver()).withNodeName(slot.node)
        .withNewSource().withPersistentVolumeName(slot.volume).endSource().endSpec().build()), Duration.ofMillis(1));
  }

  /** Creates a claim, and records a refusal, such as that of a quota, as an event of its pod. */
  private CompletionStage<WriteOutcome<PersistentVolumeClaim>> create(PersistentVolumeClaim claim, Pod pod) {
    return cluster.create(VolumeKinds.CLAIMS, claim).thenApply(outcome -> {
      if (!outcome.isDone()) {
        String note = "claim " + claim.getMetadata().getName() + " cannot be created: " + outcome.describe();
        cluster.event(ObjectRef.of(ResourceKind.PODS, pod), EventNote.warning("FailedBinding", "", note, "volume_claim"));
      }
      return outcome;
    });
  }
}
