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
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
final class WaitingOwners implements Remedies.Owners {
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
    return victims.isEmpty() || !mayObjectTo(winners.get(0)) ? null : handle.planning().<Optional<PodInfo>>trial(trial -> {
      Stream.concat(victims.stream(), shared.queues.planned().leaving().stream()).forEach(trial::remove);
      StartCheck.vacate(handle, trial, shared.queues.ended().all());
      startOtherWinners(trial, winners);
      arriving.forEach(pod -> trial.place(pod.withNodeName(""), pod.nodeName()));
      Instant soon = handle.timers().now().plus(SOON);
      return trial instanceof StartCheck.EngineTrial engine ? engine.host(() -> firstToReclaim(winners, soon)) : Optional.empty();
    }).map(owner -> PreemptionRefusals.ownerWaits(owner, shared.queues.job(owner).membership().queue())).orElse(null);
  }

  /** Starts the pods of other requests in the trial. Only running pods can take the winner's department above its quota. */
  private void startOtherWinners(Trial trial, List<PodInfo> winners) {
    Set<String> own = winners.stream().map(PodInfo::uid).collect(Collectors.toSet());
    handle.room().reservations().stream().flatMap(reservation -> reservation.placements().stream())
        .filter(other -> !own.contains(other.pod().uid()))
        .filter(other -> Stream.ofNullable(shared.queues.counted(other.pod())).anyMatch(counted -> !counted.placed()))
        .forEach(other -> trial.place(other.pod(), other.node()));
  }

  private Optional<PodInfo> firstToReclaim(List<PodInfo> winners, Instant horizon) {
    List<Asker> owners = byQueue.values().stream().flatMap(pods -> pods.values().stream()).filter(pod -> !shared.backlog.awaitsRoom(pod))
        .flatMap(pod -> Stream.ofNullable(shared.queues.counted(pod))).filter(counted -> !counted.placed())
        .flatMap(counted -> shared.backlog.askerInItsQueue(counted).stream()).toList();
    return new ReclaimRound(shared, handle, (pod, reason) -> {}).firstToTake(winners, new ArrayDeque<>(owners), horizon);
  }
}
