package io.berth.scheduler;

import io.berth.framework.PodWait;
import io.berth.framework.model.PodInfo;

/**
 * Hears what becomes of each waiting pod, for whoever tells its story: a timeline, a trace, a debugger. Called on the scheduler's own
 * thread, in the order in which things happen, and only from there; what is handed over may be kept. It must be quick, and may neither
 * throw nor change anything. Has no counterpart upstream, whose metrics know of no single pod.
 */
public interface SchedulingObserver {
  /** Hears nothing. */
  SchedulingObserver NONE = new SchedulingObserver() {};

  /**
   * The pod was put into a place of the queue.
   *
   * @param place never {@link PendingPod.Place#IN_FLIGHT}
   * @param event the label of what brought it there, as in the metric {@code scheduler_queue_incoming_pods_total}
   */
  default void queued(PodInfo pod, PendingPod.Place place, String event) {}

  /**
   * Called when a plugin begins to hold a pod, and when the plugins or their reasons change. A hold in PreBind, which is routine for
   * pods with claims, is passed on only once it has lasted five seconds.
   */
  default void held(PodWait wait) {}

  /**
   * The pod was popped, and its cycle begins; {@link Scheduler#explain} may be asked from here, and tells what the cycle will see.
   *
   * @param attempt 1 for the pod's first cycle
   */
  default void cycleBegins(PodInfo pod, int attempt) {}

  /**
   * An attempt has failed; it is told where the pod waits before this is. {@link Scheduler#explain} may be asked from here, and tells what
   * the cycle saw, but for what it has changed itself by preemption.
   *
   * @param unschedulable whether the pod does not fit, rather than something being broken
   * @param message what the pod's condition says
   */
  default void attemptFailed(PodInfo pod, boolean unschedulable, String message) {}

  /** Called when a waiting pod gets a new message outside of its cycle. Only profiles with queues, backfill or plans do that. */
  default void reasonChanged(PodInfo pod, String message) {}

  /**
   * Called when the watch shows that a waiting pod has a node, whichever client has bound it. This or {@link #deleted} is the last call for
   * a pod, so a trace can end its span here. Pods that still wait when the scheduler closes get neither.
   */
  default void bound(PodInfo pod) {}

  /** Called when a waiting pod is deleted, has ended, or is replaced by another of its name. Not called for a pod that was bound. */
  default void deleted(PodInfo pod) {}

  /**
   * Called when a plugin, or a task that it has posted, throws an exception, fails a stage with one, or answers {@code null}. The
   * scheduler goes on. A status that a plugin returns is no exception, even if it is an error.
   *
   * @param plugin the plugin's name, or empty if the exception's stack does not show it
   */
  default void pluginThrew(String plugin, Throwable exception) {}
}
