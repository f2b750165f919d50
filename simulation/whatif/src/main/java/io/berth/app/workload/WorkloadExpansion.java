package io.berth.app.workload;

import io.berth.app.manifest.Inventory;
import io.berth.app.manifest.Manifest;
import io.berth.app.manifest.Problems;
import io.berth.app.workload.internal.ControlPlane;
import io.berth.app.workload.internal.Workloads;
import io.berth.framework.cluster.ResourceKind;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds the pods that an input's workloads lack, by running their controllers on a scratch cluster. StatefulSets get all their pods at once.
 *
 * @deprecated run the controllers of {@code io.berth.simulator.controllers}, which also replace pods and roll out changes
 * @hidden not API
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know the standard tag @hidden
@Deprecated
public final class WorkloadExpansion {

  /**
   * The expanded input.
   *
   * @param manifests the input's objects in their order, each workload followed by what was added for it
   * @param workloads how many workloads were expanded
   * @param podsAdded how many pods were added
   */
  public record Result(List<Manifest> manifests, int workloads, int podsAdded) {}

  private WorkloadExpansion() {}

  /** Expands the workloads of an input. A workload that is too large is an error, and the result is then incomplete. */
  public static Result expand(Inventory inventory, Problems problems) {
    ControlPlane plane = runControllers(inventory, problems);
    Map<String, List<Pod>> pods = plane.generatedPods(inventory.manifests());
    Map<String, List<ReplicaSet>> sets =
        plane.cluster().list(ResourceKind.REPLICA_SETS).stream()
            .filter(set -> inventory.find("ReplicaSet", set.getMetadata().getNamespace(), set.getMetadata().getName()) == null)
            .collect(Collectors.groupingBy(set -> Workloads.subject(Workloads.root(set, plane.cluster()))));
    Map<String, String> uids = stableUids(sets.values().stream().flatMap(List::stream), inventory);
    var all = new ArrayList<Manifest>();
    for (Manifest manifest : inventory.manifests()) {
      all.add(manifest);
      sets.getOrDefault(manifest.subject(), List.of()).forEach(set -> all.add(new Manifest(unsaved(set, uids), manifest.origin())));
      pods.getOrDefault(manifest.subject(), List.of()).forEach(pod -> all.add(new Manifest(unsaved(pod, uids), manifest.origin())));
    }
    return new Result(List.copyOf(all), pods.size(), pods.values().stream().mapToInt(List::size).sum());
  }

  private static ControlPlane runControllers(Inventory inventory, Problems problems) {
    VirtualTime time = VirtualTime.create();
    InMemoryCluster cluster = InMemoryCluster.on(time);
    var plane = new ControlPlane(cluster, time, List.of(), problems);
    Stream<Manifest> input =
        inventory.manifests().stream()
            .filter(each -> each.object() instanceof Node || each.object() instanceof CronJob || Workloads.isWorkload(each.object()));
    plane.load(input.map(Workloads::unordered).toList(), inventory.manifests().stream().filter(m -> m.object() instanceof Pod).toList());
    plane.warnOfRefusals(Set.of());
    return plane;
  }

  /** Maps the UIDs that the scratch cluster has assigned, and any other cluster would assign too, to UIDs that depend on the name. */
  private static Map<String, String> stableUids(Stream<ReplicaSet> sets, Inventory inventory) {
    Map<String, String> uids = new HashMap<>();
    sets.forEach(set -> {
      byte[] name = ("ReplicaSet/" + Workloads.key(set)).getBytes(StandardCharsets.UTF_8);
      uids.put(set.getMetadata().getUid(), UUID.nameUUIDFromBytes(name).toString());
    });
    inventory.all(Pod.class).forEach(pod -> pod.getMetadata().getOwnerReferences().forEach(owner -> uids.remove(owner.getUid())));
    return uids;
  }

  private static Pod unsaved(Pod pod, Map<String, String> uids) {
    ObjectMeta meta = unsaved(pod.getMetadata()).withUid(null).build();
    meta.getOwnerReferences().forEach(owner -> owner.setUid(uids.getOrDefault(owner.getUid(), owner.getUid())));
    return pod.edit().withStatus(null).withMetadata(meta).build();
  }

  private static ReplicaSet unsaved(ReplicaSet set, Map<String, String> uids) {
    String uid = set.getMetadata().getUid();
    return set.edit().withStatus(null).withMetadata(unsaved(set.getMetadata()).withUid(uids.getOrDefault(uid, uid)).build()).build();
  }

  private static ObjectMetaBuilder unsaved(ObjectMeta meta) {
    return meta.edit().withResourceVersion(null).withCreationTimestamp(null).withGeneration(null);
  }
}
