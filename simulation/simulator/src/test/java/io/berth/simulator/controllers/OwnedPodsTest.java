package io.berth.simulator.controllers;

import static io.berth.testkit.Fixtures.pod;
import static io.berth.testkit.Fixtures.replicaSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ResourceKind;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.internal.Restartable;
import io.berth.simulator.internal.Session;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OwnedPodsTest {
  private final VirtualTime time = VirtualTime.create();
  private final InMemoryCluster cluster = InMemoryCluster.builder(time, time.executor()).build();

  private OwnedPods watchWithoutFinished() {
    List<OwnedPods> begun = new ArrayList<>();
    new Restartable<OwnedPods>(cluster, time, time.executor(), Duration.ZERO) {
      @Override
      protected OwnedPods begin(Session next) {
        begun.add(OwnedPods.withoutFinished(next, ResourceKind.REPLICA_SETS, _ -> {}));
        return begun.getLast();
      }
    }.start();
    return begun.getFirst();
  }

  private Pod createOwned(String name, ReplicaSet owner) {
    return cluster.create(pod(name).withoutUid().obj().edit().editMetadata()
        .withOwnerReferences(Owned.reference(owner, ResourceKind.REPLICA_SETS)).endMetadata().build());
  }

  @Test
  void aPodThatFailsIsNoLongerReadWithItsOwnersPods() {
    OwnedPods pods = watchWithoutFinished();
    ReplicaSet set = cluster.create(replicaSet("web", 1));
    Pod refused = createOwned("refused", set);
    createOwned("replacement", set);
    time.run();
    assertThat(pods.of(set)).hasSize(2);

    var written = cluster.updateStatus(ResourceKind.PODS, refused.edit().editOrNewStatus().withPhase("Failed").endStatus().build());
    time.run();

    assertThat(written.toCompletableFuture().join().isDone()).isTrue();
    assertThat(pods.of(set)).map(pod -> pod.getMetadata().getName()).containsExactly("replacement");
  }
}
