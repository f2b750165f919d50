package io.berth.simulator.controllers;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.objects.internal.Beans;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.simulator.internal.Mirror;
import io.berth.simulator.internal.ObjectKey;
import io.berth.simulator.internal.PodRules;
import io.berth.simulator.internal.Session;
import io.berth.simulator.internal.WorkQueue;
import io.berth.simulator.internal.WorkQueue.Next;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetCondition;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetStatus;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The ReplicaSet controller from one start to the next stop. Lives on its executor. */
final class ReplicaSetSession {
  private static final String REPLICA_FAILURE = "ReplicaFailure";

  private final Session session;
  private final WorkQueue<ObjectKey> queue;
  private final Mirror<ReplicaSet> sets;
  private final Index<ReplicaSet> setsByOwner = new Index<>(ReplicaSetSession::ownerUid);
  private final OwnedPods pods;
  /** The sets that have had too few or too many pods. Any other keeps the condition that it was loaded with, which nothing refutes. */
  private final Set<ObjectKey> scaled = new HashSet<>();

  ReplicaSetSession(Session session) {
    this.session = session;
    this.queue = session.queue(WorkQueue.Backoff.UPSTREAM, this::reconcile);
    this.sets = session.mirror(ResourceKind.REPLICA_SETS, this::setChanged);
    this.pods = OwnedPods.withoutFinished(session, ResourceKind.REPLICA_SETS, queue::add);
    pods.awaitAvailability(queue,
        key -> Optional.ofNullable(sets.get(key)).map(ReplicaSet::getSpec).map(spec -> spec.getMinReadySeconds()));
  }

  private void setChanged(ObjectKey key, @Nullable ReplicaSet before, @Nullable ReplicaSet after) {
    setsByOwner.changed(key, before, after);
    if (pods.forgetIfGone(key, before, after)) {
      scaled.remove(key);
    }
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
    pods.scale(set, set.getSpec().getTemplate(), set.getSpec().getReplicas(), active, () -> relatedPods(set), sync);
    int available = (int) active.stream().filter(pod -> sync.isAvailable(pod, set.getSpec().getMinReadySeconds())).count();
    ReplicaSetStatus status = status(set, active, available);
    status.setTerminatingReplicas(all.size() - active.size());
    if (active.size() == Rollout.wanted(set) && !scaled.contains(key)) {
      return sync.finish(ResourceKind.REPLICA_SETS, set, status);
    }
    scaled.add(key);
    String reason = active.size() < Rollout.wanted(set) ? "FailedCreate" : "FailedDelete";
    return sync.finishWhenAnswered(ResourceKind.REPLICA_SETS, set, failure -> withCondition(status, reason, failure.orElse(null)));
  }

  /** Returns the active pods of all revisions. As upstream, it returns none for a set without an owner. */
  private List<Pod> relatedPods(ReplicaSet set) {
    return setsByOwner.get(ownerUid(set)).stream().flatMap(revision -> pods.of(revision).stream()).filter(OwnedPods::isActive).toList();
  }

  private static String ownerUid(ReplicaSet set) {
    return Optional.ofNullable(OwnerReferences.controllerOf(set)).map(OwnerReference::getUid).orElse("");
  }

  /** The condition describes the first of a series of failures. */
  private ReplicaSetStatus withCondition(ReplicaSetStatus status, String reason, @Nullable WriteOutcome<?> failure) {
    List<ReplicaSetCondition> conditions = new ArrayList<>(status.getConditions());
    if (failure == null) {
      conditions.removeIf(each -> REPLICA_FAILURE.equals(each.getType()));
    } else if (conditions.stream().noneMatch(each -> REPLICA_FAILURE.equals(each.getType()))) {
      String now = session.timers().now().truncatedTo(ChronoUnit.SECONDS).toString();
      conditions.add(new ReplicaSetCondition(now, failure.describe(), reason, "True", REPLICA_FAILURE));
    }
    status.setConditions(conditions);
    return status;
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
