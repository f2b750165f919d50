package io.berth.simulator.controllers;

import io.berth.framework.Timers;
import io.berth.framework.cluster.Cluster;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.internal.Restartable;
import io.berth.simulator.internal.Session;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * The controllers of storage in one: it gives claims the default class, binds them to volumes, provisions volumes for every class that has
 * a provisioner, creates the claims of StatefulSets and ephemeral volumes, and attaches CSI volumes to the nodes of their pods.
 *
 * <p>Left out: resizing, snapshots, the protection of claims in use, and the retention policy of StatefulSets (their claims are kept).
 *
 * <p>Source: pkg/controller/volume (persistentvolume, ephemeral, attachdetach), v1.38.0-rc.0.
 */
public final class VolumeController extends Restartable<VolumeSession> {
  /**
   * Creates the controller; it does nothing until it is started.
   *
   * @param executor a serial executor that runs all its work
   * @param delay the time between a change and its reconciliation
   */
  public VolumeController(Cluster cluster, Timers timers, Executor executor, Duration delay) {
    super(cluster, timers, executor, delay);
  }

  /** Returns a controller on simulated time, without delay. */
  public static VolumeController on(VirtualTime time, Cluster cluster) {
    return new VolumeController(cluster, time, time.executor(), Duration.ZERO);
  }

  @Override
  protected VolumeSession begin(Session next) {
    return new VolumeSession(next);
  }
}
