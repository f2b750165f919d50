package io.berth.conformance.harm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Quotas, shares and prices for jobs whose claims, devices or owners are not plain. */
final class ConstrainedJobsTest {
  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"claim-of-two-queues", "claim-with-alternatives"})
  void theOwnerGetsItsQuotaFromOneLoan(String name) {
    Story story = Story.play(name, Story.QUEUES, "--until=14m");
    assertThat(story.victims()).singleElement().asString().startsWith("loan");
    assertThat(story.starts().get("owner")).isBetween(600, 780);
  }

  @Test
  void aDriverCostsAllItsExecutors() {
    Story story = Story.play("driver-and-executors", Story.QUEUES, "--until=185m");
    assertThat(story.victims()).containsExactly("executor");
    assertThat(story.starts()).containsKey("me");
  }

  @Test
  void taintedGpusAreNoPartOfAShare() {
    assertThat(Story.play("tainted-gpus", Story.QUEUES, "--until=30m").victims()).containsExactly("first", "first", "first", "first");
  }

  @Test
  void aGangThatCanNeverStartRaisesNoShare() {
    JsonNode report = JsonMapper.shared().readTree(
        Story.berth("simulate", Story.FOLDER + "gang-with-missing-topology/cluster.yaml", Story.QUEUES, "--until=5m", "-o", "json"));
    Map<String, Double> shares = new HashMap<>();
    report.required("queues").forEach(queue -> shares.put(queue.required("name").asString(), queue.at("/gpu/fairShare").asDouble()));
    assertThat(shares).isEqualTo(Map.of("stuck", 0.0, "one", 12.0, "two", 12.0));
  }
}
