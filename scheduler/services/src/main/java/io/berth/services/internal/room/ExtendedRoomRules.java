package io.berth.services.internal.room;

import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import java.util.HashSet;
import java.util.Set;

/**
 * The switch that makes a profile's preemptions differ from those of kube-scheduler. The plugins for queues, backfill and plans set it. It
 * changes these decisions for the profile's pods, and no message:
 *
 * <ol>
 *   <li>A preemptor holds {@linkplain HeldDomains topology domains}, and not only room on its node.
 *   <li>A search for victims counts the {@linkplain SpreadWinners earlier winners} in the job's spread constraints.
 *   <li>A winner's cycle {@linkplain SpreadWinners#uncountIfLater does not count later winners} in those constraints.
 *   <li>A preemptor {@linkplain #avoidsHangingPods does not wait for a hanging pod}, and {@linkplain #followsUpstream has the brake}.
 *   <li>The resources that a victim has {@linkplain UnreleasedPods yet to release} are coming free for all once no winner awaits them.
 *   <li>A request without victims waits for a node that is {@linkplain AwayNodes away}, and none waits for one that is being removed.
 *   <li>A winner does not wait for the victims of a later preemptor that had to leave it its room.
 *   <li>The devices of a gang's member are free only once the scheduler has seen its end.
 * </ol>
 */
public final class ExtendedRoomRules {
  private final RoomTracker room;
  private final Set<String> profiles = new HashSet<>();

  ExtendedRoomRules(RoomTracker room) {
    this.room = room;
  }

  /** Returns the switch of the handle's scheduler. */
  public static ExtendedRoomRules of(Handle handle) {
    return RoomTracker.of(handle).extendedRules;
  }

  /** Turns the rules on for the pods of a profile. Call it while plugins are created. */
  public void enableFor(String profile) {
    profiles.add(profile);
  }

  /** Returns whether the pod's profile has these rules. */
  public boolean applyTo(PodInfo pod) {
    return applyTo(pod.schedulerName());
  }

  /** Returns whether the profile has these rules. */
  public boolean applyTo(String profile) {
    return profiles.contains(profile);
  }

  /** Returns whether the pod is in a gang, or its profile has these rules. Any other waits for a hanging pod, as upstream. */
  public boolean avoidsHangingPods(PodInfo pod) {
    return applyTo(pod) || room.handle().podGroups().of(pod) != null;
  }

  /** Returns whether the pod preempts exactly as in kube-scheduler with its default gates, and so without the brake. */
  public boolean followsUpstream(PodInfo pod) {
    return !room.handle().featureGates().enabled(FeatureGates.DRA_PREEMPTION) && !avoidsHangingPods(pod);
  }
}
