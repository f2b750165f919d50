package io.berth.queues.internal.accounting;

import static java.util.Objects.requireNonNull;

import io.berth.framework.model.PodInfo;
import io.berth.framework.usage.Charge;
import io.berth.framework.usage.Usage;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.resize.queues.PodJob;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.QueueResource;
import io.berth.resize.queues.SharedGpus;
import io.berth.services.internal.ports.SchedulerRule;
import io.berth.services.internal.ports.SchedulingRules;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The pods that use no queue and yet yield to those that do: placeholders, and preemptible pods with GPUs. */
public final class PodsWithoutQueue {
  private final QueueAccounting accounting;
  private final Usage<QueuePod> books;
  private final Predicate<PodInfo> usesQueues;
  private final Predicate<PodJob> knowsOwners;
  private final Supplier<SchedulingRules> rules;
  private final Set<String> profilesThatBorrow = new HashSet<>();

  PodsWithoutQueue(QueueAccounting accounting, Usage<QueuePod> books, Predicate<PodInfo> usesQueues, Predicate<PodJob> knowsOwners,
      Supplier<SchedulingRules> rules) {
    this.accounting = accounting;
    this.books = books;
    this.usesQueues = usesQueues;
    this.knowsOwners = knowsOwners;
    this.rules = rules;
  }

  /** Returns whether the pod yields to all pods of queues, like those with which an autoscaler keeps spare nodes. */
  public boolean isPlaceholder(PodInfo pod) {
    return rules.get().has(SchedulerRule.SAVES_WORK) && pod.priority() < 0 && !usesQueues.test(pod)
        && !OwnerReferences.hasControllerOfKind(pod.pod(), "DaemonSet");
  }

  /** Lets the pods of a profile {@linkplain #borrows borrow without a queue}. Call it while plugins are created. */
  public void lendTo(String profile) {
    profilesThatBorrow.add(profile);
  }

  /**
   * Returns whether the pod is preemptible, and has GPUs but no queue. Any queue may reclaim those GPUs for its quota. A pod whose owner
   * cannot be read may well have a queue, so it does not count.
   */
  public boolean borrows(PodInfo pod) {
    return isPreemptible(pod)
        && accounting.demand(requireNonNull(books.charge(pod.uid())).key(), pod.nodeName()).get(QueueResource.GPU).signum() > 0;
  }

  /** Returns whether the pod would {@linkplain #borrows borrow without a queue} if it had GPUs. */
  public boolean isPreemptible(PodInfo pod) {
    Charge<QueuePod> known = profilesThatBorrow.contains(pod.schedulerName()) ? books.charge(pod.uid()) : null;
    if (known == null) {
      return false;
    }
    PodJob job = accounting.job(known.key());
    return !job.usesQueues() && job.membership().preemptible() && knowsOwners.test(job) && !isPlaceholder(pod) && !pod.isSystemCritical()
        && !OwnerReferences.hasControllerOfKind(pod.pod(), "DaemonSet") && !SharedGpus.isReservation(pod.pod());
  }
}
