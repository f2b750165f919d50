package io.berth.app.internal.simulate.queues;

import static io.berth.app.internal.simulate.GpuStory.deployment;
import static io.berth.app.internal.simulate.GpuStory.job;
import static io.berth.app.internal.simulate.GpuStory.notebook;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.CheckedShortcuts;
import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.GpuStory.Work;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** In a long queue of different jobs, freed room costs a cycle only for the jobs that can use it, and no job waits longer for that. */
@ExtendWith(CheckedShortcuts.class)
class LongQueueScenarioTest {
  private static final int MANY = 104;

  @TempDir private Path folder;

  private static GpuStory cluster(int nodes, boolean claims) {
    GpuStory story = claims ? GpuStory.withClaims() : new GpuStory();
    IntStream.range(0, nodes).forEach(i -> story.node(8, ""));
    return story;
  }

  /** Returns jobs of queue {@code a} of which no two are equal. */
  private static Work[] different(int gpus) {
    return IntStream.range(0, MANY).mapToObj(i -> job("w-" + i, "a", gpus).spec("activeDeadlineSeconds: " + (90_000 + i)))
        .toArray(Work[]::new);
  }

  @Tag("slow")
  @Test
  void aGangTakesAFreedNodeByPreemptingElsewhereInItsZone() throws IOException {
    Work me = job("me", "a", 4).gang(2).priority("urgent").spec("""
        affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [
          {topologyKey: zone, labelSelector: {matchLabels: {app: low}}}]}}""");
    GpuStory story = new GpuStory().node(8, "zone: a").node(1, "zone: a").queue("a", 16)
        .at("0s", job("z", "a", 8).priority("urgent").runs("3m"), job("low", "a", 1).on("n1"))
        .at("30s", different(16)).at("1m", me);

    assertThat(GpuOutcome.of(story, "4m", folder).minutes("preempted", "low")).containsExactly(3);
  }

  /** A job that could preempt has a third cycle, after the check of its victims. */
  @ParameterizedTest
  @CsvSource({"1, train, false, 1", "2, train, false, 1", "1, best-effort, false, 3", "1, train, true, 2"})
  void onlyAJobWithALaterRemedyHasASecondCycle(int members, String priorityOfOther, boolean plans, int cycles) throws IOException {
    GpuStory story = cluster(2, false).queue("a", 16).at("0s", job("x", "a", 8).pods(2), job("other", "a", 0).priority(priorityOfOther))
        .at("10m", job("new", "a", 8).gang(members));
    GpuOutcome outcome = GpuOutcome.of(plans ? story.withPlans() : story, "11m", folder);
    assertThat(outcome.minutes("cycle", "new")).hasSize(members * cycles);
    assertThat(outcome.message("new")).contains("reclaim: ").doesNotContain("comes first");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void followersAreToldOfTheirFirstAnswerWithoutACycle(boolean folded) throws IOException {
    GpuStory story = cluster(1, false).queue("a", 8).withArg("QueueCapacity", "foldReports: " + folded).at("0s", job("x", "a", 8))
        .at("20s", job("earlier", "a", 8).pods(MANY)).at("30s", job("w", "a", 8).pods(5));
    GpuOutcome outcome = GpuOutcome.of(story, "33s", folder);
    assertThat(outcome.minutes("cycle", "w")).hasSize(5);
    assertThat(outcome.report().get("timeline").valueStream().filter(entry -> entry.path("text").asString("").contains("reclaim: "))
        .map(entry -> entry.get("pod")).distinct()).hasSize(MANY + 5);
  }

  /** The round that answers the new jobs comes in the instant in which a small job ends. */
  @Tag("slow")
  @Test
  void aJobThatFreedRoomWakesInVainIsToldOfItsAnswer() throws IOException {
    GpuStory story = cluster(1, false).queue("a", 8).withArg("QueueCapacity", "foldReports: false")
        .at("0s", job("x", "a", 4), job("z", "a", 4).runs("61s")).at("30s", different(8)).at("60s", job("earlier", "a", 8))
        .at("60500ms", IntStream.range(0, 5).mapToObj(i -> job("new-" + i, "a", 8).cpus(2 + i)).toArray(Work[]::new));
    GpuOutcome outcome = GpuOutcome.of(story, "70s", folder);
    assertThat(outcome.minutes("cycle", "new")).hasSize(5);
    assertThat(outcome.minutes("rejected", "new")).as("the messages of the cycles and of the round").hasSize(10);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"false, -1, false", "true, -1, false", "false, 64, false", "false, -1, true", "true, 64, true"})
  void onlyTheFirstJobThatFitsHasACycle(boolean claims, int limit, boolean lowerPriority) throws IOException {
    GpuStory story = cluster(1, claims).queue("a", 8, limit, "")
        .at("0s", job("x", "a", 4), job("z", "a", 4).runs("3m"), job("cpu", "a", 0).priority(lowerPriority ? "best-effort" : "train"))
        .at("30s", different(8)).at("40s", job("first", "a", 4)).at("50s", job("second", "a", 4).cpus(2));

    GpuOutcome outcome = GpuOutcome.of(story, "8m", folder);

    assertThat(outcome.starts("first")).containsExactly(3);
    assertThat(outcome.minutes("preempted", "cpu")).isEmpty();
    assertThat(outcome.minutes("cycle", "second")).contains(0).doesNotContain(3);
    assertThat(Set.copyOf(outcome.minutes("cycle", "w"))).contains(0).doesNotContain(3);
    assertThat(outcome.minutes("cycle", "w")).as("periodic retries").filteredOn(minute -> minute > 3).hasSizeGreaterThanOrEqualTo(MANY);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHigherPriorityGoesBeforeOlderJobs(boolean claims) throws IOException {
    GpuStory story = cluster(1, claims).queue("a", 8).at("0s", job("z", "a", 8).priority("urgent").runs("3m")).at("30s", different(4))
        .at("1m", job("hot", "a", 4).priority("urgent")).at("90s", job("late", "a", 4));

    GpuOutcome outcome = GpuOutcome.of(story, "4m", folder);

    assertThat(outcome.starts("hot")).containsExactly(3);
    assertThat(outcome.starts("w")).containsExactly(3);
    assertThat(outcome.starts("late")).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aJobPreemptsAsSoonAsAnEndLeavesOnlyLowerPrioritiesOnANode(boolean claims) throws IOException {
    GpuStory story = cluster(1, claims).queue("a", 8).at("0s", job("low", "a", 4).priority("best-effort"), job("z", "a", 4).runs("3m"))
        .at("1m", different(8));

    assertThat(GpuOutcome.of(story, "5m", folder).minutes("preempted", "low")).containsExactly(3);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGangHasNoCycleUntilThereArePlacesForAllMembers(boolean claims) throws IOException {
    GpuStory story = cluster(2, claims).queue("a", 16)
        .at("0s", job("x", "a", 8).priority("urgent").runs("2m"), job("z", "a", 8).priority("urgent").runs("4m"))
        .at("1m", IntStream.range(0, MANY / 2).mapToObj(i -> job("w-" + i, "a", 8).cpus(1 + i).gang(2)).toArray(Work[]::new))
        .at("90s", job("me", "a", 8).gang(2).priority("urgent"));

    GpuOutcome outcome = GpuOutcome.of(story, "5m", folder);

    assertThat(outcome.starts("me")).containsExactly(4, 4);
    assertThat(outcome.minutes("cycle", "me")).doesNotContain(2);
    assertThat(outcome.minutes("cycle", "w")).doesNotContain(2, 4);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGangStartsWhenANodeComesFreeThatItsFirstPodCannotUse(boolean claims) throws IOException {
    GpuStory story = cluster(1, claims).node(0, "pool: cpu").queue("a", 8).add("""
        {apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: ray},
         spec: {queue: a, minMember: 2, priorityClassName: urgent}}""")
        .at("0s", job("z", "a", 8).priority("urgent").runs("3m")).at("30s", different(8))
        .at("1m", job("head", "a", 0).inPodGroup("ray").priority("urgent").spec("nodeSelector: {pool: cpu}"))
        .at("70s", job("worker", "a", 8).inPodGroup("ray").priority("urgent"));

    GpuOutcome outcome = GpuOutcome.of(story, "4m", folder);

    assertThat(outcome.starts("worker")).containsExactly(3);
    assertThat(outcome.starts("w")).isEmpty();
  }

  /** Adds a gang of a head on a node of the pool {@code cpu}, and a worker of eight GPUs, behind many jobs that no node admits. */
  private static GpuStory withHeadAndWorker(GpuStory story, String specOfWorker) {
    return story.queue("a", 32).add("""
        {apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: ray}, spec: {queue: a, minMember: 2}}""")
        .at("30s", different(9)).at("1m", job("head", "a", 0).inPodGroup("ray").spec("nodeSelector: {pool: cpu}"))
        .at("70s", job("worker", "a", 8).inPodGroup("ray").spec(specOfWorker));
  }

  private static String inZoneOf(String job) {
    return "{requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone, labelSelector: {matchLabels: {job-name: " + job + "}}}]}";
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGangStartsWhenANodeComesFreeThatAMemberCanUseOnlyNearItsHead(boolean claims) throws IOException {
    GpuStory story = cluster(0, claims).node(8, "zone: a").node(8, "zone: b").node(0, "zone: a, pool: cpu")
        .at("0s", job("z", "a", 8).on("n0").runs("3m"));
    withHeadAndWorker(story, "affinity: {podAffinity: " + inZoneOf("head") + "}");

    assertThat(GpuOutcome.of(story, "4m", folder).starts("worker")).containsExactly(3);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGangStartsWhenThePodEndsThatRepelsOnlyItsWorker(boolean claims) throws IOException {
    GpuStory story = cluster(0, claims).node(8, "zone: a").node(0, "zone: a").node(0, "zone: b, pool: cpu")
        .at("0s", job("z", "a", 0).on("n1").runs("3m"));
    withHeadAndWorker(story, "affinity: {podAntiAffinity: " + inZoneOf("z") + "}");

    assertThat(GpuOutcome.of(story, "4m", folder).starts("worker")).containsExactly(3);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGangStartsWhenANodeKeepsOnlyTheTaintThatItsWorkerTolerates(boolean claims) throws IOException {
    String gpu = "{key: gpu, effect: NoSchedule}";
    GpuStory story = cluster(0, claims).node(8, "", "taints: [" + gpu + ", {key: booting, effect: NoSchedule}]").node(0, "pool: cpu")
        .node(8, "").at("0s", job("x", "a", 8).on("n2")).at("10s", job("older", "a", 8).on("n2"));
    withHeadAndWorker(story, "tolerations: [{key: gpu, operator: Exists}]").step("3m",
        "patch: node/n0, with: {spec: {taints: [" + gpu + "]}}");

    assertThat(GpuOutcome.of(story, "4m", folder).starts("worker")).containsExactly(3);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGangStartsWhenANodeGetsTheLabelThatOnlyItsWorkerSelects(boolean claims) throws IOException {
    GpuStory story = cluster(1, claims).node(0, "pool: cpu").node(8, "pool: gpu")
        .at("0s", job("x", "a", 8).on("n2")).at("10s", job("older", "a", 8).on("n2"));
    withHeadAndWorker(story, "nodeSelector: {pool: gpu}").step("3m", "patch: node/n0, with: {metadata: {labels: {pool: gpu}}}");

    assertThat(GpuOutcome.of(story, "4m", folder).starts("worker")).containsExactly(3);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGangPreemptsWhenThePodEndsThatRepelsOnlyItsSecondMember(boolean claims) throws IOException {
    GpuStory story = cluster(0, claims).node(8, "zone: a").node(0, "zone: a").node(8, "zone: b").queue("a", 32).add("""
        {apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: pair},
         spec: {queue: a, minMember: 2, priorityClassName: urgent}}""")
        .at("0s", job("low", "a", 8).on("n0").priority("best-effort"), job("z", "a", 0).on("n1").priority("urgent").runs("4m"),
            job("x", "a", 8).on("n2").priority("urgent"))
        .at("10s", job("older", "a", 8).priority("urgent").on("n2")).at("30s", different(9))
        .at("150s", job("first", "a", 4).inPodGroup("pair").priority("urgent"))
        .at("155s", job("second", "a", 4).inPodGroup("pair").priority("urgent").spec("affinity: {podAntiAffinity: " + inZoneOf("z") + "}"));

    assertThat(GpuOutcome.of(story, "5m", folder).minutes("preempted", "low")).containsExactly(4);
  }

  @Tag("slow")
  @Test
  void aJobThatWasPassedOverPreemptsWhenALowerPriorityBecomesPreemptible() throws IOException {
    GpuStory story = cluster(2, false).queue("a", 32)
        .at("0s", job("z", "a", 0).cpus(60).on("n0").priority("urgent").runs("3m"), job("x", "a", 8).on("n1").priority("urgent"))
        .at("10s", job("older", "a", 8).priority("urgent").on("n1")).at("30s", different(9))
        .at("1m", job("me", "a", 8).cpus(32).priority("urgent"))
        .step("70s", """
            create: {apiVersion: v1, kind: Pod, metadata: {name: low, labels: {kai.scheduler/queue: a, kai.scheduler/preemptibility: non-preemptible}},
              spec: {schedulerName: berth, priorityClassName: train, nodeName: n0,
              containers: [{name: main, image: app, resources: {limits: {nvidia.com/gpu: 8}}}]}}""")
        .step("4m", "patch: pod/low, with: {metadata: {labels: {kai.scheduler/preemptibility: preemptible}}}");

    assertThat(GpuOutcome.of(story, "330s", folder).starts("me")).containsExactly(4);
  }

  @Tag("slow")
  @Test
  void anEndCostsAGangOfUnequalMembersOneCycle() throws IOException {
    GpuStory story = cluster(1, false).node(0, "pool: cpu").at("0s", job("x", "a", 8), job("z", "a", 0).on("n1").runs("3m"))
        .at("10s", job("older", "a", 8).cpus(64));
    withHeadAndWorker(story, "hostname: worker");

    assertThat(GpuOutcome.of(story, "4m", folder).minutes("cycle", "worker")).containsOnlyOnce(3);
  }

  @Tag("slow")
  @Test
  void aJobWhoseExtendedResourceComesFromADriverHearsOfNewDevicesOnceItHasItsCpus() throws IOException {
    String slice = """
        {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: %1$s}, spec: {driver: gpu.nvidia.com, nodeName: n0,
         pool: {name: %1$s, generation: 1, resourceSliceCount: 1}, devices: [{name: gpu}]}}""";
    GpuStory story = cluster(0, false).node(0, "").queue("a", 8).add(slice.formatted("old"))
        .add("{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {extendedResourceName: nvidia.com/gpu}}")
        .at("0s", job("x", "a", 1), job("z", "a", 0).cpus(60).runs("2m")).at("30s", different(9)).at("1m", job("me", "a", 1).cpus(32))
        .step("3m", "create: " + slice.formatted("new"));

    assertThat(GpuOutcome.of(story, "4m", folder).starts("me")).containsExactly(3);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theRoomOfATurnThatEndsGoesToTheJobsThatItHasKeptOut(boolean claims) throws IOException {
    GpuStory story = cluster(1, claims).queue("a", 8).at("0s", job("x", "a", 4), job("z", "a", 4).runs("8m"))
        .at("30s", notebook("me", "a", 8).priority("train"))
        .at("1m", different(4)).step("9m", "delete: statefulset/me");

    GpuOutcome outcome = GpuOutcome.of(story, "10m", folder);

    assertThat(outcome.starts("w")).containsExactly(9);
    assertThat(outcome.minutes("cycle", "w").stream().filter(minute -> minute >= 8)).hasSizeLessThan(3);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aJobReclaimsAsSoonAsItsQueueIsFarEnoughBelowItsShare(boolean claims) throws IOException {
    GpuStory story = cluster(2, claims).queue("a", 8).queue("b", 8)
        .at("0s", job("z", "a", 4).on("n0").runs("3m"), job("near", "b", 4).on("n0"), job("far", "b", 8).on("n1")).at("1m", different(8));

    GpuOutcome outcome = GpuOutcome.of(story, "5m", folder);

    assertThat(outcome.minutes("preempted", "near")).containsExactly(3);
    assertThat(outcome.starts("w")).containsExactly(3);
  }

  @Tag("slow")
  @Test
  void aGangThatFreesManyNodesGivesNoCycleToJobsThatFitNone() throws IOException {
    GpuStory story = cluster(40, false).queue("a", 320)
        .at("0s", job("x", "a", 5).gang(40)).at("10s", job("z", "a", 3).gang(40).runs("3m"))
        .at("30s", different(4)).at("1m", job("me", "a", 2));

    GpuOutcome outcome = GpuOutcome.of(story, "4m", folder);

    assertThat(outcome.starts("me")).containsExactly(3);
    assertThat(outcome.minutes("cycle", "w")).contains(0).doesNotContain(3);
  }

  @Tag("slow")
  @Test
  void aJobIsComparedWithFreedNodesByItsLatestTolerations() throws IOException {
    String toleration = "tolerations: [{key: spot, operator: Exists}]";
    GpuStory story = cluster(1, false).node(8, "", "taints: [{key: spot, effect: NoSchedule}]").queue("a", 16)
        .node(0, "", "taints: [{key: other, effect: NoSchedule}]").at("0s", job("x", "a", 8))
        .at("10s", job("z", "a", 8).spec(toleration).runs("3m")).at("30s", different(8)).at("1m", job("me", "a", 8))
        .step("2m", "patch: pod/me-*, with: {spec: {" + toleration + "}}");
    assertThat(GpuOutcome.of(story, "4m", folder).starts("me")).containsExactly(3);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPlanGathersTheFreedRoomForJobsThatHadNoCycle(boolean claims) throws IOException {
    GpuStory story = cluster(2, claims).queue("a", 16).withPlans()
        .at("0s", deployment("x", "a", 4), job("f", "a", 4).runs("3m")).at("10s", deployment("z", "a", 4), job("g", "a", 4).runs("4m"))
        .at("30s", different(8));
    GpuOutcome outcome = GpuOutcome.of(story, "5m", folder);
    assertThat(outcome.starts("w")).containsExactly(4);
    assertThat(outcome.minutes("cycle", "w")).contains(0).doesNotContain(3);
  }

  @Tag("slow")
  @Test
  void aRefusalThatStandsIsToldWithTheLatestFigures() throws IOException {
    GpuStory story = cluster(2, false).queue("a", 8).queue("b", 8)
        .at("0s", job("x", "a", 5).on("n0"), job("z", "a", 3).on("n0").runs("3m"), job("far", "b", 8).on("n1")).at("1m", different(8));

    assertThat(GpuOutcome.of(story, "4m", folder).message("w")).contains("Queue a uses 5 GPUs, and 8 more would exceed its fair share");
  }

  @Tag("slow")
  @Test
  void aJobStartsWhenAPodOnAnotherNodeReleasesADeviceThatNodesShare() throws IOException {
    GpuStory story = cluster(0, true).node(0, "").node(0, "").queue("a", 8).add("""
        {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: fabric}, spec: {driver: gpu.example.com, allNodes: true,
          pool: {name: fabric, generation: 1, resourceSliceCount: 1}, devices: [{name: gpu, bindsToNode: true}]}}""")
        .at("0s", job("z", "a", 1).on("n0").runs("3m")).at("30s", different(8)).at("1m", job("me", "a", 1).on("n1").priority("polite"));

    assertThat(GpuOutcome.of(story, "4m", folder).starts("me")).containsExactly(3);
  }

  @Tag("slow")
  @Test
  void theGpusOfANodeAreCountedAgainWhenAPodWithoutAQueueGetsItsClaim() throws IOException {
    GpuStory story = cluster(4, true).queue("a", 32)
        .at("0s", job("x", "a", 8).on("n0").runs("2m"), job("v", "a", 8).on("n1").runs("3m"), job("z", "a", 8).on("n2").runs("4m"),
            job("small", "a", 1).on("n3"))
        .step("10s", """
            create: {apiVersion: v1, kind: Pod, metadata: {name: agent}, spec: {nodeName: n3,
              resourceClaims: [{name: gpu, resourceClaimName: late}], containers: [{name: main, image: app}]}}""")
        .at("30s", job("me", "a", 8).gang(3))
        .at("1m", IntStream.range(0, MANY / 3).mapToObj(i -> job("w-" + i, "a", 8).cpus(2).gang(3)).toArray(Work[]::new))
        .step("150s", """
            create: {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: late},
              spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu}}]}}}""");

    assertThat(GpuOutcome.of(story, "5m", folder).starts("me")).containsExactly(4, 4, 4);
  }
}
