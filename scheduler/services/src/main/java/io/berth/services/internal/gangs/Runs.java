package io.berth.services.internal.gangs;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.internal.Timestamps;
import io.berth.objects.internal.ObjectTimes;
import io.berth.objects.internal.workloads.JobState;
import io.berth.services.internal.base.WatchedJobs;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The succeeded members of one group, by run. A <em>run</em> is the members of one controller, such as a Job; pods without a controller are
 * one run. Succeeded members count for their own run, and for a run that had started before they ended.
 *
 * <p>For example, a nightly Job names the same PodGroup each time. Monday's pods ended before any of Tuesday's started, so Tuesday's run
 * needs its whole minimum. A Job of workers and a Job of servers that ran side by side count for each other.
 *
 * <p>The pods of a controller keep counting after they are deleted. If the controller reports more succeeded pods, its number counts.
 *
 * <p>A run that has started lasts while its Job goes on, also without a pod. Of the pods that were gone before this scheduler started, only
 * their Jobs tell: a Job that has replaced a pod has run since its start, and a complete Job has a {@linkplain CompletedJobs stand-in}.
 */
final class Runs {
  /** By the UID of the controller, oldest first. */
  private final Map<String, Run> runs = new LinkedHashMap<>();
  private final Function<String, @Nullable JobState> jobs;
  private final Instant observedSince;
  private @Nullable Map<String, Integer> counted;
  /** False until a success is seen, so that most groups never count. */
  private boolean mayHaveSucceeded;
  /** Numbers the changes that this scheduler has seen. For earlier ones, only the times in the pods tell the order. */
  private long changes;

  /** Times are compared as the API writes them, in which the order of texts is that of time. */
  private final class Run {
    final String uid;
    /** The leaves of the succeeded pods, by their keys. */
    final Map<String, String> succeeded = new HashMap<>();
    /** The keys of the succeeded pods that count after their deletion. */
    final Set<String> lasting = new HashSet<>();
    final Map<String, Integer> succeededByLeaf = new HashMap<>();
    String leaf = "";
    int existing;
    int living;
    /** The members that are pending or reserved. */
    int unbound;
    @Nullable String firstStart;
    String lastStart = "";
    Instant firstCreated = Instant.MAX;
    String lastEnd = "";
    long firstSeenBound = Long.MAX_VALUE;
    long lastSeenBound;

    Run(String uid) {
      this.uid = uid;
    }

    void setSucceeded(String key, @Nullable String newLeaf) {
      String old = newLeaf == null ? succeeded.remove(key) : succeeded.put(key, newLeaf);
      Stream.ofNullable(old).forEach(each -> succeededByLeaf.merge(each, -1, Integer::sum));
      Stream.ofNullable(newLeaf).forEach(each -> succeededByLeaf.merge(each, 1, Integer::sum));
    }

    boolean countsFor(Run other) {
      return equals(other) || other.firstSeenBound < lastSeenBound || overlaps(other.firstStart) || overlaps(other.startOfLostPods());
    }

    private boolean overlaps(@Nullable String start) {
      return start != null && (start.compareTo(lastEnd) < 0 || start.compareTo(lastStart) <= 0);
    }

    /** A failure policy may keep a lost pod out of the Job's count, but its replacement is still created late. */
    private @Nullable String startOfLostPods() {
      JobState job = jobs.apply(uid);
      if (job == null) {
        return null;
      }
      return Timestamps.parse(job.start()).filter(observedSince::isAfter)
          .filter(start -> job.failed() > 0 || !firstCreated.isBefore(start.plus(WatchedJobs.SHORTEST_BACKOFF))).isPresent()
              ? job.start()
              : null;
    }

    /** Returns whether a pod has run, and its Job will create further ones. */
    boolean goesOn() {
      JobState job = jobs.apply(uid);
      return job != null && job.goesOn() && (firstSeenBound < Long.MAX_VALUE || firstStart != null);
    }

    int reported() {
      JobState job = jobs.apply(uid);
      return job == null ? 0 : job.succeeded();
    }
  }

  /** Creates the runs of a group, given the states of Jobs by their UIDs, and the time from which the scheduler has seen all pods. */
  Runs(Function<String, @Nullable JobState> jobs, Instant observedSince) {
    this.observedSince = observedSince;
    this.jobs = jobs;
  }

  void add(Member member) {
    Run run = tally(member, 1);
    Pod pod = member.pod.pod();
    run.leaf = member.leaf;
    mayHaveSucceeded |= member.phase == Member.Phase.SUCCEEDED || run.reported() > 0;
    run.firstCreated = ObjectTimes.creationOf(pod).filter(run.firstCreated::isAfter).orElse(run.firstCreated);
    if (member.phase == Member.Phase.SUCCEEDED) {
      if (!CompletedJobs.isStandIn(member.pod)) {
        run.setSucceeded(member.pod.key(), member.leaf);
        if (!run.uid.isEmpty() && !requireNonNullElse(pod.getSpec().getRestartPolicy(), "Always").equals("Always")) {
          run.lasting.add(member.pod.key());
        }
      }
      run.lastEnd = pod.getStatus().getContainerStatuses().stream().map(ContainerStatus::getState).filter(Objects::nonNull)
          .map(ContainerState::getTerminated).filter(Objects::nonNull).map(state -> requireNonNullElse(state.getFinishedAt(), ""))
          .reduce(run.lastEnd, Runs::later);
    } else if (run.lasting.remove(member.pod.key())) { // its operator has started the job again
      run.setSucceeded(member.pod.key(), null);
    }
    String start = member.phase == Member.Phase.BOUND || member.phase == Member.Phase.SUCCEEDED ? startOf(pod) : null;
    if (start != null) {
      run.firstStart = run.firstStart == null || start.compareTo(run.firstStart) < 0 ? start : run.firstStart;
      run.lastStart = later(run.lastStart, start);
    }
  }

  private static @Nullable String startOf(Pod pod) {
    PodStatus status = Objects.requireNonNullElseGet(pod.getStatus(), PodStatus::new);
    return status.getStartTime() != null || "Pending".equals(status.getPhase()) ? status.getStartTime()
        : pod.getMetadata().getCreationTimestamp();
  }

  private static String later(String a, String b) {
    return a.compareTo(b) >= 0 ? a : b;
  }

  void remove(Member member) {
    Run run = tally(member, -1);
    if (member.phase == Member.Phase.SUCCEEDED && !run.lasting.contains(member.pod.key())) {
      run.setSucceeded(member.pod.key(), null);
    }
  }

  private Run tally(Member member, int difference) {
    Run run = runs.computeIfAbsent(member.run, Run::new);
    if (member.phase == Member.Phase.BOUND) {
      run.lastSeenBound = ++changes;
      run.firstSeenBound = Math.min(run.firstSeenBound, changes);
    }
    run.existing += difference;
    run.living += member.isPlaced() || member.phase == Member.Phase.PENDING ? difference : 0;
    run.unbound += member.phase == Member.Phase.PENDING || member.phase == Member.Phase.ASSUMED ? difference : 0;
    counted = null;
    return run;
  }

  /** Drops the runs that have ended, have no pod, and count for no other run. Call it between changes. */
  void forgetEnded() {
    List<Run> lasting = runs.values().stream().filter(run -> run.living > 0 || run.goesOn()).toList();
    runs.values().removeIf(
        run -> run.existing == 0 && !run.goesOn() && (run.succeeded.isEmpty() || lasting.stream().noneMatch(run::countsFor)));
    counted = null;
  }

  /** Returns whether a success may count for pods that a Job has yet to create, so that the runs must outlast a group without pods. */
  boolean awaitPods() {
    return mayHaveSucceeded && runs.values().stream().anyMatch(Run::goesOn);
  }

  Set<String> controllers() {
    return runs.keySet();
  }

  void recount() {
    mayHaveSucceeded = true;
    counted = null;
  }

  private List<Run> living() {
    return runs.values().stream().filter(run -> run.living > 0).toList();
  }

  boolean mayHaveSucceeded() {
    return mayHaveSucceeded;
  }

  /** Returns, by leaf, the succeeded members that count for the oldest run with unbound members, or else for any that has not ended. */
  Map<String, Integer> succeededByLeaf() {
    if (!mayHaveSucceeded) {
      return Map.of();
    }
    if (counted == null) {
      List<Run> living = living();
      counted = countFor(living.stream().filter(run -> run.unbound > 0).findFirst().map(List::of).orElse(living));
    }
    return counted;
  }

  /** Returns whether a succeeded member counts for any run that has not ended. */
  boolean anyHasSucceeded() {
    return mayHaveSucceeded && countFor(living()).values().stream().anyMatch(count -> count > 0);
  }

  private Map<String, Integer> countFor(List<Run> current) {
    Map<String, Integer> byLeaf = new HashMap<>();
    for (Run run : runs.values()) {
      int unseen = Math.max(0, run.reported() - run.succeeded.size());
      if ((unseen > 0 || !run.succeeded.isEmpty()) && (current.isEmpty() || current.stream().anyMatch(run::countsFor))) {
        run.succeededByLeaf.forEach((leaf, count) -> byLeaf.merge(leaf, count, Integer::sum));
        byLeaf.merge(run.leaf, unseen, Integer::sum);
      }
    }
    return byLeaf;
  }
}
