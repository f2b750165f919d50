package io.berth.services.internal.room;

import io.berth.framework.Handle;
import io.berth.framework.NominationLoss;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.model.PodInfo;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The room service as the engine sees it: the events that the engine reports, and the answers that its cycles need. */
public interface RoomEvents extends RoomService {
  /** Reports that the watch has shown a change or the deletion of a pod. */
  void podChanged(PodInfo pod);

  /** Reports that the event handlers of plugins have seen the end of a pod. A custom plugin may know only now what the pod has left. */
  void removalHandled(PodInfo pod);

  /** Reports that a node, or what plugins know about it, has changed. */
  void nodeChanged(String node);

  /** Reports that this may be so for any node. */
  void allNodesChanged();

  /** Reports that the scheduler has bound a pod. */
  void bound(PodInfo pod);

  /** Reports that Permit, PreBind or Bind has failed for a pod, other than by the loss of its node or the failure of a sibling. */
  void bindingFailed(PodInfo pod, String message);

  /** Reports that a pod has lost its nomination. */
  void nominationLost(PodInfo pod, NominationLoss loss);

  /** Reports that an attempt has left the pod without a node, or without room for its resize. */
  void attemptFailed(PodInfo pod);

  /** Returns the node to which the pod stays nominated whatever its cycles or its status say, or {@code null}. */
  @Nullable String pinnedNode(String podUid);

  /** Returns whether the brake keeps the pod from evicting. An equal pod of another workload may evict, so the two share no answer. */
  boolean isStopped(PodInfo pod);

  /** Returns whether a terminating pod has overrun its grace period by 30 s, and so counts as staying. */
  boolean hangs(PodInfo pod);

  /** Returns and forgets the requests of the searches that have run in a trial. */
  List<RoomRequest> takeRehearsed();

  /** Counts a pod that a rehearsal has removed as a victim, so that its group does not rely on it. */
  void assumeVictim(PodInfo pod);

  /** Takes back all calls of {@link #assumeVictim}. */
  void forgetAssumedVictims();

  /** Sets the test for whether disruption budgets cannot be read. No eviction begins while it holds, since any pod may be protected. */
  void suspendEvictionsWhile(BooleanSupplier unreadable);

  /** Returns the store of held room. */
  HeldRoom held();

  /** Returns the rules that decide which held room applies to a pod. */
  RoomPrecedence precedence();

  /** Returns the record of the pods that are gone and still have resources. */
  UnreleasedPods unreleased();

  /** Returns a handle of any profile. */
  Handle handle();

  /** Returns a new helper, which rebuilds the requests of an earlier leader. */
  Takeover takeover();
}
