package io.berth.dynamicresources;

import io.berth.dynamicresources.internal.ClaimWrites;
import io.berth.dynamicresources.internal.DevicePreemption;
import io.berth.dynamicresources.internal.Reservations;
import io.berth.dynamicresources.internal.claims.ClaimAllocation;
import io.berth.dynamicresources.internal.claims.ClaimInfo;
import io.berth.dynamicresources.internal.claims.ClaimTracker;
import io.berth.dynamicresources.internal.claims.PendingAllocation;
import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.ports.QueueRules;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts what Filter found on the chosen node in flight, and takes it back.
 *
 * <p>Source: pkg/scheduler/framework/plugins/dynamicresources/dynamicresources.go (Reserve, Unreserve), v1.38.0-rc.0.
 */
final class ClaimReserve {
  private static final Logger LOG = LoggerFactory.getLogger(ClaimReserve.class);

  private final ClaimTracker tracker;
  private final Reservations reservations;
  private final ExtendedResources extendedResources;
  private final Handle handle;
  private final DevicePreemption preemption;
  private final Supplier<QueueRules> queueRules;

  ClaimReserve(DeviceManager manager, ExtendedResources extendedResources, Handle handle, Supplier<QueueRules> queueRules) {
    this.tracker = manager.claims();
    this.reservations = manager.reservations();
    this.preemption = manager.preemption();
    this.extendedResources = extendedResources;
    this.handle = handle;
    this.queueRules = queueRules;
  }

  Status reserve(ClaimsState state, PodInfo pod, String nodeName) {
    for (int i = 0; i < state.userClaims(); i++) {
      joinSibling(state, i, pod);
    }
    if (state.search() == null) {
      return Status.SUCCESS;
    }
    NodeAllocation found = state.chooseOn(nodeName);
    if (found == null || found.results().isEmpty()) {
      // The device plugins of the node may have all that an extended resource needs.
      return state.wanting().isEmpty() ? Status.SUCCESS : Status.error("claim allocation not found for node");
    }
    List<AllocationResult> results = found.results();
    int next = 0;
    int claims = found.special() == null ? state.userClaims() : state.size(); // the node may need no special claim
    for (int i = 0; i < claims; i++) {
      if (!state.claim(i).isAllocated()) {
        ClaimAllocation allocation = ClaimAllocation.of(results.get(next++));
        Status status = open(state, i, allocation, pod);
        if (!status.isSuccess()) {
          return status;
        }
        queueRules.get().alternatives().decided(pod, state.claim(i).key(), allocation.result(), nodeName);
      }
    }
    return Status.SUCCESS;
  }

  /** Counts the pod in for an allocation that PreFilter has taken from another member of its group. */
  private void joinSibling(ClaimsState state, int i, PodInfo pod) {
    ClaimInfo claim = state.claim(i);
    PendingAllocation inFlight = claim.isAllocated() ? tracker.pending(claim.uid()) : null;
    ClaimInfo stored = inFlight == null ? null : tracker.byUid(claim.uid());
    if (inFlight != null && stored != null && !stored.isAllocated()) {
      state.choose(i, inFlight.allocation());
      tracker.open(claim, inFlight.allocation(), pod.uid());
    }
  }

  private Status open(ClaimsState state, int i, ClaimAllocation allocation, PodInfo pod) {
    ClaimInfo claim = state.claim(i);
    state.choose(i, allocation);
    if (i == state.specialIndex()) {
      tracker.openUnlisted(claim, allocation, pod.uid());
      return Status.SUCCESS;
    }
    if (tracker.open(claim, allocation, pod.uid()) == ClaimTracker.Opening.GONE) {
      return Status.error(
          "internal error, couldn't signal allocation for claim " + claim.name() + ": look up assumed claim " + claim.key()
              + ", UID=" + claim.uid() + ": could not find ResourceClaim \"" + claim.key() + "\"");
    }
    return Status.SUCCESS;
  }

  /** Takes back what the pod has reserved. */
  void unreserve(ClaimsState state, PodInfo pod, String nodeName) {
    for (int i = 0; i < state.userClaims(); i++) {
      ClaimInfo claim = state.claim(i);
      release(claim, state.chosen(i), pod);
      // A victim that is taken back after PreBind stays pending, so the claim controller would leave it the devices of this attempt.
      boolean takenBack = state.chosen(i) != null && state.isCancelled() && handle.room().isVictim(pod);
      boolean done = preemption.unreserveClaim(pod, nodeName, claim, state.isUnbound(i) || takenBack, state.isCancelled());
      if (!done && claim.isAllocated() && claim.isReservedFor(pod.uid())) {
        reservations.release(claim.claim(), pod.uid(), false);
      }
    }
    ClaimInfo atStart = state.specialAtStart();
    if (atStart != null) {
      release(atStart, state.chosen(state.specialIndex()), pod);
      ClaimInfo special = state.claim(state.specialIndex());
      if (extendedResources.isWritten(special)) {
        extendedResources
            .delete(special)
            .thenAccept(
                attempt -> {
                  if (!(attempt instanceof ClaimWrites.Attempt.Done)) {
                    LOG.warn("claim {} of pod {} stays: {}", special, pod, attempt);
                  }
                });
      }
    }
  }

  /** The pod lets go of what is in flight. Those who wait for devices hear of it as if a claim had been deallocated. */
  private void release(ClaimInfo claim, @Nullable ClaimAllocation allocation, PodInfo pod) {
    if (tracker.release(claim.uid(), pod.uid()) && allocation != null && tracker.booked(claim.uid()) == null) {
      ClaimFeed.freed(handle.publisher(), claim.claim(), allocation.result());
    }
  }
}
