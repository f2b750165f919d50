package io.berth.app.internal.simulate.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two replicas have half a node each, and a pod of another namespace needs a whole node from minute 2 on. */
@Tag("queues")
class PlansAndReplacementsScenarioTest {
  private static final String SCRATCH = """
      volumes: [{name: scratch, ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], storageClassName: fast,
        resources: {requests: {storage: 100Gi}}}}}}],""";

  @TempDir private Path folder;

  private static Sample cluster(String kind, String podSpec, String limits) {
    var sample = new Sample().add("""
        {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: fast}, provisioner: csi.example.com,
         volumeBindingMode: WaitForFirstConsumer}""")
        .add("{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {extendedResourceName: nvidia.com/gpu}}");
    for (String node : new String[] {"n1", "n2"}) {
      sample.add("{apiVersion: v1, kind: Node, metadata: {name: %s}, status: {allocatable: {cpu: 4}}}".formatted(node))
          .add(GpuStory.slice(node, 2));
    }
    return sample.add("""
        {apiVersion: apps/v1, kind: %s, metadata: {name: web}, spec: {replicas: 2, selector: {matchLabels: {app: web}},
         template: {metadata: {labels: {app: web}},
          spec: {%s containers: [{name: c, image: i, resources: {requests: {cpu: 2}, limits: {%s}}}]}}}}"""
        .formatted(kind, podSpec, limits));
  }

  private String play(Sample cluster, String step) throws IOException {
    Path config = Files.writeString(folder.resolve("config.yaml"), """
        {apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, profiles: [{
          plugins: {multiPoint: {enabled: [{name: OPSche}]}},
          pluginConfig: [{name: OPSche, args: {minPendingTime: 0s, movable: [volume-claims]}}]}]}""");
    Path script = Files.writeString(folder.resolve("script.yaml"), """
        - {at: 2m, create: {apiVersion: v1, kind: Pod, metadata: {name: large, namespace: data},
           spec: {containers: [{name: c, image: i, resources: {requests: {cpu: 4}}}]}}}
        - {%s}""".formatted(step));
    return cluster.simulate("--config=" + config, "--script=" + script, "--until=10m", "--timeline").out();
  }

  private static String quota(String hard) {
    return "at: 1m, create: {apiVersion: v1, kind: ResourceQuota, metadata: {name: team}, spec: {hard: {%s}}}".formatted(hard);
  }

  @ParameterizedTest
  @CsvSource({"150Gi, false", "200Gi, true"})
  void aPodMovesOnlyIfAQuotaAdmitsItsNewEphemeralVolume(String storage, boolean moves) throws IOException {
    String report = play(cluster("Deployment", SCRATCH, ""), quota("requests.storage: " + storage));

    assertThat(report.contains("data/large bound")).as(report).isEqualTo(moves);
  }

  @ParameterizedTest
  @CsvSource({"1, false", "2, true"})
  void aPodMovesOnlyIfAQuotaAdmitsTheClaimForItsExtendedResource(int claims, boolean moves) throws IOException {
    String report = play(cluster("Deployment", "", "nvidia.com/gpu: 1"), quota("count/resourceclaims.resource.k8s.io: " + claims));

    assertThat(report.contains("data/large bound")).as(report).isEqualTo(moves);
  }

  @ParameterizedTest
  @CsvSource({"0", "1"})
  void aPlanIsDoneIfItsWorkloadShrinksBeforeTheReplacementIsCreated(int replicas) throws IOException {
    String report = play(cluster("StatefulSet", "", ""), "at: 2m20s, scale: statefulset/web, replicas: " + replicas);

    assertThat(report).contains("data/large bound", "plan 1: done").doesNotContain("no replacement was created");
  }
}
