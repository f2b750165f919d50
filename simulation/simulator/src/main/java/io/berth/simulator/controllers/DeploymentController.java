package io.berth.simulator.controllers;

import io.berth.framework.Timers;
import io.berth.framework.cluster.Cluster;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.internal.Restartable;
import io.berth.simulator.internal.Session;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;

/**
 * Has a ReplicaSet for each Deployment's current template and moves pods from older ones to it, all at once ({@code Recreate}) or within
 * {@code maxSurge} and {@code maxUnavailable} ({@code RollingUpdate}); a {@link ReplicaSetController} does the rest.
 *
 * <p>Left out: the deletion of old ReplicaSets, progress deadlines, adoption. The name's hash is not the one that upstream would compute.
 *
 * <p>Source: pkg/controller/deployment (sync.go, rolling.go, recreate.go), v1.38.0-rc.0.
 */
public final class DeploymentController extends Restartable<DeploymentSession> {
  private final BiFunction<Deployment, Integer, String> hashes;

  /**
   * Makes the controller; it does nothing until it is started.
   *
   * @param executor serial; everything that it does runs there
   * @param delay from when something has changed to when it is looked at
   */
  public DeploymentController(Cluster cluster, Timers timers, Executor executor, Duration delay) {
    this(cluster, timers, executor, delay, (deployment, revision) -> Templates.hash(deployment.getSpec().getTemplate(), revision));
  }

  /**
   * Creates a controller whose ReplicaSets are named by the caller.
   *
   * @param hashes returns the {@code pod-template-hash} for a revision, counted from 0; different revisions need different hashes
   */
  public DeploymentController(
      Cluster cluster, Timers timers, Executor executor, Duration delay, BiFunction<Deployment, Integer, String> hashes) {
    super(cluster, timers, executor, delay);
    this.hashes = hashes;
  }

  /** A controller on simulated time, without delay. */
  public static DeploymentController on(VirtualTime time, Cluster cluster) {
    return new DeploymentController(cluster, time, time.executor(), Duration.ZERO);
  }

  @Override
  protected DeploymentSession begin(Session next) {
    return new DeploymentSession(next, hashes);
  }
}
