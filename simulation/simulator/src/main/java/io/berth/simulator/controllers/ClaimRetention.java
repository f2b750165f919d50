package io.berth.simulator.controllers;

import io.berth.framework.cluster.Cluster;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.VolumeKinds;
import io.berth.simulator.internal.Mirror;
import io.berth.simulator.internal.ObjectKey;
import io.berth.simulator.internal.Session;
import io.berth.simulator.internal.WorkQueue;
import io.berth.simulator.internal.WorkQueue.Next;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetPersistentVolumeClaimRetentionPolicy;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The deletion of a StatefulSet's claims by its {@code persistentVolumeClaimRetentionPolicy}. Upstream hands the claims to the pod or the
 * set as their owner, and leaves the rest to the garbage collector.
 *
 * <p>Source: pkg/controller/statefulset/stateful_set_utils.go (updateClaimOwnerRefForSetAndPod), v1.38.0-rc.0.
 */
final class ClaimRetention {
  private final Cluster cluster;
  private final Mirror<PersistentVolumeClaim> claims;
  private final WorkQueue<ObjectKey> queue;
  /** The last known state of each set with a policy, by UID. It outlives the set, whose pods end later. */
  private final Map<String, StatefulSet> sets = new HashMap<>();
  private final Set<String> deletedSets = new HashSet<>();

  ClaimRetention(Session session, Mirror<PersistentVolumeClaim> claims) {
    this.cluster = session.cluster();
    this.claims = claims;
    queue = session.queue(this::delete);
  }

  void setChanged(@Nullable StatefulSet before, @Nullable StatefulSet after) {
    StatefulSet set = Objects.requireNonNull(after == null ? before : after);
    String uid = set.getMetadata().getUid();
    if (set.getSpec().getPersistentVolumeClaimRetentionPolicy() == null) {
      sets.remove(uid);
      return;
    }
    sets.put(uid, set);
    if (after == null) {
      deletedSets.add(uid);
    }
  }

  void podDeleted(Pod pod) {
    StatefulSet set = sets.get(Owned.controllerUid(pod, ResourceKind.STATEFUL_SETS));
    if (set != null && losesClaims(pod, set)) {
      set.getSpec().getVolumeClaimTemplates().forEach(template -> queue
          .add(new ObjectKey(pod.getMetadata().getNamespace(), template.getMetadata().getName() + "-" + pod.getMetadata().getName())));
    }
  }

  private boolean losesClaims(Pod pod, StatefulSet set) {
    StatefulSetPersistentVolumeClaimRetentionPolicy policy = set.getSpec().getPersistentVolumeClaimRetentionPolicy();
    if (set.isMarkedForDeletion() || deletedSets.contains(set.getMetadata().getUid())) {
      return "Delete".equals(policy.getWhenDeleted());
    }
    String suffix = pod.getMetadata().getName().replaceFirst(".*-", "");
    int start = set.getSpec().getOrdinals() == null ? 0 : Objects.requireNonNullElse(set.getSpec().getOrdinals().getStart(), 0);
    long index = suffix.matches("\\d{1,10}") ? Long.parseLong(suffix) - start : 0;
    return "Delete".equals(policy.getWhenScaled()) && (index < 0 || index >= Objects.requireNonNullElse(set.getSpec().getReplicas(), 1));
  }

  private Next delete(ObjectKey key) {
    PersistentVolumeClaim claim = claims.get(key);
    if (claim == null || claim.isMarkedForDeletion()) {
      return Next.DONE;
    }
    // The controller that would remove the protection of an unused claim is not simulated.
    return claim.getFinalizers().isEmpty()
        ? new Next.Answered(cluster.delete(ObjectRef.of(VolumeKinds.CLAIMS, claim)))
        : new Next.Answered(
            cluster.update(VolumeKinds.CLAIMS, claim.edit().editMetadata().withFinalizers(List.of()).endMetadata().build()),
            Duration.ofMillis(1));
  }
}
