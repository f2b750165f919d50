package io.berth.scheduler.internal.queue;

import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** Numbers the departures of {@link RoomOffers}, and keeps the last one of each node. A pod need only remember its first. */
final class Departures {
  private final NavigableMap<Long, String> nodes = new TreeMap<>();
  private final Map<String, Long> lastByNode = new HashMap<>();
  /** The pods of one departure ask for the same nodes. */
  private Set<String> answer = Set.of();
  private long answered = -1;
  private long next;

  /** Notes a departure on each of these nodes, and returns the number of the first. */
  long add(Set<String> freed) {
    long first = next;
    for (String node : freed) {
      Long earlier = lastByNode.put(node, next);
      if (earlier != null) {
        nodes.remove(earlier);
      }
      nodes.put(next++, node);
      answered = -1;
    }
    return first;
  }

  /** Returns the number that the next departure will get. */
  long next() {
    return next;
  }

  /** Returns the nodes of this departure and all later ones. */
  Set<String> nodesFrom(long first) {
    if (answered != first) {
      answer = Collections.unmodifiableSet(new LinkedHashSet<>(nodes.tailMap(first).values()));
      answered = first;
    }
    return answer;
  }

  /** Forgets all departures, once no pod asks about them. */
  void clear() {
    while (!nodes.isEmpty()) {
      lastByNode.remove(nodes.pollFirstEntry().getValue());
    }
  }
}
