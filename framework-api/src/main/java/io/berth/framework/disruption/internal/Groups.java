package io.berth.framework.disruption.internal;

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
import org.jspecify.annotations.Nullable;

/** The groups of running pods, as plugins report them. Each group is read once, so this is valid for one decision. */
public final class Groups {
  private final List<PreemptionExtensions> plugins;
  private final Map<String, VictimGroup> byMember = new HashMap<>();
  private final Map<String, PluginExceptions.Failure> failures = new HashMap<>();

  public Groups(List<PreemptionExtensions> plugins) {
    this.plugins = plugins;
  }

  /** Returns the group of the first plugin that lists the pod as a member, or {@code null}. */
  public @Nullable VictimGroup of(PodInfo pod) {
    for (int i = 0; i < plugins.size() && !byMember.containsKey(pod.uid()); i++) {
      try {
        VictimGroup group = plugins.get(i).groupOf(pod);
        if (group != null) {
          group.members().forEach(member -> byMember.putIfAbsent(member.uid(), group));
        }
      } catch (Exception e) {
        failures.put(pod.uid(), PluginExceptions.report(plugins.get(i).name(), PluginExceptions.EVICTION_RULE, e));
      }
    }
    return byMember.get(pod.uid());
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
