package io.berth.simulator.controllers;

import io.berth.framework.selector.NodeTaint;
import io.berth.framework.selector.RequiredNodeAffinity;
import io.berth.framework.selector.TolerationSet;
import io.berth.objects.internal.Beans;
import io.berth.simulator.internal.ClusterKinds;
import io.berth.simulator.internal.PodRules;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A DaemonSet's pod template, parsed: the nodes that it is for, and the pod for a node. Immutable.
 *
 * <p>Source: pkg/controller/daemon (daemon_controller.go NodeShouldRunDaemonPod, util/daemonset_util.go), v1.38.0-rc.0.
 */
final class DaemonTemplate {
  private final DaemonSet set;
  private final PodSpec spec;
  private final RequiredNodeAffinity affinity;
  private final TolerationSet tolerations;
  private final boolean comparisonOperators;

  DaemonTemplate(DaemonSet set, boolean comparisonOperators) {
    this.set = set;
    this.comparisonOperators = comparisonOperators;
    spec = Beans.shallow(Objects.requireNonNullElseGet(set.getSpec().getTemplate().getSpec(), PodSpec::new));
    spec.setTolerations(daemonTolerations(spec));
    affinity = RequiredNodeAffinity.of(spec.getNodeSelector(), spec.getAffinity());
    tolerations = TolerationSet.of(spec.getTolerations());
  }

  /** Returns the node that the pod is bound or pinned to; empty if there is none. */
  static String targetNode(Pod pod) {
    if (!PodRules.nodeName(pod).isEmpty()) {
      return PodRules.nodeName(pod);
    }
    Set<String> names = RequiredNodeAffinity.of(null, pod.getSpec().getAffinity()).nodeNames();
    return names != null && names.size() == 1 ? names.iterator().next() : "";
  }

  boolean shouldRun(Node node) {
    return fits(node, NodeTaint::preventsScheduling);
  }

  boolean shouldContinueRunning(Node node) {
    return fits(node, taint -> taint.effect().equals(NodeTaint.NO_EXECUTE));
  }

  private boolean fits(Node node, Predicate<NodeTaint> counts) {
    String name = node.getMetadata().getName();
    String only = spec.getNodeName();
    return (only == null || only.isEmpty() || only.equals(name))
        && affinity.matches(name, Owned.orEmpty(node.getMetadata().getLabels()))
        && tolerations.firstUntolerated(NodeTaint.listOf(NodeTaints.of(node)), counts, comparisonOperators) == null;
  }

  Pod pod(String node, String revision) {
    Pod pod = Owned.pod(set.getSpec().getTemplate(), set, ClusterKinds.DAEMON_SETS);
    Owned.addLabel(pod, Revisions.LABEL, revision);
    Map<String, String> annotations = Owned.orEmpty(set.getMetadata().getAnnotations());
    Owned.addLabel(pod, "pod-template-generation", annotations.getOrDefault("deprecated.daemonset.template.generation", "1"));
    pod.setSpec(Beans.shallow(spec));
    pod.getSpec().setAffinity(pinnedTo(node));
    return pod;
  }

  private Affinity pinnedTo(String node) {
    Affinity pinned = spec.getAffinity() == null ? new Affinity() : Beans.shallow(spec.getAffinity());
    NodeAffinity nodes = pinned.getNodeAffinity() == null ? new NodeAffinity() : Beans.shallow(pinned.getNodeAffinity());
    var byName = new NodeSelectorTerm(List.of(), List.of(new NodeSelectorRequirement("metadata.name", "In", List.of(node))));
    nodes.setRequiredDuringSchedulingIgnoredDuringExecution(new NodeSelector(List.of(byName)));
    pinned.setNodeAffinity(nodes);
    return pinned;
  }

  private static List<Toleration> daemonTolerations(PodSpec spec) {
    List<Toleration> all = new ArrayList<>(spec.getTolerations());
    tolerate(all, NodeTaint.NO_EXECUTE, "not-ready", "unreachable");
    tolerate(all, NodeTaint.NO_SCHEDULE, "disk-pressure", "memory-pressure", "pid-pressure", "unschedulable");
    if (Objects.requireNonNullElse(spec.getHostNetwork(), false)) {
      tolerate(all, NodeTaint.NO_SCHEDULE, "network-unavailable");
    }
    return all;
  }

  private static void tolerate(List<Toleration> all, String effect, String... taints) {
    for (String taint : taints) {
      String key = "node.kubernetes.io/" + taint;
      var unlimited = new Toleration(effect, key, "Exists", null, null);
      all.replaceAll(t -> key.equals(t.getKey()) && effect.equals(t.getEffect()) && "Exists".equals(t.getOperator()) ? unlimited : t);
      if (!all.contains(unlimited)) {
        all.add(unlimited);
      }
    }
  }
}
