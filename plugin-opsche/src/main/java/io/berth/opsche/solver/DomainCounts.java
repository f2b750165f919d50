package io.berth.opsche.solver;

import io.berth.opsche.snapshot.TopologyRule;

/** The number of members of one topology rule in each domain. Updates and checks take constant time. */
final class DomainCounts {
  private final TopologyRule rule;
  private final int[] members;
  private final int[] counts;
  private final int[] domainsWithCount;
  private int smallest;
  private int total;

  /** Counts the members at the given positions. */
  DomainCounts(TopologyRule rule, int[] nodeOfPod) {
    this.rule = rule;
    members = rule.members().toArray();
    counts = new int[rule.domainCount()];
    domainsWithCount = new int[members.length + 1];
    domainsWithCount[0] = counts.length;
    rule.members().filter(pod -> nodeOfPod[pod] >= 0).forEach(pod -> add(nodeOfPod[pod], 1));
  }

  int[] members() {
    return members;
  }

  /** Counts a member that arrives on the node (1) or leaves it (-1). */
  void add(int node, int delta) {
    int domain = rule.domain(node);
    if (domain == TopologyRule.NO_DOMAIN) {
      return;
    }
    domainsWithCount[counts[domain]]--;
    counts[domain] += delta;
    domainsWithCount[counts[domain]]++;
    total += delta;
    if (counts[domain] < smallest || domainsWithCount[smallest] == 0) {
      smallest = counts[domain];
    }
  }

  /** Returns whether a subject that is not counted yet may arrive on the node. */
  boolean admits(int pod, int node) {
    int domain = rule.domain(node);
    if (domain == TopologyRule.NO_DOMAIN) {
      return rule.kind() == TopologyRule.Kind.APART;
    }
    return switch (rule.kind()) {
      case APART -> counts[domain] == 0;
      case TOGETHER -> counts[domain] > 0 || (total == 0 && rule.isMember(pod));
      case SPREAD -> counts[domain] + (rule.isMember(pod) ? 1 : 0) - (counts.length < rule.minDomains() ? 0 : smallest) <= rule.maxSkew();
    };
  }
}
