package io.berth.resize.plugins;

import io.berth.framework.Handle;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.testkit.PodFixture;
import io.berth.testkit.contract.EnqueueContract;
import io.berth.testkit.contract.PreEnqueueContract;
import io.berth.testkit.contract.PreFilterContract;
import io.berth.testkit.internal.Sweep;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Nested;

final class QueueCapacityContractTest {
  private static PodFixture inSomeGroup(PodFixture pod, RandomGenerator random) {
    pod.namespace("default").annotation(KaiPodGroup.ANNOTATION, random.nextBoolean() ? "job" : "service");
    return random.nextBoolean() ? pod : pod.annotation("gpu-memory", "4000");
  }

  private static List<HasMetadata> queues(RandomGenerator random) {
    return List.of(
        KaiQueue.of("top", "").withLimit("cpu", random.nextInt(20_000)).withLimit("gpu", random.nextInt(12)),
        KaiQueue.of("leaf", "top").withQuota("cpu", random.nextInt(10_000)),
        KaiPodGroup.of("default", "job", "leaf"),
        KaiPodGroup.of("default", "service", "leaf").withPreemptibility("non-preemptible"));
  }

  @Nested
  final class PreEnqueue extends PreEnqueueContract<QueueCapacity> {
    @Override
    protected int cases() {
      return Sweep.share(super.cases());
    }

    @Override
    protected QueueCapacity create(Handle handle) {
      return (QueueCapacity) QueueCapacity.factory().create(handle);
    }

    @Override
    protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
      return inSomeGroup(pod, random);
    }

    @Override
    protected List<HasMetadata> otherObjects(RandomGenerator random) {
      return queues(random);
    }
  }

  @Nested
  final class PreFilter extends PreFilterContract<QueueCapacity> {
    @Override
    protected int cases() {
      return Sweep.share(super.cases());
    }

    @Override
    protected QueueCapacity create(Handle handle) {
      return (QueueCapacity) QueueCapacity.factory().create(handle);
    }

    @Override
    protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
      return inSomeGroup(pod, random);
    }

    @Override
    protected List<HasMetadata> otherObjects(RandomGenerator random) {
      return queues(random);
    }
  }

  @Nested
  final class Enqueue extends EnqueueContract<QueueCapacity> {
    @Override
    protected int cases() {
      return Sweep.share(super.cases());
    }

    @Override
    protected QueueCapacity create(Handle handle) {
      return (QueueCapacity) QueueCapacity.factory().create(handle);
    }

    @Override
    protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
      return inSomeGroup(pod, random);
    }

    @Override
    protected List<HasMetadata> otherObjects(RandomGenerator random) {
      return queues(random);
    }
  }
}
