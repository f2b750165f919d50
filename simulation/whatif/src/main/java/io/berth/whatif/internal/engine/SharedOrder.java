package io.berth.whatif.internal.engine;

import io.berth.framework.Profile;
import io.berth.framework.QueueSortPlugin;
import io.berth.framework.QueuedPodInfo;
import io.berth.plugins.queuesort.PrioritySort;
import io.berth.resize.plugins.FairShare;
import java.util.Set;
import java.util.stream.Collectors;

/** The one order of pods that all profiles of a simulation share. */
public final class SharedOrder {
  private SharedOrder() {}

  /**
   * Returns a default profile in the form in which it can follow the first profile. A simulation has one scheduling queue, which the first
   * profile sorts. FairShare orders the pods without a queue by priority.
   */
  public static Profile beside(Profile first, Profile other) {
    Set<String> names = first.plugins().stream().map(plugin -> plugin.name()).collect(Collectors.toSet());
    return names.contains(FairShare.NAME) && !names.contains(PrioritySort.NAME)
        ? other.toBuilder().disable(PrioritySort.NAME).enable(FairShare.NAME, handle -> new SortedElsewhere(FairShare.NAME)).build()
        : other;
  }

  private record SortedElsewhere(String name) implements QueueSortPlugin {
    @Override
    public boolean less(QueuedPodInfo a, QueuedPodInfo b) {
      throw new IllegalStateException("the first profile sorts the scheduling queue");
    }
  }
}
