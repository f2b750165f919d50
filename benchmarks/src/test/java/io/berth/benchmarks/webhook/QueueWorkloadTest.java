package io.berth.benchmarks.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.metrics.SchedulerMetrics;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.resize.admission.LiveResizeAdmission;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.queues.QueuePod;
import io.berth.webhook.FailurePolicy;
import io.berth.webhook.ResizeReviewHandler;
import io.berth.webhook.WebhookScope;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

@Tag("slow")
final class QueueWorkloadTest {
  @Test
  void reviewsHaveEightKilobytesAndTheExpectedAnswersAndFourOfFiveHaveAQueueOfDepthThree() throws IOException {
    var workload = new QueueWorkload(20, 100);
    var admission = LiveResizeAdmission.bestEffort(EffectiveRequests.perContainer());
    Map.of("queues", KaiQueue.class, "podgroups", KaiPodGroup.class, "pods", Pod.class)
        .forEach((kind, type) -> IntStream.range(0, workload.count(kind))
            .forEach(i -> admission.put(JsonMapper.shared().readValue(workload.object(kind, i), type))));
    admission.podsSynced();
    List<Integer> depths = new ArrayList<>();
    var handler = new ResizeReviewHandler((old, proposed, dryRun) -> {
      QueuePod pod = QueuePod.of(old, EffectiveRequests.perContainer());
      depths.add(admission.read(accounting -> accounting.tree().path(accounting.membership(pod).queue()).size()));
      return admission.review(old, proposed, dryRun);
    }, WebhookScope.ofSchedulers(List.of("kai-scheduler")), FailurePolicy.FAIL, SchedulerMetrics.NONE);

    for (QueueWorkload.Review review : workload.reviews()) {
      byte[] body = Arrays.copyOfRange(review.request(), review.request().length - review.bodyBytes(), review.request().length);

      assertThat(body).hasSizeBetween(8192, 8704);
      assertThat(handler.handle(body).body()).contains(review.uid(), "\"allowed\":" + review.allowed());
    }
    assertThat(depths).hasSize(100).filteredOn(depth -> depth == 3).hasSize(80);
  }
}
