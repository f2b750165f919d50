package io.berth.scheduler;

import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.scheduler.internal.planning.PlanningService;
import io.berth.services.internal.guard.HandleGuard;
import io.berth.services.internal.room.EnginePlanning;
import io.berth.services.internal.room.TrialView;
import java.util.List;
import java.util.function.Function;

/** One plugin's view of planning: it answers for the plugin's profile, and checks the thread of each call. */
record ProfilePlanning(PlanningService service, String profile, HandleGuard guard) implements EnginePlanning {
  @Override
  public boolean canBeginTrial() {
    return isSynced() && service.canBeginTrial();
  }

  @Override
  public boolean isSynced() {
    return checked("Planning.isSynced").isSynced(profile);
  }

  @Override
  public boolean isRunning() {
    return checked("Planning.isRunning").isRunning();
  }

  @Override
  public boolean isClosed() {
    return checked("Planning.isClosed").isClosed();
  }

  @Override
  public boolean isInTrial() {
    return checked("Planning.isInTrial").isInTrial();
  }

  @Override
  public Snapshot currentSnapshot() {
    return checked("Planning.currentSnapshot").currentSnapshot();
  }

  @Override
  public <T> T trial(Function<Trial, T> steps) {
    return trial(TrialView.REAL, steps);
  }

  @Override
  public <T> T trial(TrialView view, Function<Trial, T> steps) {
    return checked("Planning.trial").trial(view, steps);
  }

  @Override
  public Status nominate(PodInfo pod, String nodeName, List<PodInfo> victims) {
    return checked("Planning.nominate").nominate(pod, nodeName, victims);
  }

  @Override
  public void withdraw(PodInfo pod, String nodeName, List<PodInfo> spared) {
    checked("Planning.withdraw").withdraw(pod, nodeName, spared);
  }

  private PlanningService checked(String call) {
    guard.checkThread(call);
    return service;
  }
}
