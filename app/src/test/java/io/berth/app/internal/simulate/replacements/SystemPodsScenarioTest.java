package io.berth.app.internal.simulate.replacements;

import static io.berth.app.internal.simulate.GpuStory.deployment;
import static io.berth.app.internal.simulate.GpuStory.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.CheckedShortcuts;
import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An agent and a long job fill the CPUs of each node, and another team's replica waits for two. The agent changes at minute 10. */
@ExtendWith(CheckedShortcuts.class)
class SystemPodsScenarioTest {
  private static final String CRITICAL = "priorityClassName: system-node-critical";

  @TempDir private Path folder;

  private static String agent(String kind, String image, String podSpec) {
    return """
        {apiVersion: apps/v1, kind: %s, metadata: {name: agent}, spec: {selector: {matchLabels: {app: agent}},
          template: {metadata: {labels: {app: agent}}, spec: {schedulerName: berth,
          containers: [{name: c, image: %s, resources: {requests: {cpu: 2}}}], %s}}}}""".formatted(kind, image, podSpec);
  }

  private static GpuStory full(int nodes, String agent) {
    return GpuStory.nodes(nodes).queue("lab", 6 * nodes).queue("serving", 2).step("0s", "create: " + agent)
        .at("1s", job("train", "lab", 6).cpus(61).pods(nodes)).at("2m", deployment("web", "serving", 1).cpus(2).priority("inference"));
  }

  private GpuOutcome play(GpuStory story) throws IOException {
    return GpuOutcome.of(story, "15m", folder);
  }

  private static void assertUndisturbed(GpuOutcome outcome) {
    assertThat(outcome.minutes("preempted", "train")).isEmpty();
    assertThat(outcome.starts("web")).isEmpty();
    assertThat(outcome.starts("agent")).containsExactly(0, 10);
  }

  @ParameterizedTest
  @CsvSource({"DaemonSet, " + CRITICAL, "DaemonSet, ''", "StatefulSet, " + CRITICAL})
  void aRolloutEvictsNoJob(String kind, String podSpec) throws IOException {
    assertUndisturbed(play(full(1, agent(kind, "v1", podSpec)).step("10m", "apply: " + agent(kind, "v2", podSpec))));
  }

  @Test
  void norDoesTheDeletionOfAReplicaInAProfileWithoutQueues() throws IOException {
    GpuStory story = full(1, agent("StatefulSet", "v1", CRITICAL).replace("berth", "default-scheduler")).withDefaultProfile();

    assertUndisturbed(play(story.step("10m", "delete: pod/agent-0, graceful: true")));
  }

  @Test
  void aNewSchedulerHoldsTheRoomOfAPodThatIsStillTerminating() throws IOException {
    GpuStory story = full(1, agent("DaemonSet", "v1", CRITICAL)).step("10m", "apply: " + agent("DaemonSet", "v2", CRITICAL));

    assertUndisturbed(GpuOutcome.withRestart(Duration.ofSeconds(610), story, "15m", folder));
  }

  @Test
  void allNodesKeepTheirRoomIfTheirPodsAreDeletedAtOnce() throws IOException {
    GpuOutcome outcome = play(full(20, agent("DaemonSet", "v1", CRITICAL)).step("10m", "delete: pod/agent-*, graceful: true"));

    assertThat(outcome.starts("web")).isEmpty();
    assertThat(outcome.starts("agent")).hasSize(40);
  }

  @ParameterizedTest
  @CsvSource({"0, 2", "8, 1", "16, 0"})
  void aDaemonSetInAQueueKeepsOnlyWhatItsQuotaCovers(int quota, int startsOfOwner) throws IOException {
    String tenant = agent("DaemonSet", "v1", "").replace("{labels: {app: agent}}", "{labels: {app: agent, kai.scheduler/queue: tools}}")
        .replace("{cpu: 2}", "{cpu: 2}, limits: {nvidia.com/gpu: 8}");
    GpuStory story = GpuStory.nodes(2).queue("tools", quota).queue("lab", 16 - quota).step("0s", "create: " + tenant)
        .step("10m", "delete: pod/agent-*, graceful: true").at("10m5s", job("owner", "lab", 8).pods(2));

    GpuOutcome outcome = GpuOutcome.of(story, "11m", folder);

    assertThat(outcome.starts("owner")).hasSize(startsOfOwner);
    assertThat(outcome.minutes("preempted", "agent")).isEmpty();
  }

  @Test
  void thePodOfADeletedWorkloadKeepsNothing() throws IOException {
    GpuStory story = full(1, agent("StatefulSet", "v1", CRITICAL)).step("10m", "delete: statefulset/agent");

    assertThat(play(story).starts("web")).containsExactly(10);
  }

  @Test
  void norDoesAPodWhoseDaemonSetNoLongerSelectsTheNode() throws IOException {
    GpuStory story = full(1, agent("DaemonSet", "v1", CRITICAL))
        .step("10m", "apply: " + agent("DaemonSet", "v1", CRITICAL + ", nodeSelector: {zone: other}"));

    assertThat(play(story).starts("web")).containsExactly(10);
  }

  @Test
  void theRoomIsGivenUpIfTheReplacementDoesNotStartInTime() throws IOException {
    GpuStory story = full(1, agent("DaemonSet", "v1", "")).withArg("Backfill", "replicaHold: 2m")
        .step("10m", "apply: " + agent("DaemonSet", "v2", "schedulingGates: [{name: example.com/wait}]"));

    assertThat(play(story).seconds("bound", "web")).singleElement().satisfies(at -> assertThat(at).isBetween(750, 760));
  }
}
