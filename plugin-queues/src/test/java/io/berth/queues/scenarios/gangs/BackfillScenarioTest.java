package io.berth.queues.scenarios.gangs;

import static io.berth.queues.scenarios.gangs.BackfillStories.DUE;
import static io.berth.queues.scenarios.gangs.BackfillStories.GONE;
import static io.berth.queues.scenarios.gangs.BackfillStories.cluster;
import static io.berth.queues.scenarios.gangs.BackfillStories.ends;
import static io.berth.queues.scenarios.gangs.BackfillStories.gang;
import static io.berth.queues.scenarios.gangs.BackfillStories.in;
import static io.berth.queues.scenarios.gangs.BackfillStories.job;
import static io.berth.queues.scenarios.gangs.BackfillStories.waits;
import static io.berth.queues.scenarios.gangs.BackfillStories.withQueues;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.scenario.internal.gangs.Gangs.RACK;
import static io.berth.scenario.internal.gangs.Gangs.SETTLE;
import static io.berth.scenario.internal.gangs.Gangs.bound;
import static io.berth.scenario.internal.gangs.Gangs.evicted;
import static io.berth.scenario.internal.gangs.Gangs.group;
import static io.berth.scenario.internal.gangs.Gangs.members;
import static io.berth.scenario.internal.gangs.Gangs.nodes;
import static io.berth.scenario.internal.gangs.Gangs.racks;
import static io.berth.testkit.AffinityKind.REQUIRED;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.CycleState;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.Profile;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.framework.usage.Charge;
import io.berth.framework.usage.Usage;
import io.berth.plugins.queuesort.PrioritySort;
import io.berth.profile.DefaultProfile;
import io.berth.queues.scenarios.FairShareSettings;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.Backfill;
import io.berth.resize.plugins.FairShare;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.scenario.internal.gangs.Gangs;
import io.berth.scheduler.Scheduler;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.testkit.Fixtures;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.berth.testkit.RecordingMetrics;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClassBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BackfillScenarioTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  private static Pod ending(PodFixture pod, int minutes) {
    return pod.terminationGracePeriodSeconds(30).obj().edit().editSpec().withActiveDeadlineSeconds(60L * minutes).endSpec().build();
  }

  private static Consumer<Stage> runs(String pod) {
    return stage -> assertThat(stage.pod(pod)).isScheduled();
  }

  /** A user's plugin that lets two licensed pods run in the whole cluster. */
  private record Licences(Usage<String> usage) implements PreFilterPlugin {
    @Override
    public String name() {
      return "Licences";
    }

    @Override
    public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
      boolean lacks = pod.labels().containsKey("licence") && usage.charges("cad").stream().filter(Charge::allocated).count() >= 2;
      return lacks ? PreFilterDecision.reject(Status.unschedulable("no free licence")) : PreFilterDecision.SKIP;
    }
  }

  /** Two idle nodes are held for a gang that needs both licences, which two small pods have. */
  private static Scenario awaitingLicences() {
    return cluster(nodes(4, 4, 3)).using("Licences", handle -> new Licences(handle.usage(pod -> pod.labels().get("licence"))))
        .with(group("g", 2)).running(job("s0", 1).label("licence", "cad").on("n2"), job("s1", 1).label("licence", "cad").on("n2"))
        .arrives(members("g", 2, (pod, i) -> pod.cpu("4").label("licence", "cad"))).after(DUE)
        .arrives(job("other", 4)).when("one licence is free", ends("s0")).after(Duration.ofHours(1))
        .then(waits("other", "had their room held for gang default/g"));
  }

  @Tag("slow")
  @Test
  void roomStaysHeldWhileTheJobWaitsForTheLicenceOfAPodThatEnds() {
    awaitingLicences().when("both are free", ends("s1")).after(GONE).then(runs("g-0")).then(runs("g-1")).run();
  }

  @Tag("slow")
  @Test
  void theTurnEndsWhenALaterPodTakesTheLicence() {
    awaitingLicences().arrives(job("s2", 1).label("licence", "cad")).after(GONE).then(runs("s2")).then(runs("other")).run();
  }

  @Test
  void aGangKeepsTheRoomThatComesFreeWithoutANomination() {
    cluster(nodes(2, 2, 2)).with(group("g", 2))
        .running(job("a", 1).on("n0"), job("b", 1).on("n1"), job("c", 1).on("n2"), job("d", 1).on("n2")).arrives(gang("g", 2, 2)).after(DUE)
        .then(waits("g-0", "backfill: room is held for this job on nodes n0, n1"))
        .then(stage -> assertThat(stage.pod("g-0")).isNotNominated())
        .arrives(job("small", 1)).then(waits("small", "2 node(s) had their room held for gang default/g"))
        .when("one node is empty", ends("a")).after(GONE).then(bound("small", 0))
        .when("the other too", ends("b")).after(GONE).then(bound("g", 2)).run();
  }

  @ParameterizedTest
  @ValueSource(strings = {"component=singleuser-server", "kubevirt.io=virt-launcher", "ray.io/cluster=train", "berth.io/session=true"})
  void noRoomIsHeldBehindANotebookVirtualMachineOrRayCluster(String mark) {
    String[] pair = mark.split("=", 2);
    PodFixture session = job("session", 1).on("n0");
    cluster(nodes(2)).running(pair[0].startsWith("berth.io") ? session.annotation(pair[0], pair[1]) : session.label(pair[0], pair[1]))
        .arrives(job("large", 2)).after(DUE).arrives(job("small", 1)).then(runs("small")).run();
  }

  @Test
  void noRoomIsHeldBeforeTheJobHasWaitedLongEnough() {
    cluster(nodes(2)).running(job("a", 1).on("n0")).arrives(job("large", 2)).after(Duration.ofMinutes(4))
        .arrives(job("small", 1)).then(runs("small")).run();
  }

  @Test
  void theNodesThatEndSoonestAreHeldAndOnlyShortPodsFillThem() {
    cluster(nodes(2, 2)).with(ending(job("late", 2).on("n0"), 90), ending(job("soon", 1).on("n1"), 30)).arrives(job("large", 2)).after(DUE)
        .then(waits("large", "on node n1; it can start by ", "T00:30:30Z"))
        .when("a pod with a deadline comes", stage -> stage.create(ending(job("long", 1), 24))).arrives(job("unknown", 1)).after(SETTLE)
        .then(bound("long", 0)).then(bound("unknown", 0))
        .when("a pod with a deadline comes", stage -> stage.create(ending(job("short", 1), 20))).after(SETTLE).then(runs("short"))
        .after(Duration.ofMinutes(26)).then(stage -> assertThat(stage.pod("large")).isOn("n1")).run();
  }

  @Test
  void theDeadlineOfAJobCountsFromItsStart() {
    BiFunction<String, Long, Job> owner = (name, seconds) -> new JobBuilder().withNewMetadata().withNamespace("default").withName(name)
        .withUid(name).endMetadata().withNewSpec().withActiveDeadlineSeconds(seconds).endSpec().withNewStatus()
        .withStartTime(START.toString()).endStatus().build();
    Function<PodFixture, Pod> owned =
        pod -> pod.obj().edit().editMetadata().addNewOwnerReference().withApiVersion("batch/v1").withKind("Job")
            .withName(pod.info().name()).withUid(pod.info().name()).withController(true).endOwnerReference().endMetadata().build();
    cluster(nodes(2)).with(owner.apply("a", 1800L), owner.apply("long", 1800L), owner.apply("short", 1700L))
        .with(owned.apply(job("a", 1).on("n0"))).arrives(job("large", 2)).after(DUE).then(waits("large", "T00:30:30Z"))
        .when("a pod of a Job comes", stage -> stage.create(owned.apply(job("long", 1)))).after(SETTLE).then(bound("long", 0))
        .when("a pod of a Job comes", stage -> stage.create(owned.apply(job("short", 1)))).after(SETTLE).then(runs("short")).run();
    Job unstarted = owner.apply("short", 1000L).edit().withStatus(null).build();
    cluster(nodes(2)).with(owner.apply("a", 1800L), unstarted).with(owned.apply(job("a", 1).on("n0"))).arrives(job("large", 2)).after(DUE)
        .when("a pod comes before its Job has started", stage -> stage.create(owned.apply(job("short", 1)))).after(SETTLE)
        .then(bound("short", 0)).when("the Job starts", stage -> stage.cluster().updateStatus(ResourceKind.of(Job.class),
            requireNonNull(stage.cluster().get(unstarted)).edit().withNewStatus().withStartTime(START.toString()).endStatus().build()))
        .after(SETTLE).then(runs("short")).run();
  }

  @Test
  void noPodFillsInByTimeIfTheStartIsUnknown() {
    cluster(nodes(2)).running(job("a", 1).on("n0")).arrives(job("large", 2)).after(DUE)
        .when("a pod with a deadline comes", stage -> stage.create(ending(job("short", 1), 1))).after(SETTLE)
        .then(waits("short", "held for pod default/large")).run();
  }

  @Test
  void podsThatLeaveTheJobEnoughAreNotKeptOut() {
    cluster(nodes(9)).running(job("a", 6).on("n0")).arrives(job("large", 7)).after(DUE)
        .arrives(job("first", 2), job("second", 1)).then(runs("first")).then(waits("second", "held for pod default/large")).run();
  }

  @Test
  void onlyThePodsThatCannotStayAreAwaited() {
    cluster(nodes(4)).running(job("a", 1).on("n0"), job("b", 1).on("n0"), job("c", 1).on("n0")).arrives(job("large", 2)).after(DUE)
        .arrives(job("small", 1)).then(bound("small", 0)).when("any pod ends", ends("c")).after(GONE).then(runs("large")).run();
  }

  @Test
  void higherPrioritiesAndDaemonSetsPass() {
    cluster(nodes(3)).running(job("a", 1).on("n0")).arrives(job("large", 3)).after(DUE)
        .arrives(job("urgent", 1).priority(5), job("agent", 1).ownerReference("apps/v1", "DaemonSet", "agent"))
        .then(runs("urgent")).then(runs("agent")).run();
  }

  @Test
  void aSpareMemberOfALowerPriorityOpensTheHoldToNobody() {
    cluster(nodes(4)).with(group("g", 2)).running(job("a", 1).on("n0"))
        .arrives(members("g", 3, (pod, i) -> i < 2 ? pod.cpu("2").priority(9) : pod.cpu("1").nodeSelector("pool", "none"))).after(DUE)
        .arrives(job("middle", 1).priority(5)).after(SETTLE).then(waits("middle", "held for gang default/g")).run();
  }

  @Test
  void aJobOfHigherPriorityTakesTheTurn() {
    cluster(nodes(2)).running(job("a", 1).priority(9).on("n0")).arrives(job("old", 2)).after(DUE)
        .arrives(job("urgent", 2).priority(5)).after(DUE).then(waits("urgent", "room is held for this job"))
        .when("the node is empty", ends("a")).after(GONE).then(runs("urgent")).run();
  }

  @Test
  void aJobThatNeedsTheRoomOfEndlessPodsLeavesTheTurnToTheNext() {
    cluster(nodes(4, 2)).running(pod("service").cpu("3").on("n0"), job("a", 1).on("n1")).arrives(job("hopeless", 4)).after(GONE)
        .arrives(job("next", 2)).after(DUE).then(waits("next", "on node n1"))
        .arrives(job("small", 1)).then(stage -> assertThat(stage.pod("small")).isOn("n0")).run();
  }

  @Tag("slow")
  @Test
  void aHoldWithoutProgressExpiresAndDoesNotWaitForTheSamePodAgain() {
    cluster(nodes(3)).running(job("notebook", 1).on("n0")).arrives(job("large", 3)).after(DUE).arrives(job("small", 1))
        .after(Duration.ofMinutes(235)).then(bound("small", 0)).after(DUE).then(runs("small"))
        .after(Duration.ofHours(1)).arrives(job("later", 1)).then(runs("later")).run();
  }

  @Tag("slow")
  @Test
  void afterAMoveToSoonerNodesTheEndsOfTheirPodsAreProgress() {
    cluster(nodes(3, 3))
        .with(ending(job("a", 3).on("n0").startTime(START), 48 * 60), ending(job("late", 1).on("n1").startTime(START), 99 * 60),
            ending(job("b", 1).on("n1").startTime(START), 30 * 60), ending(job("c", 1).on("n1").startTime(START), 30 * 60))
        .arrives(job("large", 3)).after(DUE).then(waits("large", "on node n0"))
        .when("the last pod of n1 ends early", ends("late")).after(Duration.ofHours(3)).then(waits("large", "on node n1"))
        .when("another ends", ends("b")).after(Duration.ofHours(2))
        .arrives(job("small", 1)).then(waits("small", "held for pod default/large")).run();
  }

  @Test
  void aPodThatOutstaysItsDeadlineIsNoLongerAwaited() {
    cluster(nodes(2)).with(ending(job("a", 1).on("n0"), 10)).after(SETTLE)
        .when("the node is lost", stage -> stage.world().kubelets().stop())
        .arrives(job("large", 2)).after(DUE).arrives(job("small", 1)).then(bound("small", 0)).after(Duration.ofMinutes(10))
        .then(bound("small", 1)).run();
  }

  @Test
  void theHoldMovesWhenItsNodeIsCordoned() {
    cluster(nodes(3, 3)).running(job("a", 1).on("n0"), job("b", 2).on("n1")).arrives(job("large", 3)).after(DUE)
        .then(waits("large", "on node n0"))
        .when("n0 is cordoned", stage -> stage.changeNode("n0", node -> node.editOrNewSpec().withUnschedulable(true).endSpec()))
        .after(Duration.ofSeconds(55)).then(waits("large", "on node n0")).after(SETTLE).then(waits("large", "on node n1")).run();
  }

  /** A node that offers less for a moment, as while a device plugin restarts, looks just like one that has shrunk for good. */
  @ParameterizedTest
  @CsvSource({"true, n0", "false, n1"})
  void theHoldWaitsAMinuteForANodeThatHasShrunk(boolean returns, String heldNode) {
    cluster(nodes(3, 3)).running(job("a", 1).on("n0"), job("b", 2).on("n1")).arrives(job("large", 3)).after(DUE)
        .when("n0 offers one CPU", stage -> offerCpus(stage, "n0", 1))
        .after(Duration.ofSeconds(55)).then(waits("large", "on node n0"))
        .when("n0 reports again", stage -> offerCpus(stage, "n0", returns ? 3 : 1))
        .after(SETTLE).then(waits("large", "on node " + heldNode)).run();
  }

  private static void offerCpus(Stage stage, String name, int cpus) {
    stage.changeNode(name, node -> node.editStatus().addToAllocatable("cpu", new Quantity("" + cpus)).endStatus());
  }

  @Test
  void aGangHoldsTheRackThatComesFreeSoonest() {
    cluster(racks(2, 2)).with(Gangs.in(RACK, group("g", 2)))
        .with(ending(job("a0", 1).on("a0"), 10), ending(job("a1", 1).on("a1"), 60), ending(job("b0", 1).on("b0"), 30),
            ending(job("b1", 1).on("b1"), 40))
        .arrives(gang("g", 2, 1)).after(DUE).then(waits("g-0", "on nodes b0, b1; it can start by ", "T00:40:30Z")).run();
  }

  @Test
  void aHoldMovesWhenItsNodesAreNoLongerInOneRack() {
    cluster(racks(2, 2)).with(Gangs.in(RACK, group("g", 2)))
        .with(ending(job("a0", 1).on("a0"), 60), ending(job("a1", 1).on("a1"), 60), ending(job("b0", 1).on("b0"), 30),
            ending(job("b1", 1).on("b1"), 40))
        .arrives(gang("g", 2, 1)).after(DUE).then(waits("g-0", "on nodes b0, b1"))
        .when("a node moves", stage -> stage.changeNode("b1", node -> node.editMetadata().addToLabels(RACK, "c").endMetadata()))
        .after(SETTLE).then(waits("g-0", "on nodes a0, a1"))
        .when("no rack is left", stage -> stage.changeNode("a1", node -> node.editMetadata().addToLabels(RACK, "d").endMetadata()))
        .after(SETTLE).then(stage -> assertThat(stage.cluster().pod("g-0").getStatus().getConditions().get(0).getMessage())
            .doesNotContain("room is held"))
        .run();
  }

  @Test
  void aPodThatRepelsTheJobStaysOutOfItsDomain() {
    cluster(node("a0").label(RACK, "a").cpu("2"), node("a1").label(RACK, "a").cpu("1")).running(job("a", 1).on("a0"))
        .arrives(job("large", 2).label("app", "train")).after(DUE)
        .when("a rival comes", stage -> stage.create(job("rival", 1).obj().edit().editSpec().withNewAffinity().withNewPodAntiAffinity()
            .addNewRequiredDuringSchedulingIgnoredDuringExecution().withTopologyKey(RACK)
            .withLabelSelector(Fixtures.matching("app", "train"))
            .endRequiredDuringSchedulingIgnoredDuringExecution().endPodAntiAffinity().endAffinity().endSpec().build()))
        .after(SETTLE).then(waits("rival", "topology domain held for pod default/large")).run();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRivalTakesAnotherNodeOfTheDomainWhenTheHoldEnds(boolean theJobRepels) {
    PodFixture large = job("large", 2).label("app", "train");
    PodFixture rival = job("rival", 1).label("app", "web");

    cluster(node("a0").label(RACK, "a").cpu("2"), node("a1").label(RACK, "a").cpu("1")).running(job("a", 2).on("a0"))
        .arrives(theJobRepels ? large.podAntiAffinityIn("app", RACK, REQUIRED, "web") : large).after(DUE)
        .arrives(theJobRepels ? rival : rival.podAntiAffinityIn("app", RACK, REQUIRED, "train")).after(SETTLE)
        .then(waits("rival", "topology domain held for pod default/large"))
        .when("the job is deleted", ends("large")).after(SETTLE).then(stage -> assertThat(stage.pod("rival")).isOn("a1")).run();
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anAntiAffinityClosesAHeldDomainOnlyIfItSelectsTheLabelsOfTheNamespace(boolean selects) {
    cluster(node("a0").label(RACK, "a").cpu("2"), node("a1").label(RACK, "a").cpu("1")).running(job("a", 1).on("a0"))
        .with(new NamespaceBuilder().withNewMetadata().withName("default").addToLabels("team", "ml").endMetadata().build())
        .arrives(job("large", 2).label("app", "train")).after(DUE)
        .when("a rival comes", stage -> stage.create(job("rival", 1).obj().edit().editSpec().withNewAffinity().withNewPodAntiAffinity()
            .addNewRequiredDuringSchedulingIgnoredDuringExecution().withTopologyKey(RACK)
            .withLabelSelector(Fixtures.matching("app", "train")).withNamespaceSelector(Fixtures.matching("team", selects ? "ml" : "web"))
            .endRequiredDuringSchedulingIgnoredDuringExecution().endPodAntiAffinity().endAffinity().endSpec().build()))
        .after(SETTLE)
        .then(selects ? waits("rival", "topology domain held for pod default/large") : stage -> assertThat(stage.pod("rival")).isOn("a1"))
        .run();
  }

  @Test
  void preemptionGoesOnBesideAHold() {
    cluster(nodes(4, 1)).running(job("a", 2).priority(5).on("n0"), job("low", 1).on("n1")).arrives(job("large", 4).priority(5)).after(DUE)
        .arrives(job("small", 1).priority(5)).after(GONE).then(evicted("low")).then(stage -> assertThat(stage.pod("small")).isOn("n1"))
        .run();
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void roomUnderTheLimitOfAParentIsKept(String queueOfSmallPods) {
    withQueues(nodes(8, 8))
        .with(KaiQueue.of("p", "").withLimit("cpu", 3000), KaiQueue.of("a", "p"), KaiQueue.of("b", "p"), group("g", 2))
        .running(Stream.of("x", "y", "z").map(name -> in(queueOfSmallPods, job(name, 1)).on("n0")).toArray(PodFixture[]::new))
        .arrives(members("g", 2, (pod, i) -> in("a", pod))).after(DUE)
        .then(stage -> assertThat(stage.pod("g-0")).isHeldBecause("room is held for this job"))
        .when("a pod ends", ends("z")).after(GONE).arrives(in(queueOfSmallPods, job("small", 1))).after(SETTLE)
        .then(stage -> assertThat(stage.pod("small")).isHeldBecause("room in the queue is held for gang default/g"))
        .when("another pod ends", ends("x")).after(GONE).then(bound("g", 2)).then(bound("small", 0)).run();
  }

  @Test
  void theNextReviewOfATurnSeesThatItsPodsLabelNamesAnotherQueue() {
    withQueues(nodes(4, 1)).with(KaiQueue.of("a", "").withLimit("cpu", 4000))
        .running(job("x", 1).on("n0")).arrives(in("a", job("large", 4))).after(DUE)
        .arrives(in("a", job("small", 1))).after(SETTLE).then(bound("small", 0))
        .when("the job moves",
            stage -> stage.changePod("large", pod -> pod.editMetadata().addToLabels("kai.scheduler/queue", "missing").endMetadata()))
        .when("a node changes", stage -> stage.changeNode("n1", node -> node.editMetadata().addToLabels("any", "label").endMetadata()))
        .after(SETTLE).then(runs("small")).run();
  }

  @Test
  void aQueueKeepsNoRoomForAJobThatHasMovedToAMissingQueue() {
    withQueues(nodes(4, 1)).with(KaiQueue.of("a", "").withLimit("cpu", 4000), KaiPodGroup.of("default", "g", "a"))
        .running(job("x", 1).on("n0")).arrives(job("large", 4).annotation("pod-group-name", "g")).after(DUE)
        .arrives(in("a", job("small", 1))).after(SETTLE).then(bound("small", 0))
        .when("the job moves", stage -> stage.update(KaiPodGroup.of("default", "g", "missing"))).after(SETTLE).then(runs("small")).run();
  }

  @Test
  void podsThatMustLeaveTheNodesAnywayAreCreditedToTheLimit() {
    withQueues(nodes(4, 2)).with(KaiQueue.of("a", "").withLimit("cpu", 5000)).running(in("a", job("x", 3)).on("n0"))
        .arrives(in("a", job("large", 4))).after(DUE).arrives(in("a", job("first", 1)), in("a", job("second", 1))).after(SETTLE)
        .then(runs("first")).then(bound("second", 0)).when("the node is empty", ends("x")).after(GONE).then(runs("large")).run();
  }

  @Test
  void noRoomIsHeldForAJobThatItsQueueWouldNeverAdmit() {
    withQueues(nodes(4)).with(KaiQueue.of("a", "").withLimit("cpu", 4000))
        .running(in("a", pod("service").cpu("1")).on("n0"), in("a", job("x", 1)).on("n0")).arrives(in("a", job("large", 4))).after(DUE)
        .arrives(in("a", job("small", 1))).then(runs("small")).run();
  }

  @Test
  void noRoomIsHeldForMembersThatExceedTheLimitWhileThoseWithinItFitNowhere() {
    withQueues(nodes(8)).with(KaiQueue.of("a", "").withLimit("cpu", 3000), group("g", 2))
        .arrives(members("g", 3, (pod, i) -> in("a", i == 0 ? pod.nodeSelector("disk", "none") : pod.cpu("2")))).after(DUE)
        .arrives(in("a", job("small", 1))).after(SETTLE).then(runs("small")).run();
  }

  private static Scenario fair(NodeFixture... nodes) {
    return withQueues(nodes).inThisOrderOnly().without(PrioritySort.NAME).using(FairShare.NAME, FairShareSettings.kai())
        .with(KaiQueue.of("a", "").withQuota("cpu", 2000), KaiQueue.of("b", "").withQuota("cpu", 2000));
  }

  @Test
  void noRoomIsHeldForAJobThatOtherQueuesWouldReclaim() {
    fair(nodes(4)).running(in("b", job("x", 1)).on("n0")).arrives(in("a", job("large", 4))).after(DUE)
        .arrives(in("b", job("small", 1))).then(runs("small")).run();
  }

  @Test
  void aJobWithinItsQuotaTakesABorrowersHeldRoomAndEvictsNothing() {
    fair(nodes(2, 1, 1)).running(in("a", job("x", 1)).on("n0"), in("b", job("y", 1)).on("n1"), in("a", job("z", 1)).on("n2"))
        .arrives(in("a", job("large", 2))).after(DUE).then(waits("large", "on node n0"))
        .arrives(in("b", job("small", 1))).after(GONE).then(evicted()).then(stage -> assertThat(stage.pod("small")).isOn("n0"))
        .then(waits("large", "on node n0")).run();
  }

  @ParameterizedTest(name = "GPU quota {0}")
  @ValueSource(ints = {1, 2})
  void aQueueWithoutACpuQuotaTakesABorrowersHeldGpusWithinItsGpuQuota(int quota) {
    BiFunction<String, Integer, PodFixture> onGpus = (name, gpus) -> job(name, 1).req("nvidia.com/gpu", "" + gpus);
    withQueues(node("n0").cpu("8").resource("nvidia.com/gpu", "4")).inThisOrderOnly().without(PrioritySort.NAME)
        .using(FairShare.NAME, FairShareSettings.withoutMinRuntimes(Map.of()))
        .with(KaiQueue.of("a", "").withQuota("gpu", 2).withQuota("cpu", 0),
            KaiQueue.of("b", "").withQuota("gpu", quota).withQuota("cpu", 0))
        .running(in("a", onGpus.apply("x", 2)).on("n0")).arrives(in("a", onGpus.apply("large", 3))).after(Duration.ofMinutes(20))
        .then(waits("large", "on node n0")).arrives(in("b", onGpus.apply("small", 2))).after(GONE)
        .then(evicted()).then(bound("small", quota == 2 ? 1 : 0)).run();
  }

  @Test
  void noNodeIsHeldOnWhichTheJobsGpuMemoryExceedsItsLimit() {
    withQueues(node("small").cpu("2").resource("nvidia.com/gpu", "1").label("nvidia.com/gpu.memory", "10000"),
        node("large").cpu("1").resource("nvidia.com/gpu", "1").label("nvidia.com/gpu.memory", "20000"))
        .with(KaiQueue.of("a", "").withLimit("gpu", 0.5)).running(job("x", 1).on("small"))
        .arrives(in("a", job("wide", 2)).annotation("gpu-memory", "6000")).after(DUE)
        .arrives(job("other", 1).nodeSelector("nvidia.com/gpu.memory", "10000")).then(runs("other")).run();
  }

  private static Scenario runningGang() {
    return cluster(nodes(2, 2)).with(group("g", 2)).running(members("g", 2, (pod, i) -> pod.cpu("2").on("n" + i))).arrives(job("small", 1));
  }

  @Test
  void aRunningGangKeepsTheRoomOfALostMember() {
    runningGang().when("a member is lost", ends("g-1")).after(GONE).then(waits("small", "held for a lost member of gang default/g"))
        .arrives(pod("g-2").podGroupName("g").cpu("2")).after(SETTLE).then(bound("g", 2)).run();
  }

  @Test
  void theRoomOfALostMemberIsGivenUpInTime() {
    runningGang().when("a member is lost", ends("g-1")).after(Duration.ofSeconds(140)).then(bound("small", 0))
        .after(SETTLE).then(runs("small")).run();
  }

  @Test
  void aGangThatIsDeletedOrSucceedsKeepsNoRoom() {
    runningGang().when("the job is deleted", ends("g-0", "g-1")).after(SETTLE).then(runs("small")).run();
    runningGang().when("a member succeeds", stage -> stage.changePod("g-1", pod -> pod.editStatus().withPhase("Succeeded").endStatus()))
        .after(SETTLE).then(runs("small")).run();
  }

  @Test
  void aLostMemberKeepsItsRoomInTheQueue() {
    withQueues(nodes(8, 8)).with(KaiQueue.of("a", "").withLimit("cpu", 2000), group("g", 2))
        .running(members("g", 2, (pod, i) -> in("a", pod).on("n0"))).arrives(in("a", job("small", 1)))
        .when("a member is lost", ends("g-1")).after(GONE).then(bound("small", 0))
        .arrives(in("a", pod("g-2").podGroupName("g").cpu("1"))).after(SETTLE).then(bound("g", 2)).run();
  }

  @Test
  void aLostMemberKeepsItsRoomAgainstTheClassOfItsJob() {
    withQueues(nodes(2)).with(KaiQueue.of("a", ""), group("g", 2))
        .with(new PriorityClassBuilder().withNewMetadata().withName("urgent").endMetadata().withValue(75).build())
        .running(members("g", 2, (pod, i) -> in("a", pod).label("priorityClassName", "urgent").on("n0")))
        .arrives(in("a", job("small", 1)).label("priorityClassName", "urgent"))
        .when("a member is lost", ends("g-1")).after(GONE).then(waits("small", "held for a lost member of gang default/g")).run();
  }

  @Test
  void heldGpusAndTheAgeOfTheOldestTurnAreMetrics() {
    var metrics = new RecordingMetrics();
    BiFunction<String, Integer, PodFixture> onPool = (name, gpus) -> job(name, 1).req("nvidia.com/gpu", "" + gpus)
        .nodeSelector("pool", name.substring(0, 1));
    VirtualTime time = VirtualTime.create();
    InMemoryCluster cluster = InMemoryCluster.builder(time, time.executor()).build();
    Stream.of("a", "b").forEach(name -> cluster.create(node(name).cpu("8").resource("nvidia.com/gpu", "8").label("pool", name).obj()));
    List<Pod> running = List.of(onPool.apply("a-old", 1).on("a").obj(), onPool.apply("b-old", 5).on("b").obj());
    cluster.createAll(running);
    Profile profile = DefaultProfile.profile().toBuilder().enable(Backfill.NAME, Backfill.factory()).build();
    try (Scheduler scheduler =
        Scheduler.builder().cluster(cluster).profile(profile).metrics(metrics).singleThreaded(time, time.executor()).build()) {
      scheduler.start();
      cluster.create(onPool.apply("a-large", 8).obj());
      time.advance(Duration.ofMinutes(2));
      cluster.create(onPool.apply("b-large", 4).obj());
      time.advance(Duration.ofMinutes(8));
      assertThat(metrics.value("berth_held_gpus", "turn")).isEqualTo(12);
      assertThat(metrics.value("berth_turns")).isEqualTo(2);
      assertThat(metrics.value("berth_oldest_turn_age_seconds")).isBetween(280.0, 300.0);

      running
          .forEach(pod -> cluster.updateStatus(ResourceKind.PODS, pod.edit().editOrNewStatus().withPhase("Succeeded").endStatus().build()));
      time.advance(GONE);
      assertThat(metrics.value("berth_held_gpus", "turn")).isZero();
      assertThat(metrics.value("berth_oldest_turn_age_seconds")).isZero();
    }
  }

  @Test
  void theArgumentsAreChecked() {
    assertThatThrownBy(() -> Backfill.factory(Map.of("holdAfter", "5", "progressDeadline", "0s", "after", "1m")))
        .hasMessageContainingAll("holdAfter", "progressDeadline", "after");
  }

  @Test
  void anOlderPodKeepsItsPlaceAfterFailedAttempts() {
    cluster(nodes(2)).running(pod("service").cpu("2").on("n0")).arrives(job("old", 2)).after(SETTLE).arrives(job("young", 1)).after(SETTLE)
        .when("the older pod fails once more", stage -> stage.world().activate(requireNonNull(stage.cluster().pod("old")))).after(SETTLE)
        .when("the node is empty", ends("service")).after(SETTLE).then(runs("old")).run();
  }

  @Test
  void theTurnOutlastsAnAwaitedGangThatEndsMemberByMember() {
    cluster(nodes(2, 2, 2)).with(group("a", 2), group("g", 3))
        .running(members("a", 2, (pod, i) -> pod.cpu("2").restartPolicy("Never").on("n" + i))).arrives(gang("g", 3, 2)).after(DUE)
        .arrives(job("small", 1)).when("one member fails", ends("a-0")).after(GONE).then(bound("small", 0))
        .when("the other one too", ends("a-1")).after(GONE).then(bound("g", 3)).run();
  }

  @Tag("slow")
  @Test
  void aPodThatHasOutlastedAHoldIsAwaitedAgainWhenItsDeadlineIsNear() {
    cluster(nodes(3)).with(ending(job("long", 1).on("n0"), 12 * 60)).arrives(job("large", 3)).after(Duration.ofHours(5))
        .when("a pod comes", stage -> stage.create(ending(job("early", 1), 10))).after(SETTLE).then(runs("early"))
        .after(Duration.ofHours(4)).arrives(job("late", 1)).then(waits("late", "held for pod default/large")).run();
  }

  @Test
  void podsThatALimitHeldBeforeTheTurnAreToldOfIt() {
    withQueues(nodes(8)).with(KaiQueue.of("a", "").withLimit("cpu", 2000)).running(in("a", job("x", 2)).on("n0"))
        .arrives(in("a", job("large", 2))).after(Duration.ofMinutes(4)).arrives(in("a", job("small", 1))).after(Duration.ofMinutes(3))
        .then(stage -> assertThat(stage.pod("small")).isHeldBecause("room in the queue is held for pod default/large")).run();
  }

  @Test
  void theRoomOfALostMemberDoesNotRelyOnThePodsThatAWaitingJobAwaits() {
    cluster(nodes(8, 1)).with(group("g", 2)).running(members("g", 2, (pod, i) -> pod.on("n" + i))).running(job("x", 7).on("n0"))
        .arrives(job("large", 4)).after(DUE).arrives(job("small", 1))
        .when("a member is lost", ends("g-0")).after(GONE).then(bound("small", 0)).run();
  }
}
