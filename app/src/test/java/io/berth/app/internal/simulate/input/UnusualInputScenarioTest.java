package io.berth.app.internal.simulate.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.Ran;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnusualInputScenarioTest {

  private static String node(String name, String memory) {
    return "{apiVersion: v1, kind: Node, metadata: {name: " + name + "}, status: {allocatable: {cpu: 4, memory: " + memory + ", pods: 10}}}\n---\n";
  }

  private static String pod(String name, String requests) {
    return "{apiVersion: v1, kind: Pod, metadata: {name: " + name + "}, spec: {containers: [{name: c, resources: {requests: {" + requests
        + "}}}]}}\n---\n";
  }

  @Test
  void whatIsBiggerThan64BitsIsComparedExactly() {
    var ran =
        Ran.withStdin(
            node("n1", "100E") + pod("fits", "memory: 100E") + pod("more", "memory: 10E") + pod("vast", "memory: 1e399") + pod("fast", "cpu: 1e399"),
            "simulate",
            "-");
    assertThat(ran.err()).isEmpty();
    assertThat(ran.out())
        .contains("default    fits  n1\n")
        .contains("default/more\n  0/1 nodes are available: 1 Insufficient memory.")
        .contains("default/vast\n  0/1 nodes are available: 1 Insufficient memory.")
        .contains("default/fast\n  0/1 nodes are available: 1 Insufficient cpu.")
        .contains("1 placed, 3 pending");
  }

  @Test
  void aDumpWithExtremePodsIsAnsweredAndListsThemAsPending() {
    String live = """
        {apiVersion: v1, kind: Pod, metadata: {name: %1$s, uid: %1$s},
         spec: {containers: [{name: c, resources: {requests: {%2$s}, limits: {%2$s}}}]}}
        ---
        """;
    var ran = Ran.withStdin(node("n1", "8Gi") + pod("plain", "cpu: 1") + live.formatted("gpus", "nvidia.com/gpu: '9e99'")
        + live.formatted("exponent", "memory: '1e2000000000'") + live.formatted("digits", "memory: '" + "7".repeat(5_000) + "'"),
        "simulate", "-");
    assertThat(ran.status()).as(ran.err()).isZero();
    assertThat(ran.out()).contains("1 placed, 3 pending");
  }

  @ParameterizedTest
  @ValueSource(strings = {
    "apiVersion: batch/v1, kind: Job, spec: {parallelism: 2147483647, completions: 2147483647, ",
    "apiVersion: batch/v1, kind: Job, spec: {parallelism: 1, completions: 2147483647, ",
    "apiVersion: apps/v1, kind: ReplicaSet, spec: {replicas: 2147483647, selector: {matchLabels: {app: a}}, ",
    "apiVersion: apps/v1, kind: Deployment, spec: {replicas: 999999, selector: {matchLabels: {app: a}}, "})
  void aWorkloadOfADumpWithTooManyPodsIsAGuess(String start) {
    String workload = "{metadata: {name: vast, uid: u}, " + start + "template: {metadata: {labels: {app: a}"
        + (start.contains("Job") ? ", annotations: {berth.io/simulated-run-time: 1s}}, spec: {restartPolicy: Never, " : "}, spec: {")
        + "containers: [{name: c}]}}}}";
    var ran = Ran.withStdin(node("n1", "8Gi") + pod("plain", "cpu: 1") + workload, "simulate", "-");
    assertThat(ran.status()).as(ran.err()).isZero();
    assertThat(ran.out()).contains("Guessed or left out", "default/vast: asks for more pods than a simulation creates", "plain  n1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"run-time", "stop-time", "stop-exit-code"})
  void anInvalidSimulatedValueIsAGuessInADumpAndAnErrorInAManifest(String setting) {
    String input = node("n1", "8Gi") + """
        {apiVersion: v1, kind: Pod, metadata: {name: odd, %s annotations: {berth.io/simulated-%s: soon}},
         spec: {containers: [{name: c}]}}""";
    String owner = "ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web, uid: w, controller: true}], labels: {a: b},";
    for (String metadata : new String[] {"uid: u,", "uid: u, " + owner}) {
      var dump = Ran.withStdin(input.formatted(metadata, setting), "simulate", "-");
      assertThat(dump.status()).as(dump.err()).isZero();
      assertThat(dump.out()).contains("Guessed or left out", "is no valid", "1 placed").doesNotContain("Waits by size");
    }

    var manifest = Ran.withStdin(input.formatted("", setting), "simulate", "-");
    assertThat(manifest.status()).isEqualTo(2);
    assertThat(manifest.err()).contains("invalid", "\"soon\"");
  }

  @Test
  void aJobThatWouldNeverEndNeedsAnEndOfTheRun() {
    String input = node("n1", "8Gi") + """
        {apiVersion: batch/v1, kind: Job, metadata: {name: endless}, spec: {completions: 2147483647, template: {
         metadata: {annotations: {berth.io/simulated-run-time: 1s}}, spec: {restartPolicy: Never, containers: [{name: c}]}}}}""";
    var ran = Ran.withStdin(input, "simulate", "-");
    assertThat(ran.status()).isEqualTo(2);
    assertThat(ran.err()).contains("spec.completions: would be reached only after more than 1000000 pods");
    assertThat(Ran.withStdin(input, "simulate", "-", "--until", "10s").status()).isZero();
  }

  @Tag("slow")
  @Test
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aPendingPodIsNotRetriedForACentury() {
    assertThat(Ran.withStdin(node("n1", "8Gi") + pod("big", "cpu: 5"), "simulate", "-", "--until", "36000d").out()).contains("1 pending");
  }

  @Test
  void aGeneratedTraceWithTooManyArrivalsIsRefused() {
    var ran = Ran.berth("simulate", "--trace-format", "opsche", "--nodes", "8", "--inter-arrival", "1ms");
    assertThat(ran.status()).isEqualTo(2);
    assertThat(ran.err()).contains("about 7200000 workloads would arrive, and the limit is");
  }

  @Test
  void sumsOverNodesAreExactAtAnySize() {
    String input = node("n1", "8E") + node("n2", "16E") + pod("a", "memory: 8E") + pod("b", "memory: 4E");
    assertThat(Ran.withStdin(input, "simulate", "-").out()).contains("memory    20.8Ei       0 (0%)  10.4Ei (50%)\n");
    assertThat(Ran.withStdin(input, "simulate", "-", "-o", "json").out())
        .contains("\"allocatable\": \"24000000000000000000\"", "\"after\": \"12000000000000000000\"");
  }

  @Test
  void anInputOfWhichNothingIsUsedIsUnusable() {
    var ran = Ran.withStdin("{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}", "simulate", "-");
    assertThat(ran.status()).isEqualTo(2);
    assertThat(ran.out()).isEmpty();
    assertThat(ran.err())
        .isEqualTo(
            "warning: -:1: document 1: kind v1 ConfigMap is not used by the simulation, and the object is left out\n"
                + "error: nothing in the input is used by a simulation; give it nodes and pods, or workloads\n");
  }

  @Test
  void aPodThatIsLeftOutCannotBeExplainedAndIsToldSo() {
    String input =
        node("n1", "1Gi")
            + "{apiVersion: v1, kind: Pod, metadata: {name: done}, spec: {containers: [{name: c}]}, status: {phase: Succeeded}}\n---\n"
            + "{apiVersion: v1, kind: Pod, metadata: {name: away}, spec: {nodeName: n9, containers: [{name: c}]}}\n";
    var done = Ran.withStdin(input, "simulate", "-", "--explain", "done");
    assertThat(done.status()).isEqualTo(2);
    assertThat(done.err())
        .contains("error: --explain done: the pod has come to its end and is left out; name one that is running or waiting\n");
    var away = Ran.withStdin(input, "simulate", "-", "--explain", "default/away");
    assertThat(away.err())
        .contains(
            "error: --explain default/away: the pod is on a node that is not in the input and is left out; name one that is running or waiting\n");
  }

  @Test
  void aPodThatPendsBecauseOfItsVolumesSaysHowToPlaceIt() {
    String claim =
        "{apiVersion: v1, kind: Pod, metadata: {name: db}, spec: {containers: [{name: c}], "
            + "volumes: [{name: v, persistentVolumeClaim: {claimName: v}}]}}\n";
    assertThat(Ran.withStdin(node("n1", "1Gi") + claim, "simulate", "-").err())
        .isEqualTo(
            "warning: 1 pod stays pending because the input has no claims, volumes or storage classes; "
                + "--ignore-volumes places pods as if they had none\n");
    assertThat(Ran.withStdin(node("n1", "1Gi") + claim, "simulate", "-", "--ignore-volumes").err()).isEmpty();
  }

  @Test
  void anUnknownFormatIsToldInTheSpellingOfTheHelp() {
    assertThat(Ran.berth("simulate", "x.yaml", "-o", "xml").err())
        .startsWith("Invalid value for option '--output': expected table, json or yaml but was 'xml'");
    assertThat(Ran.berth("simulate", "x", "--trace-format", "xml").err())
        .startsWith("Invalid value for option '--trace-format': expected openb or opsche but was 'xml'");
    assertThat(Ran.berth("simulate", "x", "--gpus", "xml").err())
        .startsWith("Invalid value for option '--gpus': expected devices or extended-resource but was 'xml'");
  }

  @Test
  void anOptionThatWouldHaveNoEffectIsRefused() {
    for (String option : new String[] {"--nodes=4", "--priorities=4", "--inter-arrival=4s"}) {
      assertThat(Ran.berth("simulate", "x.yaml", option).err())
          .startsWith(option.substring(0, option.indexOf('=')) + " has no effect without --trace-format opsche.\n");
    }
    assertThat(Ran.berth("simulate", "--trace-format", "opsche", "--gpus", "devices").err())
        .startsWith("--gpus has no effect without --trace-format openb.\n");
    assertThat(Ran.berth("simulate", "x.yaml", "--replay-mode", "follow").err()).startsWith("--replay-mode has no effect without --replay.\n");
    assertThat(Ran.berth("simulate", "x.yaml", "--replay-mode", "follow").status()).isEqualTo(2);
  }

  @Test
  void aMisspeltPodGetsTheNearestName() {
    assertThat(Ran.berth("simulate", "../examples/manifests/shop", "--explain", "trainig").err()).contains("did you mean shop/training?");
  }

  @Test
  void theValuesOfTheChartAreNoConfiguration() {
    for (String file : new String[] {"examples/gpu-cluster.yaml", "values.yaml"}) {
      assertThat(Ran.berth("simulate", "../examples/manifests/shop", "--config", "../charts/berth/" + file).err())
          .hasLineCount(1).contains("looks like values for the Helm chart; pass the part under config", "the plugin GpuCluster");
    }
  }

  @Test
  void aCommandThatThereIsNotIsTold() {
    assertThat(Ran.berth("simulat", "x.yaml").err()).startsWith("There is no command simulat. Did you mean simulate?\nUsage: berth ");
    assertThat(Ran.berth("--nope").err()).startsWith("Unknown option: '--nope'\n");
  }

  @Test
  void aMistypedOptionGetsSuggestions() {
    assertThat(Ran.berth("simulate", "x.yaml", "--drian", "a1").err()).containsPattern("Possible solutions: .*--drain\\b");
    assertThat(Ran.berth("simulate", "x.yaml", "--lose-zones", "a").err()).containsPattern("Possible solutions: .*--lose-zone\\b");
    assertThat(Ran.berth("simulate", "x.yaml", "--apply", "y.yaml", "--drian", "a1").err()).startsWith("Unknown option: '--drian'\n")
        .containsPattern("Possible solutions: .*--drain\\b");
  }

  @Test
  void emptyNamesAreRefused() {
    var file = Ran.berth("simulate", "");
    assertThat(file.status()).isEqualTo(2);
    assertThat(file.err()).isEqualTo("error: \"\": is an empty name; name a file or a directory\n");
    var scheduler = Ran.withStdin(node("n1", "1Gi"), "simulate", "-", "--scheduler-name", "");
    assertThat(scheduler.status()).isEqualTo(2);
    assertThat(scheduler.err())
        .isEqualTo("--scheduler-name is empty; give the name that pods have in spec.schedulerName.\nSee berth simulate --help.\n");
  }

  @Test
  void aWorkloadOfMorePodsThanTheLimitIsUnusable() {
    var ran =
        Ran.withStdin(
            node("n1", "1Gi")
                + "{apiVersion: apps/v1, kind: Deployment, metadata: {name: big}, spec: {replicas: 2147483647, selector: {matchLabels: {a: b}}, "
                + "template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c}]}}}}",
            "simulate",
            "-");
    assertThat(ran.status()).isEqualTo(2);
    assertThat(ran.out()).isEmpty();
    assertThat(ran.err()).contains("error: -:3: document 2: Deployment default/big: stands for 2147483647 pods");
  }

  @Test
  void anUnknownFeatureGateIsRefusedWithTheKnownOnes() {
    var ran = Ran.withStdin(node("n1", "8Gi"), "simulate", "--feature-gates", "DRAPreemtion=true", "-");
    assertThat(ran.status()).isEqualTo(2);
    assertThat(ran.err()).contains("--feature-gates: unknown feature gates: DRAPreemtion; did you mean DRAPreemption?");
  }

  @Test
  void aLockedFeatureGateIsNotSwitchedOff() {
    var ran = Ran.withStdin(node("n1", "8Gi"), "simulate", "--feature-gates", "NodeDeclaredFeatures=false,=true", "-");
    assertThat(ran.status()).isEqualTo(2);
    assertThat(ran.err()).contains("--feature-gates: =true has no name before the equals sign.");

    ran = Ran.withStdin(node("n1", "8Gi"), "simulate", "--feature-gates", "NodeDeclaredFeatures=false", "-");
    assertThat(ran.status()).isEqualTo(2);
    assertThat(ran.err())
        .contains("--feature-gates: cannot set feature gate NodeDeclaredFeatures to false, feature is locked to true.");
  }

  @Test
  void featureGatesMayBeGivenSeveralTimesAndEndWithAComma() {
    var ran =
        Ran.withStdin(
            node("n1", "8Gi"), "simulate", "--feature-gates", "AllAlpha=true,", "--feature-gates", "DRAPreemption=false", "--feature-gates", "", "-");
    assertThat(ran.status()).isEqualTo(0);
    assertThat(ran.err()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"9999", "1026"})
  void aConditionThatIsDatedCenturiesAwayCausesNoError(String year, @TempDir Path files) throws IOException {
    GpuStory story = GpuStory.nodes(1).queue("a", 8).queue("b", 0).add("""
        {apiVersion: v1, kind: Pod, metadata: {name: odd, labels: {kai.scheduler/queue: b}},
         spec: {schedulerName: berth, nodeName: n0, containers: [{name: c, image: x, resources: {limits: {nvidia.com/gpu: 8}}}]},
         status: {phase: Running, conditions: [{type: PodScheduled, status: 'True', lastTransitionTime: '%s-01-01T00:00:00Z'}]}}"""
        .formatted(year)).at("1m", GpuStory.job("owner", "a", 8));

    assertThat(story.until("10m").simulate(files)).contains("owner").doesNotContain("overflow", "Exception");
  }
}
