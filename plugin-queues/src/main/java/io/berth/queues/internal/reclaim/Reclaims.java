package io.berth.queues.internal.reclaim;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.model.PodInfo;
import io.berth.queues.internal.accounting.PlannedUsage;
import io.berth.queues.internal.accounting.PluginNames;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.fairshare.QuotaStanding;
import io.berth.queues.internal.reasons.ReclaimRefusals;
import io.berth.queues.internal.search.StepBudget;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.plugins.Reclaim;
import io.berth.resize.queues.Membership;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.QueueResource;
import io.berth.resize.queues.QueueUsage;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.ports.ProtectionEnds;
import io.berth.services.internal.room.RoomControl;
import io.berth.services.internal.room.StartCheck;
import io.berth.services.internal.room.TrialView;
import io.berth.services.internal.waiting.Refusal;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Hands reclaims to the room service, and reports their progress to observers and metrics. */
public final class Reclaims {
  private final SharedFairShare shared;
  private final RoomControl room;
  private final ProtectionEnds protectionEnds;
  private final SchedulerQueues queues;
  private final FairShareMetrics metrics;
  private final Map<String, Progress> byWinner = new LinkedHashMap<>();
  /** The victims, by UID, for which every attempt of a reclaim has failed. */
  private final Map<String, PodInfo> failedVictims = new HashMap<>();

  private record Progress(Reclaim reclaim, Reservation reservation) {}

  Reclaims(SharedFairShare shared, SchedulerQueues queues, FairShareMetrics metrics) {
    SchedulerServices services = shared.services;
    this.room = services.room;
    this.protectionEnds = services.protectionEnds;
    this.shared = shared;
    this.queues = queues;
    this.metrics = metrics;
  }

  public @Nullable Reclaim of(PodInfo pod) {
    Progress progress = byWinner.get(pod.uid());
    return progress == null ? null : progress.reclaim;
  }

  boolean failedToEvict(PodInfo pod) {
    return failedVictims.containsKey(pod.uid());
  }

  /**
   * Opens one request for a pod, or for the members of a group. Returns why it was not opened, or {@code null}.
   *
   * @param overBudget the UIDs of the victims that a disruption budget protects
   */
  @Nullable Refusal open(ReclaimAttempt.Found found, Set<String> overBudget, Handle handle, StepBudget steps) {
    List<ReclaimChoice> reclaims = found.reclaims();
    RoomRequest.Builder request =
        RoomRequest.builder(PluginNames.FAIR_SHARE, EvictionCause.RECLAIM).limits(shared.args.limits())
            .respectBudgets(shared.args.respectBudgets()).allOrNothing(reclaims.size() > 1);
    for (ReclaimChoice reclaim : reclaims) {
      request.place(reclaim.pod(), reclaim.node());
      reclaim.victims().forEach(victim -> request.evict(victim.pod(),
          victim.isPreempted() ? EvictionCause.PREEMPTION : EvictionCause.RECLAIM,
          (victim.isPreempted() ? "Preempted" : "Reclaimed") + " for pod " + reclaim.pod().key() + " of queue "
              + reclaim.queue() + " on node " + victim.pod().nodeName() + " because " + victim.reason()
              + (overBudget.contains(victim.pod().uid()) ? "; this violates its disruption budget" : "")));
    }
    List<PodInfo> job = ReclaimChoice.placed(reclaims);
    List<PodInfo> victims = reclaims.stream().flatMap(reclaim -> reclaim.victims().stream()).map(ReclaimChoice.Victim::pod).toList();
    BorrowedRoom borrowed =
        found.borrowed().neededFor(view -> queues.questions().wouldStart(handle, job, view.without(victims).chargedTo(steps)));
    Status verdict = queues.questions().wouldStart(handle, job, borrowed.view().without(victims).chargedTo(steps), request);
    Refusal objection = verdict.isSuccess()
        ? shared.reclaimers.objectionTo(job, job, victims, steps)
        : ReclaimRefusals.wouldNotStart(verdict);
    if (objection != null) {
      return objection;
    }
    if (!handle.planning().isInTrial()) { // a fit check only rehearses its request
      borrowed.giveUpFor(reclaims.get(0).queue(), room);
    }
    RoomService.Opening opening = handle.room().open(request.build(), new Reporter(reclaims, handle));
    if (opening instanceof RoomService.Opening.Refused refused) {
      Optional.ofNullable(refused.retryAt()).ifPresent(time -> {
        shared.ticker.requestAt(time);
        protectionEnds.reportProtection(time);
      });
      return ReclaimRefusals.of(refused);
    }
    queues.alternatives().keepToWonRoom(reclaims.get(0).pod()); // the round's next job must see this charge
    if (!overBudget.isEmpty()) {
      handle.metrics().preemptionPdbViolations(false, overBudget.size());
    }
    return null;
  }

  /** Holds the room that an earlier scheduler has reclaimed for a pod or a gang, if all of it is still within the share of its queue. */
  public void resume(List<RoomRequest.Placement> nominees, List<PodInfo> leaving, Handle handle) {
    Membership member = queues.job(nominees.get(0).pod()).membership();
    List<PodInfo> pods = nominees.stream().map(RoomRequest.Placement::pod).toList();
    for (BigDecimal spare : queues.alternatives().smallerSparesOf(pods)) {
      if (!isWithinShare(nominees, member)) {
        queues.alternatives().keepToSpare(spare, pods);
      }
    }
    if (!isWithinShare(nominees, member)) {
      return;
    }
    List<ReclaimChoice> reclaims =
        nominees.stream().map(nominee -> new ReclaimChoice(nominee.pod(), member.queue(), nominee.node(), List.of())).toList();
    RoomRequest.Builder request =
        RoomRequest.builder(PluginNames.FAIR_SHARE, EvictionCause.RECLAIM).resumed().allOrNothing(reclaims.size() > 1);
    leaving.forEach(request::await);
    reclaims.forEach(reclaim -> request.place(reclaim.pod(), reclaim.node()));
    if (StartCheck.wouldStartAfterLeaving(handle, ReclaimChoice.placed(reclaims), TrialView.REAL.without(leaving), request::await)
        .isSuccess()) {
      handle.room().open(request.build(), new Reporter(reclaims, handle));
    }
  }

  private boolean isWithinShare(List<RoomRequest.Placement> nominees, Membership member) {
    QueueShare share = shared.shares.byName().get(member.queue());
    QueueAmounts demand = queues.demandOf(nominees.stream().map(it -> it.pod().withNodeName(it.node())).toList());
    return share != null && (!exceedsShare(share, demand, member.preemptible(), QueueAmounts.ZERO)
        || isSurchargeCovered(share, nominees, member.preemptible(), false));
  }

  void forgetEndedVictims() {
    failedVictims.values().removeIf(pod -> queues.counted(pod) == null);
  }

  /**
   * Gives up, newest first, the reclaims that have evicted no pod and no longer fit the share of their queue. One whose node is
   * away stays, since the shares grow again when that returns.
   */
  void releaseOverShare() {
    List<Progress> open = new ArrayList<>(byWinner.values());
    Collections.reverse(open);
    for (Progress progress : open) {
      QueueShare share = shared.shares.byName().get(progress.reclaim.queue());
      QueuePod counted = queues.counted(progress.reclaim.pod());
      RoomRequest request = progress.reservation.request();
      boolean isAway = queues.savesWork() && queues.outages().endOf(progress.reclaim.node()).isPresent();
      if (request.victims().isEmpty() && !request.isResumed() && !isAway && share != null && counted != null && !counted.placed()) {
        QueueAmounts demand = queues.planned().demandBesideWinners(counted, progress.reclaim.node());
        if (exceedsShare(share, demand, true, demand) && !isSurchargeCovered(share, request.placements(), true, true)) {
          progress.reservation.abandon("queue " + share.name() + " would exceed its fair share");
        }
      }
    }
  }

  /** Returns whether a job may not reclaim, given the part of its demand that its queues are charged already. */
  private boolean exceedsShare(QueueShare leaf, QueueAmounts demand, boolean preemptible, QueueAmounts charged) {
    PlannedUsage planned = queues.planned();
    QueueUsage own = QueueUsage.placed(charged, preemptible);
    Function<String, QueueUsage> usage = shared.shares.inPoolOf(leaf, planned::of).andThen(used -> used.minus(own));
    return shared.shares.check(leaf, demand, preemptible, usage, planned::reserved).excess() != null;
  }

  /**
   * A share counts a waiting job with its least demand. As in {@link ReclaimRule}, a job that fits its share with that demand may take more
   * GPUs on its nodes, if its quota covers them.
   *
   * @param isCharged whether the planned usage of its queues includes the job
   */
  private boolean isSurchargeCovered(QueueShare leaf, List<RoomRequest.Placement> job, boolean preemptible, boolean isCharged) {
    QueueAmounts least = queues.demandOf(job.stream().map(it -> it.pod().withNodeName("")).toList());
    QueueAmounts onNodes = queues.demandOf(job.stream().map(it -> it.pod().withNodeName(it.node())).toList());
    QueueAmounts charged = isCharged ? onNodes : QueueAmounts.ZERO;
    BigDecimal used = queues.planned().of(leaf.name()).allocated().plus(onNodes).minus(charged).get(QueueResource.GPU);
    return shared.args.savesWork() && !onNodes.equals(least) && !QuotaStanding.isAbove(leaf.queue(), QueueResource.GPU, used)
        && !exceedsShare(leaf, least, preemptible, charged);
  }

  private final class Reporter implements RoomListener {
    private final List<ReclaimChoice> reclaims;
    private final Map<String, ReclaimChoice.Victim> victims = new HashMap<>();
    private final Handle handle;

    Reporter(List<ReclaimChoice> reclaims, Handle handle) {
      this.reclaims = reclaims;
      this.handle = handle;
      reclaims.forEach(reclaim -> reclaim.victims().forEach(victim -> victims.put(victim.pod().uid(), victim)));
    }

    @Override
    public void opened(Reservation reservation) {
      for (ReclaimChoice choice : reclaims) {
        Reclaim reclaim = shared.publicView.apply(choice);
        byWinner.put(reclaim.pod().uid(), new Progress(reclaim, reservation));
        choice.victims().stream().filter(victim -> !victim.isPreempted())
            .forEach(victim -> shared.replaced.reclaimed(victim.pod(), reclaim.pod(), reservation.since()));
        handle.queueOrder().keysChanged(List.of(reclaim.pod().uid()));
        EventNote note = EventNote.normal("Reclaiming", "Preempting", reclaim.toString(), handle.profileName());
        handle.eventRecorder().event(reclaim.pod(), null, note);
        shared.observers.forEach(observer -> observer.reclaimed(reclaim));
      }
    }

    @Override
    public void evicted(Reservation reservation, RoomRequest.Victim victim) {
      metrics.evicted(requireNonNull(victims.get(victim.pod().uid())));
    }

    @Override
    public void spared(Reservation reservation, RoomRequest.Victim victim, boolean failed) {
      shared.replaced.spared(victim.pod());
      if (failed) {
        failedVictims.put(victim.pod().uid(), victim.pod());
      }
    }

    @Override
    public void released(Reservation reservation, RoomRequest.Placement placement, boolean bound) {
      Reclaim reclaim = requireNonNull(byWinner.remove(placement.pod().uid())).reclaim;
      metrics.finished(reclaim, bound);
      shared.observers.forEach(observer -> observer.finished(reclaim, bound));
    }
  }
}
