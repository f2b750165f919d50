package io.berth.services.internal.room;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.objects.internal.ObjectTimes;
import io.berth.objects.internal.workloads.JobState;
import io.berth.objects.internal.workloads.LeaderWorkerSetPods;
import io.berth.objects.internal.workloads.LongRunning;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.objects.internal.workloads.RayPods;
import io.berth.objects.internal.workloads.ReplicaNames;
import io.berth.services.internal.base.FitCheckLink;
import io.berth.services.internal.base.WatchedJobs;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Predicts what the controllers of pods are about to do, from the objects that a scheduler may read. Any owner of ReplicaSets, such as an
 * Argo Rollout, counts as a Deployment.
 */
public final class PodControllers {
  /** The kinds that a plugin which calls {@link #of} must list as optional. */
  public static final Set<ResourceKind<?>> KINDS = Set.of(ResourceKind.REPLICA_SETS, ResourceKind.STATEFUL_SETS);

  /** A rollback gives an old ReplicaSet the highest revision. One that is written by hand has none. */
  private static final Comparator<ReplicaSet> OLDEST_FIRST =
      Comparator.comparingLong(PodControllers::revisionOf).thenComparing(PodControllers::creationOf);

  private final Handle handle;
  /** In the gap of {@code Recreate}, no ReplicaSet shows the pods that a Deployment wants. */
  private final WatchedGoals<Deployment, Goal> deployments;
  private final WatchedGoals<DaemonSet, DaemonGoal> daemonSets;
  private final Informer<ReplicaSet> replicaSets;
  private final Lister<StatefulSet> statefulSets;
  private final Lister<Node> nodes;
  /** The ReplicaSets of each Deployment by name, by the Deployment's {@code namespace/name}. */
  private final Map<String, Map<String, ReplicaSet>> revisions = new HashMap<>();
  /** By the UID of a ReplicaSet. */
  private final Map<String, Steps> latestSteps = new HashMap<>();
  private boolean readsDeployments;

  /** The pods that a Deployment wants. {@code nextPod} is as in {@link NextPods}, and {@code null} while the rollout is paused. */
  private record Goal(int replicas, @Nullable PodSpec nextPod) {
    static Optional<Goal> of(Deployment deployment) {
      return Optional.ofNullable(deployment.getSpec())
          .map(spec -> new Goal(deployment.isMarkedForDeletion() ? 0 : requireNonNullElse(spec.getReplicas(), 1),
              requireNonNullElse(spec.getPaused(), false) ? null : NextPods.of(spec.getTemplate())));
    }
  }

  /**
   * A series of steps of a rollout: a pod gets a node, or a rollback makes its revision the latest again. Only the first ten minutes of a
   * series count as progress, since a pod whose binding keeps failing gets a node again and again. A pause ends the series.
   */
  private record Steps(Instant first, Instant last) {
    private static final Duration LONGEST = Duration.ofMinutes(10);

    static Steps at(Instant time) {
      return new Steps(time, time);
    }

    Steps then(Steps next) {
      return next.first.isAfter(last.plus(ComingRoom.PATIENCE)) ? next : new Steps(first, next.last);
    }

    Instant lastProgress() {
      return Collections.min(List.of(last, first.plus(LONGEST)));
    }
  }

  /**
   * The identity that a pod of a service shares with its replacement.
   *
   * @param service words such as {@code Deployment team/llm}
   * @param position the name of a StatefulSet's pod; that of a Deployment, whose pods stand in for each other; or a DaemonSet's node
   */
  public record Replica(String service, String position) {
    /** Returns whether both belong to one StatefulSet, outside of a LeaderWorkerSet. */
    public boolean sharesStatefulSetWith(Replica other) {
      return service.equals(other.service) && service.startsWith("StatefulSet ");
    }
  }

  private PodControllers(Handle handle) {
    this.handle = handle;
    deployments = new WatchedGoals<>(handle, Deployment.class, Goal::of);
    daemonSets = new WatchedGoals<>(handle, DaemonSet.class, set -> Optional.of(DaemonGoal.of(set)));
    replicaSets = handle.informer(ResourceKind.REPLICA_SETS);
    statefulSets = handle.lister(ResourceKind.STATEFUL_SETS);
    nodes = handle.lister(ResourceKind.NODES);
    FitCheckLink fitCheck = FitCheckLink.of(handle);
    replicaSets.addHandler(new ResourceEventHandler<>() {
      @Override
      public void onAdd(ReplicaSet set) {
        deploymentOf(set).ifPresent(name -> revisions.computeIfAbsent(name, key -> new TreeMap<>()).put(set.getMetadata().getName(), set));
        if (readsDeployments && OwnerReferences.hasControllerOfKind(set, "Deployment") && !fitCheck.isStarted()) {
          deployments.watch();
        }
      }

      @Override
      public void onUpdate(ReplicaSet before, ReplicaSet after) {
        forget(before);
        onAdd(after);
        if (revisionOf(after) > revisionOf(before)) {
          latestSteps.put(after.getMetadata().getUid(), Steps.at(handle.timers().now()));
        }
      }

      @Override
      public void onDelete(ReplicaSet set, boolean finalStateUnknown) {
        forget(set);
        latestSteps.remove(set.getMetadata().getUid());
      }
    });
  }

  /** Returns the instance of the handle's scheduler. The first call opens watches, so make it while plugins are created. */
  public static PodControllers of(Handle handle) {
    return handle.shared(PodControllers.class, () -> new PodControllers(handle));
  }

  /** Has Deployments watched too, which kube-scheduler's role does not allow. Call it while plugins are created. */
  public void readDeployments() {
    readsDeployments = true;
  }

  private void forget(ReplicaSet set) {
    deploymentOf(set).ifPresent(name -> revisions.computeIfPresent(name, (key, sets) -> {
      sets.remove(set.getMetadata().getName());
      return sets.isEmpty() ? null : sets;
    }));
  }

  private static Optional<String> deploymentOf(ReplicaSet set) {
    return Optional.ofNullable(OwnerReferences.controllerOf(set)).map(owner -> set.getMetadata().getNamespace() + "/" + owner.getName());
  }

  /** The watch may show a pod before its ReplicaSet. */
  private Optional<String> deploymentOf(PodInfo pod) {
    ReplicaSet set = replicaSetOf(pod);
    return set != null ? deploymentOf(set) : ReplicaNames.deploymentOf(pod.pod()).map(name -> pod.namespace() + "/" + name);
  }

  /**
   * Returns the identity of a pod of a StatefulSet, Deployment or LeaderWorkerSet, or else {@code null}. A simulation lets Deployments run
   * the pods of training jobs and of Ray too. Those are no replicas.
   */
  public @Nullable Replica replicaOf(PodInfo pod) {
    OwnerReference owner = LongRunning.restartsAlways(pod) && !RayPods.isInCluster(pod) ? OwnerReferences.controllerOf(pod.pod()) : null;
    Replica replica = owner == null ? null : switch (String.valueOf(owner.getKind())) {
      case "StatefulSet" -> new Replica("StatefulSet " + pod.namespace() + "/" + owner.getName(), pod.name());
      case "ReplicaSet" -> deploymentOf(pod).map(name -> new Replica("Deployment " + name, name)).orElse(null);
      default -> null;
    };
    String parent = pod.labels().get(LeaderWorkerSetPods.NAME_LABEL);
    return replica == null || parent == null ? replica : new Replica("LeaderWorkerSet " + pod.namespace() + "/" + parent, replica.position);
  }

  /** Returns the identity of a DaemonSet's pod that has its node, or of a system-critical replica, or else {@code null}. */
  public @Nullable Replica systemReplicaOf(PodInfo pod) {
    if (!isDaemon(pod)) {
      return pod.isSystemCritical() ? replicaOf(pod) : null;
    }
    return pod.nodeName().isEmpty() ? null : new Replica("DaemonSet " + daemonSetOf(pod), pod.nodeName());
  }

  /** Returns whether a pod, with or without a node, is one of those of this {@link Replica#service}. */
  public boolean isSystemPodOf(String service, PodInfo pod) {
    Replica replica = systemReplicaOf(pod);
    return isDaemon(pod) ? service.equals("DaemonSet " + daemonSetOf(pod)) : replica != null && replica.service.equals(service);
  }

  private static String daemonSetOf(PodInfo pod) {
    return pod.namespace() + "/" + requireNonNull(OwnerReferences.controllerOf(pod.pod())).getName();
  }

  /** Has DaemonSets watched from now on, if the pod belongs to one. kube-scheduler's role does not allow that. */
  public void readDaemonSetOf(PodInfo pod) {
    if (isDaemon(pod)) {
      daemonSets.watch();
    }
  }

  private boolean isWantedByDaemonSet(PodInfo pod) {
    Node node = nodes.get("", pod.nodeName());
    DaemonGoal goal = daemonSets.goalOf(daemonSetOf(pod));
    return node != null && (goal == null ? !daemonSets.isComplete() : goal.wantsPodOn(NodeInfo.of(node), handle.featureGates()));
  }

  /** Returns the index of the pod's group in its LeaderWorkerSet, or {@code null}. */
  public static @Nullable String groupIndexOf(PodInfo pod) {
    return pod.labels().get(LeaderWorkerSetPods.GROUP_INDEX_LABEL);
  }

  /** Returns how many pods the service wants in the position that this pod has or had. An owner that cannot be read wants all of them. */
  public int wantedIn(Replica replica, PodInfo pod) {
    OwnerReference owner = requireNonNull(OwnerReferences.controllerOf(pod.pod()));
    if ("StatefulSet".equals(owner.getKind())) {
      return isWantedByStatefulSet(pod, owner) ? 1 : 0;
    }
    if (isDaemon(pod)) {
      return isWantedByDaemonSet(pod) ? 1 : 0;
    }
    return replicaSets.isAvailable() ? desiredReplicasOf(replica.position, replicaSetOf(pod)) : Integer.MAX_VALUE;
  }

  private int desiredReplicasOf(String deployment, @Nullable ReplicaSet own) {
    Goal goal = goalOf(deployment, own);
    return goal == null ? notedReplicasOf(deployment, own) : goal.replicas();
  }

  /** A Rollout may take its template from a Deployment of the same name, which has no replicas. */
  private @Nullable Goal goalOf(String deployment, @Nullable ReplicaSet own) {
    return own != null && OwnerReferences.hasControllerOfKind(own, "Deployment") ? deployments.goalOf(deployment) : null;
  }

  /**
   * A Deployment notes its size on each ReplicaSet that it scales, so the note is up to date while that set has replicas. In the gap of
   * {@code Recreate}, none has. The set of the old pods was scaled last then, unless a later one was created without replicas.
   *
   * <p>For example, a service has grown from one replica to four, and is rolled back. The revived set has the latest revision at once, but
   * keeps the note 1 until the old pods have gone.
   */
  private int notedReplicasOf(String deployment, @Nullable ReplicaSet own) {
    ReplicaSet latest = revisionsOf(deployment).filter(set -> !set.isMarkedForDeletion())
        .max(Comparator.comparing((ReplicaSet set) -> !isScaledToZero(set)).thenComparing(OLDEST_FIRST)).orElse(null);
    if (latest == null) {
      return 0;
    }
    boolean isRevived = own != null && creationOf(latest).compareTo(creationOf(own)) < 0;
    boolean isInGap = isScaledToZero(latest) && (noteOn(latest) > 0 || isRevived);
    return isInGap && own != null ? noteOn(own) : Math.max(noteOn(latest), replicasOf(latest));
  }

  /**
   * Returns whether the controller of this former pod has seen that it lacks pods. A replacement that is still missing then is one that it
   * cannot create yet. The cause does not matter, and a StatefulSet shows none: a quota, or an earlier ordinal or leader that is not ready.
   */
  public boolean reportsMissingPods(Replica replica, PodInfo pod) {
    OwnerReference owner = requireNonNull(OwnerReferences.controllerOf(pod.pod()));
    if (!"StatefulSet".equals(owner.getKind())) {
      return !isDaemon(pod) && revisionsOf(replica.position).anyMatch(PodControllers::lacksPods);
    }
    return Stream.of(owner.getName(), pod.labels().getOrDefault(LeaderWorkerSetPods.NAME_LABEL, owner.getName()))
        .anyMatch(name -> lacksReadyPods(statefulSets.get(pod.namespace(), name)));
  }

  private static boolean lacksPods(ReplicaSet set) {
    return set.getStatus() != null && set.getStatus().getReplicas() != null && set.getStatus().getReplicas() < replicasOf(set);
  }

  private static boolean lacksReadyPods(@Nullable StatefulSet set) {
    return set != null && set.getSpec() != null && set.getStatus() != null && set.getStatus().getReplicas() != null
        && requireNonNullElse(set.getStatus().getReadyReplicas(), 0) < requireNonNullElse(set.getSpec().getReplicas(), 1);
  }

  /** Returns whether a claim of the pod has yet to be created from its template. */
  public static boolean awaitsClaim(PodInfo pod) {
    PodStatus status = pod.pod().getStatus();
    long wanted = pod.pod().getSpec().getResourceClaims().stream().filter(claim -> claim.getResourceClaimTemplateName() != null).count();
    return wanted > (status == null ? 0 : status.getResourceClaimStatuses().size());
  }

  /**
   * Returns the requests and claims that all pods of this pod's service are about to have, or {@code null} if they are unknown or have not
   * changed. A pod that was only resized differs from its template too, but no rollout follows.
   */
  public @Nullable PodSpec nextPodOf(Replica replica, PodInfo pod) {
    ReplicaSet own = replicaSetOf(pod);
    if (own == null) {
      return plainStatefulSetOf(pod).filter(set -> !isUpToDate(pod, set)).map(StatefulSet::getSpec).map(NextPods::of).orElse(null);
    }
    Goal goal = goalOf(replica.position, own);
    PodSpec next = goal == null ? null : goal.nextPod();
    return own.getSpec() != null && Objects.equals(next, NextPods.of(own.getSpec().getTemplate())) ? null : next;
  }

  /** The controller deletes the first pod before its status names the new revision. */
  private static boolean isUpToDate(PodInfo pod, StatefulSet set) {
    var status = set.getStatus();
    return status != null && Objects.equals(status.getUpdateRevision(), pod.labels().get("controller-revision-hash"))
        && (status.getObservedGeneration() == null || status.getObservedGeneration().equals(set.getMetadata().getGeneration()));
  }

  /** Returns the position of each pod that the service wants. Call it only if the {@linkplain #nextPodOf next pod} is known. */
  public Stream<Replica> wantedBeside(Replica replica, PodInfo pod) {
    StatefulSetSpec set = plainStatefulSetOf(pod).map(StatefulSet::getSpec).orElse(null);
    if (set == null) {
      return Collections.nCopies(wantedIn(replica, pod), replica).stream();
    }
    String prefix = requireNonNull(OwnerReferences.controllerOf(pod.pod())).getName() + "-";
    return IntStream.range(0, requireNonNullElse(set.getReplicas(), 1))
        .mapToObj(index -> new Replica(replica.service, prefix + (ReplicaNames.firstOrdinalOf(set) + index)));
  }

  private Optional<StatefulSet> plainStatefulSetOf(PodInfo pod) {
    return Optional.ofNullable(OwnerReferences.controllerOf(pod.pod()))
        .filter(owner -> "StatefulSet".equals(owner.getKind()) && !pod.labels().containsKey(LeaderWorkerSetPods.NAME_LABEL))
        .map(owner -> statefulSets.get(pod.namespace(), owner.getName())).filter(set -> !set.isMarkedForDeletion());
  }

  /** Returns whether the pending pod is one more than its Deployment wants, and the rollout has deleted no old pod for it. */
  public boolean isSurge(PodInfo pod) {
    OwnerReference owner = OwnerReferences.controllerOf(pod.pod());
    String deployment = owner == null || !"ReplicaSet".equals(owner.getKind()) ? null : deploymentOf(pod).orElse(null);
    if (owner == null || deployment == null || laterRevisionOf(pod).isPresent()) {
      return false;
    }
    ReplicaSet own = replicaSetOf(pod);
    int ready = own == null || own.getStatus() == null ? 0 : requireNonNullElse(own.getStatus().getReadyReplicas(), 0);
    int old = revisionsOf(deployment).filter(set -> !set.getMetadata().getName().equals(owner.getName()))
        .mapToInt(PodControllers::replicasOf).sum();
    return old > 0 && old + ready >= notedReplicasOf(deployment, own);
  }

  /** Returns one of the leaving pods that has the same service and position as this pod. A rollout may go on once it has gone. */
  public Optional<PodInfo> predecessorAmong(List<PodInfo> leaving, PodInfo pod) {
    Replica replica = replicaOf(pod);
    return replica == null ? Optional.empty() : leaving.stream().filter(other -> replica.equals(replicaOf(other))).findFirst();
  }

  private Stream<ReplicaSet> revisionsOf(String deployment) {
    return revisions.getOrDefault(deployment, Map.of()).values().stream();
  }

  private static int replicasOf(ReplicaSet set) {
    return set.getSpec() == null ? 1 : requireNonNullElse(set.getSpec().getReplicas(), 1);
  }

  /**
   * Returns those of the terminating pods that will be replaced only after they have gone. Any other controller creates the replacement at
   * once, so that it is among the waiting pods already. A pod whose controller is unknown does not come back, unless that is a StatefulSet
   * or a DaemonSet.
   */
  List<PodInfo> comingBackAmong(List<PodInfo> terminating, WatchedJobs jobs) {
    boolean hasDaemons = terminating.stream().anyMatch(PodControllers::isDaemon);
    List<PodInfo> waitingDaemons = !hasDaemons ? List.of()
        : handle.podWaits().stream().filter(wait -> !wait.isHeld()).map(PodWait::pod).filter(PodControllers::isDaemon).toList();
    return terminating.stream().filter(pod -> {
      OwnerReference owner = OwnerReferences.controllerOf(pod.pod());
      return owner != null && switch (String.valueOf(owner.getKind())) {
        case "StatefulSet" -> isWantedByStatefulSet(pod, owner);
        case "ReplicaSet" -> isBeingRecreated(pod);
        case "DaemonSet" -> !hasSuccessorOnNode(pod, owner, waitingDaemons);
        case "Job" -> isAwaitedByJob(pod, jobs);
        default -> false;
      };
    }).toList();
  }

  private static boolean isDaemon(PodInfo pod) {
    return OwnerReferences.hasControllerOfKind(pod.pod(), "DaemonSet");
  }

  /** With {@code maxSurge}, a DaemonSet deletes a pod only when the next one runs beside it, and replaces an evicted one at once. */
  private boolean hasSuccessorOnNode(PodInfo pod, OwnerReference owner, List<PodInfo> waiting) {
    NodeInfo node = handle.snapshot().node(pod.nodeName());
    Predicate<PodInfo> isSibling =
        other -> !other.terminating() && !other.uid().equals(pod.uid()) && owner.equals(OwnerReferences.controllerOf(other.pod()));
    return node != null && (node.pods().stream().anyMatch(isSibling)
        || waiting.stream().filter(isSibling).anyMatch(other -> other.requiredNodeAffinity().matches(node.name(), node.labels())));
  }

  /** The StatefulSet of a LeaderWorkerSet's workers is deleted with their leader. They come back if that leader does. */
  private boolean isWantedByStatefulSet(PodInfo pod, OwnerReference owner) {
    String leaders = pod.labels().get(LeaderWorkerSetPods.NAME_LABEL);
    String group = pod.labels().get(LeaderWorkerSetPods.GROUP_INDEX_LABEL);
    return (leaders == null || group == null)
        ? wantsPod(statefulSets.get(pod.namespace(), owner.getName()), pod.name())
        : wantsPod(statefulSets.get(pod.namespace(), leaders), leaders + "-" + group);
  }

  private boolean wantsPod(@Nullable StatefulSet set, String podName) {
    if (set == null || set.getSpec() == null) {
      return !statefulSets.isAvailable();
    }
    return !set.isMarkedForDeletion() && ReplicaNames.isWantedBy(set.getSpec(), podName);
  }

  /** The strategy {@code Recreate} scales all ReplicaSets of a Deployment to zero, and waits for their pods. */
  private boolean isBeingRecreated(PodInfo pod) {
    ReplicaSet set = replicaSetOf(pod);
    return set != null && !set.isMarkedForDeletion() && isScaledToZero(set)
        && otherRevisionsOf(set).allMatch(PodControllers::isScaledToZero)
        && deploymentOf(set).filter(deployment -> desiredReplicasOf(deployment, set) > 0).isPresent();
  }

  /** Returns whether the pod's Deployment still has pods of another revision, which it may be about to delete. */
  boolean isInRollout(PodInfo pod) {
    ReplicaSet set = replicaSetOf(pod);
    return set != null && otherRevisionsOf(set).anyMatch(
        other -> !isScaledToZero(other) || (other.getStatus() != null && requireNonNullElse(other.getStatus().getReplicas(), 0) > 0));
  }

  /** Returns whether the pod is of the revision that its Deployment is rolling out. */
  public boolean isNewInRollout(PodInfo pod) {
    return isInRollout(pod) && laterRevisionOf(pod).isEmpty();
  }

  /** Returns the latest revision of the pod's Deployment that has replicas, if that is later than the pod's own. */
  Optional<ReplicaSet> laterRevisionOf(PodInfo pod) {
    ReplicaSet set = replicaSetOf(pod);
    return set == null ? Optional.empty()
        : otherRevisionsOf(set).filter(other -> !isScaledToZero(other) && OLDEST_FIRST.compare(set, other) < 0).max(OLDEST_FIRST);
  }

  void notePlacement(PodInfo pod, Instant now) {
    ReplicaSet set = replicaSetOf(pod);
    if (set != null) {
      latestSteps.merge(set.getMetadata().getUid(), Steps.at(now), Steps::then);
    }
  }

  /** Returns when the rollout to this ReplicaSet has begun, or has last made progress. */
  Optional<Instant> latestStepOf(ReplicaSet set) {
    return Optional.ofNullable(latestSteps.get(set.getMetadata().getUid())).map(Steps::lastProgress).or(() -> ObjectTimes.creationOf(set));
  }

  private static String creationOf(ReplicaSet set) {
    return requireNonNullElse(set.getMetadata().getCreationTimestamp(), "");
  }

  private static long revisionOf(ReplicaSet set) {
    return numberIn(set, AnnotationKeys.ARGO_REVISION, AnnotationKeys.REVISION);
  }

  private static int noteOn(ReplicaSet set) {
    return (int) numberIn(set, AnnotationKeys.ARGO_DESIRED_REPLICAS, AnnotationKeys.DESIRED_REPLICAS);
  }

  /** Argo's key comes first, since a Rollout that was made from a Deployment copies that Deployment's last annotations to its sets. */
  private static long numberIn(ReplicaSet set, String ofRollout, String ofDeployment) {
    Map<String, String> annotations = requireNonNullElse(set.getMetadata().getAnnotations(), Map.of());
    String text = annotations.getOrDefault(ofRollout, annotations.getOrDefault(ofDeployment, ""));
    return text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
  }

  private @Nullable ReplicaSet replicaSetOf(PodInfo pod) {
    OwnerReference owner = OwnerReferences.controllerOf(pod.pod());
    return owner == null || !"ReplicaSet".equals(owner.getKind()) ? null : replicaSets.get(pod.namespace(), owner.getName());
  }

  private Stream<ReplicaSet> otherRevisionsOf(ReplicaSet set) {
    return deploymentOf(set).stream().flatMap(this::revisionsOf)
        .filter(other -> !other.getMetadata().getName().equals(set.getMetadata().getName()));
  }

  private static boolean isScaledToZero(ReplicaSet set) {
    return replicasOf(set) == 0;
  }

  private static boolean isAwaitedByJob(PodInfo pod, WatchedJobs jobs) {
    JobState job = jobs.state(WatchedJobs.jobOf(pod));
    return job != null && job.goesOn() && job.awaitsTermination();
  }
}
