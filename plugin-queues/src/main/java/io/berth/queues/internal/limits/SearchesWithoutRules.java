package io.berth.queues.internal.limits;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.reasons.EvictionOutlook;
import io.berth.queues.internal.reasons.ReclaimRefusals;
import io.berth.queues.internal.search.StepBudget;
import io.berth.queues.internal.search.WaitingJob;
import io.berth.services.internal.room.TrialView;
import io.berth.services.internal.room.TrialView.Assumption;
import io.berth.services.internal.waiting.Refusal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The searches of the {@link EvictionOutlook}: a reclaim, and then a preemption in the job's queue. They run in a trial, to leave no trace. */
final class SearchesWithoutRules implements EvictionOutlook.Searches {
  private final Handle handle;
  private final SchedulerQueues queues;
  private final Remedies remedies;
  private final WaitingJob job;
  private final StepBudget steps;
  private final Remedies.@Nullable LiftedReclaim reclaim;

  SearchesWithoutRules(Handle handle, Remedies remedies, Remedies.@Nullable Reclaiming reclaiming, WaitingJob job) {
    this.handle = handle;
    this.queues = SchedulerQueues.of(handle);
    this.remedies = remedies;
    this.job = job;
    steps = StepBudget.ofTask(queues);
    reclaim = reclaiming == null ? null : reclaiming.lifted(job, steps);
  }

  @Override
  public @Nullable Refusal refusalAt(Instant time) {
    return TrialView.REAL.assuming(Assumption.HOSTS_SEARCHES).chargedTo(steps).trial(handle, trial -> search(time)).orElse(null);
  }

  private Optional<Refusal> search(Instant time) {
    Refusal ofReclaim = reclaim == null ? Refusal.NOT_NEEDED : reclaim.refusalAt(time);
    if (ofReclaim == null || (remedies.hasVictims(job.head()) && remedies.searchInQueue(job, job.head(), time, steps).isPresent())) {
      return Optional.empty();
    }
    return Optional.of(ofReclaim.isNeeded() ? ofReclaim : ReclaimRefusals.NO_ROOM);
  }

  @Override
  public boolean fitsWithoutProtectedPods() {
    List<PodInfo> gone = Stream.of(queues.planned().leaving(), queues.ranks().lowerInQueueOf(job.head()),
        reclaim == null ? List.<PodInfo>of() : reclaim.podsOfGivers()).flatMap(List::stream).toList();
    return !job.placeIn(handle, queues.questions().nodeView().without(gone).chargedTo(steps)).isEmpty();
  }

  @Override
  public long spentSteps() {
    return steps.spent();
  }

  @Override
  public boolean hasGivenUp() {
    return steps.isSpent();
  }
}
