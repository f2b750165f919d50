package io.berth.whatif.internal.workload;

import io.berth.objects.internal.Beans;
import io.berth.objects.internal.defaults.PodAdmission;
import io.berth.simulator.InMemoryCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The times since which controllers have tried in vain to create pods, as behind a ResourceQuota.
 *
 * <p>A workload's wait begins with its first refusal. It ends when a pod is created and no further one is refused at that instant. For
 * example, a Job wants three pods, and a quota admits one each hour: all three have waited since the Job's creation.
 */
public final class RefusedPods {

  private final InMemoryCluster cluster;
  private final InstantSource clock;
  /** By the UID of the workload. */
  private final Map<String, Wait> waits = new LinkedHashMap<>();
  private final Map<String, Instant> lastCreations = new HashMap<>();
  private final Map<String, Instant> wantedByPod = new HashMap<>();

  /**
   * The wait of one workload.
   *
   * @param draft the pod that was refused
   * @param generation the workload's generation; a changed workload waits anew
   * @param refused whether the last attempt failed
   */
  public record Wait(Pod draft, Instant since, int replicas, long generation, boolean refused) {}

  RefusedPods(InMemoryCluster cluster, InstantSource clock) {
    this.cluster = cluster;
    this.clock = clock;
  }

  void refused(String owner, Pod draft) {
    HasMetadata workload = Workloads.owner(draft, cluster);
    Instant since = current(owner, draft).map(Wait::since).orElse(clock.instant());
    waits.put(owner, new Wait(withDefaults(draft), since, workload == null ? 1 : Workloads.replicas(workload), generation(draft), true));
  }

  /** A refused pod has not been defaulted, and one that gives only limits would be reported as asking for nothing. */
  private static Pod withDefaults(Pod draft) {
    Pod pod = Beans.shallow(draft);
    pod.setSpec(Beans.shallow(draft.getSpec()));
    PodAdmission.setDefaults(pod.getSpec());
    return pod;
  }

  void created(String owner, Pod pod) {
    current(owner, pod).ifPresentOrElse(wait -> {
      wantedByPod.put(pod.getMetadata().getUid(), wait.since);
      waits.put(owner, new Wait(pod, wait.since, wait.replicas, wait.generation, false));
    }, () -> waits.remove(owner));
    lastCreations.put(owner, clock.instant());
  }

  private Optional<Wait> current(String owner, Pod pod) {
    return Optional.ofNullable(waits.get(owner))
        .filter(wait -> wait.generation == generation(pod) && (wait.refused || clock.instant().equals(lastCreations.get(owner))));
  }

  /** Returns the generation of the pod's workload; -1 if there is none. */
  private long generation(Pod pod) {
    HasMetadata workload = Workloads.owner(pod, cluster);
    return workload == null ? -1 : Objects.requireNonNullElse(workload.getMetadata().getGeneration(), 0L);
  }

  /** Returns the first attempt to create a pod, if that was refused. */
  public Optional<Instant> wantedSince(Pod pod) {
    return Optional.ofNullable(wantedByPod.get(pod.getMetadata().getUid()));
  }

  /** Returns the waits of the workloads that have not been able to create any pod. */
  public List<Wait> withoutPods() {
    return waits.entrySet().stream().filter(entry -> !lastCreations.containsKey(entry.getKey()))
        .flatMap(entry -> current(entry.getKey(), entry.getValue().draft).stream()).toList();
  }
}
