package io.berth.whatif.internal.workload;

import io.berth.manifests.Manifest;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.objects.internal.workloads.Jobs;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.simulator.InMemoryCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Names the workloads that have had no pod during a run, which a report on pods would not show. */
public final class IdleWorkloads {
  private static final int MOST_NAMES = 20;

  private IdleWorkloads() {}

  /**
   * Warns once for each reason.
   *
   * @param manifests the workloads to look at, among other objects
   * @param withPods returns the subjects of the workloads that have had pods
   */
  static void warn(List<Manifest> manifests, InMemoryCluster cluster, Supplier<Set<String>> withPods, Problems problems) {
    Map<String, Set<String>> byReason = new LinkedHashMap<>();
    Set<String> dumped = new HashSet<>();
    for (Manifest manifest : manifests) {
      HasMetadata given = manifest.object();
      HasMetadata stored = Workloads.isWorkload(given) ? cluster.get(given) : null;
      if (stored != null && Workloads.hasUid(given)) {
        dumped.add(manifest.subject()); // also when a manifest is applied over it
      }
      String reason = stored == null ? null : reason(stored, dumped.contains(manifest.subject()));
      if (reason != null && !given.getMetadata().getAnnotations().containsKey(Workloads.CUSTOM_SOURCE)) {
        byReason.computeIfAbsent(reason, _ -> new LinkedHashSet<>()).add(manifest.subject());
      }
    }
    Set<String> active = byReason.isEmpty() ? Set.of() : withPods.get();
    byReason.forEach((reason, subjects) -> warn(subjects.stream().filter(subject -> !active.contains(subject)).toList(), reason, problems));
  }

  /** Warns that these workloads, if there are any, give no pods for one reason. */
  public static void warn(List<String> subjects, String reason, Problems problems) {
    if (!subjects.isEmpty()) {
      String more = subjects.size() > MOST_NAMES ? " and " + (subjects.size() - MOST_NAMES) + " more" : "";
      String names = subjects.stream().limit(MOST_NAMES).collect(Collectors.joining(", ", "", more));
      problems.warning(names, new Problem(null, names, "", "no pods, since " + reason, ""));
    }
  }

  /** A dump has many workloads that are finished or scaled to zero. They have no pods on the cluster either, and wait for nothing. */
  private static @Nullable String reason(HasMetadata workload, boolean fromDump) {
    if (Objects.equals(Fields.get(workload, "spec.suspend"), true)) {
      return "the Job is suspended; set spec.suspend to false to see whether they fit";
    } else if (fromDump || OwnerReferences.controllerOf(workload) != null) {
      return null;
    } else if (workload instanceof DaemonSet) {
      int nodes = Fields.number(workload, "status.desiredNumberScheduled", 0);
      return nodes == 0 ? "the selector, affinity and tolerations admit no node" : null;
    } else if (workload instanceof Job job) {
      return Workloads.replicas(job) == 0 ? "parallelism or completions is 0" : isComplete(job) ? "the Job is complete" : null;
    }
    return Workloads.replicas(workload) == 0 ? "replicas is 0" : null;
  }

  private static boolean isComplete(Job job) {
    return Jobs.condition(job, "Complete").isPresent();
  }
}
