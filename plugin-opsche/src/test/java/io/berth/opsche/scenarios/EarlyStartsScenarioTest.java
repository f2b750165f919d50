package io.berth.opsche.scenarios;

import static io.berth.opsche.enforce.PlanState.ACTIVATING;
import static io.berth.opsche.enforce.PlanState.DONE;
import static io.berth.opsche.enforce.PlanState.EVICTING;
import static io.berth.opsche.enforce.PlanState.REALISING;
import static io.berth.opsche.enforce.PlanState.SOLVING;
import static io.berth.opsche.enforce.PlanState.VALIDATING;
import static io.berth.scenario.internal.gangs.Gangs.group;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.FeatureGates;
import io.berth.opsche.config.Hold;
import io.berth.opsche.config.Mode;
import io.berth.simulator.WriteInterceptor.Verb;
import io.berth.simulator.faults.WriteFault;
import io.berth.testkit.AffinityKind;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plans that wait for a victim which takes ten minutes to end. */
class EarlyStartsScenarioTest {
  private final PlanWorld world = new PlanWorld().withWholeGracePeriods();

  private static PodFixture slow(String name) {
    return pod(name).terminationGracePeriodSeconds(600);
  }

  private void join(NodeFixture node) {
    world.world.cluster().create(node.hostname().obj());
  }

  /** A plan moves {@code db} from n1 to n2, where four CPUs stay unreserved, and places {@code search} on n1. */
  private PlanWorld movingDatabase() {
    world.start(node("n1").cpu("8"), node("n2").cpu("6"), node("n3").cpu("3"));
    world.solver = PlanWorld.proposing("db-0>n2", "search>n1");
    return world.workload(slow("db").cpu("2"), "n1").workload(pod("wiki").cpu("3"), "n3").create(pod("search").cpu("7")).after(5);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"PLAN_NODES, n2", "ALL, ''"})
  void aMoveWaitsOnlyForTheVictimOfItsOwnNode(Hold hold, String nodeOfShop) {
    world.args.hold(hold);
    world.solver = PlanWorld.proposing("db-0>n3", "shop-0>n2", "cache-0>n4", "search>n1");
    world.start(node("n1").cpu("8"), node("n2").cpu("4"), node("n3").cpu("3"), node("n4").cpu("1"));
    world.workload(slow("db").cpu("3"), "n1").workload(pod("shop").cpu("4"), "n1").workload(pod("cache").cpu("1"), "n2");

    assertThat(world.create(pod("search").cpu("8")).after(29).nodesOf("shop")).containsExactly("");
    assertThat(world.after(2).nodesOf("shop")).containsExactly(nodeOfShop);
    assertThat(world.after(600).settle().states()).containsExactly(SOLVING, VALIDATING, EVICTING, ACTIVATING, REALISING, DONE);
  }

  @Tag("slow")
  @Test
  void ofTwoPodsForOneNodeTheFirstStartsWhenOneVictimIsGone() {
    world.args.mode(Mode.PERIODIC);
    world.solver = PlanWorld.proposing("db-0>n2", "cache-0>n2", "small>n1", "large>n1");
    world.start(node("n1").cpu("6"), node("n2").cpu("6")).workload(slow("db").cpu("4"), "n1").workload(pod("cache").cpu("2"), "n1");
    world.create(pod("small").cpu("2").nodeSelector("kubernetes.io/hostname", "n1"));
    world.create(pod("large").cpu("4").nodeSelector("kubernetes.io/hostname", "n1")).after(40);

    assertThat(world.nodesOf("small")).containsExactly("n1");
    assertThat(world.world.cluster().pod("large").getStatus().getNominatedNodeName()).isEqualTo("n1");
    assertThat(world.after(600).settle().firstEnd()).isEqualTo("done: ");
  }

  @Test
  void aPlannedPodTakesANodeThatJoinsAndThePlanEndsWithThatNode() {
    movingDatabase();
    join(node("n4").cpu("8"));

    assertThat(world.after(2).nodesOf("search")).containsExactly("n4");
    assertThat(world.states()).containsExactly(SOLVING, VALIDATING, EVICTING, ACTIVATING, REALISING, DONE);
    assertThat(world.events.get(5).plan().placements()).singleElement().hasToString("place default/search on n4");
  }

  @Test
  void withHoldAllItWaitsForItsPlannedNode() {
    world.args.hold(Hold.ALL);
    movingDatabase();
    join(node("n4").cpu("8"));

    assertThat(world.after(590).nodesOf("search")).containsExactly("");
    assertThat(world.settle().nodesOf("search")).containsExactly("n1");
  }

  @Test
  void aPlannedGangMovesToNodesThatJoinOnlyAsAWhole() {
    world.gates = world.gates.with(FeatureGates.GENERIC_WORKLOAD, true);
    world.start(node("n1").cpu("4"), node("n2").cpu("4"), node("n3").cpu("2")).workload(slow("db").cpu("1"), "n1", "n2");
    world.world.cluster().create(group("g", 2));
    world.workload(pod("train").cpu("4").podGroupName("g"), "", "").after(5);
    join(node("n4").cpu("4"));
    assertThat(world.after(15).nodesOf("train")).containsExactly("", "");

    join(node("n5").cpu("4"));
    assertThat(world.after(2).nodesOf("train")).containsExactly("n4", "n5");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"b, ''", "c, n4"})
  void aPlannedPodKeepsOutOfTheZoneOfAnotherThatItRepels(String zone, String expected) {
    world.args.mode(Mode.PERIODIC);
    world.solver = PlanWorld.proposing("db-0>n3", "db-1>n5", "first>n1", "second>n2");
    world.start(node("n1").cpu("4").label("zone", "a"), node("n2").cpu("6").label("zone", "b"), node("n3").cpu("3"),
        node("n5").cpu("3"));
    world.workload(slow("db").cpu("3"), "n1", "n2");
    world.create(pod("first").cpu("4").podAntiAffinityIn("app", "zone", AffinityKind.REQUIRED, "second"));
    world.create(pod("second").label("app", "second").cpu("6").nodeSelector("zone", "b")).after(10);
    join(node("n4").cpu("4").label("zone", zone));

    assertThat(world.after(15).nodesOf("first")).containsExactly(expected);
    assertThat(world.after(600).settle().firstEnd()).isEqualTo("done: ");
  }

  /** The API server throttles the first eviction, and a node joins meanwhile. */
  private PlanWorld nodeJoinsBeforeTheEvictions(String... steps) {
    world.args.mode(Mode.PERIODIC);
    world.solver = PlanWorld.proposing(steps);
    world.start(node("n1").cpu("8"), node("n2").cpu("3"), node("n3").cpu("3"));
    world.workload(slow("a").cpu("1"), "n2").workload(slow("b").cpu("3"), "n1").workload(slow("c").cpu("2"), "n1");
    world.world.faults().arm(WriteFault.throttled(Duration.ofSeconds(20)).on(Verb.EVICT).atMost(1));
    return world;
  }

  @Test
  void aWholeChainOfEvictionsIsCalledOffIfItsPodHasStartedElsewhere() {
    nodeJoinsBeforeTheEvictions("a-0>n3", "b-0>n2", "c-0>n3", "search>n1").create(pod("search").cpu("8")).after(10);
    join(node("n4").cpu("8"));

    assertThat(world.settle().firstEnd()).isEqualTo("done: ");
    assertThat(world.evicted()).isEmpty();
    assertThat(world.events.get(5).plan().steps()).singleElement().hasToString("place default/search on n4");
  }

  @Tag("slow")
  @Test
  void theEvictionThatAnotherPlannedPodNeedsIsStillCarriedOut() {
    nodeJoinsBeforeTheEvictions("a-0>n3", "b-0>n2", "c-0>n3", "leaves>n1", "stays>n1");
    world.create(pod("leaves").cpu("4")).create(pod("stays").cpu("4").nodeSelector("kubernetes.io/hostname", "n1")).after(10);
    join(node("n4").cpu("4"));

    assertThat(world.after(630).settle().firstEnd()).isEqualTo("done: ");
    assertThat(world.evicted()).containsExactly("c-0");
    assertThat(world.nodesOf("stays")).containsExactly("n1");
  }

  @Test
  void aPodThatWouldPreemptTakesTheUnreservedRoomOfAPlansNode() {
    movingDatabase().create(pod("pay").cpu("3").priority(9)).after(1);

    assertThat(world.nodesOf("pay")).containsExactly("n2");
    assertThat(world.nodesOf("wiki")).containsExactly("n3");
  }

  @Test
  void aGangThatWouldPreemptDoesSoToo() {
    world.gates = world.gates.with(FeatureGates.GENERIC_WORKLOAD, true);
    movingDatabase().world.cluster().create(group("g", 2).edit().editSpec().withPriority(9).endSpec().build());
    world.workload(pod("pay").cpu("1500m").priority(9).podGroupName("g"), "", "").after(2);

    assertThat(world.nodesOf("pay")).containsExactly("n2", "n2");
    assertThat(world.nodesOf("wiki")).containsExactly("n3");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"false, 4, ''", "true, 4, n2", "true, 5, ''"})
  void otherPodsGetTheUnreservedRoomOnlyIfNodesAreShared(boolean shareNodes, String cpus, String node) {
    world.args.shareNodes(shareNodes);

    assertThat(movingDatabase().create(pod("other").cpu(cpus)).after(20).nodesOf("other")).containsExactly(node);
    assertThat(world.after(600).nodesOf("search")).containsExactly("n1");
  }

  @Test
  void aPreemptorThatWaitsForAnotherPodOfASharedNodeDoesNotDelayThePlan() {
    world.args.shareNodes(true);
    world.gates = world.gates.with(FeatureGates.PREEMPTION_WAITS_FOR_TERMINATING_PODS, true);
    world.solver = PlanWorld.proposing("cache-0>n2", "search>n1");
    world.start(node("n1").cpu("8"), node("n2").cpu("2"), node("n3").cpu("4"));
    world.create(pod("old").cpu("4").terminationGracePeriodSeconds(80).on("n1"));
    world.workload(pod("cache").cpu("2"), "n1").workload(pod("wiki").cpu("4"), "n3").create(pod("search").cpu("4")).after(5);

    assertThat(world.delete("old").create(pod("pay").cpu("4").priority(9)).after(30).nodesOf("search")).containsExactly("n1");
    assertThat(world.after(55).nodesOf("pay")).containsExactly("n1");
    assertThat(world.nodesOf("wiki")).containsExactly("n3");
  }
}
