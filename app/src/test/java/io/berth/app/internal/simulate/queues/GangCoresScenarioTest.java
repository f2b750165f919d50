package io.berth.app.internal.simulate.queues;

import static io.berth.app.internal.simulate.GpuStory.job;
import static io.berth.app.internal.simulate.GpuStory.statefulSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.GpuStory.Work;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** A semi-preemptible gang of queue {@code lab} with a core of two small pods, and a later pod that borrows six GPUs. */
@Tag("gangs")
@Tag("slow")
final class GangCoresScenarioTest {
  @TempDir private Path folder;

  private static GpuStory gang(GpuStory story, Work... core) {
    return story.add("""
        {apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: mixed},
         spec: {queue: lab, minMember: 2, priorityClassName: train, preemptibility: semi-preemptible}}""")
        .at("0m", core).at("1m", job("large", "lab", 6).inPodGroup("mixed"));
  }

  private static Work[] coreOfWhichOnePodSucceeds() {
    return new Work[] {job("short", "lab", 1).runs("10m").inPodGroup("mixed"), job("long", "lab", 1).inPodGroup("mixed")};
  }

  @ParameterizedTest(name = "with claims: {0}")
  @ValueSource(booleans = {false, true})
  void anotherTeamGetsItsQuotaAfterAPodOfTheCoreHasSucceeded(boolean claims) throws IOException {
    GpuStory cluster = (claims ? GpuStory.nodeWithClaims().template("gpu-6", "deviceClassName: gpu, count: 6") : GpuStory.nodes(1))
        .queue("lab", 2).queue("prod", 6);

    GpuOutcome outcome = GpuOutcome.of(gang(cluster, coreOfWhichOnePodSucceeds()).at("30m", job("owner", "prod", 6)), "40m", folder);

    assertThat(outcome.starts("large")).containsExactly(1);
    assertThat(outcome.starts("owner")).singleElement().isIn(30, 31, 32);
  }

  @Test
  void anotherTeamGetsItsQuotaAfterARolloutOfTheCore() throws IOException {
    Work small = statefulSet("small", "lab", 1).inPodGroup("mixed");
    Work twin = statefulSet("twin", "lab", 1).inPodGroup("mixed");
    GpuStory story = gang(GpuStory.nodes(1).queue("lab", 2).queue("prod", 6), small, twin);
    story.apply("10m", small.podAnnotated("version: two")).apply("15m", twin.podAnnotated("version: two"));

    GpuOutcome outcome = GpuOutcome.of(story.at("30m", job("owner", "prod", 6)), "40m", folder);

    assertThat(outcome.starts("small")).containsExactly(0, 10);
    assertThat(outcome.starts("twin")).containsExactly(0, 15);
    assertThat(outcome.starts("owner")).singleElement().isIn(30, 31, 32);
  }

  /** The quota of seven covers the borrower only while the server has no pod. */
  @Test
  void aServerKeepsItsQuotaFromARefusedBorrowerDuringARollout() throws IOException {
    Work server = statefulSet("server", "lab", 4).priority("inference");
    GpuStory story = gang(GpuStory.nodes(2).queue("lab", 7), coreOfWhichOnePodSucceeds()).at("2m", server);

    GpuOutcome outcome = GpuOutcome.of(story.apply("20m", server.podAnnotated("version: two")), "30m", folder);

    assertThat(outcome.starts("server")).containsExactly(2, 20);
    assertThat(outcome.report().path("queues").findValues("allocatedNonPreemptible").stream().map(JsonNode::asString))
        .as("the report has the GPUs of the server and of the small pod").contains("5").doesNotContain("11");
  }
}
