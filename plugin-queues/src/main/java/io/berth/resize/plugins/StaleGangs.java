package io.berth.resize.plugins;

import static java.util.Objects.requireNonNullElse;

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
import java.util.stream.Collectors;

/** Evicts the running members of a gang or subgroup that has been below its minimum for a grace period. The times are kept in memory. */
final class StaleGangs {
  private static final Duration RETRY = Duration.ofSeconds(10);

  private final Handle handle;
  private final Duration gracePeriod;
  private final PreemptionExecutor executor;
  /** By the name of a gang's root, since when each member is stranded, by UID. */
  private final Map<String, Map<String, Instant>> strandedSince = new HashMap<>();
  private final Set<String> evicting = new HashSet<>();

  StaleGangs(Handle handle, Duration gracePeriod) {
    this.handle = handle;
    this.gracePeriod = gracePeriod;
    this.executor = new PreemptionExecutor(handle, KaiPodGroups.NAME);
  }

  void changed(PodGroupState gang) {
    String key = gang.root().toString();
    Map<String, Instant> before = requireNonNullElse(strandedSince.remove(key), Map.of());
    List<PodInfo> stranded = gang.stranded();
    if (!stranded.isEmpty()) {
      Instant now = handle.timers().now();
      strandedSince.put(key, stranded.stream().collect(Collectors.toMap(PodInfo::uid, pod -> before.getOrDefault(pod.uid(), now))));
      checkLater(stranded.stream().filter(pod -> !before.containsKey(pod.uid())).toList(), gracePeriod);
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
    Map<String, Instant> since = strandedSince.getOrDefault(gang.root().toString(), Map.of());
    Instant limit = handle.timers().now().minus(gracePeriod);
    List<PodInfo> due = pods.stream().filter(pod -> !since.getOrDefault(pod.uid(), Instant.MAX).isAfter(limit)).toList();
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
