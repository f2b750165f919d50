package io.berth.app.internal.simulate.devices;

import static io.berth.app.internal.simulate.GpuStory.gpusOfNodes;
import static io.berth.app.internal.simulate.GpuStory.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.GpuStory.Work;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs whose pods each claim 20Gi. That costs a quarter of a GPU with 80Gi, and half of one with 40Gi. */
@NullMarked
@Tag("queues")
class UnequalGpusScenarioTest {
  @TempDir private Path folder;

  private static GpuStory oneGpuOnEachNode(int... gibibytes) {
    GpuStory story = GpuStory.withClaims().template("share", "deviceClassName: gpu, capacity: {requests: {memory: 20Gi}}");
    for (int i = 0; i < gibibytes.length; i++) {
      story.node(0, "").add("""
          {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: n%1$d}, spec: {driver: gpu.example.com, nodeName: n%1$d,
           pool: {name: n%1$d, generation: 1, resourceSliceCount: 1},
           devices: [{name: gpu, allowMultipleAllocations: true, capacity: {memory: {value: %2$dGi}}}]}}""".formatted(i, gibibytes[i]));
    }
    return story;
  }

  private static Work sharing(String name, String queue, int minimum, int pods) {
    return job(name, queue, 0).claim("share").gang(minimum).pods(pods);
  }

  @Test
  void aGangTakesTheLargeGpuIfItsLimitRulesOutTheNodeThatItPrefers() throws IOException {
    GpuStory story = oneGpuOnEachNode(80, 40).queue("a", 1, 1, "").at("0s", sharing("me", "a", 4, 4).preferring("n1"));

    assertThat(GpuOutcome.of(story, "1m", folder).nodes("me")).containsExactly("n0", "n0", "n0", "n0");
  }

  @Tag("slow")
  @Test
  void aReclaimOfRoomThatIsComingFreeStandsWithinTheQuota() throws IOException {
    GpuStory story = oneGpuOnEachNode(80, 40).queue("a", 1).queue("b", 0).queue("c", 1)
        .at("0s", job("owner", "c", 1).on("n0"), job("borrower", "b", 1).on("n1")).at("1h", job("me", "a", 0).claim("share").pods(3));

    String timeline = story.until("62m").simulate(folder, "--timeline");

    assertThat(timeline.lines().filter(line -> line.matches(".* default/me-\\S+ bound to n1"))).hasSize(2);
    assertThat(timeline).doesNotContain("abandoned");
  }

  /** Members take 1 GPU on n0 and n1, 2 on n2 to n4, or 4 on the idle nodes. Small borrowers lose 60 GPU-minutes, medium ones 50. */
  @ParameterizedTest
  @CsvSource({"3, 9, 1, 0", "3, 7, 1, 1", "3, 12, 0, 0"})
  void aGangWithThreeAlternativesEvictsForTheCheapestMix(int members, int limit, int onSmallest, int onMedium) throws IOException {
    GpuStory story = GpuStory.withClaims().queue("a", limit, limit, "").queue("b", 0)
        .alternatives("any", gpusOfNodes(1, 0, 1), gpusOfNodes(2, 2, 3, 4), gpusOfNodes(4, 5, 6, 7))
        .template("gpu-2", "deviceClassName: gpu, count: 2");
    List.of(1, 1, 2, 2, 2, 4, 4, 4).forEach(gpus -> story.node(gpus, ""));
    story.at("0s", job("small0", "b", 1).on("n0"), job("small1", "b", 1).on("n1"))
        .at("35m", job("medium2", "b", 2).on("n2"), job("medium3", "b", 2).on("n3"), job("medium4", "b", 2).on("n4"))
        .at("1h", job("me", "a", 0).claim("any").gang(members));

    List<String> nodes = GpuOutcome.of(story, "65m", folder).nodes("me");

    assertThat(nodes).hasSize(members);
    assertThat(nodes).filteredOn(Set.of("n0", "n1")::contains).hasSize(onSmallest);
    assertThat(nodes).filteredOn(Set.of("n2", "n3", "n4")::contains).hasSize(onMedium);
  }

  /** Each review of a turn allocates its shares anew. If that counted as a change, two turns would wake each other's pods without a pause. */
  @Tag("slow")
  @Test
  void turnsThatHoldSharesComeToRest() throws IOException {
    GpuStory story = oneGpuOnEachNode(80, 80, 40, 40).queue("p", 1).queue("q", 1).queue("r", 1).queue("b", 0)
        .at("0s", job("b0", "b", 1).on("n0").runs("100m"), job("b1", "b", 1).on("n1").runs("100m"), job("b3", "b", 1).on("n3").runs("100m"))
        .at("16m", sharing("p0", "p", 2, 2).priority("urgent").runs("17m")).at("18m", sharing("r0", "r", 1, 3).runs("39m"))
        .at("19m", sharing("p1", "p", 2, 2).priority("best-effort").runs("30m"))
        .at("45m", sharing("r1", "r", 3, 5).priority("urgent").runs("36m")).at("56m", sharing("q0", "q", 2, 2).runs("17m"))
        .at("59m", sharing("r2", "r", 2, 4).priority("urgent").runs("15m"));

    assertThat(story.until("59m4s").simulate(folder, "--timeline").lines().filter(line -> line.contains(" cycle "))).hasSizeLessThan(300);
  }
}
