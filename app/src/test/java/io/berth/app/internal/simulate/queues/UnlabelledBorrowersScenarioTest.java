package io.berth.app.internal.simulate.queues;

import static io.berth.app.internal.simulate.GpuStory.deployment;
import static io.berth.app.internal.simulate.GpuStory.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.CheckedShortcuts;
import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.GpuStory.Work;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Pods that have GPUs and no queue, as when a label was forgotten. The queue {@code a} has a quota of eight GPUs, and {@code b} none. */
@ExtendWith(CheckedShortcuts.class)
class UnlabelledBorrowersScenarioTest {
  @TempDir private Path folder;

  private static Work unlabelled(int gpus) {
    return job("unlabelled", "", gpus);
  }

  private GpuOutcome play(GpuStory story) throws IOException {
    return GpuOutcome.of(story.queue("a", 8).queue("b", 0), "90m", folder);
  }

  @ParameterizedTest
  @CsvSource({"false, leastLostWork", "true, leastLostWork", "false, kai"})
  void theOwnerOfAQuotaReclaims(boolean claims, String policy) throws IOException {
    GpuOutcome outcome = play((claims ? GpuStory.nodeWithClaims() : GpuStory.nodes(1)).withArg("FairShare", "reclaimPolicy: " + policy)
        .at("0s", unlabelled(8)).at("1h", job("owner", "a", 8).runs("10m")));

    assertThat(outcome.starts("owner")).containsExactly(60);
    assertThat(outcome.starts("unlabelled")).containsExactly(0, 70);
  }

  @ParameterizedTest
  @ValueSource(strings = {"leastLostWork", "kai"})
  void theOwnerAlsoGetsTheCpusOfTheBorrower(String policy) throws IOException {
    GpuOutcome outcome = play(GpuStory.nodes(1).withArg("FairShare", "reclaimPolicy: " + policy).at("0s", unlabelled(8).cpus(48))
        .at("1h", job("owner", "a", 8).cpus(48)));

    assertThat(outcome.starts("owner")).containsExactly(60);
  }

  @ParameterizedTest
  @CsvSource({"4, 1", "0, 0"})
  void aLauncherWithoutGpusGoesOnlyWithWorkersThatHaveSome(int gpusOfWorker, int starts) throws IOException {
    String member = "scheduling.k8s.io/group-name: mpi";
    GpuOutcome outcome = play(GpuStory.nodes(1).withOnly("GpuCluster", "VolcanoPodGroups")
        .add("{apiVersion: scheduling.volcano.sh/v1beta1, kind: PodGroup, metadata: {name: mpi}, spec: {minMember: 3}}")
        .at("0s", job("launcher", "", 0).podAnnotated(member), unlabelled(gpusOfWorker).cpus(24).pods(2).podAnnotated(member))
        .at("1h", job("owner", "a", 8).cpus(32)));

    assertThat(outcome.starts("launcher")).startsWith(0);
    assertThat(outcome.starts("owner")).hasSize(starts);
    assertThat(outcome.minutes("preempted", "launcher")).hasSize(starts);
  }

  @Test
  void theMinimumRunTimeApplies() throws IOException {
    assertThat(play(GpuStory.nodes(1).at("0s", unlabelled(8)).at("10s", job("owner", "a", 8))).starts("owner")).containsExactly(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"leastLostWork", "kai"})
  void aLoanEvictsNeitherAYoungJobNorAServer(String policy) throws IOException {
    GpuOutcome outcome = play(GpuStory.nodes(2).withArg("FairShare", "reclaimPolicy: " + policy)
        .at("0s", unlabelled(8), deployment("web", "", 8).priority("train")).at("5m", job("loan", "b", 1)));

    assertThat(outcome.starts("loan")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0s, 50m, guest", "50m, 0s, unlabelled"})
  void ofTwoBorrowersTheOneThatLosesLessGoes(String unlabelledArrives, String guestArrives, String victim) throws IOException {
    GpuOutcome outcome = play(GpuStory.nodes(2).at(unlabelledArrives, unlabelled(8)).at(guestArrives, job("guest", "b", 8))
        .at("1h", job("owner", "a", 8)));

    assertThat(outcome.minutes("preempted", victim)).containsExactly(60);
    assertThat(outcome.minutes("preempted", victim.equals("guest") ? "unlabelled" : "guest")).isEmpty();
  }

  @Test
  void aGangGoesWhole() throws IOException {
    GpuOutcome outcome = play(GpuStory.nodes(1).at("0s", unlabelled(4).gang(2)).at("1h", job("owner", "a", 4)));

    assertThat(outcome.minutes("preempted", "unlabelled")).containsExactly(60, 60);
    assertThat(outcome.starts("owner")).containsExactly(60);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void freedGpusGoToAWaitingOwnerFirst(boolean backfills) throws IOException {
    GpuStory story = GpuStory.nodes(1).at("0s", job("fixed", "", 8).priority("inference").runs("30m")).at("1m", unlabelled(8))
        .at("20m", job("owner", "a", 8));
    GpuOutcome outcome = play(backfills ? story : story.without("Backfill"));

    assertThat(outcome.starts("owner")).containsExactly(30);
    assertThat(outcome.starts("unlabelled")).isEmpty();
  }

  @Test
  void itGetsItsTurnAmongOtherBorrowers() throws IOException {
    GpuOutcome outcome = play(GpuStory.nodes(1).at("0s", job("guests", "b", 8).pods(5).runs("30m")).at("1m", unlabelled(8)));

    assertThat(outcome.starts("guests")).containsExactly(0, 30);
    assertThat(outcome.starts("unlabelled")).containsExactly(60);
  }

  @Test
  void itEvictsNoBorrowerOfALowerPriority() throws IOException {
    GpuOutcome outcome =
        play(GpuStory.nodes(1).at("0s", job("guest", "b", 8).priority("best-effort")).at("5m", unlabelled(8).priority("urgent")));

    assertThat(outcome.starts("unlabelled")).isEmpty();
  }

  @Test
  void aNonPreemptiblePodStays() throws IOException {
    assertThat(play(GpuStory.nodes(1).at("0s", unlabelled(8).priority("inference")).at("1h", job("owner", "a", 8))).starts("owner"))
        .isEmpty();
  }

  @Test
  void aPodWithoutGpusStays() throws IOException {
    assertThat(play(GpuStory.nodes(1).at("0s", unlabelled(0).cpus(64)).at("1h", job("owner", "a", 8))).starts("owner")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"DaemonSet, berth, 0", "Job, other, 0", "Job, berth, 1"})
  void thePodOfADaemonSetOrOfAnotherSchedulerStays(String owner, String scheduler, int starts) throws IOException {
    GpuStory story = GpuStory.nodes(1).add("""
        {apiVersion: v1, kind: Pod, metadata: {name: holder,
          ownerReferences: [{apiVersion: %s, kind: %s, name: x, uid: x, controller: true}]},
          spec: {nodeName: n0, schedulerName: %s, containers: [{name: main, image: app, resources: {limits: {nvidia.com/gpu: 8}}}]}}"""
        .formatted(owner.equals("Job") ? "batch/v1" : "apps/v1", owner, scheduler));

    assertThat(play(story.at("1h", job("owner", "a", 8))).starts("owner")).hasSize(starts);
  }

  @Test
  void withoutFairShareItStays() throws IOException {
    GpuStory story = GpuStory.nodes(1).withOnly("QueueCapacity").at("0s", unlabelled(8)).at("1h", job("owner", "a", 8).priority("urgent"));

    assertThat(play(story).starts("owner")).isEmpty();
  }
}
