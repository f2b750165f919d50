package io.berth.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import org.junit.jupiter.api.Test;

/**
 * The contract of a PreEnqueue plugin: it gives a reason for holding a pod, may be asked any number of times, does not rely on the
 * snapshot, and wakes the pod with each event that lifts the hold. At least one random pod must be held; see {@link #shapePod}.
 */
public abstract class PreEnqueueContract<P extends PreEnqueuePlugin> extends PluginContract<P> {
  private static final int REPETITIONS = 20;

  /** For the subclasses, which are test classes. */
  protected PreEnqueueContract() {}

  @Test
  void holdsPodsWithARejectionAndAReason() {
    onEachCaseExpectingSome("is held", bench -> {
      PodInfo pod = randomPod(bench);
      Wakeups.fillInformers(bench, pod);
      Status status = bench.plugin().preEnqueue(pod);
      assertSuccessOrReason("preEnqueue", status);
      return !status.isSuccess();
    });
  }

  @Test
  void askingAgainChangesNothing() {
    onEachCase(bench -> {
      PodInfo pod = randomPod(bench);
      Wakeups.fillInformers(bench, pod);
      Status first = bench.plugin().preEnqueue(pod);
      for (int i = 0; i < REPETITIONS; i++) {
        assertThat(bench.plugin().preEnqueue(pod)).as("preEnqueue is called many times for a pod; count pods in Reserve").isEqualTo(first);
      }
    });
  }

  @Test
  void doesNotRelyOnTheSnapshot() {
    onEachCase(bench -> {
      PodInfo pod = randomPod(bench);
      bench.cache().list().forEach(node -> node.pods().forEach(bench.cache()::remove));
      Status stale = bench.plugin().preEnqueue(pod);
      bench.cache().snapshot();
      assertThat(stale)
          .as("the snapshot is not updated while all pods are held; use handle.usage or a lister")
          .isEqualTo(bench.plugin().preEnqueue(pod));
    });
  }

  @Test
  void aPodDeletionThatLiftsTheHoldWakesThePod() {
    onEachCase(bench -> bench.cache().list().forEach(waiting(bench)::deletePodsOf));
  }

  @Test
  void aChangeOfThePodThatLiftsTheHoldWakesIt() {
    onEachCase(bench -> waiting(bench).changeWaitingPod());
  }

  @Test
  void aChangeOfAnotherObjectThatLiftsTheHoldWakesThePod() {
    onEachCase(bench -> {
      Wakeups wakeups = waiting(bench);
      wakeups.changeNode(Attempt.NODE);
      wakeups.addNode("new");
      wakeups.changeObjects(otherObjects(bench.random()));
    });
  }

  private Wakeups waiting(Bench<P> bench) {
    return new Wakeups(bench, randomPod(bench), pod -> bench.plugin().preEnqueue(pod).isSuccess());
  }
}
