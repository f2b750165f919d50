package io.berth.plugins.volumes;

import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterExtensions;
import io.berth.framework.SnapshotDelta;
import io.berth.framework.SnapshotListener;
import io.berth.framework.StateKey;
import io.berth.framework.Status;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.volumes.PodVolumes;
import io.berth.objects.internal.volumes.VolumeClaimInfo;
import io.berth.services.internal.SchedulerServices;
import io.fabric8.kubernetes.api.model.RBDVolumeSource;
import io.fabric8.kubernetes.api.model.Volume;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Rejects nodes on which a pod uses one of the pod's inline disks, and all nodes while a placed pod uses one of its
 * {@code ReadWriteOncePod} claims. Preemption can resolve both.
 *
 * <p>Source: pkg/scheduler/framework/plugins/volumerestrictions/volume_restrictions.go, v1.38.0-rc.0.
 */
final class VolumeRestrictions extends VolumePlugin implements PreFilterExtensions, SnapshotListener {
  private static final Status DISK_CONFLICT = Status.unschedulable("node(s) had no available disk");
  private static final Status CLAIM_IN_USE = Status.unschedulable(
      "node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod");
  private static final StateKey.Immutable<Exclusive> KEY = StateKey.ofImmutable("PreFilterVolumeRestrictions");

  /** The pod's {@code ReadWriteOncePod} claims, and how often placed pods use them. */
  private record Exclusive(List<String> claims, int uses) {}

  /** The placed pods that use each claim, by the claim's {@code namespace/name}. */
  private final Map<String, List<PodInfo>> users = new HashMap<>();

  VolumeRestrictions(Handle handle) {
    super(VolumePlugins.VOLUME_RESTRICTIONS, handle);
    SchedulerServices.of(handle).clusterFacts.readExclusiveClaimsFrom(this::exclusiveClaimsOf);
  }

  private List<String> exclusiveClaimsOf(PodInfo pod) {
    return PodVolumes.persistentClaimNames(pod.pod()).stream().filter(name -> isExclusive(storage.claims().get(pod.namespace(), name)))
        .toList();
  }

  private static boolean isExclusive(@Nullable VolumeClaimInfo claim) {
    return claim != null && claim.accessModes().contains("ReadWriteOncePod");
  }

  @Override
  public void changed(SnapshotDelta delta) {
    for (SnapshotDelta.NodeChange change : delta.nodes()) {
      for (PodInfo pod : change.removed()) {
        for (String claim : PodVolumes.persistentClaimNames(pod.pod())) {
          users.computeIfPresent(pod.namespace() + "/" + claim, (key, pods) -> pods.remove(pod) && pods.isEmpty() ? null : pods);
        }
      }
      for (PodInfo pod : change.added()) {
        for (String claim : PodVolumes.persistentClaimNames(pod.pod())) {
          users.computeIfAbsent(pod.namespace() + "/" + claim, key -> new ArrayList<>(1)).add(pod);
        }
      }
    }
  }

  @Override
  PreFilterDecision prepare(CycleState state, PodInfo pod) {
    List<String> exclusive = new ArrayList<>(0);
    int uses = 0;
    for (String name : PodVolumes.persistentClaimNames(pod.pod())) {
      VolumeClaimInfo claim = storage.claims().get(pod.namespace(), name);
      if (claim == null) {
        return reject(claimNotFound(name));
      } else if (isExclusive(claim)) {
        exclusive.add(name);
        uses += users.getOrDefault(claim.key(), List.of()).size();
      }
    }
    if (uses == 0 && PodVolumes.of(pod.pod()).stream().noneMatch(VolumeRestrictions::mayConflict)) {
      return PreFilterDecision.SKIP;
    }
    state.write(KEY, new Exclusive(exclusive, uses));
    return PreFilterDecision.ALL_NODES;
  }

  @Override
  public boolean holdsWithAnyPods(Status rejection) {
    return lacksClaim(rejection);
  }

  @Override
  public PreFilterExtensions preFilterExtensions() {
    return this;
  }

  @Override
  public Status addPod(CycleState state, PodInfo pod, PodInfo added, NodeInfo node) {
    return count(state, pod, added, 1);
  }

  @Override
  public Status removePod(CycleState state, PodInfo pod, PodInfo removed, NodeInfo node) {
    return count(state, pod, removed, -1);
  }

  /** Unlike upstream, a claim of the same name in another namespace does not count. */
  private static Status count(CycleState state, PodInfo pod, PodInfo other, int sign) {
    Exclusive own = state.find(KEY);
    if (own != null && pod.namespace().equals(other.namespace())) {
      int uses = (int) PodVolumes.persistentClaimNames(other.pod()).stream().filter(own.claims::contains).count();
      state.write(KEY, new Exclusive(own.claims, own.uses + sign * uses));
    }
    return Status.SUCCESS;
  }

  @Override
  public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
    for (PodInfo other : node.pods()) {
      if (conflictingVolume(pod, other) != null) {
        return DISK_CONFLICT;
      }
    }
    Exclusive own = state.find(KEY);
    return own != null && own.uses > 0 ? CLAIM_IN_USE : Status.SUCCESS;
  }

  @Override
  public List<String> explainRejection(CycleState state, PodInfo pod, NodeInfo node) {
    List<String> causes = new ArrayList<>();
    for (PodInfo other : node.pods()) {
      Volume volume = conflictingVolume(pod, other);
      if (volume != null) {
        causes.add("pod " + other.key() + " uses the disk of volume " + volume.getName());
      }
    }
    for (String claim : state.read(KEY).claims) {
      users.getOrDefault(pod.namespace() + "/" + claim, List.of())
          .forEach(user -> causes.add("pod " + user.key() + " on node " + user.nodeName() + " uses claim " + claim));
    }
    return causes;
  }

  /** Returns an inline volume of the pod that cannot be mounted beside the other pod's. */
  static @Nullable Volume conflictingVolume(PodInfo pod, PodInfo other) {
    for (Volume volume : PodVolumes.of(pod.pod())) {
      if (mayConflict(volume) && PodVolumes.of(other.pod()).stream().anyMatch(existing -> conflicts(volume, existing))) {
        return volume;
      }
    }
    return null;
  }

  private static boolean mayConflict(Volume volume) {
    return volume.getGcePersistentDisk() != null || volume.getAwsElasticBlockStore() != null || volume.getIscsi() != null
        || volume.getRbd() != null;
  }

  private static boolean conflicts(Volume a, Volume b) {
    if (a.getGcePersistentDisk() != null && b.getGcePersistentDisk() != null) {
      return Objects.equals(a.getGcePersistentDisk().getPdName(), b.getGcePersistentDisk().getPdName())
          && isWritten(a.getGcePersistentDisk().getReadOnly(), b.getGcePersistentDisk().getReadOnly());
    } else if (a.getAwsElasticBlockStore() != null && b.getAwsElasticBlockStore() != null) {
      return Objects.equals(a.getAwsElasticBlockStore().getVolumeID(), b.getAwsElasticBlockStore().getVolumeID());
    } else if (a.getIscsi() != null && b.getIscsi() != null) {
      return Objects.equals(a.getIscsi().getIqn(), b.getIscsi().getIqn())
          && isWritten(a.getIscsi().getReadOnly(), b.getIscsi().getReadOnly());
    }
    RBDVolumeSource first = a.getRbd();
    RBDVolumeSource second = b.getRbd();
    return first != null && second != null && !Collections.disjoint(first.getMonitors(), second.getMonitors())
        && Objects.requireNonNullElse(first.getPool(), "rbd").equals(Objects.requireNonNullElse(second.getPool(), "rbd"))
        && Objects.equals(first.getImage(), second.getImage()) && isWritten(first.getReadOnly(), second.getReadOnly());
  }

  private static boolean isWritten(@Nullable Boolean firstReadOnly, @Nullable Boolean secondReadOnly) {
    return !Boolean.TRUE.equals(firstReadOnly) || !Boolean.TRUE.equals(secondReadOnly);
  }

  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    return VolumeHints.RESTRICTIONS;
  }
}
