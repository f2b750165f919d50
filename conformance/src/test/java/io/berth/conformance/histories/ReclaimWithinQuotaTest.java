package io.berth.conformance.histories;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.RoomRequest;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scenario.Scenario;
import io.berth.testkit.PodFixture;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rule "within quota", on a request that no search has made. Queue {@code a} runs two CPUs, and a pod of four more waits in it. */
@Tag("queues")
final class ReclaimWithinQuotaTest {
  private static Scenario evicting(EvictionCause cause, int milliCpuQuota, int parentsQuota) {
    return evicting(cause, KaiQueue.of("a", "top").withQuota("cpu", milliCpuQuota), parentsQuota);
  }

  private static Scenario evicting(EvictionCause cause, KaiQueue queue, int parentsQuota) {
    PodFixture victim = pod("victim").label(QueueReader.QUEUE, "a").cpu("2").on("n");
    RoomRequest request = RoomRequest.builder("Test", EvictionCause.RECLAIM)
        .place(pod("winner").cpu("2").info(), "n").evict(victim.info(), cause, "").build();
    return Scenario.withNodes(node("n").cpu("2")).strict().inThisOrderOnly().using(QueueCapacity.NAME, QueueCapacity.factory())
        .with(KaiQueue.of("top", "").withQuota("cpu", parentsQuota), queue)
        .running(victim)
        .arrives(pod("waiting").label(QueueReader.QUEUE, "a").cpu("4"))
        .when("the request is announced", stage -> {
          var checks = new QueuesRun();
          checks.meet(List.of(new EvictionChecks()));
          checks.begin(stage.world());
          checks.roomRequested(stage.world(), new Room(request));
        });
  }

  @Test
  void aReclaimFromAQueueThatRunsExactlyItsQuotaBreaksTheRule() {
    assertThatThrownBy(evicting(EvictionCause.RECLAIM, 2000, -1)::run).hasMessageContainingAll("within quota", "default/victim",
        "[a, top]");
  }

  @Test
  void aQueueAboveItsQuotaMayLosePods() {
    assertThatCode(evicting(EvictionCause.RECLAIM, 1999, -1)::run).doesNotThrowAnyException();
  }

  @Test
  void aQueueWhoseParentIsAboveItsQuotaMayLosePods() {
    assertThatCode(evicting(EvictionCause.RECLAIM, 2000, 1999)::run).doesNotThrowAnyException();
  }

  @Test
  void aLowerLimitCapsTheQuota() {
    KaiQueue queue = KaiQueue.of("a", "top").withQuota("cpu", 2000).withLimit("cpu", 1999);

    assertThatCode(evicting(EvictionCause.RECLAIM, queue, -1)::run).doesNotThrowAnyException();
  }

  @Test
  void aQuotaDoesNotProtectFromPreemption() {
    assertThatCode(evicting(EvictionCause.PREEMPTION, 2000, -1)::run).doesNotThrowAnyException();
  }
}
