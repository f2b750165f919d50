package io.berth.simulator.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.cluster.ResourceKind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The recording of a real cluster, cut at each of its bytes. */
class CutRecordingTest {
  @Test
  void everyCutAfterTheInitialObjectsGivesTheChangesThatWereFlushed() throws IOException, UnreadableRecordingException {
    var out = new ByteArrayOutputStream();
    var writer = new RecordingWriter(out, true);
    writer.header(Instant.EPOCH, false, List.of(), 2);
    writer.initial(ResourceKind.PODS, pod("a"));
    writer.flush();
    int withinInitial = out.size();
    writer.initial(ResourceKind.PODS, pod("b"));
    List<Integer> flushed = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      writer.flush();
      flushed.add(out.size());
      writer.change(Duration.ofSeconds(i), Recording.Type.ADD, ResourceKind.PODS, pod("p" + i));
    }
    writer.end(Duration.ofMinutes(1));
    byte[] bytes = out.toByteArray();

    for (int cut = flushed.get(0); cut <= bytes.length; cut++) {
      int length = cut;
      var reader = RecordingReader.inParts(new ByteArrayInputStream(bytes, 0, length));
      Recording part = reader.nextPart();
      long whole = flushed.stream().filter(size -> size <= length).count() - 1;
      assertThat(part.initial()).hasSize(2);
      assertThat((long) part.changes().size()).as("cut at " + cut).isBetween(whole, whole + 1);
      assertThat(reader.endsEarly()).as("cut at " + cut).isEqualTo(cut < bytes.length);
    }
    assertThatThrownBy(() -> RecordingReader.inParts(new ByteArrayInputStream(bytes, 0, withinInitial)).nextPart())
        .hasMessageContaining("breaks off");
    assertThatThrownBy(() -> RecordingReader.read(new ByteArrayInputStream(bytes, 0, flushed.get(3)))).hasMessageContaining("breaks off");
  }

  private static Map<String, Object> pod(String name) {
    return Map.of("apiVersion", "v1", "kind", "Pod", "metadata", Map.of("name", name));
  }
}
