package io.berth.simulator.controllers;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.Beans;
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
    this.queue = session.queue(this::reconcile);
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
    if (Boolean.TRUE.equals(deployment.getSpec().getPaused()) || Scaling.isDue(deployment, owned)) {
      Scaling.scales(deployment, current, owned).forEach((set, replicas) -> scale(deployment, set, replicas, sync));
    } else {
      rollOut(deployment, current, owned, sync);
    }
    return sync.finish(ClusterKinds.DEPLOYMENTS, deployment, status(deployment, current, owned));
  }

  private void rollOut(Deployment deployment, @Nullable ReplicaSet current, List<ReplicaSet> owned, Sync sync) {
    List<ReplicaSet> old = owned.stream().filter(set -> set != current).toList();
    if (current == null) {
      ReplicaSet set = Templates.replicaSet(deployment, freeHash(deployment, owned.size()), Rollout.replicasOfNew(deployment, 0, old));
      sync.add(session.cluster().create(ResourceKind.REPLICA_SETS, set));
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

  private void scale(Deployment deployment, ReplicaSet set, int replicas, Sync sync) {
    ReplicaSet next = Beans.shallow(set);
    next.setMetadata(Beans.shallow(set.getMetadata()));
    next.getMetadata().setAnnotations(Scaling.annotations(deployment, set.getMetadata().getAnnotations()));
    next.setSpec(Beans.shallow(set.getSpec()));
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
