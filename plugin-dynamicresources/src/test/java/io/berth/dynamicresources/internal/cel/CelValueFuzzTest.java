package io.berth.dynamicresources.internal.cel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cel.common.exceptions.CelRuntimeException;
import io.berth.dynamicresources.internal.Semver;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A target of {@code conformance/fuzz}: the parsers behind a selector's functions end in time, and fail only as they declare. The first
 * character chooses the parser. A part between two backquotes is repeated, which turns a quadratic cost into a time-out.
 */
public class CelValueFuzzTest {
  private static final int STRETCHED = 256 << 10;

  static File[] seeds() {
    return new File("src/test/resources/fuzz/cel").listFiles();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void seedsAndFindingsPass(File input) throws IOException {
    fuzzerTestOneInput(Files.readAllBytes(input.toPath()));
  }

  /** Checks one input. */
  public static void fuzzerTestOneInput(byte[] input) {
    if (input.length == 0) {
      return;
    }
    String[] parts = new String(input, 1, input.length - 1, UTF_8).split("`", 3);
    String text = parts.length < 3 ? parts[0] : parts[0] + parts[1].repeat(STRETCHED / Math.max(1, parts[1].length())) + parts[2];
    try {
      switch (input[0]) {
        case 'i' -> assertThat(IpAddress.parse(text) != null && text.length() > 45).as("too long for an address").isFalse();
        case 'n' -> assertThat(Network.parse(text) != null && !text.contains("/")).as("a network without a length").isFalse();
        case 'u' -> assertThat(Url.parse(text).text()).isEqualTo(text);
        case 'q' -> assertThat(QuantityValue.parse(text)).isEqualByComparingTo(QuantityValue.parse(text));
        case 's' -> assertThat(Semver.parse(text)).isEqualByComparingTo(Semver.parse(text));
        case 'S' -> assertThat(Semver.parseNormalized(text)).isEqualByComparingTo(Semver.parseNormalized(text));
        case 'f' -> assertThat(TextFormat.clauses(text).size()).isLessThanOrEqualTo(text.length());
        default -> {
        }
      }
    } catch (IllegalArgumentException | CelRuntimeException refused) {
      assertThat(refused).isNotInstanceOf(NumberFormatException.class).message().isNotBlank();
    }
  }
}
