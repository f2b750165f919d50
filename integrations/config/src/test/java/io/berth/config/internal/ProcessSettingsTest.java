package io.berth.config.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.manifests.Problems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProcessSettingsTest {
  @TempDir private Path folder;
  private final Problems problems = new Problems();
  private ProcessSettings settings = ProcessSettings.DEFAULT;

  private void read(String fields) throws IOException {
    String head = "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n";
    SchedulerConfiguration read =
        SchedulerConfiguration.read(Files.writeString(folder.resolve("config.yaml"), head + fields), PluginRegistry.builtIn(), problems);
    settings = read == null ? ProcessSettings.DEFAULT : ProcessSettings.of(read);
  }

  @Test
  void acceptsAllDefaultsOfKubeSchedulerAndNamesThoseThatItCannotObey() throws IOException {
    read("""
        clientConnection: {acceptContentTypes: "", burst: 100, contentType: application/vnd.kubernetes.protobuf, kubeconfig: "", qps: 50}
        delayCacheUntilActive: false
        enableContentionProfiling: true
        enableProfiling: true
        leaderElection: {leaderElect: true, leaseDuration: 15s, renewDeadline: 10s, resourceLock: leases,
          resourceName: kube-scheduler, resourceNamespace: kube-system, retryPeriod: 2s}
        parallelism: 16
        """);

    assertThat(problems.errors()).isEmpty();
    assertThat(problems.warnings()).as("warnings of a simulation").isEmpty();
    assertThat(settings.kubeconfig()).isNull();
    assertThat(settings.warnings())
        .map(warning -> warning.substring(0, warning.indexOf(' ')))
        .containsExactly("enableProfiling", "enableContentionProfiling", "clientConnection.contentType");
  }

  @Test
  void theFieldsOfLeaderElectionAreEmptyUnlessSet() throws IOException {
    read("leaderElection: {resourceName: mine, resourceNamespace: '', leaseDuration: 1m, retryPeriod: 0s}");

    LeaderElectionSettings election = settings.leaderElection();
    assertThat(election.resourceName()).contains("mine");
    assertThat(election.leaseDuration()).contains(Duration.ofMinutes(1));
    assertThat(List.of(election.leaderElect(), election.resourceNamespace(), election.retryPeriod())).allMatch(Optional::isEmpty);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      {}                   | 0   | 0
      {qps: 2.5}           | 2.5 | 100
      {burst: 7}           | 50  | 7
      {qps: 300, burst: 9} | 300 | 9
      {qps: -1, burst: 9}  | 0   | 0
      """)
  void aRateLimitIsCompletedWithUpstreamsDefaults(String connection, double qps, int burst) throws IOException {
    read("leaderElection: {leaderElect: false}\nclientConnection: " + connection);

    assertThat(problems.errors()).isEmpty();
    assertThat(settings.warnings()).isEmpty();
    assertThat(settings.qps()).isEqualTo(qps);
    assertThat(settings.burst()).isEqualTo(burst);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      clientConnection: {kubeConfig: a}                 | clientConnection.kubeConfig: unknown field
      clientConnection: {qps: fast}                     | clientConnection.qps: "fast" should be a number
      clientConnection: {burst: -1}                     | clientConnection.burst: -1 is negative
      clientConnection: {contentType: application/cbor} | clientConnection.contentType: "application/cbor" is not supported
      leaderElection: {elect: false}                    | leaderElection.elect: unknown field
      leaderElection: {leaderElect: true, retryPeriod: soon}  | leaderElection.retryPeriod: "soon" is not a duration
      leaderElection: {leaderElect: true, resourceLock: endpoints} | leaderElection.resourceLock: "endpoints" is not supported
      parallelism: 0                                    | parallelism: 0 is below 1
      delayCacheUntilActive: 3                          | delayCacheUntilActive: 3 should be true or false
      """)
  void anInvalidFieldIsRefusedByName(String fields, String error) throws IOException {
    read(fields);

    assertThat(problems.errors()).singleElement().asString().contains(error);
  }
}
