package io.berth.resize.queues;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.cluster.ObjectRef;
import io.berth.resize.kai.KaiPodGroup;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClass;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The PodGroups and priority classes, which together give each pod its {@link Membership}. */
final class PodGroups {
  private static final int NON_PREEMPTIBLE_PRIORITY = 100;
  private static final int FALLBACK_PRIORITY = 50;

  private final Map<String, Group> groups = new HashMap<>();
  private final Map<String, Priority> priorities = new HashMap<>();
  private int defaultPriority = FALLBACK_PRIORITY;

  record Group(ObjectRef<KaiPodGroup> ref, KaiPodGroup.Spec spec, String queue, Set<String> corePods) {
    static Group of(KaiPodGroup group) {
      KaiPodGroup.Status status = group.getStatus();
      KaiPodGroup.SchedulingState state = status == null ? null : status.schedulingState();
      List<String> core = state == null ? null : state.corePods();
      String queue = requireNonNullElse(group.getSpec().queue(), "");
      return new Group(ObjectRef.of(KaiPodGroup.KIND, group), group.getSpec(), queue, core == null ? Set.of() : new HashSet<>(core));
    }
  }

  private record Priority(int value, boolean globalDefault) {}

  @Nullable Group get(String key) {
    return groups.get(key);
  }

  Set<String> keys() {
    return groups.keySet();
  }

  /** Records a group, or its deletion, and returns whether anything has changed. */
  boolean set(String key, @Nullable KaiPodGroup object) {
    Group group = object == null ? null : Group.of(object);
    return !Objects.equals(group, group == null ? groups.remove(key) : groups.put(key, group));
  }

  /** Records a priority class, or its deletion, and returns whether anything has changed. */
  boolean setPriority(String name, @Nullable PriorityClass object) {
    Priority priority =
        object == null ? null : new Priority(requireNonNullElse(object.getValue(), 0), Boolean.TRUE.equals(object.getGlobalDefault()));
    Priority old = priority == null ? priorities.remove(name) : priorities.put(name, priority);
    defaultPriority =
        priorities.values().stream().filter(Priority::globalDefault).mapToInt(Priority::value).min().orElse(FALLBACK_PRIORITY);
    return !Objects.equals(old, priority);
  }

  /** The PodGroup decides. The pod's labels stand in where KAI would have copied them into a PodGroup. */
  Membership membership(QueuePod pod) {
    QueuePod.Job job = pod.job();
    if (job.podGroup().isEmpty()) {
      return resolve(job, false);
    }
    Group group = groups.get(job.groupKey());
    if (group == null) {
      return new Membership(job.podGroup(), true, "", true, null);
    }
    String mode = orElse(group.spec().preemptibility(), job.preemptibility());
    String priorityClass = orElse(group.spec().priorityClassName(), job.priorityClass());
    boolean core = !group.corePods().isEmpty() && group.corePods().contains(pod.name());
    return resolve(new QueuePod.Job(job.namespace(), job.podGroup(), job.groupKey(), group.queue(), mode, priorityClass), core);
  }

  private Membership resolve(QueuePod.Job job, boolean corePod) {
    return switch (job.preemptibility()) {
      case "preemptible" -> member(job, true, null);
      case "non-preemptible" -> member(job, false, null);
      case "semi-preemptible" -> member(job, !corePod, null);
      case "" -> byPriority(job);
      default -> member(job, true, "unknown preemptibility " + Finding.quote(job.preemptibility())
          + " is treated as preemptible; use preemptible, non-preemptible or semi-preemptible");
    };
  }

  private Membership byPriority(QueuePod.Job job) {
    Priority priority = priorities.get(job.priorityClass());
    boolean preemptible = (priority == null ? defaultPriority : priority.value()) < NON_PREEMPTIBLE_PRIORITY;
    if (priority != null || job.priorityClass().isEmpty()) {
      return member(job, preemptible, null);
    }
    return member(job, preemptible, "priority class " + Finding.quote(job.priorityClass()) + " does not exist, so the job is treated as "
        + (preemptible ? "preemptible" : "non-preemptible") + "; create the class or set spec.preemptibility of the PodGroup");
  }

  private static Membership member(QueuePod.Job job, boolean preemptible, @Nullable String warning) {
    return new Membership(job.podGroup(), false, job.queue(), preemptible, warning);
  }

  private static String orElse(@Nullable String value, String fallback) {
    return value == null || value.isEmpty() ? fallback : value;
  }
}
