package io.berth.app.internal.simulate.replacements;

import static io.berth.app.internal.simulate.GpuStory.deployment;
import static io.berth.app.internal.simulate.GpuStory.job;
import static io.berth.app.internal.simulate.GpuStory.statefulSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.CheckedShortcuts;
import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.GpuStory.Work;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica, a job and a cache fill the CPUs of a node. The cache asks for six more, and the replica is replaced at minute 10. */
@ExtendWith(CheckedShortcuts.class)
class ResizeBesideReplicaScenarioTest {
  private static final String GROW = "resize: pod/cache-*, requests: {cpu: 10}";
  private static final String DELETE = "delete: pod/api-*, graceful: true";

  @TempDir private Path folder;

  private static Work api() {
    return statefulSet("api", "serving", 1).cpus(8).priority("inference");
  }

  private static Work cache() {
    return deployment("cache", "tools", 0).cpus(4).priority("best-effort");
  }

  private static GpuStory fullNode(Work api, Work cache, int quotaOfJob) {
    return GpuStory.nodes(1).queue("serving", 2).queue("lab", quotaOfJob).queue("tools", 1)
        .at("0s", api, job("train", "lab", 5).cpus(52), cache);
  }

  private static GpuStory deferredBeside(Work api, Work cache) {
    return fullNode(api, cache, 5).step("5m", GROW).step("10m", DELETE);
  }

  private GpuOutcome play(GpuStory story) throws IOException {
    return GpuOutcome.of(story, "25m", folder);
  }

  private static void assertOnlyTheCacheYields(GpuOutcome outcome) {
    assertThat(outcome.starts("api")).containsExactly(0, 11);
    assertThat(outcome.minutes("preempted", "cache")).containsExactly(10);
    assertThat(outcome.minutes("preempted", "train")).isEmpty();
    assertThat(outcome.starts("cache")).hasSize(2);
  }

  @Test
  void aReplicaEvictsTheServerWhoseDeferredResizeHasTakenItsRoom() throws IOException {
    assertOnlyTheCacheYields(play(deferredBeside(api(), cache())));
  }

  @Test
  void alsoIfTheResizeIsRequestedDuringTheRollout() throws IOException {
    assertOnlyTheCacheYields(play(fullNode(api(), cache(), 5).step("10m", DELETE).step("10m10s", GROW)));
  }

  @Test
  void alsoIfThatServerHasNoQueue() throws IOException {
    assertOnlyTheCacheYields(play(deferredBeside(api(), deployment("cache", "", 0).cpus(4).priority("best-effort"))));
  }

  @Test
  void alsoAfterARestart() throws IOException {
    assertOnlyTheCacheYields(GpuOutcome.withRestart(Duration.ofSeconds(629), deferredBeside(api(), cache()), "25m", folder));
  }

  @Test
  void itPrefersThatServerToABorrowerIfTheResizeIsOfMemory() throws IOException {
    Work api = deployment("api", "serving", 1).limit("memory: 400Gi").priority("inference");
    GpuStory story = GpuStory.nodes(1).queue("serving", 2).queue("lab", 0).queue("tools", 1)
        .at("0s", api, job("train", "lab", 5).limit("memory: 500Gi"), cache().priority("polite").limit("memory: 100Gi"))
        .step("5m", "resize: pod/cache-*, requests: {memory: 400Gi}, limits: {memory: 400Gi}").step("10m", DELETE);

    assertOnlyTheCacheYields(play(story));
  }

  @Test
  void itEvictsNothingIfAnotherNodeHasRoom() throws IOException {
    GpuOutcome outcome = play(deferredBeside(api(), cache()).node(8, "", "unschedulable: true").step("9m", "uncordon: n1"));

    assertThat(outcome.nodes("api")).containsExactly("n0", "n1");
    assertThat(outcome.minutes("preempted", "cache")).isEmpty();
  }

  static Stream<Work> replicas() {
    return Stream.of(api(), deployment("api", "serving", 1).cpus(8).priority("inference"));
  }

  @ParameterizedTest
  @MethodSource("replicas")
  void aResizeThatTheKubeletCannotGrantTakesNothing(Work api) throws IOException {
    GpuOutcome outcome = play(fullNode(api, cache(), 5).step("5m", "resize: pod/cache-*, requests: {cpu: 30}").step("10m", DELETE));

    assertThat(outcome.starts("api")).containsExactly(0, 10);
    assertThat(outcome.minutes("preempted", "cache")).isEmpty();
    assertThat(outcome.minutes("preempted", "train")).isEmpty();
  }

  /** The index asks for more than the node has free even without the cache. */
  private static GpuStory twoResizes(int quotaOfJob, Work... others) {
    return GpuStory.nodes(1).queue("serving", 2).queue("lab", quotaOfJob).queue("tools", 1)
        .at("0s", api(), deployment("index", "tools", 0).cpus(4).priority("polite")).at("0s", others)
        .step("5m", GROW).step("6m", "resize: pod/index-*, requests: {cpu: 30}").step("10m", DELETE);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5})
  void aSecondResizeThatStaysDeferredDoesNotProtectTheServerThatGrew(int quotaOfJob) throws IOException {
    GpuOutcome outcome = play(twoResizes(quotaOfJob, job("train", "lab", 5).cpus(48), cache().priority("polite")));

    assertThat(outcome.seconds("preempted", "cache")).containsExactly(631);
    assertThat(outcome.seconds("bound", "api")).containsExactly(0, 661);
    assertThat(outcome.minutes("preempted", "train")).isEmpty();
    assertThat(outcome.minutes("preempted", "index")).isEmpty();
  }

  @Test
  void aSecondResizeThatStaysDeferredDoesNotHideRoomThatComesFree() throws IOException {
    GpuOutcome outcome = play(twoResizes(5, job("train", "lab", 4).cpus(42), job("short", "lab", 1).cpus(6).runs("10m45s"),
        deployment("cache", "tools", 1).cpus(4).priority("polite")));

    assertThat(outcome.seconds("bound", "api")).containsExactly(0, 645);
  }

  @Test
  void aSmallResizeIsNotBlamedIfADaemonSetHasTakenTheRoom() throws IOException {
    GpuStory story = fullNode(api().cpus(7), cache(), 5).step("10m", DELETE).step("10m5s", "resize: pod/cache-*, requests: {cpu: 4100m}")
        .step("10m10s", """
            create: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent}, spec: {selector: {matchLabels: {app: agent}},
              template: {metadata: {labels: {app: agent}}, spec: {schedulerName: berth,
              containers: [{name: c, image: agent, resources: {requests: {cpu: 3}}}]}}}}""");

    GpuOutcome outcome = play(story);

    assertThat(outcome.starts("agent")).containsExactly(10);
    assertThat(outcome.minutes("preempted", "cache")).isEmpty();
    assertThat(outcome.message("api")).doesNotContain("resize");
  }

  /** The first ordinal starts on the node of the second, which inherits the place beside the cache. */
  @Test
  void replicasThatExchangeTheirNodesStillFindTheServerThatGrew() throws IOException {
    GpuStory story = fullNode(api().pods(2), cache(), 5).node(8, "", "unschedulable: true").step("1m", "uncordon: n1")
        .at("2m", job("other", "lab", 0).cpus(56)).step("5m", GROW).step("10m", DELETE);

    GpuOutcome outcome = play(story);

    assertThat(outcome.nodes("api")).containsExactly("n0", "n1", "n1", "n0");
    assertThat(outcome.minutes("preempted", "cache")).hasSize(1);
  }

  static Stream<Work> podsThatStay() {
    return Stream.of(cache().priority("build"), deployment("cache", "tools", 1).cpus(4), job("cache", "tools", 0).cpus(4),
        cache().cpus(2).pods(2).inPodGroup("caches"));
  }

  @ParameterizedTest
  @MethodSource("podsThatStay")
  void otherwiseItsMessageNamesTheResizeEvenAfterTheHold(Work cache) throws IOException {
    GpuStory story = fullNode(api(), cache, 5)
        .add("{apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: caches}, spec: {queue: tools, minMember: 2}}");

    GpuOutcome outcome = play(story.step("5m", "resize: pod/cache-*, requests: {cpu: 6}").step("10m", DELETE));

    assertThat(outcome.minutes("preempted", "cache")).isEmpty();
    assertThat(outcome.message("api")).contains("The resize of pod default/cache-", "the previous replica on node n0");
  }

  @Test
  void aLargerReplicaDoesNotEvictAServerThatHasGrownBesideItsRoom() throws IOException {
    GpuStory story =
        fullNode(api().cpus(4), cache(), 5).apply("10m", api().cpus(8)).step("10m10s", "resize: pod/cache-*, requests: {cpu: 8}");

    GpuOutcome outcome = play(story);

    assertThat(outcome.minutes("preempted", "cache")).isEmpty();
    assertThat(outcome.message("api")).doesNotContain("resize");
  }

  /** The resize would fit with the room of both the replica and a lower priority, but with neither alone. */
  @Test
  void aResizeEvictsNoPodToAddItsRoomToThatOfAReplica() throws IOException {
    GpuStory story = GpuStory.nodes(1).queue("serving", 2).queue("lab", 5).queue("tools", 1)
        .at("0s", api(), job("train", "lab", 5).cpus(48), cache().priority("build"), job("small", "tools", 0).cpus(4))
        .step("10m", DELETE).step("10m10s", "resize: pod/cache-*, requests: {cpu: 14}");

    assertThat(GpuOutcome.of(story, "10m29s", folder).minutes("preempted", "small")).isEmpty();
  }
}
