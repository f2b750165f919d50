package io.berth.simulator.controllers;

import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.objects.internal.Beans;
import io.berth.simulator.internal.ClusterKinds;
import io.berth.simulator.internal.Mirror;
import io.berth.simulator.internal.ObjectKey;
import io.berth.simulator.internal.Session;
import io.berth.simulator.internal.WorkQueue;
import io.berth.simulator.internal.WorkQueue.Next;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The Deployment controller from one start to the next stop. Lives on its executor. */
final class DeploymentSession {
  private final Session session;
  private final WorkQueue<ObjectKey> queue;
  private final Mirror<Deployment> deployments;
  private final Mirror<ReplicaSet> sets;
  private final Index<ReplicaSet> setsByOwner = new Index<>(set -> Owned.controllerUid(set, ClusterKinds.DEPLOYMENTS));
  private final BiFunction<Deployment, Integer, String> hashes;

  DeploymentSession(Session session, BiFunction<Deployment, Integer, String> hashes) {
    this.hashes = hashes;
    this.session = session;
    this.queue = session.queue(WorkQueue.Backoff.UPSTREAM, this::reconcile);
    this.deployments = session.mirror(ClusterKinds.DEPLOYMENTS, (key, before, after) -> queue.add(key));
    this.sets = session.mirror(ResourceKind.REPLICA_SETS, this::setChanged);
  }

  private void setChanged(ObjectKey key, @Nullable ReplicaSet before, @Nullable ReplicaSet after) {
    setsByOwner.changed(key, before, after);
    OwnerReference owner = Owned.controller(after == null ? before : after, ClusterKinds.DEPLOYMENTS);
    if (owner != null) {
      queue.add(new ObjectKey(key.namespace(), owner.getName()));
    }
  }

  private Next reconcile(ObjectKey key) {
    Deployment deployment = deployments.get(key);
    if (deployment == null || deployment.getSpec() == null || deployment.getMetadata().getDeletionTimestamp() != null) {
      return Next.DONE;
    }
    List<ReplicaSet> owned = setsByOwner.get(deployment.getMetadata().getUid());
    ReplicaSet current =
        owned.stream().filter(set -> Templates.isOf(deployment, set)).max(Comparator.comparingInt(Rollout::wanted)).orElse(null);
    var sync = new Sync(session);
    List<ReplicaSet> old = owned.stream().filter(set -> set != current).toList();
    if (current != null && !isUpToDate(deployment, current, old)) {
      sync.add(session.cluster().update(ResourceKind.REPLICA_SETS, asLatestRevision(deployment, current, old)));
    } else if (Boolean.TRUE.equals(deployment.getSpec().getPaused()) || Scaling.isDue(deployment, owned)) {
      Scaling.scales(deployment, current, owned).forEach((set, replicas) -> scale(deployment, set, replicas, sync));
    } else {
      rollOut(deployment, current, old, sync);
    }
    return sync.finish(ClusterKinds.DEPLOYMENTS, deployment, status(deployment, current, owned));
  }

  private static boolean isUpToDate(Deployment deployment, ReplicaSet current, List<ReplicaSet> old) {
    return revisionOf(current) >= nextRevision(old)
        && Rollout.orZero(current.getSpec().getMinReadySeconds()) == Rollout.orZero(deployment.getSpec().getMinReadySeconds());
  }

  /** A rollback raises the revision of an old ReplicaSet at once. Its other annotations are renewed only when it is scaled. */
  private static ReplicaSet asLatestRevision(Deployment deployment, ReplicaSet set, List<ReplicaSet> old) {
    String revision = Long.toString(Math.max(revisionOf(set), nextRevision(old)));
    ReplicaSet next = withAnnotations(set, Owned.with(set.getMetadata().getAnnotations(), AnnotationKeys.REVISION, revision));
    next.getSpec().setMinReadySeconds(deployment.getSpec().getMinReadySeconds());
    return next;
  }

  private static long nextRevision(List<ReplicaSet> old) {
    return old.stream().mapToLong(DeploymentSession::revisionOf).filter(revision -> revision < Integer.MAX_VALUE).max().orElse(0) + 1;
  }

  private static long revisionOf(ReplicaSet set) {
    return Scaling.number(set, AnnotationKeys.REVISION, 0);
  }

  private void rollOut(Deployment deployment, @Nullable ReplicaSet current, List<ReplicaSet> old, Sync sync) {
    if (Rollout.isRecreate(deployment) && old.stream().anyMatch(Rollout::hasPods)) {
      old.stream().filter(set -> Rollout.wanted(set) > 0 && isCounted(set)).forEach(set -> scale(deployment, set, 0, sync));
    } else if (current == null) {
      ReplicaSet set = Templates.replicaSet(deployment, freeHash(deployment, old.size()), Rollout.replicasOfNew(deployment, 0, old));
      sync.add(session.cluster().create(ResourceKind.REPLICA_SETS, asLatestRevision(deployment, set, old)));
    } else if (old.stream().allMatch(DeploymentSession::isCounted)) {
      Map<ReplicaSet, Integer> scales = Rollout.scales(deployment, current, old);
      scales.forEach((set, replicas) -> scale(deployment, set, replicas, sync));
      if (scales.isEmpty() && !Scaling.isAnnotated(current)) {
        scale(deployment, current, Rollout.wanted(current), sync);
      }
    }
  }

  /** The pods of a ReplicaSet that was loaded without a status must not be taken for unavailable. */
  private static boolean isCounted(ReplicaSet set) {
    return Rollout.wanted(set) == 0 || set.getStatus() != null;
  }

  private String freeHash(Deployment deployment, int revision) {
    ObjectKey key = ObjectKey.of(deployment);
    String hash = hashes.apply(deployment, revision);
    return sets.get(new ObjectKey(key.namespace(), key.name() + "-" + hash)) == null ? hash : freeHash(deployment, revision + 1);
  }

  /** Returns a copy whose spec may be changed too. */
  private static ReplicaSet withAnnotations(ReplicaSet set, Map<String, String> annotations) {
    ReplicaSet next = Beans.shallow(set);
    next.setMetadata(Beans.shallow(set.getMetadata()));
    next.getMetadata().setAnnotations(annotations);
    next.setSpec(Beans.shallow(set.getSpec()));
    return next;
  }

  private void scale(Deployment deployment, ReplicaSet set, int replicas, Sync sync) {
    ReplicaSet next = withAnnotations(set, Scaling.annotations(deployment, set.getMetadata().getAnnotations()));
    next.getSpec().setReplicas(replicas);
    if (!next.equals(set)) {
      sync.add(session.cluster().update(ResourceKind.REPLICA_SETS, next));
    }
  }

  private static DeploymentStatus status(Deployment deployment, @Nullable ReplicaSet current, List<ReplicaSet> owned) {
    DeploymentStatus status = deployment.getStatus() == null ? new DeploymentStatus() : Beans.shallow(deployment.getStatus());
    int available = owned.stream().mapToInt(Rollout::available).sum();
    status.setReplicas(owned.stream().mapToInt(Rollout::actual).sum());
    status.setUpdatedReplicas(current == null ? 0 : Rollout.actual(current));
    status.setReadyReplicas(owned.stream().mapToInt(Rollout::ready).sum());
    status.setAvailableReplicas(available);
    status.setUnavailableReplicas(Math.max(0, owned.stream().mapToInt(Rollout::wanted).sum() - available));
    status.setObservedGeneration(deployment.getMetadata().getGeneration());
    return status;
  }
}
