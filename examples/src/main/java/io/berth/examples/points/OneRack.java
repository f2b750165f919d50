package io.berth.examples.points;

import io.berth.framework.Snapshot;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.podgroup.Placement;
import io.berth.framework.podgroup.PlacementGeneratePlugin;
import io.berth.framework.podgroup.PodGroupInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Tries a gang in one rack at a time. */
public final class OneRack implements PlacementGeneratePlugin {
  @Override
  public String name() {
    return "OneRack";
  }

  @Override
  public List<Placement> generatePlacements(PodGroupInfo group, Placement parent, Snapshot snapshot) {
    Map<String, List<String>> nodesByRack = new TreeMap<>();
    for (String name : parent.nodes()) {
      NodeInfo node = snapshot.node(name);
      String rack = node == null ? null : node.labels().get("rack");
      if (rack != null) {
        nodesByRack.computeIfAbsent(rack, _ -> new ArrayList<>()).add(name);
      }
    }
    return nodesByRack.entrySet().stream().map(rack -> new Placement("rack=" + rack.getKey(), rack.getValue())).toList();
  }
}
