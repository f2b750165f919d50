package io.berth.services.internal.gangs;

import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.PodVersions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The pending members that would complete the minimum of one group. They are the smallest, and those that a plugin blocks come last, since
 * no room would let them start.
 *
 * <p>Choosing them sorts all pending members, and each member's PreEnqueue asks for them. So the choice is kept through the two changes that
 * every member of a large gang brings: a new condition of a pod, and the creation of a spare.
 */
final class MissingCore {
  private static final Comparator<Resources> LEAST_FIRST = Comparator.comparingLong(MissingCore::otherResources)
      .thenComparingLong(requests -> requests.get(ResourceName.CPU)).thenComparingLong(requests -> requests.get(ResourceName.MEMORY));
  private static final Comparator<PodInfo> SMALLEST_FIRST = Comparator.comparing(pod -> pod.resources().onNode(), LEAST_FIRST);
  private static final Comparator<Member> BEST_FIRST = Comparator.comparing((Member member) -> member.gated)
      .thenComparing(member -> member.pod, SMALLEST_FIRST.thenComparing(Member.ORDER));

  private final IndexedGroup group;
  private @Nullable Choice choice;
  /** The latest versions of the chosen members. */
  private @Nullable List<PodInfo> pods;
  /** The pending member that was removed last. The index adds it again if it has only changed. */
  private @Nullable Removed removed;

  private record Removed(Member member, PodInfo pod, String leaf) {}

  /** The chosen members. */
  static final class Choice {
    final Set<Member> members = new LinkedHashSet<>();
    /** The last choice of each leaf, unless one is blocked, or leaves or subgroups can stand in for each other. */
    final Map<String, Member> lastByLeaf = new HashMap<>();

    boolean isBetterThan(Member spare) {
      Member last = lastByLeaf.get(spare.leaf);
      return last != null && BEST_FIRST.compare(last, spare) < 0;
    }
  }

  MissingCore(IndexedGroup group) {
    this.group = group;
  }

  void forget() {
    choice = null;
    pods = null;
    removed = null;
  }

  void remove(Member member) {
    if (removed != null || member.phase != Member.Phase.PENDING) {
      forget();
    } else {
      removed = new Removed(member, member.pod, member.leaf);
      pods = null;
    }
  }

  void add(Member member) {
    boolean stands = choice != null && member.phase == Member.Phase.PENDING && (removed == null
        ? choice.isBetterThan(member)
        : removed.member.equals(member) && removed.leaf.equals(member.leaf) && haveSameNeeds(removed.pod, member.pod));
    choice = stands ? choice : null;
    pods = null;
    removed = null;
  }

  private static boolean haveSameNeeds(PodInfo before, PodInfo after) {
    return PodVersions.areScheduledAlike(before, after) && claimsOf(before).equals(claimsOf(after));
  }

  private static List<?> claimsOf(PodInfo pod) {
    return pod.pod().getStatus() == null ? List.of() : pod.pod().getStatus().getResourceClaimStatuses();
  }

  /** Keeps the core unless the member should leave or enter it. Otherwise opening the gates of a large gang would sort it for each member. */
  void gateChanged(Member member) {
    if (choice != null && member.gated && choice.members.contains(member)) {
      choice.lastByLeaf.clear();
    }
    if (choice == null || (removed == null && choice.members.size() == group.count(Member.Phase.PENDING))) {
      return;
    }
    boolean stands = choice.members.contains(member) ? !member.gated : member.gated || choice.isBetterThan(member);
    if (!stands || choice.members.isEmpty()) { // an empty core leaves those of subgroups open
      forget();
    }
  }

  Choice choice() {
    if (choice == null || removed != null) {
      forget();
      choice = choose();
    }
    return choice;
  }

  private Choice choose() {
    var chosen = new Choice();
    List<PodInfo> core = group.hasMinimum() ? List.of() : completing(group.root(), pod -> true);
    core.forEach(pod -> chosen.members.add(group.member(pod)));
    if (!core.isEmpty() && core.stream().noneMatch(group::isGated)
        && core.size() == group.root().count(leaf -> Math.max(0, leaf.minPods() - group.placedIn(leaf)))) {
      chosen.members.forEach(member -> chosen.lastByLeaf.put(member.leaf, member));
    }
    return chosen;
  }

  /** Returns a new object after each change, even if it is empty, since callers see changes of the group by its identity. */
  List<PodInfo> pods() {
    Choice chosen = choice();
    if (pods == null) {
      pods = Collections.unmodifiableList(new ArrayList<>(chosen.members.stream().map(member -> member.pod).toList()));
    }
    return pods;
  }

  /** Returns the members that would complete a node's minimum, with the preferred ones first. Empty if too few exist. */
  List<PodInfo> completing(PodGroupInfo node, Predicate<PodInfo> preferred) {
    List<PodInfo> core = new ArrayList<>();
    if (group.hasQuorum(node)) {
      Comparator<PodInfo> order =
          Comparator.comparing(group::isGated).thenComparing(preferred.negate()::test).thenComparing(SMALLEST_FIRST);
      complete(node, group.byLeaf(group.pending().stream().sorted(order).toList()), new HashMap<>(), core);
    }
    return core;
  }

  private void complete(PodGroupInfo node, Map<PodGroupInfo, List<PodInfo>> pending, Map<PodGroupInfo, Integer> taken, List<PodInfo> core) {
    ToIntFunction<PodGroupInfo> pods = leaf -> group.placedIn(leaf) + taken.getOrDefault(leaf, 0);
    long missing = node.minChildren() - node.children().stream().filter(child -> child.hasMinimum(pods)).count();
    List<PodGroupInfo> candidates =
        node.children().stream().filter(child -> !child.hasMinimum(pods) && group.hasQuorum(child)).toList();
    smallest(candidates, missing, pending).forEach(child -> complete(child, pending, taken, core));
    int lacking = node.minPods() - node.count(pods);
    for (boolean gated : List.of(false, true)) {
      for (PodGroupInfo leaf : node.tree().toList()) {
        List<PodInfo> waiting = pending.getOrDefault(leaf, List.of());
        for (int i = taken.getOrDefault(leaf, 0); lacking > 0 && i < waiting.size() && group.isGated(waiting.get(i)) == gated;
            i++, lacking--) {
          core.add(waiting.get(i));
          taken.put(leaf, i + 1);
        }
      }
    }
  }

  /** Returns so many of the subgroups. Those that a gate blocks come last, and otherwise those whose missing members request the most. */
  private List<PodGroupInfo> smallest(List<PodGroupInfo> subgroups, long count, Map<PodGroupInfo, List<PodInfo>> pending) {
    if (count <= 0 || count >= subgroups.size()) {
      return count <= 0 ? List.of() : subgroups;
    }
    Map<PodGroupInfo, Resources> needs = new HashMap<>();
    Set<PodGroupInfo> blocked = new HashSet<>();
    for (PodGroupInfo subgroup : subgroups) {
      List<PodInfo> core = new ArrayList<>();
      complete(subgroup, pending, new HashMap<>(), core);
      needs.put(subgroup, core.stream().map(pod -> pod.resources().onNode()).reduce(Resources.EMPTY, Resources::plus));
      if (core.stream().anyMatch(group::isGated)) {
        blocked.add(subgroup);
      }
    }
    Comparator<PodGroupInfo> blockedLast = Comparator.comparing(blocked::contains);
    return subgroups.stream().sorted(blockedLast.thenComparing(subgroup -> needs.getOrDefault(subgroup, Resources.EMPTY), LEAST_FIRST))
        .limit(count).toList();
  }

  private static long otherResources(Resources requests) {
    return requests.names().stream().filter(name -> !name.equals(ResourceName.CPU) && !name.equals(ResourceName.MEMORY))
        .mapToLong(requests::get).sum();
  }
}
