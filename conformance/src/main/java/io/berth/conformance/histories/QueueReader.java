package io.berth.conformance.histories;

import io.berth.framework.cluster.ResourceKind;
import io.berth.queues.internal.PodQueues;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.resize.queues.QueueAccounting;
import io.berth.scenario.World;
import io.berth.scenario.internal.KnownCluster;
import io.berth.scheduler.Scheduler;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClass;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads a pod's amounts and its labels about queues without the plugin's code. Histories never change these labels. */
final class QueueReader {
  static final String QUEUE = "kai.scheduler/queue";
  static final String PREEMPTIBILITY = "kai.scheduler/preemptibility";
  static final String JOB_CLASS = "priorityClassName";
  static final List<ResourceKind<?>> OWNER_KINDS =
      List.of(ResourceKind.of(Deployment.class), ResourceKind.REPLICA_SETS, ResourceKind.STATEFUL_SETS, ResourceKind.of(Job.class));

  /** Longer than any watch lags, and than the pause before the scheduler looks at lost pods. */
  private static final Duration WRITE_OFF_LAG = Duration.ofSeconds(30);

  private final World world;
  private final NaiveFit fit;
  /** True with the reclaim policy {@code leastLostWork}. */
  final boolean savesWork;
  private final boolean nodePools;
  private final Map<String, Map<String, String>> labelsByUid = new HashMap<>();

  private final Set<String> everLost = new HashSet<>();
  private final Map<String, Set<List<Long>>> sizesByJob = new HashMap<>();
  private final Map<String, Integer> minimumByGroup = new HashMap<>();
  private final Set<String> raisedGroups = new HashSet<>();

  /** Creates a reader for amounts and labels, which depend neither on the policy nor on node pools. */
  QueueReader(World world, NaiveFit fit) {
    this(world, fit, false, false);
  }

  QueueReader(World world, NaiveFit fit, boolean savesWork, boolean nodePools) {
    this.savesWork = savesWork;
    this.nodePools = nodePools;
    this.world = world;
    this.fit = fit;
  }

  /** Returns whether the label of disks names node pools in this run. */
  boolean hasNodePools() {
    return nodePools;
  }

  /** Returns the pod's effective request for cpu in thousandths, for memory in MiB, or for the extended resource of GPUs. */
  long takes(Pod pod, String resource) {
    return fit.read(pod).takes().getOrDefault(resource.equals("gpu") ? NodeSpec.GPU : resource, 0L);
  }

  /** Returns the top owner's label, else the pod's, else the empty string. */
  String label(Pod pod, String key) {
    return labelsByUid.computeIfAbsent(pod.getMetadata().getUid(), uid -> labels(pod)).getOrDefault(key, "");
  }

  /** Returns whether a queue charges or holds the pod. */
  boolean usesQueues(Pod pod) {
    return NaiveQueues.groupName(pod) != null || !label(pod, QUEUE).isEmpty();
  }

  boolean isPlaceholder(Pod pod) {
    return savesWork && PodStates.priority(pod) < 0 && !usesQueues(pod);
  }

  /** Returns whether a queue may reclaim the GPUs of a pod that has no queue, if it has any. */
  boolean isPreemptibleWithoutQueue(Pod pod) {
    PriorityClass named = world.cluster().get(QueueAccounting.PRIORITY_CLASSES, "", label(pod, JOB_CLASS));
    String mode = label(pod, PREEMPTIBILITY);
    boolean isPreemptible = mode.isEmpty() ? named == null || named.getValue() < 100 : mode.equals("preemptible");
    return isPreemptible && !usesQueues(pod) && !PodStates.isSystemCritical(pod) && PodStates.isServedBy(world, pod, "FairShare");
  }

  /** Returns whether the node's labels and taints admit the pod. */
  boolean mayRunOn(Pod pod, Node node) {
    return NaiveWorld.objectionOfLabelsOrTaints(fit.read(pod), fit.read(node)) == null;
  }

  /** Returns the value of the class that the pod's label names, if that class exists. */
  OptionalInt jobClass(Pod pod) {
    String name = pod.getMetadata().getLabels().get(JOB_CLASS);
    PriorityClass found = name == null || !usesQueues(pod) ? null : world.cluster().get(QueueAccounting.PRIORITY_CLASSES, "", name);
    return found == null ? OptionalInt.empty() : OptionalInt.of(found.getValue());
  }

  /** Returns the priority of the pod's job. A system-critical pod keeps its own. */
  int priority(Pod pod) {
    return PodStates.isSystemCritical(pod) ? PodStates.priority(pod) : jobClass(pod).orElse(PodStates.priority(pod));
  }

  /** Records the sizes of a job's bound pods, and returns whether it has had several sizes. */
  boolean hasHadUnequalPods(String job, List<List<Long>> sizes) {
    Set<List<Long>> all = sizesByJob.computeIfAbsent(job, _ -> new HashSet<>());
    all.addAll(sizes);
    return all.size() > 1;
  }

  /** Records the minimum of the PodGroup with this {@code namespace/name}. */
  void minimumSet(String group, int minimum) {
    Integer before = minimumByGroup.put(group, minimum);
    if (before != null && before < minimum) {
      raisedGroups.add(group);
    }
  }

  boolean hasRaisedMinimum(String group) {
    return raisedGroups.contains(group);
  }

  /** Returns the accounting of the running scheduler, if that has queues. */
  @Nullable QueueAccounting schedulersAccounting() {
    Scheduler scheduler = world.scheduler();
    boolean hasQueues = world.profiles().stream().anyMatch(profile -> profile.toBuilder().isEnabled(QueueCapacity.NAME));
    return scheduler == null || !hasQueues ? null : PodQueues.accountingOf(scheduler.room());
  }

  void nodeLost(String node) {
    everLost.add(node);
  }

  /** Returns whether the pod has overrun its grace period on a node that is or was lost. */
  boolean mayBeWrittenOff(Pod pod) {
    return pod.isMarkedForDeletion() && everLost.contains(pod.getSpec().getNodeName()) && !overrunAt(pod).isAfter(world.time().now());
  }

  /** Returns whether the scheduler has had time to see that the pod's node is lost, and that its time is over. */
  boolean isWrittenOff(Pod pod) {
    Node node = mayBeWrittenOff(pod) ? world.cluster().node(pod.getSpec().getNodeName()) : null;
    return node != null && node.getSpec().getTaints().stream().anyMatch(taint -> taint.getKey().equals(QuotasTheme.UNREACHABLE)
        && Collections.max(List.of(Instant.parse(taint.getTimeAdded()), overrunAt(pod))).plus(WRITE_OFF_LAG)
            .isBefore(world.time().now()));
  }

  private static Instant overrunAt(Pod pod) {
    return Instant.parse(pod.getMetadata().getDeletionTimestamp()).plusSeconds(pod.getMetadata().getDeletionGracePeriodSeconds());
  }

  /** Returns whether the pod's queue comes from an owner that the scheduler has not been told of yet. A kind is watched on demand. */
  boolean awaitsOwner(Pod pod, KnownCluster known) {
    if (pod.getMetadata().getOwnerReferences().isEmpty() || NaiveQueues.groupName(pod) != null || label(pod, QUEUE).isEmpty()) {
      return false;
    }
    HasMetadata top = topOwner(pod);
    return !(top instanceof Pod) && known.all(ResourceKind.metadataOf(top.getApiVersion(), top.getKind())).stream()
        .noneMatch(told -> told.getMetadata().getUid().equals(top.getMetadata().getUid()));
  }

  private Map<String, String> labels(Pod pod) {
    Map<String, String> labels = new HashMap<>(pod.getMetadata().getLabels());
    if (labels.containsKey(QUEUE) || PodStates.isServedBy(world, pod, QueueCapacity.NAME)) {
      labels.putAll(topOwner(pod).getMetadata().getLabels());
    }
    return labels;
  }

  private HasMetadata topOwner(HasMetadata object) {
    for (OwnerReference reference : object.getMetadata().getOwnerReferences()) {
      for (ResourceKind<?> kind : OWNER_KINDS) {
        HasMetadata owner = world.cluster().get(kind, object.getMetadata().getNamespace(), reference.getName());
        if (owner != null && kind.kind().equals(reference.getKind())) {
          return topOwner(owner);
        }
      }
    }
    return object;
  }
}
