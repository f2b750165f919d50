package io.berth.scenario.internal;

import io.berth.framework.cluster.Cluster;
import io.berth.framework.internal.Bridge;
import io.berth.scenario.World;
import io.berth.simulator.WatchInterceptor.WatchedChange;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The package-private methods of a world that Berth's other packages need. */
public interface WorldAccess {
  Bridge<WorldAccess> BRIDGE = new Bridge<>();

  static WorldAccess get() {
    return BRIDGE.get(World.class);
  }

  Cluster portsFor(World world, Component component);

  Predicate<WatchedChange> toldTo(World world, Component component);

  Story story(World world);

  void observe(World world, WorldObserver observer);

  /** Leaves it to the world's observers to judge the faults of plugins. Nothing is printed for them. */
  void leavePluginFaultsToObservers(World world);

  @Nullable KnownCluster known(World world);
}
