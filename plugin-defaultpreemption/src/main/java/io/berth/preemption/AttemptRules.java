package io.berth.preemption;

import io.berth.framework.PreemptionEligibility;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.VictimEligibility;
import io.berth.framework.model.PodInfo;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** The rules of one attempt to preempt: the embedder's, followed by those of the profile's {@link PreemptionExtensions}. */
final class AttemptRules {
  private final Set<String> refusedBy = new TreeSet<>();
  private PreemptionRules rules;

  AttemptRules(PreemptionRules configured, List<PreemptionExtensions> plugins, PodInfo preemptor) {
    rules = configured;
    for (PreemptionExtensions plugin : plugins) {
      rules = rules.andPreemptor((pod, nominatedNode, snapshot) -> noted(plugin, plugin.mayPreempt(pod)));
      VictimEligibility victims = Objects.requireNonNull(plugin.victimsOf(preemptor), () -> plugin.name() + ".victimsOf returned null");
      if (victims != VictimEligibility.ALL) {
        rules = rules.andVictim((pod, victim, node) -> noted(plugin, victims.eligibleAsVictim(pod, victim, node)));
      }
    }
  }

  private PreemptionEligibility noted(PreemptionExtensions plugin, PreemptionEligibility answer) {
    if (answer instanceof PreemptionEligibility.NotEligible not) {
      refusedBy.add(Objects.requireNonNullElse(not.plugin(), plugin.name()));
    }
    return answer;
  }

  PreemptionRules rules() {
    return rules;
  }

  /** Returns the plugins that have refused the preemptor or a victim so far. */
  Set<String> refusedBy() {
    return refusedBy;
  }
}
