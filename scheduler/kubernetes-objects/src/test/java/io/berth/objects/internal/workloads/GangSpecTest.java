package io.berth.objects.internal.workloads;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.json.JsonMapper;

class GangSpecTest {
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(JsonReadFeature.ALLOW_UNQUOTED_PROPERTY_NAMES, JsonReadFeature.ALLOW_SINGLE_QUOTES).build();
  private static final String TORCH = "pytorchReplicaSpecs: {Master: {template: {}}, Worker: {replicas: 4, template: {}}}";
  private static final String MPI = "mpiReplicaSpecs: {Launcher: {template: {}}, Worker: {replicas: 4, template: {}}}";
  private static final String RAY = "headGroupSpec: {}, workerGroupSpecs: [{groupName: 'g', replicas: 3, ";

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', value = {
    "PyTorchJob | master 1, worker 4 | " + TORCH,
    "PyTorchJob | master 1, worker 1 | elasticPolicy: {minReplicas: 2}, " + TORCH,
    "PyTorchJob | master 1, worker 2 | elasticPolicy: {minReplicas: 2}, runPolicy: {schedulingPolicy: {minAvailable: 3}}, " + TORCH,
    "PyTorchJob | master 1, worker 4 | runPolicy: {schedulingPolicy: {minAvailable: 99999999999}}, " + TORCH,
    "PyTorchJob | master 1, worker 1 | pytorchReplicaSpecs: {Master: {template: {}}, worker: {template: {}}}",
    "MPIJob | launcher 1, worker 2 | runPolicy: {schedulingPolicy: {minAvailable: 3}}, " + MPI,
    "MPIJob | worker 4, launcher 1 | launcherCreationPolicy: 'WaitForWorkersReady', " + MPI,
    "RayCluster | head 1, group g 6 | " + RAY + "numOfHosts: 2}]",
    "RayCluster | head 1, group g 2 | " + RAY + "numOfHosts: 2, minReplicas: 1}]",
    "RayCluster | head 1, group g 0 | enableInTreeAutoscaling: true, " + RAY + "numOfHosts: 2}]",
    "RayCluster | head 1, group g 0 | " + RAY + "minReplicas: 1, suspend: true}]",
    "JobSet | w 6 | replicatedJobs: [{name: 'w', replicas: 2, template: {spec: {parallelism: 5, completions: 3}}}]",
    "JobSet | w 1 | replicatedJobs: [{name: 'w', replicas: 'many', template: []}]",
    "LeaderWorkerSet | replica 3 | replicas: 5, leaderWorkerTemplate: {size: 3, workerTemplate: {}}"})
  void readsTheMinimumOfEachRole(String kind, String minimums, String spec) {
    GangSpec gang = requireNonNull(Operators.gangSpecOf(kind, JSON.readValue("{spec: {" + spec + "}}", Map.class)));

    assertThat(gang.roles().stream().map(role -> role.name() + " " + role.copies() * role.minimum()).collect(Collectors.joining(", ")))
        .isEqualTo(minimums);
  }
}
