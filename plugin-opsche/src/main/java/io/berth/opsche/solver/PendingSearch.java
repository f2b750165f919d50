package io.berth.opsche.solver;

import io.berth.opsche.plan.Goal;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.solver.ChainSearch.Reach;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * The search for {@link Goal#PLACE_PENDING}. Tiers are handled from the highest priority down; a pod moves pods of its own or a lower
 * tier, and evicts only lower ones. The result is the best of several orders of the pending pods, improved by {@link Repacking}.
 */
final class PendingSearch {
  private static final int SHUFFLED_ORDERS = 2;
  /** One chain search gets this fraction of the remaining steps, so that hopeless pods cannot starve the others. */
  private static final int SHARES_OF_BUDGET = 100;
  private static final int MIN_STEPS = 10_000;
  /** Once all pods are placed, another order can only save moves, and is tried only if the first took at most this many steps. */
  private static final int CHEAP_ATTEMPT = 100_000;
  private static final long EFFORT_AGAINST_OUTAGES = 200_000;

  private final Model model;
  private final WorkBudget work;
  private final Assignment state;
  private final ChainSearch chains;
  private final OpenNodes nodes;
  private final long repackingSteps;
  private final boolean paperObjective;
  private final boolean thorough;
  /** The step after which long chains and further orders are left to repacking, which is faster where it sees the whole problem. */
  private final long handover;
  private Plan best = Plan.EMPTY;
  private long[] bestScore;

  PendingSearch(Model model, WorkBudget work, long repackingSteps, boolean paperObjective, boolean thorough) {
    this.model = model;
    this.work = work;
    this.repackingSteps = repackingSteps;
    this.thorough = thorough;
    this.paperObjective = paperObjective && model.pending().noneMatch(pod -> model.pods.get(pod).neverPreempts());
    state = new Assignment(model, work);
    nodes = new OpenNodes(model, state, work);
    chains = new ChainSearch(model, state, work, nodes);
    handover = repackingSteps > 0 && Repacking.seesAllOf(model) ? repackingSteps / 8 : Long.MAX_VALUE;
    bestScore = state.score();
  }

  Plan run() {
    work.withhold(thorough ? work.total() / 6 * 5 : 0);
    state.requireSequence(thorough);
    tryOrders();
    return repack();
  }

  Plan runFrom(Plan start) {
    if (!state.tryAll(model.positions(start))) {
      return Plan.EMPTY;
    }
    attempt(model.pending().sorted(model.smallestFirst()).toList());
    return repack();
  }

  private Plan repack() {
    if (repackingSteps > 0 && state.tryAll(model.positions(best))) {
      for (int tier = model.tiers - 1; tier >= 0 && work.remaining() > 0; tier--) {
        if (canImprove(tier)) {
          nodes.refresh();
          new Repacking(model, state, work, nodes.fullestFirst(), tier, paperObjective).run(repackingSteps);
          keepIfBetter();
        }
      }
      work.withhold(thorough ? work.total() / 3 : 0);
      makeRoom();
      if (thorough) {
        Plan inSequence = best;
        long[] gains = state.gains(0);
        work.withhold(0);
        state.requireSequence(false);
        makeRoom();
        best = Arrays.compare(state.gains(0), gains) > 0 ? best : inSequence;
      }
      avoidOutages();
    }
    boolean perfect = !best.isEmpty() && best.victims().isEmpty() && best.placements().size() == model.problem.snapshot().pending().size();
    return perfect ? best.asProvenOptimal() : best;
  }

  /** Repacking counts only moves, so the pods are placed once more in search of an equally short plan with fewer outages. */
  private void avoidOutages() {
    if (best.victims().size() <= ChainSearch.MAX_DEPTH && best.placements().size() <= 1) {
      return; // one chain, which is the least harmful that was found
    }
    state.undoTo(0);
    state.requireSequence(thorough);
    boolean restored = state.tryAll(model.positions(best));
    for (int tier = model.tiers - 1; restored && tier >= 0 && state.disturbance().outages() > 0 && work.remaining() > 0; tier--) {
      int own = tier;
      List<Integer> placed = model.pending().filter(pod -> model.tier[pod] == own && state.position(pod) >= 0).toList();
      if (!placed.isEmpty()) {
        new RoomSearch(model, state, work, nodes, tier, placed, Math.min(repackingSteps, EFFORT_AGAINST_OUTAGES)).run();
        keepIfBetter();
      }
    }
  }

  private void makeRoom() {
    for (int tier = model.tiers - 1; tier >= 0 && work.hasMoreThan(0); tier--) {
      makeRoom(tier);
    }
  }

  private void makeRoom(int tier) {
    List<Integer> targets = IntStream.range(0, model.pods.size())
        .filter(pod -> model.tier[pod] == tier && (thorough ? model.home[pod] < 0 || state.position(pod) < 0 : isHard(pod)))
        .boxed()
        .toList();
    if (targets.stream().anyMatch(pod -> state.position(pod) < 0)) {
      new RoomSearch(model, state, work, nodes, tier, targets, repackingSteps).run();
      keepIfBetter();
    }
  }

  /** A gang needs all its members, also those whose nodes take many moves. */
  private boolean isHard(int pod) {
    return model.pods.get(pod).gang() != null || isLarge(pod);
  }

  /** Returns whether the pod still waits, and needs more departures on every node than the earlier stages can afford. */
  private boolean isLarge(int pod) {
    if (model.home[pod] != Model.NOWHERE || state.position(pod) >= 0 || paperObjective || work.remaining() == 0) {
      return false;
    }
    int[] hosts = Arrays.stream(nodes.fullestFirst()).filter(node -> model.couldHost(node, pod)).toArray();
    return hosts.length > 0 && Arrays.stream(hosts).noneMatch(node -> state.hasRoomAfter(Repacking.MOVES_PER_POD, pod, node));
  }

  private boolean canImprove(int tier) {
    int[] pods = IntStream.range(0, model.pods.size()).filter(pod -> model.tier[pod] == tier).toArray();
    return Arrays.stream(pods).anyMatch(pod -> state.position(pod) < 0)
        || Arrays.stream(pods).map(state::loss).sum() > Assignment.MOVE_LOSS;
  }

  private void tryOrders() {
    List<Integer> pending = new ArrayList<>(model.pending().sorted(model.smallestFirst()).toList());
    attempt(pending);
    boolean goodEnough = best.placements().size() == pending.size() && (best.victims().isEmpty() || work.used() > CHEAP_ATTEMPT);
    if (goodEnough || best.isEmpty() || pending.size() == 1 || work.remaining() == 0 || work.used() > handover) {
      return;
    }
    pending.sort(model.smallestFirst().reversed());
    attempt(pending);
    var random = new Random(pending.size());
    for (int i = 0; i < SHUFFLED_ORDERS && best.placements().size() < pending.size() && work.remaining() > 0; i++) {
      Collections.shuffle(pending, random);
      attempt(pending);
    }
  }

  private void attempt(List<Integer> pending) {
    for (int tier = model.tiers - 1; tier >= 0; tier--) {
      state.dropNeedlessMoves(node -> true);
      placeTier(tier, state.outcome().stream().map(Assignment.Change::pod).toList()); // victims of higher tiers come first
      placeTier(tier, pending);
    }
    keepIfBetter();
    state.undoTo(0);
  }

  private void keepIfBetter() {
    state.dropNeedlessMoves(node -> true);
    long[] score = state.score();
    if (Arrays.compare(score, bestScore) > 0) {
      bestScore = score;
      best = state.toPlan();
    }
  }

  private void placeTier(int tier, List<Integer> candidates) {
    List<Integer> pods = candidates.stream().filter(pod -> model.tier[pod] == tier).toList();
    placeDirectly(pods);
    if (paperObjective && tier > 0) { // in the paper, one move within the tier outweighs all evictions below it
      pass(pods, new Reach(0, tier, true));
    }
    for (int depth = 1; depth <= ChainSearch.MAX_DEPTH; depth++) {
      pass(pods, new Reach(depth, tier, false));
    }
    List<Integer> preemptors = pods.stream().filter(pod -> !model.pods.get(pod).neverPreempts()).toList();
    for (int depth = 0; tier > 0 && depth <= ChainSearch.MAX_DEPTH; depth++) {
      pass(preemptors, new Reach(depth, tier, true));
    }
    placeDirectly(pods);
  }

  /** Repeats while it succeeds, since an arrival can satisfy the affinity or spread of a pod that was tried before it. */
  private void placeDirectly(List<Integer> pods) {
    int before;
    do {
      before = state.mark();
      pass(pods, Reach.DIRECT);
    } while (state.mark() > before);
  }

  private void pass(List<Integer> pods, Reach reach) {
    List<Integer> failed = new ArrayList<>();
    for (int pod : pods) {
      // A victim always gets its look for free room, so that an early stop does not turn a move into an eviction.
      boolean affordable = work.remaining() > 0 || (reach.isDirect() && model.home[pod] != Model.NOWHERE);
      if (affordable
          && state.position(pod) == Model.NOWHERE
          && failed.stream().noneMatch(other -> model.needsAtLeastAsMuch(pod, other))
          && !chains.place(pod, reach, stepsOfChain(reach))) {
        failed.add(pod);
      }
    }
  }

  private long stepsOfChain(Reach reach) {
    long steps = Math.max(MIN_STEPS, work.remaining() / SHARES_OF_BUDGET);
    return reach.depth() > 1 && !reach.evicts() ? Math.min(steps, handover - work.used()) : steps;
  }
}
