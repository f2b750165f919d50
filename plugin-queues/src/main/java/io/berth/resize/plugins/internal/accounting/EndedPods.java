package io.berth.resize.plugins.internal.accounting;

import io.berth.framework.Handle;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.Alarm;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The pods that have ended while their claims are still reserved for them. A device plugin's GPUs are free at once, but a claim's only
 * when a controller has released it. Until then these devices are room that is coming free, and no job is evicted for them.
 */
public final class EndedPods {
  /** How long a release is counted on. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final Handle handle;
  // By the UID of a pod.
  private final Map<String, Integer> reservations = new HashMap<>();
  private final Map<String, Ended> ended = new LinkedHashMap<>();
  private final List<Runnable> listeners = new ArrayList<>();

  private record Ended(PodInfo pod, Alarm timeout) {}

  EndedPods(Handle handle) {
    this.handle = handle;
    ObjectChanges.follow(handle.informer(ResourceKind.RESOURCE_CLAIMS), EndedPods::consumersOf, this::claimChanged);
  }

  /** Adds a callback for a pod whose claims are released, or are no longer waited for. */
  public void onRelease(Runnable callback) {
    listeners.add(callback);
  }

  public List<PodInfo> all() {
    return ended.isEmpty() ? List.of() : ended.values().stream().map(Ended::pod).toList();
  }

  /** Returns the ended pods on the nodes that these pods name. */
  public List<PodInfo> onNodesOf(List<PodInfo> placed) {
    Set<String> nodes = placed.stream().map(PodInfo::nodeName).collect(Collectors.toSet());
    return all().stream().filter(pod -> nodes.contains(pod.nodeName())).toList();
  }

  /** Must be called when a pod has ended or is deleted. */
  void podGone(PodInfo pod) {
    if (!pod.nodeName().isEmpty() && reservations.containsKey(pod.uid())) {
      Ended entry = ended.computeIfAbsent(pod.uid(), uid -> new Ended(pod, new Alarm(handle, () -> forget(uid))));
      entry.timeout.ringBy(handle.timers().now().plus(PATIENCE));
    }
  }

  private void claimChanged(@Nullable ResourceClaim before, @Nullable ResourceClaim after) {
    consumersOf(after).forEach(uid -> reservations.merge(uid, 1, Integer::sum));
    for (String uid : consumersOf(before)) {
      if (reservations.computeIfPresent(uid, (unused, claims) -> claims == 1 ? null : claims - 1) == null) {
        forget(uid);
      }
    }
  }

  private void forget(String uid) {
    Ended entry = ended.remove(uid);
    if (entry != null) {
      entry.timeout.cancel();
      listeners.forEach(Runnable::run);
    }
  }

  private static List<String> consumersOf(@Nullable ResourceClaim claim) {
    return claim == null || claim.getStatus() == null || claim.getStatus().getReservedFor() == null
        ? List.of()
        : claim.getStatus().getReservedFor().stream().map(consumer -> consumer.getUid()).toList();
  }
}
