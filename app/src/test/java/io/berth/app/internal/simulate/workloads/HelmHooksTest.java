package io.berth.app.internal.simulate.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A chart with three replicas of one CPU and some hooks, on a node of four CPUs. */
class HelmHooksTest {
  @TempDir
  Path folder;

  private final Sample cluster = new Sample().node("n1", "a");
  private final Sample chart = new Sample().workload("Deployment", "app", "replicas: 3", 1, "");

  private static String job(String name, String events, int cpu) {
    return """
        {apiVersion: batch/v1, kind: Job, metadata: {name: %s, annotations: {helm.sh/hook: "%s"}},
         spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: x, resources: {requests: {cpu: %d}}}]}}}}"""
        .formatted(name, events, cpu);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
    "pre-install,pre-upgrade | 4 | 0", "pre-install | 5 | 5", "post-install | 1 | 0", "post-install | 2 | 5",
    "pre-install,post-install | 1 | 0", "pre-install,post-install | 2 | 5"})
  void hooksRunOneAtATimeBeforeOrAfterTheWorkloads(String events, int cpu, int status) throws IOException {
    chart.add(job("migrate", events, cpu)).add(job("seed", events, cpu));

    Ran ran = cluster.simulate("--apply", chart.writeTo(folder), "--fail-on=no");
    assertThat(ran.status()).as(ran.out()).isEqualTo(status);
    assertThat(ran.out().contains("Helm would wait for it and then fail")).isEqualTo(status != 0);
  }

  @ParameterizedTest
  @CsvSource({"post-upgrade, false, 0", "pre-upgrade, false, 0", "post-upgrade, true, 5", "pre-install, true, 0", "post-install, true, 0"})
  void onlyTheHooksOfAnInstallationOrOfAnUpgradeRun(String event, boolean installed, int status) throws IOException {
    if (installed) {
      cluster.workload("Deployment", "app", "replicas: 3", 1, "");
    }

    Ran ran = cluster.simulate("--apply", chart.add(job("large", event, 5)).writeTo(folder), "--fail-on=no");

    assertThat(ran.status()).as(ran.out()).isEqualTo(status);
    assertThat(ran.out().contains("Guessed")).isEqualTo(status != 0);
    assertThat(ran.err().contains("does not create this hook in " + (installed ? "an upgrade" : "a first"))).isEqualTo(status == 0);
  }

  @Test
  void theReportSaysWhatItAssumedIfTheInputDoesNotShowWhetherTheChartIsInstalled() throws IOException {
    String service = "{apiVersion: v1, kind: Service, metadata: {name: app}, spec: {selector: {app: app}}}";
    String hook = job("reindex", "post-upgrade", 2);

    assertThat(cluster.simulate("--apply", new Sample().add(hook).writeTo(folder)).out()).contains("so an upgrade is assumed");
    assertThat(cluster.add(service).simulate("--apply", chart.add(service).add(hook).writeTo(folder)).out())
        .contains("so a first installation is assumed");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
    "apiVersion: v1, kind: PersistentVolumeClaim, spec: {storageClassName: std, accessModes: [ReadWriteOnce], "
        + "resources: {requests: {storage: 1Gi}}} | volumes: [{name: v, persistentVolumeClaim: {claimName: needed}}]",
    "apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, value: 5 | priorityClassName: needed"})
  void aPreInstallHookFindsEarlierHooksAndOtherFilesButNotTheRestOfItsChart(String object, String use) throws IOException {
    cluster.add("{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: std}, provisioner: example.com/x}");
    String rest = chart.add(job("migrate", "pre-install", 1).replace("restartPolicy", use + ", restartPolicy")).toString();
    var plain = new Sample().add("{" + object + ", metadata: {name: needed}}");
    var asHook = new Sample()
        .add("{" + object + ", metadata: {name: needed, annotations: {helm.sh/hook: pre-install, helm.sh/hook-weight: '-1'}}}");

    assertThat(cluster.simulate("--apply", chart.writeTo(folder), "--apply", plain.writeTo(folder), "--fail-on=no").status()).isZero();
    assertThat(cluster.simulate("--apply", asHook.add(rest).writeTo(folder), "--fail-on=no").status()).isZero();
    Ran together = cluster.simulate("--apply", plain.add(rest).writeTo(folder), "--fail-on=no");
    assertThat(together.status()).isEqualTo(5);
    assertThat(together.out()).containsPattern("Helm would wait for it and then fail \\(.*needed");
  }

  @Test
  void aHookIsNotBlamedForTheRefusedPodsOfAJobWithASimilarName() throws IOException {
    cluster.add("{apiVersion: v1, kind: ResourceQuota, metadata: {name: q}, spec: {hard: {requests.cpu: 4}}}")
        .add(job("migrate-all", "", 5).replace("helm.sh/hook", "note"));

    assertThat(cluster.simulate("--apply", chart.add(job("migrate", "pre-install", 1)).writeTo(folder)).out())
        .contains("migrate-all", "exceeded quota").doesNotContain("cannot start in its turn");
  }

  @Test
  void hooksRunByWeightAndThenByName() throws IOException {
    chart.add(job("b", "pre-install", 1)).add(job("a", "pre-install", 1))
        .pod("z", 1, "annotations: {helm.sh/hook: pre-install, helm.sh/hook-weight: '-5'}", "restartPolicy: Never");

    assertThat(cluster.simulate("--apply", chart.writeTo(folder), "--timeline").out().lines().filter(line -> line.contains("arrives")))
        .map(line -> line.replaceAll(".*default/([a-z]+).*", "$1")).containsExactly("z", "a", "b", "app", "app", "app");
  }

  @Test
  void aHookThatWouldFitOnlyAfterTheUpgradeIsANo() throws IOException {
    cluster.workload("Deployment", "app", "replicas: 4", 1, "");

    assertThat(cluster.simulate("--apply", chart.add(job("migrate", "pre-upgrade", 1)).writeTo(folder), "--fail-on=no").status())
        .isEqualTo(5);
  }

  @Test
  void aHookMayUseANodeThatIsAppliedWithIt() throws IOException {
    chart.add(job("migrate", "pre-install", 8)).node("large", "a", 8, "");

    assertThat(cluster.simulate("--apply", chart.writeTo(folder), "--fail-on=no,guesses").status()).isZero();
  }

  @Test
  void aTimedRunEndsItsHooksToo() throws IOException {
    String file = chart.add(job("migrate", "pre-install", 2)).writeTo(folder);

    assertThat(cluster.simulate("--apply", file, "--until=1m", "--fail-on=no,pending").status()).isZero();
  }

  @Test
  void endedHooksTakeNoHeadroom() throws IOException {
    String file = chart.add(job("migrate", "pre-install", 1)).add(job("notify", "post-install", 1)).add("""
        {apiVersion: apps/v1, kind: DaemonSet,
         metadata: {name: puller, annotations: {helm.sh/hook: pre-install, helm.sh/hook-delete-policy: "before-hook-creation,hook-succeeded"}},
         spec: {selector: {matchLabels: {app: puller}},
           template: {metadata: {labels: {app: puller}}, spec: {containers: [{name: c, image: x, resources: {requests: {cpu: 1}}}]}}}}""")
        .writeTo(folder);

    assertThat(cluster.simulate("--apply", file, "--headroom=app").out()).startsWith("There is room for 1 more");
    Ran installed = cluster.simulate(file, "--headroom=app");
    assertThat(installed.out()).startsWith("There is room for 1 more");
    assertThat(installed.err()).contains("Job default/migrate: is left out", "give the chart with --apply", "Helm deletes it");
  }

  @ParameterizedTest
  @CsvSource({"shop/charts/db, 5", "shop/charts/db/charts/disk, 5", "other, 0", "other/charts/db, 0"})
  void aSubchartIsInstalledAfterTheHooksOfItsRelease(String chartOfClass, int status) throws IOException {
    chart.add(job("migrate", "pre-install", 1).replace("restartPolicy", "priorityClassName: needed, restartPolicy"))
        .writeTo(Files.createDirectories(folder.resolve("charts/shop/templates")));
    new Sample().add("{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: needed}, value: 5}")
        .writeTo(Files.createDirectories(folder.resolve("charts/" + chartOfClass + "/templates")));

    assertThat(cluster.simulate("--apply", folder.toString(), "--fail-on=no").status()).isEqualTo(status);
  }
}
