package io.berth.scheduler.internal.cycle;

import io.berth.framework.NominatingInfo;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.ResizeEvaluation;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Ends the attempt of a pod with a deferred resize. The pod has its node, so it is neither assumed nor nominated, and its condition
 * PodScheduled does not change.
 *
 * <p>Source: pkg/scheduler/schedule_one.go (bindingCycle, handleSchedulingFailure), v1.38.0-rc.0.
 */
final class ResizeOutcomes {
  private static final Logger LOG = LoggerFactory.getLogger(ResizeOutcomes.class);

  private final CycleContext context;
  private final WaitReporter waits;
  private final BooleanSupplier closed;

  ResizeOutcomes(CycleContext context, WaitReporter waits, BooleanSupplier closed) {
    this.context = context;
    this.waits = waits;
    this.closed = closed;
  }

  /** Runs Bind, which reports that the new size fits. The pod stays in flight until that is written. */
  void fits(Attempt attempt) {
    attempt.profile().runBindPlugins(attempt.state(), attempt.pod(), attempt.pod().nodeName(), status -> {
      if (status.isSuccess()) {
        context.queue().done(attempt.uid());
      } else {
        failed(attempt, CycleFailure.error(status));
      }
    });
  }

  /** Returns the pod to the queue and records the cause in an event, unless the resize no longer needs the scheduler. */
  void failed(Attempt attempt, CycleFailure failure) {
    context.room().attemptFailed(attempt.pod());
    PodInfo latest = context.pods().get(attempt.pod().key());
    if (closed.getAsBoolean() || latest == null || !ResizeEvaluation.isPending(latest)) {
      context.queue().done(attempt.uid());
    } else if (context.queue().addUnschedulableIfNotPresent(attempt.queued(), latest, failure.rejection())) {
      LOG.atLevel(failure.unschedulable() ? Level.DEBUG : Level.ERROR)
          .setCause(failure.cause())
          .log("the resize of pod {} stays deferred: {}", latest.key(), failure.message());
      if (failure.unschedulable() && context.refusals().isEnabledFor(latest)) {
        waits.failed(latest, failure, null, NominatingInfo.NOOP);
      } else {
        EventNote note = EventNote.warning("FailedScheduling", "Scheduling", failure.message(), latest.schedulerName());
        context.cluster().event(latest, null, note);
      }
    }
  }
}
