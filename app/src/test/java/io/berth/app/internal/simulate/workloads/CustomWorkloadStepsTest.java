package io.berth.app.internal.simulate.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A script creates, applies and deletes RayClusters, each with a head and some workers of one CPU. */
class CustomWorkloadStepsTest {

  @TempDir
  Path folder;

  private final Sample cluster = new Sample().node("n1", "a", 8, "");

  private static String ray(String metadata, int workers) {
    String template = "template: {spec: {containers: [{name: c, image: x, resources: {requests: {cpu: 1}}}]}}";
    return "{apiVersion: ray.io/v1, kind: RayCluster, metadata: {%s}, spec: {headGroupSpec: {%s}, ".formatted(metadata, template)
        + "workerGroupSpecs: [{groupName: small, replicas: %d, %s}]}}".formatted(workers, template);
  }

  /** Plays one step in each minute. */
  private Ran play(List<String> steps, String... options) throws IOException {
    List<String> lines = IntStream.range(0, steps.size()).mapToObj(i -> "- {at: %dm, %s}".formatted(i + 1, steps.get(i))).toList();
    String script = Files.write(folder.resolve("script.yaml"), lines).toString();
    return cluster.simulate(Stream.concat(Stream.of("--script", script, "-o", "json"), Stream.of(options)).toArray(String[]::new));
  }

  private static JsonNode placements(Ran ran) {
    assertThat(ran.status()).as(ran.err()).isZero();
    return JsonMapper.shared().readTree(ran.out()).get("placements");
  }

  @ParameterizedTest
  @CsvSource({"30s, 0", "110s, 3", "170s, 5", "230s, 0", "290s, 2"})
  void thePodsFollowEachStep(String until, int pods) throws IOException {
    List<String> steps = List.of(
        "create: " + ray("name: tune", 2), "apply: " + ray("name: tune", 4), "delete: raycluster/tune", "create: " + ray("name: tune", 1));

    assertThat(placements(play(steps, "--until", until, "--fail-on=guesses,pending"))).hasSize(pods);
  }

  @Test
  void deletingAnObjectOfADumpFreesTheRoomOfItsPods() throws IOException {
    cluster.add(ray("name: tune, uid: tune", 0)).pod("next", 8, "", "").add("""
        {apiVersion: v1, kind: Pod, metadata: {name: head, uid: head,
          labels: {ray.io/cluster: tune, ray.io/node-type: head, ray.io/group: headgroup},
          ownerReferences: [{apiVersion: ray.io/v1, kind: RayCluster, name: tune, uid: tune, controller: true}]},
         spec: {nodeName: n1, containers: [{name: c, image: x, resources: {requests: {cpu: 1}}}]}}""");
    List<String> steps = List.of("delete: rayclusters.ray.io/default/tu*");

    assertThat(placements(play(steps, "--until=50s"))).isEmpty();
    assertThat(placements(play(steps)).findValuesAsString("pod")).containsExactly("next");
  }

  @Tag("slow")
  @Test
  void anObjectThatIsCreatedAgainIsAGangOfItsNewSize() throws IOException {
    cluster.add("{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: q}, spec: {resources: {cpu: {quota: -1, limit: -1}}}}");
    String gangs = new Sample().add(Sample.GANGS).writeTo(folder);
    String name = "name: tune, labels: {kai.scheduler/queue: q}";
    String delete = "delete: raycluster/tune";

    assertThat(placements(play(List.of("create: " + ray(name, 2), delete, "create: " + ray(name, 8)), "--config", gangs))).isEmpty();
    assertThat(placements(play(List.of("create: " + ray(name, 8), delete, "create: " + ray(name, 2)), "--config", gangs))).hasSize(3);
  }

  @Test
  void aStepUsesTheGivenRulesOnAFile() throws IOException {
    Path rules = Files.writeString(folder.resolve("rules.yaml"),
        "rules: [{group: example.com, versions: [v1, v2], kind: RayCluster, pods: [{template: spec.headGroupSpec.template}]}]");
    Files.writeString(folder.resolve("own.yaml"), ray("name: own", 3).replace("ray.io/v1", "example.com/v2"));
    List<String> steps = List.of("create: own.yaml", "delete: raycluster.example.com/own");

    assertThat(placements(play(steps, "--workload-rules=" + rules, "--until=90s"))).hasSize(1);
    assertThat(placements(play(steps, "--workload-rules=" + rules))).isEmpty();
  }

  @Test
  void aStepThatCannotBePlayedIsAnErrorWithAWayOut() throws IOException {
    String create = "create: " + ray("name: tune", 1);

    assertThat(play(List.of(create, create)).err()).contains("RayCluster default/tune is there already", "use apply");
    assertThat(play(List.of("delete: raycluster/tune", create)).err()).contains("there is no raycluster/default/tune", "create it first");
    assertThat(play(List.of(create, "patch: raycluster/tune, with: {spec: {suspend: true}}")).err()).contains("apply the changed object");
  }
}
