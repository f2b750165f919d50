package io.berth.conformance.cluster;

import io.berth.framework.Profile;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import java.time.Duration;
import java.util.List;

/** A namespace whose pods run only on the nodes that carry its name, so that checks on one cluster do not disturb each other. */
record NodePool(World world, String name) {
  private static final Duration SOON = Duration.ofSeconds(90);

  static NodePool create(World world, String name) throws InterruptedException {
    world.namespace(name);
    return new NodePool(world, name);
  }

  void addNode(String node, String cpu) throws InterruptedException {
    world.node(node, cpu);
    world.client().nodes().withName(node).edit(stored -> stored.edit().editMetadata().addToLabels("pool", name).endMetadata().build());
  }

  private Pod pod(String app, String cpu) {
    return World.pod(name, app, Profile.DEFAULT_SCHEDULER_NAME, cpu).edit().editSpec().addToNodeSelector("pool", name).endSpec().build();
  }

  Pod addPod(String app, String cpu) throws InterruptedException {
    return world.create(pod(app, cpu));
  }

  void addReplicas(String app, int replicas, String cpu) {
    Pod pod = pod(app, cpu);
    world.client().resource(new ReplicaSetBuilder().withMetadata(pod.getMetadata())
        .withNewSpec().withReplicas(replicas).withNewSelector().addToMatchLabels("app", app).endSelector()
        .withNewTemplate().withNewMetadata().addToLabels("app", app).endMetadata().withSpec(pod.getSpec()).endTemplate()
        .endSpec().build()).create();
  }

  /** Creates a budget for a workload of one pod, and waits until its status shows that pod as healthy. */
  void addBudget(String app, int allowed) throws InterruptedException {
    var budget = world.client().resource(new PodDisruptionBudgetBuilder().withNewMetadata().withNamespace(name).withName(app).endMetadata()
        .withNewSpec().withNewMinAvailable(1 - allowed).withNewSelector().addToMatchLabels("app", app).endSelector().endSpec().build());
    budget.create();
    Checks.await(SOON, "the status of budget " + app, () -> budget.require().getStatus().getCurrentHealthy() == 1);
    Checks.expectEquals(allowed, budget.require().getStatus().getDisruptionsAllowed(), "disruptions allowed");
  }

  List<Pod> pods() {
    return world.pods(name);
  }

  long terminating() {
    return pods().stream().filter(Pod::isMarkedForDeletion).count();
  }

  /** Waits until exactly so many pods that are not terminating are bound to the node. */
  void awaitBound(String node, int count) throws InterruptedException {
    Checks.await(SOON, count + " pods on " + node,
        () -> pods().stream().filter(pod -> !pod.isMarkedForDeletion() && node.equals(pod.getSpec().getNodeName())).count() == count);
  }
}
