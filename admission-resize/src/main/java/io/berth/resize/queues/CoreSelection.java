package io.berth.resize.queues;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.objects.internal.workloads.Operators;
import io.berth.resize.queues.GangCores.Minimum;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The running members of a gang, from which its core is selected: the leaders, and then the pods that were bound first. Bindings are dated
 * to the second. Within one, the smallest pods come first, since the quota was checked for those.
 *
 * <p>With subgroups, each needed subgroup has its own core. If only some subgroups are needed, those are the first complete ones.
 */
final class CoreSelection {
  /** A gang with more levels is never placed. */
  private static final int MAX_DEPTH = 32;
  private static final Comparator<QueuePod> CORE_FIRST =
      Comparator.comparing((QueuePod pod) -> !isLeader(pod)).thenComparing(pod -> requireNonNull(pod.runsSince()))
          .thenComparing(QueuePod.SMALLEST_FIRST).thenComparing(QueuePod::key);

  private final Minimum minimum;
  private final Map<String, List<Member>> byLeaf;

  /** A pod of a gang. Its size is its demand with all of its claims, also those that another pod is charged for. */
  record Member(QueuePod pod, Membership membership, QueueAmounts size) {
    String uid() {
      return pod.uid();
    }

    boolean isRunning() {
      return pod.runsSince() != null;
    }
  }

  /**
   * The result of a selection.
   *
   * @param members the running pods of the core, by UID
   * @param passedOver the UIDs of the running pods whose turn it was, and that were not allowed to join
   * @param shortLeaves the subgroups of which the core needs further pods
   */
  record Core(Map<String, Member> members, Set<String> passedOver, Set<String> shortLeaves) {
    private Core() {
      this(new HashMap<>(), new HashSet<>(), new HashSet<>());
    }

    boolean isComplete() {
      return shortLeaves.isEmpty();
    }

    QueueAmounts size() {
      return sizeOf(members.values().stream());
    }

    boolean includes(QueuePod pod, Minimum minimum) {
      boolean isLateLeader = pod.runsSince() == null && isLeader(pod); // it will take the place of a worker
      boolean isNeeded = shortLeaves.contains(minimum.leafOf(pod)) && !passedOver.contains(pod.uid());
      return !pod.isTerminating() && (members.containsKey(pod.uid()) || isNeeded || isLateLeader);
    }
  }

  CoreSelection(Minimum minimum, Collection<Member> members) {
    this.minimum = minimum;
    byLeaf = members.stream().filter(Member::isRunning).sorted(Comparator.comparing(Member::pod, CORE_FIRST))
        .collect(Collectors.groupingBy(member -> minimum.leafOf(member.pod)));
  }

  static boolean isLeader(QueuePod pod) {
    return !Operators.leaderLabel(pod.job()::label).isEmpty();
  }

  static QueueAmounts sizeOf(Stream<Member> members) {
    return members.map(Member::size).reduce(QueueAmounts.ZERO, QueueAmounts::plus);
  }

  Stream<Member> running() {
    return byLeaf.values().stream().flatMap(List::stream);
  }

  /** Selects the first pods among the eligible ones. */
  Core select(Predicate<Member> isEligible) {
    return select(isEligible, _ -> false);
  }

  /** Selects the first pods among the eligible ones. Where those are too few, the second test is called for the others, oldest first. */
  Core select(Predicate<Member> isEligible, Predicate<Member> fillsGap) {
    Map<String, List<Map<String, Object>>> byParent = new HashMap<>();
    minimum.subGroups().forEach(subGroup -> byParent.computeIfAbsent(text(subGroup, "parent"), _ -> new ArrayList<>()).add(subGroup));
    return new Walk(byLeaf, byParent, isEligible, fillsGap).coreOf("", minimum.pods(), minimum.children(), 0);
  }

  /** Returns the UIDs of the pods that have {@linkplain BorrowerSigns probably borrowed}. */
  Set<String> likelyBorrowers() {
    Map<String, Integer> minPods = new HashMap<>(Map.of("", minimum.pods()));
    minimum.subGroups().forEach(subGroup -> minPods.put(text(subGroup, "name"), minPodsOf(subGroup)));
    return byLeaf.entrySet().stream().flatMap(leaf -> BorrowerSigns.findIn(leaf.getValue(), minPods.getOrDefault(leaf.getKey(), 0)))
        .map(Member::uid).collect(Collectors.toSet());
  }

  private static String text(Map<String, Object> subGroup, String field) {
    return subGroup.get(field) instanceof String text ? text : "";
  }

  private static @Nullable Integer number(Map<String, Object> subGroup, String field) {
    return subGroup.get(field) instanceof Number number ? number.intValue() : null;
  }

  private static int minPodsOf(Map<String, Object> subGroup) {
    return requireNonNullElse(number(subGroup, "minMember"), 1);
  }

  /** One walk through a gang's subgroups. It takes each list of children only once, so that invalid names cannot lead it in a circle. */
  private record Walk(Map<String, List<Member>> byLeaf, Map<String, List<Map<String, Object>>> byParent, Predicate<Member> isEligible,
      Predicate<Member> fillsGap) {
    Core coreOf(String name, int minPods, @Nullable Integer minChildren, int depth) {
      List<Map<String, Object>> subGroups = depth > MAX_DEPTH ? null : byParent.remove(name);
      if (subGroups == null) {
        return coreOfLeaf(name, minPods);
      }
      List<Core> children = new ArrayList<>();
      for (Map<String, Object> child : subGroups) {
        children.add(coreOf(text(child, "name"), minPodsOf(child), number(child, "minSubGroup"), depth + 1));
      }
      List<Core> complete = children.stream().filter(Core::isComplete).toList();
      int needed = Math.max(0, requireNonNullElse(minChildren, children.size()));
      var union = new Core();
      children.forEach(child -> union.passedOver.addAll(child.passedOver));
      for (Core child : complete.size() < needed ? children : complete.subList(0, needed)) {
        union.members.putAll(child.members);
        union.shortLeaves.addAll(child.shortLeaves);
      }
      return union;
    }

    private Core coreOfLeaf(String name, int minPods) {
      List<Member> ranked = byLeaf.getOrDefault(name, List.of());
      long gaps = minPods - ranked.stream().filter(isEligible).count();
      var core = new Core();
      for (Member member : ranked) {
        if (core.members.size() >= minPods) {
          break;
        }
        if (isEligible.test(member)) {
          core.members.put(member.uid(), member);
        } else if (gaps > 0 && fillsGap.test(member)) {
          core.members.put(member.uid(), member);
          gaps--;
        } else {
          core.passedOver.add(member.uid());
        }
      }
      if (core.members.size() < minPods) {
        core.shortLeaves.add(name);
      }
      return core;
    }
  }
}
