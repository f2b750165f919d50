package io.berth.conformance.dra;

import static io.berth.conformance.GpuCluster.PAST_MINIMUM_RUN_TIME;
import static io.berth.conformance.GpuCluster.QUEUE;
import static io.berth.conformance.GpuCluster.queue;
import static io.berth.conformance.dra.GangFormat.KAI;
import static io.berth.conformance.dra.GangFormat.lower;
import static io.berth.conformance.dra.GangFormat.template;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.scenario.internal.gangs.Gangs.SETTLE;
import static io.berth.scenario.internal.gangs.Gangs.bound;
import static io.berth.scenario.internal.gangs.Gangs.evicted;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.time.Duration.ofMinutes;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.conformance.dra.DeviceModel.Claim;
import io.berth.conformance.dra.DeviceModel.Kind;
import io.berth.conformance.dra.DeviceModel.Option;
import io.berth.conformance.dra.DeviceModel.Part;
import io.berth.dynamicresources.DynamicResources;
import io.berth.dynamicresources.DynamicResourcesArgs;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.testkit.PodFixture;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Gangs whose members get their devices together, in each format and with queues. */
@Tag("queues")
@Tag("gangs")
class GangFormatsWithDevicesScenarioTest {
  private static Scenario nodeWith(GangFormat format, List<Part> devices) {
    return format.cluster(node("n")).with(DeviceModel.slices("n", devices))
        .with(template("one", Claim.anyOf(Option.of(Kind.GPU, 1))))
        .with(template("two-or-one", Claim.anyOf(Option.of(Kind.GPU, 2), Option.of(Kind.GPU, 1))));
  }

  private static List<Part> gpus(int count) {
    return IntStream.range(0, count).mapToObj(unit -> new Part(Kind.GPU, 0, unit, 0)).toList();
  }

  private static Scenario gangOf(GangFormat format, int members, String template, Scenario scenario) {
    return scenario.with(format.group(members))
        .arrives(IntStream.range(0, members).mapToObj(index -> format.member(index, template)).toArray(PodFixture[]::new));
  }

  private static PodFixture[] lowerPods(String prefix, int count, String queue) {
    return IntStream.range(0, count).mapToObj(index -> lower(prefix + index, "one", queue)).toArray(PodFixture[]::new);
  }

  private static String messageOf(Stage stage, String pod) {
    return requireNonNull(stage.cluster().pod(pod)).getStatus().getConditions().get(0).getMessage();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aGangWithAlternativesStartsBesideLowerPriorities(GangFormat format) {
    Scenario halfUsed = nodeWith(format, gpus(8)).arrives(lowerPods("low", 4, "owners")).after(PAST_MINIMUM_RUN_TIME);
    gangOf(format, 4, "two-or-one", halfUsed).after(SETTLE).then(bound("g-", 4)).then(evicted()).run();
  }

  @Test
  void allMembersNameTheLimitOnceTheLastClaimExists() {
    KaiQueue small = KaiQueue.of("small", "").withQuota("cpu", 2000).withLimit("cpu", 2000);
    nodeWith(KAI, gpus(3)).with(small, KaiPodGroup.of("default", "g", "small").withMinMember(3))
        .arrives(KAI.member(0, "one").cpu("1"), KAI.member(1, "one").cpu("1"), KAI.member(2, "late").cpu("1")).after(SETTLE)
        .then(stage -> assertThat(stage.pod("g-0")).isHeldBecause("waiting for pod g-2"))
        .when("the last template is created", stage -> stage.create(template("late", Claim.anyOf(Option.of(Kind.GPU, 1))))).after(SETTLE)
        .then(stage -> Stream.of("g-0", "g-1", "g-2").forEach(pod -> assertThat(stage.pod(pod)).isHeldBecause("limit"))).run();
  }

  @Test
  void aGangInAFullQueueStartsOnceItHasRoomAndItsLastClaim() {
    KaiQueue small = KaiQueue.of("small", "").withQuota("cpu", 2000).withLimit("cpu", 2000);
    KAI.cluster(node("n").cpu("4")).with(DeviceModel.slices("n", gpus(2))).with(template("one", Claim.anyOf(Option.of(Kind.GPU, 1))))
        .with(small, KaiPodGroup.of("default", "g", "small").withMinMember(2))
        .arrives(pod("busy").label(QUEUE, "small").cpu("2")).after(SETTLE)
        .arrives(KAI.member(0, "one").cpu("1"), KAI.member(1, "late").cpu("1")).after(SETTLE)
        .then(stage -> assertThat(stage.pod("g-0")).isHeldBecause("limit"))
        .when("the queue's other pod is deleted", stage -> stage.delete("busy")).after(ofMinutes(1))
        .then(stage -> assertThat(stage.pod("g-0")).isHeldBecause("waiting for pod g-1"))
        .when("the last template is created", stage -> stage.create(template("late", Claim.anyOf(Option.of(Kind.GPU, 1))))).after(SETTLE)
        .then(bound("g-", 2)).run();
  }

  /** Alone, the first member would take both small partitions from one card, which then has no room for a large one. */
  @ParameterizedTest
  @EnumSource
  void aGangOfMixedPartitionsStarts(GangFormat format) {
    List<Part> cards = Stream.of(0, 1).flatMap(unit -> DeviceModel.card(0, unit).stream()).toList();
    Scenario idle = nodeWith(format, cards).with(format.group(3))
        .with(template("large", Claim.anyOf(Option.of(Kind.LARGE, 1))), template("both", Claim.allOf(false, Option.of(Kind.SMALL, 2))));
    idle.arrives(format.member(0, "both"), format.member(1, "large"), format.member(2, "large")).after(SETTLE).then(bound("g-", 3)).run();
  }

  @ParameterizedTest
  @EnumSource
  void aHeadLeavesTheGpuBesideTheNicToItsWorker(GangFormat format) {
    nodeWith(format, List.of(new Part(Kind.GPU, 0, 0, 0), new Part(Kind.GPU, 1, 1, 0), new Part(Kind.NIC, 0, 2, 0)))
        .with(format.group(2), template("pair", Claim.allOf(true, Option.of(Kind.GPU, 1), Option.of(Kind.NIC, 1))))
        .arrives(format.member(0, "one"), format.member(1, "pair")).after(SETTLE).then(bound("g-", 2)).run();
  }

  @Tag("slow")
  @ParameterizedTest(name = "from the queue {0}")
  @ValueSource(strings = {"owners", "borrowers"})
  void aPreemptionOrReclaimTakesOnlyWhatTheSmallerAlternativesNeed(String queue) {
    Scenario mostlyUsed = nodeWith(KAI, gpus(8)).arrives(lowerPods("low", 6, queue)).after(PAST_MINIMUM_RUN_TIME);
    gangOf(KAI, 4, "two-or-one", mostlyUsed).after(ofMinutes(2)).then(bound("g-", 4))
        .then(stage -> assertThat(stage.world().removed()).hasSize(2)).run();
  }

  /** The elastic member follows the other waiting pod. Had the core taken all free GPUs, it would then have to preempt. */
  @Test
  void aCoreThatIsAllocatedTogetherLeavesADeviceToItsElasticMember() {
    nodeWith(KAI, gpus(5)).arrives(lowerPods("low", 1, "owners")).after(PAST_MINIMUM_RUN_TIME).with(KAI.group(3))
        .when("the scheduler is down", Stage::crashScheduler)
        .arrives(IntStream.range(0, 4).mapToObj(index -> KAI.member(index, "two-or-one")).toArray(PodFixture[]::new))
        .arrives(pod("other").label(QUEUE, "owners"))
        .when("it finds all pods waiting", Stage::startScheduler).after(ofMinutes(2)).then(bound("g-", 4)).then(evicted()).run();
  }

  @Tag("slow")
  @Test
  void aTurnHoldsTheDevicesThatTheMembersNeedTogether() {
    Scenario busy = nodeWith(KAI, gpus(4)).arrives(lower("peer", "one", "owners").priority(GangFormat.PRIORITY)).after(SETTLE);
    gangOf(KAI, 4, "two-or-one", busy).after(ofMinutes(6)).arrives(lowerPods("late", 1, "owners")).after(SETTLE)
        .then(stage -> assertThat(stage.pod("late0")).isPendingBecause("held for gang default/g"))
        .when("the peer ends", stage -> stage.changePod("peer", pod -> pod.editStatus().withPhase("Succeeded").endStatus())).after(SETTLE)
        .then(bound("g-", 4)).then(bound("late", 0)).then(evicted()).run();
  }

  @Test
  void theQueueIsChargedForTheDevicesThatWereFoundTogether() {
    Scenario started = gangOf(KAI, 4, "two-or-one", nodeWith(KAI, gpus(4))).after(SETTLE).then(bound("g-", 4))
        .when("the queue gets a limit of five", stage -> stage.update(queue("owners", 5).withLimit("gpu", 5)))
        .when("a node arrives", stage -> Stream.of(DeviceModel.slices("second", gpus(4))).forEach(stage.create(node("second"))::create));
    started.arrives(lowerPods("late", 2, "owners")).after(SETTLE).then(bound("late", 1)).run();
  }

  @Test
  void aGangIsTooLargeOnlyBeyondTheMembersThatFitTogether() {
    gangOf(KAI, 5, "two-or-one", nodeWith(KAI, gpus(4))).after(SETTLE)
        .then(stage -> assertThat(stage.pod("g-0")).isPendingBecause("its nodes hold only 4 even when empty")).run();
  }

  /** The gang is too large, but the search has too little time to find that out. */
  @Test
  void aSearchThatTimesOutDoesNotCallTheGangTooLarge() {
    var args = DynamicResourcesArgs.from(Map.of("filterTimeout", "1ms"));
    Scenario hasty = nodeWith(KAI, gpus(8))
        .profile(profile -> profile.replace(DynamicResources.NAME, DynamicResources.factory(args)));
    gangOf(KAI, 9, "two-or-one", hasty).after(ofMinutes(2))
        .then(stage -> assertThat(messageOf(stage, "g-0")).contains("timed out trying to allocate devices").doesNotContain("when empty"))
        .run();
  }
}
