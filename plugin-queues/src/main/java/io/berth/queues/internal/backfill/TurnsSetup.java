package io.berth.queues.internal.backfill;

import io.berth.framework.Handle;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.queues.internal.accounting.PluginNames;
import io.berth.resize.plugins.Backfill;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.base.RejectionKind;
import io.berth.services.internal.base.RejectionSource;
import io.berth.services.internal.ports.SchedulerRule;
import io.berth.services.internal.ports.SchedulingRules;
import io.berth.services.internal.room.PodControllers;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The profiles that {@link Turns} serves. A profile with queues gets the holds for lost members, replicas and new nodes. A profile with
 * {@link Backfill} also gets turns for its waiting jobs, and sets the durations for all. So {@code Turns} is created only after the last
 * plugin.
 */
public final class TurnsSetup {
  private final Set<String> withHolds = new HashSet<>();
  private final Set<String> withTurns = new HashSet<>();
  private Handle handle;
  private BackfillOptions args = BackfillOptions.read(Map.of());

  /** The holds reject pods in the name of {@code Backfill}, also where no profile has that plugin. */
  private record HoldRejections(String name, RejectionKind rejectionKind) implements RejectionSource, BuiltInPlugin {}

  private TurnsSetup(Handle first) {
    handle = first;
    SchedulerServices services = SchedulerServices.of(handle);
    PodControllers.of(first); // its kinds are watched only if a factory asks for them
    services.rejectionKinds.addSource(new HoldRejections(PluginNames.BACKFILL, RejectionKind.PRECEDENCE));
    services.held.createTurnGiverWith(() -> new Turns(handle, services, args, withHolds, withTurns));
    services.rules.update(rules -> rules.with(SchedulerRule.ORDERS_BY_AGE).withEqualPodsFollowingFrom(SchedulingRules.LONG_QUEUE));
  }

  /** Returns the instance of the handle's scheduler. */
  public static TurnsSetup of(Handle handle) {
    return handle.shared(TurnsSetup.class, () -> new TurnsSetup(handle));
  }

  /** Adds a profile with queues. */
  public void addQueues(Handle profile) {
    withHolds.add(profile.profileName());
  }

  /**
   * Adds a profile with {@code Backfill}.
   *
   * @throws IllegalArgumentException if an earlier profile has other arguments
   */
  public void addBackfill(Handle profile, BackfillOptions own) {
    if (withTurns.isEmpty()) {
      handle = profile;
      args = own;
    } else if (!own.equals(args)) {
      throw new IllegalArgumentException(
          "all profiles share the held room, so give " + PluginNames.BACKFILL + " the same arguments in each");
    }
    withHolds.add(profile.profileName());
    withTurns.add(profile.profileName());
  }
}
