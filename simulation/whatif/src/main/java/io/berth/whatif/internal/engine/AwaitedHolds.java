package io.berth.whatif.internal.engine;

import io.berth.framework.Profile;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.resize.plugins.Backfill;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scheduler.PendingPod.Place;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.ports.PendingPluginTimers;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a run going while room is held for a lost member, a replica or a starting gang, since a pending pod may get it afterwards. Capacity
 * questions do not wait: they change the cluster step by step, and minutes between two steps would change the order of the pending pods.
 *
 * <p>A run waits for a hold that ends within 30 minutes. It warns of a later end, unless that comes within a day and starts no pod.
 */
final class AwaitedHolds implements SimulationFeature {
  private final Assembly assembly;
  private final Loops loops;
  private boolean enabled;
  private @Nullable PendingPluginTimers timers;

  AwaitedHolds(Assembly assembly, Loops loops) {
    this.assembly = assembly;
    this.loops = loops;
  }

  void enable() {
    enabled = true;
  }

  void disable() {
    enabled = false;
  }

  @Override
  public Profile adapt(Profile profile) {
    return PluginHooks.beforeCreation(profile, Set.of(QueueCapacity.NAME, Backfill.NAME),
        handle -> timers = SchedulerServices.of(handle).pendingTimers);
  }

  @Override
  public boolean isAwaited() {
    return mayKeepPodsOut() && assembly.time().now().isBefore(loops.lastChangeAt().plus(AwaitedRefusals.LONGEST_WAIT));
  }

  /** Warns of a hold that has outlasted the run. {@link Reruns} disables this feature if the end of the hold would start no pod. */
  void warn(Problems problems) {
    if (mayKeepPodsOut()) {
      String what = "pending pods may start later, when the room of a lost member, a replica or a starting gang is given up";
      problems.guess("expiring holds", new Problem(null, "", "", what, "a run with --until lets more time pass"));
    }
  }

  boolean mayKeepPodsOut() {
    return enabled && timers != null && !loops.isActive() && arePodsPending() && timers.hasExpiringHolds();
  }

  private boolean arePodsPending() {
    var queue = assembly.scheduler().queue();
    return queue.count(Place.UNSCHEDULABLE) + queue.count(Place.GATED) > 0;
  }
}
