package io.berth.app.internal.simulate.questions;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.Sample;
import io.berth.whatif.internal.report.Markup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Each command that reports has the same guesses in each of its forms. */
class GuessesInEveryFormTest {
  @TempDir
  Path folder;

  @BeforeEach
  void writeInputs() throws IOException {
    Sample cluster = new Sample().node("n1", "a").node("n2", "b").workload("Deployment", "web", "replicas: 2", 1, "")
        .add("{apiVersion: v1, kind: Node, metadata: {name: gpu}, status: {allocatable: {cpu: 64, memory: 512Gi, nvidia.com/gpu: 8}}}")
        .add("""
            {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: lab},
             spec: {resources: {cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}, gpu: {quota: 8, limit: -1}}}}""");
    Files.writeString(folder.resolve("plain.yaml"), cluster.toString());
    Files.writeString(folder.resolve("in.yaml"), cluster
        .add(
            "{apiVersion: example.com/v1, kind: Render<b>Farm, metadata: {name: f}, spec: {replicas: 50, template: {spec: {containers: []}}}}")
        .toString());
    Files.writeString(folder.resolve("more.yaml"), new Sample().workload("Deployment", "api", "", 1, "").toString());
    Files.writeString(folder.resolve("queues.yaml"), Sample.GANGS);
    Files.writeString(folder.resolve("two.yaml"),
        "{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, profiles: [{schedulerName: a}, {schedulerName: b}]}");
    Files.writeString(folder.resolve("others.yaml"), """
        {apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration,
         profiles: [{plugins: {multiPoint: {enabled: [{name: Trimaran}]}}}]}""");
    Files.writeString(folder.resolve("jobs.csv"), "submit,team,gpus,run_time\n0,lab,1,60\n");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
    "simulate in.yaml | true | Render<b>Farm",
    "simulate in.yaml --apply more.yaml | true | Render<b>Farm",
    "simulate in.yaml --job-log jobs.csv --config queues.yaml | true | Render<b>Farm",
    "simulate in.yaml --headroom web | false | Render<b>Farm",
    "simulate in.yaml --nodes-needed n1 | false | Render<b>Farm",
    "simulate in.yaml --lose-zone a | false | Render<b>Farm",
    "simulate in.yaml --drain n1 | false | Render<b>Farm",
    "simulate --trace-format opsche --nodes 2 --until 1m --config two.yaml | true | the first of the profiles",
    "simulate --replay plain.berth --config others.yaml --skip-unknown-plugins | true | Trimaran",
    "record in.yaml --out new.berth | true | Render<b>Farm",
    "plan in.yaml | true | Render<b>Farm",
    "plan in.yaml --fewest-nodes --time-limit 100ms | true | Render<b>Farm",
    "queues in.yaml | false | Render<b>Farm",
    "resize check in.yaml | true | Render<b>Farm"})
  void textJsonYamlAndPageHaveTheSameGuesses(String line, boolean hasPage, String subject) throws IOException {
    if (line.contains("--replay")) {
      run("record plain.yaml --out plain.berth");
    }
    List<String> guesses =
        JsonMapper.shared().readTree(run(line + " -o json")).path("guesses").valueStream().map(JsonNode::asString).toList();
    assertThat(guesses).anyMatch(guess -> guess.contains(subject));

    String text = run(line + (hasPage ? " --html page.html" : ""));
    assertThat(text).contains("Guessed or left out\n- " + String.join("\n- ", guesses) + "\nThe answer rests on");
    String yaml = run(line + " -o yaml");
    assertThat(yaml.substring(yaml.indexOf("\nguesses:"))).contains(guesses);
    if (hasPage) {
      assertThat(Files.readString(folder.resolve("page.html"))).contains("Guessed or left out").doesNotContain("Render<b>")
          .contains(guesses.stream().map(guess -> "<li>" + Markup.escaped(guess) + "</li>").toList());
    }
    if (line.startsWith("plan")) {
      assertThat(run(line + " -o kubectl")).contains(guesses);
    }
  }

  @Test
  void withoutGuessesNoFormMentionsThem() throws IOException {
    assertThat(run("simulate plain.yaml --config queues.yaml --html page.html") + Files.readString(folder.resolve("page.html")))
        .doesNotContain("Guessed");
    assertThat(run("simulate plain.yaml --config queues.yaml -o json")).doesNotContain("guesses");
  }

  private String run(String line) {
    Ran ran = Ran.berth(Stream.of(line.split(" ", -1))
        .map(word -> word.matches(".+\\.(yaml|csv|berth|html)") ? folder.resolve(word).toString() : word).toArray(String[]::new));
    assertThat(ran.status()).as(ran.err()).isZero();
    return ran.out();
  }
}
