package io.berth.opsche.solver;

import io.berth.opsche.snapshot.TopologyRule;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The topology rules by pod. */
final class RuleIndex {
  private final List<List<TopologyRule>> bySubject;
  private final List<List<TopologyRule>> byMember;

  RuleIndex(List<TopologyRule> rules, int pods) {
    bySubject = index(rules, pods, TopologyRule::subjects);
    byMember = index(rules, pods, TopologyRule::members);
  }

  List<TopologyRule> checkedFor(int pod) {
    return bySubject.get(pod);
  }

  List<TopologyRule> counting(int pod) {
    return byMember.get(pod);
  }

  private static List<List<TopologyRule>> index(List<TopologyRule> rules, int pods, Function<TopologyRule, IntStream> podsOfRule) {
    List<List<TopologyRule>> byPod = Stream.<List<TopologyRule>>generate(ArrayList::new).limit(pods).toList();
    rules.forEach(rule -> podsOfRule.apply(rule).forEach(pod -> byPod.get(pod).add(rule)));
    return byPod;
  }
}
