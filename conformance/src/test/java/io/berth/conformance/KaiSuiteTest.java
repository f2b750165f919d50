package io.berth.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.resize.admission.DeltaRule;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("queues")
final class KaiSuiteTest {
  @TempDir Path directory;

  private static String run(int expectedStatus, String... args) {
    var bytes = new ByteArrayOutputStream();
    var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    int status = Main.run(List.of(args), out, out);
    String text = bytes.toString(StandardCharsets.UTF_8);
    assertThat(status).as(text).isEqualTo(expectedStatus);
    return text;
  }

  private String file(String json) throws IOException {
    return Files.writeString(directory.resolve("cases.json"), json).toString();
  }

  @Test
  void theBundledCasesOfAllGroupsPass() {
    assertThat(run(0, "kai")).doesNotContain("left out").endsWith("193 passed, 0 failed\n");
  }

  @Test
  void theDefaultDeltaDiffersOnlyForAnUnchangedInfeasibleRequest() throws IOException {
    Map<String, Verdict> differing = new TreeMap<>();
    try (CaseFile file = SuiteKind.KAI.read(SuiteKind.open("kai"))) {
      for (Case one = file.next(); one != null; one = file.next()) {
        if (one.input().path("group").asString().equals("resize")) {
          differing.put(one.id(), new KaiCase(one.expected()).resize(DeltaRule.EFFECTIVE));
        }
      }
    }
    differing.values().removeIf(Verdict.Passed.class::isInstance);

    var sevenGibMore = new Mismatch("delta", "{cpu=4000m}", "{cpu=4000m, memory=" + (7L << 30) + "}");
    assertThat(differing).isEqualTo(Map.of("rsz-07", new Verdict.Failed(List.of(sevenGibMore))));
  }

  @Test
  void aWrongExpectationFailsInEveryGroup() throws IOException {
    String wrong = """
        {"limitCheck": [{"id": "a", "queue": {"limit": [1, 1, 1]}, "ask": [1, 2, 2], "fits": false, "firstNamed": "gpu"}],
         "quotaCheck": [{"id": "b", "queue": {"quota": [1, 1, 1]}, "ask": [1, 1, 2], "fits": true}],
         "effectiveRequest": [{"id": "c", "containers": [{"cpu": 1}], "effectiveCpu": 2}],
         "division": [{"id": "e", "total": 2, "queues": [{"name": "q", "weight": 1}], "share": {"q": 1}}],
         "queueOrder": [{"id": "f", "left": {"priority": 1}, "right": {}, "first": "right"}],
         "reclaim": [{"id": "g", "queues": [{"name": "p"}, {"name": "q"}], "asker": {"queue": "p"}, "victims": [{"queue": "q"}],
                      "may": true}],
         "resize": [{"id": "d", "queue": {"cpuLimit": 1}, "old": {"cpu": 1}, "new": {"cpu": 3}, "allowed": true}]}""";

    assertThat(run(1, "kai", file(wrong))).doesNotContain("threw").endsWith("0 passed, 7 failed\n");
  }

  @Test
  void aFileWithoutCasesIsUnusable() throws IOException {
    assertThat(run(2, "kai", file("{}"))).contains("has no list of cases");
    assertThat(run(2, "kai", file("{"))).contains("is not JSON");
  }
}
