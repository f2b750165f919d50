package io.berth.scheduler;

import io.berth.framework.Timers;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.internal.ReducingSink;
import io.berth.scheduler.internal.runtime.SchedulingThread;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Views of the scheduler's services for one plugin. They {@linkplain PluginExceptions guard} the handlers and tasks that it passes in. */
record PluginCallbacks(String plugin, SchedulingThread thread) {
  <T> EventSink<T> guard(EventSink<T> sink) {
    if (sink instanceof ReducingSink<T> reducing) {
      return PluginExceptions.<ReducingSink<T>>guarding(plugin, PluginExceptions.EVENT_HANDLER, ReducingSink.class, reducing);
    }
    return PluginExceptions.guarding(plugin, PluginExceptions.EVENT_HANDLER, EventSink.class, sink);
  }

  <T> Informer<T> guard(Informer<T> informer) {
    return new Informer<>() {
      @Override
      public void addHandler(ResourceEventHandler<T> handler) {
        informer.addHandler(PluginExceptions.guarding(plugin, PluginExceptions.EVENT_HANDLER, ResourceEventHandler.class, handler));
      }

      @Override
      public @Nullable T get(String namespace, String name) {
        return informer.get(namespace, name);
      }

      @Override
      public List<T> list() {
        return informer.list();
      }

      @Override
      public List<T> list(String namespace) {
        return informer.list(namespace);
      }

      @Override
      public <K> Function<K, List<T>> index(Function<? super T, @Nullable K> key) {
        return informer.index(object -> PluginExceptions.<K>getOrNull(plugin, "the key of an index", () -> key.apply(object)));
      }

      @Override
      public boolean isAvailable() {
        return informer.isAvailable();
      }
    };
  }

  Timers guard(Timers timers) {
    return new Timers() {
      @Override
      public Timers.Timer schedule(Duration delay, Runnable task) {
        return timers.schedule(delay, () -> run(task));
      }

      @Override
      public Instant now() {
        return timers.now();
      }

      @Override
      public long nanoTime() {
        return timers.nanoTime();
      }

      @Override
      public boolean isVirtual() {
        return timers.isVirtual();
      }
    };
  }

  Executor guard(Executor executor) {
    return task -> executor.execute(() -> run(task));
  }

  /** The task may run on any thread, and failures are reported on the scheduler's. */
  private void run(Runnable task) {
    try {
      task.run();
    } catch (Exception e) {
      thread.execute(() -> thread.taskFailed(plugin, e));
    }
  }
}
