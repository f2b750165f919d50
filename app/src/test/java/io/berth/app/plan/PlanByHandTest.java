package io.berth.app.plan;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.Berth;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The steps, verdicts, costs and reasons of {@code berth plan}. */
@NullMarked
class PlanByHandTest {
  private static final String CASES = "src/test/resources/cases/answers/";
  private static final String SAFE = "annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: 'true'}";
  private static final String LAST_READY = "--also-move=last-ready";

  @TempDir Path folder;
  private final StringBuilder yaml = new StringBuilder();

  private static String run(int status, String... args) {
    var text = new StringWriter();
    var out = new PrintWriter(text);
    PrintWriter err = status == 0 ? new PrintWriter(new StringWriter()) : out;
    assertThat(Berth.command().execute(out, err, args)).as("%s", text).isEqualTo(status);
    return text.toString();
  }

  private static JsonNode planOf(String file, String... options) {
    String[] args = Stream.concat(Stream.of("plan", file, "-o", "json"), Stream.of(options)).toArray(String[]::new);
    return JsonMapper.shared().readTree(run(0, args));
  }

  private String file() throws IOException {
    return Files.writeString(folder.resolve("cluster.yaml"), yaml).toString();
  }

  private JsonNode plan(String... options) throws IOException {
    return planOf(file(), options);
  }

  private void node(String name, int cpu, String labels) {
    yaml.append("---\n")
        .append("{apiVersion: v1, kind: Node, metadata: {name: %s, labels: {kubernetes.io/hostname: %1$s, %s}},".formatted(name, labels))
        .append(" status: {allocatable: {cpu: ").append(cpu).append(", pods: 99}}}\n");
  }

  private void nodes(int... cpus) {
    for (int i = 0; i < cpus.length; i++) {
      node("n" + (i + 1), cpus[i], "");
    }
  }

  /** Adds a pod of the ReplicaSet that its name begins with. A pending pod has an empty node. */
  private void pod(String name, int cpu, String node, String metadata, String spec) {
    yaml.append("""
        ---
        {apiVersion: v1, kind: Pod, metadata: {name: %s, labels: {app: %s},
          ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: %2$s, uid: %2$s, controller: true}], %s},
          spec: {nodeName: '%s', containers: [{name: c, image: i, resources: {requests: {cpu: %s}}}], %s}}
        """.formatted(name, name.replaceFirst("-.*", ""), metadata, node, cpu, spec));
  }

  private void pod(String name, int cpu, String node) {
    pod(name, cpu, node, "", "");
  }

  private void deploymentWithoutPods(String spec) {
    yaml.append("""
        ---
        {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 3, selector: {matchLabels: {app: web}},
          template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: i, resources: {requests: {cpu: 1}}}], %s}}}}
        """.formatted(spec));
  }

  private static List<String> steps(JsonNode plan) {
    return plan.at("/byHand/steps").valueStream()
        .map(step -> (step.get("action") + " " + step.get("pods") + " " + step.get("nodes")).replaceAll("[\"\\[\\]]|default/", ""))
        .map(line -> line.replaceAll(" +", " ").strip())
        .toList();
  }

  private static String verdict(JsonNode plan) {
    return (plan.at("/byHand/verdict").asString() + " " + plan.at("/byHand/reason").asString()).strip();
  }

  private static List<String> costs(JsonNode plan) {
    return plan.get("costs").valueStream().map(cost -> cost.get("kind").asString() + " " + cost.get("subject").asString()).toList();
  }

  @Test
  void aNodeIsCordonedBeforeItsPodsAreEvictedAndStaysSo() {
    JsonNode plan = planOf(CASES + "plan-undone.yaml", "--fewest-nodes");
    assertThat(steps(plan)).containsExactly("cordon n1", "evict tool-1", "wait tool-1");
    assertThat(verdict(plan)).isEqualTo("comes-true");
    assertThat(costs(plan)).containsExactly("downtime ReplicaSet/default/tool");
  }

  @Test
  void emptiedNodesAreCordonedBeforePendingPodsArePlaced() throws IOException {
    nodes(4, 4, 4);
    deploymentWithoutPods("");
    JsonNode named = plan("--empty", "n1");
    assertThat(steps(named)).containsExactly("cordon n1");
    assertThat(verdict(named)).isEqualTo("comes-true");
    JsonNode fewest = plan("--fewest-nodes");
    assertThat(fewest.at("/byHand/steps").findValuesAsString("action")).containsExactly("cordon", "wait");
    assertThat(verdict(fewest)).isEqualTo("comes-true");
  }

  @Test
  void inARunningClusterAPendingPodMayBeQuickerThanTheCordon() throws IOException {
    nodes(4, 16);
    pod("db", 1, "n2");
    pod("web", 1, "");
    assertThat(verdict(plan("--empty", "n1")))
        .isEqualTo("uncertain pod default/web fits already, and may get node n1 before it is cordoned");
  }

  @Test
  void aPendingPodThatToleratesCordonsSpoilsAPlanWithoutMoves() throws IOException {
    nodes(16, 4);
    deploymentWithoutPods("tolerations: [{operator: Exists}]");
    assertThat(verdict(plan("--empty", "n1"))).startsWith("fails").contains("ends on node n1", "tolerates cordons");
    pod("db", 1, "n2");
    assertThat(run(0, "plan", file(), "--empty", "n1")).contains("does not empty nodes").doesNotContain("fewer moves", "system pods");
  }

  @Test
  void anInputWithoutRunningPodsIsToldWithTheWayOut() throws IOException {
    nodes(4, 4, 4);
    deploymentWithoutPods("");
    pod("big", 4, "");
    for (String format : List.of("table", "kubectl", "json")) {
      assertThat(run(0, "plan", file(), "-o", format)).contains("No workload of the input has a running pod", "berth dump")
          .doesNotContain("OPSche");
    }
    pod("db", 1, "n1");
    assertThat(run(0, "plan", file())).doesNotContain("No workload");
  }

  @Test
  void aLargePodAmongManySmallOnesIsPlacedByHand() {
    JsonNode plan = planOf(CASES + "plan-misses-many-moves.yaml");
    assertThat(plan.get("summary").asString()).isEqualTo("1 of 1 pending pod can be placed with 6 moves.");
    assertThat(plan.at("/byHand/steps").findValuesAsString("action")).containsExactly("cordon", "evict", "wait", "uncordon", "wait");
    assertThat(verdict(plan)).isEqualTo("comes-true");
  }

  @Test
  void budgetsAreSpentWhereTheyFreeMost() {
    assertThat(planOf(CASES + "fewest-nodes-wastes-budget.yaml", "--fewest-nodes").get("emptiedNodes")).hasToString("[\"b\",\"c\"]");
  }

  @Test
  void oneDestinationIsOpenAtATimeIfAnotherChoiceWouldSpoilThePlan() throws IOException {
    nodes(8, 5, 3);
    pod("small", 3, "n1");
    pod("big", 5, "n1");
    JsonNode plan = plan("--empty", "n1");
    assertThat(steps(plan)).containsExactly(
        "cordon n1,n3", "evict big", "wait big n2", "cordon n2", "uncordon n3", "evict small", "wait small n3", "uncordon n2");
    assertThat(verdict(plan)).isEqualTo("comes-true");
  }

  @Tag("slow")
  @Test
  void aSwapNeedsThePluginAndItsCommandsAreComments() throws IOException {
    nodes(10, 10);
    pod("a", 6, "n1");
    pod("fixed", 2, "n1", "", "nodeSelector: {kubernetes.io/hostname: n1}");
    pod("b", 4, "n2");
    pod("other", 4, "n2", "", "nodeSelector: {kubernetes.io/hostname: n2}");
    pod("p", 4, "");
    JsonNode plan = plan();
    assertThat(plan.get("moves")).hasSize(2);
    assertThat(verdict(plan)).matches("(fails|uncertain) .*must swap places.*");
    assertThat(run(0, "plan", file())).contains("needs the OPSche plugin").containsPattern("bind +default/p");
    assertThat(run(0, "plan", file(), "-o", "kubectl")).contains("\nexit 1\n# kubectl ").doesNotContain("\nkubectl");
  }

  @Test
  void aPodThatToleratesCordonsReturnsToItsNode() throws IOException {
    nodes(16, 4);
    pod("agent", 1, "n1", "", "tolerations: [{operator: Exists}]");
    assertThat(verdict(plan("--empty", "n1"))).startsWith("fails pod default/agent-").contains("ends on node n1", "tolerates cordons");
  }

  @Test
  void aPendingPodOutsideThePlanMayTakeAReplacementsRoom() throws IOException {
    nodes(4, 4);
    pod("web", 3, "n1");
    pod("rival", 3, "");
    assertThat(verdict(plan("--empty", "n1"))).startsWith("fails the replacement of pod default/web stays pending")
        .contains("default/rival fits already");
  }

  /** Adds a Deployment whose old pod runs on n1, and whose new pod needs 4 CPUs. */
  private void rollout(String newSpec) {
    yaml.append("""
        ---
        {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 1, selector: {matchLabels: {app: web}},
          template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: i, resources: {requests: {cpu: 4}}}],
            %s}}}}
        ---
        {apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: web-old, uid: old, labels: {app: web},
          ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: web, controller: true}]},
          spec: {replicas: 1, selector: {matchLabels: {app: web, pod-template-hash: old}},
          template: {metadata: {labels: {app: web, pod-template-hash: old}},
            spec: {containers: [{name: c, image: i, resources: {requests: {cpu: 1}}}]}}}}
        ---
        {apiVersion: v1, kind: Pod, metadata: {name: web-old-1, labels: {app: web, pod-template-hash: old},
          ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-old, uid: old, controller: true}]},
          spec: {nodeName: n1, containers: [{name: c, image: i, resources: {requests: {cpu: 1}}}]}}
        """.formatted(newSpec));
  }

  @Test
  void aRolloutThatTakesAwayAnAwaitedReplicaMakesThePlanUncertain() throws IOException {
    nodes(4, 1);
    rollout("tolerations: [{operator: Exists}]");
    assertThat(verdict(plan(LAST_READY))).startsWith("uncertain a rollout scales down the ReplicaSet of default/web-old-1");
    assertThat(run(0, "plan", file(), LAST_READY, "-o", "kubectl")).contains("\n# await scheduled 'default' 'ReplicaSet/web-old' 1\n",
        "\n# await scheduled 'default' 'Deployment/web' 1 'ReplicaSet/web-old'\n");
  }

  @Test
  void aRolloutThatThePlanSetsGoingIsNoFailure() throws IOException {
    nodes(4, 4);
    rollout("");
    pod("db", 2, "n2", "", "nodeSelector: {kubernetes.io/hostname: n2}");
    JsonNode plan = plan(LAST_READY);
    assertThat(verdict(plan)).isEqualTo("comes-true");
    assertThat(costs(plan)).containsExactly("downtime Deployment/default/web");
  }

  @Test
  void theScriptEvictsThroughTheApiAndWaitsForEachReplacement() {
    String script = run(0, "plan", CASES + "plan-undone.yaml", "--fewest-nodes", "-o", "kubectl");
    assertThat(script).contains("# By hand: comes true").doesNotContain("-o kubectl");
    assertThat(script).startsWith("#!/usr/bin/env bash\n").endsWith("""
        kubectl cordon 'n1'
        kubectl create --raw '/api/v1/namespaces/default/pods/tool-1/eviction' -f - <<< \
        '{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"tool-1"}}'
        await gone 'default' 'tool-1'
        await scheduled 'default' 'ReplicaSet/tool' 1
        """);
  }

  /** Both replicas run on n1, and fit on n2. */
  private void serviceOnOneNode(String spec) {
    nodes(8, 6);
    pod("web-1", 3, "n1", "", spec);
    pod("web-2", 3, "n1", "", spec);
  }

  @Test
  void aPendingPodTakesNoServiceDownUnlessThatIsAllowed() throws IOException {
    serviceOnOneNode("");
    pod("large", 8, "");

    assertThat(run(0, "plan", file())).contains("No plan found", "Not moved without --also-move last-ready: 1 pod\n");
    assertThat(costs(plan(LAST_READY))).containsExactly("downtime ReplicaSet/default/web");
  }

  @Test
  void oneOfTwoReplicasMovesWithoutAMentionOfABudget() throws IOException {
    serviceOnOneNode("");
    pod("large", 5, "", "", "nodeSelector: {kubernetes.io/hostname: n1}");

    assertThat(run(0, "plan", file())).contains("can be placed with 1 move").doesNotContain("budget", "AFFECTED");
    assertThat(plan().at("/moves/0").propertyNames()).contains("pod").doesNotContain("budget");
  }

  @Test
  void aNodeWithAllReadyReplicasIsKeptAndNamesTheService() throws IOException {
    serviceOnOneNode("");

    assertThat(run(0, "plan", file(), "--empty=n1")).contains("0 of 1 node can be emptied", "--also-move last-ready: 1 pod",
        "ReplicaSet/default/web must keep a ready pod, which allows 1 of 2 evictions needed");
    assertThat(plan("--empty=n1", LAST_READY).get("emptiedNodes")).hasSize(1);
  }

  @Test
  void podsThatRunOnceAreNoService() throws IOException {
    serviceOnOneNode("restartPolicy: Never");

    assertThat(plan("--empty=n1", "--also-move=jobs").get("moves")).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2"})
  void eitherReplicaMayMoveUnderABudgetThatAllowsBoth(String node) throws IOException {
    nodes(4, 4);
    pod("web-1", 1, "n1");
    pod("web-2", 1, "n2");
    yaml.append("---\n{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web},")
        .append(" spec: {minAvailable: 0, selector: {matchLabels: {app: web}}}}\n");

    assertThat(plan("--empty", node).get("emptiedNodes")).hasSize(1);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"uid-1, 0, cordon n1", "of-another-cluster, 1, Nothing was changed"})
  void theScriptChangesOnlyTheClusterThatHasItsNodes(String uid, int status, String output) throws IOException, InterruptedException {
    nodes(4, 4);
    pod("db", 1, "n2");
    String dump = yaml.toString().replaceAll("name: n(\\d),", "name: n$1, uid: uid-$1,").replace("name: db, l", "name: db, uid: u, l");
    String script = run(0, "plan", Files.writeString(folder.resolve("dump.yaml"), dump).toString(), "--empty=n1", "-o", "kubectl");
    String kubectl = "kubectl() { if [ $1 = get ]; then printf 'n1 %s\\nn2 uid-2\\n' " + uid + "; else echo \"$@\"; fi; }\n";

    Process bash = new ProcessBuilder("bash", "-c", kubectl + script).redirectErrorStream(true).start();

    assertThat(new String(bash.getInputStream().readAllBytes(), UTF_8)).startsWith(output).hasLineCount(1);
    assertThat(bash.waitFor()).isEqualTo(status);
  }

  @Test
  void aQuoteInAnOwnersNameStaysInsideItsWord() throws IOException {
    nodes(4, 4);
    pod("web", 1, "n1");
    Files.writeString(Path.of(file()), yaml.toString().replace("kind: ReplicaSet, name: web", "kind: Pool, name: \"it's $HOME\""));
    assertThat(run(0, "plan", folder.toString(), "--empty", "n1", "--also-move", "operator-managed", "-o", "kubectl"))
        .contains("'Pool/it'\\''s $HOME' 1\n");
  }

  @Test
  void aStayingPodThatLosesItsRequiredAffinityIsNamed() {
    assertThat(costs(planOf(CASES + "plan-affinity.yaml"))).contains("broken-rule default/client");
  }

  @Test
  void preferencesThatAreGivenUpAreNamed() throws IOException {
    node("n1", 8, "zone: a, disk: ssd");
    node("n2", 8, "zone: b");
    node("n3", 0, "zone: a");
    String apart = "affinity: {podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, "
        + "podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}}]}}";
    String spread = "topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway, "
        + "labelSelector: {matchLabels: {app: api}}}]";
    for (String node : List.of("n1", "n2")) {
      pod("web-" + node, 1, node, "", apart);
      pod("api-" + node, 1, node, "", spread);
    }
    pod("db", 1, "n1", "", "affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, "
        + "preference: {matchExpressions: [{key: disk, operator: Exists}]}}]}}");
    assertThat(costs(plan("--empty", "n1"))).containsExactlyInAnyOrder("downtime ReplicaSet/default/db", "lost-preference default/db",
        "lost-preference default/web-n1", "lost-preference default/web-n2", "lost-preference ReplicaSet/default/api");
  }

  @Test
  void aPodWhoseOwnerIsAMissingPodIsSeen() {
    assertThat(planOf(CASES + "plan-misses-running-pod.yaml", "--empty", "n1").at("/keptNodes/n1/0").asString())
        .startsWith("pod shop/exec-1 runs once");
  }

  @Test
  void aRunningPodThatItsControllerScalesDownIsNamed() throws IOException {
    nodes(4, 4);
    pod("web", 1, "n1");
    yaml.append("""
        ---
        {apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: web, uid: web}, spec: {replicas: 0, selector: {matchLabels: {app: web}},
          template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: i}]}}}}
        """);
    assertThat(plan("--empty", "n1").get("warnings").toString()).contains("scale these running pods down", "default/web");
  }

  @Test
  void aNodeThatStaysHasItsTrueReason() throws IOException {
    assertThat(planOf(CASES + "plan-reason.yaml", "--empty", "n1", LAST_READY).at("/keptNodes/n1/0").asString())
        .isEqualTo("the other nodes lack cpu: 50 % of what its pods request is free where they may run");
    nodes(9, 5, 1);
    node("control", 0, "node-role.kubernetes.io/control-plane: ''");
    pod("a", 3, "n1");
    pod("b", 3, "n1");
    assertThat(plan("--empty", "n1").at("/keptNodes/n1/0").asString()).contains("default/b", "Insufficient cpu").doesNotContain("limit");
    assertThat(plan("--fewest-nodes").at("/keptNodes/control/0").asString()).isEqualTo("it is in the control plane");
  }

  @Test
  void theLastNodeInUseIsNotToldThatOtherNodesLackRoom() throws IOException {
    nodes(4, 2);
    pod("a", 3, "n1");
    pod("b", 1, "n2");

    assertThat(plan("--fewest-nodes").at("/keptNodes/n1").valueStream().map(JsonNode::asString))
        .containsExactly("it receives pods in this plan", "no other node that stays in use may run its pods");
  }

  @Test
  void theFreedCapacityHasTheGpusOfDraDrivers() throws IOException {
    nodes(4, 2);
    pod("a", 1, "n2");
    yaml.append("""
        ---
        {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: n2}, spec: {driver: gpu.example.com, nodeName: n2,
          pool: {name: n2, generation: 1, resourceSliceCount: 1}, devices: [{name: gpu-0}, {name: gpu-1}]}}
        """);

    assertThat(run(0, "plan", file(), "--empty", "n2")).contains("Capacity freed: cpu 2, GPUs 2\n");
  }

  @Test
  void systemPodsMoveWhereTheAutoscalerWouldMoveThem() throws IOException {
    assertThat(planOf(CASES + "plan-system-pods.yaml", "--empty", "n1").get("emptiedNodes")).hasSize(1);
    nodes(1, 1, 1, 1, 9);
    pod("dns", 1, "n1", "namespace: kube-system", "");
    pod("plain", 1, "n2", "namespace: kube-system", "");
    pod("critical", 1, "n3", SAFE, "priorityClassName: system-cluster-critical");
    pod("never", 1, "n4", "namespace: kube-system, annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: 'false'}", "");
    yaml.append("""
        ---
        {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: dns, namespace: kube-system},
          spec: {maxUnavailable: 1, selector: {matchLabels: {app: dns}}}}
        """);
    JsonNode plan = plan("--empty", "n1,n2,n3,n4");
    assertThat(plan.get("emptiedNodes")).hasToString("[\"n1\",\"n3\"]");
    assertThat(verdict(plan)).isEqualTo("comes-true");
    assertThat(run(0, "plan", file(), "--empty", "n2")).contains("Not moved without --also-move system: 1 pod");
    assertThat(plan("--empty", "n1,n2,n3,n4", "--also-move", "system").get("emptiedNodes")).hasToString("[\"n1\",\"n2\",\"n3\"]");
  }

  @Test
  void aSystemPodIsNeverLeftWithoutANodeAndThePluginMovesNone() throws IOException {
    nodes(4);
    pod("dns", 2, "n1", "namespace: kube-system, " + SAFE, "");
    pod("large", 4, "", "", "priority: 5, preemptionPolicy: PreemptLowerPriority, priorityClassName: high");
    yaml.append("---\n{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 5}\n");
    assertThat(plan().get("order")).isEmpty();
    yaml.setLength(0);
    nodes(4, 2);
    pod("dns", 2, "n1", "namespace: kube-system, " + SAFE, "");
    pod("large", 4, "");
    assertThat(plan().get("moves")).hasSize(1);
    assertThat(JsonMapper.shared().readTree(run(0, "simulate", file(), "--opsche", "periodic", "-o", "json")).get("pending")).hasSize(1);
  }

  @Test
  void saveChoosesTheNodesByCapacityOrPrice() throws IOException {
    node("large", 64, "price: '0.5'");
    for (String name : List.of("a", "b", "c")) {
      node(name, 4, name.equals("c") ? "" : "price: '0.75'");
      pod(name, 1, name);
    }
    pod("d", 3, "large");
    assertThat(plan("--fewest-nodes").get("emptiedNodes")).hasToString("[\"a\",\"b\",\"c\"]");
    assertThat(plan("--fewest-nodes", "--save", "capacity").get("emptiedNodes").toString()).contains("large");
    JsonNode byPrice = plan("--fewest-nodes", "--save", "price=price");
    assertThat(byPrice.get("emptiedNodes")).hasToString("[\"a\",\"b\"]");
    assertThat(byPrice.get("warnings").toString()).contains("no saving is counted for c");
    assertThat(run(0, "plan", file(), "--fewest-nodes", "--save", "price=price")).contains("Price saved: 1.5\n");
    assertThat(run(2, "plan", file(), "--fewest-nodes", "--save", "price=cost")).contains("no node has a price in this label");
    assertThat(run(2, "plan", file(), "--fewest-nodes", "--save", "money")).contains("use capacity, or price=LABEL");
    assertThat(run(2, "plan", file(), "--save", "capacity")).contains("add --fewest-nodes or --empty");
  }
}
