package io.berth.dynamicresources;

import io.berth.dynamicresources.internal.ClaimCopies;
import io.berth.dynamicresources.internal.ClaimRelease;
import io.berth.dynamicresources.internal.ClaimWrites;
import io.berth.dynamicresources.internal.DevicePreemption;
import io.berth.dynamicresources.internal.PluginName;
import io.berth.dynamicresources.internal.claims.ClaimInfo;
import io.berth.framework.NominatingInfo;
import io.berth.framework.PostFilterResult;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.Plurals;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives up an allocation that keeps the pod from its nodes and that nobody else uses. One claim at a time: the first.
 *
 * <p>Source: pkg/scheduler/framework/plugins/dynamicresources/dynamicresources.go (PostFilter, deallocateOrDeletePodClaims), v1.38.0-rc.0.
 */
final class ClaimPostFilter {
  private final DeviceManager manager;
  private final ClaimWrites writes;
  private final ExtendedResources extendedResources;
  private final ClaimPreFilter preFilter;
  private final TrialClaims trial;
  private final DevicePreemption preemption;

  ClaimPostFilter(DeviceManager manager, ClaimWrites writes, ExtendedResources extendedResources, ClaimPreFilter preFilter,
      TrialClaims trial) {
    this.manager = manager;
    this.preemption = manager.preemption();
    this.writes = writes;
    this.extendedResources = extendedResources;
    this.preFilter = preFilter;
    this.trial = trial;
  }

  CompletionStage<PostFilterResult> giveUp(ClaimsState state, PodInfo pod) {
    BitSet unavailable = state.unavailable();
    for (int i = unavailable.nextSetBit(0); i >= 0 && i < state.userClaims(); i = unavailable.nextSetBit(i + 1)) {
      ClaimInfo claim = state.claim(i);
      if (ClaimRelease.isUnusedByOthers(claim, Set.of(pod.uid())) && !trial.hasTouched(claim)) {
        preemption.claimsGivenUp(pod, () -> preFilter.afterGivingUp(pod, state.demand(), List.of(claim)));
        return deallocate(claim);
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

  /**
   * Gives up the claims that an earlier attempt has left to the pending members of a gang. Their allocations would tie it to those nodes
   * and keep the devices, and a member with a claim for its extended resources fits nowhere.
   */
  PostFilterResult giveUpLeftovers(List<PodInfo> members) {
    Set<String> uids = members.stream().map(PodInfo::uid).collect(Collectors.toSet());
    Set<ClaimInfo> idle = members.stream().flatMap(manager.release()::namedBy)
        .filter(claim -> manager.release().isLeftOver(claim, uids) && !trial.hasTouched(claim))
        .collect(Collectors.toCollection(LinkedHashSet::new));
    List<ClaimInfo> special = members.stream().flatMap(member -> Stream.ofNullable(manager.specialClaims().of(member))).toList();
    if (idle.isEmpty() && special.isEmpty()) {
      return PostFilterResult.unschedulable();
    }
    for (PodInfo member : members) {
      List<ClaimInfo> own = manager.release().namedBy(member).filter(idle::contains).toList();
      if (!own.isEmpty()) {
        preemption.claimsGivenUp(member, () -> preFilter.afterGivingUp(member, preFilter.look(member).state().demand(), own));
      }
    }
    idle.forEach(this::deallocate);
    special.forEach(extendedResources::delete);
    return new PostFilterResult(Status.unresolvable("deallocating " + Plurals.count(idle.size() + special.size(), "ResourceClaim")),
        NominatingInfo.NOOP, Set.of(PluginName.DYNAMIC_RESOURCES));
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
