package io.berth.resize.queues;

import io.berth.objects.internal.gpus.GpuNames;
import io.berth.resize.kai.KaiPodGroup;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The settings by which pods are assigned to queues. The scheduler and the webhook must have the same. Immutable.
 *
 * <p>A pod that names a queue or a PodGroup itself is always read. Owners, the label {@code project} and the default queue give a queue
 * only to the pods of the schedulers that these rules cover.
 */
public final class JobRules {
  /** KAI's key of the queue label. */
  public static final String DEFAULT_QUEUE_LABEL = "kai.scheduler/queue";

  /** KAI's key of the label that names a node pool. */
  public static final String DEFAULT_NODE_POOL_LABEL = "kai.scheduler/node-pool";

  private static final String NAME = "[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?";
  private static final String DOMAIN = "[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?";
  private static final Pattern LABEL_KEY = Pattern.compile("(" + DOMAIN + "/)?" + NAME);
  private static final Pattern QUEUE_NAME = Pattern.compile("|" + DOMAIN);

  private final Shared shared;
  private final Map<String, Unlabelled> byScheduler;
  private final @Nullable Unlabelled otherSchedulers;

  /** The settings that all profiles must agree on. */
  private record Shared(String queueLabel, GpuNames gpuNames, String nodePoolLabel, boolean resizesCountNominatedPods) {
    void requireSame(Shared other) {
      requireSame("queueLabel", queueLabel, other.queueLabel);
      requireSame("extraResources", new TreeSet<>(gpuNames.extra()), new TreeSet<>(other.gpuNames.extra()));
      requireSame("nodePoolLabel", Finding.quote(nodePoolLabel), Finding.quote(other.nodePoolLabel));
      requireSame("resizesCountNominatedPods", resizesCountNominatedPods, other.resizesCountNominatedPods);
    }

    private static void requireSame(String argument, Object own, Object other) {
      if (!own.equals(other)) {
        throw new IllegalArgumentException(
            "all profiles share the queues, so give them the same " + argument + ", not " + own + " and " + other);
      }
    }
  }

  /** The treatment of a pod for which nothing names a queue. */
  record Unlabelled(String defaultQueue, boolean requireQueue, Set<String> tenantNamespaces) {
    boolean holds(QueuePod pod, GpuNames gpuNames) {
      return requireQueue && (!pod.isInfrastructure(gpuNames) || tenantNamespaces.contains(pod.job().namespace()));
    }
  }

  private JobRules(Shared shared, Map<String, Unlabelled> byScheduler, @Nullable Unlabelled otherSchedulers) {
    this.shared = shared;
    this.byScheduler = Map.copyOf(byScheduler);
    this.otherSchedulers = otherSchedulers;
  }

  /** Returns rules that cover all schedulers, with KAI's labels and no default queue. */
  public static JobRules defaults() {
    return of(DEFAULT_QUEUE_LABEL, "", false);
  }

  /**
   * Returns rules that cover all schedulers.
   *
   * @param queueLabel the key of the label that names a queue
   * @param defaultQueue the queue of pods for which nothing names one, or empty
   * @param requireQueue whether a pod without a queue is held. The pods of DaemonSets and system-critical pods are exempt, if they ask for
   *     no GPU and have no claim
   * @throws IllegalArgumentException if the key or the queue's name is invalid
   */
  public static JobRules of(String queueLabel, String defaultQueue, boolean requireQueue) {
    if (!LABEL_KEY.matcher(queueLabel).matches()) {
      throw new IllegalArgumentException("invalid label key " + Finding.quote(queueLabel) + "; use one such as example.com/queue");
    }
    if (!QUEUE_NAME.matcher(defaultQueue).matches()) {
      throw new IllegalArgumentException("invalid queue name " + Finding.quote(defaultQueue) + "; use the metadata.name of a Queue");
    }
    return new JobRules(new Shared(queueLabel, GpuNames.USUAL, DEFAULT_NODE_POOL_LABEL, true), Map.of(),
        new Unlabelled(defaultQueue, requireQueue, Set.of()));
  }

  /** Returns a copy in which {@code requireQueue} exempts no pod of these namespaces. */
  public JobRules withTenantNamespaces(Collection<String> namespaces) {
    UnaryOperator<Unlabelled> change = rule -> new Unlabelled(rule.defaultQueue, rule.requireQueue, Set.copyOf(namespaces));
    Map<String, Unlabelled> changed = new HashMap<>(byScheduler);
    changed.replaceAll((scheduler, rule) -> change.apply(rule));
    return new JobRules(shared, changed, otherSchedulers == null ? null : change.apply(otherSchedulers));
  }

  /** Returns a copy in which these extended resources and DRA drivers count as GPUs too, instead of the known accelerators such as TPUs. */
  public JobRules withExtraResources(Collection<String> names) {
    return new JobRules(new Shared(shared.queueLabel, GpuNames.checked(names), shared.nodePoolLabel, shared.resizesCountNominatedPods),
        byScheduler, otherSchedulers);
  }

  /**
   * Returns a copy in which this label of queues and nodes names their node pool. The empty string turns pools off.
   *
   * @throws IllegalArgumentException if the key is invalid
   */
  public JobRules withNodePoolLabel(String key) {
    if (!key.isEmpty() && !LABEL_KEY.matcher(key).matches()) {
      throw new IllegalArgumentException("invalid label key " + Finding.quote(key) + "; use one such as kai.scheduler/node-pool");
    }
    return new JobRules(new Shared(shared.queueLabel, shared.gpuNames, key, shared.resizesCountNominatedPods), byScheduler,
        otherSchedulers);
  }

  /** Returns a copy in which a resize must, or need not, leave each nominated pod its part of the limits and non-preemptible quotas. */
  public JobRules withResizesCountNominatedPods(boolean count) {
    return new JobRules(new Shared(shared.queueLabel, shared.gpuNames, shared.nodePoolLabel, count), byScheduler, otherSchedulers);
  }

  /** Returns a copy that covers only these schedulers. */
  public JobRules onlyFor(Collection<String> schedulerNames) {
    Map<String, Unlabelled> kept = new HashMap<>();
    schedulerNames.forEach(name -> kept.computeIfAbsent(name, this::unlabelled));
    return new JobRules(shared, kept, null);
  }

  /** Returns a copy that also covers these schedulers, which have no default queue and require none. */
  public JobRules withDefaultsFor(Collection<String> schedulerNames) {
    return new JobRules(shared, Map.of(), new Unlabelled("", false, Set.of())).onlyFor(schedulerNames).and(this);
  }

  /**
   * Returns rules that also cover the schedulers which {@code other} names.
   *
   * @throws IllegalArgumentException if the two differ in a setting that all schedulers share, such as the queue label
   */
  public JobRules and(JobRules other) {
    shared.requireSame(other.shared);
    Map<String, Unlabelled> both = new HashMap<>(byScheduler);
    both.putAll(other.byScheduler);
    return new JobRules(shared, both, otherSchedulers);
  }

  /** Returns the key of the label that names a queue. */
  public String queueLabel() {
    return shared.queueLabel;
  }

  String nodePoolLabel() {
    return shared.nodePoolLabel;
  }

  boolean resizesCountNominatedPods() {
    return shared.resizesCountNominatedPods;
  }

  GpuNames gpuNames() {
    return shared.gpuNames;
  }

  /** Returns the queue of this scheduler's pods for which nothing names one, or the empty string. */
  public String defaultQueue(String schedulerName) {
    Unlabelled rule = unlabelled(schedulerName);
    return rule == null ? "" : rule.defaultQueue;
  }

  /** Returns whether the pod can have a queue. Other pods need not be passed to an accounting. */
  public boolean reads(Pod pod) {
    ObjectMeta meta = pod.getMetadata();
    return unlabelled(QueuePod.schedulerOf(pod)) != null || !QueuePod.value(meta.getLabels(), queueLabel()).isEmpty()
        || !QueuePod.value(meta.getAnnotations(), KaiPodGroup.ANNOTATION).isEmpty();
  }

  @Nullable Unlabelled unlabelled(String schedulerName) {
    return byScheduler.getOrDefault(schedulerName, otherSchedulers);
  }
}
