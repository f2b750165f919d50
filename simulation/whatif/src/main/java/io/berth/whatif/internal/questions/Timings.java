package io.berth.whatif.internal.questions;

import io.berth.whatif.internal.engine.PlacedReplicas;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.engine.Transition;
import io.berth.whatif.internal.input.UnderWay;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Tries an answer with other timings of the changes under way, since a dump does not show when they end. A question first acts after their
 * end, but a user may act at once. For example, further replicas may fit beside the pods of a leaving node, and yet take their room if they
 * are created first. Each timing has its own seed, since a scheduler does not repeat its choices among equally good nodes either.
 *
 * <p>Each simulation that starts here closes the one before. The question's own simulation stays open.
 */
final class Timings {

  /** An order of the user's action and the changes under way. Slow nodes leave and start only when the pods have settled. */
  enum Timing {
    ACTION_FIRST,
    ACTION_BEFORE_SLOW_NODES,
    ACTION_AFTER_SLOW_NODES,
    ACTION_BEFORE_INTERLEAVED_CHANGES
  }

  /** The workloads that lack pods because of an action, and the timing in which they do. */
  record Harm(Timing timing, List<String> workloads) {}

  private final Inquiry inquiry;
  private final UnderWay underWay;
  private final Set<String> spared;
  private final Map<Timing, PlacedReplicas> withoutAction = new EnumMap<>(Timing.class);

  /** Creates the timings for an action that takes the {@code spared} nodes away itself. */
  Timings(Inquiry inquiry, Set<String> spared) {
    this.inquiry = inquiry;
    this.spared = spared;
    underWay = inquiry.underWay();
  }

  /** Returns the timings that can make a difference; empty for a cluster at rest. */
  List<Timing> toTry() {
    if (!underWay.leavingNodes().isEmpty() || !underWay.startingNodes().isEmpty()) {
      boolean canInterleave = underWay.terminatingPods().size() > 1;
      return Stream.of(Timing.values()).filter(timing -> canInterleave || timing != Timing.ACTION_BEFORE_INTERLEAVED_CHANGES).toList();
    }
    return underWay.changesPods() ? List.of(Timing.ACTION_FIRST) : List.of();
  }

  /** Returns the pods that an answer from this simulation promises to keep placed. They are not counted if there is nothing to try. */
  PlacedReplicas promisedBy(Simulation simulation) {
    return toTry().isEmpty() ? PlacedReplicas.NONE : PlacedReplicas.in(simulation);
  }

  /** Returns the first timing in which a workload has pending pods or fewer than promised, and would do better without the action. */
  Optional<Harm> harmOf(Consumer<Simulation> action, PlacedReplicas promised) {
    for (Timing timing : toTry()) {
      PlacedReplicas placed = PlacedReplicas.in(play(timing, action));
      Set<String> lacking = new HashSet<>(placed.worseThan(promised));
      lacking.addAll(placed.waiting());
      if (lacking.isEmpty()) {
        continue;
      }
      PlacedReplicas anyway = withoutAction.computeIfAbsent(timing, unused -> PlacedReplicas.in(play(timing, Simulation::settle)));
      List<String> harmed = placed.worseThan(anyway).stream().filter(lacking::contains).toList();
      if (!harmed.isEmpty()) {
        return Optional.of(new Harm(timing, harmed));
      }
    }
    return Optional.empty();
  }

  /** Returns a new simulation in which the action has been taken and the changes have ended. */
  Simulation play(Timing timing, Consumer<Simulation> action) {
    Simulation simulation = before(timing);
    action.accept(simulation);
    finish(timing, simulation);
    return simulation;
  }

  /** Returns a new simulation at the moment of the action. */
  Simulation before(Timing timing) {
    Simulation simulation = inquiry.besideFirst(inquiry.seed() + 1 + toTry().indexOf(timing)).load(true, Set.of());
    if (timing == Timing.ACTION_AFTER_SLOW_NODES) {
      simulation.start(() -> new Transition(underWay, simulation).finishSlowly(spared));
      simulation.settle();
    } else {
      simulation.start();
    }
    return simulation;
  }

  /** Ends the changes that are still under way after the action. */
  void finish(Timing timing, Simulation simulation) {
    switch (timing) {
      case ACTION_FIRST -> new Transition(underWay, simulation).finish(spared);
      case ACTION_BEFORE_SLOW_NODES -> new Transition(underWay, simulation).finishSlowly(spared);
      case ACTION_BEFORE_INTERLEAVED_CHANGES -> new Transition(underWay, simulation).finishInterleaved(spared);
      case ACTION_AFTER_SLOW_NODES -> simulation.settle();
    }
  }
}
