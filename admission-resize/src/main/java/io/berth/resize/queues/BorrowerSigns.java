package io.berth.resize.queues;

import static java.util.Objects.requireNonNull;

import io.berth.resize.queues.CoreSelection.Member;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.stream.Stream;

/**
 * The signs that a running pod was bound as a borrower, for a reader that has not seen the gang's past. Leaders and equal pods show none.
 *
 * <ul>
 *   <li>The pod was bound well after the first worker, and is larger.
 *   <li>The pod is left from too few first pods for a minimum, and later, smaller pods make up a minimum. Those have replaced the core.
 * </ul>
 */
final class BorrowerSigns {
  /** The bindings of a gang's start are at most this far apart. */
  private static final Duration START = Duration.ofSeconds(30);

  private BorrowerSigns() {}

  /** Returns the pods with such a sign. The members are those of one subgroup, in the order of {@link CoreSelection}. */
  static Stream<Member> findIn(List<Member> ranked, int minPods) {
    List<Member> workers = ranked.stream().filter(member -> !CoreSelection.isLeader(member.pod())).toList();
    if (workers.stream().allMatch(worker -> worker.size().equals(workers.getFirst().size()))) {
      return Stream.empty();
    }
    Member first = workers.getFirst();
    List<Member> early = workers.stream().takeWhile(worker -> !isLate(worker, first)).toList();
    List<Member> late = workers.subList(early.size(), workers.size());
    int minWorkers = minPods - (ranked.size() - workers.size());
    boolean isCoreReplaced = early.size() < minWorkers
        && late.stream().filter(worker -> first.size().exceeds(worker.size()) && !worker.size().exceeds(first.size())).count()
            >= minWorkers;
    return Stream.concat(isCoreReplaced ? early.stream() : Stream.empty(),
        late.stream().filter(worker -> worker.size().exceeds(first.size())));
  }

  private static boolean isLate(Member member, Member first) {
    try {
      return boundAt(member).isAfter(boundAt(first).plus(START));
    } catch (DateTimeParseException _) { // the time is unknown
      return false;
    }
  }

  private static Instant boundAt(Member member) {
    return Instant.parse(requireNonNull(member.pod().runsSince()));
  }
}
