package io.berth.app.internal.simulate.queues;

import static io.berth.app.internal.simulate.GpuStory.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.CheckedShortcuts;
import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A job starts as soon as a change lets it, and before the pods that come after it in the order. */
@ExtendWith(CheckedShortcuts.class)
@Tag("gangs")
class LateStartsScenarioTest {
  private static final String POOL = "kai.scheduler/node-pool: h100";

  @TempDir private Path folder;

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"1, 4", "2, 4", "2, 8"})
  void aJobPreemptsOnANodeThatJoinsItsPool(int members, int gpus) throws IOException {
    GpuStory story = new GpuStory().node(8, POOL).node(16, POOL).queue("a", 24, -1, "", POOL)
        .at("0s", job("steady", "a", 8).on("n0"), job("low", "a", 16).priority("best-effort"))
        .step("5m", "patch: node/n1, with: {metadata: {labels: {kai.scheduler/node-pool: repair}}}")
        .at("10m", job("me", "a", gpus).gang(members)).step("620s", "patch: node/n1, with: {metadata: {labels: {" + POOL + "}}}");
    assertThat(GpuOutcome.of(story, "12m", folder).starts("me")).hasSize(members).containsOnly(10);
  }

  /** A gang that arrives after ten minutes finds that the elastic member has its turn already. */
  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"a, train, 1m, true", "a, train, 10m, true", "b, best-effort, 1m, true", "a, best-effort, 1m, false"})
  void anElasticMemberHasItsTurnAfterOtherMinimums(String queue, String priority, String arrival, boolean gangIsFirst) throws IOException {
    GpuStory story = GpuStory.nodes(2).queue("a", 16).queue("b", 16)
        .at("0s", job("x", "b", 8).priority("build").runs("20m").deadline(1300))
        .at("10s", job("elastic", "a", 8).gang(1).pods(2))
        .at(arrival, job("gang", queue, 4).gang(2).priority(priority));
    GpuOutcome outcome = GpuOutcome.of(story, "21m", folder);
    assertThat(outcome.starts("gang")).hasSize(gangIsFirst ? 2 : 0);
    assertThat(outcome.starts("elastic")).hasSize(gangIsFirst ? 1 : 2);
  }

  /** Taken in pairs, the elastic member goes before {@code low}, that before {@code other}, and that before the elastic member. */
  @Test
  void threeJobsThatOutrankEachOtherDoNotPassATurnAround() throws IOException {
    GpuStory story = GpuStory.nodes(2).queue("a", 32).queue("b", 16)
        .at("0s", job("x", "b", 8).priority("build").runs("20m").deadline(1300))
        .at("10s", job("elastic", "a", 8).gang(1).pods(2).priority("urgent"))
        .at("1m", job("low", "a", 8), job("other", "b", 8).priority("best-effort"));
    GpuOutcome outcome = GpuOutcome.of(story, "19m", folder);
    assertThat(outcome.minutes("roomHeld", "elastic")).containsExactly(5);
    assertThat(outcome.minutes("roomHeld", "other")).containsExactly(6);
    assertThat(outcome.minutes("roomReleased", "other")).isEmpty();
    assertThat(outcome.minutes("roomHeld", "low")).isEmpty();
  }

  /** {@code large} awaits the end of {@code hot}, so the two never run together. The queue of {@code small} is tried first. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aJobStartsBesideATurnAndThePreemptorThatItAwaits(boolean claims) throws IOException {
    GpuStory story = (claims ? GpuStory.withClaims() : new GpuStory()).node(9, "").queue("a", 32).queue("b", 32)
        .at("0s", job("x", "a", 4), job("low", "a", 4).priority("best-effort")).at("1m", job("large", "a", 8))
        .at("10m", job("hot", "a", 4).priority("urgent")).at("605s", job("small", "b", 1).priority("polite"));
    GpuOutcome outcome = GpuOutcome.of(story, "12m", folder);
    assertThat(outcome.minutes("roomHeld", "large")).containsExactly(6);
    assertThat(outcome.starts("hot")).containsExactly(10);
    assertThat(outcome.starts("small")).containsExactly(10);
  }

  @Test
  void aJobIsNotHopelessWhileItsZoneIsHeldForAPreemptor() throws IOException {
    GpuStory story = new GpuStory().node(8, "zone: a").queue("a", 8, 8, "").queue("b", 0)
        .at("0s", job("low", "a", 8).priority("best-effort"))
        .at("10m", job("hot", "a", 4).priority("urgent").spec("""
            affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [
              {topologyKey: zone, labelSelector: {matchLabels: {app: me}}}]}}"""))
        .at("605s", job("me", "b", 1));
    assertThat(GpuOutcome.of(story, "620s", folder).pending("me").get("kind").asString()).isEqualTo("AboveShare");
  }

  /** The end of a small job has just cost the gang a failed cycle. */
  @Test
  void aGangInItsBackoffGetsTheRoomOfAPodThatShrinks() throws IOException {
    GpuStory story = GpuStory.nodes(1).queue("a", 8)
        .at("0s", GpuStory.statefulSet("large", "a", 0).cpus(60), job("small", "a", 0).runs("60s"))
        .at("10s", job("gang", "a", 1).gang(2).cpus(20)).at("20s", job("later", "a", 1).cpus(40))
        .step("60500ms", "resize: pod/large-0, requests: {cpu: 10}");
    GpuOutcome outcome = GpuOutcome.of(story, "2m", folder);
    assertThat(outcome.starts("gang")).containsExactly(1, 1);
    assertThat(outcome.starts("later")).isEmpty();
  }
}
