package io.berth.framework.cluster;

import io.fabric8.kubernetes.api.model.HasMetadata;
import org.jspecify.annotations.Nullable;

/** Filters a watch of a whole kind as an API server does for a narrowed watch. */
record ScopedSink<T extends HasMetadata>(WatchScope<T> scope, EventSink<T> sink) implements EventSink<T> {
  @Override
  public void added(T object) {
    if (scope.contains(object)) {
      sink.added(object);
    }
  }

  @Override
  public void updated(T oldObject, T newObject) {
    scope.update(oldObject, newObject, sink::added, sink::updated, last -> sink.deleted(last, false));
  }

  @Override
  public void deleted(T last, boolean finalStateUnknown) {
    if (scope.contains(last)) {
      sink.deleted(last, finalStateUnknown);
    }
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
