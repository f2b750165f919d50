package io.berth.services.internal.gangs;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.Timers;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.room.RoomTracker;
import io.berth.services.internal.state.StoredState;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The gangs that cannot start, and whose room another job waits for. {@link BrokenGangs} counts them as broken.
 *
 * <p>A gang is <em>stalled</em> if it lacks its minimum without the members that have been {@linkplain FailingPods failing} for the period. A
 * job waits for its room if it would start without all stalled gangs, but not if this one stayed. After its eviction, the gang
 * {@linkplain YieldingGangs yields} for one more period.
 *
 * <p>For example, two gangs of two nodes have a wrong image, and a job waits for one node. One gang is evicted, and the other stays.
 */
final class StalledGangs {
  private static final Duration REVIEW_INTERVAL = Duration.ofSeconds(15);
  /** Each job costs a trial. The next review goes on with the other jobs. */
  private static final int MOST_JOBS_IN_A_REVIEW = 50;

  private final Handle handle;
  private final StoredState storedState;
  private final Consumer<IndexedGroup> onChange;
  private final Map<String, Duration> periodByProfile = new HashMap<>();
  private final UnplacedJobs waiting;
  private final YieldingGangs yielding;
  private final FailingPods failing;
  /** The keys of the jobs that have been tried in this pass over all jobs. */
  private final Set<String> tried = new HashSet<>();
  /** By the ID of a stalled gang, the job that waits for its room. */
  private Map<String, Claimant> claimants = Map.of();
  private Set<String> storedGangs = Set.of();
  private Timers.@Nullable Timer reviews;

  private record Claimant(String key, String name) {}

  private record Culprit(PodInfo member, FailingPods.Failure failure) {
    boolean isPaused() {
      return failure.paused() != null;
    }

    String describe() {
      return "container " + failure.error().container() + " of pod " + member.name() + " has reported " + failure.error().reason()
          + " since " + failure.since().truncatedTo(ChronoUnit.SECONDS);
    }
  }

  StalledGangs(Handle handle, StoredState storedState, Consumer<IndexedGroup> onChange) {
    this.handle = handle;
    this.storedState = storedState;
    this.onChange = onChange;
    waiting = new UnplacedJobs(handle);
    yielding = new YieldingGangs(handle, storedState, waiting, this::startReviews);
    failing = new FailingPods(handle, storedState,
        pod -> pod.getSpec() != null && periodByProfile.containsKey(pod.getSpec().getSchedulerName()), this::startReviews);
  }

  void setPeriod(String profile, Duration period) {
    periodByProfile.put(profile, period);
  }

  /** Returns the pod's group, unless that needs only one pod. */
  static @Nullable IndexedGroup gangOf(Handle handle, PodInfo pod) {
    return handle.podGroups().of(pod) instanceof IndexedGroup gang && (gang.root().minPods() > 1 || !gang.root().children().isEmpty())
        ? gang
        : null;
  }

  /** Returns the members of a stalled gang that keep room from a waiting job; empty for any other gang. */
  List<PodInfo> strandedIn(IndexedGroup gang) {
    return claimants.containsKey(gang.id()) ? gang.strandedWithout(this::isOverdue) : List.of();
  }

  private boolean isOverdue(PodInfo member) {
    Duration period = periodByProfile.get(member.schedulerName());
    return period != null
        && failing.of(member).filter(failure -> !handle.timers().now().isBefore(failure.since().plus(period))).isPresent();
  }

  /** Returns the member whose error the events name. One that shows its error just now comes first. */
  private Optional<Culprit> culpritIn(IndexedGroup gang) {
    return strandedIn(gang).stream().filter(this::isOverdue)
        .flatMap(member -> failing.of(member).map(failure -> new Culprit(member, failure)).stream())
        .min(Comparator.comparing(Culprit::isPaused));
  }

  /** Returns why the gang counts as broken, if it is stalled and a job waits for its room. */
  Optional<String> causeOf(IndexedGroup gang) {
    return culpritIn(gang)
        .map(culprit -> culprit.describe() + ", and " + requireNonNull(claimants.get(gang.id())).name + " waits for the room");
  }

  /** Returns whether a stalled gang has its minimum without the members that show an error just now, so that it may have recovered. */
  boolean mayHaveRecovered(IndexedGroup gang) {
    return !strandedIn(gang).isEmpty()
        && gang.strandedWithout(member -> failing.of(member).filter(failure -> failure.paused() == null).isPresent()).isEmpty();
  }

  /** Must be called before the stranded members of a gang are evicted. */
  void evicting(IndexedGroup gang) {
    culpritIn(gang).ifPresent(culprit -> {
      Instant until = handle.timers().now().plus(requireNonNull(periodByProfile.get(culprit.member.schedulerName())));
      yielding.begin(new YieldingGangs.Yield(gang.id(), culprit.failure.error().reason(), until.truncatedTo(ChronoUnit.SECONDS)));
    });
  }

  private void startReviews() {
    if (reviews == null) {
      reviews = handle.every(REVIEW_INTERVAL, this::review);
    }
  }

  /** Asks again whether a job waits for the room of a gang that is about to be evicted. */
  void confirm(IndexedGroup gang) {
    if (claimants.containsKey(gang.id())) {
      review();
    }
  }

  private void review() {
    List<PodInfo> pods = failing.review();
    if (pods.isEmpty() && yielding.isEmpty() && claimants.isEmpty() && storedGangs.isEmpty() && reviews != null) {
      reviews.cancel();
      reviews = null;
      return;
    }
    Map<String, IndexedGroup> gangs = new TreeMap<>();
    pods.stream().flatMap(pod -> Stream.ofNullable(gangOf(handle, pod))).forEach(gang -> gangs.put(gang.id(), gang));
    if (!gangs.keySet().equals(storedGangs)) {
      storedGangs = Set.copyOf(gangs.keySet());
      storedState.changed();
    }
    Map<String, Claimant> before = claimants;
    claimants = handle.planning().isRunning() ? findClaimants(gangs.values()) : Map.of();
    Set<String> affected = new TreeSet<>(before.keySet());
    affected.addAll(claimants.keySet());
    affected.stream().map(PodGroupIndex.of(handle)::withId).filter(Objects::nonNull).forEach(onChange);
    if (handle.planning().isRunning()) {
      yielding
          .review(() -> otherJobs().stream().limit(MOST_JOBS_IN_A_REVIEW).anyMatch(job -> waiting.wouldStart(job, goneWith(List.of()))));
    }
  }

  private Map<String, Claimant> findClaimants(Collection<IndexedGroup> gangs) {
    Map<String, List<PodInfo>> unclaimed = new TreeMap<>();
    gangs.forEach(gang -> unclaimed.put(gang.id(), gang.strandedWithout(this::isOverdue)));
    unclaimed.values().removeIf(List::isEmpty);
    Set<String> stalled = Set.copyOf(unclaimed.keySet());
    Map<String, Claimant> found = new HashMap<>();
    for (PodInfo job : stalled.isEmpty() ? List.<PodInfo>of() : nextJobs(stalled)) {
      List<String> needed = neededBy(job, unclaimed);
      needed.forEach(gang -> found.put(gang, new Claimant(waiting.keyOf(job), waiting.nameOf(job))));
      unclaimed.keySet().removeAll(needed);
      if (unclaimed.isEmpty()) {
        break;
      }
    }
    return found;
  }

  /** The last claimants come first, so that a gang stays broken while its claimant waits. */
  private List<PodInfo> nextJobs(Set<String> stalled) {
    Set<String> known = new HashSet<>();
    claimants.values().forEach(claimant -> known.add(claimant.key));
    List<PodInfo> all = otherJobs().stream()
        .filter(job -> !(handle.podGroups().of(job) instanceof IndexedGroup gang && stalled.contains(gang.id()))).toList();
    List<PodInfo> untried = all.stream().filter(job -> !tried.contains(waiting.keyOf(job))).limit(MOST_JOBS_IN_A_REVIEW).toList();
    untried.forEach(job -> tried.add(waiting.keyOf(job)));
    if (all.stream().map(waiting::keyOf).allMatch(tried::contains)) {
      tried.clear();
    }
    return Stream.concat(all.stream().filter(job -> known.contains(waiting.keyOf(job))), untried.stream()).distinct().toList();
  }

  private List<PodInfo> otherJobs() {
    return waiting.list(pod -> !yielding.contains(pod));
  }

  /** Returns the gangs without which the job would start, if it needs any. None of them can be spared. */
  private List<String> neededBy(PodInfo job, Map<String, List<PodInfo>> stalled) {
    Map<String, List<PodInfo>> needed = new TreeMap<>(stalled);
    if (!waiting.wouldStart(job, goneWith(needed.values()))) {
      return List.of();
    }
    List<String> unclaimedFirst = stalled.keySet().stream().sorted(Comparator.comparing(claimants::containsKey)).toList();
    for (String gang : unclaimedFirst) {
      List<PodInfo> members = requireNonNull(needed.remove(gang));
      if (!waiting.wouldStart(job, goneWith(needed.values()))) {
        needed.put(gang, members);
      }
    }
    return List.copyOf(needed.keySet());
  }

  /** Returns these members, and the pods that are leaving anyway. */
  private List<PodInfo> goneWith(Collection<List<PodInfo>> members) {
    List<PodInfo> gone = new ArrayList<>(RoomTracker.of(handle).leavingPods());
    members.forEach(gone::addAll);
    return gone;
  }
}
