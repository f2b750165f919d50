package io.berth.app.internal.simulate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the README shows of its commands is what they print; dots stand for more. */
class ReadmeTest {

  private static final Path ROOT = Path.of("..");

  @Test
  void theFirstCommandPlacesPodsAndSaysWhyOneWaits() throws IOException {
    assertThat(ROOT.resolve("README.md")).content().contains("./berth simulate examples/manifests/shop\n");
    Ran ran = Ran.berth("simulate", ROOT.resolve("examples/manifests/shop").toString());
    assertThat(ran.status()).isZero();
    assertThat(ran.err()).isEmpty();
    assertThat(ran.out())
        .startsWith("Placed\n")
        .containsSubsequence(
            "shop       web-nbgrtsss4-9f427  node-a\n",
            "Pending\nshop/training\n  0/3 nodes are available: 1 node(s) had untolerated taint(s), 2 Insufficient cpu.",
            "    node-a, node-b: Insufficient cpu (NodeResourcesFit)\n",
            "node-a  25% -> 56%  25% -> 50%  5% -> 20%\n")
        .endsWith("10 pods to place on 3 nodes beside 1 running: 9 placed, 1 pending\n");
  }

  @Test
  void theCommandPrintsWhatIsShown() throws IOException {
    List<SimulateDocTest.Block> blocks = SimulateDocTest.blocks(Files.readString(ROOT.resolve("README.md")));
    List<Ran> runs = blocks.stream().map(SimulateDocTest::run).toList();
    assertThat(runs).extracting(Ran::status).containsExactly(0);
    assertThat(runs).extracting(Ran::err).containsOnly("");
  }
}
