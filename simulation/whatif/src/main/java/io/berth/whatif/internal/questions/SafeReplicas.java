package io.berth.whatif.internal.questions;

import io.berth.whatif.internal.engine.PlacedReplicas;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.report.TableReport;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ObjIntConsumer;

/**
 * Lowers a number of further replicas until they can be created at once, in each of the {@link Timings}. The timings take turns: one that
 * finds a risk bisects the number, and the others then try the result. They run the whole scheduler, because a replica that finds no room
 * yet does not wait for it if it can preempt.
 */
final class SafeReplicas {

  /** Each step of a bisection simulates the whole cluster, so it ends when it could raise the result by only this part. */
  private static final double PRECISION = 1.0 / 8;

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
    for (int timing = 0; passed < timings.count() && limit.replicas > 0; timing = (timing + 1) % timings.count()) {
      Optional<String> risk = riskOf(limit.replicas, timing);
      if (risk.isPresent()) {
        limit = bisect(limit.replicas, risk.get(), timing);
        passed = 0;
      }
      passed++;
    }
    return limit;
  }

  /** Mostly a few replicas less are safe, so the first step is a tenth. */
  private Limit bisect(int tooMany, String riskOfTooMany, int timing) {
    int safe = 0;
    int unsafe = tooMany;
    String risk = riskOfTooMany;
    while (unsafe - safe - 1 > safe * PRECISION) {
      int middle = unsafe == tooMany ? tooMany - Math.max(1, tooMany / 10) : (safe + unsafe) / 2;
      Optional<String> found = riskOf(middle, timing);
      if (found.isPresent()) {
        unsafe = middle;
        risk = found.get();
      } else {
        safe = middle;
      }
    }
    return new Limit(safe, risk);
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
