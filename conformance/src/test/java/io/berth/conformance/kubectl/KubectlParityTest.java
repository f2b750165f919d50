package io.berth.conformance.kubectl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the simulation with the outcomes that {@code conformance/kubectl --record} saw on a real control plane. */
class KubectlParityTest {
  @TempDir Path root;

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void samplesGiveTheRecordedPodsWarningsAndRefusals(Form form) throws IOException {
    Map<String, Outcome> recorded = Outcome.readAll(Path.of("src/test/resources/kubectl-outcomes.json.gz"));
    List<Sample> samples = Sample.all().stream().filter(sample -> sample.form() == form).toList();
    // Each sample of an admission rule or warning tests a different rule. The forms of syntax repeat, so a few samples suffice here.
    List<Sample> run = form.compareTo(Form.LIMIT_DEFAULTS) >= 0 ? samples : samples.subList(0, 2);
    SampleWriter.writeAll(root, run);

    Stream<String> differences = run.stream().flatMap(
        sample -> recorded.get(sample.name()).differences(Simulated.run(root, sample)).stream().map(line -> sample.name() + ": " + line));

    assertThat(differences).isEmpty();
    assertThat(samples.stream().map(sample -> recorded.get(sample.name())))
        .filteredOn(outcome -> !outcome.pods().isEmpty() || !outcome.refusals().isEmpty())
        .hasSizeGreaterThanOrEqualTo(10);
  }

  @Test
  void samplesCoverEveryWorkloadAndHalfHavePlacementRules() {
    assertThat(Sample.all()).hasSize(300).extracting(Sample::workload).contains(Workload.values());
    assertThat(Sample.all()).filteredOn(sample -> !sample.placement().isEmpty()).hasSizeGreaterThanOrEqualTo(150);
  }
}
