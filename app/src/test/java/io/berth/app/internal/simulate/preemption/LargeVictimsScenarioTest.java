package io.berth.app.internal.simulate.preemption;

import static io.berth.app.internal.simulate.GpuStory.deployment;
import static io.berth.app.internal.simulate.GpuStory.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.GpuStory.Work;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The queue {@code lab} runs eight jobs of one GPU on n0, and a gang that loses less work than any of them. */
@Tag("queues")
class LargeVictimsScenarioTest {
  @TempDir private Path folder;

  private static GpuStory smallJobs(GpuStory nodes, int limitOfLab, int quotaOfProd) {
    return nodes.queue("lab", 0, limitOfLab, "").queue("prod", quotaOfProd).at("0s", job("small", "lab", 1).pods(8).on("n0").runs("99h"));
  }

  /** At hour 10, the gang on four nodes saved three minutes ago. It then loses 2 GPU-hours, and a small job 10. */
  private static GpuStory savingGang(GpuStory nodes, int limitOfLab, int quotaOfProd) {
    return smallJobs(nodes, limitOfLab, quotaOfProd)
        .at("57m", job("gang", "lab", 8).gang(4).runs("99h").podAnnotated("berth.io/simulated-checkpoint-interval: 1h"));
  }

  private GpuOutcome play(GpuStory story, Work arriving) throws IOException {
    return GpuOutcome.of(story.at("10h", arriving.priority("urgent")), "10h4m", folder);
  }

  @ParameterizedTest
  @ValueSource(strings = {"lab", "prod"})
  void aSmallJobGoesInsteadOfAGangThatHasJustSaved(String queue) throws IOException {
    GpuOutcome outcome = play(savingGang(GpuStory.nodes(5), -1, 8), job("mine", queue, 1));

    assertThat(outcome.starts("mine")).containsExactly(600);
    assertThat(outcome.minutes("preempted", "small")).hasSize(1);
    assertThat(outcome.minutes("preempted", "gang")).isEmpty();
  }

  @Test
  void theGangGoesForAJobThatWouldNeedManySmallOnes() throws IOException {
    GpuOutcome outcome = play(savingGang(GpuStory.nodes(5), -1, 8), job("mine", "prod", 8));

    assertThat(outcome.minutes("preempted", "gang")).hasSize(4);
    assertThat(outcome.minutes("preempted", "small")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"prod, 32, gang", "lab, 0, gang", "prod, 1, small"})
  void theGangGoesForManyJobsAtOnceIfTheyMayAllEvict(String queue, int quota, String victim) throws IOException {
    GpuStory story = savingGang(GpuStory.nodes(5), -1, quota);

    GpuOutcome outcome = play(story, job("mine", queue, 1).pods(32));

    assertThat(outcome.minutes("preempted", victim)).isNotEmpty();
    assertThat(outcome.minutes("preempted", victim.equals("gang") ? "small" : "gang")).isEmpty();
  }

  /** A further node has registered, which only the gang can use. */
  @ParameterizedTest
  @CsvSource({"-1, gang", "40, small"})
  void theGangGoesIfItCanStartAgain(int limit, String victim) throws IOException {
    GpuStory nodes = new GpuStory();
    for (int i = 0; i < 5; i++) {
      nodes.node(8, "zone: old");
    }
    GpuStory story = savingGang(nodes, limit, 8).registers("5h", "new", "").starts("5h1m", "new");

    GpuOutcome outcome = play(story, job("mine", "lab", 1).spec("nodeSelector: {zone: old}"));

    assertThat(outcome.minutes("preempted", victim)).isNotEmpty();
    assertThat(outcome.starts("gang")).hasSize(victim.equals("gang") ? 8 : 4);
  }

  /** This gang has twelve nodes, so its idle GPUs cost more than a small job even if nine jobs share them. */
  @ParameterizedTest
  @CsvSource({"prod, 8, 8, 0", "prod, 9, 0, 12", "lab, 8, 8, 0", "lab, 9, 0, 12"})
  void theSmallJobsStayIfTheyAreTooFewForAllWaitingJobs(String queue, int jobs, int small, int members) throws IOException {
    GpuStory story = smallJobs(GpuStory.nodes(13), -1, 32)
        .at("57m", job("gang", "lab", 8).gang(12).runs("99h").podAnnotated("berth.io/simulated-checkpoint-interval: 1h"));

    GpuOutcome outcome = play(story, job("mine", queue, 1).pods(jobs));

    assertThat(outcome.starts("mine")).hasSize(jobs);
    assertThat(outcome.minutes("preempted", "small")).hasSize(small);
    assertThat(outcome.minutes("preempted", "gang")).hasSize(members);
  }

  @ParameterizedTest
  @CsvSource({"prod, meek, ", "lab, meek, ", "prod, urgent, 'nodeSelector: {zone: none}'", "lab, urgent, 'nodeSelector: {zone: none}'"})
  void jobsThatCannotTakeTheGangsGpusDoNotShareTheirPrice(String queue, String priority, @Nullable String spec) throws IOException {
    Work others = job("other", queue, 1).pods(32).priority(priority);
    GpuStory story = savingGang(GpuStory.nodes(5), -1, 32)
        .add("{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: meek}, value: 75, preemptionPolicy: Never}")
        .at("9h59m", spec == null ? others : others.spec(spec));

    GpuOutcome outcome = play(story, job("mine", queue, 1));

    assertThat(outcome.minutes("preempted", "small")).hasSize(1);
    assertThat(outcome.minutes("preempted", "gang")).isEmpty();
  }

  @Test
  void jobsWhoseLabelNamesAClassThatNeverPreemptsDoNotShareThePrice() throws IOException {
    GpuStory story = savingGang(GpuStory.nodes(5), -1, 32)
        .add("{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: meek}, value: 75, preemptionPolicy: Never}")
        .at("9h59m", job("other", "prod", 1).pods(32).priorityByLabel("meek"));

    GpuOutcome outcome = play(story, job("mine", "prod", 1));

    assertThat(outcome.minutes("preempted", "small")).hasSize(1);
    assertThat(outcome.minutes("preempted", "gang")).isEmpty();
  }

  @Test
  void replicasBeyondTheQuotaDoNotShareThePrice() throws IOException {
    GpuStory story = GpuStory.nodes(5).queue("lab", 2).at("0s", job("small", "lab", 1).pods(8).on("n0").runs("99h"))
        .at("57m", job("gang", "lab", 8).gang(4).runs("99h").podAnnotated("berth.io/simulated-checkpoint-interval: 1h"))
        .at("10h", deployment("mine", "lab", 1).pods(32).priority("inference"));

    GpuOutcome outcome = GpuOutcome.of(story, "10h4m", folder);

    assertThat(outcome.starts("mine")).hasSize(2);
    assertThat(outcome.minutes("preempted", "gang")).isEmpty();
  }

  /** The further node is held for the turn of a gang that needs two. */
  @Test
  void theGangCannotStartAgainOnANodeThatIsHeldForAnotherJob() throws IOException {
    GpuStory nodes = new GpuStory();
    for (int i = 0; i < 5; i++) {
      nodes.node(8, "zone: old");
    }
    GpuStory story = savingGang(nodes, -1, 8).queue("guests", 0).registers("5h", "new", "").starts("5h1m", "new")
        .at("6h", job("next", "guests", 8).gang(2).priority("urgent"));

    GpuOutcome outcome = play(story, job("mine", "lab", 1).spec("nodeSelector: {zone: old}"));

    assertThat(outcome.minutes("preempted", "small")).hasSize(1);
    assertThat(outcome.minutes("preempted", "gang")).isEmpty();
  }

  /** The gang has run for three minutes, and loses 93 GPU-hours. A small job loses 96. */
  @Tag("slow")
  @Test
  void aSmallJobGoesInsteadOfAHugeGangThatHasJustStarted() throws IOException {
    GpuStory story = smallJobs(GpuStory.nodes(201), -1, 8).at("95h57m", job("gang", "lab", 8).gang(200)).at("96h", job("mine", "prod", 1));

    GpuOutcome outcome = GpuOutcome.of(story, "96h1m", folder);

    assertThat(outcome.starts("mine")).hasSize(1);
    assertThat(outcome.minutes("preempted", "gang")).isEmpty();
  }
}
