package io.berth.queues.internal.search;

import io.berth.resize.queues.QueueResource;
import io.berth.services.internal.victims.EvictionHarm;
import io.berth.services.internal.victims.VictimPrice;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Completes a draft, one place after the other, each time on the node where a place costs least. A victim that makes several places is paid
 * for by each of them in part. So a gang on two nodes that loses 30 GPU-hours goes before two single jobs that lose 20 each.
 *
 * <p>Nodes wait in a heap under a guess of their price, and only those at its top are looked at. Victims only become scarcer, so a node's
 * last price remains a lower bound until a victim leaves that node.
 */
final class GreedyChoice {
  /** The number of equally good nodes that are compared for a place. The last place is worth more, since a single pod has no other. */
  private static final int COMPARED_NODES = 8;
  private static final int COMPARED_NODES_FOR_LAST_PLACE = 64;

  private final Draft draft;
  private final Offer offer;
  private final Preference preference;
  private final StepBudget forComparing;
  private final Comparator<String> giverOrder;
  private final Comparator<Move> byPrice;
  private final Comparator<Move> bestFirst;

  /**
   * The bias of one run.
   *
   * @param weight a cost of a cover that comes before priority and loss
   * @param priorityFloor the priority up to which all victims count as equal
   * @param avoided the units to leave alone
   * @param compares if false, each place is made on the first node, and by the first victims, that can make one
   */
  record Preference(ToDoubleFunction<Cover> weight, int priorityFloor, Predicate<PricedUnit> avoided, boolean compares) {
    static final Preference CHEAPEST = byWeight(cover -> 0);
    static final Preference FIRST_ALLOWED = new Preference(cover -> 0, Integer.MIN_VALUE, unit -> false, false);

    static Preference byWeight(ToDoubleFunction<Cover> weight) {
      return new Preference(weight, Integer.MIN_VALUE, unit -> false, true);
    }

    Preference avoiding(PricedUnit unit) {
      return new Preference(weight, priorityFloor, unit::equals, compares);
    }
  }

  /** Victims that make more places on a node, with their weight and price for each place. A guess has only the node's cheapest unit. */
  private record Move(String node, List<PricedUnit> units, int places, double weight, VictimPrice price) {
    double forEachPlace(ToDoubleFunction<PricedUnit> amount) {
      return units.stream().mapToDouble(amount).sum() / places;
    }
  }

  /** A node in the heap. {@code giver} is the best rank among the queues on the node, if that comes first. */
  private record Bound(Move move, int giver) {}

  GreedyChoice(Draft draft, Preference preference) {
    this.draft = draft;
    this.offer = draft.offer;
    this.preference = preference;
    this.forComparing = draft.steps.mostOfRest();
    giverOrder = offer.rule.giverOrder(draft.victims);
    Comparator<Move> byWeight = Comparator.comparingInt((Move move) -> move.price.lastResorts()).thenComparingDouble(Move::weight);
    Comparator<Move> byGiver =
        Comparator.comparing(move -> move.units.stream().map(PricedUnit::queue).max(giverOrder).orElseThrow(), giverOrder);
    byPrice = byWeight.thenComparing(Move::price);
    bestFirst = (offer.rule.putsGiversFirst() ? byWeight.thenComparing(byGiver).thenComparing(Move::price) : byPrice.thenComparing(byGiver))
        .thenComparing(smallestFirst());
  }

  /** A reclaim takes few GPUs from other queues. A preemption takes few pods, and then the youngest, as in kube-scheduler. */
  private Comparator<Move> smallestFirst() {
    Comparator<Move> byLeaders = Comparator.comparingDouble(move -> move.forEachPlace(PricedUnit::leaders));
    Comparator<Move> byPods = Comparator.comparingDouble(move -> move.forEachPlace(unit -> unit.pods().size()));
    if (offer.rule.equals(VictimRule.PREEMPTION)) {
      return byLeaders.thenComparing(byPods)
          .thenComparingDouble(move -> move.forEachPlace(unit -> unit.price().highestPriority()))
          .thenComparing(move -> Collections.max(move.units, PricedUnit.CHEAPEST_FIRST), PricedUnit.CHEAPEST_FIRST);
    }
    return byLeaders.thenComparingDouble(move -> move.forEachPlace(unit -> unit.size(QueueResource.GPU))).thenComparing(byPods)
        .thenComparingDouble(move -> move.forEachPlace(unit -> unit.size(QueueResource.CPU)));
  }

  /** Adds victims until the job has its places, fits its limits and is entitled to them. Returns false if it gets stuck. */
  boolean complete() {
    for (int kind = draft.table.firstUnseatedKind(); kind >= 0; kind = draft.table.firstUnseatedKind()) {
      if (!seat(kind)) {
        return false;
      }
    }
    for (JobNeeds.Excess excess : offer.needs.excesses()) {
      if (!reach(() -> excess.isCoveredBy(draft.victims), excess::isEasedBy)) {
        return false;
      }
    }
    if (!draft.isAllowed()) {
      draft.spare(draft::makesRoom);
    }
    return reach(draft::isAllowed, offer.rule::freesQuota) && draft.makesRoom();
  }

  private boolean reach(BooleanSupplier goal, Predicate<PricedUnit> helps) {
    if (goal.getAsBoolean()) {
      return true;
    }
    Optional<Cover> best =
        Cover.find(draft, offer.where(helps.and(preference.avoided.negate())), goal, preference.compares).stream()
            .min(Comparator.comparing(Cover::price));
    best.ifPresent(cover -> cover.units().forEach(draft::add));
    return best.isPresent();
  }

  private boolean seat(int kind) {
    var heap = new NodeHeap();
    Set<String> nodes = new LinkedHashSet<>(draft.table.nodesOf(kind));
    nodes.forEach(node -> guess(node, kind).ifPresent(heap::put));
    while (draft.table.unseated(kind) > 0) {
      heap.rankGivers();
      Move move = bestMove(heap, kind);
      if (move == null) {
        return false;
      }
      move.units.forEach(draft::add);
      move.units.stream().flatMap(unit -> unit.nodes().stream()).distinct().filter(nodes::contains)
          .forEach(node -> guess(node, kind).ifPresent(heap::put));
    }
    return true;
  }

  private @Nullable Move bestMove(NodeHeap heap, int kind) {
    int enough = draft.table.unseated(kind) == 1 ? COMPARED_NODES_FOR_LAST_PLACE : COMPARED_NODES;
    Predicate<String> isAhead = draft.table.aheadOfOthers(kind);
    heap.resumeUnless(isAhead);
    List<Move> compared = new ArrayList<>();
    Move best = null;
    for (Move next = heap.peek(); next != null; next = heap.peek()) {
      boolean mustStop = draft.steps.isSpent() && (best != null || draft.table.runsTrials());
      if (mustStop || (best != null && (!compares() || !mayBeBeaten(best, next, compared.size() < enough)))) {
        break;
      }
      heap.remove(next.node);
      if (isAhead.test(next.node) && offer.uncheckedOn(next.node).stream().noneMatch(unit -> draft.table.lowersSpread(kind, unit))) {
        heap.setAside(next);
        continue;
      }
      Move move = moveOn(next.node, kind);
      if (move != null) {
        compared.add(move);
        best = best == null || bestFirst.compare(move, best) < 0 ? move : best;
      }
    }
    compared.forEach(heap::put);
    return best;
  }

  /** A run with trials keeps a part of its budget to complete its choice, so that the places which it has compared are not lost. */
  private boolean compares() {
    return preference.compares && !(draft.table.runsTrials() && forComparing.isSpent());
  }

  private boolean mayBeBeaten(Move best, Move bound, boolean comparesTies) {
    if (offer.rule.putsGiversFirst()) {
      return comparesTies || bound.price.lastResorts() < best.price.lastResorts() || bound.weight < best.weight;
    }
    int order = byPrice.compare(bound, best);
    // A guess knows nothing of what only trials see, and can be far too low.
    return comparesTies ? order <= 0 : order < 0 && (!draft.table.runsTrials() || bound.price.lastResorts() < best.price.lastResorts());
  }

  private @Nullable Move moveOn(String node, int kind) {
    int unseated = draft.table.unseated(kind);
    List<PricedUnit> units = open(offer.on(node));
    if (draft.table.runsTrials() && !offer.needs.mayNeedOtherPods() && unseatedWithout(units, kind) >= unseated) {
      return null; // one trial instead of one for each unit
    }
    Move best = null;
    for (Cover cover : Cover.find(draft, units, () -> draft.table.unseated(kind) < unseated, compares())) {
      int places = unseated == 1 ? 1 : unseated - unseatedWithout(cover.units(), kind);
      VictimPrice price = cover.price().withLoss(cover.price().loss().dividedBy(places));
      var move = new Move(node, cover.units(), places, preference.weight.applyAsDouble(cover) / places, withPriorityFloor(price));
      best = best == null || byPrice.compare(move, best) < 0 ? move : best;
    }
    return best;
  }

  private int unseatedWithout(List<PricedUnit> units, int kind) {
    units.forEach(draft::add);
    int unseated = draft.table.unseated(kind);
    units.forEach(draft::remove);
    return unseated;
  }

  private List<PricedUnit> open(List<PricedUnit> units) {
    List<PricedUnit> open = new ArrayList<>(units);
    open.removeIf(unit -> draft.victims.covers(unit) || preference.avoided.test(unit));
    return open;
  }

  private VictimPrice withPriorityFloor(VictimPrice price) {
    return price.plus(new VictimPrice(0, preference.priorityFloor, EvictionHarm.NONE));
  }

  /** Guesses the price of a node's next place as if units could be split, and as if the rule allowed any of them. */
  private Optional<Move> guess(String node, int kind) {
    List<PricedUnit> units = open(offer.uncheckedOn(node));
    if (units.isEmpty()) {
      return Optional.empty();
    }
    draft.steps.read(units.size());
    QueueResource scarce = offer.needs.scarce();
    PricedUnit cheapest = Collections.min(units, PricedUnit.CHEAPEST_FIRST);
    double lacking = draft.table.lackingOn(node, kind);
    EvictionHarm loss =
        lacking == 0 ? cheapest.price().loss().dividedBy(cheapest.nodes().size())
            : new EvictionHarm(0, 0, cheapest.price().loss().effect());
    Comparator<PricedUnit> byLossForItsSize = Comparator.comparing(unit -> unit.priceForItsSize(scarce).loss());
    units.removeIf(unit -> unit.size(scarce) == 0);
    while (lacking > 0 && !units.isEmpty()) {
      PricedUnit unit = Collections.min(units, byLossForItsSize);
      units.remove(unit);
      loss = loss.plus(unit.price().loss().dividedBy(Math.max(1, unit.size(scarce) / lacking)));
      lacking -= unit.size(scarce);
    }
    if (cheapest.nodes().size() > 1) { // a small job pays for a whole gang, whose nodes would otherwise use up its budget
      loss = Collections.max(List.of(loss, cheapest.price().loss().dividedBy(draft.table.membersOf(kind))));
    }
    return Optional.of(new Move(node, List.of(cheapest), 1, 0, withPriorityFloor(cheapest.price().withLoss(loss))));
  }

  /** Guesses the price of all places of the first kind, in order to rank topology domains. */
  VictimPrice guessPrice() {
    return draft.table.nodesOf(0).stream().flatMap(node -> guess(node, 0).stream()).map(Move::price).sorted()
        .limit(draft.table.unseated(0)).reduce(VictimPrice.FREE, VictimPrice::plus);
  }

  /** The nodes that may still get a place, the most promising first. */
  private final class NodeHeap {
    private final Map<String, Bound> byNode = new LinkedHashMap<>();
    private final PriorityQueue<Bound> bounds = new PriorityQueue<>(
        Comparator.comparingInt((Bound bound) -> bound.move.price.lastResorts()).thenComparingDouble(bound -> bound.move.weight)
            .thenComparingInt(Bound::giver).thenComparing(bound -> bound.move.price)
            .thenComparing(bound -> bound.move.units.get(0), PricedUnit.LEAST_IMPORTANT_FIRST).thenComparing(bound -> bound.move.node));
    private final Map<String, Integer> giverRanks = new LinkedHashMap<>();

    /** The nodes whose domain must wait for others under a spread constraint. */
    private final Map<String, Move> aside = new LinkedHashMap<>();

    void setAside(Move move) {
      aside.put(move.node, move);
    }

    void resumeUnless(Predicate<String> isAhead) {
      draft.steps.read(aside.size());
      aside.values().stream().filter(move -> !isAhead.test(move.node)).toList().forEach(this::put);
    }

    void put(Move move) {
      aside.remove(move.node);
      int giver = Integer.MAX_VALUE;
      for (PricedUnit unit : offer.rule.putsGiversFirst() ? open(offer.uncheckedOn(move.node)) : List.<PricedUnit>of()) {
        giver = Math.min(giver, giverRanks.computeIfAbsent(unit.queue(), unranked -> 0));
      }
      var bound = new Bound(move, giver);
      byNode.put(move.node, bound);
      bounds.add(bound);
    }

    void remove(String node) {
      byNode.remove(node);
    }

    @Nullable Move peek() {
      while (!bounds.isEmpty() && !bounds.element().equals(byNode.get(bounds.element().move.node))) {
        bounds.remove();
      }
      return bounds.isEmpty() ? null : bounds.element().move;
    }

    /** Sorts the nodes anew if the victims so far have changed the order of the queues. */
    void rankGivers() {
      Map<String, Integer> before = Map.copyOf(giverRanks);
      var queues = new PriorityQueue<>(giverOrder); // ties between queues need not be transitive, which a sort would refuse
      queues.addAll(giverRanks.keySet());
      for (int rank = 0; !queues.isEmpty(); rank++) {
        giverRanks.put(queues.remove(), rank);
      }
      if (!giverRanks.equals(before) && !draft.steps.isSpent()) {
        draft.steps.read(byNode.size());
        bounds.clear();
        List.copyOf(byNode.values()).forEach(bound -> put(bound.move));
      }
    }
  }
}
