package io.berth.benchmarks.packing;

import com.sun.management.OperatingSystemMXBean;
import io.berth.benchmarks.packing.Arrivals.Arrival;
import io.berth.framework.Profile;
import io.berth.scheduler.Scheduler;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * The result of one profile on one sequence of pods. Each pod is tried before the next one is created, and none leaves.
 *
 * @param allocatedPercent the allocated share of the GPUs when the demand has reached 0 %, 1 % and so on; the last is the final one
 * @param cpuSeconds the processor time of all threads, the simulated cluster included
 */
record Run(List<Double> allocatedPercent, int eightGpuPods, int eightGpuPodsPlaced, double cpuSeconds) {
  private static final Duration PAUSE = Duration.ofMillis(1);

  static Run of(Profile profile, List<HasMetadata> objects, long gpus, List<Arrival> arrivals, long seed) {
    System.gc();
    long start = cpuNanos();
    VirtualTime time = VirtualTime.create();
    InMemoryCluster cluster = InMemoryCluster.builder(time, time.executor()).build();
    cluster.createAll(objects);
    List<Double> curve = new ArrayList<>();
    long demand = 0;
    long allocated = 0;
    int large = 0;
    int largePlaced = 0;
    try (Scheduler scheduler =
        Scheduler.builder().cluster(cluster).singleThreaded(time, time.executor()).profile(profile).random(new Random(seed)).build()) {
      scheduler.start();
      for (Arrival arrival : arrivals) {
        cluster.createAll(arrival.claims());
        cluster.create(arrival.pod());
        time.advance(PAUSE);
        Pod pod = cluster.get(arrival.pod());
        boolean placed = pod != null && pod.getSpec().getNodeName() != null;
        demand += arrival.milliGpus();
        allocated += placed ? arrival.milliGpus() : 0;
        large += arrival.milliGpus() == 8000 ? 1 : 0;
        largePlaced += arrival.milliGpus() == 8000 && placed ? 1 : 0;
        while (curve.size() < Arrivals.DEMAND_PERCENT && curve.size() * gpus * 10 <= demand) {
          curve.add(allocated / (gpus * 10.0));
        }
      }
    }
    while (curve.size() <= Arrivals.DEMAND_PERCENT) {
      curve.add(allocated / (gpus * 10.0));
    }
    return new Run(curve, large, largePlaced, (cpuNanos() - start) / 1e9);
  }

  private static long cpuNanos() {
    return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime();
  }

  double finalPercent() {
    return allocatedPercent.get(Arrivals.DEMAND_PERCENT);
  }
}
