package io.berth.opsche.snapshot;

import io.berth.framework.FeatureGates;
import io.berth.framework.model.PodInfo;
import io.berth.framework.selector.NodeTaint;
import io.berth.opsche.snapshot.internal.PlainObjects;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A cluster at one moment, as a solver sees it. Immutable and thread-safe; the order of nodes and pods depends on names only. */
public final class PlanSnapshot {
  private final Map<String, SnapshotNode> nodesByName = new HashMap<>();
  private final Map<String, SnapshotPod> podsByUid = new HashMap<>();
  private final List<SnapshotNode> nodes;
  private final List<SnapshotPod> pending;
  private final List<List<SnapshotPod>> gangs;
  private final List<SnapshotPod> pods;
  private final Map<String, Integer> budgets;
  private final Map<String, Map<String, String>> namespaceLabels;
  private final Map<String, Set<String>> admittedNodes;
  private final FeatureGates gates;
  private volatile long fingerprint; // 0 until it is computed

  public PlanSnapshot(
      List<SnapshotNode> nodes,
      List<SnapshotPod> pending,
      List<List<SnapshotPod>> gangs,
      Map<String, Integer> budgets,
      Map<String, Map<String, String>> namespaceLabels,
      Map<String, Set<String>> admittedNodes,
      FeatureGates gates) {
    this.admittedNodes = admittedNodes;
    this.nodes = List.copyOf(nodes);
    this.pending = List.copyOf(pending);
    this.gangs = List.copyOf(gangs);
    this.pods = Stream.concat(nodes.stream().flatMap(node -> node.pods().stream()), pending.stream()).toList();
    this.budgets = Collections.unmodifiableMap(new TreeMap<>(budgets));
    this.namespaceLabels = namespaceLabels;
    this.gates = gates;
    nodes.forEach(node -> nodesByName.put(node.name(), node));
    withMembers().forEach(pod -> podsByUid.put(pod.uid(), pod));
  }

  /**
   * Returns the snapshot of these nodes, pods and namespaces, to run a solver without a scheduler. Pods without a {@code nodeName} are
   * pending. A pod is pinned only for its own fields and those of its node; one without a controller is {@link Pin#STANDALONE}.
   *
   * <p>The snapshot has no budgets, devices, volumes, gangs or rules of plugins. {@code WhatIf.plan} runs a solver with those.
   *
   * @throws IllegalArgumentException for an object of another kind, a pod with resource claims, a missing node, or a repeated name or UID
   */
  public static PlanSnapshot of(Collection<? extends HasMetadata> objects) {
    return new PlainObjects(objects).snapshot();
  }

  private List<SnapshotPod> withMembers() {
    return gangs.isEmpty() ? pods : Stream.concat(pods.stream(), gangs.stream().flatMap(List::stream)).toList();
  }

  /** Returns all nodes, ordered by name. */
  public List<SnapshotNode> nodes() {
    return nodes;
  }

  /** Returns the node of this name, or {@code null}. */
  public @Nullable SnapshotNode node(String name) {
    return nodesByName.get(name);
  }

  /** Returns the pods of each node in turn, then the pending pods. */
  public List<SnapshotPod> pods() {
    return pods;
  }

  /** Returns the pod of this UID, or {@code null}. */
  public @Nullable SnapshotPod pod(String uid) {
    return podsByUid.get(uid);
  }

  /** Returns the pods that a plan may place, ordered by namespace and name. With {@code leastLostWork}, the older jobs come first. */
  public List<SnapshotPod> pending() {
    return pending;
  }

  /** Returns the pending members of each gang, the oldest gang first. They are not among {@link #pods} and {@link #pending}. */
  public List<List<SnapshotPod>> gangs() {
    return gangs;
  }

  /** Returns a copy without gangs, in which exactly these of its pending pods and members are pending, each limited to the given nodes. */
  public PlanSnapshot withPending(Map<SnapshotPod, Set<String>> nodesByPod) {
    Map<String, Set<String>> limits = new HashMap<>(admittedNodes);
    nodesByPod.forEach((pod, names) -> limits.merge(pod.uid(), names,
        (reached, given) -> reached.stream().filter(given::contains).collect(Collectors.toSet())));
    List<SnapshotPod> sorted = new ArrayList<>(nodesByPod.keySet());
    sorted.sort(Comparator.comparing(pod -> pod.info().key()));
    // The pods that are pending already keep their order among each other.
    Set<SnapshotPod> known = Set.copyOf(pending);
    Iterator<SnapshotPod> inOrder = pending.stream().filter(nodesByPod::containsKey).iterator();
    sorted.replaceAll(pod -> known.contains(pod) ? inOrder.next() : pod);
    return new PlanSnapshot(nodes, sorted, List.of(), budgets, namespaceLabels, limits, gates);
  }

  /**
   * Returns a copy in which some nodes are kept for pending pods that cannot use them yet. They are not removable, and no pod moves there.
   *
   * @param reasons by node, a phrase that follows its name
   */
  public PlanSnapshot keeping(Map<String, String> reasons) {
    if (reasons.isEmpty()) {
      return this;
    }
    Function<Set<String>, Set<String>> open =
        names -> names.stream().filter(name -> !reasons.containsKey(name)).collect(Collectors.toSet());
    Set<String> allOpen = open.apply(nodesByName.keySet());
    Map<String, Set<String>> limits = new HashMap<>(admittedNodes);
    pods.stream().filter(pod -> !pod.isPending() && pod.pin() == null)
        .forEach(pod -> limits.compute(pod.uid(), (uid, admitted) -> admitted == null ? allOpen : open.apply(admitted)));
    List<SnapshotNode> marked =
        nodes.stream().map(node -> Optional.ofNullable(reasons.get(node.name())).map(node::awaited).orElse(node)).toList();
    return new PlanSnapshot(marked, pending, gangs, budgets, namespaceLabels, limits, gates);
  }

  /** Returns a copy in which the movable pods of these nodes are pinned for this reason. Other pods may still move there. */
  public PlanSnapshot pinning(Set<String> nodeNames, Pin reason) {
    List<SnapshotNode> changed = nodes.stream().map(node -> nodeNames.contains(node.name()) ? node.pinning(reason) : node).toList();
    return new PlanSnapshot(changed, pending, gangs, budgets, namespaceLabels, admittedNodes, gates);
  }

  /**
   * Returns the ready pods of each workload whose ready pods are all movable. A plan that moves or evicts all pods of such a set causes an
   * outage. Computed anew for each call.
   */
  public List<List<SnapshotPod>> outageSets() {
    return pods.stream().filter(pod -> pod.readyPods() > 0)
        .collect(Collectors.groupingBy(pod -> Pods.rootWorkload(pod.info()), LinkedHashMap::new, Collectors.toUnmodifiableList()))
        .values().stream().filter(ready -> ready.size() == ready.get(0).readyPods()).toList();
  }

  /** Returns the number of evictions that each disruption budget allows, by {@code namespace/name}. */
  public Map<String, Integer> budgets() {
    return budgets;
  }

  /** Returns a taint of the node that keeps the pod or its replacement away, or {@code null}. */
  public @Nullable NodeTaint untoleratedTaint(SnapshotPod pod, SnapshotNode node) {
    boolean comparisons = gates.enabled(FeatureGates.TAINT_TOLERATION_COMPARISON_OPERATORS);
    return pod.arriving().tolerations().firstUntolerated(node.info().taints(), NodeTaint::preventsScheduling, comparisons);
  }

  /** Returns the nodes to which its volumes, gang, node pool or held room limit a pod that is not pinned, or {@code null} if there is no limit. */
  @Nullable Set<String> admittedNodes(SnapshotPod pod) {
    return admittedNodes.get(pod.uid());
  }

  /** Returns the labels of a namespace; none if it is unknown. */
  public Map<String, String> namespaceLabels(String namespace) {
    return namespaceLabels.getOrDefault(namespace, Map.of());
  }

  /** Returns a hash of what decides which plans are possible, to recognise solved states. Time and heartbeats do not change it. */
  public long fingerprint() {
    if (fingerprint == 0) {
      fingerprint = computeFingerprint();
    }
    return fingerprint;
  }

  private long computeFingerprint() {
    long hash = mix(0, budgets, namespaceLabels);
    for (SnapshotNode node : nodes) {
      hash = mix(hash, node.name(), node.unusable(), node.allocatable(), node.info().labels(), node.info().taints(), node.devices());
    }
    for (SnapshotPod pod : withMembers()) {
      PodInfo info = pod.info();
      hash = pod.gang() == null ? hash : mix(hash, pod.gangRules());
      hash = pod.neverPreempts() ? mix(hash, "Never") : hash;
      hash = mix(hash, pod.uid(), pod.node(), pod.pin(), pod.budget(), info.priority(), info.labels(), info.tolerations());
      hash = mix(hash, info.resources().onNode(), info.resources().incoming());
      hash = admittedNodes(pod) == null ? hash : mix(hash, admittedNodes(pod));
      PodInfo next = pod.arriving();
      if (!pod.isPending() && pod.pin() == null && !next.pod().getSpec().equals(info.pod().getSpec())) {
        hash = mix(hash, next.labels(), next.pod().getSpec().toString());
      }
    }
    return hash;
  }

  /** Hashes text, since the hash code of a map is a sum in which changes of two entries cancel out. */
  private static long mix(long seed, @Nullable Object... parts) {
    long hash = seed;
    for (Object part : parts) {
      int code = part instanceof Map<?, ?> ? part.toString().hashCode() : Objects.hashCode(part);
      hash = Long.rotateLeft((hash ^ code) * 0x9E3779B97F4A7C15L, 29) + 1;
    }
    return hash;
  }
}
