package io.berth.scheduler.internal.cycle;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Chooses the fewest preferred domains for members that no single one holds. Domains with placed members come first, then the roomiest.
 * The last is the smallest that holds the rest: for ten members and racks with room for eight, six and two, it takes the first and the last.
 */
final class FewestDomains {
  private FewestDomains() {}

  /**
   * Returns the sets of nodes to try in turn, each wider than the one before. The last is the whole domain.
   *
   * @param keys the labels of the preferred domains
   * @param used the nodes of the placed members
   * @param room returns how many of the waiting members a domain holds by itself
   */
  static List<Domain> within(Domain whole, List<String> keys, Set<String> used, int waiting, ToIntFunction<Domain> room) {
    Map<Domain, Integer> rooms = new LinkedHashMap<>();
    whole.split(keys).forEach(part -> rooms.put(part, room.applyAsInt(part)));
    ToIntFunction<Domain> roomOf = part -> rooms.getOrDefault(part, 0);
    List<Domain> chosen = new ArrayList<>(rooms.keySet().stream().filter(part -> used.stream().anyMatch(part::contains)).toList());
    List<Domain> others = new ArrayList<>(rooms.keySet().stream().filter(part -> !chosen.contains(part) && roomOf.applyAsInt(part) > 0)
        .sorted(Comparator.comparingInt(roomOf).reversed()).toList());
    int left = waiting - chosen.stream().mapToInt(roomOf).sum();
    while (left > 0 && !others.isEmpty()) {
      int rest = left;
      Domain next = others.stream().filter(part -> roomOf.applyAsInt(part) >= rest).min(Comparator.comparingInt(roomOf))
          .orElse(others.get(0));
      others.remove(next);
      chosen.add(next);
      left -= roomOf.applyAsInt(next);
    }
    // Rooms need not add up, as when the members are unequal.
    List<Domain> turns = new ArrayList<>();
    for (int more = 0; more < others.size(); more += 1 + more / 2) {
      turns.add(whole.narrowedTo(Stream.concat(chosen.stream(), others.stream().limit(more)).toList()));
    }
    turns.add(whole);
    return turns;
  }
}
