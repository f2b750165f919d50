package io.berth.simulator.controllers;

import io.berth.framework.Timers;
import io.berth.framework.cluster.Cluster;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.internal.Restartable;
import io.berth.simulator.internal.Session;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Runs one pod for each ordinal of a StatefulSet, in order or in parallel, and replaces outdated pods from the highest ordinal down to the
 * {@code partition}, within {@code maxUnavailable}, or all at once ({@code Recreate}).
 *
 * <p>Left out: claims (pods name them, and {@link VolumeController} creates them), adoption, and ControllerRevisions. A pod below the
 * partition is re-created from its old template only if the controller has seen that template since it was started.
 *
 * <p>Source: pkg/controller/statefulset/stateful_set_control.go, v1.38.0-rc.0.
 */
public final class StatefulSetController extends Restartable<StatefulSetSession> {
  /**
   * Creates the controller; it does nothing until it is started.
   *
   * @param executor a serial executor that runs all its work
   * @param delay the time between a change and its reconciliation
   */
  public StatefulSetController(Cluster cluster, Timers timers, Executor executor, Duration delay) {
    super(cluster, timers, executor, delay);
  }

  /** Returns a controller on simulated time, without delay. */
  public static StatefulSetController on(VirtualTime time, Cluster cluster) {
    return new StatefulSetController(cluster, time, time.executor(), Duration.ZERO);
  }

  @Override
  protected StatefulSetSession begin(Session next) {
    return new StatefulSetSession(next);
  }
}
