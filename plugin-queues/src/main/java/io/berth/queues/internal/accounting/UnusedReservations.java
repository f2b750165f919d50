package io.berth.queues.internal.accounting;

import io.berth.framework.Handle;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.framework.usage.Charge;
import io.berth.resize.queues.SharedGpus;
import io.berth.services.internal.base.GroupWarnings;
import io.berth.services.internal.ports.PendingPluginTimers;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * KAI's reservation pods whose GPU no fraction uses. Only KAI's binder deletes such a pod, so at a site that has stopped the binder, it
 * keeps its GPU for ever. A reservation pod and its fractions name the same GPU group in their labels.
 */
public final class UnusedReservations {
  private static final String REASON = "GpuReservationUnused";
  private static final Duration WARNING_DELAY = Duration.ofSeconds(10);

  private final Handle handle;
  private final GroupWarnings warnings;
  private final Batch toWarnOf;
  private final PendingPluginTimers pendingTimers;
  /** By GPU group. A reservation pod without a group has its own key as one. */
  private final Map<String, PodInfo> reservations = new TreeMap<>();
  private final Map<String, Integer> fractions = new HashMap<>();
  private final Set<String> unused = new TreeSet<>();

  private record Part(List<String> groups, boolean isReservation) {
    static @Nullable Part of(PodInfo pod) {
      List<String> groups = SharedGpus.groupsOf(pod.labels());
      if (SharedGpus.isReservation(pod.pod())) {
        return pod.terminating() || pod.nodeName().isEmpty() ? null : new Part(groups.isEmpty() ? List.of(pod.key()) : groups, true);
      }
      return groups.isEmpty() ? null : new Part(groups, false);
    }
  }

  UnusedReservations(Handle handle, PendingPluginTimers pendingTimers) {
    this.handle = handle;
    warnings = new GroupWarnings(handle);
    this.pendingTimers = pendingTimers;
    toWarnOf = new Batch(handle, WARNING_DELAY, () -> unused, groups -> groups.stream().filter(unused::contains).forEach(this::warn));
    handle.usage(Part::of).addListener((before, after) -> {
      count(before, -1);
      count(after, 1);
    });
  }

  /** Returns whether the cluster has a reservation pod, used or not. */
  public boolean hasAnyReservation() {
    return !reservations.isEmpty();
  }

  /** Returns the pods, by name. */
  public List<PodInfo> pods() {
    return unused.stream().map(reservations::get).distinct().sorted(Comparator.comparing(PodInfo::key)).toList();
  }

  /** Returns the other reservation pods, whose GPU has a fraction. */
  public Stream<PodInfo> stillInUse() {
    return reservations.entrySet().stream().filter(group -> !unused.contains(group.getKey())).map(Map.Entry::getValue);
  }

  private void count(@Nullable Charge<Part> charge, int sign) {
    if (charge == null) {
      return;
    }
    for (String group : charge.key().groups) {
      if (charge.key().isReservation) {
        reservations.compute(group, (key, old) -> sign > 0 ? charge.pod() : null);
      } else {
        fractions.merge(group, sign, (old, change) -> old + change == 0 ? null : old + change);
      }
      if (!reservations.containsKey(group) || fractions.containsKey(group)) {
        unused.remove(group);
      } else if (unused.add(group) && !handle.planning().isInTrial()) {
        toWarnOf.add(group);
        pendingTimers.add(handle.timers().now().plus(WARNING_DELAY));
      }
    }
  }

  private void warn(String group) {
    PodInfo pod = Objects.requireNonNull(reservations.get(group));
    warnings.warnOnce(ObjectRef.of(ResourceKind.PODS, pod.pod()), REASON, "KAI's reservation pod " + pod.key() + " keeps a GPU of node "
        + pod.nodeName() + " that no fraction uses; only KAI's binder would delete it, so delete it yourself");
  }
}
