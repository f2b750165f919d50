package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.cluster;
import static io.berth.queues.scenarios.queues.SharedCluster.evicted;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.pod;

import io.berth.testkit.PodFixture;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pods that KAI's admission has prepared for a fraction of a GPU. They can start only after KAI's binder has given them a device. */
final class KaiFractionsScenarioTest {
  private static final Duration LONG = Duration.ofMinutes(10);

  private static PodFixture prepared(String annotation, String value) {
    return pod("half").label("kai.scheduler/queue", "a").annotation(annotation, value)
        .annotation("runai/shared-gpu-configmap", "half-x-shared-gpu");
  }

  @ParameterizedTest
  @CsvSource({"1, gpu-fraction, 0.5", "2, gpu-fraction, 0.5", "2, gpu-memory, 4000"})
  void aNewFractionStaysPendingAndEvictsNothing(int gpus, String annotation, String value) {
    cluster(gpus).with(queue("a", "", 1), queue("b", "", 0)).running(in("b", "borrower", 1).on("n0"))
        .arrives(prepared(annotation, value)).after(LONG).then(evicted())
        .then(stage -> assertThat(stage.pod("half")).isHeldBecause("does not hand such a pod its device")).run();
  }

  @Test
  void aRunningFractionCountsAgainstItsLimit() {
    cluster(2).with(queue("a", "", 1).withLimit("gpu", 1)).running(prepared("gpu-fraction", "0.5").on("n0"))
        .arrives(in("a", "whole", 1)).after(LONG).then(evicted())
        .then(stage -> assertThat(stage.pod("whole")).isHeldBecause("over its GPU limit of 1")).run();
  }
}
