package io.berth.dynamicresources.internal.packing;

import io.berth.dynamicresources.internal.packing.GpuLayout.Option;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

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
  record Candidate(int gpu, Option option, GpuState before, GpuState after) {
    double draw() {
      return before.kind.layout().drawOf(before.left, option);
    }
  }

  PodFit(Estimate estimate, Demand demand) {
    this.estimate = estimate;
    this.demand = demand;
  }

  /** Returns the raw score of {@link Ranking}. */
  long score(Estimate.Room room) {
    if (room.state.gpus().isEmpty()) {
      return Ranking.NO_GPUS;
    }
    Long known = scores.get(room);
    if (known == null) {
      NodeState after = place(room.state, new ArrayList<>());
      known = Ranking.rawScore(steps(room.usable - estimate.usable().on(after)), room.state.free(), splitsWholeNode(room.state, after));
      scores.put(room, known);
      estimate.countResult();
    }
    return known;
  }

  /** Returns whether the pod is not large, and takes a GPU of a whole free node, or the CPU or memory that a large pod needs there. */
  private boolean splitsWholeNode(NodeState before, NodeState after) {
    if (before.free() < before.size() || Census.isLarge(demand.gpus(), before.size() / GpuLayout.ONE_GPU)) {
      return false;
    }
    return after.free() < before.free() || estimate.usable().largeShapesOn(after) < estimate.usable().largeShapesOn(before);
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

  /** Sorts the devices by the usable GPUs that each one costs, and then by the fullest GPU. Oversized partitions come last. */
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
      Set<Candidate> oversized = oversized(candidates);
      candidates.sort(Comparator.comparing((Candidate each) -> oversized.contains(each))
          .thenComparingLong(each -> losses.getOrDefault(change(each), 0L))
          .thenComparingLong(each -> each.before.free));
    }
    return candidates;
  }

  /**
   * Returns the partitions for which the same GPU has a smaller idle one. A share would otherwise open the whole GPU, which has the most
   * room for further shares, and so bar all partitions to pods that come later.
   */
  private static Set<Candidate> oversized(List<Candidate> candidates) {
    Map<Integer, Double> smallest = new HashMap<>();
    candidates.stream().filter(each -> each.draw() > 0).forEach(each -> smallest.merge(each.gpu, each.draw(), Math::min));
    return candidates.stream().filter(each -> each.draw() > smallest.getOrDefault(each.gpu, 0.0)).collect(Collectors.toSet());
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
