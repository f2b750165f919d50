package io.berth.resize.plugins;

import io.berth.framework.Handle;
import io.berth.framework.disruption.PreemptionExecutor;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Evicts the running members of a gang or subgroup that has been below its minimum for a grace period. The times are kept in memory. */
final class StaleGangs {
  private static final Duration RETRY = Duration.ofSeconds(10);

  private final Handle handle;
  private final Function<PodInfo, Duration> gracePeriodOf;
  private final PreemptionExecutor executor;
  /** By the name of a gang's root. */
  private final Map<String, Stranded> stranded = new HashMap<>();
  private final Set<String> evicting = new HashSet<>();

  /** The grace period of a gang, and since when each member is stranded, by UID. */
  private record Stranded(Duration gracePeriod, Map<String, Instant> since) {}

  /** Takes the grace period of a member's gang, which is negative if the gang is never evicted. */
  StaleGangs(Handle handle, Function<PodInfo, Duration> gracePeriodOf) {
    this.handle = handle;
    this.gracePeriodOf = gracePeriodOf;
    this.executor = new PreemptionExecutor(handle, KaiPodGroups.NAME);
  }

  void changed(PodGroupState gang) {
    String key = gang.root().toString();
    Stranded before = stranded.remove(key);
    List<PodInfo> pods = gang.stranded();
    Duration gracePeriod = pods.isEmpty() ? null : gracePeriodOf.apply(pods.get(0));
    if (gracePeriod != null && !gracePeriod.isNegative()) {
      Map<String, Instant> since = before == null || !before.gracePeriod.equals(gracePeriod) ? Map.of() : before.since;
      Instant now = handle.timers().now();
      stranded.put(key,
          new Stranded(gracePeriod, pods.stream().collect(Collectors.toMap(PodInfo::uid, pod -> since.getOrDefault(pod.uid(), now)))));
      checkLater(pods.stream().filter(pod -> !since.containsKey(pod.uid())).toList(), gracePeriod);
    }
  }

  private void checkLater(List<PodInfo> pods, Duration delay) {
    if (!pods.isEmpty()) {
      handle.timers().schedule(delay, () -> handle.schedulingExecutor().execute(() -> check(pods)));
    }
  }

  private void check(List<PodInfo> pods) {
    PodGroupState gang = pods.stream().map(handle.podGroups()::of).filter(Objects::nonNull).findFirst().orElse(null);
    if (gang == null) {
      return;
    }
    changed(gang);
    Stranded state = stranded.get(gang.root().toString());
    if (state == null) {
      return;
    }
    Duration gracePeriod = state.gracePeriod;
    Instant limit = handle.timers().now().minus(gracePeriod);
    List<PodInfo> due = pods.stream().filter(pod -> !state.since.getOrDefault(pod.uid(), Instant.MAX).isAfter(limit)).toList();
    // A standby writes nothing, and a gang for which room is being made is about to be whole again.
    if (!handle.planning().isRunning() || gang.pending().stream().anyMatch(pod -> handle.room().reservationOf(pod) != null)) {
      checkLater(due, RETRY);
      return;
    }
    String message = "Evicted because gang " + gang.root().name() + " has been below its minimum for " + gracePeriod.toSeconds() + "s";
    due.stream().filter(pod -> evicting.add(pod.uid())).forEach(pod -> {
      var unused = executor.evict(pod, pod, message).thenAccept(refusal -> {
        evicting.remove(pod.uid());
        refusal.ifPresent(pause -> checkLater(List.of(pod), pause.plus(RETRY)));
      });
    });
  }
}
