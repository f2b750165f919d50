package io.berth.opsche.snapshot.internal;

import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.workloads.ControllerRef;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.state.StoredState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The workloads that still lack the replacement of a pod that a plan has moved. Admission may be refusing their pods, so a further move
 * would only shrink them. A workload is forgotten when it has a new pod, or as many pods as it wants.
 */
final class MissingReplacements implements RoomListener {
  private final Handle handle;
  private final StoredState storedState;
  /** The UIDs of each workload's pods when its plan ended. */
  private final Map<String, Set<String>> podsByWorkload = new HashMap<>();
  /** The moved pods of the active plan, less the replacements that it has seen, by workload. */
  private final Map<String, Integer> owed = new HashMap<>();

  /** A workload with the UIDs of its pods, in the {@link StoredState}. */
  private record Stored(String workload, List<String> pods) {}

  private MissingReplacements(Handle handle, StoredState storedState) {
    this.handle = handle;
    this.storedState = storedState;
    handle.room().addListener(this);
    storedState.add("missingReplacements", Stored.class, this::save,
        entries -> entries.forEach(entry -> podsByWorkload.put(entry.workload, Set.copyOf(entry.pods))));
  }

  private List<Stored> save() {
    return podsByWorkload.entrySet().stream().sorted(Map.Entry.comparingByKey())
        .map(entry -> new Stored(entry.getKey(), entry.getValue().stream().sorted().toList())).toList();
  }

  static MissingReplacements of(Handle handle) {
    return handle.shared(MissingReplacements.class, () -> new MissingReplacements(handle, SchedulerServices.of(handle).storedState));
  }

  boolean concern(PodInfo pod) {
    return !podsByWorkload.isEmpty() && podsByWorkload.containsKey(ControllerRef.keyOrPod(pod));
  }

  @Override
  public void evicted(Reservation reservation, RoomRequest.Victim victim) {
    if (victim.cause() == EvictionCause.PLAN_MOVE && reservation.state().isOpen()) {
      owed.merge(ControllerRef.keyOrPod(victim.pod()), 1, Integer::sum);
    }
  }

  @Override
  public void held(Reservation reservation, RoomRequest.Placement placement) {
    if (reservation.request().cause().isPlan() && !placement.standIn() && !reservation.request().placements().contains(placement)) {
      owed.merge(ControllerRef.keyOrPod(placement.pod()), -1, Integer::sum);
    }
  }

  @Override
  public void ended(Reservation reservation) {
    if (reservation.request().cause().isPlan()) {
      owed.values().removeIf(count -> count <= 0);
      podsOf(owed.keySet(), handle.snapshot().nodes())
          .forEach((workload, pods) -> podsByWorkload.put(workload, pods.stream().map(PodInfo::uid).collect(Collectors.toSet())));
      owed.clear();
      storedState.changed();
    }
  }

  /** Forgets the workloads that have recovered or are gone. Call it before each snapshot. */
  void refresh(List<NodeInfo> nodes, ReplacingControllers owners) {
    Map<String, List<PodInfo>> now = podsOf(podsByWorkload.keySet(), nodes);
    podsByWorkload.entrySet().removeIf(before -> {
      List<PodInfo> pods = now.getOrDefault(before.getKey(), List.of());
      return pods.isEmpty() || pods.size() >= owners.replicasOf(pods.get(0))
          || !pods.stream().map(PodInfo::uid).allMatch(before.getValue()::contains);
    });
  }

  private Map<String, List<PodInfo>> podsOf(Set<String> workloads, List<NodeInfo> nodes) {
    if (workloads.isEmpty()) {
      return Map.of();
    }
    Set<String> seen = new HashSet<>();
    return Stream.concat(nodes.stream().flatMap(node -> node.pods().stream()), handle.podWaits().stream().map(PodWait::pod))
        .filter(pod -> !pod.terminating() && workloads.contains(ControllerRef.keyOrPod(pod)) && seen.add(pod.uid()))
        .collect(Collectors.groupingBy(ControllerRef::keyOrPod));
  }
}
