package io.berth.resize.queues;

import static io.berth.resize.queues.PodJobTest.owner;
import static io.berth.resize.queues.PodJobTest.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.resource.EffectiveRequests;
import io.berth.resize.kai.KaiQueue;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LostOwnerTest {
  private static final EffectiveRequests RULE = EffectiveRequests.perContainer();
  private static final String QUEUE = "kai.scheduler/queue";

  private final QueueAccounting accounting = new QueueAccounting();
  private final HasMetadata deployment =
      owner("apps/v1", "Deployment", null, QUEUE, "a", "kai.scheduler/preemptibility", "non-preemptible");
  private final HasMetadata replicaSet = owner("apps/v1", "ReplicaSet", deployment);
  private final Pod released = pod("p", null);

  LostOwnerTest() {
    put(KaiQueue.of("a", ""), KaiQueue.of("b", ""), deployment, replicaSet, pod("p", replicaSet));
  }

  private void put(HasMetadata... objects) {
    Stream.of(objects).forEach(object -> accounting.put(object, RULE));
  }

  private PodJob job(Pod pod) {
    return accounting.job(QueuePod.of(pod, RULE));
  }

  @Test
  void aReleasedPodKeepsItsChargeButLeavesItsWorkload() {
    QueueUsage before = accounting.tree().usage("a");

    put(released);
    accounting.remove(replicaSet);
    accounting.remove(deployment);
    accounting.setRules(accounting.rules());

    assertThat(accounting.tree().usage("a")).isEqualTo(before).isNotEqualTo(QueueUsage.ZERO);
    assertThat(job(released).lostOwner()).hasToString("Deployment x");
    assertThat(job(released).topOwner()).isNull();
  }

  @Test
  void thePodsOfAReleasedReplicaSetKeepTheirQueue() {
    put(owner("apps/v1", "ReplicaSet", null));
    accounting.remove(deployment);

    assertThat(job(pod("p", replicaSet)).membership().queue()).isEqualTo("a");
  }

  @Test
  void aPodThatNamesItsQueueNeedsNoMemory() {
    Pod labelled = pod("p", null, QUEUE, "a");

    put(labelled);

    assertThat(job(labelled).membership().queue()).isEqualTo("a");
    assertThat(job(labelled).lostOwner()).isNull();
  }

  @Test
  void anOwnerThatLosesItsLabelStillReleasesItsPodsFromTheQueue() {
    put(owner("apps/v1", "Deployment", null));

    assertThat(accounting.tree().usage("a")).isEqualTo(QueueUsage.ZERO);
  }

  @ParameterizedTest
  @CsvSource({"n, '', a, true", "n, b, a, true", "n, a, a, false", "'', '', a, true", "'', b, b, false"})
  void onlyAPendingPodFollowsANewOwnerToAnotherQueue(String node, String label, String queue, boolean lost) {
    HasMetadata adopter = owner("apps/v1", "StatefulSet", null, QUEUE, label);
    Pod adopted = pod("p", adopter).edit().editSpec().withNodeName(node).endSpec().build();

    put(released, adopter, adopted);

    assertThat(job(adopted).membership().queue()).isEqualTo(queue);
    assertThat(job(adopted).lostOwner() != null).isEqualTo(lost);
  }

  @Test
  void aBoundPodDoesNotBecomeNonPreemptibleThroughANewOwnerInItsQueue() {
    HasMetadata first = owner("apps/v1", "StatefulSet", null, QUEUE, "b", "kai.scheduler/preemptibility", "preemptible");
    HasMetadata adopter = owner("batch/v1", "Job", null, QUEUE, "b", "kai.scheduler/preemptibility", "non-preemptible");
    Pod adopted = pod("q", adopter);

    put(first, pod("q", first), pod("q", null), adopter, adopted);

    assertThat(job(adopted).membership().preemptible()).isTrue();
  }

  @Test
  void aNewPodOfTheSameNameInheritsNothing() {
    Pod successor = released.edit().editMetadata().withUid("other").endMetadata().build();

    put(released, successor);

    assertThat(accounting.tree().usage("a")).isEqualTo(QueueUsage.ZERO);
  }

  @Test
  void aRemovedPodIsRememberedForATrialButNotForEver() {
    put(released);
    accounting.remove(released);
    assertThat(job(released).membership().queue()).isEqualTo("a");

    List<String> others = IntStream.range(0, 200).mapToObj(i -> "other-" + i).toList();
    others.forEach(name -> put(pod(name, replicaSet), pod(name, null)));

    assertThat(job(released).membership().queue()).isEmpty();
    assertThat(others).allMatch(name -> job(pod(name, null)).membership().queue().equals("a"));
  }
}
