package io.berth.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

final class JsonPrunerTest {
  private static final String DOCUMENT = """
      {"x":{"a":[1,"}\\""]},"y":null,"a":[{"x":true},{"b":-10,"y":"\\u003c","a":false}],"x":0,"m":{"x":{}},"\\u0062":{"x":1},"z":[]}""";

  private final JsonPruner pruner = new JsonPruner(List.of("a", "b"), List.of("m"));

  @Test
  void dropsUnwantedMembersAtAnyPositionButNotInsideWholeOrEscapedOnes() {
    assertThat(new String(pruner.prune(DOCUMENT.getBytes(UTF_8)), UTF_8))
        .isEqualTo("{\"a\":[{},{\"b\":-10,\"a\":false}],\"m\":{\"x\":{}},\"\\u0062\":{\"x\":1}}");
  }

  @Test
  void leavesADeeplyNestedDocumentToTheParser() {
    byte[] deep = "[".repeat(100_000).getBytes(UTF_8);
    assertThat(pruner.prune(deep)).isSameAs(deep);
  }

  @Test
  void aDamagedDocumentHasTheSameWantedContentOrIsMalformedWithAndWithoutPruning() {
    var random = new Random(1);
    byte[] alphabet = "{}[]\",:\\ \n\0-0.eabmué".getBytes(UTF_8);
    int wellFormed = 0;
    for (int run = 0; run < 20_000; run++) {
      byte[] json = DOCUMENT.getBytes(UTF_8);
      for (int changes = 1 + random.nextInt(2); changes > 0; changes--) {
        json[random.nextInt(json.length)] = alphabet[random.nextInt(alphabet.length)];
      }
      Optional<JsonNode> expected = wantedContent(json);
      assertThat(wantedContent(pruner.prune(json))).as(() -> new String(json, UTF_8)).isEqualTo(expected);
      wellFormed += expected.isPresent() ? 1 : 0;
    }
    assertThat(wellFormed).isGreaterThan(1000);
  }

  private static Optional<JsonNode> wantedContent(byte[] json) {
    try {
      JsonNode tree = JsonMapper.shared().readTree(json);
      retainWanted(tree);
      return Optional.of(tree);
    } catch (JacksonException malformed) {
      return Optional.empty();
    }
  }

  private static void retainWanted(JsonNode node) {
    if (node instanceof ObjectNode object) {
      object.retain("a", "b", "m");
      retainWanted(object.path("a"));
      retainWanted(object.path("b"));
    } else {
      node.forEach(JsonPrunerTest::retainWanted);
    }
  }
}
