package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.evicted;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.placed;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;

import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.scenario.Scenario;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClass;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClassBuilder;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The preemption policy of the class that gives a job its priority. The classes {@code patient} and {@code urgent} have the same value. */
@Tag("preemption")
final class JobPreemptionPolicyScenarioTest {
  private static final Duration LONG = Duration.ofMinutes(10);
  private static final String CLASS = "priorityClassName";

  /** The ways in which a job of queue {@code a} can get the two GPUs of the pod {@code old}. */
  enum Remedy {
    PREEMPTION, PREEMPTION_AT_LIMIT, RECLAIM;

    Scenario cluster() {
      KaiQueue own = this == PREEMPTION_AT_LIMIT ? queue("a", "", 2).withLimit("gpu", 2) : queue("a", "", 2);
      return SharedCluster.cluster(this == PREEMPTION_AT_LIMIT ? 4 : 2)
          .with(own, queue("b", "", 0), priorityClass("patient", "Never"), priorityClass("urgent", "PreemptLowerPriority"))
          .arrives(in(this == RECLAIM ? "b" : "a", "old", 2)).after(LONG);
    }
  }

  private static PriorityClass priorityClass(String name, String policy) {
    return new PriorityClassBuilder().withNewMetadata().withName(name).endMetadata().withValue(90).withPreemptionPolicy(policy).build();
  }

  private static KaiPodGroup gangOf(String priorityClass) {
    return KaiPodGroup.of("default", "gang", "a").withSpec(new KaiPodGroup.Spec("a", null, priorityClass, 2, null, null, null));
  }

  private static PodFixture labelled(String name, String priorityClass) {
    return in("a", name, 2).label(CLASS, priorityClass);
  }

  @ParameterizedTest
  @EnumSource
  void aJobEvictsNothingUntilItsLabelNamesAClassThatPreempts(Remedy remedy) {
    remedy.cluster().arrives(labelled("new", "patient")).after(LONG).then(evicted())
        .when("it gets the other class",
            stage -> stage.changePod("new", pod -> pod.editMetadata().addToLabels(CLASS, "urgent").endMetadata()))
        .after(LONG).then(evicted("old")).then(placed("new", 1)).run();
  }

  @ParameterizedTest
  @EnumSource
  void aGangEvictsNothingUntilItsPodGroupNamesAClassThatPreempts(Remedy remedy) {
    remedy.cluster().when("a gang arrives", stage -> stage.create(gangOf("patient")))
        .arrives(in("a", "new-0", 1).annotation(KaiPodGroup.ANNOTATION, "gang"),
            in("a", "new-1", 1).annotation(KaiPodGroup.ANNOTATION, "gang"))
        .after(LONG).then(evicted())
        .when("it gets the other class", stage -> stage.update(gangOf("urgent")))
        .after(LONG).then(evicted("old")).then(placed("new", 2)).run();
  }

  @ParameterizedTest
  @EnumSource
  void thePolicyOfThePodHoldsBesideAClassThatPreempts(Remedy remedy) {
    remedy.cluster().arrives(labelled("new", "urgent").preemptionPolicy("Never")).after(LONG).then(evicted()).run();
  }

  @Test
  void aJobThatNeverPreemptsStartsBeforeAnOlderOneOfLowerPriority() {
    Remedy.PREEMPTION.cluster().arrives(in("a", "older", 2)).after(LONG).arrives(labelled("new", "patient")).after(LONG).then(evicted())
        .when("the running job ends", stage -> stage.delete("old")).after(LONG).then(placed("new", 1)).then(placed("older", 0)).run();
  }
}
