package io.berth.whatif.internal.input;

import io.berth.manifests.Inventory;
import io.berth.manifests.Manifest;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.whatif.internal.workload.Fields;
import io.berth.whatif.internal.workload.PodLimit;
import io.berth.whatif.internal.workload.Workloads;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The workloads of a dump that ask for more pods than a simulation can create. An API server accepts any number, and the user of a command
 * often cannot edit the object. So such a workload keeps the pods that it has, and the answer lists that as a guess.
 */
final class OversizedWorkloads {
  /** The pods of the largest cluster that Kubernetes supports. */
  private static final int MOST_MISSING = 150_000;

  private final Map<String, Integer> podsByOwner = new HashMap<>();

  private OversizedWorkloads(Inventory cluster) {
    cluster.all(Pod.class).stream().filter(pod -> !PodPhases.isFinished(pod)).forEach(pod -> addToController(pod, 1));
    cluster.all(ReplicaSet.class).forEach(set -> addToController(set, podsOf(set)));
  }

  /** Lowers the numbers of such workloads in the inventory, those that lack the most pods first. */
  static void shrink(Inventory cluster, Problems problems) {
    List<Manifest> live =
        cluster.manifests().stream().filter(each -> Workloads.isWorkload(each.object()) && Workloads.hasUid(each.object())).toList();
    var counts = new OversizedWorkloads(cluster);
    long total = live.stream().map(Manifest::object).filter(PodLimit::countsByItself).mapToLong(Workloads::replicas).sum();
    for (Manifest manifest : live.stream().sorted(Comparator.comparingInt((Manifest each) -> counts.missing(each.object())).reversed())
        .toList()) {
      HasMetadata workload = manifest.object();
      int missing = counts.missing(workload);
      if (missing > MOST_MISSING || (missing > 0 && total > PodLimit.MOST) || PodLimit.runsTooLong(workload)) {
        int pods = counts.podsOf(workload);
        total -= PodLimit.countsByItself(workload) ? missing : 0;
        cluster.replace(withPods(workload, pods));
        problems.guess("oversized workload", new Problem(manifest.origin(), manifest.subject(), "",
            "asks for more pods than a simulation creates", "it keeps the pods that it has (" + pods + "), and gets no further ones"));
      }
    }
  }

  private static HasMetadata withPods(HasMetadata workload, int pods) {
    if (!(workload instanceof Job)) {
      return Fields.with(workload, "spec.replicas", pods);
    }
    HasMetadata job = Fields.with(workload, "spec.parallelism", pods);
    return PodLimit.runsTooLong(job) ? Fields.with(job, "spec.completions", Fields.number(job, "status.succeeded", 0) + pods) : job;
  }

  private void addToController(HasMetadata object, int pods) {
    OwnerReference owner = OwnerReferences.controllerOf(object);
    if (owner != null) {
      podsByOwner.merge(String.valueOf(owner.getUid()), pods, Integer::sum);
    }
  }

  private int podsOf(HasMetadata workload) {
    return Workloads.hasUid(workload) ? podsByOwner.getOrDefault(workload.getMetadata().getUid(), 0) : 0;
  }

  private int missing(HasMetadata workload) {
    return Math.max(0, Workloads.replicas(workload) - podsOf(workload));
  }
}
