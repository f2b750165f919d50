package io.berth.framework.cluster;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A sink that hides the pods in some phases, as an API server does for a field selector on {@code status.phase}. */
final class PhaseFilter implements EventSink<Pod> {
  private final List<String> hidden;
  private final EventSink<Pod> sink;

  PhaseFilter(List<String> hidden, EventSink<Pod> sink) {
    this.hidden = List.copyOf(hidden);
    this.sink = sink;
  }

  private boolean shows(Pod pod) {
    String phase = pod.getStatus() == null ? null : pod.getStatus().getPhase();
    return phase == null || !hidden.contains(phase);
  }

  @Override
  public void added(Pod pod) {
    if (shows(pod)) {
      sink.added(pod);
    }
  }

  @Override
  public void updated(Pod before, Pod after) {
    if (!shows(before)) {
      added(after);
    } else if (shows(after)) {
      sink.updated(before, after);
    } else {
      sink.deleted(before, false);
    }
  }

  /** The write that ends a pod can also remove it, so a deletion is passed on in any phase. */
  @Override
  public void deleted(Pod last, boolean finalStateUnknown) {
    sink.deleted(last, finalStateUnknown);
  }

  @Override
  public void synced() {
    sink.synced();
  }

  @Override
  public void interrupted(WatchFailure failure) {
    sink.interrupted(failure);
  }

  @Override
  public void resumed() {
    sink.resumed();
  }

  @Override
  public void stopped(@Nullable Throwable cause) {
    sink.stopped(cause);
  }
}
