package io.berth.conformance.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each script of this module, and each mode of {@code cluster}, runs before a merge or weekly. */
class TiersTest {
  private static final Path ROOT = Path.of("..");
  private static final Set<String> FOLDERS_WITHOUT_CHECKS = Set.of("target", "src", "upstream");
  private static final Set<String> NO_CHECKS = Set.of("fabric8-7/classpath", "cluster --keep");

  /** The first only measures, and the second needs a user's files. */
  private static final Set<String> BY_HAND = Set.of("cluster --load", "devices");

  /** The checks that another check runs. */
  private static final Map<String, String> PART_OF = Map.of(
      "run", "check",
      "consumer/operator/run", "consumer/run",
      "consumer/plugin-guide", "consumer/run",
      "consumer/spring-boot/run", "consumer/run",
      "cluster --upgrade", "cluster --failover",
      "cluster --harm", "cluster --disruptions");

  @Test
  void everyCheckIsInATier() throws IOException {
    List<String> checks = new ArrayList<>(scriptsIn(ROOT.resolve("conformance")));
    matches("conformance/cluster", "^    (--[\\w-]+)\\)").forEach(mode -> checks.add("cluster " + mode));
    assertThat(checks).containsAll(NO_CHECKS).containsAll(BY_HAND).containsAll(PART_OF.keySet());
    checks.removeAll(NO_CHECKS);
    checks.removeAll(BY_HAND);

    List<String> called = new ArrayList<>();
    for (String tier : List.of(".ci/run", ".ci/scheduled")) {
      called.addAll(matches(tier, "^[^#\\n]*step conformance/([\\w/-]+)"));
      called.addAll(matches(tier, "^[^#\\n]*step conformance/(cluster --[\\w-]++)(?! short)"));
    }

    assertThat(checks).filteredOn(check -> !called.contains(PART_OF.getOrDefault(check, check)))
        .as("checks that need a step in .ci/run or .ci/scheduled").isEmpty();
  }

  @Test
  void theWorkflowsRunEveryStageAndJob() throws IOException {
    assertThat(matches(".github/workflows/ci.yml", "stage: \\[(.*)]").get(0).split(", "))
        .containsExactlyInAnyOrderElementsOf(matches(".ci/run", "^stage_(\\w+)\\(\\)"));
    assertThat(matches(".github/workflows/scheduled.yml", "job: \\[([^]]*)]").get(0).split(",\\s+"))
        .containsExactlyInAnyOrderElementsOf(matches(".ci/scheduled", "^job_(\\w+)\\(\\)"));
  }

  private static List<String> matches(String file, String regex) throws IOException {
    return Pattern.compile(regex, Pattern.MULTILINE).matcher(Files.readString(ROOT.resolve(file))).results()
        .map(found -> found.group(1)).toList();
  }

  private static List<String> scriptsIn(Path folder) throws IOException {
    List<String> scripts = new ArrayList<>();
    try (Stream<Path> entries = Files.list(folder)) {
      for (Path entry : entries.toList()) {
        String name = entry.getFileName().toString();
        if (name.contains(".") || FOLDERS_WITHOUT_CHECKS.contains(name)) {
          continue;
        }
        if (Files.isDirectory(entry)) {
          scriptsIn(entry).forEach(script -> scripts.add(name + "/" + script));
        } else if (Files.readString(entry, StandardCharsets.ISO_8859_1).startsWith("#!")) {
          scripts.add(name);
        }
      }
    }
    return scripts;
  }
}
