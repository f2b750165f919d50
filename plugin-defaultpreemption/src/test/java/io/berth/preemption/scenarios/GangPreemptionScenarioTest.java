package io.berth.preemption.scenarios;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.scenario.internal.gangs.Gangs.RACK;
import static io.berth.scenario.internal.gangs.Gangs.bound;
import static io.berth.scenario.internal.gangs.Gangs.evicted;
import static io.berth.scenario.internal.gangs.Gangs.group;
import static io.berth.scenario.internal.gangs.Gangs.in;
import static io.berth.scenario.internal.gangs.Gangs.members;
import static io.berth.scenario.internal.gangs.Gangs.nodes;
import static io.berth.scenario.internal.gangs.Gangs.racks;
import static io.berth.scenario.internal.gangs.Gangs.upstream;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.testkit.AffinityKind;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroup;
import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroupBuilder;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Preemption for gangs, and gangs as victims, in Kubernetes' format. */
@Tag("gangs")
class GangPreemptionScenarioTest {
  private static final Duration GONE = Duration.ofMinutes(1);

  private static PodFixture[] high(String group, int count) {
    return members(group, count, (pod, i) -> pod.priority(10));
  }

  private static PodFixture running(String name, int priority, String node) {
    return pod(name).priority(priority).cpu("1").on(node);
  }

  @Test
  void aGangUsesFreeRoomAndEvictsTheLowestPrioritiesForTheRest() {
    upstream(nodes(1, 1, 1, 1)).with(group("g", 3)).running(running("v1", 1, "n0"), running("v5", 5, "n1"), running("v2", 2, "n2"))
        .arrives(high("g", 3)).after(GONE).then(evicted("v1", "v2")).then(bound("g", 3)).run();
  }

  @Test
  void anAntiAffinityByRackCostsOnlyThePodsThatItSelects() {
    upstream(node("a0").label(RACK, "a").cpu("4"), node("a1").label(RACK, "a").cpu("4")).with(group("g", 2))
        .running(running("web-0", 1, "a0").label("app", "web"), running("web-1", 1, "a1").label("app", "web"), running("db-0", 1, "a0"),
            running("db-1", 1, "a1"))
        .arrives(members("g", 2, (pod, i) -> pod.priority(10).cpu("3").podAntiAffinityIn("app", RACK, AffinityKind.REQUIRED, "web")))
        .after(GONE).then(evicted("web-0", "web-1")).then(bound("g", 2)).run();
  }

  @Test
  void noPodIsEvictedUnlessTheWholeMinimumThenFits() {
    upstream(nodes(1, 1, 1)).with(group("g", 3)).running(running("v0", 1, "n0"), running("v1", 1, "n1"), running("keep", 20, "n2"))
        .arrives(high("g", 3)).after(GONE).then(evicted())
        .then(stage -> assertThat(stage.pod("g-0")).isNotNominated().isPendingBecause("No preemption victims found")).run();
  }

  @Test
  void roomThatIsSpreadOverNodesIsNotFreedForALargeMember() {
    upstream(nodes(2, 2)).with(group("g", 2))
        .running(running("v0", 1, "n0"), running("k0", 20, "n0"), running("v1", 1, "n1"), running("k1", 20, "n1"))
        .arrives(pod("g-0").podGroupName("g").priority(10).cpu("2"), pod("g-1").podGroupName("g").priority(10))
        .after(GONE).then(evicted()).run();
  }

  @Test
  void aSinglePodEvictsAGroupWithModeAllWholeAndOneWithModeSingleInPart() {
    PodGroup all = new PodGroupBuilder(group("v", 1)).editSpec().withNewDisruptionMode().withNewAll().endAll().endDisruptionMode().endSpec()
        .build();
    PodFixture[] victims = members("v", 2, (pod, i) -> pod.on("n" + i));
    upstream(nodes(1, 1)).with(all).running(victims).arrives(pod("high").priority(10).cpu("1")).after(GONE).then(evicted("v-0", "v-1"))
        .run();
    upstream(nodes(1, 1)).with(group("v", 2)).running(victims).arrives(pod("high").priority(10).cpu("1")).after(GONE).then(bound("v", 1))
        .run();
  }

  @Test
  void victimsAreInExactlyOneRack() {
    upstream(racks(2, 2)).with(in(RACK, group("g", 2)))
        .running(running("va0", 1, "a0"), running("va1", 5, "a1"), running("vb0", 2, "b0"), running("vb1", 2, "b1"))
        .arrives(high("g", 2)).after(GONE).then(bound("g", 2))
        .then(stage -> assertThat(stage.world().removed()).isIn(List.of("va0", "va1"), List.of("va1", "va0"), List.of("vb0", "vb1"),
            List.of("vb1", "vb0")))
        .run();
  }

  @Test
  void theRoomIsHeldUntilTheLastVictimIsGone() {
    upstream(nodes(1, 1)).kubelets(options -> options.withTerminationDelay(Duration.ofDays(1))).with(group("g", 2))
        .running(running("quick", 1, "n0").terminationGracePeriodSeconds(1), running("slow", 1, "n1").terminationGracePeriodSeconds(200))
        .arrives(high("g", 2)).arrives(pod("thief").priority(10).preemptionPolicy("Never").cpu("1")).after(GONE).then(bound("thief", 0))
        .then(bound("g", 0)).then(stage -> assertThat(requireNonNull(stage.world().scheduler()).room().reservations()).hasSize(1))
        .after(Duration.ofMinutes(3)).then(bound("g", 2)).run();
  }

  @Tag("slow")
  @Test
  void anElasticMemberTakesItsRoomWhileAnEarlierOneStillWaitsForItsVictim() {
    for (int slow = 0; slow < 2; slow++) {
      upstream(nodes(1, 1, 1)).kubelets(options -> options.withTerminationDelay(Duration.ofDays(1))).with(group("g", 1))
          .running(running("v0", 1, "n0").terminationGracePeriodSeconds(slow == 0 ? 200 : 1),
              running("v1", 1, "n1").terminationGracePeriodSeconds(slow == 1 ? 200 : 1))
          .arrives(high("g", 3)).after(GONE).then(bound("g", 2)).after(Duration.ofMinutes(3)).then(bound("g", 3)).run();
    }
  }

  @Tag("slow")
  @Test
  void aSlowVictimOnANodeWithoutMembersCausesNoSecondPreemption() {
    upstream(node("n0").zone("z0").cpu("2"), node("tiny").zone("z0").cpu("500m"), node("n1").zone("z1").cpu("2"))
        .kubelets(options -> options.withTerminationDelay(Duration.ofDays(1))).with(group("g", 2))
        .running(pod("foe").label("foe", "yes").priority(1).terminationGracePeriodSeconds(200).on("tiny"),
            pod("other").priority(5).cpu("2").on("n1"))
        .arrives(members("g", 2, (pod, i) -> pod.priority(10)
            .podAntiAffinityExists("foe", "topology.kubernetes.io/zone", AffinityKind.REQUIRED)))
        .after(GONE).when("a pod ends", stage -> stage.create(node("noise").cpu("100m"))).after(Duration.ofMinutes(4))
        .then(evicted("foe")).then(bound("g", 2)).run();
  }

  @Test
  void theRoomIsGivenUpWithAMember() {
    upstream(nodes(1, 1)).kubelets(options -> options.withTerminationDelay(Duration.ofDays(1))).with(group("g", 2))
        .running(running("v0", 1, "n0"), running("v1", 1, "n1")).arrives(high("g", 2))
        .when("a member is deleted", stage -> stage.delete("g-0"))
        .then(stage -> assertThat(stage.pod("g-1")).isNotNominated()).run();
  }

  @Test
  void aGangThatNeverPreemptsEvictsNoPod() {
    upstream(nodes(2)).with(group("g", 2)).running(running("v", 1, "n0"))
        .arrives(members("g", 2, (pod, i) -> pod.priority(10).preemptionPolicy("Never"))).after(GONE).then(evicted()).run();
  }

  @Tag("slow")
  @Test
  void aGangTakesItsRoomWithoutABackoff() {
    upstream(nodes(1, 1)).with(group("g", 2))
        .running(running("v0", 1, "n0").terminationGracePeriodSeconds(0), running("v1", 1, "n1").terminationGracePeriodSeconds(0))
        .arrives(high("g", 2)).after(Duration.ofMillis(500)).then(bound("g", 2)).run();
  }

  @Test
  void staleNominationsOfMembersCostNoFurtherVictims() {
    upstream(nodes(1, 1, 1, 1)).with(group("g", 2))
        .running(running("keep", 20, "n0"), running("v1", 1, "n1"), running("v2", 2, "n2"), running("v5", 5, "n3"))
        .arrives(members("g", 2, (pod, i) -> pod.priority(10).nominatedNodeName("n" + i)))
        .after(GONE).then(evicted("v1", "v2")).then(bound("g", 2)).run();
  }

  @Tag("slow")
  @Test
  void aRestartedSchedulerHoldsTheRoomThatIsFreeAlready() {
    upstream(nodes(1, 1)).kubelets(options -> options.withTerminationDelay(Duration.ofDays(1))).with(group("g", 2))
        .running(running("quick", 1, "n0").terminationGracePeriodSeconds(1), running("slow", 1, "n1").terminationGracePeriodSeconds(30))
        .arrives(high("g", 2)).after(Duration.ofSeconds(5))
        .when("the scheduler restarts", stage -> stage.crashScheduler().startScheduler()).after(Duration.ofSeconds(5))
        .arrives(pod("thief").priority(1).cpu("1")).after(GONE).then(evicted("quick", "slow")).then(bound("g", 2)).run();
  }

  @Tag("slow")
  @Test
  void aRestartedSchedulerWaitsForTheVictimsOfTheLastOne() {
    upstream(nodes(1, 1, 1)).kubelets(options -> options.withTerminationDelay(Duration.ofDays(1))).with(group("g", 2))
        .running(running("v0", 1, "n0"), running("v1", 1, "n1"), running("v2", 5, "n2")).arrives(high("g", 2)).after(Duration.ofSeconds(5))
        .when("the scheduler restarts", stage -> stage.crashScheduler().startScheduler())
        .then(stage -> assertThat(stage.world().scheduler().room().reservations()).singleElement()
            .matches(held -> held.placements().size() == 2 && held.request().isAllOrNothing()))
        .after(GONE).then(evicted("v0", "v1"))
        .then(bound("g", 2)).run();
  }
}
