package io.berth.opsche.snapshot;

import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;

/**
 * A required relation between pods, with selectors and labels resolved. It is checked when a <em>subject</em> arrives on a node, by the
 * number of <em>members</em> in each domain. Pods and nodes are indexes into the snapshot's lists. Immutable.
 */
public final class TopologyRule {
  /** The domain of a node that the rule does not count. */
  public static final int NO_DOMAIN = -1;

  /** The condition on the number of members. */
  public enum Kind {
    /** The domain has no member. Anti-affinity gives one rule for each direction; host ports give rules with one domain per node. */
    APART,
    /** The domain has a member, or the subject is a member and the first in any domain. */
    TOGETHER,
    /** The domain's count, with the subject if it is a member, exceeds the smallest count by at most the skew. */
    SPREAD
  }

  private final Kind kind;
  private final int[] domains;
  private final BitSet subjects;
  private final BitSet members;
  private final int maxSkew;
  private final int minDomains;

  TopologyRule(Kind kind, int[] domains, BitSet subjects, BitSet members, int maxSkew, int minDomains) {
    this.kind = kind;
    this.domains = domains;
    this.subjects = subjects;
    this.members = members;
    this.maxSkew = maxSkew;
    this.minDomains = minDomains;
  }

  /** Returns the condition. */
  public Kind kind() {
    return kind;
  }

  /** Returns the node's domain, counted from 0, or {@link #NO_DOMAIN}. Only {@link Kind#APART} admits a subject to a node without one. */
  public int domain(int node) {
    return domains[node];
  }

  /** Counts the domains. */
  public int domainCount() {
    return Arrays.stream(domains).max().orElse(NO_DOMAIN) + 1;
  }

  /** Returns the pods whose arrival is checked. */
  public IntStream subjects() {
    return subjects.stream();
  }

  /** Returns the pods that are counted. */
  public IntStream members() {
    return members.stream();
  }

  /** Returns whether the pod is counted. */
  public boolean isMember(int pod) {
    return members.get(pod);
  }

  /** Returns the skew that a spread rule allows. */
  public int maxSkew() {
    return maxSkew;
  }

  /** Returns the number of domains below which a spread rule takes the smallest count as 0. */
  public int minDomains() {
    return minDomains;
  }
}
