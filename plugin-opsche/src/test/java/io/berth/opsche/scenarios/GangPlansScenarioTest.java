package io.berth.opsche.scenarios;

import static io.berth.scenario.internal.gangs.Gangs.group;
import static io.berth.testkit.Fixtures.matching;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.ExtensionPoint;
import io.berth.framework.FeatureGates;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.Opsche;
import io.berth.opsche.config.Hold;
import io.berth.opsche.config.Mode;
import io.berth.opsche.enforce.PlanState;
import io.berth.opsche.plan.Step;
import io.berth.scenario.World;
import io.berth.scenario.internal.KnownCluster;
import io.berth.scenario.internal.WorldAccess;
import io.berth.scenario.internal.WorldObserver;
import io.berth.scenario.internal.gangs.Gangs;
import io.berth.testkit.Fixtures;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroup;
import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroupBuilder;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plans that make room for gangs, and that leave running gangs whole. */
@Tag("gangs")
class GangPlansScenarioTest {
  private final PlanWorld world = new PlanWorld();

  /** Starts two racks of two nodes with four CPUs. A pod of one CPU runs on each node, and a further one on {@code a0}. */
  private PlanWorld racks() {
    world.gates = world.gates.with(FeatureGates.GENERIC_WORKLOAD, true).with(FeatureGates.TOPOLOGY_AWARE_WORKLOAD_SCHEDULING, true)
        .with(FeatureGates.COMPOSITE_POD_GROUP, true);
    return world.start(Stream.of("a0", "a1", "b0", "b1")
        .map(name -> node(name).label("rack", name.substring(0, 1)).cpu("4")).toArray(NodeFixture[]::new));
  }

  private PlanWorld fragmented() {
    return racks().workload(pod("web").cpu("1"), "a0", "a0", "a1", "b0", "b1");
  }

  private static PodGroup inOneRack(PodGroup group) {
    return new PodGroupBuilder(group).editSpec().withNewSchedulingConstraints().addNewTopology("rack").endSchedulingConstraints().endSpec()
        .build();
  }

  private PlanWorld gang(PodGroup group, int members, PodFixture template) {
    world.world.cluster().create(group);
    return world.workload(template.podGroupName(group.getMetadata().getName()), Collections.nCopies(members, "").toArray(String[]::new));
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"SCHEDULING_FAILURE,PLAN_NODES,false", "SCHEDULING_FAILURE,ALL,true", "PERIODIC,ALL,false", "STABLE_QUEUE,PLAN_NODES,true"})
  void movesFreeTheCheapestRackForAGang(Mode mode, Hold hold, boolean blocking) {
    world.args.mode(mode).hold(hold).blocking(blocking);
    fragmented();
    gang(inOneRack(group("g", 2)), 3, pod("train").cpu("4")).settle();
    assertThat(world.nodesOf("train")).containsExactly("", "b0", "b1");
    assertThat(world.nodesOf("web")).hasSize(5).allMatch(node -> node.startsWith("a"));
    assertThat(world.installed()).singleElement().satisfies(plan -> assertThat(plan.victims()).hasSize(2).allMatch(Step::isMove));
    assertThat(world.firstEnd()).isEqualTo("done: ");
  }

  @Tag("slow")
  @Test
  void aMemberMayTakeManyMoves() {
    racks().workload(pod("web").cpu("250m"), "a0", "a1", "a1", "a1", "a1", "a1", "a1", "a1", "a1", "a1", "a1", "a1", "a1")
        .create(pod("bare").cpu("1").on("b1"));
    gang(inOneRack(group("g", 2)), 2, pod("train").cpu("4")).settle();
    assertThat(world.nodesOf("train")).containsExactly("a0", "a1");
  }

  @Test
  void aRackWithAPinnedPodIsPassedOver() {
    fragmented().create(pod("bare").cpu("1").on("b1"));
    gang(inOneRack(group("g", 2)), 2, pod("train").cpu("4")).settle();
    assertThat(world.nodesOf("train")).containsExactly("a0", "a1");
  }

  @Test
  void aRackWhosePodsHaveNoOtherNodeIsPassedOver() {
    racks().workload(pod("web").cpu("1"), "a0", "a0", "a1").workload(pod("local").cpu("1").nodeSelector("rack", "b"), "b0", "b1");
    gang(inOneRack(group("g", 2)), 2, pod("train").cpu("4")).settle();
    assertThat(world.nodesOf("train")).containsExactly("a0", "a1");
  }

  @Test
  void noPodMovesForAPartOfAGang() {
    fragmented().create(pod("bare-a").cpu("1").on("a1")).create(pod("bare-b").cpu("1").on("b1"));
    gang(inOneRack(group("g", 2)), 2, pod("train").cpu("4")).settle();
    assertThat(world.nodesOf("train")).containsExactly("", "");
    assertThat(world.installed()).isEmpty();
  }

  @Test
  void aGangWithoutTopologyGetsNodesOfSeveralRacks() {
    fragmented().create(pod("bare-a").cpu("1").on("a1")).create(pod("bare-b").cpu("1").on("b1"));
    gang(group("g", 2), 2, pod("train").cpu("4")).settle();
    assertThat(world.nodesOf("train")).containsExactly("a0", "b0");
  }

  @Test
  void aLimitOnMovesThatSufficesForOneMemberMovesNoPod() {
    world.args.maxMoves(1);
    fragmented();
    gang(group("g", 2), 2, pod("train").cpu("4")).settle();
    assertThat(world.installed()).isEmpty();
  }

  @Test
  void aSolverThatIgnoresTheRackIsRejected() {
    world.solver = PlanWorld.proposing("web-2>a0", "web-3>b1", "train-0>a1", "train-1>b0");
    fragmented();
    gang(inOneRack(group("g", 2)), 2, pod("train").cpu("4")).settle();
    assertThat(world.firstEnd()).startsWith("discarded: Gang: gang default/g needs 2 pods, but only 1 fits in rack=");
    assertThat(world.installed()).isEmpty();
  }

  @Test
  void theRoomOfAllMembersIsHeldWhileOneVictimLingers() {
    fragmented();
    gang(inOneRack(group("g", 2)), 2, pod("train").cpu("4")).remove("web-3").create(pod("rival").cpu("4").priority(5)
        .preemptionPolicy("Never")).after(2);
    assertThat(world.nodesOf("train")).containsExactly("", "");
    assertThat(world.nodesOf("rival")).containsExactly("");
    assertThat(world.settle().nodesOf("train")).containsExactly("b0", "b1");
  }

  @Test
  void onePlanServesAGangAndASinglePod() {
    world.args.mode(Mode.PERIODIC);
    racks().workload(pod("web").cpu("1"), "a0", "a1", "b0", "b1").create(pod("large").cpu("4"));
    gang(inOneRack(group("g", 2)), 2, pod("train").cpu("4")).settle();
    assertThat(world.installed()).singleElement().satisfies(plan -> assertThat(plan.placements()).hasSize(3));
    assertThat(world.nodesOf("train")).doesNotContain("");
    assertThat(world.nodesOf("large")).doesNotContain("");
  }

  @Test
  void onePlanPlacesAllMembersThatNeedNoOther() {
    fragmented();
    gang(group("g", 1), 2, pod("train").cpu("4")).settle();
    assertThat(world.installed()).singleElement().satisfies(plan -> assertThat(plan.placements()).hasSize(2));
    assertThat(world.nodesOf("train")).doesNotContain("");
  }

  @Test
  void membersWithASpreadConstraintArriveInOneTurn() {
    fragmented();
    gang(group("g", 2), 2, pod("train").cpu("4").spreadConstraint(1, "rack", "DoNotSchedule", matching("app", "train"))).settle();
    assertThat(world.nodesOf("train")).extracting(node -> node.substring(0, 1)).containsExactly("a", "b");
    assertThat(world.firstEnd()).isEqualTo("done: ");
  }

  @Test
  void preemptionFollowsAPlanThatWasTriedFirstInVain() {
    world.profile = profile -> profile.firstAt(ExtensionPoint.POST_FILTER, List.of(Opsche.NAME));
    racks();
    Stream.of("a0", "a1", "b0", "b1").forEach(node -> world.create(pod("bare-" + node).cpu("1").priority(-1).on(node)));
    gang(group("g", 2), 2, pod("train").cpu("4")).settle();
    assertThat(world.states()).contains(PlanState.NO_PLAN);
    assertThat(world.nodesOf("train")).doesNotContain("");
  }

  @Test
  void preemptionFollowsASolverThatFails() {
    world.profile = profile -> profile.firstAt(ExtensionPoint.POST_FILTER, List.of(Opsche.NAME));
    world.solver = (problem, work, stop) -> CompletableFuture.failedStage(new IllegalStateException("broken"));
    racks();
    Stream.of("a0", "a1", "b0", "b1").forEach(node -> world.create(pod("bare-" + node).cpu("1").priority(-1).on(node)));
    gang(group("g", 2), 2, pod("train").cpu("4")).after(60);
    assertThat(world.nodesOf("train")).doesNotContain("");
  }

  @ParameterizedTest
  @CsvSource({"4,0", "3,1"})
  void onlyElasticMembersMove(int minimum, int moves) {
    racks().world.cluster().create(group("g", minimum));
    world.workload(pod("train").cpu("1").podGroupName("g"), "a0", "a1", "b0", "b1").create(pod("large").cpu("4"))
        .create(pod("second").cpu("4")).after(1);
    assertThat(world.installed().stream().flatMap(plan -> plan.victims().stream())).hasSize(moves);
  }

  @Test
  void theLastMemberStaysWhenTheOthersHaveSucceeded() {
    world.gates = world.gates.with(FeatureGates.GENERIC_WORKLOAD, true);
    world.start(node("n0").cpu("4"), node("n1").cpu("2")).world.cluster().create(group("g", 2));
    world.create(pod("done").podGroupName("g").on("n1")).workload(pod("last").cpu("1").podGroupName("g"), "n0");
    world.world.cluster()
        .updateStatus(ResourceKind.PODS, world.world.cluster().pod("done").edit().editStatus().withPhase("Succeeded").endStatus().build());

    assertThat(world.create(pod("large").cpu("4")).settle().nodesOf("last")).containsExactly("n0");
    assertThat(world.firstEnd()).startsWith("no plan");
  }

  @Test
  void aBlockingRunBlocksBetweenTheTurnsOfGangs() {
    world.args.mode(Mode.SCHEDULING_FAILURE).blocking(true);
    WorldAccess.get().observe(fragmented().world, new WorldObserver() {
      @Override
      public void afterEvent(World here) {
        assertThat(world.plugin.state()).isNotEqualTo(PlanState.VALIDATING);
      }
    });
    gang(group("g", 2), 2, pod("train").cpu("4")).settle();
    assertThat(world.nodesOf("train")).doesNotContain("");
  }

  @Test
  void holdAllKeepsAnElasticMemberWaitingUntilThePlanEnds() {
    world.args.mode(Mode.SCHEDULING_FAILURE).hold(Hold.ALL);
    fragmented();
    gang(group("g", 2), 2, pod("train").cpu("4")).after(3).create(pod("extra").podGroupName("g").cpu("1"));
    assertThat(world.plugin.state()).isEqualTo(PlanState.EVICTING);
    WorldAccess.get().observe(world.world, new WorldObserver() {
      @Override
      public void placed(World here, PodInfo pod, String node, KnownCluster known) {
        assertThat(pod.name().equals("extra") && world.plugin.state().isActive()).as("extra is placed during the plan").isFalse();
      }
    });
    assertThat(world.settle().nodesOf("extra")).doesNotContain("");
  }

  @Test
  void aChildThatItsParentNeedsStaysEvenIfItIsOnePod() {
    racks().world.cluster().create(Gangs.composite("top", 4));
    for (String node : List.of("a0", "a1", "b0", "b1")) {
      world.world.cluster().create(Gangs.child("top", Fixtures.podGroup(node, 1).disruptionModeAll().obj()));
      world.workload(pod("on-" + node).cpu("1").podGroupName(node), node);
    }
    assertThat(world.create(pod("large").cpu("4")).settle().nodesOf("large")).containsExactly("");
    assertThat(world.installed()).isEmpty();
  }

  @Test
  void aPodWhoseGroupIsMissingIsNotMoved() {
    racks().workload(pod("orphan").cpu("1").podGroupName("missing"), "a0", "a1", "b0", "b1").create(pod("large").cpu("4")).settle();
    assertThat(world.installed()).isEmpty();
  }

  @Test
  void aTreeThatLacksOneChildHasNoElasticMemberToMove() {
    racks().world.cluster().create(Gangs.composite("top", 2));
    List.of("full", "lost").forEach(name -> world.world.cluster().create(Gangs.child("top", group(name, 1))));
    world.workload(pod("train").cpu("1").podGroupName("full"), "a0", "a1", "b0", "b1").create(pod("large").cpu("4")).after(60);
    assertThat(world.installed()).isEmpty();
  }

  @Test
  void aGangThatIsBoundWhileTheNextOneIsPlannedFailsNoRun() {
    world.args.mode(Mode.PERIODIC);
    world.solvingTime = Duration.ofSeconds(2);
    world.observer = event -> {
      if (event.state() == PlanState.SOLVING && Collections.frequency(world.states(), PlanState.SOLVING) == 2) {
        List.of("c0", "c1").forEach(name -> world.world.cluster().create(node(name).label("rack", "c").cpu("4").obj()));
      }
    };
    fragmented();
    gang(inOneRack(group("g", 2)), 2, pod("first").cpu("4"));
    gang(inOneRack(group("h", 2)), 2, pod("second").cpu("4").priority(-1)).after(120);
    assertThat(world.nodesOf("first")).containsExactly("c0", "c1");
    assertThat(world.states()).doesNotContain(PlanState.FAILED);
  }
}
