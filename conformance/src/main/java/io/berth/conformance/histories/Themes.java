package io.berth.conformance.histories;

import io.berth.conformance.histories.dra.DraTheme;
import io.berth.conformance.histories.dra.NodeResourcesTheme;
import io.berth.conformance.histories.volumes.VolumesTheme;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/** The themes that {@code --with} can name. */
final class Themes {
  private static final Map<String, Supplier<Theme>> ALL =
      new TreeMap<>(Map.of("dra", () -> new DraTheme(false), "dra-alpha", () -> new DraTheme(true)));

  static {
    ALL.put(BackfillTheme.NAME, BackfillTheme::new);
    ALL.put(ConstraintsTheme.NAME, ConstraintsTheme::new);
    ALL.put(FailoverTheme.NAME, FailoverTheme::new);
    ALL.put(FitTheme.NAME, FitTheme::new);
    ALL.put(GroupsTheme.NAME, GroupsTheme::new);
    ALL.put(MovingClockTheme.NAME, MovingClockTheme::new);
    ALL.put(NewNodesTheme.NAME, NewNodesTheme::new);
    ALL.put(NodeResourcesTheme.NAME, NodeResourcesTheme::new);
    ALL.put(OpscheTheme.NAME, OpscheTheme::new);
    ALL.put(PackingTheme.NAME, PackingTheme::new);
    ALL.put(PluginsTheme.NAME, PluginsTheme::new);
    ALL.put(PreemptionTheme.NAME, PreemptionTheme::new);
    ALL.put(ProfilesTheme.NAME, ProfilesTheme::new);
    ALL.put(QueuesTheme.NAME, QueuesTheme::new);
    ALL.put(QuotasTheme.NAME, QuotasTheme::new);
    ALL.put(SharedNodesTheme.NAME, SharedNodesTheme::new);
    ALL.put(SharingTheme.NAME, SharingTheme::new);
    ALL.put(VolumesTheme.NAME, VolumesTheme::new);
    ALL.put(WaitsTheme.NAME, WaitsTheme::new);
    ALL.put(WorkloadsTheme.NAME, WorkloadsTheme::new);
  }

  private Themes() {}

  /**
   * The themes, separated by commas, in their alphabetical order, each once. {@code all} has one of the two themes about devices, and
   * leaves out {@code failover}, under which few plans would end, {@code constraints}, under which few pods are plain,
   * {@code new-nodes}, under which the cluster grows, {@code node-resources} and {@code waits}, which turn on gates, and
   * {@code moving-clock}, under which no task runs exactly at a deadline.
   */
  static List<Theme> named(String names) {
    Set<String> chosen = new TreeSet<>(List.of(names.split(",")));
    if (chosen.remove("all")) {
      String other = chosen.contains("dra-alpha") ? "dra" : "dra-alpha";
      List<String> leftOut = List.of(other, FailoverTheme.NAME, ConstraintsTheme.NAME, NewNodesTheme.NAME, NodeResourcesTheme.NAME,
          WaitsTheme.NAME, MovingClockTheme.NAME);
      ALL.keySet().stream().filter(name -> !leftOut.contains(name)).forEach(chosen::add);
    }
    if (chosen.contains(NewNodesTheme.NAME)) {
      chosen.addAll(List.of(BackfillTheme.NAME, GroupsTheme.NAME, QueuesTheme.NAME));
    }
    if (chosen.contains(NodeResourcesTheme.NAME) && !chosen.contains("dra-alpha")) {
      chosen.add("dra");
    }
    List<Theme> themes = new ArrayList<>();
    for (String name : chosen) {
      Supplier<Theme> theme = ALL.get(name);
      if (theme == null) {
        throw new IllegalArgumentException("--with knows all, " + String.join(", ", ALL.keySet()) + ", not " + name);
      }
      themes.add(theme.get());
    }
    if (themes.stream().filter(DraTheme.class::isInstance).count() > 1) {
      throw new IllegalArgumentException("dra-alpha is dra, and more: only one of them");
    }
    return themes;
  }
}
