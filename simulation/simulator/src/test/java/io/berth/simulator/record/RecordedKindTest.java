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
  void aPodKeepsItsCrashesAndItsMissingSandboxWithoutTheirText() {
    Map<String, Object> crash = Map.of("terminated",
        Map.of("exitCode", 1, "startedAt", "2026-03-02T09:30:00Z", "finishedAt", "2026-03-02T09:31:00Z", "message", "secret"));
    Map<String, Object> pod = Map.of("status", Map.of(
        "conditions", List.of(Map.of("type", "PodReadyToStartContainers", "status", "False", "message", "secret")),
        "containerStatuses", List.of(Map.of("name", "c", "state", crash, "lastState", crash, "restartCount", 2))));
    String kept = "{terminated={exitCode=1, startedAt=2026-03-02T09:30:00Z, finishedAt=2026-03-02T09:31:00Z}}";

    assertThat(List.of(Names.PLAIN, new Anonymiser())).allSatisfy(names -> assertThat(RecordedFields.POD.copy(pod, names)).asString()
        .contains("{type=PodReadyToStartContainers, status=False}", "state=" + kept, "lastState=" + kept, "restartCount=2")
        .doesNotContain("secret"));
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
