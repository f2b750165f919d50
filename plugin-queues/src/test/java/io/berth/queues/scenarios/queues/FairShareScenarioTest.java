package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.SETTLE;
import static io.berth.queues.scenarios.queues.SharedCluster.cluster;
import static io.berth.queues.scenarios.queues.SharedCluster.evicted;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.many;
import static io.berth.queues.scenarios.queues.SharedCluster.placed;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static io.berth.queues.scenarios.queues.SharedCluster.waitingAtLimits;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.PluginFactory;
import io.berth.queues.scenarios.FairShareSettings;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.FairShareObserver;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.resize.queues.QueueResource;
import io.berth.scenario.Scenario;
import io.berth.testkit.PodFixture;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FairShareScenarioTest {
  private final List<Instant> divisions = new ArrayList<>();
  private final Map<String, Integer> shares = new HashMap<>();

  private PluginFactory observed(Map<String, ?> args) {
    return handle -> ((FairShare) FairShareSettings.kai(args).create(handle)).observedBy(new FairShareObserver() {
      @Override
      public void divided(Map<String, QueueShare> result) {
        divisions.add(handle.timers().now());
        result.forEach((name, share) -> shares.put(name, share.fairShare().get(QueueResource.GPU).intValueExact()));
      }
    });
  }

  @Test
  void theOrderAloneGivesABurstItsSharesWhateverThePodPriorities() {
    cluster(12).with(queue("x", "", 0), queue("c", "", 0).withWeight("gpu", 0.5), queue("a", "x", 0), queue("b", "x", 4))
        .after(SETTLE)
        .arrives(Stream.of(many("a", 12, pod -> pod.priority(9)), many("b", 12), many("c", 12)).flatMap(Stream::of)
            .toArray(PodFixture[]::new))
        .after(SETTLE).then(placed("a", 2)).then(placed("b", 6)).then(placed("c", 4)).then(evicted()).run();
  }

  @Test
  void roomUnderAParentsLimitGoesToTheChildThatIsBehind() {
    waitingAtLimits(cluster(FairShareSettings.kai(Map.of("reclaim", false)), 8))
        .with(queue("x", "", 0).withLimit("gpu", 2), queue("a", "x", 0), queue("b", "x", 0)).running(many("a", 2, "n0"))
        .arrives(in("a", "a2", 1).priority(9), in("b", "b0", 1)).after(SETTLE).then(placed("b", 0))
        .when("a0 ends", stage -> stage.delete("a0")).after(SETTLE).then(placed("b", 1)).then(evicted()).run();
  }

  @Test
  void sharesAreDividedAtMostOnceASecondAndOnlyAfterAChange() {
    Scenario scenario = cluster(observed(Map.of()), 20).with(queue("a", "", 0)).after(SETTLE).then(stage -> divisions.clear());
    for (PodFixture pod : many("a", 10)) {
      scenario = scenario.arrives(pod).after(Duration.ofMillis(200));
    }
    scenario.after(Duration.ofMinutes(10)).run();
    Instant first = divisions.get(0);
    assertThat(divisions).containsExactly(first, first.plusSeconds(1), first.plusSeconds(2));
    assertThat(shares).containsEntry("a", 10);
  }

  @Test
  void theTotalOmitsUnusableNodesAndPodsWithoutAQueueAndGatedPodsRequestNothing() {
    cluster(observed(Map.of()), 8)
        .with(node("cordoned").resource(SharedCluster.GPU, "8").unschedulable(true).obj(), queue("a", "", 0), queue("b", "", 4))
        .running(pod("outsider").request(SharedCluster.GPU, "3").on("n0"))
        .arrives(in("a", "a0", 99), in("b", "b0", 4).schedulingGates("later")).after(SETTLE).run();
    assertThat(shares).isEqualTo(Map.of("a", 5, "b", 0));
  }

  @Test
  void pastUsageLowersAWeightUntilItLeavesTheWindow() {
    cluster(observed(Map.of("usageWindow", "1h")), 8).with(queue("a", "", 0), queue("b", "", 0))
        .running(in("a", "early", 4).on("n0")).after(Duration.ofHours(1))
        .when("the job ends", stage -> stage.delete("early")).arrives(in("a", "a0", 9), in("b", "b0", 9)).after(SETTLE)
        .then(stage -> assertThat(shares).isEqualTo(Map.of("a", 3, "b", 5)))
        .after(Duration.ofMinutes(62))
        .then(stage -> assertThat(shares).isEqualTo(Map.of("a", 4, "b", 4))).run();
  }

  @Test
  void preemptionWithinAQueueWaitsForTheInheritedMinimumRunTime() {
    cluster(1).with(queue("x", "", 1).withMinRuntimes("1m", null), queue("a", "x", 1)).arrives(in("a", "low", 1)).after(SETTLE)
        .arrives(in("a", "high", 1).priority(9)).after(SETTLE)
        .then(stage -> assertThat(stage.pod("high")).isPendingBecause("preemptMinRuntime", "reclaim: queue a would exceed its fair share"))
        .after(Duration.ofSeconds(45)).then(evicted("low")).then(placed("high", 1)).run();
  }

  @Test
  void invalidArgumentsAndAMissingCapacityPluginAreNamed() {
    assertThatThrownBy(() -> FairShare.factory(Map.of("kValue", 2, "defaultReclaimMinRuntime", "1y", "reclaimerSaturationMultiplier", 0.5)))
        .hasMessageContainingAll("without usageWindow", "such as 90s", "at least 1");
    assertThatThrownBy(() -> cluster(1).without(QueueCapacity.NAME).run()).hasMessageContaining("FairShare needs QueueCapacity");
  }
}
