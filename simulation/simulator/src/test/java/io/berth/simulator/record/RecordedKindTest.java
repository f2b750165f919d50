package io.berth.simulator.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.KindCatalogue;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RecordedKindTest {
  @Test
  void everyKindOfTheCatalogueThatSchedulingReadsHasItsRecordedFields() {
    List<String> scheduling = KindCatalogue.entries().stream().filter(entry -> entry.uses().contains(KindCatalogue.Use.SCHEDULING))
        .map(entry -> entry.kind().toString()).toList();

    assertThat(RecordedKind.ALL).map(recorded -> recorded.kind().toString()).containsExactlyInAnyOrderElementsOf(scheduling);
  }

  @Test
  void anAnonymisedPodKeepsTheReasonOfAStartErrorWithoutItsMessage() {
    Map<String, Object> waiting = Map.of("reason", "ImagePullBackOff", "message", "Back-off pulling image secret");
    Map<String, Object> pod =
        Map.of("status", Map.of("containerStatuses", List.of(Map.of("name", "c", "state", Map.of("waiting", waiting)))));

    assertThat(RecordedFields.POD.copy(pod, new Anonymiser())).asString().contains("waiting={reason=ImagePullBackOff}");
  }

  @Test
  void aPodKeepsItsLastCheckpoint() {
    Map<String, Object> pod =
        Map.of("metadata", Map.of("annotations", Map.of("berth.io/last-checkpoint", "2026-03-02T09:30:00Z", "a", "b")));

    assertThat(RecordedKind.typed(ResourceKind.PODS, RecordedFields.POD).withReadAnnotations().fields().copy(pod, Names.PLAIN))
        .asString()
        .contains("annotations={berth.io/last-checkpoint=2026-03-02T09:30:00Z}");
  }
}
