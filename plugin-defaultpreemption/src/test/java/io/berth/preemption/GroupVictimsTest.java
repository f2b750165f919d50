package io.berth.preemption;

import static io.berth.testkit.BerthAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pdb;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.PreemptionEligibility;
import io.berth.testkit.PodFixture;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Groups as the victims of one pod, which fits only on {@code n1}. Running pods take one CPU each. */
class GroupVictimsTest {
  private static final Instant TEN = Instant.parse("2026-01-01T10:00:00Z");
  /** {@link CpuFit} lets no pod onto this node. */
  private static final String FAR = "never";

  private final DeclaredGroups groups = new DeclaredGroups();
  private final List<PodFixture> running = new ArrayList<>();
  private PreemptionRules rules = PreemptionRules.UPSTREAM;

  /** Returns a pod that is younger than all earlier ones. */
  private PodFixture start(String name, String node) {
    PodFixture pod = pod(name).cpu("1").on(node).startTime(TEN.plusSeconds(running.size()));
    running.add(pod);
    return pod;
  }

  private Bench fullNode() {
    long cpus = running.stream().filter(pod -> pod.info().nodeName().equals("n1")).count();
    return new Bench(rules, groups).nodes(node("n1").cpu("" + cpus), node(FAR).cpu("9")).pods(running.toArray(PodFixture[]::new));
  }

  private static PodFixture preemptorOf(int cpus) {
    return pod("p").priority(10).cpu("" + cpus);
  }

  private List<String> victimsFor(int cpus) {
    return fullNode().victimsOf(preemptorOf(cpus));
  }

  @ParameterizedTest(name = "for {0} CPUs: {1}")
  @CsvSource({"1, d", "2, c d", "3, a b c d"})
  void aGroupLosesItsYoungestMembersDownToItsMinimumAndThenAllAtOnce(int cpus, String victims) {
    groups.add("g", 2, 0, start("a", "n1"), start("b", "n1"), start("c", "n1"), start("d", "n1"));

    assertThat(victimsFor(cpus)).containsExactly(victims.split(" "));
  }

  @Test
  void aCoreTakesItsMembersOnOtherNodesAlong() {
    groups.add("g", 2, 0, start("here", "n1"), start("far", FAR));

    assertThat(victimsFor(1)).containsExactly("here", "far");
  }

  @Test
  void aMemberOnAnotherNodeFreesNoRoomHere() {
    start("single", "n1").priority(1);
    groups.add("g", 2, 0, start("here", "n1"), start("far", FAR));

    assertThat(victimsFor(2)).containsExactly("single", "here", "far");
  }

  @Test
  void aSpareMemberIsTakenWithoutTheCoreOnAnotherNode() {
    groups.add("g", 1, 0, start("far", FAR), start("spare", "n1"));

    assertThat(victimsFor(1)).containsExactly("spare");
  }

  @Test
  void aLeaderIsNotTheSpareMemberAlthoughItIsTheYoungest() {
    PodFixture worker = start("worker", "n1");
    groups.add("g", 1, 1, start("leader", "n1"), worker);

    assertThat(victimsFor(1)).containsExactly("worker");
  }

  @Test
  void aSpareMemberThatABudgetProtectsStillLeavesWithItsCore() {
    start("single", "n1").priority(5);
    groups.add("g", 2, 0, start("a", "n1"), start("b", "n1"), start("spare", "n1").label("app", "db"));
    Bench bench = fullNode().budgets(pdb("db").matchLabel("app", "db").disruptionsAllowed(0));

    assertThat(bench.victimsOf(preemptorOf(3))).containsExactly("a", "b", "spare");
  }

  @Test
  void aGroupStaysIfOneOfItsMembersOutranksThePreemptor() {
    groups.add("g", 2, 0, start("here", "n1"), start("far", FAR).priority(10));
    start("bystander", FAR);

    assertThat(fullNode().cycle(preemptorOf(1)).status()).hasReasonContaining("a group cannot be evicted as a whole");
  }

  @Test
  void aGroupStaysIfARuleProtectsOneOfItsMembers() {
    groups.add("g", 2, 0, start("here", "n1"), start("far", FAR));
    rules = rules.andVictim(
        (preemptor, victim, node) -> victim.name().equals("far") ? PreemptionEligibility.notEligible("no")
            : PreemptionEligibility.ELIGIBLE);

    assertThat(victimsFor(1)).isEmpty();
  }

  @Test
  void atEqualPriorityASinglePodIsEvictedBeforeAYoungerGroup() {
    start("single", "n1");
    groups.add("g", 2, 0, start("here", "n1"), start("far", FAR));

    assertThat(victimsFor(1)).containsExactly("single");
  }

  @Test
  void aGroupOfLowerPriorityIsEvictedBeforeASinglePod() {
    groups.add("g", 2, 0, start("here", "n1"), start("far", FAR));
    start("single", "n1").priority(1);

    assertThat(victimsFor(1)).containsExactly("here", "far");
  }

  @Test
  void aSmallGroupIsEvictedBeforeALargeOne() {
    groups.add("small", 2, 0, start("small-1", "n1"), start("small-2", FAR));
    groups.add("large", 3, 0, start("large-1", "n1"), start("large-2", FAR), start("large-3", FAR));

    assertThat(victimsFor(1)).containsExactly("small-1", "small-2");
  }

  @Test
  void aLargeGroupIsEvictedBeforeASmallCompositeOne() {
    groups.add("large", 3, 0, start("large-1", "n1"), start("large-2", FAR), start("large-3", FAR));
    groups.addComposite("composite", 2, start("composite-1", "n1"), start("composite-2", FAR));

    assertThat(victimsFor(1)).containsExactly("large-1", "large-2", "large-3");
  }

  @Test
  void ofTwoEqualGroupsTheYoungerIsEvicted() {
    groups.add("older", 2, 0, start("older-1", FAR), start("older-2", "n1"));
    groups.add("younger", 2, 0, start("younger-1", "n1"), start("younger-2", FAR));
    Collections.reverse(running); // the node lists the younger group first

    assertThat(victimsFor(1)).containsExactly("younger-1", "younger-2");
  }

  @Test
  void theSinglePodIsEvictedAlsoIfTheNodeListsItAfterTheGroup() {
    start("single", "n1");
    groups.add("g", 2, 0, start("here", "n1"), start("far", FAR));
    Collections.reverse(running);

    assertThat(victimsFor(1)).containsExactly("single");
  }

  @Test
  void aSpareMemberIsEvictedBeforeTheCoreOfAYoungerGroup() {
    groups.add("older", 1, 0, start("core", FAR), start("spare", "n1"));
    groups.add("younger", 2, 0, start("here", "n1"), start("far", FAR));
    Collections.reverse(running); // the node lists the younger group first

    assertThat(victimsFor(1)).containsExactly("spare");
  }
}
