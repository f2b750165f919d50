package io.berth.opsche.snapshot;

import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.disruption.DisruptionBudgets;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.fabric8.kubernetes.api.model.Namespace;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The source of snapshots, fed by the scheduler's caches. Create it with the plugin, and call it on the scheduler's thread. */
public final class SnapshotReader {
  /** The name of the plugin that enforces plans. Pods that it holds back still count as pending. */
  public static final String PLUGIN = "OPSche";

  private static final Comparator<SnapshotPod> BY_KEY = Comparator.comparing(pod -> pod.info().key());

  private final Handle handle;
  private final Predicate<String> ownScheduler;
  private final Set<Pin> lifted;
  private final DisruptionBudgets budgets;
  private final Lister<Namespace> namespaces;
  private final DeviceReader devices;

  /**
   * Creates a reader.
   *
   * @param ownScheduler selects the scheduler names whose pods are planned
   * @param lifted the members of {@link Pin#LIFTABLE} that do not keep a pod on its node
   */
  public SnapshotReader(Handle handle, Predicate<String> ownScheduler, Set<Pin> lifted) {
    if (!Pin.LIFTABLE.containsAll(lifted)) {
      throw new IllegalArgumentException("only members of Pin.LIFTABLE can be lifted, but got " + lifted);
    }
    this.handle = handle;
    this.ownScheduler = ownScheduler;
    this.lifted = Set.copyOf(lifted);
    budgets = DisruptionBudgets.of(handle);
    namespaces = handle.lister(ResourceKind.NAMESPACES);
    devices = new DeviceReader(handle);
  }

  /** Returns the unprotected pods that wait for a node and that no other plugin holds back. Reads no node. */
  public List<PodInfo> pending() {
    return handle.podWaits().stream()
        .filter(wait -> wait.stage() != PodWait.Stage.BIND && (!wait.isHeld() || wait.holds().keySet().equals(Set.of(PLUGIN))))
        .map(PodWait::pod)
        .filter(pod -> pod.schedulingGates().isEmpty())
        .filter(pod -> ownScheduler.test(pod.schedulerName()) && !pod.terminating() && !Pods.isProtected(pod))
        .toList();
  }

  /** Takes a snapshot of the cluster as it is now. */
  public PlanSnapshot take() {
    return take(handle.timers().now());
  }

  /** Takes a snapshot in which running times are counted up to the given instant, such as the time of a dump. */
  public PlanSnapshot take(Instant now) {
    devices.refresh();
    List<NodeInfo> infos = handle.planning().currentSnapshot().nodes().stream().sorted(Comparator.comparing(NodeInfo::name)).toList();
    List<PodInfo> waiting = pending();
    Set<ResourceName> requested = new TreeSet<>();
    infos.forEach(node -> requested.addAll(node.requested().names()));
    waiting.forEach(pod -> requested.addAll(pod.resources().incoming().names()));
    List<SnapshotNode> nodes = infos.stream()
        .map(node -> new SnapshotNode(node, devices.allocatable(node, requested), podsOf(node, now), devices.freeShares(node.name())))
        .toList();
    Set<String> placed = nodes.stream().flatMap(node -> node.pods().stream()).map(SnapshotPod::uid).collect(Collectors.toSet());
    List<SnapshotPod> pending = waiting.stream()
        .filter(pod -> !placed.contains(pod.uid()))
        .map(pod -> new SnapshotPod(pod, null, null, 0, devices.devices(pod)))
        .sorted(BY_KEY)
        .toList();
    Map<String, Integer> allowed = new HashMap<>();
    budgets.all().forEach(budget -> allowed.put(budget.key(), budget.evictionsAllowed()));
    return new PlanSnapshot(nodes, pending, allowed, namespaceLabels(), handle.featureGates());
  }

  private Map<String, Map<String, String>> namespaceLabels() {
    Map<String, Map<String, String>> labels = new TreeMap<>();
    namespaces.list().forEach(namespace -> labels.put(namespace.getMetadata().getName(), namespace.getMetadata().getLabels()));
    return labels;
  }

  private List<SnapshotPod> podsOf(NodeInfo node, Instant now) {
    List<SnapshotPod> pods = new ArrayList<>();
    node.pods().forEach(pod -> pods.add(running(pod, now)));
    for (PodInfo pod : handle.nominator().nominatedPodsForNode(node.name())) {
      if (node.pod(pod.uid()) == null && awaitsVictims(pod, node)) {
        pods.add(pinned(pod.withNodeName(node.name()), Pin.NOMINATED));
      }
    }
    pods.sort(BY_KEY);
    return pods;
  }

  /** Planning for such a pod would evict a second set of victims. */
  private boolean awaitsVictims(PodInfo nominated, NodeInfo node) {
    return node.pods().stream().anyMatch(PodInfo::terminating)
        || handle.runner().runNominationExtensionsPodEligibleToPreempt(nominated, node.name()) instanceof PreemptionEligibility.NotEligible;
  }

  private SnapshotPod running(PodInfo pod, Instant now) {
    Pin pin = pin(pod);
    if (pin != null) {
      return pinned(pod, pin);
    }
    var covering = budgets.covering(pod, DisruptionBudgets.Purpose.EVICTION);
    if (covering.size() > 1) {
      return pinned(pod, Pin.SEVERAL_BUDGETS);
    }
    String budget = covering.isEmpty() || !covering.get(0).chargesEvictionOf(pod.pod()) ? null : covering.get(0).key();
    return new SnapshotPod(pod, null, budget, Pods.moveCost(pod, now), devices.devices(pod));
  }

  private @Nullable Pin pin(PodInfo pod) {
    for (Pin pin : Pods.pins(pod)) {
      if (!lifted.contains(pin)) {
        return pin;
      }
    }
    return ownScheduler.test(pod.schedulerName()) ? devices.pin(pod) : Pin.OTHER_SCHEDULER;
  }

  private SnapshotPod pinned(PodInfo pod, Pin pin) {
    return new SnapshotPod(pod, pin, null, 0, devices.devices(pod));
  }
}
