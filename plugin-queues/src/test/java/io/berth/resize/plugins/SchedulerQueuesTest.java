package io.berth.resize.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.Profile;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.config.InvalidArgsException;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.RequestRule;
import io.berth.objects.internal.ModelJson;
import io.berth.resize.kai.KaiQueue;
import io.berth.testkit.FakeHandle;
import io.berth.testkit.FakeInformer;
import io.berth.testkit.Fixtures;
import io.berth.testkit.RecordingMetrics;
import io.fabric8.kubernetes.api.model.Quantity;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SchedulerQueuesTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final FakeHandle handle = new FakeHandle().effectiveRequests(EffectiveRequests.perContainer());
  private final FakeInformer<KaiQueue> queues = handle.objects(KaiQueue.KIND);

  @Test
  void gaugesFollowAQueueUntilItIsDeleted() {
    QueueCapacity.factory().create(handle);
    KaiQueue queue = KaiQueue.of("q", "").withQuota("cpu", 1000).withLimit("memory", 2);
    queues.add(queue);
    handle.objects(ResourceKind.PODS).add(Fixtures.pod("p").label("kai.scheduler/queue", "q").cpu("1500m").on("n").obj());
    handle.time().advance(SECOND);

    RecordingMetrics metrics = handle.recordedMetrics();
    assertThat(metrics.value("queue_allocated_cpu_cores", "q")).isEqualTo(1.5);
    assertThat(metrics.value("queue_allocated_non_preemptible_cpu_cores", "q")).isZero();
    assertThat(metrics.value("queue_limit_memory_bytes", "q")).isEqualTo(2_000_000);
    assertThat(metrics.value("queue_deserved_gpus", "q")).isEqualTo(-1);
    assertThat(metrics.value("queue_condition", "q", "OverQuota")).isOne();
    assertThat(metrics.value("berth_effective_requests_rule", "perContainer")).isOne();

    queues.delete(queue);
    handle.time().advance(MINUTE);
    assertThat(metrics.value("queue_allocated_cpu_cores", "q")).isNaN();
    assertThat(handle.time().waitingTimers()).isZero();
  }

  @Test
  void onlyALastingProblemIsReportedAndOnlyOnceForAllProfiles() {
    QueueCapacity.factory().create(handle);
    QueueCapacity.factory().create(handle);
    queues.add(KaiQueue.of("early", "late")).add(KaiQueue.of("orphan", "never"));
    handle.time().advance(SECOND.multipliedBy(6));
    queues.add(KaiQueue.of("late", ""));
    handle.time().advance(MINUTE);
    queues.add(KaiQueue.of("unrelated", ""));
    handle.time().advance(MINUTE);

    assertThat(handle.recordedEvents().events()).singleElement().asString().contains("Orphan", "\"never\" does not exist");
  }

  @Test
  void podsOfADeletedQueueAreCountedAndWarnedOfUntilItReturns() {
    QueueCapacity.factory().create(handle);
    KaiQueue queue = KaiQueue.of("q", "");
    queues.add(queue);
    handle.objects(ResourceKind.PODS).add(Fixtures.pod("p").label("kai.scheduler/queue", "q").cpu("1").on("n").obj());
    queues.delete(queue);
    handle.time().advance(MINUTE);

    assertThat(handle.recordedMetrics().value("berth_orphan_pods", "q")).isOne();
    assertThat(handle.recordedEvents().events()).hasSize(2).allSatisfy(event -> assertThat(event.toString()).contains("does not exist"));

    queues.add(queue);
    handle.time().advance(MINUTE);
    assertThat(handle.recordedMetrics().value("berth_orphan_pods", "q")).isNaN();
  }

  @Test
  void theFairShareAndTheSummaryAreFieldsOfTheStoredStatus() {
    KaiQueue queue = KaiQueue.of("q", "").withStatus(new KaiQueue.Status(Map.of("cpu", new Quantity("1")), null, null, null, null),
        Map.of("nvidia.com/gpu", new Quantity("6")), Map.of("gpuUsed", new Quantity("0")));

    Map<?, ?> stored = ModelJson.shared().convertValue(queue, Map.class);

    assertThat(stored.get("status")).isEqualTo(
        Map.of("allocated", Map.of("cpu", "1"), "fairShare", Map.of("nvidia.com/gpu", "6"), "summary", Map.of("gpuUsed", "0")));
    assertThat(ModelJson.shared().convertValue(stored, KaiQueue.class)).isEqualTo(queue);
  }

  @Test
  void withoutAnIntervalABusyQueuesStatusIsWrittenEverySecond() {
    assertThat(writesOfABusyQueue(Map.of("writeQueueStatus", true, "queueStatusInterval", "0s"))).isEqualTo(25);
  }

  @Test
  void aBusyQueuesStatusIsWrittenOnceInEachInterval() {
    assertThat(writesOfABusyQueue(Map.of("writeQueueStatus", true))).isEqualTo(4);
  }

  @Test
  void aNegativeStatusIntervalIsRefused() {
    assertThatThrownBy(() -> QueueCapacity.factory(Map.of("queueStatusInterval", "-1s")))
        .isInstanceOf(InvalidArgsException.class).hasMessageContaining("queueStatusInterval: is negative");
  }

  /** A pod starts each second, for 25 seconds. */
  private int writesOfABusyQueue(Map<String, ?> args) {
    QueueCapacity.factory(args).create(handle);
    queues.add(KaiQueue.of("q", ""));

    for (int i = 0; i < 25; i++) {
      handle.objects(ResourceKind.PODS).add(Fixtures.pod("p" + i).label("kai.scheduler/queue", "q").cpu("1").on("n").obj());
      handle.time().advance(SECOND);
    }
    handle.time().advance(SECOND.multipliedBy(10));
    return handle.recordedWrites().requests().size();
  }

  @Test
  void onlyFourStatusWritesAreInFlightAndTheOthersFollow() {
    QueueCapacity.factory(Map.of("writeQueueStatus", true)).create(handle);
    handle.recordedWrites().hold();
    IntStream.range(0, 6).forEach(i -> queues.add(KaiQueue.of("q" + i, "")));
    handle.time().advance(SECOND);
    assertThat(handle.recordedWrites().requests()).hasSize(4);

    handle.recordedWrites().releaseAll();
    handle.time().advance(SECOND);

    assertThat(handle.recordedWrites().requests()).hasSize(6).doesNotHaveDuplicates();
  }

  @Test
  void aFailedStatusWriteIsRetried() {
    QueueCapacity.factory(Map.of("writeQueueStatus", true)).create(handle);
    handle.recordedWrites().next(new WriteOutcome.Failed<>("forbidden", null));
    queues.add(KaiQueue.of("q", ""));
    handle.time().advance(SECOND);
    assertThat(handle.recordedWrites().requests()).hasSize(1);

    handle.time().advance(MINUTE);
    assertThat(handle.recordedWrites().requests()).hasSize(2);
  }

  @Test
  void oneRuleHoldsForAllProfiles() {
    Profile plain = Profile.builder("plain").build();
    Profile queued = Profile.builder("queued").enable(QueueCapacity.NAME, QueueCapacity.factory()).build();
    Profile upstream = plain.toBuilder().requestRule(RequestRule.UPSTREAM).build();
    Profile perContainer = queued.toBuilder().requestRule(RequestRule.PER_CONTAINER).build();

    assertThat(Profile.requestRule(List.of(plain))).isEqualTo(RequestRule.UPSTREAM);
    assertThat(Profile.requestRule(List.of(plain, queued))).isEqualTo(RequestRule.PER_CONTAINER);
    assertThat(Profile.requestRule(List.of(upstream, queued))).isEqualTo(RequestRule.UPSTREAM);
    assertThatThrownBy(() -> Profile.requestRule(List.of(upstream, perContainer))).hasMessageContaining("set the same requestRule");
  }
}
