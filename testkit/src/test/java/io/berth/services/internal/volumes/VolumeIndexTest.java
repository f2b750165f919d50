package io.berth.services.internal.volumes;

import static io.berth.services.internal.volumes.StorageObjects.HOST;
import static io.berth.services.internal.volumes.StorageObjects.claim;
import static io.berth.services.internal.volumes.StorageObjects.info;
import static io.berth.services.internal.volumes.StorageObjects.reachableFrom;
import static io.berth.services.internal.volumes.StorageObjects.volume;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.objects.internal.volumes.VolumeClaimInfo;
import io.berth.objects.internal.volumes.VolumeIndex;
import io.berth.objects.internal.volumes.VolumeInfo;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The choice of an existing volume for a claim, by the rules of upstream's {@code FindMatchingVolume}. */
class VolumeIndexTest {
  private static final Map<String, String> N1 = Map.of(HOST, "n1");

  private final VolumeIndex index = new VolumeIndex();
  private final VolumeClaimInfo claim = info(claim("data", "5Gi"));

  private void add(PersistentVolumeBuilder... volumes) {
    Stream.of(volumes).forEach(volume -> index.changed(null, info(volume)));
  }

  private Optional<String> chosenOnN1(String... taken) {
    return Optional.ofNullable(index.smallestAvailable(claim, N1, List.of(taken))).map(VolumeInfo::name);
  }

  @Test
  void aClaimGetsTheSmallestVolumeThatIsLargeEnoughAndNotTaken() {
    add(volume("large", "10Gi"), volume("small", "4Gi"), reachableFrom(HOST, "n1", volume("exact", "5Gi")));

    assertThat(chosenOnN1()).contains("exact");
    assertThat(chosenOnN1("exact")).contains("large");
    assertThat(chosenOnN1("exact", "large")).isEmpty();
  }

  @Test
  void aVolumeOfAnotherNodeIsChosenOnlyIfNoNodeIsGiven() {
    add(reachableFrom(HOST, "n2", volume("remote", "5Gi")));

    assertThat(chosenOnN1()).isEmpty();
    assertThat(index.smallestAvailable(claim, null, List.of())).extracting(VolumeInfo::name).isEqualTo("remote");
  }

  @Test
  void aVolumeMustBeAvailableAndHaveTheClassAndModesOfTheClaim() {
    add(volume("released", "5Gi").editStatus().withPhase("Released").endStatus(),
        volume("deleted", "5Gi").editMetadata().withDeletionTimestamp("2026-01-01T00:00:00Z").endMetadata(),
        volume("slow", "5Gi").editSpec().withStorageClassName("slow").endSpec(),
        volume("block", "5Gi").editSpec().withVolumeMode("Block").endSpec(),
        volume("read-only", "5Gi").editSpec().withAccessModes("ReadOnlyMany").endSpec());

    assertThat(chosenOnN1()).isEmpty();
  }

  @Test
  void aBoundVolumeIsReservedForItsClaimButNotForALaterOneOfThatName() {
    VolumeInfo available = info(volume("disk", "5Gi"));
    VolumeInfo bound = available.boundTo(claim);
    index.changed(null, available);

    index.changed(available, bound);

    assertThat(chosenOnN1()).isEmpty();
    assertThat(index.reservedFor(claim)).isSameAs(bound);
    assertThat(index.reservedFor(info(claim("data", "5Gi").editMetadata().withUid("later").endMetadata()))).isNull();
    assertThat(bound.volume().getMetadata().getAnnotations()).containsEntry("pv.kubernetes.io/bound-by-controller", "yes");

    index.changed(bound, null);

    assertThat(index.reservedFor(claim)).isNull();
  }
}
