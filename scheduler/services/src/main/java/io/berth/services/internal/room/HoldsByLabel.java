package io.berth.services.internal.room;

import static java.util.Objects.requireNonNull;

import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.AffinityTerm;
import io.berth.framework.model.PodInfo;
import io.berth.framework.model.SpreadConstraint;
import io.berth.framework.selector.Selector;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An index of jobs' holds that finds those which may close a topology domain to a pod: their rules select the pod, or its anti-affinity
 * selects their pods.
 *
 * <p>For example, 500 services roll out, and each keeps its own replicas apart. A pod with the label {@code app=web} meets only the holds
 * of that service.
 */
final class HoldsByLabel {
  private final Map<Key, HoldSamples> holds = new HashMap<>();
  private final Map<JobRoom, Filing> filings = new HashMap<>();
  private long nextNumber;

  private enum Side {
    /** A pod of the hold has the label. */
    HAS,
    /** A rule of the hold selects only pods with the label. */
    SELECTS
  }

  /** Every pod has the empty label. It stands for the selectors that require no single value. */
  private record Key(Side side, String label, String value) {}

  private record Filing(long number, Set<Key> keys) {}

  void add(JobRoom hold) {
    Set<Key> keys = hold.arriving().stream().map(RoomRequest.Placement::pod)
        .flatMap(pod -> Stream.concat(labelsOf(pod, Side.HAS), rulesOf(pod).map(rule -> rarestLabelOf(rule, Side.SELECTS))))
        .collect(Collectors.toSet());
    filings.put(hold, new Filing(nextNumber++, keys));
    keys.forEach(key -> holds.computeIfAbsent(key, _ -> new HoldSamples()).add(hold));
  }

  void remove(JobRoom hold) {
    Filing filing = filings.remove(hold);
    for (Key key : filing == null ? Set.<Key>of() : filing.keys) {
      requireNonNull(holds.get(key)).remove(hold);
      if (audiencesOf(key) == 0) {
        holds.remove(key);
      }
    }
  }

  /**
   * Returns those holds for a pod with these owners that also pass a test of their access, oldest first. The test may end holds, by noticing
   * a lost member.
   */
  List<JobRoom> relatedTo(PodInfo pod, List<String> owners, Predicate<JobRoom> byAccess) {
    List<JobRoom> found = Stream.concat(labelsOf(pod, Side.SELECTS), antiAffinityOf(pod).map(rule -> rarestLabelOf(rule, Side.HAS)))
        .flatMap(key -> Stream.ofNullable(holds.get(key))).flatMap(filed -> filed.select(owners, byAccess).stream()).distinct().toList();
    return found.stream().filter(filings::containsKey)
        .sorted(Comparator.comparingLong(hold -> requireNonNull(filings.get(hold)).number)).toList();
  }

  private static Stream<Key> labelsOf(PodInfo pod, Side side) {
    return Stream.concat(Stream.of(new Key(side, "", "")), keysOf(pod.labels(), side));
  }

  private Key rarestLabelOf(Selector rule, Side side) {
    return keysOf(rule.exactLabels(), side).min(Comparator.comparingInt(this::audiencesOf)).orElse(new Key(side, "", ""));
  }

  private int audiencesOf(Key key) {
    HoldSamples filed = holds.get(key);
    return filed == null ? 0 : filed.audiences();
  }

  private static Stream<Key> keysOf(Map<String, String> labels, Side side) {
    return labels.entrySet().stream().map(label -> new Key(side, label.getKey(), label.getValue()));
  }

  private static Stream<Selector> rulesOf(PodInfo pod) {
    return Stream.concat(antiAffinityOf(pod), SpreadWinners.hardConstraints(pod).map(SpreadConstraint::mergedSelector));
  }

  private static Stream<Selector> antiAffinityOf(PodInfo pod) {
    return pod.requiredAntiAffinityTerms().stream().map(AffinityTerm::selector);
  }
}
