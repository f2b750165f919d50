package io.berth.app.internal.simulate.replacements;

import static io.berth.app.internal.simulate.GpuStory.deployment;
import static io.berth.app.internal.simulate.GpuStory.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.CheckedShortcuts;
import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.GpuStory.Work;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs and services whose nodes are drained, fail or vanish from minute 10 on. */
@ExtendWith(CheckedShortcuts.class)
@Tag("gangs")
class LostNodesScenarioTest {

  private static final String SPOT_NOTICE = "cloud.google.com/impending-node-termination";

  @TempDir private Path folder;

  private static GpuStory nodes(boolean claims, int count) {
    GpuStory story = claims ? GpuStory.withClaims() : new GpuStory();
    IntStream.range(0, count).forEach(i -> story.node(8, ""));
    return story.queue("students", 0);
  }

  private GpuOutcome play(GpuStory story) throws IOException {
    return GpuOutcome.of(story, "19m", folder);
  }

  /** {@code first} runs, and an equal job waits. A new node starts at minute 18. */
  private static GpuStory withBacklog(boolean claims, Work first) {
    return nodes(claims, 1).queue("research", 8).at("0s", first).at("1m", job("later", "research", 8)).registers("17m", "new", "")
        .starts("18m", "new");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"false, drain: n0", "true, drain: n0", "false, delete: node/n0", "false, lose: n0"})
  void aJobKeepsItsPlaceInLineWhenItLosesItsNode(boolean claims, String loss) throws IOException {
    assertThat(play(withBacklog(claims, job("first", "research", 8)).step("10m", loss)).starts("first")).containsExactly(0, 18);
  }

  @Tag("slow")
  @ParameterizedTest(name = "restart at {0} s")
  @ValueSource(ints = {599, 605, 700})
  void itsPlaceSurvivesARestart(int second) throws IOException {
    GpuStory story = withBacklog(false, job("first", "research", 8)).step("10m", "drain: n0");

    assertThat(GpuOutcome.withRestart(Duration.ofSeconds(second), story, "19m", folder).starts("first")).containsExactly(0, 18);
  }

  @Tag("slow")
  @Test
  void aGangKeepsItsPlaceIfAllItsPodsAreCreatedAgainAfterTheLoss() throws IOException {
    GpuOutcome outcome = play(nodes(false, 2).queue("research", 16).at("0s", job("first", "research", 8).gang(2))
        .at("1m", job("later", "research", 8).gang(2)).step("10m", "delete: node/n1").step("11m", "delete: pod/first-*")
        .registers("17m", "new", "").starts("18m", "new"));

    assertThat(outcome.starts("first")).containsExactly(0, 0, 18, 18);
  }

  @Tag("slow")
  @Test
  void aPlanServesTheOlderOfTwoEqualJobs() throws IOException {
    GpuOutcome outcome = play(nodes(false, 3).queue("research", 32).withPlans().step("0s", "cordon: n2")
        .at("0s", job("old", "research", 8).preferring("n0")).at("1m", deployment("web", "research", 4))
        .at("2m", job("later", "research", 8))
        .step("10m", "drain: n0")
        .step("12m", "patch: node/n2, with: {spec: {unschedulable: null}, status: {allocatable: {nvidia.com/gpu: 4}}}"));

    assertThat(outcome.starts("old")).hasSize(2);
    assertThat(outcome.starts("later")).isEmpty();
  }

  @Test
  void aJobThatCrashesOnACordonedNodeKeepsItsPlace() throws IOException {
    GpuOutcome outcome =
        play(withBacklog(false, job("first", "research", 8)).step("9m", "cordon: n0").step("10m", "finish: pod/first-*, exitCode: 1"));

    assertThat(outcome.starts("first")).containsExactly(0, 18);
  }

  @Test
  void aNewReplicaDoesNotGetTheAgeOfOneThatWasScaledDown() throws IOException {
    GpuOutcome outcome = play(withBacklog(false, deployment("web", "research", 8)).step("9m", "cordon: n0")
        .step("10m", "scale: deployment/web, replicas: 0").step("14m", "scale: deployment/web, replicas: 1"));

    assertThat(outcome.starts("later")).containsExactly(18);
  }

  private static Work slowService(String name) {
    return deployment(name, "serving", 4).priority("inference").spec("terminationGracePeriodSeconds: 1200")
        .strategy("rollingUpdate: {maxSurge: 0, maxUnavailable: 1}");
  }

  private static GpuStory withServices(boolean claims, int limit) {
    return nodes(claims, 1).queue("serving", 8, limit, "").at("0s", slowService("llm"), slowService("chat"));
  }

  private static boolean asksForNode(GpuOutcome outcome, String service) {
    return outcome.message(service).contains("nodes are available") && !outcome.message(service).contains("No node is requested");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"false, -1, 2", "true, -1, 2", "false, 12, 1", "false, 8, 0"})
  void drainedReplicasAskForNodesAsFarAsTheLimitAllows(boolean claims, int limit, int asking) throws IOException {
    GpuOutcome outcome = GpuOutcome.of(withServices(claims, limit).step("10m", "drain: n0"), "630s", folder);

    assertThat(List.of("llm", "chat")).filteredOn(service -> asksForNode(outcome, service)).hasSize(asking);
  }

  @Tag("slow")
  @Test
  void theTurnOfADrainedReplicaLeavesAnotherServiceItsQuota() throws IOException {
    GpuOutcome outcome = play(nodes(false, 2).queue("serving", 8).queue("research", 8).at("0s", job("train", "research", 8).on("n1"))
        .at("1m", slowService("llm"), slowService("chat")).step("10m", "drain: n0"));

    assertThat(List.of("llm", "chat")).allMatch(service -> asksForNode(outcome, service));
  }

  private static String groupsOfFourGpus(String name, int groups) {
    return """
        apply: {apiVersion: leaderworkerset.x-k8s.io/v1, kind: LeaderWorkerSet, metadata: {name: %s, labels: {kai.scheduler/queue: serving}},
          spec: {replicas: %d, leaderWorkerTemplate: {size: 2, workerTemplate: {spec: {schedulerName: berth, priorityClassName: inference,
          containers: [{name: main, image: app, resources: {limits: {nvidia.com/gpu: 2}}}]}}}}}""".formatted(name, groups);
  }

  @Tag("slow")
  @Test
  void theQuotaOfALostGroupIsKeptOnlyOnce() throws IOException {
    GpuStory story = nodes(false, 3).queue("serving", 16).queue("research", 8).step("0s", "cordon: n1")
        .at("0s", job("train", "research", 8).priority("inference").deadline(7200).on("n2")).step("1m", groupsOfFourGpus("llm", 2))
        .step("2m", "uncordon: n1").step("3m", groupsOfFourGpus("chat", 2)).step("10m", "drain: n0").step("680s", "delete: node/n1");
    GpuOutcome outcome = play(story);

    assertThat(outcome.report().get("timeline").findValuesAsString("text")).noneMatch(text -> text.contains("NonPreemptibleOverQuota"));
    assertThat(List.of("llm", "chat")).allMatch(service -> asksForNode(outcome, service));
  }

  @Tag("slow")
  @Test
  void aLostGroupThatHasWonRoomLeavesAnotherServiceItsQuota() throws IOException {
    GpuStory story = nodes(false, 3).queue("serving", 8).step("0s", "cordon: n2")
        .at("0s", job("slow", "students", 8).on("n1").spec("terminationGracePeriodSeconds: 300")).step("1m", groupsOfFourGpus("llm", 1))
        .step("10m", "drain: n0")
        .step("640s", "patch: node/n2, with: {spec: {unschedulable: null, taints: [{key: chat, effect: NoSchedule}]}}")
        .at("11m", deployment("chat", "serving", 4).priority("inference").spec("tolerations: [{key: chat, operator: Exists}]"));

    assertThat(play(story).starts("chat")).containsExactly(11);
  }

  @Test
  void aPlanMovesNoPodIntoHeldRoomForAJobThatTheHoldKeepsOut() throws IOException {
    GpuOutcome outcome = play(nodes(false, 3).queue("serving", 8).withPlans().step("0s", "cordon: n2")
        .at("0s", job("long", "students", 8).on("n0").deadline(7200)).at("10s", deployment("web", "serving", 8))
        .at("1m", job("gang", "students", 8).gang(2)).step("7m", "uncordon: n2").at("8m", job("later", "students", 4)));

    assertThat(outcome.starts("web")).containsExactly(0);
    assertThat(outcome.starts("later")).isEmpty();
  }

  @Tag("slow")
  @Test
  void theTimelineKeepsTheTurnOfAGangThatGivesUpTheOtherPlacesOfItsReclaim() throws IOException {
    GpuOutcome outcome = play(nodes(false, 3).queue("research", 16).queue("vision", 8)
        .at("0s", job("safe", "vision", 8).on("n2").deadline(7200), job("victim", "students", 8).on("n1"))
        .at("10m", job("gang", "research", 8).gang(2).annotated("kai.scheduler/preemption-delay: 6m")).step("970s", "lose: n0"));

    assertThat(outcome.report().get("timeline").findValuesAsString("text")).filteredOn(text -> text.matches("room is .*held for gang.*"))
        .anyMatch(text -> text.endsWith("has found no further node")).last().asString().doesNotContain("no longer");
  }

  @Tag("slow")
  @Test
  void aPodOnAFailedNodeDoesNotKeepTheNextDrainedReplicaFromItsQuota() throws IOException {
    GpuOutcome outcome = play(nodes(false, 3).queue("serving", 4).step("0s", "cordon: n1").step("0s", "cordon: n2")
        .at("1m", slowService("llm")).step("2m", "uncordon: n1").step("3m", "lose: n0").step("9m", "uncordon: n2")
        .step("10m", "drain: n1"));

    assertThat(outcome.starts("llm")).containsExactly(1, 8, 10);
  }

  @ParameterizedTest
  @ValueSource(strings = {"12m", "19m"})
  void anOrdinaryRolloutAsksForNoNode(String until) throws IOException {
    GpuOutcome outcome = GpuOutcome.of(withServices(false, -1).apply("10m", slowService("llm").spec("subdomain: v2")), until, folder);

    assertThat(outcome.message("llm")).containsAnyOf("No node is requested", "has won room"); // autoscalers skip a nominated pod
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"n0", "n1", "n2", "n3"})
  void aLeaderWorkerSetThatShrinksAfterALossKeepsAWholeGroup(String lost) throws IOException {
    IntFunction<String> groups = """
        apply: {apiVersion: leaderworkerset.x-k8s.io/v1, kind: LeaderWorkerSet, metadata: {name: llm, labels: {kai.scheduler/queue: serving}},
          spec: {replicas: %d, leaderWorkerTemplate: {size: 2, workerTemplate: {spec: {schedulerName: berth,
          containers: [{name: main, image: app, resources: {limits: {nvidia.com/gpu: 8}}}]}}}}}"""::formatted;
    GpuOutcome outcome = play(nodes(false, 5).queue("serving", 32).step("0s", groups.apply(2)).step("10m", "delete: node/" + lost)
        .step("11m", groups.apply(1)));

    assertThat(outcome.starts("llm")).containsExactly(0, 0, 0, 0, 10);
    assertThat(outcome.minutes("preempted", "llm")).isEmpty();
  }

  private static GpuStory withDeadJob(int limit) {
    return nodes(false, 3).queue("research", 8, limit, "").queue("vision", 8).at("0s", job("old", "research", 8).on("n0"))
        .at("1m", job("guest", "students", 8)).at("5m", job("young", "research", 8)).step("10m", "lose: n0");
  }

  @Test
  void podsOnAnUnreachableNodeDoNotMakeTheirTeamABorrower() throws IOException {
    GpuOutcome outcome = play(withDeadJob(-1).at("11m", job("owner", "vision", 8)));

    assertThat(outcome.minutes("preempted", "guest")).containsExactly(11);
    assertThat(outcome.minutes("preempted", "young")).isEmpty();
  }

  @Test
  void theyCountAgainWhenTheNodeReturns() throws IOException {
    GpuOutcome outcome = play(withDeadJob(-1).step("11m", "recover: n0").at("12m", job("owner", "vision", 8)));

    assertThat(outcome.minutes("preempted", "young")).containsExactly(12);
  }

  @Test
  void aLimitStillCountsThem() throws IOException {
    GpuOutcome outcome = GpuOutcome.of(withDeadJob(16).node(8, "").at("11m", job("third", "research", 8)), "13m", folder);

    assertThat(outcome.message("third")).contains("limit of 16");
  }

  private static GpuStory withBorrowingGang(boolean claims) {
    return nodes(claims, 4).queue("vision", 8).at("0s", job("healthy", "students", 8).on("n3")).at("1m",
        job("gang", "students", 8).gang(3));
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"false, delete: node/n0, 11", "true, drain: n0, 11", "false, lose: n0, 12"})
  void aBorrowingGangThatCannotBeRepairedIsTheCheapestVictim(boolean claims, String loss, int start) throws IOException {
    GpuOutcome outcome = play(withBorrowingGang(claims).step("10m", loss).at("11m", job("owner", "vision", 8)));

    assertThat(outcome.starts("owner")).containsExactly(start);
    assertThat(outcome.minutes("preempted", "healthy")).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"delete: node/n0, 0", "uncordon: n0, 1"})
  void anEarlierReclaimProtectsThatGangOnlyWhileItCanRun(String change, int evictionsOfHealthy) throws IOException {
    GpuStory story = withBorrowingGang(false).at("4m", job("first", "vision", 8).on("n0").runs("1m"));

    GpuOutcome outcome = play(story.step("10m", change).at("11m", job("owner", "vision", 8)));

    assertThat(outcome.minutes("preempted", "gang")).startsWith(4);
    assertThat(outcome.starts("owner")).containsExactly(11);
    assertThat(outcome.minutes("preempted", "healthy")).hasSize(evictionsOfHealthy);
  }

  @Test
  void aGangThatOnlyItsReplacementMakesABorrowerIsTheCheapestVictimToo() throws IOException {
    GpuOutcome outcome = play(nodes(false, 4).queue("research", 8).queue("vision", 16)
        .at("0s", job("gang", "research", 8).gang(2)).at("1m", job("safe", "vision", 8))
        .at("2m", job("minor", "research", 1).priority("best-effort"), job("healthy", "students", 7))
        .step("10m", "delete: node/n0").at("11m", job("owner", "vision", 4)));

    assertThat(outcome.starts("owner")).containsExactly(11);
    assertThat(outcome.minutes("preempted", "healthy")).isEmpty();
  }

  @Test
  void aReplicaTakesThatGangInsteadOfAJobBesideOtherReplicas() throws IOException {
    GpuOutcome outcome = play(nodes(false, 3).queue("serving", 8)
        .at("0s", deployment("old", "serving", 6).on("n2"), job("healthy", "students", 2).on("n2"))
        .at("1m", job("gang", "students", 8).gang(2)).step("10m", "delete: node/n0").at("11m", deployment("new", "serving", 2)));

    assertThat(outcome.nodes("new")).containsExactly("n1");
  }

  @Tag("slow")
  @Test
  void itKeepsItsPriceWhileANodeIsStartingForIt() throws IOException {
    GpuOutcome outcome = play(withBorrowingGang(false).registers("10m", "new", "").step("10m", "delete: node/n0")
        .at("11m", deployment("owner", "vision", 8)).starts("13m", "new"));

    assertThat(outcome.minutes("preempted", "gang")).isEmpty();
  }

  /** The gang runs on n0 and n1, and borrowers fill the other nodes. It loses n0 while n1 has the taint. */
  private static GpuStory losingBothNodes(int guests, String taint, String annotation) {
    return nodes(false, 2 + guests).queue("research", 16)
        .at("0s", job("gang", "research", 8).gang(2).preferring("n0", "n1").podsAnnotated(annotation))
        .at("1m", job("guest", "students", 8).pods(guests)).taint("9m", "n1", taint).step("10m", "delete: node/n0");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      cloud.google.com/impending-node-termination | karpenter.sh/do-not-disrupt: 'true'                     | 0
      karpenter.sh/disrupted                      | karpenter.sh/do-not-disrupt: 'true'                     | 1
      karpenter.sh/disrupted                      | karpenter.sh/do-not-disrupt: 5m                         | 0
      ToBeDeletedByClusterAutoscaler              | karpenter.sh/do-not-disrupt: 'true'                     | 0
      ToBeDeletedByClusterAutoscaler              | cluster-autoscaler.kubernetes.io/safe-to-evict: 'false' | 1
      """)
  void noPodIsEvictedForAGangUnlessItsOtherMemberStays(String taint, String annotation, int evictions) throws IOException {
    assertThat(play(losingBothNodes(1, taint, annotation)).minutes("preempted", "guest")).hasSize(evictions);
  }

  @Test
  void aMemberThatABudgetProtectsStays() throws IOException {
    GpuOutcome outcome = play(losingBothNodes(1, "karpenter.sh/disrupted", "").add("""
        {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: gang},
         spec: {minAvailable: 1, selector: {matchLabels: {app: gang}}}}"""));

    assertThat(outcome.starts("gang")).containsExactly(0, 0, 10);
  }

  @Test
  void withEnoughNodesTheGangReclaimsForBothMembersTogether() throws IOException {
    assertThat(play(losingBothNodes(2, SPOT_NOTICE, "").step("11m", "delete: node/n1")).starts("gang")).containsExactly(0, 0, 11, 11);
  }

  @Tag("slow")
  @Test
  void aRemovalThatStallsDelaysTheGangByThreeMinutes() throws IOException {
    assertThat(play(losingBothNodes(2, "karpenter.sh/disrupted", "")).starts("gang")).containsExactly(0, 0, 13);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"false, students, 620, 12", "true, students, 620, 12", "false, students, 725, 14", "false, research, 620, 12"})
  void aSecondLostMemberJoinsTheRequestOfTheFirst(boolean claims, String queueOfVictims, int second, int whole) throws IOException {
    Work victims = job("low", queueOfVictims, 8).pods(3).priority("best-effort").spec("terminationGracePeriodSeconds: 120");
    GpuOutcome outcome =
        play(nodes(claims, 6).queue("research", 24).at("0s", job("gang", "research", 8).gang(3).preferring("n0", "n1", "n2"))
            .at("1m", victims).step("10m", "delete: node/n0").step(second + "s", "delete: node/n1"));

    assertThat(outcome.starts("gang")).containsExactly(0, 0, 0, whole, whole);
    assertThat(outcome.minutes("preempted", "low")).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      karpenter.sh/disrupted                | ; node n0 is being removed. Wait for new nodes, or add some.
      aws-node-termination-handler/spot-itn | ; node n0 is being removed. Wait for new nodes, or add some.
      readiness.k8s.io/gpu-driver           | ; node n0 is still starting. No action is needed.
      example.com/reserved                  | . Add a toleration, or other nodes.
      """)
  void aTolerationIsAdvisedOnlyForATaintThatStays(String taint, String advice) throws IOException {
    GpuOutcome outcome = GpuOutcome.of(nodes(false, 1).taint("0s", "n0", taint).at("1m", job("train", "students", 8)), "2m", folder);

    assertThat(outcome.message("train"))
        .startsWith("The job would fit with node n0, but does not tolerate the taint " + taint + advice);
  }

  @Test
  void aJobIsToldOfTheNodeThatOneTolerationOpens() throws IOException {
    GpuStory story = new GpuStory()
        .node(8, "", "unschedulable: true, taints: [{key: gpu, effect: NoSchedule}]")
        .node(8, "", "taints: [{key: dedicated, effect: NoSchedule}, {key: gpu, effect: NoSchedule}]")
        .node(8, "", "taints: [{key: gpu, effect: NoSchedule}]")
        .queue("a", 8).at("1m", job("train", "a", 8));

    assertThat(GpuOutcome.of(story, "2m", folder).message("train"))
        .startsWith("The job would fit with node n2, but does not tolerate the taint gpu. Add a toleration");
  }

  @Test
  void aJobIsToldOfTheNodeThatHasYetToOfferItsGpus() throws IOException {
    GpuStory story = nodes(false, 0).node(0, "nvidia.com/gpu.present: 'true'").at("1m", job("train", "students", 8));

    assertThat(GpuOutcome.of(story, "2m", folder).message("train")).contains("node n0 is still starting");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGangWhosePlaceAHigherPriorityTakesLooksForAnotherAtOnce(boolean claims) throws IOException {
    GpuOutcome outcome = play(nodes(claims, 3).queue("research", 16).queue("serving", 8).at("0s", job("second", "research", 8).on("n1"),
        job("first", "research", 8).on("n0").priority("best-effort").spec("terminationGracePeriodSeconds: 300"))
        .at("10m", job("gang", "research", 8).gang(2).priority("urgent")).at("11m", slowService("llm")));

    assertThat(outcome.minutes("preempted", "first")).containsExactly(10);
    assertThat(outcome.minutes("preempted", "second")).containsExactly(11);
    assertThat(outcome.starts("gang")).containsExactly(15, 15);
  }

  @Tag("slow")
  @Test
  void theRequestForALostMemberEndsWhenTheGangIsEvicted() throws IOException {
    GpuOutcome outcome = play(nodes(false, 3).queue("research", 16)
        .at("0s", job("slow", "students", 8).on("n2").spec("terminationGracePeriodSeconds: 300"))
        .at("1m", job("gang", "research", 8).gang(2)).step("10m", "delete: node/n0")
        .at("11m", job("urgent", "research", 8).priority("urgent").on("n1")));

    assertThat(outcome.report().get("requests").get(0).get("reason").asString()).isEqualTo("the gang's running members are evicted");
    assertThat(outcome.minutes("roomAbandoned", "gang")).containsExactly(11);
  }

  private static GpuStory serviceAtItsLimit() {
    return nodes(false, 2).queue("serving", 8, 8, "").at("0s", deployment("web", "serving", 8).preferring("n0")).step("10m", "lose: n0");
  }

  @Test
  void aReplacementIsPromisedTheTimeAtWhichItsQueueWritesTheLostPodOff() throws IOException {
    assertThat(GpuOutcome.of(serviceAtItsLimit(), "15m20s", folder).message("web")).containsPattern("can start by \\S*T00:16:00Z");
  }

  /** The old pod is deleted after 15 minutes, and is charged until minute 25. Its {@code replicaHold} would end in minute 22. */
  @Test
  void aLostReplicaWithALongGracePeriodCountsOnceUntilItIsWrittenOff() throws IOException {
    GpuStory story = nodes(false, 3).queue("serving", 16)
        .at("0s", deployment("web", "serving", 8).priority("inference").preferring("n0").spec("terminationGracePeriodSeconds: 300"))
        .step("10m", "lose: n0").at("23m", deployment("api", "serving", 8).priority("inference"));

    assertThat(GpuOutcome.of(story, "30m", folder).starts("api")).containsExactly(23);
    assertThat(GpuOutcome.withRestart(Duration.ofMinutes(17), story, "30m", folder).starts("api")).containsExactly(23);
  }

  @Test
  void aRestartDoesNotHoldANodeAgainThatAReplicaHasGivenUp() throws IOException {
    GpuStory story = nodes(false, 1).queue("serving", 8).at("0s", deployment("web", "serving", 8).priority("inference"))
        .step("10m", "drain: n0");

    assertThat(GpuOutcome.withRestart(Duration.ofMinutes(11), story, "15m", folder).minutes("roomHeld", "web")).containsExactly(10);
  }

  @Test
  void theReportSaysWhyAQueueWithALostPodSeemsToExceedItsLimit() throws IOException {
    GpuOutcome outcome = play(serviceAtItsLimit());

    assertThat(outcome.starts("web")).containsExactly(0, 16);
    assertThat(outcome.report().get("queueWarnings").toString()).contains("queue serving includes terminating pods on unreachable nodes");
  }
}
