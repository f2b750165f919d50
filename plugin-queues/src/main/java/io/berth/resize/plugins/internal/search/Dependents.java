package io.berth.resize.plugins.internal.search;

import io.berth.framework.Handle;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.model.PodInfo;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import io.berth.resize.queues.OwnerRef;
import io.berth.resize.queues.PodJob;
import io.berth.resize.queues.QueuePod;
import io.fabric8.kubernetes.api.model.OwnerReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The running pods that end with a leader. These are the pods that it owns, as a Spark driver owns its executors; and for a Ray head, an
 * MPI launcher or a master, all other pods of its workload. Each queue's pods are read once, so this is valid for one task.
 */
final class Dependents {
  /** The kinds whose launcher and workers have different controllers. Any other top owner, such as a workflow, may run unrelated jobs. */
  private static final Set<String> WITH_SEVERAL_CONTROLLERS = Set.of("MPIJob", "JobSet", "TrainJob");

  private final SchedulerQueues queues;
  private final Handle handle;
  private final StepBudget steps;

  /** By queue, and then by the UID of an owning pod or by the workload. */
  private final Map<String, Map<Object, List<PodInfo>>> byOwner = new HashMap<>();

  Dependents(SchedulerQueues queues, Handle handle, StepBudget steps) {
    this.queues = queues;
    this.handle = handle;
    this.steps = steps;
  }

  /** Returns the pods of its own queue that end if this one is evicted, and are not leaving anyway. */
  List<PodInfo> of(PodInfo pod) {
    PodJob job = queues.job(pod);
    Map<Object, List<PodInfo>> inQueue = byOwner.computeIfAbsent(job.membership().queue(), this::read);
    List<PodInfo> owned = inQueue.getOrDefault(pod.uid(), List.of());
    List<PodInfo> workers = job.role() == PodJob.Role.LEADER ? inQueue.getOrDefault(workloadOf(pod, job), List.of()) : List.of();
    return owned.isEmpty() && workers.isEmpty() ? List.of() : Stream.concat(owned.stream(), workers.stream()).distinct()
        .filter(other -> !other.uid().equals(pod.uid()) && !other.terminating() && !handle.room().isVictim(other)).toList();
  }

  private Map<Object, List<PodInfo>> read(String queue) {
    Map<Object, List<PodInfo>> pods = new HashMap<>();
    List<QueuePod> placed = Stream.concat(queues.placed().in(queue, true), queues.placed().in(queue, false)).toList();
    steps.read(placed.size());
    for (QueuePod counted : placed) {
      PodInfo pod = queues.info(counted);
      Stream<String> owningPods = Stream.ofNullable(pod.pod().getMetadata().getOwnerReferences()).flatMap(List::stream)
          .filter(owner -> "Pod".equals(owner.getKind())).map(OwnerReference::getUid);
      Stream.concat(owningPods, Stream.of(workloadOf(pod, queues.accounting().job(counted))))
          .forEach(owner -> pods.computeIfAbsent(owner, unused -> new ArrayList<>(1)).add(pod));
    }
    return pods;
  }

  private static List<String> workloadOf(PodInfo pod, PodJob job) {
    OwnerRef top = job.topOwner();
    if (top != null && WITH_SEVERAL_CONTROLLERS.contains(top.kind())) {
      return List.of(top.kind(), top.namespace(), top.name());
    }
    String group = job.membership().podGroup();
    return List.of(pod.namespace(), group.isEmpty() ? RoomService.workloadOf(pod) : group);
  }
}
