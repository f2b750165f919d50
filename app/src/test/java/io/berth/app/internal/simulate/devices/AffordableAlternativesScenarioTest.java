package io.berth.app.internal.simulate.devices;

import static io.berth.app.internal.simulate.GpuStory.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.GpuStory.Work;
import io.berth.testkit.internal.Sweep;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Jobs of queue {@code a} to which one node offers alternatives of several sizes, although the queue can afford only some. */
@NullMarked
@Tag("queues")
class AffordableAlternativesScenarioTest {
  private static final String FAST = "selectors: [{cel: {expression: \"device.attributes['gpu.example.com'].fast\"}}]";
  private static final String SLOW = FAST.replace("device.", "!device.");
  private static final String SHAREABLE = "allowMultipleAllocations: true, capacity: {memory: {value: 80Gi}}";

  @TempDir private Path folder;

  private static GpuStory choosing(String... alternatives) {
    return GpuStory.withClaims().queue("b", 0).queue("c", 8).template("fast", "deviceClassName: gpu, " + FAST)
        .alternatives("either", Stream.of(alternatives).map(each -> "deviceClassName: gpu, " + each).toArray(String[]::new));
  }

  /** Returns the GPUs of a node, of which the first is fast. */
  private static String slice(String node, int gpus, String fields) {
    return """
        {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: %1$s}, spec: {driver: gpu.example.com, nodeName: %1$s,
         pool: {name: %1$s, generation: 1, resourceSliceCount: 1}, devices: %2$s}}""".formatted(node,
        IntStream.range(0, gpus).mapToObj(i -> "{name: gpu-%d, attributes: {fast: {bool: %s}}, %s}".formatted(i, i == 0, fields)).toList());
  }

  /** The claim takes one fast GPU, or else two slow ones. Another queue has the fast GPU of {@code n0}. */
  private static GpuStory onlyTheLargerIsFree() {
    return choosing(FAST, "count: 2, " + SLOW).node(0, "").add(slice("n0", 4, "")).at("0s", job("owner", "c", 0).claim("fast").on("n0"));
  }

  private static Work me(int members) {
    Work work = job("me", "a", 0).claim("either");
    return members == 1 ? work : work.gang(members);
  }

  private static double usage(GpuOutcome outcome) {
    return outcome.report().get("queues").valueStream().filter(queue -> queue.get("name").asString().equals("a"))
        .mapToDouble(queue -> Double.parseDouble(queue.at("/gpu/allocated").asString())).sum();
  }

  @ParameterizedTest(name = "limit {0}, class {1}")
  @CsvSource({"1, train", "-1, build"})
  void halvesFillABoundAlthoughEachClaimWouldAlsoTakeAWholeGpu(int limit, String priority) throws IOException {
    GpuStory story = choosing("capacity: {requests: {memory: 40Gi}}", "count: 1").node(0, "").add(slice("n0", 4, SHAREABLE))
        .queue("a", 1, limit, "").at("0s", me(1).pods(3).priority(priority));

    GpuOutcome outcome = GpuOutcome.of(story, "1m", folder);

    assertThat(outcome.starts("me")).hasSize(2);
    assertThat(usage(outcome)).isEqualTo(1);
  }

  @ParameterizedTest(name = "{0} members, limit {1} of the parent")
  @CsvSource({"1, 4, 4", "1, 3, 2", "1, 2, 2", "1, 1, 1", "1, 0, 0", "2, 8, 8", "2, 5, 4", "2, 3, 2", "2, 1, 0"})
  void aJobTakesTheFirstAlternativeThatItsLimitCovers(int members, int limit, int gpus) throws IOException {
    GpuStory story = choosing("count: 4", "count: 2", "count: 1").node(8, "").queue("parent", 0, limit, "")
        .queue("a", 0, -1, "parentQueue: parent").at("0s", me(members));

    assertThat(usage(GpuOutcome.of(story, "1m", folder))).isEqualTo(gpus);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      count: 1            | count: 2                                    | count: 3
      count: 1            | count: 2, tolerations: [{operator: Exists}] | count: 3
      count: 2            | count: 3                                    | count: 1
      allocationMode: All | count: 2                                    | count: 1
      """)
  void theSmallestAlternativeIsFoundInAnyPosition(String first, String second, String third) throws IOException {
    GpuStory story = choosing(first, second, third).node(8, "").queue("a", 2, 2, "").at("0s", me(2));

    assertThat(usage(GpuOutcome.of(story, "1m", folder))).isEqualTo(2);
  }

  @Test
  void theClaimsOfOnePodShareWhatIsLeft() throws IOException {
    GpuStory story = choosing("count: 4", "count: 1").alternatives("other", "deviceClassName: gpu, count: 4", "deviceClassName: gpu")
        .node(8, "").queue("a", 4, 4, "").at("0s", me(1).claim("other"));

    assertThat(usage(GpuOutcome.of(story, "1m", folder))).isEqualTo(2);
  }

  @Test
  void aSharedClaimKeepsTheLimitOfEachQueue() throws IOException {
    GpuStory story = choosing("count: 1").node(8, "").queue("a", 1, 1, "").add("""
        {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: shared}, spec: {devices: {requests: [{name: gpu,
         firstAvailable: [{name: four, deviceClassName: gpu, count: 4}, {name: one, deviceClassName: gpu}]}]}}}""")
        .at("0s", job("me", "a", 0).sharedClaim("shared").gang(2)).at("1s", job("other", "c", 0).sharedClaim("shared"));

    GpuOutcome outcome = GpuOutcome.of(story, "1m", folder);

    assertThat(usage(outcome)).isEqualTo(1);
    assertThat(outcome.starts("other")).hasSize(1);
  }

  @Test
  void aJobIsToldWhyItMayNotTakeTheFreeAlternative() throws IOException {
    GpuStory story = onlyTheLargerIsFree().queue("a", 1, 1, "").at("1m", me(1));

    assertThat(story.simulate(folder, "--until", "2m", "--explain", "job/me"))
        .contains("On the free nodes, the job would exceed the limit of queue a", "gpu/a1: the pod's queue has too few GPUs left for it");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"delete: job/other", "patch: queue/a, with: {spec: {resources: {gpu: {limit: 3}}}}"})
  void aJobTakesTheLargerAlternativeAsSoonAsItsLimitAllows(String change) throws IOException {
    GpuStory story = onlyTheLargerIsFree().queue("a", 2, 2, "").at("10s", job("other", "a", 1)).at("1m", me(1)).step("3m", change);

    assertThat(GpuOutcome.of(story, "5m", folder).starts("me")).containsExactly(3);
  }

  @Test
  void aGangIsRetriedWhenItsLimitIsRaised() throws IOException {
    GpuStory story = onlyTheLargerIsFree().node(0, "").add(slice("n1", 1, "")).queue("a", 2, 2, "").at("1m", me(2))
        .step("3m", "patch: queue/a, with: {spec: {resources: {gpu: {limit: 3}}}}");

    assertThat(GpuOutcome.of(story, "5m", folder).starts("me")).containsExactly(3, 3);
  }

  @Test
  void oneMemberTakesAllSpareGpusIfTheOtherNeedsNone() throws IOException {
    GpuStory story = onlyTheLargerIsFree().node(0, "").add(slice("n1", 1, "")).queue("a", 3, 3, "").at("1m", me(2));

    assertThat(GpuOutcome.of(story, "2m", folder).nodes("me")).containsExactlyInAnyOrder("n0", "n1");
  }

  @ParameterizedTest(name = "{0} members, quota {1}, limit {2}, policy {3}")
  @CsvSource({"1, 1, -1, leastLostWork, 1", "2, 2, -1, leastLostWork, 2", "1, 4, -1, leastLostWork, 4", "1, 1, -1, kai, 1",
    "1, 1, 1, leastLostWork, 1", "2, 2, 3, kai, 2"})
  void aJobReclaimsForTheAlternativeThatItsQuotaCoversAlsoAcrossARestart(int members, int quota, int limit, String policy,
      int gpus) throws IOException {
    GpuStory story = choosing("count: 4", "count: 1").node(8, "").queue("a", quota, limit, "")
        .withArg("FairShare", "reclaimPolicy: " + policy).at("0s", job("victim", "b", 8)).at("1h", me(members));

    assertThat(usage(GpuOutcome.of(story, "61m", folder))).isEqualTo(gpus);
    assertThat(usage(GpuOutcome.withRestart(Duration.ofSeconds(3610), story, "61m", folder))).isEqualTo(gpus);
  }

  @ParameterizedTest(name = "{0} members, limit {1}, {2} GPUs")
  @CsvSource({"1, 5, 8, 0", "2, 6, 8, 0", "1, 4, 8, 1", "2, 4, 8, 2", "1, 5, 4, 1"})
  void aJobPreemptsOnlyForItsSmallestAlternativeAlsoAcrossARestart(int members, int limit, int gpus, int victims) throws IOException {
    GpuStory story = choosing("count: 4", "count: 1").node(gpus, "").queue("a", limit, limit, "")
        .at("0s", job("low", "a", 1).pods(4).priority("best-effort")).at("1h", me(members));

    assertThat(Stream.of(GpuOutcome.of(story, "62m", folder), GpuOutcome.withRestart(Duration.ofSeconds(3610), story, "62m", folder)))
        .allSatisfy(outcome -> {
          assertThat(outcome.starts("me")).hasSize(members).containsOnly(60);
          assertThat(outcome.minutes("preempted", "low")).hasSize(victims);
        });
  }

  @ParameterizedTest(name = "{0} members, {1} fast GPUs or else {2} slow ones, {3} victims")
  @CsvSource({"1, 1, 2, 2", "1, 1, 2, 1", "1, 2, 3, 3", "2, 1, 2, 4", "2, 1, 2, 1"})
  void aJobPreemptsToAffordTheOnlyAlternativeThatItCanGet(int members, int fast, int slow, int victims) throws IOException {
    int limit = members * slow;
    GpuStory story = choosing("count: " + fast + ", " + FAST, "count: " + slow + ", " + SLOW).node(0, "").add(slice("n0", 9, ""))
        .queue("a", limit, limit, "").at("0s", job("owner", "c", 0).claim("fast"))
        .at("10s", job("low", "a", 1).pods(victims).priority("best-effort")).at("1h", me(members));

    assertThat(Stream.of(GpuOutcome.of(story, "62m", folder), GpuOutcome.withRestart(Duration.ofSeconds(3610), story, "62m", folder)))
        .allSatisfy(outcome -> {
          assertThat(outcome.starts("me")).hasSize(members).containsOnly(60);
          assertThat(outcome.minutes("preempted", "low")).hasSize(victims);
          assertThat(usage(outcome)).isEqualTo(limit);
        });
  }

  @ParameterizedTest(name = "the fast GPU is used by queue {0}")
  @CsvSource({"b, 2", "a, 3"})
  void aJobEvictsNothingIfALeavingPodMakesTheFreeAlternativeAffordable(String queue, int limit) throws IOException {
    GpuStory story = choosing(FAST, "count: 2, " + SLOW).node(0, "").add(slice("n0", 4, "")).queue("a", limit, limit, "")
        .at("0s", job("user", queue, 0).claim("fast").priority("best-effort")).at("10s", job("other", "a", 1))
        .step("1h", "delete: job/other").at("3601s", me(1));

    assertThat(Stream.of(GpuOutcome.of(story, "62m", folder), GpuOutcome.withRestart(Duration.ofSeconds(3610), story, "62m", folder)))
        .allSatisfy(outcome -> {
          assertThat(outcome.starts("me")).containsExactly(60);
          assertThat(usage(outcome)).isEqualTo(limit);
          assertThat(outcome.minutes("preempted", "user")).isEmpty();
        });
  }

  @Test
  void aJobThatCanStartDoesNotWaitToAffordMore() throws IOException {
    GpuStory story = choosing("count: 2", "count: 1").node(8, "").queue("a", 2, 2, "").at("0s", job("other", "a", 1))
        .step("50s", "delete: job/other").at("51s", me(1));

    assertThat(GpuOutcome.of(story, "2m", folder).starts("me")).containsExactly(0);
  }

  @ParameterizedTest(name = "the first has alternatives: {0}, class of the second: {1}")
  @CsvSource({"true, train", "true, build", "false, build"})
  void nomineesShareTheSpareGpusAfterARestart(boolean hasAlternatives, String priority) throws IOException {
    Work first = hasAlternatives ? job("first", "a", 0).claim("either") : job("first", "a", 4);
    GpuStory story = choosing("count: 4", "count: 1").node(8, "").queue("a", 5, 5, "").at("0s", job("victim", "b", 4).pods(2))
        .at("1h", first).at("3605s", me(1).pods(4).priority(priority)); // four pods raise the share to five

    GpuOutcome outcome = GpuOutcome.withRestart(Duration.ofSeconds(3610), story, "62m", folder);

    assertThat(Stream.of("first", "me")).allSatisfy(name -> {
      assertThat(outcome.starts(name)).containsOnly(60);
      assertThat(outcome.report().get("timeline").toString()).contains("a resumed reclaim for default/" + name);
    });
    assertThat(usage(outcome)).isEqualTo(5);
  }

  @ParameterizedTest(name = "limit {0}")
  @CsvSource({"3, 3", "2, 0"})
  void oneClaimOfAPodTakesAllSpareGpusIfTheOtherNeedsNone(int limit, int gpus) throws IOException {
    GpuStory story = choosing(FAST, "count: 2, " + SLOW).node(0, "").add(slice("n0", 5, "")).queue("a", limit, limit, "")
        .alternatives("other", "deviceClassName: gpu, " + FAST, "deviceClassName: gpu, count: 2, " + SLOW).at("0s", me(1).claim("other"));

    assertThat(usage(GpuOutcome.of(story, "1m", folder))).isEqualTo(gpus);
  }

  @ParameterizedTest(name = "{0} members, quota {1}")
  @CsvSource({"1, 2, 2", "1, 3, 2", "2, 4, 4"})
  void aJobReclaimsForAMiddleAlternativeWithinItsQuota(int members, int quota, int gpus) throws IOException {
    GpuStory story = choosing("count: 4", "count: 2", "count: 1").node(8, "").queue("a", quota)
        .at("0s", job("victim", "b", 8)).at("1h", me(members));

    assertThat(usage(GpuOutcome.of(story, "61m", folder))).isEqualTo(gpus);
    assertThat(usage(GpuOutcome.withRestart(Duration.ofSeconds(3610), story, "61m", folder))).isEqualTo(gpus);
  }

  @ParameterizedTest(name = "{0} members, victim of queue {1}")
  @CsvSource({"1, b", "2, b", "1, a", "2, a"})
  void aWinnerTakesASmallerAlternativeIfItsLimitIsLowered(int members, String queue) throws IOException {
    GpuStory story = choosing("count: 4", "count: 2", "count: 1").node(8, "").queue("a", 16, 16, "")
        .at("0s", job("victim", queue, 8).priority("best-effort")).at("1h", me(members))
        .step("3610s", boundsOfA(2));

    assertThat(usage(GpuOutcome.of(story, "3635s", folder))).isEqualTo(2);
  }

  @ParameterizedTest(name = "{0} pods on each node, limit {1}")
  @CsvSource({"1, 2, 2", "3, 6, 6", "3, 8, 6", "1, 4, 4"})
  void theReplacementsOfAPlanShareTheirLimit(int pods, int limit, int gpus) throws IOException {
    GpuStory story = choosing("count: 3", "count: 1").node(8, "").node(8, "").queue("a", 0, 0, "").withPlans();
    for (int i = 1; i <= 2 * pods; i++) {
      story.step(i + "m", "uncordon: n" + i % 2).step(i + "m", "cordon: n" + (i + 1) % 2).step(i + "m", boundsOfA(i))
          .at(i + "m", GpuStory.deployment("web-" + i, "a", 0).claim("either"));
    }
    story.step("10m", "uncordon: n1").step("10m", boundsOfA(limit)).at("1h", job("big", "c", 8));

    GpuOutcome outcome = GpuOutcome.of(story, "65m", folder);

    assertThat(outcome.starts("big")).containsExactly(60);
    assertThat(outcome.starts("web")).hasSize(3 * pods);
    assertThat(outcome.report().get("timeline").toString()).doesNotContain("timed out");
    assertThat(usage(outcome)).isEqualTo(gpus);
  }

  @ParameterizedTest(name = "limit {0}")
  @CsvSource({"1, 0", "2, 1"})
  void aPlanMovesAPodOnlyIfItsQueueCanAffordTheAlternativeThere(int limit, int moves) throws IOException {
    GpuStory story = choosing(FAST, "count: 2, " + SLOW).node(0, "").add(slice("n0", 4, "")).node(0, "").add(slice("n1", 4, ""))
        .queue("a", limit, limit, "").withPlans().at("0s", job("owner", "c", 0).claim("fast").on("n0"))
        .step("1m", "cordon: n0").at("1m", GpuStory.deployment("web", "a", 0).claim("either")).step("2m", "uncordon: n0")
        .at("1h", job("big", "c", 4));

    GpuOutcome outcome = GpuOutcome.of(story, "65m", folder);

    assertThat(outcome.starts("big")).hasSize(moves);
    assertThat(outcome.starts("web")).hasSize(1 + moves);
    assertThat(usage(outcome)).isEqualTo(limit);
  }

  @Test
  void theMoveOfAPodWithoutAlternativesTakesNoPartOfTheSpareGpus() throws IOException {
    GpuStory story = choosing(FAST, "count: 2, " + SLOW).node(0, "").add(slice("n0", 4, "")).node(0, "").add(slice("n1", 4, ""))
        .queue("a", 2, 2, "").withPlans().at("0s", job("owner", "c", 0).claim("fast").on("n0")).step("1m", "cordon: n0")
        .at("1m", GpuStory.deployment("web", "a", 0).claim("either")).at("90s", GpuStory.deployment("other", "c", 1))
        .step("2m", "uncordon: n0").at("1h", job("big", "c", 4));

    assertThat(GpuOutcome.of(story, "65m", folder).starts("big")).containsExactly(60);
  }

  @Test
  void twoJobsThatWaitForAPlanShareTheirLimit() throws IOException {
    GpuStory story = choosing("count: 8", "count: 6").queue("a", 14, 14, "").queue("serving", 32).withPlans();
    for (int i = 0; i < 4; i++) {
      story.node(8, "").at("0s", GpuStory.deployment("web-" + i, "serving", 4).preferring("n" + i));
    }
    story.at("1h", job("me-1", "a", 0).claim("either"), job("me-2", "a", 0).claim("either"));

    GpuOutcome outcome = GpuOutcome.of(story, "80m", folder);

    assertThat(outcome.starts("web")).hasSize(6);
    assertThat(outcome.starts("me")).hasSize(2);
    assertThat(usage(outcome)).isEqualTo(14);
  }

  private static String boundsOfA(int gpus) {
    return "patch: queue/a, with: {spec: {resources: {gpu: {quota: %1$d, limit: %1$d}}}}".formatted(gpus);
  }

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Sweep.share(Integer.getInteger("alternatives.runs", 100)));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void noJobPassesTheLimitAndNoneWaitsWithinTheQuota(int seed) throws IOException {
    var random = new SplittableRandom(seed);
    int quota = random.nextInt(1, 7);
    int limit = quota + random.nextInt(3);
    int members = random.nextInt(1, 4);
    GpuStory story =
        choosing("count: " + random.nextInt(2, 5), "count: 2", "count: 1").node(4, "").node(4, "").queue("a", quota, limit, "");
    for (int i = random.nextInt(5); i > 0; i--) {
      story.at("0s", job("borrower" + i, "b", random.nextBoolean() ? 1 : 4));
    }
    for (int i = 0; i < limit; i++) {
      Work work = job("me" + i, "a", 0).claim("either").priority(random.nextBoolean() ? "train" : "build");
      story.at(3600 + i * 20 * (seed % 3) + "s", members == 1 ? work : work.gang(members));
    }

    assertThat(usage(GpuOutcome.of(story, "72m", folder))).isGreaterThan(quota - members).isLessThanOrEqualTo(limit);
  }
}
