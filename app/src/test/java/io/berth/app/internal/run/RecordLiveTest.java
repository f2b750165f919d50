package io.berth.app.internal.run;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.BerthCommand;
import io.berth.app.internal.Console;
import io.berth.simulator.record.Recording;
import io.berth.simulator.record.RecordingReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("recordings")
final class RecordLiveTest {

  @TempDir private Path folder;
  private final StringWriter err = new StringWriter();

  private int berth(String... args) {
    long[] clock = {0};
    var out = new PrintWriter(new StringWriter());
    var console = new Console(InputStream.nullInputStream(), out, new PrintWriter(err), false, () -> clock[0] += 1_000_000_000L);
    return BerthCommand.execute(console, args);
  }

  @Tag("slow")
  @Test
  void aClusterIsRecordedThroughTheSamePorts() throws Exception {
    try (MockApiServer server = new MockApiServer()) {
      server.serve("/api/v1/nodes", node("n1").capacity("cpu", "2", "memory", "4Gi", "pods", "10").obj());
      server.serve("/api/v1/pods", pod("waits").req("cpu", "1").obj(), pod("runs").req("cpu", "1").node("n1").obj());
      Path file = folder.resolve("live.berth");

      int status = berth("record", "--kubeconfig", server.kubeconfig(folder).toString(), "--for", "2s", "--out", file.toString());

      assertThat(status).as(err.toString()).isZero();
      assertThat(err.toString()).contains("berth: recording http://127.0.0.1:").contains("berth: recorded 0 changes in " + file);
      Recording recording = RecordingReader.read(file);
      assertThat(recording.initial()).extracting(object -> object.getMetadata().getName()).containsExactly("n1", "runs", "waits");
    }
  }

  /** The command reads its clock once the draft has its name, so a copy from that moment is what a kill would leave. */
  @Test
  void aKillLeavesTheOlderFileAndADraftThatPlays() throws Exception {
    try (MockApiServer server = new MockApiServer()) {
      server.serve("/api/v1/nodes", node("n1").capacity("cpu", "2", "memory", "4Gi", "pods", "10").obj());
      server.serve("/api/v1/pods", pod("waits").req("cpu", "1").obj());
      Path file = Files.writeString(folder.resolve("live.berth"), "older");
      Path draft = folder.resolve("live.berth.partial");
      Path killed = folder.resolve("killed");
      Path left = folder.resolve("left");
      long[] clock = {0};
      var console = new Console(InputStream.nullInputStream(), new PrintWriter(err), new PrintWriter(err), false, () -> {
        copyOnce(draft, killed);
        copyOnce(file, left);
        return clock[0] += 1_000_000_000L;
      });
      BerthCommand.execute(console, "record", "--kubeconfig", server.kubeconfig(folder).toString(), "--for", "1s", "--out", file.toString());

      assertThat(left).hasContent("older");
      assertThat(draft).doesNotExist();
      assertThat(RecordingReader.read(file).initial()).hasSize(2);
      assertThat(err.toString()).contains("the recording is in " + draft);
      assertThat(berth("simulate", "--replay", killed.toString())).as(err.toString()).isZero();
      assertThat(err.toString()).contains("killed: breaks off, and is played only up to its last whole change");
      assertThat(berth("simulate", "--replay", file.toString(), "--html", killed.toString())).isEqualTo(2);
      assertThat(berth("record", "../examples/manifests/shop", "--out", killed.toString())).isZero();
    }
  }

  private static void copyOnce(Path from, Path to) {
    try {
      if (Files.exists(from) && !Files.exists(to)) {
        Files.copy(from, to);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Tag("slow")
  @Test
  void missingKindsAreLeftOutButPodsAreRequired() throws Exception {
    try (MockApiServer server = new MockApiServer()) {
      server.refuse(".*/devicetaintrules", 404);
      server.refuse(".*/services", 403);
      server.serve("/api/v1/pods", pod("waits").obj());
      Path file = folder.resolve("live.berth");
      String[] record = {"record", "--kubeconfig", server.kubeconfig(folder).toString(), "--for", "1s", "--out", file.toString()};

      assertThat(berth(record)).as(err.toString()).isZero();
      assertThat(RecordingReader.read(file).initial()).hasSize(1);
      server.refuse(".*/pods", 403);
      assertThat(berth(record)).isEqualTo(1);
      assertThat(err.toString()).contains("access to pods.v1 is forbidden (if the server has this kind, grant list and watch)");
    }
  }

  @Test
  void whatDoesNotGoTogetherIsRefused() {
    String file = folder.resolve("live.berth").toString();
    assertThat(berth("record", "pods.yaml", "--kubeconfig", "x", "--out", file)).isEqualTo(2);
    assertThat(berth("record", "--kubeconfig", folder.resolve("x").toString(), "--out", file)).isEqualTo(2);
    assertThat(berth("record", "--kubeconfig", "x", "--for", "ever", "--out", file)).isEqualTo(2);
    assertThat(berth("record", "pods.yaml", "--for", "2s", "--out", file)).isEqualTo(2);
    assertThat(err.toString())
        .contains("--kubeconfig records a cluster, and files do not go with it.")
        .contains("x: does not exist")
        .contains("--for ever is no length of time")
        .contains("--for goes with --kubeconfig");
  }
}
