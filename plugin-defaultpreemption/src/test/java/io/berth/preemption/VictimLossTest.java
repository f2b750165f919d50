package io.berth.preemption;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Code;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.testkit.PodFixture;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The victims of a preemptor whose queue ranks them by their lost work, which is here a label of each pod. */
class VictimLossTest {
  private static final Instant TEN = Instant.parse("2026-01-01T10:00:00Z");
  private static final LossByLabel LOSSES = new LossByLabel(false);

  private static PodFixture running(String name, int cpus, int loss) {
    return pod(name).cpu("" + cpus).label("loss", "" + loss).on("n1").startTime(TEN);
  }

  /** Returns the victims of a pod of two CPUs, on a node that these pods fill. */
  private static List<String> victims(PreemptionRules rules, PodFixture... running) {
    long milliCpu = Stream.of(running).mapToLong(pod -> pod.info().resources().onNode().get(ResourceName.CPU)).sum();
    var bench = new Bench(rules).nodes(node("n1").cpu(milliCpu + "m")).pods(running);
    LOSSES.ranksVictimsOn(bench);
    return bench.victimsOf(pod("p").priority(10).cpu("2"));
  }

  private static List<String> victims(PodFixture... running) {
    return victims(PreemptionRules.UPSTREAM, running);
  }

  @Test
  void thePodThatLosesLeastIsEvictedAlthoughItIsOlder() {
    assertThat(victims(running("old", 2, 1), running("young", 2, 9).startTime(TEN.plusSeconds(60)))).containsExactly("old");
  }

  @Test
  void aLowerPriorityIsEvictedWhateverItLoses() {
    assertThat(victims(running("cheap", 2, 1).priority(1), running("low", 2, 9))).containsExactly("low");
  }

  @ParameterizedTest(name = "beside two pods that lose 3 each, one that loses {0}: {1}")
  @CsvSource({"5, large", "6, small-1 small-2", "7, small-1 small-2"})
  void oneLargePodIsEvictedIfItLosesLessThanTheSmallOnesTogether(int lossOfLarge, String victims) {
    assertThat(victims(running("large", 2, lossOfLarge), running("small-1", 1, 3), running("small-2", 1, 3)))
        .containsExactlyInAnyOrder(victims.split(" "));
  }

  @Test
  void aPodOfHigherPriorityIsNotEvictedToSaveTheWorkOfSeveralLowerOnes() {
    assertThat(victims(running("large", 2, 1).priority(1), running("small-1", 1, 3), running("small-2", 1, 3)))
        .containsExactlyInAnyOrder("small-1", "small-2");
  }

  @Test
  void theSmallPodsAreSavedAtTheCostOfAnEqualPodAndNotOfAHigherOne() {
    assertThat(victims(running("high", 2, 1).priority(1), running("large", 2, 5), running("small-1", 1, 3), running("small-2", 1, 3)))
        .containsExactly("large");
  }

  @Test
  void onlyAsManySmallPodsAreSavedAsFitBesideAHigherOne() {
    var bench = new Bench().nodes(node("n1").cpu("7")).pods(running("high", 2, 1).priority(1), running("large", 2, 5),
        running("small-1", 1, 4), running("small-2", 1, 4), running("least", 1, 1));
    LOSSES.ranksVictimsOn(bench);

    assertThat(bench.victimsOf(pod("p").priority(10).cpu("3"))).containsExactlyInAnyOrder("large", "least");
  }

  @Test
  void aUsersOwnOrderComesBeforeTheLoss() {
    PreemptionRules byName = PreemptionRules.UPSTREAM.orderedBy((a, b) -> a.name().compareTo(b.name()));

    assertThat(victims(byName, running("a", 2, 1), running("b", 2, 9))).containsExactly("b");
  }

  @ParameterizedTest(name = "the queues keep their order: {0}")
  @CsvSource({"false, SUCCESS", "true, UNSCHEDULABLE"})
  void aGangWithoutVictimsTakesTheRoomOfALeavingPodUnlessTheQueuesKeepTheirOrder(boolean keepsOrder, Code outcome) {
    var bench = new Bench().nodes(node("n1").cpu("2")).pods(running("leaving", 2, 0).terminating());
    new LossByLabel(keepsOrder).ranksVictimsOn(bench);
    List<PodFixture> gang = Stream.of("g-0", "g-1").map(name -> pod(name).podGroupName("g").priority(10).cpu("1")).toList();
    bench.handle.podGroups(PodGroupInfo.builder("PodGroup", "default/g").minPods(2).build()).pods(gang.toArray(PodFixture[]::new));
    List<PodInfo> members = gang.stream().map(PodFixture::info).toList();

    var result = bench.plugin().podGroupPostFilter(requireNonNull(bench.handle.podGroups().of(members.get(0))), members);

    assertThat(result.status().code()).isEqualTo(outcome);
  }
}
