package io.berth.benchmarks.dra;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class HardComparisonTest {

  @Tag("slow")
  @Test
  void eachNodeFitsOrIsShortAsItsNameSaysAndTheSearchTakesFewSteps(@TempDir Path folder) throws IOException {
    HardClaims.write(folder.resolve("cases.json"));

    assertThat(AllocatorCase.read(folder.resolve("cases.json"))).hasSize(60).allSatisfy(one -> {
      Map<String, Object> line = AllocatorTiming.measure(one, 1, Duration.ZERO);
      int devices = one.slices().stream().mapToInt(slice -> slice.getSpec().getDevices().size()).sum();
      assertThat(one.name()).endsWith((Long.valueOf(0).equals(line.get("devices")) ? "/short/" : "/fits/") + devices);
      assertThat((Long) line.get("steps")).as(one.name()).isLessThan(2000);
    });
  }

  @Test
  void growthComparesWithHalfTheDevicesOfTheSameShape() {
    List<JsonNode> ours = lines("{'name':'a/64','cpuNs':10}", "{'name':'a/128','cpuNs':25}", "{'name':'b/64','cpuNs':5}");
    var out = new ByteArrayOutputStream();

    HardComparison.print(ours, lines("{'ns':7}", "{'ns':9,'timedOut':true}", "{'ns':8}"), new PrintStream(out, true, UTF_8));

    assertThat(out.toString(UTF_8).replace('"', '\'').lines()).containsExactly(
        "{'case':'a/64','cpuNs':10,'steps':0,'upstreamNs':7,'upstreamTimedOut':false}",
        "{'case':'a/128','cpuNs':25,'growth':2.5,'steps':0,'upstreamNs':9,'upstreamTimedOut':true}",
        "{'case':'b/64','cpuNs':5,'steps':0,'upstreamNs':8,'upstreamTimedOut':false}");
  }

  private static List<JsonNode> lines(String... texts) {
    return Stream.of(texts).map(text -> new JsonMapper().readTree(text.replace('\'', '"'))).toList();
  }
}
