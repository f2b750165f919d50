package io.berth.scheduler.internal.events;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.WatchFailure;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.internal.ReducingSink;
import io.berth.objects.internal.ObjectBounds;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A watch that a plugin has opened while the scheduler runs. It calls the plugin's sink on the scheduler's thread until it is closed. */
final class ExtraWatch<T extends HasMetadata> implements ReducingSink<T>, ClusterEvents.Watch {
  final WatchScope<T> scope;
  private final EventSink<T> sink;
  private final Executor thread;
  private final Consumer<ExtraWatch<?>> onChange;
  private ClusterEvents.Watch source = () -> {};
  /** The delivered objects by namespace and name, if a {@link Hypothesis} may have to restore them. */
  private @Nullable Map<String, T> delivered;
  private volatile @Nullable WatchFailure failure;
  private boolean awaited;
  private boolean answered;
  private boolean closed;

  /** {@code onChange} is called when the watch is no longer awaited, and when it is closed. */
  ExtraWatch(WatchScope<T> scope, EventSink<T> sink, Executor thread, boolean awaited, Consumer<ExtraWatch<?>> onChange) {
    this.scope = scope;
    this.sink = sink;
    this.thread = thread;
    this.awaited = awaited;
    this.onChange = onChange;
  }

  void open(ClusterEvents cluster, boolean keepsObjects) {
    delivered = keepsObjects ? new HashMap<>() : null;
    source = cluster.watch(scope, this);
  }

  boolean isAwaited() {
    return awaited;
  }

  /** Returns whether the first list has arrived, or the server has refused it. */
  boolean isAnswered() {
    return answered;
  }

  /** Returns why no changes arrive, or {@code null}. Any thread. */
  @Nullable WatchFailure failure() {
    return failure;
  }

  /** Shows the sink an object of its scope at once, in place of the one with its name. {@code undo} receives the opposite events. */
  void suppose(HasMetadata any, Consumer<Runnable> undo) {
    if (!scope.kind().type().isInstance(any) || !scope.kind().describes(any)) {
      return;
    }
    T object = scope.kind().type().cast(any);
    T known = requireNonNull(delivered).get(key(object));
    if (known != null) {
      undo.accept(() -> sink.added(known));
      sink.deleted(known, false);
    }
    if (scope.contains(object)) {
      undo.accept(() -> sink.deleted(object, false));
      sink.added(object);
    }
  }

  private static String key(HasMetadata object) {
    return object.getMetadata().getNamespace() + "/" + object.getMetadata().getName();
  }

  private void deliver(T object, boolean exists, Runnable call) {
    post(() -> {
      if (delivered != null) {
        delivered.compute(key(object), (key, earlier) -> exists ? object : null);
      }
      call.run();
    });
  }

  boolean isClosed() {
    return closed;
  }

  @Override
  public T reduce(T object) {
    // The guard returns null after an exception.
    return sink instanceof ReducingSink<T> reducing ? requireNonNullElse(reducing.reduce(object), object) : object;
  }

  @Override
  public void added(T object) {
    T bounded = ObjectBounds.apply(object);
    deliver(bounded, true, () -> sink.added(bounded));
  }

  @Override
  public void updated(T oldObject, T newObject) {
    T before = ObjectBounds.apply(oldObject);
    T after = ObjectBounds.apply(newObject);
    deliver(after, true, () -> sink.updated(before, after));
  }

  @Override
  public void deleted(T last, boolean finalStateUnknown) {
    T bounded = ObjectBounds.apply(last);
    deliver(bounded, false, () -> sink.deleted(bounded, finalStateUnknown));
  }

  @Override
  public void synced() {
    post(() -> settle(sink::synced));
  }

  @Override
  public void interrupted(WatchFailure failure) {
    Runnable call = () -> {
      this.failure = failure;
      sink.interrupted(failure);
    };
    post(failure.reason() == WatchFailure.Reason.UNREACHABLE ? call : () -> settle(call));
  }

  @Override
  public void resumed() {
    post(() -> {
      failure = null;
      sink.resumed();
    });
  }

  @Override
  public void stopped(@Nullable Throwable cause) {
    if (cause != null) {
      post(() -> {
        failure = new WatchFailure(scope.kind(), WatchFailure.Reason.ERROR, "the watch has stopped: " + cause.getMessage());
        settle(() -> sink.stopped(cause));
      });
    }
  }

  /** The sink goes first, because it may open further watches that the first cycle has to wait for. */
  private void settle(Runnable call) {
    call.run();
    awaited = false;
    answered = true;
    onChange.accept(this);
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
