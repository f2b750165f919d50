package io.berth.scheduler.internal.queue;

import static java.util.Objects.requireNonNull;

import io.berth.framework.GroupSortPlugin;
import io.berth.framework.internal.PluginExceptions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The active queue of a {@link GroupSortPlugin}: a tree with a heap of pods and a heap of subgroups in each group.
 *
 * <p>A group is either ranked in its parent's heap or stale, and the ancestors of a stale group are stale. Stale groups get new keys just
 * before the next pop, or are dropped if empty. A plugin that throws loses the order, but no pod.
 */
final class GroupedQueue<K> implements ActiveQueue {
  private final GroupSortPlugin<K> plugin;
  private final Comparator<QueuedPod> podOrder;
  private final Group root;
  private final Map<String, List<Group>> byName = new HashMap<>();
  private final Set<String> changed = new LinkedHashSet<>();
  /** The stale groups of each depth, the top level first. */
  private final List<Deque<Group>> stale = new ArrayList<>();
  private long turns;
  private int size;
  private boolean wasRanked;

  final class Group {
    final String name;
    final @Nullable Group parent;
    final int depth;
    final PodHeap pods = new PodHeap(podOrder);
    final Map<String, Group> children = new HashMap<>();
    final PriorityQueue<Group> ranked = new PriorityQueue<>(GroupedQueue.this::compare);
    long lastTurn = turns++;
    boolean isStale;
    /** Whether the next pod is an elastic member, which waits for the minimums of all other groups. */
    boolean isElastic;
    @Nullable K key;
    @Nullable QueuedPod next;

    Group(String name, @Nullable Group parent) {
      this.name = name;
      this.parent = parent;
      this.depth = parent == null ? 0 : parent.depth + 1;
    }

    @Nullable QueuedPod first() {
      return pods.isEmpty() && !ranked.isEmpty() ? ranked.element().next : pods.peek();
    }

    Group child(String childName) {
      Group child = children.get(childName);
      if (child == null) {
        child = new Group(childName, this);
        children.put(childName, child);
        if (stale.size() < child.depth) {
          stale.add(new ArrayDeque<>());
        }
        byName.computeIfAbsent(childName, _ -> new ArrayList<>(1)).add(child);
      }
      return child;
    }
  }

  GroupedQueue(GroupSortPlugin<K> plugin, Comparator<QueuedPod> podOrder) {
    this.plugin = plugin;
    this.podOrder = podOrder;
    this.root = new Group("", null);
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public boolean isEmpty() {
    return size == 0;
  }

  @Override
  public void add(QueuedPod pod) {
    Group group = root;
    List<String> path =
        PluginExceptions.get(plugin.name(), "groupPath", () -> List.copyOf(plugin.groupPath(pod.pod())), failure -> List.of());
    for (String name : path) {
      group = group.child(name);
    }
    group.pods.add(pod);
    pod.group = group;
    size++;
    invalidate(group);
  }

  @Override
  public @Nullable QueuedPod poll() {
    rank();
    QueuedPod pod = root.first();
    if (pod == null) {
      return null;
    }
    for (Group level = root; level.pods.isEmpty();) {
      Group chosen = level.ranked.element();
      invalidate(chosen);
      chosen.lastTurn = turns++;
      announce(pod, chosen, level.ranked.peek());
      level = chosen;
    }
    remove(pod);
    return pod;
  }

  private void announce(QueuedPod pod, Group chosen, @Nullable Group runnerUp) {
    if (chosen.key != null && runnerUp != null && runnerUp.key != null && chosen.isElastic == runnerUp.isElastic) {
      try {
        plugin.groupChosen(pod.pod(), chosen.key, runnerUp.key);
      } catch (Exception e) {
        PluginExceptions.report(plugin.name(), "groupChosen", e);
      }
    }
  }

  @Override
  public boolean remove(QueuedPod pod) {
    Group group = groupOf(pod);
    if (group == null) {
      return false;
    }
    leaveGroup(pod);
    if (!wasRanked) {
      dropIfEmpty(group);
    }
    return true;
  }

  private void leaveGroup(QueuedPod pod) {
    Group group = requireNonNull(groupOf(pod));
    pod.group = null;
    size--;
    invalidate(group);
    group.pods.remove(pod);
  }

  /** A standby pops no pod, and would keep the group of each deleted queue. */
  private void dropIfEmpty(Group from) {
    for (Group group = from; group.parent != null && group.pods.isEmpty() && group.children.isEmpty(); group = group.parent) {
      stale.get(group.depth - 1).remove(group);
      drop(group);
    }
  }

  private void drop(Group group) {
    requireNonNull(group.parent).children.remove(group.name);
    byName.computeIfPresent(group.name, (name, groups) -> groups.remove(group) && groups.isEmpty() ? null : groups);
  }

  @SuppressWarnings("unchecked") // a pod is in one scheduler's queue only
  private @Nullable Group groupOf(QueuedPod pod) {
    return (Group) pod.group;
  }

  @Override
  public void reposition(QueuedPod pod) {
    repositionAll(List.of(pod));
  }

  @Override
  public void repositionAll(Collection<QueuedPod> pods) {
    // Removing a pod compares others, so each heap is repaired before any pod changes its group.
    pods.stream().collect(Collectors.groupingBy(this::groupOf)).forEach((group, members) -> group.pods.repositionAll(members));
    List<Group> left = wasRanked ? List.of() : pods.stream().map(pod -> requireNonNull(groupOf(pod))).distinct().toList();
    pods.forEach(this::leaveGroup);
    pods.forEach(this::add);
    left.forEach(this::dropIfEmpty);
  }

  /** Only records the name, so that the plugin may call this while it computes a key. */
  @Override
  public void groupChanged(String group) {
    List<Group> named = byName.get(group);
    if (named != null && (named.size() > 1 || !named.get(0).isStale)) {
      changed.add(group);
    }
  }

  private void invalidate(Group from) {
    for (Group group = from; group.parent != null && !group.isStale; group = group.parent) {
      group.parent.ranked.remove(group);
      group.isStale = true;
      stale.get(group.depth - 1).add(group);
    }
  }

  private void rank() {
    wasRanked = true;
    if (!changed.isEmpty()) {
      changed.forEach(name -> byName.getOrDefault(name, List.of()).forEach(this::invalidate));
      changed.clear();
    }
    for (int level = stale.size() - 1; level >= 0; level--) {
      for (Deque<Group> groups = stale.get(level); !groups.isEmpty();) {
        rankOrDrop(groups.remove());
      }
    }
  }

  private void rankOrDrop(Group group) {
    Group parent = requireNonNull(group.parent);
    group.isStale = false;
    group.next = group.first();
    if (group.next == null) {
      drop(group);
    } else {
      group.isElastic = group.next.isElastic();
      group.key = keyOf(group.name, group.next);
      parent.ranked.add(group);
    }
  }

  private @Nullable K keyOf(String group, QueuedPod next) {
    return PluginExceptions.getOrNull(plugin.name(), "groupKey", () -> plugin.groupKey(group, next.pod()));
  }

  private int compare(Group a, Group b) {
    if (a.isElastic != b.isElastic) {
      return Boolean.compare(a.isElastic, b.isElastic);
    }
    int order = 0;
    try {
      order = a.key == null || b.key == null ? 0 : plugin.compareGroups(a.key, b.key);
    } catch (Exception e) {
      PluginExceptions.report(plugin.name(), "compareGroups", e);
    }
    return order != 0 ? order : Long.compare(a.lastTurn, b.lastTurn);
  }

  /** Lists group after group. Only the first pod's turn is certain, because each pop changes keys. */
  @Override
  public List<QueuedPod> sorted() {
    rank();
    List<QueuedPod> all = root.pods.sorted();
    Deque<PriorityQueue<Group>> levels = new ArrayDeque<>();
    levels.push(new PriorityQueue<>(root.ranked));
    while (!levels.isEmpty()) {
      Group group = levels.element().poll();
      if (group == null) {
        levels.pop();
      } else {
        all.addAll(group.pods.sorted());
        levels.push(new PriorityQueue<>(group.ranked));
      }
    }
    return all;
  }

  @Override
  public List<QueuedPod> unsorted() {
    return groups().flatMap(group -> group.pods.unsorted().stream()).sorted(Comparator.comparingLong(pod -> pod.sequence))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  Stream<Group> groups() {
    return Stream.concat(Stream.of(root), byName.values().stream().flatMap(List::stream));
  }

  @Override
  public void violations(String name, List<String> found) {
    groups().forEach(group -> group.pods.violations(name + ", group " + group.name, found));
    int reachable = sorted().size();
    if (reachable != size()) {
      found.add(name + ": " + reachable + " of " + size() + " pods can be reached through their groups");
    }
  }
}
