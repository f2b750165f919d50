package io.berth.whatif.internal.questions;

import io.berth.whatif.internal.engine.PlacedReplicas;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.report.TableReport;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ObjIntConsumer;

/**
 * Lowers a number of further replicas until they can be created at once, in each of the {@link Timings}. Those run the whole scheduler,
 * because a replica that finds no room yet does not wait for it if it can preempt.
 *
 * <p>The number falls by a tenth, and then by a third each time. Finer steps would cost many simulations of the whole cluster, and would
 * end at a number that only just passes the few timings that are tried.
 */
final class SafeReplicas {

  /** A number of replicas, and the risk of creating more at once; empty if no more fit anyway. */
  record Limit(int replicas, String risk) {}

  private final Timings timings;
  private final ObjIntConsumer<Simulation> add;

  /**
   * Notes the pods of a simulation that has no further replica yet.
   *
   * @param add creates a number of replicas in another simulation
   */
  SafeReplicas(Inquiry inquiry, Simulation simulation, ObjIntConsumer<Simulation> add) {
    timings = new Timings(inquiry, Set.of(), simulation);
    this.add = add;
  }

  /** Returns how many of the replicas that fit after the changes under way are safe before their end. */
  Limit among(int most) {
    var limit = new Limit(most, "");
    int passed = 0;
    int timing = 0;
    while (passed < timings.count() && limit.replicas > 0) {
      Optional<String> risk = riskOf(limit.replicas, timing);
      if (risk.isPresent()) { // the same timing is tried next, since it is the most likely to fail again
        int step = limit.replicas == most ? most / 10 : limit.replicas / 3;
        limit = new Limit(limit.replicas - Math.max(1, step), risk.get());
        passed = 0;
      } else {
        passed++;
        timing = (timing + 1) % timings.count();
      }
    }
    return limit;
  }

  private Optional<String> riskOf(int replicas, int timing) {
    PlacedReplicas placed = PlacedReplicas.in(timings.play(timing, simulation -> add.accept(simulation, replicas)));
    List<String> harmed = timings.harmed(timing, placed);
    if (!harmed.isEmpty()) {
      List<String> others = harmed.stream().filter(timings.withoutAction(timing)::has).toList();
      return Optional.of(others.isEmpty() ? "stay pending, depending on where other pods start"
          : "take the room that is needed for " + TableReport.names(others));
    }
    boolean preempts = placed.preemptions() > 0 && placed.preemptions() > timings.withoutAction(timing).preemptions();
    return preempts ? Optional.of("lead to preemptions") : Optional.empty();
  }
}
