package io.berth.scheduler.internal.cycle;

import io.berth.framework.PodWait;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.internal.DecisionLog;
import io.berth.framework.model.PodInfo;
import io.berth.scheduler.internal.holds.Holds;
import java.time.temporal.ChronoUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Publishes why a pod is held: in the log, in its condition, and in an event, which is what {@code kubectl describe pod} prints. */
final class HoldReporter implements Holds.Reporter {
  /** Users configure this logger by name. */
  private static final Logger LOG = LoggerFactory.getLogger("io.berth.scheduler.HeldPods");

  private final CycleContext context;
  private final PodStatusWriter statuses;

  HoldReporter(CycleContext context, PodStatusWriter statuses) {
    this.context = context;
    this.statuses = statuses;
  }

  @Override
  public void report(PodWait wait, Runnable onFailure) {
    PodInfo pod = context.pods().get(wait.pod().key());
    if (pod == null || !pod.uid().equals(wait.pod().uid()) || !pod.nodeName().isEmpty()) {
      return;
    }
    String cause = wait.message() + " (since ";
    String message = cause + wait.since().truncatedTo(ChronoUnit.SECONDS) + ")";
    if (LOG.isInfoEnabled()) {
      DecisionLog.at(Level.INFO, LOG, context.timers()).log("pod {} is {}", pod.key(), message.replaceAll("[\\p{Cc}\\p{Cf}]", " "));
    }
    // A pod with scheduling gates keeps the reason SchedulingGated, which the API server has set.
    if (pod.schedulingGates().isEmpty() && !statuses.isHeldSinceEarlierRun(pod, cause)) {
      context.cluster().event(pod, null, EventNote.normal(PodStatusWriter.HELD, "Scheduling", message, pod.schedulerName()));
      statuses.held(pod, message, onFailure);
      context.groupEvents().podWaits(pod, wait.message());
    }
  }
}
