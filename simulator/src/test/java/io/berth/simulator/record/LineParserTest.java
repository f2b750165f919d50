package io.berth.simulator.record;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The parser's own reading of model objects equals that of the object mapper, to which it leaves everything unusual. */
class LineParserTest {
  private final LineParser parser = new LineParser();

  private @Nullable Map<?, ?> parse(String line) {
    return parser.parse(line.getBytes(StandardCharsets.UTF_8));
  }

  private static List<String> releasedLines() throws IOException {
    List<String> lines = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of("../conformance/recordings"))) {
      for (Path file : files.filter(each -> each.toString().endsWith(".berth")).toList()) {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
          lines.addAll(new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList());
        }
      }
    }
    return lines;
  }

  @Test
  void objectsOfReleasedRecordingsEqualThoseOfTheMapper() throws IOException {
    int compared = 0;
    for (String line : releasedLines()) {
      Map<?, ?> fields = parse(line);
      assertThat(fields).as(line).isNotNull();
      if (fields.get("object") instanceof HasMetadata object) {
        Object tree = RecordedKind.Json.MAPPER.readValue(line, Map.class).get("object");
        assertThat(object).as(line).isEqualTo(RecordedKind.Json.MAPPER.convertValue(tree, object.getClass()));
        compared++;
      }
    }
    assertThat(compared).isGreaterThan(100);
  }

  @Test
  void aValueIsSharedOnlyIfItsTextIsTheSame() {
    String line = "{\"initial\":\"pods.v1\",\"object\":{\"metadata\":{\"name\":\"%s\",\"labels\":{%s}}}}";
    Map<String, String> first = labels(line.formatted("\u00e4", "\"a\":\"1\""));

    assertThat(labels(line.formatted("longer", "\"a\":\"1\""))).isSameAs(first);
    assertThat(labels(line.formatted("b", "\"a\":\"1\",\"b\":\"2\""))).isEqualTo(Map.of("a", "1", "b", "2"));
    assertThat(labels(line.formatted("b", "\"a\":\"1\",\"b\":\"3\""))).isEqualTo(Map.of("a", "1", "b", "3"));
    assertThat(labels(line.formatted("b", ""))).isEmpty();
  }

  private Map<String, String> labels(String line) {
    return ((HasMetadata) requireNonNull(parse(line)).get("object")).getMetadata().getLabels();
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"nodeName\":null", "\"podNetwork\":\"Isolated\"", "\"priority\":\"7\"", "\"priority\":4294967296",
      "\"overhead\":{\"cpu\":1}", "\"containers\":{}", "\"hostNetwork\":\"true\"", "\"additionalProperties\":{}"})
  void anObjectThatIsNotInPlainFormIsLeftAsATree(String field) {
    Map<?, ?> fields = parse("{\"initial\":\"pods.v1\",\"object\":{\"spec\":{" + field + "}}}");

    assertThat(fields).isNotNull();
    assertThat(fields.get("object")).isInstanceOf(Map.class);
  }
}
