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
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Services whose controllers create a replacement late, or another one than the old pod. Each changes at minute 10. */
@ExtendWith(CheckedShortcuts.class)
class ServiceControllersScenarioTest {
  private static final String NEW_VERSION = "subdomain: v2";
  private static final String PREFERS_NEW_POOL = "affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: "
      + "[{weight: 100, preference: {matchExpressions: [{key: pool, operator: Exists}]}}]}}";

  @TempDir private Path folder;

  enum Style { STATEFUL, RECREATED_SET, RECREATE, NO_SURGE, DEFAULT }

  private static Work llm(Style style, int pods, int gpus, int graceSeconds) {
    Work work = switch (style) {
      case STATEFUL -> statefulSet("llm", "serving", gpus);
      case RECREATED_SET -> statefulSet("llm", "serving", gpus).updateStrategy("type: Recreate");
      case RECREATE -> deployment("llm", "serving", gpus).strategy("type: Recreate");
      case NO_SURGE -> deployment("llm", "serving", gpus).strategy("rollingUpdate: {maxSurge: 0, maxUnavailable: 1}");
      case DEFAULT -> deployment("llm", "serving", gpus);
    };
    return work.pods(pods).priority("inference").spec("terminationGracePeriodSeconds: " + graceSeconds);
  }

  /** The service fills two nodes of four GPUs and its quota. A notebook of its queue and a borrower wait. */
  private static GpuStory full(boolean claims, Work service) {
    GpuStory story = claims ? GpuStory.withClaims().template("gpu-2", "deviceClassName: gpu, count: 2") : new GpuStory();
    return story.node(4, "").node(4, "").queue("serving", 8).queue("students", 0).at("0s", service)
        .at("9m", notebook("book", "serving", 1), job("guest", "students", 1));
  }

  private static String quotaOfService(int gpus) {
    return """
        {apiVersion: v1, kind: ResourceQuota, metadata: {name: gpus}, spec: {hard: {requests.nvidia.com/gpu: %d},
          scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: In, values: [inference]}]}}}""".formatted(gpus);
  }

  private GpuOutcome play(GpuStory story) throws IOException {
    return GpuOutcome.of(story, "60m", folder);
  }

  private List<Integer> undisturbedStarts(GpuStory story) throws IOException {
    GpuOutcome outcome = play(story);
    assertThat(outcome.starts("book")).isEmpty();
    assertThat(outcome.starts("guest")).isEmpty();
    return outcome.starts("llm").stream().filter(minute -> minute >= 10).toList();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"NO_SURGE, 180, 15", "DEFAULT, 30, 10"})
  void theRoomIsHeldWhileAResourceQuotaDelaysThePod(Style style, int grace, int firstStart) throws IOException {
    GpuStory story =
        full(false, llm(style, 4, 2, grace)).add(quotaOfService(8)).apply("10m", llm(style, 4, 2, grace).spec(NEW_VERSION));

    assertThat(undisturbedStarts(story)).hasSize(4).startsWith(firstStart);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"false, inference, 8", "true, inference, 8", "false, train, 8", "false, inference, 16"})
  void aSurgePodMakesNoRequestForThePlaceOfItsSibling(boolean claims, String priority, int quota) throws IOException {
    GpuStory story = claims ? GpuStory.withClaims().template("gpu-2", "deviceClassName: gpu, count: 2") : new GpuStory();
    story.node(4, "").node(4, "").queue("serving", quota).at("0s", llm(Style.DEFAULT, 4, 2, 30).priority(priority))
        .apply("10m", llm(Style.DEFAULT, 4, 2, 30).priority(priority).spec(NEW_VERSION));

    assertThat(undisturbedStarts(story)).containsExactly(10, 11, 11, 12);
    assertThat(story.simulate(folder, "--timeline")).doesNotContain("FairShare begins a ");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"RECREATE", "DEFAULT"})
  void aServiceOnManyNodesKeepsTheRoomOfAllItsParts(Style style) throws IOException {
    var story = new GpuStory();
    IntStream.range(0, 20).forEach(node -> story.node(2, ""));
    story.queue("serving", 40).queue("students", 0).at("0s", llm(style, 20, 2, 30))
        .at("9m", notebook("book", "serving", 1), job("guest", "students", 1)).apply("10m", llm(style, 20, 2, 30).spec(NEW_VERSION));

    assertThat(undisturbedStarts(story)).hasSize(20).allMatch(minute -> minute <= 12);
  }

  @Test
  void aReplacementGetsTheNodeThatItPrefersAlthoughAnEarlierRevisionFoundNone() throws IOException {
    GpuStory story = new GpuStory().node(4, "").node(4, "pool: new").queue("serving", 4).step("0s", "cordon: n1")
        .at("1s", llm(Style.NO_SURGE, 1, 4, 30)).apply("10m", llm(Style.NO_SURGE, 1, 4, 30).spec(NEW_VERSION))
        .step("605s", "patch: queues.scheduling.run.ai/serving, with: {spec: {resources: {gpu: {limit: 4}}}}")
        .apply("610s", llm(Style.NO_SURGE, 1, 4, 30).spec(PREFERS_NEW_POOL)).step("615s", "uncordon: n1");

    assertThat(play(story).nodes("llm")).containsExactly("n0", "n1");
  }

  @Test
  void aReplacementThatHasWaitedOnlyForItsLimitGetsTheNodeThatItPrefers() throws IOException {
    GpuStory story = new GpuStory().node(4, "").node(4, "pool: new").queue("serving", 4, 4, "").step("0s", "cordon: n1")
        .at("1s", llm(Style.NO_SURGE, 1, 4, 30)).step("1m", "uncordon: n1")
        .apply("10m", llm(Style.NO_SURGE, 1, 4, 30).spec(PREFERS_NEW_POOL));

    assertThat(story.simulate(folder, "--timeline")).containsPattern("10m30s.*llm.* bound to n1");
  }

  private static GpuStory withRefusedClaim() {
    return full(true, llm(Style.DEFAULT, 2, 4, 180)).step("10m", "delete: pod/llm-*, graceful: true").add("""
        {apiVersion: v1, kind: ResourceQuota, metadata: {name: gpus}, spec: {hard: {gpu.deviceclass.resource.k8s.io/devices: 10}}}""");
  }

  @Tag("slow")
  @Test
  void theRoomIsHeldWhileAResourceQuotaDelaysTheClaim() throws IOException {
    assertThat(undisturbedStarts(withRefusedClaim())).containsExactly(15, 15);
  }

  @Test
  void aRunWithoutAnEndAwaitsTheNextAttemptAtAClaim() throws IOException {
    String report = withRefusedClaim().withArg("Backfill", "replicaHold: 0s").step("601s", "cordon: n*")
        .step("14m", "uncordon: n*").step("14m", "finish: pod/guest-*").step("14m", "delete: statefulset/book")
        .simulate(folder, "--timeline");

    assertThat(report).containsPattern("15m.*llm.* bound to");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theRoomIsHeldUntilAnEarlierOrdinalIsAvailable(boolean claims) throws IOException {
    GpuStory story = full(claims, llm(Style.STATEFUL, 2, 4, 60).availableAfter(300)).step("10m", "delete: pod/llm-*, graceful: true");

    assertThat(undisturbedStarts(story)).containsExactly(11, 16);
  }

  @Test
  void anEarlierOrdinalThatHasNoPlaceMayUseThatOfALaterOne() throws IOException {
    GpuOutcome outcome = play(new GpuStory().node(8, "").queue("serving", 4).at("0s", llm(Style.STATEFUL, 2, 2, 60))
        .step("10m", "drain: n0").at("14m", notebook("book", "serving", 2).priority("inference").spec("tolerations: [{operator: Exists}]"))
        .step("16m", "uncordon: n0"));

    assertThat(outcome.starts("book")).containsExactly(14);
    assertThat(outcome.starts("llm")).containsExactly(0, 0, 16);
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"STATEFUL", "NO_SURGE"})
  void aPermanentRefusalEndsTheHoldTwentyMinutesAfterTheOldPodHasGone(Style style) throws IOException {
    GpuStory story = full(false, llm(style, 2, 4, 60)).step("9m", "create: " + quotaOfService(4))
        .apply("10m", llm(style, 2, 4, 60).spec(NEW_VERSION)).step("59m", "cordon: n0");

    assertThat(story.simulate(folder)).as("a run without an end").contains("exceeded quota");
    assertThat(story.simulate(folder, "--until", "60m")).as("a run that ends between two attempts").contains("exceeded quota");
    assertThat(play(story).starts("book")).containsExactly(31);
  }

  @Test
  void aReportDropsTheRefusalOfAPodWhoseNodeHasGone() throws IOException {
    GpuStory story = GpuStory.nodes(2).queue("serving", 8).step("10m", "delete: node/n1")
        .add("{apiVersion: v1, kind: ResourceQuota, metadata: {name: pods}, spec: {hard: {pods: 1}}}").add("""
            {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent}, spec: {selector: {matchLabels: {app: agent}},
              template: {metadata: {labels: {app: agent, kai.scheduler/queue: serving}}, spec: {containers: [{name: c, image: i}]}}}}""");

    assertThat(story.simulate(folder, "--until", "5m")).contains("cannot create pods");
    assertThat(story.simulate(folder, "--until", "15m")).doesNotContain("cannot create pods");
  }

  @Tag("slow")
  @Test
  void aRollbackKeepsTheRoomOfAServiceThatHasGrownSince() throws IOException {
    String uneven = "berth.io/simulated-stop-time: '2s,2s,2s,70s'";
    GpuStory story = full(false, llm(Style.RECREATE, 1, 2, 300).podAnnotated(uneven))
        .apply("1m", llm(Style.RECREATE, 1, 2, 300).podAnnotated(uneven).spec(NEW_VERSION)).step("5m", "scale: deployment/llm, replicas: 4")
        .apply("10m", llm(Style.RECREATE, 4, 2, 300).podAnnotated(uneven));

    assertThat(undisturbedStarts(story)).containsExactly(11, 11, 11, 11);
    assertThat(play(story).minutes("gone", "llm")).containsExactly(1, 10, 10, 10, 11);
  }

  @Test
  void aScaleToZeroInTheGapOfRecreateFreesTheRoom() throws IOException {
    GpuOutcome outcome = play(full(false, llm(Style.RECREATE, 2, 4, 60)).apply("10m", llm(Style.RECREATE, 2, 4, 60).spec(NEW_VERSION))
        .step("610s", "scale: deployment/llm, replicas: 0"));

    assertThat(outcome.starts("guest")).containsExactly(11);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"RECREATE, false, 2", "RECREATE, true, 2", "RECREATE, false, 1", "NO_SURGE, false, 2", "NO_SURGE, true, 2",
    "NO_SURGE, false, 1", "STATEFUL, false, 2", "STATEFUL, true, 2", "STATEFUL, false, 1"})
  void fewerAndLargerReplicasKeepTheWholeRoom(Style style, boolean claims, int oldSize) throws IOException {
    GpuStory story = full(claims, llm(style, 8 / oldSize, oldSize, 60)).apply("10m", llm(style, 2, 4, 60).availableAfter(200));

    assertThat(undisturbedStarts(story)).hasSize(2);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"NO_SURGE, false, 2, 3", "NO_SURGE, true, 2, 3", "STATEFUL, false, 2, 3", "RECREATE, true, 2, 3", "RECREATE, true, 3, 2",
    "RECREATED_SET, false, 2, 3", "RECREATED_SET, false, 3, 2", "RECREATED_SET, true, 3, 2", "RECREATED_SET, false, 6, 1"})
  void replicasOfAnySizeThatComeOneByOneKeepTheirRoomAndNoMore(Style style, boolean claims, int oldSize, int newSize) throws IOException {
    GpuStory story = (claims ? GpuStory.withClaims() : new GpuStory()).template("gpu-2", "deviceClassName: gpu, count: 2")
        .template("gpu-3", "deviceClassName: gpu, count: 3").node(7, "").queue("serving", 7).queue("students", 0)
        .at("0s", llm(style, 6 / oldSize, oldSize, 60)).at("9m", notebook("book", "serving", 2), job("guest", "students", 2))
        .apply("10m", llm(style, 6 / newSize, newSize, 60).availableAfter(200)).at("13m", notebook("small", "serving", 1));

    assertThat(undisturbedStarts(story)).hasSize(6 / newSize);
    assertThat(play(story).starts("small")).containsExactly(13);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void moreAndSmallerReplicasKeepTheRoomOnAllTheirNodes(boolean claims) throws IOException {
    GpuStory story = full(claims, llm(Style.RECREATED_SET, 2, 4, 60)).apply("10m", llm(Style.RECREATED_SET, 4, 2, 60).availableAfter(180));

    assertThat(undisturbedStarts(story)).containsExactly(11, 14, 17, 20);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"RECREATED_SET, 4, 2, 12", "RECREATED_SET, 4, 2, 18", "NO_SURGE, 2, 4, 12", "STATEFUL, 2, 4, 14"})
  void aRestartInAChangeOfSizeLosesNoRoom(Style style, int oldSize, int newSize, int minute) throws IOException {
    GpuStory story =
        full(false, llm(style, 8 / oldSize, oldSize, 60)).apply("10m", llm(style, 8 / newSize, newSize, 60).availableAfter(180));

    GpuOutcome outcome = GpuOutcome.withRestart(Duration.ofMinutes(minute), story, "60m", folder);

    assertThat(outcome.starts("llm")).hasSize(8 / oldSize + 8 / newSize);
    assertThat(outcome.starts("guest")).isEmpty();
  }

  /** One new pod runs on the spare node, and the other needs the node of the old pod. That pod ends at second 900. */
  @Tag("slow")
  @ParameterizedTest
  @ValueSource(ints = {300, 720, 899})
  void aRestartKeepsTheRestOfAPlaceForAServiceThatGrowsInTotal(int secondOfRestart) throws IOException {
    GpuStory story = new GpuStory().node(4, "").node(3, "").queue("serving", 6).queue("students", 0).add(quotaOfService(7))
        .at("0s", llm(Style.NO_SURGE, 1, 4, 300))
        .apply("10m", llm(Style.NO_SURGE, 2, 3, 300).strategy("rollingUpdate: {maxSurge: 0, maxUnavailable: 2}"))
        .at("11m", job("guest", "students", 4));

    GpuOutcome outcome = GpuOutcome.withRestart(Duration.ofSeconds(secondOfRestart), story, "60m", folder);

    assertThat(outcome.starts("llm")).hasSize(3).startsWith(0, 10);
    assertThat(outcome.starts("guest")).isEmpty();
  }

  /** The third pod of {@code llm} waits for the first to end, since only one old pod of a replica passes its quota on. */
  @Tag("slow")
  @ParameterizedTest
  @ValueSource(ints = {5, 12})
  void aRestartRemembersAnHeirThatIsTerminatingItself(int minuteOfRestart) throws IOException {
    GpuStory story = new GpuStory().node(32, "").queue("serving", 5).at("0s", llm(Style.NO_SURGE, 1, 4, 600))
        .apply("10m", llm(Style.NO_SURGE, 1, 4, 600).spec(NEW_VERSION)).apply("11m", llm(Style.NO_SURGE, 1, 4, 600).spec("subdomain: v3"))
        .at("13m", deployment("web", "serving", 1).priority("inference"));

    GpuOutcome outcome = GpuOutcome.withRestart(Duration.ofMinutes(minuteOfRestart), story, "60m", folder);

    assertThat(outcome.starts("web")).containsExactly(13);
    assertThat(outcome.starts("llm")).containsExactly(0, 10, 20);
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 12})
  void aRestartRemembersATerminatingHeirOfAPartOfAPlace(int minuteOfRestart) throws IOException {
    String allAtOnce = "rollingUpdate: {maxSurge: 0, maxUnavailable: 2}";
    GpuStory story = new GpuStory().node(32, "").queue("serving", 6).add(quotaOfService(7)).at("0s", llm(Style.NO_SURGE, 1, 4, 600))
        .apply("10m", llm(Style.NO_SURGE, 2, 3, 600).strategy(allAtOnce))
        .apply("11m", llm(Style.NO_SURGE, 2, 3, 600).strategy(allAtOnce).spec(NEW_VERSION)).at("13m", notebook("book", "serving", 1));

    assertThat(GpuOutcome.withRestart(Duration.ofMinutes(minuteOfRestart), story, "19m", folder).starts("book")).containsExactly(13);
  }

  /** No new pod exists before the slowest old one has gone. So the GPUs of a quick one either stand idle, or cost an eviction. */
  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void gpusThatAreLentWhileRecreateWaitsMustBeReclaimed(boolean isHeld) throws IOException {
    GpuStory story = GpuStory.nodes(1).queue("serving", 8).queue("students", 0)
        .withArg("Backfill", isHeld ? "replicaHold: 2m" : "replicaHold: 0s")
        .at("0s", llm(Style.RECREATE, 2, 4, 300).podAnnotated("berth.io/simulated-stop-time: '1s,240s'"))
        .at("1m", job("guest", "students", 4)).apply("10m", llm(Style.RECREATE, 2, 4, 300));

    GpuOutcome outcome = play(story);

    assertThat(outcome.minutes("arrived", "llm")).containsExactly(0, 0, 14, 14);
    assertThat(outcome.starts("guest")).isEqualTo(isHeld ? List.of() : List.of(10));
    assertThat(outcome.minutes("preempted", "guest")).hasSize(isHeld ? 0 : 1);
  }

  /** The kubelet grants a resize while no scheduler runs, so no scheduler can keep it from held CPUs. */
  @Tag("slow")
  @Test
  void aReplicaReclaimsElsewhereIfTheKubeletHasGivenItsCpusToAResize() throws IOException {
    String uneven = "berth.io/simulated-stop-time: '1s,240s'";
    GpuStory story = GpuStory.nodes(2).queue("serving", 3).queue("students", 0).at("0s", job("guest", "students", 8).on("n1"))
        .at("1m", llm(Style.RECREATE, 2, 1, 300).cpus(24).podAnnotated(uneven), notebook("book", "serving", 1).cpus(16))
        .apply("10m", llm(Style.RECREATE, 2, 1, 300).cpus(24)).step("719s", "resize: pod/book-0, requests: {cpu: 32}");

    GpuOutcome outcome = GpuOutcome.withRestart(Duration.ofMillis(718_500), story, "60m", folder);

    assertThat(outcome.minutes("resized", "book")).as("before the scheduler is back in minute 12").containsExactly(11);
    assertThat(outcome.starts("llm")).containsExactly(1, 1, 14, 14);
    assertThat(outcome.nodes("llm")).endsWith("n0", "n1");
  }

  @Tag("slow")
  @Test
  void theKubeletGivesAnOldPodsCpusToADeferredResizeWhileNoSchedulerRuns() throws IOException {
    GpuStory story = GpuStory.nodes(1).queue("serving", 2)
        .at("1m", llm(Style.NO_SURGE, 1, 1, 119).cpus(48), notebook("book", "serving", 1).cpus(16))
        .step("5m", "resize: pod/book-0, requests: {cpu: 32}").apply("10m", llm(Style.NO_SURGE, 1, 1, 119).cpus(48).spec(NEW_VERSION));

    GpuOutcome outcome = GpuOutcome.withRestart(Duration.ofMillis(718_500), story, "60m", folder);

    assertThat(outcome.minutes("resized", "book")).as("before the scheduler is back in minute 12").containsExactly(11);
    assertThat(outcome.starts("llm")).containsExactly(1);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(ints = {300, 680})
  void aReclaimHoldsTheDevicesOfItsVictimAndNotThoseOfATerminatingReplica(int secondOfRestart) throws IOException {
    GpuStory story = GpuStory.nodeWithClaims().queue("serving", 4).queue("research", 4).queue("students", 0)
        .at("0s", llm(Style.STATEFUL, 1, 4, 300)).at("1m", job("guest", "students", 4))
        .apply("10m", llm(Style.STATEFUL, 1, 4, 300).spec(NEW_VERSION)).at("11m", job("owner", "research", 4))
        .queue("vision", 4).at("685s", job("third", "vision", 4));

    GpuOutcome outcome = GpuOutcome.withRestart(Duration.ofSeconds(secondOfRestart), story, "60m", folder);

    assertThat(outcome.starts("third")).isEmpty();
    assertThat(outcome.starts("owner")).containsExactly(11);
    assertThat(outcome.starts("llm")).containsExactly(0, 15);
    assertThat(outcome.starts("guest")).containsExactly(1);
  }

  /** The replica has gone, and the end of another job wakes the owner while its victim still terminates. */
  @Tag("slow")
  @Test
  void aWinnerWaitsForItsVictimInsteadOfTakingTheFreeDevicesOfAReplica() throws IOException {
    Work service = llm(Style.STATEFUL, 1, 4, 0);
    GpuStory story = GpuStory.nodeWithClaims().node(1, "").queue("serving", 4).queue("research", 5).queue("students", 0).at("0s", service)
        .at("1m", job("guest", "students", 4).spec("terminationGracePeriodSeconds: 90"), job("short", "research", 1).on("n1").runs("570s"))
        .apply("10m", llm(Style.STATEFUL, 1, 4, 0).spec("schedulingGates: [{name: example.com/later}]"))
        .at("605s", job("owner", "research", 4));
    GpuOutcome outcome = GpuOutcome.of(story, "710s", folder);

    assertThat(outcome.starts("owner")).containsExactly(11);
    assertThat(outcome.starts("guest")).containsExactly(1);
  }

  @Test
  void aSmallerReplicaFreesTheRestOfTheQuotaWhenTheOldPodHasGone() throws IOException {
    GpuOutcome outcome = play(new GpuStory().node(16, "").queue("serving", 4).at("0s", llm(Style.NO_SURGE, 1, 4, 300))
        .apply("10m", llm(Style.NO_SURGE, 1, 1, 300)).at("11m", notebook("book", "serving", 3)));

    assertThat(outcome.starts("llm")).containsExactly(0, 10);
    assertThat(outcome.starts("book")).containsExactly(15);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLargerReplicaKeepsNoMoreThanItNeeds(boolean claims) throws IOException {
    GpuOutcome outcome = play(full(claims, llm(Style.RECREATE, 4, 2, 60)).apply("10m", llm(Style.RECREATE, 1, 4, 60)));

    assertThat(outcome.starts("llm")).endsWith(0, 11);
    assertThat(outcome.starts("book")).containsExactly(11);
    assertThat(outcome.starts("guest")).containsExactly(11);
  }

  @ParameterizedTest
  @EnumSource(names = {"STATEFUL", "NO_SURGE"})
  void aScaleDownOfPodsThatHaveShrunkInPlaceKeepsNothing(Style style) throws IOException {
    GpuOutcome outcome = play(GpuStory.nodes(1).queue("serving", 0).queue("students", 0).at("0s", llm(style, 2, 0, 60).cpus(32))
        .step("1m", "resize: pod/llm-*, requests: {cpu: 16}").at("9m", job("guest", "students", 0).cpus(48))
        .apply("10m", llm(style, 1, 0, 60).cpus(32)));

    assertThat(outcome.starts("guest")).containsExactly(11);
  }

  @ParameterizedTest
  @CsvSource({"true, 10", "false, 12"})
  void onlyAServicesFurtherMemberOfAPodGroupGoesBeforeABorrower(boolean isService, int start) throws IOException {
    Work members = isService ? deployment("llm", "serving", 4) : job("llm", "serving", 4);
    GpuOutcome outcome = play(new GpuStory().node(4, "").node(4, "").queue("serving", 8).queue("research", 4).queue("students", 0)
        .add("{apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: llm}, spec: {queue: serving, minMember: 1}}")
        .at("0s", job("first", "research", 4).priority("build").runs("10m")).at("8m", members.pods(2).inPodGroup("llm"))
        .at("9m", job("guest", "students", 4)));

    assertThat(outcome.starts("llm")).containsExactly(8, start);
    assertThat(outcome.starts("guest")).hasSize(isService ? 0 : 1);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"false, 8, -1, 11", "true, 8, -1, 11", "false, 8, 8, 15", "false, 7, -1,"})
  void aReplicaCountsOnceAgainstTheQuotaOfAnotherServiceAndTwiceAgainstALimit(boolean claims, int quota, int limit, Integer start)
      throws IOException {
    GpuOutcome outcome = play((claims ? GpuStory.withClaims() : new GpuStory()).node(16, "").queue("serving", quota, limit, "")
        .at("0s", llm(Style.NO_SURGE, 1, 4, 300)).apply("10m", llm(Style.NO_SURGE, 1, 4, 300).spec(NEW_VERSION))
        .at("11m", deployment("web", "serving", 4).priority("inference")));

    assertThat(outcome.starts("llm")).containsExactly(0, 10);
    assertThat(outcome.starts("web")).isEqualTo(Stream.ofNullable(start).toList());
  }
}
