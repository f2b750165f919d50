package io.berth.queues.internal.limits;

import io.berth.framework.model.PodInfo;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.services.internal.ports.AlternativeRules;
import io.berth.services.internal.ports.PoolRule;
import io.berth.services.internal.ports.QueueRules;
import io.berth.services.internal.ports.QueueSearch;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The answers of one scheduler's queues to the other modules. */
record TenantQueueRules(SchedulerQueues queues, Remedies remedies, LimitPreemption atLimit) implements QueueRules {
  @Override
  public @Nullable PoolRule nodePoolOf(PodInfo pod) {
    return queues.nodePoolOf(pod);
  }

  @Override
  public AlternativeRules alternatives() {
    return queues.alternatives();
  }

  @Override
  public boolean neverPreempts(PodInfo pod) {
    return queues.neverPreempts(pod);
  }

  @Override
  public Optional<QueueSearch> searchFor(PodInfo preemptor) {
    return queues.profileOf(preemptor) != null && queues.usesQueues(preemptor) ? Optional.of(remedies.preemption()) : Optional.empty();
  }

  @Override
  public List<String> ownersOf(PodInfo pod) {
    return queues.vacancies().ownersOf(pod);
  }

  @Override
  public void attemptBegins(PodInfo pod) {
    remedies.fitAlternatives(pod);
    atLimit.noteCeilings(pod);
  }

  @Override
  public boolean haveYetToRefuse(PodInfo pod) {
    return remedies.haveYetToRefuse(pod);
  }

  @Override
  public List<List<PodInfo>> ownersFirst(List<PodInfo> jobs) {
    return remedies.ownersFirst(jobs);
  }

  @Override
  public void startOver(PodInfo pod) {
    remedies.startOver(pod);
  }

  @Override
  public @Nullable String objectionTo(List<PodInfo> job, List<PodInfo> arriving, List<PodInfo> victims) {
    return remedies.objectionTo(job, arriving, victims);
  }
}
