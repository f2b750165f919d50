package io.berth.app.internal.simulate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Every console block of the guides is run, and must say what the guide says. */
@Tag("slow")
class SimulateDocTest {

  private static final Path ROOT = Path.of("..");
  /** The commands of RunDocTest, RecordDocTest and PlanWithCpSatTest, which need a cluster, a folder and OR-Tools. */
  private static final Pattern TESTED_ELSEWHERE = Pattern.compile("^\\./berth (run|record) | --replay | --solver cpsat");

  record Block(String command, String output) {}

  @TestFactory
  List<DynamicTest> whatTheGuideShowsIsWhatTheCommandSays() throws IOException {
    List<Block> blocks = new ArrayList<>();
    try (Stream<Path> files = Files.walk(ROOT.resolve("docs"))) {
      for (Path page : files.filter(file -> file.toString().endsWith(".md")).sorted().toList()) {
        blocks.addAll(blocks(Files.readString(page)));
      }
    }
    blocks.removeIf(block -> TESTED_ELSEWHERE.matcher(block.command).find());
    assertThat(blocks).hasSizeGreaterThanOrEqualTo(16);
    return blocks.stream().map(block -> DynamicTest.dynamicTest(block.command, () -> run(block))).toList();
  }

  static Ran run(Block block) {
    List<String> words = Arrays.asList(block.command.split(" "));
    assertThat(words.get(0)).isEqualTo("./berth");
    String[] args = words.stream().skip(1).map(w -> w.replaceFirst("^(exec:)?examples/", "$1../examples/")).toArray(String[]::new);
    var ran = Ran.berth(args);
    boolean warnsFirst = ran.out().endsWith(", and may be wrong.\n"); // as in a terminal, where the guesses come last
    String printed = (warnsFirst ? ran.err() + ran.out() : ran.out() + ran.err()).replace("../examples/", "examples/");
    String[] shown = block.output.split("(?m)^\\.\\.\\.\n", -1); // a line "..." stands for omitted lines
    if (shown.length == 1) {
      assertThat(printed).isEqualTo(block.output);
    } else {
      assertThat(printed).matches(Arrays.stream(shown).map(Pattern::quote).collect(Collectors.joining("(?s:.*)")));
    }
    return ran;
  }

  static List<Block> blocks(String guide) {
    var blocks = new ArrayList<Block>();
    String[] parts = guide.split("```console\n\\$ ");
    for (int i = 1; i < parts.length; i++) {
      String block = parts[i].substring(0, parts[i].indexOf("```"));
      int end = block.indexOf('\n') + 1;
      blocks.add(new Block(block.substring(0, end).strip(), block.substring(end)));
    }
    return blocks;
  }
}
