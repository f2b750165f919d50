package io.berth.services.internal.gangs;

import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.BoundedMaps;
import io.berth.services.internal.base.WatchedJobs;
import io.berth.services.internal.room.RoomParts;
import io.berth.services.internal.state.StoredState;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * The jobs that were evicted because they could not start. Their replacements will probably fail too, so for one period they let waiting
 * jobs pass, unless they have a new template. They are held before the scheduling queue, where they evict nothing and get no turn. That
 * gate opens only while a replacement fits into free room that no other job can use.
 *
 * <p>After that pause, a job may evict the one that it let in. So the pause doubles each time that the same job fails again on its return.
 *
 * <p>The pause grows to at most eight periods. It is one period again after a new template, after a restart of the scheduler, and if the
 * job has had no error for as long as its last pause since that ended.
 */
final class YieldingJobs {
  private static final Duration LONGEST_STORED = Duration.ofDays(1);
  /** A job whose missing Secret has been created looks the same as before, and must not wait for days. */
  private static final int MOST_PERIODS = 8;
  private static final int REMEMBERED_PAUSES = 10_000;
  /** Each pod that starts by itself costs a trial. */
  private static final int MOST_PODS_PER_REVIEW = 16;

  private final Handle handle;
  private final StoredState storedState;
  private final RoomParts parts;
  private final UnplacedJobs waiting;
  private final Rotation rotation = new Rotation(Duration.ZERO);
  /** By the {@linkplain ClockedJob#lineageOf lineage}. */
  private final Map<String, Yield> yields = new TreeMap<>();
  /** By the lineage. They are not stored. */
  private final Map<String, Pause> lastPauses = BoundedMaps.keepingLast(REMEMBERED_PAUSES);

  /**
   * A job's lineage, the kubelet's reason, and the end of the period. Also its form in the stored state.
   *
   * @param templates those of the evicted pods; empty if they are unknown
   */
  record Yield(String job, List<Integer> templates, String reason, Instant until) {}

  /** The latest pause of a job with these templates. A new error before {@code forgottenAt} shows that the job was not corrected. */
  private record Pause(List<Integer> templates, int periods, Instant began, Instant forgottenAt) {}

  /** An entry of the part {@code yieldingGangs}, which older versions write. */
  record StoredGang(String gang, String reason, Instant until) {}

  /** A yielding job whose replacement waits for a node. */
  private record Replacement(Yield entry, List<PodInfo> pending) {}

  YieldingJobs(Handle handle, RoomParts parts, UnplacedJobs waiting, Runnable onRestored) {
    this.handle = handle;
    this.parts = parts;
    storedState = parts.storedState();
    this.waiting = waiting;
    storedState.add("yieldingJobs", Yield.class, () -> List.copyOf(yields.values()),
        entries -> entries.forEach(stored -> restore(stored, onRestored)));
    storedState.add("yieldingGangs", StoredGang.class, List::of,
        entries -> entries.forEach(stored -> restore(new Yield(stored.gang, List.of(), stored.reason, stored.until), onRestored)));
  }

  private void restore(Yield stored, Runnable onRestored) {
    begin(new Yield(stored.job, stored.templates, stored.reason, storedState.atMost(LONGEST_STORED, stored.until)));
    onRestored.run();
  }

  /** Begins the pause of a job that is about to be evicted, and returns its end. */
  Instant begin(String job, ErrorClock clock, String reason, Duration period) {
    List<Integer> templates = clock.templates.stream().sorted().toList();
    Pause last = lastPauses.remove(job);
    int periods = 1;
    if (last != null && last.templates.containsAll(templates) && clock.started.isBefore(last.forgottenAt)) {
      boolean hasReturned = clock.started.isAfter(last.began); // a Job's other pods fail beside the evicted one
      periods = hasReturned ? Math.min(2 * last.periods, MOST_PERIODS) : last.periods;
    }
    Instant now = handle.timers().now();
    Duration length = period.multipliedBy(periods);
    Instant until = now.plus(length).truncatedTo(ChronoUnit.SECONDS);
    lastPauses.put(job, new Pause(templates, periods, now, until.plus(length)));
    begin(new Yield(job, templates, reason, until));
    return until;
  }

  private void begin(Yield entry) {
    yields.put(entry.job, entry);
    close(entry);
    storedState.changed();
  }

  boolean isEmpty() {
    return yields.isEmpty();
  }

  boolean contains(PodInfo pod) {
    return !yields.isEmpty() && yields.containsKey(ClockedJob.lineageOf(handle, pod));
  }

  /** Opens or closes the gates. The test returns whether any other job would start in the room that is free or coming free. */
  void review(BooleanSupplier othersCanStart, Instant now) {
    Map<String, List<PodInfo>> pendingByJob = yields.isEmpty() ? Map.of() : pendingSinglePods();
    List<Replacement> replacements = new ArrayList<>();
    for (Yield entry : List.copyOf(yields.values())) {
      IndexedGroup gang = index().withId(entry.job);
      List<PodInfo> pending = gang == null ? pendingByJob.getOrDefault(entry.job, List.of()) : gang.pending();
      boolean hasStarted = !index().hasHold(entry.job) && pending.isEmpty() && (gang == null || gang.hasMinimum());
      boolean isCorrected = !entry.templates.isEmpty()
          && !ClockedJob.templatesOf(pending, parts.queueRules().get()).stream().allMatch(entry.templates::contains);
      if (hasStarted || isCorrected || !now.isBefore(entry.until)) {
        yields.remove(entry.job);
        storedState.changed();
        open(entry, pending);
      } else if (pending.isEmpty()) {
        close(entry);
      } else {
        replacements.add(new Replacement(entry, pending));
      }
    }
    if (!replacements.isEmpty() && othersCanStart.getAsBoolean()) {
      replacements.forEach(replacement -> setGate(replacement, List.of()));
      return;
    }
    // An open gate closes again unless this review finds room for the job.
    Map<String, List<PodInfo>> fits = new HashMap<>();
    for (Replacement replacement : rotation.next(replacements, each -> each.entry.job, now)) {
      rotation.tried(replacement.entry.job, now);
      fits.put(replacement.entry.job, startingPodsOf(replacement));
    }
    replacements.forEach(replacement -> setGate(replacement, fits.getOrDefault(replacement.entry.job, List.of())));
  }

  private Map<String, List<PodInfo>> pendingSinglePods() {
    Map<String, List<PodInfo>> byJob = new HashMap<>();
    handle.podWaits().stream().map(PodWait::pod)
        .filter(pod -> pod.nodeName().isEmpty() && yields.containsKey(WatchedJobs.jobOf(pod)))
        .forEach(pod -> byJob.computeIfAbsent(WatchedJobs.jobOf(pod), _ -> new ArrayList<>()).add(pod));
    return byJob;
  }

  /**
   * Returns the pods that would start in free room. A gang that lacks its minimum passes with just that. But one with a topology also
   * brings the spare members that fit, since it would otherwise choose a domain without room for them.
   */
  private List<PodInfo> startingPodsOf(Replacement replacement) {
    boolean wasClosed = index().setHold(replacement.entry.job, null); // the trial would meet the gate too
    IndexedGroup gang = index().withId(replacement.entry.job);
    List<PodInfo> starting = gang == null || gang.hasMinimum()
        ? placeOneByOne(replacement.pending)
        : waiting.placeNow(replacement.pending.getFirst(), List.of())
            .map(core -> gang.root().hasTopology() ? waiting.placeMostNow(gang) : core).orElse(List.of());
    if (wasClosed) {
      close(replacement.entry);
    }
    return starting;
  }

  private List<PodInfo> placeOneByOne(List<PodInfo> pending) {
    List<PodInfo> started = new ArrayList<>();
    for (PodInfo pod : pending) {
      if (started.stream().map(PodInfo::uid).anyMatch(pod.uid()::equals)) { // with its subgroup
        continue;
      }
      List<PodInfo> placed = waiting.placeNow(pod, started).orElse(List.of());
      started.addAll(placed);
      if (placed.isEmpty() || started.size() >= MOST_PODS_PER_REVIEW) {
        break;
      }
    }
    return started;
  }

  /** Opens the gate for these pods only, since a further one would evict. Pods in the scheduling queue meet it when they are activated. */
  private void setGate(Replacement replacement, List<PodInfo> passing) {
    boolean wasClosed = close(replacement.entry);
    if (!passing.isEmpty()) {
      index().exempt(replacement.entry.job, passing);
    }
    if (!wasClosed || !passing.isEmpty()) {
      handle.activator().activate(replacement.pending);
    }
  }

  private void open(Yield entry, List<PodInfo> pending) {
    index().setHold(entry.job, null);
    handle.activator().activate(pending);
  }

  /** Returns whether the gate was closed already. */
  private boolean close(Yield entry) {
    return index().setHold(entry.job,
        "its last pods could not start (" + entry.reason + "), so it takes only room that no other job waits for until "
            + entry.until + "; correct the cause that their events name");
  }

  private PodGroupIndex index() {
    return PodGroupIndex.of(handle);
  }
}
