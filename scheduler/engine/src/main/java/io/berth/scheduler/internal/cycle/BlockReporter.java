package io.berth.scheduler.internal.cycle;

import io.berth.framework.PodWait;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.internal.ControlCharacters;
import io.berth.framework.model.PodInfo;
import io.berth.scheduler.internal.blocked.BlockedPods;
import io.berth.services.internal.base.DecisionLog;
import io.berth.services.internal.base.LoopFailures;
import java.time.temporal.ChronoUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Publishes why a pod is blocked: in the log, in its condition, and in an event, which is what {@code kubectl describe pod} prints. */
final class BlockReporter implements BlockedPods.Reporter {
  /** Users configure this logger by name. */
  private static final Logger LOG = LoggerFactory.getLogger("io.berth.scheduler.HeldPods");
  /** A stored format: a new leader keeps the time of a condition that has the same block before these words. */
  private static final String SINCE = " (since ";

  private final CycleContext context;
  private final PodStatusWriter statuses;
  private final WaitReporter waits;

  BlockReporter(CycleContext context, PodStatusWriter statuses, WaitReporter waits) {
    this.context = context;
    this.statuses = statuses;
    this.waits = waits;
    context.refusals().addListener((pod, refusal) -> context.holds().reasonChanged(pod.uid()));
    context.refusals().onRuleReasons(pod -> context.holds().reasonChanged(pod.uid()));
  }

  @Override
  public String describe(PodWait wait) {
    return LoopFailures.forJob("the message", wait.pod(), () -> describeWithCause(wait), wait::message);
  }

  private String describeWithCause(PodWait wait) {
    context.refusals().survey().check(wait.pod());
    return context.refusals().reasonOf(wait).introductionOfBlock().map(text -> text.before("is " + wait.message())).orElse(wait.message());
  }

  @Override
  public boolean postponesFigures(PodWait wait) {
    return context.refusals().isEnabledFor(wait.pod());
  }

  @Override
  public boolean foldsEvents(PodWait wait) {
    return context.refusals().foldsReports(wait.pod());
  }

  @Override
  public void report(PodWait wait, String text, boolean withEvent, Runnable onFailure) {
    PodInfo pod = context.pods().get(wait.pod().key());
    if (pod == null || !pod.uid().equals(wait.pod().uid()) || !pod.nodeName().isEmpty()) {
      return;
    }
    waits.forget(pod.uid());
    if (LOG.isInfoEnabled()) {
      DecisionLog.at(Level.INFO, LOG, context.timers())
          .log("pod {} is {}", pod.key(),
              ControlCharacters.forCondition(withSince(wait, wait.message()).replaceAll("[\\p{Cc}\\p{Cf}]", " ")));
    }
    String earlier = statuses.messageOfEarlierRun(pod);
    // Another release may have introduced the same block with other words.
    String message =
        earlier.contains(wait.message() + SINCE) ? text + earlier.substring(earlier.lastIndexOf(SINCE)) : withSince(wait, text);
    // A pod with scheduling gates keeps the reason SchedulingGated, which the API server has set.
    if (pod.schedulingGates().isEmpty() && !message.equals(earlier)) {
      if (withEvent) {
        renew(wait, text);
      }
      statuses.held(pod, message, onFailure);
      if (context.refusals().reasonOf(wait).beforeBlock().isPresent()) { // observers know the block's own reason already
        context.observer().reasonChanged(pod, text);
      }
    }
  }

  @Override
  public void renew(PodWait wait, String text) {
    PodInfo pod = wait.pod();
    if (pod.schedulingGates().isEmpty()) {
      context.cluster().event(pod, null, EventNote.normal(PodStatusWriter.HELD, "Scheduling", withSince(wait, text), pod.schedulerName()));
      context.groupEvents().podWaits(pod, text);
    }
  }

  private static String withSince(PodWait wait, String text) {
    return text + SINCE + wait.since().truncatedTo(ChronoUnit.SECONDS) + ")";
  }
}
