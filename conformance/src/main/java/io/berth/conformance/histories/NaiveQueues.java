package io.berth.conformance.histories;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.PodConditions;
import io.berth.framework.model.PodInfo;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueuePod;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rules of queues, evaluated from scratch. Only {@link #isPassedOver} asks the plugin's code. */
final class NaiveQueues {
  private final Map<String, KaiQueue.Spec> queues = new HashMap<>();
  private final Map<String, String> poolLabels = new HashMap<>();
  private final Map<String, KaiPodGroup> groups = new HashMap<>();
  private final Map<String, Pod> placed = new HashMap<>();
  private final Map<String, List<String>> pathsByUid = new HashMap<>();
  private final List<Pod> bound;
  private final QueueReader reader;
  private final NaiveGpus gpus;
  /** The accounting whose decisions are judged. Only {@link #isPassedOver} reads it. */
  private final Supplier<@Nullable QueueAccounting> judged;
  /** The pods of lost nodes that are not counted here, but that the scheduler may still count. */
  private final List<Pod> doubtful;

  NaiveQueues(Seen seen, List<PodInfo> reserved, QueueReader reader) {
    this(seen, reserved, reader, reader::schedulersAccounting);
  }

  NaiveQueues(Seen seen, List<PodInfo> reserved, QueueReader reader, Supplier<@Nullable QueueAccounting> judged) {
    this.reader = reader;
    this.judged = judged;
    this.gpus = new NaiveGpus(seen);
    seen.all(KaiQueue.KIND).forEach(queue -> queues.put(queue.getMetadata().getName(), queue.getSpec()));
    seen.all(KaiQueue.KIND).stream().filter(queue -> reader.hasNodePools() && queue.getMetadata().getLabels().containsKey(NodeSpec.DISK))
        .forEach(queue -> poolLabels.put(queue.getMetadata().getName(), queue.getMetadata().getLabels().get(NodeSpec.DISK)));
    seen.all(KaiPodGroup.KIND).forEach(group -> groups.put(ObjectRef.of(KaiPodGroup.KIND, group).key(), group));
    reserved.forEach(pod -> placed.put(pod.uid(), pod.pod()));
    bound = seen.all(ResourceKind.PODS).stream().filter(PodStates::hasNode).toList();
    bound.forEach(pod -> placed.put(pod.getMetadata().getUid(), pod));
    doubtful = placed.values().stream().filter(pod -> reader.mayBeWrittenOff(pod) && !reader.isWrittenOff(pod)).toList();
    placed.values().removeIf(reader::mayBeWrittenOff);
  }

  /** Returns why the pod's queues cannot take it, or {@code null}. The pod itself no longer counts as placed afterwards. */
  @Nullable String objection(Pod pod) {
    placed.remove(pod.getMetadata().getUid());
    if (!reader.usesQueues(pod)) {
      return null;
    }
    if (!hasUsableQueue(pod)) {
      return "no usable queue";
    }
    return NaiveShares.RESOURCES.stream().flatMap(resource -> Stream.ofNullable(excess(pod, resource))).findFirst().orElse(null);
  }

  boolean hasExistingQueue(Pod pod) {
    return queues.containsKey(queueOf(pod));
  }

  private boolean hasUsableQueue(Pod pod) {
    String leaf = queueOf(pod);
    return !path(leaf).isEmpty() && queues.values().stream().noneMatch(queue -> leaf.equals(queue.parentQueue()));
  }

  /** Returns whether the pod would pass a bound even if its queues were empty. */
  boolean passesBoundAlone(Pod pod) {
    return hasUsableQueue(pod) && path(pod).stream().anyMatch(queue -> NaiveShares.RESOURCES.stream().anyMatch(resource -> {
      KaiQueue.Share share = requireNonNull(queues.get(queue)).share(resource);
      return passes(pod, List.of(), resource, share.limit()) || (isProtected(pod) && passes(pod, List.of(), resource, share.quota()));
    }));
  }

  /** Returns a bound of the resource that the placed pods and this one would pass together, or {@code null}. */
  @Nullable String excess(Pod pod, String resource) {
    for (String queue : path(pod)) {
      KaiQueue.Share share = requireNonNull(queues.get(queue)).share(resource);
      if (passes(pod, in(queue, false), resource, share.limit())) {
        return resource + " limit of queue " + queue;
      }
      if (isProtected(pod) && passes(pod, in(queue, true), resource, share.quota())) {
        return resource + " quota of queue " + queue;
      }
    }
    return null;
  }

  private boolean passes(Pod pod, List<Pod> others, String resource, @Nullable Double bound) {
    long with = takes(Stream.concat(others.stream(), Stream.of(pod)).toList(), resource);
    return exceeds(with, bound, resource) && with > takes(others, resource);
  }

  /** Returns the node pool of the pod's queue, which is empty for the nodes that no queue names. */
  String poolOf(Pod pod) {
    return path(pod).stream().flatMap(queue -> Stream.ofNullable(poolLabels.get(queue))).findFirst().orElse("");
  }

  boolean isOutsideItsPool(Pod pod, Node node) {
    String disk = node.getMetadata().getLabels().getOrDefault(NodeSpec.DISK, "");
    return !queueOf(pod).isEmpty() && !poolOf(pod).equals(poolLabels.containsValue(disk) ? disk : "");
  }

  /** Returns whether the scheduler may rightly charge the pod's queues more than is counted here. */
  boolean isChargeUncertain(Pod pod) {
    return (gpus.mayHaveGpus(pod) && !gpus.areExact()) || hasDoubtfulPods();
  }

  boolean hasDoubtfulPods() {
    return !doubtful.isEmpty();
  }

  int priority(Pod pod) {
    return reader.priority(pod);
  }

  /** Returns whether the pod names a queue that is gone or has no root. */
  boolean isOrphan(Pod pod) {
    return !queueOf(pod).isEmpty() && path(pod).isEmpty();
  }

  /** Returns the placed orphans that are not preemptible. */
  List<Pod> protectedOrphans() {
    return placed.values().stream().filter(pod -> isOrphan(pod) && isProtected(pod)).toList();
  }

  NaiveGpus gpus() {
    return gpus;
  }

  /** Returns whether queue borders and preemptibility let the one pod preempt the other. */
  boolean mayPreempt(Pod preemptor, Pod victim) {
    if (PodStates.isSystemCritical(preemptor)) {
      return !isProtected(victim);
    }
    if (reader.isPlaceholder(victim)) {
      return true;
    }
    return reader.usesQueues(preemptor) ? queueOf(victim).equals(queueOf(preemptor)) && !isProtected(victim) : !reader.usesQueues(victim);
  }

  List<Pod> placed(Set<String> uids) {
    return uids.stream().flatMap(uid -> Stream.ofNullable(placed.get(uid))).toList();
  }

  void remove(Set<String> uids) {
    placed.keySet().removeAll(uids);
  }

  /** Returns the placed pods of the pod's PodGroup that are not terminating. */
  List<Pod> members(Pod pod) {
    return placed.values().stream().filter(other -> !other.isMarkedForDeletion() && job(other).equals(job(pod)))
        .toList();
  }

  int minMember(Pod pod) {
    KaiPodGroup group = group(pod);
    return group == null ? 1 : requireNonNullElse(group.getSpec().minMember(), 1);
  }

  Duration preemptMinRuntime(Pod pod) {
    return path(pod).stream().flatMap(queue -> Stream.ofNullable(requireNonNull(queues.get(queue)).preemptMinRuntime())).findFirst()
        .map(text -> Duration.parse("PT" + text)).orElse(Duration.ZERO);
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
    return Collections.unmodifiableList(path);
  }

  List<String> path(Pod pod) {
    return pathsByUid.computeIfAbsent(pod.getMetadata().getUid(), uid -> path(queueOf(pod)));
  }

  /** Returns whether the placed pods of a queue and its descendants are within its quotas. As in KAI, a lower limit caps a quota. */
  boolean isWithinQuota(String queue) {
    return NaiveShares.RESOURCES.stream().allMatch(resource -> isWithinQuota(queue, resource));
  }

  /** Returns the same, even if each pod is charged the most that may be right for its devices. */
  boolean isSurelyWithinQuota(String queue) {
    KaiQueue.Share share = requireNonNull(queues.get(queue)).share("gpu");
    long most = in(queue, false).stream().mapToLong(pod -> gpus.areExactFor(List.of(pod)) ? takes(pod, "gpu") : gpus.mostOf(pod)).sum();
    return isWithinQuota(queue) && !exceeds(most, share.quota(), "gpu") && !exceeds(most, share.limit(), "gpu");
  }

  /** Returns whether the pod's queue has no root, and it or one of its remaining ancestors is above a quota. */
  boolean isOrphanAboveQuota(Pod pod) {
    return isOrphan(pod) && remainingPath(pod).stream().anyMatch(queue -> {
      List<Pod> below = placed.values().stream().filter(other -> remainingPath(other).contains(queue)).toList();
      return isChargeUncertain(pod) || NaiveShares.RESOURCES.stream()
          .anyMatch(resource -> exceeds(takes(below, resource), requireNonNull(queues.get(queue)).share(resource).quota(), resource));
    });
  }

  /** Returns whether the pod may have GPUs that it borrows without a queue. It then stands like the job of a queue without a quota. */
  boolean mayBorrowWithoutQueue(Pod pod) {
    return reader.isPreemptibleWithoutQueue(pod) && !reader.isPlaceholder(pod) && gpus.mayHaveGpus(pod);
  }

  private Set<String> remainingPath(Pod pod) {
    Set<String> path = new HashSet<>();
    String name = queueOf(pod);
    while (queues.containsKey(name) && path.add(name)) {
      name = requireNonNullElse(queues.get(name).parentQueue(), "");
    }
    return path;
  }

  private boolean isWithinQuota(String queue, String resource) {
    KaiQueue.Share share = requireNonNull(queues.get(queue)).share(resource);
    long used = used(queue, resource, false);
    return !exceeds(used, share.quota(), resource) && !exceeds(used, share.limit(), resource);
  }

  /** Returns the same without CPU and memory quotas of 0, which KAI's API cannot tell from unset ones. */
  boolean isWithinQuotaOfGpuJobs(String queue) {
    KaiQueue.Spec spec = requireNonNull(queues.get(queue));
    return NaiveShares.RESOURCES.stream()
        .filter(resource -> resource.equals("gpu") || requireNonNullElse(spec.share(resource).quota(), 0.0) != 0)
        .allMatch(resource -> isWithinQuota(queue, resource));
  }

  boolean exceedsQuota(long amount, String queue, String resource) {
    return exceeds(amount, requireNonNull(queues.get(queue)).share(resource).quota(), resource);
  }

  long used(String queue, String resource, boolean protectedOnly) {
    return takes(in(queue, protectedOnly), resource);
  }

  private List<Pod> in(String queue, boolean protectedOnly) {
    return placed.values().stream().filter(pod -> path(pod).contains(queue) && (!protectedOnly || isProtected(pod))).toList();
  }

  /** Pods have their memory in MiB, and queues in 10^6 bytes. The GPUs of pods are in millionths. */
  private static boolean exceeds(long amount, @Nullable Double bound, String resource) {
    long max = bound == null ? 0 : bound.longValue();
    return max != -1
        && (resource.equals("memory") ? (amount << 20) > max * 1_000_000 : amount > max * (resource.equals("gpu") ? NaiveGpus.ONE : 1));
  }

  long takes(Pod pod, String resource) {
    return takes(List.of(pod), resource);
  }

  private long takes(List<Pod> pods, String resource) {
    if (resource.equals("gpu")) {
      return pods.stream().mapToLong(pod -> gpus.ofResource(pod, reader.takes(pod, resource))).sum() + gpus.of(pods.stream());
    }
    return pods.stream().mapToLong(pod -> reader.takes(pod, resource)).sum();
  }

  static String job(Pod pod) {
    String group = groupName(pod);
    return group == null ? pod.getMetadata().getUid() : pod.getMetadata().getNamespace() + "/" + group;
  }

  static @Nullable String groupName(Pod pod) {
    return pod.getMetadata().getAnnotations().get(KaiPodGroup.ANNOTATION);
  }

  @Nullable KaiPodGroup group(Pod pod) {
    return groups.get(pod.getMetadata().getNamespace() + "/" + groupName(pod));
  }

  String queueOf(Pod pod) {
    KaiPodGroup group = group(pod);
    return group != null ? requireNonNullElse(group.getSpec().queue(), "") : groupName(pod) == null
        ? reader.label(pod, QueueReader.QUEUE) : "";
  }

  boolean isProtected(Pod pod) {
    KaiPodGroup group = group(pod);
    String mode = group != null
        ? group.getSpec().preemptibility() : reader.usesQueues(pod) ? reader.label(pod, QueueReader.PREEMPTIBILITY) : "";
    List<String> core = Optional.ofNullable(group).map(KaiPodGroup::getStatus).map(KaiPodGroup.Status::schedulingState)
        .map(KaiPodGroup.SchedulingState::corePods).orElse(List.of());
    boolean byClass =
        (mode == null || mode.isEmpty()) && (group != null || groupName(pod) == null) && reader.jobClass(pod).orElse(0) >= 100;
    return byClass || "non-preemptible".equals(mode)
        || ("semi-preemptible".equals(mode) && (core.isEmpty() ? isInMinimum(pod) : core.contains(pod.getMetadata().getName())));
  }

  /** Returns whether the pod is among the first bound pods of its group, or the group still lacks some. */
  private boolean isInMinimum(Pod pod) {
    List<Pod> members = bound.stream().filter(other -> job(other).equals(job(pod))).toList();
    boolean isUnequal = reader.hasHadUnequalPods(job(pod), members.stream().map(this::sizeOf).toList());
    boolean mayPassOver = isUnequal || reader.hasRaisedMinimum(pod.getMetadata().getNamespace() + "/" + groupName(pod));
    List<String> passedOver =
        members.stream().filter(other -> mayPassOver && isPassedOver(other)).map(other -> other.getMetadata().getUid()).toList();
    List<String> first =
        members.stream().filter(other -> !other.isMarkedForDeletion() && !passedOver.contains(other.getMetadata().getUid()))
            .sorted(Comparator.comparing((Pod other) -> PodConditions.boundAt(other).orElse(Instant.MIN))
                .thenComparingLong(other -> reader.takes(other, "gpu")).thenComparingLong(other -> reader.takes(other, "cpu"))
                .thenComparingLong(other -> reader.takes(other, "memory")).thenComparing(other -> other.getMetadata().getName()))
            .limit(minMember(pod)).map(other -> other.getMetadata().getUid()).toList();
    return !pod.isMarkedForDeletion() && !passedOver.contains(pod.getMetadata().getUid())
        && (first.size() < minMember(pod) || first.contains(pod.getMetadata().getUid()));
  }

  /**
   * Returns whether the judged accounting keeps a bound pod out of its core. Among unequal pods, or after a raised minimum, that depends on
   * what it has seen, so it may pass a pod over. The core must still be the first of the other pods, and {@link CoreChecks} judges the pods
   * that it lets in.
   */
  private boolean isPassedOver(Pod pod) {
    QueueAccounting accounting = judged.get();
    if (accounting == null) {
      return false;
    }
    QueuePod counted = accounting.pod(ObjectRef.of(ResourceKind.PODS, pod).key());
    return counted != null && counted.uid().equals(pod.getMetadata().getUid()) && counted.placed()
        && accounting.membership(counted).preemptible();
  }

  List<Long> sizeOf(Pod pod) {
    return NaiveShares.RESOURCES.stream().map(resource -> takes(pod, resource)).toList();
  }
}
