package io.berth.scheduler.internal.events;

import io.berth.framework.NominationLoss;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.ResizeEvaluation;
import io.berth.scheduler.internal.queue.QueueEvents;
import io.berth.scheduler.internal.queue.SchedulingQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a bound pod in the queue for as long as its deferred resize awaits evaluation. Called after the cache has been updated.
 *
 * <pre>
 * running ──kubelet defers──► queued ──fits──► evaluated ──kubelet grants──► running
 *                             │ ▲  ▲               │
 *        preempts, and waits  └─┘  └───────────────┘ new spec, or the kubelet removes the condition
 * </pre>
 *
 * <p>Source: pkg/scheduler/eventhandlers.go (addPod, updatePod, deletePod), v1.38.0-rc.0.
 */
public final class DeferredResizes {
  private final SchedulingQueue queue;
  private final PodChanges changes;
  private final Set<String> schedulerNames;
  private final PodReactions.Interruption interruption;
  private final EventMeter meter;

  /** Creates the handler for the profiles of these names. */
  public DeferredResizes(
      SchedulingQueue queue, PodChanges changes, Set<String> schedulerNames, PodReactions.Interruption interruption, EventMeter meter) {
    this.queue = queue;
    this.changes = changes;
    this.schedulerNames = Set.copyOf(schedulerNames);
    this.interruption = interruption;
    this.meter = meter;
  }

  /** Handles a change of any pod; {@code null} stands for a pod that does not exist. */
  void changed(@Nullable PodInfo before, @Nullable PodInfo after) {
    if (before != null && belongsInQueue(before)) {
      if (after != null && belongsInQueue(after)) {
        queue.update(before, after, changes.between(before, after, true));
      } else {
        queue.delete(before, NominationLoss.BOUND);
        interruption.waitingPodGone(before);
      }
    } else if (after != null && belongsInQueue(after)) {
      long start = meter.start();
      queue.add(after);
      meter.handled(QueueEvents.ASSIGNED_POD_RESIZE, start);
    }
  }

  private boolean belongsInQueue(PodInfo pod) {
    return ResizeEvaluation.isPending(pod) && schedulerNames.contains(pod.schedulerName());
  }
}
