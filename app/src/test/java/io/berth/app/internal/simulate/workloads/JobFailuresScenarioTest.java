package io.berth.app.internal.simulate.workloads;

import static io.berth.app.internal.simulate.WhatIf.node;
import static io.berth.app.internal.simulate.WhatIf.podEvents;
import static io.berth.app.internal.simulate.WhatIf.workload;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.WhatIf;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a simulated Job does after it loses pods, and what the report says of it. */
@Tag("queues")
class JobFailuresScenarioTest {
  private static final String PER_INDEX = "backoffLimitPerIndex: 20, maxFailedIndexes: 0";
  private static final String IGNORE = "podFailurePolicy: {rules: [{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}]}";
  private static final String OUT_OF_SERVICE = "patch: node/n1, with: {spec: {taints: ["
      + "{key: node.kubernetes.io/unreachable, effect: NoExecute}, {key: node.kubernetes.io/out-of-service, effect: NoExecute}]}}";

  private final WhatIf run;

  JobFailuresScenarioTest(@TempDir Path folder) {
    run = new WhatIf(folder);
  }

  /** Returns the node {@code n1}, which the indexed Job {@code j} fills. */
  private static String job(int pods, String fields) {
    return node("n1", pods)
        + workload("Job", "j", "completionMode: Indexed, completions: %d, parallelism: %d, %s".formatted(pods, pods, fields));
  }

  private String spareNode() {
    return "at: 1s, create: " + run.file("n2.yaml", node("n2", 8));
  }

  private static List<String> creations(Ran ran) {
    return podEvents(ran).stream().filter(event -> event.contains("+")).map(event -> event.split(" ", -1)[0]).toList();
  }

  @Test
  void eachIndexHasItsOwnBackoff() {
    assertThat(creations(run.script(job(8, PER_INDEX), spareNode(), "at: 1m, drain: n1"))).hasSize(8).containsOnly("1m10s");
  }

  @Test
  void ignoredFailuresCountForTheBackoff() {
    assertThat(creations(run.script(job(8, IGNORE), spareNode(), "at: 1m, drain: n1"))).hasSize(8).containsOnly("11m30s");
  }

  @Test
  void theReportNamesAJobThatWaitsForItsBackoff() {
    String script = run.file("drain.yaml", "- {at: 1m, drain: n1}");

    assertThat(run.simulate(job(8, IGNORE), "--script", script, "--until", "5m").out())
        .contains("Job default/j: has 0 of 8 pods, and waits for the backoff after its failed pods");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
    "backoffLimitPerIndex: 0, maxFailedIndexes: 0 | has failed: index 1 has failed for good, more than its maxFailedIndexes allows",
    "backoffLimitPerIndex: 0 | will fail: index 1 has failed for good",
    "backoffLimitPerIndex: 9, podFailurePolicy: {rules: [{action: FailIndex, onExitCodes: {operator: In, values: [42]}}]} | will fail: index 1",
    "podFailurePolicy: {rules: [{action: FailJob, onExitCodes: {operator: NotIn, values: [1]}}]} | failed with exit code 42 matching FailJob"})
  void aJobThatFailsIsReportedAndGetsNoReplacement(String fields, String reason) {
    Ran ran = run.script(job(2, fields), "at: 1m, finish: pod/j-1-*, exitCode: 42");

    assertThat(ran.out()).contains("Incomplete workloads", reason);
    assertThat(creations(ran)).isEmpty();
  }

  @Test
  void aJobIsReportedAsFailedWhileItsPodsStillTerminate() {
    assertThat(run.script(job(2, "backoffLimit: 0"), "at: 1m, lose: n1").out()).contains("Job default/j: has failed: more pods failed");
  }

  @Test
  void aDrainThatFailsAJobIsNoMove() {
    String cluster = job(1, "backoffLimitPerIndex: 0, maxFailedIndexes: 0") + node("n2", 1);

    assertThat(run.simulate(cluster, "--drain", "n1,n2").out()).contains("would not be replaced (Job default/j: has failed: index 0");
  }

  @Test
  void aDrainPairsPodsByTheirIndex() {
    String cluster = node("n2", 8) + job(8, PER_INDEX);

    List<String> moves = run.simulate(cluster, "--drain", "n1").out().lines().filter(line -> line.startsWith("moved")).toList();

    assertThat(moves).hasSizeGreaterThan(1).allSatisfy(line -> assertThat(line).containsPattern("j-(\\d)-\\w+ -> j-\\1-"));
  }

  @Test
  void theBackoffForALostNodeCountsFromWhenItsPodsBecameUnready() {
    assertThat(creations(run.script(job(2, PER_INDEX), spareNode(), "at: 1m, lose: n1"))).containsExactly("6m", "6m");
  }

  @Test
  void aJobWithAPolicyWaitsForALostNodeUntilThatIsOutOfServiceOrDeleted() {
    String cluster = job(2, "backoffLimit: 0, " + IGNORE);

    Ran stuck = run.script(cluster, spareNode(), "at: 1m, lose: n1");
    Ran tainted = run.script(cluster, spareNode(), "at: 1m, lose: n1", "at: 8m, " + OUT_OF_SERVICE);
    Ran taintedEarly = run.script(cluster, spareNode(), "at: 1m, lose: n1", "at: 2m, " + OUT_OF_SERVICE);
    Ran deleted = run.script(cluster, spareNode(), "at: 1m, lose: n1", "at: 2m, delete: node/n1");

    assertThat(creations(stuck)).isEmpty();
    assertThat(stuck.out()).contains("to terminate on node n1, which is unreachable; delete the node, or taint it");
    assertThat(creations(tainted)).containsExactly("8m", "8m");
    assertThat(creations(taintedEarly)).containsExactly("2m", "2m");
    assertThat(creations(deleted)).containsExactly("2m", "2m");
  }

  @Test
  void aDumpKeepsItsBackoffAndItsTolerationsRunning() {
    String owner = "ownerReferences: [{apiVersion: batch/v1, kind: Job, name: j, controller: true}]";
    String cluster = job(1, PER_INDEX) + """
        apiVersion: v1
        kind: Pod
        metadata: {name: j-0-first, %s,
          annotations: {batch.kubernetes.io/job-completion-index: '0', batch.kubernetes.io/job-index-failure-count: '4'}}
        spec: {nodeName: n1, containers: [{name: c, image: x}]}
        status: {phase: Failed, conditions: [{type: Ready, status: 'False', lastTransitionTime: '2026-03-01T10:00:00Z'}]}
        ---
        apiVersion: v1
        kind: Node
        metadata: {name: lost}
        spec: {taints: [{key: example.com/broken, effect: NoExecute, timeAdded: '2026-03-01T09:58:00Z'}]}
        status: {allocatable: {cpu: 1}}
        ---
        apiVersion: v1
        kind: Pod
        metadata: {name: p, creationTimestamp: '2026-03-01T10:00:59Z'}
        spec: {nodeName: lost, terminationGracePeriodSeconds: 0, containers: [{name: c, image: x}],
          tolerations: [{key: example.com/broken, operator: Exists, effect: NoExecute, tolerationSeconds: 300}]}
        """.formatted(owner);

    assertThat(podEvents(run.script(cluster, "at: 1s, uncordon: n1"))).containsExactly("1m40s +j-0", "2m -p");
  }

  @ParameterizedTest
  @CsvSource({"58, 600, 120, 8m", "58, null, 120, 1m", "58, 180, 600, 1m", "59, 600, 180, 2m"})
  void ofTwoTaintsInADumpTheFirstWithALimitedTolerationCounts(int firstMinute, String firstStay, int secondStay, String evicted) {
    String cluster = job(1, PER_INDEX) + """
        apiVersion: v1
        kind: Node
        metadata: {name: lost}
        spec: {taints: [{key: second, effect: NoExecute, timeAdded: '2026-03-01T09:59:00Z'},
          {key: first, effect: NoExecute, timeAdded: '2026-03-01T09:%d:00Z'}]}
        status: {allocatable: {cpu: 1}}
        ---
        apiVersion: v1
        kind: Pod
        metadata: {name: p, creationTimestamp: '2026-03-01T09:59:59Z'}
        spec: {nodeName: lost, terminationGracePeriodSeconds: 0, containers: [{name: c, image: x}], tolerations: [
          {key: first, operator: Exists, effect: NoExecute, tolerationSeconds: %s},
          {key: second, operator: Exists, effect: NoExecute, tolerationSeconds: %d}]}
        """.formatted(firstMinute, firstStay, secondStay);

    assertThat(podEvents(run.script(cluster, "at: 1s, uncordon: n1"))).contains(evicted + " -p");
  }

  @Test
  void anotherControllerOfAJobIsAGuess() {
    Ran ran = run.simulate(job(1, "managedBy: example.com/remote"), "--fail-on", "guesses");

    assertThat(ran.status()).isEqualTo(5);
    assertThat(ran.err()).contains("spec.managedBy: the controller example.com/remote is not simulated");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"exitCode: 256 | is not an exit code", "exitCode: 0, phase: Failed | contradicts the phase Failed"})
  void aWrongExitCodeIsAnError(String fields, String error) {
    Ran ran = run.simulate(job(1, PER_INDEX), "--script", run.file("end.yaml", "- {at: 1s, finish: pod/j-*, " + fields + "}"));

    assertThat(ran.status()).isEqualTo(2);
    assertThat(ran.err()).contains(error);
  }

  @Tag("slow")
  @Test
  void aSeedDrawsTheTiesAnewAndRepeatsThem() {
    String cluster = node("n2", 1) + job(1, PER_INDEX);

    List<String> runs = IntStream.rangeClosed(1, 8).mapToObj(seed -> run.simulate(cluster, "--seed", "" + seed).out()).toList();
    List<String> drains =
        IntStream.rangeClosed(1, 8).mapToObj(seed -> run.simulate(cluster, "--drain", "n1", "--seed", "" + seed).out()).toList();

    assertThat(runs.stream().distinct()).hasSize(2);
    assertThat(drains.stream().distinct()).hasSize(2);
    assertThat(run.simulate(cluster).out()).isEqualTo(runs.get(0));
    assertThat(run.simulate(cluster, "--seed", "5").out()).isEqualTo(runs.get(4));
  }

  @ParameterizedTest
  @ValueSource(strings = {"job/first", "jobs/default/fi*", "job.batch/first"})
  void aDeletedJobGivesUpItsGpusAndItsNameAndGetsNoNewPods(String target, @TempDir Path files) throws IOException {
    GpuStory story = GpuStory.nodes(1).queue("a", 8).at("0s", GpuStory.job("first", "a", 4).gang(2))
        .at("1m", GpuStory.job("next", "a", 4)).step("5m", "delete: " + target).at("20m", GpuStory.job("first", "a", 1));

    GpuOutcome outcome = GpuOutcome.of(story, "21m", files);

    assertThat(outcome.starts("first")).containsExactly(0, 0, 20);
    assertThat(outcome.starts("next")).containsExactly(5);
  }
}
