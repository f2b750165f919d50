package io.berth.scheduler.internal.events;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Whether the scheduler still sees what happens in its cluster, and has done what it had to. Thread-safe. */
public final class Health {
  private static final Logger LOG = LoggerFactory.getLogger(Health.class);

  private volatile @Nullable String problem;
  private volatile @Nullable String stall;
  private volatile boolean closed;

  /** What is wrong, or {@code null}. */
  public @Nullable String problem() {
    return problem;
  }

  /** Whether nothing is wrong. */
  public boolean isHealthy() {
    return problem == null;
  }

  /** A task has ended in the middle, so that nobody knows what the scheduler has left undone. */
  public void taskDied(Error cause) {
    String died = "a task has died: " + cause;
    if (!died.equals(problem)) { // a manual cycle and its task report the same error
      LOG.error("a task of the scheduler has died; no pod is placed any more", cause);
    }
    problem = died;
  }

  /** Records that the application's executor has refused a task, which may have been an event of the cluster. */
  public void taskLost(Exception refusal) {
    if (isHealthy()) {
      String lost = "the scheduler's executor is full or has ended, and has refused a task";
      LOG.error("{}; no pod is placed any more. Close the scheduler before its executor, or let it use its own threads", lost, refusal);
      problem = lost;
    }
  }

  /** Records that a plugin's start threw. */
  public void startFailed(String plugin, Exception cause) {
    LOG.error("plugin {} failed to start; no pod is placed", plugin);
    problem = "plugin " + plugin + " failed to start: " + cause;
  }

  /** Records that the cluster has thrown an exception instead of opening a watch. The watches are not opened a second time. */
  public void watchesNotOpened(Exception cause) {
    problem = "the watches could not be opened: " + cause;
  }

  /** Returns what has kept all cycles from running for long, or {@code null}. Unlike a problem, it may end. */
  public @Nullable String stall() {
    return stall;
  }

  /** Records and logs that no cycle can run. */
  public void stalled(String reason) {
    LOG.warn("{}", reason);
    stall = reason;
  }

  /** Records that cycles can run again. */
  public void resumed() {
    if (stall != null) {
      LOG.info("the plugin has answered, and scheduling goes on");
    }
    stall = null;
  }

  /** Records that the scheduler is closed, after which its owner may stop the sources of its watches. */
  public void closed() {
    closed = true;
  }

  /** A watch has ended for good: what the scheduler knows is no longer what is. */
  void watchStopped(String kind, Throwable cause) {
    if (closed) {
      return;
    }
    LOG.error("the watch of {} has stopped for good; no pod is placed any more", kind, cause);
    problem = "the watch of " + kind + " has stopped: " + cause.getMessage();
  }
}
