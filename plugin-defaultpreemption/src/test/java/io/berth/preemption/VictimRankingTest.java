package io.berth.preemption;

import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.VictimOrder;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.SchedulerServices;
import io.berth.testkit.FakeHandle;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The order of the nodes {@code a}, {@code b} and {@code c} for the members of a preempting gang, by upstream's CompareVictimSets. */
class VictimRankingTest {
  private final List<Attempt.Unit> units = new ArrayList<>();
  private final Set<String> overBudget = new HashSet<>();

  private void single(String name, String node, int priority) {
    units.add(Attempt.Unit.of(pod(name).on(node).priority(priority).info(), ""));
  }

  private void group(String name, String... nodesOfMembers) {
    List<PodInfo> members = IntStream.range(0, nodesOfMembers.length).mapToObj(i -> pod(name + i).on(nodesOfMembers[i]).info()).toList();
    units.add(Attempt.Unit.core(members, new VictimGroup(name, members, members.size(), 0)));
  }

  private List<String> cheapestFirst(String... taken) {
    var handle = new FakeHandle();
    PodInfo preemptor = pod("p").priority(100).info();
    var attempt = new Attempt(handle, SchedulerServices.of(handle).queueRules, SchedulerServices.of(handle).rejectionKinds, preemptor,
        handle.room().victimRules(EvictionCause.PREEMPTION, preemptor),
        PreemptionEvaluator.PossibleVictims.LOWER_PRIORITY, VictimOrder.UPSTREAM, handle.snapshot(), new LowestRanks(handle));
    return Stream.of("a", "b", "c").sorted(new VictimRanking(units, overBudget, attempt).order(Set.of(taken))).toList();
  }

  @Test
  void aNodeWithoutVictimsComesFirstAndOneWithAViolatedBudgetLast() {
    single("protected", "a", 1);
    single("important", "b", 9);
    overBudget.add("protected");

    assertThat(cheapestFirst()).containsExactly("c", "b", "a");
  }

  @Test
  void lowerPrioritiesComeFirstAndThenFewerPods() {
    single("high", "a", 2);
    single("low-1", "b", 1);
    single("low-2", "b", 1);
    single("low-3", "c", 1);

    assertThat(cheapestFirst()).containsExactly("c", "b", "a");
  }

  @Test
  void twoSinglePodsCostLessThanAGroupOfTwo() {
    group("pair", "a", "a");
    single("one", "b", 0);
    single("two", "b", 0);

    assertThat(cheapestFirst()).containsExactly("c", "b", "a");
  }

  @Test
  void aGroupThatAnEarlierMemberHasCondemnedCostsNothingOnItsOtherNodes() {
    single("one", "a", 0);
    group("pair", "b", "c");

    assertThat(cheapestFirst()).containsExactly("a", "b", "c");
    assertThat(cheapestFirst("c")).containsExactly("b", "c", "a");
  }

  @Test
  void theOtherVictimsBesideACondemnedGroupStillCount() {
    group("pair", "a", "c");
    single("important", "a", 5);
    single("low", "b", 1);

    assertThat(cheapestFirst("c")).containsExactly("c", "b", "a");
  }
}
