package io.berth.resize.plugins.internal.reclaim;

import io.berth.framework.Handle;
import io.berth.framework.disruption.internal.StartCheck;
import io.berth.framework.internal.refusals.Refusal;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.resize.fairshare.internal.QuotaStanding;
import io.berth.resize.plugins.internal.limits.Remedies;
import io.berth.resize.plugins.internal.reasons.PreemptionRefusals;
import io.berth.resize.queues.Membership;
import java.time.Duration;
import java.util.ArrayDeque;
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
public final class WaitingOwners implements Remedies.Owners {
  /** The owners ignore the minimum run times that end within this time. */
  private static final Duration SOON = Duration.ofMinutes(10);

  private final SharedFairShare shared;
  private final Handle handle;
  /** By queue and UID, since the last pass over the backlog began. */
  private final Map<String, Map<String, PodInfo>> byQueue = new LinkedHashMap<>();

  WaitingOwners(SharedFairShare shared, Handle handle) {
    this.shared = shared;
    this.handle = handle;
  }

  void clear() {
    byQueue.clear();
  }

  void add(Asker owner) {
    byQueue.computeIfAbsent(owner.queue().name(), name -> new LinkedHashMap<>()).put(owner.pod().uid(), owner.pod());
  }

  public boolean contains(PodInfo pod) {
    return byQueue.getOrDefault(shared.queues.job(pod).membership().queue(), Map.of()).containsKey(pod.uid());
  }

  @Override
  public boolean mayObjectTo(PodInfo winner) {
    Membership member = shared.queues.job(winner).membership();
    return member.preemptible() && !winner.resizeDeferred() && !shared.args.limits().reportOnly()
        && !Set.of(member.queue()).containsAll(byQueue.keySet()) && borrows(shared.limits.gangs().standingOf(winner));
  }

  private boolean borrows(QuotaStanding standing) {
    return !(shared.args.savesWork() ? standing.borrowing() : standing.above()).isEmpty();
  }

  @Override
  public @Nullable Refusal objectionTo(List<PodInfo> winners, List<PodInfo> arriving, List<PodInfo> victims) {
    return victims.isEmpty() ? null : firstToReclaim(winners, arriving, victims, owner -> true)
        .map(owner -> PreemptionRefusals.ownerWaits(owner, shared.queues.job(owner).membership().queue())).orElse(null);
  }

  /** Returns the first of some owners that would reclaim from a job, once the arriving pods have replaced those that are gone. */
  public Optional<PodInfo> firstToReclaim(List<PodInfo> job, List<PodInfo> arriving, List<PodInfo> gone, Predicate<PodInfo> among) {
    List<PodInfo> owners = !mayObjectTo(job.get(0)) ? List.of()
        : byQueue.values().stream().flatMap(pods -> pods.values().stream()).filter(among).filter(pod -> !shared.backlog.awaitsRoom(pod))
            .toList();
    return owners.isEmpty() ? Optional.empty() : handle.planning().trial(trial -> {
      Stream.concat(gone.stream(), shared.queues.planned().leaving().stream()).forEach(trial::remove);
      StartCheck.vacate(handle, trial, shared.queues.ended().all());
      startOtherWinners(trial, Stream.concat(job.stream(), gone.stream()).toList());
      arriving.forEach(pod -> trial.place(pod.withNodeName(""), pod.nodeName()));
      return trial instanceof StartCheck.EngineTrial engine ? engine.host(() -> search(job, owners.stream().filter(among).toList()))
          : Optional.empty();
    });
  }

  /** Starts the pods of other requests in the trial. Only running pods can take the winner's department above its quota. */
  private void startOtherWinners(Trial trial, List<PodInfo> winners) {
    Set<String> own = winners.stream().map(PodInfo::uid).collect(Collectors.toSet());
    handle.room().reservations().stream().flatMap(reservation -> reservation.placements().stream())
        .filter(other -> !own.contains(other.pod().uid()))
        .filter(other -> Stream.ofNullable(shared.queues.counted(other.pod())).anyMatch(counted -> !counted.placed()))
        .forEach(other -> trial.place(other.pod(), other.node()));
  }

  private Optional<PodInfo> search(List<PodInfo> winners, List<PodInfo> waiting) {
    List<Asker> owners = waiting.stream().flatMap(pod -> Stream.ofNullable(shared.queues.counted(pod))).filter(counted -> !counted.placed())
        .flatMap(counted -> shared.backlog.askerInItsQueue(counted).stream()).toList();
    return new ReclaimRound(shared, handle, (pod, reason) -> {}).firstToTake(winners, new ArrayDeque<>(owners),
        handle.timers().now().plus(SOON));
  }
}
