package io.berth.app.internal.simulate.replacements;

import static io.berth.app.internal.simulate.GpuStory.deployment;
import static io.berth.app.internal.simulate.GpuStory.job;
import static io.berth.app.internal.simulate.GpuStory.notebook;
import static io.berth.app.internal.simulate.GpuStory.statefulSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.CheckedShortcuts;
import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.GpuStory.Work;
import io.berth.app.internal.simulate.Sample;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The size, the charge and the place in line of a pod that replaces another, mostly at minute 20. */
@ExtendWith(CheckedShortcuts.class)
class ReplacementsScenarioTest {
  private static final String NEW_VERSION = "subdomain: v2";
  private static final String NO_SURGE = "rollingUpdate: {maxSurge: 0, maxUnavailable: 1}";

  @TempDir private Path folder;

  /** Returns nodes with so many GPUs, and the template {@code sizes} with alternatives of so many. */
  private static GpuStory cluster(List<Integer> nodes, int... sizes) {
    GpuStory story = GpuStory.withClaims().queue("students", 0)
        .alternatives("sizes", IntStream.of(sizes).mapToObj("deviceClassName: gpu, count: %d"::formatted).toArray(String[]::new));
    nodes.forEach(gpus -> story.node(gpus, ""));
    return story;
  }

  private static Work llm(String strategy) {
    return deployment("llm", "serving", 0).claim("sizes").priority("inference").strategy(strategy);
  }

  private GpuOutcome play(GpuStory story) throws IOException {
    return GpuOutcome.of(story, "30m", folder);
  }

  /** Returns the GPUs of each claim of the workload, in the order of their allocation. */
  private static List<Integer> sizes(GpuOutcome outcome, String workload) {
    return outcome.report().get("timeline").valueStream()
        .filter(entry -> entry.get("what").asString().equals("claimAllocated") && entry.get("claim").asString().contains(workload + "-"))
        .map(entry -> entry.get("text").asString().split(",").length).toList();
  }

  private static GpuStory updated(GpuStory story, Supplier<Work> service) {
    return story.at("0s", service.get()).apply("20m", service.get().spec(NEW_VERSION));
  }

  @ParameterizedTest
  @ValueSource(strings = {NO_SURGE, "type: Recreate"})
  void aReplacementWaitsForItsOwnGpusInsteadOfTakingFewerThatAreFree(String strategy) throws IOException {
    GpuOutcome outcome = play(updated(cluster(List.of(8, 2), 8, 2).queue("serving", 16), () -> llm(strategy)));

    assertThat(sizes(outcome, "llm")).containsExactly(8, 8);
  }

  @Tag("slow")
  @Test
  void soDoesThatOfADeletedPod() throws IOException {
    GpuOutcome outcome = play(cluster(List.of(8, 2), 8, 2).queue("serving", 16).at("0s", llm("")).step("20m", "delete: pod/llm-*"));

    assertThat(sizes(outcome, "llm")).containsExactly(8, 8);
  }

  @Tag("slow")
  @ParameterizedTest(name = "restart at {0} s")
  @ValueSource(ints = {1199, 1210})
  void theSizeSurvivesARestart(int second) throws IOException {
    GpuStory story = updated(cluster(List.of(8, 2), 8, 2).queue("serving", 16), () -> llm(NO_SURGE));

    assertThat(sizes(GpuOutcome.withRestart(Duration.ofSeconds(second), story, "25m", folder), "llm")).containsExactly(8, 8);
  }

  @Tag("slow")
  @Test
  void itWaitsUnderALimitThatLeavesASmallerAlternative() throws IOException {
    GpuOutcome outcome = play(updated(cluster(List.of(8, 8, 8), 8, 4, 2).queue("serving", 16, 18, ""), () -> llm(NO_SURGE).pods(2)));

    assertThat(sizes(outcome, "llm")).containsExactly(8, 8, 8, 8);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"type: Recreate", "rollingUpdate: {maxSurge: 1, maxUnavailable: 2}"})
  void aReplacementLeavesItsSiblingsTheirGpus(String strategy) throws IOException {
    GpuStory story = cluster(List.of(4), 2, 1).queue("serving", 4).at("0s", job("guest", "students", 1).pods(4))
        .at("5m", llm(strategy).pods(4)).apply("20m", llm(strategy).pods(4).spec(NEW_VERSION));

    assertThat(sizes(play(story), "llm")).hasSize(8).containsOnly(1);
  }

  @Tag("slow")
  @Test
  void aLoneReplacementGrowsIfThereIsRoom() throws IOException {
    GpuStory story = cluster(List.of(8), 8, 4).queue("serving", 8).at("0s", job("brief", "students", 4).runs("10m"))
        .at("1m", statefulSet("llm", "serving", 0).claim("sizes")).step("20m", "delete: pod/llm-0");

    assertThat(sizes(play(story), "llm")).containsExactly(4, 8);
  }

  @Test
  void aSurgePodWaitsAndIsToldHowTheRolloutCanGoOn() throws IOException {
    GpuOutcome outcome = play(updated(cluster(List.of(8, 8), 8, 2).queue("serving", 10), () -> llm("")));

    assertThat(sizes(outcome, "llm")).containsExactly(8);
    assertThat(outcome.message("llm")).contains("maxSurge: 0");
  }

  @Tag("slow")
  @Test
  void surgePodsNeedOnlyTheSizesThatTheOldPodsHave() throws IOException {
    GpuStory story = cluster(List.of(8, 2), 8, 2).queue("serving", 18).at("0s", llm("").pods(2)).registers("10m", "new", "")
        .starts("11m", "new").apply("20m", llm("").pods(2).spec(NEW_VERSION));

    GpuOutcome outcome = play(story);

    assertThat(outcome.starts("llm")).hasSize(4);
    assertThat(sizes(outcome, "llm").subList(2, 4)).contains(8);
  }

  @Tag("slow")
  @Test
  void aReplacementWhosePlaceIsLostTakesLess() throws IOException {
    GpuOutcome outcome = play(cluster(List.of(8, 2), 8, 2).queue("serving", 16).at("0s", llm("")).step("20m", "drain: n0"));

    assertThat(sizes(outcome, "llm")).containsExactly(8, 2);
    assertThat(outcome.starts("llm")).containsExactly(0, 20);
  }

  @Tag("slow")
  @Test
  void aDrainedMemberOfAGangWaitsUntilItsLimitCoversItsSize() throws IOException {
    GpuStory story = cluster(List.of(4, 4, 4), 4, 2).queue("research", 8, 10, "")
        .at("0s", job("gang", "research", 0).claim("sizes").gang(2).preferring("n0", "n1")).step("20m", "drain: n0");

    assertThat(sizes(play(story), "gang")).containsExactly(4, 4, 4);
  }

  @Tag("slow")
  @Test
  void eachClaimOfAReplacementKeepsItsOwnSize() throws IOException {
    Supplier<Work> service = () -> llm(NO_SURGE).claim("more");
    GpuStory story = cluster(List.of(10, 4), 8, 2).alternatives("more", "deviceClassName: gpu, count: 8", "deviceClassName: gpu, count: 2");

    assertThat(sizes(play(updated(story.queue("serving", 20), service)), "llm")).containsExactlyInAnyOrder(8, 2, 8, 2);
  }

  @Tag("slow")
  @Test
  void theReplacementOfABorrowerWaitsWhileThatStops() throws IOException {
    GpuOutcome outcome = play(updated(cluster(List.of(8, 2), 8, 2).queue("serving", 0), () -> llm(NO_SURGE).priority("train")));

    assertThat(sizes(outcome, "llm")).containsExactly(8, 8);
  }

  @Tag("slow")
  @Test
  void replicasOfDifferentSizesKeepThem() throws IOException {
    GpuOutcome outcome = play(updated(cluster(List.of(8, 2), 8, 2).queue("serving", 10), () -> llm("type: Recreate").pods(2)));

    assertThat(sizes(outcome, "llm")).containsExactlyInAnyOrder(8, 2, 8, 2);
  }

  @Test
  void aPlacedPodIsChargedTheAlternativeThatItGot() throws IOException {
    GpuOutcome outcome = play(cluster(List.of(4, 4), 8, 4, 2).queue("serving", 10).at("0s", llm("").pods(2)));

    assertThat(sizes(outcome, "llm")).containsExactly(4, 4);
  }

  @Tag("slow")
  @Test
  void twelvePodsWithAlternativesReclaimInOneRound() throws IOException {
    GpuOutcome outcome = play(cluster(List.of(8, 8), 8, 4, 2, 1).queue("research", 16).at("0s", job("guest", "students", 1).pods(16))
        .at("20m", job("sweep", "research", 0).claim("sizes").pods(12)));

    assertThat(outcome.starts("sweep")).hasSize(12).containsOnly(20);
  }

  /** {@code first} runs on n0 and fills its team's quota, {@code next} waits, and a young borrower has n1. */
  private static GpuStory withBacklog(Work first, Work next) {
    return GpuStory.withClaims().node(8, "").node(8, "").queue("research", 8).queue("students", 0).at("0s", first.preferring("n0"))
        .at("1m", job("guest", "students", 8)).at("2m", next);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"drain: n0", "delete: node/n0", "lose: n0"})
  void aJobThatLosesItsNodeKeepsItsQuotaFromItsBacklog(String loss) throws IOException {
    GpuOutcome outcome = play(withBacklog(job("first", "research", 8), job("next", "research", 8)).step("5m", loss));

    assertThat(outcome.starts("first")).hasSize(2);
    assertThat(outcome.starts("next")).isEmpty();
  }

  @Tag("slow")
  @Test
  void itsPlaceSurvivesARestart() throws IOException {
    GpuStory story = withBacklog(job("first", "research", 8), job("next", "research", 8)).step("5m", "delete: node/n0");

    assertThat(GpuOutcome.withRestart(Duration.ofSeconds(303), story, "10m", folder).starts("next")).isEmpty();
  }

  @Tag("slow")
  @Test
  void aGangKeepsTheQuotaOfItsLostMember() throws IOException {
    GpuStory story = GpuStory.nodes(3).queue("research", 16).queue("students", 0)
        .at("0s", job("gang", "research", 8).gang(2).preferring("n0", "n1")).at("1m", job("guest", "students", 8))
        .at("2m", job("next", "research", 8)).step("5m", "delete: node/n0");

    GpuOutcome outcome = play(story);

    assertThat(outcome.starts("gang")).containsExactly(0, 0, 5);
    assertThat(outcome.starts("next")).isEmpty();
  }

  @Test
  void aDrainedJobKeepsItsPartOfTheLimit() throws IOException {
    GpuStory story = GpuStory.nodes(2).queue("research", 8, 8, "")
        .at("0s", job("first", "research", 8).preferring("n0").spec("terminationGracePeriodSeconds: 5"))
        .at("1m", job("next", "research", 8)).step("20m", "drain: n0");

    assertThat(play(story).starts("first")).containsExactly(0, 20);
  }

  @Tag("slow")
  @Test
  void aJobThatIsNotReplacedKeepsNothing() throws IOException {
    GpuStory story = withBacklog(job("first", "research", 8), job("next", "research", 8))
        .step("5m", "delete: node/n0").step("5m2s", "delete: job/first");

    assertThat(play(story).starts("next")).containsExactly(5);
  }

  @Tag("slow")
  @Test
  void aHigherPriorityPassesTheLostJob() throws IOException {
    GpuStory story = GpuStory.nodes(2).queue("research", 8, 8, "")
        .at("0s", job("first", "research", 8).preferring("n0")).step("20m", "delete: node/n0")
        .at("20m2s", job("urgent", "research", 8).priority("urgent"));

    assertThat(play(story).nodes("first")).containsExactly("n0");
  }

  @Tag("slow")
  @Test
  void theHoldsOfARolloutOutlastAnOldPodThatHangs() throws IOException {
    Supplier<Work> web = () -> deployment("web", "serving", 4).pods(4).priority("inference").strategy("type: Recreate");
    GpuStory story = GpuStory.nodes(2).queue("serving", 16).at("0s", web.get()).at("1m", notebook("book", "serving", 4))
        .step("19m50s", "lose: n0").apply("20m", web.get().spec(NEW_VERSION)).step("24m", "recover: n0");

    assertThat(play(story).starts("web")).hasSize(8);
  }

  /** The server runs on n0, which has four GPUs. A pod that needs all CPUs of n0 fits if the server moves to n1. */
  private static GpuStory besideSmallerNode(int gpusOfN1, String template) {
    return cluster(List.of(4, gpusOfN1), 4, 1).template("all", "deviceClassName: gpu, allocationMode: All").queue("serving", 8)
        .at("0s", deployment("llm", "serving", 0).claim(template).preferring("n0"));
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"sizes, 1, 0", "all, 1, 0", "sizes, 4, 1", "all, 4, 1"})
  void aPlanMovesOnlyAPodThatGetsItsDevicesBack(String template, int gpusOfN1, int moves) throws IOException {
    GpuStory story = besideSmallerNode(gpusOfN1, template).withPlans().at("20m", job("large", "serving", 0).cpus(64).on("n0"));

    assertThat(play(story).starts("large")).hasSize(moves);
  }

  @Tag("slow")
  @Test
  void aDrainReportsAPodThatGetsFewerOfAllDevices() {
    Sample dump = new Sample().add("{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {}}")
        .node("n0", "zone").node("n1", "zone").add(GpuStory.slice("n0", 2)).add(GpuStory.slice("n1", 1)).add("""
            {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: all}, spec: {spec: %2$s}}
            ---
            {apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: llm, uid: set}, spec: {selector: {matchLabels: {app: llm}},
             template: {metadata: {labels: {app: llm}}, spec: {%1$s}}}}
            ---
            {apiVersion: v1, kind: Pod, metadata: {name: llm-0, uid: pod, labels: {app: llm},
              ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: llm, uid: set, controller: true}]}, spec: {nodeName: n0, %1$s},
             status: {phase: Running, resourceClaimStatuses: [{name: gpus, resourceClaimName: own}]}}
            ---
            {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: own,
              ownerReferences: [{apiVersion: v1, kind: Pod, name: llm-0, uid: pod, controller: true}]}, spec: %2$s,
             status: {reservedFor: [{resource: pods, name: llm-0, uid: pod}], allocation: {devices: {results: [
               {request: gpu, driver: gpu.example.com, pool: n0, device: gpu-0}, {request: gpu, driver: gpu.example.com, pool: n0, device: gpu-1}]},
              nodeSelector: {nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [n0]}]}]}}}}"""
            .formatted("containers: [{name: c, image: app}], resourceClaims: [{name: gpus, resourceClaimTemplateName: all}]",
                "{devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu, allocationMode: All}}]}}"));

    assertThat(dump.run("simulate", "--drain=n0").err()).contains("gets gpu (1 device) instead of gpu (2 devices)");
    assertThat(dump.run("plan", "--empty=n0").out()).contains("it would get gpu (1 device) instead of gpu (2 devices)");
  }
}
