package io.berth.manifests.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The fast path for dumps gives the tokens, lines and errors of the general parser. */
@Tag("slow")
class DumpTokensPropertyTest {
  private static final String ITEM = """
      - apiVersion: v1
        metadata:
          annotations:
            applied: |
              {"a": 1}

            "quoted/key": 'it''s'
            folded: a long
              line, café
          k:{"name":"x"}:
            .: {}
        spec:
          args:
          - --port=80
          - "8080"
          indented:
            - name: a
              ready: true
          none: []
          port: 80
      """;

  private static final List<String> INSERTIONS =
      List.of(" ", "  ", "\n", "\r\n", "\r", "\t", "- ", "\n- ", ":", ": ", " #", "\"", "'", "\\", "&a ", "*a", "[", "}", "|", "0", "é");

  private static List<String> drain(Tokens tokens) {
    List<String> all = new ArrayList<>();
    try {
      for (Token token = tokens.next(); token != Token.END; token = tokens.next()) {
        all.add(tokens.line() + " " + token + " " + tokens.text());
      }
      return all;
    } catch (MalformedException e) {
      return new ArrayList<>(List.of(e.line() + " " + e.getMessage()));
    }
  }

  private static void assertSameTokens(String document, String description) throws IOException {
    byte[] bytes = document.getBytes(StandardCharsets.UTF_8);
    assertThat(drain(DumpTokens.of(new ByteArrayInputStream(bytes), 1)))
        .as(description)
        .isEqualTo(drain(new YamlTokens(new ByteArrayInputStream(bytes), 1)));
  }

  @Test
  void everyItemOfARealDumpTakesTheFastPath() throws IOException {
    String dump = Files.readString(Path.of("src/test/resources/apply/dump.yaml"));
    String items = dump.substring(dump.indexOf("- "), dump.indexOf("kind: List")) + ITEM;

    assertThat(items.split("(?m)^(?=- )")).hasSizeGreaterThan(10).allMatch(item -> new BlockItem(item, 1).read() != null);
    assertSameTokens("apiVersion: v1\nkind: List\nitems:\n" + items.repeat(3), "several chunks");
    assertSameTokens(dump.replace("\n", "\r\n"), "CRLF");
  }

  @Test
  void randomlyEditedDumpsAreReadAlike() throws IOException {
    for (int seed = 0; seed < 1_000; seed++) {
      var random = new SplittableRandom(seed);
      var item = new StringBuilder(ITEM);
      for (int edits = 1 + random.nextInt(2); edits > 0; edits--) {
        int at = random.nextInt(item.length());
        item.replace(at, at + random.nextInt(3), random.nextInt(6) == 0 ? "" : INSERTIONS.get(random.nextInt(INSERTIONS.size())));
      }
      assertSameTokens("apiVersion: v1\nitems:\n- a: b\n" + item + "- c: d\nkind: List\n", "seed " + seed + ":\n" + item);
    }
  }
}
