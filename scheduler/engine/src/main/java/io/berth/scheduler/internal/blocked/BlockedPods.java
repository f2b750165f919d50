package io.berth.scheduler.internal.blocked;

import io.berth.framework.PodWait;
import io.berth.framework.PodWait.Stage;
import io.berth.framework.Timers;
import io.berth.framework.model.PodInfo;
import io.berth.scheduler.SchedulingObserver;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The record of which plugins block which pods, why, and since when. Every view and report reads it. Owned by the scheduler's thread. */
public final class BlockedPods {
  /**
   * The delay of the first report, and the least time between two. A report updates the pod, which may run PreEnqueue again: without
   * the interval a reason that differs on every call would be written in a tight loop.
   */
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);

  /** The pause after a failed report doubles this many times at most. */
  private static final int MAX_DOUBLINGS = 6;

  private final Map<String, BlockedPod> byUid = new LinkedHashMap<>();
  private final Timers timers;
  private final Executor thread;
  private final SchedulingObserver observer;
  private @Nullable Reporter reporter;
  private boolean reporting;

  /** A receiver of blocks that last. */
  public interface Reporter {
    /** Returns the block in words. */
    String describe(PodWait wait);

    /** Returns whether a change of figures alone is published only every few minutes. */
    boolean postponesFigures(PodWait wait);

    /** Returns whether a message with other figures alone makes no event. */
    boolean foldsEvents(PodWait wait);

    /** Publishes the block; runs {@code onFailure} on the scheduler's thread if that has to be repeated. */
    void report(PodWait wait, String text, boolean withEvent, Runnable onFailure);

    /** Sends the event of a block that lasts again. */
    void renew(PodWait wait, String text);
  }

  /** Creates an empty record that reports nothing yet. */
  public BlockedPods(Timers timers, Executor thread, SchedulingObserver observer) {
    this.timers = timers;
    this.thread = thread;
    this.observer = observer;
  }

  /** Sets the reporter, before the first block. */
  public void reportTo(Reporter value) {
    reporter = value;
  }

  /** Starts the reports. Until the first lists are complete, a plugin may block a pod for an object that merely has not arrived yet. */
  public void startReporting() {
    reporting = true;
    byUid.values().forEach(BlockedPod::scheduleReport);
  }

  /** Records that exactly these plugins block the pod now, for these reasons. */
  public void hold(PodInfo pod, Stage stage, Map<String, String> reasons) {
    BlockedPod block = byUid.computeIfAbsent(pod.uid(), uid -> new BlockedPod(PodWait.held(pod, stage, timers.now(), Map.of())));
    if (block.state.stage() != stage || !block.state.holds().equals(reasons)) {
      block.change(PodWait.held(pod, stage, block.state.since(), reasons));
    } else if (reporter != null && block.reported.renewEvent(timers.now())) { // the scheduling queue checks its gates every few minutes
      reporter.renew(block.state, block.reported.text());
    }
  }

  /** Has the pod's block, if it has one, described again. */
  public void reasonChanged(String uid) {
    BlockedPod block = byUid.get(uid);
    if (block != null) {
      block.scheduleReport();
    }
  }

  /** Replaces the reason of a plugin that blocks the pod; {@code null} removes the plugin. Ignores other plugins and pods. */
  public void update(String uid, String plugin, @Nullable String reason) {
    PodWait state = find(uid);
    if (state != null && state.isHeldBy(plugin)) {
      Map<String, String> reasons = new HashMap<>(state.holds());
      reasons.compute(plugin, (name, old) -> reason);
      hold(state.pod(), state.stage(), reasons);
    }
  }

  /** Takes a new version of a queued pod. */
  public void refresh(PodInfo pod) {
    BlockedPod block = byUid.get(pod.uid());
    if (block == null) {
      return;
    }
    PodWait old = block.state;
    block.state = PodWait.held(pod, old.stage(), old.since(), old.holds());
    if (pod.schedulingGates().isEmpty() && !old.pod().schedulingGates().isEmpty()) {
      block.reportAgain(); // the condition was left alone while the pod had gates
    }
  }

  /** Ends the pod's block, if it has one. */
  public void release(String uid) {
    BlockedPod block = byUid.remove(uid);
    if (block != null && block.timer != null) {
      block.timer.cancel();
    }
  }

  /** Returns the pod's block, or {@code null}. */
  public @Nullable PodWait find(String uid) {
    BlockedPod block = byUid.get(uid);
    return block == null ? null : block.state;
  }

  /** Returns the UIDs of the blocked pods, in no order. */
  public List<String> uids() {
    return List.copyOf(byUid.keySet());
  }

  /** Ends all blocks and reports. */
  public void close() {
    reporter = null;
    uids().forEach(this::release);
  }

  private final class BlockedPod {
    private PodWait state;
    private Instant earliestReport;
    private PublishedMessage reported = new PublishedMessage();
    private Instant postponedUntil = Instant.MIN;
    private int failures;
    private Timers.@Nullable Timer timer;

    BlockedPod(PodWait state) {
      this.state = state;
      this.earliestReport = state.since().plus(REPORT_INTERVAL);
    }

    void change(PodWait next) {
      state = next;
      scheduleReport();
      if (next.stage() != Stage.PRE_BIND) {
        observer.held(next);
      }
    }

    void reportAgain() {
      reported = new PublishedMessage();
      scheduleReport();
    }

    private boolean isCurrent() {
      return equals(byUid.get(state.pod().uid()));
    }

    private void scheduleReport() {
      if (timer == null && reporting && reporter != null && isCurrent()) {
        Duration delay = Duration.between(timers.now(), earliestReport);
        timer = timers.schedule(delay.isNegative() ? Duration.ZERO : delay, () -> thread.execute(this::report));
      }
    }

    private void report() {
      timer = null;
      if (reporter == null || !isCurrent()) {
        return;
      }
      String message = reporter.describe(state);
      if (message.equals(reported.text())) {
        return;
      }
      if (reporter.postponesFigures(state) && reported.postpones(message, timers.now())) {
        postponeUntil(reported.figuresDueAt());
        return;
      }
      reported.set(message, timers.now(), reporter.foldsEvents(state) && reported.hasWordsOf(message));
      earliestReport = timers.now().plus(REPORT_INTERVAL);
      reporter.report(state, message, reported.renewEvent(timers.now()), this::reportFailed);
      if (state.stage() == Stage.PRE_BIND) {
        observer.held(state);
      }
    }

    private void postponeUntil(Instant time) {
      if (time.isAfter(postponedUntil)) {
        postponedUntil = time;
        timers.schedule(Duration.between(timers.now(), time), () -> thread.execute(this::scheduleReport));
      }
    }

    private void reportFailed() {
      earliestReport = timers.now().plus(REPORT_INTERVAL.multipliedBy(1L << Math.min(failures++, MAX_DOUBLINGS)));
      reportAgain();
    }
  }
}
