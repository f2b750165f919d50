package io.berth.app.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
  @CsvSource({"simulate,--html,page", "record,--out,run.json.gz"})
  void anOutputReplacesAnOlderOneOfAnyName(String command, String option, String name) {
    String[] line = {command, SHOP, option, folder.resolve(name).toString()};

    assertThat(List.of(Ran.berth(line), Ran.berth(line))).extracting(Ran::status).containsOnly(0);
    assertThat(folder.toFile().list()).containsExactly(name);
  }
}
