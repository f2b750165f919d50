package io.berth.preemption;

import static java.util.Objects.requireNonNull;

import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.PreFilterExtensions;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.Snapshot;
import io.berth.framework.VictimOrder;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.disruption.VictimRank;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.RejectionKinds;
import io.berth.services.internal.ports.QueueRules;
import io.berth.services.internal.ports.QueueSearch;
import io.berth.services.internal.room.SpreadWinners;
import io.berth.services.internal.victims.GroupLosses;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One attempt of a pod to preempt: which pods it may evict from a node, and in which units. */
final class Attempt {
  private static final String NO_GROUP = "";

  final PodInfo preemptor;
  final VictimRules rules;
  final SpreadWinners earlierWinners;
  private final Handle handle;
  private final Supplier<QueueRules> queueRules;
  private final RejectionKinds rejectionKinds;
  private final PreemptionEvaluator.PossibleVictims possible;
  private final VictimOrder order;
  private final Snapshot snapshot;
  private final LowestRanks lowest;
  private final int priority;
  private final Map<String, Boolean> mayLeaveWhole = new HashMap<>(0);
  private boolean sawGroups;

  /**
   * Pods that are spared or evicted together: one pod, or the core of a group, which is all that remains beside the elastic members on the
   * node. The elastic members go whenever their core does.
   *
   * @param pods the most important first
   * @param level 0 for a pod or a spare subgroup, 1 for a core, 2 for the core of a composite group
   */
  record Unit(List<PodInfo> pods, String group, int level) {
    static Unit of(PodInfo pod, String group) {
      return new Unit(List.of(pod), group, 0);
    }

    static Unit core(List<PodInfo> pods, VictimGroup group) {
      return new Unit(pods, group.name(), group.composite() ? 2 : 1);
    }

    boolean isCore() {
      return level > 0;
    }
  }

  Attempt(Handle handle, Supplier<QueueRules> queueRules, RejectionKinds rejectionKinds, PodInfo preemptor, VictimRules rules,
      PreemptionEvaluator.PossibleVictims possible, VictimOrder order, Snapshot snapshot, LowestRanks lowest) {
    this.handle = handle;
    this.queueRules = queueRules;
    this.rejectionKinds = rejectionKinds;
    this.preemptor = preemptor;
    this.rules = rules;
    this.earlierWinners = SpreadWinners.before(handle, List.of(preemptor));
    this.possible = possible;
    this.order = order;
    this.snapshot = snapshot;
    this.lowest = lowest;
    this.priority = rules.rankOf(preemptor).priority();
  }

  /** Returns what the choice of victims depends on beside the node and the preemptor's priority, or {@code null} if that is unknown. */
  @Nullable Object signature() {
    boolean byPriority = order.equals(VictimOrder.UPSTREAM) && possible.equals(PreemptionEvaluator.PossibleVictims.LOWER_PRIORITY);
    return byPriority && !preemptor.resizeDeferred() ? rules.signature() : null;
  }

  /** Returns the search of the preemptor's queue, if it has one. A user's own order comes before that. */
  Optional<QueueSearch> searchOfQueue() {
    return order.equals(VictimOrder.UPSTREAM) ? queueRules.get().searchFor(preemptor) : Optional.empty();
  }

  boolean neverPreempts() {
    return queueRules.get().neverPreempts(preemptor);
  }

  /** Makes the state of a dry run count the earlier winners. Filter adds those of the dry run's own node by itself. */
  void countEarlierWinners(CycleState state, NodeInfo except) {
    PreFilterExtensions spread =
        earlierWinners.isEmpty() ? null
            : rejectionKinds.spreadPluginOf(preemptor).map(PreFilterPlugin::preFilterExtensions).orElse(null);
    for (PodInfo winner : earlierWinners.placed()) {
      NodeInfo node = snapshot.node(winner.nodeName());
      if (spread != null && node != null && !node.name().equals(except.name()) && node.pod(winner.uid()) == null) {
        spread.addPod(state, preemptor, winner, node);
      }
    }
  }

  /** Returns the victims, and the members of their groups that cannot run without them. */
  List<PodInfo> withDependents(List<PodInfo> victims) {
    return GroupLosses.of(handle, rules, victims);
  }

  /** Returns whether the node of the last call of {@link #units} has a member of a group. */
  boolean sawGroups() {
    return sawGroups;
  }

  /** Returns false only if the node has no {@linkplain #possibleVictims possible victim}. Much cheaper than listing them. */
  boolean mayHaveVictims(NodeInfo node) {
    return !possible.equals(PreemptionEvaluator.PossibleVictims.LOWER_PRIORITY) || lowest.mayHaveBelow(node, priority, rules);
  }

  List<PodInfo> possibleVictims(NodeInfo node) {
    if (!possible.equals(PreemptionEvaluator.PossibleVictims.LOWER_PRIORITY)) {
      return possible.on(preemptor, node);
    }
    List<PodInfo> lower = new ArrayList<>(node.pods());
    lower.removeIf(pod -> rules.rankOf(pod).priority() >= priority);
    return lower;
  }

  List<PodInfo> allowedVictims(NodeInfo node) {
    return !mayHaveVictims(node) ? List.of() : possibleVictims(node).stream()
        .filter(pod -> !pod.uid().equals(preemptor.uid()) && rules.mayEvict(pod, node) instanceof PreemptionEligibility.Eligible).toList();
  }

  /** Returns what may be evicted from the node, and adds the reasons of refusals to the set. */
  List<Unit> units(NodeInfo node, Set<String> vetoes) {
    List<Unit> units = new ArrayList<>();
    Map<String, List<PodInfo>> members = new LinkedHashMap<>(0);
    for (PodInfo pod : possibleVictims(node)) {
      if (!pod.uid().equals(preemptor.uid()) && isAllowed(pod, node, vetoes)) {
        VictimGroup group = rules.groupOf(pod);
        if (group == null) {
          units.add(Unit.of(pod, NO_GROUP));
        } else {
          members.computeIfAbsent(group.name(), name -> new ArrayList<>()).add(pod);
        }
      }
    }
    sawGroups = !members.isEmpty();
    members.values().forEach(pods -> addGroup(pods, units, vetoes));
    return units;
  }

  private boolean isAllowed(PodInfo pod, NodeInfo node, Set<String> vetoes) {
    if (rules.mayEvict(pod, node) instanceof PreemptionEligibility.NotEligible not) {
      vetoes.add(asReasonOfNodes(not));
      return false;
    }
    return true;
  }

  /** The message puts a number of nodes before each reason, which must not read as a number of pods. Users' reasons stay as they are. */
  private String asReasonOfNodes(PreemptionEligibility.NotEligible refusal) {
    return switch (rejectionKinds.kindOf(refusal.plugin())) {
      case QUEUE, PRECEDENCE -> "node(s) where " + refusal.reason();
      default -> refusal.reason();
    };
  }

  /** The group's surplus is taken from its least important members on the node. */
  private void addGroup(List<PodInfo> here, List<Unit> units, Set<String> vetoes) {
    VictimGroup group = requireNonNull(rules.groupOf(here.get(0)));
    here.sort(Comparator.comparing((PodInfo pod) -> !group.isLeader(pod)).thenComparing(this::compareImportance));
    int needed = here.size();
    while (needed > 0 && canShrinkBy(group, here.subList(needed - 1, here.size()))) {
      needed--;
    }
    Set<String> apart = new HashSet<>();
    for (PodInfo pod : here.subList(needed, here.size())) {
      List<PodInfo> spare = GroupLosses.of(handle, group, List.of(pod)).stream().filter(member -> apart.add(member.uid())).toList();
      if (!spare.isEmpty()) {
        units.add(new Unit(spare, group.name(), 0));
      }
    }
    if (needed == 0) {
      return;
    }
    if (mayLeaveWhole.computeIfAbsent(group.name(), name -> group.members().stream().allMatch(this::isVictimOnItsNode))) {
      List<PodInfo> core = group.members().stream().filter(pod -> !apart.contains(pod.uid())).sorted(this::compareImportance).toList();
      units.add(Unit.core(core, group));
    } else {
      vetoes.add("a group cannot be evicted as a whole");
    }
  }

  /** Returns whether the group runs on without these allowed victims, and the rest of their subgroups may leave too. */
  private boolean canShrinkBy(VictimGroup group, List<PodInfo> victims) {
    if (!group.isBrokenWithout(victims)) {
      return true;
    }
    List<PodInfo> lost = GroupLosses.of(handle, group, victims);
    return lost.size() < group.members().size() && lost.stream().allMatch(this::isVictimOnItsNode);
  }

  NodeInfo nodeOf(PodInfo member) {
    return requireNonNull(snapshot.node(member.nodeName()));
  }

  boolean isVictimOnItsNode(PodInfo member) {
    NodeInfo node = snapshot.node(member.nodeName());
    return node != null
        && !member.uid().equals(preemptor.uid())
        && possibleVictims(node).stream().anyMatch(pod -> pod.uid().equals(member.uid()))
        && rules.mayEvict(member, node) instanceof PreemptionEligibility.Eligible;
  }

  /** Moves each core before the first elastic member of its group, so that the core's fate is known first. */
  static void putCoresBeforeTheirMembers(List<Unit> units) {
    for (int i = 0; i < units.size(); i++) {
      Unit core = units.get(i);
      if (core.isCore()) {
        int first = 0;
        while (!units.get(first).group.equals(core.group)) {
          first++;
        }
        Collections.rotate(units.subList(first, i + 1), 1);
      }
    }
  }

  /** Among equal ranks, a higher level and then more pods are more important. A user's order sees only the first pods. */
  int compareImportance(Unit a, Unit b) {
    if ((a.isCore() || b.isCore()) && order.equals(VictimOrder.UPSTREAM) && rules.rankOf(a.pods.get(0)).equals(rules.rankOf(b.pods.get(0)))
        && (a.level != b.level || a.pods.size() != b.pods.size())) {
      return a.level != b.level ? b.level - a.level : b.pods.size() - a.pods.size();
    }
    return compareImportance(a.pods.get(0), b.pods.get(0));
  }

  int compareImportance(PodInfo a, PodInfo b) {
    int byRank = order.equals(VictimOrder.UPSTREAM) ? VictimRank.MOST_IMPORTANT_FIRST.compare(rules.rankOf(a), rules.rankOf(b)) : 0;
    int byOrder = byRank != 0 ? byRank : order.compare(a, b);
    return byOrder != 0 ? byOrder : a.uid().compareTo(b.uid());
  }
}
