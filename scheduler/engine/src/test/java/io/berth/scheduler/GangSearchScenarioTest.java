package io.berth.scheduler;

import static io.berth.scheduler.GangCluster.childOf;
import static io.berth.scheduler.GangCluster.composite;
import static io.berth.scheduler.GangCluster.gang;
import static io.berth.scheduler.GangCluster.gangInOneRack;
import static io.berth.scheduler.GangCluster.member;
import static io.berth.scheduler.GangCluster.members;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupSource;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The search for the nodes of a gang, with one Filter plugin for CPUs. */
@Tag("gangs")
class GangSearchScenarioTest {
  private final GangCluster cluster = new GangCluster();

  @Test
  void oneOfTwoTreesRunsWhole() {
    cluster.nodesWithCpus(2, 2)
        .add(composite("x", 2), childOf("x", gang("xa", 2)), childOf("x", gang("xb", 2)))
        .add(composite("y", 2), childOf("y", gang("ya", 2)), childOf("y", gang("yb", 2)));
    assertThat(cluster.add(members("xa", 2)).add(members("ya", 2)).nodesOf("")).isEmpty();

    cluster.add(members("xb", 2)).add(members("yb", 2));

    assertThat(cluster.nodesOf("x")).hasSize(4);
    assertThat(cluster.nodesOf("y")).isEmpty();
    assertThat(cluster.conditionsOf("xa")).containsExactly("PodGroupInitiallyScheduled=True");
    assertThat(cluster.conditionsOf("ya")).containsExactly("PodGroupInitiallyScheduled=False");
    assertThat(cluster.conditionsOfComposite("x")).containsExactly("CompositePodGroupInitiallyScheduled=True");
  }

  @Test
  void aGangThatDoesNotFitLeavesTheRoomToALaterPod() {
    cluster.nodesWithCpus(2).add(gang("g", 3)).add(members("g", 3));

    cluster.add(pod("single").cpu("2").obj());

    assertThat(cluster.nodesOf("single")).containsExactly("n0");
    assertThat(cluster.nodesOf("g")).isEmpty();
  }

  @Test
  void aFailedCycleLeavesNothingAssumedAndSaysWhatStoppedTheNextMember() {
    cluster.nodesWithCpus(4, 5).add(gang("g", 10)).add(members("g", 10));

    assertThat(cluster.podsWithRoom()).isZero();
    assertThat(cluster.harness.cluster.conditionMessage("g-0"))
        .contains("gang default/g needs 10 pods, but only 9 fit; pod g-9: 0/2 nodes are available: 2 Insufficient cpu");
    assertThat(cluster.harness.scheduler().explainPodGroup("default/g-3").orElseThrow().placed()).hasSize(9);
    assertThat(cluster.conditionsOf("g")).containsExactly("PodGroupInitiallyScheduled=False");
  }

  @Test
  void aGroupOfOnePodThatDoesNotFitSaysSoInItsCondition() {
    cluster.nodesWithCpus(1).add(gang("g", 1), member("g", 0).cpu("2").obj());

    assertThat(cluster.conditionsOf("g")).containsExactly("PodGroupInitiallyScheduled=False");
  }

  @Test
  void aSmallMemberLeavesTheLargeNodeToALargeOne() {
    cluster.nodesWithCpus(53, 31).add(gang("g", 2), member("g", 0).cpu("30").obj(), member("g", 1).cpu("50").obj());

    assertThat(cluster.nodesOf("g")).containsExactly("n1", "n0");
  }

  @Test
  void aSmallChildLeavesTheLargeNodeToALargeOne() {
    cluster.nodesWithCpus(53, 31).add(composite("t", 2), childOf("t", gang("a", 1)), childOf("t", gang("b", 1)));

    cluster.add(member("a", 0).cpu("30").obj(), member("b", 0).cpu("50").obj());

    assertThat(cluster.nodesOf("")).containsExactly("n1", "n0");
  }

  @Test
  void elasticMembersOfOneChildLeaveRoomForTheCoreOfTheNext() {
    cluster.nodesWithCpus(4).add(composite("t", 2), childOf("t", gang("a", 2)), childOf("t", gang("b", 2)));

    cluster.add(members("a", 4)).add(members("b", 2));

    assertThat(cluster.nodesOf("a")).hasSize(2);
    assertThat(cluster.nodesOf("b")).hasSize(2);
    assertThat(cluster.add(node("more").cpu("1").obj()).nodesOf("a")).hasSize(3);
  }

  @Test
  void aGangTakesTheRackInWhichMostOfItsMembersFit() {
    cluster.rack("a", 1).rack("b", 2).rack("c", 3).add(members("g", 4));

    cluster.add(gangInOneRack("g", 2));

    assertThat(cluster.nodesOf("g")).containsExactlyInAnyOrder("c0", "c1", "c2");
  }

  @Test
  void twoSmallSubgroupsShareTheLargeRackSoThatTheThirdFitsTheSmallOne() {
    cluster.rack("a", 3).rack("b", 4).add(composite("t", 3));
    cluster.add(childOf("t", gangInOneRack("x", 2)), childOf("t", gangInOneRack("y", 2)), childOf("t", gangInOneRack("z", 3)));

    cluster.add(members("x", 2)).add(members("y", 2)).add(members("z", 3));

    assertThat(cluster.nodesOf("z")).containsExactlyInAnyOrder("a0", "a1", "a2");
    assertThat(cluster.nodesOf("")).hasSize(7);
  }

  @Test
  void aGroupWhoseMembersRunInTwoDomainsGetsNoFurtherOne() {
    cluster.rack("a", 2).rack("b", 2).add(gangInOneRack("g", 2), member("g", 0).on("a0").obj(), member("g", 1).on("b0").obj());

    cluster.add(member("g", 2).obj());

    assertThat(cluster.harness.cluster.conditionMessage("g-2")).contains("its placed members are not in one domain of rack");
    assertThat(cluster.conditionsOf("g")).containsExactly("PodGroupInitiallyScheduled=True");
  }

  @Test
  void aGangThatFitsNoPreferredRackIsSpreadOverAsFewAsPossible() {
    PodGroupInfo group = PodGroupInfo.builder("Team", "all").minPods(5).topology(List.of(), List.of(GangCluster.RACK)).build();
    GangCluster racks = new GangCluster(new OneGroupOfAllPods(group)).rack("a", 1).rack("b", 2).rack("c", 1).rack("d", 3);

    racks.add(IntStream.range(0, 5).mapToObj(i -> pod("p" + i).cpu("1").obj()).toArray(Pod[]::new));

    assertThat(racks.nodesOf("p")).containsExactlyInAnyOrder("b0", "b1", "d0", "d1", "d2");
  }

  private record OneGroupOfAllPods(PodGroupInfo group) implements PodGroupSource {
    @Override
    public String name() {
      return "OneGroupOfAllPods";
    }

    @Override
    public String groupKeyOf(PodInfo pod) {
      return group.name();
    }

    @Override
    public Resolution resolve(PodInfo pod) {
      return new Resolution.Member(group, group);
    }
  }
}
