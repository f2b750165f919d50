package io.berth.whatif.internal.workload;

import io.berth.framework.cluster.ResourceKind;
import io.berth.manifests.Manifest;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.simulator.InMemoryCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The kinds whose controllers are simulated, and the relations between workloads and pods. */
public final class Workloads {
  static final ResourceKind<Deployment> DEPLOYMENTS = ResourceKind.of(Deployment.class);
  static final ResourceKind<DaemonSet> DAEMON_SETS = ResourceKind.of(DaemonSet.class);
  static final ResourceKind<Job> JOBS = ResourceKind.of(Job.class);

  public static final List<ResourceKind<?>> KINDS =
      List.of(DEPLOYMENTS, ResourceKind.REPLICA_SETS, ResourceKind.REPLICATION_CONTROLLERS, ResourceKind.STATEFUL_SETS, DAEMON_SETS, JOBS);

  /** The annotation of an object that was not in the input, but was derived from pods. */
  public static final String INFERRED = AnnotationKeys.INFERRED;

  /** The annotation of a Deployment that runs the pods of a custom object: that object's {@code Kind/name}. */
  public static final String CUSTOM_SOURCE = AnnotationKeys.CUSTOM_WORKLOAD;

  private static final Pattern ORDINAL = Pattern.compile("(.+)-([0-9]{1,10})");

  private static final Set<Class<?>> TYPES = KINDS.stream().map(ResourceKind::type).collect(Collectors.toUnmodifiableSet());

  private Workloads() {}

  public static boolean isWorkload(HasMetadata object) {
    return TYPES.contains(object.getClass());
  }

  /** Returns the simulated kind of this name, in any letter case. */
  public static Optional<ResourceKind<?>> kind(String name) {
    return KINDS.stream().filter(kind -> kind.kind().equalsIgnoreCase(name)).findFirst();
  }

  public static Optional<ResourceKind<?>> kind(OwnerReference owner) {
    return kind(owner.getKind()).filter(kind -> owner.getApiVersion() == null || owner.getApiVersion().equals(kind.apiVersion()));
  }

  /** Returns the simulated workload that has the kind and name of the object's controller. */
  public static @Nullable HasMetadata owner(HasMetadata object, InMemoryCluster cluster) {
    OwnerReference owner = OwnerReferences.controllerOf(object);
    ResourceKind<?> kind = owner == null ? null : kind(owner).orElse(null);
    return owner == null || kind == null ? null : cluster.get(kind, object.getMetadata().getNamespace(), owner.getName());
  }

  /** Returns the object, its workload, and that workload's Deployment, as far as they exist. */
  public static List<HasMetadata> chain(HasMetadata object, InMemoryCluster cluster) {
    HasMetadata owner = owner(object, cluster);
    HasMetadata top = owner instanceof ReplicaSet ? owner(owner, cluster) : null;
    return Stream.of(object, owner, top).filter(Objects::nonNull).toList();
  }

  /** Returns the last object of the {@link #chain}. */
  public static HasMetadata root(HasMetadata object, InMemoryCluster cluster) {
    List<HasMetadata> chain = chain(object, cluster);
    return chain.get(chain.size() - 1);
  }

  /** Returns a workload's pod template. */
  public static PodTemplateSpec template(HasMetadata workload) {
    return (PodTemplateSpec) Objects.requireNonNull(Fields.get(workload, "spec.template"));
  }

  /** Returns the spec in the object's pod template, if there is one. */
  public static @Nullable PodSpec templateSpec(@Nullable HasMetadata object) {
    return Fields.get(object, "spec.template.spec") instanceof PodSpec spec ? spec : null;
  }

  /** Returns the most pods that a workload other than a DaemonSet asks for at a time. */
  public static int replicas(HasMetadata workload) {
    return workload instanceof Job
        ? Math.min(Fields.number(workload, "spec.parallelism", 1), Fields.number(workload, "spec.completions", Integer.MAX_VALUE))
        : Fields.number(workload, "spec.replicas", 1);
  }

  /** Returns whether a StatefulSet asks for a pod of this name. */
  public static boolean isOrdinal(String namespace, String pod, InMemoryCluster cluster) {
    Matcher name = ORDINAL.matcher(pod);
    StatefulSet set = name.matches() ? cluster.get(ResourceKind.STATEFUL_SETS, namespace, name.group(1)) : null;
    long index = set == null ? -1 : Long.parseLong(name.group(2)) - Fields.number(set, "spec.ordinals.start", 0);
    return set != null && index >= 0 && index < replicas(set);
  }

  /** Returns a StatefulSet that does not wait for one pod before it creates the next, and other manifests as they are. */
  public static Manifest unordered(Manifest manifest) {
    return manifest.object() instanceof StatefulSet set
        ? new Manifest(withPolicy(set, "Parallel"), manifest.origin())
        : manifest;
  }

  /** Returns a copy with this {@code podManagementPolicy}. */
  public static StatefulSet withPolicy(StatefulSet set, String policy) {
    return Fields.with(set, "spec.podManagementPolicy", policy);
  }

  /** Returns {@code namespace/name}, or the name of an object without a namespace. */
  public static String key(HasMetadata object) {
    String namespace = object.getMetadata().getNamespace();
    return (namespace == null ? "" : namespace + "/") + object.getMetadata().getName();
  }

  /** Returns the kind and the {@link #key}, as {@link Manifest#subject} does. */
  public static String subject(HasMetadata object) {
    return object.getKind() + " " + key(object);
  }

  /** Returns a test for the names that match a name in which a star stands for any letters. */
  public static Predicate<String> namesLike(String name) {
    return Pattern.compile(Stream.of(name.split("\\*", -1)).map(Pattern::quote).collect(Collectors.joining(".*"))).asMatchPredicate();
  }

  public static boolean hasUid(HasMetadata object) {
    return !Objects.toString(object.getMetadata().getUid(), "").isEmpty();
  }

  /** Returns the subject that the user wrote: for a Deployment that stands for a custom workload, that of the workload. */
  public static String writtenSubject(Manifest manifest) {
    var meta = manifest.object().getMetadata();
    String custom = meta.getAnnotations() == null ? null : meta.getAnnotations().get(CUSTOM_SOURCE);
    return custom == null ? manifest.subject() : custom.replace("/", " " + meta.getNamespace() + "/");
  }

  /** Returns whether a kubelet runs the pod from a file. */
  public static boolean isStatic(Pod pod) {
    return pod.getMetadata().getAnnotations().containsKey(AnnotationKeys.MIRROR_POD);
  }

  /** Returns whether the pod exists because its node does: a static pod, or a DaemonSet's. */
  public static boolean isNodeAgent(Pod pod) {
    return isStatic(pod) || Owner.of(pod).filter(owner -> owner.kind().equals("DaemonSet")).isPresent();
  }
}
