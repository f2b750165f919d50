package io.berth.app.internal.simulate.questions;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.Sample;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The questions, plans and recordings on inputs with volumes. */
class VolumeCasesTest {

  private static final String EXAMPLE = "../examples/manifests/storage";
  private static final String NETWORK = "src/test/resources/cases/bound-volume-blocks-answer/in.yaml";
  private static final String LOCAL = "src/test/resources/cases/volume-bound-to-place/in.yaml";

  private static Ran run(String... args) {
    return Ran.withStdin("", args);
  }

  @Test
  void anInlineCsiVolumeNeedsNoStorageObjects() {
    String volume = "volumes: [{name: keys, csi: {driver: secrets-store.csi.k8s.io}}]";
    Sample cluster = new Sample().node("n1", "a").node("n2", "a").workload("ReplicaSet", "shop", "replicas: 1", 1, volume);
    assertThat(cluster.simulate("--fail-on=pending,guesses").status()).isZero();

    cluster.pod("shop-0", 1, "ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: shop, uid: shop, controller: true}]",
        "nodeName: n1, " + volume);
    assertThat(cluster.run("plan", "--empty=n1").out()).contains("can be emptied with 1 move", "1 of 1 node can be drained", "comes true");
  }

  @Test
  void aStatefulSetGetsItsVolumesFromTheDefaultClass() {
    Ran ran = run("simulate", EXAMPLE);
    assertThat(ran.out()).contains("3 placed, 0 pending");
    assertThat(ran.err()).isEmpty();
  }

  @Test
  void everyOutputNamesTheVolumeThatTiesAPlacedPod(@TempDir Path folder) throws IOException {
    String tie = "claim data-db-1 has volume pvc-\\S+, which is only reachable from topology.kubernetes.io/zone=b";
    Path page = folder.resolve("page.html");
    assertThat(run("simulate", EXAMPLE, "--explain", "db-1", "--html", page.toString()).out())
        .containsPattern("Volumes that tie pods\n.*\ndefault/db-1 on b1: " + tie)
        .containsPattern("Explanation of default/db-1 .*\n  " + tie);
    assertThat(Files.readString(page)).containsPattern(tie);
    assertThat(run("simulate", EXAMPLE, "--explain", "db-1", "-o", "json").out()).containsPattern(tie)
        .containsPattern("\"reachableFrom\" ?: \"topology.kubernetes.io/zone=b\"");
  }

  @Test
  void aPodThatNamesItsNodeDoesNotStartWithADelayedClaim(@TempDir Path folder) throws IOException {
    String direct = Files.writeString(folder.resolve("direct.yaml"), """
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: cache}
        spec: {storageClassName: zonal, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        ---
        apiVersion: batch/v1
        kind: Job
        metadata: {name: direct}
        spec:
          template:
            spec:
              nodeName: a1
              restartPolicy: Never
              containers: [{name: c, image: i}]
              volumes: [{name: v, persistentVolumeClaim: {claimName: cache}}]
        ---
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: {name: ordered}
        spec:
          replicas: 2
          selector: {matchLabels: {app: ordered}}
          template:
            metadata: {labels: {app: ordered}}
            spec: {nodeName: a1, containers: [{name: c, image: i}], volumes: [{name: v, persistentVolumeClaim: {claimName: cache}}]}
        """).toString();
    Ran ran = run("simulate", EXAMPLE, direct, "--timeline");
    assertThat(ran.err()).contains("default/direct-", "cannot start: only a scheduler binds its WaitForFirstConsumer claim cache");
    assertThat(ran.out()).contains("ordered-0").doesNotContain("ordered-1");
  }

  @Test
  void aNodeWithoutTheDriverIsReportedWhenItGetsVolumes(@TempDir Path folder) throws IOException {
    String node = Files.writeString(folder.resolve("node.yaml"), """
        {apiVersion: v1, kind: Node, metadata: {name: new, labels: {topology.kubernetes.io/zone: c}},
         status: {allocatable: {cpu: 64, memory: 256Gi}}}
        """).toString();
    assertThat(run("simulate", EXAMPLE, node).err())
        .contains("disk.example.com has an attach limit on other nodes, but none was applied on new")
        .containsPattern("StorageClass zonal.*the nodes that reach its new volumes were guessed");
  }

  @Test
  void aNetworkVolumeDoesNotBlockADrainOrAPlan() {
    assertThat(run("simulate", NETWORK, "--drain", "n1").out()).contains("1 of 1 node can be drained");
    assertThat(run("plan", NETWORK, "--empty", "n1").out()).contains("moves to n2").doesNotContain("not considered");
  }

  @Test
  void aLocalVolumeBlocksADrainAndIsNamed() {
    assertThat(run("simulate", LOCAL, "--drain", "n1").out())
        .contains("0 of 1 node can be drained", "volume pv-data, which is only reachable from kubernetes.io/hostname=n1");
    assertThat(run("plan", LOCAL, "--empty", "n1").out()).contains("no other node reaches (pv-data)").doesNotContain("moves to");
  }

  @Test
  void ignoredVolumesAreNotedBesideTheMovedPod() {
    assertThat(run("simulate", LOCAL, "--drain", "n1", "--ignore-volumes").err()).contains("shop/db-0", "as if it had no volumes");
    assertThat(run("plan", LOCAL, "--empty", "n1", "--ignore-volumes").out()).containsPattern("db-0.*its volumes were not considered");
  }

  @Test
  void aZonalVolumeMovesWithinItsZoneOnly() {
    assertThat(run("simulate", EXAMPLE, "--drain", "a1").out()).contains("1 of 1 node can be drained");
    assertThat(run("simulate", EXAMPLE, "--lose-zone", "b").out())
        .contains("0 pods moved", "Pods whose volumes are lost\ndefault/db-1: pvc-");
  }

  @Test
  void anAnonymousRecordingKeepsVolumesAndHidesTheirNames(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("r.berth");
    run("record", EXAMPLE, "--anonymise", "--out", file.toString());
    try (var in = new GZIPInputStream(Files.newInputStream(file))) {
      assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8)).contains("volumeHandle", "selected-node")
          .doesNotContain("disk.example.com", "zonal", "data-db", "pvc-");
    }
  }

  @Test
  void headroomCountsAttachLimits() {
    assertThat(run("simulate", EXAMPLE, "--headroom", "statefulset/db").out()).contains("room for 3 more", "exceed max volume count");
  }

  @Test
  void newNodesHaveTheAttachLimitOfTheirModel(@TempDir Path folder) throws IOException {
    String more = Files.readString(Path.of(EXAMPLE, "storage.yaml")).replace("replicas: 3", "replicas: 9\n  podManagementPolicy: Parallel");
    String file = Files.writeString(folder.resolve("more.yaml"), more).toString();
    assertThat(run("simulate", file, "--nodes-needed", "b1").out()).contains("2 more nodes like b1 are needed for 3 pending pods");
  }
}
