package io.berth.whatif.internal.questions;

import io.berth.whatif.internal.engine.Overtaking;
import io.berth.whatif.internal.engine.PlacedReplicas;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.engine.Transition;
import io.berth.whatif.internal.input.UnderWay;
import io.berth.whatif.result.PodChange;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Tries an answer with other timings of the changes under way, since a dump does not show when they end. A question first acts after their
 * end, but a user may act at once. For example, further replicas may fit beside the pods of a leaving node, and yet take their room if they
 * are created first.
 *
 * <p>Timings are numbered. In timing 0, no change goes on before the action is complete. In the others, each change ends at a random
 * moment, and in every third the action is late too. Each has its own seed, since a scheduler does not repeat its choices among equally
 * good nodes.
 *
 * <p>Each simulation that starts here closes the one before. The question's own simulation stays open.
 */
final class Timings {

  private static final int FEWEST = 2;
  private static final int MOST = 12;

  /** The number of nodes that all timings together may simulate, unless they are the {@link #FEWEST}. */
  private static final int NODE_BUDGET = 240;

  private static final int LATEST_ACTION_SECONDS = 240;

  /** The timing that is like timing 0, but with {@link Overtaking}. Random moments rarely bring that order about. */
  private static final int OVERTAKING = -1;

  /** The workloads that lack pods because of an action, and the timing in which they do. */
  record Harm(int timing, List<String> workloads) {}

  private final Inquiry inquiry;
  private final UnderWay underWay;
  private final Set<String> spared;
  private final Simulation answer;
  private final PlacedReplicas promised;
  private final Overtaking overtaking;
  private final Map<Integer, PlacedReplicas> withoutAction = new HashMap<>();

  /** Creates the timings for an action that takes the {@code spared} nodes away. The pods of {@code answer} must stay placed. */
  Timings(Inquiry inquiry, Set<String> spared, Simulation answer) {
    this.inquiry = inquiry;
    this.spared = spared;
    this.answer = answer;
    underWay = inquiry.underWay();
    promised = count() == 0 ? PlacedReplicas.NONE : PlacedReplicas.in(answer);
    overtaking = new Overtaking(answer, promised.waiting());
  }

  /** Returns the number of timings; 0 for a cluster at rest. A small cluster gets more, since they are cheap and one pod decides more. */
  int count() {
    int affordable = NODE_BUDGET / Math.max(1, inquiry.input().nodes().size());
    return underWay.changesPods() ? Math.max(FEWEST, Math.min(affordable, MOST)) : 0;
  }

  /** Returns the first timing in which an action that takes these nodes away harms a workload. */
  Optional<Harm> harmOf(Set<String> nodes, Consumer<Simulation> action) {
    for (int timing = 0; timing < count(); timing++) {
      List<String> harmed = harmed(timing, PlacedReplicas.in(play(timing, action)));
      if (!harmed.isEmpty()) {
        return Optional.of(new Harm(timing, harmed));
      }
    }
    return promised.waiting().isEmpty() ? Optional.empty() : harmByOvertaking(nodes, action);
  }

  /**
   * An answer must not move pods to room that the pods which it leaves pending could take. A contest for other nodes does not count, or no
   * node of a cluster with a backlog could ever be drained.
   */
  private Optional<Harm> harmByOvertaking(Set<String> nodes, Consumer<Simulation> action) {
    Set<String> targets = answer.differences().entries().stream()
        .filter(change -> change.kind() == PodChange.Kind.MOVED && nodes.contains(change.from()))
        .map(PodChange::to).collect(Collectors.toSet());
    if (targets.isEmpty()) {
      return Optional.empty();
    }
    Simulation other = play(OVERTAKING, action);
    List<String> harmed = belowPromise(PlacedReplicas.in(other));
    return !harmed.isEmpty() && overtaking.tookRoomOn(targets, other) ? Optional.of(new Harm(OVERTAKING, harmed)) : Optional.empty();
  }

  /** Returns the workloads that have pending pods or fewer than promised, and would do better in this timing without the action. */
  List<String> harmed(int timing, PlacedReplicas placed) {
    Set<String> lacking = new HashSet<>(belowPromise(placed));
    lacking.addAll(placed.waiting());
    return lacking.isEmpty() ? List.of() : placed.worseThan(withoutAction(timing)).stream().filter(lacking::contains).toList();
  }

  List<String> belowPromise(PlacedReplicas placed) {
    return placed.worseThan(promised);
  }

  PlacedReplicas withoutAction(int timing) {
    return withoutAction.computeIfAbsent(timing, _ -> PlacedReplicas.in(play(timing, Simulation::settle)));
  }

  /** Returns a new simulation in which the action has been taken and the changes have ended. */
  Simulation play(int timing, Consumer<Simulation> action) {
    long seed = inquiry.seed() + 1 + timing;
    Simulation simulation = inquiry.besideFirst(seed).load(true, Set.of());
    var transition = new Transition(underWay, simulation);
    transition.delayJobs();
    simulation.start();
    if (timing > 0) {
      var random = new SplittableRandom(seed);
      transition.beginAtRandom(spared, random);
      int delay = timing % 3 == 0 ? random.nextInt(LATEST_ACTION_SECONDS) : 0;
      simulation.world().goTo(simulation.controlPlane().now().plusSeconds(delay));
    }
    Runnable rest = () -> {
      action.accept(simulation);
      transition.finish(spared);
    };
    if (timing == OVERTAKING) {
      overtaking.during(simulation, rest);
    } else {
      rest.run();
    }
    return simulation;
  }
}
