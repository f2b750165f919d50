package io.berth.simulator.controllers;

import io.berth.framework.Timers;
import io.berth.framework.cluster.Cluster;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.internal.Restartable;
import io.berth.simulator.internal.Session;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Creates and deletes the pods of ReplicationControllers, as {@link ReplicaSetController} does for ReplicaSets.
 *
 * <p>Source: pkg/controller/replication/replication_controller.go, v1.38.0-rc.0.
 */
public final class ReplicationManager extends Restartable<ReplicationSession> {
  /**
   * Creates the controller; it does nothing until it is started.
   *
   * @param executor a serial executor that runs all its work
   * @param delay the time between a change and its reconciliation
   */
  public ReplicationManager(Cluster cluster, Timers timers, Executor executor, Duration delay) {
    super(cluster, timers, executor, delay);
  }

  /** Returns a controller on simulated time, without delay. */
  public static ReplicationManager on(VirtualTime time, Cluster cluster) {
    return new ReplicationManager(cluster, time, time.executor(), Duration.ZERO);
  }

  @Override
  protected ReplicationSession begin(Session next) {
    return new ReplicationSession(next);
  }
}
