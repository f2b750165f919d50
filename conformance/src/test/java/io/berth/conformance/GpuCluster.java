package io.berth.conformance;

import static java.time.Duration.ofMinutes;

import io.berth.dynamicresources.GpuPacking;
import io.berth.plugins.queuesort.PrioritySort;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.Backfill;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.resize.plugins.StaleGangEviction;
import io.berth.scenario.Scenario;
import io.berth.testkit.NodeFixture;
import java.time.Duration;
import java.util.Map;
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
    return scenario.without(PrioritySort.NAME)
        .kubelets(kubelets -> kubelets.withTerminationDelay(Duration.ofDays(1)).withRunTime(pod -> Optional.empty()))
        .using(QueueCapacity.NAME, QueueCapacity.factory(Map.of("preemptAtLimit", true)))
        .using(FairShare.NAME, FairShare.factory(Map.of("defaultReclaimMinRuntime", "2m", "defaultPreemptMinRuntime", "2m")))
        .using(KaiPodGroups.NAME, KaiPodGroups.factory())
        .using(Backfill.NAME, Backfill.factory())
        .using(StaleGangEviction.NAME, StaleGangEviction.factory(Map.of("stalenessGracePeriod", "5m")))
        .using(GpuPacking.NAME, GpuPacking.factory());
  }

  /** Returns a root queue with a quota of GPUs. */
  public static KaiQueue queue(String name, int quota) {
    return KaiQueue.of(name, "").withQuota("gpu", quota);
  }
}
