package io.berth.app.workload.internal;

import io.berth.app.manifest.Problem;
import io.berth.app.manifest.Problems;
import io.berth.app.timeline.internal.Changes;
import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.ResourceKind;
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
  /** The annotation with the pods' {@code restartPolicy}, which a Deployment's template must not have. */
  public static final String RESTART_POLICY = "berth.io/restart-policy";

  /** The annotation with the number of hosts in each replica of a Ray worker group. */
  private static final String RAY_HOSTS = "berth.io/ray-hosts";

  /** The annotation with the guess to report when a pod fails or is disrupted, because its operator would do more than replace it. */
  private static final String LOSS_NOT_SIMULATED = "berth.io/loss-not-simulated";

  private static final String REPLICA_INDEX = "ray.io/worker-group-replica-index";
  private static final String HOST_INDEX = "ray.io/replica-host-index";

  private final InMemoryCluster cluster;
  private final Problems problems;
  private final Set<Problem> reported = new HashSet<>();

  OperatorPods(InMemoryCluster cluster, Problems problems) {
    this.cluster = cluster;
    this.problems = problems;
  }

  /** Returns the new pod as its operator would create it. */
  Pod complete(Pod draft) {
    Map<String, String> annotations = draft.getMetadata().getAnnotations();
    String policy = annotations.get(RESTART_POLICY);
    Pod pod = policy == null ? draft : Fields.with(draft, "spec.restartPolicy", policy);
    String hosts = annotations.get(RAY_HOSTS);
    HasMetadata owner = hosts == null ? null : Workloads.owner(pod, cluster);
    return owner == null || !hosts.matches("[1-9]\\d{0,8}") ? pod : asHost(pod, owner, Integer.parseInt(hosts));
  }

  /** Gives the pod the first place that no sibling has. Its deletion cost makes a scale-down remove whole replicas, the last one first. */
  private Pod asHost(Pod pod, HasMetadata owner, int hosts) {
    Set<String> taken = new HashSet<>();
    for (Pod sibling : cluster.ownedBy(ResourceKind.PODS, owner)) {
      if (PodStates.isActive(sibling)) {
        Map<String, String> labels = sibling.getMetadata().getLabels();
        taken.add(labels.get(REPLICA_INDEX) + "/" + labels.get(HOST_INDEX));
      }
    }
    int place = 0;
    while (taken.contains(place / hosts + "/" + place % hosts)) {
      place++;
    }
    int replica = place / hosts;
    Map<String, String> labels = new LinkedHashMap<>(pod.getMetadata().getLabels());
    labels.put("ray.io/worker-group-replica-name", labels.get("ray.io/group") + "-" + replica);
    labels.put(REPLICA_INDEX, Integer.toString(replica));
    labels.put(HOST_INDEX, Integer.toString(place % hosts));
    Map<String, String> annotations = new LinkedHashMap<>(pod.getMetadata().getAnnotations());
    annotations.put("controller.kubernetes.io/pod-deletion-cost", Integer.toString(-replica));
    return Fields.with(Fields.with(pod, "metadata.labels", labels), "metadata.annotations", annotations);
  }

  /** From now on, reports the ends of pods whose consequences are not simulated. */
  void start(ClusterEvents events) {
    events.watch(ResourceKind.PODS, new Changes<Pod>(pod -> {}, (before, after) -> checkEnd(after), this::checkEnd));
  }

  private void checkEnd(Pod pod) {
    Map<String, String> annotations = pod.getMetadata().getAnnotations();
    String afterLoss = annotations.get(LOSS_NOT_SIMULATED);
    if (afterLoss != null && isLost(pod)) {
      guess(pod, afterLoss);
    } else if (annotations.containsKey(RESTART_POLICY) && endedByItself(pod, "Succeeded")) {
      guess(pod, "has a pod that succeeded, and that pod is replaced, since no custom workload completes in a simulation");
    }
  }

  private void guess(Pod pod, String what) {
    String source = Workloads.root(pod, cluster).getMetadata().getAnnotations().get(Workloads.CUSTOM_SOURCE);
    if (source != null) {
      var problem = new Problem(null, source.replace("/", " " + pod.getMetadata().getNamespace() + "/"), "", what, "");
      if (reported.add(problem)) {
        problems.guess(what, problem);
      }
    }
  }

  /** A pod that its Deployment deletes, as in a scale-down, fails too, but is no loss. */
  private boolean isLost(Pod pod) {
    boolean lostNode = PodStates.isBound(pod) && cluster.node(PodStates.node(pod)) == null;
    return endedByItself(pod, "Failed") || lostNode || PodStates.condition(pod, "DisruptionTarget").equals("True");
  }

  private static boolean endedByItself(Pod pod, String phase) {
    return !pod.isMarkedForDeletion() && pod.getStatus() != null && phase.equals(pod.getStatus().getPhase());
  }
}
