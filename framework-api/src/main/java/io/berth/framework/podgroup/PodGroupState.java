package io.berth.framework.podgroup;

import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * A pod group with its members, as the cluster has them and with reserved pods; trials do not show. Succeeded pods count towards the
 * minimum of their run, and terminating pods and victims do not. Valid during one task of the scheduler's thread; only Berth implements it.
 */
public interface PodGroupState {
  /** Returns the group's tree. Berth may add subgroups for replicas and Ray clusters, and lower a minimum after a scale-down. */
  PodGroupInfo root();

  /** Returns the members without a node: the highest priority first, then the oldest. */
  List<PodInfo> pending();

  /** Returns the members that are bound or reserved, in the same order. */
  List<PodInfo> placed();

  /** Returns whether the placed and succeeded members make up the minimum. */
  boolean hasMinimum();

  /** Returns whether the group would have its minimum without some of its placed members. */
  boolean hasMinimumWithout(Predicate<PodInfo> leaving);

  /**
   * Returns pending members that would complete the minimum. If there is a choice, they are the smallest of those that no PreEnqueue plugin
   * blocks. Empty if too few exist.
   */
  List<PodInfo> missingCore();

  /**
   * Returns the pending members that must be placed together for this one's turn: the {@link #missingCore}; or, once the group has its
   * minimum, those that complete the highest subgroup of the pod that lacks its own; or else the pod alone. Empty if too few exist.
   */
  default List<PodInfo> neededWith(PodInfo pod) {
    return hasMinimum() ? List.of(pod) : missingCore();
  }

  /**
   * Returns the bound members of those nodes of the tree that lack their minimum, other than because it was raised. Empty if a member has
   * succeeded.
   */
  List<PodInfo> stranded();

  /** Returns the placements that the root's required keys and the plugins allow in a trial, also those without room. */
  List<Placement> placements(Trial trial);

  /**
   * Searches nodes for the missing core in a trial, as the group cycle does. For a group that has its minimum, it searches for one further
   * pod or subgroup. The members are taken out of the trial again.
   *
   * @param members the pending members to choose from
   * @param nodeCost the cost of using a node, by name. Each member takes the cheapest node that fits, except that room which the last
   *     group cycle found free comes first. The placement with the lowest sum wins
   */
  PodGroupFit search(Trial trial, List<PodInfo> members, ToLongFunction<String> nodeCost);

  /**
   * Searches nodes for as many of the members as fit, with the scores of the group cycle. Each member chooses among the first nodes of an
   * order that fit it, as with upstream's RankNodes. The members are taken out of the trial again.
   *
   * @param ranking returns the order of node names, given the nodes that earlier members have taken
   */
  PodGroupFit searchRanked(Trial trial, List<PodInfo> members, Function<Set<String>, Comparator<String>> ranking);

  /**
   * Returns success if a group cycle would place exactly these pending members, each on the node that it names. The trial is left as it is.
   */
  Status fits(Trial trial, List<PodInfo> members);
}
