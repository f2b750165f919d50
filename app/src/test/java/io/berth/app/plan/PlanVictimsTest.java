package io.berth.app.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.Berth;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The pods that plans and drains may take, through the command. In a command line, {@code @name} is a file of the test resources. */
class PlanVictimsTest {
  private static final String FOLDER = "src/test/resources/plan/";

  @TempDir Path folder;
  private final StringWriter err = new StringWriter();

  private String run(String line, String... more) {
    var out = new StringWriter();
    Stream<String> words = Stream.of(line.replaceAll("@(\\S+)", Matcher.quoteReplacement(FOLDER) + "$1.yaml").split(" ", -1));
    String[] all = Stream.concat(words, Stream.of(more)).toArray(String[]::new);
    assertThat(Berth.command().execute(new PrintWriter(out), new PrintWriter(err), all)).as(err.toString()).isZero();
    return out.toString();
  }

  private JsonNode json(String line, String... more) {
    return JsonMapper.shared().readTree(run(line + " -o json", more));
  }

  private List<String> victims(String line, String... more) {
    JsonNode order = json("plan " + line, more).get("order");
    return order.valueStream().filter(step -> step.get("action").asString().equals("evict"))
        .map(step -> step.get("pod").asString()).toList();
  }

  private String edited(String name, String from, String to) throws IOException {
    String text = Files.readString(Path.of(FOLDER + name + ".yaml"));
    assertThat(text).contains(from);
    return Files.writeString(folder.resolve("edited.yaml"), text.replace(from, to)).toString();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
    "@resized --empty n1 | pod default/jvm-1 cannot move at the size of its template",
    "@template --empty n1 | pod default/agent-1 has a template that sets nodeName",
    "@ordered-set --empty n2 | pod default/db-1 would not be replaced until the lower members",
    "@ordered-set --also-move last-ready | No plan found",
    "@non-preemptible --config @kai.config | Not moved without --also-move non-preemptible: 2 pods",
    "@queue-quota --config @kai.config | may not be evicted for pod default/guest",
    "@pod-group --config @queues.config | No plan found"})
  void aPlanTakesNoPodThatMustStay(String line, String explanation) {
    assertThat(victims(line)).isEmpty();
    assertThat(run("plan " + line)).contains(explanation);
  }

  @ParameterizedTest
  @CsvSource({"do-not-disrupt, not-safe-to-evict, default/runner-1", "run-once-pods, jobs, default/step"})
  void otherPodsMoveUnlessThePinIsLifted(String input, String pin, String pod) {
    assertThat(victims("@" + input + " --fewest-nodes --also-move last-ready")).containsExactly("default/web-1", "default/web-2");
    assertThat(victims("@" + input + " --fewest-nodes --also-move last-ready," + pin)).containsExactly(pod);
  }

  @Test
  void thePodsOfAGroupThatIsNotSafeToDisruptStay() throws IOException {
    assertThat(run("plan --config @queues.config", edited("pod-group", "minMember: 2", "safeToDisrupt: false")))
        .contains("Not moved without --also-move not-safe-to-evict: 2 pods");
  }

  @Test
  void aNonPreemptiblePodMovesOnRequest() {
    JsonNode plan = json("plan @non-preemptible --config @kai.config --also-move non-preemptible");
    assertThat(plan.get("moves")).hasSize(1);
    assertThat(plan.get("evictions")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"OrderedReady, Parallel", "False, True"})
  void aMemberMovesIfItsSetDoesNotWait(String from, String to) throws IOException {
    assertThat(victims("--max-moves 1 --also-move last-ready", edited("ordered-set", from, to))).containsExactly("default/db-1");
  }

  @ParameterizedTest
  @CsvSource({"11:49, 12:00, 1", "11:51, 12:00, 0", "11:51, 13:00, 1"})
  void aMemberMovesOnlyOnceTheLowerOnesAreAvailable(String readySince, String dumpedAfter, int moves) throws IOException {
    String input = edited("ordered-set", "'False'", "'True', lastTransitionTime: '2026-01-01T" + readySince + ":00Z'");
    Files.writeString(Path.of(input), Files.readString(Path.of(input)).replace("replicas: 2", "replicas: 2\n    minReadySeconds: 600")
        .replace("{name: big}", "{name: big, creationTimestamp: '2026-01-01T" + dumpedAfter + ":00Z'}")
        .replace("  spec: {nodeName: n2,", "  status: {phase: Running, startTime: '2026-01-01T12:00:00Z'}\n  spec: {nodeName: n2,"));

    assertThat(victims("--max-moves 1", input)).hasSize(moves);
  }

  @Test
  void theOutputSaysWhenAReplacementHasAnotherSize() throws IOException {
    assertThat(run("plan --empty n1", edited("resized", "cpu: '3'", "cpu: '2'"))).contains("from n1; requests cpu 2 instead of 1");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"@reclaim-loop", "@eviction-loop", "@guaranteed-pods", "@min-runtime --script @min-runtime.script"})
  void periodicPlansEvictNoPodThatItsQueueProtects(String input) {
    JsonNode report = json("simulate --config @periodic.config --until 30m " + input);
    assertThat(report.path("plans").findValuesAsString("from")).allMatch(String::isEmpty);
    assertThat(report.path("preempted")).isEmpty();
    assertThat(report.get("pending")).isNotEmpty();
  }

  @ParameterizedTest
  @CsvSource({"--drain n1, default/step would not be replaced", "--lose-zone zone=a, 1 not replaced"})
  void aSimulationAssumesNoReplacementForAPodThatRunsOnce(String question, String answer) throws IOException {
    String input = edited("run-once-pods", "metadata: {name: n1}", "metadata: {name: n1, labels: {zone: a}}");
    assertThat(run("simulate " + question, input)).contains(answer);
    assertThat(err.toString()).containsOnlyOnce("Workflow default/nightly: no replacement is assumed for default/step");
  }
}
