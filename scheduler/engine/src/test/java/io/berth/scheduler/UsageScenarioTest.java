package io.berth.scheduler;

import static io.berth.scheduler.fake.Plugins.cpuFilter;
import static io.berth.scheduler.fake.Plugins.permit;
import static io.berth.scheduler.fake.Plugins.profile;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.PermitDecision;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.framework.usage.Charge;
import io.berth.framework.usage.Usage;
import io.berth.scheduler.fake.SchedulerHarness;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class UsageScenarioTest {
  private Usage<String> usage;

  private SchedulerHarness start(Function<PodInfo, String> key) {
    return new SchedulerHarness(
        profile("default-scheduler")
            .enable("Cpu", handle -> cpuFilter("Cpu"))
            .enable("Wait", handle -> {
              usage = handle.usage(key);
              Duration wait = Duration.ofSeconds(5);
              return permit("Wait", pod -> pod.priority() > 0 ? PermitDecision.waitAtMost(wait) : PermitDecision.allow());
            })
            .build());
  }

  @Test
  void aPodIsPendingThenAllocatedWhileReservedThenPendingAgain() {
    SchedulerHarness harness = start(PodInfo::namespace).given(pod("p").cpu("2").priority(1).obj());
    assertThat(usage.pending("default").get(ResourceName.CPU)).isEqualTo(2000);

    harness.given(node("n").cpu("2").obj()).advance(Duration.ofSeconds(2));
    assertThat(harness.nodeOf("p")).isEmpty();
    assertThat(usage.allocated("default").get(ResourceName.CPU)).isEqualTo(2000);
    assertThat(usage.pendingPods("default")).isZero();

    harness.given(node("n").cpu("1").obj()).advance(Duration.ofSeconds(10));
    assertThat(usage.allocatedPods("default")).isZero();
    assertThat(usage.pendingPods("default")).isOne();

    harness.without(harness.cluster.pod("p"));
    assertThat(usage.keys()).isEmpty();
  }

  @Test
  void recomputingMovesPodsToTheirNewKey() {
    Map<String, String> teams = new HashMap<>();
    start(pod -> teams.get(pod.namespace())).given(pod("p").cpu("1").on("n").obj());
    teams.put("default", "a");
    usage.recomputeAll();
    assertThat(usage.keys()).containsExactly("a");
    teams.put("default", "b");
    usage.recompute("a");
    assertThat(usage.keys()).containsExactly("b");
  }

  @Test
  void aKeyFunctionThatThrowsLeavesOnlyThatPodOut() {
    SchedulerHarness harness = start(pod -> pod.labels().get("team").strip());
    harness.given(node("n").cpu("2").obj(), pod("unlabelled").obj(), pod("p").label("team", "a").obj());
    assertThat(harness.nodeOf("unlabelled")).isEqualTo("n");
    assertThat(usage.allocatedPods("a")).isOne();
  }

  @Tag("slow")
  @Test
  void booksAndListenersAgreeWithTheCacheAfterRandomEvents() {
    SchedulerHarness harness = start(PodInfo::namespace).given(node("n").cpu("9").obj());
    long[] notified = {0};
    usage.addListener((before, after) -> notified[0] += allocatedCpu(after) - allocatedCpu(before));
    SplittableRandom random = new SplittableRandom(7);
    for (int step = 0; step < 500; step++) {
      String name = "p" + random.nextInt(12);
      if (harness.cluster.podNames().contains(name)) {
        harness.without(harness.cluster.pod(name));
      } else {
        harness.given(pod(name).uid("u" + step).cpu("" + random.nextInt(1, 4)).priority(random.nextInt(2)).obj());
      }
      harness.advance(Duration.ofSeconds(random.nextInt(3)));
      Resources onNode = harness.scheduler().engine().parts().cache().node("n").requested();
      assertThat(usage.allocated("default")).as("step %d", step).isEqualTo(onNode);
      assertThat(notified[0]).isEqualTo(onNode.get(ResourceName.CPU));
      assertThat(usage.charges("default")).hasSameSizeAs(harness.cluster.podNames());
    }
  }

  private static long allocatedCpu(Charge<String> charge) {
    return charge != null && charge.allocated() ? charge.amount().get(ResourceName.CPU) : 0;
  }
}
