package io.berth.scheduler.internal.events;

import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.WatchFailure;
import io.berth.objects.internal.ObjectBounds;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes what a watch tells, on any thread, to a handler on the scheduler's own, one task an event, in order.
 * Each object gets its {@link ObjectBounds} first.
 *
 * @param <T> the objects' class
 */
final class Feed<T extends HasMetadata> implements EventSink<T> {
  private final Executor thread;
  private final ObjectHandler<T> handler;
  private final Watches watches;
  private final WatchState state;

  /** Hears of objects of one kind, on the scheduler's own thread. */
  interface ObjectHandler<T> {
    void added(T object);

    /** The old object is bounded only on request, since the handlers of pods and nodes have their own. */
    void updated(Supplier<T> oldObject, T newObject);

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
    T bounded = ObjectBounds.apply(object);
    thread.execute(() -> handler.added(bounded));
  }

  @Override
  public void updated(T oldObject, T newObject) {
    T after = ObjectBounds.apply(newObject);
    thread.execute(() -> handler.updated(() -> ObjectBounds.apply(oldObject), after));
  }

  @Override
  public void deleted(T last, boolean finalStateUnknown) {
    T bounded = ObjectBounds.apply(last);
    thread.execute(() -> handler.deleted(bounded, finalStateUnknown));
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
