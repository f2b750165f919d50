package io.berth.services.internal.guard;

import io.berth.framework.Timers;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which thread acts as the scheduler's thread: the one that runs its current task, or ran its last. So an executor may move from
 * thread to thread, and a program that runs the tasks itself may call the scheduler between them. Thread-safe.
 */
public final class ThreadConfinement {
  private volatile @Nullable Thread owner;

  /** The role that the owner plays for the moment, in a test that runs everything on one executor. */
  private volatile @Nullable Role role;

  /** A role names its thread, because on a pool the scheduler's next task may begin on another thread while the role lasts. */
  private record Role(Thread player, String description) {}

  /** Creates a confinement that accepts every thread until the first {@link #claim}. */
  public ThreadConfinement() {}

  /** Makes the calling thread the scheduler's thread. */
  public void claim() {
    if (!Thread.currentThread().equals(owner)) {
      owner = Thread.currentThread();
    }
    if (role != null) { // an executor without threads runs the scheduler's task inside the timer that submits it
      role = null;
    }
  }

  /** Returns a description of the calling thread, or {@code null} if it is the scheduler's thread. */
  @Nullable String foreignCaller() {
    Thread expected = owner;
    Thread caller = Thread.currentThread();
    if (expected != null && !expected.equals(caller)) {
      return "thread \"" + caller.getName() + "\"";
    }
    Role played = role;
    return played != null && played.player.equals(caller) ? played.description : null;
  }

  /** Returns an executor whose tasks never count as running on the scheduler's thread, as is true in production. */
  public Executor foreign(Executor executor) {
    return task -> executor.execute(() -> runAs("a task of workExecutor()", task));
  }

  /** Returns timers whose tasks never count as running on the scheduler's thread, as is true in production. */
  public Timers foreignTimers(Timers timers) {
    return new Timers() {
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

      @Override
      public Timer schedule(Duration delay, Runnable task) {
        return timers.schedule(delay, () -> runAs("a task of timers()", task));
      }
    };
  }

  private void runAs(String description, Runnable task) {
    if (foreignCaller() != null) {
      task.run();
      return;
    }
    role = new Role(Thread.currentThread(), description);
    try {
      task.run();
    } finally {
      role = null;
    }
  }
}
