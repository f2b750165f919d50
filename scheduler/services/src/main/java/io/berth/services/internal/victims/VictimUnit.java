package io.berth.services.internal.victims;

import io.berth.framework.Handle;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.services.internal.gangs.IndexedGroup;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Running pods that leave together: a job, a spare subgroup or a spare pod. Searches choose among units, so that budgets and losses are
 * those of all pods that really leave.
 *
 * <p>For example, a gang of three with a minimum of two has four units: the job, and each pod by itself. Two of those pods cannot both leave
 * unless the job does; {@link #mayLeaveTogether} checks that.
 *
 * @param group the job of the pods
 */
public record VictimUnit(VictimGroup group, List<PodInfo> pods, EvictionHarm.Effect effect) {
  /** Returns the unit of a pod that is a job by itself. */
  public static VictimUnit of(PodInfo pod) {
    return new VictimUnit(new VictimGroup(pod.key(), List.of(pod), 1, 0), List.of(pod), EvictionHarm.Effect.ENDS_JOB);
  }

  /** Returns the units of a group, the whole job first. */
  public static List<VictimUnit> allOf(Handle handle, VictimGroup group) {
    List<PodInfo> members = group.members();
    Set<PodInfo> youngest = new HashSet<>(members.subList(members.size() - group.surplus(), members.size()));
    List<VictimUnit> units = new ArrayList<>();
    units.add(new VictimUnit(group, members, EvictionHarm.Effect.ENDS_JOB));
    for (List<PodInfo> part : parts(handle, group)) {
      if (!part.isEmpty() && part.size() < members.size()) {
        units.add(new VictimUnit(group, part,
            youngest.containsAll(part) ? EvictionHarm.Effect.TAKES_YOUNGEST_SPARE : EvictionHarm.Effect.SHRINKS_JOB));
      }
    }
    return units;
  }

  /** Returns the spare pods, and each subgroup with the members that cannot run without it. */
  private static Set<List<PodInfo>> parts(Handle handle, VictimGroup group) {
    List<PodInfo> members = group.members();
    Set<List<PodInfo>> parts = new LinkedHashSet<>();
    if (group.composite() && handle.podGroups().of(members.get(0)) instanceof IndexedGroup gang) {
      Map<PodGroupInfo, List<PodInfo>> byLeaf = gang.byLeaf(members);
      for (PodGroupInfo subgroup : gang.root().tree().toList()) {
        List<PodInfo> pods = subgroup.tree().flatMap(leaf -> byLeaf.getOrDefault(leaf, List.of()).stream()).toList();
        parts.add(GroupLosses.of(handle, group, pods));
        if (subgroup.children().isEmpty() && !pods.isEmpty() && mayLeaveTogether(handle, group, List.of(pods.get(pods.size() - 1)))) {
          pods.forEach(pod -> parts.add(List.of(pod)));
        }
      }
    } else if (group.surplus() > 0) {
      members.subList(group.leaders(), members.size()).forEach(pod -> parts.add(List.of(pod)));
    }
    return parts;
  }

  /** Returns whether no other member has to leave with these pods, which make up some of the group's units. */
  public static boolean mayLeaveTogether(Handle handle, VictimGroup group, Collection<PodInfo> pods) {
    if (pods.size() == group.members().size()) {
      return true;
    }
    return group.composite() ? GroupLosses.of(handle, group, List.copyOf(pods)).size() == pods.size() : pods.size() <= group.surplus();
  }

  public boolean endsJob() {
    return effect == EvictionHarm.Effect.ENDS_JOB;
  }
}
