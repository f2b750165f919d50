package io.berth.opsche.internal;

import io.berth.framework.PluginFactory;
import io.berth.framework.internal.Bridge;
import io.berth.opsche.Opsche;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.enforce.PlanObserver;
import io.berth.opsche.snapshot.internal.Outages;
import io.berth.opsche.solver.Solver;

/** The package-private factory of the plugin, which the benchmarks need for the paper's experiment. */
public interface OpscheAccess {
  Bridge<OpscheAccess> BRIDGE = new Bridge<>();

  static OpscheAccess get() {
    return BRIDGE.get(Opsche.class);
  }

  PluginFactory factory(OpscheArgs args, Solver solver, PlanObserver observer, Outages outages);
}
