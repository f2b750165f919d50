package io.berth.resize.plugins.internal.reclaim;

import io.berth.framework.model.PodInfo;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.fairshare.ReclaimCheck;
import io.berth.resize.fairshare.ShareAmounts;
import io.berth.resize.queues.QueueAmounts;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Victims that the rules allow, in the order in which they were picked. Immutable.
 *
 * @param check the rules after taking all victims
 */
record VictimSet(List<Pick> picks, Set<String> uids, ReclaimCheck check) {
  /**
   * One step.
   *
   * @param pods the chosen pod alone, or all that was left of its subgroup or job
   * @param before the rules that allowed the step
   */
  record Pick(Candidate chosen, List<Candidate> pods, boolean endsJob, ReclaimCheck before) {}

  static VictimSet empty(ReclaimCheck check) {
    return new VictimSet(List.of(), Set.of(), check);
  }

  VictimSet plus(Candidate chosen, List<Candidate> pods, boolean endsJob) {
    List<Pick> morePicks = new ArrayList<>(picks);
    morePicks.add(new Pick(chosen, pods, endsJob, check));
    Set<String> moreUids = new HashSet<>(uids);
    pods.forEach(pod -> moreUids.add(pod.pod().uid()));
    ReclaimCheck after = check;
    for (Map.Entry<QueueShare, List<Candidate>> part : byQueue(pods).entrySet()) {
      after = after.afterTaking(part.getKey(), ShareAmounts.of(charges(part.getValue().stream())));
    }
    return new VictimSet(morePicks, moreUids, after);
  }

  static Map<QueueShare, List<Candidate>> byQueue(List<Candidate> pods) {
    return pods.stream().collect(Collectors.groupingBy(Candidate::queue, LinkedHashMap::new, Collectors.toList()));
  }

  static QueueAmounts charges(Stream<Candidate> pods) {
    return pods.map(Candidate::charge).reduce(QueueAmounts.ZERO, QueueAmounts::plus);
  }

  boolean contains(PodInfo pod) {
    return uids.contains(pod.uid());
  }

  Stream<Candidate> stream() {
    return picks.stream().flatMap(pick -> pick.pods.stream());
  }

  List<ReclaimChoice.Victim> explained() {
    return picks.stream().flatMap(pick -> {
      String unit = pick.endsJob ? "PodGroup" : "subgroup";
      String whole = pick.pods.size() > 1 ? "; the whole " + unit + " is evicted, because it would fall below minMember" : "";
      return pick.pods.stream()
          .map(pod -> new ReclaimChoice.Victim(pod.pod(), pod.queue().name(), pick.before.explainTakingFrom(pod.queue()) + whole, false));
    }).toList();
  }
}
