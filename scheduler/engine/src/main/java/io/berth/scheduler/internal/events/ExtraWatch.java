package io.berth.scheduler.internal.events;

import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.WatchFailure;
import io.berth.framework.cluster.WatchScope;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A watch that a plugin has opened while the scheduler runs. It calls the plugin's sink on the scheduler's thread until it is closed. */
final class ExtraWatch<T extends HasMetadata> implements EventSink<T>, ClusterEvents.Watch {
  private final EventSink<T> sink;
  private final Executor thread;
  private final Consumer<ExtraWatch<?>> onChange;
  private ClusterEvents.Watch source = () -> {};
  private boolean awaited;
  private boolean answered;
  private boolean closed;

  /** {@code onChange} is called when the watch is no longer awaited, and when it is closed. */
  ExtraWatch(EventSink<T> sink, Executor thread, boolean awaited, Consumer<ExtraWatch<?>> onChange) {
    this.sink = sink;
    this.thread = thread;
    this.awaited = awaited;
    this.onChange = onChange;
  }

  void open(ClusterEvents cluster, WatchScope<T> scope) {
    source = cluster.watch(scope, this);
  }

  boolean isAwaited() {
    return awaited;
  }

  /** Returns whether the first list has arrived, or the server has refused it. */
  boolean isAnswered() {
    return answered;
  }

  boolean isClosed() {
    return closed;
  }

  @Override
  public void added(T object) {
    post(() -> sink.added(object));
  }

  @Override
  public void updated(T oldObject, T newObject) {
    post(() -> sink.updated(oldObject, newObject));
  }

  @Override
  public void deleted(T last, boolean finalStateUnknown) {
    post(() -> sink.deleted(last, finalStateUnknown));
  }

  @Override
  public void synced() {
    post(() -> settle(sink::synced));
  }

  @Override
  public void interrupted(WatchFailure failure) {
    Runnable call = () -> sink.interrupted(failure);
    post(failure.reason() == WatchFailure.Reason.UNREACHABLE ? call : () -> settle(call));
  }

  @Override
  public void resumed() {
    post(sink::resumed);
  }

  @Override
  public void stopped(@Nullable Throwable cause) {
    if (cause != null) {
      post(() -> settle(() -> sink.stopped(cause)));
    }
  }

  /** The sink goes first, because it may open further watches that the first cycle has to wait for. */
  private void settle(Runnable call) {
    try {
      call.run();
    } finally {
      awaited = false;
      answered = true;
      onChange.accept(this);
    }
  }

  private void post(Runnable call) {
    thread.execute(() -> {
      if (!closed) {
        call.run();
      }
    });
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      source.close();
      sink.stopped(null);
      onChange.accept(this);
    }
  }
}
