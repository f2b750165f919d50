package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.GPU;
import static io.berth.queues.scenarios.queues.SharedCluster.cluster;
import static io.berth.queues.scenarios.queues.SharedCluster.evicted;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.many;
import static io.berth.queues.scenarios.queues.SharedCluster.placed;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.pod;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.queues.scenarios.FairShareSettings;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.plugins.Backfill;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.testkit.PodFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The reclaim policy {@code leastLostWork}. */
class LeastLostWorkScenarioTest {
  private static final String MINUTES = "example.com/minutes";
  private static final Duration SETTLE = ofMinutes(1);

  private static Scenario saving(int... gpus) {
    return cluster(FairShareSettings.withoutMinRuntimes(Map.of()), gpus).using(KaiPodGroups.NAME, KaiPodGroups.factory())
        .kubelets(options -> options.withRunTime(pod -> Optional.empty()));
  }

  private static PodFixture job(String queue, String name, int gpus) {
    return in(queue, name, gpus).restartPolicy("Never");
  }

  /** Marks a pod for {@link #started}. */
  private static PodFixture since(int minutes, PodFixture pod) {
    return pod.annotation(MINUTES, "" + minutes);
  }

  /** Starts the pods one after the other, so that at the end each has run for its minutes. */
  private static Scenario started(Scenario scenario, PodFixture... pods) {
    NavigableMap<Integer, List<PodFixture>> byMinutes = Stream.of(pods).collect(Collectors.groupingBy(
        pod -> Integer.parseInt(requireNonNull(pod.obj().getMetadata().getAnnotations().get(MINUTES))), TreeMap::new, Collectors.toList()));
    byMinutes.descendingMap().forEach((minutes, equals) -> scenario.arrives(equals.toArray(PodFixture[]::new))
        .after(ofMinutes(minutes - requireNonNullElse(byMinutes.lowerKey(minutes), 0))));
    return scenario;
  }

  private static PodFixture of(String kind, String owner, PodFixture pod) {
    return pod.ownerReference(kind.equals("Job") ? "batch/v1" : "apps/v1", kind, owner);
  }

  private static PodFixture member(String gang, PodFixture pod) {
    return pod.annotation(KaiPodGroup.ANNOTATION, gang);
  }

  private static Consumer<Stage> waits(String pod, String reason) {
    return stage -> assertThat(stage.pod(pod)).isPendingBecause(reason);
  }

  /** Queue a runs on all eight GPUs, and wants more. Queue b has no quota either, and asks for eight. */
  private static Scenario twoBorrowers(PodFixture... running) {
    return started(saving(8).with(queue("a", "", 0), queue("b", "", 0)), running).arrives(job("a", "more", 8)).arrives(many("b", 8))
        .after(SETTLE);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"10, 4", "20, 0"})
  void aLoanEvictsOnlyJobsThatHaveJustStarted(int minutes, int reclaimed) {
    twoBorrowers(many("a", 8, pod -> since(minutes, of("Job", "sweep", pod)).restartPolicy("Never").on("n0")))
        .then(placed("b", reclaimed)).run();
  }

  @Test
  void aDriverCostsItsExecutorsOnlyWhileTheyRun() {
    started(saving(8).with(queue("a", "", 0), queue("b", "", 8)), since(30, job("a", "driver", 1).uid("driver")),
        since(30, job("a", "executor", 4).ownerReference("v1", "Pod", "driver")), since(40, job("a", "young", 1)),
        since(60, job("a", "old", 2)))
        .arrives(job("b", "first", 1)).after(SETTLE).then(evicted("young"))
        .when("the executor ends", stage -> stage.delete("executor")).arrives(job("b", "filler", 4)).after(SETTLE)
        .arrives(job("b", "second", 1)).after(SETTLE)
        .then(placed("second", 1)).then(placed("old", 1)).then(placed("driver", 0)).run();
  }

  @ParameterizedTest
  @CsvSource({"3, worker0", "60, head"})
  void aHeadIsProtectedAsLongAsTheWorkersThatStartedWithIt(int minutesOfHead, String victim) {
    Scenario scenario = cluster(FairShareSettings.withoutMinRuntimes(Map.of("defaultReclaimMinRuntime", "5m")), 5)
        .with(queue("a", "", 0), queue("b", "", 5));
    started(scenario, since(minutesOfHead, inRayCluster("head", job("a", "head", 1))),
        since(2, inRayCluster("worker", job("a", "worker0", 2))),
        since(1, inRayCluster("worker", job("a", "worker1", 2))))
        .arrives(job("b", "owner", 1)).after(ofMinutes(10)).then(evicted(victim)).run();
  }

  private static PodFixture inRayCluster(String type, PodFixture pod) {
    return pod.ownerReference("ray.io/v1", "RayCluster", "ray").label("ray.io/node-type", type);
  }

  @Test
  void aLoanEvictsPlainServersOfAnyAge() {
    twoBorrowers(many("a", 8, pod -> since(600, of("ReplicaSet", "web", pod)).on("n0"))).then(placed("b", 4)).run();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"notebook-name, lab", "component, singleuser-server", "kubevirt.io, virt-launcher", "ray.io/node-type, worker"})
  void aLoanEvictsNoNotebookVirtualMachineOrRayCluster(String label, String value) {
    twoBorrowers(many("a", 8, pod -> since(5, of("StatefulSet", "lab", pod)).label(label, value).on("n0")))
        .then(evicted()).then(waits("b0", "jobs have done too much work")).run();
  }

  @Test
  void aLoanEvictsNoPodThatIsAnnotatedAsASession() {
    twoBorrowers(many("a", 8, pod -> since(1, of("ReplicaSet", "ide", pod)).annotation("berth.io/session", "true").on("n0")))
        .then(evicted()).run();
  }

  private static KaiPodGroup gang(String name, String queue, int minimum) {
    return KaiPodGroup.of("default", name, queue).withMinMember(minimum);
  }

  private static PodFixture[] twoMembers(String queue, String gang, int priority) {
    return IntStream.range(0, 2).mapToObj(i -> member(gang, job(queue, gang + i, 8)).priority(priority)).toArray(PodFixture[]::new);
  }

  @Test
  void aGangBorrowsAsAWholeAlthoughItsFirstMemberFitsTheQuota() {
    started(
        saving(8, 8).with(queue("a", "", 0).withWeight("gpu", 0), queue("b", "", 8).withWeight("gpu", 1), gang("old", "a", 2),
            gang("new", "b", 2)),
        since(60, member("old", job("a", "old0", 8))).on("n0"), since(60, member("old", job("a", "old1", 8))).on("n1"))
        .arrives(twoMembers("b", "new", 0)).after(SETTLE).then(evicted()).run();
  }

  @Test
  void anUrgentGangPreemptsOneGangInsteadOfHalfOfTwo() {
    started(saving(8, 8, 8, 8).with(queue("a", "", 32), gang("x", "a", 2), gang("y", "a", 2), gang("urgent", "a", 2)),
        since(60, member("x", job("a", "x0", 8))).on("n0"), since(50, member("y", job("a", "y0", 8))).on("n1"),
        since(60, member("x", job("a", "x1", 8))).on("n2"), since(50, member("y", job("a", "y1", 8))).on("n3"))
        .arrives(twoMembers("a", "urgent", 9)).after(SETTLE).then(evicted("y0", "y1")).then(placed("urgent", 2)).run();
  }

  @Test
  void anUrgentGangTakesOnlyTheSurplusOfAnElasticJob() {
    Stream<PodFixture> elastic = IntStream.range(0, 4).mapToObj(i -> since(60 - i, member("e", job("a", "e" + i, 8))).on("n" + i));
    started(saving(8, 8, 8, 8, 8).with(queue("a", "", 40), gang("e", "a", 3), gang("urgent", "a", 2)),
        Stream.concat(elastic, Stream.of(since(70, job("a", "single", 8)).on("n4"))).toArray(PodFixture[]::new))
        .arrives(twoMembers("a", "urgent", 9)).after(SETTLE).then(evicted("e3", "single")).then(placed("urgent", 2)).run();
  }

  @Test
  void aPreemptionWaitsForAMuchCheaperVictim() {
    Scenario scenario = cluster(FairShareSettings.withoutMinRuntimes(Map.of("defaultPreemptMinRuntime", "2m")), 8, 8)
        .kubelets(options -> options.withRunTime(pod -> Optional.empty())).with(queue("a", "", 16));
    started(scenario, since(600, job("a", "old", 8)).on("n0"), since(1, job("a", "young", 8)).on("n1"))
        .arrives(job("a", "urgent", 8).priority(9)).after(Duration.ofSeconds(30)).then(evicted())
        .after(ofMinutes(2)).then(evicted("young")).then(placed("urgent", 1)).run();
  }

  /** Queue a gives first, but its jobs are protected for nine more minutes. Queue c asks for one GPU. */
  private static Scenario besideProtectedJobs(PodFixture... ofB) {
    Scenario scenario = cluster(FairShareSettings.withoutMinRuntimes(Map.of("defaultReclaimMinRuntime", "10m")), 6)
        .using(KaiPodGroups.NAME, KaiPodGroups.factory()).kubelets(options -> options.withRunTime(pod -> Optional.empty()))
        .with(queue("a", "", 0), queue("b", "", 0), queue("c", "", 6), KaiPodGroup.of("default", "elastic", "b").withMinMember(1));
    Stream<PodFixture> ofA = Stream.of(many("a", 4, pod -> since(1, pod.restartPolicy("Never")).on("n0")));
    return started(scenario, Stream.concat(ofA, Stream.of(ofB)).toArray(PodFixture[]::new)).arrives(job("c", "owner", 1)).after(SETTLE);
  }

  @Test
  void aReclaimComesWhenTheFirstProtectionOfAnyQueueEnds() {
    besideProtectedJobs(since(1, job("b", "young", 1)).on("n0"), since(8, job("b", "older", 1)).on("n0"))
        .then(evicted()).then(waits("owner", "can reclaim its 1 GPU from 2026-01-01T00:10")).after(ofMinutes(2)).then(evicted("older"))
        .run();
  }

  @Test
  void aSpareMemberIsReclaimedAlthoughAllJobsAreProtected() {
    besideProtectedJobs(since(1, member("elastic", job("b", "e0", 1))).on("n0"), since(1, member("elastic", job("b", "e1", 1))).on("n0"))
        .then(placed("owner", 1)).then(placed("e", 1)).run();
  }

  @Test
  void aTeamFreesANodeOnWhichItsSiblingAndAnotherDepartmentBorrow() {
    started(saving(4).with(queue("east", "", 4), queue("west", "", 0), queue("a", "east", 0), queue("b", "west", 0), queue("c", "east", 4)),
        since(60, job("a", "sibling", 1)).on("n0"), since(60, job("b", "stranger", 1)).on("n0"))
        .arrives(job("c", "owner", 4)).after(SETTLE).then(evicted("sibling", "stranger")).then(placed("owner", 1)).run();
  }

  @Tag("slow")
  @Test
  void aJobIsNoOwnerWhileALaterOneIsAboutToFillTheQuotaInItsTurn() {
    Scenario scenario = saving(8, 4).using(Backfill.NAME, Backfill.factory()).with(queue("a", "", 8), queue("b", "", 0));
    started(scenario, since(60, job("a", "ending", 8)).on("n0"), since(60, job("b", "borrower", 4)).on("n1"))
        .arrives(job("a", "earlier", 4).schedulingGates("wait")).after(SETTLE).arrives(job("a", "later", 8)).after(ofMinutes(6))
        .when("the gate is removed", stage -> stage.changePod("earlier", pod -> pod.editSpec().withSchedulingGates(List.of()).endSpec()))
        .after(SETTLE)
        .when("the queue's job ends", stage -> stage.delete("ending")).after(SETTLE).then(placed("later", 1)).then(evicted()).run();
  }

  @Test
  void aLoanLeavesTheOtherQueueItsShare() {
    twoBorrowers(since(1, job("a", "large", 8)).on("n0")).then(evicted()).then(waits("b0", "would fall below its share")).run();
  }

  @ParameterizedTest(name = "CPU quota {0}")
  @ValueSource(ints = {-1, 0})
  void aQuotaOfGpusIsReclaimedFromAJobOfAnyAge(int cpuQuota) {
    started(saving(8).with(queue("a", "", 0), queue("b", "", 4).withQuota("cpu", cpuQuota)), since(600, job("a", "old", 8)).on("n0"))
        .arrives(job("b", "owner", 4).cpu("1")).after(SETTLE)
        .then(evicted("old")).then(placed("owner", 1)).run();
  }

  @Test
  void theVictimsAreThoseThatLoseLeastAmongAllNodesAndQueues() {
    Scenario scenario = saving(IntStream.range(0, 21).map(i -> 8).toArray()).with(queue("a", "", 0), queue("b", "", 8), queue("c", "", 7));
    List<PodFixture> pods = new ArrayList<>(List.of(since(30, job("c", "cheapest", 8)).on("n20")));
    for (int i = 0; i < 20; i++) { // each of these nodes has the youngest pod, beside an old one
      pods.addAll(List.of(since(1, job("a", "young" + i, 1)).on("n" + i), since(600, job("a", "old" + i, 7)).on("n" + i)));
    }
    started(scenario, pods.toArray(PodFixture[]::new)).arrives(job("b", "owner", 8)).after(SETTLE)
        .then(evicted("cheapest")).run();
  }

  @ParameterizedTest(name = "{0} GPUs")
  @CsvSource({"1, small0", "4, large"})
  void onOneNodeTheSizeOfTheNeedDecides(int gpus, String victim) {
    Stream<PodFixture> small = IntStream.range(0, 4).mapToObj(i -> since(100 + i, job("a", "small" + i, 1)).on("n0"));
    started(saving(8).with(queue("a", "", 0), queue("b", "", 8)),
        Stream.concat(small, Stream.of(since(40, job("a", "large", 4)).on("n0"))).toArray(PodFixture[]::new))
        .arrives(job("b", "owner", gpus)).after(SETTLE).then(evicted(victim)).run();
  }

  @Test
  void priorityComesBeforeLostWork() {
    started(saving(8, 8).with(queue("a", "", 0), queue("b", "", 8)),
        since(600, job("a", "low", 8)).on("n0"), since(5, job("a", "high", 8)).priority(10).on("n1"))
        .arrives(job("b", "owner", 8)).after(SETTLE).then(evicted("low")).run();
  }

  /** The gang loses 16 GPU-hours, and each single job 12. */
  private static Scenario aGangBesideTwoJobs() {
    return started(
        saving(8, 8, 8, 8).with(queue("a", "", 0), queue("b", "", 16), KaiPodGroup.of("default", "gang", "a").withMinMember(2)),
        member("gang", since(60, job("a", "gang0", 8))).on("n0"), member("gang", since(60, job("a", "gang1", 8))).on("n1"),
        since(90, job("a", "single0", 8)).on("n2"), since(91, job("a", "single1", 8)).on("n3"));
  }

  @Test
  void aGangCountsWhole() {
    aGangBesideTwoJobs().arrives(job("b", "owner", 8)).after(SETTLE).then(evicted("single0")).run();
  }

  @Test
  void aGangThatFreesTwoNodesIsCheaperThanTwoJobs() {
    aGangBesideTwoJobs().with(KaiPodGroup.of("default", "owner", "b").withMinMember(2))
        .arrives(member("owner", job("b", "owner0", 8)), member("owner", job("b", "owner1", 8))).after(SETTLE)
        .then(evicted("gang0", "gang1")).run();
  }

  /** The Job {@code train} has lost its pod to {@code owner}, and has a new one. A later job waits as well. */
  private static Scenario afterAnEviction(Scenario scenario, int limit) {
    return scenario.with(queue("a", "", 0).withLimit("gpu", limit), queue("b", "", 8))
        .running(of("Job", "train", job("a", "train-0", 8)).on("n0")).after(SETTLE).arrives(job("a", "later", 8)).after(SETTLE)
        .arrives(job("b", "owner", 8)).after(SETTLE).then(evicted("train-0"))
        .arrives(of("Job", "train", job("a", "train-1", 8))).after(ofMinutes(10))
        .when("the owner ends", stage -> stage.delete("owner")).after(SETTLE);
  }

  @Tag("slow")
  @ParameterizedTest(name = "limit {0}, backfill {1}")
  @CsvSource({"-1, false", "-1, true", "8, false", "8, true"})
  void anEvictedJobStartsBeforeLaterJobsOfItsQueue(int limit, boolean backfill) {
    Scenario scenario = backfill ? saving(8).using(Backfill.NAME, Backfill.factory()) : saving(8);
    afterAnEviction(scenario, limit).then(placed("train-1", 1)).then(placed("later", 0)).run();
  }

  @Tag("slow")
  @Test
  void theProtectionAfterAnEvictionGrowsUpToTwoHours() {
    Scenario scenario = afterAnEviction(saving(8), -1).when("the later job gives up", stage -> stage.delete("later"));
    int run = 1;
    for (Duration protection : new Duration[] {ofMinutes(8), ofMinutes(32), ofHours(2), ofHours(2)}) {
      String owner = "owner" + run;
      scenario.arrives(job("b", owner, 8)).after(protection.minusMinutes(2))
          .then(waits(owner, "jobs are protected after an earlier eviction")).after(ofMinutes(3)).then(placed(owner, 1))
          .arrives(of("Job", "train", job("a", "train-" + ++run, 8))).when("the owner ends", stage -> stage.delete(owner)).after(SETTLE);
    }
    scenario.run();
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"too large", "no such node"})
  void aPodThatNoNodeCouldHoldEarnsNoShare(String reason) {
    PodFixture misfit = reason.equals("too large") ? job("c", "misfit", 80) : job("c", "misfit", 8).nodeSelector("pool", "none");
    saving(12).with(queue("a", "", 0), queue("b", "", 0), queue("c", "", 0)).running(many("a", 12, "n0")).arrives(misfit)
        .arrives(job("a", "more", 12)).arrives(many("b", 12)).after(SETTLE).then(placed("b", 6))
        .then(stage -> assertThat(stage.pod("misfit")).isPendingBecause("0/1 nodes are available")).run();
  }

  @Tag("slow")
  @Test
  void aPodThatIsTooLargeEarnsNoShareWhileItsClaimIsMissing() {
    saving(12).with(queue("a", "", 0), queue("b", "", 0), queue("c", "", 0)).running(many("a", 12, "n0"))
        .arrives(job("c", "misfit", 80).claims("missing")).arrives(job("a", "more", 12)).arrives(many("b", 12)).after(SETTLE)
        .then(placed("b", 6)).run();
  }

  /** The pod cannot start without its group, so a share for it would only stay with the queue that came first. */
  @Tag("slow")
  @Test
  void aPodEarnsAShareOnlyOnceItsGroupExists() {
    saving(12).with(queue("a", "", 0), queue("b", "", 0), queue("c", "", 4)).running(many("a", 12, "n0"))
        .arrives(member("late", job("c", "early", 4))).arrives(many("b", 12)).after(SETTLE)
        .then(placed("b", 6)).then(placed("early", 0))
        .when("its group is created", stage -> stage.cluster().create(KaiPodGroup.of("default", "late", "c"))).after(SETTLE)
        .then(placed("early", 1)).run();
  }

  @Test
  void aFractionThatNoNodeCouldHoldDoesNotCostAnotherItsShare() {
    PodFixture half = pod("half").label("kai.scheduler/queue", "b").annotation("gpu-fraction", "0.5");
    PodFixture misfit = pod("misfit").label("kai.scheduler/queue", "b").annotation("gpu-fraction", "0.5")
        .annotation("gpu-fraction-num-devices", "80");
    saving(2).with(queue("a", "", 0), queue("b", "", 1)).running(many("a", 2, "n0")).arrives(misfit, half).after(SETTLE)
        .then(placed("half", 1)).run();
  }

  private static PodFixture placeholder(int priority) {
    return pod("spare").request(GPU, "8").priority(priority);
  }

  @ParameterizedTest(name = "quota {0}")
  @ValueSource(ints = {0, 8})
  void aPlaceholderYieldsBeforeAnyBorrower(int quota) {
    saving(8, 8).with(queue("a", "", 0), queue("b", "", quota)).running(job("a", "borrower", 8).on("n0"), placeholder(-10).on("n1"))
        .arrives(job("b", "work", 4)).after(SETTLE).then(evicted("spare")).then(placed("work", 1)).run();
  }

  @Test
  void aPlaceholderYieldsToAPodAboveItsShare() {
    saving(8).with(queue("b", "", 0).withWeight("gpu", 0)).running(placeholder(-10).on("n0"))
        .arrives(job("b", "work", 4)).after(SETTLE).then(evicted("spare")).then(placed("work", 1)).run();
  }

  @Test
  void otherPodsWithoutAQueueDoNotYield() {
    saving(8).with(queue("b", "", 8)).running(placeholder(0).on("n0").label("kai.scheduler/preemptibility", "non-preemptible"))
        .arrives(job("b", "work", 4).priority(10)).after(SETTLE).then(evicted()).then(waits("work", "pods have no queue")).run();
  }

  @Test
  void aWaitingPlaceholderTakesNoTurn() {
    saving(8).using(Backfill.NAME, Backfill.factory()).with(queue("a", "", 16)).running(job("a", "small", 1).on("n0"))
        .arrives(placeholder(-10)).after(SETTLE).arrives(job("a", "large", 8)).after(ofMinutes(7))
        .then(waits("large", "room is held for this job")).run();
  }

  @Test
  void aMisspeltPolicyIsRefusedWithTheChoices() {
    assertThatThrownBy(() -> FairShare.factory(Map.of("reclaimPolicy", "least"))).hasMessageContaining("use kai or leastLostWork");
  }
}
