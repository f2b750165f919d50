package io.berth.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;

class OwnerIndexTest {
  private final VirtualTime time = VirtualTime.create();
  private final InMemoryCluster cluster = InMemoryCluster.builder(time, time.executor()).build();

  private Pod create(String name, String ownerUid) {
    return cluster.create(new PodBuilder().withNewMetadata().withName(name).addNewOwnerReference().withUid(ownerUid).endOwnerReference()
        .endMetadata().withNewSpec().endSpec().build());
  }

  @Test
  void followsObjectsThatAreCreatedOrphanedAndDeleted() {
    Pod owner = create("owner", "other");
    Pod early = create("b", owner.getMetadata().getUid());
    assertThat(cluster.ownedBy(ResourceKind.PODS, owner)).containsExactly(early);
    Pod late = create("a", owner.getMetadata().getUid());
    assertThat(cluster.ownedBy(ResourceKind.PODS, owner)).containsExactly(late, early);
    cluster.update(early.edit().editMetadata().withOwnerReferences(List.of()).endMetadata().build());
    cluster.remove(late);
    assertThat(cluster.ownedBy(ResourceKind.PODS, owner)).isEmpty();
  }
}
