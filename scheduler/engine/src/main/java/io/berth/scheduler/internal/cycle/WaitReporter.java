package io.berth.scheduler.internal.cycle;

import io.berth.framework.NominatingInfo;
import io.berth.framework.Timers;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.model.PodInfo;
import io.berth.scheduler.internal.blocked.PublishedMessage;
import io.berth.scheduler.internal.queue.QueueEntry;
import io.berth.scheduler.internal.queue.QueuePlace;
import io.berth.scheduler.internal.queue.Rejection;
import io.berth.services.internal.base.LoopFailures;
import io.berth.services.internal.waiting.Refusals;
import io.berth.services.internal.waiting.Remedy;
import io.berth.services.internal.waiting.WaitReason;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Publishes why a pod has found no node, in the profiles that keep {@link Refusals}. The message joins that record with the text of the
 * pod's last cycle, and is written when either changes.
 *
 * <ul>
 *   <li>Other words are published at once. Other figures alone are published at most every five minutes.
 *   <li>After an hour of waiting, only another deciding cause or turn is published at once, and all else every half hour.
 *   <li>A cycle that awaits the answer of a remedy does not replace the text of the cycle before it, nor that of an earlier leader.
 *   <li>An unchanged message is not written again, except that its event is renewed before it expires.
 * </ul>
 *
 * <p>Where {@linkplain Refusals#foldsReports reports are folded}, a pod's first message waits for such an answer, for at most ten seconds.
 * Otherwise nearly every pod costs two reports. Also, only another cause or turn makes a new event there.
 *
 * <p>The later messages need no timer, since each waiting pod is retried every few minutes. A pod that follows an equal one gets its
 * first answer at once, and any later one only then. Otherwise one change could cost thousands of writes.
 */
final class WaitReporter {
  private static final Duration FIRST_ANSWER_PATIENCE = Duration.ofSeconds(10);
  /** One round may answer a whole backlog, and cycles should not wait for all its messages. */
  private static final int MOST_PODS_IN_A_TASK = 100;

  private final CycleContext context;
  private final PodStatusWriter statuses;
  private final Refusals refusals;
  private final Map<String, Report> byUid = new HashMap<>();
  private final Map<String, PodInfo> changed = new LinkedHashMap<>();

  private static final class Report {
    final PublishedMessage published = new PublishedMessage();
    WaitReason publishedReason = WaitReason.NONE;
    boolean publishedAskedForNode;
    CycleFailure cycle;
    /** The end of a delay or protection that the text of that cycle may name. */
    Instant cycleOutdatedAt = Instant.MAX;
    @Nullable String whyNoNodeIsNeeded;
    /** Set while the first message waits for the answer of a remedy. */
    Timers.@Nullable Timer firstMessageDue;
    boolean hasWaitedForAnswer;
    /** True until the pod is reported with an answer of each remedy that it has asked. */
    boolean lacksFirstAnswer = true;

    Report(CycleFailure cycle) {
      this.cycle = cycle;
    }

    void stopTimer() {
      if (firstMessageDue != null) {
        firstMessageDue.cancel();
        firstMessageDue = null;
      }
    }
  }

  WaitReporter(CycleContext context, PodStatusWriter statuses) {
    this.context = context;
    this.statuses = statuses;
    this.refusals = context.refusals();
    refusals.onWaitEnded(this::forget);
    refusals.addListener((pod, refusal) -> publishLater(pod));
    refusals.onRuleReasons(this::publishLater);
  }

  /** Reports a failed cycle, and returns the message that the pod shows now. */
  String failed(PodInfo pod, CycleFailure failure, @Nullable String whyNoNodeIsNeeded, NominatingInfo nominating) {
    boolean isProvisional = isProvisional(pod);
    Report report = byUid.computeIfAbsent(pod.uid(), uid -> new Report(failure));
    boolean wasOutdated = !context.timers().now().isBefore(report.cycleOutdatedAt);
    if (report.lacksFirstAnswer || !isProvisional || wasOutdated) {
      report.cycle = failure;
      report.cycleOutdatedAt = nextEndOfDelay(pod);
      Rejection rejection = failure.rejection();
      refusals.record(pod, Remedy.PLACEMENT,
          refusals.survey().ofPlacement(pod, rejection.unschedulablePlugins(), rejection.resolvablePlugins(), context.cache().snapshot()));
    }
    report.whyNoNodeIsNeeded = whyNoNodeIsNeeded;
    changed.remove(pod.uid());
    if (isProvisional && report.published.text().isEmpty() && whyNoNodeIsNeeded == null
        && PodStatusWriter.hasReason(pod, FailureHandler.UNSCHEDULABLE)) {
      statuses.nominated(pod, nominating);
      return PodStatusWriter.messageOf(pod);
    }
    if (isProvisional && refusals.foldsReports(pod) && report.published.text().isEmpty() && !report.hasWaitedForAnswer) {
      postponeFirstMessage(pod, report);
      statuses.nominated(pod, nominating);
      return compose(pod, refusals.reasonOf(pod), report);
    }
    if (isProvisional && wasOutdated) { // the last answers name that delay too, and the next ones are published when they come
      statuses.nominated(pod, nominating);
      return compose(pod, WaitReason.NONE, report);
    }
    reword(pod, report);
    sendEventsIfDue(pod, report);
    writeCondition(pod, report, nominating); // also repeats a write that has failed
    return report.published.text();
  }

  private Instant nextEndOfDelay(PodInfo pod) {
    return refusals.lastAnswers(pod, Remedy.PREEMPTION, Remedy.EVICTION).stream().filter(answer -> answer.kind().isTimed())
        .flatMap(answer -> Stream.ofNullable(answer.until())).filter(context.timers().now()::isBefore).min(Instant::compareTo)
        .orElse(Instant.MAX);
  }

  private boolean isProvisional(PodInfo pod) {
    return refusals.awaitsAnswer(pod) && context.room().reservationOf(pod) == null;
  }

  private void postponeFirstMessage(PodInfo pod, Report report) {
    if (report.firstMessageDue == null) {
      report.firstMessageDue = context.timers().schedule(FIRST_ANSWER_PATIENCE, () -> context.thread().execute(() -> {
        report.firstMessageDue = null;
        report.hasWaitedForAnswer = true;
        if (report.equals(byUid.get(pod.uid())) && report.published.text().isEmpty() && isQueued(pod)) {
          publish(pod, report);
        }
      }));
    }
  }

  /** A pod in flight is being bound, or has a cycle, which reports by itself if it fails. */
  private boolean isQueued(PodInfo pod) {
    QueueEntry entry = context.queue().view().find(pod.uid());
    return entry != null && entry.place() != QueuePlace.IN_FLIGHT;
  }

  /** Must be called when a pod gets its condition from elsewhere. */
  void forget(String uid) {
    Optional.ofNullable(byUid.remove(uid)).ifPresent(Report::stopTimer);
  }

  void close() {
    byUid.values().forEach(Report::stopTimer);
    byUid.clear();
  }

  private void publishLater(PodInfo pod) {
    if (byUid.containsKey(pod.uid()) && changed.put(pod.uid(), pod) == null && changed.size() == 1) {
      context.thread().execute(this::publishChanges);
    }
  }

  private void publishChanges() {
    List<PodInfo> pods = changed.values().stream().limit(MOST_PODS_IN_A_TASK).toList();
    pods.forEach(pod -> changed.remove(pod.uid()));
    if (!changed.isEmpty()) {
      context.thread().execute(this::publishChanges);
    }
    for (PodInfo known : pods) {
      Report report = byUid.get(known.uid());
      if (report != null && isToldAtOnce(known, report)) {
        publish(known, report);
      }
    }
  }

  private void publish(PodInfo known, Report report) {
    PodInfo pod = context.pods().get(known.key());
    if (pod != null && LoopFailures.forJob("the message", pod, () -> reword(pod, report), () -> false)) {
      sendEventsIfDue(pod, report);
      writeCondition(pod, report, NominatingInfo.NOOP);
      context.observer().reasonChanged(pod, report.published.text());
    }
  }

  /** A pod that is sure to have a cycle is told there. A follower is told only of its first answer. */
  private boolean isToldAtOnce(PodInfo pod, Report report) {
    if (!context.queue().view().mayRestWithoutCycle(pod.uid()) || (report.published.text().isEmpty() && isProvisional(pod))) {
      return false;
    }
    return report.lacksFirstAnswer || context.queue().view().leaderOf(pod.uid()) == null;
  }

  /** Returns the pod's message with its latest figures, which its condition may not have yet. */
  Optional<String> latestMessage(PodInfo pod) {
    return Optional.ofNullable(byUid.get(pod.uid())).map(report -> compose(pod, refusals.reasonOf(pod), report));
  }

  private String compose(PodInfo pod, WaitReason reason, Report report) {
    String message = reason.message(report.cycle.message(), report.cycle.endsWithClause(), report.lacksFirstAnswer && isProvisional(pod));
    return FailureHandler.withRemark(message, report.whyNoNodeIsNeeded);
  }

  /** Composes the message, and returns whether it replaces the published one. */
  private boolean reword(PodInfo pod, Report report) {
    report.lacksFirstAnswer &= isProvisional(pod);
    refusals.survey().check(pod);
    WaitReason reason = refusals.reasonOf(pod);
    String message = compose(pod, reason, report);
    Instant now = context.timers().now();
    // The names of held nodes may look like figures.
    if (message.equals(report.published.text())
        || (report.published.postpones(message, now) && reason.hasSameTurn(report.publishedReason))) {
      return false;
    }
    boolean asksForNode = report.whyNoNodeIsNeeded == null;
    if (report.published.postponesDetails(now) && reason.hasSameCauseAndTurn(report.publishedReason)
        && asksForNode == report.publishedAskedForNode) {
      return false;
    }
    boolean isSameWait = asksForNode == report.publishedAskedForNode && (reason.hasSameCauseAndTurn(report.publishedReason)
        || (report.published.hasWordsOf(message) && reason.hasSameTurn(report.publishedReason)));
    report.stopTimer();
    report.publishedReason = reason;
    report.publishedAskedForNode = asksForNode;
    report.published.set(message, now, isSameWait && refusals.foldsReports(pod));
    return true;
  }

  private void sendEventsIfDue(PodInfo pod, Report report) {
    if (!report.published.renewEvent(context.timers().now())) {
      return;
    }
    context.cluster().event(pod, null, EventNote.warning("FailedScheduling", "Scheduling", report.published.text(), pod.schedulerName()));
    context.groupEvents().podWaits(pod, report.published.text());
  }

  /** A pod with a deferred resize is scheduled, and has only the event. */
  private void writeCondition(PodInfo pod, Report report, NominatingInfo nominating) {
    if (pod.nodeName().isEmpty()) {
      String reason = report.whyNoNodeIsNeeded == null ? FailureHandler.UNSCHEDULABLE : PodStatusWriter.HELD;
      statuses.notScheduled(pod, reason, report.published.text(), nominating);
    }
  }
}
