package io.berth.whatif.internal.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.manifests.Manifest;
import io.berth.manifests.Origin;
import io.berth.objects.internal.ObjectBounds;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StartTimeTest {
  @ParameterizedTest
  @CsvSource({"10:02:30, 10:00:00", "10:02:00, 10:02:30"})
  void isAfterTheEndOfMainAndInitContainers(String endOfMain, String endOfInit) {
    Pod pod = new PodBuilder().withNewMetadata().withName("p").endMetadata().withNewStatus().withPhase("Failed")
        .withContainerStatuses(endedAt(endOfMain)).withInitContainerStatuses(endedAt(endOfInit)).endStatus().build();

    assertThat(StartTime.of(List.of(new Manifest(pod, new Origin("dump.yaml", 1, 0, 1))))).isEqualTo(Instant.parse("2026-03-01T10:02:31Z"));
  }

  @Test
  void ignoresTheDeletionOfAPodWhoseGracePeriodWasBounded() {
    Pod pod = new PodBuilder().withNewMetadata().withName("p").withCreationTimestamp("2026-03-01T10:00:00Z")
        .withDeletionTimestamp("2126-03-01T10:00:00Z").withDeletionGracePeriodSeconds(36_524 * 86_400L).endMetadata().build();

    assertThat(StartTime.of(List.of(new Manifest(ObjectBounds.boundValues(pod), new Origin("dump.yaml", 1, 0, 1)))))
        .isEqualTo(Instant.parse("2026-03-01T10:00:01Z"));
  }

  private static ContainerStatus endedAt(String time) {
    return new ContainerStatusBuilder().withNewState().withNewTerminated().withFinishedAt("2026-03-01T" + time + "Z").endTerminated()
        .endState().build();
  }
}
