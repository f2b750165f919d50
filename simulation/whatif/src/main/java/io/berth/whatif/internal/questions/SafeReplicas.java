package io.berth.whatif.internal.questions;

import io.berth.whatif.internal.engine.PlacedReplicas;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.questions.CustomReplicas.Count;
import io.berth.whatif.internal.report.TableReport;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ObjIntConsumer;

/**
 * Lowers a number of further replicas until they can be created at once, in each of the {@link Timings}. Mostly a few less are enough, so
 * the search steps down by 1, 2, 4 and so on, and then bisects. Any result above 0 has been tried.
 */
final class SafeReplicas {

  private final Timings timings;
  private final PlacedReplicas promised;

  /** Notes the pods of a simulation that has no further replica yet. */
  SafeReplicas(Inquiry inquiry, Simulation simulation) {
    timings = new Timings(inquiry.withoutEvictions(), Set.of());
    promised = timings.promisedBy(simulation);
  }

  /**
   * Returns the first of the replicas that fit after the changes under way, as many as are safe before their end.
   *
   * @param add creates a number of replicas
   */
  Count among(Count settled, ObjIntConsumer<Simulation> add) {
    int most = settled.nodes().size();
    int safe = 0;
    int unsafe = most + 1;
    List<String> harmed = List.of();
    while (unsafe - safe > 1) {
      int step = Math.max(1, most + 1 - unsafe);
      int replicas = Math.max(unsafe - step, (safe + unsafe) / 2);
      Optional<Timings.Harm> harm = timings.harmOf(simulation -> add.accept(simulation, replicas), promised);
      if (harm.isPresent()) {
        unsafe = replicas;
        harmed = harm.get().workloads();
      } else {
        safe = replicas;
      }
    }
    if (safe == most) {
      return settled;
    }
    return new Count(settled.nodes().subList(0, safe), "one more, together with the changes under way, may leave too little room for "
        + TableReport.names(harmed) + "; " + most + " may fit when those changes have ended");
  }
}
