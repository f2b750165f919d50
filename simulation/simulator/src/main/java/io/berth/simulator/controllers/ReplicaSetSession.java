package io.berth.simulator.controllers;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.Beans;
import io.berth.simulator.internal.Mirror;
import io.berth.simulator.internal.ObjectKey;
import io.berth.simulator.internal.PodRules;
import io.berth.simulator.internal.Session;
import io.berth.simulator.internal.WorkQueue;
import io.berth.simulator.internal.WorkQueue.Next;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetStatus;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The ReplicaSet controller from one start to the next stop. Lives on its executor. */
final class ReplicaSetSession {
  private final Session session;
  private final WorkQueue<ObjectKey> queue;
  private final Mirror<ReplicaSet> sets;
  private final OwnedPods pods;

  ReplicaSetSession(Session session) {
    this.session = session;
    this.queue = session.queue(this::reconcile);
    this.sets = session.mirror(ResourceKind.REPLICA_SETS, this::setChanged);
    this.pods = new OwnedPods(session, ResourceKind.REPLICA_SETS, queue::add);
  }

  private void setChanged(ObjectKey key, @Nullable ReplicaSet before, @Nullable ReplicaSet after) {
    pods.forgetIfGone(key, before, after);
    queue.add(key);
  }

  private Next reconcile(ObjectKey key) {
    ReplicaSet set = sets.get(key);
    if (set == null || set.getSpec() == null) {
      return Next.DONE;
    }
    var sync = new Sync(session);
    List<Pod> all = pods.of(set);
    List<Pod> active = OwnedPods.active(all);
    pods.scale(set, set.getSpec().getTemplate(), set.getSpec().getReplicas(), active, sync);
    int available = (int) active.stream().filter(pod -> sync.isAvailable(pod, set.getSpec().getMinReadySeconds())).count();
    ReplicaSetStatus status = status(set, active, available);
    status.setTerminatingReplicas((int) all.stream().filter(pod -> !PodRules.isFinished(pod)).count() - active.size());
    return sync.finish(ResourceKind.REPLICA_SETS, set, status);
  }

  private static ReplicaSetStatus status(ReplicaSet set, List<Pod> active, int available) {
    ReplicaSetStatus status = set.getStatus() == null ? new ReplicaSetStatus() : Beans.shallow(set.getStatus());
    Map<String, String> labels =
        set.getSpec().getTemplate() == null || set.getSpec().getTemplate().getMetadata() == null
            ? Map.of()
            : set.getSpec().getTemplate().getMetadata().getLabels();
    status.setReplicas(active.size());
    status.setFullyLabeledReplicas(
        (int) active.stream().filter(pod -> pod.getMetadata().getLabels().entrySet().containsAll(labels.entrySet())).count());
    status.setReadyReplicas((int) active.stream().filter(PodRules::isReady).count());
    status.setAvailableReplicas(available);
    status.setObservedGeneration(set.getMetadata().getGeneration());
    return status;
  }
}
