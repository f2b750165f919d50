package io.berth.app.internal.simulate.workloads;

import static io.berth.app.internal.simulate.WhatIf.budget;
import static io.berth.app.internal.simulate.WhatIf.node;
import static io.berth.app.internal.simulate.WhatIf.workload;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.Berth;
import io.berth.app.config.PluginRegistry;
import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.WhatIf;
import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.PermitDecision;
import io.berth.framework.PermitPlugin;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import io.berth.whatif.internal.report.Loop;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every simulation ends and names its loops, and a long run with progress is no loop. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LoopsScenarioTest {
  private static final String HIGH = "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 90}\n---\n";

  /** Each replacement of web starts on the other node of the zone, and is preempted in turn. */
  private static final String ANTI_AFFINITY = HIGH + zoned("n1") + zoned("n2") + workload("ReplicaSet", "web", "") + """
      apiVersion: v1
      kind: Pod
      metadata: {name: web-0, labels: {app: web}}
      spec: {nodeName: n1, containers: [{name: c, image: web}]}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: db}
      spec:
        priorityClassName: high
        containers: [{name: c, image: db}]
        affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [
          {topologyKey: topology.kubernetes.io/zone, labelSelector: {matchLabels: {app: web}}}]}}
      ---
      """;

  private static final String WEB_LOOP = "pods of ReplicaSet default/web are evicted again and again by DefaultPreemption for default/db";

  private static final String TAINTED = """
      {apiVersion: v1, kind: Node, metadata: {name: sick, labels: {pool: sick}}, spec: {taints: [{key: sick, effect: NoExecute}]},
        status: {allocatable: {cpu: 8}}}
      ---
      """;

  @TempDir private Path folder;

  /** Never admits a pod whose name starts with {@code gang}, unless the cluster has a third node. */
  private record Gang(Handle handle, String manner) implements PermitPlugin {
    @Override
    public String name() {
      return "Gang";
    }

    @Override
    public PermitDecision permit(CycleState state, PodInfo pod, String nodeName) {
      boolean member = pod.name().startsWith("gang") || manner.equals("refuses all");
      if (!member || handle.snapshot().nodes().size() > 2) {
        return PermitDecision.ALLOW;
      }
      if (!manner.equals("rejects")) {
        handle.activator().activate(List.of(pod));
      }
      return manner.equals("waits")
          ? new PermitDecision.WaitAtMost(Duration.ofSeconds(30))
          : new PermitDecision.Reject(Status.unschedulable("the gang is incomplete"));
    }
  }

  private static String zoned(String name) {
    return node(name, 4).replace("{name: " + name, "{labels: {topology.kubernetes.io/zone: a}, name: " + name);
  }

  private static String with(String podFields, String workload) {
    return workload.replace("spec: {containers", "spec: {" + podFields + ", containers");
  }

  private String file(String name, String text) {
    return new WhatIf(folder).file(name, text);
  }

  private String simulate(String cluster, String... options) {
    return withGang("", cluster, options);
  }

  private String withGang(String manner, String cluster, String... options) {
    var out = new StringWriter();
    var err = new StringWriter();
    Berth berth =
        manner.isEmpty() ? Berth.command() : Berth.command(PluginRegistry.builtIn().plugin("Gang", handle -> new Gang(handle, manner)));
    Stream<String> input = Stream.of("simulate", file("cluster.yaml", cluster));
    int status = berth.execute(new PrintWriter(out), new PrintWriter(err), Stream.concat(input, Stream.of(options)).toArray(String[]::new));
    assertThat(status).as(err.toString()).isZero();
    return out.toString();
  }

  @Test
  void antiAffinityLoopIsNamedInEveryOutput() throws IOException {
    Path page = folder.resolve("run.html");

    assertThat(simulate(ANTI_AFFINITY, "--timeline", "--html", page.toString()))
        .containsSubsequence("loop: " + WEB_LOOP, "Pending", "default/db", "Loops\n", WEB_LOOP, "evictions: default/web-");
    assertThat(Files.readString(page)).contains(WEB_LOOP);
    assertThat(simulate(ANTI_AFFINITY, "-o", "json").replaceAll("\\s", ""))
        .contains("\"loops\":[{\"kind\":\"evictions\"", "\"preemptors\":[\"default/db\"],\"plugins\":[\"DefaultPreemption\"]");
  }

  @Test
  void runWithAnEndGoesOnUntilThen() {
    assertThat(simulate(ANTI_AFFINITY, "--until", "30m")).contains("0s to 30m: " + WEB_LOOP);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"--drain n3", "--lose-zone b", "--nodes-needed n3", "--apply change.yaml"})
  void questionsEndAndNameTheLoop(String question) {
    String other = zoned("n3").replace("zone: a", "zone: b").replace("status:", "spec: {taints: [{key: k, effect: NoSchedule}]}, status:");
    String[] options = question.replace("change.yaml", file("change.yaml", workload("Deployment", "api", ""))).split(" ", -1);

    assertThat(simulate(ANTI_AFFINITY + other, options)).contains("Loops\n", WEB_LOOP);
  }

  @Tag("slow")
  @Test
  void slowRolloutBesideALoopIsCompleted() {
    String api = with("terminationGracePeriodSeconds: 3600", workload("StatefulSet", "api", "replicas: 3, minReadySeconds: 1800"));

    assertThat(simulate(ANTI_AFFINITY + api, "--timeline", "--apply", file("change.yaml", api.replace("app:1", "app:2"))))
        .contains(WEB_LOOP)
        // containsSubsequence takes quadratic time, and this timeline is long.
        .containsPattern("(?s)apply.*default/api-2 is gone.*default/api-1 is gone.*default/api-0 is gone.*default/api-0 arrives");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(ints = {0, 60})
  void loopOfTheTaintControllerEndsAndOtherWorkloadsRun(int seconds) {
    String tolerations = "tolerations: [{key: sick, effect: NoExecute, operator: Exists, tolerationSeconds: %d}]".formatted(seconds);
    String cluster = TAINTED + node("n1", 4) + with(tolerations + ", nodeSelector: {pool: sick}", workload("Deployment", "web", ""))
        + workload("StatefulSet", "api", "replicas: 2, minReadySeconds: 5");
    String loop = "pods of Deployment default/web are evicted again and again by taint-eviction-controller";

    assertThat(simulate(cluster)).contains(loop).containsPattern("api-1 +n1");
    assertThat(simulate(cluster, "--until", "20m")).contains("to 20m: " + loop);
    assertThat(simulate(cluster, "--headroom", "api")).contains("room for 2 more replicas", loop);
  }

  @Test
  void preemptionsWithoutAGracePeriodEnd() {
    assertThat(simulate(with("terminationGracePeriodSeconds: 0", ANTI_AFFINITY), "--until", "5m")).containsPattern("(?m)^Loops$|db +n[12]");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"activates", "waits"})
  void permitPluginThatNeverAdmitsIsNamedAndStarvesNoPod(String manner) {
    String cluster = HIGH + node("n1", 4) + with("priorityClassName: high", workload("StatefulSet", "gang", ""))
        + workload("StatefulSet", "web", "");
    String loop = "default/gang-0 is tried again and again, and rejected by Gang";

    assertThat(withGang(manner, cluster)).contains(loop).containsPattern("web-0 +n1");
    assertThat(withGang(manner, cluster, "--until", "24h")).containsPattern("0s to (23h5|1d).*: " + loop);
  }

  @Test
  void podsOfOnePluginAreNamedTogether() {
    String cluster = node("n1", 2) + workload("StatefulSet", "gang", "replicas: 3, podManagementPolicy: Parallel");

    assertThat(withGang("activates", cluster))
        .containsPattern("(default/gang-\\d(, | and )?){3} are tried again and again, and rejected by Gang")
        .contains("the gang is incomplete");
    assertThat(withGang("rejects", cluster)).doesNotContain("Loops").contains("n1: rejected after the node was reserved (Gang)");
  }

  @Test
  void pausedPodIsPlacedAsSoonAsTheClusterChanges() {
    String script = file("script.yaml", "- {at: 1h, create: " + node("n3", 1).replace("\n---\n", "}"));
    String cluster = node("n1", 2) + node("n2", 2) + workload("StatefulSet", "gang", "");

    assertThat(withGang("activates", cluster, "--script", script, "--timeline")).containsPattern("1h +default/gang-0 bound");
  }

  @Test
  void drainThatABudgetBlocksEndsBesideALoop() {
    String cluster = node("n1", 4) + node("n2", 4) + workload("StatefulSet", "gang", "")
        + workload("Deployment", "web", "replicas: 4") + budget("web", "web", "minAvailable: 4");

    assertThat(withGang("waits", cluster, "--drain", "n1")).contains("0 of 1 node can be drained", "rejected by Gang");
  }

  @Test
  void rolloutThatPreemptsTheSameReplicaAtEachStepIsNoLoop() {
    String db = with("priorityClassName: high", workload("StatefulSet", "db", "replicas: 15, minReadySeconds: 5"));
    String cluster = HIGH + node("n1", 15) + db + workload("Deployment", "filler", "");

    assertThat(simulate(cluster, "--timeline", "--apply", file("change.yaml", db.replace("app:1", "app:2"))))
        .doesNotContain("Loops")
        .containsPattern("1\\d preempted")
        .containsSubsequence("apply", "default/db-0 is gone", "default/db-0 bound");
  }

  @Test
  void scriptThatMovesTheSameReplicaAgainAndAgainIsNoLoop() {
    String[] steps = IntStream.range(0, 15).boxed()
        .flatMap(i -> Stream.of("at: %dm, drain: n%d".formatted(2 * i, i % 2), "at: %dm, uncordon: n%d".formatted(2 * i + 1, i % 2)))
        .toArray(String[]::new);

    Ran ran = new WhatIf(folder).script(node("n0", 1) + node("n1", 1) + workload("Deployment", "web", ""), steps);

    assertThat(WhatIf.podEvents(ran)).hasSizeGreaterThan(2 * Loop.ROUNDS);
    assertThat(ran.out()).doesNotContain("Loops");
  }

  @Tag("slow")
  @Test
  void traceEndsAlthoughItsPodsAreRetriedInALoop() {
    var out = new StringWriter();
    var writer = new PrintWriter(out);

    int status = Berth.command(PluginRegistry.builtIn().plugin("Gang", handle -> new Gang(handle, "refuses all")))
        .execute(writer, writer, "simulate", "--trace-format", "opsche", "--nodes", "2", "--until", "1m");

    assertThat(status).as(out.toString()).isZero();
    assertThat(out.toString()).contains("tried again and again, and rejected by Gang");
  }

  @Test
  void podThatFitsNowhereIsNoLoop() {
    assertThat(simulate(node("n1", 1) + workload("Deployment", "web", "replicas: 2"), "--until", "24h")).doesNotContain("Loops");
  }
}
