package io.berth.dynamicresources;

import static java.util.Objects.requireNonNull;

import io.berth.dynamicresources.internal.claims.ClaimInfo;
import io.berth.dynamicresources.internal.claims.ClaimListener;
import io.berth.framework.QueueOrder;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.fabric8.kubernetes.api.model.OwnerReference;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides which pods with claims one failed attempt stands for. The {@linkplain FilterSignatures filter's signature} has the specs of the
 * claims, and exists only while all are unallocated. This class adds what may happen to the claims later.
 */
final class EqualClaims implements ClaimListener {
  private final QueueOrder queue;

  EqualClaims(QueueOrder queue) {
    this.queue = queue;
  }

  /** A claim that is not the pod's own may be allocated for another pod, so only the pods that share it are alike. */
  static Object signatureOf(ClaimsState state, PodInfo pod) {
    return state.demand().claims().stream().map(claim -> pod.uid().equals(ownerOf(claim)) ? "" : claim.uid()).toList();
  }

  /** Sets a pod apart from its equals when a claim of its own changes. */
  @Override
  public void changed(@Nullable ClaimInfo before, @Nullable ClaimInfo after) {
    String owner = ownerOf(requireNonNull(after == null ? before : after));
    if (owner != null) {
      queue.keysChanged(List.of(owner));
    }
  }

  private static @Nullable String ownerOf(ClaimInfo claim) {
    OwnerReference owner = OwnerReferences.controllerOf(claim.claim());
    return owner == null ? null : owner.getUid();
  }
}
