package io.berth.scheduler;

import static io.berth.scheduler.GangCluster.childOf;
import static io.berth.scheduler.GangCluster.composite;
import static io.berth.scheduler.GangCluster.gang;
import static io.berth.scheduler.GangCluster.member;
import static io.berth.scheduler.GangCluster.members;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroup;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The members that wait before any search, because their group is missing, invalid or incomplete. */
@Tag("gangs")
class GangQuorumScenarioTest {
  private final GangCluster cluster = new GangCluster().nodesWithCpus(4);

  @Test
  void aMemberWithoutAQuorumSaysHowManyExist() {
    assertThat(cluster.add(gang("g", 3), member("g", 0).obj()).whyWaits("g-0")).contains("1 of 3 members exists");
    assertThat(cluster.add(member("g", 1).obj()).whyWaits("g-0")).contains("2 of 3 members exist");

    assertThat(cluster.add(gang("g", 2)).nodesOf("g")).as("with a lowered minimum").hasSize(2);
  }

  @Test
  void membersWaitForTheirGroupAndItsAncestors() {
    assertThat(cluster.add(members("g", 2)).whyWaits("g-0")).contains("create PodGroup default/g");
    assertThat(cluster.add(childOf("top", gang("g", 2))).whyWaits("g-0")).contains("create CompositePodGroup default/top");

    assertThat(cluster.add(composite("top", 1)).nodesOf("g")).hasSize(2);
  }

  @Test
  void aMemberWithAnotherPreemptionPolicyWaitsAlone() {
    cluster.add(gang("g", 2).edit().editSpec().withPreemptionPolicy("PreemptLowerPriority").endSpec().build());

    cluster.add(member("g", 0).obj(), member("g", 1).preemptionPolicy("Never").obj(), member("g", 2).obj());

    assertThat(cluster.nodesOf("g")).hasSize(2);
    assertThat(cluster.whyWaits("g-1")).contains("preemptionPolicy differs from PreemptLowerPriority");
  }

  @Test
  void aTreeWithABasicChildUnderAGangIsHeld() {
    PodGroup basic = gang("g", 1).edit().editSpec().withSchedulingPolicy(null).endSpec().build();

    cluster.add(composite("t", 1), childOf("t", basic), member("g", 0).obj());

    assertThat(cluster.whyWaits("g-0")).contains("default/g must have the schedulingPolicy gang, like its parent t");
  }
}
