package io.berth.services.internal.base;

import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.workloads.JobState;
import io.berth.testkit.FakeHandle;
import io.berth.testkit.FakeTimers;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The pods that the controller of a Job has yet to create, as its status shows them. */
class WatchedJobsTest {
  private static final String UID = "train";

  private final FakeHandle handle = new FakeHandle();
  private final WatchedJobs jobs = WatchedJobs.of(handle);

  /** Returns a started Job of four parallel completions. */
  private static JobBuilder jobWithActivePods(int active) {
    return new JobBuilder().withNewMetadata().withName("train").withUid(UID).endMetadata()
        .withNewSpec().withParallelism(4).withCompletions(4).endSpec()
        .withNewStatus().withStartTime(FakeTimers.START.toString()).withActive(active).endStatus();
  }

  private JobState stateOf(JobBuilder job) {
    jobs.added(job.build());
    return requireNonNull(jobs.state(UID));
  }

  private Duration waitCountsFrom() {
    return Duration.between(FakeTimers.START, jobs.afterBackoff(List.of(UID), FakeTimers.START));
  }

  @Test
  void succeededPodsAndFailedIndexesAreNotReplaced() {
    assertThat(stateOf(jobWithActivePods(1)).missing()).isEqualTo(3);
    assertThat(stateOf(jobWithActivePods(1).editStatus().withSucceeded(1).endStatus()).missing()).isEqualTo(2);
    assertThat(stateOf(jobWithActivePods(1).editStatus().withFailedIndexes("0,2-3").endStatus()).missing()).isZero();
  }

  @Test
  void aTerminatingPodIsReplacedAtOnceUnlessThePolicyWaitsForItsFailure() {
    JobBuilder job = jobWithActivePods(3).editStatus().withTerminating(1).endStatus();

    assertThat(stateOf(job).missing()).isEqualTo(1);
    assertThat(stateOf(job.editSpec().withPodReplacementPolicy("Failed").endSpec()).missing()).isZero();
  }

  @Test
  void aSuspendedJobWantsNoPodsAndHasNoDeadline() {
    JobBuilder job = jobWithActivePods(0).editSpec().withActiveDeadlineSeconds(600L).endSpec();
    assertThat(stateOf(job).deadline()).isEqualTo(FakeTimers.START.plusSeconds(600));

    JobState suspended = stateOf(job.editSpec().withSuspend(true).endSpec());

    assertThat(suspended.goesOn()).isFalse();
    assertThat(suspended.deadline()).isEqualTo(Instant.MAX);
  }

  @Test
  void aBackoffEndsWhenTheJobHasAllItsPodsAgain() {
    jobs.added(jobWithActivePods(3).build());
    handle.time().advance(Duration.ofSeconds(40));

    jobs.updated(jobWithActivePods(3).build(), jobWithActivePods(4).build());
    handle.time().advance(Duration.ofHours(1));

    assertThat(waitCountsFrom()).hasSeconds(40);
  }

  @Test
  void aBackoffLastsAtMostTenMinutes() {
    jobs.added(jobWithActivePods(3).build());

    handle.time().advance(Duration.ofHours(1));

    assertThat(waitCountsFrom()).hasMinutes(10);
  }

  @Test
  void aPodThatTheStatusStillCountsButTheSchedulerHasLostStartsABackoff() {
    jobs.addListener((uid, before, after) -> {});
    List<Pod> pods = IntStream.range(0, 4).mapToObj(i -> pod("p" + i).ownerReference("batch/v1", "Job", UID).obj()).toList();
    pods.forEach(handle.objects(ResourceKind.PODS)::add);
    jobs.added(jobWithActivePods(4).build());
    assertThat(waitCountsFrom()).isZero();

    handle.objects(ResourceKind.PODS).delete(pods.get(0));
    handle.time().advance(Duration.ofHours(1));

    assertThat(waitCountsFrom()).hasMinutes(10);
  }

  @Test
  void aDeletedJobIsUnknown() {
    jobs.added(jobWithActivePods(3).build());

    jobs.deleted(jobWithActivePods(3).build(), false);

    assertThat(jobs.state(UID)).isNull();
    assertThat(waitCountsFrom()).isZero();
  }
}
