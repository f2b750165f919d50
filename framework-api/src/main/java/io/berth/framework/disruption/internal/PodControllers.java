package io.berth.framework.disruption.internal;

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
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Predicts what the controllers of pods are about to do, from the objects that a scheduler may read. */
final class PodControllers {
  static final Set<ResourceKind<?>> KINDS = Set.of(ResourceKind.REPLICA_SETS, ResourceKind.STATEFUL_SETS);

  private static final Pattern ORDINAL = Pattern.compile(".*-(\\d{1,9})");
  /** A rollback gives an old ReplicaSet the highest revision. One that is written by hand has none. */
  private static final Comparator<ReplicaSet> OLDEST_FIRST =
      Comparator.comparingLong((ReplicaSet set) -> numberIn(set, AnnotationKeys.REVISION))
          .thenComparing(set -> requireNonNullElse(set.getMetadata().getCreationTimestamp(), ""));

  private final Informer<ReplicaSet> replicaSets;
  private final Lister<StatefulSet> statefulSets;
  private final WatchedJobs jobs;
  /** The ReplicaSets of each Deployment by name, by the Deployment's UID. */
  private final Map<String, Map<String, ReplicaSet>> revisions = new HashMap<>();
  /** When a rollback has made a ReplicaSet the latest revision again, by its UID. */
  private final Map<String, Instant> rollbacks = new HashMap<>();

  PodControllers(Handle handle) {
    replicaSets = handle.informer(ResourceKind.REPLICA_SETS);
    statefulSets = handle.lister(ResourceKind.STATEFUL_SETS);
    jobs = WatchedJobs.of(handle);
    replicaSets.addHandler(new ResourceEventHandler<>() {
      @Override
      public void onAdd(ReplicaSet set) {
        deploymentOf(set).ifPresent(uid -> revisions.computeIfAbsent(uid, key -> new TreeMap<>()).put(set.getMetadata().getName(), set));
      }

      @Override
      public void onUpdate(ReplicaSet before, ReplicaSet after) {
        forget(before);
        onAdd(after);
        if (numberIn(after, AnnotationKeys.REVISION) > numberIn(before, AnnotationKeys.REVISION)) {
          rollbacks.put(after.getMetadata().getUid(), handle.timers().now());
        }
      }

      @Override
      public void onDelete(ReplicaSet set, boolean finalStateUnknown) {
        forget(set);
        rollbacks.remove(set.getMetadata().getUid());
      }
    });
  }

  private void forget(ReplicaSet set) {
    deploymentOf(set).ifPresent(uid -> revisions.computeIfPresent(uid, (key, sets) -> {
      sets.remove(set.getMetadata().getName());
      return sets.isEmpty() ? null : sets;
    }));
  }

  private static Optional<String> deploymentOf(ReplicaSet set) {
    return Optional.ofNullable(OwnerReferences.controllerOf(set)).map(OwnerReference::getUid);
  }

  /**
   * Returns those of the terminating pods that will be replaced only after they have gone. Any other controller creates the replacement at
   * once, so that it is among the waiting pods already. A pod whose controller is unknown does not come back, unless that is a StatefulSet.
   */
  List<PodInfo> comingBackAmong(List<PodInfo> terminating) {
    return terminating.stream().filter(pod -> {
      OwnerReference owner = OwnerReferences.controllerOf(pod.pod());
      return owner != null && switch (String.valueOf(owner.getKind())) {
        case "StatefulSet" -> isWantedByStatefulSet(pod, owner);
        case "ReplicaSet" -> isBeingRecreated(pod);
        case "Job" -> isAwaitedByJob(pod);
        default -> false;
      };
    }).toList();
  }

  private boolean isWantedByStatefulSet(PodInfo pod, OwnerReference owner) {
    StatefulSet set = statefulSets.get(pod.namespace(), owner.getName());
    if (set == null || set.getSpec() == null) {
      return !statefulSets.isAvailable();
    }
    Matcher name = ORDINAL.matcher(pod.name());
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

  /** Returns when the ReplicaSet has become the latest revision. */
  Optional<Instant> startOfRollout(ReplicaSet set) {
    return Optional.ofNullable(rollbacks.get(set.getMetadata().getUid())).or(() -> PodAges.creationOf(set));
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
    return deploymentOf(set).map(revisions::get).stream().flatMap(sets -> sets.values().stream())
        .filter(other -> !other.getMetadata().getName().equals(set.getMetadata().getName()));
  }

  private static boolean isScaledToZero(ReplicaSet set) {
    return set.getSpec() != null && Objects.equals(set.getSpec().getReplicas(), 0);
  }

  private boolean isAwaitedByJob(PodInfo pod) {
    JobState job = jobs.state(WatchedJobs.jobOf(pod));
    return job != null && job.goesOn() && job.awaitsTermination();
  }
}
