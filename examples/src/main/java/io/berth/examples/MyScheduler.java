package io.berth.examples;

import io.berth.app.Berth;
import io.berth.app.config.PluginRegistry;
import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.NodeOnly;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;

/** The whole {@code berth} command with one more plugin, which keeps pods off nodes that have the label {@code maintenance}. */
public final class MyScheduler implements FilterPlugin, NodeOnly { // NodeOnly: it ignores the pod, so results are cached
  @Override public String name() { return "Maintenance"; }

  @Override public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
    return node.labels().containsKey("maintenance") ? Status.unresolvable("node is in maintenance") : Status.SUCCESS;
  }

  public static void main(String[] args) {
    Berth.command(PluginRegistry.builtIn().plugin("Maintenance", handle -> new MyScheduler())).main(args);
  }
}
