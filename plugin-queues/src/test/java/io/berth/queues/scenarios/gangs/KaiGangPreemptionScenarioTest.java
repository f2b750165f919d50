package io.berth.queues.scenarios.gangs;

import static io.berth.queues.scenarios.gangs.GangFormats.kai;
import static io.berth.queues.scenarios.gangs.GangFormats.kaiGroup;
import static io.berth.queues.scenarios.gangs.GangFormats.kaiMembers;
import static io.berth.scenario.internal.gangs.Gangs.bound;
import static io.berth.scenario.internal.gangs.Gangs.evicted;
import static io.berth.scenario.internal.gangs.Gangs.nodes;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;

import io.berth.resize.kai.KaiPodGroup;
import io.berth.scenario.Scenario;
import io.berth.simulator.WriteInterceptor.Verb;
import io.berth.simulator.WriteInterceptor.WriteDecision;
import io.berth.simulator.faults.WriteFault;
import io.berth.testkit.PodFixture;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Preemption for gangs, and gangs as victims, in KAI's format. */
class KaiGangPreemptionScenarioTest {
  private static final Duration GONE = Duration.ofMinutes(1);

  private static PodFixture running(String name, int priority, String node) {
    return pod(name).priority(priority).cpu("1").on(node);
  }

  @Test
  void anElasticJobLosesOnlyThePodsThatAreNeeded() {
    kai(nodes(11)).with(kaiGroup("job", 2), kaiGroup("g", 2)).running(kaiMembers("job", 10, (pod, i) -> pod.on("n0")))
        .arrives(kaiMembers("g", 2, (pod, i) -> pod.priority(10))).after(GONE).then(bound("g", 2)).then(bound("job", 9)).run();
  }

  @Test
  void aGroupThatLeavesWholeSavesOtherVictims() {
    kai(nodes(2, 1)).with(kaiGroup("job", 2), kaiGroup("g", 2))
        .running(kaiMembers("job", 2, (pod, i) -> pod.on("n0")))
        .running(pod("single").label("kai.scheduler/queue", "q").cpu("1").priority(5).on("n1"))
        .arrives(kaiMembers("g", 2, (pod, i) -> pod.priority(10))).after(GONE).then(evicted("job-0", "job-1")).then(bound("g", 2)).run();
  }

  @Test
  void aSubgroupAtItsMinimumTakesTheWholeGroupWithIt() {
    List<Map<String, Object>> subGroups = List.of(Map.of("name", "s0", "minMember", 1), Map.of("name", "s1", "minMember", 1));
    kai(nodes(1, 1)).with(kaiGroup("v", 1).withSpec(new KaiPodGroup.Spec("q", null, null, null, null, subGroups, null)))
        .running(kaiMembers("v", 2, (pod, i) -> pod.label("kai.scheduler/subgroup-name", "s" + i).on("n" + i)))
        .arrives(pod("high").label("kai.scheduler/queue", "q").priority(10).cpu("1")).after(GONE).then(evicted("v-0", "v-1")).run();
  }

  @Test
  void aFurtherMemberEvictsNoSiblingOfLowerPriority() {
    kai(nodes(2)).with(kaiGroup("g", 2)).running(kaiMembers("g", 2, (pod, i) -> pod.on("n0")))
        .arrives(pod("g-high").annotation(KaiPodGroup.ANNOTATION, "g").priority(10).cpu("1")).after(GONE).then(evicted()).run();
  }

  @Test
  void aNewMemberDoesNotCountOnVictimsWhoseDeletionIsUnderWay() {
    var late = WriteFault.of(new WriteDecision.Late(Duration.ofSeconds(10), Duration.ZERO)).on(Verb.DELETE);
    kai(nodes(2, 1)).with(kaiGroup("g", 2)).running(kaiMembers("g", 2, (pod, i) -> pod.on("n0")))
        .when("deletions are late", stage -> stage.world().faults().arm(late))
        .arrives(pod("high").label("kai.scheduler/queue", "q").priority(10).cpu("2"))
        .arrives(pod("g-new").annotation(KaiPodGroup.ANNOTATION, "g").cpu("1")).after(GONE).then(evicted("g-0", "g-1"))
        .then(bound("g", 0)).run();
  }

  @Test
  void aMemberWhoseDeletionFailedCountsForTheMinimumAndIsNotDeletedLater() {
    afterAFailedDeletionOfASurplusMember().when("the first preemptor leaves", stage -> stage.delete("first")).after(GONE)
        .then(bound("second", 1)).then(bound("g", 2)).run();
  }

  @Test
  void aMemberWhoseDeletionFailedTakesItsGangAlongOnceTheSurplusIsGone() {
    afterAFailedDeletionOfASurplusMember().after(GONE).then(bound("first", 1)).then(bound("second", 1)).then(bound("g", 0)).run();
  }

  /** A gang has one member above its minimum. A preemptor fails to delete one member, and a second preemptor needs another. */
  private static Scenario afterAFailedDeletionOfASurplusMember() {
    return kai(node("n0").zone("z0").cpu("1"), node("n1").zone("z1").cpu("1"), node("n2").cpu("1")).with(kaiGroup("g", 2))
        .running(kaiMembers("g", 3, (pod, i) -> pod.on("n" + i)))
        .when("two deletions fail", stage -> stage.world().faults().arm(WriteFault.failing().on(Verb.DELETE).atMost(2)))
        .arrives(preemptorIn("z0", "first")).arrives(preemptorIn("z1", "second"));
  }

  private static PodFixture preemptorIn(String zone, String name) {
    return pod(name).label("kai.scheduler/queue", "q").priority(10).cpu("1").nodeSelector("topology.kubernetes.io/zone", zone);
  }

  @Test
  void noPodIsEvictedForMembersOfLowerPriorityThanItsOwn() {
    kai(nodes(4)).with(kaiGroup("g", 2)).running(running("v", 5, "n0").cpu("4").label("kai.scheduler/queue", "q"))
        .arrives(kaiMembers("g", 4, (pod, i) -> i < 2 ? pod.priority(10).nodeSelector("missing", "label") : pod.cpu("2")))
        .after(GONE).then(evicted()).run();
  }
}
