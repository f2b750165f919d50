package io.berth.dynamicresources;

import io.berth.dynamicresources.BindingConditions.Readiness;
import io.berth.dynamicresources.internal.claims.ClaimAllocation;
import io.berth.dynamicresources.internal.claims.ClaimInfo;
import io.berth.dynamicresources.internal.claims.ClaimListener;
import io.berth.dynamicresources.internal.claims.ClaimTracker;
import io.berth.framework.Cancellation;
import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.services.internal.base.PreBindWaits;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Pods that wait for the binding conditions of their claims. They are looked at when one of their claims changes, and when time is up.
 * Owned by the scheduler's own thread.
 *
 * <p>Source: pkg/scheduler/framework/plugins/dynamicresources/dynamicresources.go (PreBind, isPodReadyForBinding), v1.38.0-rc.0.
 */
final class BindingWaits implements ClaimListener {
  private static final String SUCCESS = "success";
  private static final String FAILURE = "failure";
  private static final String TIMEOUT = "timeout";
  private static final String ERROR = "error";

  private final Handle handle;
  private final ClaimTracker tracker;
  private final BindingConditions conditions;
  private final PreBindWaits waits;

  BindingWaits(Handle handle, ClaimTracker tracker, BindingConditions conditions) {
    this.handle = handle;
    this.tracker = tracker;
    this.conditions = conditions;
    this.waits = new PreBindWaits(handle);
  }

  /**
   * Waits until all claims are ready.
   *
   * @return completes on the scheduler's own thread, with an error when a device failed or time is up
   */
  CompletionStage<Status> await(List<ClaimInfo> claims, Cancellation cancellation) {
    Wait wait = new Wait(claims, handle.timers().now().plus(conditions.timeout()));
    return waits.await(claims.stream().map(ClaimInfo::key).toList(), wait, cancellation).whenComplete((status, failure) -> wait.measure());
  }

  @Override
  public void changed(@Nullable ClaimInfo before, @Nullable ClaimInfo after) {
    ClaimInfo some = after != null ? after : before;
    if (some != null) {
      waits.changed(some.key());
    }
  }

  private final class Wait implements PreBindWaits.Condition {
    private final List<ClaimInfo> claims;
    private final Instant end;
    private final long start = handle.timers().nanoTime();
    private String outcome = ERROR;

    Wait(List<ClaimInfo> claims, Instant end) {
      this.claims = new ArrayList<>(claims);
      this.end = end;
    }

    @Override
    public Instant deadline(Instant now) {
      Instant next = end;
      for (ClaimInfo claim : claims) {
        ClaimInfo newest = tracker.get(claim.namespace(), claim.name());
        Instant deadline = newest == null ? null : conditions.deadline(newest);
        if (deadline != null && deadline.isBefore(next) && !deadline.isBefore(now)) {
          next = deadline;
        }
      }
      return next;
    }

    @Override
    public @Nullable Status check(Instant now) {
      boolean ready = true;
      for (int i = 0; ready && i < claims.size(); i++) {
        ClaimInfo known = claims.get(i);
        ClaimInfo claim = tracker.get(known.namespace(), known.name());
        if (claim == null) {
          return end(ERROR, Status.error("could not find ResourceClaim \"" + known.key() + "\""));
        }
        Readiness readiness = conditions.readiness(claim);
        if (readiness instanceof Readiness.Failed failed) {
          return end(FAILURE, Status.error(failed.message()));
        }
        if (readiness != Readiness.READY) {
          ready = false;
          if (conditions.isTimedOut(claim, now)) {
            return end(TIMEOUT, Status.error(BindingConditions.TIMEOUT + ": claim=" + claim.name()));
          }
        }
      }
      if (ready) {
        return end(SUCCESS, Status.SUCCESS);
      }
      return now.isBefore(end) ? null : end(TIMEOUT, Status.error(BindingConditions.TIMEOUT + ": context deadline exceeded"));
    }

    private Status end(String how, Status status) {
      outcome = how;
      return status;
    }

    /** The wait counts for each device, the allocation for each device with conditions. */
    void measure() {
      long nanos = handle.timers().nanoTime() - start;
      for (ClaimInfo claim : claims) {
        ClaimInfo newest = tracker.get(claim.namespace(), claim.name());
        ClaimAllocation allocation = newest == null ? claim.allocation() : newest.allocation();
        if (allocation != null) {
          for (DeviceRequestAllocationResult device : allocation.devices()) {
            handle.metrics().bindingConditionsWait(handle.profileName(), device.getDriver(), outcome, nanos);
            if (!device.getBindingConditions().isEmpty()) {
              handle.metrics().bindingConditionsAllocation(handle.profileName(), device.getDriver(), outcome);
            }
          }
        }
      }
    }
  }
}
