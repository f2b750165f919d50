package io.berth.services.internal.victims;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.services.internal.gangs.IndexedGroup;
import io.berth.testkit.FakeCache;
import io.berth.testkit.FakeHandle;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A gang that needs two of its three replicas, each of two pods. */
@Tag("gangs")
class GroupLossesTest {
  private static final List<String> REPLICAS = List.of("a", "b", "c");

  private final PodGroupInfo tree = PodGroupInfo.builder("PodGroup", "default/g")
      .children(REPLICAS.stream().map(name -> PodGroupInfo.builder("subgroup", "default/" + name).minPods(2).build()).toList(), 2).build();
  private final FakeHandle handle = new FakeHandle(new FakeCache().nodes(node("n1"))).podGroups(tree);

  private List<String> lostWith(String... victims) {
    REPLICAS.forEach(name -> handle.pods(pod(name + "0").podGroupName(name).on("n1"), pod(name + "1").podGroupName(name).on("n1")));
    IndexedGroup gang = (IndexedGroup) requireNonNull(handle.podGroups().of(known("a0")));
    var group = new VictimGroup(gang.nameOf(tree), gang.placed(), 4, 0, true);
    return GroupLosses.of(handle, group, Stream.of(victims).map(this::known).toList()).stream().map(PodInfo::name).toList();
  }

  private PodInfo known(String name) {
    return requireNonNull(handle.pod("default/" + name));
  }

  @Test
  void aVictimTakesTheOtherPodOfItsReplicaAlong() {
    assertThat(lostWith("b1")).containsExactly("b0", "b1");
  }

  @Test
  void aVictimInASecondReplicaEndsTheGang() {
    assertThat(lostWith("b1", "c0")).hasSize(6);
  }
}
