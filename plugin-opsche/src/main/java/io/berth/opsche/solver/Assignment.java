package io.berth.opsche.solver;

import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.opsche.snapshot.TopologyRule;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The position of every pod during a search. All changes go through one journal, so that any of them can be undone. */
final class Assignment {
  /** The position of a pod that has left its node and must get another. */
  static final int IN_TRANSIT = -2;

  /** The paper's weights: a pod counts 3 if it stays, 1 if it moves, 0 if it is evicted. */
  static final int MOVE_LOSS = 2;
  private static final int EVICTION_LOSS = 3;
  private static final int STEPS_PER_CHANGE = 8;
  private static final int STEPS_PER_PACKED_POD = 3;

  /** A journal entry. {@code slot} is the pod's place in the list of its old node, {@code previous} its entry before this one. */
  record Change(int pod, int from, int to, int slot, int previous) {}

  private final Model model;
  private final WorkBudget work;
  private final List<Change> journal = new ArrayList<>();
  private final Map<TopologyRule, DomainCounts> counts = new HashMap<>();
  private final int[] position;
  private final int[] lastChange;
  private final int[][] movable;
  private final long[][] free;
  private final int[] budgetLeft;
  /** The pods of each outage set that are still on their nodes. */
  private final int[] readyLeft;
  private final DevicePacking[] devices;
  private @Nullable MoveSequence sequence;
  private int disruptions;
  private long weight;
  private int outages;
  private long cost;

  Assignment(Model model, WorkBudget work) {
    this.model = model;
    this.work = work;
    position = model.home.clone();
    lastChange = new int[position.length];
    Arrays.fill(lastChange, -1);
    budgetLeft = model.problem.snapshot().budgets().values().stream().mapToInt(Integer::intValue).toArray();
    readyLeft = model.outageSets.stream().mapToInt(List::size).toArray();
    free = Arrays.stream(model.capacity).map(long[]::clone).toArray(long[][]::new);
    movable = new int[free.length][];
    devices = new DevicePacking[free.length];
    int first = 0;
    for (int node = 0; node < free.length; node++) {
      int end = first + model.nodes.get(node).pods().size();
      boolean source = model.problem.goal().allowsSource(model.nodes.get(node));
      IntStream.range(first, end).forEach(pod -> charge(pod, model.home[pod], 1));
      movable[node] = IntStream.range(first, end).filter(pod -> source && model.pods.get(pod).pin() == null).toArray();
      devices[node] = new DevicePacking(model, node, movable[node]);
      first = end;
    }
  }

  /** Sets whether a {@link MoveSequence} is a condition of validity. */
  void requireSequence(boolean required) {
    sequence = required ? new MoveSequence(model, work) : null;
  }

  int position(int pod) {
    return position[pod];
  }

  /** Returns the node's movable pods in the order of arrival. Later changes replace the array and do not modify it. */
  int[] movableOn(int node) {
    return movable[node];
  }

  long[] free(int node) {
    return free[node];
  }

  long cost() {
    return cost;
  }

  /** Returns the weight of what has happened to the pod; 0 if it stays or was pending. */
  int loss(int pod) {
    return lossAt(pod, position[pod]);
  }

  int lossAt(int pod, int node) {
    if (model.home[pod] == Model.NOWHERE || node == model.home[pod]) {
      return 0;
    }
    return node == Model.NOWHERE ? EVICTION_LOSS : MOVE_LOSS;
  }

  Disturbance disturbance() {
    return new Disturbance(weight, outages, cost);
  }

  /** Returns the least disturbance after the pod has left its present node. */
  Disturbance disturbanceWithout(int pod) {
    return position[pod] != model.home[pod] ? disturbance()
        : new Disturbance(weight + MOVE_LOSS * model.weightOfTier(pod), outages + (isLastReady(pod) ? 1 : 0),
            cost + MOVE_LOSS * model.disruptionCost(pod));
  }

  /** Returns whether emptying the pod's node would cause an outage of the pod's workload, as far as that is known in constant time. */
  boolean risksOutage(int pod) {
    return position[pod] == model.home[pod] && model.outageSet[pod] != Model.NO_OUTAGE
        && (isLastReady(pod) || model.setsOnOneNode.get(model.outageSet[pod]));
  }

  private boolean isLastReady(int pod) {
    return model.outageSet[pod] != Model.NO_OUTAGE && readyLeft[model.outageSet[pod]] == 1;
  }

  /** Returns whether the pod's budget and the limit on moves allow it to leave its present node. */
  boolean mayLeave(int pod) {
    return mayLeave(pod, List.of());
  }

  /** Returns the same after the other pods have left. */
  boolean mayLeave(int pod, List<Integer> others) {
    if (position[pod] != model.home[pod]) {
      return true;
    }
    int moves = model.problem.maxMoves() - disruptions;
    int evictions = model.budget[pod] == Model.NO_BUDGET ? Integer.MAX_VALUE : budgetLeft[model.budget[pod]];
    for (int other : Math.min(moves, evictions) > others.size() ? List.<Integer>of() : others) {
      if (position[other] == model.home[other]) {
        moves--;
        evictions -= model.budget[other] == model.budget[pod] ? 1 : 0;
      }
    }
    return moves > 0 && evictions > 0;
  }

  /** Returns the part of its remaining budget that the pod would use by leaving its present node. */
  double budgetShare(int pod) {
    return model.budget[pod] == Model.NO_BUDGET || position[pod] != model.home[pod] ? 0 : 1.0 / Math.max(1, budgetLeft[model.budget[pod]]);
  }

  /** Returns whether neither the budget of a pod that has left nor the limit on moves is exceeded. */
  boolean isWithinLimits(int pod) {
    return disruptions <= model.problem.maxMoves() && (model.budget[pod] == Model.NO_BUDGET || budgetLeft[model.budget[pod]] >= 0);
  }

  boolean hasRoom(int pod, int node) {
    long[] amounts = model.requests[pod];
    for (int column = 0; column < amounts.length; column++) {
      if (amounts[column] > free[node][column] && amounts[column] > 0) {
        return false;
      }
    }
    return true;
  }

  /** Returns false if the node certainly lacks room for the pod after this many of its movable pods have left. */
  boolean hasRoomAfter(int departures, int pod, int node) {
    work.spend(1 + movable[node].length);
    return IntStream.range(0, model.columns).allMatch(column -> model.requests[pod][column] <= Math.max(0, free[node][column]
        - Arrays.stream(movable[node]).mapToLong(other -> -model.amounts(other, node)[column]).sorted().limit(departures).sum()));
  }

  /** Puts a pod that has no node on the given one, if all constraints allow it. */
  boolean tryPut(int pod, int node) {
    if (node != model.home[pod] && !(hasRoom(pod, node) && model.shape(pod).allowedNodes.get(node) && rulesAdmit(pod, node))) {
      return false;
    }
    set(pod, node);
    if (arrivalsFit(node)) {
      return true;
    }
    undoTo(mark() - 1);
    return false;
  }

  /** Does the same as {@link #tryPut}, and also refuses a return to the pod's own node that makes an earlier arrival invalid. */
  boolean tryArrive(int pod, int node) {
    int mark = mark();
    if (tryPut(pod, node) && (node != model.home[pod] || model.rules.counting(pod).stream().allMatch(this::holdsInOrderOfArrival))) {
      return true;
    }
    undoTo(mark);
    return false;
  }

  /** Puts the pod on the node, wherever it is now, if the whole plan remains valid. */
  void tryRestore(int pod, int node) {
    int mark = mark();
    set(pod, IN_TRANSIT);
    if (!tryPut(pod, node) || !isValidSince(mark)) {
      undoTo(mark);
    }
  }

  /** Gives all these pods their positions, or returns false and changes nothing. A rejected arrival is tried again after the others. */
  boolean tryAll(Map<Integer, Integer> positions) {
    if (!positions.keySet().stream().allMatch(this::isMovable)) {
      return false;
    }
    int mark = mark();
    positions.keySet().forEach(pod -> set(pod, Model.NOWHERE));
    Map<Integer, Integer> left = new LinkedHashMap<>(positions);
    boolean progress = true;
    while (progress) {
      progress = left.entrySet().removeIf(step -> step.getValue() == Model.NOWHERE || tryPut(step.getKey(), step.getValue()));
    }
    boolean valid = left.isEmpty() && positions.keySet().stream().allMatch(this::isWithinLimits) && isValidSince(mark);
    if (!valid) {
      undoTo(mark);
    }
    return valid;
  }

  boolean isMovable(int pod) {
    return position[pod] < 0 || Arrays.stream(movable[position[pod]]).anyMatch(other -> other == pod);
  }

  /** Takes back the moves and evictions that later steps have made unnecessary. */
  void dropNeedlessMoves(IntPredicate openNode) {
    for (Change change : outcome()) {
      if (loss(change.pod()) > 0 && openNode.test(model.home[change.pod()])) {
        tryRestore(change.pod(), model.home[change.pod()]);
      }
    }
  }

  /**
   * Returns whether earlier arrivals are still valid after the changes since the mark. A plan removes all victims first, so a late
   * removal changes what an early arrival finds.
   */
  boolean isValidSince(int mark) {
    Set<TopologyRule> affected = new LinkedHashSet<>();
    for (Change change : changesSince(mark)) {
      if (change.from() >= 0 && !arrivalsFit(change.from())) {
        return false;
      }
      affected.addAll(model.rules.counting(change.pod()));
    }
    return affected.stream().allMatch(this::holdsInOrderOfArrival) && respectsRefusals()
        && (sequence == null || sequence.exists(outcome()));
  }

  /** Returns whether no placed pod has a victim that is protected from it. A pod in transit counts as moved. */
  boolean respectsRefusals() {
    if (model.protections.isEmpty()) {
      return true;
    }
    List<Change> changes = outcome();
    for (Change placement : changes) {
      Model.Protection protection = placement.to() < 0 ? null : model.protections.get(placement.pod());
      if (protection != null) {
        work.spend(changes.size());
        for (Change victim : changes) {
          BitSet refused = victim.to() == Model.NOWHERE ? protection.notEvicted : protection.notMoved;
          if (refused.get(victim.pod()) && (protection.everywhere || model.home[victim.pod()] == placement.to())) {
            return false;
          }
        }
      }
    }
    return true;
  }

  private boolean holdsInOrderOfArrival(TopologyRule rule) {
    int[] pods = IntStream.concat(rule.subjects(), rule.members()).toArray();
    work.spend(pods.length);
    List<Integer> arrivals = Arrays.stream(pods)
        .filter(pod -> position[pod] >= 0 && position[pod] != model.home[pod])
        .distinct()
        .boxed()
        .sorted(Comparator.comparingInt(pod -> lastChange[pod]))
        .toList();
    DomainCounts members = counts(rule);
    arrivals.stream().filter(rule::isMember).forEach(pod -> members.add(position[pod], -1));
    boolean holds = true;
    for (int pod : arrivals) {
      holds &= !model.rules.checkedFor(pod).contains(rule) || members.admits(pod, position[pod]);
      if (rule.isMember(pod)) {
        members.add(position[pod], 1);
      }
    }
    return holds;
  }

  private boolean arrivalsFit(int node) {
    work.spend(movable[node].length * (model.nodes.get(node).devices().isEmpty() ? 1 : STEPS_PER_PACKED_POD));
    for (int pod : movable[node]) {
      if (model.home[pod] != node && (isOvercommitted(pod, node) || isCut(pod, node))) {
        return false;
      }
    }
    return devices[node].fits(movable[node]);
  }

  private boolean isOvercommitted(int pod, int node) {
    for (int column = 0; column < model.columns; column++) {
      if (free[node][column] < 0 && model.requests[pod][column] > 0) {
        return true;
      }
    }
    return false;
  }

  private boolean isCut(int pod, int node) {
    for (int[] unlessGone : model.cuts(pod, node)) {
      if (Arrays.stream(unlessGone).allMatch(other -> position[other] == model.home[other])) {
        return true;
      }
    }
    return false;
  }

  boolean rulesAdmit(int pod, int node) {
    for (TopologyRule rule : model.rules.checkedFor(pod)) {
      if (!counts(rule).admits(pod, node)) {
        return false;
      }
    }
    return true;
  }

  DomainCounts counts(TopologyRule rule) {
    return counts.computeIfAbsent(rule, absent -> new DomainCounts(rule, model.home));
  }

  /** Returns the rule's members in the node's domain. */
  int[] membersNear(TopologyRule rule, int node) {
    int[] members = counts(rule).members();
    work.spend(members.length);
    return Arrays.stream(members).filter(pod -> position[pod] >= 0 && rule.domain(position[pod]) == rule.domain(node)).toArray();
  }

  int mark() {
    return journal.size();
  }

  /** Returns a view that the next change invalidates. */
  List<Change> changesSince(int mark) {
    return journal.subList(mark, journal.size());
  }

  boolean hasChangedSince(int mark, int pod) {
    return lastChange[pod] >= mark;
  }

  /** Changes the pod's position without any check. */
  void set(int pod, int to) {
    work.spend(STEPS_PER_CHANGE);
    int from = position[pod];
    journal.add(new Change(pod, from, to, leave(pod), lastChange[pod]));
    lastChange[pod] = journal.size() - 1;
    enter(pod, to, to < 0 ? 0 : movable[to].length);
  }

  void undoTo(int mark) {
    while (journal.size() > mark) {
      Change change = journal.remove(journal.size() - 1);
      leave(change.pod());
      enter(change.pod(), change.from(), change.slot());
      lastChange[change.pod()] = change.previous();
    }
  }

  private int leave(int pod) {
    account(pod, -1);
    int slot = 0;
    if (position[pod] >= 0) {
      int[] before = movable[position[pod]];
      while (before[slot] != pod) {
        slot++;
      }
      int[] after = Arrays.copyOf(before, before.length - 1);
      System.arraycopy(before, slot + 1, after, slot, after.length - slot);
      movable[position[pod]] = after;
    }
    return slot;
  }

  private void enter(int pod, int node, int slot) {
    position[pod] = node;
    account(pod, 1);
    if (node >= 0) {
      int[] after = Arrays.copyOf(movable[node], movable[node].length + 1);
      System.arraycopy(after, slot, after, slot + 1, after.length - slot - 1);
      after[slot] = pod;
      movable[node] = after;
    }
  }

  private void account(int pod, int sign) {
    if (position[pod] >= 0) {
      charge(pod, position[pod], sign);
      for (TopologyRule rule : model.rules.counting(pod)) {
        counts(rule).add(position[pod], sign);
      }
    }
    if (loss(pod) > 0) {
      cost += model.disruptionCost(pod) * loss(pod) * sign;
      weight += model.weightOfTier(pod) * loss(pod) * sign;
      disruptions += sign;
      countOutage(model.outageSet[pod], sign);
      if (model.budget[pod] != Model.NO_BUDGET) {
        budgetLeft[model.budget[pod]] -= sign;
      }
    }
  }

  private void countOutage(int set, int leaving) {
    if (set != Model.NO_OUTAGE) {
      outages -= readyLeft[set] == 0 ? 1 : 0;
      readyLeft[set] -= leaving;
      outages += readyLeft[set] == 0 ? 1 : 0;
    }
  }

  private void charge(int pod, int node, int sign) {
    long[] amounts = model.amounts(pod, node);
    for (int column = 0; column < amounts.length; column++) {
      free[node][column] -= sign * amounts[column];
    }
  }

  /** Returns the last change of each pod that is not where the snapshot has it, in order. */
  List<Change> outcome() {
    return IntStream.range(0, journal.size())
        .filter(index -> lastChange[journal.get(index).pod()] == index)
        .mapToObj(journal::get)
        .filter(change -> change.to() != model.home[change.pod()])
        .toList();
  }

  /** Returns to an earlier {@link #outcome}. Marks become invalid. */
  void reset(List<Change> outcome) {
    undoTo(0);
    outcome.forEach(change -> set(change.pod(), change.to()));
  }

  /** Returns the paper's objective: from the highest tier down, pods gained and then disturbance. Outages and then move costs break ties. */
  long[] score() {
    long[] score = new long[2 * model.tiers + 2];
    for (Change change : outcome()) {
      int pod = change.pod();
      int index = 2 * (model.tiers - 1 - model.tier[pod]);
      score[index] += (change.to() == Model.NOWHERE ? 0 : 1) - (model.home[pod] == Model.NOWHERE ? 0 : 1);
      score[index + 1] -= loss(pod);
    }
    score[score.length - 2] = -outages;
    score[score.length - 1] = -cost;
    return score;
  }

  /** Returns the pods gained in each tier, from the highest down to the given one. */
  long[] gains(int lowestTier) {
    long[] score = score();
    return IntStream.range(0, model.tiers - lowestTier).mapToLong(index -> score[2 * index]).toArray();
  }

  Plan toPlan() {
    return Plan.of(outcome().stream()
        .map(change -> new Step(model.pods.get(change.pod()), change.to() < 0 ? "" : model.nodes.get(change.to()).name()))
        .toList());
  }
}
