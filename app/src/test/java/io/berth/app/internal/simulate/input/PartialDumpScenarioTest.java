package io.berth.app.internal.simulate.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Cases;
import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.Sample;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartialDumpScenarioTest {

  private final Sample cluster = new Sample().node("n1", "a").node("n2", "b");

  @Test
  void podsAreSpreadByTheirAbsentReplicaSet() {
    Ran ran = Cases.simulate("default-spread-without-replicaset", "in.yaml", "--explain", "web-5d8c7-bbbbb");

    assertThat(ran.out()).contains("n2: fits, score 634, the pod is here", "n1: fits, score 566");
    assertThat(ran.err()).isEmpty();
  }

  @Test
  void absentReplicaSetReplacesDrainedPod() {
    Ran ran = Cases.simulate("drain-without-replicaset", "in.yaml", "--script", "drain.yaml");

    assertThat(ran.out()).containsPattern("web-5d8c7-\\w+ +n2").contains("1 placed, 0 pending");
    assertThat(ran.err()).hasLineCount(1).contains("the input lacks ReplicaSet default/web-5d8c7");
  }

  @Test
  void absentNamespaceHasItsNameAsLabel() {
    Ran ran = Cases.simulate("namespace-selector", "in.yaml");

    assertThat(ran.out()).contains("node(s) didn't match pod anti-affinity rules", "0 placed, 1 pending");
    assertThat(ran.err()).isEmpty();
    assertThat(Ran.berth("plan", Cases.folder("namespace-selector").toString()).out()).contains("No plan found");
  }

  @Test
  void namespaceOfAppliedPodHasItsNameAsLabel(@TempDir Path folder) throws IOException {
    String apart = Sample.affinity("podAntiAffinity", "web", "namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: new}}");
    String change = new Sample().pod("web", 1, "namespace: new", "").writeTo(folder);

    Ran ran = new Sample().node("n1", "a").pod("db", 1, "", "nodeName: n1, " + apart).simulate("--apply", change);

    assertThat(ran.out()).contains("0 placed, 1 pending");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ReplicaSet", "ReplicationController", "StatefulSet", "Job"})
  void inferredControllerActsOnlyAfterAChange(String kind) {
    cluster.owned(kind, "web-1", 1, "n1").owned(kind, "web-2", 1, "n2");

    Ran unchanged = cluster.simulate();
    assertThat(unchanged.out()).startsWith("Utilisation").contains("0 pods to place");
    assertThat(unchanged.err()).isEmpty();
    Ran drained = cluster.simulate("--drain", "n1");
    assertThat(drained.out()).startsWith("1 of 1 node can be drained");
    assertThat(drained.err()).contains("the input lacks " + kind + " default/web");
  }

  @Test
  void inferredDaemonSetServesOnlyNewNodes(@TempDir Path folder) throws IOException {
    Ran ran = cluster.owned("DaemonSet", "agent-1", 1, "n1").simulate("--apply", new Sample().node("n3", "a").writeTo(folder));

    assertThat(ran.out()).containsPattern("agent-\\w+ +n3").contains("1 placed, 0 pending");
  }

  @Test
  void classesOfAdmittedPodsServeNewPods() {
    String classes = "priorityClassName: high, runtimeClassName: kata";
    cluster.pod("old", 1, "uid: old", "nodeName: n1, priority: 7, overhead: {cpu: 2}, " + classes).pod("new", 3, "", classes);

    assertThat(cluster.simulate().out()).contains("2 Insufficient cpu");
  }

  @Test
  void allGapsThatMatterAreOneWarning() {
    cluster.pod("noisy", 1, "namespace: batch, uid: noisy, resourceVersion: '1'", "nodeName: n1");
    assertThat(cluster.simulate().err()).isEmpty();

    cluster.pod("quiet", 1, "", Sample.affinity("podAntiAffinity", "noisy", "namespaceSelector: {matchLabels: {team: ml}}"));

    assertThat(cluster.simulate().err()).hasLineCount(1).doesNotContain("budgets", "resourceslices").contains(
        "the labels of namespace batch (affects the namespaceSelector of pod affinity or anti-affinity for default/quiet)",
        "services, if the cluster has any (affects the default spreading of default/quiet)");
    assertThat(cluster.simulate("--drain", "n2").err()).contains("poddisruptionbudgets");
    assertThat(cluster.run("plan", "--empty", "n2").err()).hasLineCount(1).contains("poddisruptionbudgets");
    assertThat(cluster.add("{apiVersion: v1, kind: Namespace, metadata: {name: batch}}").simulate().err()).isEmpty();
  }
}
