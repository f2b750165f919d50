package io.berth.whatif.internal.engine;

import static java.time.temporal.ChronoUnit.SECONDS;

import io.berth.framework.Profile;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.resize.plugins.StaleGangEviction;
import io.berth.services.internal.gangs.BrokenGangs;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a run going until a broken gang is evicted, since the gang may then start elsewhere as a whole. Like a long refusal, a long grace
 * period is left to a warning.
 */
final class AwaitedGangEvictions implements SimulationFeature {
  private static final Set<String> EVICTING_PLUGINS = Set.of(StaleGangEviction.NAME, KaiPodGroups.NAME);

  private final Loops loops;
  private boolean enabled;
  private boolean sparesAll;
  private @Nullable BrokenGangs gangs;

  AwaitedGangEvictions(Loops loops) {
    this.loops = loops;
  }

  void enable() {
    enabled = true;
  }

  void spareAll() {
    sparesAll = true;
  }

  @Override
  public Profile adapt(Profile profile) {
    return PluginHooks.beforeCreation(profile, EVICTING_PLUGINS, handle -> {
      gangs = BrokenGangs.of(handle);
      gangs.spareAllWhile(() -> sparesAll);
    });
  }

  private Optional<BrokenGangs.Eviction> next() {
    return enabled && gangs != null ? gangs.nextEviction() : Optional.empty();
  }

  /** Returns whether a broken gang is to be evicted, also in a run that does not wait for that. */
  boolean isAnyPlanned() {
    return gangs != null && gangs.nextEviction().isPresent();
  }

  /** The wait counts from the last change, because an eviction can be postponed again and again. */
  @Override
  public boolean isAwaited() {
    Instant latest = loops.lastChangeAt().plus(AwaitedRefusals.LONGEST_WAIT);
    return !loops.isActive() && next().filter(eviction -> !eviction.due().isAfter(latest)).isPresent();
  }

  /** Warns of the first eviction that the run has not waited for. */
  void warn(Problems problems) {
    next().ifPresent(eviction -> problems.guess("broken gangs", new Problem(null, "gang " + eviction.gang(), "",
        "may be evicted at " + eviction.due().truncatedTo(SECONDS) + ", and then start elsewhere",
        "a run with --until lets more time pass")));
  }
}
