package io.berth.services.internal.volumes;

import static io.berth.services.internal.volumes.StorageObjects.HOST;
import static io.berth.services.internal.volumes.StorageObjects.claim;
import static io.berth.services.internal.volumes.StorageObjects.info;
import static io.berth.services.internal.volumes.StorageObjects.volume;
import static io.berth.testkit.Fixtures.matching;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.VolumeKinds;
import io.berth.objects.internal.volumes.Capacity;
import io.berth.objects.internal.volumes.Disk;
import io.berth.objects.internal.volumes.PodVolumes;
import io.berth.objects.internal.volumes.VolumeClaimInfo;
import io.berth.testkit.FakeHandle;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSINodeBuilder;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacity;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacityBuilder;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import java.math.BigInteger;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The storage objects as the volume plugins read them. */
class StorageTest {
  private static final String DRIVER = "disk.example.com";

  private final FakeHandle handle = new FakeHandle();
  private final Storage storage = Storage.of(handle);

  private static StorageClass classFast(String provisioner) {
    return new StorageClassBuilder().withNewMetadata().withName("fast").endMetadata().withProvisioner(provisioner).build();
  }

  private static CSIStorageCapacity capacityOfN1(String free) {
    return new CSIStorageCapacityBuilder().withNewMetadata().withNamespace("default").withName("n1").endMetadata()
        .withStorageClassName("fast").withNodeTopology(matching(HOST, "n1")).withCapacity(new Quantity(free)).build();
  }

  private @Nullable Disk diskOfFirstVolume(PodFixture fixture) {
    PodInfo pod = fixture.info();
    return storage.diskOf(pod, PodVolumes.of(pod.pod()).get(0));
  }

  @Test
  void aBoundClaimCountsAsTheDiskOfItsVolume() {
    handle.objects(VolumeKinds.VOLUMES)
        .add(volume("disk", "1Gi").editSpec().withNewCsi().withDriver(DRIVER).withVolumeHandle("id-7").endCsi().endSpec().build());
    handle.objects(VolumeKinds.CLAIMS).add(claim("data", "1Gi").editSpec().withVolumeName("disk").endSpec().build());

    assertThat(diskOfFirstVolume(pod("p").pvc("data"))).isEqualTo(new Disk(DRIVER, "id-7"));
  }

  @ParameterizedTest
  @CsvSource({DRIVER + ", " + DRIVER, "kubernetes.io/gce-pd, pd.csi.storage.gke.io"})
  void eachUnboundClaimCountsAsADiskOfTheDriverThatWillProvisionIt(String provisioner, String driver) {
    handle.objects(VolumeKinds.CLASSES).add(classFast(provisioner));
    handle.objects(VolumeKinds.CLAIMS).add(claim("one", "1Gi").build()).add(claim("two", "1Gi").build());

    Disk first = requireNonNull(diskOfFirstVolume(pod("p").pvc("one")));

    assertThat(first.driver()).isEqualTo(driver);
    assertThat(diskOfFirstVolume(pod("p").pvc("two"))).isNotEqualTo(first);
  }

  @Test
  void anInlineEbsVolumeIsTheSameDiskWithOrWithoutItsUrl() {
    Volume inline =
        new VolumeBuilder().withNewAwsElasticBlockStore().withVolumeID("aws://us-east-1a/vol-1").endAwsElasticBlockStore().build();

    assertThat(diskOfFirstVolume(pod("p").volumes(inline))).isEqualTo(new Disk("ebs.csi.aws.com", "vol-1"));
  }

  @Test
  void anEphemeralVolumeNamesAClaimAfterItsPod() {
    Pod pod = pod("web").pvc("data").volumes(new VolumeBuilder().withName("scratch").withNewEphemeral().endEphemeral().build()).obj();

    assertThat(PodVolumes.claimNames(pod)).containsExactly("data", "web-scratch");
    assertThat(PodVolumes.persistentClaimNames(pod)).containsExactly("data");
  }

  @Test
  void anEmptyDirDoesNotDecideWhereAPodRuns() {
    assertThat(PodVolumes.hasScheduledVolume(pod("p").volumes(new VolumeBuilder().withNewEmptyDir().endEmptyDir().build()).obj()))
        .isFalse();
    assertThat(PodVolumes.hasScheduledVolume(pod("p").pvc("data").obj())).isTrue();
  }

  @Test
  void theLimitOfADriverFollowsTheCsiNode() {
    CSINode node = new CSINodeBuilder().withNewMetadata().withName("n1").endMetadata()
        .withNewSpec().addNewDriver().withName(DRIVER).withTopologyKeys(HOST).withNewAllocatable(3).endDriver().endSpec().build();

    handle.objects(VolumeKinds.CSI_NODES).add(node);
    assertThat(storage.driversOf("n1").limits()).containsOnly(entry(DRIVER, 3));
    assertThat(storage.topologyKeys("n1", DRIVER)).containsExactly(HOST);

    handle.objects(VolumeKinds.CSI_NODES).delete(node);
    assertThat(storage.driversOf("n1").limits()).isEmpty();
    assertThat(storage.isEmpty()).isTrue();
  }

  @Test
  void aCapacityCoversTheClaimsUpToItsNewestSizeOnItsOwnNode() {
    VolumeClaimInfo claim = info(claim("data", "60Gi"));
    handle.objects(VolumeKinds.CAPACITIES).add(capacityOfN1("60Gi"));
    assertThat(storage.capacities().covering(claim, Map.of(HOST, "n1"))).isNotNull();
    assertThat(storage.capacities().covering(claim, Map.of(HOST, "n2"))).isNull();

    handle.objects(VolumeKinds.CAPACITIES).update(capacityOfN1("59Gi"));

    assertThat(storage.capacities().covering(claim, Map.of(HOST, "n1"))).isNull();
  }

  @Test
  void onlyTheMembersOfOneGangCountEachOthersStorage() {
    Capacity capacity = Capacity.of(capacityOfN1("100"));

    storage.bookings().add("train", capacity, 60);

    assertThat(storage.bookings().hasRoom("train", capacity, BigInteger.valueOf(40))).isTrue();
    assertThat(storage.bookings().hasRoom("train", capacity, BigInteger.valueOf(41))).isFalse();
    assertThat(storage.bookings().hasRoom("other", capacity, BigInteger.valueOf(100))).isTrue();
  }
}
