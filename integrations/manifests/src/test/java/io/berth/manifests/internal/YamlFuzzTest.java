package io.berth.manifests.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A target of {@code conformance/fuzz}: the fast path gives SnakeYAML's tokens and lines for the items of a dump, or both refuse them.
 * The whole reader ends without an exception.
 */
public class YamlFuzzTest {
  static File[] seeds() {
    return new File("src/test/resources/fuzz/yaml").listFiles();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void seedsAndFindingsPass(File input) throws IOException {
    fuzzerTestOneInput(Files.readAllBytes(input.toPath()));
  }

  /** Checks one input. */
  public static void fuzzerTestOneInput(byte[] input) throws IOException {
    String dump = "apiVersion: v1\nitems:\n- " + new String(input, ISO_8859_1) + "\n- c: d\nkind: List\n";
    assertThat(drain(DumpTokens.of(DumpTokens.bytes(dump), 1))).as(dump).isEqualTo(drain(new YamlTokens(DumpTokens.bytes(dump), 1)));
    assertThat(Reading.of("in.yaml", dump.getBytes(ISO_8859_1)).errors())
        .allMatch(error -> error.chars().noneMatch(Character::isISOControl));
  }

  private static List<String> drain(Tokens tokens) {
    List<String> all = new ArrayList<>();
    try {
      for (Token token = tokens.next(); token != Token.END; token = tokens.next()) {
        all.add(tokens.line() + " " + token + " " + tokens.text());
      }
      return all;
    } catch (MalformedException e) {
      return new ArrayList<>(List.of("refused"));
    }
  }
}
