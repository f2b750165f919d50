package io.berth.queues.internal.reclaim;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.search.StepBudget;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.queues.QueueUsage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * The jobs that get their room without a request: those that a round has passed, and those whose turn it is. They are charged before
 * another job of their queue reclaims.
 *
 * <p>For example, a queue's job of eight GPUs ends, and its next one is about to take that node. A third job seems to be within the quota
 * of eight for this instant, but would only borrow.
 */
final class StartingJobs {
  private final SchedulerQueues queues;
  private final Handle handle;
  /** By leaf, the passed jobs that have not been tried in free room. That takes a trial, so it waits until a later job has found victims. */
  private final Map<QueueShare, List<AskingJob>> untried = new HashMap<>();
  private final Set<String> known = new HashSet<>();
  private final Map<String, QueueUsage> charges = new HashMap<>();

  StartingJobs(SchedulerQueues queues, Handle handle) {
    this.queues = queues;
    this.handle = handle;
  }

  void passed(AskingJob job) {
    if (known.add(job.members().get(0).uid())) {
      untried.computeIfAbsent(job.queue(), leaf -> new ArrayList<>()).add(job);
    }
  }

  /**
   * Charges the jobs of a leaf that together fit room which is free or coming free, and returns whether there are any.
   *
   * @param later the leaf's jobs that the round has yet to serve
   */
  boolean chargeThoseThatFit(QueueShare leaf, Collection<AskingJob> later, StepBudget steps) {
    steps.read(later.size());
    later.stream().filter(job -> job.members().stream().anyMatch(pod -> queues.jobRoom().holdFor(pod).isPresent())).forEach(this::passed);
    List<AskingJob> due = requireNonNullElse(untried.remove(leaf), List.<AskingJob>of()).stream().filter(this::isDue).toList();
    if (due.isEmpty()) {
      return false;
    }
    List<AskingJob> fitting = queues.questions().nodeViewFor(due.stream().map(AskingJob::head).toList()).without(queues.planned().leaving())
        .chargedTo(steps).trial(handle, trial -> due.stream().filter(job -> place(job, trial)).toList());
    fitting.forEach(this::charge);
    return !fitting.isEmpty();
  }

  /** Returns whether the job is woken, or its turn or a release of devices will wake it. Otherwise it rests beside free room. */
  private boolean isDue(AskingJob job) {
    PodWait wait = handle.podWait(job.members().get(0).uid());
    return job.isComplete() && !job.isResize() && wait != null && !wait.isHeld()
        && (wait.stage() != PodWait.Stage.UNSCHEDULABLE || queues.jobRoom().holdFor(wait.pod()).isPresent()
            || !queues.ended().all().isEmpty());
  }

  private static boolean place(AskingJob job, Trial trial) {
    List<PodInfo> placed = job.asWaiting().search(trial, node -> 0);
    placed.forEach(pod -> trial.place(pod.withNodeName(""), pod.nodeName()));
    return !placed.isEmpty();
  }

  void charge(AskingJob job) {
    QueueUsage demand = QueueUsage.placed(job.demand(queues), job.preemptible());
    job.queue().path().forEach(level -> charges.merge(level.name(), demand, QueueUsage::plus));
  }

  /** Returns a usage by queue with these jobs. */
  Function<String, QueueUsage> addedTo(Function<String, QueueUsage> usage) {
    return charges.isEmpty() ? usage : queue -> usage.apply(queue).plus(charges.getOrDefault(queue, QueueUsage.ZERO));
  }
}
