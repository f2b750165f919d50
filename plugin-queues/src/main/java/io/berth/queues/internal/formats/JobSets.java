package io.berth.queues.internal.formats;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.objects.internal.workloads.JobSetPods;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.queues.OwnerRef;
import io.berth.services.internal.base.WatchedJobs;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The Jobs of each JobSet, as subgroups. On a JobSet, {@value KaiPodGroup#MIN_MEMBER} counts replicated jobs, each with all its Jobs and
 * their parallel pods. Jobs are watched from the first such JobSet on, at the latest.
 */
public final class JobSets {
  private final WatchedJobs jobs;
  private final Consumer<String> jobChanged;
  /** By {@code namespace/name} of the JobSet, and then by name. */
  private final Map<String, Map<String, Part>> sets = new HashMap<>();
  /** By the same keys, until a Job or a Topology changes. */
  private final Map<String, Subgroups> built = new HashMap<>();

  /** The subgroups of a JobSet's replicated jobs, and those of its Jobs by name. */
  private record Subgroups(List<PodGroupInfo> replicated, Map<String, PodGroupInfo> leaves) {}

  /** The fields of a Job that shape the gang. The annotations are those of its template in the JobSet. */
  private record Part(int pods, Map<String, String> labels, Map<String, String> annotations) {}

  /** Takes a callback for {@code namespace/name} of each Job whose pods may have another tree now. */
  public JobSets(Handle handle, Consumer<String> jobChanged) {
    this.jobChanged = jobChanged;
    jobs = WatchedJobs.of(handle);
    jobs.onObject(this::set);
  }

  /**
   * Returns the place of a Job's pod in the gang of its JobSet.
   *
   * @param needed the number of replicated jobs that the gang needs
   * @param constrain gives a Job's subgroup the topology that its annotations ask for
   */
  public PodGroupSource.Resolution resolve(OwnerRef set, String job, PodGroupInfo.Builder root, int needed,
      BiConsumer<PodGroupInfo.Builder, Map<String, String>> constrain) {
    jobs.watch();
    String key = set.namespace() + "/" + set.name();
    Map<String, Part> parts = sets.getOrDefault(key, Map.of());
    if (!parts.containsKey(job)) {
      return new PodGroupSource.Resolution.Blocked(
          "waiting for Job " + job + " of " + set + "; the scheduler needs list and watch on Jobs");
    }
    if (!built.containsKey(key)) {
      invalidate(key); // the succeeded pods of other Jobs may have been read before the JobSet was known
    }
    Subgroups subgroups = built.computeIfAbsent(key, _ -> build(parts, constrain));
    boolean allExist = parts.size() >= GroupObjects.number(requireNonNull(parts.get(job)).labels, JobSetPods.ALL_JOBS_LABEL, 0);
    root.children(subgroups.replicated, allExist ? Math.min(needed, subgroups.replicated.size()) : needed);
    return new PodGroupSource.Resolution.Member(root.build(), requireNonNull(subgroups.leaves.get(job)));
  }

  /** Builds all subgroups again, because a Topology has changed. */
  public void rebuildAll() {
    built.keySet().stream().sorted().toList().forEach(this::invalidate);
  }

  /** Has the pods of all Jobs of the JobSet with this {@code namespace/name} resolved again, also the succeeded ones. */
  public void invalidate(String key) {
    built.remove(key);
    String namespace = key.substring(0, key.indexOf('/') + 1);
    sets.getOrDefault(key, Map.of()).keySet().forEach(job -> jobChanged.accept(namespace + job));
  }

  private static Subgroups build(Map<String, Part> parts, BiConsumer<PodGroupInfo.Builder, Map<String, String>> constrain) {
    Map<String, PodGroupInfo> leaves = new HashMap<>();
    Map<String, List<String>> byReplicatedJob = new TreeMap<>();
    parts.forEach((name, part) -> {
      var leaf = PodGroupInfo.builder("Job", name).minPods(GroupObjects.number(part.annotations, KaiPodGroup.MIN_MEMBER, part.pods));
      constrain.accept(leaf, part.annotations);
      leaves.put(name, leaf.build());
      byReplicatedJob.computeIfAbsent(part.labels.getOrDefault(JobSetPods.REPLICATED_JOB_LABEL, name), _ -> new ArrayList<>()).add(name);
    });
    List<PodGroupInfo> replicated = byReplicatedJob.entrySet().stream().map(entry -> PodGroupInfo.builder("replicated job", entry.getKey())
        .children(entry.getValue().stream().map(leaves::get).toList(), GroupObjects.number(
            requireNonNull(parts.get(entry.getValue().get(0))).labels, JobSetPods.REPLICAS_LABEL, entry.getValue().size()))
        .build()).toList();
    return new Subgroups(replicated, leaves);
  }

  private static Part partOf(Job job) {
    JobSpec spec = Objects.requireNonNullElseGet(job.getSpec(), JobSpec::new);
    int pods = Math.min(requireNonNullElse(spec.getParallelism(), 1), requireNonNullElse(spec.getCompletions(), Integer.MAX_VALUE));
    return new Part(pods, job.getMetadata().getLabels(), job.getMetadata().getAnnotations());
  }

  private void set(Job job, boolean exists) {
    ObjectMeta meta = job.getMetadata();
    meta.getOwnerReferences().stream().filter(owner -> JobSetPods.KIND.equals(owner.getKind())).findFirst().ifPresent(owner -> {
      Part part = exists ? partOf(job) : null;
      String key = meta.getNamespace() + "/" + owner.getName();
      Map<String, Part> parts = sets.computeIfAbsent(key, _ -> new TreeMap<>());
      if (!Objects.equals(part, part == null ? parts.remove(meta.getName()) : parts.put(meta.getName(), part))) {
        invalidate(key);
      }
      sets.remove(key, Map.of());
    });
  }
}
