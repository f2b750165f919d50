package io.berth.examples;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static io.berth.testkit.Fixtures.replicaSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ResourceKind;
import io.berth.opsche.Opsche;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.enforce.PlanEvent;
import io.berth.opsche.enforce.PlanState;
import io.berth.scenario.Scenario;
import io.berth.simulator.controllers.ReplicaSetController;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class NodeEmptierScenarioTest {
  private static PodFixture replica(String name) {
    return pod(name).cpu("2").label("app", "web").ownerReference("apps/v1", "ReplicaSet", "web");
  }

  @Test
  void aCordonedNodeIsEmptiedByASubmittedPlan() {
    Pod template = replica("web").obj();
    ReplicaSet web = replicaSet("web", 2, "app", "web").edit().editSpec().withNewTemplate()
        .withNewMetadata().addToLabels("app", "web").endMetadata().withSpec(template.getSpec()).endTemplate().endSpec().build();
    var emptier = new NodeEmptier(OpscheArgs.DEFAULT);
    var end = new CompletableFuture<PlanEvent>();

    Scenario.withNodes(node("n1").cpu("4"), node("n2").cpu("2"), node("n3").cpu("2")).strict().inThisOrderOnly()
        .using(Opsche.NAME, emptier)
        .running(replica("web-a").on("n1"), replica("web-b").on("n1"))
        .with(web)
        .when("its controller runs", stage -> ReplicaSetController.on(stage.world().time(), stage.cluster()).start())
        .when("n1 is emptied", stage -> emptier.empty(stage.cluster().node("n1")).thenAccept(end::complete))
        .after(Duration.ofMinutes(1))
        .then(stage -> {
          assertThat(end).isCompletedWithValueMatching(event -> event.state() == PlanState.DONE);
          assertThat(stage.cluster().node("n1").getSpec().getUnschedulable()).isTrue();
          assertThat(stage.cluster().list(ResourceKind.PODS)).extracting(pod -> pod.getSpec().getNodeName())
              .containsExactlyInAnyOrder("n2", "n3");
        })
        .run();
  }
}
