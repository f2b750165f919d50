package io.berth.app.internal.simulate.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Cases;
import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.WhatIf;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The bundled rules for batch workloads, and changes to custom workloads whose pods exist. */
class BatchWorkloadsTest {
  private static final String NODES = (WhatIf.node("n1", 16) + WhatIf.node("n2", 16)).replace("{cpu:", "{memory: 9Gi, cpu:");
  private static final String RAY = "headGroupSpec: {template: CPU1}, workerGroupSpecs: [{groupName: g, replicas: 2, template: CPU2}]";
  private static final String STEP = "metadata: {labels: {trainer.kubeflow.org/trainjob-ancestor-step: trainer}}";
  private static final String TRAINER = "trainer: {numNodes: 3, resourcesPerNode: {limits: {cpu: 2}}}";

  @TempDir Path folder;

  /** Returns an object named x. In its spec, {@code CPU2} stands for a pod template that requests two CPUs. */
  private static String object(String apiVersion, String kind, String spec) {
    return ("{apiVersion: " + apiVersion + ", kind: " + kind + ", metadata: {name: x}, spec: {" + spec + "}}\n---\n")
        .replaceAll("CPU(\\d+)", "{spec: {restartPolicy: Never, containers: [{name: node, image: i, resources: {requests: {cpu: $1}}}]}}");
  }

  private static String trainJob(String spec) {
    return object("trainer.kubeflow.org/v1alpha1", "TrainJob", "runtimeRef: {name: x}, " + spec);
  }

  private static String runtime(String policy, String jobs) {
    return object("trainer.kubeflow.org/v1alpha1", "ClusterTrainingRuntime",
        "mlPolicy: {" + policy + "}, template: {spec: {replicatedJobs: [" + jobs + "]}}");
  }

  private static String leaderWorkerSet(String spec) {
    return object("leaderworkerset.x-k8s.io/v1", "LeaderWorkerSet", spec);
  }

  private static String pod(String name, int cpu, String labels, String owner) {
    return """
        {apiVersion: v1, kind: Pod, metadata: {name: %s, uid: %1$s, labels: {%s}, ownerReferences: [{%s, controller: true}]},
          spec: {nodeName: n1, containers: [{name: node, image: i, resources: {requests: {cpu: %d}}}]}}
        ---
        """.formatted(name, labels, owner, cpu);
  }

  private static String rayPods(String cluster) {
    String owner = "apiVersion: ray.io/v1, kind: RayCluster, uid: ray, name: " + cluster;
    String worker = "ray.io/cluster: " + cluster + ", ray.io/node-type: worker, ray.io/group: g";
    return pod("head", 1, "ray.io/cluster: " + cluster + ", ray.io/node-type: head", owner)
        + pod("w1", 2, worker, owner) + pod("w2", 2, worker, owner);
  }

  private static String live(String object) {
    return object.replace("metadata: {name: x}", "metadata: {name: x, uid: x}");
  }

  private JsonNode simulate(String objects, String... options) {
    String[] all = Stream.concat(Stream.of(options), Stream.of("-o", "json")).toArray(String[]::new);
    Ran ran = new WhatIf(folder).simulate(NODES + objects, all);
    assertThat(ran.status()).as(ran.err()).isZero();
    assertThat(ran.err()).doesNotContain("left out");
    return JsonMapper.shared().readTree(ran.out());
  }

  private JsonNode apply(String objects, String change) {
    return simulate(objects, "--apply", new WhatIf(folder).file("change.yaml", change));
  }

  private static String used(JsonNode report) {
    JsonNode cluster = report.at("/utilisation/cluster");
    return cluster.at("/pods/after").asString() + " pods, " + cluster.at("/cpu/after").asString() + " CPU";
  }

  private static List<String> changes(JsonNode report) {
    return report.at("/changes/pods").valueStream().map(pod -> pod.get("change").asString()).toList();
  }

  static Stream<Arguments> workloads() {
    String mpi = "mpiReplicaSpecs: {Launcher: {template: CPU1}, Worker: {replicas: 3, template: CPU2}}";
    String jobs = "replicatedJobs: [{name: a, replicas: 2, template: {spec: {parallelism: 3, completions: 2, template: CPU2}}}, "
        + "{name: b, template: {spec: {template: CPU1}}, dependsOn: [{name: a, status: Ready}]}]";
    String node = "{name: node, template: {" + STEP + ", spec: {template: CPU1}}}";
    String launcher = "{name: node, template: {spec: {template: CPU1}}}, " + node.replace("{name: node", "{name: launcher");
    return Stream.of(
        Arguments.of(object("ray.io/v1", "RayJob", "rayClusterSpec: {" + RAY + "}"), "4 pods, 5500m CPU"),
        Arguments.of(object("ray.io/v1", "RayJob", "submissionMode: SidecarMode, rayClusterSpec: {" + RAY + "}"), "3 pods, 5500m CPU"),
        Arguments.of(object("ray.io/v1", "RayJob", "submissionMode: HTTPMode, rayClusterSpec: {" + RAY + "}"), "3 pods, 5 CPU"),
        Arguments.of(object("ray.io/v1", "RayJob", "clusterSelector: {ray.io/cluster: a}, submitterPodTemplate: CPU3"), "1 pods, 3 CPU"),
        Arguments.of(object("ray.io/v1", "RayService", "rayClusterConfig: {" + RAY + "}"), "3 pods, 5 CPU"),
        Arguments.of(object("kubeflow.org/v1", "PyTorchJob", "pytorchReplicaSpecs: {Master: {template: CPU1}, Worker: {template: CPU2}}"),
            "2 pods, 3 CPU"),
        Arguments.of(object("kubeflow.org/v2beta1", "MPIJob", mpi), "4 pods, 7 CPU"),
        Arguments.of(object("kubeflow.org/v1", "MPIJob", mpi), "4 pods, 7 CPU"),
        Arguments.of(object("jobset.x-k8s.io/v1alpha2", "JobSet", jobs), "5 pods, 9 CPU"),
        Arguments.of(object("jobset.x-k8s.io/v1alpha2", "JobSet", jobs.replace("Ready", "Complete")), "1 pods, 1 CPU"),
        Arguments.of(trainJob(TRAINER), "3 pods, 6 CPU"),
        Arguments.of(trainJob("suspend: false") + runtime("numNodes: 4, torch: {}", node), "4 pods, 4 CPU"),
        Arguments.of(trainJob(TRAINER.replace("limits", "requests")) + runtime("mpi: {runLauncherAsNode: true}", launcher),
            "3 pods, 6 CPU"),
        Arguments.of(trainJob("trainer: {numNodes: 3}") + runtime("mpi: {}", launcher), "4 pods, 4 CPU"),
        Arguments.of(leaderWorkerSet("replicas: 2, leaderWorkerTemplate: {size: 3, leaderTemplate: CPU1, workerTemplate: CPU2}"),
            "6 pods, 10 CPU"),
        Arguments.of(leaderWorkerSet("replicas: 2, leaderWorkerTemplate: {workerTemplate: CPU2}"), "2 pods, 4 CPU"));
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("workloads")
  void aWorkloadHasThePodsOfItsOperator(String workload, String expected) {
    assertThat(used(simulate(workload))).isEqualTo(expected);
    assertThat(used(apply("", workload))).isEqualTo(expected);
    assertThat(changes(apply(workload, workload))).isEmpty();
  }

  @Test
  void aRayJobWithGpusIsPlaced() {
    assertThat(Cases.simulate("batch-kinds-left-out", "in.yaml").out()).contains("tune-head-", "tune-g", "tune-submitter-", "4 placed");
  }

  @ParameterizedTest
  @ValueSource(strings = {
    "podSpecOverrides: [{targetJobs: [{name: node}], nodeSelector: {kubernetes.io/hostname: n2}}]",
    "podTemplateOverrides: [{targetJobs: [{name: node}], spec: {nodeSelector: {kubernetes.io/hostname: n2}}}]",
    "runtimePatches: [{manager: m, trainingRuntimeSpec: {template: {spec: {replicatedJobs: [{name: node,"
        + " template: {spec: {template: {spec: {nodeSelector: {kubernetes.io/hostname: n2}}}}}}]}}}}]"})
  void aTrainJobChangesThePodsOfItsRuntime(String change) {
    JsonNode report = simulate(trainJob(TRAINER + ", " + change));

    assertThat(report.get("placements").findValuesAsString("node")).containsExactly("n2", "n2", "n2");
    assertThat(report.get("warnings").toString()).contains("there is no ClusterTrainingRuntime x");
  }

  @Test
  void aRuntimeInAnotherNamespaceIsNamed() {
    String runtime = runtime("", "").replace("ClusterTraining", "Training").replace("{name: x}", "{name: x, namespace: ml}");

    assertThat(simulate(trainJob(TRAINER).replace("Ref: {", "Ref: {kind: TrainingRuntime, ") + runtime).get("warnings").toString())
        .contains("there is no TrainingRuntime x in namespace default (there is one in namespace ml)");
  }

  @Test
  void anExclusiveTopologyGivesEachGroupItsOwnDomain() {
    String jobSet = object("jobset.x-k8s.io/v1alpha2", "JobSet",
        "replicatedJobs: [{name: a, replicas: 3, template: {spec: {parallelism: 2, template: CPU1}}}]");
    String leaders = leaderWorkerSet("replicas: 3, leaderWorkerTemplate: {size: 2, workerTemplate: CPU1}");

    Map.of(jobSet, "alpha.jobset", leaders, "leaderworkerset").forEach((workload, prefix) -> {
      String annotated = "{name: x, annotations: {" + prefix + ".sigs.k8s.io/exclusive-topology: kubernetes.io/hostname}}";
      JsonNode report = simulate(workload.replace("{name: x}", annotated));
      assertThat(report.get("placements").findValuesAsString("node")).containsExactlyInAnyOrder("n1", "n1", "n2", "n2");
      assertThat(report.get("pending")).hasSize(2);
    });
  }

  @Test
  void suspendedObjectsAreNamed() {
    JsonNode report = simulate(object("ray.io/v1", "RayJob", "suspend: true, rayClusterSpec: {" + RAY + "}")
        + object("kubeflow.org/v1", "PyTorchJob", "runPolicy: {suspend: true}, pytorchReplicaSpecs: {Worker: {template: CPU1}}"));

    assertThat(report.get("warnings").valueStream().map(JsonNode::asString))
        .containsExactly("RayJob default/x, PyTorchJob default/x: no pods, since the object is suspended");
  }

  @Test
  void objectsOfTwoKindsMayShareTheirName() {
    assertThat(used(simulate(object("kubeflow.org/v1", "PyTorchJob", "pytorchReplicaSpecs: {Worker: {template: CPU1}}")
        + object("kubeflow.org/v2beta1", "MPIJob", "mpiReplicaSpecs: {Worker: {replicas: 2, template: CPU2}}"))))
        .isEqualTo("3 pods, 5 CPU");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void applyAdoptsScalesAndRollsOutThePodsOfADump(boolean withObject) {
    String ray = object("ray.io/v1", "RayCluster", RAY);
    String dump = (withObject ? live(ray) : "") + rayPods("x");

    assertThat(changes(apply(dump, ray))).isEmpty();
    assertThat(changes(apply(dump, ray.replace("replicas: 2", "replicas: 3")))).containsExactly("added");
    assertThat(changes(apply(dump, ray.replace("replicas: 2", "replicas: 1")))).containsExactly("removed");
    JsonNode larger = apply(dump, ray.replace("cpu: 2", "cpu: 12"));
    assertThat(used(larger)).isEqualTo("3 pods, 25 CPU");
    assertThat(larger.at("/changes/pods").findValuesAsString("pod")).contains("w1", "w2").doesNotContain("head");
    assertThat(used(apply(dump, ray.replace("spec: {head", "spec: {suspend: true, head")))).isEqualTo("0 pods, 0 CPU");
  }

  @Tag("slow")
  @Test
  void aRayServiceNeedsRoomForItsSecondClusterAndItsOwnRayClusterIsNotCountedAgain() {
    String service = object("ray.io/v1", "RayService", "rayClusterConfig: {" + RAY + "}");
    String owner = "ownerReferences: [{apiVersion: ray.io/v1, kind: RayService, name: x, uid: x, controller: true}]";
    String dump = live(service).replace("}\n---", ", status: {activeServiceStatus: {rayClusterName: x-abcde}}}\n---")
        + object("ray.io/v1", "RayCluster", RAY.replace("replicas: 2", "replicas: 3"))
            .replace("{name: x}", "{name: x-abcde, uid: ray, " + owner + "}")
        + rayPods("x-abcde");

    assertThat(used(simulate(dump))).isEqualTo("4 pods, 7 CPU");
    assertThat(used(apply(dump, service.replace("cpu: 2", "cpu: 4")))).isEqualTo("3 pods, 9 CPU");
    assertThat(apply(dump, service.replace("cpu: 2", "cpu: 14")).get("incomplete").toString()).contains("the rollout is incomplete");
  }

  @Test
  void theJobsOfAnAppliedJobSetDoNotReplaceItsPods() {
    String jobSet = object("jobset.x-k8s.io/v1alpha2", "JobSet",
        "replicatedJobs: [{name: a, template: {spec: {parallelism: 3, template: CPU1}}}]");
    String owner = "ownerReferences: [{apiVersion: jobset.x-k8s.io/v1alpha2, kind: JobSet, name: x, uid: x, controller: true}]";
    String labels = "jobset.sigs.k8s.io/jobset-name: x, jobset.sigs.k8s.io/replicatedjob-name: a";
    String ofJob = "apiVersion: batch/v1, kind: Job, name: x-a-0, uid: j";
    String dump = live(jobSet) + pod("p1", 1, labels, ofJob) + pod("p2", 1, labels, ofJob)
        + object("batch/v1", "Job", "parallelism: 3, template: CPU1").replace("{name: x}", "{name: x-a-0, uid: j, " + owner + "}");

    assertThat(used(simulate(dump))).isEqualTo("3 pods, 3 CPU");
    assertThat(used(apply(dump, jobSet.replace("parallelism: 3", "parallelism: 1")))).isEqualTo("1 pods, 1 CPU");
  }

  @Test
  void theRestartOfAJobSetFromADumpIsAGuess() {
    String owner = "ownerReferences: [{apiVersion: jobset.x-k8s.io/v1alpha2, kind: JobSet, name: x, uid: x, controller: true}]";
    String dump = object("batch/v1", "Job", "backoffLimit: 0, template: CPU1").replace("{name: x}", "{name: x-a-0, uid: j, " + owner + "}")
        + pod("p1", 1, "jobset.sigs.k8s.io/jobset-name: x", "apiVersion: batch/v1, kind: Job, name: x-a-0, uid: j");

    assertThat(simulate(dump).get("guesses")).isNullOrEmpty();
    assertThat(simulate(dump, "--drain=n1").get("guesses").toString()).contains("JobSet default/x", "the real JobSet fails or restarts");
  }

  @Test
  void elasticWorkersCountForTheAnnotatedMinimum() {
    String job = object("kubeflow.org/v1", "PyTorchJob",
        "elasticPolicy: {minReplicas: 1}, pytorchReplicaSpecs: {Master: {template: CPU1}, Worker: {replicas: 2, template: CPU1}}")
        .replace("{name: x}", "{name: x, annotations: {kai.scheduler/batch-min-member: '3'}}");

    assertThat(used(simulate(job))).isEqualTo("3 pods, 3 CPU");
  }

  @Tag("slow")
  @Test
  void aLeaderWorkerSetScalesByWholeGroups() {
    String set = leaderWorkerSet("replicas: 2, leaderWorkerTemplate: {size: 2, workerTemplate: CPU1}");
    StringBuilder dump = new StringBuilder(live(set));
    for (String name : List.of("x-0", "x-1", "x-0-1", "x-1-1")) {
      String labels = "leaderworkerset.sigs.k8s.io/name: x, leaderworkerset.sigs.k8s.io/worker-index: '"
          + (name.length() > 3 ? 1 : 0) + "'";
      String owner = name.substring(0, name.length() - 2);
      dump.append(pod(name, 1, labels, "apiVersion: apps/v1, kind: StatefulSet, name: " + owner + ", uid: set-" + owner));
    }

    assertThat(changes(apply(dump.toString(), set))).isEmpty();
    assertThat(changes(apply(dump.toString(), set.replace("replicas: 2", "replicas: 1")))).containsExactly("removed", "removed");
    assertThat(used(apply(dump.toString(), set.replace("cpu: 1", "cpu: 3")))).isEqualTo("4 pods, 12 CPU");
  }

  @Test
  void aLeaderWorkerSetThatShrinksLosesItsLastGroup() {
    String set = leaderWorkerSet("replicas: 11, leaderWorkerTemplate: {size: 2, workerTemplate: CPU1}");
    StringBuilder dump = new StringBuilder(live(set));
    for (int group = 0; group < 11; group++) {
      String labels =
          "KEY/name: x, KEY/group-index: '%d', KEY/worker-index: ".formatted(group).replace("KEY", "leaderworkerset.sigs.k8s.io");
      dump.append(pod("x-" + group, 1, labels + "'0'", "apiVersion: apps/v1, kind: StatefulSet, name: x, uid: set"));
      dump.append(
          pod("x-" + group + "-1", 1, labels + "'1'", "apiVersion: apps/v1, kind: StatefulSet, name: x-%d, uid: s%<d".formatted(group)));
    }

    JsonNode report = apply(dump.toString(), set.replace("replicas: 11", "replicas: 10"));

    assertThat(report.at("/changes/pods").findValuesAsString("pod")).containsExactlyInAnyOrder("x-10", "x-10-1");
  }

  @Test
  void replicasThatAnAutoscalerHasSetSurviveAManifestWithoutThem() {
    String rollout = object("argoproj.io/v1alpha1", "Rollout", "selector: {matchLabels: {app: x}}, template: CPU1");
    String knative = object("serving.knative.dev/v1", "Service", "template: CPU1");
    String owner = "apiVersion: example.com/v1, kind: Revision, name: r, uid: r";

    String scaled = live(rollout).replace("selector:", "replicas: 2, selector:");
    assertThat(changes(apply(scaled + pod("a", 1, "app: x", owner) + pod("b", 1, "app: x", owner), rollout))).isEmpty();
    assertThat(changes(apply(live(knative) + pod("a", 1, "serving.knative.dev/service: x", owner), knative))).isEmpty();
  }

  @Test
  void groupsOfARuleWithoutLabelsShareTheObjectsPods() {
    String job = object("kubeflow.org/v1", "TFJob", "tfReplicaSpecs: {Chief: {template: CPU1}, Worker: {replicas: 2, template: CPU2}}");
    String owner = "apiVersion: kubeflow.org/v1, kind: TFJob, name: x, uid: x";
    String dump = live(job) + pod("a", 2, "", owner) + pod("b", 1, "", owner) + pod("c", 2, "", owner);
    String rules = "--workload-rules=../examples/config/workload-rules.yaml";
    String smaller = new WhatIf(folder).file("change.yaml", job.replace("replicas: 2", "replicas: 1"));

    assertThat(used(simulate(dump, rules))).isEqualTo("3 pods, 5 CPU");
    assertThat(used(simulate(dump, rules, "--apply", smaller))).isEqualTo("2 pods, 3 CPU");
  }

  @Test
  void thePodsOfADeploymentWithTheSameLabelsAreNotAdopted() {
    String rollout = object("argoproj.io/v1alpha1", "Rollout", "selector: {matchLabels: {app: web}}, template: CPU2");
    String dump = WhatIf.workload("ReplicaSet", "web", "")
        + pod("a", 1, "app: web", "apiVersion: apps/v1, kind: ReplicaSet, name: web, uid: w");

    assertThat(used(apply(dump, rollout))).isEqualTo("2 pods, 3 CPU");
  }
}
