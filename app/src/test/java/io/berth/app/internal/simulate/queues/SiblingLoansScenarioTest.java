package io.berth.app.internal.simulate.queues;

import static io.berth.app.internal.simulate.GpuStory.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.CheckedShortcuts;
import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The team {@code vision} asks for room at minute 20. Another department has borrowed n0. The team {@code speech} has borrowed n1, which is
 * too small for the asking job, and so uses a part of the quota of {@code research}.
 */
@ExtendWith(CheckedShortcuts.class)
class SiblingLoansScenarioTest {
  @TempDir private Path folder;

  private static GpuStory borrowers(int limitOfDepartment) {
    return new GpuStory().node(8, "").node(4, "").queue("research", 8, limitOfDepartment, "").queue("product", 4)
        .queue("speech", 0, -1, "parentQueue: research").queue("ads", 4, -1, "parentQueue: product")
        .at("0s", job("foreign", "ads", 8), job("sibling", "speech", 4).on("n1"));
  }

  private static GpuStory withOwner(int limitOfDepartment) {
    return borrowers(limitOfDepartment).queue("vision", 8, -1, "parentQueue: research").at("20m", job("owner", "vision", 8));
  }

  private GpuOutcome play(GpuStory story) throws IOException {
    return GpuOutcome.of(story, "30m", folder);
  }

  private static void assertThatOnlyTheOtherDepartmentGives(GpuOutcome outcome) {
    assertThat(outcome.starts("owner")).containsExactly(20);
    assertThat(outcome.minutes("preempted", "foreign")).containsExactly(20);
    assertThat(outcome.minutes("preempted", "sibling")).isEmpty();
    assertThat(outcome.minutes("preempted", "owner")).isEmpty();
  }

  @Test
  void aSiblingIsNotEvictedOnlyForTheQuotaOfTheDepartment() throws IOException {
    assertThatOnlyTheOtherDepartmentGives(play(withOwner(-1)));
  }

  @Test
  void theReclaimOutlastsARestart() throws IOException {
    assertThatOnlyTheOtherDepartmentGives(GpuOutcome.withRestart(Duration.ofSeconds(1210), withOwner(-1), "30m", folder));
  }

  @Test
  void aCousinStaysToo() throws IOException {
    assertThatOnlyTheOtherDepartmentGives(play(borrowers(-1).queue("perception", 8, -1, "parentQueue: research")
        .queue("vision", 8, -1, "parentQueue: perception").at("20m", job("owner", "vision", 8))));
  }

  @Test
  void aSiblingIsEvictedForTheLimitOfTheDepartment() throws IOException {
    GpuOutcome outcome = play(withOwner(8));

    assertThat(outcome.starts("owner")).containsExactly(20);
    assertThat(outcome.minutes("preempted", "sibling")).containsExactly(20);
    assertThat(outcome.starts("sibling")).containsExactly(0);
  }

  @Test
  void theOtherDepartmentReclaimsItsQuotaFromTheSibling() throws IOException {
    GpuOutcome outcome = play(withOwner(-1).at("25m", job("small", "ads", 4)));

    assertThat(outcome.nodes("small")).containsExactly("n1");
    assertThat(outcome.minutes("preempted", "sibling")).containsExactly(25);
    assertThat(outcome.minutes("preempted", "owner")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 4})
  void aTeamThatWouldBorrowEvictsNoLongJob(int quota) throws IOException {
    GpuOutcome outcome = play(borrowers(-1).queue("vision", quota, -1, "parentQueue: research").at("20m", job("owner", "vision", 8)));

    assertThat(outcome.starts("owner")).isEmpty();
    assertThat(outcome.minutes("preempted", "foreign")).isEmpty();
  }

  /** Only one GPU of {@code speech} is a loan. With the protected loan of {@code audio}, the department would stay above its quota. */
  @Test
  void theJobsWithinASiblingsQuotaStillCountForTheDepartment() throws IOException {
    GpuStory story = new GpuStory().node(8, "").node(9, "").queue("research", 12).queue("product", 4)
        .queue("vision", 8, -1, "parentQueue: research").queue("speech", 4, -1, "parentQueue: research")
        .queue("audio", 0, -1, "parentQueue: research, reclaimMinRuntime: 1h")
        .at("0s", job("foreign", "product", 8).on("n0"), job("sibling", "speech", 1).pods(5).on("n1"), job("safe", "audio", 4).on("n1"))
        .at("20m", job("owner", "vision", 8));

    assertThat(play(story).minutes("preempted", "foreign")).isEmpty();
  }

  @Tag("slow")
  @Test
  void manyJobsAtOnceEvictNoSibling() throws IOException {
    GpuStory story = new GpuStory().node(40, "").node(40, "").queue("research", 40).queue("product", 0)
        .queue("vision", 40, -1, "parentQueue: research").queue("speech", 0, -1, "parentQueue: research")
        .at("0s", job("foreign", "product", 1).pods(40).on("n0"), job("sibling", "speech", 1).pods(40).on("n1"))
        .at("20m", job("owner", "vision", 1).pods(40).on("n0"));

    GpuOutcome outcome = GpuOutcome.of(story, "23m", folder);

    assertThat(outcome.starts("owner")).hasSize(40);
    assertThat(outcome.minutes("preempted", "sibling")).isEmpty();
  }
}
