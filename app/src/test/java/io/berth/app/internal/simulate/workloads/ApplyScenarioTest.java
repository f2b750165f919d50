package io.berth.app.internal.simulate.workloads;

import static io.berth.app.internal.simulate.WhatIf.node;
import static io.berth.app.internal.simulate.WhatIf.workload;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Cases;
import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.WhatIf;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Changed manifests over a dump. */
class ApplyScenarioTest {
  private final WhatIf run;

  ApplyScenarioTest(@TempDir Path folder) {
    run = new WhatIf(folder);
  }

  private static String fixture(String name) {
    try {
      return Files.readString(Path.of("src/test/resources/apply", name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Applies the manifests, edited, to what a real API server and controller manager made of them. */
  private Ran applyEdited(String dump, String from, String to) {
    assertThat(fixture("manifests.yaml")).contains(from);
    return run.apply(dump, fixture("manifests.yaml").replace(from, to));
  }

  @Test
  void moreReplicasScaleTheReplicaSetOfTheDump() {
    List<Ran> ways =
        List.of(
            Cases.simulate("apply-over-dump", "cluster.yaml", "--script", "apply.yaml"),
            Cases.simulate("apply-over-dump", "cluster.yaml", "--apply", "web.yaml"),
            Cases.simulate("changed-manifest-beside-dump", "cluster.yaml", "web.yaml"));

    assertThat(ways)
        .allSatisfy(ran -> assertThat(ran.out()).contains("web-5d8c7-", "3 (38%)").endsWith("beside 1 running: 2 placed, 0 pending\n"));
    assertThat(ways.get(1).out()).startsWith("Changes\nconfigured: Deployment default/web\n").contains("Pods: 2 added\n");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"manifests.yaml", "dump.yaml"})
  void unchangedObjectsChangeNothing(String applied) {
    Ran ran = run.apply(fixture("dump.yaml"), fixture(applied));

    assertThat(ran.err()).isEmpty();
    assertThat(ran.out()).contains("Changes\nunchanged: ", "No pod changes.\n", "0 pods to place");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      cpu: 0.5                       | cpu: 500m
      imagePullPolicy: IfNotPresent  | stdin: false
      {containerPort: 8080}          | {containerPort: 8080, protocol: TCP}
      hostNetwork: false             | dnsPolicy: ClusterFirst
      """)
  void anotherSpellingOfTheSameTemplateStartsNoRollout(String from, String to) {
    assertThat(applyEdited(fixture("dump.yaml"), from, to).out()).contains("No pod changes.\n");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      value: debug                     | value: info                           | 2 added, 2 removed
      - {name: LEVEL, value: debug}    | ''                                    | 2 added, 2 removed
      path: /ready                     | path: /healthz                        | 2 added, 2 removed
      hostNetwork: false               | automountServiceAccountToken: false   | 2 added, 2 removed
      checksum: one                    | checksum: two                         | 2 added, 2 removed
      args: [--primary]                | args: [--replica]                     | 2 replaced
      agent:1                          | agent:2                               | 1 replaced
      """)
  void anyChangeOfATemplateRollsOut(String from, String to, String pods) {
    assertThat(applyEdited(fixture("dump.yaml"), from, to).out()).contains("Pods: " + pods + "\n");
  }

  @Tag("slow")
  @Test
  void anOmittedFieldIsRemovedOnlyIfItWasAppliedBefore() {
    String neverApplied = fixture("dump.yaml").replace("last-applied-configuration", "other");

    assertThat(applyEdited(fixture("dump.yaml"), "replicas: 2", "").out()).contains("Pods: 2 removed\n");
    assertThat(applyEdited(neverApplied, "replicas: 2", "").out()).contains("No pod changes.\n");
    Ran kept = applyEdited(neverApplied, "args: [--primary]", "");
    assertThat(kept.out()).contains("No pod changes.\n");
    assertThat(kept.err()).contains("spec.template: keeps fields that the manifest does not have");
  }

  @ParameterizedTest
  @ValueSource(strings = {"args: null", "args: []"})
  void anExplicitlyClearedFieldIsRemoved(String cleared) {
    String neverApplied = fixture("dump.yaml").replace("last-applied-configuration", "other");

    assertThat(applyEdited(neverApplied, "args: [--primary]", cleared).out()).contains("Pods: 2 replaced\n");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"app: web, app: www, spec.selector", "report:1, report:2, spec.template", "cpu: 10m, cpu: 20m, spec.containers"})
  void aChangeOfAnImmutableFieldIsRefused(String from, String to, String field) {
    Ran ran = applyEdited(fixture("dump.yaml"), from, to);

    assertThat(ran.status()).isEqualTo(2);
    assertThat(ran.err()).contains(field + ": is immutable, so kubectl apply would fail");
  }

  @Test
  void filesFoldersAndStandardInputAreAppliedTogether() throws IOException {
    Path folder = Files.createDirectory(run.folder().resolve("more"));
    run.file("more/b.yaml", workload("Deployment", "b", ""));
    String cluster = run.file("cluster.yaml", node("n1", 2));
    String file = run.file("a.yaml", workload("Deployment", "a", ""));

    Ran ran = Ran.withStdin(workload("Deployment", "c", ""), "simulate", cluster, "--apply", file, "" + folder, "--apply", "-", "-o=yaml");

    assertThat(ran.out()).startsWith("changes:\n").contains("change: added", "change: doesNotFit", "placed: 2", "pending: 1");
  }

  @Test
  void aPreemptedPodNoLongerFitsAndAPendingOneFitsOnANewNode() {
    String cluster = node("n1", 1) + workload("Deployment", "low", "replicas: 2");
    String urgent = workload("Deployment", "high", "").replace("containers:", "priorityClassName: system-node-critical, containers:");

    assertThat(run.apply(cluster, urgent).out()).contains("Pods: 1 no longer fits, 1 added\n");
    assertThat(run.apply(cluster, node("n2", 1)).out()).contains("Pods: 1 now fits\n");
  }

  @Test
  void podsThatSucceedAreNotRemovedAndOnlyAppliedOnesAreAdded() {
    String job = """
        {apiVersion: batch/v1, kind: Job, metadata: {name: %s}, spec: {completions: 2, template: {
         metadata: {annotations: {berth.io/simulated-run-time: 1h}}, spec: {restartPolicy: Never, containers: [{name: c, image: x}]}}}}
        ---
        """;
    String cluster = node("n1", 1) + job.formatted("old");

    assertThat(run.apply(cluster, job.formatted("old")).out()).contains("No pod changes.\n");
    assertThat(run.apply(cluster, job.formatted("new")).out()).contains("Pods: 2 added\n");
  }

  @Test
  void manifestsWithoutANamespaceTakeThatOfTheOption() {
    String web = workload("Deployment", "web", "");
    String cluster = node("n1", 4) + web.replace("{name: web}", "{name: web, namespace: shop}");

    assertThat(run.apply(cluster, web).err()).contains("is created beside the one in namespace shop");
    assertThat(run.simulate(cluster, "--apply", run.file("web.yaml", web), "-n", "shop").out()).contains("unchanged: Deployment shop/web");
  }

  @Test
  void finishedAndTerminatingPodsOfTheDumpCauseNoDifferences() {
    String pod = "{apiVersion: v1, kind: Pod, metadata: {%s}, spec: {nodeName: n1, containers: [{name: c, image: x}]}%s}\n---\n";
    String db = workload("StatefulSet", "db", "");
    String finished = pod.formatted("name: done", ", status: {phase: Succeeded}");
    String terminating = pod.formatted("name: db-0, uid: u, deletionTimestamp: '2025-12-31T00:00:00Z'", "");

    Ran ran = run.apply(node("n1", 4) + db + finished + terminating, db + pod.formatted("name: done", ""));

    assertThat(ran.out()).contains("Changes\nunchanged: ", "No pod changes.\n").doesNotContain("Incomplete");
  }

  @Test
  void misuseOfTheOptionIsExplained() {
    assertThat(Ran.berth("simulate", "--apply", "web.yaml", "cluster.yaml").err()).startsWith("--apply needs a cluster, named before it");
    assertThat(Ran.berth("simulate", "-", "--apply", "-").err()).startsWith("Standard input can be read only once");
    assertThat(run.simulate(node("n1", 1), "--apply", "missing.yaml").err()).startsWith("error: missing.yaml");
  }

  @Test
  void anExplicitDefaultNamespaceIsKept() {
    String web = workload("Deployment", "web", "");
    String both = run.file("web.yaml", web + web.replace("{name: web}", "{name: web, namespace: default}"));

    assertThat(run.simulate(node("n1", 4), "--apply", both, "-n", "shop").out()).contains("Deployment shop/web", "Deployment default/web");
  }

  @Test
  void theReportBeginsBySayingThatNothingWasApplied() {
    String typo = run.file("web.yaml", workload("Deploymnet", "web", ""));

    assertThat(run.simulate(node("n1", 4), "--apply", typo).out()).startsWith("Nothing was applied");
    assertThat(run.simulate(node("n1", 4), "--apply", typo, "--drain", "n1").out()).startsWith("Nothing was applied");
    assertThat(run.simulate(node("n1", 4), "--apply", typo, "-o=json").out()).startsWith("{").contains("nothing was applied");
  }

  @Test
  void aBlockOfOnlySpacesIsEmptyText() {
    String web = workload("Deployment", "web", "").replace(" {name: web}", "\n  labels:\n    note: %s\n  name: web");
    String cluster = node("n1", 4) + web.formatted("''");

    assertThat(run.apply(cluster, web.formatted("|\n      ")).out()).contains("unchanged: Deployment default/web");
    assertThat(run.apply(cluster, web.formatted("|\n        \n      text")).status()).isEqualTo(2);
  }

  private static String web(String podFields, String containerFields) {
    return WhatIf.workload("Deployment", "web", "").replace("containers: [{", podFields + "containers: [{" + containerFields);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      'podNetwork: Isolated, ' | ''
      ''                       | 'hostCgroupNamespace: true, '
      ''                       | 'securityContext: {cgroupOptions: {mountMode: ReadWrite}}, '
      """)
  void fieldThatTheModelLacksRollsOutWhenItIsAddedOrRemoved(String podFields, String containerFields) {
    String features = "declaredFeatures: [CgroupNamespacesSupport, CgroupOptions, NetworkIsolatedPods], allocatable";
    String node = WhatIf.node("n1", 4).replace("allocatable", features);
    String with = web(podFields, containerFields);

    assertThat(run.apply(node + web("", ""), with).out()).contains("Pods: 1 added, 1 removed\n");
    assertThat(run.apply(node + with, web("", "")).out()).contains("Pods: 1 added, 1 removed\n");
    assertThat(run.apply(node + with, with).out()).contains("No pod changes.\n");
    assertThat(run.apply(node + with, with).err()).isEmpty();
    assertThat(run.simulate(WhatIf.node("n1", 4) + with).out()).contains("required features").endsWith("0 placed, 1 pending\n");
  }

  @Test
  void changeInsideAFieldThatTheModelLacksRollsOut() {
    String node = WhatIf.node("n1", 4).replace("allocatable", "declaredFeatures: [SecurityProfileOCI], allocatable");
    String first = web("securityContext: {seccompProfile: {type: OCI, oci: {ref: first}}}, ", "");

    assertThat(run.apply(node + first, first.replace("first", "second")).out()).contains("Pods: 1 added, 1 removed\n");
  }

  @Test
  void misplacedFieldStartsNoRollout() {
    Ran ran = run.apply(WhatIf.node("n1", 4) + web("", ""), web("replicas: 2, ", ""));

    assertThat(ran.out()).contains("No pod changes.\n");
    assertThat(ran.err()).contains("spec.template.spec.replicas: unknown field");
  }

  @Test
  void objectWithOnlyAPrefixIsCreatedWithAWarning() {
    Ran ran = run.apply(WhatIf.node("n1", 4),
        "{apiVersion: v1, kind: Pod, metadata: {generateName: a-}, spec: {containers: [{name: c, image: x}]}}");

    assertThat(ran.out()).contains("Pods: 1 added\n");
    assertThat(ran.err()).contains("metadata.generateName: kubectl apply would fail", "kubectl create");
  }

  @Test
  void budgetThatKeepsItsOtherBoundIsRefusedUntilThatIsSetToNull() {
    String dump = WhatIf.node("n1", 4) + WhatIf.budget("db", "db", "minAvailable: 1").replace("name: db", "name: db, uid: u");

    assertThat(run.apply(dump, WhatIf.budget("db", "db", "maxUnavailable: 1")).err())
        .contains("spec.minAvailable: is kept from the live object", "set it to null");
    assertThat(run.apply(dump, WhatIf.budget("db", "db", "maxUnavailable: 1, minAvailable: null")).out())
        .contains("configured: PodDisruptionBudget default/db");
  }
}
