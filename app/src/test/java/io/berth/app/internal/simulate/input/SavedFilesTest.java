package io.berth.app.internal.simulate.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Disks;
import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.Sample;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files as people save them, and options as they type them from habit. */
class SavedFilesTest {
  private static final int BLOCK = 512;
  private static final String CONFIG = """
      apiVersion: kubescheduler.config.k8s.io/v1
      kind: KubeSchedulerConfiguration
      profiles:
      - schedulerName: packing
      """;
  private static final String NODE = """
      {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "%s"}, "status": {"allocatable": {"cpu": "4", "pods": "9"}}}""";

  @TempDir Path folder;
  private final Sample cluster = Disks.nodes("n1").pod("p", 1, "", "schedulerName: packing");

  private String write(String name, String text) throws IOException {
    return Files.writeString(folder.resolve(name), text).toString();
  }

  @Test
  void aJsonArrayIsAListAlsoInAFolder() throws IOException {
    write("nodes.json", "[" + NODE.formatted("n1") + ", " + NODE.formatted("n2") + "]");

    assertThat(Ran.berth("simulate", folder.toString()).out()).contains("on 2 nodes");
  }

  @ParameterizedTest
  @CsvSource({"simulate, -f", "simulate, --filename", "plan, -f", "queues, -f"})
  void filesMayFollowKubectlsOption(String command, String option) throws IOException {
    String file = cluster.writeTo(folder);

    assertThat(Ran.berth(command, option, file)).isEqualTo(Ran.berth(command, file));
  }

  @Test
  void aConfigurationIsReadFromItsConfigMap() throws IOException {
    String map = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: scheduler}\ndata:\n  packing.yaml: |\n" + CONFIG.indent(4);

    assertThat(cluster.simulate("--config", write("map.yaml", map)).out()).contains("1 placed");
  }

  @Test
  void aConfigurationAmongTheObjectsPointsToItsOption() {
    assertThat(cluster.add(CONFIG).simulate().err()).contains("is not used; give it with --config");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
    "--config | apiVersion: kubescheduler.config.k8s.io/v1;kind: KubeSchedulerConfiguration;profiles:;-~schedulerName: x",
    "--config | apiVersion: kubescheduler.config.k8s.io/v1;kind:~KubeSchedulerConfiguration;profiles: []",
    "--script | - at: 1m;~~cordon: n1",
    "--script | - at: 1m;  cordon:~n1",
    "--workload-rules | apiVersion: example.com/v1;kind:~Fleet;pods: []",
    "--apply | apiVersion: v1;kind: Namespace;metadata:;~~name: x",
    "--apply | {\"apiVersion\":~\"v1\", \"kind\": \"Namespace\"}"})
  void anInvisibleCharacterIsNamed(String option, String text) throws IOException {
    Ran ran = cluster.simulate("--fail-on=guesses", option, write("pasted.yaml", text.replace(';', '\n').replace('~', '\u00a0') + "\n"));

    assertThat(ran.status()).isNotZero();
    assertThat(ran.err()).contains("U+00A0");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aChartsTemplatesAreLeftOutOfAnArchiveInAnyOrder(boolean chartFirst) throws IOException {
    List<List<String>> entries = new ArrayList<>(List.of(List.of("chart/Chart.yaml", "apiVersion: v2\nname: c\nversion: 1.0.0\n"),
        List.of("chart/templates/web.yaml", "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: {{ .Release.Name }}\n"),
        List.of("node.json", NODE.formatted("n1"))));
    Collections.swap(entries, 0, chartFirst ? 0 : 1);

    Ran ran = Ran.on(new ByteArrayInputStream(archive(entries, "tar")), false, "simulate", "-");
    assertThat(ran.out()).as(ran.err()).contains("on 1 node");
    assertThat(ran.err()).contains("helm template");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"tar", "zip"})
  void anArchiveThatIsCutBeforeItsLastFileEndsIsRefused(String format) throws IOException {
    byte[] whole = archive(Stream.of("n1", "n2", "n3").map(name -> List.of(name + ".json", NODE.formatted(name))).toList(), format);
    int second = new String(whole, StandardCharsets.ISO_8859_1).indexOf("n2.json");
    int third = new String(whole, StandardCharsets.ISO_8859_1).indexOf("n3.json");
    assertThat(Ran.on(new ByteArrayInputStream(whole), false, "simulate", "-").out()).contains("on 3 nodes");

    for (int length = second; length <= third + 40; length += 10) {
      assertThat(Ran.on(new ByteArrayInputStream(whole, 0, length), false, "simulate", "-").status()).as("%d bytes", length).isEqualTo(2);
    }
  }

  private static byte[] archive(List<List<String>> files, String format) throws IOException {
    var tar = new ByteArrayOutputStream();
    var zipped = new ByteArrayOutputStream();
    try (var zip = new ZipOutputStream(zipped)) {
      for (List<String> file : files) {
        byte[] content = file.get(1).getBytes(StandardCharsets.UTF_8);
        tar.write(tarHeader(file.get(0), content.length));
        tar.write(Arrays.copyOf(content, Math.floorDiv(content.length + BLOCK - 1, BLOCK) * BLOCK));
        zip.putNextEntry(new ZipEntry(file.get(0)));
        zip.write(content);
      }
    }
    tar.write(new byte[2 * BLOCK]);
    return (format.equals("tar") ? tar : zipped).toByteArray();
  }

  /** Returns a ustar header. Its checksum is the sum of its bytes while the checksum's own field is blank. */
  private static byte[] tarHeader(String name, int size) {
    byte[] header = new byte[BLOCK];
    BiConsumer<Integer, String> put =
        (at, text) -> System.arraycopy(text.getBytes(StandardCharsets.US_ASCII), 0, header, at, text.length());
    Map.of(0, name, 100, "0000644", 124, "%011o".formatted(size), 148, " ".repeat(8), 156, "0", 257, "ustar", 263, "00").forEach(put);
    put.accept(148, "%06o\0".formatted(IntStream.range(0, BLOCK).map(at -> header[at]).sum()));
    return header;
  }
}
