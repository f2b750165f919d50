package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.GPU;
import static io.berth.queues.scenarios.queues.SharedCluster.SETTLE;
import static io.berth.queues.scenarios.queues.SharedCluster.cluster;
import static io.berth.queues.scenarios.queues.SharedCluster.evicted;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.many;
import static io.berth.queues.scenarios.queues.SharedCluster.placed;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.ModelJson;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The waiting pods that ask autoscalers for nodes, and KAI's delay that lets such a node arrive before anything is evicted. */
final class AutoscalerSignalScenarioTest {
  private static final String DELAY = "kai.scheduler/preemption-delay";

  /** Checks that exactly these pods have the reason Unschedulable, and that all other pending pods are reported as held. */
  private static Consumer<Stage> askForNodes(String... names) {
    return stage -> {
      Map<String, List<String>> byReason =
          stage.cluster().list(ResourceKind.PODS).stream().filter(pod -> pod.getSpec().getNodeName() == null)
              .collect(Collectors.groupingBy(pod -> pod.getStatus().getConditions().get(0).getReason(),
                  Collectors.mapping(pod -> pod.getMetadata().getName(), Collectors.toList())));
      assertThat(byReason.keySet()).isSubsetOf("Unschedulable", "SchedulingHeld");
      assertThat(byReason.getOrDefault("Unschedulable", List.of())).containsExactlyInAnyOrder(names);
    };
  }

  private static KaiQueue limited(String name, int limit) {
    return queue(name, "", 0).withLimit("gpu", limit);
  }

  @Test
  void asManyPodsAskAsTheLimitHasRoomFor() {
    cluster(0).with(limited("a", 2)).arrives(many("a", 20)).after(SETTLE).then(askForNodes("a0", "a1"))
        .when("one is deleted", stage -> stage.delete("a0")).after(SETTLE).then(askForNodes("a1", "a2"))
        .when("the limit rises", stage -> stage.update(limited("a", 3))).after(SETTLE).then(askForNodes("a1", "a2", "a3"))
        .arrives(in("a", "urgent", 2).priority(9)).after(SETTLE).then(askForNodes("urgent", "a1"))
        .when("the scheduler restarts", stage -> stage.crashScheduler().startScheduler()).after(SETTLE).then(askForNodes("urgent", "a1"))
        .when("a node arrives", stage -> stage.create(node("new").cpu("8").resource(GPU, "8"))).after(SETTLE).then(askForNodes()).run();
  }

  @Test
  void aPodThatAsksForNoNodeIsStillBoundWhenItFits() {
    cluster(0).with(limited("a", 2)).arrives(in("a", "first", 2).nodeSelector("pool", "none"), in("a", "second", 1)).after(SETTLE)
        .then(askForNodes("first")).when("a node arrives", stage -> stage.create(node("new").cpu("8").resource(GPU, "1"))).after(SETTLE)
        .then(placed("second", 1)).then(askForNodes()).run();
  }

  @Test
  void jobsThatAskInVainTakeTurns() {
    cluster(0).with(limited("a", 8)).arrives(in("a", "hopeless", 8).priority(9).nodeSelector("pool", "none")).after(SETTLE)
        .arrives(many("a", 2)).after(Duration.ofMinutes(29)).then(askForNodes("hopeless"))
        .after(Duration.ofMinutes(10)).then(askForNodes("a0", "a1"))
        .after(Duration.ofMinutes(40)).then(askForNodes("hopeless")).run();
  }

  @Test
  void aParentsLimitAndTheQuotaOfNonPreemptiblePodsCountToo() {
    cluster(0).with(limited("parent", 3).withQuota("gpu", 3), queue("a", "parent", 1), queue("b", "parent", 0))
        .arrives(many("a", 3, pod -> pod.label("kai.scheduler/preemptibility", "non-preemptible"))).after(SETTLE).arrives(many("b", 3))
        .after(SETTLE).then(askForNodes("a0", "b0", "b1")).run();
  }

  @Test
  void withoutABoundAllPodsAskUntilALimitIsSet() {
    cluster(0).with(queue("a", "", 0)).arrives(many("a", 3)).after(SETTLE).then(askForNodes("a0", "a1", "a2"))
        .when("a limit is set", stage -> stage.update(limited("a", 1))).after(SETTLE).then(askForNodes("a0"))
        .when("it is lifted", stage -> stage.update(limited("a", -1))).after(SETTLE).then(askForNodes("a0", "a1", "a2")).run();
  }

  @Test
  void aGangAsksWholeOrNotAtAllAndItsElasticMembersFollow() {
    Scenario scenario = cluster(0).using(KaiPodGroups.NAME, KaiPodGroups.factory()).with(limited("a", 5));
    for (String gang : List.of("x", "y")) {
      scenario = scenario.with(KaiPodGroup.of("default", gang, "a").withMinMember(3))
          .arrives(many(gang, 4, pod -> pod.annotation(KaiPodGroup.ANNOTATION, gang))).after(SETTLE);
    }
    scenario.arrives(many("a", 2)).after(SETTLE).then(askForNodes("x0", "x1", "x2", "x3", "a0")).run();
  }

  @Test
  void aDelayedPodReclaimsWhenItsDelayEndsAndBeforeItPreempts() {
    cluster(4).with(queue("a", "", 2), queue("b", "", 2)).running(many("b", 3, "n0")).running(many("a", 1, "n0"))
        .arrives(in("a", "high", 1).priority(9).annotation(DELAY, "2m")).after(Duration.ofSeconds(110)).then(evicted())
        .then(stage -> assertThat(stage.pod("high")).isPendingBecause("the job's preemption delay lasts until")).then(askForNodes("high"))
        .after(Duration.ofSeconds(30)).then(evicted("b2")).then(placed("high", 1)).run();
  }

  @Test
  void aDelayedPodTakesANodeThatArrivesMeanwhile() {
    cluster(1).with(queue("a", "", 2)).running(many("a", 1, "n0")).arrives(in("a", "high", 1).priority(9).annotation(DELAY, "2m"))
        .after(SETTLE).when("a node arrives", stage -> stage.create(node("new").cpu("8").resource(GPU, "1"))).after(SETTLE)
        .then(placed("high", 1)).after(Duration.ofMinutes(3)).then(evicted()).run();
  }

  @Test
  void thePodGroupsDelayComesFirstAndAlsoDelaysAPreemptionAtALimit() {
    KaiPodGroup group = ModelJson.shared().convertValue(Map.of("metadata", Map.of("namespace", "default", "name", "job"),
        "spec", Map.of("queue", "a", "preemptionDelay", "1m")), KaiPodGroup.class);
    cluster(2).profile(profile -> profile.replace(QueueCapacity.NAME, QueueCapacity.factory(Map.of("preemptAtLimit", true))))
        .with(limited("a", 1), group).running(many("a", 1, "n0"))
        .arrives(in("a", "high", 1).priority(9).annotation(KaiPodGroup.ANNOTATION, "job").annotation(DELAY, "1h"))
        .after(Duration.ofSeconds(50)).then(evicted()).after(Duration.ofSeconds(30)).then(evicted("a0")).then(placed("high", 1)).run();
  }
}
