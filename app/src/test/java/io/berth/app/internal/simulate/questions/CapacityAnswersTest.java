package io.berth.app.internal.simulate.questions;

import static io.berth.app.internal.simulate.WhatIf.node;
import static io.berth.app.internal.simulate.WhatIf.workload;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Cases;
import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.WhatIf;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Capacity questions during rollouts, for nodes with passing taints, and for pods that differ from their template. */
class CapacityAnswersTest {
  @TempDir Path folder;

  private Ran simulate(String cluster, String... options) {
    return new WhatIf(folder).simulate(cluster, options);
  }

  private static String read(String name, String file) throws IOException {
    return Files.readString(Cases.folder(name).resolve(file));
  }

  @Tag("slow")
  @Test
  void anOldPodThatARolloutDeletesIsNoLossOfADrainOrAZone() {
    Ran drain = Cases.simulate("drain-during-stuck-rollout", "in.yaml", "--drain", "n2");

    assertThat(drain.out()).startsWith("1 of 1 node can be drained");
    assertThat(drain.err()).contains("Pod shop/api-new-a: is not ready; its replacement is assumed to become ready");
    assertThat(Cases.simulate("drain-during-stuck-rollout", "in.yaml", "--lose-zone", "kubernetes.io/hostname=n2").out())
        .contains("1 pod moved, 0 pending, 0 not replaced");
  }

  @Test
  void aRolloutDoesNotExcuseADeploymentThatLosesItsLastPod() throws IOException {
    String quota = "{apiVersion: v1, kind: ResourceQuota, metadata: {name: q, namespace: shop}, spec: {hard: {pods: 0}}}\n---\n";

    Ran ran = simulate(quota + read("drain-during-stuck-rollout", "in.yaml"), "--drain", "n1,n2");

    assertThat(ran.out()).contains("would not be replaced", "exceeded quota").doesNotStartWith("2 of 2");
  }

  @Test
  void theSurgePodOfARolloutNeedsANode() {
    assertThat(Cases.simulate("nodes-needed-rollout", "cluster.yaml", "--apply", "new.yaml", "--nodes-needed", "n1").out())
        .startsWith("1 more node like n1 is needed");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({
    "startup-taint.cluster-autoscaler.kubernetes.io/cni, 2 more nodes",
    "status-taint.cluster-autoscaler.kubernetes.io/busy, 2 more nodes",
    "ignore-taint.cluster-autoscaler.kubernetes.io/cni, 2 more nodes",
    "cloud.google.com/impending-node-termination, 2 more nodes",
    "karpenter.sh/unregistered, 2 more nodes",
    "node.cilium.io/agent-not-ready, 2 more nodes",
    "example.com/dedicated, Nodes like n1 would take no"})
  void newNodesLoseOnlyPassingTaints(String taint, String answer) throws IOException {
    String cluster = read("nodes-needed-taint", "cluster.yaml").replace("startup-taint.cluster-autoscaler.kubernetes.io/cni", taint);

    assertThat(simulate(cluster, "--nodes-needed", "n1").out()).startsWith(answer);
  }

  @Test
  void theTemplateCountsWhereAPodWasResized() {
    String warning = "ReplicaSet default/jvm: its pod jvm-1 differs from its template in the cpu request of container main";
    Ran headroom = Cases.simulate("resized-capacity", "cluster.yaml", "--headroom", "jvm");
    Ran drain = Cases.simulate("resized-capacity", "cluster.yaml", "--drain", "n1");

    assertThat(headroom.out()).startsWith("There is room for 1 more replica ");
    assertThat(headroom.err()).contains(warning);
    assertThat(drain.out()).startsWith("0 of 1 node");
    assertThat(drain.err()).contains(warning);
    assertThat(Cases.simulate("resized-capacity", "cluster.yaml", "--headroom", "web").err()).doesNotContain("differs");
  }

  @Test
  void headroomKeepsATolerationThatAdmissionHasAdded() throws IOException {
    String cluster = read("resized-capacity", "cluster.yaml")
        .replace("metadata: {name: n1}\n", "metadata: {name: n1}\nspec: {taints: [{key: gpu, effect: NoSchedule}]}\n")
        .replace("  nodeName: n1\n", "  nodeName: n1\n  tolerations: [{key: gpu, operator: Exists}]\n");

    assertThat(simulate(cluster, "--headroom", "jvm").out()).startsWith("There is room for 1 more replica ");
  }

  @Test
  void headroomOfAStalledUpdateIsThatOfTheNewTemplate() {
    String set = workload("StatefulSet", "db", "updateStrategy: {type: OnDelete}");
    String pinned = set.replace("spec: {containers", "spec: {nodeSelector: {kubernetes.io/hostname: n1}, containers");
    String change = new WhatIf(folder).file("change.yaml", set);

    assertThat(simulate(node("n1", 2) + node("n2", 4) + pinned, "--apply", change, "--headroom", "db").out())
        .startsWith("There is room for 5 more replicas");
  }

  @Test
  void aSuspendedJobIsNamedByEachCommand() {
    String warning = "Job default/train: no pods, since the Job is suspended";

    assertThat(Cases.simulate("suspended-without-a-word", "in.yaml").err()).contains(warning);
    assertThat(Cases.simulate("suspended-without-a-word", "in.yaml", "--nodes-needed", "gpu-1").err()).contains(warning);
    assertThat(Ran.berth("plan", Cases.folder("suspended-without-a-word").resolve("in.yaml").toString()).err()).contains(warning);
  }

  @Test
  void workloadsWithoutReplicasOrNodesAreNamedUnlessTheyHadPods() {
    String agent = workload("DaemonSet", "agent", "").replace("spec: {containers", "spec: {nodeSelector: {a: b}, containers");
    String idle = workload("Deployment", "a", "replicas: 0") + workload("StatefulSet", "b", "replicas: 0");

    assertThat(simulate(node("n1", 2) + agent + idle).err())
        .contains("DaemonSet default/agent: no pods, since the selector", "Deployment default/a, StatefulSet default/b: no pods");
    assertThat(new WhatIf(folder).apply(node("n1", 2) + workload("Deployment", "a", ""), workload("Deployment", "a", "replicas: 0")).err())
        .isEmpty();
  }

  @Test
  void aMissingObjectIsNamedWithItsNamespaceAndItsNamesake() {
    Ran ran = simulate(node("n1", 2) + """
        {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data},
          spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
        ---
        {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: gpu},
          spec: {spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu}}]}}}}
        ---
        {apiVersion: v1, kind: Pod, metadata: {name: a, namespace: shop},
          spec: {containers: [{name: c, image: i}], volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]}}
        ---
        {apiVersion: v1, kind: Pod, metadata: {name: b, namespace: shop}, spec: {containers: [{name: c, image: i}],
          resourceClaims: [{name: x, resourceClaimTemplateName: gpu}, {name: z, resourceClaimName: shared}]}}
        """);

    assertThat(ran.out()).as(ran.err()).contains(
        "persistentvolumeclaim \"data\" not found in namespace shop (there is one in namespace default)",
        "there is no claim template gpu in namespace shop (there is one in namespace default)",
        "there is no claim shared in namespace shop\n");
  }

  @Test
  void aMissingPodGroupIsFoundInAnotherNamespace() {
    Ran ran = simulate(node("n1", 2) + """
        {apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: g}, spec: {minMember: 1, queue: q}}
        ---
        {apiVersion: v1, kind: Pod, metadata: {name: a, namespace: shop, annotations: {pod-group-name: g}},
          spec: {schedulerName: kai-scheduler, containers: [{name: c, image: i}]}}
        """, "--config", "../examples/config/queues.yaml");

    assertThat(ran.out()).contains("PodGroup shop/g does not exist (there is one in namespace default)");
  }

  @Test
  void aQuestionOrAStepInTheWrongNamespaceNamesTheRightOne() {
    String cluster = node("n1", 2) + workload("Deployment", "web", "");
    String script = new WhatIf(folder).file("script.yaml", "- {at: 1s, scale: deployment/shop/web, replicas: 2}");

    assertThat(simulate(cluster, "--headroom", "shop/web").err()).contains("the input has deployment/default/web");
    assertThat(simulate(cluster, "--script", script).err()).contains("no deployment/shop/web (there is one in namespace default)");
  }

  static Stream<Arguments> refusedChanges() {
    String job = workload("Job", "j", "completions: 2, suspend: true");
    String priority = "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: p}, value: 1}";
    return Stream.of(
        Arguments.of(job, job.replace("completions: 2", "completions: 3"), "spec.completions: is immutable"),
        Arguments.of(job, job.replace("app:1", "app:2"), "spec.template: is immutable"),
        Arguments.of(priority, priority.replace("value:", "preemptionPolicy: Never, value:"), "preemptionPolicy: is immutable"),
        Arguments.of(workload("StatefulSet", "s", ""), workload("StatefulSet", "s", "updateStrategy: {type: OnDelete}"),
            "spec.updateStrategy.rollingUpdate: is kept"));
  }

  @ParameterizedTest
  @MethodSource("refusedChanges")
  void applyFailsWhereKubectlWould(String live, String change, String error) {
    Ran ran = new WhatIf(folder).apply(node("n1", 2) + live, change);

    assertThat(ran.err()).contains(error);
    assertThat(ran.status()).isEqualTo(2);
  }

  @Test
  void applyAcceptsWhatASuspendedJobAndAClearedStrategyAllow() {
    String job = workload("Job", "j", "suspend: true");
    Ran ran = new WhatIf(folder).apply(node("n1", 4) + job + workload("StatefulSet", "s", ""),
        job.replace("cpu: 1", "cpu: 2").replace("spec: {containers", "spec: {nodeSelector: {a: b}, containers")
            + workload("StatefulSet", "s", "updateStrategy: {type: OnDelete, rollingUpdate: null}"));

    assertThat(ran.out()).as(ran.err()).contains("configured: Job default/j, StatefulSet default/s");
  }
}
