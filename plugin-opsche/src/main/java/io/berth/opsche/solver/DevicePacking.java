package io.berth.opsche.solver;

import io.berth.opsche.snapshot.PodDevices;
import io.berth.opsche.snapshot.PodDevices.Demand;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The devices of one node. Pods that stay keep their devices; arriving pods take the first that fit, as in the allocator. */
final class DevicePacking {
  private final Model model;
  private final int node;
  private final int[] devices;
  private final int[] freeWithoutPods;
  private final int counters;
  /** The draws of each of the devices. */
  private final List<List<Draw>> draws = new ArrayList<>();

  private record Draw(int counter, int share) {}

  /** Creates the packing of a node on which the given pods are movable. */
  DevicePacking(Model model, int node, int[] movable) {
    this.model = model;
    this.node = node;
    Map<Integer, Integer> free = model.nodes.get(node).devices();
    devices = free.keySet().stream().mapToInt(Integer::intValue).toArray();
    freeWithoutPods = free.values().stream().mapToInt(Integer::intValue).toArray();
    List<Map<Integer, Integer>> shared = model.nodes.get(node).counters();
    counters = shared.size();
    Arrays.stream(devices).forEach(device -> draws.add(new ArrayList<>(0)));
    IntStream.range(0, counters).forEach(counter -> shared.get(counter)
        .forEach((device, share) -> draws.get(Arrays.binarySearch(devices, device)).add(new Draw(counter, share))));
    for (int pod : movable) {
      addHeld(pod, 1, freeWithoutPods);
    }
  }

  /** Returns whether all these pods get their devices, if they arrive in this order. */
  boolean fits(int[] pods) {
    if (devices.length == 0) {
      return true; // the column of device shares keeps pods with demands away
    }
    int[] free = freeWithoutPods.clone();
    for (int pod : pods) {
      if (model.home[pod] == node) {
        addHeld(pod, -1, free);
      }
    }
    long[] drawn = new long[counters];
    for (int i = 0; counters > 0 && i < devices.length; i++) {
      if (free[i] < PodDevices.WHOLE) {
        draw(i, drawn);
      }
    }
    for (int pod : pods) {
      if (model.home[pod] != node && !takeAll(model.pods.get(pod).devices().demands(), free, drawn)) {
        return false;
      }
    }
    return true;
  }

  private boolean takeAll(List<Demand> demands, int[] free, long[] drawn) {
    for (Demand demand : demands) {
      int missing = demand.count();
      for (int i = 0; i < devices.length && missing > 0; i++) {
        if (demand.share(devices[i]) <= free[i] && (free[i] < PodDevices.WHOLE || tryToDraw(i, drawn))) {
          free[i] -= demand.share(devices[i]);
          missing--;
        }
      }
      if (missing > 0) {
        return false;
      }
    }
    return true;
  }

  /** Takes the counters of an idle device, if they all have enough left. */
  private boolean tryToDraw(int position, long[] drawn) {
    for (Draw draw : draws.get(position)) {
      if (drawn[draw.counter] + draw.share > PodDevices.WHOLE) {
        return false;
      }
    }
    draw(position, drawn);
    return true;
  }

  private void draw(int position, long[] drawn) {
    for (Draw draw : draws.get(position)) {
      drawn[draw.counter] += draw.share;
    }
  }

  private void addHeld(int pod, int sign, int[] free) {
    model.pods.get(pod).devices().held().forEach((device, share) -> {
      int position = Arrays.binarySearch(devices, device);
      if (position >= 0) {
        free[position] += sign * share;
      }
    });
  }
}
