package io.berth.whatif.internal.engine;

import static java.time.temporal.ChronoUnit.SECONDS;
import static java.util.Objects.requireNonNull;

import io.berth.framework.Profile;
import io.berth.framework.model.PodInfo;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.ports.PendingPluginTimers;
import io.berth.services.internal.waiting.Refusal;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a run going while a pending pod is refused its victims for a short time only. A longer wait is no answer to whether the pod
 * fits, so it is left to a warning. The run also waits for the plugins' {@link PendingPluginTimers}.
 */
final class AwaitedRefusals implements SimulationFeature {
  static final Duration LONGEST_WAIT = Duration.ofMinutes(30);

  private final Assembly assembly;
  private final Loops loops;
  /** The refusal that ends first, by the pod's key. The plugin reports the later ones again when it retries the pod. */
  private final Map<String, Timed> byPod = new HashMap<>();
  private final TreeSet<Timed> byEnd = new TreeSet<>(Comparator.comparing(Timed::until).thenComparing(each -> each.pod().key()));
  private boolean enabled;
  private @Nullable PendingPluginTimers pendingTimers;

  private record Timed(PodInfo pod, Instant until, String rule) {}

  AwaitedRefusals(Assembly assembly, Loops loops) {
    this.assembly = assembly;
    this.loops = loops;
  }

  void enable() {
    enabled = true;
  }

  @Override
  public Profile adapt(Profile profile) {
    return PluginHooks.beforeCreation(profile, Set.of(QueueCapacity.NAME), handle -> {
      SchedulerServices.of(handle).refusals.addListener(this::changed);
      pendingTimers = SchedulerServices.of(handle).pendingTimers;
    });
  }

  private void changed(PodInfo pod, @Nullable Refusal refusal) {
    if (refusal != null && refusal.kind().isTimed()) {
      add(new Timed(pod, requireNonNull(refusal.until()), refusal.subject()));
    }
  }

  private void add(Timed refusal) {
    Timed known = byPod.get(refusal.pod().key());
    if (!enabled || (known != null && isInForce(known) && !refusal.until().isBefore(known.until()))) {
      return;
    }
    if (known != null) {
      byEnd.remove(known);
    }
    byPod.put(refusal.pod().key(), refusal);
    byEnd.add(refusal);
  }

  private boolean isInForce(Timed refusal) {
    return refusal.until().isAfter(assembly.time().now());
  }

  /** Returns the refusal of a waiting pod that ends first, or {@code null}. */
  private @Nullable Timed first() {
    while (!byEnd.isEmpty()) {
      Timed first = byEnd.first();
      if (isInForce(first) && assembly.scheduler().queue().waitOf(first.pod().key()).isPresent()) {
        return first;
      }
      byEnd.remove(first);
      byPod.remove(first.pod().key());
    }
    return null;
  }

  @Override
  public boolean isAwaited() {
    Timed first = first();
    Instant now = assembly.time().now();
    boolean endsSoon = first != null && !first.until().isAfter(now.plus(LONGEST_WAIT));
    return !loops.isActive() && (endsSoon || (enabled && pendingTimers != null && pendingTimers.lastBeyond(now)));
  }

  boolean isAnyInForce() {
    return first() != null;
  }

  /** Warns of the first refusal that the run has not waited for. */
  void warn(Problems problems) {
    Timed first = first();
    if (first != null) {
      String what = "may start later: " + first.rule() + " keeps it from evicting pods until " + first.until().truncatedTo(SECONDS);
      problems.guess("timed refusals", new Problem(null, "Pod " + first.pod().key(), "", what, "a run with --until lets more time pass"));
    }
  }
}
