package io.berth.dynamicresources;

import io.berth.dynamicresources.claims.ClaimInfo;
import io.berth.dynamicresources.internal.ClaimCopies;
import io.berth.dynamicresources.internal.ClaimWrites;
import io.berth.dynamicresources.internal.DevicePreemption;
import io.berth.framework.NominatingInfo;
import io.berth.framework.PostFilterResult;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimConsumerReference;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Gives up an allocation that keeps the pod from its nodes and that nobody else uses. One claim at a time: the first.
 *
 * <p>Source: pkg/scheduler/framework/plugins/dynamicresources/dynamicresources.go (PostFilter, deallocateOrDeletePodClaims), v1.38.0-rc.0.
 */
final class ClaimPostFilter {
  private final ClaimWrites writes;
  private final ExtendedResources extendedResources;
  private final DevicePreemption preemption;

  ClaimPostFilter(ClaimWrites writes, ExtendedResources extendedResources, DevicePreemption preemption) {
    this.preemption = preemption;
    this.writes = writes;
    this.extendedResources = extendedResources;
  }

  CompletionStage<PostFilterResult> giveUp(ClaimsState state, PodInfo pod) {
    BitSet unavailable = state.unavailable();
    for (int i = unavailable.nextSetBit(0); i >= 0 && i < state.userClaims(); i = unavailable.nextSetBit(i + 1)) {
      if (isUnusedByOthers(state.claim(i), pod)) {
        return deallocate(state.claim(i));
      }
    }
    int special = state.specialIndex();
    if (special >= 0 && extendedResources.isWritten(state.claim(special))) {
      // It was made by an earlier attempt. What it requests may not be what is needed now.
      return extendedResources
          .delete(state.claim(special))
          .thenApply(
              attempt ->
                  attempt instanceof ClaimWrites.Attempt.Failed failed
                      ? error(failed.message())
                      : attempt instanceof ClaimWrites.Attempt.Conflict conflict
                          ? error(conflict.message())
                          : preemption.afterClaimFreed("deletion of ResourceClaim completed"));
    }
    return CompletableFuture.completedFuture(preemption.afterNoClaimFreed(pod));
  }

  /** Deallocates the claims that an earlier attempt has left to a gang, which would tie it to those nodes and keep the devices. */
  PostFilterResult giveUpIdle(List<ClaimInfo> claims) {
    List<ClaimInfo> idle = claims.stream().filter(claim -> claim.isAllocated() && claim.reservedFor().isEmpty()).toList();
    idle.forEach(this::deallocate);
    return idle.isEmpty()
        ? PostFilterResult.unschedulable()
        : new PostFilterResult(
            Status.unresolvable("deallocating " + idle.size() + " ResourceClaims"), NominatingInfo.NOOP, Set.of(DynamicResources.NAME));
  }

  private static boolean isUnusedByOthers(ClaimInfo claim, PodInfo pod) {
    List<ResourceClaimConsumerReference> consumers = claim.reservedFor();
    return consumers.isEmpty() || consumers.size() == 1 && pod.uid().equals(consumers.get(0).getUid());
  }

  private CompletionStage<PostFilterResult> deallocate(ClaimInfo claim) {
    return writes
        .updateStatus(ClaimCopies.deallocate(claim.claim()))
        .thenApply(
            outcome ->
                outcome.isDone()
                    ? preemption.afterClaimFreed("deallocation of ResourceClaim completed")
                    : error(outcome.describe()));
  }

  private static PostFilterResult error(String message) {
    return new PostFilterResult(Status.error(message), NominatingInfo.NOOP);
  }
}
