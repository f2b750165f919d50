package io.berth.services.internal.room;

import io.berth.framework.Handle;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.model.PodInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The groups of running pods, as plugins report them. Each group is read once, so this is valid for one decision. */
public final class Groups {
  private final Handle handle;
  private final List<PreemptionExtensions> plugins;
  private final Map<String, VictimGroup> byMember = new HashMap<>();
  private final Map<String, PluginExceptions.Failure> failures = new HashMap<>();

  public Groups(Handle handle, List<PreemptionExtensions> plugins) {
    this.handle = handle;
    this.plugins = plugins;
  }

  /** Returns the group of the first plugin that lists the pod as a member, or {@code null}. */
  public @Nullable VictimGroup of(PodInfo pod) {
    for (int i = 0; i < plugins.size() && !byMember.containsKey(pod.uid()); i++) {
      try {
        VictimGroup reported = plugins.get(i).groupOf(pod);
        if (reported != null) {
          VictimGroup group = relyingOnBoundMembers(reported);
          group.members().forEach(member -> byMember.putIfAbsent(member.uid(), group));
        }
      } catch (Exception e) {
        failures.put(pod.uid(), PluginExceptions.report(plugins.get(i).name(), PluginExceptions.EVICTION_RULE, e));
      }
    }
    return byMember.get(pod.uid());
  }

  /**
   * Keeps a group from losing the bound members that it needs while others are only reserved, since their binding may still fail. For
   * example, a gang needs two pods, two run, and a third waits for its device. Only the third can leave alone.
   */
  private VictimGroup relyingOnBoundMembers(VictimGroup group) {
    if (group.surplus() == 0 || group.members().stream().allMatch(member -> isBound(handle, member))) {
      return group;
    }
    List<PodInfo> others = group.members().subList(group.leaders(), group.members().size());
    List<PodInfo> bound = others.stream().filter(member -> isBound(handle, member)).toList();
    List<PodInfo> members = Stream.of(group.members().subList(0, group.leaders()), bound, others).flatMap(List::stream).distinct().toList();
    int needed = Math.max(group.leaders(), Math.min(group.minimum(), group.leaders() + bound.size()));
    return new VictimGroup(group.name(), members, group.minimum(), needed, group.composite());
  }

  public static boolean isBound(Handle handle, PodInfo member) {
    PodInfo stored = handle.pod(member.key());
    return stored == null || !stored.nodeName().isEmpty();
  }

  /** Returns the failure of a plugin that {@link #of} has asked about the pod, or {@code null}. */
  PluginExceptions.@Nullable Failure failureFor(PodInfo pod) {
    return failures.get(pod.uid());
  }

  /** Splits victims into the units that leave together: all victims of a group that falls below its minimum, and single pods. */
  List<List<RoomRequest.Victim>> units(List<RoomRequest.Victim> victims) {
    Map<String, List<PodInfo>> losses = new HashMap<>();
    victims.forEach(victim -> Optional.ofNullable(of(victim.pod()))
        .ifPresent(group -> losses.computeIfAbsent(group.name(), name -> new ArrayList<>()).add(victim.pod())));
    Map<String, List<RoomRequest.Victim>> units = new LinkedHashMap<>();
    for (RoomRequest.Victim victim : victims) {
      VictimGroup group = of(victim.pod());
      String unit =
          group != null && group.isBrokenWithout(losses.getOrDefault(group.name(), List.of())) ? group.name() : victim.pod().uid();
      units.computeIfAbsent(unit, key -> new ArrayList<>()).add(victim);
    }
    return List.copyOf(units.values());
  }
}
