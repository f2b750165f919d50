package io.berth.queues.internal.reclaim;

import io.berth.framework.model.PodInfo;
import io.berth.queues.internal.search.Choice;
import io.berth.queues.internal.search.PricedUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The node and the victims that a search has chosen for a pod of a queue. */
public record ReclaimChoice(PodInfo pod, String queue, String node, List<Victim> victims) {
  /** A pod to evict, with the rule that allows it in words. One of the winner's own queue is preempted. */
  public record Victim(PodInfo pod, String queue, String reason, boolean isPreempted) {}

  /**
   * Divides the victims of a job among its members, in the order in which the trial has given them devices.
   * Each unit goes to the member on its nodes that has the fewest so far.
   */
  static List<ReclaimChoice> divide(Choice choice, AskingJob job, Map<PricedUnit, List<Victim>> explained) {
    Map<String, PodInfo> members = job.core().stream().collect(Collectors.toMap(PodInfo::uid, member -> member));
    List<ReclaimChoice> parts = new ArrayList<>();
    for (PodInfo placed : choice.placed()) {
      PodInfo member = members.get(placed.uid());
      if (member != null) {
        parts.add(new ReclaimChoice(member, job.queue().name(), placed.nodeName(), new ArrayList<>()));
      }
    }
    Map<String, List<ReclaimChoice>> byNode = parts.stream().collect(Collectors.groupingBy(ReclaimChoice::node));
    explained.forEach((unit, victims) -> {
      Stream<ReclaimChoice> near = victims.stream().anyMatch(Victim::isPreempted) ? Stream.empty()
          : unit.nodes().stream().flatMap(node -> byNode.getOrDefault(node, List.of()).stream());
      near.min(Comparator.comparingInt(part -> part.victims.size())).orElse(parts.get(0)).victims.addAll(victims);
    });
    return parts;
  }

  static List<PodInfo> placed(List<ReclaimChoice> reclaims) {
    return reclaims.stream().map(reclaim -> reclaim.pod.withNodeName(reclaim.node)).toList();
  }
}
