package io.berth.app.internal.simulate.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Faulty nodes and containers in scripts. A run without {@code --until} must end by itself. */
final class NodeFaultsScenarioTest {
  private static final String NODE = """
      {apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: 8, pods: 110, nvidia.com/gpu: 1}}}
      """;
  private static final String GPU = "containers: [{name: main, image: app, resources: {limits: {nvidia.com/gpu: 1}}}]";
  private static final String NO_SANDBOX = "- {at: 0s, break: n1, fault: noSandbox}\n";
  private static final String REFUSES = "- {at: 0s, break: n1, fault: refusesPods}\n";
  private static final String HOUR = "berth.io/simulated-run-time: 1h";

  @TempDir
  private Path folder;

  private static String job(String restartPolicy, String annotations) {
    return ("- {at: 1m, create: {apiVersion: batch/v1, kind: Job, metadata: {name: j}, spec: {backoffLimit: 2, "
        + "template: {metadata: {annotations: {%s}}, spec: {restartPolicy: %s, %s}}}}}\n").formatted(annotations, restartPolicy, GPU);
  }

  private static String barePod(String annotations) {
    return "- {at: 1m, create: {apiVersion: v1, kind: Pod, metadata: {name: p, annotations: {%s}}, spec: {restartPolicy: OnFailure, %s}}}\n"
        .formatted(annotations, GPU);
  }

  private Ran play(String steps, String... options) throws IOException {
    String script = Files.writeString(folder.resolve("s.yaml"), steps).toString();
    return Ran.withStdin(NODE,
        Stream.concat(Stream.of("simulate", "-", "--timeline", "--script", script), Stream.of(options)).toArray(String[]::new));
  }

  private List<String> warnings(String steps, String... options) throws IOException {
    Ran ran = play(steps, options);
    assertThat(ran.status()).as(ran.err()).isZero();
    return ran.err().lines().toList();
  }

  /** Returns the lines about the lives of pods, without their names. */
  private List<String> lives(String steps) throws IOException {
    Ran ran = play(steps);
    assertThat(ran.status()).as(ran.err()).isZero();
    return ran.out().lines().map(String::strip)
        .filter(line -> line.matches("\\S+  default/\\S+ (is refused|cannot start|crashes|starts|does not end|ended|is gone).*"))
        .map(line -> line.replaceFirst(" default/\\S+ ", "")).toList();
  }

  @Test
  void aJobBacksOffAfterEachRefusalUntilItsLimit() throws IOException {
    assertThat(lives("- {at: 0s, break: n1, fault: refusesPods, onlyGpus: true}\n" + job("Never", HOUR))).containsExactly(
        "1m is refused by n1: UnexpectedAdmissionError", "1m1s ended: Failed",
        "1m10s is refused by n1: UnexpectedAdmissionError", "1m11s ended: Failed",
        "1m30s is refused by n1: UnexpectedAdmissionError", "1m31s ended: Failed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Deployment", "StatefulSet"})
  void endlessRefusalsAreReportedAsALoop(String kind) throws IOException {
    Ran ran = play("""
        - {at: 0s, break: n1, fault: refusesPods}
        - {at: 1m, create: {apiVersion: apps/v1, kind: %s, metadata: {name: w}, spec: {selector: {matchLabels: {app: w}},
            template: {metadata: {labels: {app: w}}, spec: {%s}}}}}
        """.formatted(kind, GPU));
    assertThat(ran.out()).contains("loop: ", "is refused by n1", "pods of " + kind + " default/w fail again and again")
        .doesNotContain("evict");
  }

  @Test
  void aLeaderWorkerSetReplacesItsRefusedPodsAndTheReportNamesThatGuess() throws IOException {
    Ran ran = play("""
        - {at: 0s, break: n1, fault: refusesPods, count: 3}
        - {at: 1m, create: {apiVersion: leaderworkerset.x-k8s.io/v1, kind: LeaderWorkerSet, metadata: {name: l}, spec: {replicas: 1,
            leaderWorkerTemplate: {size: 2, workerTemplate: {spec: {containers: [{name: main, image: app}]}}}}}}
        """);

    assertThat(ran.out().lines().filter(line -> line.contains("is refused by n1"))).hasSize(3);
    assertThat(ran.out()).contains("2 placed, 0 pending", "RecreateGroupOnPodRestart restarts its group");
  }

  @Test
  void aPodStartsOnceItsStartErrorIsRemoved() throws IOException {
    String mend = "- {at: 1h, patch: pod/p, with: {metadata: {annotations: {berth.io/simulated-start-error: null}}}}\n";
    assertThat(lives(barePod(HOUR + ", berth.io/simulated-start-error: CreateContainerConfigError") + mend))
        .containsExactly("1m cannot start on n1: CreateContainerConfigError", "1h starts on n1", "2h ended: Succeeded");
  }

  @Test
  void theRunTimeBeginsWithTheRepair() throws IOException {
    assertThat(lives("- {at: 0s, break: n1, fault: noSandbox}\n- {at: 3h, repair: n1}\n" + job("Never", HOUR)))
        .containsExactly("1m cannot start on n1: PodSandboxNotReady", "3h starts on n1", "4h ended: Succeeded");
  }

  @Test
  void aPodThatCannotStartCanBeDeleted() throws IOException {
    assertThat(lives(barePod("berth.io/simulated-start-error: ImagePullBackOff") + "- {at: 1h, delete: pod/p, graceful: true}\n"))
        .containsExactly("1m cannot start on n1: ImagePullBackOff", "1h is gone, leaves n1");
  }

  @Test
  void aHangingPodStaysUntilTheRepair() throws IOException {
    String steps = "- {at: 0s, break: n1, fault: neverEndsPods}\n" + barePod("") + "- {at: 2m, delete: pod/p, graceful: true}\n";
    assertThat(lives(steps)).containsExactly("2m30s does not end on n1");
    assertThat(lives(steps + "- {at: 1h, repair: n1}\n")).containsExactly("2m30s does not end on n1", "1h is gone, leaves n1");
  }

  @Test
  void aCrashFailsAPodThatIsNeverRestarted() throws IOException {
    assertThat(lives(job("Never", HOUR + ", berth.io/simulated-crash-after: 5m"))).hasSize(6)
        .startsWith("6m crashes on n1", "6m ended: Failed", "11m10s crashes on n1");
  }

  @Test
  void aRunEndsAfterTenRestartsOfAnEndlessCrashLoop() throws IOException {
    assertThat(lives(barePod(HOUR + ", berth.io/simulated-crash-after: 1m"))).hasSize(20)
        .startsWith("2m crashes on n1", "2m1s starts on n1", "3m1s crashes on n1", "3m12s starts on n1");
  }

  @Test
  void aCrashedPodContinuesFromItsCheckpoint() throws IOException {
    assertThat(lives(barePod(HOUR + ", berth.io/simulated-crash-after: 30m, berth.io/simulated-checkpoint-interval: 20m")))
        .containsExactly("31m crashes on n1", "31m1s starts on n1", "1h1m1s crashes on n1", "1h1m2s starts on n1",
            "1h21m2s ended: Succeeded");
  }

  @Test
  void stuckPodsShareOneWarning() throws IOException {
    assertThat(warnings(NO_SANDBOX + """
        - {at: 1m, create: {apiVersion: apps/v1, kind: Deployment, metadata: {name: w}, spec: {replicas: 20,
            selector: {matchLabels: {app: w}}, template: {metadata: {labels: {app: w}}, spec: {containers: [{name: main, image: app}]}}}}}
        """)).singleElement().asString()
        .startsWith("warning: the run ends with 20 stuck pods (PodSandboxNotReady): default/w-").endsWith(" more");
  }

  @Test
  void theWarningSuggestsUntilIfAPodWaitsInARunWithoutIt() throws IOException {
    String steps = NO_SANDBOX + barePod("") + job("Never", HOUR).replace("at: 1m", "at: 2m");
    String warning = "warning: the run ends with 1 stuck pod (PodSandboxNotReady): default/p on n1";
    assertThat(warnings(steps)).singleElement().asString().startsWith(warning).endsWith("let more time pass with --until");
    assertThat(warnings(steps, "--until", "1h")).containsExactly(warning);
  }

  @Test
  void theWarningHasThePresentCauseAndEndsWithIt() throws IOException {
    String repair = "- {at: 1h, repair: n1}\n";
    assertThat(warnings(NO_SANDBOX + barePod("berth.io/simulated-start-error: ImagePullBackOff") + repair))
        .containsExactly("warning: the run ends with 1 stuck pod (ImagePullBackOff): default/p on n1");
    assertThat(warnings(NO_SANDBOX + barePod("") + repair)).isEmpty();
  }

  @Test
  void aCrashLoopGetsAWarningUnlessThePodFinishes() throws IOException {
    String crashes = HOUR + ", berth.io/simulated-crash-after: 30m";
    assertThat(warnings(barePod(crashes), "--until", "40m"))
        .containsExactly("warning: the run ends with 1 crash-looping pod (annotation berth.io/simulated-crash-after): default/p on n1");
    assertThat(warnings(barePod(crashes + ", berth.io/simulated-checkpoint-interval: 20m"))).isEmpty();
  }

  @Test
  void aHangingPodGetsAWarningUntilTheRepair() throws IOException {
    String steps = "- {at: 0s, break: n1, fault: neverEndsPods}\n" + barePod("") + "- {at: 2m, delete: pod/p, graceful: true}\n";
    assertThat(warnings(steps)).containsExactly("warning: the run ends with 1 hanging pod (node fault neverEndsPods): default/p on n1");
    assertThat(warnings(steps + "- {at: 1h, repair: n1}\n")).isEmpty();
  }

  @Test
  void theWaitOfARefusedJobEndsWhenItFails() throws IOException {
    String steps = REFUSES + job("Never", HOUR);
    assertThat(play(steps, "--until", "80s").out()).contains("1 job, 1 still waiting; mean wait 20s");
    assertThat(play(steps, "--until", "3h").out()).contains("1 job; mean wait 31s");
    assertThat(play(steps.replace("backoffLimit: 2", "activeDeadlineSeconds: 20"), "--until", "3h").out()).contains("1 job; mean wait 20s");
    assertThat(play(REFUSES + barePod(HOUR), "--until", "3h").out()).contains("1 job; mean wait 1s");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
    "break: n1 | fault: is missing",
    "break: n1, fault: slow | give refusesPods, noSandbox or neverEndsPods",
    "break: n1, fault: noSandbox, count: 1 | applies only to the fault refusesPods",
    "break: n1, fault: refusesPods, count: 0 | give a whole number from 1",
    "repair: n2 | there is no node/n2"})
  void aWrongStepIsRefusedWithItsCause(String step, String message) throws IOException {
    assertThat(play("- {at: 0s, " + step + "}\n").err()).contains(message);
  }

  @Test
  void aWrongCrashTimeIsRefused() throws IOException {
    assertThat(play(barePod("berth.io/simulated-crash-after: soon")).err()).contains("invalid crash time \"soon\"");
  }
}
