package io.berth.whatif.internal.workload;

import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.workloads.RayPods;
import io.berth.simulator.InMemoryCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * The differences between the pods of an operator and those of the Deployment that stands for it. Annotations of the Deployment's template
 * state them.
 */
public final class OperatorPods {
  /** The label by which such a Deployment selects its pods. */
  public static final String SELECTOR_LABEL = "berth.io/workload";

  /** The annotation with the pods' {@code restartPolicy}, which a Deployment's template must not have. */
  public static final String RESTART_POLICY = "berth.io/restart-policy";

  /** The annotation with the number of hosts in each replica of a Ray worker group. */
  private static final String RAY_HOSTS = "berth.io/ray-hosts";

  private final InMemoryCluster cluster;
  private final OperatorReactions reactions;

  OperatorPods(InMemoryCluster cluster, OperatorReactions reactions) {
    this.cluster = cluster;
    this.reactions = reactions;
  }

  /** Returns the new pod as its operator would create it. */
  Pod complete(Pod draft) {
    Map<String, String> annotations = draft.getMetadata().getAnnotations();
    String policy = annotations.get(RESTART_POLICY);
    Pod pod = reactions.inAttempt(policy == null ? draft : Fields.with(draft, "spec.restartPolicy", policy));
    String hosts = annotations.getOrDefault(RAY_HOSTS, "");
    HasMetadata owner = !hosts.isEmpty() && hosts.matches("[1-9]\\d{0,8}") ? Workloads.owner(pod, cluster) : null;
    return owner == null ? pod : asHost(pod, owner, Integer.parseInt(hosts));
  }

  /** Gives the pod the first place that no sibling has. Its deletion cost makes a scale-down remove whole replicas, the last one first. */
  private Pod asHost(Pod pod, HasMetadata owner, int hosts) {
    Set<String> taken = new HashSet<>();
    for (Pod sibling : cluster.ownedBy(ResourceKind.PODS, owner)) {
      if (PodStates.isActive(sibling)) {
        Map<String, String> labels = sibling.getMetadata().getLabels();
        taken.add(labels.get(RayPods.REPLICA_INDEX_LABEL) + "/" + labels.get(RayPods.HOST_INDEX_LABEL));
      }
    }
    int place = 0;
    while (taken.contains(place / hosts + "/" + place % hosts)) {
      place++;
    }
    int replica = place / hosts;
    Map<String, String> labels = new LinkedHashMap<>(pod.getMetadata().getLabels());
    labels.put(RayPods.REPLICA_LABEL, labels.get(RayPods.WORKER_GROUP_LABEL) + "-" + replica);
    labels.put(RayPods.REPLICA_INDEX_LABEL, Integer.toString(replica));
    labels.put(RayPods.HOST_INDEX_LABEL, Integer.toString(place % hosts));
    Map<String, String> annotations = new LinkedHashMap<>(pod.getMetadata().getAnnotations());
    annotations.put("controller.kubernetes.io/pod-deletion-cost", Integer.toString(-replica));
    return Fields.with(Fields.with(pod, "metadata.labels", labels), "metadata.annotations", annotations);
  }
}
