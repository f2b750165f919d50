package io.berth.app.internal.simulate.questions;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Disks;
import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.Sample;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No answer separates a pod from its data, or forgets what storage limits. */
class DataStaysTest {
  private static final String ZONE = "topology.kubernetes.io/zone";

  @ParameterizedTest
  @ValueSource(strings = {"rancher.io/local-path", "openebs.io/local", "topolvm.io", "k8s.io/minikube-hostpath"})
  void aPodDoesNotLeaveTheDiskOfALocalProvisioner(String provisioner) {
    Sample cluster = Disks.nodes("n1", "n2").add(Disks.storageClass(provisioner))
        .workload("StatefulSet", "db", "replicas: 2, " + Disks.claimTemplate(), 1, "");

    assertThat(cluster.simulate("--drain", "n1").out()).startsWith("0 of 1 node can be drained")
        .contains("only reachable from kubernetes.io/hostname=n1").doesNotContain("Guessed");
  }

  @Test
  void theReachOfAnUnknownProvisionersVolumesIsAGuess() {
    Sample cluster = Disks.nodes("n1", "n2").add(Disks.storageClass("x.io"))
        .workload("StatefulSet", "db", "replicas: 2, " + Disks.claimTemplate(), 1, "");

    assertThat(cluster.simulate("--drain", "n1").out()).startsWith("1 of 1 node can be drained")
        .containsPattern("Guessed or left out\n- .*StorageClass disk.*guessed");
  }

  @Test
  void aNodeWithAnUnusedLocalVolumeIsKeptAndTheVolumeIsNamed() {
    Sample cluster = Disks.nodes("n1", "n2", "n3").add(Disks.bound("old", Disks.HOST, "n1")).add(Disks.bound("zonal", ZONE, "a"))
        .owned("ReplicaSet", "web-1", 1, "n2");

    assertThat(cluster.run("plan", "--fewest-nodes").out()).containsPattern("n1 +it holds the local volume old \\(claim default/old\\)")
        .doesNotContainPattern("Empty afterwards:.*n1");
    assertThat(cluster.run("plan", "--empty", "n1").out()).contains("Do not remove n1: it holds the local volume old");
    assertThat(cluster.simulate("--drain", "n1").out()).containsPattern("n1 +default/old +old").doesNotContain("zonal");
    assertThat(cluster.simulate("--lose-zone", "a", "-o", "json").out()).contains("\"localVolumes\"", "default/old");
  }

  @Test
  void aRolloutThatNeedsOneDiskOnTwoNodesIsIncomplete(@TempDir Path folder) throws IOException {
    Sample cluster =
        Disks.nodes("n1", "n2").add(Disks.bound("files", ZONE, "a")).workload("Deployment", "app", "", 3, Disks.mount("files"));
    String rolling = new Sample().workload("Deployment", "app", "", 2, Disks.mount("files")).writeTo(folder);
    String recreating = new Sample().workload("Deployment", "app", "strategy: {type: Recreate}", 2, Disks.mount("files")).writeTo(folder);

    Ran ran = cluster.simulate("--apply", rolling, "--fail-on=no");
    assertThat(ran.out()).contains("Incomplete workloads", "ReadWriteOnce", "files", "Incomplete, see above");
    assertThat(ran.status()).isEqualTo(5);
    assertThat(cluster.simulate("--apply", recreating, "--fail-on=no,pending").status()).isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"requests.storage: 130Gi", "persistentvolumeclaims: 2", "disk.storageclass.storage.k8s.io/requests.storage: 150Gi"})
  void aStorageQuotaLimitsTheHeadroom(String limit) {
    Sample cluster = Disks.nodes("n1", "n2").add(Disks.storageClass("rancher.io/local-path"))
        .add("{apiVersion: v1, kind: ResourceQuota, metadata: {name: q}, spec: {hard: {" + limit + "}}}")
        .workload("StatefulSet", "db", Disks.claimTemplate(), 1, "");

    assertThat(cluster.simulate("--headroom", "db").out()).startsWith("There is room for 1 more replica ")
        .containsPattern("Limit: .*exceeded quota: q");
  }

  @ParameterizedTest
  @CsvSource({"Delete, 1 placed", "Retain, 1 pending"})
  void claimRetentionDecidesWhetherAScaledDownSetKeepsItsStorage(String policy, String outcome, @TempDir Path folder) throws IOException {
    String retention = "persistentVolumeClaimRetentionPolicy: {whenScaled: " + policy + "}, ";
    Sample cluster = Disks.withLocalStorage("n1").workload("StatefulSet", "old", retention + Disks.claimTemplate(), 1, "")
        .workload("StatefulSet", "next", "replicas: 0, " + Disks.claimTemplate(), 1, "");
    String script =
        new Sample().add("[{at: 1m, scale: statefulset/old, replicas: 0}, {at: 5m, scale: statefulset/next, replicas: 1}]").writeTo(folder);

    assertThat(cluster.simulate("--script", script).out()).contains(outcome);
  }

  @Test
  void newNodesHaveAllTheLocalStorageOfTheirModel() {
    Sample cluster = Disks.withLocalStorage("n1").workload("StatefulSet", "db", "replicas: 3, " + Disks.claimTemplate(), 1, "");

    assertThat(cluster.simulate("--nodes-needed", "n1").out()).startsWith("2 more nodes like n1 are needed");
  }

  @Test
  void aPlanFreesAsManyNodesAsTheAttachLimitsAllow() {
    var cluster = new Sample();
    for (int node = 0; node < 8; node++) {
      cluster.add(Disks.node("n" + node)).add(Disks.driverOn("n" + node, "allocatable: {count: 5}"));
      for (int pod = 0; pod < 3; pod++) {
        String name = "db" + node + pod;
        cluster.add(Disks.bound(name, ZONE, "a")).pod(name, 0,
            "ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: " + name + ", uid: " + name + ", controller: true}]",
            "nodeName: n" + node + ", " + Disks.mount(name));
      }
    }

    assertThat(cluster.run("plan", "--fewest-nodes").out()).startsWith("3 of 8 nodes can be removed with 9 moves")
        .contains("Capacity freed: cpu 12, memory 24Gi\n", "By hand: comes true");
  }

  @Test
  void aMissingStorageClassIsNamed() {
    Sample cluster = Disks.nodes("n1").add(Disks.bound("other", ZONE, "a")).workload("StatefulSet", "db", Disks.claimTemplate(), 1, "");

    assertThat(cluster.simulate().out()).contains("claim data-db-0 asks for StorageClass disk, which the input lacks");
  }

  @Test
  void aRetriedBindingPrintsNoLogLine() {
    Sample cluster = Disks.withLocalStorage("n1", "n2", "n3")
        .workload("StatefulSet", "db", "replicas: 4, podManagementPolicy: Parallel, " + Disks.claimTemplate(), 0, "");
    PrintStream original = System.err;
    var log = new ByteArrayOutputStream();
    System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
    try {
      Ran ran = cluster.simulate("--timeline");
      assertThat(ran.out()).contains("3 placed, 1 pending", "PreBind");
      assertThat(ran.err() + log.toString(StandardCharsets.UTF_8)).isEmpty();
    } finally {
      System.setErr(original);
    }
  }

  @Test
  void onlyReplicasBesideTheirSharedDiskCountAsHeadroom() {
    Sample cluster =
        Disks.nodes("n1", "n2").add(Disks.bound("files", ZONE, "a")).workload("Deployment", "app", "", 1, Disks.mount("files"));

    assertThat(cluster.simulate("--headroom", "app").out()).startsWith("There is room for 3 more").contains("only those beside the disk");
  }
}
