package io.berth.whatif.internal.workload;

import io.berth.manifests.Manifest;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.HashMap;
import java.util.Map;

/** The limit on the pods of all workloads. Beyond it a typing error is likelier than a cluster, and memory ends before the run does. */
public final class PodLimit {
  public static final int MOST = 1_000_000;

  private final Problems problems;
  private final Map<String, Integer> byWorkload = new HashMap<>();
  private long total;

  PodLimit(Problems problems) {
    this.problems = problems;
  }

  /** Returns false for a ReplicaSet whose pods are those of its controller. */
  public static boolean countsByItself(HasMetadata workload) {
    return !(workload instanceof ReplicaSet && OwnerReferences.controllerOf(workload) != null);
  }

  /** Returns whether the object is a Job with a run time that would end only after more pods than the limit. */
  public static boolean runsTooLong(HasMetadata object) {
    return object instanceof Job && RunTimes.isInTemplate(object)
        && Fields.number(object, "spec.completions", 0) - Fields.number(object, "status.succeeded", 0) > MOST;
  }

  /** Counts the pods of a new or changed object. Returns false after reporting that they are too many. */
  boolean admits(Manifest manifest) {
    HasMetadata object = manifest.object();
    if (!Workloads.isWorkload(object)) {
      return true;
    }
    int pods = Workloads.replicas(object);
    boolean countedWithOwner = !countsByItself(object);
    long others = countedWithOwner ? 0 : total - byWorkload.getOrDefault(manifest.subject(), 0);
    if (others + pods > MOST) {
      String what = "stands for " + pods + " pods, but the workloads of an input may add no more than " + MOST + " altogether";
      problems.error(new Problem(manifest.origin(), manifest.subject(), "", what, "lower its number"));
      return false;
    }
    if (!countedWithOwner) {
      byWorkload.put(manifest.subject(), pods);
      total = others + pods;
    }
    return true;
  }
}
