package io.berth.app.internal.simulate.questions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.Sample;
import io.berth.opsche.plan.Goal;
import io.berth.whatif.InvalidInputException;
import io.berth.whatif.PlanRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Plans and capacity answers for clusters that were saved in the middle of a change. Nodes have four CPUs unless stated. */
class UnderWayTest {

  private static final String TERMINATING = "deletionTimestamp: '2026-01-01T00:00:25Z', deletionGracePeriodSeconds: 30";
  private static final String YOUNG = "creationTimestamp: '2025-12-31T23:59:40Z'";
  private static final String OLD = "creationTimestamp: '2025-12-01T00:00:00Z'";
  private static final String NOT_READY = "node.kubernetes.io/not-ready";
  private static final String LEAVING = "ToBeDeletedByClusterAutoscaler";

  private final Sample cluster = new Sample().node("n1", "a").node("n2", "b");

  private void node(String name, String metadata, String taint) {
    cluster.add("{apiVersion: v1, kind: Node, metadata: {name: %s, %s}, spec: {taints: [%s]}, status: {allocatable: {cpu: 4, pods: 20}}}"
        .formatted(name, metadata, taint.isEmpty() ? "" : "{key: " + taint + ", effect: NoSchedule}"));
  }

  private void pod(String kind, String name, int cpu, String node, String metadata, String status) {
    cluster.add(withStatus(new Sample().owned(kind, name, cpu, "'" + node + "'"), status)
        .replace("controller: true}]", "controller: true}], " + metadata));
  }

  private static String withStatus(Sample object, String status) {
    return object.toString().replaceFirst("}$", ", status: {" + status + "}}");
  }

  private void replicas(String name, int cpu, String... nodes) {
    cluster.workload("ReplicaSet", name, "replicas: " + nodes.length, cpu, "");
    IntStream.range(0, nodes.length).forEach(i -> pod("ReplicaSet", name + "-" + i, cpu, nodes[i], "", ""));
  }

  private String plan(String... options) {
    Ran ran = cluster.run("plan", options);
    assertThat(ran.status()).as(ran.err()).isZero();
    return ran.out();
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"StatefulSet", "ended", "inferred", "Job", "ReplicaSet"})
  void noPlanTakesTheOnlyNodeOnWhichARestartingPodFits(String variant) {
    String kind = variant.equals("ended") || variant.equals("inferred") ? "StatefulSet" : variant;
    replicas("web", 3, "n1");
    if (kind.equals("Job")) {
      cluster.add(new Sample().workload(kind, "db", "podReplacementPolicy: Failed, manualSelector: true", 3, "restartPolicy: Never")
          .toString().replace("apps/v1", "batch/v1"));
    } else if (!variant.equals("inferred")) {
      cluster.workload(kind, "db", "replicas: 1", 3, "");
    }
    pod(kind, "db-0", 3, "n2", TERMINATING, variant.equals("ended") ? "phase: Failed" : "");

    assertThat(plan("--fewest-nodes")).startsWith("0 of 2").contains("it is needed for " + kind + " default/db");
    assertThat(plan("--empty=n2")).startsWith("0 of 1").contains("it is needed for " + kind + " default/db", "0 of 1 node can be drained");
  }

  @Test
  void theNodeOfAPodThatIsScaledDownCanBeRemoved() {
    cluster.workload("StatefulSet", "db", "replicas: 1", 3, "").owned("StatefulSet", "db-0", 3, "n1");
    pod("StatefulSet", "db-1", 3, "n2", TERMINATING, "");

    assertThat(plan("--fewest-nodes")).contains("Empty afterwards: n2", "comes true").doesNotContain("Guessed");
  }

  @Test
  void aPodThatHangsOrWhoseControllerIsUnknownIsAGuess() {
    pod("StrimziPodSet", "kafka-0", 1, "n1", TERMINATING, "");
    cluster.pod("old", 1, "deletionTimestamp: '2025-12-01T00:00:00Z'", "nodeName: n1");

    assertThat(List.of(plan("--fewest-nodes"), cluster.simulate("--drain=n2").out())).allSatisfy(out -> assertThat(out)
        .contains("kafka-0: is terminating, and no room is kept", "old: is still terminating after its grace period"));
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"ToBeDeletedByClusterAutoscaler, 0", "karpenter.sh/disrupted, 0", "'', 0", "DeletionCandidateOfClusterAutoscaler, 1"})
  void everyQuestionLeavesRoomForThePodsOfALeavingNode(String taint, int spare) {
    node("n3", taint.isEmpty() ? "deletionTimestamp: '2025-12-31T23:59:00Z'" : "", taint);
    replicas("web", 4, "n1", "n3");

    assertThat(plan("--fewest-nodes")).startsWith(spare + " of 3").doesNotContain("Guessed");
    assertThat(plan("--empty=n1")).startsWith(spare + " of 1");
    assertThat(cluster.simulate("--drain=n1").out()).startsWith(spare + " of 1").doesNotContain("Guessed");
    assertThat(cluster.simulate("--headroom=web").out()).startsWith("There is room for " + spare);
    assertThat(cluster.simulate("--lose-zone=a").out()).contains(1 - spare + " pending");
    assertThat(plan("--empty=n3")).startsWith("1 of 1").contains("1 of 1 node can be drained", "comes true");
  }

  @Tag("slow")
  @Test
  void aLeavingNodeCanBeCopiedAndABudgetThatBlocksItsRemovalIsAGuess() {
    node("n3", "", LEAVING);
    replicas("web", 4, "n1", "n2", "n3");
    assertThat(cluster.simulate("--nodes-needed=n3").out()).startsWith("1 more node like n3").doesNotContain("Guessed");

    cluster.budget("web", "maxUnavailable: 0");
    assertThat(cluster.simulate("--nodes-needed=n3").out()).startsWith("1 more node").contains("n3: is being removed, but budget web");
    assertThat(plan("--fewest-nodes")).contains("it is being removed already", "n3: is being removed, but budget web");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"karpenter.sh/disrupted, 6", "cloud.google.com/impending-node-termination, 4"})
  void onlyKarpenterLeavesAPodWithDoNotDisruptOnItsNode(String taint, int replicas) {
    node("n3", "", taint);
    replicas("small", 1, "n3", "n3");
    pod("ReplicaSet", "train-0", 2, "n3", "annotations: {karpenter.sh/do-not-disrupt: 'true'}", "");

    assertThat(io.berth.whatif.WhatIf.ofText(cluster.toString()).headroom("small").replicasAfterChanges()).isEqualTo(replicas);
    assertThat(cluster.simulate("--drain=n3").out()).startsWith("1 of 1");
  }

  @ParameterizedTest
  @ValueSource(strings = {NOT_READY, "node.kubernetes.io/unreachable"})
  void thePodsOfAFailedNodeNeedRoomBeforeItHasTheTaintThatEvictsThem(String taint) {
    node("n3", OLD, taint);
    replicas("web", 4, "n1", "n3");

    assertThat(cluster.simulate("--headroom=web").out()).startsWith("There is room for 0").contains("failed nodes stay down (n3)");
  }

  @Test
  void aReadinessTaintMarksAStartingNode() {
    node("n3", YOUNG, "readiness.k8s.io/gpu-driver");
    replicas("web", 4, "n1", "n2", "");

    assertThat(cluster.simulate("--nodes-needed=n1", "-o", "json").out()).containsPattern("\"nodes\" ?: 0");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"Honor, 1", "Ignore, 0"})
  void aCordonedNodeLeavesASpreadThatHonoursTaints(String policy, int emptied) {
    String spread = """
        topologySpreadConstraints: [{maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule,
          labelSelector: {matchLabels: {app: web}}, nodeTaintsPolicy: %s}]""".formatted(policy);
    cluster.workload("ReplicaSet", "web", "replicas: 2", 1, spread).owned("ReplicaSet", "web-0", 1, "n1, " + spread)
        .owned("ReplicaSet", "web-1", 1, "n2, " + spread);

    assertThat(cluster.simulate("--drain=n1").out()).startsWith(emptied + " of 1");
    assertThat(plan("--empty=n1")).startsWith(emptied + " of 1");
    assertThat(plan("--fewest-nodes")).startsWith(emptied + " of 2");
  }

  @Tag("slow")
  @Test
  void aPlanEmptiesAWholeZoneOfASpreadThatHonoursTaints() {
    String spread = """
        topologySpreadConstraints: [{maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule,
          labelSelector: {matchLabels: {app: web}}, nodeTaintsPolicy: Honor}]""";
    cluster.node("n3", "c").node("n4", "a").node("n5", "b").node("n6", "c").workload("ReplicaSet", "web", "replicas: 15", 1, spread);
    IntStream.range(0, 15).forEach(i -> cluster.owned("ReplicaSet", "web-" + i, 1, "n" + (i % 6 + 1) + ", " + spread));

    assertThat(plan("--fewest-nodes")).startsWith("2 of 6");
  }

  @Test
  void anAppliedPodThatNamesALeavingNodeIsAnErrorOfThePlan() {
    node("n3", "", LEAVING);
    var applied = io.berth.whatif.WhatIf.ofText(cluster.toString()).applyText(new Sample().pod("p", 1, "", "nodeName: n3").toString());

    assertThatThrownBy(() -> applied.plan(PlanRequest.of(Goal.FEWEST_NODES))).isInstanceOf(InvalidInputException.class)
        .hasMessageContaining("there is no node n3 at that time");
  }

  @Test
  void noPodIsMovedForAGangThatFitsOnceANodeHasStarted(@TempDir Path folder) throws IOException {
    cluster.node("n3", "a")
        .add("{apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: g}, spec: {minMember: 2, queue: q}}")
        .add("{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: q}, spec: {resources: {cpu: {quota: -1, limit: -1}}}}");
    List.of("g-0", "g-1").forEach(name -> cluster.pod(name, 4, "annotations: {pod-group-name: g}", ""));
    replicas("web", 2, "n1", "n2");
    String gangs = new Sample().add(Sample.GANGS).writeTo(folder);
    assertThat(plan("--config", gangs)).contains("with 1 move");

    node("fresh", YOUNG, NOT_READY);
    assertThat(plan("--config", gangs)).containsPattern("(?s)g-0 +it needs no move.*g-1 +it needs no move").doesNotContain("evict");
  }

  @Tag("slow")
  @Test
  void headroomCountsOnlyTheReplicasThatAreSafeBeforeANodeHasLeft() {
    node("n3", "", LEAVING);
    replicas("large", 4, "n3");
    replicas("small", 1);

    assertThat(cluster.simulate("--headroom=small").out()).startsWith("There is room for 1 more")
        .contains("now, and for about 4 once", "the room that is needed for ReplicaSet default/large", "Limit after the changes: 0/2 nodes")
        .doesNotContain("In doubt", "Guessed");
    assertThat(io.berth.whatif.WhatIf.ofText(cluster.toString()).headroom("small")).satisfies(room -> {
      assertThat(room.replicasAfterChanges()).isEqualTo(4);
      assertThat(room.toMap()).containsEntry("replicas", 1).containsEntry("replicasAfterChanges", 4);
    });
  }

  @Test
  void replicasThatWouldPreemptRatherThanWaitForAStartingNodeAreNoHeadroomYet() {
    node("fresh", YOUNG, NOT_READY);
    replicas("web", 4, "n1", "n2");
    cluster.add("{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 10}")
        .workload("ReplicaSet", "urgent", "replicas: 0", 4, "priorityClassName: high");

    assertThat(cluster.simulate("--headroom=urgent").out()).startsWith("There is room for 0 more")
        .contains("for about 1 once", "may lead to preemptions");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"failed: 1 | 1 | true", "failed: 0 | 4 | false", "failed: 1, succeeded: 1 | 8 | false",
    "failed: 1, conditions: [{type: Failed, status: 'True'}] | 8 | false"})
  void replicasLeaveRoomForAJobInItsBackoff(String status, int replicas, boolean late) {
    replicas("small", 1);
    cluster.add(withStatus(new Sample().workload("Job", "train", "manualSelector: true", 4, "restartPolicy: Never"), status)
        .replace("apps/v1", "batch/v1").replace("name: train", "name: train, uid: train"));

    String out = cluster.simulate("--headroom=small").out();

    assertThat(out).startsWith("There is room for " + replicas + " more");
    assertThat(out.contains("Jobs replace lost pods after their backoff (default/train)")).isEqualTo(late);
  }

  @Test
  void aPlanMovesPodsToTheNodeThatALeavingPodGets() {
    node("n3", "", LEAVING);
    replicas("web", 1, "n1", "n1", "n2", "n3");

    assertThat(plan("--fewest-nodes")).contains("Empty afterwards: n1", "comes true").containsPattern("n2 +it is needed for ReplicaSet");
  }

  @Test
  void aPlanSaysHowManyNodesTheChangesUnderWayCostIt() {
    node("n3", "", LEAVING);
    replicas("web", 1, "n1", "n1", "n1", "n2", "n3");

    assertThat(plan("--fewest-nodes")).startsWith("0 of 3").contains("leaves no room for the changes under way would empty 1 node");
  }

  @Tag("slow")
  @Test
  void aDrainOrALostZoneThatMayTakeTheRoomOfALeavingPodGetsANo() {
    cluster.node("n3", "c", 2, "").node("idle", "d", 0, "");
    node("n4", "", LEAVING);
    replicas("large", 4, "n4");
    replicas("small", 1, "n3", "n3");

    assertThat(cluster.simulate("--drain=n3,idle").out()).startsWith("1 of 2 nodes can be drained: idle")
        .contains("pods of ReplicaSet default/large may be pending").doesNotContain("Guessed");
    assertThat(cluster.simulate("--lose-zone=c").out()).contains("1 pending", "harms ReplicaSet default/large");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"0, 4, 2, false", "-1, 4, 2, true", "0, 5, 2, true", "0, 4, 4, true"})
  void noYesReliesOnANodeThatAPodWhichStaysPendingCouldTake(int priority, int cpu, int earlyCpu, boolean yes) {
    node("fresh", YOUNG, NOT_READY);
    cluster.node("n3", "c", 1, "").node("spare", "d", 1, "");
    replicas("full", 4, "n1", "n2");
    replicas("small", 1, "n3");
    replicas("early", earlyCpu, ""); // small moves to fresh, unless this pod fills it
    cluster.add("{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: rival}, value: " + priority + "}")
        .workload("ReplicaSet", "rival", "replicas: 1", cpu, "priorityClassName: rival");
    IntStream.range(0, 80).forEach(i -> cluster.node("idle" + i, "d", 0, "")); // a large cluster gets only one random timing

    assertThat(cluster.simulate("--drain=n3").out()).contains(yes ? "1 of 1 node" : "pods of ReplicaSet default/early may be pending");
    assertThat(cluster.simulate("--lose-zone=c").out()).contains(yes ? "0 pending" : "harms ReplicaSet default/early");
  }

  @Test
  void aZoneThatFailsWhileAStatefulPodTerminatesThereKeepsItFromReturning() {
    cluster.node("small", "c", 2, "").workload("StatefulSet", "db", "replicas: 1", 2, "");
    pod("StatefulSet", "db-0", 2, "small", TERMINATING, "");

    assertThat(cluster.simulate("--lose-zone=c").out()).contains("1 not replaced", "harms StatefulSet default/db");
  }

  @Tag("slow")
  @Test
  void theNodesNeededAreEnoughAlsoIfAStartingNodeIsLate() {
    node("fresh", YOUNG, NOT_READY);
    cluster.node("n3", "c", 5, "").workload("StatefulSet", "db", "replicas: 0", 5, "");
    pod("StatefulSet", "db-0", 5, "n3", TERMINATING, "");
    cluster.node("n4", "c", 5, "taints: [{key: " + LEAVING + ", effect: NoSchedule}]");
    replicas("full", 4, "n1", "n2");
    replicas("large", 5, "n4");
    replicas("web", 4, "");

    assertThat(cluster.simulate("--nodes-needed=n3").out()).startsWith("1 more node").contains("0 may be enough").doesNotContain("Guessed");
    assertThat(cluster.simulate("--nodes-needed=n1").out()).containsPattern("In doubt: .*default/large may lack room");
  }

  @Test
  void theDevicesThatThePodOfALeavingNodeWillClaimAreNoHeadroom() {
    node("n3", "", LEAVING);
    cluster.devices("requests: [{name: r, exactly: {deviceClassName: gpu}}]")
        .workload("ReplicaSet", "model", "replicas: 1", 1, Sample.claiming()).owned("ReplicaSet", "model-0", 1, "n3")
        .workload("ReplicaSet", "other", "replicas: 0", 1, Sample.claiming());

    assertThat(cluster.simulate("--headroom=other").out()).startsWith("There is room for 1 more");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"ContainerCreating, 1", "ImagePullBackOff, 0", "CreateContainerConfigError, 0"})
  void aBudgetCountsOnAYoungPodOnlyIfItHasMetNoError(String reason, int drainable) {
    cluster.workload("ReplicaSet", "web", "replicas: 2", 1, "").owned("ReplicaSet", "web-0", 1, "n1").budget("web", "minAvailable: 1");
    pod("ReplicaSet", "web-1", 1, "n2", YOUNG, "phase: Pending, conditions: [{type: Ready, status: 'False'}], "
        + "containerStatuses: [{name: c, ready: false, restartCount: 0, state: {waiting: {reason: " + reason + "}}}]");

    assertThat(cluster.simulate("--drain=n1").out()).startsWith(drainable + " of 1");
  }

  @Tag("slow")
  @Test
  void everyFormOfAReportSaysWhatItCountsOn(@TempDir Path folder) throws IOException {
    replicas("web", 1, "n1");
    assertThat(plan("--fewest-nodes") + plan("--fewest-nodes", "-o", "json")).doesNotContainIgnoringCase("counted");
    node("n3", "", LEAVING);
    String clause = "nodes are removed, and their pods need room elsewhere (n3)";
    Path page = folder.resolve("plan.html");

    assertThat(List.of(plan("--fewest-nodes", "--html=" + page), Files.readString(page), plan("--fewest-nodes", "-o", "kubectl")))
        .allSatisfy(out -> assertThat(out).contains("Counted on: " + clause));
    assertThat(plan("--empty=n2", "-o", "json")).contains("countedOn", clause);
    for (String question : List.of("--drain=n1", "--headroom=web", "--nodes-needed=n1", "--lose-zone=a")) {
      assertThat(cluster.simulate(question).out().lines()).element(1).isEqualTo("Counted on: " + clause + ".");
      assertThat(cluster.simulate(question, "-o", "json").out()).contains("countedOn", clause).doesNotContain("guesses");
    }
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {YOUNG + "| No node is needed | false", OLD + "| 1 more node | false", "'' | 1 more node | true"})
  void onlyAYoungNodeIsCountedOnToStart(String age, String answer, boolean doubtful) {
    node("fresh", age, NOT_READY);
    replicas("web", 4, "n1", "n2", "");

    String out = cluster.simulate("--nodes-needed=n1").out();

    assertThat(out).startsWith(answer);
    assertThat(out.contains("Node fresh: may still be starting")).isEqualTo(doubtful);
  }

  @Test
  void noPodIsMovedForOneThatAStartingNodeTakes() {
    replicas("web", 2, "n1", "n2");
    replicas("large", 4, "");
    assertThat(plan()).contains("with 1 move");

    node("fresh", YOUNG, NOT_READY);
    assertThat(plan()).contains("it needs no move, and waits for node fresh to start").doesNotContain("evict");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {YOUNG + "| 0 | 0", YOUNG + "| 3 | 1", OLD + "| 0 | 1"})
  void anOrderedSetNeedsRoomForItsLaterPodsOnlyIfItsFirstIsStarting(String age, int restarts, int removable) {
    cluster.workload("StatefulSet", "db", "replicas: 2", 3, "");
    pod("StatefulSet", "db-0", 3, "n1", age, "phase: Running, conditions: [{type: Ready, status: 'False'}], "
        + "containerStatuses: [{name: c, ready: false, restartCount: " + restarts + "}]");

    assertThat(plan("--empty=n2")).startsWith(removable + " of 1").contains("StatefulSet default/db for db-0")
        .doesNotContain("uncertain", "Guessed");
    assertThat(cluster.simulate("--headroom=db").out()).startsWith("There is room for " + removable);
  }

  @Test
  void thePodsThatAReplicaSetCannotCreateTakeNoRoom() {
    replicas("web", 4, "n1");
    cluster.add(withStatus(new Sample().workload("ReplicaSet", "denied", "replicas: 1", 4, ""),
        "replicas: 0, conditions: [{type: ReplicaFailure, status: 'True', reason: FailedCreate, message: denied by a webhook}]")
        .replace("name: denied", "name: denied, uid: denied"));

    assertThat(plan("--empty=n2")).contains("comes true", "missing pods are refused (ReplicaSet default/denied)").doesNotContain("Guessed");
    assertThat(cluster.simulate("--headroom=web").out()).startsWith("There is room for 1 more").doesNotContain("Guessed");
    assertThat(cluster.simulate("--headroom=denied").out()).contains("the cluster refuses its new pods");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
    "plan | restarting-pod | --fewest-nodes | 0 of 2 nodes can be removed",
    "plan | leaving-node | --fewest-nodes | 0 of 3 nodes can be removed",
    "plan | stuck-statefulset | --empty=n3 | By hand: comes true", "simulate | starting-node | --nodes-needed=n1 | No node is needed"})
  void savedClustersGetTheirAnswersWithoutAGuess(String command, String input, String question, String answer) {
    Ran ran = Ran.berth(command, "../conformance/command-lines/" + input + ".yaml", question, "--fail-on=guesses");

    assertThat(ran.out()).contains(answer);
    assertThat(ran.status()).as(ran.out()).isZero();
  }
}
