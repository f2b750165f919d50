package io.berth.services.internal.victims;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The searches for how many, and which, of an ordered list of pods must leave. */
public final class VictimPrefixSearch {
  private VictimPrefixSearch() {}

  /** Returns the shortest prefix that passes the test, or {@code null}. It doubles and then bisects, since long probes cost most. */
  public static <T> @Nullable List<T> shortest(List<T> pods, Predicate<List<T>> test) {
    return shortest(pods, 0, test);
  }

  /** As {@link #shortest(List, Predicate)}, starting from a likely length. If that is right, it takes two probes. */
  public static <T> @Nullable List<T> shortest(List<T> pods, int likely, Predicate<List<T>> test) {
    int start = Math.min(likely, pods.size());
    int tooFew = -1;
    int enough = start;
    for (int step = 1; !test.test(pods.subList(0, enough)); step *= 2) {
      if (enough == pods.size()) {
        return null;
      }
      tooFew = enough;
      enough = Math.min(start + step, pods.size());
    }
    while (enough - tooFew > 1) {
      int middle = enough == start ? start - 1 : (tooFew + enough) / 2;
      if (test.test(pods.subList(0, middle))) {
        enough = middle;
      } else {
        tooFew = middle;
      }
    }
    return pods.subList(0, enough);
  }

  /** Returns the pods that are enough, without each pick that the others can do without. The last pick is tried first. */
  public static <T> List<T> spareEach(List<T> picks, List<T> enough, Predicate<List<T>> suffices) {
    List<T> kept = enough;
    for (int i = picks.size() - 1; i >= 0; i--) {
      List<T> fewer = new ArrayList<>(kept);
      if (fewer.remove(picks.get(i)) && suffices.test(fewer)) {
        kept = fewer;
      }
    }
    return kept;
  }
}
