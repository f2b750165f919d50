package io.berth.queues.internal.accounting;

import static java.util.Objects.requireNonNull;

import io.berth.objects.internal.SetMaps;
import io.berth.resize.queues.PodJob;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueuePod;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** An index of the placed pods by queue, preemptibility and the priority of their jobs, and by node. It follows trials. */
public final class PlacedPods {
  private final QueueAccounting accounting;
  private final Map<Section, NavigableMap<Integer, Set<String>>> keys = new HashMap<>();
  private final Map<String, Place> places = new HashMap<>();
  private final Map<String, Set<String>> keysByNode = new HashMap<>();
  private Consumer<String> onReclassified = queue -> {};

  private record Section(String queue, boolean preemptible) {}

  private record Place(Section section, int priority, String node) {}

  PlacedPods(QueueAccounting accounting) {
    this.accounting = accounting;
  }

  /** Files the pod anew. */
  boolean contains(String key) {
    return places.containsKey(key);
  }

  void podChanged(String key) {
    QueuePod pod = accounting.pod(key);
    PodJob job = pod == null || !pod.placed() ? null : accounting.job(pod);
    Place after = pod == null || job == null ? null
        : new Place(new Section(job.membership().queue(), job.membership().preemptible()), job.priority(), pod.node());
    Place before = after == null ? places.remove(key) : places.put(key, after);
    if (before != null && !before.equals(after)) {
      NavigableMap<Integer, Set<String>> section = requireNonNull(keys.get(before.section));
      SetMaps.remove(section, before.priority, key);
      keys.remove(before.section, Map.of());
      SetMaps.remove(keysByNode, before.node, key);
    }
    if (after != null && !after.equals(before)) {
      SetMaps.add(keys.computeIfAbsent(after.section, _ -> new TreeMap<>()), after.priority, key);
      SetMaps.add(keysByNode, after.node, key);
      if (before != null && after.section.preemptible && (!after.section.equals(before.section) || after.priority < before.priority)) {
        onReclassified.accept(after.section.queue);
      }
    }
  }

  /** Sets the callback for the queue of a running, preemptible pod that has just become preemptible, joined it, or lost priority. */
  public void onReclassified(Consumer<String> callback) {
    onReclassified = callback;
  }

  List<String> keysOn(String node) {
    return List.copyOf(keysByNode.getOrDefault(node, Set.of()));
  }

  public int size() {
    return places.size();
  }

  /** Returns whether the queue itself runs a preemptible pod of a lower priority. */
  public boolean hasBelow(String queue, int priority) {
    return section(queue, true).lowerKey(priority) != null;
  }

  /** Returns the queues that run preemptible pods, by name. */
  public Stream<String> queuesWithPreemptible() {
    return keys.keySet().stream().filter(Section::preemptible).map(Section::queue).sorted();
  }

  /** Returns the queue's own preemptible pods of a lower priority. */
  public Stream<QueuePod> below(String queue, int priority) {
    return pods(section(queue, true).headMap(priority, false));
  }

  /** Returns the sum of the charges of {@linkplain #below those pods}. */
  public QueueAmounts chargesBelow(String queue, int priority) {
    return below(queue, priority).map(pod -> accounting.demand(pod, pod.node())).reduce(QueueAmounts.ZERO, QueueAmounts::plus);
  }

  /** Returns the queue's own pods that are preemptible, or those that are not. */
  public Stream<QueuePod> in(String queue, boolean preemptible) {
    return pods(section(queue, preemptible));
  }

  private NavigableMap<Integer, Set<String>> section(String queue, boolean preemptible) {
    return keys.getOrDefault(new Section(queue, preemptible), Collections.emptyNavigableMap());
  }

  private Stream<QueuePod> pods(Map<Integer, Set<String>> byPriority) {
    return byPriority.values().stream().flatMap(Set::stream).map(key -> requireNonNull(accounting.pod(key)));
  }
}
