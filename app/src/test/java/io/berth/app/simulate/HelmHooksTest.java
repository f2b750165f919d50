package io.berth.app.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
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
    "pre-install,pre-upgrade | 4 | 0", "pre-install | 5 | 5", "post-install | 1 | 0", "post-upgrade | 2 | 5",
    "pre-install,post-upgrade | 1 | 0", "pre-install,post-upgrade | 2 | 5"})
  void hooksRunOneAtATimeBeforeOrAfterTheWorkloads(String events, int cpu, int status) throws IOException {
    chart.add(job("migrate", events, cpu)).add(job("seed", events, cpu));

    Ran ran = cluster.simulate("--apply", chart.writeTo(folder), "--fail-on=no");
    assertThat(ran.status()).as(ran.out()).isEqualTo(status);
    assertThat(ran.out().contains("Helm would wait for it and then fail")).isEqualTo(status != 0);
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
}
