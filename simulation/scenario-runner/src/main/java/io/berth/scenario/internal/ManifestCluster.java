package io.berth.scenario.internal;

import io.berth.framework.Profile;
import io.berth.scenario.World;
import io.berth.scheduler.Scheduler;
import io.berth.scheduler.SchedulerBuilder;
import io.berth.scheduler.SchedulingObserver;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.SimulatedKubelet;
import io.berth.simulator.VirtualTime;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

/** The manifests from which one run of a scenario starts. It builds the cluster and the schedulers, since its controllers observe both. */
public interface ManifestCluster {
  /** Returns the instant at which the clock starts. */
  Instant start();

  /**
   * Creates the empty cluster. Called once, before a scheduler is built.
   *
   * @param observer notified of the failed attempts and plugin exceptions of each scheduler
   */
  InMemoryCluster createCluster(VirtualTime time, Consumer<InMemoryCluster.Builder> settings, SchedulingObserver observer);

  /** Returns the kubelets that run the manifests' pods, once these are stored. */
  SimulatedKubelet kubelets();

  /** Builds a scheduler, without starting it. */
  Scheduler buildScheduler(List<Profile> profiles, Consumer<SchedulerBuilder> settings);

  /**
   * Does what {@code berth simulate} does, while the world checks its invariants.
   *
   * @param createScheduler has the world build its first scheduler
   * @param addObjects called when the manifests are stored and the scheduler has not started
   */
  void simulate(World world, Runnable createScheduler, Runnable addObjects);
}
