package io.berth.services.internal.victims;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.services.internal.gangs.IndexedGroup;
import io.berth.services.internal.room.Groups;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The members that a running group loses together with some victims. A {@link VictimGroup} has one minimum, so a gang with subgroups
 * is judged by its tree: a subgroup that falls below its minimum leaves whole, and the same test then applies to its parent.
 *
 * <p>For example, a gang needs two of its three replicas, and each replica has two pods. The first victim takes the other pod of its replica
 * along. A victim in a second replica ends the gang.
 */
public final class GroupLosses {
  private GroupLosses() {}

  /** Returns the victims, which are members of the group, and the members that cannot run without them. */
  public static List<PodInfo> of(Handle handle, VictimGroup group, List<PodInfo> victims) {
    if (group.composite() && !victims.isEmpty() && handle.podGroups().of(victims.get(0)) instanceof IndexedGroup gang
        && gang.root().disruptionMode() == PodGroupInfo.DisruptionMode.CORE && group.name().equals(gang.nameOf(gang.root()))) {
      if (gang.restartsWhole()) {
        return group.members();
      }
      Set<String> lost = victims.stream().map(PodInfo::uid).collect(Collectors.toCollection(HashSet::new));
      if (victims.stream().anyMatch(victim -> Groups.isBound(handle, victim))) { // a reserved member may yet fail to take its place
        addDependents(gang, gang.root(), gang.byLeaf(group.members().stream().filter(pod -> Groups.isBound(handle, pod)).toList()), lost);
      }
      addDependents(gang, gang.root(), gang.byLeaf(group.members()), lost);
      return group.members().stream().filter(pod -> lost.contains(pod.uid())).toList();
    }
    return group.isBrokenWithout(victims) ? group.members() : victims;
  }

  /** Returns victims of any groups, followed by the pods that cannot run without them. */
  public static List<PodInfo> of(Handle handle, VictimRules rules, List<PodInfo> victims) {
    Map<String, PodInfo> lost = new LinkedHashMap<>();
    Map<String, List<PodInfo>> byGroup = new LinkedHashMap<>();
    for (PodInfo victim : victims) {
      VictimGroup group = rules.groupOf(victim);
      if (lost.putIfAbsent(victim.uid(), victim) == null && group != null) {
        byGroup.computeIfAbsent(group.name(), name -> new ArrayList<>()).add(victim);
      }
    }
    for (List<PodInfo> members : byGroup.values()) {
      of(handle, requireNonNull(rules.groupOf(members.get(0))), members).forEach(pod -> lost.putIfAbsent(pod.uid(), pod));
    }
    return List.copyOf(lost.values());
  }

  private static void addDependents(IndexedGroup gang, PodGroupInfo node, Map<PodGroupInfo, List<PodInfo>> running, Set<String> lost) {
    Function<PodGroupInfo, Stream<String>> uidsIn = leaf -> running.getOrDefault(leaf, List.of()).stream().map(PodInfo::uid);
    List<String> members = node.tree().flatMap(uidsIn).toList();
    if (Collections.disjoint(lost, members)) {
      return;
    }
    node.children().forEach(child -> addDependents(gang, child, running, lost));
    boolean keepsMinimum =
        node.hasMinimum(leaf -> gang.succeededIn(leaf) + (int) uidsIn.apply(leaf).filter(uid -> !lost.contains(uid)).count());
    if (!keepsMinimum || node.disruptionMode() == PodGroupInfo.DisruptionMode.ALL) {
      lost.addAll(members);
    }
  }
}
