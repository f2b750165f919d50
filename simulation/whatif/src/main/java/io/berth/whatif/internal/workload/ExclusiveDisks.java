package io.berth.whatif.internal.workload;

import io.berth.objects.internal.VolumeKinds;
import io.berth.objects.internal.volumes.Disk;
import io.berth.objects.internal.volumes.PodVolumes;
import io.berth.objects.internal.volumes.VolumeClaimInfo;
import io.berth.objects.internal.volumes.VolumeInfo;
import io.berth.simulator.InMemoryCluster;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The nodes to which {@code ReadWriteOnce} disks are attached. A scheduler does not look at that, so it may give a second pod with such a
 * disk another node. That pod starts only when the disk's last user on the first node is gone. The surge pod of a rollout is the usual
 * case: it waits for the old pod, which is not deleted before the new one is ready.
 */
final class ExclusiveDisks {
  private final InMemoryCluster cluster;
  /** The pods that have started, by the key of their claim and their UID. */
  private final Map<String, Map<String, Pod>> users = new HashMap<>();

  ExclusiveDisks(InMemoryCluster cluster) {
    this.cluster = cluster;
  }

  void started(Pod pod) {
    claimKeys(pod).forEach(key -> users.computeIfAbsent(key, _ -> new LinkedHashMap<>()).put(pod.getMetadata().getUid(), pod));
  }

  /** Returns whether the pod was the user of a claim. */
  boolean ended(Pod pod) {
    boolean used = false;
    for (String key : claimKeys(pod)) {
      used |= users.containsKey(key) && users.get(key).remove(pod.getMetadata().getUid()) != null;
    }
    return used;
  }

  /** Returns why the pod cannot start on its node, or {@code null}. The disks of an unreachable node are detached by force. */
  @Nullable String conflict(Pod pod) {
    String namespace = pod.getMetadata().getNamespace();
    for (String claim : PodVolumes.persistentClaimNames(pod)) {
      for (Pod user : users.getOrDefault(namespace + "/" + claim, Map.of()).values()) {
        String node = PodStates.node(user);
        if (!node.equals(PodStates.node(pod)) && !Kubelets.isUnreachable(cluster.node(node)) && isExclusive(namespace, claim)) {
          return "will not start on node " + PodStates.node(pod) + ": the ReadWriteOnce volume of claim " + claim + " is attached to node "
              + node + " for pod " + user.getMetadata().getName();
        }
      }
    }
    return null;
  }

  private boolean isExclusive(String namespace, String name) {
    PersistentVolumeClaim claim = cluster.get(VolumeKinds.CLAIMS, namespace, name);
    PersistentVolume volume = claim == null ? null : cluster.get(VolumeKinds.VOLUMES, "", new VolumeClaimInfo(claim).volumeName());
    Disk disk = volume == null ? null : new VolumeInfo(volume).disk();
    if (volume == null || disk == null || volume.getSpec().getAccessModes().stream().anyMatch(mode -> mode.endsWith("Many"))) {
      return false;
    }
    CSIDriver driver = cluster.get(VolumeKinds.DRIVERS, "", disk.driver());
    return driver == null || driver.getSpec() == null || !Objects.equals(driver.getSpec().getAttachRequired(), false);
  }

  private static List<String> claimKeys(Pod pod) {
    return PodVolumes.persistentClaimNames(pod).stream().map(name -> pod.getMetadata().getNamespace() + "/" + name).toList();
  }
}
