package io.berth.simulator.controllers;

import io.berth.framework.cluster.ResourceKind;
import io.berth.simulator.internal.Mirror;
import io.berth.simulator.internal.ObjectKey;
import io.berth.simulator.internal.PodRules;
import io.berth.simulator.internal.Session;
import io.berth.simulator.internal.WorkQueue;
import io.berth.simulator.internal.WorkQueue.Next;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ReplicationController;
import io.fabric8.kubernetes.api.model.ReplicationControllerStatus;
import java.util.List;

/** The replication manager from one start to the next stop. Confined to its executor. */
final class ReplicationSession {
  private final Session session;
  private final OwnedPods pods;
  private final Mirror<ReplicationController> controllers;

  ReplicationSession(Session session) {
    this.session = session;
    WorkQueue<ObjectKey> queue = session.queue(WorkQueue.Backoff.UPSTREAM, this::reconcile);
    pods = OwnedPods.withoutFinished(session, ResourceKind.REPLICATION_CONTROLLERS, queue::add);
    controllers = session.mirror(ResourceKind.REPLICATION_CONTROLLERS, (key, before, after) -> {
      pods.forgetIfGone(key, before, after);
      queue.add(key);
    });
  }

  private Next reconcile(ObjectKey key) {
    ReplicationController controller = controllers.get(key);
    if (controller == null || controller.getSpec() == null) {
      return Next.DONE;
    }
    var sync = new Sync(session);
    var spec = controller.getSpec();
    List<Pod> active = OwnedPods.active(pods.of(controller));
    pods.scale(controller, spec.getTemplate(), spec.getReplicas(), active, List::of, sync);
    var status = new ReplicationControllerStatus();
    status.setReplicas(active.size());
    status.setReadyReplicas((int) active.stream().filter(PodRules::isReady).count());
    status.setAvailableReplicas((int) active.stream().filter(pod -> sync.isAvailable(pod, spec.getMinReadySeconds())).count());
    status.setObservedGeneration(controller.getMetadata().getGeneration());
    return sync.finish(ResourceKind.REPLICATION_CONTROLLERS, controller, status);
  }
}
