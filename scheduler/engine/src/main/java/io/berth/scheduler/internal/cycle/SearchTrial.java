package io.berth.scheduler.internal.cycle;

import io.berth.framework.CycleState;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import io.berth.scheduler.internal.cache.ClusterSnapshot;
import io.berth.scheduler.internal.runtime.ProfileRunner;
import io.berth.services.internal.base.JointAllocator;
import io.berth.services.internal.base.LeftoverClaims;
import io.berth.services.internal.base.RejectionKinds;
import io.berth.services.internal.room.ShortcutCheck;
import io.berth.services.internal.room.StartCheck;
import io.berth.services.internal.room.TrialBudget;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A trial as the search for a pod group needs it: with a free choice of nodes, and with marks to roll back to. */
public interface SearchTrial extends StartCheck.EngineTrial {
  @Override
  ClusterSnapshot snapshot();

  /** Returns the runner of the pod's profile, which sees the trial's nominations and measures nothing. */
  ProfileRunner runnerOf(PodInfo pod);

  /** Returns success, or why the runner's plugins cannot judge a pod. */
  Status readiness(ProfileRunner runner);

  /** Puts the pod on the node that it names, which has passed Filter with this state. Changes nothing if Reserve fails. */
  Status reserve(CycleState state, PodInfo placed);

  /** Returns whether the pod could {@linkplain JointAllocator join} other members of its gang on the node. */
  boolean canJoin(PodInfo pod, String node);

  /** Puts a pod that {@link #canJoin} a node there and reserves it, if it fits with all their devices allocated together. */
  Status join(PodInfo pod, String node);

  /** As {@link JointAllocator#keepDevices}. Only for a trial in which a pod has joined a node. */
  Consumer<CycleState> keepDevices();

  /** As {@link LeftoverClaims#of}. */
  List<String> leftoverClaims(List<PodInfo> pods);

  /** As {@link LeftoverClaims#firstInTheWay}. */
  Optional<String> leftoverInTheWay(CycleState failedSearch, PodInfo pod);

  /** As {@link LeftoverClaims#giveUpInTrial}. No rollback takes it back. */
  void giveUpClaims(List<String> claims);

  /** Returns the budget of the trial's view. The trial charges its own steps, and a search charges the filters that it runs itself. */
  TrialBudget budget();

  ShortcutCheck shortcutCheck();

  RejectionKinds kinds();

  /** Returns a mark for the changes so far. */
  int mark();

  /** Takes back the changes since the mark. */
  void rollBackTo(int mark);
}
