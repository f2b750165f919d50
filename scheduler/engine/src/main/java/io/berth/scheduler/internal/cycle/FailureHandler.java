package io.berth.scheduler.internal.cycle;

import io.berth.framework.NominatingInfo;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.internal.ControlCharacters;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.model.PodInfo;
import io.berth.scheduler.internal.queue.Nominator;
import io.berth.scheduler.internal.queue.Rejection;
import io.berth.services.internal.base.DecisionLog;
import io.berth.services.internal.base.LoopFailures;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Ends an attempt that failed: the pod goes back to the queue, its nomination is noted, and an event and a condition tell why.
 *
 * <p>Source: pkg/scheduler/schedule_one.go (handleSchedulingFailure), v1.38.0-rc.0.
 */
final class FailureHandler {
  private static final Logger LOG = LoggerFactory.getLogger(FailureHandler.class);
  static final String UNSCHEDULABLE = "Unschedulable";
  private static final String SCHEDULER_ERROR = "SchedulerError";

  private final CycleContext context;
  private final PodStatusWriter statuses;
  final WaitReporter waits;
  private boolean closed;

  FailureHandler(CycleContext context, PodStatusWriter statuses) {
    this.context = context;
    this.statuses = statuses;
    this.waits = new WaitReporter(context, statuses);
  }

  /** From now on attempts that end late are no longer told to anybody. */
  void close() {
    closed = true;
    waits.close();
  }

  void failed(Attempt attempt, CycleFailure failure, NominatingInfo decided) {
    failed(attempt, failure, decided, null);
  }

  /** With one of the {@link FailureSignatures}, the attempt also stands for those of equal pods. */
  void failed(Attempt attempt, CycleFailure failure, NominatingInfo decided, @Nullable Object signature) {
    if (closed) {
      context.queue().done(attempt.uid());
      return;
    }
    PodInfo pod = attempt.pod();
    context
        .metrics()
        .schedulingAttempt(
            failure.unschedulable() ? "unschedulable" : "error",
            attempt.profile().name(),
            context.timers().nanoTime() - attempt.start());
    PodInfo latest = context.pods().get(pod.key());
    if (failure.unschedulable()) {
      LOG.debug("pod {} does not fit: {}", pod.key(), failure.message());
    } else if (failure.cause() == null && (latest == null || latest.terminating() || !latest.uid().equals(attempt.uid()))) {
      LOG.debug("pod {} was deleted during its attempt: {}", pod.key(), failure.message());
    } else {
      boolean isNews = !context.thread().wasReported(failure.cause()) && attempt.queued().takeTurnToLogError(context.timers().now());
      DecisionLog.at(isNews ? Level.ERROR : Level.DEBUG, LOG, context.timers()).setCause(failure.cause())
          .log("pod {} could not be scheduled and is retried: {}", pod.key(), ControlCharacters.forCondition(failure.message()));
    }
    if (latest == null || !latest.nodeName().isEmpty() || !latest.uid().equals(attempt.uid())) {
      LOG.debug("pod {} is gone, has a node or is another one by now, and does not go back to the queue", pod.key());
      context.queue().done(attempt.uid());
      return;
    }
    context.queue().addUnschedulableIfNotPresent(attempt.queued(), latest, failure.rejection(), signature);
    boolean blocked = context.queue().gateBySoleRejector(attempt.queued(), failure.rejection());
    String pinned = context.room().pinnedNode(attempt.uid());
    NominatingInfo nominating = pinned == null ? decided : NominatingInfo.override(pinned);
    nominate(attempt, latest, nominating);
    context.room().attemptFailed(latest);
    boolean explained = !blocked && failure.unschedulable() && context.refusals().isEnabledFor(latest)
        && LoopFailures.runForJob("the message", latest, () -> context.observer()
            .attemptFailed(latest, true, waits.failed(latest, failure, whyNoNodeIsNeeded(attempt, latest), nominating)));
    if (!explained) {
      waits.forget(latest.uid());
      context.observer().attemptFailed(latest, failure.unschedulable(), failure.message());
      tell(attempt, latest, failure, nominating, blocked);
    }
  }

  /** Returns a member that its group's cycle has left for a later turn. That is no failure, so nothing is reported. */
  void postponed(Attempt attempt, Rejection rejection) {
    PodInfo latest = closed ? null : context.pods().get(attempt.pod().key());
    if (latest == null) {
      context.queue().done(attempt.uid());
    } else {
      context.queue().addUnschedulableIfNotPresent(attempt.queued(), latest, rejection);
    }
  }

  /** Without a word the nomination stays as it is here, which may be ahead of the pod's status; unless that has changed meanwhile. */
  private void nominate(Attempt attempt, PodInfo latest, NominatingInfo nominating) {
    Nominator nominator = context.queue().nominator();
    if (nominating.mode() != NominatingInfo.Mode.NOOP) {
      nominator.addNominatedPod(latest, nominating);
    } else if (nominator.nominatedNode(latest.uid()) != null || !latest.nominatedNodeName().equals(attempt.pod().nominatedNodeName())) {
      nominator.updateNominatedPod(attempt.pod(), latest);
    }
    nominator.keepRoomForClaims(latest, attempt.state());
  }

  private void tell(Attempt attempt, PodInfo pod, CycleFailure failure, NominatingInfo nominating, boolean blocked) {
    context
        .cluster()
        .event(pod, null, EventNote.warning("FailedScheduling", "Scheduling", failure.message(), attempt.profile().name()));
    context.groupEvents().podWaits(pod, failure.message());
    if (blocked && PodStatusWriter.hasReason(pod, UNSCHEDULABLE)) { // an autoscaler would add nodes for the outdated reason
      statuses.notScheduled(pod, PodStatusWriter.HELD, failure.message(), nominating);
    } else if (blocked) {
      statuses.nominated(pod, nominating); // the condition follows if the hold lasts
    } else if (!failure.unschedulable()) {
      statuses.notScheduled(pod, SCHEDULER_ERROR, failure.message(), nominating);
    } else {
      String needless = whyNoNodeIsNeeded(attempt, pod);
      String message = withRemark(failure.message(), needless);
      statuses.notScheduled(pod, needless == null ? UNSCHEDULABLE : PodStatusWriter.HELD, message, nominating);
    }
  }

  static String withRemark(String message, @Nullable String remark) {
    return remark == null ? message : message + (message.endsWith(".") ? " " : ". ") + remark;
  }

  private static @Nullable String whyNoNodeIsNeeded(Attempt attempt, PodInfo pod) {
    for (PreEnqueuePlugin plugin : attempt.profile().plugins().preEnqueue()) {
      String answer = PluginExceptions.getOrNull(plugin.name(), "whyNoNodeIsNeeded", () -> plugin.whyNoNodeIsNeeded(pod));
      if (answer != null) {
        return answer;
      }
    }
    return null;
  }
}
