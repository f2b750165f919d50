package io.berth.app.internal.simulate.workloads;

import static io.berth.app.internal.simulate.WhatIf.budget;
import static io.berth.app.internal.simulate.WhatIf.node;
import static io.berth.app.internal.simulate.WhatIf.podEvents;
import static io.berth.app.internal.simulate.WhatIf.workload;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Cases;
import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.WhatIf;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The reactions of controllers to new, drained and lost nodes, and to pods that end. */
class ControllersScenarioTest {
  private final WhatIf run;

  ControllersScenarioTest(@TempDir Path folder) {
    run = new WhatIf(folder);
  }

  /** Returns a step that adds the node {@code n2}, after the first pods have been placed on {@code n1}. */
  private String secondNode(int cpu) {
    return "at: 1s, create: " + run.file("n2.yaml", node("n2", cpu));
  }

  private static String runningPod(String name, String node, String ownerApi, String ownerKind) {
    return """
        apiVersion: v1
        kind: Pod
        metadata: {name: %s, generateName: w-, labels: {app: w}, ownerReferences: [{apiVersion: %s, kind: %s, name: w, controller: true}]}
        spec: {nodeName: %s, containers: [{name: c, image: x}]}
        ---
        """.formatted(name, ownerApi, ownerKind, node);
  }

  @Test
  void aBudgetWithoutDisruptionsBlocksTheDrain() {
    Ran ran = Cases.simulate("drain-against-a-budget", "in.yaml", "--script", "drain.yaml", "--timeline");

    assertThat(ran.out()).contains("node n1 cannot be drained: budget db allows no disruption (2 healthy, 2 required)\n");
    assertThat(podEvents(ran)).isEmpty();
  }

  @Test
  void aDrainedPodOfACompleteDumpIsReplacedWithoutAWarning() {
    Ran ran = Cases.simulate("drained-pods-were-not-in-the-input", "cluster.yaml", "--script", "drain.yaml");

    assertThat(ran.err()).isEmpty();
    assertThat(ran.out()).startsWith("Drains\nnode n1 is drained\n").containsPattern("web-5d8c7-\\w{5}  n2");
  }

  @Test
  void aNewNodeGetsItsDaemonSetPodFirst() {
    assertThat(Cases.simulate("new-node-gets-no-daemonset-pod", "in.yaml", "--script", "add.yaml").out())
        .contains("agent-47hj4  n1", "Pending\ndefault/big\n", "n1, n2: Insufficient cpu")
        .endsWith("3 pods to place on 2 nodes beside 0 running: 2 placed, 1 pending\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"maxUnavailable: 1", "minAvailable: 2", "minAvailable: 50%"})
  void aBudgetCountsDownAndRecoversWhileReplacementsFit(String limit) {
    String cluster = node("n1", 4) + workload("Deployment", "w", "replicas: 3") + budget("b", "w", limit);

    Ran roomy = run.script(cluster, secondNode(3), "at: 10s, drain: n1");
    Ran tight = run.script(cluster, secondNode(1), "at: 10s, drain: n1");

    assertThat(podEvents(roomy)).containsExactly("10s +w", "15s +w", "20s +w", "40s -w", "45s -w", "50s -w");
    assertThat(roomy.out()).contains("node n1 is drained");
    assertThat(tight.out()).contains("node n1 cannot be drained: budget b allows no disruption").endsWith("2 placed, 1 pending\n");
  }

  @Test
  void aDrainWarnsOfTheBarePodsThatItEvicts() {
    String cluster = node("n1", 4) + """
        {apiVersion: v1, kind: Pod, metadata: {name: bare, labels: {app: w}}, spec: {nodeName: n1, containers: [{name: c, image: x}]},
          status: {phase: Running, conditions: [{type: Ready, status: 'True'}]}}
        ---
        """;

    assertThat(run.script(cluster, "at: 1s, drain: n1").err()).contains("a drain evicted default/bare", "--force");
    assertThat(run.script(cluster + budget("b", "w", "minAvailable: 1"), "at: 1s, drain: n1").err()).doesNotContain("evicted");
  }

  @Test
  void overlappingBudgetsAreNamed() {
    String budgets = budget("a", "w", "maxUnavailable: 1") + budget("b", "w", "maxUnavailable: 1");

    assertThat(run.script(node("n1", 4) + workload("Deployment", "w", "") + budgets, "at: 1s, drain: n1").out())
        .contains("node n1 cannot be drained: budgets a and b cover the same pod");
  }

  @Test
  void aDrainKeepsDaemonSetPodsAndEvictsAToleratingPodOnce() {
    String tolerant = workload("Deployment", "w", "").replace("containers:", "tolerations: [{operator: Exists}], containers:");

    Ran ran = run.script(node("n1", 4) + workload("DaemonSet", "d", "") + tolerant, "at: 1s, drain: n1");

    assertThat(podEvents(ran)).containsExactly("1s +w", "31s -w");
  }

  @Test
  void podsOfAnUnknownControllerAreDrainedWithinTheirBudget() {
    String pods = runningPod("a", "n1", "example.com/v1", "Herd") + runningPod("b", "n1", "example.com/v1", "Herd");

    Ran ran = run.script(node("n1", 4) + node("n2", 4) + pods + budget("b", "w", "maxUnavailable: 1"), "at: 1s, drain: n1");

    assertThat(podEvents(ran)).containsExactly("1s +w", "6s +w", "31s -a", "36s -b");
  }

  @Test
  void podsOfALostNodeAreReplacedWhenTheirTolerationEnds() {
    String toleration = "tolerations: [{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 60}],";
    String quick = workload("Deployment", "q", "").replace("containers:", toleration + " containers:");
    String cluster = node("n1", 4) + quick + workload("Deployment", "w", "") + workload("StatefulSet", "db", "");

    Ran lost = run.script(cluster, secondNode(4), "at: 1m, lose: n1");

    assertThat(podEvents(lost)).containsExactly("2m +q", "6m +w");
    assertThat(lost.out()).contains("StatefulSet default/db: waits for db-0 to terminate on node n1").containsPattern("w-\\S+ bound to n2");
    assertThat(podEvents(run.script(cluster, secondNode(4), "at: 1m, lose: n1", "at: 9m, delete: node/n1"))).endsWith("9m +db-0");
    assertThat(podEvents(run.script(cluster, secondNode(4), "at: 1m, lose: n1", "at: 9m, recover: n1"))).endsWith("9m30s +db-0");
    assertThat(podEvents(run.script(cluster, secondNode(4), "at: 1m, lose: n1", "at: 90s, recover: n1"))).isEmpty();
  }

  @Test
  void aLostNodeStaysLostBesideResizingKubelets() {
    String cluster = node("n1", 4) + workload("Deployment", "w", "");

    Ran ran = run.script(cluster, secondNode(4), "at: 2s, resize: pod/w-*, requests: {cpu: 2}", "at: 1m, lose: n1");

    assertThat(podEvents(ran)).containsExactly("6m +w");
  }

  @Test
  void aReturningNodeGetsItsDaemonSetPod() {
    String agent = workload("DaemonSet", "d", "");
    run.file("agent.yaml", agent);
    run.file("n1.yaml", node("n1", 4));

    assertThat(podEvents(run.script(node("n1", 4), "at: 1s, lose: n1", "at: 2s, create: agent.yaml", "at: 3s, recover: n1")))
        .containsExactly("3s +d");
    assertThat(podEvents(run.script(node("n1", 4) + agent, "at: 1s, delete: node/n1", "at: 2s, create: n1.yaml")))
        .containsExactly("1s -d", "2s +d");
  }

  @Test
  void aDaemonSetFollowsTheLabelsOfNodes() {
    String agent = workload("DaemonSet", "d", "").replace("containers:", "nodeSelector: {disk: ssd}, containers:");
    String relabel = "patch: node/n1, with: {metadata: {labels: {disk: ";

    Ran ran = run.script(node("n1", 4) + agent, "at: 1s, " + relabel + "ssd}}}", "at: 2s, " + relabel + "hdd}}}");

    assertThat(podEvents(ran)).containsExactly("1s +d", "32s -d");
  }

  @Test
  void aJobContinuesUntilAllIndexesHaveSucceeded() {
    String job = workload("Job", "j", "completions: 3, parallelism: 2, completionMode: Indexed");

    Ran ran = run.script(node("n1", 4) + job, "at: 1s, finish: pod/j-0-*", "at: 2s, finish: pod/j-1-*, phase: Failed",
        "at: 1m, finish: pod/j-*");

    assertThat(podEvents(ran)).containsExactly("1s +j-2", "12s +j-1");
  }

  @Test
  void anEvictionFailsAJobUnlessItsPolicyIgnoresDisruptions() {
    String ignore = ", podFailurePolicy: {rules: [{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}]}";

    Ran strict = run.script(node("n1", 4) + workload("Job", "j", "backoffLimit: 0"), "at: 1s, drain: n1");
    Ran lenient = run.script(node("n1", 4) + workload("Job", "j", "backoffLimit: 0" + ignore), "at: 1s, drain: n1");

    assertThat(podEvents(strict)).containsExactly("31s -j");
    assertThat(strict.out()).contains("Job default/j: has failed: more pods failed or were evicted");
    assertThat(podEvents(lenient)).containsExactly("31s -j", "41s +j");
  }

  @Test
  void anOrderedStatefulSetWaitsForItsPendingPod() {
    String cluster = node("n1", 1) + workload("StatefulSet", "db", "replicas: 4");

    assertThat(run.simulate(cluster, "--explain", "db-3").out()).contains("default/db: has 2 of 4 pods, and waits for db-1 to be ready");
    assertThat(run.script(cluster, "at: 1s, delete: pod/db-3").err()).contains("the step is skipped");
    assertThat(run.simulate(cluster.replace("replicas", "podManagementPolicy: Parallel, replicas")).out()).endsWith("3 pending\n");
  }

  @Test
  void podsOnNodesOutsideTheInputCountForTheirWorkload() {
    String cluster = node("n1", 4) + workload("ReplicaSet", "w", "replicas: 2") + runningPod("a", "elsewhere", "apps/v1", "ReplicaSet");

    assertThat(run.simulate(cluster).out()).contains("1 pod to place");
  }

  @Test
  void refusedPodsAreReportedAndCreatedOnceTheCauseIsGone() {
    String cluster = node("n1", 4) + workload("Deployment", "w", "").replace("containers:", "priorityClassName: high, containers:");

    assertThat(run.simulate(cluster).out()).containsPattern("Deployment default/w: cannot create pods: .*no PriorityClass with name high");
    assertThat(run.apply(cluster, "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 9}").out())
        .contains("Pods: 1 added\n").doesNotContain("Incomplete");
  }

  @Test
  void aTemplatePinnedToAnEvictingNodeDoesNotLoopForEver() {
    String tainted = node("n1", 4).replace("status:", "spec: {taints: [{key: k, effect: NoExecute}]}, status:");

    assertThat(run.simulate(tainted + workload("Deployment", "w", "").replace("containers:", "nodeName: n1, containers:")).out())
        .contains("its pods are removed again and again");
  }

  @Test
  void aGeneratedNameKeepsWorkingAfterItsPodWasReplacedOrRolledOut() {
    String web = workload("Deployment", "web", "");
    String delete = "delete: pod/web-n5qxlhkvp-nkg8r";
    run.file("next.yaml", web.replace("app:1", "app:2"));

    Ran replaced = run.script(node("n1", 4) + web, "at: 1s, " + delete, "at: 2s, " + delete);
    Ran rolled = run.script(node("n1", 4) + web, "at: 1s, apply: next.yaml", "at: 1m, " + delete);

    assertThat(podEvents(replaced)).containsExactly("1s -web", "1s +web", "2s -web", "2s +web");
    assertThat(replaced.err()).isEmpty();
    assertThat(podEvents(rolled)).endsWith("1m -web", "1m +web");
    assertThat(rolled.err()).contains("so the step applies to web-");
  }
}
