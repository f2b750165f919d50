package io.berth.queues.internal.backfill;

import static java.util.Objects.requireNonNull;

import io.berth.framework.model.PodInfo;
import io.berth.queues.internal.accounting.Vacancy;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Matches the open places of one position of a service with the pods that it lacks. The most useful places go to the pending pods, the next
 * ones to the pods that do not exist yet, and the rest is spare. A change moves only the places at these two borders.
 *
 * <p>For example, a Deployment has five open places, two pending pods, and lacks two more. When one of those is created, it gets the third
 * place. The other four are not touched.
 */
final class ReplicaPosition {
  private final Map<Vacancy, Rank> ranks = new HashMap<>();
  private final NavigableMap<Rank, Vacancy> starting = new TreeMap<>();
  private final NavigableMap<Rank, Vacancy> creating = new TreeMap<>();
  private final NavigableMap<Rank, Vacancy> spare = new TreeMap<>();
  private final Map<String, Pending> byUid = new HashMap<>();
  private final Map<Vacancy, Pending> byPlace = new HashMap<>();
  private final NavigableMap<Long, Pending> withoutPlace = new TreeMap<>();
  private final Set<Vacancy> moved = new TreeSet<>(Vacancy.OLDEST_FIRST);
  private long arrivals;

  private record Rank(boolean isPartlyFilled, boolean isNodeGivenUp, long number) implements Comparable<Rank> {
    private static final Comparator<Rank> MOST_USEFUL_FIRST =
        Comparator.comparing(Rank::isPartlyFilled).thenComparing(Rank::isNodeGivenUp).thenComparingLong(Rank::number);

    @Override
    public int compareTo(Rank other) {
      return MOST_USEFUL_FIRST.compare(this, other);
    }
  }

  private static final class Pending {
    final PodInfo pod;
    final long arrival;
    @Nullable Rank place;

    Pending(PodInfo pod, long arrival) {
      this.pod = pod;
      this.arrival = arrival;
    }
  }

  /** Adds a place, ranks it anew, or removes it. */
  void setOpen(Vacancy place, boolean isOpen) {
    moved.add(place);
    Rank earlier = ranks.remove(place);
    if (earlier != null) {
      makeSpare(earlier);
      spare.remove(earlier);
    }
    if (isOpen) {
      var rank = new Rank(place.isPartlyFilled(), place.isNodeGivenUp(), place.number());
      ranks.put(place, rank);
      spare.put(rank, place);
    }
  }

  void setWaiting(PodInfo pod, boolean isWaiting) {
    Pending known = byUid.get(pod.uid());
    if (isWaiting && known == null) {
      var pending = new Pending(pod, arrivals++);
      byUid.put(pod.uid(), pending);
      withoutPlace.put(pending.arrival, pending);
    } else if (!isWaiting && known != null) {
      if (known.place != null) {
        makeSpare(known.place);
      }
      byUid.remove(pod.uid());
      withoutPlace.remove(known.arrival);
    }
  }

  /** Completes the matching, and returns the places that may have changed since the last call. */
  List<Vacancy> match(int uncreated) {
    matchPendingPods();
    while (!spare.isEmpty() && (creating.size() < uncreated || beatsLastOf(creating, spare.firstKey()))) {
      move(spare.firstKey(), spare, creating);
      trimCreating(uncreated);
    }
    trimCreating(uncreated);

    List<Vacancy> changed = List.copyOf(moved);
    moved.clear();
    return changed;
  }

  private void matchPendingPods() {
    for (Rank best = bestUnmatched(); best != null && (!withoutPlace.isEmpty() || beatsLastOf(starting, best)); best = bestUnmatched()) {
      if (withoutPlace.isEmpty()) {
        makeSpare(starting.lastKey());
      }
      Pending first = withoutPlace.pollFirstEntry().getValue();
      first.place = best;
      byPlace.put(move(best, creating.containsKey(best) ? creating : spare, starting), first);
    }
  }

  private @Nullable Rank bestUnmatched() {
    return Stream.of(creating, spare).filter(places -> !places.isEmpty()).map(NavigableMap::firstKey).min(Rank::compareTo).orElse(null);
  }

  private static boolean beatsLastOf(NavigableMap<Rank, Vacancy> places, Rank other) {
    return places.higherKey(other) != null;
  }

  private void trimCreating(int uncreated) {
    while (creating.size() > Math.max(0, uncreated)) {
      makeSpare(creating.lastKey());
    }
  }

  private void makeSpare(Rank rank) {
    if (creating.containsKey(rank)) {
      move(rank, creating, spare);
    } else if (starting.containsKey(rank)) {
      Pending pending = requireNonNull(byPlace.remove(move(rank, starting, spare)));
      pending.place = null;
      withoutPlace.put(pending.arrival, pending);
    }
  }

  private Vacancy move(Rank rank, Map<Rank, Vacancy> from, Map<Rank, Vacancy> to) {
    Vacancy place = requireNonNull(from.remove(rank));
    to.put(rank, place);
    moved.add(place);
    return place;
  }

  Vacancy.State stateOf(Vacancy place) {
    Rank rank = ranks.get(place);
    if (rank == null || spare.containsKey(rank)) {
      return Vacancy.State.NEEDLESS;
    }
    return byPlace.containsKey(place) ? Vacancy.State.AWAITS_START : Vacancy.State.AWAITS_CREATION;
  }

  @Nullable PodInfo podFor(Vacancy place) {
    Pending pending = byPlace.get(place);
    return pending == null ? null : pending.pod;
  }

  @Nullable Vacancy placeOf(PodInfo pod) {
    Pending pending = byUid.get(pod.uid());
    return pending == null || pending.place == null ? null : starting.get(pending.place);
  }

  boolean waitsWithoutPlace(PodInfo pod) {
    Pending pending = byUid.get(pod.uid());
    return pending != null && pending.place == null;
  }

  int openPlaces() {
    return ranks.size();
  }
}
