package io.berth.app.internal.simulate.reports;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.Berth;
import io.berth.app.internal.StreamWriter;
import io.berth.app.internal.simulate.Ran;
import io.berth.simulator.record.RecordingReader;
import io.berth.simulator.record.UnreadableRecordingException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OutputFilesTest {

  private static final String SHOP = "../examples/manifests/shop";
  private static final String NODE = "{apiVersion: v1, kind: Node, metadata: {name: n1}}";

  @TempDir
  Path folder;

  @ParameterizedTest
  @CsvSource({"simulate,--html,nodes.yaml", "simulate,--html,dump.txt", "plan,--html,nodes.yaml", "record,--out,nodes.json"})
  void noPageOrRecordingReplacesAManifest(String command, String option, String name) throws IOException {
    Path manifest = Files.writeString(folder.resolve(name), NODE);

    Ran ran = Ran.berth(command, option, manifest.toString(), SHOP);

    assertThat(ran.status()).isEqualTo(2);
    assertThat(ran.err()).contains(name, "looks like a manifest");
    assertThat(manifest).hasContent(NODE);
  }

  @ParameterizedTest
  @ValueSource(strings = {
    "JobID|Account|State|Submit|Elapsed|AllocTRES\n11|lab|COMPLETED|2026-03-02T07:00:00|02:00:00|\n",
    "\uFEFFAccount|Submit|Elapsed|AllocTRES|\r\n", "JobIDRaw,Account,Elapsed\n11,lab,02:00:00\n",
    "JobID           JobName  Partition \n------------ ---------- ---------- \n", "11|lab|02:00:00|billing=4,cpu=4,gres/gpu=1,node=1\n"})
  void anExportOfSlurmIsKnownByItsContent(String export) throws IOException {
    Path file = Files.writeString(folder.resolve("march"), export);

    assertThat(Ran.berth("simulate", "--html", file.toString(), SHOP).status()).isEqualTo(2);
    assertThat(Ran.berth("record", "--out", file.toString(), SHOP).status()).isEqualTo(2);
    assertThat(Files.readString(file)).isEqualTo(export);
  }

  @ParameterizedTest
  @CsvSource({"sacct.txt,JobID is the first column of the export", "old.berth,no recording", "notes,a|b|c"})
  void aPageReplacesAnyOtherFile(String name, String content) throws IOException {
    Path file = Files.writeString(folder.resolve(name), content);

    assertThat(Ran.berth("simulate", "--html", file.toString(), SHOP).status()).isZero();
    assertThat(file).content().startsWith("<!DOCTYPE html>");
  }

  @ParameterizedTest
  @CsvSource({"simulate,run.berth", "plan,run.html"})
  void noPageReplacesARecording(String command, String name) throws IOException {
    Path file = folder.resolve(name);
    Ran.berth("record", SHOP, "--out", file.toString());
    byte[] recording = Files.readAllBytes(file);

    assertThat(Ran.berth(command, "--html", file.toString(), SHOP).err()).contains("it is a recording, which would be lost");
    assertThat(file).hasBinaryContent(recording);
  }

  @Test
  void aRefusedRunLeavesTheOlderRecording() throws IOException {
    Path file = folder.resolve("run.berth");
    Ran.berth("record", SHOP, "--out", file.toString());
    byte[] recording = Files.readAllBytes(file);
    Path log = Files.writeString(folder.resolve("jobs.csv"), "submit,team,gpus,run_time\n0,nobody,1,60\n");

    Ran ran = Ran.berth("record", "../examples/manifests/gpu-cluster/nodes.yaml", "../examples/manifests/gpu-cluster/queues.yaml",
        "--config", "../examples/config/gpu-cluster.yaml", "--job-log", log.toString(), "--out", file.toString());

    assertThat(ran.status()).isEqualTo(2);
    assertThat(ran.err()).contains("has no queue").doesNotContain("recorded");
    assertThat(file).hasBinaryContent(recording);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"simulate " + SHOP + " --timeline", "plan " + SHOP, "resize check ../examples/manifests/queues"})
  void aDashSendsThePageToStandardOutputAndTheReportToStandardError(String line) {
    Ran ran = Ran.berth((line + " --html -").split(" ", -1));

    assertThat(ran.out()).startsWithIgnoringCase("<!doctype html>").endsWith("</html>\n");
    assertThat(ran.err()).contains(Ran.berth(line.split(" ", -1)).out());
    assertThat(Path.of("-")).doesNotExist();
  }

  @Test
  void aDashSendsTheRecordingToStandardOutput() throws IOException, UnreadableRecordingException {
    var bytes = new ByteArrayOutputStream();
    var err = new StringWriter();

    int status = Berth.command().execute(new StreamWriter(bytes), new PrintWriter(err), "record", SHOP, "--out", "-");

    assertThat(status).as(err.toString()).isZero();
    assertThat(RecordingReader.read(new ByteArrayInputStream(bytes.toByteArray())).initial()).isNotEmpty();
    assertThat(Ran.berth("record", SHOP, "--out", "-", "--html", "-").err()).contains("only one of --out and --html");
  }

  @Test
  void aLinkIntoAMissingFolderNamesThatFolder() throws IOException {
    Path link = Files.createSymbolicLink(folder.resolve("link"), Path.of("absent/page.html"));

    assertThat(Ran.berth("simulate", SHOP, "--html", link.toString()).err()).contains("there is no folder " + folder.resolve("absent"));
  }

  @ParameterizedTest
  @CsvSource({"simulate,--html,page", "record,--out,run.json.gz"})
  void anOutputReplacesAnOlderOneOfAnyName(String command, String option, String name) {
    String[] line = {command, SHOP, option, folder.resolve(name).toString()};

    assertThat(List.of(Ran.berth(line), Ran.berth(line))).extracting(Ran::status).containsOnly(0);
    assertThat(folder.toFile().list()).containsExactly(name);
  }
}
