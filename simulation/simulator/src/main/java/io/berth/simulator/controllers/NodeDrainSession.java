package io.berth.simulator.controllers;

import io.berth.framework.cluster.EvictionOutcome;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.selector.NodeTaint;
import io.berth.framework.selector.TolerationSet;
import io.berth.objects.internal.Beans;
import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.nodes.NodeStates;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.simulator.controllers.NodeDrain.Wish;
import io.berth.simulator.internal.Mirror;
import io.berth.simulator.internal.ObjectKey;
import io.berth.simulator.internal.PodRules;
import io.berth.simulator.internal.Session;
import io.berth.simulator.internal.WorkQueue;
import io.berth.simulator.internal.WorkQueue.Next;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSpec;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A drain from one start to the next stop. Lives on its executor. */
final class NodeDrainSession {
  private static final Duration RETRY = Duration.ofSeconds(5);

  private final Session session;
  private final Map<String, Wish> wishes;
  private final Map<String, List<Pod>> remaining;
  private final WorkQueue<String> queue;
  private final Mirror<Node> nodes;
  private final Index<Pod> podsByNode = new Index<>(PodRules::nodeName);

  /** Pods that were placed on a node in spite of its drain. Evicting them would only bring them back. */
  private final Set<ObjectKey> latecomers = new HashSet<>();

  private final Set<String> begun = new HashSet<>();

  NodeDrainSession(Session session, Map<String, Wish> wishes, Map<String, List<Pod>> remaining) {
    this.session = session;
    this.wishes = wishes;
    this.remaining = remaining;
    this.queue = session.queue(this::reconcile);
    this.nodes = session.mirror(ResourceKind.NODES, (key, before, after) -> look(key.name()));
    session.mirror(ResourceKind.PODS, this::podChanged);
  }

  void wishChanged(String node) {
    begun.remove(node);
    podsByNode.get(node).forEach(pod -> latecomers.remove(ObjectKey.of(pod)));
    look(node);
  }

  private void look(String node) {
    if (wishes.containsKey(node)) {
      queue.add(node);
    }
  }

  private void podChanged(ObjectKey key, @Nullable Pod before, @Nullable Pod after) {
    podsByNode.changed(key, before, after);
    if (after == null) {
      latecomers.remove(key);
    } else if (begun.contains(PodRules.nodeName(after)) && ignoredCordon(before, after)) {
      latecomers.add(key);
    }
    Pod known = after == null ? before : after;
    if (known != null && wishes.get(PodRules.nodeName(known)) == Wish.DRAINED && isNews(before, after)) {
      queue.add(PodRules.nodeName(known));
    }
  }

  private static boolean ignoredCordon(@Nullable Pod before, Pod after) {
    return before == null
        || (PodRules.nodeName(before).isEmpty() && TolerationSet.of(after.getSpec().getTolerations()).tolerates(NodeTaint.UNSCHEDULABLE));
  }

  private static boolean isNews(@Nullable Pod before, @Nullable Pod after) {
    return before == null
        || after == null
        || !PodRules.nodeName(before).equals(PodRules.nodeName(after))
        || PodPhases.isFinished(before) != PodPhases.isFinished(after);
  }

  private Next reconcile(String name) {
    Node node = nodes.get(new ObjectKey("", name));
    Wish wish = wishes.get(name);
    if (node == null || wish == null) {
      return Next.DONE;
    }
    boolean closed = NodeStates.isCordoned(node);
    if (closed == (wish == Wish.OPEN)) {
      return new Next.Answered(session.cluster().update(ResourceKind.NODES, with(node, !closed)), Duration.ZERO);
    }
    if (wish != Wish.DRAINED) {
      wishes.remove(name, wish);
      return Next.DONE;
    }
    List<Pod> left = podsByNode.get(name).stream().filter(pod -> mustGo(pod) && !latecomers.contains(ObjectKey.of(pod))).toList();
    begun.add(name);
    remaining.put(name, left);
    if (left.isEmpty()) {
      return Next.DONE;
    }
    List<CompletionStage<? extends WriteOutcome<?>>> evictions = new ArrayList<>();
    for (Pod pod : left) {
      if (!PodRules.isTerminating(pod)) {
        evictions.add(session.cluster().evict(ObjectRef.of(ResourceKind.PODS, pod), null).thenApply(NodeDrainSession::outcome));
      }
    }
    return evictions.isEmpty() ? Next.DONE : new Next.Answered(Writes.all(evictions), RETRY);
  }

  /** An eviction that was blocked was answered all the same; it is tried again with the others. */
  private static WriteOutcome<?> outcome(EvictionOutcome outcome) {
    return outcome instanceof EvictionOutcome.Throttled throttled
        ? new WriteOutcome.Throttled<>(throttled.retryAfter(), "throttled")
        : new WriteOutcome.Done<>(outcome);
  }

  private static boolean mustGo(Pod pod) {
    if (OwnerReferences.hasControllerOfKind(pod, "DaemonSet")) {
      return false;
    }
    return !PodPhases.isFinished(pod) && !Owned.orEmpty(pod.getMetadata().getAnnotations()).containsKey("kubernetes.io/config.mirror");
  }

  private static Node with(Node node, boolean unschedulable) {
    NodeSpec spec = node.getSpec() == null ? new NodeSpec() : Beans.shallow(node.getSpec());
    spec.setUnschedulable(unschedulable ? Boolean.TRUE : null);
    Node next = Beans.shallow(node);
    next.setSpec(spec);
    return next;
  }
}
