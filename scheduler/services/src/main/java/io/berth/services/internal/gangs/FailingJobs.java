package io.berth.services.internal.gangs;

import io.berth.framework.Handle;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.StartError;
import io.berth.objects.internal.nodes.NodeStates;
import io.berth.objects.internal.workloads.LongRunning;
import io.berth.services.internal.base.WatchedJobs;
import io.berth.services.internal.gangs.ErrorClock.Culprit;
import io.berth.services.internal.gangs.StartingPeers.Blame;
import io.berth.services.internal.room.Evictor;
import io.berth.services.internal.room.RoomParts;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The jobs whose required pods report a {@link StartError}, each with its {@link ErrorClock}. A clock outlives the pods of a gang, so that
 * an operator's restart does not renew it. It ends with an eviction, a new template, a success, a checkpoint, or ten minutes in which all
 * required pods have run.
 *
 * <p>A new leader also starts a clock again if no scheduler has led for five to ten minutes, or if a member has succeeded.
 */
final class FailingJobs {
  /** Most errors are over sooner, and every pod lacks its sandbox for a moment. They cost no write and change no message. */
  static final Duration NOTICE_PERIOD = Duration.ofMinutes(1);
  /** Far longer than any controller waits with new pods. */
  private static final Duration LONGEST_ABSENCE = Duration.ofHours(1);

  private final Handle handle;
  private final RoomParts parts;
  private final Lister<Node> nodes;
  private final Predicate<Pod> isFollowed;
  /** Tests the UID of a pod. */
  private final Predicate<String> hasGivenWay;
  private final Runnable onWork;
  /** The keys of the pods whose latest status has an error, by UID. */
  private final Map<String, String> failingPods = new TreeMap<>();
  /** By the ID of the job. */
  private final Map<String, ErrorClock> clocks = new TreeMap<>();
  /** The UIDs of the pods that were evicted since the last review. */
  private final Set<String> evicted = new HashSet<>();
  /** The times of the pods' first errors in the state of an older version, by UID. They count in the next review. */
  private final Map<String, Instant> olderErrors = new HashMap<>();
  private Set<String> storedJobs = Set.of();

  /** A job with its clock. */
  record Failing(ClockedJob job, ErrorClock clock) {}

  /** An entry of the part {@code startErrors}, which older versions write. */
  record StoredFailure(String pod, Instant since) {}

  FailingJobs(Handle handle, RoomParts parts, Predicate<Pod> isFollowed, Predicate<String> hasGivenWay, Runnable onWork) {
    this.handle = handle;
    this.parts = parts;
    this.isFollowed = isFollowed;
    this.hasGivenWay = hasGivenWay;
    this.onWork = onWork;
    nodes = handle.lister(ResourceKind.NODES);
    parts.storedState().add("errorClocks", ErrorClock.Stored.class, this::save, entries -> entries.forEach(this::restore));
    parts.storedState().add("startErrors", StoredFailure.class, List::of, entries -> entries.stream()
        .filter(stored -> failingPods.containsKey(stored.pod)).forEach(stored -> olderErrors.put(stored.pod, stored.since)));
    handle.informer(ResourceKind.PODS).addHandler(new ResourceEventHandler<>() {
      @Override
      public void onAdd(Pod pod) {
        changed(pod, false);
      }

      @Override
      public void onUpdate(Pod before, Pod pod) {
        changed(pod, false);
      }

      @Override
      public void onDelete(Pod pod, boolean finalStateUnknown) {
        changed(pod, true);
      }
    });
  }

  private void changed(Pod pod, boolean isDeleted) {
    String uid = pod.getMetadata().getUid();
    if (uid == null) {
      return;
    }
    boolean isLeaving = isDeleted || pod.isMarkedForDeletion();
    if (!isLeaving && StartError.of(pod).isPresent() && isFollowed.test(pod)) {
      failingPods.put(uid, pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName());
      onWork.run();
    } else {
      failingPods.remove(uid);
    }
    if (isLeaving && !clocks.isEmpty() && (hasGivenWay.test(uid) || Evictor.isDisrupted(pod))) {
      evicted.add(uid);
    }
  }

  /** Returns whether there is nothing to review. */
  boolean isEmpty() {
    return failingPods.isEmpty() && clocks.isEmpty() && storedJobs.isEmpty();
  }

  /** Reads all jobs with an error or a clock, and returns those that have a clock, sorted by ID. */
  List<Failing> review(Instant now) {
    Map<String, ClockedJob> jobs = new TreeMap<>();
    clocks.forEach((id, clock) -> jobs.put(id, find(id, clock)));
    for (String key : failingPods.values()) {
      PodInfo pod = handle.pod(key);
      IndexedGroup gang = pod == null ? null : ClockedJob.gangOf(handle, pod);
      if (gang != null) {
        jobs.computeIfAbsent(gang.id(), _ -> ClockedJob.of(gang));
      } else if (pod != null && isSingleJob(pod)) {
        jobs.putIfAbsent(key, ClockedJob.ofSingle(pod));
      }
    }
    List<Failing> failing = new ArrayList<>();
    jobs.values().forEach(job -> read(job, now).ifPresent(failing::add));
    evicted.clear();
    olderErrors.clear();

    Set<String> stored = new HashSet<>();
    save().forEach(clock -> stored.add(clock.job() + " " + clock.started()));
    if (!stored.equals(storedJobs)) {
      storedJobs = stored;
      parts.storedState().changed();
    }
    return failing;
  }

  /** Reads one job again, and returns it if it still has a clock. */
  Optional<Failing> reread(String id, Instant now) {
    return Optional.ofNullable(clocks.get(id)).flatMap(clock -> read(find(id, clock), now));
  }

  private ClockedJob find(String id, ErrorClock clock) {
    IndexedGroup gang = clock.isOfGang ? PodGroupIndex.of(handle).withId(id) : null;
    if (gang != null) {
      return ClockedJob.of(gang);
    }
    PodInfo pod = clock.isOfGang ? null : handle.pod(id);
    return pod != null && ClockedJob.gangOf(handle, pod) == null && isSingleJob(pod)
        ? ClockedJob.ofSingle(pod)
        : new ClockedJob(id, null, List.of());
  }

  private boolean isSingleJob(PodInfo pod) {
    return !pod.nodeName().isEmpty() && !pod.terminating() && !WatchedJobs.jobOf(pod).isEmpty() && !LongRunning.isSession(pod)
        && !handle.room().isVictim(pod) && parts.queueRules().get().usesGpus(pod, parts.deviceRules().get());
  }

  private Optional<Failing> read(ClockedJob job, Instant now) {
    ErrorClock clock = clocks.get(job.id());
    if (clock != null && isOver(clock, job, now)) {
      clocks.remove(job.id());
      clock = null;
    }
    Culprit culprit = culpritIn(job, now);
    if (clock == null) {
      if (culprit == null) {
        return Optional.empty();
      }
      clock = new ErrorClock(job, job.templates(parts.queueRules().get()), olderTimeOf(job, now), now);
      clock.noteRuns(job.placed(), this::isRunning, now);
      clocks.put(job.id(), clock);
    }
    if (clock.isCounting() || job.gang() != null || !job.placed().isEmpty()) { // otherwise the last reading dates the gang's absence
      clock.read(culprit, now);
    }
    if (culprit == null && (!job.isWhole() || job.dependsOn(pod -> StartError.isStarting(pod.pod()) || !isReporting(pod)))) {
      clock.noteWait();
    }
    return Optional.of(new Failing(job, clock));
  }

  private boolean isOver(ErrorClock clock, ClockedJob job, Instant now) {
    if (clock.hadAny(evicted::contains)) {
      return true;
    }
    if (job.gang() == null && job.placed().isEmpty()) {
      return !clock.isOfGang || !clock.readAt().plus(LONGEST_ABSENCE).isAfter(now);
    }
    clock.noteRuns(job.placed(), this::isRunning, now);
    boolean hasRecovered = job.isWhole() && !job.dependsOn(pod -> !clock.hasRecovered(pod, now));
    boolean hasNewSuccess = job.isWhole() && clock.noteSuccesses(job.successes()); // between two runs, those of earlier ones count too
    return hasRecovered || hasNewSuccess || !clock.templates.containsAll(job.templates(parts.queueRules().get()))
        || job.placed().stream().flatMap(pod -> parts.queueRules().get().lastCheckpointOf(pod).stream())
            .anyMatch(checkpoint -> checkpoint.isAfter(clock.started) && !checkpoint.isAfter(now));
  }

  /** A doubtful error is blamed only if the job could do without the pods that have other errors. */
  private @Nullable Culprit culpritIn(ClockedJob job, Instant now) {
    StartingPeers peers = StartingPeers.of(job);
    Map<String, Culprit> culprits = new LinkedHashMap<>();
    for (PodInfo pod : job.placed()) {
      StartError error = failingPods.containsKey(pod.uid()) && isReporting(pod) ? StartError.of(pod.pod()).orElse(null) : null;
      if (error == null) {
        continue;
      }
      Blame blame = peers.blameFor(pod, error);
      if (blame != Blame.NONE) {
        culprits.put(pod.uid(), new Culprit(pod, error, blame == Blame.DOUBTFUL, now));
      }
    }
    if (culprits.isEmpty() || !job.dependsOn(pod -> culprits.containsKey(pod.uid()))) {
      return null;
    }
    boolean isInDoubt =
        !job.dependsOn(pod -> Optional.ofNullable(culprits.get(pod.uid())).filter(culprit -> !culprit.isDoubtful()).isPresent());
    return culprits.values().stream().filter(culprit -> culprit.isDoubtful() == isInDoubt).findFirst().orElse(null);
  }

  private boolean isRunning(PodInfo pod) {
    return StartError.runs(pod.pod()) && isReporting(pod);
  }

  /** The pod of an unreachable node keeps its last status, although it may have started since. */
  private boolean isReporting(PodInfo pod) {
    Node node = nodes.get("", pod.nodeName());
    return node != null && !NodeStates.isUnreachable(node);
  }

  /** Returns the time for which all the job's pods in the state of an older version have been failing. */
  private Duration olderTimeOf(ClockedJob job, Instant now) {
    return job.placed().stream().flatMap(pod -> Optional.ofNullable(olderErrors.get(pod.uid())).stream()).max(Comparator.naturalOrder())
        .filter(now::isAfter).map(since -> Duration.between(since, now)).orElse(Duration.ZERO);
  }

  /** The clock of a job that is being evicted is about to end, and the next leader might not see why. */
  private List<ErrorClock.Stored> save() {
    Predicate<String> isEvicted = hasGivenWay.or(evicted::contains);
    return clocks.entrySet().stream().filter(each -> each.getValue().hasCounted(NOTICE_PERIOD) && !each.getValue().hadAny(isEvicted))
        .map(each -> each.getValue().toStored(each.getKey())).toList();
  }

  /** A job that no leader has seen for ten minutes may have recovered meanwhile. */
  private void restore(ErrorClock.Stored stored) {
    Instant now = handle.timers().now();
    if (stored.readAt().plus(ErrorClock.RECOVERY).isAfter(now)) {
      clocks.put(stored.job(), new ErrorClock(stored, now));
      onWork.run();
    }
  }
}
