package io.berth.opsche.snapshot.internal;

import io.berth.framework.Handle;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.objects.internal.workloads.JobState;
import io.berth.objects.internal.workloads.Jobs;
import io.berth.objects.internal.workloads.ReplicaNames;
import io.berth.opsche.snapshot.Pin;
import io.berth.opsche.snapshot.Pods;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.ReplicationController;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.node.v1.RuntimeClass;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The controllers of pods, and the replacements that they would create. Owned by the scheduler's thread. */
final class ReplacingControllers {
  static final ResourceKind<Job> JOBS = ResourceKind.of(Job.class);
  static final List<ResourceKind<?>> KINDS =
      List.of(ResourceKind.REPLICA_SETS, ResourceKind.STATEFUL_SETS, ResourceKind.REPLICATION_CONTROLLERS, JOBS);

  /** The mark of an owner or template that the berth command has derived from pods, because the input lacks it. */
  private static final String INFERRED = AnnotationKeys.INFERRED;
  private static final String REPLICA_FAILURE = "ReplicaFailure";

  /** The replacement of one version of a pod under one version of its owner, and the reasons against planning it. */
  record Prediction(PodInfo pod, @Nullable HasMetadata owner, PodInfo replacement, List<Pin> pins) {}

  private record Known(Prediction prediction, @Nullable RuntimeClass runtimeClass) {}

  private final EffectiveRequests formula;
  private final PodFacts.Cache facts;
  private final Map<String, Lister<? extends HasMetadata>> listers = new HashMap<>();
  private final Lister<RuntimeClass> runtimeClasses;
  private final Map<String, Known> predictions = new HashMap<>();

  /** Opens the watches. Jobs are watched only if their pods may move, since kube-scheduler's role does not include them. */
  ReplacingControllers(Handle handle, PodFacts.Cache facts, boolean movesJobs) {
    this.facts = facts;
    formula = handle.effectiveRequests();
    runtimeClasses = handle.lister(ReplacementNeeds.RUNTIME_CLASSES);
    KINDS.stream().filter(kind -> movesJobs || !kind.equals(JOBS)).forEach(kind -> listers.put(kind.kind(), handle.lister(kind)));
  }

  /** Returns the pod's controller, or {@code null} if it is missing, unreadable or of an unknown kind. */
  @Nullable HasMetadata of(PodInfo pod) {
    OwnerReference reference = facts.of(pod).controller();
    Lister<? extends HasMetadata> lister = reference == null ? null : listers.get(reference.getKind());
    HasMetadata owner = reference == null || lister == null ? null : lister.get(pod.namespace(), reference.getName());
    if (reference == null || owner == null || isInferred(owner.getMetadata())) {
      return null;
    }
    boolean same = agree(reference.getApiVersion(), owner.getApiVersion()) && agree(reference.getUid(), owner.getMetadata().getUid());
    return same ? owner : null;
  }

  /** Returns whether the pod has a controller of which it is not known what it does when it loses a pod. */
  boolean isOfUnknownKind(PodInfo pod) {
    OwnerReference reference = facts.of(pod).controller();
    return reference != null
        && KINDS.stream().noneMatch(kind -> kind.kind().equals(reference.getKind()) && agree(reference.getApiVersion(), kind.apiVersion()));
  }

  private static boolean agree(@Nullable String one, @Nullable String other) {
    return one == null || other == null || one.equals(other);
  }

  static boolean isInferred(@Nullable ObjectMeta metadata) {
    return !Pods.annotation(metadata, INFERRED).isEmpty();
  }

  @SuppressWarnings("ReferenceEquality") // a lister returns the same object until it changes
  Prediction predict(PodInfo pod) {
    HasMetadata owner = of(pod);
    RuntimeClass runtimeClass = Optional.ofNullable(pod.pod().getSpec().getRuntimeClassName()).map(name -> runtimeClasses.get("", name))
        .filter(found -> !isInferred(found.getMetadata())).orElse(null);
    Known known = predictions.get(pod.uid());
    if (known == null || known.prediction.pod() != pod || known.prediction.owner() != owner || known.runtimeClass != runtimeClass) {
      known = new Known(compute(pod, owner, runtimeClass), runtimeClass);
      predictions.put(pod.uid(), known);
    }
    return known.prediction;
  }

  /** Forgets the predictions for all other pods. */
  void retain(Set<String> uids) {
    predictions.keySet().retainAll(uids);
  }

  private Prediction compute(PodInfo pod, @Nullable HasMetadata owner, @Nullable RuntimeClass runtimeClass) {
    if (owner != null && !replaces(owner, pod)) {
      return new Prediction(pod, owner, pod.withNodeName(""), List.of(Pin.NOT_REPLACED));
    }
    if (hasReplicaFailure(owner)) {
      return new Prediction(pod, owner, pod.withNodeName(""), List.of(Pin.REPLICA_FAILURE));
    }
    List<Pin> pins = new ArrayList<>(owner != null && Pods.forbidsDisruption(owner.getMetadata()) ? List.of(Pin.NO_DISRUPTION) : List.of());
    PodTemplateSpec given = template(owner, pod);
    if (owner == null || given == null || given.getSpec() == null || given.getSpec().getContainers().isEmpty()
        || isInferred(given.getMetadata())) {
      pins.addAll(Pods.showsResize(pod) ? List.of(Pin.RESIZED) : List.of());
      return new Prediction(pod, owner, pod.withNodeName(""), List.copyOf(pins));
    }
    var template = new ReplacementPredictor(pod, given, isUnchanged(owner, pod));
    PodInfo replacement = template.replacement(formula, runtimeClass);
    Optional.ofNullable(template.pin()).ifPresent(pins::add);
    Pods.volumePins(replacement).stream().filter(Pin.VOLUME_CLAIM::equals).forEach(pins::add);
    return new Prediction(pod, owner, replacement, List.copyOf(pins));
  }

  private static boolean hasReplicaFailure(@Nullable HasMetadata owner) {
    if (owner instanceof ReplicaSet set && set.getStatus() != null) {
      return set.getStatus().getConditions().stream().anyMatch(it -> REPLICA_FAILURE.equals(it.getType()) && "True".equals(it.getStatus()));
    }
    return owner instanceof ReplicationController controller && controller.getStatus() != null && controller.getStatus().getConditions()
        .stream().anyMatch(it -> REPLICA_FAILURE.equals(it.getType()) && "True".equals(it.getStatus()));
  }

  /** Returns the number of pods that the pod's controller wants, or the largest number if that is unknown. */
  int replicasOf(PodInfo pod) {
    HasMetadata owner = of(pod);
    Integer replicas = null;
    if (owner instanceof ReplicaSet set && set.getSpec() != null) {
      replicas = set.getSpec().getReplicas();
    } else if (owner instanceof StatefulSet set && set.getSpec() != null) {
      replicas = set.getSpec().getReplicas();
    } else if (owner instanceof ReplicationController controller && controller.getSpec() != null) {
      replicas = controller.getSpec().getReplicas();
    }
    return Objects.requireNonNullElse(replicas, Integer.MAX_VALUE);
  }

  private static boolean replaces(HasMetadata owner, PodInfo pod) {
    if (owner.isMarkedForDeletion()) {
      return false;
    }
    if (owner instanceof StatefulSet set && set.getSpec() != null) {
      return ReplicaNames.isWantedBy(set.getSpec(), pod.name());
    }
    return !(owner instanceof Job job && job.getSpec() != null && Objects.equals(job.getSpec().getSuspend(), true));
  }

  private static @Nullable PodTemplateSpec template(@Nullable HasMetadata owner, PodInfo pod) {
    if (owner instanceof ReplicaSet set && set.getSpec() != null) {
      return set.getSpec().getTemplate();
    }
    if (owner instanceof ReplicationController controller && controller.getSpec() != null) {
      return controller.getSpec().getTemplate();
    }
    if (owner instanceof Job job && job.getSpec() != null) {
      return job.getSpec().getTemplate();
    }
    if (owner instanceof StatefulSet set && set.getSpec() != null) {
      var strategy = set.getSpec().getUpdateStrategy();
      Integer partition = strategy == null || strategy.getRollingUpdate() == null ? null : strategy.getRollingUpdate().getPartition();
      boolean keepsOldRevision = partition != null && OrderedSets.ordinal(pod) - ReplicaNames.firstOrdinalOf(set.getSpec()) < partition;
      return keepsOldRevision && !isUnchanged(set, pod) ? null : set.getSpec().getTemplate();
    }
    return null;
  }

  /** Returns whether the pod was made from the present template. A Deployment gives each template a ReplicaSet of its own. */
  private static boolean isUnchanged(HasMetadata owner, PodInfo pod) {
    if (owner instanceof StatefulSet set) {
      String revision = pod.labels().get("controller-revision-hash");
      return revision != null && set.getStatus() != null && revision.equals(set.getStatus().getUpdateRevision());
    }
    return owner instanceof Job || owner.getMetadata().getOwnerReferences().stream().anyMatch(top -> "Deployment".equals(top.getKind()));
  }

  /** Returns how many evictions the pod's Job survives; no limit for other pods. Source: pkg/controller/job, v1.38.0-rc.0. */
  static int retriesLeft(PodInfo pod, @Nullable HasMetadata owner) {
    if (!(owner instanceof Job job) || job.getSpec() == null) {
      return Integer.MAX_VALUE;
    }
    String action = JobState.actionOnDisruption(job.getSpec());
    if (!action.equals("Count")) {
      return action.equals("Ignore") ? Integer.MAX_VALUE : 0;
    }
    Integer perIndex = job.getSpec().getBackoffLimitPerIndex();
    String failures = Pods.annotation(pod.pod().getMetadata(), AnnotationKeys.INDEX_FAILURE_COUNT);
    if (perIndex != null && (failures.matches("\\d{1,9}") ? Integer.parseInt(failures) : 0) >= perIndex) {
      return 0;
    }
    int limit = Jobs.backoffLimit(job.getSpec());
    var status = job.getStatus();
    var uncounted = status == null ? null : status.getUncountedTerminatedPods();
    int failed = status == null ? 0 : Objects.requireNonNullElse(status.getFailed(), 0);
    return Math.max(0, limit - failed - (uncounted == null ? 0 : uncounted.getFailed().size()));
  }
}
