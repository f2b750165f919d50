package io.berth.app.internal.simulate.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WorkloadRulesTest {
  private static final String NODE =
      "{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: 99, memory: 99Gi, pods: 99, a.io/gpu: 8}}}\n---\n";
  private static final String TEMPLATE = "{spec: {restartPolicy: Never, containers: [{name: c, image: i, resources: {limits: {cpu: 1}}}]}}";

  @TempDir Path folder;
  private int files;

  private String file(String text) throws IOException {
    return Files.writeString(folder.resolve(files++ + ".yaml"), text.replace("TEMPLATE", TEMPLATE)).toString();
  }

  private Ran simulate(String objects, String... options) throws IOException {
    return Ran.berth(Stream.concat(Stream.of("simulate", file(NODE + objects)), Stream.of(options)).toArray(String[]::new));
  }

  private static String object(String apiVersion, String kind, String spec) {
    return "{apiVersion: " + apiVersion + ", kind: " + kind + ", metadata: {name: x}, spec: {" + spec + "}}\n---\n";
  }

  private static String ray(String workers) {
    return object("ray.io/v1", "RayCluster", "headGroupSpec: {template: TEMPLATE}"
        + (workers.isEmpty() ? "" : ", workerGroupSpecs: [{groupName: g, template: TEMPLATE, " + workers + "}]"));
  }

  private static String jobSet(String replicas, String annotations) {
    return object("jobset.x-k8s.io/v1alpha2", "JobSet", "replicatedJobs: [{name: w, replicas: " + replicas
        + ", template: {metadata: {annotations: {" + annotations + "}}, spec: {template: TEMPLATE}}}]");
  }

  private static void assertRequested(Ran ran, String resource, String amount) {
    assertThat(ran.out()).as(ran.err()).containsPattern("(?m)^" + resource + " .*\\) +" + Pattern.quote(amount) + " \\(\\S+\\)$");
  }

  @Test
  void rayWorkersAreClampedAndMultipliedByTheirHosts() throws IOException {
    Ran ran = simulate(ray("replicas: 9, maxReplicas: 3, numOfHosts: 2").replace("headGroup", "enableInTreeAutoscaling: true, headGroup"));
    assertThat(ran.err()).isEmpty();
    assertThat(ran.out()).contains("x-head-", "x-g-worker-");
    assertRequested(ran, "cpu", "7.5");
  }

  @Test
  void volcanoTasksAskForVolcano() throws IOException {
    String job = object("batch.volcano.sh/v1alpha1", "Job", "tasks: [{name: ps, replicas: 1, template: TEMPLATE}, "
        + "{replicas: 2, template: TEMPLATE}]");
    assertThat(simulate(job).out()).contains("asks for the scheduler \"volcano\"");
    assertThat(simulate(job, "--scheduler-name", "volcano").out()).contains("x-ps-", "x-default1-", "3 placed");
  }

  @Test
  void sparkPodsRequestHeapAndOverhead() throws IOException {
    Ran ran = simulate(object("sparkoperator.k8s.io/v1beta2", "SparkApplication", """
        type: Python, sparkConf: {spark.executor.cores: '2'}, driver: {coreRequest: 500m, memory: 640m},
          executor: {instances: 3, memory: 5g, gpu: {name: a.io/gpu, quantity: 2}}"""));
    assertRequested(ran, "cpu", "6.5");
    assertRequested(ran, "memory", "22Gi"); // 640 + 384 MiB, and three times 5 + 2 GiB
    assertRequested(ran, "a.io/gpu", "6");
  }

  @Test
  void sparkExecutorsComeFromTheConfigurationOrDynamicAllocation() throws IOException {
    String spark = object("sparkoperator.k8s.io/v1beta2", "SparkApplication",
        "type: Scala, sparkConf: {spark.executor.instances: '2'}, driver: {cores: 3}, executor: {}");
    assertRequested(simulate(spark), "cpu", "5");
    assertRequested(simulate(spark.replace("type:", "dynamicAllocation: {enabled: true, minExecutors: 4}, type:")), "cpu", "7");
  }

  @Test
  void sparkConfSetsDynamicAllocationAndNodeSelectors() throws IOException {
    String spark = object("sparkoperator.k8s.io/v1beta2", "SparkApplication", """
        type: Scala, driver: {}, executor: {},
          sparkConf: {spark.dynamicAllocation.enabled: 'true', spark.dynamicAllocation.minExecutors: '4', KEY: absent}""");
    assertRequested(simulate(spark), "pods", "5");
    assertRequested(simulate(spark.replace("KEY", "spark.kubernetes.executor.node.selector.a.io/pool")), "pods", "1");
    assertRequested(simulate(spark.replace("KEY", "spark.kubernetes.node.selector.pool")), "pods", "0");
  }

  @Test
  void rolloutsAndKnativeServicesHaveTheirReplicas() throws IOException {
    Ran ran = simulate(object("argoproj.io/v1alpha1", "Rollout", "replicas: 2, template: TEMPLATE")
        + object("serving.knative.dev/v1", "Service", """
            template: {metadata: {annotations: {autoscaling.knative.dev/min-scale: '4'}},
              spec: {containerConcurrency: 5, containers: [{image: i}]}}"""));
    assertThat(ran.err()).doesNotContain("unknown field");
    assertRequested(ran, "pods", "6");
    assertRequested(ran, "cpu", "2.1");
  }

  @Test
  void unknownFieldOfAPodTemplateIsAGuessUnlessTheObjectHasAUid() throws IOException {
    String right = jobSet("2", "kai.scheduler/topology: racks");
    String wrong = right.replace("TEMPLATE", TEMPLATE.replace("limits", "limit"));
    String live = wrong.replace("{name: x}", "{name: x, uid: u}");
    String warning = "JobSet default/x: group w-0: template.spec.containers[0].resources.limit: unknown field; it is ignored";
    for (Ran ran : List.of(simulate(wrong), simulate("", "--apply", file(wrong)), simulate(right, "--apply", file(wrong)))) {
      assertThat(ran.out()).as(ran.err()).contains("Guessed or left out").containsOnlyOnce(warning).doesNotContain("times;");
    }
    for (Ran ran : List.of(simulate(live), simulate(live, "--apply", file(object("jobset.x-k8s.io/v1alpha2", "JobSet", ""))))) {
      assertThat(ran.err()).containsOnlyOnce(warning);
      assertThat(ran.out()).doesNotContain("unknown field");
    }
  }

  @Test
  void quotedNumberIsNamedWithoutTheOverloadsOfCel() throws IOException {
    String rollout = object("argoproj.io/v1alpha1", "Rollout", "replicas: '2', template: TEMPLATE");
    Ran ran = simulate("", "--apply", file(ray("replicas: '4'") + jobSet("'2'", "kai.scheduler/topology: racks") + rollout));
    assertThat(ran.out()).as(ran.err()).doesNotContain("overload")
        .contains("a field has the wrong type for 'math.@max'; it may be spec.workerGroupSpecs[0].replicas, which is in quotes; correct it",
            "it may be spec.replicatedJobs[0].replicas, which is in quotes", "it may be spec.replicas, which is in quotes");
  }

  @Test
  void unknownFieldIsOnlyAWarningIfAUsersRuleYieldsIt() throws IOException {
    String rules =
        file("rules: [{group: example.com, versions: [v1], kind: Model, pods: [{replicas: '1', template: \"{'spec': spec}\"}]}]");
    String model = object("example.com/v1", "Model", "minReplicas: 1, containers: [{name: main, image: app}]");
    Ran ran = simulate(model, "--workload-rules", rules);
    assertThat(ran.err()).contains("template.spec.minReplicas: unknown field");
    assertThat(ran.out()).contains("1 placed").doesNotContain("unknown field");
  }

  @Test
  void workloadWithoutPodsGetsNoAdviceToCheckItsKind() throws IOException {
    for (String workload : List.of(jobSet("0", "kai.scheduler/topology: racks"), ray("replicas: '4'"))) {
      Ran ran = simulate("", "--apply", file(workload));
      assertThat(ran.err()).containsPattern("default/x: (no pods|is left out)");
      assertThat(ran.out()).doesNotContain("apiVersion");
    }
  }

  @Test
  void changesNameTheWorkloadInTextAndItsDeploymentsInJson() throws IOException {
    String two = ray("replicas: 2");
    assertThat(simulate("", "--apply", file(two)).out()).startsWith("Changes\ncreated: RayCluster default/x\n");
    assertThat(simulate(two, "--apply", file(two)).out()).startsWith("Changes\nunchanged: RayCluster default/x\n");
    assertThat(simulate(two, "--apply", file(ray("replicas: 3"))).out()).startsWith("Changes\nconfigured: RayCluster default/x\nCHANGE");
    assertThat(simulate("", "--apply", file(two), "-o", "json").out()).contains("Deployment default/x-head");
  }

  @Test
  void mistakesInTheTopologyAnnotationsOfAJobTemplateAreGuesses() throws IOException {
    String config = file("""
        {apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, profiles: [{schedulerName: default-scheduler,
          plugins: {multiPoint: {enabled: [{name: QueueCapacity}, {name: KaiPodGroups}]}}}]}""");
    String racks = "{apiVersion: kai.scheduler/v1alpha1, kind: Topology, metadata: {name: racks}, spec: {levels: [{nodeLabel: r}]}}\n---\n";
    String right = "kai.scheduler/topology: racks, kai.scheduler/topology-preferred-placement: r";
    Map<String, String> warnings = Map.of(
        right.replace("preferred", "prefered"), "the annotation kai.scheduler/topology-prefered-placement is not known",
        "kai.scheduler/topology-required-placement: r", "the annotation kai.scheduler/topology-required-placement is ignored; name a",
        right.replace("racks", "rack"), "Topology rack does not exist");
    for (Map.Entry<String, String> each : warnings.entrySet()) {
      Ran ran = simulate(racks, "--config", config, "--apply", file(jobSet("2", each.getKey())));
      assertThat(ran.out()).as(ran.err()).containsOnlyOnce("JobSet default/x: " + each.getValue()).contains("2 placed");
    }
    assertThat(simulate(racks + jobSet("2", right), "--config", config).err()).doesNotContainIgnoringCase("topology");
    assertThat(simulate("", "--config", config, "--apply", file(racks + jobSet("2", right))).err()).doesNotContainIgnoringCase("topology");
  }

  @Test
  void applyScalesAndRemovesGroups() throws IOException {
    assertRequested(simulate(ray("replicas: 2"), "--apply", file(ray("replicas: 4"))), "pods", "5");
    assertRequested(simulate(ray("replicas: 2"), "--apply", file(ray(""))), "pods", "1");
  }

  @Test
  void podsOfADumpAreNotCountedTwice() throws IOException {
    Ran ran = simulate("""
        {apiVersion: v1, kind: Pod, metadata: {name: h, uid: h, labels: {ray.io/cluster: x, ray.io/node-type: head}},
          spec: {nodeName: n1, containers: [{name: c, image: i}]}}
        """, "--apply", file(ray("replicas: 2")));
    assertRequested(ran, "pods", "3");
    assertThat(ran.err()).contains("RayCluster default/x: is known only from its pods");
  }

  @Test
  void aDeploymentOfTheSameNameIsKept() throws IOException {
    String deployment = """
        {apiVersion: apps/v1, kind: Deployment, metadata: {name: x-head}, spec: {selector: {matchLabels: {a: b}},
          template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}}}
        """;
    assertRequested(simulate(ray("") + deployment), "pods", "2");
  }

  @Test
  void theGuidesRuleServesSimulateAndPlan() throws IOException {
    String rules = "../examples/config/workload-rules.yaml";
    assertThat(Files.readString(Path.of("../docs/reference/simulation.md"))).contains(Files.readString(Path.of(rules)));
    String job = object("kubeflow.org/v1", "TFJob",
        "tfReplicaSpecs: {Master: {template: TEMPLATE}, Worker: {replicas: 3, template: TEMPLATE}}");
    assertThat(simulate(job, "--workload-rules", rules).out()).contains("x-master-", "4 placed");
    assertThat(Ran.berth("plan", file(NODE + job), "--workload-rules", rules).out()).startsWith("4 of 4 pending pods");
  }

  @Test
  void anObjectThatDoesNotFitItsRuleIsLeftOutWithTheCause() throws IOException {
    Ran ran = simulate(object("argoproj.io/v1alpha1", "Rollout", "workloadRef: {name: web}")
        + object("sparkoperator.k8s.io/v1beta2", "SparkApplication", "type: Scala, driver: {memory: 1Gi}, executor: {}")
        + ray("").replace("TEMPLATE", TEMPLATE.replace("cpu: 1", "cpu: lots")));
    assertThat(ran.status()).isZero();
    assertThat(ran.err()).contains("Rollout default/x: is left out", "'template'", "invalid memory size 1Gi", "lots");
  }

  @Tag("slow")
  @Test
  void anExpressionThatCostsTooMuchLeavesItsObjectOut() throws IOException {
    String loops = "[0,1,2,3,4,5,6,7,8,9].map(x, ".repeat(9) + "1" + ")".repeat(9);
    String doubledText = "cel.bind(v, 'ab', " + "cel.bind(v, v + v, ".repeat(30) + "v" + ")".repeat(31);
    String doubledList = "cel.bind(v, [1], " + "cel.bind(v, [v, v], ".repeat(30) + "v" + ")".repeat(31);
    String squared = "cel.bind(v, 'aaaaaaaaaaaaaaaaaaaa', " + "cel.bind(v, v.replace('a', v), ".repeat(3) + "v" + ")".repeat(4);
    for (String costly : new String[] {loops, doubledText, doubledList, squared}) {
      String rules = "rules: [{group: a.b, versions: [v1], kind: A, pods: [{template: spec.t, replicas: \"size(" + costly + ")\"}]}]";
      Ran ran = simulate(object("a.b/v1", "A", "t: TEMPLATE"), "--workload-rules", file(rules));
      assertThat(ran.err()).as(costly).contains("A default/x: is left out", "pods[0].replicas: takes more than 5 million steps");
    }
  }

  @Test
  void errorsInARuleFileNameTheirFields() throws IOException {
    Ran ran = simulate("", "--workload-rules", file("rules: [{kind: A, pods: [{name: head, replica: spec.size}]}]"));
    assertThat(ran.status()).isEqualTo(2);
    assertThat(ran.err()).contains("rules[0].kind", "rules[0].pods[0].template: is missing", "pods[0].replica", "pods[0].name: undeclared");
  }
}
