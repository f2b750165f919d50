package io.berth.simulator.controllers;

import io.berth.framework.cluster.ResourceKind;
import io.berth.simulator.internal.Mirror;
import io.berth.simulator.internal.ObjectKey;
import io.berth.simulator.internal.Session;
import io.berth.simulator.internal.WorkQueue;
import io.berth.simulator.internal.WorkQueue.Next;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The StatefulSet controller from one start to the next stop. Confined to its executor. */
final class StatefulSetSession {
  private final Session session;
  private final WorkQueue<ObjectKey> queue;
  private final Mirror<StatefulSet> sets;
  private final OwnedPods pods;
  private final Map<ObjectKey, Revisions> revisions = new HashMap<>();

  StatefulSetSession(Session session) {
    this.session = session;
    queue = session.queue(WorkQueue.Backoff.UPSTREAM, this::reconcile);
    sets = session.mirror(ResourceKind.STATEFUL_SETS, this::setChanged);
    pods = new OwnedPods(session, ResourceKind.STATEFUL_SETS, queue::add, (key, before, after) -> podChanged(key));
    pods.awaitAvailability(queue,
        key -> Optional.ofNullable(sets.get(key)).map(StatefulSet::getSpec).map(spec -> spec.getMinReadySeconds()));
  }

  private void setChanged(ObjectKey key, @Nullable StatefulSet before, @Nullable StatefulSet after) {
    if (pods.forgetIfGone(key, before, after)) {
      revisions.remove(key);
    }
    queue.add(key);
  }

  /** A pod that has the name of an ordinal occupies it, even if the set does not own the pod. */
  private void podChanged(ObjectKey pod) {
    var set = new ObjectKey(pod.namespace(), pod.name().substring(0, Math.max(0, pod.name().lastIndexOf('-'))));
    if (sets.get(set) != null) {
      queue.add(set);
    }
  }

  private Next reconcile(ObjectKey key) {
    StatefulSet set = sets.get(key);
    if (set == null || set.getSpec() == null || set.getSpec().getTemplate() == null) {
      return Next.DONE;
    }
    var sync = new Sync(session);
    var replicas = new StatefulReplicas(set, revisions.computeIfAbsent(key, _ -> inheritedRevisions(set)), pods, sync);
    if (pods.mayManage(set, sync)) {
      replicas.manage();
    }
    return sync.finish(ResourceKind.STATEFUL_SETS, set, replicas.status());
  }

  private Revisions inheritedRevisions(StatefulSet set) {
    PodTemplateSpec template = set.getSpec().getTemplate();
    StatefulSetStatus status = Objects.requireNonNullElseGet(set.getStatus(), StatefulSetStatus::new);
    if (!Revisions.isObserved(set, status.getObservedGeneration())) {
      return new Revisions(template, null);
    }
    String named = status.getUpdateRevision();
    return new Revisions(template, named == null ? Revisions.latest(template, pods.of(set)) : named);
  }
}
