package io.berth.scheduler;

import static io.berth.scheduler.GangCluster.gang;
import static io.berth.scheduler.GangCluster.gangInOneRack;
import static io.berth.scheduler.GangCluster.member;
import static io.berth.scheduler.GangCluster.members;
import static io.berth.testkit.Fixtures.pod;
import static io.berth.testkit.Fixtures.podGroup;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.PreemptionEligibility;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.testkit.PodFixture;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules that the engine gives to every search for victims among the members of Kubernetes' pod groups. */
@Tag("gangs")
class GangVictimsScenarioTest {
  private final GangCluster cluster = new GangCluster().rack("a", 3);
  private final RoomService room = cluster.harness.scheduler().room();

  private PodInfo running(String name) {
    return PodInfo.of(cluster.harness.cluster.pod(name), EffectiveRequests.upstream());
  }

  private NodeInfo nodeOf(String pod) {
    return requireNonNull(cluster.harness.scheduler().updateSnapshot().node(cluster.harness.nodeOf(pod)));
  }

  private VictimRules rulesFor(PodFixture preemptor) {
    return room.victimRules(EvictionCause.PREEMPTION, preemptor.priority(10).info());
  }

  private List<String> refusalsToMove(String pod) {
    return room.refusalsToMove(running(pod), nodeOf(pod)).stream().map(PreemptionEligibility.NotEligible::reason).toList();
  }

  @Test
  void theDisruptionModeAllTiesEveryMemberToTheOthers() {
    cluster.add(podGroup("g", 2).disruptionModeAll().obj()).add(members("g", 3));

    VictimGroup group = requireNonNull(rulesFor(pod("urgent")).groupOf(running("g-2")));

    assertThat(group.leavingWith(running("g-2"), earlier -> false)).hasSize(3);
  }

  @Test
  void theDisruptionModeSingleLetsPreemptionTakeAnyMemberAlone() {
    cluster.add(gang("g", 3)).add(members("g", 3));

    assertThat(rulesFor(pod("urgent")).groupOf(running("g-0"))).isNull();
  }

  @Test
  void aMemberMayNotEvictItsSibling() {
    cluster.add(gang("g", 2)).add(members("g", 4));

    assertThat(rulesFor(member("g", 3)).mayEvict(running("g-0"), nodeOf("g-0"))).isInstanceOf(PreemptionEligibility.NotEligible.class);
  }

  @Test
  void aPlanMayMoveAnElasticMemberButNotTheCore() {
    cluster.add(gang("g", 2)).add(members("g", 3));

    assertThat(refusalsToMove("g-0")).containsExactly(VictimRules.NEEDED_FOR_MINIMUM);
    assertThat(refusalsToMove("g-2")).isEmpty();
  }

  @Test
  void aPlanMayMoveNoMemberWithATopologyConstraint() {
    cluster.add(gangInOneRack("g", 2)).add(members("g", 3));

    assertThat(refusalsToMove("g-2")).singleElement().asString().contains("topology constraint");
  }
}
