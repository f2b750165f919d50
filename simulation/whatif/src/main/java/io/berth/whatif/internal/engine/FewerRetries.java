package io.berth.whatif.internal.engine;

import io.berth.framework.Profile;
import io.berth.resize.plugins.Backfill;
import io.berth.services.internal.SchedulerServices;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Spares a job log the attempts that would only renew a waiting pod's message. With {@code Backfill}, pods are ordered by age, so a failed
 * attempt changes no pod's place. Only the first of equal pods is then retried, however short the queue is, and a retry without an event
 * happens once a day instead of every five minutes.
 */
final class FewerRetries implements SimulationFeature {
  static final Duration WITHOUT_EVENT = Duration.ofDays(1);

  static boolean suits(List<Profile> profiles) {
    return profiles.stream().allMatch(profile -> profile.toBuilder().isEnabled(Backfill.NAME));
  }

  @Override
  public Profile adapt(Profile profile) {
    return PluginHooks.beforeCreation(profile, Set.of(Backfill.NAME),
        handle -> SchedulerServices.of(handle).rules.update(rules -> rules.withEqualPodsFollowingFrom(1)));
  }
}
