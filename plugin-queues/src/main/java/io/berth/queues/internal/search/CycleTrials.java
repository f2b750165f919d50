package io.berth.queues.internal.search;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.ports.QueueSearch;
import io.berth.services.internal.room.SpreadWinners;
import io.berth.services.internal.room.TrialView;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** Answers the questions of a search by the dry runs of a single pod's cycle, in which it outranks the nominations of lower priorities. */
public record CycleTrials(Handle handle, PodInfo pod, QueueSearch.DryRuns dryRuns, RefusingPlugins refusers, StepBudget steps)
    implements
      Trials {
  @Override
  public TrialView view() {
    return TrialView.REAL;
  }

  @Override
  public Trials forCheck(StepBudget own) {
    return new CycleTrials(handle, pod, dryRuns, refusers.fresh(), own);
  }

  @Override
  public List<PodInfo> leaving() {
    return dryRuns.leaving();
  }

  @Override
  public SpreadWinners earlierWinners() {
    return SpreadWinners.before(handle, List.of(pod));
  }

  @Override
  public boolean leavesRoomOf(PodInfo winner) {
    return handle.room().isHeldAgainst(winner, pod);
  }

  /** The cycle has ruled out every node as it is, so only those with leaving pods are in question. */
  @Override
  public boolean needsVictims() {
    return leaving().stream().map(PodInfo::nodeName).distinct().allMatch(dryRuns::needsVictimsOn);
  }

  @Override
  public Predicate<String> usableNodes(PodInfo member) {
    return dryRuns::mayHelpOn;
  }

  @Override
  public int placesOn(String node, List<PodInfo> members, List<PodInfo> victims) {
    steps.spend(1L + victims.size());
    return dryRuns.fits(node, victims) ? 1 : 0;
  }

  @Override
  public List<PodInfo> confirm(List<PodInfo> proposed, List<PodInfo> victims) {
    return proposed.subList(0, placesOn(proposed.get(0).nodeName(), proposed, victims));
  }

  /** Victims on other nodes help a single pod only under a limit, which is left to the preemption at limits. */
  @Override
  public List<PodInfo> placeAnywhere(List<PodInfo> victims, ToLongFunction<String> nodeCost) {
    return List.of();
  }
}
