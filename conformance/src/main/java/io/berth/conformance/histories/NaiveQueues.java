package io.berth.conformance.histories;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rules of queues, evaluated from scratch without the plugin's code. */
final class NaiveQueues {
  private final Map<String, KaiQueue.Spec> queues = new HashMap<>();
  private final Map<String, KaiPodGroup> groups = new HashMap<>();
  private final Map<String, Pod> placed = new HashMap<>();
  private final Map<String, List<String>> pathsByUid = new HashMap<>();
  private final NaiveFit reader;

  NaiveQueues(Seen seen, List<PodInfo> reserved, NaiveFit reader) {
    this.reader = reader;
    seen.all(KaiQueue.KIND).forEach(queue -> queues.put(queue.getMetadata().getName(), queue.getSpec()));
    seen.all(KaiPodGroup.KIND).forEach(group -> groups.put(ObjectRef.of(KaiPodGroup.KIND, group).key(), group));
    reserved.forEach(pod -> placed.put(pod.uid(), pod.pod()));
    seen.all(ResourceKind.PODS).stream().filter(PodStates::hasNode).forEach(pod -> placed.put(pod.getMetadata().getUid(), pod));
  }

  /** Returns why the pod's queues cannot take it, or {@code null}. The pod itself no longer counts as placed afterwards. */
  @Nullable String objection(Pod pod) {
    placed.remove(pod.getMetadata().getUid());
    if (groupName(pod) == null) {
      return null;
    }
    String leaf = queueOf(pod);
    if (path(leaf).isEmpty() || queues.values().stream().anyMatch(queue -> leaf.equals(queue.parentQueue()))) {
      return "no usable queue";
    }
    for (String queue : path(leaf)) {
      for (String resource : NaiveShares.RESOURCES) {
        KaiQueue.Share share = requireNonNull(queues.get(queue)).share(resource);
        long wanted = takes(pod, resource);
        if (wanted > 0 && exceeds(used(queue, resource, false) + wanted, share.limit(), resource)) {
          return resource + " limit of queue " + queue;
        }
        if (wanted > 0 && isProtected(pod) && exceeds(used(queue, resource, true) + wanted, share.quota(), resource)) {
          return resource + " quota of queue " + queue;
        }
      }
    }
    return null;
  }

  boolean mayEvict(Pod preemptor, Set<String> victims) {
    return victims.stream().flatMap(uid -> Stream.ofNullable(placed.get(uid))).allMatch(victim ->
        groupName(preemptor) == null ? groupName(victim) == null : queueOf(victim).equals(queueOf(preemptor)) && !isProtected(victim));
  }

  /** Returns the queue and its ancestors, or nothing if they do not end in a root. */
  List<String> path(String leaf) {
    List<String> path = new ArrayList<>();
    for (String name = leaf; !name.isEmpty(); name = requireNonNullElse(requireNonNull(queues.get(name)).parentQueue(), "")) {
      if (!queues.containsKey(name) || path.contains(name)) {
        return List.of();
      }
      path.add(name);
    }
    return path;
  }

  List<String> path(Pod pod) {
    return pathsByUid.computeIfAbsent(pod.getMetadata().getUid(), uid -> path(queueOf(pod)));
  }

  long used(String queue, String resource, boolean protectedOnly) {
    return placed.values().stream().filter(pod -> path(pod).contains(queue) && (!protectedOnly || isProtected(pod)))
        .mapToLong(pod -> takes(pod, resource)).sum();
  }

  /** Pods have their memory in MiB, and queues in 10^6 bytes. */
  private static boolean exceeds(long amount, @Nullable Double bound, String resource) {
    long max = bound == null ? 0 : bound.longValue();
    return max != -1 && (resource.equals("memory") ? (amount << 20) > max * 1_000_000 : amount > max);
  }

  private long takes(Pod pod, String resource) {
    return reader.read(pod).takes().getOrDefault(resource.equals("gpu") ? NodeSpec.GPU : resource, 0L);
  }

  static @Nullable String groupName(Pod pod) {
    return pod.getMetadata().getAnnotations().get(KaiPodGroup.ANNOTATION);
  }

  @Nullable KaiPodGroup group(Pod pod) {
    return groups.get(pod.getMetadata().getNamespace() + "/" + groupName(pod));
  }

  String queueOf(Pod pod) {
    KaiPodGroup group = group(pod);
    return group == null ? "" : requireNonNullElse(group.getSpec().queue(), "");
  }

  boolean isProtected(Pod pod) {
    KaiPodGroup group = group(pod);
    String mode = group == null ? "" : group.getSpec().preemptibility();
    List<String> core = Optional.ofNullable(group).map(KaiPodGroup::getStatus).map(KaiPodGroup.Status::schedulingState)
        .map(KaiPodGroup.SchedulingState::corePods).orElse(List.of());
    return "non-preemptible".equals(mode) || ("semi-preemptible".equals(mode) && core.contains(pod.getMetadata().getName()));
  }
}
