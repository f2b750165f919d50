package io.berth.simulator.controllers;

import io.berth.framework.cluster.ResourceKind;
import io.berth.simulator.internal.ClusterKinds;
import io.berth.simulator.internal.Mirror;
import io.berth.simulator.internal.ObjectKey;
import io.berth.simulator.internal.Session;
import io.berth.simulator.internal.WorkQueue;
import io.berth.simulator.internal.WorkQueue.Next;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The DaemonSet controller from one start to the next stop. Confined to its executor. */
final class DaemonSetSession {
  private final Session session;
  private final boolean comparisonOperators;
  private final WorkQueue<ObjectKey> queue;
  private final Mirror<DaemonSet> sets;
  private final Mirror<Node> nodes;
  private final OwnedPods pods;
  private final Map<ObjectKey, Revisions> revisions = new HashMap<>();
  private final Map<ObjectKey, DaemonNodes> states = new TreeMap<>();

  DaemonSetSession(Session session, boolean comparisonOperators) {
    this.session = session;
    this.comparisonOperators = comparisonOperators;
    queue = session.queue(WorkQueue.Backoff.UPSTREAM, this::reconcile);
    sets = session.mirror(ClusterKinds.DAEMON_SETS, this::setChanged);
    nodes = session.mirror(ResourceKind.NODES, (key, before, after) -> nodeChanged(key.name()));
    pods = new OwnedPods(session, ClusterKinds.DAEMON_SETS, queue::add, (key, before, after) -> {
      index(before, DaemonNodes::remove);
      index(after, DaemonNodes::add);
    });
  }

  private void setChanged(ObjectKey key, @Nullable DaemonSet before, @Nullable DaemonSet after) {
    boolean gone = pods.forgetIfGone(key, before, after);
    if (gone) {
      revisions.remove(key);
    }
    if (gone || before == null || after == null || !Objects.equals(before.getSpec(), after.getSpec())) {
      states.remove(key);
    }
    queue.add(key);
  }

  private void nodeChanged(String node) {
    states.forEach((key, state) -> {
      state.markDirty(node);
      queue.add(key);
    });
  }

  private void index(@Nullable Pod pod, BiConsumer<DaemonNodes, Pod> change) {
    OwnerReference owner = Owned.controller(pod, ClusterKinds.DAEMON_SETS);
    if (pod != null && owner != null) {
      DaemonNodes state = states.get(new ObjectKey(pod.getMetadata().getNamespace(), owner.getName()));
      if (state != null && state.owns(pod)) {
        change.accept(state, pod);
      }
    }
  }

  private Next reconcile(ObjectKey key) {
    DaemonSet set = sets.get(key);
    if (set == null || set.getSpec() == null || set.getSpec().getTemplate() == null) {
      return Next.DONE;
    }
    var sync = new Sync(session);
    DaemonNodes state = states.computeIfAbsent(key, _ -> newState(key, set));
    DaemonNodes.Actions actions = state.plan(nodes, sync);
    if (pods.mayManage(set, sync)) {
      pods.create(set, actions.createOn().size(), i -> state.newPod(actions.createOn().get(i)), sync);
      pods.delete(set, actions.delete(), sync);
    }
    return sync.finish(ClusterKinds.DAEMON_SETS, set, state.status(set));
  }

  private DaemonNodes newState(ObjectKey key, DaemonSet set) {
    var state = new DaemonNodes(set, revisions.computeIfAbsent(key, _ -> inheritedRevisions(set)), comparisonOperators);
    nodes.list().forEach(node -> state.markDirty(node.getMetadata().getName()));
    pods.of(set).forEach(state::add);
    return state;
  }

  /** The status does not name the revision. If any pod is up to date, the newest one is. */
  private Revisions inheritedRevisions(DaemonSet set) {
    PodTemplateSpec template = set.getSpec().getTemplate();
    DaemonSetStatus status = Objects.requireNonNullElseGet(set.getStatus(), DaemonSetStatus::new);
    boolean noneUpdated = status.getObservedGeneration() != null && Objects.requireNonNullElse(status.getUpdatedNumberScheduled(), 0) == 0;
    boolean inherits = Revisions.isObserved(set, status.getObservedGeneration()) && !noneUpdated;
    return new Revisions(template, inherits ? Revisions.latest(template, pods.of(set)) : null);
  }
}
