package io.berth.plugins.podtopologyspread;

import io.berth.framework.CycleState;
import io.berth.framework.Snapshot;
import io.berth.framework.StateData;
import io.berth.framework.StateKey;
import io.berth.framework.model.NodeInfo;
import io.berth.objects.internal.Plurals;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The constraints that keep a pod off a node, with their counts.
 *
 * @param distributions for each constraint, the text that lists its domains
 */
record SpreadDiagnosis(FilterState prepared, List<String> distributions) implements StateData<SpreadDiagnosis> {

  private static final StateKey<SpreadDiagnosis> KEY = StateKey.of("Diagnosis" + PodTopologySpread.NAME);
  private static final int DOMAINS_SHOWN = 6;

  static SpreadDiagnosis of(CycleState state, FilterState prepared, Snapshot snapshot) {
    if (state.find(KEY) == null) {
      state.write(KEY, new SpreadDiagnosis(prepared, Stream.of(prepared.constraints).map(hard -> distribution(hard, snapshot)).toList()));
    }
    return state.read(KEY);
  }

  List<String> causes(NodeInfo node) {
    List<String> causes = new ArrayList<>();
    for (int i = 0; i < distributions.size(); i++) {
      HardConstraint hard = prepared.constraints[i];
      Constraint constraint = hard.constraint();
      String name = "maxSkew " + constraint.maxSkew() + " over " + constraint.topologyKey() + " (" + constraint.selector() + "): ";
      String domain = node.labels().get(constraint.topologyKey());
      if (domain == null) {
        causes.add(name + "the node has no such label");
        continue;
      }
      long pods = count(hard, domain) + hard.self();
      if (pods - prepared.least(i) > constraint.maxSkew()) {
        causes.add(
            name + domain + " would have " + Plurals.count(pods, "pod") + ", the minimum is " + prepared.least(i) + distributions.get(i));
      }
    }
    return causes;
  }

  /** Lists the emptiest domains first, because they decide. */
  private static String distribution(HardConstraint hard, Snapshot snapshot) {
    int domains = hard.counts().domains.size();
    int minDomains = hard.constraint().minDomains();
    String prefix = (domains < minDomains ? " because minDomains " + minDomains + " is not reached" : "") + "; now ";
    return snapshot.nodes().stream()
        .flatMap(node -> Stream.ofNullable(node.labels().get(hard.key().name())))
        .distinct()
        .filter(domain -> hard.counts().domains.contains(hard.key().idOf(domain)))
        .sorted(Comparator.comparingLong((String domain) -> count(hard, domain)).thenComparing(Comparator.naturalOrder()))
        .limit(DOMAINS_SHOWN)
        .map(domain -> domain + "=" + count(hard, domain))
        .collect(Collectors.joining(", ", prefix,
            domains > DOMAINS_SHOWN ? " and " + Plurals.count(domains - DOMAINS_SHOWN, "more domain") : ""));
  }

  private static long count(HardConstraint hard, String domain) {
    return hard.counts().get(hard.key().idOf(domain));
  }

  @Override
  public SpreadDiagnosis copy() {
    return this;
  }
}
