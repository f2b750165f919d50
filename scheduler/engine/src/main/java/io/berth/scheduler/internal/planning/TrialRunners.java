package io.berth.scheduler.internal.planning;

import io.berth.scheduler.internal.runtime.ProfileRunner;
import io.berth.scheduler.internal.runtime.RunnerServices;
import java.util.AbstractSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;

/**
 * Quiet runners that ignore the nominations and the held room of some pods. Trials never overlap, so they share the runners, which cost
 * more to build than a small trial does to run.
 */
final class TrialRunners {
  private final RunnerServices services;
  private final Map<String, ProfileRunner> byProfile = new HashMap<>();
  private Set<String> ignored = Set.of();

  /** Creates the runners of group cycles, which see held room as any cycle does, or those of other trials. */
  TrialRunners(RunnerServices quiet, boolean groupCycle) {
    Set<String> uids = new AbstractSet<>() {
      @Override
      public boolean contains(Object uid) {
        return ignored.contains(uid);
      }

      @Override
      public Iterator<String> iterator() {
        return ignored.iterator();
      }

      @Override
      public int size() {
        return ignored.size();
      }
    };
    var remaining = new RemainingNominations(quiet.nominator(), uids);
    services = groupCycle ? quiet.inGroupCycle(remaining, uids) : quiet.inTrial(remaining, uids);
  }

  /** Makes all runners ignore the pods with these UIDs, until the next call. The set is read live. */
  void ignore(Set<String> uids) {
    ignored = uids;
  }

  ProfileRunner of(ProfileRunner profile) {
    return byProfile.computeIfAbsent(profile.name(), name -> profile.quiet(services));
  }
}
