package io.berth.app.internal.simulate.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import io.berth.manifests.Problems;
import io.berth.manifests.Source;
import io.berth.manifests.internal.DocumentTree;
import io.berth.whatif.internal.rules.WorkloadRules;
import io.berth.whatif.internal.workload.OmittedValues;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Asks each question twice: about whole objects, and about what a dump keeps of them. Each password of the inputs is "hush". */
@Tag("slow")
@Tag("recordings")
final class DumpedExamplesScenarioTest {
  private static final Path EXAMPLES = Path.of("../examples");
  private static final Path OPERATORS = Path.of("src/test/resources/dump/operators.yaml");
  private static final Path WAITING = Path.of("src/test/resources/dump/waiting.yaml");
  private static final Path OWN_RULES = Path.of("src/test/resources/dump/rules.yaml");

  private final WorkloadRules rules = WorkloadRules.read(List.of(OWN_RULES), new Problems());
  @TempDir private Path folder;

  private static List<Map<?, ?>> objectsIn(Path input) throws IOException {
    List<Map<?, ?>> objects = new ArrayList<>();
    try (Stream<Path> files = Files.walk(input)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        for (String document : Files.readString(file).split("(?m)^---.*\n", -1)) {
          if (document.contains("apiVersion")) {
            byte[] text = document.getBytes(UTF_8);
            var source = new Source(file.toString(), text.length, true, () -> new ByteArrayInputStream(text));
            Map<String, Object> tree = requireNonNull(DocumentTree.read(source, new Problems()));
            List<?> items = tree.get("items") instanceof List<?> list ? list : List.of(tree);
            items.forEach(item -> objects.add((Map<?, ?>) item));
          }
        }
      }
    }
    return objects;
  }

  private List<?> dumped(List<Map<?, ?>> objects) {
    return objects.stream().map(new OmittedValues(List.of(), rules::fieldsReadOf)::omitFrom).toList();
  }

  private Ran ask(List<?> objects, String question) throws IOException {
    String list = JsonMapper.shared().writeValueAsString(Map.of("apiVersion", "v1", "kind", "List", "items", objects));
    String file = Files.writeString(folder.resolve("cluster.json"), list).toString();
    List<String> words = new ArrayList<>(List.of(question.replace("@", EXAMPLES + "/").split(" ", -1)));
    words.add(1, file);
    return Ran.berth(words.toArray(String[]::new));
  }

  private Ran sameAnswer(Path input, String question) throws IOException {
    List<Map<?, ?>> objects = objectsIn(input);
    Ran expected = ask(objects, question);

    assertThat(expected.status()).as(expected.err()).isZero();
    assertThat(ask(dumped(objects), question)).isEqualTo(expected);
    return expected;
  }

  static List<Path> examples() throws IOException {
    try (Stream<Path> folders = Files.list(EXAMPLES.resolve("manifests"))) {
      return folders.sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("examples")
  void eachExampleIsSimulatedAlike(Path example) throws IOException {
    sameAnswer(example, "simulate --timeline");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      gangs          | simulate --config @config/gangs.yaml
      racks          | simulate --config @config/gpu-cluster.yaml
      fair-share     | simulate --config @config/fair-share.yaml --timeline
      fair-share     | queues
      fragmented     | plan
      gpu-cluster    | simulate --config @config/gpu-cluster.yaml --apply @changes/raycluster.yaml
      gpu-cluster    | simulate --config @config/gpu-cluster.yaml --script @scripts/rollout.yaml --timeline
      gpu-preemption | simulate --script @scripts/gpu-preemption.yaml --until 3m --timeline --feature-gates DRAPreemption=true
      partitions     | simulate --script @scripts/partitions.yaml --opsche scheduling-failure
      zones          | simulate --apply @changes/more-web.yaml --nodes-needed west-1
      zones          | simulate --drain east-1
      """)
  void theQuestionsOfTheManualHaveTheSameAnswers(String example, String question) throws IOException {
    sameAnswer(EXAMPLES.resolve("manifests").resolve(example), question);
  }

  @Test
  void bundledAndOwnRulesMakeTheSamePodsOfObjectsWithoutTheirPasswords() throws IOException {
    List<Map<?, ?>> objects = objectsIn(OPERATORS);
    assertThat(objects).map(object -> String.valueOf(object.get("kind")))
        .containsAll(WorkloadRules.bundledKinds().stream().map(kind -> kind.kind()).toList());

    Ran ran = sameAnswer(OPERATORS, "simulate --workload-rules " + OWN_RULES + " --scheduler-name default-scheduler,volcano -o json");

    assertThat(ran.out()).contains("etl-executor", "render-gpu", "crawl");
    assertThat(objects).asString().contains("hush");
    assertThat(dumped(objects)).asString().doesNotContain("hush");
  }

  /** The nodes are equal, so only the message shows that the turn is for the second. */
  @Test
  void waitingPodsHaveTheSameAnswersWithoutTheTextThatTheirMessagesQuote() throws IOException {
    List<Map<?, ?>> objects = objectsIn(WAITING);
    String question = "simulate --config @config/gpu-cluster.yaml --until 10s -o json";

    ObjectNode expected = JsonMapper.shared().readValue(ask(objects, question).out(), ObjectNode.class);
    ObjectNode actual = JsonMapper.shared().readValue(ask(dumped(objects), question).out(), ObjectNode.class);

    assertThat(expected.remove("pendingOnCluster").toString()).contains("hush");
    assertThat(actual.remove("pendingOnCluster").toString()).contains("on node n1", "2 Insufficient cpu").doesNotContain("hush");
    assertThat(actual).isEqualTo(expected);
    assertThat(actual.path("pending").toString()).contains("room is held for this job on node n1");
  }

  @Test
  void mapsThatARuleCopiesWholeKeepTheirEntries() throws IOException {
    assertThat(dumped(objectsIn(OPERATORS))).asString().contains("tags={site=news}", "placement={disk=ssd}", "size={cpu=700m}");
  }

  @Test
  void applyingTheWholeObjectsToTheirDumpChangesNoPod() throws IOException {
    Ran ran = ask(dumped(objectsIn(OPERATORS)), "simulate --workload-rules " + OWN_RULES + " --apply " + OPERATORS);

    assertThat(ran.out()).as(ran.err()).contains("No pod changes.\n", "taken as unchanged")
        .doesNotContainPattern("(refused|configured): .*ResourceClaimTemplate");
  }
}
