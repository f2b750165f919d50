package io.berth.services.internal.gangs;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.Timers;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.StartError;
import io.berth.objects.internal.workloads.JobSetPods;
import io.berth.objects.internal.workloads.JobState;
import io.berth.services.internal.base.AdmissionFailures;
import io.berth.services.internal.base.BoundedMaps;
import io.berth.services.internal.base.WatchedJobs;
import io.berth.services.internal.gangs.ErrorClock.Culprit;
import io.berth.services.internal.gangs.FailingJobs.Failing;
import io.berth.services.internal.room.RoomParts;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The jobs that do no work, and whose room another job waits for. {@link BrokenGangs} evicts them after their grace periods.
 *
 * <p>A job is <em>stalled</em> once its {@linkplain FailingJobs clock} has counted the period. Each review reads the clocks, lets waiting
 * jobs {@linkplain RoomClaims claim} the room of stalled ones, and {@linkplain ObstacleRemarks explains their wait}. A job is evicted only
 * at a moment at which it shows its error. It then {@linkplain YieldingJobs yields} for at least one more period.
 *
 * <p>For example, two gangs of two nodes have a wrong image, and a job waits for one node. One gang is evicted, and the other stays.
 */
final class StalledJobs {
  private static final Duration REVIEW_INTERVAL = Duration.ofSeconds(15);
  private static final int MOST_TRIALS_FOR_YIELDING = 50;
  private static final int REMEMBERED_EVICTIONS = 100_000;

  private final Handle handle;
  private final Evictions evictions;
  private final WatchedJobs jobs;
  private final AdmissionFailures admissionFailures;
  private final Map<String, Duration> periodByProfile = new HashMap<>();
  private final UnplacedJobs waiting;
  private final YieldingJobs yielding;
  private final FailingJobs failing;
  private final ObstacleRemarks remarks;
  private final RoomClaims claims;
  /** The claims on gangs that have turned their eviction off. They only cause warnings, so no waiting job may rely on them. */
  private final RoomClaims idleClaims;
  /** The UIDs of the pods that this rule has evicted. */
  private final Map<String, Boolean> evictedPods = BoundedMaps.keepingLast(REMEMBERED_EVICTIONS);
  /** By ID. */
  private final Map<String, Failing> stalled = new TreeMap<>();
  /** The time from which the grace period of each claimed job counts, by its ID. */
  private final Map<String, Instant> claimedSince = new TreeMap<>();
  /** When each stalled pod of a Job that loses one pod at a time was last offered to the waiting jobs, by its ID. */
  private final Map<String, Instant> offeredAt = new HashMap<>();
  private Timers.@Nullable Timer reviews;

  /** The part of {@link BrokenGangs} that this rule needs. */
  interface Evictions {
    /** Returns the grace period of the pod's job; negative if that is never evicted. */
    Duration gracePeriodOf(PodInfo pod);

    /** Is called when a gang may have become stalled, or has ceased to be. */
    void changed(IndexedGroup gang);

    /** Returns whether a single pod may be evicted just now. */
    boolean mayEvict(PodInfo pod);

    /** Evicts a single pod, for a cause that completes "cannot start:". */
    void evictAlone(PodInfo pod, String cause);
  }

  StalledJobs(Handle handle, RoomParts parts, Evictions evictions) {
    this.handle = handle;
    this.evictions = evictions;
    jobs = WatchedJobs.of(handle);
    admissionFailures = parts.admissionFailures();
    waiting = new UnplacedJobs(handle);
    yielding = new YieldingJobs(handle, parts, waiting, this::startReviews);
    failing = new FailingJobs(handle, parts, this::isFollowed, this::hasGivenWay, this::startReviews);
    remarks = new ObstacleRemarks(waiting, parts.refusals());
    claims = new RoomClaims(waiting, true);
    idleClaims = new RoomClaims(waiting, false);
  }

  void setPeriod(String profile, Duration period) {
    periodByProfile.put(profile, period);
  }

  /** Only a profile with pod groups has the gate at which a replacement yields. */
  private boolean isFollowed(Pod pod) {
    String profile = pod.getSpec() == null ? null : pod.getSpec().getSchedulerName();
    return profile != null && periodByProfile.containsKey(profile) && PodGroupIndex.of(handle).hasSources(profile);
  }

  /** Returns whether the pod with this UID was evicted by this rule. */
  boolean hasGivenWay(String uid) {
    return evictedPods.containsKey(uid);
  }

  /** Must be called if the API server has refused an eviction. */
  void spared(PodInfo pod) {
    evictedPods.remove(pod.uid());
  }

  /** Returns the members of a stalled gang that keep room from a waiting job; empty for any other gang. */
  List<PodInfo> strandedIn(IndexedGroup gang) {
    return claimantOf(gang.id()).isPresent() ? gang.strandedAsAWhole() : List.of();
  }

  private Optional<PodInfo> claimantOf(String id) {
    return stalled.containsKey(id) ? claims.claimantOf(id).or(() -> idleClaims.claimantOf(id)) : Optional.empty();
  }

  /** Returns since when a job has waited for the room of a gang that is stalled now. */
  Optional<Instant> claimedSince(IndexedGroup gang) {
    return Optional.ofNullable(claimedSince.get(gang.id())).filter(_ -> !strandedIn(gang).isEmpty());
  }

  /** Returns why the gang counts as broken, if it is stalled and a job waits for its room. */
  Optional<String> causeOf(IndexedGroup gang) {
    return strandedIn(gang).isEmpty() ? Optional.empty() : causeOf(gang.id());
  }

  private Optional<String> causeOf(String id) {
    return claimantOf(id).flatMap(claimant -> {
      ErrorClock clock = requireNonNull(stalled.get(id)).clock();
      return clock.culprit().map(culprit -> {
        String name = waiting.nameOf(claimant, culprit.pod().namespace());
        return describe(culprit, clock) + ", and " + name + " waits for the room";
      });
    });
  }

  private static String describe(Culprit culprit, ErrorClock clock) {
    StartError error = culprit.error();
    String what = error.lacksSandbox()
        ? "pod " + culprit.pod().name() + " has no sandbox"
        : "container " + error.container() + " of pod " + culprit.pod().name() + " has reported " + error.reason();
    return what + " (the job has lost " + clock.timeWith(culprit).toSeconds() + "s that way)";
  }

  /** Returns whether a stalled gang shows no error just now, so that it may have recovered. */
  boolean mayHaveRecovered(IndexedGroup gang) {
    return !strandedIn(gang).isEmpty() && !requireNonNull(stalled.get(gang.id())).clock().isCounting();
  }

  /** Reads a job that is about to be evicted again, and asks again whether another job waits for its room. */
  void confirm(String id) {
    if (claimantOf(id).isEmpty()) {
      return;
    }
    Instant now = handle.timers().now();
    Failing latest = failing.reread(id, now).filter(this::isStalled).orElse(null);
    stalled.compute(id, (_, _) -> latest);
    if (latest != null && latest.clock().isCounting()) {
      claims.confirm(id, now);
    }
  }

  /** Must be called before the pods of a broken gang are evicted. */
  void evicting(IndexedGroup gang) {
    if (causeOf(gang).isPresent()) {
      evicting(requireNonNull(stalled.get(gang.id())));
    }
  }

  private void evicting(Failing victim) {
    Culprit culprit = victim.clock().culprit().orElseThrow();
    Instant until = yielding.begin(victim.job().lineage(), victim.clock(), culprit.error().reason(), periodOf(culprit));
    victim.job().placed().forEach(pod -> evictedPods.put(pod.uid(), true));
    victim.job().placed().stream().filter(pod -> StartError.of(pod.pod()).filter(StartError::lacksSandbox).isPresent())
        .forEach(pod -> admissionFailures.lackedSandbox(pod, until));
  }

  private Duration periodOf(Culprit culprit) {
    return requireNonNull(periodByProfile.get(culprit.pod().schedulerName()));
  }

  private boolean isStalled(Failing each) {
    return each.job().isWhole() && each.clock().culprit().filter(culprit -> each.clock().isOverdue(periodOf(culprit))).isPresent();
  }

  private boolean isNoticed(Failing each) {
    return isStalled(each) || (each.job().isWhole() && each.clock().isOverdue(FailingJobs.NOTICE_PERIOD));
  }

  private void startReviews() {
    if (reviews == null) {
      reviews = handle.every(REVIEW_INTERVAL, this::review);
    }
  }

  private void review() {
    Set<String> affected = new TreeSet<>(claims.claimed());
    affected.addAll(idleClaims.claimed());
    if (failing.isEmpty() && yielding.isEmpty() && remarks.isEmpty() && affected.isEmpty() && reviews != null) {
      reviews.cancel();
      reviews = null;
      return;
    }
    if (!handle.planning().isRunning()) {
      return;
    }
    Instant now = handle.timers().now();
    List<Failing> all = failing.review(now);
    List<Failing> noticed = all.stream().filter(this::isNoticed).toList();
    stalled.clear();
    withoutHarmfulPods(noticed, now).stream().filter(this::isStalled).forEach(each -> stalled.put(each.job().id(), each));

    // A pending pod of a failing job would only fail in its sibling's place.
    Set<String> lineages = noticed.stream().map(each -> each.job().lineage()).collect(Collectors.toSet());
    List<PodInfo> others = noticed.isEmpty() && yielding.isEmpty() ? List.of() : waiting.list(pod -> !yielding.contains(pod));
    List<PodInfo> claimants = others.stream().filter(pod -> !lineages.contains(ClockedJob.lineageOf(handle, pod))).toList();
    Map<Boolean, List<ClockedJob>> byEvictable = stalled.values().stream().map(Failing::job)
        .sorted(Comparator.comparing(job -> claimedSince.getOrDefault(job.id(), Instant.MAX))) // running grace periods come first
        .collect(Collectors.partitioningBy(job -> !evictions.gracePeriodOf(job.placed().getFirst()).isNegative()));
    Set<String> restarting = all.stream().map(Failing::job).filter(job -> !job.isWhole()).map(ClockedJob::id).collect(Collectors.toSet());
    claims.noteRestarts(restarting);
    claims.review(requireNonNull(byEvictable.get(true)), claimants, now);
    idleClaims.review(requireNonNull(byEvictable.get(false)).stream().filter(job -> job.gang() != null).toList(), claimants, now);
    remarks.review(noticed.stream().map(Failing::job).toList(), claimants, now);

    noteClaims(restarting, now);
    affected.addAll(claims.claimed());
    affected.addAll(idleClaims.claimed());
    affected.stream().map(PodGroupIndex.of(handle)::withId).filter(Objects::nonNull).forEach(evictions::changed);
    evictSinglePods(now);
    yielding.review(() -> anyStarts(others.stream().filter(pod -> !yielding.contains(pod)).limit(MOST_TRIALS_FOR_YIELDING).toList()), now);
  }

  private boolean anyStarts(List<PodInfo> jobs) {
    return !jobs.isEmpty() && waiting.afterDepartures(cluster -> jobs.stream().anyMatch(job -> cluster.place(job, List.of()).isPresent()));
  }

  /**
   * Leaves out the single pods whose eviction could fail a Job in which other pods work. An eviction counts against the Job's backoff
   * limit, so such a Job loses one pod at a time, and none if it has no retry left. Its stalled pods take turns until one is claimed.
   */
  private List<Failing> withoutHarmfulPods(List<Failing> noticed, Instant now) {
    offeredAt.keySet().retainAll(noticed.stream().map(each -> each.job().id()).collect(Collectors.toSet()));
    Map<String, Integer> idleByJob = new HashMap<>();
    noticed.stream().filter(each -> each.job().gang() == null).forEach(each -> idleByJob.merge(each.job().lineage(), 1, Integer::sum));
    if (idleByJob.isEmpty()) {
      return noticed;
    }
    jobs.watch();
    handle.podWaits().stream().map(PodWait::pod).forEach(pod -> idleByJob.computeIfPresent(WatchedJobs.jobOf(pod), (_, idle) -> idle + 1));
    Comparator<Failing> byTurn = Comparator.comparing((Failing each) -> !claimedSince.containsKey(each.job().id()))
        .thenComparing(each -> offeredAt.getOrDefault(each.job().id(), Instant.MIN));
    Map<String, Failing> offerByJob = new TreeMap<>();
    List<Failing> harmless = new ArrayList<>();
    for (Failing each : noticed) {
      String uid = each.job().lineage();
      JobState job = each.job().gang() == null ? jobs.state(uid) : null;
      if (job == null || job.ignoresDisruptions()) {
        harmless.add(each);
        continue;
      }
      boolean othersWork = job.active() > idleByJob.getOrDefault(uid, 0) || JobSetPods.jobsOf(each.job().placed().getFirst()) > 1;
      if (!othersWork) {
        harmless.add(each);
      } else if (!job.failsWithNextLoss() && isStalled(each)) {
        offerByJob.merge(uid, each, BinaryOperator.minBy(byTurn));
      }
    }
    offerByJob.values().forEach(each -> offeredAt.put(each.job().id(), now));
    harmless.addAll(offerByJob.values());
    return harmless;
  }

  /**
   * A grace period goes on while an operator restarts the gang. Otherwise a gang that restarts often would never be evicted. It also goes
   * on while more jobs have lost their claims than one review can try.
   */
  private void noteClaims(Set<String> restarting, Instant now) {
    Set<String> claimed = claims.claimed();
    claimedSince.keySet()
        .removeIf(id -> !claimed.contains(id) && !restarting.contains(id) && (claims.isSettled() || !stalled.containsKey(id)));
    claimed.forEach(id -> claimedSince.putIfAbsent(id, now));
  }

  private void evictSinglePods(Instant now) {
    for (Failing each : stalled.values()) {
      Instant since = each.job().gang() == null ? claimedSince.get(each.job().id()) : null;
      PodInfo pod = each.job().placed().getFirst();
      if (since != null && Duration.between(since, now).compareTo(evictions.gracePeriodOf(pod)) >= 0) {
        handle.schedulingExecutor().execute(() -> evictIfConfirmed(pod));
      }
    }
  }

  /** Each pod has a task of its own, since it costs two trials. */
  private void evictIfConfirmed(PodInfo pod) {
    if (!handle.planning().isRunning() || !evictions.mayEvict(pod)) {
      return;
    }
    confirm(pod.key());
    Failing victim = stalled.get(pod.key());
    if (victim != null && victim.clock().isCounting()) {
      causeOf(pod.key()).ifPresent(cause -> {
        evicting(victim);
        evictions.evictAlone(pod, cause);
      });
    }
  }
}
