package io.berth.services.internal.volumes;

import static io.berth.services.internal.volumes.StorageObjects.HOST;
import static io.berth.services.internal.volumes.StorageObjects.claim;
import static io.berth.services.internal.volumes.StorageObjects.info;
import static io.berth.services.internal.volumes.StorageObjects.reachableFrom;
import static io.berth.services.internal.volumes.StorageObjects.volume;
import static io.berth.testkit.Fixtures.node;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.berth.objects.internal.volumes.LocalVolumes;
import io.berth.objects.internal.volumes.NodeDrivers;
import io.berth.objects.internal.volumes.VolumeClaimInfo;
import io.berth.objects.internal.volumes.VolumeInfo;
import io.berth.objects.internal.volumes.VolumeReach;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.storage.CSINodeBuilder;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The nodes that can use a volume. */
class VolumeReachTest {
  private static final String ZONE = "topology.kubernetes.io/zone";
  private static final String BETA_ZONE = "failure-domain.beta.kubernetes.io/zone";

  private static PersistentVolumeBuilder labelled(String key, String value) {
    return volume("disk", "1Gi").editMetadata().addToLabels(key, value).endMetadata();
  }

  @ParameterizedTest(name = "a volume with {0}={1} on a node with {2}={3}: {4}")
  @CsvSource({
    ZONE + ", a, " + ZONE + ", a, true",
    ZONE + ", a, " + ZONE + ", b, false",
    ZONE + ", a__b, " + ZONE + ", b, true",
    BETA_ZONE + ", a, " + ZONE + ", a, true",
    ZONE + ", a, topology.kubernetes.io/region, eu, false",
    ZONE + ", a, " + HOST + ", n1, true"})
  void zoneLabelsAdmitTheNodesInTheirZonesAndNodesWithoutAnyZone(
      String volumeKey, String volumeValue, String nodeKey, String nodeValue, boolean reached) {
    VolumeReach reach = info(labelled(volumeKey, volumeValue)).reach();

    assertThat(reach.includes(Map.of(nodeKey, nodeValue), NodeDrivers.NONE)).isEqualTo(reached);
  }

  @Test
  void aNodeThatHasMigratedToCsiIsMatchedByTheZoneLabelOfTheDriver() {
    PersistentVolumeBuilder ebs = volume("disk", "1Gi").editSpec().withNewAwsElasticBlockStore().withVolumeID("vol-1")
        .endAwsElasticBlockStore().endSpec();
    VolumeReach reach = info(reachableFrom(ZONE, "a", ebs)).reach();
    NodeDrivers migrated = NodeDrivers.of(new CSINodeBuilder().withNewMetadata()
        .addToAnnotations("storage.alpha.kubernetes.io/migrated-plugins", "kubernetes.io/aws-ebs").endMetadata().build());
    Map<String, String> inZoneOfDriver = Map.of("topology.ebs.csi.aws.com/zone", "a");

    assertThat(reach.matchesAffinity(inZoneOfDriver, migrated)).isTrue();
    assertThat(reach.matchesAffinity(Map.of(ZONE, "a"), migrated)).isFalse();
    assertThat(reach.matchesAffinity(inZoneOfDriver, NodeDrivers.NONE)).isFalse();
  }

  @Test
  void aTieNamesTheClaimTheVolumeAndItsPlace() {
    assertThat(info(reachableFrom(ZONE, "a", volume("disk", "1Gi"))).describeTie("data"))
        .isEqualTo("claim data has volume disk, which is only reachable from topology.kubernetes.io/zone=a");
  }

  @Test
  void theLocalVolumesOfANodeAreTheBoundOnesThatNameIt() {
    VolumeClaimInfo claim = info(claim("data", "1Gi"));
    VolumeInfo local = info(reachableFrom(HOST, "n1", volume("local", "1Gi"))).boundTo(claim);
    VolumeInfo unbound = info(reachableFrom(HOST, "n1", volume("unbound", "1Gi")));
    VolumeInfo zonal = info(reachableFrom(ZONE, "a", volume("zonal", "1Gi"))).boundTo(claim);
    List<Node> nodes = List.of(node("n1").hostname().zone("a").obj(), node("n2").hostname().zone("a").obj());

    assertThat(LocalVolumes.boundByNode(List.of(local, unbound, zonal), nodes)).containsOnly(entry("n1", List.of(local)));
  }
}
