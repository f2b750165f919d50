package io.berth.queues.internal.reclaim;

import io.berth.framework.model.PodInfo;
import io.berth.queues.internal.fairshare.ReclaimCheck;
import io.berth.queues.internal.limits.Remedies;
import io.berth.queues.internal.search.StepBudget;
import io.berth.services.internal.waiting.Refusal;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The attempts of one job to reclaim at later times, and without its own rules against evicting. Valid during one task. */
final class LiftedAttempts implements Remedies.LiftedReclaim {
  private final SharedFairShare shared;
  private final AskingJob job;
  private final StepBudget steps;
  private final ReclaimableUnits givers;

  LiftedAttempts(SharedFairShare shared, AskingJob job, StepBudget steps) {
    this.shared = shared;
    this.job = job;
    this.steps = steps;
    givers = new ReclaimableUnits(job.handle(), shared.services, shared, steps);
  }

  private ReclaimAttempt attemptAt(Instant time) {
    var starting = new StartingJobs(shared.queues, job.handle());
    return new ReclaimAttempt(shared, givers, starting, job, new ReclaimAttempt.Lifted(time, true), steps);
  }

  @Override
  public @Nullable Refusal refusalAt(Instant time) {
    return attemptAt(time).run() instanceof ReclaimAttempt.Refused refused ? refused.alone() : null;
  }

  @Override
  public List<PodInfo> podsOfGivers() {
    ReclaimCheck check = attemptAt(Instant.MIN).entitlement(Entitlement.Scope.NONE).check();
    return givers.allowedBy(check).stream().flatMap(queue -> givers.podsOf(queue).stream()).toList();
  }
}
