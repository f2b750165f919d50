package io.berth.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.examples.alone.RoomForPods;
import io.berth.fit.FitAnswer;
import io.berth.simulator.SampleObjects;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RoomForPodsTest {
  @Test
  void theGuideShowsTheSamplesAnswer() throws InterruptedException, IOException {
    var template = new PodTemplateSpec(null, SampleObjects.pod("web", "1500m", "1Gi").getSpec());
    List<HasMetadata> nodes = List.of(SampleObjects.node("n1", "4", "16Gi"), SampleObjects.node("n2", "4", "16Gi"));

    FitAnswer answer = RoomForPods.headroomWithout("n1", template, nodes);

    assertThat(answer.fitting()).isEqualTo(2);
    assertThat(Files.readString(Path.of("../docs/guides/fit-check.md"))).contains(answer.toString());
  }
}
