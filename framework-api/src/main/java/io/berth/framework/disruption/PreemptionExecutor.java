package io.berth.framework.disruption;

import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.event.QueueingHint;
import io.berth.framework.internal.PodConditions;
import io.berth.framework.internal.RoomAccess;
import io.berth.framework.model.PodInfo;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A PostFilter plugin's access to the {@link RoomService}: removes the victims, holds their preemptor back meanwhile, and wakes it. A bound
 * victim is marked as a disruption target and deleted; one in Permit or PreBind is sent back to the queue. For the scheduler's thread.
 *
 * <p>The plugin delegates its {@link #preEnqueue} and {@link #eventsToRegister} here, and starts its PostFilter with {@link #turnAway}.
 *
 * <p>Source: pkg/scheduler/framework/preemption/executor.go (Executor), v1.38.0-rc.0.
 */
public final class PreemptionExecutor {
  /** The reason shown for a pod whose preemption is in progress. */
  public static final String WAITING = "waiting for the preemption for this pod to be finished";

  private final Handle handle;
  private final String plugin;
  private final RoomAccess room;
  private final Status gated;

  /** Creates an executor that acts in the name of a plugin. */
  public PreemptionExecutor(Handle handle, String pluginName) {
    this.handle = handle;
    this.plugin = pluginName;
    this.room = RoomAccess.of(handle);
    this.gated = Status.unresolvable(WAITING).withPlugin(pluginName);
  }

  /** Returns whether the pod's status shows that a scheduler has preempted it. */
  public static boolean isVictim(PodInfo pod) {
    return PodConditions.isPreempted(pod.pod());
  }

  /** Returns a rejection while the pod's victims are being removed, and success otherwise. */
  public Status preEnqueue(PodInfo pod) {
    return room.blocksPreemptor(pod, plugin, handle.planning().isInTrial()) ? gated : Status.SUCCESS;
  }

  /** Returns the event on which a held preemptor is checked again. The plugins that rejected it decide whether it is retried. */
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    return List.of(
        ClusterEventWithHint.of(EventResource.ASSIGNED_POD, ActionType.DELETE, (pod, oldObject, newObject) -> QueueingHint.QUEUE_SKIP));
  }

  /** Returns whether a preemption for the pod is in progress. If so, the pod is woken when that preemption ends. */
  public boolean turnAway(PodInfo pod) {
    return room.turnAway(pod);
  }

  /**
   * Notifies the profile's nomination extensions, and starts to remove the victims in a separate task. Terminating victims are skipped.
   *
   * @return success, after which the caller's PostFilter result must nominate the node; otherwise no pod is removed
   */
  public Status preempt(CycleState state, PodInfo preemptor, String nodeName, List<PodInfo> victims) {
    if (turnAway(preemptor)) {
      return Status.unschedulable(WAITING);
    }
    RoomRequest.Builder request = RoomRequest.builder(plugin, EvictionCause.ofPreemptor(preemptor)).place(preemptor, nodeName);
    victims.forEach(victim -> request.evict(victim, "Preempted by pod " + preemptor.uid() + " on node " + nodeName));
    return room.preempt(handle, state, request.build());
  }

  /**
   * Removes one victim, for a plugin that nominates and retries by itself. Call it outside of a scheduling cycle. No room is
   * held; {@link RoomService#open} does all of that.
   *
   * @param message the cause, for the victim's condition and event
   * @return completes on the scheduler's thread: empty if the victim is leaving, else the least pause before another attempt
   */
  public CompletionStage<Optional<Duration>> evict(PodInfo victim, PodInfo preemptor, String message) {
    return room.evict(handle, plugin, victim, preemptor, message);
  }
}
