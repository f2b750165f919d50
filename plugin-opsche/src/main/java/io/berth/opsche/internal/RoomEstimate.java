package io.berth.opsche.internal;

import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.opsche.snapshot.PodDevices.Demand;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Estimates of the moves that make room on a node. They count only amounts, with the shares of all DRA devices as one resource. */
public final class RoomEstimate {
  private static final ResourceName DEVICE_SHARES = ResourceName.of("opsche.berth.io/device-shares");

  private RoomEstimate() {}

  public static long leastShares(SnapshotPod pod) {
    return pod.devices().demands().stream().mapToLong(Demand::leastTotal).sum();
  }

  public static long heldShares(SnapshotPod pod) {
    return sum(pod.devices().held());
  }

  public static long availableShares(SnapshotNode node) {
    return sum(node.devices()) + node.pods().stream().mapToLong(RoomEstimate::heldShares).sum();
  }

  private static long sum(Map<Integer, Integer> shares) {
    return shares.isEmpty() ? 0 : shares.values().stream().mapToLong(Integer::longValue).sum();
  }

  public static Resources needs(SnapshotPod pod) {
    return pod.requests().plus(shares(leastShares(pod)));
  }

  public static Resources holds(SnapshotPod pod) {
    return pod.holds().plus(shares(heldShares(pod)));
  }

  public static Resources capacity(SnapshotNode node) {
    return node.allocatable().plus(shares(availableShares(node)));
  }

  public static Resources used(SnapshotNode node) {
    return node.pods().stream().map(RoomEstimate::holds).reduce(Resources.EMPTY, Resources::plus);
  }

  /** Returns the needs of a job's largest member. */
  public static Resources largest(List<SnapshotPod> members) {
    return members.stream().map(RoomEstimate::needs).reduce((a, b) -> a.fits(b, Resources.EMPTY) ? b : a).orElseThrow();
  }

  private static Resources shares(long amount) {
    return amount == 0 ? Resources.EMPTY : Resources.builder().add(DEVICE_SHARES, amount).build();
  }

  /** Returns the further candidates that must leave the node for a first pod with this request, for a second, and so on. */
  public static List<List<SnapshotPod>> departures(SnapshotNode node, Stream<SnapshotPod> candidates, Resources request, int most) {
    Iterator<SnapshotPod> largestFirst = candidates.sorted(largestFirst(request)).iterator();
    Resources used = used(node);
    Resources capacity = capacity(node);
    List<List<SnapshotPod>> departures = new ArrayList<>();
    List<SnapshotPod> leaving = new ArrayList<>();
    while (departures.size() < most) {
      if (request.fits(capacity, used)) {
        departures.add(List.copyOf(leaving));
        leaving.clear();
        used = used.plus(request);
      } else if (largestFirst.hasNext()) {
        SnapshotPod next = largestFirst.next();
        used = used.minus(holds(next));
        leaving.add(next);
      } else {
        break;
      }
    }
    return departures;
  }

  /** Orders pods by the part of the request that they free. */
  public static Comparator<SnapshotPod> largestFirst(Resources request) {
    return Comparator.comparingDouble(
        pod -> -request.names().stream().mapToDouble(name -> (double) holds(pod).get(name) / Math.max(1, request.get(name))).sum());
  }
}
