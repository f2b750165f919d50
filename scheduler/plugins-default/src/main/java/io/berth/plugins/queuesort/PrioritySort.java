package io.berth.plugins.queuesort;

import io.berth.framework.Handle;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.QueueSortPlugin;
import io.berth.framework.QueuedPodInfo;
import io.berth.framework.disruption.VictimRank;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.FailureSigner;
import org.jspecify.annotations.Nullable;

/**
 * Higher priority first; among equals, who has been in the queue for longer. A plugin of the profile that {@linkplain
 * PreemptionExtensions#rankOf ranks} a pod gives its priority, as queues do with the priority of a job.
 *
 * <p>Source: pkg/scheduler/framework/plugins/queuesort/priority_sort.go, v1.38.0-rc.0.
 */
public final class PrioritySort implements QueueSortPlugin, FailureSigner, BuiltInPlugin {
  /** The plugin's name. */
  public static final String NAME = "PrioritySort";

  private final @Nullable Handle handle;
  private PreemptionExtensions @Nullable [] rankers;

  /** Creates the plugin for pods' own priorities. */
  public PrioritySort() {
    handle = null;
  }

  /** Creates the plugin of one profile. */
  public PrioritySort(Handle handle) {
    this.handle = handle;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean less(QueuedPodInfo a, QueuedPodInfo b) {
    int priorityOfA = priority(a.pod());
    int priorityOfB = priority(b.pod());
    return priorityOfA > priorityOfB || priorityOfA == priorityOfB && a.timestamp().isBefore(b.timestamp());
  }

  private int priority(PodInfo pod) {
    if (rankers == null) { // the profile's plugins are not there yet when this one is created
      rankers = handle == null ? new PreemptionExtensions[0] : handle.runner().preemptionExtensions().toArray(PreemptionExtensions[]::new);
    }
    for (PreemptionExtensions plugin : rankers) {
      VictimRank rank = PluginExceptions.getOrNull(plugin.name(), "rankOf", () -> plugin.rankOf(pod));
      if (rank != null) {
        return rank.priority();
      }
    }
    return pod.priority();
  }
}
