package io.berth.app.internal.simulate.resize;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The effects of the simulated kubelet on the pods of a dump, whose statuses a real kubelet has written. Nodes have 8 CPUs. */
class KubeletScenarioTest {
  private static final String NODE = """
      {apiVersion: v1, kind: Node, metadata: {name: %s}, status: {allocatable: {cpu: 8, memory: 32Gi, pods: 110}}}
      ---
      """;
  private static final String N1 = NODE.formatted("n1");
  private static final String N2 = NODE.formatted("n2");
  private static final String DEFERRED = "{type: PodResizePending, status: 'True', reason: Deferred}";
  private static final String RESIZE_OTHER = "- {at: 5m, resize: pod/other, requests: {cpu: 2}}\n";

  @TempDir
  private Path folder;

  private static String running(String name, String node, int priority, int cpu) {
    return resizing(name, node, priority, cpu, cpu, cpu, "");
  }

  private static String resizing(String name, String node, int priority, int wanted, int allocated, int actual, String condition) {
    return """
        apiVersion: v1
        kind: Pod
        metadata: {name: %1$s, uid: uid-%1$s, labels: {app: %1$s}}
        spec:
          nodeName: %2$s
          priority: %3$d
          terminationGracePeriodSeconds: 30
          tolerations: [{operator: Exists}]
          containers: [{name: main, image: app, resources: {requests: {cpu: %4$d}}}]
        status:
          phase: Running
          conditions: [{type: Ready, status: 'True'}, %7$s]
          containerStatuses:
            - {name: main, ready: true, state: {running: {}}, allocatedResources: {cpu: %5$d}, resources: {requests: {cpu: %6$d}}}
          allocatedResources: {cpu: %5$d}
          resources: {requests: {cpu: %6$d}}
        ---
        """.formatted(name, node, priority, wanted, allocated, actual, condition);
  }

  private static String waiting(String name, int priority, int cpu) {
    return """
        apiVersion: v1
        kind: Pod
        metadata: {name: %1$s, uid: uid-%1$s}
        spec: {priority: %2$d, containers: [{name: main, image: app, resources: {requests: {cpu: %3$d}}}]}
        ---
        """.formatted(name, priority, cpu);
  }

  private Ran simulate(String manifests, String steps) throws IOException {
    Stream<String> script =
        steps.isEmpty() ? Stream.of() : Stream.of("--script", Files.writeString(folder.resolve("script.yaml"), steps).toString());
    Ran ran = Ran.withStdin(manifests, Stream.concat(Stream.of("simulate", "-", "--timeline"), script).toArray(String[]::new));
    assertThat(ran.status()).as(ran.err()).isZero();
    return ran;
  }

  @Test
  void aShrunkPodFreesItsRoom() throws IOException {
    Ran ran = simulate(N1 + running("big", "n1", 0, 6) + waiting("wait", 0, 4), "- {at: 10s, resize: pod/big, requests: {cpu: 2}}");

    assertThat(ran.out()).contains("10s  default/big is resized on n1", "10s  default/wait bound to n1").doesNotContain("preempted on");
  }

  @Test
  void aShrunkSidecarFreesItsRoom() throws IOException {
    String big = """
        apiVersion: v1
        kind: Pod
        metadata: {name: big}
        spec:
          nodeName: n1
          initContainers: [{name: side, image: app, restartPolicy: Always, resources: {requests: {cpu: 5}}}]
          containers: [{name: main, image: app, resources: {requests: {cpu: 1}}}]
        ---
        """;

    Ran ran = simulate(N1 + big + waiting("wait", 0, 4), "- {at: 10s, resize: pod/big, container: side, requests: {cpu: 1}}");

    assertThat(ran.out()).contains("10s  default/big is resized on n1", "10s  default/wait bound to n1");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      Running | waiting: {reason: CrashLoopBackOff} |
      Running | running: {}                         |
      Pending | waiting: {reason: ImagePullBackOff} |
      Running | waiting: {reason: CrashLoopBackOff} | - {at: 1s, resize: pod/sick, requests: {cpu: 2}}
      Pending | waiting: {reason: ImagePullBackOff} | - {at: 1s, resize: pod/sick, requests: {cpu: 2}}
      Running | waiting: {reason: CrashLoopBackOff} | - {at: 1s, lose: n2};- {at: 2s, recover: n2}
      """)
  void aPodThatIsNotReadyKeepsBlockingADrain(String phase, String state, String steps) throws IOException {
    String sick = running("sick", "n2", 0, 1).replace("app: sick", "app: web").replace("phase: Running", "phase: " + phase)
        .replace("'True'", "'False'").replace("ready: true, state: {running: {}}", "ready: false, state: {" + state + "}");
    String budget = """
        {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web},
         spec: {minAvailable: 1, selector: {matchLabels: {app: web}}}}
        """;
    String script = (steps == null ? "" : steps.replace(';', '\n') + "\n") + "- {at: 10s, drain: n1}\n" + RESIZE_OTHER;

    Ran ran = simulate(N1 + N2 + running("web", "n1", 0, 1) + sick + running("other", "n2", 0, 1) + budget, script);

    assertThat(ran.out()).contains("budget web allows no disruption (1 healthy, 1 required)").doesNotContain("default/web left");
  }

  @Test
  void anInfeasibleResizeKeepsItsVerdictUntilTheSpecChanges() throws IOException {
    String db = resizing("db", "n1", 100, 6, 2, 2, DEFERRED.replace("Deferred", "Infeasible"));
    String steps = RESIZE_OTHER + "- {at: 10m, resize: pod/db, requests: {cpu: 3}}";

    Ran ran = simulate(N1 + N2 + db + running("batch", "n1", 0, 4) + running("other", "n2", 0, 1), steps);

    assertThat(ran.out()).containsOnlyOnce("default/db is resized").contains("10m  default/db is resized")
        .doesNotContain("resize deferred", "preempted on");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{type: PodResizeInProgress, status: 'True'}", "{type: PodResizeInProgress, status: 'True', reason: Error}"})
  void aShrinkThatIsUnderWayFreesNothing(String condition) throws IOException {
    String pods = resizing("big", "n1", 0, 2, 2, 6, condition) + running("other", "n1", 0, 1) + waiting("wait", 0, 4);

    assertThat(simulate(N1 + pods, RESIZE_OTHER).out()).contains("default/other is resized").doesNotContain("big is resized", "wait bound");
  }

  @Test
  void bothDeferredResizesOfADumpAreGrantedWithoutAScript() throws IOException {
    String pods = resizing("a", "n1", 90, 4, 2, 2, DEFERRED) + resizing("b", "n1", 90, 4, 2, 2, DEFERRED)
        + running("low1", "n1", 0, 2) + running("low2", "n1", 0, 2);

    assertThat(simulate(N1 + pods, "").out())
        .contains("default/low1 preempted", "default/low2 preempted", "default/a is resized", "default/b is resized");
  }

  @Test
  void freedRoomGoesToTheResizeThatMayPreempt() throws IOException {
    String polite = running("polite", "n1", 90, 3).replace("priority:", "preemptionPolicy: Never\n  priority:");
    String steps = """
        - {at: 5s, resize: pod/polite, requests: {cpu: 5}}
        - {at: 10s, resize: pod/db, requests: {cpu: 5}}
        """;

    Ran ran = simulate(N1 + polite + running("db", "n1", 90, 3) + running("batch", "n1", 0, 2), steps);

    assertThat(ran.out()).contains("40s  default/db is resized").doesNotContain("polite is resized");
  }

  private static String exitingWith(String exitCode, String pod) {
    return pod.replace("labels:", "annotations: {berth.io/simulated-stop-exit-code: '" + exitCode + "'}, labels:");
  }

  @ParameterizedTest
  @CsvSource({"0, true", "143, false"})
  void anEvictedPodIsReplacedUnderItsNameWhateverItsExitCode(String exitCode, boolean succeeds) throws IOException {
    String owned = exitingWith(exitCode, running("worker", "n1", 0, 6))
        .replace("labels:", "ownerReferences: [{apiVersion: example.com/v1, kind: Pool, name: p, uid: p, controller: true}], labels:");

    Ran ran = simulate(N1 + owned + waiting("urgent", 90, 6), "- {at: 1m, delete: pod/urgent}");

    assertThat(ran.out()).contains("30s  default/urgent bound to n1", "1m  default/worker bound to n1");
    assertThat(ran.out().contains("30s  default/worker ended: Succeeded")).isEqualTo(succeeds);
    assertThat(ran.err()).doesNotContain("simulated-stop-exit-code");
  }

  @Test
  void aFinalizerDoesNotKeepAVictim() throws IOException {
    String victim = running("batch", "n1", 0, 6).replace("labels:", "finalizers: [batch.kubernetes.io/job-tracking], labels:");
    String steps = "- {at: 1m, create: {apiVersion: v1, kind: Pod, metadata: {name: batch}, spec: {containers: [{name: c, image: i}]}}}";

    assertThat(simulate(N1 + victim + waiting("urgent", 90, 6), steps).out())
        .containsOnlyOnce("default/batch is gone").contains("30s  default/urgent bound to n1", "1m  default/batch bound to n1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"zero", "-1", "256", ""})
  void anInvalidExitCodeIsAnError(String exitCode) {
    Ran ran = Ran.withStdin(N1 + asManifest(exitingWith(exitCode, running("p", "n1", 0, 1))), "simulate", "-");

    assertThat(ran.status()).isNotZero();
    assertThat(ran.err()).contains("invalid exit code \"" + exitCode + "\"", "write a number from 0 to 255");
  }

  private static String asManifest(String pod) {
    return pod.replace("uid: uid-p, ", "");
  }

  private static String stoppingAfter(String time) {
    return running("p", "n1", 0, 1).replace("labels:", "annotations: {berth.io/simulated-stop-time: '" + time + "'}, labels:");
  }

  @ParameterizedTest
  @CsvSource({"true, 5s, 15s", "true, 1h, 40s", "false, 5s, 10s"})
  void aGracefulDeletionTakesTheStopTimeUpToTheGracePeriod(boolean graceful, String stopTime, String end) throws IOException {
    Ran ran = simulate(N1 + stoppingAfter(stopTime), "- {at: 10s, delete: pod/p, graceful: " + graceful + "}");

    assertThat(ran.out()).contains(end + "  default/p is gone");
  }

  @ParameterizedTest
  @CsvSource({"node/n1, true, is not a pod", "pod/p, 30s, is not a boolean"})
  void aWrongGracefulDeletionIsAnError(String target, String graceful, String error) throws IOException {
    Path script = Files.writeString(folder.resolve("wrong.yaml"), "- {at: 1s, delete: %s, graceful: %s}".formatted(target, graceful));

    assertThat(Ran.withStdin(N1 + running("p", "n1", 0, 1), "simulate", "-", "--script", script.toString()).err()).contains(error);
  }

  @ParameterizedTest
  @ValueSource(strings = {"soon", "-1s", "1s,", ""})
  void anInvalidStopTimeIsAnError(String time) {
    assertThat(Ran.withStdin(N1 + asManifest(stoppingAfter(time)), "simulate", "-").err())
        .contains("invalid stop time \"" + time + "\"");
  }
}
