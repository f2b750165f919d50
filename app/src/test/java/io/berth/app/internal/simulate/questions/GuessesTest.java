package io.berth.app.internal.simulate.questions;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Disks;
import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.Sample;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** An answer says what it rests on, says no only where that is right, and can fail a CI job. */
class GuessesTest {
  private static final String LEADER_AND_WORKER = """
      {apiVersion: leaderworkerset.x-k8s.io/v1, kind: LeaderWorkerSet, metadata: {name: llm},
       spec: {replicas: 2, leaderWorkerTemplate: {size: 2,
         workerTemplate: {spec: {containers: [{name: c, image: x, resources: {requests: {cpu: 3}}}]}}}}}""";

  private final Sample cluster = Disks.nodes("n1", "n2").workload("Deployment", "web", "replicas: 2", 1, "");

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"simulate --drain=n1", "simulate --lose-zone=a", "simulate --headroom=web", "simulate --nodes-needed=n1", "plan"})
  void everyAnswerEndsWithTheWorkloadsThatItLeftOut(String line) {
    cluster.workload("Deployment", "ledger", "", 1, "priorityClassName: absent")
        .add("{apiVersion: example.com/v1, kind: Train, metadata: {name: t}, spec: {template: {spec: {containers: []}}}}");
    String[] words = line.split(" ", -1);
    String[] options = Arrays.copyOfRange(words, 1, words.length);

    Ran text = cluster.run(words[0], options);
    List<String> lines = text.out().lines().toList();
    assertThat(String.join("\n", lines.subList(lines.indexOf("Guessed or left out"), lines.size())))
        .contains("Deployment default/ledger", "describe its pods with --workload-rules, or check the spelling")
        .endsWith("and may be wrong.");
    Ran json =
        cluster.run(words[0], Stream.concat(Stream.of(options), Stream.of("-o", "json", "--fail-on=guesses")).toArray(String[]::new));
    assertThat(JsonMapper.shared().readTree(json.out()).get("guesses").valueStream().map(guess -> "- " + guess.asString()))
        .containsExactlyElementsOf(lines.stream().filter(each -> each.startsWith("- ")).toList());
    assertThat(json.status()).isEqualTo(5);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"simulate --drain=n1", "simulate --lose-zone=a", "plan --empty=n1", "plan --fewest-nodes"})
  void aNoForLackOfASchedulerIsAGuess(String line) {
    String[] words = line.split(" ", -1);
    String input = withOtherScheduler(new Sample().node("n1", "a").node("n2", "b").owned("ReplicaSet", "emb-1", 1, "n1")
        .owned("ReplicaSet", "emb-2", 1, "n2"));

    Ran ran = Ran.withStdin(input, words[0], "-", words[1], "--fail-on=no");
    assertThat(ran.status()).as(ran.err()).isEqualTo(5);
    assertThat(ran.out().lines().filter(each -> each.contains("is not simulated"))).singleElement().asString()
        .startsWith("- the scheduler \"gpus\" is not simulated, so no node is sought for default/emb-")
        .endsWith("; see --scheduler-name, or give that scheduler's file with --config");
    assertThat(Ran.withStdin(input, words[0], "-", words[1], "--fail-on=no", "--scheduler-name=gpus").status()).isZero();
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"simulate --drain=n1", "simulate --lose-zone=a", "plan --empty=n1", "plan --fewest-nodes"})
  void podsOfAnotherSchedulerThatAreNotInTheWayAreNoGuess(String line) {
    String[] words = line.split(" ", -1);
    Sample own = new Sample().node("n1", "a").node("n2", "b").owned("ReplicaSet", "web-1", 1, "n1")
        .owned("ReplicaSet", "web-2", 1, "n2").add(withOtherScheduler(new Sample().owned("ReplicaSet", "emb-1", 1, "n2")));

    Ran ran = own.run(words[0], words[1], "--fail-on=no");
    assertThat(ran.status()).as(ran.err()).isZero();
    assertThat(ran.out()).doesNotContain("is not simulated");
  }

  private static String withOtherScheduler(Sample sample) {
    return sample.toString().replace("nodeName:", "schedulerName: gpus, nodeName:");
  }

  @Test
  void pendingPodsOfAnotherSchedulerAreAGuessForANumberOfNodes() {
    cluster.pod("emb", 1, "", "schedulerName: gpus");

    assertThat(cluster.simulate("--nodes-needed=n1").out()).contains("- the scheduler \"gpus\" is not simulated");
  }

  @Test
  void appliedPodsOfAnotherSchedulerAreAGuess(@TempDir Path folder) throws IOException {
    String change = new Sample().workload("Deployment", "emb", "replicas: 1", 1, "schedulerName: gpus").writeTo(folder);

    assertThat(cluster.simulate("--apply", change).out()).contains("- the scheduler \"gpus\" is not simulated");
  }

  @Test
  void harmlessKindsShareALineAfterWhatChangesTheAnswer() {
    Stream.of("v1, kind: ConfigMap", "v1, kind: Secret", "rbac.authorization.k8s.io/v1, kind: Role")
        .forEach(kind -> cluster.add("{apiVersion: " + kind + ", metadata: {name: x}}"));
    assertThat(cluster.simulate("--fail-on=guesses").status()).isZero();

    cluster.add("{apiVersion: postgresql.cnpg.io/v1, kind: Cluster, metadata: {name: db}, spec: {instances: 3}}");
    assertThat(cluster.simulate().err().lines()).satisfiesExactly(
        first -> assertThat(first).contains("postgresql.cnpg.io/v1 Cluster", "has replicas"),
        second -> assertThat(second).contains("3 objects are left out", "v1 ConfigMap, v1 Secret, rbac.authorization.k8s.io/v1 Role"));
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
    "simulate | 2 | pending,no,guesses | 0", "simulate | 9 | pending | 5", "simulate | 9 | no,guesses | 0",
    "simulate --drain=n1 | 2 | pending,no,guesses | 0", "simulate --drain=n1 | 6 | no | 5",
    "simulate --headroom=more | 5 | no | 0", "simulate --headroom=more | 6 | no | 5",
    "simulate --lose-zone=a | 1 | no | 5", "simulate --nodes-needed=n1 | 9 | pending,no | 0",
    "plan --empty=n1 | 0 | no | 0", "plan | 9 | pending | 5", "simulate | 2 | all | 2"})
  void failOnGivesItsStatusOnlyForWhatItNames(String line, int replicas, String findings, int status) {
    cluster.workload("Deployment", "more", "replicas: " + replicas, 1, "");
    String[] words = line.split(" ", -1);
    List<String> options = new ArrayList<>(List.of(words).subList(1, words.length));

    assertThat(cluster.run(words[0], options.toArray(String[]::new)).status()).isZero();
    options.add("--fail-on=" + findings);
    assertThat(cluster.run(words[0], options.toArray(String[]::new)).status()).isEqualTo(status);
  }

  @ParameterizedTest
  @CsvSource({"test, 1 of 1", "'test-success,pre-delete', 1 of 1", "'pre-install,test', 0 of 1"})
  void onlyTheHooksThatHelmInstallsCanBlockADrain(String hook, String answer) {
    cluster.pod("probe", 0, "annotations: {helm.sh/hook: '" + hook + "'}", "nodeName: n1");

    assertThat(cluster.simulate("--drain=n1").out()).startsWith(answer);
  }

  @Test
  void aGangIsDrainedOutOfItsWholeRack(@TempDir Path folder) throws IOException {
    Sample racks = new Sample().node("a1", "a").node("a2", "a").node("b1", "b").node("b2", "b").add("""
        {apiVersion: kai.scheduler/v1alpha1, kind: Topology, metadata: {name: dc}, spec: {levels: [{nodeLabel: topology.kubernetes.io/zone}]}}
        ---
        {apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: g, uid: g, annotations: {kai.scheduler/batch-min-member: "2",
           kai.scheduler/staleness-grace-period: -1s,
           kai.scheduler/topology: dc, kai.scheduler/topology-required-placement: topology.kubernetes.io/zone}},
         spec: {replicas: 2, selector: {matchLabels: {app: g}},
           template: {metadata: {labels: {app: g}}, spec: {containers: [{name: c, image: x, resources: {requests: {cpu: 3}}}]}}}}""")
        .owned("ReplicaSet", "g-1", 3, "a1").owned("ReplicaSet", "g-2", 3, "a2");
    String config = new Sample().add(Sample.GANGS).writeTo(folder);

    assertThat(racks.simulate("--config", config, "--drain=a1,a2").out()).startsWith("2 of 2 nodes can be drained");
    assertThat(racks.simulate("--config", config, "--drain=a1").out()).startsWith("0 of 1 node can be drained");
  }

  @Tag("slow")
  @Test
  void theHeadroomOfALeaderWithWorkersCountsWholeReplicas(@TempDir Path folder) throws IOException {
    Sample nodes = Disks.nodes("n1", "n2", "n3", "n4", "n5", "n6", "n7");
    assertThat(nodes.simulate("--headroom", new Sample().add(LEADER_AND_WORKER).writeTo(folder)).out())
        .startsWith("There is room for 3 more replicas of LeaderWorkerSet default/llm.");

    nodes.add(LEADER_AND_WORKER);
    assertThat(nodes.simulate("--headroom", "llm").out()).startsWith("There is room for 1 more replica of").contains("Insufficient cpu");
    assertThat(nodes.simulate("--headroom", "llm-leader").out()).contains("for 3 more", "ask for leaderworkerset/default/llm");
  }

  @Test
  void anAppliedWorkloadThatDoesNotFitItsRuleDoesNotCountAsRunning(@TempDir Path folder) throws IOException {
    String change = new Sample().add(LEADER_AND_WORKER.replace("cpu: 3", "cpu: many")).writeTo(folder);

    Ran ran = cluster.simulate("--apply", change, "--fail-on=no");
    assertThat(ran.out()).contains("Incomplete workloads", "LeaderWorkerSet default/llm");
    assertThat(ran.status()).isEqualTo(5);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
    "autoscaling/v2, kind: HorizontalPodAutoscaler | minReplicas: 10 | true",
    "autoscaling/v2, kind: HorizontalPodAutoscaler | minReplicas: 1 | false",
    "keda.sh/v1alpha1, kind: ScaledObject | minReplicaCount: 5 | true", "kafka.strimzi.io/v1, kind: KafkaTopic | replicas: 3 | false",
    "elasticsearch.k8s.elastic.co/v1, kind: Elasticsearch | nodeSets: [{count: 3}] | true"})
  void aChangeThatMayBringMorePodsSaysSoBeforeItsSummary(String kind, String spec, boolean guess, @TempDir Path folder) throws IOException {
    String change = new Sample().workload("Deployment", "api", "", 1, "")
        .add("{apiVersion: " + kind + ", metadata: {name: x}, spec: {" + spec + "}}").writeTo(folder);

    Ran ran = cluster.simulate("--apply", change, "--fail-on=guesses");
    assertThat(ran.status()).isEqualTo(guess ? 5 : 0);
    assertThat(ran.out().contains("and may be wrong.\n\n3 pods to place")).isEqualTo(guess);
  }

  @Test
  void aHookRunsAnewInsteadOfChangingItsEarlierJob(@TempDir Path folder) throws IOException {
    String job = """
        {apiVersion: batch/v1, kind: Job, metadata: {name: migrate, annotations: {helm.sh/hook: "pre-install,pre-upgrade"}},
         spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: %s}]}}}}""";

    Ran ran = cluster.add(job.formatted("old").replace("name: migrate", "name: migrate, uid: stored"))
        .simulate("--apply", new Sample().add(job.formatted("new")).writeTo(folder));
    assertThat(ran.out()).as(ran.err()).contains("created: Job default/migrate", "4 placed");
  }

  @Test
  void aDrainAndAScriptNameWhatTheyCannotKnow() {
    cluster.add("""
        {apiVersion: v1, kind: Pod, metadata: {name: head, labels: {ray.io/node-type: head},
           ownerReferences: [{apiVersion: ray.io/v1, kind: RayCluster, name: r, uid: r, controller: true}]},
         spec: {nodeName: n1, containers: [{name: c, image: x}]}}""");

    assertThat(cluster.simulate("--drain=n1").out()).contains("Guessed or left out\n- Pod default/head: is the head of a Ray cluster");
    assertThat(cluster.run("plan", "--empty=n2", "-o", "kubectl").out()).contains("\n# Guessed or left out: a plan does not run");
  }
}
