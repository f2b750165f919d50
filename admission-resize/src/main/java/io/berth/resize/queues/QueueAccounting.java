package io.berth.resize.queues;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClass;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The live usage of all queues, kept from events of pods, PodGroups, queues and priority classes. Nodes and resource claims are needed
 * only to count GPU memory and claimed GPUs.
 *
 * <p>Events may arrive in any order and more than once. Each pod's charge is stored, and exactly that charge is taken back when the
 * pod or one of its inputs changes. A change of a pod or queue costs O(depth); a change of another object costs that for each pod
 * that depends on it.
 *
 * <p>Not thread-safe. Reading methods change nothing, so a read-write lock is enough.
 */
public final class QueueAccounting {
  /** The kind of priority classes, which decide a preemptibility that is not set. */
  public static final ResourceKind<PriorityClass> PRIORITY_CLASSES =
      new ResourceKind<>("scheduling.k8s.io", "v1", "priorityclasses", "PriorityClass", false, PriorityClass.class);

  private final QueueListener listener;
  private final QueueTree tree;
  private final PodGroups groups = new PodGroups();
  private final GpuCatalog gpus = new GpuCatalog();
  private final Map<String, Charge> charges = new LinkedHashMap<>();
  private final PodIndex byGroup = newIndex(pod -> pod.job().podGroup().isEmpty() ? List.of() : List.of(pod.job().groupKey()));
  private final PodIndex byClaim = newIndex(pod -> pod.gpus().claims());
  private final PodIndex byGpuNode = newIndex(pod -> pod.demandDependsOnNode() ? List.of(pod.node()) : List.of());

  private record Charge(QueuePod pod, String queue, QueueUsage usage) {}

  /** Creates an empty accounting. */
  public QueueAccounting() {
    this(new QueueListener() {});
  }

  /** Creates an empty accounting that notifies a listener. */
  public QueueAccounting(QueueListener listener) {
    this.listener = listener;
    this.tree = new QueueTree(listener);
  }

  /** Returns the live view of the queues and their usage. */
  public QueueTree tree() {
    return tree;
  }

  /** Returns the pod with this {@code namespace/name}, or {@code null} if it is unknown, has ended or does not use queues. */
  public @Nullable QueuePod pod(String key) {
    Charge charge = charges.get(key);
    return charge == null ? null : charge.pod();
  }

  /** Returns the queue and preemptibility of a pod, which need not be counted here. */
  public Membership membership(QueuePod pod) {
    return groups.membership(pod);
  }

  /** Returns the amounts that a pod is charged on a node. For the empty name, assumes the node with the largest GPUs. */
  public QueueAmounts demand(QueuePod pod, String node) {
    return pod.requests().plusGpus(gpus.count(pod.gpus(), node));
  }

  /** Returns the counted pods of this pod's PodGroup, or just the pod if it names none. */
  public List<QueuePod> members(QueuePod pod) {
    return pod.job().podGroup().isEmpty() ? List.of(pod) : byGroup.get(pod.job().groupKey());
  }

  /** Returns {@code minMember} of the pod's PodGroup, and at least 1. */
  public int minMember(QueuePod pod) {
    PodGroups.Group group = groups.get(pod.job().groupKey());
    return group == null ? 1 : Math.max(1, requireNonNullElse(group.spec().minMember(), 1));
  }

  /** Returns the problems of all queues and then of all PodGroups, sorted by name. */
  public List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    tree.queues().forEach(queue -> findings.addAll(queueFindings(queue.name())));
    podGroups().forEach(key -> findings.addAll(groupFindings(key)));
    return findings;
  }

  /** Returns the problems of one queue. */
  public List<Finding> queueFindings(String name) {
    return queueFindings(name, EnumSet.allOf(QueueResource.class));
  }

  /** Returns the problems of one queue, comparing only the usage of these resources with its bounds. */
  public List<Finding> queueFindings(String name, Set<QueueResource> counted) {
    QueueInfo queue = tree.queue(name);
    return queue == null ? List.of() : QueueFindings.of(queue, tree, counted);
  }

  /** Returns the problems of the PodGroup with this {@code namespace/name}. */
  public List<Finding> groupFindings(String key) {
    PodGroups.Group group = groups.get(key);
    return group == null ? List.of() : GroupFindings.of(group, byGroup.get(key), this);
  }

  /** Returns {@code namespace/name} of all PodGroups, sorted. */
  public List<String> podGroups() {
    return groups.keys().stream().sorted().toList();
  }

  /** Adds or replaces an object. Kinds that play no part in the accounting are ignored. */
  public void put(HasMetadata object, EffectiveRequests rule) {
    if (object instanceof Pod pod) {
      setPod(QueuePod.keyOf(pod), QueuePod.usesQueues(pod) ? QueuePod.of(pod, rule) : null);
    } else {
      set(object, true);
    }
  }

  /** Removes the object of this kind and name. */
  public void remove(HasMetadata object) {
    if (object instanceof Pod) {
      removePod(QueuePod.keyOf(object));
    } else {
      set(object, false);
    }
  }

  private void set(HasMetadata object, boolean exists) {
    String name = requireNonNullElse(object.getMetadata().getName(), "");
    String key = QueuePod.keyOf(object);
    if (object instanceof KaiQueue queue) {
      tree.set(name, exists ? QueueInfo.of(queue) : null);
    } else if (object instanceof KaiPodGroup group) {
      setPodGroup(key, exists ? group : null);
    } else if (object instanceof PriorityClass priority) {
      setPriorityClass(name, exists ? priority : null);
    } else if (object instanceof ResourceClaim claim && gpus.setClaim(key, exists ? claim : null)) {
      byClaim.get(key).forEach(this::putPod);
    } else if (object instanceof Node node && gpus.setNode(name, exists ? node : null)) {
      byGpuNode.get(name).forEach(this::putPod);
      byGpuNode.get("").forEach(this::putPod);
    }
  }

  /** Adds or replaces a queue. */
  public void putQueue(KaiQueue queue) {
    set(queue, true);
  }

  /** Removes a queue. Its children become orphans. */
  public void removeQueue(String name) {
    tree.set(name, null);
  }

  /** Adds or replaces a PodGroup. */
  public void putPodGroup(KaiPodGroup group) {
    set(group, true);
  }

  /** Removes a PodGroup. Its pods are no longer charged to any queue. */
  public void removePodGroup(String namespace, String name) {
    setPodGroup(namespace + "/" + name, null);
  }

  /** Adds or replaces a priority class. */
  public void putPriorityClass(PriorityClass priorityClass) {
    set(priorityClass, true);
  }

  /** Removes a priority class. */
  public void removePriorityClass(String name) {
    setPriorityClass(name, null);
  }

  /** Adds or replaces a pod. A pod that has ended is removed. */
  public void putPod(QueuePod pod) {
    setPod(pod.key(), pod);
  }

  /** Removes the pod with this {@code namespace/name}. */
  public void removePod(String key) {
    setPod(key, null);
  }

  private void setPodGroup(String key, @Nullable KaiPodGroup group) {
    if (groups.set(key, group)) {
      byGroup.get(key).forEach(this::putPod);
      listener.groupChanged(key);
    }
  }

  private void setPriorityClass(String name, @Nullable PriorityClass priorityClass) {
    if (groups.setPriority(name, priorityClass)) {
      List.copyOf(charges.values()).forEach(charge -> putPod(charge.pod()));
    }
  }

  private void setPod(String key, @Nullable QueuePod pod) {
    Charge after = pod != null && pod.counts() ? charge(pod) : null;
    Charge before = after == null ? charges.remove(key) : charges.put(key, after);
    reindex(before == null ? null : before.pod(), after == null ? null : after.pod());
    // Within one queue only the difference is applied, so that growth is never reported as a release.
    boolean sameQueue = before != null && after != null && before.queue().equals(after.queue());
    if (before != null && !sameQueue) {
      tree.add(before.queue(), QueueUsage.ZERO.minus(before.usage()));
    }
    if (after != null) {
      tree.add(after.queue(), before != null && sameQueue ? after.usage().minus(before.usage()) : after.usage());
    }
    if (before != null && (after == null || !after.pod().isIndexedLike(before.pod()))) {
      groupChanged(before.pod());
    }
    if (after != null) {
      groupChanged(after.pod());
    }
    listener.podChanged(key);
  }

  private Charge charge(QueuePod pod) {
    Membership member = membership(pod);
    QueueAmounts demand = demand(pod, pod.node());
    return new Charge(pod, member.queue(), pod.placed() ? QueueUsage.placed(demand, member.preemptible()) : QueueUsage.pending(demand));
  }

  private PodIndex newIndex(Function<QueuePod, List<String>> keysOf) {
    return new PodIndex(keysOf, key -> requireNonNull(pod(key)));
  }

  private void reindex(@Nullable QueuePod before, @Nullable QueuePod after) {
    if (before != null && after != null && after.isIndexedLike(before)) {
      return;
    }
    for (PodIndex index : List.of(byGroup, byClaim, byGpuNode)) {
      if (before != null) {
        index.remove(before);
      }
      if (after != null) {
        index.add(after);
      }
    }
  }

  private void groupChanged(QueuePod pod) {
    if (!pod.job().podGroup().isEmpty()) {
      listener.groupChanged(pod.job().groupKey());
    }
  }
}
