package io.berth.app.workload.internal;

import io.berth.app.timeline.internal.Changes;
import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.disruption.Budget;
import io.berth.framework.disruption.DisruptionBudgets;
import io.berth.framework.internal.OwnerReferences;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.controllers.NodeDrain;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The things that administrators and failures do to nodes. Each method takes the name of an existing node. */
public final class NodeOperations {
  private static final String CORDON_TAINT = "node.kubernetes.io/unschedulable";

  private final InMemoryCluster cluster;
  private final Kubelets kubelets;
  private final NodeDrain drain;
  private final Set<String> draining = new LinkedHashSet<>();
  private final List<Drain> ended = new ArrayList<>();
  private final List<Pod> barePods = new ArrayList<>();
  private final List<Pod> runOncePods = new ArrayList<>();

  NodeOperations(InMemoryCluster cluster, Kubelets kubelets, NodeDrain drain) {
    this.cluster = cluster;
    this.kubelets = kubelets;
    this.drain = drain;
  }

  public void start(ClusterEvents events) {
    events.watch(ResourceKind.NODES, new Changes<Node>(node -> {}, (before, after) -> endDrainIfOpen(after), node -> {}));
  }

  /** Cordons or uncordons the node. Uncordoning ends its drain. */
  public void cordon(String name, boolean on) {
    Node node = Fields.with(node(name), "spec.unschedulable", on ? true : null);
    node.getSpec().setTaints(node.getSpec().getTaints().stream().filter(taint -> on || !CORDON_TAINT.equals(taint.getKey())).toList());
    endDrainIfOpen(cluster.update(node));
  }

  /** Cordons the node and evicts its pods as {@code kubectl drain} does, as far as disruption budgets allow. */
  public void drain(String name) {
    cordon(name, true);
    kubelets.finishTerminations(name);
    kubelets.podsOn(name).stream().filter(pod -> PodStates.isActive(pod) && Owner.of(pod).isEmpty()).forEach(barePods::add);
    draining.add(name);
    drain.start();
    drain.drain(name);
  }

  /** Makes the node unreachable. Its pods are evicted when their tolerations end, and remain terminating until the node returns. */
  public void lose(String name) {
    setReady(name, "Unknown");
  }

  /** Makes the node ready again. */
  public void recover(String name) {
    setReady(name, "True");
  }

  /** Deletes the node and its pods at once. */
  public void delete(String name) {
    endDrain(name);
    cluster.remove(node(name));
    kubelets.podsOn(name).forEach(pod -> cluster.remove(markedAsOrphan(pod)));
  }

  /** Fails a Job's pod as upstream's pod garbage collector does, since a {@code podFailurePolicy} may ask for that condition. */
  private Pod markedAsOrphan(Pod pod) {
    if (PodStates.isFinished(pod) || !OwnerReferences.hasControllerOfKind(pod, "Job")) {
      return pod;
    }
    return cluster.update(pod.edit().editStatus().withPhase("Failed")
        .removeMatchingFromConditions(condition -> "DisruptionTarget".equals(condition.getType()))
        .addNewCondition().withType("DisruptionTarget").withStatus("True").withReason("DeletionByPodGC").endCondition()
        .endStatus().build());
  }

  /** Returns the outcome of each drain: when its node was uncordoned or deleted, or else now. */
  public List<Drain> drains() {
    return Stream.concat(ended.stream(), draining.stream().map(this::outcome)).toList();
  }

  /** Returns the pods without a controller that ran on a node when its drain began, and are now terminating or gone. */
  public List<Pod> lostBarePods() {
    return barePods.stream().filter(pod -> Stream.ofNullable(cluster.get(pod)).allMatch(Pod::isMarkedForDeletion)).toList();
  }

  /** Returns the pods that run once under a controller that is not simulated, and were lost with their node or by its drain. */
  public List<Pod> lostRunOncePods() {
    return List.copyOf(runOncePods);
  }

  void noteRunOncePod(Pod pod) {
    runOncePods.add(pod);
  }

  /** Returns whether the node is being drained, unreachable or deleted. */
  boolean isTakenAway(String name) {
    return draining.contains(name) || cluster.node(name) == null || Kubelets.isUnreachable(cluster.node(name));
  }

  public static boolean isCordoned(@Nullable Node node) {
    return Fields.get(node, "spec.unschedulable") instanceof Boolean cordoned && cordoned;
  }

  private void endDrainIfOpen(Node node) {
    if (!isCordoned(cluster.get(node))) {
      endDrain(node.getMetadata().getName());
    }
  }

  private void endDrain(String name) {
    if (draining.remove(name)) {
      ended.add(outcome(name));
      drain.cancel(name);
    }
  }

  private Drain outcome(String name) {
    List<String> obstacles =
        drain.remaining(name).stream().flatMap(pod -> Stream.ofNullable(cluster.get(pod))).flatMap(this::obstacle).distinct().toList();
    return new Drain(name, drain.isDrained(name), obstacles);
  }

  private Stream<String> obstacle(Pod pod) {
    if (pod.isMarkedForDeletion()) {
      boolean stuck = Kubelets.isUnreachable(cluster.node(PodStates.node(pod)));
      return stuck ? Stream.of("the node is unreachable, so its pods remain terminating") : Stream.empty();
    }
    List<PodDisruptionBudget> budgets =
        cluster.list(ResourceKind.POD_DISRUPTION_BUDGETS, pod.getMetadata().getNamespace()).stream()
            .filter(budget -> Budget.of(budget).covers(pod, DisruptionBudgets.Purpose.EVICTION))
            .toList();
    if (budgets.size() > 1) {
      String names = budgets.stream().map(NodeOperations::nameOf).collect(Collectors.joining(" and "));
      return Stream.of("budgets " + names + " cover the same pod, which the eviction API refuses");
    }
    return budgets.stream().filter(budget -> Budget.of(budget).evictionsAllowed() <= 0).map(NodeOperations::describe);
  }

  private static String describe(PodDisruptionBudget budget) {
    int healthy = Fields.number(budget, "status.currentHealthy", 0);
    int desired = Fields.number(budget, "status.desiredHealthy", 0);
    String counts = desired == 0 ? "" : " (" + healthy + " healthy, " + desired + " required)";
    return "budget " + nameOf(budget) + " allows no disruption" + counts;
  }

  private static String nameOf(PodDisruptionBudget budget) {
    return budget.getMetadata().getNamespace().equals("default") ? budget.getMetadata().getName() : Workloads.key(budget);
  }

  private void setReady(String name, String status) {
    Node node = node(name);
    var ready = new NodeCondition();
    ready.setType("Ready");
    ready.setStatus(status);
    Stream<NodeCondition> others = Kubelets.conditions(node).stream().filter(condition -> !"Ready".equals(condition.getType()));
    cluster.update(Fields.with(node, "status.conditions", Stream.concat(others, Stream.of(ready)).toList()));
  }

  private Node node(String name) {
    return Objects.requireNonNull(cluster.node(name), () -> "there is no node " + name);
  }
}
