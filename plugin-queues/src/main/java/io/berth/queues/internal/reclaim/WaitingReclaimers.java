package io.berth.queues.internal.reclaim;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.queues.internal.fairshare.QuotaStanding;
import io.berth.queues.internal.limits.Remedies;
import io.berth.queues.internal.reasons.PreemptionRefusals;
import io.berth.queues.internal.search.StepBudget;
import io.berth.resize.queues.Membership;
import io.berth.resize.queues.QueuePod;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.room.TrialView;
import io.berth.services.internal.room.TrialView.Assumption;
import io.berth.services.internal.waiting.Refusal;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The pods that may reclaim, but have found no victims. No pod is evicted for a winner whose room they would take at once.
 *
 * <p>For example, an owner needs two nodes, and only one is idle. An urgent gang of another queue could preempt on a second node and borrow
 * the idle one. That would put its queue above its quota, the owner would reclaim both nodes, and two jobs would be lost for nothing. To
 * find that out, a trial starts the winner, and the owners repeat their own search in it.
 */
public final class WaitingReclaimers implements Remedies.Reclaimers {
  /** The owners ignore the minimum run times that end within this time. */
  private static final Duration SOON = Duration.ofMinutes(10);
  /** The work of reading an owner's job and rights, even if it then needs no search. */
  private static final long STEPS_FOR_AN_OWNER = 4;

  private final SharedFairShare shared;
  private final Handle handle;
  private final SchedulerServices services;
  /** By queue and UID, since the last pass over the backlog began. */
  private final Map<String, Map<String, PodInfo>> byQueue = new LinkedHashMap<>();

  WaitingReclaimers(SharedFairShare shared, Handle handle, SchedulerServices services) {
    this.shared = shared;
    this.handle = handle;
    this.services = services;
  }

  void clear() {
    byQueue.clear();
  }

  void add(AskingJob owner) {
    owner.members().forEach(member -> add(owner.queue().name(), member));
  }

  void add(String queue, PodInfo owner) {
    byQueue.computeIfAbsent(queue, name -> new LinkedHashMap<>()).put(owner.uid(), owner);
  }

  public boolean contains(PodInfo pod) {
    return byQueue.getOrDefault(shared.queues.job(pod).membership().queue(), Map.of()).containsKey(pod.uid());
  }

  @Override
  public boolean mayObjectTo(PodInfo winner) {
    Membership member = shared.queues.job(winner).membership();
    return member.preemptible() && !winner.resizeDeferred() && !shared.args.limits().reportOnly()
        && !Set.of(member.queue()).containsAll(byQueue.keySet()) && !aboveQuota(shared.limits.gangs().standingOf(winner)).isEmpty();
  }

  private Collection<String> aboveQuota(QuotaStanding standing) {
    return shared.args.savesWork() ? standing.borrowing() : standing.above();
  }

  @Override
  public @Nullable Refusal objectionTo(List<PodInfo> winners, List<PodInfo> arriving, List<PodInfo> victims, StepBudget steps) {
    return victims.isEmpty() ? null : firstToReclaim(winners, arriving, victims, TrialView.REAL.without(victims), owner -> true, steps)
        .map(owner -> refusal(winners.get(0), owner)).orElse(null);
  }

  /** Returns the refusal of a job whose room the owner would reclaim. */
  public Refusal refusal(PodInfo job, PodInfo owner) {
    return PreemptionRefusals.ownerWaits(owner, shared.queues.job(owner).membership().queue(), isAboveOwnQuota(job));
  }

  private boolean isAboveOwnQuota(PodInfo job) {
    return aboveQuota(shared.limits.gangs().standingOf(job)).contains(shared.queues.job(job).membership().queue());
  }

  /**
   * Returns the first of some owners that would reclaim from a job, once the arriving pods have replaced those that are gone in the view.
   *
   * <p>A borrower's victim that starts again elsewhere may take the room that an owner would have had, so the trial starts it. The trial
   * skips this for a job that is within its quota without the victims. That job has a right to preempt, and a refusal would leave both jobs
   * waiting.
   */
  public Optional<PodInfo> firstToReclaim(List<PodInfo> job, List<PodInfo> arriving, List<PodInfo> victims, TrialView view,
      Predicate<PodInfo> among, StepBudget steps) {
    List<PodInfo> owners = !mayObjectTo(job.get(0)) ? List.of()
        : byQueue.values().stream().flatMap(pods -> pods.values().stream()).filter(among)
            .filter(pod -> !shared.backlog.awaitsRoom(pod) && !services.room.isPlaced(pod)).toList();
    if (owners.isEmpty()) {
      return Optional.empty();
    }
    steps.spend(STEPS_FOR_AN_OWNER * owners.size());
    TrialView afterStart = view.without(shared.queues.planned().leaving()).without(shared.queues.ended().all())
        .withStarted(otherWinners(Stream.concat(job.stream(), view.gone().stream()).toList())).withStarted(arriving);
    Set<String> started = afterStart.started().stream().map(PodInfo::uid).collect(Collectors.toSet());
    List<PodInfo> withoutNode = victims.stream().filter(pod -> !started.contains(pod.uid())).toList(); // a plan moves some of them
    return afterStart.assuming(Assumption.HOSTS_SEARCHES).chargedTo(steps)
        .trial(handle, trial -> {
          if (isAboveOwnQuota(job.get(0))) {
            new RestartingVictims(handle, steps).restartOwn(withoutNode, job.get(0), trial);
          }
          return search(job, owners.stream().filter(among).toList(), steps);
        });
  }

  /** Returns the pods of other requests, with their nodes. Only running pods can take the winner's department above its quota. */
  private List<PodInfo> otherWinners(List<PodInfo> winners) {
    Set<String> own = winners.stream().map(PodInfo::uid).collect(Collectors.toSet());
    return handle.room().reservations().stream().flatMap(reservation -> reservation.placements().stream())
        .filter(other -> !own.contains(other.pod().uid()))
        .filter(other -> Stream.ofNullable(shared.queues.counted(other.pod())).anyMatch(counted -> !counted.placed()))
        .map(other -> other.pod().withNodeName(other.node())).toList();
  }

  private Optional<PodInfo> search(List<PodInfo> winners, List<PodInfo> waiting, StepBudget steps) {
    Stream<QueuePod> owners =
        waiting.stream().flatMap(pod -> Stream.ofNullable(shared.queues.counted(pod))).filter(counted -> !counted.placed());
    return new ReclaimRound(shared, handle, services, steps.forNextJob(), (pod, reason) -> {})
        .firstToTake(winners, AskingJob.allOf(owners, shared), handle.timers().now().plus(SOON));
  }
}
