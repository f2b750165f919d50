package io.berth.opsche.snapshot.internal;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.FeatureGates;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.objects.internal.PodPhases;
import io.berth.opsche.snapshot.Pin;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.PodDevices;
import io.berth.opsche.snapshot.Pods;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The source of a snapshot without a scheduler; see {@link PlanSnapshot#of}. */
public final class PlainObjects {
  private static final String USE_WHAT_IF = "; leave it out, or run the solver with WhatIf.plan";

  private final Map<String, NodeInfo> nodes = new TreeMap<>();
  private final Map<String, PodInfo> pods = new TreeMap<>();
  private final Map<String, Map<String, String>> namespaceLabels = new TreeMap<>();
  private final Set<String> identities = new HashSet<>();

  public PlainObjects(Collection<? extends HasMetadata> objects) {
    for (HasMetadata object : objects) {
      String name = object.getMetadata().getName();
      switch (object) {
        case Node node -> {
          requireNew("node " + name);
          nodes.put(name, NodeInfo.of(node));
        }
        case Pod pod -> add(pod);
        case Namespace _ -> {
          requireNew("namespace " + name);
          namespaceLabels.put(name, object.getMetadata().getLabels());
        }
        default -> throw new IllegalArgumentException(object.getKind() + " " + name + " is not a node, a pod or a namespace" + USE_WHAT_IF);
      }
    }
    for (PodInfo pod : running()) {
      NodeInfo node = nodes.get(pod.nodeName());
      if (node == null) {
        throw new IllegalArgumentException("pod " + pod.key() + " is on the node " + pod.nodeName() + ", which was not given");
      }
      nodes.put(node.name(), node.withPod(pod));
    }
  }

  private void add(Pod given) {
    String namespace = requireNonNullElse(given.getMetadata().getNamespace(), "default");
    String key = namespace + "/" + given.getMetadata().getName();
    String uid = requireNonNullElse(given.getMetadata().getUid(), key);
    requireNew("pod " + key);
    requireNew("the UID " + uid);
    if (!given.getSpec().getResourceClaims().isEmpty()) {
      throw new IllegalArgumentException("pod " + key + " has resource claims" + USE_WHAT_IF);
    }
    if (!PodPhases.isFinished(given)) {
      Pod pod = given.edit().editMetadata().withNamespace(namespace).withUid(uid).endMetadata().build();
      pods.put(key, PodInfo.of(pod, EffectiveRequests.upstream()));
    }
  }

  private void requireNew(String identity) {
    if (!identities.add(identity)) {
      throw new IllegalArgumentException(identity + " is given twice");
    }
  }

  private List<PodInfo> running() {
    return pods.values().stream().filter(pod -> !pod.nodeName().isEmpty()).toList();
  }

  /** Running times count up to the latest start, so that no clock changes the snapshot. */
  public PlanSnapshot snapshot() {
    Instant now =
        running().stream().flatMap(pod -> Stream.ofNullable(pod.startTime())).max(Comparator.naturalOrder()).orElse(Instant.EPOCH);
    var costs = new MoveCosts(running(), now);
    List<SnapshotNode> all = new ArrayList<>();
    for (NodeInfo node : nodes.values()) {
      boolean undisrupted = Pods.forbidsDisruption(node.node().getMetadata());
      List<SnapshotPod> onNode =
          node.pods().stream().sorted(Comparator.comparing(PodInfo::key)).map(pod -> classify(pod, undisrupted, costs)).toList();
      all.add(new SnapshotNode(node, node.allocatable(), onNode, Map.of(), List.of(), undisrupted, List.of()));
    }
    List<SnapshotPod> pending = pods.values().stream()
        .filter(pod -> pod.nodeName().isEmpty() && pod.schedulingGates().isEmpty() && !pod.terminating() && !Pods.isProtected(pod))
        .map(pod -> new SnapshotPod(pod, null, PodDevices.NONE)).toList();
    return new PlanSnapshot(all, pending, List.of(), Map.of(), namespaceLabels, Map.of(), FeatureGates.defaults());
  }

  private static SnapshotPod classify(PodInfo pod, boolean nodeIsUndisrupted, MoveCosts costs) {
    List<Pin> pins = new ArrayList<>(Pods.pins(pod));
    if (Pods.isSystemPod(pod) && !pod.terminating() && !Pods.isNodeAgent(pod)) {
      pins.add(0, Pin.PROTECTED);
    }
    if (nodeIsUndisrupted) {
      pins.add(Pin.NO_DISRUPTION_OF_NODE);
    }
    if (Pods.showsResize(pod)) {
      pins.add(Pin.RESIZED);
    }
    if (Pods.isSession(pod) && !Pods.isSafeToEvict(pod)) {
      pins.add(Pin.SESSION);
    }
    return pins.isEmpty()
        ? new SnapshotPod(pod, pod.withNodeName(""), null, null, costs.of(pod), costs.readyPodsLike(pod), OrderedSets.NONE, false,
            PodDevices.NONE, false)
        : new SnapshotPod(pod, pins.get(0), PodDevices.NONE);
  }
}
