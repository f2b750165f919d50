package io.berth.opsche.snapshot.internal;

import io.berth.framework.Handle;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.ObjectTimes;
import io.berth.objects.internal.workloads.ControllerRef;
import io.berth.services.internal.room.LeavingPods;
import io.berth.services.internal.state.StoredState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The pods that have replaced the victims of recent plans. Young pods are the cheapest to move, so the next plan would choose them again.
 * Nothing links a pod to its predecessor. A pod therefore counts if its workload created it while a victim was terminating, or just after.
 */
final class MovedReplicas implements RoomListener {
  /** How long a replica is left alone after its eviction. */
  private static final Duration REST = Duration.ofHours(1);
  /** Covers a slow controller, and the difference between this clock and the API server's. */
  private static final Duration MARGIN = Duration.ofMinutes(1);

  private final Handle handle;
  private final StoredState storedState;
  private final Map<String, List<Eviction>> byWorkload = new LinkedHashMap<>();

  /** One victim, which is gone by {@code goneBy}. Also the entry of the {@link StoredState}. */
  private record Eviction(String workload, Instant at, Instant goneBy) {
    Instant restsUntil() {
      return goneBy.plus(REST);
    }

    boolean mayBeReplacedAt(Instant created) {
      return !created.isBefore(at.minus(MARGIN)) && !created.isAfter(goneBy.plus(MARGIN));
    }
  }

  MovedReplicas(Handle handle, StoredState storedState) {
    this.handle = handle;
    this.storedState = storedState;
    handle.room().addListener(this);
    storedState.add("movedReplicas", Eviction.class, this::save, entries -> entries.forEach(this::add));
  }

  private List<Eviction> save() {
    return byWorkload.values().stream().flatMap(List::stream).toList();
  }

  private void add(Eviction eviction) {
    byWorkload.computeIfAbsent(eviction.workload, workload -> new ArrayList<>()).add(eviction);
  }

  @Override
  public void evicted(Reservation reservation, RoomRequest.Victim victim) {
    if (victim.cause().isPlan()) {
      Instant now = handle.timers().now();
      byWorkload.values().forEach(evictions -> evictions.removeIf(each -> !each.restsUntil().isAfter(now)));
      byWorkload.values().removeIf(List::isEmpty);
      add(new Eviction(ControllerRef.keyOrPod(victim.pod()), now, LeavingPods.endOfGrace(victim.pod(), now)));
      storedState.changed();
    }
  }

  /** Returns until when the pod is left alone, or {@link Instant#MIN}. */
  Instant restsUntil(PodInfo pod) {
    List<Eviction> evictions = byWorkload.isEmpty() ? List.of() : byWorkload.getOrDefault(ControllerRef.keyOrPod(pod), List.of());
    return evictions.stream().filter(each -> ObjectTimes.creationOf(pod.pod()).filter(each::mayBeReplacedAt).isPresent())
        .map(Eviction::restsUntil)
        .max(Comparator.naturalOrder()).orElse(Instant.MIN);
  }
}
