package io.berth.simulator.controllers;

import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.PodStatusPatch;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.selector.NodeTaint;
import io.berth.framework.selector.TolerationSet;
import io.berth.objects.internal.ObjectBounds;
import io.berth.objects.internal.PodPhases;
import io.berth.simulator.internal.Mirror;
import io.berth.simulator.internal.ObjectKey;
import io.berth.simulator.internal.PodRules;
import io.berth.simulator.internal.Session;
import io.berth.simulator.internal.WorkQueue;
import io.berth.simulator.internal.WorkQueue.Next;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The taint eviction controller from one start to the next stop. Lives on its executor. */
final class TaintEvictionSession {
  private final Session session;
  private final boolean comparisonOperators;
  private final WorkQueue<ObjectKey> queue;
  private final Mirror<Pod> pods;
  private final Index<Pod> podsByNode = new Index<>(PodRules::nodeName);
  private final Mirror<Node> nodes;

  /** The time at which each pod's tolerations end, by UID. As upstream, it stands when other taints with limited tolerations follow. */
  private final Map<String, Instant> due = new HashMap<>();

  TaintEvictionSession(Session session, boolean comparisonOperators) {
    this.session = session;
    this.comparisonOperators = comparisonOperators;
    this.queue = session.queue(this::reconcile);
    this.nodes = session.mirror(ResourceKind.NODES, this::nodeChanged);
    this.pods = session.mirror(ResourceKind.PODS, this::podChanged);
    session.whenSynced(() -> nodes.list().forEach(this::resumeTolerations));
  }

  /**
   * Lets the tolerations that are running at the start go on, as in the cluster that a dump was taken from. One that would be over already
   * starts anew: the dump is older than the clock.
   */
  private void resumeTolerations(Node node) {
    Instant now = session.timers().now();
    List<Taint> dated = evicting(node).stream().filter(taint -> taint.getTimeAdded() != null && !added(taint).isAfter(now)).toList();
    for (Pod pod : podsByNode.get(node.getMetadata().getName())) {
      firstEnd(pod, dated).filter(now::isBefore).ifPresent(end -> due.put(uid(pod), end));
    }
  }

  /** Returns the end of the toleration that began first among the limited ones. Of taints of the same time, the shortest stay counts. */
  private Optional<Instant> firstEnd(Pod pod, List<Taint> taints) {
    return taints.stream().map(TaintEvictionSession::added).sorted().flatMap(time -> {
      Duration stays = staysFor(pod, taints.stream().filter(taint -> added(taint).equals(time)).toList());
      return Stream.ofNullable(stays).map(time::plus);
    }).findFirst();
  }

  private static Instant added(Taint taint) {
    return Instant.parse(taint.getTimeAdded());
  }

  private void nodeChanged(ObjectKey key, @Nullable Node before, @Nullable Node after) {
    if (!evicting(before).equals(evicting(after))) {
      podsByNode.get(key.name()).forEach(pod -> queue.add(ObjectKey.of(pod)));
    }
  }

  private void podChanged(ObjectKey key, @Nullable Pod before, @Nullable Pod after) {
    podsByNode.changed(key, before, after);
    if (before != null && (after == null || !uid(before).equals(uid(after)))) {
      due.remove(uid(before));
    }
    if (after != null && !evicting(nodes.get(new ObjectKey("", PodRules.nodeName(after)))).isEmpty()) {
      queue.add(key);
    }
  }

  private Next reconcile(ObjectKey key) {
    Pod pod = pods.get(key);
    if (pod == null || PodRules.isTerminating(pod) || PodPhases.isFinished(pod)) {
      return Next.DONE;
    }
    List<Taint> taints = evicting(nodes.get(new ObjectKey("", PodRules.nodeName(pod))));
    Duration stays = staysFor(pod, taints);
    if (stays == null) {
      due.remove(uid(pod));
      return Next.DONE;
    }
    Instant now = session.timers().now();
    if (taints.stream().anyMatch(taint -> tolerationOf(pod, taint).isEmpty())) {
      due.put(uid(pod), now);
    }
    Duration left = Duration.between(now, due.computeIfAbsent(uid(pod), uid -> now.plus(stays)));
    return left.isNegative() || left.isZero() ? new Next.Answered(evict(pod, taints, stays)) : new Next.After(left);
  }

  /** How long the pod may stay; {@code null} for ever. */
  private @Nullable Duration staysFor(Pod pod, List<Taint> taints) {
    long least = Long.MAX_VALUE;
    for (Taint taint : taints) {
      Optional<Toleration> toleration = tolerationOf(pod, taint);
      least = Math.min(least, toleration.isEmpty() ? 0 : toleration.map(Toleration::getTolerationSeconds).orElse(Long.MAX_VALUE));
    }
    return ObjectBounds.isEndless(least) ? null : Duration.ofSeconds(Math.max(0, least));
  }

  /** Returns the first toleration that matches, as upstream's {@code GetMatchingTolerations} does, even if a later one is shorter. */
  private Optional<Toleration> tolerationOf(Pod pod, Taint taint) {
    NodeTaint read = NodeTaint.listOf(List.of(taint)).getFirst();
    return pod.getSpec().getTolerations().stream()
        .filter(toleration -> TolerationSet.of(List.of(toleration)).tolerates(read, comparisonOperators)).findFirst();
  }

  private CompletionStage<WriteOutcome<Pod>> evict(Pod pod, List<Taint> taints, Duration stays) {
    Taint cause = taints.stream().filter(taint -> stays.equals(staysFor(pod, List.of(taint)))).findFirst().orElseThrow();
    ObjectRef<Pod> ref = ObjectRef.of(ResourceKind.PODS, pod);
    PodCondition target = new PodCondition();
    target.setType("DisruptionTarget");
    target.setStatus("True");
    target.setReason("DeletionByTaintManager");
    target.setMessage("node " + PodRules.nodeName(pod) + " has the NoExecute taint " + cause.getKey());
    return session.cluster()
        .patchPodStatus(ref, new PodStatusPatch(List.of(target), null))
        .thenCompose(
            outcome -> outcome.isDone() ? session.cluster().delete(ref) : CompletableFuture.completedStage(outcome));
  }

  private static List<Taint> evicting(@Nullable Node node) {
    return node == null ? List.of() : NodeTaints.of(node).stream().filter(t -> "NoExecute".equals(t.getEffect())).toList();
  }

  private static String uid(Pod pod) {
    return pod.getMetadata().getUid();
  }
}
