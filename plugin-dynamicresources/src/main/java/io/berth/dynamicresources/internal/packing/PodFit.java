package io.berth.dynamicresources.internal.packing;

import io.berth.dynamicresources.internal.packing.GpuLayout.Option;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The devices that one kind of pod would take on a node, and the usable GPUs that this would cost. */
final class PodFit {
  /** Losses are compared in hundredths of a GPU. Smaller differences are noise, and leave the choice to the fullest node or GPU. */
  private static final long STEPS_PER_GPU = 100;

  private final Estimate estimate;
  private final Demand demand;
  private final Map<Estimate.Room, Long> scores = new HashMap<>();

  /**
   * A device that could serve a need.
   *
   * @param gpu the index of its GPU in the node's state
   */
  record Candidate(int gpu, Option option, GpuState before, GpuState after) {}

  PodFit(Estimate estimate, Demand demand) {
    this.estimate = estimate;
    this.demand = demand;
  }

  /** Returns the raw score of {@link Ranking}. */
  long score(Estimate.Room room) {
    Long known = scores.get(room);
    if (known == null) {
      long free = room.state.free();
      NodeState after = place(room.state, new ArrayList<>());
      boolean splitsWholeNode =
          free == room.state.size() && after.free() < free && !Census.isLarge(demand.gpus(), free / GpuLayout.ONE_GPU);
      known = Ranking.rawScore(steps(room.usable - estimate.usable().on(after)), free, splitsWholeNode);
      scores.put(room, known);
      estimate.countResult();
    }
    return known;
  }

  private long steps(long loss) {
    long step = estimate.usable().oneGpu() / STEPS_PER_GPU;
    return Math.floorDiv(loss + step / 2, step);
  }

  /**
   * Returns the node's state with the pod on it. Like the allocator, each need takes the first of its ranked devices that fit.
   *
   * @param ranked receives the candidates of all needs, the best first
   */
  NodeState place(NodeState node, List<Candidate> ranked) {
    NodeState state = node.minus(demand.milliCpu(), demand.memory());
    for (List<Demand.Choice> need : demand.needs()) {
      for (Demand.Choice choice : need) {
        long devices = choice.devicesOf(state.supply(choice.ask()));
        if (devices > 0) {
          List<Candidate> candidates = rank(state, choice.ask());
          ranked.addAll(candidates);
          state = take(state, candidates, devices);
          break;
        }
      }
    }
    return state;
  }

  /** Sorts the devices by the usable GPUs that each one costs, and then by the fullest GPU. */
  private List<Candidate> rank(NodeState node, int ask) {
    List<Candidate> candidates = new ArrayList<>();
    Map<List<GpuState>, Candidate> distinct = new HashMap<>();
    for (int i = 0; i < node.gpus().size(); i++) {
      GpuState gpu = node.gpus().get(i);
      for (Option option : gpu.kind.options(ask)) {
        Amounts left = gpu.kind.layout().take(gpu.left, option);
        if (left != null) {
          var candidate = new Candidate(i, option, gpu, estimate.gpuState(gpu.kind, left));
          candidates.add(candidate);
          distinct.putIfAbsent(change(candidate), candidate);
        }
      }
    }
    if (distinct.size() > 1) {
      long before = estimate.usable().on(node);
      Map<List<GpuState>, Long> losses = new HashMap<>();
      distinct.forEach((change, each) -> losses.put(change, steps(before - estimate.usable().on(node.with(each.gpu, each.after)))));
      candidates.sort(Comparator.comparingLong((Candidate each) -> losses.getOrDefault(change(each), 0L))
          .thenComparingLong(each -> each.before.free));
    }
    return candidates;
  }

  private static List<GpuState> change(Candidate candidate) {
    return List.of(candidate.before, candidate.after);
  }

  private NodeState take(NodeState node, List<Candidate> candidates, long devices) {
    NodeState state = node;
    long missing = devices;
    for (int i = 0; i < candidates.size() && missing > 0; i++) {
      Candidate candidate = candidates.get(i);
      GpuState gpu = state.gpus().get(candidate.gpu);
      Amounts left = gpu.kind.layout().take(gpu.left, candidate.option);
      if (left != null) {
        state = state.with(candidate.gpu, estimate.gpuState(gpu.kind, left));
        missing--;
      }
    }
    return state;
  }
}
