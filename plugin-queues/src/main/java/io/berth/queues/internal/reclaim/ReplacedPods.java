package io.berth.queues.internal.reclaim;

import static java.util.Objects.requireNonNull;

import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.ObjectTimes;
import io.berth.objects.internal.state.ShortUids;
import io.berth.objects.internal.state.StatePart;
import io.berth.objects.internal.state.StatePart.Rank;
import io.berth.objects.internal.state.StoredParts.Snapshot;
import io.berth.objects.internal.workloads.ControllerRef;
import io.berth.objects.internal.workloads.LongRunning;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.services.internal.room.Evictor;
import io.berth.services.internal.room.LeavingPods;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The pods that were placed after their workload had lost a pod to a reclaim. They are not reclaimed until queues, nodes or workloads
 * change. Each reclaim thus uses up a pod that is not protected, so reclaims come to rest whatever the sizes of the pods.
 *
 * <p>For as long, the pod that won a reclaim is not preempted for a larger pod of its own queue. That pod was refused the room. It would
 * take the queue over its share, and the loser would reclaim the room again.
 *
 * <p>The next pod that a workload creates after an eviction is the victim's replacement, and inherits its {@link Past}. After
 * {@link NodeLosses}, it inherits only the age.
 *
 * <p>The age of an evicted job is stored. The age of its owner would not do, since that would also favour pods that replace no victim, such
 * as the later pods of a sweep.
 */
public final class ReplacedPods {
  private static final int REMEMBERED_WORKLOADS = 10_000;
  private static final Duration HEIR_AWAITED = Duration.ofDays(1);

  /** Longer than the longest backoff of a ReplicaSet. */
  private static final Duration REPLICA_AWAITED = Duration.ofMinutes(20);
  /** Creation times are in whole seconds, and the watch shows an eviction a little late. */
  private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(2);

  private final Set<String> losers = new HashSet<>();
  private final Set<String> protectedUids = new HashSet<>();
  private final Set<String> winners = new HashSet<>();
  /** The time of each reclaim by its victim's UID, until the pod leaves or is spared. */
  private final Map<String, Instant> victimsOfReclaims = new HashMap<>();
  private final Map<String, PodInfo> refusedPreemptors = new LinkedHashMap<>();
  private final List<PodInfo> released = new ArrayList<>();
  /** For each workload, the evicted pods whose replacement has not been created yet. */
  private final Map<String, Deque<Past>> missing = new LinkedHashMap<>();
  /** By the UID of a replacement. */
  private final Map<String, Past> pasts = new LinkedHashMap<>();
  private final Function<PodInfo, Instant> since;
  private final Runnable onChange;

  /**
   * The evicted predecessors of a pod.
   *
   * @param victim the UID of the last of them
   * @param evicted when that pod was evicted
   * @param since when the first of them was created
   */
  record Past(String workload, String victim, Instant evicted, Instant since, Reclaimed reclaims) {
    /** Returns this past as it would be if its victim had inherited the earlier one. */
    Past after(Past earlier) {
      return new Past(workload, victim, evicted, earlier.since, earlier.reclaims.plus(reclaims));
    }
  }

  /** A past in the stored state, with the UID of the pod that has inherited it, or the empty string. */
  record StoredPast(String heir, Past past) {
    static final StatePart<StoredPast> PART =
        StatePart.of("evictions", StoredPast.class, Rank.HISTORY).abbreviatedBy(entry -> entry.withUids(ShortUids::of).inWholeSeconds());

    StoredPast withUids(UnaryOperator<String> change) {
      return new StoredPast(change.apply(heir),
          new Past(past.workload, change.apply(past.victim), past.evicted, past.since, past.reclaims));
    }

    private StoredPast inWholeSeconds() {
      Reclaimed reclaims =
          past.reclaims.times == 0 ? past.reclaims
              : new Reclaimed(past.reclaims.times, past.reclaims.first.truncatedTo(ChronoUnit.SECONDS));
      return new StoredPast(heir, new Past(past.workload, past.victim, past.evicted.truncatedTo(ChronoUnit.SECONDS), past.since, reclaims));
    }

    /** Returns whether times can be added to the age without an overflow. */
    boolean isPlausibleAt(Instant now) {
      return !past.since.isBefore(Instant.EPOCH) && past.since.isBefore(now.plus(HEIR_AWAITED));
    }
  }

  /** The protections in the stored state. They hold while the demand has this hash. */
  record StoredProtections(int demand, List<String> losers, List<String> pods, List<String> winners) {
    static final StatePart<StoredProtections> PART =
        StatePart.of("protections", StoredProtections.class, Rank.HISTORY).abbreviatedBy(entry -> entry.withUids(ShortUids::of));

    StoredProtections withUids(UnaryOperator<String> change) {
      return new StoredProtections(demand, losers, pods.stream().map(change).toList(), winners.stream().map(change).toList());
    }
  }

  /** The number of reclaims among those evictions, and the time of the first. */
  record Reclaimed(int times, Instant first) {
    static final Reclaimed NEVER = new Reclaimed(0, Instant.MAX);

    Reclaimed againAt(Instant time) {
      return plus(new Reclaimed(1, time));
    }

    Reclaimed plus(Reclaimed later) {
      return new Reclaimed(times + later.times, times == 0 ? later.first : first);
    }
  }

  /** Creates the record. The function returns the time from which a pod's age counts, and the callback stores the record. */
  ReplacedPods(Function<PodInfo, Instant> since, Runnable onChange) {
    this.onChange = onChange;
    this.since = since;
  }

  @Nullable Instant inheritedTime(PodInfo pod) {
    Past past = pasts.get(pod.uid());
    return past == null ? null : past.since;
  }

  Reclaimed earlierReclaims(PodInfo pod) {
    Past past = pasts.get(pod.uid());
    return past == null ? Reclaimed.NEVER : past.reclaims;
  }

  boolean isProtected(PodInfo pod) {
    return protectedUids.contains(pod.uid());
  }

  void demandChanged() {
    if (!losers.isEmpty()) {
      losers.clear();
      protectedUids.clear();
      winners.clear();
      released.addAll(refusedPreemptors.values());
      refusedPreemptors.clear();
    }
  }

  void reclaimed(PodInfo victim, PodInfo winner, Instant time) {
    victimsOfReclaims.put(victim.uid(), time);
    winners.add(winner.uid());
    losers.add(ageKeyOf(victim));
  }

  void spared(PodInfo victim) {
    victimsOfReclaims.remove(victim.uid());
  }

  public boolean isWinner(PodInfo pod) {
    return winners.contains(pod.uid());
  }

  public void refusedToPreempt(PodInfo preemptor) {
    refusedPreemptors.put(preemptor.uid(), preemptor);
  }

  /** Returns, once, the refused preemptors whose victims have lost their protection. */
  List<PodInfo> takeReleased() {
    List<PodInfo> pods = List.copyOf(released);
    released.clear();
    return pods;
  }

  boolean isOfLoser(PodInfo pod) {
    return !losers.isEmpty() && losers.contains(ageKeyOf(pod));
  }

  void protect(PodInfo pod) {
    protectedUids.add(pod.uid());
    onChange.run();
  }

  /** An eviction and the creation of its replacement are not changes of the workload. */
  void left(PodInfo pod, boolean evicted, Instant now) {
    Instant reclaimedAt = victimsOfReclaims.remove(pod.uid());
    if (evicted) {
      Reclaimed reclaims = reclaimedAt == null ? earlierReclaims(pod) : earlierReclaims(pod).againAt(reclaimedAt);
      awaitReplacement(new Past(ageKeyOf(pod), pod.uid(), now, since.apply(pod), reclaims));
    } else {
      demandChanged();
    }
    Past inherited = pasts.remove(pod.uid());
    if (inherited != null && !evicted && pod.nodeName().isEmpty() && inherited.reclaims.times == 0 && !LongRunning.isPlainServer(pod)) {
      awaitReplacement(inherited); // an operator that restarts its whole job deletes the first replacement too
    }
  }

  /** The earlier reclaims are not passed on, or each upgrade of a pool would renew the protection of its borrowers. */
  void lostItsNode(PodInfo pod, Instant time) {
    awaitReplacement(new Past(ageKeyOf(pod), pod.uid(), time, since.apply(pod), Reclaimed.NEVER));
    left(pod, false, time);
  }

  private void awaitReplacement(Past past) {
    missing.computeIfAbsent(past.workload, workload -> new ArrayDeque<>()).add(past);
    onChange.run();
    if (missing.size() > REMEMBERED_WORKLOADS) {
      missing.remove(missing.keySet().iterator().next());
    }
  }

  void created(PodInfo pod) {
    if (!missing.isEmpty()) {
      dropOutdatedFor(pod);
    }
    if (missing.isEmpty() || !missing.containsKey(ageKeyOf(pod))) {
      demandChanged();
      return;
    }
    pasts.put(pod.uid(), takeAwaited(ageKeyOf(pod)));
    onChange.run();
  }

  /** A pod that comes long after a loss replaces nothing: its service has grown, or a new job has the same name. */
  private void dropOutdatedFor(PodInfo pod) {
    missing.computeIfPresent(ageKeyOf(pod), (workload, awaited) -> {
      while (!awaited.isEmpty() && awaited.element().evicted.isBefore(since.apply(pod).minus(longestWaitFor(pod)))) {
        awaited.remove();
      }
      return awaited.isEmpty() ? null : awaited;
    });
  }

  private static Duration longestWaitFor(PodInfo heir) {
    long grace = Math.min(LeavingPods.graceSecondsOf(heir), HEIR_AWAITED.toSeconds());
    return LongRunning.isPlainServer(heir) ? REPLICA_AWAITED.plusSeconds(grace) : HEIR_AWAITED;
  }

  private Past takeAwaited(String workload) {
    Deque<Past> evicted = requireNonNull(missing.get(workload));
    Past first = evicted.remove();
    if (evicted.isEmpty()) {
      missing.remove(workload);
    }
    return first;
  }

  /** Returns the pasts, without those that have had no heir for a day: a bare pod, for example, never gets one. */
  List<StoredPast> savePasts(Instant now) {
    Stream<Past> awaited = missing.values().stream().flatMap(Deque::stream).filter(past -> past.evicted.isAfter(now.minus(HEIR_AWAITED)));
    return Stream.concat(awaited.map(past -> new StoredPast("", past)),
        pasts.entrySet().stream().map(entry -> new StoredPast(entry.getKey(), entry.getValue()))).toList();
  }

  /**
   * Merges the stored pasts with its own, and then catches up with the evictions and replacements that came after the last write.
   *
   * <p>For example, the leader reclaims a pod and is killed at once. The victim is still terminating and has the mark of a reclaim, so it
   * counts now. Its Job has a pod that is younger than the eviction, which is taken for its replacement.
   *
   * @param pods the pods that are not terminating
   * @param victims the pods that are terminating after an eviction, or the loss of their node
   */
  void restorePasts(List<StoredPast> entries, List<PodInfo> pods, List<PodInfo> victims, Instant now) {
    UnaryOperator<String> expanded = ShortUids.expanding(Stream.concat(Stream.concat(pods.stream(), victims.stream()).map(PodInfo::uid),
        savePasts(now).stream().map(own -> own.past.victim)));
    List<StoredPast> stored = entries.stream().map(entry -> entry.withUids(expanded)).toList();
    Set<String> counted = stored.stream().map(entry -> entry.past.victim).collect(Collectors.toCollection(HashSet::new));
    List<StoredPast> own = ownPastsBeside(counted, victims, now);
    missing.clear();
    pasts.clear();
    stored.forEach(entry -> add(entry.heir, entry.past));
    // All of them take their predecessors first, since only a stored past can be one.
    List<StoredPast> continued = own.stream().map(entry -> new StoredPast(entry.heir, afterStoredPast(entry.past))).toList();
    continued.forEach(entry -> add(entry.heir, entry.past));

    own.forEach(entry -> counted.add(entry.past.victim));

    victims.stream().filter(victim -> !counted.contains(victim.uid())).forEach(this::leftEarlier);
    pasts.keySet().retainAll(pods.stream().map(PodInfo::uid).collect(Collectors.toSet()));

    List<PodInfo> heirs = pods.stream().filter(this::mayBeHeir).sorted(Comparator.comparing(since).thenComparing(PodInfo::key)).toList();
    for (PodInfo pod : heirs) {
      if (mayBeHeir(pod)) {
        created(pod);
      }
    }
  }

  /** A standby sees evictions but counts no reclaims. So the stored past of a victim goes first, and then the mark on the victim. */
  private List<StoredPast> ownPastsBeside(Set<String> storedVictims, List<PodInfo> marked, Instant now) {
    Set<String> markedUids = marked.stream().filter(Evictor::isMarked).map(PodInfo::uid).collect(Collectors.toSet());
    return savePasts(now).stream().filter(entry -> !storedVictims.contains(entry.past.victim))
        .filter(entry -> entry.past.reclaims.times > 0 || !markedUids.contains(entry.past.victim)).toList();
  }

  /** A pod that was evicted before the state was read may have been the heir of a stored past. */
  private Past afterStoredPast(Past own) {
    Past earlier = pasts.remove(own.victim);
    if (earlier == null && isAwaited(own.workload, own.since)) {
      earlier = takeAwaited(own.workload);
    }
    return earlier == null ? own : own.after(earlier);
  }

  private void add(String heir, Past past) {
    if (heir.isEmpty() || pasts.putIfAbsent(heir, past) != null) {
      awaitReplacement(past);
    }
  }

  private void leftEarlier(PodInfo victim) {
    Instant evicted = ObjectTimes.startOfTermination(victim.pod()).orElse(Instant.EPOCH);
    if (!Evictor.isMarked(victim)) {
      lostItsNode(victim, evicted);
      return;
    }
    if (!Evictor.isPreempted(victim)) {
      victimsOfReclaims.put(victim.uid(), evicted);
    }
    left(victim, true, evicted);
  }

  private boolean mayBeHeir(PodInfo pod) {
    return !pasts.containsKey(pod.uid()) && isAwaited(ageKeyOf(pod), since.apply(pod));
  }

  /** Returns whether the workload has lost a pod before this time, and that pod has no replacement yet. */
  private boolean isAwaited(String workload, Instant created) {
    Deque<Past> awaited = missing.get(workload);
    return awaited != null && created.plus(CLOCK_TOLERANCE).isAfter(awaited.element().evicted);
  }

  /** The outer supplier is called now, if there are protections. The inner one computes the hash of the demand. */
  Snapshot<StoredProtections> saveProtections(Supplier<IntSupplier> demand) {
    if (losers.isEmpty()) {
      return List::of;
    }
    IntSupplier hash = demand.get();
    List<String> losersNow = List.copyOf(losers);
    List<String> podsNow = List.copyOf(protectedUids);
    List<String> winnersNow = List.copyOf(winners);
    return () -> List.of(new StoredProtections(hash.getAsInt(), sorted(losersNow), sorted(podsNow), sorted(winnersNow)));
  }

  private static List<String> sorted(List<String> names) {
    return names.stream().sorted().toList();
  }

  void restoreProtections(StoredProtections stored, int demand) {
    if (stored.demand == demand) {
      losers.addAll(stored.losers);
      protectedUids.addAll(stored.pods);
      winners.addAll(stored.winners);
    }
  }

  /** Returns the pod's controller, else its PodGroup, else its own name. The stored state has this spelling. */
  private static String ageKeyOf(PodInfo pod) {
    ObjectMeta meta = pod.pod().getMetadata();
    ControllerRef controller = ControllerRef.of(pod);
    if (controller != null) {
      return controller.namespace() + "/" + controller.kind() + "/" + controller.name();
    }
    String group = meta.getAnnotations() == null ? null : meta.getAnnotations().get(KaiPodGroup.ANNOTATION);
    return group == null ? pod.key() : pod.namespace() + "/PodGroup/" + group;
  }
}
