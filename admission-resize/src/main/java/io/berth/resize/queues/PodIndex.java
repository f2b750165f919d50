package io.berth.resize.queues;

import io.berth.objects.internal.SetMaps;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** An index of pods' keys by the objects of one kind that their charges depend on. */
final class PodIndex {
  private final Map<String, Set<String>> pods = new HashMap<>();
  private final Consumer<String> onLastPod;

  PodIndex() {
    this(key -> {});
  }

  /** Creates an index that calls back with an object's key when its last pod is removed. */
  PodIndex(Consumer<String> onLastPod) {
    this.onLastPod = onLastPod;
  }

  /** Records that a pod depends on other objects than before. It keeps its position under those that remain. */
  void move(String pod, List<String> before, List<String> after) {
    if (before.equals(after)) {
      return;
    }
    after.forEach(key -> SetMaps.add(pods, key, pod));
    for (String key : before) {
      if (!after.contains(key) && SetMaps.remove(pods, key, pod)) {
        onLastPod.accept(key);
      }
    }
  }

  boolean contains(String key) {
    return pods.containsKey(key);
  }

  Set<String> keys() {
    return pods.keySet();
  }

  /** Returns a copy, so that the caller may change the index while iterating. */
  List<String> get(String key) {
    return List.copyOf(pods.getOrDefault(key, Set.of()));
  }
}
