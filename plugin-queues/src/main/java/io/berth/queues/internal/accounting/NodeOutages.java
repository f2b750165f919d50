package io.berth.queues.internal.accounting;

import io.berth.framework.Handle;
import io.berth.framework.selector.NodeTaint;
import io.berth.objects.internal.nodes.NodeStates;
import io.berth.services.internal.room.WaitAllowance;
import io.fabric8.kubernetes.api.model.Node;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that are <em>away</em>: they offer less than a moment ago, and may return. A node offers less when it is cordoned, tainted, not
 * ready or unreachable, or has fewer GPUs. It is away until it is as before, and for at most two minutes after the latest such change. A
 * node that is deleted or marked for removal is never away.
 *
 * <p>For example, a GPU driver restarts at 12:00:00, and its node offers no GPUs. Jobs may count on those until 12:02:00.
 *
 * <p>A node's object shows only since when it is unreachable. So a new scheduler does not know of the other outages.
 */
public final class NodeOutages {
  private final Handle handle;
  private final TaintedGpus gpus;
  private final Consumer<String> onReachabilityChange;
  private final Map<String, Offer> offers = new HashMap<>();
  /** The outages of the nodes that took pods before, in the order of their latest changes. */
  private final Map<String, Outage> outages = new LinkedHashMap<>();
  /** For each unreachable node that may return, when the work of its pods is given up. */
  private final Map<String, Instant> silences = new LinkedHashMap<>();
  private final Set<String> unreachable = new TreeSet<>();

  /** A version of a node, with the GPUs that no taint of a device closes. */
  record Offer(Node node, double gpus) {

    boolean isLessThan(Offer other) {
      return gpus < other.gpus || !other.obstacles().containsAll(obstacles())
          || (NodeStates.isCordoned(node) && !NodeStates.isCordoned(other.node))
          || (!NodeStates.isReady(node) && NodeStates.isReady(other.node));
    }

    private List<NodeTaint> obstacles() {
      return NodeTaint.listOf(node.getSpec() == null ? null : node.getSpec().getTaints()).stream().filter(NodeTaint::preventsScheduling)
          .toList();
    }

    boolean takesPods() {
      return !NodeStates.isClosed(node) && !NodeStates.hasNotStarted(node);
    }
  }

  private record Outage(Offer before, Instant end, boolean isDrain) {}

  NodeOutages(Handle handle, TaintedGpus gpus, Consumer<String> onReachabilityChange) {
    this.handle = handle;
    this.gpus = gpus;
    this.onReachabilityChange = onReachabilityChange;
  }

  void nodeChanged(String name, @Nullable Node node) {
    boolean existed = exists(name);
    boolean wasUnreachable = isUnreachable(name);
    if (node == null) {
      offers.remove(name);
    } else {
      Offer known = offers.get(name);
      update(name, new Offer(node, known == null ? gpus.openOn(name).doubleValue() : known.gpus));
    }
    if (node != null && NodeStates.isUnreachable(node)) {
      unreachable.add(name);
    } else {
      unreachable.remove(name);
    }
    if (node == null || !NodeStates.mayReturn(node)) {
      outages.remove(name);
      silences.remove(name);
    } else if (wasUnreachable != isUnreachable(name)) {
      noteReachability(name, node, existed && handle.planning().isSynced());
    }
    if (existed != exists(name) || wasUnreachable != isUnreachable(name)) {
      onReachabilityChange.accept(name);
    }
  }

  /** The outage of a node that is first seen unreachable has begun at the time that its condition shows. */
  private void noteReachability(String name, Node node, boolean isObserved) {
    if (!isUnreachable(name)) {
      silences.remove(name);
    } else if (isObserved) {
      silences.put(name, handle.timers().now().plus(WaitAllowance.IN_ALL));
    } else {
      NodeStates.unreachableSince(node).map(since -> since.plus(WaitAllowance.IN_ALL)).ifPresent(end -> {
        silences.put(name, end);
        begin(name, new Offer(NodeStates.recovered(node), gpus.openOn(name).doubleValue()), end);
      });
    }
  }

  /** Must be called when another client has evicted a pod. On a cordoned node that is a drain. */
  public void podEvictedFrom(String name) {
    Offer offer = offers.get(name);
    if (offer != null && NodeStates.isCordoned(offer.node)) {
      outages.computeIfPresent(name, (_, outage) -> new Outage(outage.before, outage.end, true));
    }
  }

  /** Returns whether the node is away and still cordoned, and a drain has evicted a pod from it. */
  public boolean isDrained(String node) {
    Offer offer = offers.get(node);
    return offer != null && NodeStates.isCordoned(offer.node) && outageOf(node).filter(Outage::isDrain).isPresent();
  }

  void gpusChanged(String name) {
    Offer known = offers.get(name);
    if (known == null) {
      return;
    }
    var offer = new Offer(known.node, gpus.openOn(name).doubleValue());
    update(name, offer);
    if (!handle.planning().isSynced()) { // slices may be listed after their node
      outages.computeIfPresent(name, (_, outage) -> new Outage(new Offer(outage.before.node, offer.gpus), outage.end, outage.isDrain));
    }
  }

  private void update(String name, Offer offer) {
    Offer previous = offers.put(name, offer);
    Outage outage = outageOf(name).orElse(null);
    if (outage != null && !offer.isLessThan(outage.before)) {
      outages.remove(name);
    } else if (previous != null && handle.planning().isSynced() && NodeStates.mayReturn(offer.node) && offer.isLessThan(previous)) {
      begin(name, outage == null ? previous : outage.before, handle.timers().now().plus(WaitAllowance.IN_ALL));
    }
  }

  private void begin(String name, Offer before, Instant end) {
    boolean isDrain = isDrained(name);
    outages.remove(name);
    if (before.takesPods()) {
      outages.put(name, new Outage(before, end, isDrain));
    }
  }

  private Optional<Outage> outageOf(String name) {
    return Optional.ofNullable(outages.get(name)).filter(outage -> outage.end.isAfter(handle.timers().now()));
  }

  boolean exists(String node) {
    return offers.containsKey(node);
  }

  boolean isUnreachable(String node) {
    return unreachable.contains(node);
  }

  /** Returns the names of the unreachable nodes, sorted. */
  public Stream<String> unreachableNodes() {
    return unreachable.stream();
  }

  /** Returns when the node's room is given up, if the node is away. */
  public Optional<Instant> endOf(String node) {
    return outageOf(node).map(Outage::end);
  }

  /** Returns when the work on the node is given up, if the node has been unreachable for under two minutes. */
  public Optional<Instant> endOfSilence(String node) {
    return Optional.ofNullable(silences.get(node)).filter(end -> end.isAfter(handle.timers().now()));
  }

  /** Returns the nodes that have an {@link #endOfSilence}. */
  public List<String> silentNodes() {
    if (!silences.isEmpty()) {
      Instant now = handle.timers().now();
      silences.values().removeIf(end -> !end.isAfter(now));
    }
    return List.copyOf(silences.keySet());
  }

  /** Returns whether any node is away that took pods before. */
  public boolean areAnyAwaited() {
    while (!outages.isEmpty() && outageOf(oldest()).isEmpty()) {
      outages.remove(oldest());
    }
    return !outages.isEmpty();
  }

  private String oldest() {
    return outages.keySet().iterator().next();
  }

  /** Returns those nodes as they were before. */
  Stream<Offer> awaited() {
    Instant now = handle.timers().now();
    return outages.values().stream().filter(outage -> outage.end.isAfter(now)).map(Outage::before);
  }
}
