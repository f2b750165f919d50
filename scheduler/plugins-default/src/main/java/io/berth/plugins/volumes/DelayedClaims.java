package io.berth.plugins.volumes;

import io.berth.framework.Snapshot;
import io.berth.framework.model.NodeInfo;
import io.berth.objects.internal.volumes.Capacity;
import io.berth.objects.internal.volumes.ClassInfo;
import io.berth.objects.internal.volumes.VolumeClaimInfo;
import io.berth.objects.internal.volumes.VolumeInfo;
import io.berth.plugins.internal.shape.BrokenLine;
import io.berth.services.internal.volumes.Storage;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The claims of a pod that wait for their first consumer, and the search for their volumes on one node.
 *
 * <p>Source: pkg/scheduler/framework/plugins/volumebinding/binder.go (FindPodVolumes) and scorer.go, v1.38.0-rc.0.
 */
final class DelayedClaims {
  static final String NO_VOLUME = "node(s) didn't find available persistent volumes to bind";
  static final String NO_SPACE = "node(s) did not have enough free storage";

  /** A claim and the existing volume that it gets. */
  record Binding(VolumeClaimInfo claim, VolumeInfo volume) {}

  /** A claim for which a volume is provisioned, and the capacity that has room for it if its driver publishes any. */
  record Provision(VolumeClaimInfo claim, @Nullable Capacity capacity) {}

  /** The result of a search. */
  sealed interface Match {}

  /** Every claim gets a volume. */
  record Found(List<Binding> bindings, List<Provision> provisions) implements Match {
    /** Returns the mean score of the classes: by the existing volumes if there are any, else by the capacities. */
    long score(BrokenLine shape) {
      Map<String, long[]> byClass = new HashMap<>();
      for (Binding binding : bindings) {
        long[] sums = byClass.computeIfAbsent(binding.claim.className(), name -> new long[2]);
        sums[0] += binding.claim.request().valueCeil();
        sums[1] += binding.volume.capacity().valueCeil();
      }
      for (Provision provision : bindings.isEmpty() ? provisions : List.<Provision>of()) {
        if (provision.capacity != null) {
          long[] sums = byClass.computeIfAbsent(provision.claim.className(), name -> new long[2]);
          sums[0] += provision.claim.request().valueCeil();
          sums[1] = provision.capacity.free().valueCeil();
        }
      }
      return Math.round(byClass.values().stream()
          .mapToLong(sums -> shape.at(sums[1] == 0 || sums[0] > sums[1] ? 100 : sums[0] * 100 / sums[1])).average().orElse(0));
    }
  }

  /** This claim gets no volume, for upstream's reason. */
  record Unmatched(VolumeClaimInfo claim, String reason) implements Match {}

  /**
   * The gang of a pod. Its members count each other's storage, and wait together for the volume of a claim that has a selected node.
   *
   * @param reach by the key of such a claim, the labels of the nodes that will reach its volume; absent if only the selected node may
   */
  record Gang(String name, Map<String, Map<String, String>> reach) {
    boolean willReach(VolumeClaimInfo claim, NodeInfo node) {
      Map<String, String> labels = reach.get(claim.key());
      return labels != null && node.labels().entrySet().containsAll(labels.entrySet());
    }
  }

  private final Storage storage;
  private final @Nullable Gang gang;
  /** Claims with a selected node first, in the pod's order, then the others from the smallest. */
  private final List<VolumeClaimInfo> claims;

  DelayedClaims(Storage storage, List<VolumeClaimInfo> claims, @Nullable Gang gang) {
    this.storage = storage;
    this.gang = gang;
    this.claims = Stream.concat(
        claims.stream().filter(claim -> claim.selectedNode() != null),
        claims.stream().filter(claim -> claim.selectedNode() == null).sorted(Comparator.comparing(VolumeClaimInfo::request))).toList();
  }

  @Nullable Gang gang() {
    return gang;
  }

  Match match(NodeInfo node) {
    for (VolumeClaimInfo claim : claims) {
      if (claim.selectedNode() != null && !node.name().equals(claim.selectedNode()) && (gang == null || !gang.willReach(claim, node))) {
        return new Unmatched(claim, NO_VOLUME);
      }
    }
    List<Binding> bindings = new ArrayList<>(0);
    List<Provision> provisions = new ArrayList<>(0);
    List<String> taken = new ArrayList<>(0);
    for (VolumeClaimInfo claim : claims) {
      VolumeInfo volume = claim.selectedNode() == null ? existingVolume(claim, node, taken) : null;
      if (volume != null) {
        taken.add(volume.name());
        bindings.add(new Binding(claim, volume));
        continue;
      }
      ClassInfo storageClass = storage.storageClass(claim.className());
      if (storageClass == null || !storageClass.provisions() || !storageClass.allows(node.labels())) {
        return new Unmatched(claim, NO_VOLUME);
      }
      boolean underWay = gang != null && claim.selectedNode() != null;
      boolean tracked = !underWay && claim.hasRequest() && storage.tracksCapacity(storageClass.provisioner());
      Capacity capacity = tracked ? storage.capacities().covering(claim, node.labels(), each -> hasRoom(each, claim, provisions)) : null;
      if (tracked && capacity == null) {
        return new Unmatched(claim, NO_SPACE);
      }
      provisions.add(new Provision(claim, capacity));
    }
    return new Found(bindings, provisions);
  }

  private boolean hasRoom(Capacity capacity, VolumeClaimInfo claim, List<Provision> earlier) {
    return gang == null || storage.bookings().hasRoom(gang.name, capacity,
        Stream.concat(Stream.of(claim), earlier.stream().filter(other -> capacity.equals(other.capacity)).map(Provision::claim))
            .map(each -> BigInteger.valueOf(each.request().valueCeil())).reduce(BigInteger.ZERO, BigInteger::add));
  }

  private @Nullable VolumeInfo existingVolume(VolumeClaimInfo claim, NodeInfo node, List<String> taken) {
    VolumeInfo reserved = storage.volumeIndex().reservedFor(claim);
    if (reserved != null && reserved.className().equals(claim.className())) {
      return reserved.reach().matchesAffinity(node.labels()) ? reserved : null;
    }
    return storage.volumeIndex().smallestAvailable(claim, node.labels(), taken);
  }

  /** Returns the cause in words. */
  String explain(Unmatched unmatched, NodeInfo node, Snapshot snapshot) {
    VolumeClaimInfo claim = unmatched.claim;
    String selected = claim.selectedNode();
    VolumeInfo reserved = storage.volumeIndex().reservedFor(claim);
    ClassInfo storageClass = storage.storageClass(claim.className());
    String wanted = "claim " + claim.name() + " (" + claim.request() + " of class " + claim.className() + ")";
    if (selected != null && !selected.equals(node.name())) {
      return wanted + " waits for a volume on node " + selected + (snapshot.node(selected) == null ? ", which does not exist" : "");
    } else if (reserved != null && !reserved.reach().matchesAffinity(node.labels())) {
      return reserved.describeTie(claim.name());
    } else if (unmatched.reason.equals(NO_SPACE)) {
      return wanted + " fits no CSIStorageCapacity of the node";
    }
    boolean provisions = storageClass != null && storageClass.provisions();
    return wanted + " finds no available volume, and " + (provisions ? "allowedTopologies excludes the node" : "no provisioner makes one");
  }
}
