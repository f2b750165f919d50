package io.berth.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.internal.GoDurations;
import io.berth.framework.internal.LabelSyntax;
import io.berth.framework.resource.ExactQuantity;
import io.berth.framework.resource.QuantityFormatException;
import io.berth.objects.internal.ObjectBounds;
import io.berth.simulator.internal.joblog.JobLog;
import io.berth.simulator.record.RecordingReader;
import io.berth.simulator.record.UnreadableRecordingException;
import io.berth.simulator.trace.TraceProblem;
import io.berth.whatif.internal.timeline.TimeText;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A target of {@code conformance/fuzz}: the parsers of short texts, job logs and recordings end in time, and fail only as they declare.
 * The first character chooses the parser. A part between two backquotes is repeated up to the largest size of an annotation, which turns a
 * quadratic cost into a time-out.
 */
@Tag("input")
public class ParserFuzzTest {
  private static final int STRETCHED = 256 << 10;

  static File[] seeds() {
    return new File("src/test/resources/fuzz/parsers").listFiles();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void seedsAndFindingsPass(File input) throws IOException {
    fuzzerTestOneInput(Files.readAllBytes(input.toPath()));
  }

  /** Checks one input. */
  public static void fuzzerTestOneInput(byte[] input) throws IOException {
    if (input.length == 0) {
      return;
    }
    String[] parts = new String(input, 1, input.length - 1, UTF_8).split("`", 3);
    String text = parts.length < 3 ? parts[0] : parts[0] + parts[1].repeat(STRETCHED / Math.max(1, parts[1].length())) + parts[2];
    switch (input[0]) {
      case 'd' -> checkDuration(text);
      case 'q' -> checkQuantity(text);
      case 't' -> TimeText.parse(text, Instant.EPOCH).ifPresent(time -> assertThat(time.isNegative()).as(text).isFalse());
      case 'l' -> checkLabel(text);
      case 'j' -> checkJobLog(text);
      case 'r' -> checkRecording(text);
      default -> {
      }
    }
  }

  private static void checkDuration(String text) {
    Duration duration = GoDurations.parseWithDays(text);
    if (duration != null) {
      assertThat(GoDurations.parse(duration.toNanos() + "ns")).as(text).isEqualTo(duration);
    }
  }

  private static void checkQuantity(String text) {
    ExactQuantity exact;
    try {
      exact = ExactQuantity.parse(text);
    } catch (QuantityFormatException e) {
      return;
    }
    String bounded = ObjectBounds.boundRequest(text);
    ExactQuantity ceiling = ExactQuantity.parse("1e399").times(exact.signum());
    boolean isBeyond = exact.signum() < 0 ? exact.compareTo(ceiling) < 0 : exact.compareTo(ceiling) > 0;
    assertThat(ExactQuantity.of(new Quantity(bounded, ""))).isEqualTo(isBeyond ? ceiling : exact);
    assertThat(bounded.length()).isLessThan(500);
  }

  private static void checkLabel(String text) {
    assertThat(LabelSyntax.keyProblems(text).isEmpty()).isEqualTo(LabelSyntax.isLabelKey(text));
    assertThat(LabelSyntax.valueProblems(text).isEmpty() && text.length() > 63).isFalse();
  }

  private static void checkJobLog(String text) {
    List<TraceProblem> problems = new ArrayList<>();
    JobLog.read(Path.of("log.csv"), new ByteArrayInputStream(text.getBytes(UTF_8)), Map.of(), problems::add).jobs()
        .forEach(job -> assertThat(job.gpus() < 0 || job.runTime().isNegative()).as("line %d", job.line()).isFalse());
  }

  private static void checkRecording(String text) throws IOException {
    var file = new ByteArrayOutputStream();
    try (var zip = new GZIPOutputStream(file)) {
      zip.write(text.getBytes(UTF_8));
    }
    try {
      RecordingReader.read(new ByteArrayInputStream(file.toByteArray())).initial().forEach(ObjectBounds::checkQuantities);
    } catch (UnreadableRecordingException e) {
      assertThat(e.getMessage()).isNotBlank();
    }
  }
}
