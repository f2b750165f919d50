package io.berth.preemption;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.services.internal.gangs.IndexedGroup;
import io.berth.testkit.PodFixture;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A gang that needs two of its three replicas, and two pods in each. Only pods of the last replica run on {@code n1}. */
@Tag("gangs")
class SubgroupVictimsTest {
  /** {@link CpuFit} lets no pod onto this node. */
  private static final String FAR = "never";
  private static final PodGroupInfo TREE = PodGroupInfo.builder("PodGroup", "default/g")
      .children(Stream.of("a", "b", "c").map(name -> PodGroupInfo.builder("subgroup", "default/" + name).minPods(2).build()).toList(), 2)
      .build();

  private static PodFixture member(String name, String node) {
    return pod(name).podGroupName(name.substring(0, 1)).cpu("1").on(node);
  }

  /** Returns the victims of a pod that needs all of {@code n1}. */
  private static List<String> victims(int cpusOfN1, PodFixture... lastReplica) {
    PodFixture[] members = Stream.concat(Stream.of("a0", "a1", "b0", "b1").map(name -> member(name, FAR)), Stream.of(lastReplica))
        .toArray(PodFixture[]::new);
    var groups = new DeclaredGroups();
    var bench = new Bench(PreemptionRules.UPSTREAM, groups).nodes(node("n1").cpu("" + cpusOfN1), node(FAR).cpu("9"));
    bench.handle.podGroups(TREE).pods(members);
    IndexedGroup gang = (IndexedGroup) requireNonNull(bench.handle.podGroups().of(members[0].info()));
    groups.addComposite(gang.nameOf(TREE), 6, members);
    return bench.victimsOf(pod("p").priority(10).cpu("" + cpusOfN1));
  }

  @Test
  void aReplicaLeavesWholeAndTheGangRunsOn() {
    assertThat(victims(1, member("c0", "n1"), member("c1", FAR))).containsExactly("c0", "c1");
  }

  @Test
  void aReplicaWithBothPodsOnTheNodeIsEvictedOnce() {
    assertThat(victims(2, member("c0", "n1"), member("c1", "n1"))).containsExactly("c0", "c1");
  }

  @Test
  void aReplicaStaysIfItsOtherPodOutranksThePreemptor() {
    assertThat(victims(1, member("c0", "n1"), member("c1", FAR).priority(10))).isEmpty();
  }

  @Test
  void twoSpareMembersThatTogetherBreakTheirReplicaTakeItsLastPodAlong() {
    assertThat(victims(2, member("c0", FAR), member("c1", "n1"), member("c2", "n1"))).containsExactly("c0", "c1", "c2");
  }
}
