package io.berth.resize.queues;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.objects.internal.workloads.LeaderLabels;
import io.berth.resize.kai.KaiPodGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The non-preemptible pods of the semi-preemptible gangs whose status names none. The core is the gang's minimum: its leaders, and then the
 * pods that were bound first. While the gang lacks its minimum, each member may become a part of it, and so needs quota. The core depends
 * only on the present pods, so the webhook and a restarted scheduler find the same one.
 *
 * <p>For example, a gang of four needs two pods. All four are non-preemptible until two are bound. The other two may then borrow. If one of
 * the first two ends, the oldest borrower takes its place.
 *
 * <p>Bindings are dated to the second. Within one, the smallest pods come first, since the quota was checked for those.
 *
 * <p>With subgroups, each needed subgroup has its own core. If only some subgroups are needed, those are the first complete ones.
 */
final class GangCores {
  private static final String SUBGROUP = "kai.scheduler/subgroup-name";
  /** A gang with more levels is never placed. */
  private static final int MAX_DEPTH = 32;
  private static final Comparator<QueuePod> CORE_FIRST =
      Comparator.comparing((QueuePod pod) -> !isLeader(pod)).thenComparing(pod -> requireNonNull(pod.runsSince()))
          .thenComparing(QueuePod.SMALLEST_FIRST).thenComparing(QueuePod::key);

  private final Map<Minimum, Gang> gangs = new HashMap<>();
  private final Set<Minimum> changed = new LinkedHashSet<>();

  /**
   * A gang and the size of its core.
   *
   * @param gang the key of the PodGroup or owner
   * @param pods the minimum of a gang without subgroups
   * @param children the number of top-level subgroups that are needed, or {@code null} for all
   */
  record Minimum(String gang, int pods, @Nullable Integer children, List<Map<String, Object>> subGroups) {
    static Minimum of(String group, KaiPodGroup.Spec spec) {
      return new Minimum(
          group, requireNonNullElse(spec.minMember(), 1), spec.minSubGroup(), requireNonNullElse(spec.subGroups(), List.of()));
    }

    String leafOf(QueuePod pod) {
      return subGroups.isEmpty() ? "" : pod.job().label(SUBGROUP);
    }
  }

  /** The keys of the bound pods of a core, and the subgroups of which it needs further pods. */
  private record Core(Set<String> pods, Set<String> shortLeaves) {
    boolean isComplete() {
      return shortLeaves.isEmpty();
    }

    boolean includes(QueuePod pod, Minimum minimum) {
      boolean isLateLeader = pod.runsSince() == null && isLeader(pod); // it will take the place of a worker
      return !pod.isTerminating() && (pods.contains(pod.key()) || shortLeaves.contains(minimum.leafOf(pod)) || isLateLeader);
    }
  }

  private record Member(QueuePod pod, boolean preemptible) {}

  private static final class Gang {
    final Map<String, Member> members = new LinkedHashMap<>();
    Core core;

    Gang(Minimum minimum) {
      core = select(minimum, List.of());
    }
  }

  /** Returns whether a pod, which need not be counted, is in the core of its gang. */
  boolean includes(QueuePod pod, Minimum minimum) {
    Gang gang = gangs.get(minimum);
    return (gang == null ? select(minimum, List.of()) : gang.core).includes(pod, minimum);
  }

  /** Records a member as it is charged. */
  void put(QueuePod pod, Minimum minimum, boolean preemptible) {
    Member before = gangs.computeIfAbsent(minimum, Gang::new).members.put(pod.key(), new Member(pod, preemptible));
    boolean isRankedAlike = before == null ? pod.runsSince() == null
        : Objects.equals(before.pod.runsSince(), pod.runsSince()) && before.pod.isTerminating() == pod.isTerminating()
            && before.pod.job().equals(pod.job()) && before.pod.requests().equals(pod.requests());
    if (!isRankedAlike) {
      changed.add(minimum);
    }
  }

  void remove(String pod, Minimum minimum) {
    Gang gang = requireNonNull(gangs.get(minimum));
    Member before = requireNonNull(gang.members.remove(pod));
    if (gang.members.isEmpty()) {
      gangs.remove(minimum);
      changed.remove(minimum);
    } else if (before.pod.runsSince() != null) {
      changed.add(minimum);
    }
  }

  /** Selects the cores of the changed gangs again, and returns the keys of the pods that have joined or left one. */
  List<String> update() {
    if (changed.isEmpty()) {
      return List.of();
    }
    List<String> outdated = new ArrayList<>();
    for (Minimum minimum : changed) {
      Gang gang = requireNonNull(gangs.get(minimum));
      gang.core = select(minimum, gang.members.values().stream().map(Member::pod).toList());
      gang.members.values().stream().filter(member -> member.preemptible == gang.core.includes(member.pod, minimum))
          .forEach(member -> outdated.add(member.pod.key()));
    }
    changed.clear();
    return Collections.unmodifiableList(outdated);
  }

  private static boolean isLeader(QueuePod pod) {
    return !LeaderLabels.find(pod.job()::label).isEmpty();
  }

  private static Core select(Minimum minimum, List<QueuePod> members) {
    Map<String, List<QueuePod>> running =
        members.stream().filter(pod -> pod.runsSince() != null).sorted(CORE_FIRST).collect(Collectors.groupingBy(minimum::leafOf));
    Map<String, List<Map<String, Object>>> byParent = new HashMap<>();
    minimum.subGroups.forEach(subGroup -> byParent.computeIfAbsent(text(subGroup, "parent"), _ -> new ArrayList<>()).add(subGroup));
    return new Selection(running, byParent).coreOf("", minimum.pods, minimum.children, 0);
  }

  private static String text(Map<String, Object> subGroup, String field) {
    return subGroup.get(field) instanceof String text ? text : "";
  }

  private static @Nullable Integer number(Map<String, Object> subGroup, String field) {
    return subGroup.get(field) instanceof Number number ? number.intValue() : null;
  }

  /** One walk through a gang's subgroups. It takes each list of children only once, so that invalid names cannot lead it in a circle. */
  private record Selection(Map<String, List<QueuePod>> running, Map<String, List<Map<String, Object>>> byParent) {
    Core coreOf(String name, int minPods, @Nullable Integer minChildren, int depth) {
      List<Map<String, Object>> subGroups = depth > MAX_DEPTH ? null : byParent.remove(name);
      if (subGroups == null) {
        List<QueuePod> pods = running.getOrDefault(name, List.of());
        return new Core(pods.stream().limit(Math.max(0, minPods)).map(QueuePod::key).collect(Collectors.toSet()),
            pods.size() < minPods ? Set.of(name) : Set.of());
      }
      List<Core> children = new ArrayList<>();
      for (Map<String, Object> child : subGroups) {
        children.add(
            coreOf(text(child, "name"), requireNonNullElse(number(child, "minMember"), 1), number(child, "minSubGroup"), depth + 1));
      }
      List<Core> complete = children.stream().filter(Core::isComplete).toList();
      int needed = Math.max(0, requireNonNullElse(minChildren, children.size()));
      var union = new Core(new HashSet<>(), new HashSet<>());
      for (Core child : complete.size() < needed ? children : complete.subList(0, needed)) {
        union.pods.addAll(child.pods);
        union.shortLeaves.addAll(child.shortLeaves);
      }
      return union;
    }
  }
}
