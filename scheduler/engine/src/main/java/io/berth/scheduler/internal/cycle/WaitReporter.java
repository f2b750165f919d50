package io.berth.scheduler.internal.cycle;

import io.berth.framework.NominatingInfo;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.internal.refusals.Refusals;
import io.berth.framework.model.PodInfo;
import io.berth.scheduler.internal.holds.Holds;
import io.berth.scheduler.internal.queue.QueueEntry;
import io.berth.scheduler.internal.queue.QueuePlace;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Publishes why a pod has found no node, in the profiles that keep {@link Refusals}. The message joins that record with the text of the
 * pod's last cycle, and is written when either changes.
 *
 * <ul>
 *   <li>Other words are published at once. Other figures alone are published at most every five minutes.
 *   <li>A cycle that awaits the answer of a remedy does not replace the text of the cycle before it.
 *   <li>An unchanged message is not written again, except that its event is renewed before it expires.
 * </ul>
 *
 * <p>That needs no timer, since each waiting pod is retried every few minutes. A pod that follows an equal one gets its new message only
 * then. Otherwise one change could cost thousands of writes.
 */
final class WaitReporter {
  private static final Duration BETWEEN_FIGURES = Duration.ofMinutes(5);
  private static final Pattern BETWEEN_WORDS = Pattern.compile("[ ,.;]+");

  private final CycleContext context;
  private final PodStatusWriter statuses;
  private final Refusals refusals;
  private final Map<String, Report> byUid = new HashMap<>();
  private final Map<String, PodInfo> changed = new LinkedHashMap<>();

  private static final class Report {
    String ofCycle = "";
    @Nullable String whyNoNodeIsNeeded;
    String published = "";
    Instant publishedAt = Instant.MIN;
    Instant eventAt = Instant.MIN;
  }

  WaitReporter(CycleContext context, PodStatusWriter statuses) {
    this.context = context;
    this.statuses = statuses;
    this.refusals = context.refusals();
    refusals.addListener((pod, refusal) -> publishLater(pod));
  }

  /** Reports a failed cycle, and returns the message that the pod shows now. */
  String failed(PodInfo pod, CycleFailure failure, @Nullable String whyNoNodeIsNeeded, NominatingInfo nominating) {
    Report report = byUid.computeIfAbsent(pod.uid(), uid -> new Report());
    if (report.ofCycle.isEmpty() || !refusals.awaitsAnswer(pod) || context.room().reservationOf(pod) != null) {
      report.ofCycle = failure.message();
    }
    report.whyNoNodeIsNeeded = whyNoNodeIsNeeded;
    changed.remove(pod.uid());
    if (reword(pod, report) || !context.timers().now().isBefore(report.eventAt.plus(Holds.EVENT_RENEWAL))) {
      sendEvents(pod, report);
    }
    writeCondition(pod, report, nominating); // also repeats a write that has failed
    return report.published;
  }

  /** Must be called when a pod no longer waits, or gets its condition from elsewhere. */
  void forget(String uid) {
    byUid.remove(uid);
  }

  void close() {
    byUid.clear();
  }

  private void publishLater(PodInfo pod) {
    if (byUid.containsKey(pod.uid()) && changed.put(pod.uid(), pod) == null && changed.size() == 1) {
      context.thread().execute(this::publishChanges);
    }
  }

  private void publishChanges() {
    List<PodInfo> pods = List.copyOf(changed.values());
    changed.clear();
    for (PodInfo known : pods) {
      Report report = byUid.get(known.uid());
      PodInfo pod = context.pods().get(known.key());
      if (report != null && pod != null && restsAlone(known) && reword(pod, report)) {
        sendEvents(pod, report);
        writeCondition(pod, report, NominatingInfo.NOOP);
        context.observer().reasonChanged(pod, report.published);
      }
    }
  }

  /** Returns whether the pod follows no other, and is not about to have a cycle. */
  private boolean restsAlone(PodInfo pod) {
    QueueEntry entry = context.queue().view().find(pod.uid());
    return entry != null && entry.place() == QueuePlace.UNSCHEDULABLE && context.queue().view().leaderOf(pod.uid()) == null;
  }

  /** Composes the message, and returns whether it replaces the published one. */
  private boolean reword(PodInfo pod, Report report) {
    String message = FailureHandler.withRemark(refusals.reasonOf(pod).message(report.ofCycle), report.whyNoNodeIsNeeded);
    Instant now = context.timers().now();
    boolean figuresMustWait = now.isBefore(report.publishedAt.plus(BETWEEN_FIGURES));
    if (message.equals(report.published) || (figuresMustWait && words(message).equals(words(report.published)))) {
      return false;
    }
    report.published = message;
    report.publishedAt = now;
    return true;
  }

  /** Returns the words without figures and times. Their order does not count, since upstream sorts its reasons by their figures. */
  private static Set<String> words(String message) {
    return BETWEEN_WORDS.splitAsStream(message).filter(word -> !word.isEmpty() && !Character.isDigit(word.charAt(0)))
        .collect(Collectors.toSet());
  }

  private void sendEvents(PodInfo pod, Report report) {
    report.eventAt = context.timers().now();
    context.cluster().event(pod, null, EventNote.warning("FailedScheduling", "Scheduling", report.published, pod.schedulerName()));
    context.groupEvents().podWaits(pod, report.published);
  }

  /** A pod with a deferred resize is scheduled, and has only the event. */
  private void writeCondition(PodInfo pod, Report report, NominatingInfo nominating) {
    if (pod.nodeName().isEmpty()) {
      String reason = report.whyNoNodeIsNeeded == null ? FailureHandler.UNSCHEDULABLE : PodStatusWriter.HELD;
      statuses.notScheduled(pod, reason, report.published, nominating);
    }
  }
}
