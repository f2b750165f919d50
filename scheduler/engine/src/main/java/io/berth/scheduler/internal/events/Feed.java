package io.berth.scheduler.internal.events;

import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.WatchFailure;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Takes what a watch tells, on any thread, to a handler on the scheduler's own, one task an event, in order.
 *
 * @param <T> the objects' class
 */
final class Feed<T> implements EventSink<T> {
  private final Executor thread;
  private final ObjectHandler<T> handler;
  private final Watches watches;
  private final WatchState state;

  /** Hears of objects of one kind, on the scheduler's own thread. */
  interface ObjectHandler<T> {
    void added(T object);

    void updated(T oldObject, T newObject);

    void deleted(T last, boolean finalStateUnknown);
  }

  Feed(Executor thread, ObjectHandler<T> handler, Watches watches, WatchState state) {
    this.thread = thread;
    this.handler = handler;
    this.watches = watches;
    this.state = state;
  }

  @Override
  public void added(T object) {
    thread.execute(() -> handler.added(object));
  }

  @Override
  public void updated(T oldObject, T newObject) {
    thread.execute(() -> handler.updated(oldObject, newObject));
  }

  @Override
  public void deleted(T last, boolean finalStateUnknown) {
    thread.execute(() -> handler.deleted(last, finalStateUnknown));
  }

  @Override
  public void synced() {
    thread.execute(() -> watches.synced(state));
  }

  @Override
  public void interrupted(WatchFailure failure) {
    thread.execute(() -> watches.interrupted(state, failure));
  }

  @Override
  public void resumed() {
    thread.execute(() -> watches.resumed(state));
  }

  @Override
  public void stopped(@Nullable Throwable cause) {
    if (cause != null) {
      watches.stopped(state, cause);
    }
  }
}
