package io.berth.app.internal.simulate.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuInput;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The message of a job that could get a full node by evictions, if its class allowed any. */
@Tag("queues")
final class JobThatNeverPreemptsScenarioTest {
  private static String pending(String secondVictim, String label, String spec) {
    return new GpuInput().nodes(1, "nvidia.com/gpu: 2").queue("owner", "quota: 2, limit: -1").queue("other", "quota: 0, limit: -1")
        .add("{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: patient}, value: 90, preemptionPolicy: Never}")
        .pod("other-0", "nvidia.com/gpu: 1", "nodeName: n0").pod(secondVictim, "nvidia.com/gpu: 1", "nodeName: n0")
        .add("{apiVersion: v1, kind: Pod, metadata: {name: new, labels: {kai.scheduler/queue: owner, %s}},"
            + " spec: {schedulerName: berth, containers: [{name: c, image: i, resources: {limits: {nvidia.com/gpu: 2}}}], %s}}", label,
            spec)
        .simulateQueues().report().get("pending").toString();
  }

  @ParameterizedTest
  @ValueSource(strings = {"other-1", "owner-0"})
  void theMessageNamesThePolicyOfTheJobsClassAsThatOfThePod(String secondVictim) {
    String cause = "The job evicts no pod, because its preemptionPolicy is Never";

    assertThat(pending(secondVictim, "", "priorityClassName: patient")).contains(cause);
    assertThat(pending(secondVictim, "priorityClassName: patient", "")).contains(cause);
  }

  @Test
  void theDetailsDoNotBlameThePodForThePolicyOfItsJobsClass() {
    assertThat(pending("other-1", "priorityClassName: patient", "")).contains("the job's preemptionPolicy is Never")
        .doesNotContain("the pod's preemptionPolicy");
  }
}
