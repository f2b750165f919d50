package io.berth.queues.internal.accounting;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.ObjectTimes;
import io.berth.objects.internal.nodes.NodeStates;
import io.berth.resize.queues.QueueAccounting;
import io.fabric8.kubernetes.api.model.Node;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An index of the young nodes, with how far each has started. A node first becomes ready and loses its startup taints, and offers its GPUs
 * some minutes later. A node that falls back, as when its driver restarts, does not start a second time.
 */
public final class StartingNodes {

  private static final String INSTANCE_TYPE = "node.kubernetes.io/instance-type";

  /** The beginnings of the labels that agents add once they have seen a node's hardware. */
  private static final List<String> DISCOVERED_LABELS = List.of("nvidia.com/", "amd.com/", "feature.node.kubernetes.io/");

  private final Handle handle;
  private final QueueAccounting accounting;
  /** The young nodes that offer no GPUs yet. */
  private final Map<String, Entry> young = new TreeMap<>();
  private final Set<String> finished = new HashSet<>();
  private @Nullable Consumer<String> onStart;

  private enum Stage { REGISTERED, OPEN, OFFERS_GPUS }

  /** The last three fields are read from the node once, since a search for starting nodes visits every entry. */
  private record Entry(Node node, Type type, Stage stage, Instant created, boolean mayBeStarting, boolean isMarkedForGpus) {}

  /** A value that is equal for the nodes of one pool, before and after their start. */
  private record Type(String instanceType, long milliCpus) {

    static Type of(NodeInfo node) {
      return new Type(node.labels().getOrDefault(INSTANCE_TYPE, ""), node.allocatable(ResourceName.CPU));
    }
  }

  StartingNodes(Handle handle, QueueAccounting accounting) {
    this.handle = handle;
    this.accounting = accounting;
  }

  /** Lets jobs wait for starting nodes. The callback is for a node that has just begun to take pods, or to offer GPUs. */
  public void await(Consumer<String> callback) {
    onStart = callback;
  }

  /** Returns whether jobs wait for starting nodes, and any node may be starting. */
  public boolean areAnyAwaited() {
    return onStart != null && unfinished().findAny().isPresent();
  }

  void nodeChanged(Node node, boolean exists) {
    String name = node.getMetadata().getName();
    Entry known = young.remove(name);
    Instant now = handle.timers().now();
    Instant created = ObjectTimes.creationOf(node).orElse(Instant.MIN);
    if (!exists || !NodeStates.isYoung(created, now)) {
      finished.remove(name);
      return;
    }
    if (finished.contains(name)) {
      return;
    }
    Stage before = known == null ? Stage.REGISTERED : known.stage;
    Stage reached = Collections.max(List.of(before, stageOf(node)));
    if (reached == Stage.OFFERS_GPUS) {
      finished.add(name);
    } else {
      young.put(name, new Entry(node, Type.of(NodeInfo.of(node)), reached, created, NodeStates.mayBeStarting(node, now),
          NodeStates.isMarkedForGpus(node)));
    }
    if (onStart != null && reached != before && handle.planning().isSynced()) {
      onStart.accept(name);
    }
  }

  void gpusChanged(String name) {
    Entry known = young.get(name);
    if (known != null && known.stage == Stage.OPEN) {
      nodeChanged(known.node, true);
    }
  }

  private Stage stageOf(Node node) {
    if (NodeStates.isClosed(node) || NodeStates.hasNotStarted(node)) {
      return Stage.REGISTERED;
    }
    return gpusOf(node) > 0 ? Stage.OFFERS_GPUS : Stage.OPEN;
  }

  private double gpusOf(Node node) {
    return accounting.gpusOf(node.getMetadata().getName()).doubleValue();
  }

  /**
   * Returns the room that the starting nodes are expected to add. No field shows how many GPUs a node will have. So one that is marked
   * for GPUs, or is of the same type as a node that has started, is taken to get as many as that node has.
   *
   * @param forGpus whether the nodes count that lack only their GPUs
   */
  Stream<MemberPlaces.Room> expectedBeside(NodeInfo started, boolean forGpus) {
    Type type = Type.of(started);
    Predicate<Entry> getsGpus = entry -> forGpus && awaitsGpus(entry, Set.of(type));
    return unfinished().filter(getsGpus.or(entry -> entry.stage == Stage.REGISTERED)).map(entry -> {
      NodeInfo expected = expected(entry.node, entry.type.equals(type) ? started.labels() : Map.of());
      return new MemberPlaces.Room(expected, Resources.EMPTY, gpusOf(getsGpus.test(entry) ? started.node() : entry.node));
    });
  }

  /** Returns whether any node is starting, if these show which types of nodes have GPUs. */
  public boolean areAnyBeside(List<NodeInfo> started) {
    if (unfinished().findAny().isEmpty()) {
      return false;
    }
    Set<Type> withGpus = started.stream().filter(node -> gpusOf(node.node()) > 0).map(Type::of).collect(Collectors.toSet());
    return unfinished().anyMatch(entry -> entry.stage == Stage.REGISTERED || awaitsGpus(entry, withGpus));
  }

  private Stream<Entry> unfinished() {
    Instant now = handle.timers().now();
    young.values().removeIf(entry -> !NodeStates.isYoung(entry.created, now));
    return young.values().stream().filter(Entry::mayBeStarting);
  }

  private boolean awaitsGpus(Entry entry, Set<Type> withGpus) {
    return (entry.isMarkedForGpus || withGpus.contains(entry.type)) && gpusOf(entry.node) == 0;
  }

  private static NodeInfo expected(Node starting, Map<String, String> labelsOfType) {
    Map<String, String> labels = new HashMap<>(labelsOfType);
    labels.keySet().removeIf(key -> DISCOVERED_LABELS.stream().noneMatch(key::startsWith));
    labels.putAll(requireNonNullElse(starting.getMetadata().getLabels(), Map.of()));
    Node copy = NodeStates.started(starting);
    copy.getMetadata().setLabels(labels);
    return NodeInfo.of(copy);
  }
}
