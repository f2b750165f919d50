package io.berth.scheduler.internal.queue;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Pods that wait for an event, or for a gate to open. Indexed by the plugins that rejected them, so that an event costs nothing for pods
 * that it cannot help; a gated pod only by the plugin that gates it. A {@linkplain EquivalenceClasses follower} is not indexed, nor a pod
 * that its gate will activate. A pod that {@linkplain #ignoreDepartures is in line} for freed room costs nothing when more comes free.
 *
 * <p>Source: pkg/scheduler/backend/queue/unschedulable_entities.go, v1.38.0-rc.0, without an index there.
 */
final class UnschedulablePods {
  private static final Comparator<QueuedPod> BY_SEQUENCE = Comparator.comparingLong(pod -> pod.sequence);

  private final Duration longestStay;
  private final Function<String, @Nullable QueuedPod> byKey;
  private final Map<String, Map<String, Set<QueuedPod>>> byRejector = new HashMap<>();
  /** The entries of that index which departures pass over. */
  private final Map<String, Map<String, Set<QueuedPod>>> inLineByRejector = new HashMap<>();
  private final Map<String, Set<QueuedPod>> byGate = new HashMap<>();
  private final PodHeap byDeadline = new PodHeap((a, b) -> a.flushAt.compareTo(b.flushAt));
  private int gated;
  private long looks;

  /**
   * Makes an empty one.
   *
   * @param longestStay after this time a pod is tried again without any event
   * @param byKey finds a queued pod by {@code namespace/name}
   */
  UnschedulablePods(Duration longestStay, Function<String, @Nullable QueuedPod> byKey) {
    this.longestStay = longestStay;
    this.byKey = byKey;
  }

  boolean contains(QueuedPod pod) {
    return byDeadline.contains(pod);
  }

  int size() {
    return byDeadline.size();
  }

  int gatedCount() {
    return gated;
  }

  /** Adds the pod; its rejectors must be known. */
  void add(QueuedPod pod) {
    pod.flushAt = pod.restingSince().plus(longestStay);
    byDeadline.add(pod);
    index(pod);
  }

  void remove(QueuedPod pod) {
    if (byDeadline.remove(pod)) {
      unindex(pod);
    }
  }

  /** The pod is here, and its rejectors or its gate have changed. */
  void reindex(QueuedPod pod) {
    unindex(pod);
    index(pod);
  }

  /** Has departures no longer find a rejected pod by these plugins, until it moves or {@linkplain #hearDepartures hears them again}. */
  void ignoreDepartures(QueuedPod pod, Predicate<String> plugins) {
    if (!pod.ignoresDepartures) {
      leaveIndex(pod);
      pod.ignoresDepartures = true;
      indexByRejectors(pod, plugins);
    }
  }

  void hearDepartures(QueuedPod pod) {
    if (pod.ignoresDepartures) {
      leaveIndex(pod);
      indexByRejectors(pod, _ -> false);
    }
  }

  /** When the next pod has been here for too long, or {@code null}. */
  @Nullable Instant nextDeadline() {
    QueuedPod head = byDeadline.peek();
    return head == null ? null : head.flushAt;
  }

  /** At most so many pods that have been here for too long, in the order of their deadlines. They stay here. */
  List<QueuedPod> overdue(Instant now, int most) {
    List<QueuedPod> overdue = new ArrayList<>();
    for (QueuedPod head = byDeadline.peek(); head != null && !head.flushAt.isAfter(now) && overdue.size() < most;
        head = byDeadline.peek()) {
      byDeadline.remove(head);
      overdue.add(head);
    }
    overdue.forEach(byDeadline::add);
    return overdue;
  }

  /** All pods, in the order in which they came. */
  List<QueuedPod> all() {
    List<QueuedPod> all = byDeadline.unsorted();
    all.sort(BY_SEQUENCE);
    return all;
  }

  /** The pods that an event may help, in the order in which they came. */
  List<QueuedPod> candidates(EventInterest interest, Narrowing narrowing, boolean isDeparture) {
    List<QueuedPod> found = new ArrayList<>();
    looks++;
    interest.byProfile()
        .forEach(
            (profile, hints) -> {
              Map<String, Set<QueuedPod>> rejected = byRejector.get(profile);
              Map<String, Set<QueuedPod>> inLine = isDeparture ? null : inLineByRejector.get(profile);
              for (Hint<?> hint : hints) {
                if (rejected != null) {
                  collect(rejected.get(hint.plugin()), narrowing.of(hint), found);
                }
                if (inLine != null) {
                  collect(inLine.get(hint.plugin()), narrowing.of(hint), found);
                }
                collect(byGate.get(hint.plugin()), narrowing.of(hint), found);
              }
            });
    found.sort(BY_SEQUENCE);
    return found;
  }

  private void collect(@Nullable Set<QueuedPod> pods, @Nullable Set<String> only, List<QueuedPod> found) {
    if (pods == null) {
      return;
    }
    if (only == null) {
      pods.forEach(pod -> collect(pod, found));
    } else if (only.size() < pods.size()) {
      for (String key : only) {
        QueuedPod pod = byKey.apply(key);
        if (pod != null && pods.contains(pod)) {
          collect(pod, found);
        }
      }
    } else {
      pods.stream().filter(pod -> only.contains(pod.pod().key())).forEach(pod -> collect(pod, found));
    }
  }

  private void collect(QueuedPod pod, List<QueuedPod> found) {
    if (pod.lookedAtBy != looks) {
      pod.lookedAtBy = looks;
      found.add(pod);
    }
  }

  private void index(QueuedPod pod) {
    String gate = pod.gatingPlugin();
    if (gate != null) {
      gated++;
      pod.setPlace(QueuePlace.GATED);
      enterIndex(pod, pod.awaitsActivation ? List.of() : List.of(byGate.computeIfAbsent(gate, name -> new LinkedHashSet<>())));
    } else {
      pod.setPlace(QueuePlace.UNSCHEDULABLE);
      if (!pod.isFollower()) {
        indexByRejectors(pod, _ -> false);
      }
    }
  }

  private void indexByRejectors(QueuedPod pod, Predicate<String> ignoresDepartures) {
    List<String> rejectors = pod.rejectors();
    List<Set<QueuedPod>> sets = new ArrayList<>(rejectors.size());
    for (String plugin : rejectors) {
      sets.add((ignoresDepartures.test(plugin) ? inLineByRejector : byRejector)
          .computeIfAbsent(pod.pod().schedulerName(), name -> new HashMap<>()).computeIfAbsent(plugin, name -> new LinkedHashSet<>()));
    }
    enterIndex(pod, sets);
  }

  private static void enterIndex(QueuedPod pod, List<Set<QueuedPod>> sets) {
    pod.indexedIn = sets;
    for (Set<QueuedPod> pods : sets) {
      pods.add(pod);
    }
  }

  private static void leaveIndex(QueuedPod pod) {
    for (Set<QueuedPod> pods : pod.indexedIn) {
      pods.remove(pod);
    }
    pod.indexedIn = List.of();
    pod.ignoresDepartures = false;
  }

  private void unindex(QueuedPod pod) {
    leaveIndex(pod);
    if (pod.place == QueuePlace.GATED) {
      gated--;
    }
    pod.setPlace(null);
  }

  void violations(List<String> found) {
    byDeadline.violations("unschedulable pool", found);
    int counted = 0;
    for (QueuedPod pod : all()) {
      if (pod.gated()) {
        counted++;
      }
      if (!pod.hasRejectors()) {
        found.add("unschedulable pool: nobody rejected " + pod + ", so no event finds it");
      }
      List<Set<QueuedPod>> due = new ArrayList<>();
      if (pod.gated() && !pod.awaitsActivation) {
        due.add(byGate.getOrDefault(pod.gatingPlugin(), Set.of()));
      } else if (!pod.gated() && !pod.isFollower()) {
        Map<String, Set<QueuedPod>> plugins = byRejector.getOrDefault(pod.pod().schedulerName(), Map.of());
        Map<String, Set<QueuedPod>> inLine = inLineByRejector.getOrDefault(pod.pod().schedulerName(), Map.of());
        for (String plugin : pod.rejectors()) {
          boolean isInLine = pod.ignoresDepartures && inLine.getOrDefault(plugin, Set.of()).contains(pod);
          due.add((isInLine ? inLine : plugins).getOrDefault(plugin, Set.of()));
        }
      }
      if (due.size() != pod.indexedIn.size() || !due.stream().allMatch(pods -> pods.contains(pod))) {
        found.add("unschedulable pool: " + pod + " is not indexed by those who rejected it");
      }
    }
    if (counted != gated) {
      found.add("unschedulable pool: " + gated + " gated, counted " + counted);
    }
    int indexed = 0;
    for (Set<QueuedPod> pods : byGate.values()) {
      indexed += pods.size();
    }
    indexed += Stream.of(byRejector, inLineByRejector).flatMap(index -> index.values().stream())
        .flatMap(plugins -> plugins.values().stream()).mapToInt(Set::size).sum();
    int expected = all().stream().mapToInt(pod -> pod.indexedIn.size()).sum();
    if (indexed != expected) {
      found.add("unschedulable pool: the index holds " + indexed + " entries, not " + expected);
    }
  }
}
