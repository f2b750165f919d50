package io.berth.scenario;

import io.berth.framework.cluster.Cluster;
import io.berth.scenario.internal.Component;
import io.berth.scenario.internal.KnownCluster;
import io.berth.scenario.internal.Story;
import io.berth.scenario.internal.WorldAccess;
import io.berth.scenario.internal.WorldObserver;
import io.berth.simulator.WatchInterceptor.WatchedChange;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The way into this package for the internal ones. */
final class WorldInternals implements WorldAccess {
  @Override
  public Cluster portsFor(World world, Component component) {
    return world.portsFor(component);
  }

  @Override
  public Predicate<WatchedChange> toldTo(World world, Component component) {
    return world.toldTo(component);
  }

  @Override
  public Story story(World world) {
    return world.story();
  }

  @Override
  public void observe(World world, WorldObserver observer) {
    world.observe(observer);
  }

  @Override
  public void leavePluginFaultsToObservers(World world) {
    world.reportTo(null);
  }

  @Override
  public @Nullable KnownCluster known(World world) {
    return world.known();
  }
}
