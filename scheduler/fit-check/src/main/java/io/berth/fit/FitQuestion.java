package io.berth.fit;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElseGet;

import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.Beans;
import io.berth.objects.internal.KindConversion;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Pods to place, and the changes to suppose for them. Immutable: it keeps copies of the objects, and each {@code with} method returns a new
 * question. For a gang, give its members as the operator would create them, and its PodGroup to {@link #with}.
 */
public final class FitQuestion {
  /** The most pods that Kubernetes supports in a cluster. */
  static final int MAX_PODS = 150_000;

  private static final Duration DEFAULT_TIME_LIMIT = Duration.ofSeconds(10);

  final Subject subject;
  final List<HasMetadata> objects;
  final @Nullable Predicate<Pod> absentPods;
  final List<String> absentNodes;
  final boolean preempts;
  final Duration timeLimit;

  /** The pods that a question is about. */
  sealed interface Subject {
    record Pods(List<Pod> pods) implements Subject {}

    /** Copies of one pod. */
    sealed interface OfTemplate extends Subject {
      Pod model();
    }

    record Replicas(Pod model, int count) implements OfTemplate {}

    record Headroom(Pod model) implements OfTemplate {}
  }

  private FitQuestion(Subject subject) {
    this(subject, List.of(), null, List.of(), false, DEFAULT_TIME_LIMIT);
  }

  private FitQuestion(Subject subject, List<HasMetadata> objects, @Nullable Predicate<Pod> absentPods, List<String> absentNodes,
      boolean preempts, Duration timeLimit) {
    this.subject = subject;
    this.objects = objects;
    this.absentPods = absentPods;
    this.absentNodes = absentNodes;
    this.preempts = preempts;
    this.timeLimit = timeLimit;
  }

  /**
   * Asks where these pods would go together, the highest priority first. A pod with the name of an existing one replaces it. A pod with a
   * UID has passed admission already, and is asked about without its node and status.
   *
   * @throws IllegalArgumentException if a pod has no container, or is new and has a {@code nodeName}, which bypasses every scheduler
   */
  public static FitQuestion ofPods(Collection<Pod> pods) {
    checkCount(pods.size());
    return new FitQuestion(new Subject.Pods(pods.stream().map(FitQuestion::checkedCopy).toList()));
  }

  /** Asks where this many further pods of a template would go. They are named {@code replica-0}, {@code replica-1} and so on. */
  public static FitQuestion ofReplicas(String namespace, PodTemplateSpec template, int count) {
    checkCount(count);
    return new FitQuestion(new Subject.Replicas(model(namespace, template), count));
  }

  /**
   * Asks where the pods of a new Job, Deployment, ReplicaSet or StatefulSet would go, with the queue and the gang that it declares. For a
   * Job these are the pods that run at the same time. They are named after the workload. If it has pods already, leave them out with
   * {@link #withoutPods}, or they count too.
   *
   * @throws IllegalArgumentException for any other object
   */
  public static FitQuestion ofWorkload(HasMetadata object) {
    Workload workload = Workload.of(object).filter(found -> object.getMetadata() != null)
        .orElseThrow(() -> new IllegalArgumentException(KindConversion.describe(object) + " is not a Job, Deployment, ReplicaSet or "
            + "StatefulSet with a template; ask about pods that name it in their ownerReferences, and give it to with()"));
    checkCount(workload.size());
    Pod model = model(workload.namespace(), workload.template());
    model.getMetadata().setName(GivenObjects.nameOf(object));
    model.getMetadata().setOwnerReferences(List.of());
    return new FitQuestion(new Subject.Replicas(model, workload.size())).with(List.of(object));
  }

  /**
   * Asks how many further pods of a template would fit. The answer has those, and then the first that does not fit with its reason. Other
   * questions wait while each of them is placed; {@link #ofReplicas} gives the same number with an upper bound.
   */
  public static FitQuestion ofHeadroom(String namespace, PodTemplateSpec template) {
    return new FitQuestion(new Subject.Headroom(model(namespace, template)));
  }

  /**
   * Supposes that these objects exist, each in place of one with its name: further nodes with their ResourceSlices and CSINodes, a
   * PodGroup, claims, or a changed queue. Their kinds must be among {@link FitCheck#watches}, unless they own the pods: by the pods'
   * owner references, or as the workload whose template the question has.
   *
   * @throws IllegalArgumentException if one is a pod
   */
  public FitQuestion with(Collection<? extends HasMetadata> further) {
    if (further.stream().anyMatch(object -> ResourceKind.PODS.describes(object))) {
      throw new IllegalArgumentException("with() takes no pods; give them to ofPods()");
    }
    List<HasMetadata> all = Stream.concat(objects.stream(), further.stream().<HasMetadata>map(Beans::frozen)).toList();
    return new FitQuestion(subject, all, absentPods, absentNodes, preempts, timeLimit);
  }

  /**
   * Supposes that the matching pods are gone, with their devices and their share of their queues. Their volumes stay.
   *
   * @param which is called for each pod of the cluster, on the check's thread; it must neither block nor change the pod
   */
  public FitQuestion withoutPods(Predicate<Pod> which) {
    requireNonNull(which, "which");
    return new FitQuestion(subject, objects, absentPods == null ? which : absentPods.or(which), absentNodes, preempts, timeLimit);
  }

  /** Supposes that these nodes and their pods are gone. The pods are not placed elsewhere, unless the question is about them. */
  public FitQuestion withoutNodes(Collection<String> names) {
    List<String> all = Stream.concat(absentNodes.stream(), List.copyOf(names).stream()).distinct().toList();
    return new FitQuestion(subject, objects, absentPods, all, preempts, timeLimit);
  }

  /** Lets a pod or a gang that finds no node preempt or reclaim, by the profile's rules. The answer names the victims. */
  public FitQuestion withPreemption() {
    return new FitQuestion(subject, objects, absentPods, absentNodes, true, timeLimit);
  }

  /** Sets how long {@link FitCheck#ask} may take, with its wait for the first lists and for other questions. The default is 10 seconds. */
  public FitQuestion withTimeLimit(Duration limit) {
    if (limit.isNegative() || limit.isZero()) {
      throw new IllegalArgumentException("the time limit " + limit + " must be positive");
    }
    return new FitQuestion(subject, objects, absentPods, absentNodes, preempts, limit);
  }

  private static void checkCount(int count) {
    if (count < 0 || count > MAX_PODS) {
      throw new IllegalArgumentException("a question takes 0 to " + MAX_PODS + " pods, not " + count);
    }
  }

  private static Pod model(String namespace, PodTemplateSpec template) {
    if (Beans.isEmpty(namespace)) {
      throw new IllegalArgumentException("the template needs a namespace, which decides its LimitRanges, claims and affinities");
    }
    ObjectMeta meta = template.getMetadata() == null ? new ObjectMeta() : Beans.shallow(template.getMetadata());
    meta.setNamespace(namespace);
    meta.setName("replica");
    meta.setUid(null);
    var pod = new Pod();
    pod.setMetadata(meta);
    pod.setSpec(template.getSpec());
    return checkedCopy(pod);
  }

  private static Pod checkedCopy(Pod original) {
    Pod pod = Beans.frozen(original);
    ObjectMeta meta = requireNonNullElseGet(pod.getMetadata(), ObjectMeta::new);
    pod.setMetadata(meta);
    String name = Beans.isEmpty(meta.getName()) ? "a pod" : "pod " + meta.getName();
    if (pod.getSpec() == null || pod.getSpec().getContainers() == null || pod.getSpec().getContainers().isEmpty()) {
      throw new IllegalArgumentException(name + " has no container; give the whole spec");
    }
    if (Beans.isEmpty(meta.getUid()) && !Beans.isEmpty(pod.getSpec().getNodeName())) {
      throw new IllegalArgumentException(
          name + " has a nodeName, so no scheduler would see it; to ask about one node, select its label kubernetes.io/hostname");
    }
    return pod;
  }
}
