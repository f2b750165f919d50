package io.berth.scheduler;

import io.berth.framework.LifecycleExtensions;
import io.berth.framework.Plugin;
import io.berth.framework.cluster.ClusterSession;
import io.berth.framework.internal.PluginExceptions;
import io.berth.scheduler.internal.events.Health;
import io.berth.scheduler.internal.runtime.PluginClasses;
import io.berth.scheduler.internal.runtime.SchedulingThread;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The start and the end of a scheduler and its plugins. As the plugins' executor, it holds their tasks until the start and drops them
 * after the end. Thread-safe.
 */
final class Lifecycle implements Executor {
  private final SchedulingThread thread;
  private final List<Plugin> plugins = new ArrayList<>();
  private final Queue<Runnable> held = new ArrayDeque<>(); // guarded by this
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private boolean started; // guarded by this
  private boolean activated; // guarded by this
  private boolean released; // guarded by this
  private volatile boolean closed;
  private volatile boolean ending;
  private boolean pluginsStarted; // confined to the scheduler's thread

  Lifecycle(SchedulingThread thread) {
    this.thread = thread;
  }

  /** Registers a plugin while the scheduler is built. Profiles may share one instance. */
  @SuppressWarnings("ReferenceEquality") // equal plugins still own separate resources
  void add(Plugin plugin) {
    if (plugins.stream().noneMatch(known -> known == plugin)) {
      plugins.add(plugin);
    }
  }

  /** Returns the name of the plugin that threw the exception, or the empty string if its stack does not show that. */
  String thrower(Throwable thrown) {
    return new PluginClasses(plugins).thrower(thrown);
  }

  @Override
  public void execute(Runnable task) {
    synchronized (this) {
      if (!released) {
        held.add(task);
        return;
      }
    }
    if (!ended.isDone()) {
      thread.execute(task);
    }
  }

  /**
   * Releases the held tasks, and then runs each of the given ones once, unless the scheduler is closed by then.
   *
   * @param activate {@code null} for a standby
   */
  synchronized void start(Runnable openWatches, @Nullable Runnable activate) {
    if (closed) {
      throw new IllegalStateException("the scheduler is closed and cannot start again; build a new one");
    }
    boolean opens = !started;
    Runnable activation = activated ? null : activate;
    started = true;
    activated |= activate != null;
    while (!held.isEmpty()) {
      thread.execute(held.remove());
    }
    released = true;
    if (opens || activation != null) {
      thread.execute(() -> {
        if (activation != null && !closed) {
          activation.run();
        }
        if (opens && !closed) {
          openWatches.run();
        }
      });
    }
  }

  /** Starts the plugins, once. Called on the scheduler's thread. */
  void startPlugins(Health health) {
    if (pluginsStarted || closed) {
      return;
    }
    pluginsStarted = true;
    for (Plugin plugin : plugins) {
      try {
        if (plugin instanceof LifecycleExtensions extensions) {
          extensions.start();
        }
      } catch (Exception e) {
        PluginExceptions.report(plugin.name(), "start", e);
        health.startFailed(plugin.name(), e);
        return;
      }
    }
  }

  /** Marks the scheduler as closed, and at the first call posts the task that stops the engine and leads to the {@link #end}. */
  void close(Runnable closingTask) {
    if (markClosed()) {
      thread.executeClosingTask(() -> {
        ending = true;
        closingTask.run();
      });
    }
  }

  /** Closes, on the caller's thread, what a failed build has made. */
  void abandon(ClusterSession session, Runnable releaseResources) {
    markClosed();
    end(session, releaseResources);
  }

  /** Returns whether the closing task has begun. */
  boolean isEnding() {
    return ending;
  }

  private synchronized boolean markClosed() {
    boolean first = !closed;
    closed = true;
    return first;
  }

  /** Stops the writes, closes the plugins and releases the resources. */
  void end(ClusterSession session, Runnable releaseResources) {
    CompletionStage<Void> writesEnded = session.stopWrites();
    try {
      closePlugins();
      releaseResources.run();
    } finally {
      writesEnded.whenComplete((nothing, failure) -> ended.complete(null));
    }
  }

  private void closePlugins() {
    for (int i = plugins.size() - 1; i >= 0; i--) {
      if (plugins.get(i) instanceof AutoCloseable closeable) {
        try {
          closeable.close();
        } catch (Exception e) {
          PluginExceptions.report(plugins.get(i).name(), "close", e);
        }
      }
    }
  }

  /** Returns whether the scheduler has ever been started, other than as a standby. */
  synchronized boolean wasActivated() {
    return activated;
  }

  boolean isClosed() {
    return closed;
  }

  CompletionStage<Void> ended() {
    return ended.minimalCompletionStage();
  }
}
