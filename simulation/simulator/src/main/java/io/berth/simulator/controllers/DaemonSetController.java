package io.berth.simulator.controllers;

import io.berth.framework.FeatureGates;
import io.berth.framework.Timers;
import io.berth.framework.cluster.Cluster;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.internal.Restartable;
import io.berth.simulator.internal.Session;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Runs one pod of each DaemonSet on every node that its affinity and tolerations allow, and replaces outdated pods within {@code
 * maxUnavailable} or {@code maxSurge}. Pods are pinned by node affinity and bound by the scheduler.
 *
 * <p>Left out: adoption, ControllerRevisions, and the backoff before a failed pod is replaced.
 *
 * <p>Source: pkg/controller/daemon (daemon_controller.go, update.go), v1.38.0-rc.0.
 */
public final class DaemonSetController extends Restartable<DaemonSetSession> {
  private final boolean comparisonOperators;

  /**
   * Creates the controller; it does nothing until it is started.
   *
   * @param executor a serial executor that runs all its work
   * @param delay the time between a change and its reconciliation
   */
  public DaemonSetController(Cluster cluster, Timers timers, Executor executor, Duration delay) {
    this(cluster, timers, executor, delay, FeatureGates.defaults());
  }

  /** Creates the controller of a cluster with these gates, which decide whether tolerations may compare numbers. */
  public DaemonSetController(Cluster cluster, Timers timers, Executor executor, Duration delay, FeatureGates gates) {
    super(cluster, timers, executor, delay);
    comparisonOperators = gates.enabled(FeatureGates.TAINT_TOLERATION_COMPARISON_OPERATORS);
  }

  /** Returns a controller on simulated time, without delay. */
  public static DaemonSetController on(VirtualTime time, Cluster cluster) {
    return new DaemonSetController(cluster, time, time.executor(), Duration.ZERO);
  }

  @Override
  protected DaemonSetSession begin(Session next) {
    return new DaemonSetSession(next, comparisonOperators);
  }
}
