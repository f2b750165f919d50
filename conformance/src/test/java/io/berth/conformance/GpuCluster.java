package io.berth.conformance;

import static java.time.Duration.ofMinutes;

import io.berth.resize.kai.KaiQueue;
import io.berth.scenario.Scenario;
import io.berth.testkit.NodeFixture;
import java.time.Duration;
import java.util.Optional;

/** Fixtures for scenarios with the profile of {@code examples/config/gpu-cluster.yaml}. */
public final class GpuCluster {
  public static final String GPU = "nvidia.com/gpu";
  public static final String QUEUE = "kai.scheduler/queue";
  public static final Duration PAST_MINIMUM_RUN_TIME = ofMinutes(3);

  private GpuCluster() {}

  /** Returns a cluster whose pods never finish by themselves, and take their whole grace period to end. */
  public static Scenario withNodes(NodeFixture... nodes) {
    return withPlugins(Scenario.withNodes(nodes).strict().inThisOrderOnly());
  }

  /** Gives a scenario the plugins and kubelets of that cluster. */
  public static Scenario withPlugins(Scenario scenario) {
    return scenario.kubelets(kubelets -> kubelets.withTerminationDelay(Duration.ofDays(1)).withRunTime(pod -> Optional.empty()))
        .using(io.berth.app.config.GpuCluster.NAME, io.berth.app.config.GpuCluster.factory());
  }

  /** Returns a root queue with a quota of GPUs. */
  public static KaiQueue queue(String name, int quota) {
    return KaiQueue.of(name, "").withQuota("gpu", quota);
  }
}
