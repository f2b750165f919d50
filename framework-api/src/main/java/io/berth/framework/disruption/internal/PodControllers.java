package io.berth.framework.disruption.internal;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.AnnotationKeys;
import io.berth.framework.internal.JobState;
import io.berth.framework.internal.OwnerReferences;
import io.berth.framework.internal.PodAges;
import io.berth.framework.internal.WatchedJobs;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Predicts what the controllers of pods are about to do, from the objects that a scheduler may read. */
public final class PodControllers {
  public static final String LEADER_WORKER_SET_LABEL = "leaderworkerset.sigs.k8s.io/name";
  /** The kinds that a plugin which calls {@link #of} must list as optional. */
  public static final Set<ResourceKind<?>> KINDS = Set.of(ResourceKind.REPLICA_SETS, ResourceKind.STATEFUL_SETS);

  private static final String GROUP_INDEX_LABEL = "leaderworkerset.sigs.k8s.io/group-index";
  private static final Pattern ORDINAL = Pattern.compile(".*-(\\d{1,9})");
  /** A rollback gives an old ReplicaSet the highest revision. One that is written by hand has none. */
  private static final Comparator<ReplicaSet> OLDEST_FIRST =
      Comparator.comparingLong((ReplicaSet set) -> numberIn(set, AnnotationKeys.REVISION))
          .thenComparing(set -> requireNonNullElse(set.getMetadata().getCreationTimestamp(), ""));

  private final Informer<ReplicaSet> replicaSets;
  private final Lister<StatefulSet> statefulSets;
  /** The ReplicaSets of each Deployment by name, by the Deployment's {@code namespace/name}. */
  private final Map<String, Map<String, ReplicaSet>> revisions = new HashMap<>();
  /** By the UID of a ReplicaSet. */
  private final Map<String, Steps> latestSteps = new HashMap<>();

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
   * @param position the name of a StatefulSet's pod; or that of a Deployment, whose pods stand in for each other
   */
  public record Replica(String service, String position) {}

  private PodControllers(Handle handle) {
    replicaSets = handle.informer(ResourceKind.REPLICA_SETS);
    statefulSets = handle.lister(ResourceKind.STATEFUL_SETS);
    replicaSets.addHandler(new ResourceEventHandler<>() {
      @Override
      public void onAdd(ReplicaSet set) {
        deploymentOf(set).ifPresent(name -> revisions.computeIfAbsent(name, key -> new TreeMap<>()).put(set.getMetadata().getName(), set));
      }

      @Override
      public void onUpdate(ReplicaSet before, ReplicaSet after) {
        forget(before);
        onAdd(after);
        if (numberIn(after, AnnotationKeys.REVISION) > numberIn(before, AnnotationKeys.REVISION)) {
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

  private void forget(ReplicaSet set) {
    deploymentOf(set).ifPresent(name -> revisions.computeIfPresent(name, (key, sets) -> {
      sets.remove(set.getMetadata().getName());
      return sets.isEmpty() ? null : sets;
    }));
  }

  private static Optional<String> deploymentOf(ReplicaSet set) {
    return Optional.ofNullable(OwnerReferences.controllerOf(set)).map(owner -> set.getMetadata().getNamespace() + "/" + owner.getName());
  }

  /** The watch may show a pod before its ReplicaSet. The name of that set is the name of its Deployment and the hash of its template. */
  private Optional<String> deploymentOf(PodInfo pod, OwnerReference owner) {
    ReplicaSet set = replicaSetOf(pod);
    if (set != null) {
      return deploymentOf(set);
    }
    String hash = "-" + pod.labels().get("pod-template-hash");
    return Optional.of(pod.namespace() + "/" + owner.getName()).filter(name -> name.endsWith(hash))
        .map(name -> name.substring(0, name.length() - hash.length()));
  }

  /** Returns the identity of a pod of a StatefulSet, Deployment or LeaderWorkerSet, or else {@code null}. */
  public @Nullable Replica replicaOf(PodInfo pod) {
    OwnerReference owner = OwnerReferences.controllerOf(pod.pod());
    Replica replica = owner == null ? null : switch (String.valueOf(owner.getKind())) {
      case "StatefulSet" -> new Replica("StatefulSet " + pod.namespace() + "/" + owner.getName(), pod.name());
      case "ReplicaSet" -> deploymentOf(pod, owner).map(name -> new Replica("Deployment " + name, name)).orElse(null);
      default -> null;
    };
    String parent = pod.labels().get(LEADER_WORKER_SET_LABEL);
    return replica == null || parent == null ? replica : new Replica("LeaderWorkerSet " + pod.namespace() + "/" + parent, replica.position);
  }

  /** Returns the index of the pod's group in its LeaderWorkerSet, or {@code null}. */
  public static @Nullable String groupIndexOf(PodInfo pod) {
    return pod.labels().get(GROUP_INDEX_LABEL);
  }

  /** Returns how many pods the service wants in the position that this pod has or had. An owner that cannot be read wants all of them. */
  public int wantedIn(Replica replica, PodInfo pod) {
    OwnerReference owner = requireNonNull(OwnerReferences.controllerOf(pod.pod()));
    if ("StatefulSet".equals(owner.getKind())) {
      return isWantedByStatefulSet(pod, owner) ? 1 : 0;
    }
    return replicaSets.isAvailable() ? desiredReplicasOf(replica.position) : Integer.MAX_VALUE;
  }

  /** The note on a ReplicaSet is up to date while that set has replicas. In the gap of {@code Recreate}, the latest set has the last one. */
  private int desiredReplicasOf(String deployment) {
    return revisionsOf(deployment).filter(set -> !set.isMarkedForDeletion())
        .max(Comparator.comparing((ReplicaSet set) -> !isScaledToZero(set)).thenComparing(OLDEST_FIRST))
        .map(set -> Math.max((int) numberIn(set, AnnotationKeys.DESIRED_REPLICAS), replicasOf(set))).orElse(0);
  }

  /** Returns whether the pending pod is one more than its Deployment wants, and the rollout has deleted no old pod for it. */
  public boolean isSurge(PodInfo pod) {
    OwnerReference owner = OwnerReferences.controllerOf(pod.pod());
    String deployment = owner == null || !"ReplicaSet".equals(owner.getKind()) ? null : deploymentOf(pod, owner).orElse(null);
    if (owner == null || deployment == null || laterRevisionOf(pod).isPresent()) {
      return false;
    }
    ReplicaSet own = replicaSetOf(pod);
    int ready = own == null || own.getStatus() == null ? 0 : requireNonNullElse(own.getStatus().getReadyReplicas(), 0);
    int old = revisionsOf(deployment).filter(set -> !set.getMetadata().getName().equals(owner.getName()))
        .mapToInt(PodControllers::replicasOf).sum();
    return old > 0 && old + ready >= desiredReplicasOf(deployment);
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
   * once, so that it is among the waiting pods already. A pod whose controller is unknown does not come back, unless that is a StatefulSet.
   */
  List<PodInfo> comingBackAmong(List<PodInfo> terminating, WatchedJobs jobs) {
    return terminating.stream().filter(pod -> {
      OwnerReference owner = OwnerReferences.controllerOf(pod.pod());
      return owner != null && switch (String.valueOf(owner.getKind())) {
        case "StatefulSet" -> isWantedByStatefulSet(pod, owner);
        case "ReplicaSet" -> isBeingRecreated(pod);
        case "Job" -> isAwaitedByJob(pod, jobs);
        default -> false;
      };
    }).toList();
  }

  /** The StatefulSet of a LeaderWorkerSet's workers is deleted with their leader. They come back if that leader does. */
  private boolean isWantedByStatefulSet(PodInfo pod, OwnerReference owner) {
    String leaders = pod.labels().get(LEADER_WORKER_SET_LABEL);
    String group = pod.labels().get(GROUP_INDEX_LABEL);
    return (leaders == null || group == null)
        ? wantsPod(statefulSets.get(pod.namespace(), owner.getName()), pod.name())
        : wantsPod(statefulSets.get(pod.namespace(), leaders), leaders + "-" + group);
  }

  private boolean wantsPod(@Nullable StatefulSet set, String podName) {
    if (set == null || set.getSpec() == null) {
      return !statefulSets.isAvailable();
    }
    Matcher name = ORDINAL.matcher(podName);
    int first = set.getSpec().getOrdinals() == null ? 0 : requireNonNullElse(set.getSpec().getOrdinals().getStart(), 0);
    int position = name.matches() ? Integer.parseInt(name.group(1)) - first : -1;
    return !set.isMarkedForDeletion() && position >= 0 && position < requireNonNullElse(set.getSpec().getReplicas(), 1);
  }

  /**
   * The strategy {@code Recreate} scales all ReplicaSets of a Deployment to zero, and waits for their pods. A scheduler may not read
   * Deployments, but their controller notes on each ReplicaSet that it scales how many replicas the Deployment wants.
   */
  private boolean isBeingRecreated(PodInfo pod) {
    ReplicaSet set = replicaSetOf(pod);
    return set != null && !set.isMarkedForDeletion() && isScaledToZero(set) && numberIn(set, AnnotationKeys.DESIRED_REPLICAS) > 0
        && otherRevisionsOf(set).allMatch(PodControllers::isScaledToZero);
  }

  /** Returns whether the pod's Deployment still has pods of another revision, which it may be about to delete. */
  boolean isInRollout(PodInfo pod) {
    ReplicaSet set = replicaSetOf(pod);
    return set != null && otherRevisionsOf(set).anyMatch(
        other -> !isScaledToZero(other) || (other.getStatus() != null && requireNonNullElse(other.getStatus().getReplicas(), 0) > 0));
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
    return Optional.ofNullable(latestSteps.get(set.getMetadata().getUid())).map(Steps::lastProgress).or(() -> PodAges.creationOf(set));
  }

  private static long numberIn(ReplicaSet set, String annotation) {
    String text = requireNonNullElse(set.getMetadata().getAnnotations(), Map.<String, String>of()).getOrDefault(annotation, "");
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
