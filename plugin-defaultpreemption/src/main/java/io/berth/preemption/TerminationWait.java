package io.berth.preemption;

import io.berth.framework.Code;
import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.NominatingInfo;
import io.berth.framework.PostFilterResult;
import io.berth.framework.Status;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.model.PodInfo;
import io.berth.preemption.internal.Candidate;
import io.berth.services.internal.base.Alarm;
import io.berth.services.internal.ports.QueueRules;
import io.berth.services.internal.room.ComingRoom;
import io.berth.services.internal.room.EnginePlanning;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.LeavingPods;
import io.berth.services.internal.room.RoomControl;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a single pod without a queue wait for terminating pods instead of evicting, if the feature gate asks for that. The
 * {@link ComingRoom} decides. The pod is then nominated to that room, with its devices, so that no lower priority takes a part of it.
 */
final class TerminationWait implements RoomListener {
  private final Handle handle;
  private final RoomControl room;
  private final Supplier<QueueRules> queueRules;
  private final HeldRoom held;
  private final String plugin;
  private final @Nullable ComingRoom coming;

  TerminationWait(Handle handle, RoomControl room, Supplier<QueueRules> queueRules, HeldRoom held, String plugin) {
    this.handle = handle;
    this.room = room;
    this.queueRules = queueRules;
    this.held = held;
    this.plugin = plugin;
    this.coming = isEnabled(handle) ? ComingRoom.of(handle) : null;
  }

  static boolean isEnabled(Handle handle) {
    return handle.featureGates().enabled(FeatureGates.PREEMPTION_WAITS_FOR_TERMINATING_PODS);
  }

  /** Returns the result of PostFilter if the pod waits instead of taking the candidate. It may run a trial, so no Filter may follow. */
  Optional<PostFilterResult> insteadOf(Candidate candidate, PodInfo pod) {
    if (coming == null || !mayWait(pod) || candidate.victims().stream().allMatch(PodInfo::terminating)) {
      return Optional.empty();
    }
    Instant stepEnd = coming.endOfRolloutStep(pod).orElse(null);
    if (stepEnd != null) {
      new Alarm(handle, () -> handle.activate(pod)).ringBy(stepEnd);
      return Optional.of(waitingFor("its rollout to delete old pods"));
    }
    List<PodInfo> running = candidate.victims().stream().filter(victim -> !victim.terminating()).toList();
    return coming.insteadOfPreempting(running, pod.withNodeName(candidate.node())).filter(wait -> begin(pod, wait))
        .map(wait -> waitingFor(wait.inWords()));
  }

  /** A success, so that no later plugin evicts for the pod either. */
  private static PostFilterResult waitingFor(String what) {
    return new PostFilterResult(Status.of(Code.SUCCESS, "waiting for " + what + "."), NominatingInfo.NOOP);
  }

  private boolean mayWait(PodInfo pod) {
    return !pod.resizeDeferred() && EnginePlanning.canBeginTrial(handle) && !room.isManaged(pod)
        && queueRules.get().searchFor(pod).isEmpty();
  }

  /** On the node of a plan or reclaim, a nomination would make its winners wait for these pods too. There the pod waits without one. */
  private boolean begin(PodInfo pod, ComingRoom.Wait wait) {
    if (!held.isExclusiveOn(wait.placed().get(0).nodeName())) {
      return hold(pod, wait);
    }
    new Alarm(handle, () -> handle.activate(pod)).ringBy(wait.until().plus(LeavingPods.OVERRUN));
    return true;
  }

  private boolean hold(PodInfo pod, ComingRoom.Wait wait) {
    RoomRequest.Builder request = RoomRequest.builder(plugin, EvictionCause.PREEMPTION).place(pod, wait.placed().get(0).nodeName());
    wait.awaited().forEach(request::await);
    if (!(handle.room().open(request.build(), this) instanceof RoomService.Opening.Opened opened)) {
      return false;
    }
    new Alarm(handle, () -> giveUpIfOverdue(opened.reservation(), pod)).ringBy(wait.until().plus(LeavingPods.OVERRUN));
    return true;
  }

  /** The room service would also wait for all other pods that are leaving the node, however long they take. */
  private void giveUpIfOverdue(Reservation reservation, PodInfo pod) {
    boolean awaitsRelease = room.hasOnlyDepartedVictims(reservation) && !reservation.awaited().isEmpty();
    if (!handle.planning().isClosed() && !room.isPlaced(pod) && !awaitsRelease) {
      reservation.abandon("the terminating pods have not made room in time");
    }
  }

  /** The room has not come, as when a pod hangs, so the pod may preempt after all. */
  @Override
  public void ended(Reservation reservation) {
    if (reservation.state() == Reservation.State.ABANDONED) {
      handle.schedulingExecutor().execute(() -> handle.activate(reservation.request().placements().get(0).pod()));
    }
  }
}
