package io.berth.app.internal.simulate.workloads;

import static io.berth.app.internal.simulate.WhatIf.node;
import static io.berth.app.internal.simulate.WhatIf.workload;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuInput;
import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.WhatIf;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code --apply} on a cluster that also changes by itself. It lists the effects of the manifests, and no others. */
class OtherCausesScenarioTest {
  /** A Deployment that takes nothing from any other pod. */
  private static final String HARMLESS = workload("Deployment", "web", "").replace("cpu: 1", "cpu: 0");

  /** The replica is on a lost node. Its quota stays reserved for over 30 minutes and under an hour, which keeps {@code next} pending. */
  private static final String LONG_RESERVATION = """
      {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: serve}, value: 125}
      ---
      {apiVersion: v1, kind: Node, metadata: {name: n1},
       spec: {taints: [{key: node.kubernetes.io/unreachable, effect: NoExecute},
         {key: node.kubernetes.io/unreachable, effect: NoSchedule}]},
       status: {allocatable: {cpu: 8, nvidia.com/gpu: 8}, conditions: [{type: Ready, status: Unknown}]}}
      ---
      {apiVersion: v1, kind: Node, metadata: {name: n2}, status: {allocatable: {cpu: 8, nvidia.com/gpu: 4}}}
      ---
      {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: serving},
       spec: {resources: {cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}, gpu: {quota: 8, limit: -1}}}}
      ---
      {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: llm, uid: u}, spec: {selector: {matchLabels: {app: llm}}, template: {
       metadata: {labels: {app: llm, kai.scheduler/queue: serving}}, spec: {%1$s}}}}
      ---
      {apiVersion: v1, kind: Pod, metadata: {name: llm-0, labels: {app: llm, kai.scheduler/queue: serving},
       ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: llm, uid: u, controller: true}]},
       spec: {nodeName: n1, %1$s}, status: {phase: Running, conditions: [{type: Ready, status: 'True'}]}}
      ---
      {apiVersion: v1, kind: Pod, metadata: {name: next, labels: {kai.scheduler/queue: serving}}, spec: {%2$s}}
      """.formatted(server(8), server(4));

  private final WhatIf run;

  OtherCausesScenarioTest(@TempDir Path folder) {
    run = new WhatIf(folder);
  }

  private static String server(int gpus) {
    return "schedulerName: berth, priorityClassName: serve, terminationGracePeriodSeconds: 1200,"
        + " containers: [{name: c, image: x, resources: {limits: {nvidia.com/gpu: " + gpus + "}}}]";
  }

  /** Returns a Job whose pods request one CPU for ten minutes. */
  private static String job(String name, String spec) {
    return """
        {apiVersion: batch/v1, kind: Job, metadata: {name: %s}, spec: {%s, template: {
         metadata: {annotations: {berth.io/simulated-run-time: 10m}},
         spec: {restartPolicy: Never, containers: [{name: c, image: x, resources: {requests: {cpu: 1}}}]}}}}
        ---
        """.formatted(name, spec);
  }

  /** Returns a node with room for one of a Job's two pods at a time. */
  private static String sweep() {
    return node("n1", 1) + job("sweep", "parallelism: 2, completions: 4");
  }

  private static String withPriority(String deployment, String policy) {
    return "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 9, preemptionPolicy: " + policy
        + "}\n---\n" + deployment.replace("containers:", "priorityClassName: high, containers:");
  }

  private record Answer(int status, JsonNode report) {
    /** Returns the changes, such as {@code added web}, without the suffixes of the pods' names. */
    List<String> changes() {
      return report.get("changes").get("pods").valueStream()
          .map(pod -> pod.get("change").asString() + " " + pod.get("pod").asString().replaceFirst("-.*", "")).toList();
    }
  }

  private Answer apply(String cluster, String manifests, String... options) {
    Stream<String> usual = Stream.of("-o", "json", "--fail-on", "no", "--apply", run.file("change.yaml", manifests));
    Ran ran = run.simulate(cluster, Stream.concat(Stream.of(options), usual).toArray(String[]::new));
    assertThat(ran.status()).as(ran.err()).isIn(0, 5);
    return new Answer(ran.status(), JsonMapper.shared().readTree(ran.out()));
  }

  private static void assertOnlyWebIsAdded(Answer answer) {
    assertThat(answer.changes()).containsExactly("added web");
    assertThat(answer.status()).isZero();
  }

  @Test
  void podThatStartsWhenItsJobGetsOnIsNotListed() {
    assertOnlyWebIsAdded(apply(sweep(), HARMLESS));
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"15m", "25m", "35m"})
  void laterPodsOfAnotherJobAreNotListed(String until) {
    assertOnlyWebIsAdded(apply(sweep(), HARMLESS, "--until", until));
  }

  @Test
  void podThatANewNodeStartsSoonerIsListed() {
    assertThat(apply(sweep(), node("n2", 1)).changes()).containsExactly("nowFits sweep");
  }

  @Tag("slow")
  @Test
  void preemptedPodOfAJobIsListed() {
    Answer answer = apply(sweep(), withPriority(workload("Deployment", "web", ""), "PreemptLowerPriority"));

    assertThat(answer.changes()).containsExactly("noLongerFits sweep", "added web");
    assertThat(answer.status()).isEqualTo(5);
  }

  @Tag("slow")
  @Test
  void laterPodWhoseRoomTheManifestsTakeIsListed() {
    Answer answer = apply(sweep(), withPriority(workload("Deployment", "web", ""), "Never"), "--until", "15m");

    assertThat(answer.changes()).containsExactly("doesNotFit sweep", "added web");
    assertThat(answer.status()).isEqualTo(5);
  }

  @Tag("slow")
  @Test
  void jobThatTheManifestsStarveIsListed() {
    String cluster = node("n1", 1) + job("sweep", "parallelism: 1, completions: 2") + job("waiting", "completions: 1");

    Answer answer = apply(cluster, withPriority(workload("Deployment", "web", ""), "Never"));

    assertThat(answer.changes()).containsExactly("doesNotFit sweep", "added web");
    assertThat(answer.status()).isEqualTo(5);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(ints = {0, 30})
  void podThatWouldFailLaterIsListedOnlyIfItIsPreempted(int gracePeriod) {
    String cluster = node("n1", 1) + """
        {apiVersion: v1, kind: Pod, metadata: {name: bare}, spec: {nodeName: n1, activeDeadlineSeconds: 3600,
         terminationGracePeriodSeconds: %d, containers: [{name: c, image: x, resources: {requests: {cpu: 1}}}]}}
        """.formatted(gracePeriod);
    String preemptor = withPriority(workload("Deployment", "web", ""), "PreemptLowerPriority");

    assertThat(apply(cluster, preemptor, "--until", "2h").changes()).containsExactlyInAnyOrder("removed bare", "added web");
    assertOnlyWebIsAdded(apply(cluster, HARMLESS, "--until", "2h"));
  }

  @Tag("slow")
  @Test
  void jobThatFailsAtItsDeadlineIsNotListed() {
    String cluster = node("n1", 1) + job("sweep", "activeDeadlineSeconds: 60").replace("berth.io/simulated-run-time: 10m", "");

    assertOnlyWebIsAdded(apply(cluster, HARMLESS, "--until", "15m"));
  }

  @Tag("slow")
  @Test
  void drainOfAScriptCountsOnlyIfTheManifestsWorsenIt() {
    String cluster = node("n1", 1) + workload("Deployment", "db", "");
    String script = run.file("script.yaml", """
        - {at: 1s, create: {apiVersion: v1, kind: Node, metadata: {name: n2}, status: {allocatable: {cpu: 1}}}}
        - {at: 1m, drain: n1}
        """);
    String onSecondNode = "nodeSelector: {kubernetes.io/hostname: n2}, containers:";

    assertOnlyWebIsAdded(apply(cluster, HARMLESS.replace("containers:", onSecondNode), "--script", script));
    assertThat(apply(cluster, workload("Deployment", "web", ""), "--script", script).changes())
        .containsExactly("noLongerFits db", "added web");
  }

  @Tag("slow")
  @Test
  void podThatStartsAtTheEndOfAReservationIsListedOnlyIfTheManifestsFreeIt() {
    String[] config = {"--config", GpuInput.GPU_CLUSTER.toString()};
    String largerQuota = "{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: serving}, spec: {resources: {"
        + "cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}, gpu: {quota: 12, limit: -1}}}}";
    assertThat(run.simulate(LONG_RESERVATION, config).out()).contains("pending pods may start later");

    Answer harmless = apply(LONG_RESERVATION, HARMLESS.replace("containers:", "schedulerName: berth, containers:"), config);

    assertOnlyWebIsAdded(harmless);
    assertThat(harmless.report().get("pending")).isEmpty();
    assertThat(apply(LONG_RESERVATION, largerQuota, config).changes()).containsExactly("nowFits next");
  }
}
