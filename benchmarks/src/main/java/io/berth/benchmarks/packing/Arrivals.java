package io.berth.benchmarks.packing;

import io.berth.framework.resource.ExactQuantity;
import io.berth.simulator.trace.WorkloadTrace.Workload;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.resource.v1.ExactDeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** The pods of one run: the trace's pods shuffled, with random ones removed or random copies appended up to the demand. */
final class Arrivals {
  static final int DEMAND_PERCENT = 130;

  private Arrivals() {}

  /** A pod with its claims, and the thousandths of GPUs that they ask for. */
  record Arrival(Pod pod, List<ResourceClaim> claims, long milliGpus) {}

  static List<Arrival> of(List<Workload> trace, long gpus, long seed) {
    Random random = new Random(seed);
    long wanted = gpus * 1000 * DEMAND_PERCENT / 100;
    List<Workload> chosen = new ArrayList<>(trace);
    Collections.shuffle(chosen, random);
    long demand = chosen.stream().mapToLong(Arrivals::milliGpus).sum();
    boolean tooFew = demand < wanted;
    while (demand > wanted) {
      demand -= milliGpus(chosen.remove(random.nextInt(chosen.size())));
    }
    while (tooFew) {
      Workload copy = trace.get(random.nextInt(trace.size()));
      demand += milliGpus(copy);
      tooFew = demand < wanted;
      if (demand <= wanted) {
        chosen.add(copy);
      }
    }
    List<Arrival> arrivals = new ArrayList<>();
    chosen.forEach(workload -> arrivals.add(named("pod-" + arrivals.size(), workload)));
    return arrivals;
  }

  static long milliGpus(Workload workload) {
    long milli = 0;
    for (ResourceClaim claim : workload.claims()) {
      ExactDeviceRequest request = claim.getSpec().getDevices().getRequests().get(0).getExactly();
      milli += request.getCount() * ExactQuantity.of(request.getCapacity().getRequests().values().iterator().next()).valueCeil();
    }
    return milli;
  }

  private static Arrival named(String name, Workload workload) {
    Pod pod = ((Pod) workload.object()).edit().editMetadata().withName(name).endMetadata().build();
    pod.getSpec().getResourceClaims().forEach(claim -> claim.setResourceClaimName(name));
    List<ResourceClaim> claims = workload.claims().stream().map(claim -> claim.edit().editMetadata().withName(name).endMetadata().build())
        .toList();
    return new Arrival(pod, claims, milliGpus(workload));
  }
}
