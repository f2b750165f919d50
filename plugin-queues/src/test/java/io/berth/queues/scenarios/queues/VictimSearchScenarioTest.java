package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.BusyNodes.OWN;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.stream.IntStream.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.disruption.Reservation;
import io.berth.preemption.PreemptionRules;
import io.berth.queues.internal.formats.SpecObject;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.testkit.AffinityKind;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.DoubleSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The one search for victims. Where a story applies to a reclaim, a preemption and a limit alike, it is played in all three ways. */
final class VictimSearchScenarioTest {
  @AutoClose
  private final BusyNodes nodes = new BusyNodes();

  @ParameterizedTest
  @EnumSource
  void aYoungGangGoesBeforeAnOldSweepOfTheSameSize(BusyNodes.Remedy remedy) {
    String queue = nodes.prepare(remedy, 8);
    nodes.runEach("sweep", queue, range(0, 4), 8, 1, 31);
    nodes.runGang("young", queue, range(4, 8), 8, 1);
    nodes.submit(4, 8);
    assertThat(nodes.victimsOfStart()).containsOnlyKeys("young");
  }

  @ParameterizedTest
  @EnumSource
  void aYoungPodGoesBeforeSmallOnesThatEachLoseLess(BusyNodes.Remedy remedy) {
    String queue = nodes.prepare(remedy, 2);
    nodes.runEach("sweep", queue, range(0, 1), 8, 1, 7);
    nodes.runEach("young", queue, range(1, 2), 1, 8, 1);
    nodes.submit(1, 8);
    assertThat(nodes.victimsOfStart()).containsOnlyKeys("young");
  }

  /** Each call of {@code victims} takes 15 s. A victim hangs after its grace period of 30 s and 30 s more. */
  @ParameterizedTest
  @CsvSource({"RECLAIM, 90", "RECLAIM, -90", "PREEMPTION, 90", "PREEMPTION, -90", "AT_LIMIT, 90", "AT_LIMIT, -90"})
  void aVictimHangsByTheSchedulersOwnClock(BusyNodes.Remedy remedy, int secondsAhead) {
    nodes.skew = Duration.ofSeconds(secondsAhead);
    nodes.runEach("old", nodes.prepare(remedy, 2), range(0, 2), 1, 8, 1);
    nodes.submit(1, 8);
    assertThat(range(0, 3).mapToObj(i -> nodes.victims())).containsOnly(Map.of("old", 1L));
    nodes.time.advance(Duration.ofSeconds(50));
    assertThat(nodes.victims()).isEqualTo(Map.of("old", 2L));
  }

  @ParameterizedTest(name = "beside pods of three hours, one of {0} hours and priority {1}: {2}")
  @CsvSource({"2.5, 0, large", "3.5, 0, small", "1, 1, small"})
  void onOneNodeThePriorityDecidesAndThenTheLostWork(double hours, int priority, String victim) {
    nodes.prepare(BusyNodes.Remedy.PREEMPTION, 1);
    nodes.runEach("small", OWN, range(0, 1), 2, 2, 3);
    nodes.add(nodes.running("large", OWN, 0, 4, hours).priority(priority).obj());
    nodes.submit(1, 4);
    assertThat(nodes.victimsOfStart()).containsOnlyKeys(victim);
  }

  @Test
  void aLargeAndASmallPodGoTogetherIfTheyLoseLeast() {
    nodes.prepare(BusyNodes.Remedy.PREEMPTION, 1);
    nodes.runEach("small", OWN, range(0, 1), 2, 1, 4);
    nodes.add(nodes.running("high", OWN, 0, 3, 0.1).priority(1).obj(), nodes.running("large", OWN, 0, 2, 2.5).obj(),
        nodes.running("least", OWN, 0, 1, 1).obj());
    nodes.submit(1, 3);
    assertThat(nodes.victimsOfStart()).containsOnlyKeys("large", "least");
  }

  @ParameterizedTest
  @CsvSource({"PREEMPTION, old", "AT_LIMIT, young", "RECLAIM, young"})
  void aUsersOrderRanksTheVictimsOfAnOrdinaryPreemptionOnly(BusyNodes.Remedy remedy, String victim) {
    String queue = nodes.prepare(remedy, 1);
    nodes.rules = PreemptionRules.UPSTREAM.orderedBy((a, b) -> b.name().compareTo(a.name()));
    nodes.add(nodes.running("old", queue, 0, 4, 9).obj(), nodes.running("young", queue, 0, 4, 1).obj());
    nodes.submit(1, 4);
    assertThat(nodes.victimsOfStart()).containsOnlyKeys(victim);
  }

  @ParameterizedTest
  @CsvSource({"RECLAIM, kai", "RECLAIM, leastLostWork", "PREEMPTION, leastLostWork", "AT_LIMIT, kai", "AT_LIMIT, leastLostWork"})
  void aBudgetCountsAllPodsOfAGang(BusyNodes.Remedy remedy, String policy) {
    String queue = nodes.prepare(remedy, 1);
    nodes.fairShare.put("reclaimPolicy", policy);
    nodes.runGang("guarded", queue, IntStream.of(0, 0), 2, 1);
    nodes.add(nodes.running("free", queue, 0, 4, 2).obj(), new PodDisruptionBudgetBuilder()
        .withNewMetadata().withNamespace("default").withName("guard").endMetadata()
        .withNewSpec().withNewSelector().addToMatchLabels("job", "guarded").endSelector().endSpec()
        .withNewStatus().withDisruptionsAllowed(1).endStatus().build());
    nodes.submit(1, 4);
    assertThat(nodes.victimsOfStart()).containsOnlyKeys("free");
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aLargeLastVictimSparesEarlierOnes(BusyNodes.Remedy remedy) {
    String queue = nodes.prepare(remedy, 48);
    nodes.runEach("single", queue, range(0, 32), 1, 8, 1);
    nodes.runGang("wide", queue, range(32, 48), 8, 4);
    nodes.submit(33, 8);
    assertThat(nodes.victimsOfStart()).isEqualTo(Map.of("wide", 16L, "single", 17L));
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void eachOfManyWorkersFindsTheYoungJobOfANode(BusyNodes.Remedy remedy) {
    String queue = nodes.prepare(remedy, 128);
    nodes.runEach("old", queue, range(0, 128), 7, 1, 24);
    nodes.runEach("young", queue, range(0, 128), 1, 1, 0.5);
    nodes.submit(128, 1);
    assertThat(nodes.victimsOfStart()).isEqualTo(Map.of("young", 128L));
  }

  @Tag("slow")
  @Test
  void aGangFindsTheCheapestOfManyRacks() {
    String queue = nodes.prepare(BusyNodes.Remedy.RECLAIM, 512);
    nodes.runEach("old", queue, range(0, 496), 4, 2, 24);
    nodes.runEach("young", queue, range(496, 512), 4, 2, 0.5);
    var racks = new SpecObject.KaiTopology();
    racks.setMetadata(new ObjectMetaBuilder().withName("racks").build());
    racks.setSpec(Map.of("levels", List.of(Map.of("nodeLabel", "rack"))));
    nodes.add(racks, KaiPodGroup.of("default", "urgent", OWN)
        .withSpec(
            new KaiPodGroup.Spec(OWN, null, null, 16, null, List.of(), Map.of("topology", "racks", "requiredTopologyLevel", "rack"))));
    range(0, 16).forEach(i -> nodes.add(nodes.urgent(8).annotation(KaiPodGroup.ANNOTATION, "urgent").obj()));
    assertThat(nodes.victimsOfStart()).isEqualTo(Map.of("young", 64L));
  }

  @ParameterizedTest(name = "{0}: {1} nominated")
  @CsvSource({"kai, 2", "leastLostWork, 0"})
  void aGangWithoutVictimsTakesTheRoomOfALeavingPodUnlessJobsKeepTheirPlace(String policy, int nominated) {
    nodes.prepare(BusyNodes.Remedy.PREEMPTION, 1);
    nodes.fairShare.putAll(Map.of("reclaimPolicy", policy, "reclaim", false));
    Pod leaving = nodes.running("leaving", "borrower", 0, 8, 1).obj();
    leaving.getMetadata().setDeletionTimestamp(nodes.ago(-0.1).toString());
    nodes.add(leaving);
    nodes.submit(2, 4);
    assertThat(nodes.victims()).containsOnlyKeys("leaving");
    assertThat(nodes.podsOf("urgent")).filteredOn(pod -> "n0".equals(pod.getStatus().getNominatedNodeName())).hasSize(nominated);
  }

  @ParameterizedTest(name = "{0}, {1} pods")
  @CsvSource({"PREEMPTION, 2", "AT_LIMIT, 1", "AT_LIMIT, 2"})
  void aJobTakesTheRoomThatALowerPreemptorHasWon(BusyNodes.Remedy remedy, int members) {
    nodes.runEach("low", nodes.prepare(remedy, members), range(0, members), 1, 8, 1);
    nodes.add(preemptor("middle", 10));
    assertThat(nodes.victims()).isEqualTo(Map.of("low", 1L));
    nodes.submit(members, 8);
    assertThat(nodes.victimsOfStart()).isEqualTo(Map.of("low", (long) members));
  }

  @ParameterizedTest(name = "a victim of the queue {0}")
  @ValueSource(strings = {"borrower", "other"})
  void aWinnerKeepsItsRoomIfTheVictimOfALaterGangHangs(String queueOfVictim) {
    nodes.addNodes(1);
    nodes.add(queue(OWN, "", 4), queue("other", "", 4), queue("borrower", "", 0), nodes.running("slow", queueOfVictim, 0, 4, 1).obj(),
        nodes.running("stuck", OWN, 0, 4, 1).terminationGracePeriodSeconds(1).obj(),
        SharedCluster.in("other", "first", 4).label("job", "first").priority(10).obj());
    assertThat(nodes.victims()).containsOnlyKeys("slow");
    nodes.submit(2, 2);
    assertThat(nodes.victims()).containsOnlyKeys("slow", "stuck");

    stopLate("slow");

    assertThat(nodes.podsOf("first")).extracting(pod -> pod.getSpec().getNodeName()).containsExactly("n0");
  }

  @Test
  void aWinnerKeepsItsRoomIfTheVictimOfALaterPodHangs() {
    nodes.addNodes(1);
    nodes.add(queue(OWN, "", 6), queue("other", "", 2), nodes.running("slow", "other", 0, 2, 1).obj(),
        SharedCluster.in("other", "first", 2).label("job", "first").priority(10).obj());
    range(0, 3).forEach(i -> nodes.add(nodes.running("stuck", OWN, 0, 2, 1).terminationGracePeriodSeconds(1).obj()));
    assertThat(nodes.victims()).containsOnlyKeys("slow");
    nodes.submit(1, 2);
    assertThat(nodes.victims()).containsOnlyKeys("slow", "stuck");

    stopLate("slow");

    assertThat(nodes.podsOf("first")).extracting(pod -> pod.getSpec().getNodeName()).containsExactly("n0");
  }

  @Test
  void aWinnerWhoseVictimHangsLeavesTheRoomOfALaterPodAlone() {
    nodes.addNodes(1);
    nodes.add(queue(OWN, "", 6), queue("other", "", 4), nodes.running("stuck", "other", 0, 2, 1).terminationGracePeriodSeconds(1).obj(),
        SharedCluster.in("other", "first", 2).label("job", "first").priority(10).obj());
    range(0, 3).forEach(i -> nodes.add(nodes.running("slow", OWN, 0, 2, 1).obj()));
    assertThat(nodes.victims()).containsOnlyKeys("stuck");
    nodes.submit(1, 4);
    assertThat(nodes.victims()).isEqualTo(Map.of("slow", 2L, "stuck", 1L));

    nodes.cluster.remove(nodes.podsOf("slow").stream().filter(Pod::isMarkedForDeletion).findFirst().orElseThrow());
    nodes.time.advance(Duration.ofSeconds(24));

    assertThat(nodes.podsOf("first")).extracting(pod -> pod.getSpec().getNodeName()).containsOnlyNulls();
    assertThat(nodes.podsOf("slow")).filteredOn(pod -> !pod.isMarkedForDeletion()).hasSize(1);
  }

  /** By then, a victim with a grace period of a second hangs. */
  private void stopLate(String job) {
    nodes.time.advance(Duration.ofSeconds(22));
    nodes.podsOf(job).forEach(nodes.cluster::remove);
    nodes.time.advance(Duration.ofSeconds(2));
  }

  private static Pod preemptor(String name, int priority) {
    return SharedCluster.in(OWN, name, 8).priority(priority).obj();
  }

  @Test
  void atALimitAGangLeavesTheRoomOfAnEqualPreemptorAlone() {
    nodes.runEach("low", nodes.prepare(BusyNodes.Remedy.AT_LIMIT, 2), range(0, 2), 1, 8, 1);
    nodes.add(preemptor("equal", 50));
    assertThat(nodes.victims()).isEqualTo(Map.of("low", 1L));
    nodes.submit(2, 8);
    assertThat(nodes.victims()).isEqualTo(Map.of("low", 1L));
  }

  @Test
  void atALimitOnlyAsManyLowerPreemptorsYieldAsMust() {
    nodes.runEach("low", nodes.prepare(BusyNodes.Remedy.AT_LIMIT, 2), range(0, 2), 1, 8, 1);
    nodes.add(preemptor("first", 20), preemptor("second", 10));
    assertThat(nodes.victims()).isEqualTo(Map.of("low", 2L));
    nodes.submit(1, 8);
    nodes.victims();
    assertThat(nodes.cluster.pod("first").getStatus().getNominatedNodeName()).isNotEmpty();
    assertThat(nodes.cluster.pod("second").getStatus().getNominatedNodeName()).isNullOrEmpty();
    assertThat(nodes.victimsOfStart()).isEqualTo(Map.of("low", 2L));
  }

  @ParameterizedTest(name = "{0}, {1} pods")
  @CsvSource({"RECLAIM, 1", "RECLAIM, 2", "PREEMPTION, 1", "PREEMPTION, 2", "AT_LIMIT, 1", "AT_LIMIT, 2"})
  void aSearchThatAHoldHasBlockedIsWokenWhenTheHoldEnds(BusyNodes.Remedy remedy, int members) {
    nodes.addNodes(members);
    nodes.add(SharedCluster.queue(OWN, "", 16).withLimit("gpu", remedy == BusyNodes.Remedy.AT_LIMIT ? 8 * members : -1),
        SharedCluster.queue("borrower", "", 0));
    nodes.runEach("low", remedy == BusyNodes.Remedy.RECLAIM ? "borrower" : OWN, range(0, members), 1, 8, 1);
    assertThat(nodes.victims()).isEmpty();
    Reservation hold = nodes.holdOneGpuOn("n0");
    nodes.submit(members, 8);
    assertThat(nodes.victims()).isEmpty();
    nodes.time.executor().execute(() -> hold.abandon("the plan has failed"));
    assertThat(nodes.victimsOfStart()).isEqualTo(Map.of("low", (long) members));
  }

  /** Either pod of the elastic job is spare by itself, but both are the whole job. */
  @ParameterizedTest
  @EnumSource
  void sparePodsDoNotAddUpToTheEndOfAnElasticJob(BusyNodes.Remedy remedy) {
    String queue = nodes.prepare(remedy, 1);
    nodes.fairShare.put("reclaimPolicy", "kai");
    nodes.add(KaiPodGroup.of("default", "elastic", queue).withMinMember(1), nodes.running("single", queue, 0, 2, 1).obj());
    range(0, 2).forEach(i -> nodes.add(nodes.running("elastic", queue, 0, 2, 2).annotation(KaiPodGroup.ANNOTATION, "elastic").obj()));
    nodes.submit(1, 6);
    assertThat(nodes.victimsOfStart()).isEqualTo(Map.of("elastic", 1L, "single", 1L));
  }

  @Tag("slow")
  @Test
  void aBurstOfOwnersIsServedWithinSeconds() {
    nodes.runEach("small", nodes.prepare(BusyNodes.Remedy.RECLAIM, 100), range(0, 100), 8, 1, 1);
    range(0, 100).forEach(i -> nodes.submit(1, 1));
    assertThat(nodes.victimsOfStart()).isEqualTo(Map.of("small", 100L));
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aLauncherAndItsWorkersEvictOnlyWhatTheyNeed(BusyNodes.Remedy remedy) {
    nodes.runEach("small", nodes.prepare(remedy, 12), range(0, 12), 8, 1, 1);
    nodes.submit(IntStream.of(1, 6, 6, 6).mapToObj(nodes::urgent).toList());
    assertThat(nodes.victimsOfStart()).isEqualTo(Map.of("small", 19L));
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"RECLAIM", "PREEMPTION"})
  void aPortThatNoTableCountsDecidesTheVictims(BusyNodes.Remedy remedy) {
    String queue = nodes.prepare(remedy, 20);
    nodes.runEach("young", queue, range(0, 20), 7, 1, 1);
    range(0, 20).forEach(node -> nodes.add(nodes.running("listener", queue, node, 1, 9).hostPort(80).obj()));
    nodes.submit(range(0, 5).mapToObj(i -> nodes.urgent(1).hostPort(80)).toList());
    assertThat(nodes.victimsOfStart()).isEqualTo(Map.of("listener", 5L));
  }

  @Test
  void aGangThatAvoidsItselfByRackTakesOneNodeFromEachOfTwoQueues() {
    nodes.addNodes(18);
    nodes.add(queue("a", "", 8), queue("b", "", 8), queue("steady", "", 112), queue(OWN, "", 16));
    nodes.runEach("steady", "steady", range(2, 16), 1, 8, 1);
    nodes.add(nodes.running("a", "a", 0, 8, 1).obj(), nodes.running("b", "b", 1, 8, 2).obj(),
        nodes.running("a", "a", 16, 8, 3).obj(), nodes.running("b", "b", 17, 8, 4).obj());
    nodes.submit(range(0, 2).mapToObj(i -> nodes.urgent(8).label("apart", "").podAntiAffinityExists("apart", "rack", AffinityKind.REQUIRED))
        .toList());
    assertThat(nodes.victimsOfStart()).isEqualTo(Map.of("a", 1L, "b", 1L));
  }

  @Test
  void theCheapNodesAreLeftIfTheyUseUpWhatAQueueCanGive() {
    nodes.addNodes(16);
    nodes.add(queue("a", "", 56), queue("b", "", 8), queue(OWN, "", 64));
    nodes.runEach("young", "a", range(0, 6), 1, 8, 1);
    nodes.runEach("a", "a", range(6, 16), 1, 4, 2);
    nodes.runEach("b", "b", range(6, 16), 1, 4, 2);
    nodes.submit(8, 8);
    assertThat(nodes.victimsOfStart()).isEqualTo(Map.of("a", 8L, "b", 8L));
  }

  @ParameterizedTest
  @ValueSource(ints = {6, 60})
  void aWideGangGoesIfItsQueueCannotGiveEnoughSingleJobs(int singles) {
    nodes.addNodes(singles + 4);
    nodes.add(queue("a", "", 8 * (singles + 1)), queue(OWN, "", 32));
    nodes.runGang("wide", "a", range(0, 4), 8, 2);
    nodes.runEach("single", "a", range(4, singles + 4), 1, 8, 1);
    nodes.submit(4, 8);
    assertThat(nodes.victimsOfStart()).containsOnlyKeys("wide");
  }

  /** Each node has a job of both queues, and b can give only four. Proving that would take all sets of 80 jobs. */
  private void submitGangWhoseSearchGivesUp(int quota) {
    nodes.addNodes(40);
    nodes.add(queue("a", "", 0), queue("b", "", 144), queue(OWN, "", quota));
    nodes.runEach("a", "a", range(0, 40), 1, 4, 1);
    nodes.runEach("b", "b", range(0, 40), 1, 4, 1);
    nodes.submit(5, 8);
  }

  @Test
  void aSearchThatGivesUpSaysSoAndIsCounted() {
    submitGangWhoseSearchGivesUp(176);
    assertThat(nodes.victims()).isEmpty();
    assertThat(BusyNodes.messageOf(nodes.podsOf("urgent").get(0))).contains("The search for victims has given up");
    assertThat(nodes.metrics.value("berth_victim_searches_given_up_total", "reclaim")).isPositive();
  }

  @Tag("slow")
  @Test
  void aSearchThatHasGivenUpIsRepeatedOnlyAfterAChange() {
    submitGangWhoseSearchGivesUp(176);
    nodes.victims();
    DoubleSupplier searches = () -> nodes.metrics.value("berth_victim_searches_given_up_total", "reclaim");
    double first = searches.getAsDouble();
    nodes.add(queue("c", "", 0));
    nodes.time.advance(Duration.ofSeconds(5));
    assertThat(searches.getAsDouble()).isEqualTo(first + 1);
    nodes.time.advance(Duration.ofMinutes(3));
    assertThat(searches.getAsDouble()).isEqualTo(first + 1);
  }

  @Test
  void aSearchThatHasGivenUpIsRepeatedAtOnceWithANewCandidate() {
    submitGangWhoseSearchGivesUp(176);
    assertThat(nodes.victims()).isEmpty();
    nodes.addNodes(1);
    nodes.add(nodes.running("new", "a", 40, 8, 1).obj());
    nodes.time.advance(Duration.ofSeconds(3));
    assertThat(nodes.podsOf("urgent")).allMatch(pod -> pod.getStatus().getNominatedNodeName() != null);
  }

  @Tag("slow")
  @Test
  void aLaterJobDoesNotTakeTheQuotaOfOneWhoseSearchHasGivenUp() {
    submitGangWhoseSearchGivesUp(40);
    assertThat(nodes.victims()).isEmpty();
    nodes.cluster.update(queue("b", "", 0));
    nodes.add(SharedCluster.in(OWN, "later", 8).restartPolicy("Never").priority(50).obj());
    nodes.time.advance(Duration.ofSeconds(3));
    assertThat(nodes.podsOf("urgent")).allMatch(pod -> pod.getStatus().getNominatedNodeName() != null);
  }

  /** The gang is within its quota only without all 64 small jobs, and it can take the nodes of 16. */
  @Tag("slow")
  @Test
  void aGangWhoseOwnVictimsWouldStartAgainIsRefusedWithoutGivingUp() {
    nodes.addNodes(16);
    nodes.add(queue("a", "", 0), queue(OWN, "", 32));
    nodes.runEach("long", "a", range(0, 16), 1, 4, 5);
    range(0, 64).forEach(i -> nodes.add(nodes.running("small", OWN, i / 4, 1, 1).ownerReference("batch/v1", "Job", "small-" + i).obj()));
    nodes.submit(4, 8);
    assertThat(nodes.victims()).isEmpty();
    assertThat(nodes.metrics.value("berth_victim_searches_given_up_total", "reclaim")).isNaN();
  }

  /** The gang's department would be within its quota without the sibling's jobs, but a team that borrows cannot take those. */
  @Tag("slow")
  @ParameterizedTest(name = "the gang's team has a quota of {0}")
  @CsvSource({"16, false", "48, true"})
  void aGangCountsOnlyOnTheSiblingsJobsThatItMayTake(int quota, boolean reclaims) {
    nodes.addNodes(24);
    nodes.add(queue("department", "", 48), queue(OWN, "department", quota).withWeight("gpu", 100), queue("sibling", "department", 0),
        queue("other", "", 0));
    range(0, 3).forEach(node -> nodes.add(nodes.running("high", OWN, node, 8, 5).priority(50).obj()));
    nodes.runEach("sibling", "sibling", range(3, 13), 1, 8, 5);
    nodes.runEach("low", OWN, range(13, 24), 1, 1, 5);
    nodes.runEach("other", "other", range(13, 24), 7, 1, 5);
    nodes.submit(2, 8);
    assertThat(nodes.victims().isEmpty()).isEqualTo(!reclaims);
    assertThat(nodes.metrics.value("berth_victim_searches_given_up_total", "reclaim")).isNaN();
  }

  /** Many protections end before the one that matters, and each of them changes the gang's refusal. */
  @Tag("slow")
  @Test
  void aPromisedTimeStaysWhileEarlierProtectionsEnd() {
    nodes.fairShare.put("defaultReclaimMinRuntime", "1h");
    String borrower = nodes.prepare(BusyNodes.Remedy.RECLAIM, 64);
    var random = new Random(1);
    range(0, 256).forEach(i -> nodes.add(nodes.running("protected", borrower, i / 4, 2, random.nextDouble(0.9, 0.99)).obj()));
    nodes.submit(8, 8);
    Set<String> promises = new HashSet<>();
    while (nodes.victims().isEmpty()) {
      String message = BusyNodes.messageOf(nodes.podsOf("urgent").get(0));
      assertThat(message).doesNotContain("if that makes enough room");
      promises.add(message.replaceFirst("(?s).*? from (\\S+Z).*", "$1"));
    }
    assertThat(promises).singleElement().asString().matches("\\S+Z");
  }

  @Test
  void aHopelessGangIsRefusedWithoutGivingUp() {
    nodes.runEach("small", nodes.prepare(BusyNodes.Remedy.RECLAIM, 20), range(0, 20), 7, 1, 1);
    nodes.add(queue("steady", "", 20));
    nodes.runEach("steady", "steady", range(1, 20), 1, 1, 1);
    nodes.submit(2, 8);
    assertThat(nodes.victims()).isEmpty();
    assertThat(BusyNodes.messageOf(nodes.podsOf("urgent").get(0))).contains("make room on no node").doesNotContain("given up");
  }

  @ParameterizedTest(name = "the borrower has run for {0} hours")
  @ValueSource(ints = {1, 20})
  void aMixedChoiceComesBeforeAPreemptionWhoseVictimWouldReclaim(int hours) {
    String borrower = nodes.prepare(BusyNodes.Remedy.RECLAIM, 3);
    nodes.add(nodes.running("old", OWN, 0, 8, 7).ownerReference("example.com/v1", "Run", "old").obj(),
        nodes.running("young", OWN, 1, 8, 1).obj(), nodes.running("borrower", borrower, 2, 8, hours).obj());
    nodes.submit(2, 8);
    assertThat(nodes.victimsOfStart()).containsOnlyKeys("young", "borrower");
  }

  @Test
  void aVictimThatWouldReclaimInTurnCostsBothLosses() {
    nodes.addNodes(5);
    nodes.add(queue("a", "", 8), queue("c", "", 8), queue(OWN, "", 8));
    nodes.runEach("a", "a", range(0, 2), 1, 8, 0.1);
    nodes.runEach("c", "c", range(2, 5), 1, 8, 0.2);
    nodes.submit(1, 8);
    assertThat(nodes.victimsOfStart()).isEqualTo(Map.of("c", 1L));
  }

  @ParameterizedTest
  @EnumSource
  void aPodThatHasNeverStartedLosesNothing(BusyNodes.Remedy remedy) {
    String queue = nodes.prepare(remedy, 2);
    nodes.add(nodes.running("stuck", queue, 0, 8, 10).phase("Pending").obj(), nodes.running("working", queue, 1, 8, 8).obj());
    nodes.submit(1, 8);
    assertThat(nodes.victimsOfStart()).containsOnlyKeys("stuck");
  }

  @ParameterizedTest
  @CsvSource({"0.5, quick", "1.5, slow"})
  void aGracePeriodCountsUpToAnHour(double hoursOfQuick, String victim) {
    String queue = nodes.prepare(BusyNodes.Remedy.RECLAIM, 2);
    nodes.add(nodes.running("slow", queue, 0, 8, 0.4).terminationGracePeriodSeconds(86_400).obj(),
        nodes.running("quick", queue, 1, 8, hoursOfQuick).obj());
    nodes.submit(1, 8);
    assertThat(nodes.victimsOfStart()).containsOnlyKeys(victim);
  }

  @ParameterizedTest
  @EnumSource
  void aReplacedWorkerRenewsNoMinimumRunTime(BusyNodes.Remedy remedy) {
    String queue = nodes.prepare(remedy, 2);
    nodes.fairShare.putAll(Map.of("defaultReclaimMinRuntime", "1h", "defaultPreemptMinRuntime", "1h"));
    nodes.addGang("gang", queue, List.of(nodes.running("gang", queue, 0, 8, 2), nodes.running("gang", queue, 1, 8, 0.1)));
    nodes.submit(1, 8);
    assertThat(nodes.victimsOfStart()).containsOnlyKeys("gang");
  }

  @ParameterizedTest(name = "bound {0} hours ago, and {1} by the node''s clock")
  @CsvSource({"2, 0.5, 1", "0.5, 2, 0"})
  void aNodesClockDoesNotDecideAMinimumRunTime(double bound, double byNode, int victims) {
    Pod pod = nodes.running("job", nodes.prepare(BusyNodes.Remedy.RECLAIM, 1), 0, 8, byNode).condition("PodScheduled", "True", null).obj();
    pod.getStatus().getConditions().get(0).setLastTransitionTime(nodes.ago(bound).toString());
    nodes.add(pod);
    nodes.fairShare.put("defaultReclaimMinRuntime", "1h");
    nodes.submit(1, 8);
    assertThat(nodes.victims()).hasSize(victims);
  }

  /** The other job would lose 20 hours and the pause. */
  @ParameterizedTest(name = "{0} hours after its first reclaim: {1}")
  @CsvSource({"1, first", "21, other"})
  void anEarnedProtectionYieldsToAFarGreaterLossButNotForEver(int pause, String victim) {
    String queue = nodes.prepare(BusyNodes.Remedy.RECLAIM, 2);
    nodes.runGang("first", queue, range(0, 1), 8, 19);
    nodes.runGang("other", queue, range(1, 2), 8, 20);
    nodes.submit(1, 1);
    assertThat(nodes.victimsOfStart()).containsOnlyKeys("first");

    nodes.time.advance(Duration.ofHours(pause));
    nodes.podsOf("urgent").forEach(nodes.cluster::remove);
    nodes.add(nodes.running("first", queue, 0, 8, 0).annotation(KaiPodGroup.ANNOTATION, "first").obj());
    nodes.submit(1, 1);
    assertThat(nodes.victimsOfStart()).containsOnlyKeys(victim);
  }

  @Test
  void aSearchCountsOnAllPodsThatAreLeavingANode() {
    String borrower = nodes.prepare(BusyNodes.Remedy.RECLAIM, 1);
    nodes.runEach("leaving", borrower, range(0, 1), 2, 2, 1);
    nodes.runEach("staying", borrower, range(0, 1), 1, 4, 1);
    nodes.podsOf("leaving").forEach(nodes.cluster::delete);
    nodes.submit(1, 8);
    assertThat(nodes.victims()).containsKey("staying");
  }

  @Test
  void aResizePreemptsAfterAllIfThePodThatItAwaitsHangs() {
    nodes.add(node("n0").cpu("8").obj(), queue(OWN, "", 0), nodes.running("hanging", OWN, 0, 0, 1).cpu("2").priority(50).obj(),
        nodes.running("low", OWN, 0, 0, 1).cpu("4").obj(),
        nodes.running("growing", OWN, 0, 0, 1).cpu("4").priority(50).condition("PodResizePending", "True", "Deferred").obj());
    nodes.podsOf("hanging").forEach(nodes.cluster::delete);
    assertThat(nodes.victims()).doesNotContainKey("low");
    nodes.time.advance(Duration.ofSeconds(90));
    assertThat(nodes.podsOf("low")).singleElement().matches(pod -> pod.isMarkedForDeletion());
  }
}
