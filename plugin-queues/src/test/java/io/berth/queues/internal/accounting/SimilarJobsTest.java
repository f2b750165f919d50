package io.berth.queues.internal.accounting;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ResourceKind;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.resize.queues.QueueAccounting;
import io.berth.testkit.FakeHandle;
import io.berth.testkit.Fixtures;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClass;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClassBuilder;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("queues")
final class SimilarJobsTest {
  private static final String PREEMPTS = "PreemptLowerPriority";

  private final FakeHandle handle = new FakeHandle();

  private static PriorityClass priorityClass(String name, String policy) {
    return new PriorityClassBuilder().withNewMetadata().withName(name).endMetadata().withValue(90).withPreemptionPolicy(policy).build();
  }

  private long jobsLike(String pod) {
    return SchedulerQueues.of(handle).pending().similar().of(requireNonNull(handle.pod("default/" + pod)), _ -> true).count();
  }

  /** The policy is immutable, but a new list after a broken watch shows a class that was created again as an update. */
  @Test
  void aJobFollowsTheNewPolicyOfItsClass() {
    QueueCapacity.factory().create(handle);
    handle.objects(KaiQueue.KIND).add(KaiQueue.of("q", ""));
    var classes = handle.objects(QueueAccounting.PRIORITY_CLASSES).add(priorityClass("a", PREEMPTS)).add(priorityClass("b", "Never"));
    for (String name : List.of("a", "b")) {
      handle.objects(ResourceKind.PODS)
          .add(Fixtures.pod(name).label("kai.scheduler/queue", "q").label("priorityClassName", name).cpu("1").obj());
    }
    assertThat(jobsLike("a")).isOne();

    classes.update(priorityClass("b", PREEMPTS));
    assertThat(jobsLike("a")).isEqualTo(2);

    classes.update(priorityClass("b", "Never"));
    assertThat(jobsLike("a")).isOne();
  }
}
