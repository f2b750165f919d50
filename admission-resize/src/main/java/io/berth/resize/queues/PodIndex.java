package io.berth.resize.queues;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** An index of pods by the objects that their charges depend on. */
final class PodIndex {
  private final Function<QueuePod, List<String>> keysOf;
  private final Function<String, QueuePod> latest;
  private final Map<String, Set<String>> pods = new HashMap<>();

  PodIndex(Function<QueuePod, List<String>> keysOf, Function<String, QueuePod> latest) {
    this.latest = latest;
    this.keysOf = keysOf;
  }

  void add(QueuePod pod) {
    for (String key : keysOf.apply(pod)) {
      pods.computeIfAbsent(key, unused -> new LinkedHashSet<>(2)).add(pod.key());
    }
  }

  void remove(QueuePod pod) {
    for (String key : keysOf.apply(pod)) {
      pods.computeIfPresent(key, (unused, members) -> members.remove(pod.key()) && members.isEmpty() ? null : members);
    }
  }

  /** Returns a copy, so that the caller may change the index while iterating. */
  List<QueuePod> get(String key) {
    return pods.getOrDefault(key, Set.of()).stream().map(latest).toList();
  }
}
