package io.berth.whatif.internal.input;

import io.berth.framework.cluster.ResourceKind;
import io.berth.manifests.Inventory;
import io.berth.manifests.Manifest;
import io.berth.manifests.Origin;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.objects.internal.KindCatalogue;
import io.berth.objects.internal.PodPhases;
import io.berth.simulator.internal.DelayedRelease;
import io.berth.whatif.internal.rules.WorkloadRules;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.Shortfall;
import io.berth.whatif.internal.workload.Workloads;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a simulation starts from, sorted by what it is for.
 *
 * @param classes priority classes and the other objects that the admission of pods reads
 * @param others workloads, and what plugins read beside nodes and pods
 * @param manifests all objects, in the order of the input
 * @param nodes the nodes
 * @param running pods that are on one of the nodes
 * @param waiting pods that are to be placed, in the order of the input
 * @param unknownNode pods on nodes that are not in the input; they are left out
 * @param finished pods that have come to their end; they are left out
 * @param changes manifests that are applied once the cluster has been loaded
 * @param leftOut the changes that cannot be simulated, with the reason
 * @param customWorkloads the objects of kinds with a rule, as they are after the changes
 * @param rules the rules by which custom workloads were expanded
 * @param toleratesExtendedResources whether the admission plugin ExtendedResourceToleration is on; {@code null} if that is unknown
 * @param releases the user's controllers that delete objects after their pods
 */
public record SimulationInput(
    List<Manifest> classes,
    List<Manifest> others,
    List<Manifest> manifests,
    List<Manifest> nodes,
    List<Manifest> running,
    List<Manifest> waiting,
    List<Manifest> unknownNode,
    List<Manifest> finished,
    List<Manifest> changes,
    List<Shortfall> leftOut,
    List<HasMetadata> customWorkloads,
    WorkloadRules rules,
    @Nullable Boolean toleratesExtendedResources,
    List<DelayedRelease<?>> releases) {

  /** Sorts an inventory; what is left out becomes a warning. */
  public static SimulationInput of(Inventory inventory, WorkloadRules rules, Collection<ResourceKind<?>> watched,
      @Nullable Boolean toleratesExtendedResources, List<DelayedRelease<?>> releases, Problems problems) {
    var sorter = new Sorter(inventory, watched, problems);
    inventory.manifests().forEach(sorter::add);
    if (sorter.nodes.isEmpty()) {
      problems.warning("no nodes", new Problem(null, "", "", "the input has no nodes", "no pod can be placed without any"));
    }
    return new SimulationInput(
        sorter.classes,
        sorter.others,
        inventory.manifests(),
        sorter.nodes,
        sorter.running,
        sorter.waiting,
        sorter.unknownNode,
        sorter.finished,
        List.of(),
        List.of(),
        List.of(),
        rules, toleratesExtendedResources, releases);
  }

  /** Returns the input with further changes. */
  SimulationInput withChanges(List<Manifest> more, List<Shortfall> unusable, List<HasMetadata> custom) {
    List<Manifest> all = Stream.concat(changes.stream(), more.stream()).toList();
    return new SimulationInput(classes, others, manifests, nodes, running, waiting, unknownNode, finished, all, unusable, custom, rules,
        toleratesExtendedResources, releases);
  }

  /** Returns the input with these pods in place of its running and waiting ones. */
  public SimulationInput withPods(List<Pod> pods) {
    Map<Boolean, List<Manifest>> bound =
        pods.stream().map(pod -> new Manifest(pod, Origin.of("")))
            .collect(Collectors.partitioningBy(m -> PodStates.isBound((Pod) m.object())));
    return new SimulationInput(
        classes, others, manifests, nodes, bound.get(true), bound.get(false), unknownNode, finished, changes, leftOut, customWorkloads,
        rules, toleratesExtendedResources, releases);
  }

  /** Returns the input with StatefulSets that create all their pods at once, except those with the given subjects. */
  public SimulationInput unorderedExcept(Set<String> subjects) {
    UnaryOperator<List<Manifest>> each =
        list -> list.stream().map(manifest -> subjects.contains(manifest.subject()) ? manifest : Workloads.unordered(manifest)).toList();
    return new SimulationInput(
        classes, each.apply(others), manifests, nodes, running, waiting, unknownNode, finished, each.apply(changes), leftOut, customWorkloads,
        rules, toleratesExtendedResources, releases);
  }

  /** Returns the objects of the cluster, in an order in which each finds what its admission reads. */
  public List<Manifest> toStore() {
    return Stream.of(classes, others, nodes, running, waiting).flatMap(List::stream).toList();
  }

  /** Returns the objects of a type, before the changes. */
  <T> List<T> all(Class<T> type) {
    return manifests.stream().map(Manifest::object).filter(type::isInstance).map(type::cast).toList();
  }

  /** Returns the pods that are left out of the cluster. */
  public List<Manifest> omitted() {
    return Stream.concat(finished.stream(), unknownNode.stream()).toList();
  }

  /** Returns {@code namespace/name} of all pods of the input. */
  public Set<String> podKeys() {
    return Stream.of(running, waiting, finished, unknownNode)
        .flatMap(List::stream)
        .map(manifest -> manifest.object().getMetadata().getNamespace() + "/" + manifest.object().getMetadata().getName())
        .collect(Collectors.toSet());
  }

  private static final class Sorter {
    final Inventory inventory;
    final Collection<ResourceKind<?>> watched;
    final Problems problems;
    final List<Manifest> classes = new ArrayList<>();
    final List<Manifest> others = new ArrayList<>();
    final List<Manifest> nodes = new ArrayList<>();
    final List<Manifest> running = new ArrayList<>();
    final List<Manifest> waiting = new ArrayList<>();
    final List<Manifest> unknownNode = new ArrayList<>();
    final List<Manifest> finished = new ArrayList<>();

    Sorter(Inventory inventory, Collection<ResourceKind<?>> watched, Problems problems) {
      this.watched = watched;
      this.inventory = inventory;
      this.problems = problems;
    }

    void add(Manifest manifest) {
      HasMetadata object = manifest.object();
      KindCatalogue.Entry builtIn = KindCatalogue.of(object);
      if (object instanceof Pod pod) {
        addPod(manifest, pod);
      } else if (object instanceof Node) {
        nodes.add(manifest);
      } else if (builtIn != null && builtIn.uses().contains(KindCatalogue.Use.ADMISSION)) {
        classes.add(manifest);
      } else if (builtIn != null || watched.stream().anyMatch(kind -> kind.describes(object))) {
        others.add(manifest);
      }
    }

    private void addPod(Manifest manifest, Pod pod) {
      String node = pod.getSpec().getNodeName();
      if (PodPhases.isFinished(pod)) {
        finished.add(manifest);
      } else if (node == null || node.isEmpty()) {
        waiting.add(manifest);
      } else if (inventory.find("Node", "", node) != null) {
        running.add(manifest);
      } else {
        unknownNode.add(manifest);
        problems.guess(
            "unknown node",
            new Problem(
                manifest.origin(),
                manifest.subject(),
                "spec.nodeName",
                "there is no node " + node + " in the input",
                "the pod is left out"));
      }
    }
  }
}
