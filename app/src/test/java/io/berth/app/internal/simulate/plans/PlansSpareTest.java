package io.berth.app.internal.simulate.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Disks;
import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.Sample;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A plan moves only what is known to survive a move, and its script touches only the pods that were planned. */
class PlansSpareTest {
  private static final String SET = "apiVersion: apps/v1, kind: ReplicaSet";
  private static final String UNKNOWN = "apiVersion: example.com/v1, kind: Fleet";

  private static Sample withPod(String owner, String labels, String annotations) {
    return Disks.nodes("n1", "n2").add("""
        {apiVersion: v1, kind: Pod, metadata: {name: p, uid: uid-p, labels: {app: p, %s}, annotations: {%s},
           ownerReferences: [{%s, name: o, uid: o, controller: true}]},
         spec: {nodeName: n1, containers: [{name: c, image: x}]}}""".formatted(labels, annotations, owner));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
    "ray.io/node-type: head | is the head of a Ray cluster",
    "leaderworkerset.sigs.k8s.io/name: llm | is in a LeaderWorkerSet",
    "kueue.x-k8s.io/podset: workers | is part of a workload that Kueue has admitted",
    "kueue.x-k8s.io/managed: \"true\" | is managed by Kueue"})
  void aPodThatItsOperatorWouldMissStaysDespiteABudget(String label, String reason) {
    Sample cluster = withPod(SET, label, "").budget("p", "maxUnavailable: 1");

    assertThat(cluster.run("plan", "--empty", "n1").out()).startsWith("0 of 1 node")
        .containsPattern("pod default/p " + reason + ".*; see --also-move operator-managed");
    assertThat(cluster.run("plan", "--empty", "n1", "--also-move", "operator-managed").out()).startsWith("1 of 1 node");
  }

  @ParameterizedTest
  @ValueSource(strings = {UNKNOWN, "apiVersion: apps.kruise.io/v1beta1, kind: StatefulSet"})
  void aPodOfAnUnknownControllerMovesOnlyIfItsOwnerExpectsEvictions(String owner) {
    String safe = "cluster-autoscaler.kubernetes.io/safe-to-evict: \"true\"";

    assertThat(withPod(owner, "", "").run("plan", "--empty", "n1").out()).startsWith("0 of 1 node").contains("unknown kind");
    assertThat(withPod(owner, "", safe).run("plan", "--empty", "n1").out()).startsWith("1 of 1 node");
    assertThat(withPod(owner, "", "").budget("p", "minAvailable: 0").run("plan", "--empty", "n1").out()).startsWith("1 of 1 node");
  }

  @Test
  void aReplicaSetsPodMovesWhoeverOwnsTheSet() {
    Sample cluster = withPod(SET, "ray.io/node-type: worker", "").add("""
        {apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: o, uid: o, ownerReferences: [{%s, name: top, uid: top, controller: true}]},
         spec: {selector: {matchLabels: {app: p}}, template: {metadata: {labels: {app: p}}, spec: {containers: [{name: c, image: x}]}}}}"""
        .formatted(UNKNOWN));

    assertThat(cluster.run("plan", "--empty", "n1").out()).startsWith("1 of 1 node");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"2, n1, 1 of 1", "2, n2, 1 of 1", "3, n1, 0 of 1", "4, n2, 0 of 1", "2, 'n1,n2', 1 of 2"})
  void anyMembersAboveAGangsMinimumMayMove(int minimum, String nodes, String answer, @TempDir Path folder) throws IOException {
    Sample cluster = Disks.nodes("n1", "n2", "n3").add("""
        {apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: g, uid: g, annotations: {kai.scheduler/batch-min-member: "%d"}},
         spec: {replicas: 4, selector: {matchLabels: {app: g}},
           template: {metadata: {labels: {app: g}}, spec: {containers: [{name: c, image: x, resources: {requests: {cpu: 1}}}]}}}}"""
        .formatted(minimum));
    IntStream.range(0, 4).forEach(pod -> cluster.owned("ReplicaSet", "g-" + pod, 1, pod < 2 ? "n1" : "n2"));
    String config = new Sample().add(Sample.GANGS).writeTo(folder);

    assertThat(cluster.run("plan", "--empty", nodes, "--config", config).out()).startsWith(answer).doesNotContain("does not come true");
  }

  @Test
  void theScriptEvictsByTheUidOfTheInput() {
    assertThat(withPod(SET, "", "").run("plan", "--empty", "n1", "-o", "kubectl").out())
        .contains("\"metadata\":{\"name\":\"p\"},\"deleteOptions\":{\"preconditions\":{\"uid\":\"uid-p\"}}}");
  }

  @Test
  void theScriptWaitsForADeploymentWhoseReplicaSetTheInputDoesNotName() {
    Sample cluster = Disks.nodes("n1", "n2").owned("ReplicaSet", "web-1", 1, "n1").owned("ReplicaSet", "web-2", 1, "n2")
        .workload("Deployment", "large", "", 4, "");

    assertThat(cluster.run("plan", "-o", "kubectl").out())
        .contains("await scheduled 'default' 'Deployment/large' 1\n", "await scheduled 'default' 'ReplicaSet/web' 2\n")
        .doesNotContain("ReplicaSet/large");
  }

  @Test
  void aTerminalShowsEachPhaseOfAPlan() {
    var input = new ByteArrayInputStream(withPod(SET, "", "").toString().getBytes(StandardCharsets.UTF_8));

    assertThat(Ran.on(input, true, "plan", "-", "--empty", "n1").err())
        .containsPattern("\rsearching for a plan, \\d+ s").containsPattern("\rplaying the plan's steps, \\d+ s");
  }
}
