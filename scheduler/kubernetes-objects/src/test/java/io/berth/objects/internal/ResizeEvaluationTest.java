package io.berth.objects.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A scheduler evaluates a deferred resize once for each generation of the pod. */
@Tag("resize")
class ResizeEvaluationTest {
  private static final Instant NOW = Instant.parse("2026-01-01T10:00:00Z");
  private static final PodCondition DEFERRED =
      new PodConditionBuilder().withType("PodResizePending").withStatus("True").withReason("Deferred").build();

  private static PodBuilder pod(long generation, PodCondition... conditions) {
    return new PodBuilder().withNewMetadata().withNamespace("default").withName("p").withUid("p").withGeneration(generation).endMetadata()
        .withNewSpec().withNodeName("n1").endSpec().withNewStatus().withConditions(conditions).endStatus();
  }

  private static PodInfo info(PodBuilder pod) {
    return PodInfo.of(pod.build(), EffectiveRequests.upstream());
  }

  @Test
  void onlyADeferredResizeOfAPodThatStaysIsPending() {
    assertThat(ResizeEvaluation.isPending(info(pod(1, DEFERRED)))).isTrue();
    assertThat(ResizeEvaluation.isPending(info(pod(1)))).isFalse();
    assertThat(ResizeEvaluation.isPending(info(pod(1, DEFERRED).editMetadata().withDeletionTimestamp(NOW.toString()).endMetadata())))
        .isFalse();
  }

  @Test
  void aCompletedEvaluationCountsForItsOwnGenerationOnly() {
    PodCondition completed = ResizeEvaluation.completed(info(pod(1, DEFERRED)), NOW);

    assertThat(ResizeEvaluation.isPending(info(pod(1, DEFERRED, completed)))).isFalse();
    assertThat(ResizeEvaluation.isPending(info(pod(2, DEFERRED, completed)))).isTrue();
  }
}
