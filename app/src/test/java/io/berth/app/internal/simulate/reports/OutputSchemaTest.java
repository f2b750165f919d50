package io.berth.app.internal.simulate.reports;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.OutputSchema;
import io.berth.app.internal.simulate.Ran;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Each kind of report with its features on. {@link Ran} checks these, and the JSON of all other tests, against the schema. */
class OutputSchemaTest {
  @TempDir Path folder;

  private static String json(String command) {
    Ran ran = Ran.berth((command.replace("@", "../examples/") + " -o json").split(" "));
    assertThat(ran.out()).as(ran.err()).startsWith("{");
    return ran.out();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({
    "simulate @manifests/shop --apply @changes/more-web.yaml --explain shop/web --timeline, explanations",
    "simulate @manifests/gpu --timeline, heldBy",
    "simulate @manifests/gpu-preemption --script @scripts/gpu-preemption.yaml --feature-gates DRAPreemption=true --timeline, winners",
    "simulate @manifests/fragmented --opsche scheduling-failure --timeline, lastChangeSeconds",
    "simulate @manifests/queues --config @config/queues.yaml --script @scripts/resize.yaml --timeline, resizes",
    "simulate @manifests/fair-share --config @config/fair-share.yaml --timeline, fairShare",
    "simulate @manifests/gpu-cluster --config @config/gpu-cluster.yaml --job-log @logs/two-teams.csv --until 3d --timeline, lostGpuHours",
    "simulate @manifests/storage --timeline, volumeTies",
    "simulate @manifests/zones --headroom web, limit",
    "simulate @manifests/zones --nodes-needed west-1, like",
    "simulate @manifests/zones --lose-zone east, notReplaced",
    "simulate @manifests/zones --drain east-1, drainable",
    "simulate --trace-format opsche --nodes 2 --until 1m --timeline, departure",
    "plan @manifests/fragmented, byHand",
    "plan @manifests/two-zones --empty east-1, drainable",
    "queues @manifests/fair-share, allocatedAfterwards",
    "resize check @manifests/queues, allocatedNonPreemptible"})
  void aReportMatchesThePublishedSchema(String command, String field) {
    JsonNode report = JsonMapper.shared().readTree(json(command));

    assertThat(report.findValues(field)).isNotEmpty();
    assertThat(OutputSchema.compile(OutputSchema.published()).validate(report)).isEmpty();
  }

  @Test
  void aReplayMatchesTheSchema() {
    Path recording = folder.resolve("shop.berth");
    json("record @manifests/shop --out " + recording);

    assertThat(json("simulate --timeline --replay " + recording)).contains("sameNode");
  }

  @Test
  void anUnknownFieldAWrongTypeAndAMissingFieldAreFound() {
    String report = json("simulate @manifests/zones --headroom web");

    assertThat(OutputSchema.violations("headroom", report.replace("\"limit\"", "\"bound\""))).hasSize(2);
    assertThat(OutputSchema.violations("headroom", report.replaceFirst("\"replicas\": \\d+", "\"replicas\": \"1\""))).hasSize(1);
  }

  @Test
  void theJavaApiGivesTheCommandsOutput() {
    var zones = io.berth.whatif.WhatIf.of(Path.of("../examples/manifests/zones"));

    assertThat(zones.run().toJson()).isEqualTo(json("simulate @manifests/zones"));
    assertThat(zones.loseZone("east").toJson()).isEqualTo(json("simulate @manifests/zones --lose-zone east"));
  }
}
