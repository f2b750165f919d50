package io.berth.simulator.controllers;

import io.berth.framework.cluster.Cluster;
import io.berth.framework.cluster.ObjectRef;
import io.berth.objects.internal.VolumeKinds;
import io.berth.objects.internal.defaults.ClaimTemplates;
import io.berth.objects.internal.volumes.ClassInfo;
import io.berth.objects.internal.volumes.VolumeClaimInfo;
import io.berth.objects.internal.volumes.VolumeIndex;
import io.berth.objects.internal.volumes.VolumeInfo;
import io.berth.simulator.internal.Mirror;
import io.berth.simulator.internal.ObjectKey;
import io.berth.simulator.internal.Session;
import io.berth.simulator.internal.WorkQueue;
import io.berth.simulator.internal.WorkQueue.Next;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The binding of claims and volumes from one start to the next stop. Each reconciliation makes one write. Confined to its executor. */
final class VolumeSession {
  private final Cluster cluster;
  private final Executor executor;
  private final WorkQueue<ObjectKey> claimQueue;
  private final WorkQueue<ObjectKey> volumeQueue;
  private final Mirror<PersistentVolumeClaim> claims;
  private final Mirror<PersistentVolume> volumes;
  private final Mirror<StorageClass> classes;
  private final Provisioner provisioner;
  private final VolumeIndex index = new VolumeIndex();
  private final Set<ObjectKey> unbound = new TreeSet<>();
  /** The volumes that name each claim. */
  private final Map<ObjectKey, Set<ObjectKey>> reserved = new HashMap<>();
  /** The volumes that are being given to a claim, with that claim. */
  private final Map<String, ObjectKey> taken = new HashMap<>();
  /** The UIDs of deleted claims whose volumes are not released yet. A claim that the input merely lacks releases nothing. */
  private final Set<String> deletedClaims = new HashSet<>();

  VolumeSession(Session session) {
    cluster = session.cluster();
    executor = session.executor();
    volumeQueue = session.queue(this::reconcileVolume);
    claimQueue = session.queue(this::reconcileClaim);
    claims = session.mirror(VolumeKinds.CLAIMS, this::claimChanged);
    volumes = session.mirror(VolumeKinds.VOLUMES, this::volumeChanged);
    classes = session.mirror(VolumeKinds.CLASSES, (key, before, after) -> unbound.forEach(claimQueue::add));
    provisioner = new Provisioner(session, () -> unbound.forEach(claimQueue::add));
    new VolumeUsers(session, claims, volumes, this::withDefaultClass);
  }

  private void claimChanged(ObjectKey key, @Nullable PersistentVolumeClaim before, @Nullable PersistentVolumeClaim after) {
    if (after != null && !new VolumeClaimInfo(after).isBound()) {
      unbound.add(key);
    } else {
      unbound.remove(key);
      reserved.getOrDefault(key, Set.of()).forEach(volumeQueue::add);
    }
    if (after == null && before != null && new VolumeClaimInfo(before).isBound()) {
      deletedClaims.add(before.getMetadata().getUid());
      volumeQueue.add(new ObjectKey("", before.getSpec().getVolumeName()));
    }
    claimQueue.add(key);
  }

  private void volumeChanged(ObjectKey key, @Nullable PersistentVolume before, @Nullable PersistentVolume after) {
    VolumeInfo was = before == null ? null : new VolumeInfo(before);
    VolumeInfo now = after == null ? null : new VolumeInfo(after);
    index.changed(was, now);
    provisioner.learn(now);
    if (was != null && now == null && deletedClaims.contains(was.claimUid())) {
      provisioner.reclaimed(was);
    }
    taken.remove(key.name());
    volumeQueue.add(key);
    ObjectKey former = claimOf(before);
    if (former != null) {
      reserved.computeIfPresent(former, (_, all) -> all.remove(key) && all.isEmpty() ? null : all);
    }
    ObjectKey claim = claimOf(after);
    if (claim != null) {
      reserved.computeIfAbsent(claim, _ -> new TreeSet<>()).add(key);
      claimQueue.add(claim);
    } else if (now != null) {
      unbound.forEach(claimQueue::add);
    }
  }

  private static @Nullable ObjectKey claimOf(@Nullable PersistentVolume volume) {
    ObjectReference claim = volume == null || volume.getSpec() == null ? null : volume.getSpec().getClaimRef();
    return claim == null ? null : new ObjectKey(String.valueOf(claim.getNamespace()), String.valueOf(claim.getName()));
  }

  private Next reconcileVolume(ObjectKey key) {
    PersistentVolume volume = volumes.get(key);
    if (volume == null) {
      return Next.DONE;
    }
    VolumeInfo info = new VolumeInfo(volume);
    if (isSurplus(info)) {
      return new Next.Answered(cluster.update(VolumeKinds.VOLUMES, volume.edit().editSpec().withClaimRef(null).endSpec()
          .editMetadata().removeFromAnnotations(VolumeInfo.BOUND_BY_CONTROLLER).endMetadata().build()));
    }
    boolean released = deletedClaims.contains(info.claimUid()) || (!info.claimUid().isEmpty() && info.phase().equals("Released"));
    if (deletedClaims.contains(info.claimUid()) && "Delete".equals(volume.getSpec().getPersistentVolumeReclaimPolicy())) {
      return volume.isMarkedForDeletion() ? Next.DONE : new Next.Answered(cluster.delete(ObjectRef.of(VolumeKinds.VOLUMES, volume)));
    }
    String phase = released ? "Released" : info.claimUid().isEmpty() ? "Available" : "Bound";
    return phase.equals(info.phase()) || info.phase().equals("Failed") ? Next.DONE : new Next.Answered(
        cluster.updateStatus(VolumeKinds.VOLUMES, volume.edit().editOrNewStatus().withPhase(phase).endStatus().build()));
  }

  /** Returns whether a scheduler gave the volume to a claim that has another one, as it may after a lost answer or a restart. */
  private boolean isSurplus(VolumeInfo volume) {
    ObjectKey key = claimOf(volume.volume());
    PersistentVolumeClaim object = key == null ? null : claims.get(key);
    VolumeClaimInfo claim = object == null ? null : new VolumeClaimInfo(object);
    return claim != null && claim.isBound() && volume.names(claim) && !claim.volumeName().equals(volume.name())
        && Owned.orEmpty(volume.volume().getMetadata().getAnnotations()).containsKey(VolumeInfo.BOUND_BY_CONTROLLER);
  }

  private Next reconcileClaim(ObjectKey key) {
    PersistentVolumeClaim object = claims.get(key);
    if (object == null || object.getSpec() == null || object.isMarkedForDeletion() || taken.containsValue(key)) {
      return Next.DONE;
    }
    VolumeClaimInfo claim = new VolumeClaimInfo(object);
    if (claim.isBound()) {
      return !claim.phase().isEmpty() && !claim.phase().equals("Pending") ? Next.DONE : new Next.Answered(
          cluster.updateStatus(VolumeKinds.CLAIMS, object.edit().editOrNewStatus().withPhase("Bound").endStatus().build()));
    } else if (!claim.volumeName().isEmpty()) {
      PersistentVolume named = volumes.get(new ObjectKey("", claim.volumeName()));
      VolumeInfo volume = named == null ? null : new VolumeInfo(named);
      return volume != null && (volume.claimKey() == null ? volume.holds(claim) : volume.names(claim)) ? bind(claim, volume) : Next.DONE;
    }
    PersistentVolumeClaim defaulted = withDefaultClass(object);
    if (!defaulted.equals(object)) {
      return new Next.Answered(cluster.update(VolumeKinds.CLAIMS, defaulted));
    }
    StorageClass storageClass = classes.get(new ObjectKey("", claim.className()));
    VolumeInfo volume = index.reservedFor(claim);
    if (volume == null && (storageClass == null || !ClassInfo.of(storageClass).delayed())) {
      volume = index.smallestAvailable(claim, null, taken.keySet());
    }
    if (volume != null) {
      return bind(claim, volume);
    }
    return storageClass == null ? Next.DONE : provisioner.provision(claim, storageClass);
  }

  @SuppressWarnings("ReferenceEquality") // boundTo returns the same object if nothing is to be changed
  private Next bind(VolumeClaimInfo claim, VolumeInfo volume) {
    VolumeInfo bound = volume.boundTo(claim);
    if (bound == volume) {
      return new Next.Answered(cluster.update(VolumeKinds.CLAIMS, claim.claim().edit()
          .editMetadata().addToAnnotations(VolumeClaimInfo.BIND_COMPLETED, "yes").endMetadata()
          .editSpec().withVolumeName(volume.name()).endSpec().build()));
    }
    taken.put(volume.name(), ObjectKey.of(claim.claim()));
    return new Next.Answered(cluster.update(VolumeKinds.VOLUMES, bound.volume()).thenApplyAsync(outcome -> {
      if (!outcome.isDone()) {
        taken.remove(volume.name());
      }
      return outcome;
    }, executor));
  }

  private PersistentVolumeClaim withDefaultClass(PersistentVolumeClaim claim) {
    return ClaimTemplates.withDefaultClass(claim, classes.list());
  }
}
