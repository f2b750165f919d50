package io.berth.whatif.internal.workload;

import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.Plurals;
import io.berth.simulator.InMemoryCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A workload that lacks pods or has outdated ones, which a list of pending pods would not show.
 *
 * @param workload kind, namespace and name
 */
public record Shortfall(String workload, String reason) {
  private static final String REFUSED = "cannot create pods: ";

  public String sentence() {
    return workload + ": " + reason;
  }

  /** Returns whether admission refuses the workload's new pods. */
  public boolean isRefusal() {
    return reason.startsWith(REFUSED);
  }

  /** Returns the shortfalls of all workloads except those with the ignored subjects. */
  static List<Shortfall> findAll(InMemoryCluster cluster, PodCreator creator, SharedInformers informers, Set<String> ignored) {
    Map<String, Shortfall> found = new TreeMap<>();
    for (ResourceKind<?> kind : Workloads.KINDS) { // a ReplicaSet's refusal replaces the symptom at its Deployment
      for (HasMetadata workload : cluster.list(kind)) {
        String reason = workload.isMarkedForDeletion() ? null : reasonOf(workload, cluster, informers, creator.refusal(workload));
        if (reason != null) {
          String subject = Workloads.subject(Workloads.root(workload, cluster));
          found.put(subject, new Shortfall(subject, reason));
        }
      }
    }
    found.keySet().removeAll(ignored);
    return List.copyOf(found.values());
  }

  private static @Nullable String reasonOf(
      HasMetadata workload, InMemoryCluster cluster, SharedInformers informers, @Nullable String refusal) {
    int wanted = Workloads.replicas(workload);
    int existing = Fields.number(workload, "status.replicas", 0);
    int updated = Fields.number(workload, "status.updatedReplicas", 0);
    if (refusal != null && lacksPods(workload)) {
      return REFUSED + refusal;
    } else if (workload instanceof Deployment deployment && (updated < wanted || existing > updated)) {
      boolean paused = Objects.requireNonNullElse(deployment.getSpec().getPaused(), false);
      return rollout(paused ? "paused" : "incomplete", updated, wanted, Fields.number(workload, "status.availableReplicas", 0));
    } else if (workload instanceof Job job) {
      return JobShortfalls.reason(job, cluster, informers).orElse(null);
    } else if (workload instanceof StatefulSet set) {
      return ofStatefulSet(set, cluster, wanted, existing, updated);
    }
    return workload instanceof DaemonSet set ? ofDaemonSet(set) : null;
  }

  /** A refusal is kept until the next pod is created, although the workload may no longer want one. */
  private static boolean lacksPods(HasMetadata workload) {
    if (workload instanceof DaemonSet) {
      return Fields.number(workload, "status.updatedNumberScheduled", 0) < Fields.number(workload, "status.desiredNumberScheduled", 1);
    }
    if (workload instanceof Job) {
      int open = Fields.number(workload, "spec.completions", Integer.MAX_VALUE) - Fields.number(workload, "status.succeeded", 0);
      return Fields.number(workload, "status.active", 0) < Math.min(open, Fields.number(workload, "spec.parallelism", 1));
    }
    return Fields.number(workload, "status.replicas", 0) < Workloads.replicas(workload);
  }

  private static @Nullable String ofStatefulSet(StatefulSet set, InMemoryCluster cluster, int wanted, int existing, int updated) {
    long start = Fields.number(set, "spec.ordinals.start", 0);
    List<Pod> unready =
        LongStream.range(start, start + wanted)
            .mapToObj(i -> cluster.get(ResourceKind.PODS, set.getMetadata().getNamespace(), set.getMetadata().getName() + "-" + i))
            .filter(pod -> pod != null && (pod.isMarkedForDeletion() || !PodStates.isReady(pod)))
            .toList();
    if (unready.isEmpty()) {
      return null;
    }
    Pod awaited = unready.stream().filter(Pod::isMarkedForDeletion).findFirst().orElse(unready.get(0));
    String waits = "waits for " + awaited.getMetadata().getName();
    if (awaited.isMarkedForDeletion()) {
      return waits + " to terminate on node " + PodStates.node(awaited);
    } else if (existing != wanted) {
      return "has " + existing + " of " + Plurals.count(wanted, "pod") + ", and " + waits + " to be ready";
    }
    int due = rolls(set) ? wanted - Fields.number(set, "spec.updateStrategy.rollingUpdate.partition", 0) : 0;
    return updated < due ? rollout("incomplete", updated, due, wanted - unready.size()) : null;
  }

  private static @Nullable String ofDaemonSet(DaemonSet set) {
    int wanted = Fields.number(set, "status.desiredNumberScheduled", 0);
    int updated = Fields.number(set, "status.updatedNumberScheduled", 0);
    return rolls(set) && updated < wanted ? rollout("incomplete", updated, wanted, Fields.number(set, "status.numberAvailable", 0)) : null;
  }

  private static boolean rolls(HasMetadata set) {
    return !"OnDelete".equals(Fields.get(set, "spec.updateStrategy.type"));
  }

  private static String rollout(String state, int updated, int wanted, int available) {
    return "the rollout is " + state + ": " + updated + " of " + Plurals.count(wanted, "pod") + " updated, " + available + " available";
  }
}
