package io.berth.resize.plugins.internal.reclaim;

import io.berth.framework.Timers;
import io.berth.resize.plugins.internal.search.PricedUnit;
import io.berth.resize.plugins.internal.search.Refusers;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The searches for a reclaim that have just given up. They are the dearest of all, and as a rule give up again. So one is repeated at once
 * only if it has a new candidate, and otherwise when the present pause ends.
 *
 * <p>For example, the quotas of five levels of queues protect some pod on every node, and a gang tries thousands of sets of victims in vain.
 * Ten jobs arrive in the next seconds, and each causes a round. The gang searches once more, after half a minute.
 *
 * <p>All pauses end together. Otherwise the round at the end of one would pass over another job, and request a further round for that.
 */
final class GivenUpSearches {
  private static final Duration PAUSE = Duration.ofSeconds(30);

  private final Timers timers;
  private final Map<Object, Result> results = new HashMap<>();
  private Instant endOfPause = Instant.MIN;

  /** A refusal, with the UID of the first pod of each unit that was offered. */
  record Result(ReclaimAttempt.Refused refusal, Refusers refusers, Set<String> candidates) {}

  GivenUpSearches(Timers timers) {
    this.timers = timers;
  }

  /** Returns the result that stands for a search among these units, or {@code null} if the search must run. */
  @Nullable Result resultOf(Object search, List<PricedUnit> units) {
    if (!timers.now().isBefore(endOfPause)) {
      results.clear();
    }
    Result known = results.get(search);
    Instant until = known == null ? null : known.refusal.alone().until();
    boolean isOver = until != null && !timers.now().isBefore(until);
    return known != null && !isOver && known.candidates.containsAll(uidsOf(units)) ? known : null;
  }

  void add(Object search, List<PricedUnit> units, ReclaimAttempt.Refused refusal, Refusers refusers) {
    if (results.isEmpty()) {
      endOfPause = timers.now().plus(PAUSE);
    }
    results.put(search, new Result(refusal, refusers, uidsOf(units)));
  }

  Instant endOfPause() {
    return endOfPause;
  }

  void endPause() {
    results.clear();
  }

  private static Set<String> uidsOf(List<PricedUnit> units) {
    return units.stream().map(unit -> unit.firstPod().uid()).collect(Collectors.toSet());
  }
}
