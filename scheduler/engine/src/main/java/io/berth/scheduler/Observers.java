package io.berth.scheduler;

import io.berth.framework.PodWait;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.model.PodInfo;
import java.util.List;

/** The observers of a scheduler, which are called in the order in which they were added. */
record Observers(List<SchedulingObserver> all) implements SchedulingObserver {
  Observers {
    all = List.copyOf(all);
  }

  /** Returns a view in which an observer's exception is reported, and the other observers are still called. */
  Observers guarded() {
    return new Observers(all.stream()
        .map(each -> PluginExceptions.guarding("", "the SchedulingObserver", SchedulingObserver.class, each)).toList());
  }

  @Override
  public void queued(PodInfo pod, PendingPod.Place place, String event) {
    all.forEach(each -> each.queued(pod, place, event));
  }

  @Override
  public void held(PodWait wait) {
    all.forEach(each -> each.held(wait));
  }

  @Override
  public void cycleBegins(PodInfo pod, int attempt) {
    all.forEach(each -> each.cycleBegins(pod, attempt));
  }

  @Override
  public void attemptFailed(PodInfo pod, boolean unschedulable, String message) {
    all.forEach(each -> each.attemptFailed(pod, unschedulable, message));
  }

  @Override
  public void reasonChanged(PodInfo pod, String message) {
    all.forEach(each -> each.reasonChanged(pod, message));
  }

  @Override
  public void bound(PodInfo pod) {
    all.forEach(each -> each.bound(pod));
  }

  @Override
  public void deleted(PodInfo pod) {
    all.forEach(each -> each.deleted(pod));
  }

  @Override
  public void pluginThrew(String plugin, Throwable exception) {
    all.forEach(each -> each.pluginThrew(plugin, exception));
  }
}
