package io.berth.plugins.volumes;

import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.StateKey;
import io.berth.framework.Status;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.volumes.ClassInfo;
import io.berth.objects.internal.volumes.PodVolumes;
import io.berth.objects.internal.volumes.VolumeClaimInfo;
import io.berth.objects.internal.volumes.VolumeInfo;
import io.berth.objects.internal.volumes.ZoneLabel;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rejects nodes outside the zones and regions in the labels of the pod's bound volumes.
 *
 * <p>Source: pkg/scheduler/framework/plugins/volumezone/volume_zone.go, v1.38.0-rc.0.
 */
final class VolumeZone extends VolumePlugin {
  private static final Status CONFLICT = Status.unresolvable("node(s) had no available volume zone");
  private static final StateKey.Immutable<List<ZoneLabel>> KEY = StateKey.ofImmutable("PreFilterVolumeZone");

  VolumeZone(Handle handle) {
    super(VolumePlugins.VOLUME_ZONE, handle);
  }

  @Override
  PreFilterDecision prepare(CycleState state, PodInfo pod) {
    List<ZoneLabel> zones = new ArrayList<>(0);
    for (String name : PodVolumes.persistentClaimNames(pod.pod())) {
      VolumeClaimInfo claim = storage.claims().get(pod.namespace(), name);
      VolumeInfo volume = claim == null ? null : storage.volumeOf(claim);
      String problem = claim == null ? claimNotFound(name) : volume == null ? whyNoVolume(claim) : null;
      if (problem != null) {
        return reject(name.isEmpty() ? "PersistentVolumeClaim had no name" : problem);
      } else if (volume != null) {
        zones.addAll(volume.reach().zones());
      }
    }
    state.write(KEY, zones);
    return zones.isEmpty() ? PreFilterDecision.SKIP : PreFilterDecision.ALL_NODES;
  }

  @Override
  public boolean holdsWithAnyPods(Status rejection) {
    return rejection.reasons().equals(CONFLICT.reasons());
  }

  /** Returns {@code null} for a claim that rightly waits for its first consumer. */
  private @Nullable String whyNoVolume(VolumeClaimInfo claim) {
    ClassInfo storageClass = storage.storageClass(claim.className());
    if (!claim.volumeName().isEmpty()) {
      return "persistentvolume \"" + claim.volumeName() + "\" not found";
    } else if (claim.className().isEmpty()) {
      return "PersistentVolumeClaim had no pv name and storageClass name";
    } else if (storageClass == null) {
      return "storageclass.storage.k8s.io \"" + claim.className() + "\" not found";
    }
    return storageClass.delayed() ? null : "PersistentVolume had no name";
  }

  @Override
  public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
    List<ZoneLabel> zones = state.find(KEY);
    if (zones == null) { // PreFilter is off in profiles that are older than it
      CycleState own = new CycleState();
      if (prepare(own, pod) instanceof PreFilterDecision.Reject reject) {
        return reject.status();
      }
      zones = own.read(KEY);
    }
    for (int i = 0; i < zones.size(); i++) {
      if (!zones.get(i).admits(node.labels())) {
        return CONFLICT;
      }
    }
    return Status.SUCCESS;
  }

  @Override
  public @Nullable Object filterSignature(CycleState state, PodInfo pod) {
    return state.find(KEY);
  }

  @Override
  public List<String> explainRejection(CycleState state, PodInfo pod, NodeInfo node) {
    List<String> causes = new ArrayList<>();
    for (String name : PodVolumes.persistentClaimNames(pod.pod())) {
      VolumeClaimInfo claim = storage.claims().get(pod.namespace(), name);
      VolumeInfo volume = claim == null ? null : storage.volumeOf(claim);
      if (claim != null && volume != null && !volume.reach().zones().isEmpty()) {
        causes.add(volume.describeTie(name));
      }
    }
    return causes;
  }

  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    return VolumeHints.ZONE;
  }
}
