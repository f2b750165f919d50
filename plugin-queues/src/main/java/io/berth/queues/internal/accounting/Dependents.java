package io.berth.queues.internal.accounting;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.objects.internal.workloads.ControllerRef;
import io.berth.objects.internal.workloads.KindTrait;
import io.berth.objects.internal.workloads.Operators;
import io.berth.resize.queues.OwnerRef;
import io.berth.resize.queues.PodJob;
import io.berth.resize.queues.QueuePod;
import io.berth.services.internal.room.ShortcutCheck;
import io.fabric8.kubernetes.api.model.OwnerReference;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An index of the running pods that end with a leader. These are the pods that it owns, as a Spark driver owns its executors; and for a Ray
 * head, an MPI launcher or a master, all other pods of its workload. A pod that has changed is filed at the next question.
 */
public final class Dependents {
  private final Handle handle;
  private final ShortcutCheck shortcutCheck;
  private final SchedulerQueues queues;
  private final Map<Parent, Set<String>> keysByParent = new HashMap<>();
  private final Map<String, Set<Parent>> parentsByKey = new HashMap<>();
  private Set<String> changed = new HashSet<>();

  /** An owning pod or a workload, within one queue. */
  private record Parent(String queue, List<String> name) {}

  Dependents(Handle handle, ShortcutCheck shortcutCheck, SchedulerQueues queues) {
    this.handle = handle;
    this.shortcutCheck = shortcutCheck;
    this.queues = queues;
  }

  void podChanged(String key) {
    if (queues.accounting().pod(key) == null) {
      changed.remove(key);
      unfile(key);
    } else {
      changed.add(key);
    }
  }

  /** Returns the pods of its own queue that end if this one is evicted, and are not leaving anyway. It is empty unless lost work counts. */
  public List<PodInfo> of(PodInfo pod) {
    if (!queues.savesWork() || queues.counted(pod) == null) {
      return List.of();
    }
    fileChanged();
    PodJob job = queues.job(pod);
    Set<String> owned = keysOf(new Parent(job.membership().queue(), List.of(pod.uid())));
    Set<String> workers = job.role() == PodJob.Role.LEADER ? keysOf(parentOf(pod, job)) : Set.of();
    return owned.isEmpty() && workers.isEmpty() ? List.of() : Stream.concat(owned.stream(), workers.stream()).distinct()
        .map(this::counted).filter(other -> !queues.isAssumedGone(other)).map(queues::info)
        .filter(other -> !other.uid().equals(pod.uid()) && !other.terminating() && !handle.room().isVictim(other)).toList();
  }

  private Set<String> keysOf(Parent parent) {
    return keysByParent.getOrDefault(parent, Set.of());
  }

  private QueuePod counted(String key) {
    return requireNonNull(queues.accounting().pod(key));
  }

  private void fileChanged() {
    if (changed.isEmpty()) {
      return;
    }
    Set<String> later = new HashSet<>();
    for (String key : changed) {
      if (queues.isAssumedGone(counted(key))) {
        later.add(key);
      } else {
        file(key);
      }
    }
    changed = later;
    if (shortcutCheck.isOn()) {
      parentsByKey.keySet().stream().filter(key -> !queues.isAssumedGone(counted(key)))
          .forEach(key -> shortcutCheck.expectSame("the parents of " + key, parentsByKey.get(key), () -> parentsOf(key)));
    }
  }

  private void file(String key) {
    unfile(key);
    Set<Parent> parents = parentsOf(key);
    parentsByKey.put(key, parents);
    parents.forEach(parent -> keysByParent.computeIfAbsent(parent, _ -> new TreeSet<>()).add(key));
  }

  private void unfile(String key) {
    Set<Parent> parents = parentsByKey.remove(key);
    if (parents != null) {
      parents.forEach(parent -> keysByParent.computeIfPresent(parent, (_, keys) -> keys.remove(key) && keys.isEmpty() ? null : keys));
    }
  }

  /** Returns the workload of a placed pod, and the pods that own it. */
  private Set<Parent> parentsOf(String key) {
    QueuePod counted = counted(key);
    if (!counted.placed()) {
      return Set.of();
    }
    PodInfo pod = queues.info(counted);
    PodJob job = queues.accounting().job(counted);
    Stream<Parent> owningPods = Stream.ofNullable(pod.pod().getMetadata().getOwnerReferences()).flatMap(List::stream)
        .filter(owner -> "Pod".equals(owner.getKind()) && owner.getUid() != null).map(OwnerReference::getUid)
        .map(uid -> new Parent(job.membership().queue(), List.of(uid)));
    return Stream.concat(owningPods, Stream.of(parentOf(pod, job))).collect(Collectors.toUnmodifiableSet());
  }

  private static Parent parentOf(PodInfo pod, PodJob job) {
    String queue = job.membership().queue();
    OwnerRef top = job.topOwner();
    String simulated = job.topOwnerAnnotations().get(AnnotationKeys.CUSTOM_WORKLOAD); // each role has a Deployment of its own there
    if (simulated != null) {
      return new Parent(queue, List.of(pod.namespace(), simulated));
    }
    if (top != null && Operators.kindHas(top.kind(), KindTrait.SEVERAL_CONTROLLERS)) {
      return new Parent(queue, List.of(top.kind(), top.namespace(), top.name()));
    }
    String group = job.membership().podGroup();
    return new Parent(queue, List.of(pod.namespace(), group.isEmpty() ? ControllerRef.keyOrPod(pod) : group));
  }
}
