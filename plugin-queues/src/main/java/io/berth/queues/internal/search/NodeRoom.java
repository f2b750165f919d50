package io.berth.queues.internal.search;

import io.berth.objects.internal.gpus.GpuUse;
import io.berth.queues.internal.accounting.NodeGpus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The free room of one node, by arithmetic. It never has too little, so a member that has no place here has none in a trial either.
 *
 * <p>Amounts are arrays with one column for each resource and host port of the job. The last column has the GPUs, including those of
 * claims. A device is part of one physical GPU, so the room also knows how much of each GPU is taken. For example, two GPUs that are half
 * full have one GPU free in all, but no place for a share of three quarters.
 */
final class NodeRoom {

  private final double[] free;
  private final double gpus;

  /** The taken part of each GPU that is known to be in use. */
  private final Map<String, Double> takenByGpu;

  /**
   * The least that one member takes.
   *
   * @param eachDevice the part of one GPU that each of {@code devices} needs, or 0 if that is not known
   */
  @SuppressWarnings("ArrayRecordComponent") // the array never changes, and needs are not compared
  record Need(double[] amounts, double eachDevice, long devices) {}

  /** Creates the room of a node with so many GPUs. It keeps the array. */
  NodeRoom(double[] free, double gpus) {
    this(free, gpus, new HashMap<>(0));
  }

  private NodeRoom(double[] free, double gpus, Map<String, Double> takenByGpu) {
    this.free = free;
    this.gpus = gpus;
    this.takenByGpu = takenByGpu;
  }

  NodeRoom copy() {
    return new NodeRoom(free.clone(), gpus, new HashMap<>(takenByGpu));
  }

  double[] amounts() {
    return free;
  }

  /** Frees these amounts so many times, or takes them for a negative number. */
  void free(double[] amounts, int times) {
    for (int i = 0; i < free.length; i++) {
      free[i] += times * amounts[i];
    }
  }

  /** Frees GPUs, or with a negative sign takes them. */
  void free(List<GpuUse> uses, int sign) {
    for (GpuUse use : uses) {
      free[free.length - 1] += sign * use.amount();
      if (!use.gpu().isEmpty()) {
        takenByGpu.merge(use.gpu(), -sign * use.amount(), Double::sum);
      }
    }
  }

  /** Returns for how many members with this need there is room, up to a limit. */
  int places(Need need, int most) {
    double places = most;
    for (int i = 0; i < free.length; i++) {
      places = need.amounts[i] > 0 ? Math.min(places, free[i] / need.amounts[i] + NodeGpus.TOLERANCE) : places;
    }
    if (places >= 1 && need.eachDevice > 0 && need.eachDevice <= 1 && !takenByGpu.isEmpty()) {
      places = Math.min(places, devicesOfSize(need.eachDevice) / (double) need.devices);
    }
    return (int) Math.max(0, places);
  }

  private double devicesOfSize(double size) {
    double devices = Math.max(0, Math.ceil(gpus) - takenByGpu.size()) * Math.floor(1 / size + NodeGpus.TOLERANCE);
    for (double taken : takenByGpu.values()) {
      devices += Math.floor(Math.max(0, 1 - taken) / size + NodeGpus.TOLERANCE);
    }
    return devices;
  }
}
