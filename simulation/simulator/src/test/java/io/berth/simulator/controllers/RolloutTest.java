package io.berth.simulator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;

class RolloutTest {
  @Test
  void unavailablePodsOfAnOldSetGoInAStepOfTheirOwn() {
    Deployment sixMustStayAvailable = new DeploymentBuilder().withNewSpec().withReplicas(8).endSpec().build();

    assertThat(Rollout.scales(sixMustStayAvailable, set("new", 2, 0), List.of(set("old", 8, 7))).values()).containsExactly(7);
    assertThat(Rollout.scales(sixMustStayAvailable, set("new", 3, 0), List.of(set("old", 7, 7))).values()).containsExactly(6);
  }

  private static ReplicaSet set(String name, int wanted, int available) {
    return new ReplicaSetBuilder().withNewMetadata().withName(name).endMetadata().withNewSpec().withReplicas(wanted).endSpec()
        .withNewStatus().withAvailableReplicas(available).endStatus().build();
  }
}
