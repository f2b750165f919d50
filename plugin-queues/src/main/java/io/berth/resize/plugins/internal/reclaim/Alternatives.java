package io.berth.resize.plugins.internal.reclaim;

import static java.util.Objects.requireNonNull;

import io.berth.framework.disruption.internal.Loss;
import io.berth.framework.model.PodInfo;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the best victims for a whole job with a search that picks them one by one. Any better choice lacks one of the jobs that the search
 * has picked, or takes it later. So the search is repeated, each time avoiding one more of them, within a bound on its work.
 *
 * <p>For example, a gang needs two nodes, and a queue is one node above its quota. The first member picks a small job there, after which the
 * queue may give no more. The next attempt avoids that job, and picks a gang that frees both nodes.
 */
final class Alternatives {
  private static final int MOST_ATTEMPTS = 16;
  /** A job gives up no sooner, however much each attempt costs. */
  private static final int LEAST_ATTEMPTS = 3;

  /**
   * The result of one search.
   *
   * @param reclaims the reclaims of all members if it has succeeded, and otherwise those that may have led it astray
   */
  record Attempt(List<ReclaimChoice> reclaims, boolean succeeded) {
    static final Attempt HOPELESS = new Attempt(List.of(), false);
  }

  private Alternatives() {}

  /** Returns the best reclaims, or none. Under KAI's rules the order of queues has chosen the victims, so the first success is best. */
  static List<ReclaimChoice> best(SchedulerQueues queues, ReclaimRound round, Supplier<Attempt> search) {
    List<List<ReclaimChoice>> found = new ArrayList<>();
    Deque<Set<String>> untried = new ArrayDeque<>(List.of(Set.of()));
    Set<Set<String>> known = new HashSet<>(untried);
    int attempts = 0;
    do {
      Set<String> avoided = untried.remove();
      Attempt attempt = avoided.isEmpty() ? search.get() : round.avoiding(pod -> avoided.contains(pod.uid()), search);
      if (attempt.succeeded && round.jobs.confirms(attempt.reclaims)) {
        found.add(attempt.reclaims);
      }
      for (List<PodInfo> victimJob : round.losses().byJob(JobReclaim.victims(attempt.reclaims).toList())) {
        Set<String> more = Stream.concat(avoided.stream(), victimJob.stream().map(PodInfo::uid)).collect(Collectors.toSet());
        if (known.add(more)) {
          untried.add(more);
        }
      }
    } while (!untried.isEmpty() && ++attempts < MOST_ATTEMPTS
        && (found.isEmpty() ? attempts < LEAST_ATTEMPTS || round.mayRefine() : queues.savesWork() && round.mayRefine()));
    return found.stream().min(cheapestFirst(queues, round)).orElse(List.of());
  }

  /** Orders choices by their last resorts, their highest priority, their loss and their number of victims. */
  static Comparator<List<ReclaimChoice>> cheapestFirst(SchedulerQueues queues, ReclaimRound round) {
    Comparator<List<PodInfo>> byPriority =
        Comparator.comparingInt(victims -> victims.stream().mapToInt(queues::priority).max().orElse(Integer.MIN_VALUE));
    return Comparator.comparingLong((List<ReclaimChoice> reclaims) -> lastResorts(reclaims, round)).thenComparing(
        reclaims -> JobReclaim.victims(reclaims).toList(), byPriority.<Loss>thenComparing(round.losses()::of).thenComparingInt(List::size));
  }

  private static long lastResorts(List<ReclaimChoice> reclaims, ReclaimRound round) {
    Predicate<PodInfo> overBudget = round.newBudgetTest();
    Predicate<Candidate> lastResort = round.newLastResortTest();
    return reclaims.stream().flatMap(reclaim -> reclaim.victims().stream())
        .filter(victim -> victim.isPreempted() ? overBudget.test(victim.pod())
            : lastResort.test(requireNonNull(round.candidates().get(victim.pod()))))
        .count();
  }
}
