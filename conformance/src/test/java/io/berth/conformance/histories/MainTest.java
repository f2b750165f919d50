package io.berth.conformance.histories;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MainTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  private int run(String... args) {
    return Main.run(List.of(args), new PrintStream(out, true, StandardCharsets.UTF_8), new PrintStream(err, true, StandardCharsets.UTF_8));
  }

  @Tag("slow")
  @Test
  void theLastLineCounts() {
    assertThat(run("--count", "6", "--seed", "10", "--threads", "2")).isZero();
    assertThat(out.toString(StandardCharsets.UTF_8).lines()).last().isEqualTo("6 passed, 0 failed");
  }

  @Test
  void aDeferredResizeOnARemovedNodeIsNotJudgedAsAPendingPod() {
    Path file = SavedHistoriesTest.FOLDER.resolve("a-deferred-resize-on-a-removed-node-is-not-a-pending-pod.jsonl.gz");
    assertThat(run("--replay", file.toString())).isZero();
    assertThat(out.toString(StandardCharsets.UTF_8)).contains("[DeferredPodScheduling NodeName]", "everything held");
  }

  @Test
  void aHistoryIsPrintedWithWhatHappensInIt() {
    assertThat(run("--print", "--seed", "4")).isZero();
    assertThat(out.toString(StandardCharsets.UTF_8)).contains("history of seed 4", "scheduler starts", "everything held");
  }

  @Tag("slow")
  @Test
  void aSavedHistoryIsReplayedAsItsSeedIsPrinted(@TempDir Path folder) {
    String file = folder.resolve("saved.jsonl.gz").toString();
    run("--print", "--seed", "4", "--with", "queues");
    String printed = out.toString(StandardCharsets.UTF_8);
    assertThat(run("--save", file, "--seed", "4", "--with", "queues")).isZero();
    out.reset();

    assertThat(run("--replay", file)).isZero();
    assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo(printed);
  }

  @Test
  void aFileWithAnUnknownNameIsRefused(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("renamed.jsonl"), "{\"seed\": 1, \"sluggish\": true}");

    assertThat(run("--replay", file.toString())).isEqualTo(2);
    assertThat(err.toString(StandardCharsets.UTF_8)).contains("is not a saved history", "sluggish");
  }

  @Test
  void argumentsThatAreNoneAreToldWithTheUsage() {
    assertThat(run("--count", "many")).isEqualTo(2);
    assertThat(run("--faults", "some")).isEqualTo(2);
    assertThat(run("--count")).isEqualTo(2);
    assertThat(run("--often", "3")).isEqualTo(2);
    assertThat(err.toString(StandardCharsets.UTF_8))
        .contains("--count wants a number, not many", "--faults wants none or all, not some", "--count wants a value", "what is --often?", "usage:");
  }
}
