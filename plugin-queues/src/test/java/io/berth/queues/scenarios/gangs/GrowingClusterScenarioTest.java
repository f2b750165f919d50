package io.berth.queues.scenarios.gangs;

import static io.berth.queues.scenarios.gangs.GangFormats.declared;
import static io.berth.scenario.internal.gangs.Gangs.SETTLE;
import static io.berth.scenario.internal.gangs.Gangs.bound;
import static io.berth.scenario.internal.gangs.Gangs.nodes;
import static io.berth.testkit.Fixtures.pod;

import io.berth.queues.internal.formats.SpecObject;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.resize.plugins.SchedulerPluginsPodGroups;
import io.berth.resize.plugins.VolcanoPodGroups;
import io.berth.scenario.Scenario;
import io.berth.testkit.PodFixture;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A group whose {@code minResources} exceed the present nodes. Only its later pods can ask an autoscaler for more. */
final class GrowingClusterScenarioTest {
  @ParameterizedTest
  @CsvSource({"true, 3m, , 1", "false, 3m, , 1", "true, 0s, , 0", "true, 3m, false, 0", "false, 3m, false, 0", "true, 0s, true, 1"})
  void theFirstPodStartsIfQueuesExpectNodesUnlessTheArgumentDiffers(
      boolean volcano, String provisionTime, @Nullable Boolean autoscaled, int placed) {
    Map<String, ?> args = autoscaled == null ? Map.of() : Map.of("autoscaled", autoscaled);
    SpecObject group = volcano ? new SpecObject.VolcanoPodGroup() : new SpecObject.SchedulerPluginsPodGroup();
    PodFixture driver = pod("a-driver").cpu("1").label("kai.scheduler/queue", "q");

    Scenario.withNodes(nodes(2)).strict().using(QueueCapacity.NAME, QueueCapacity.factory(Map.of("nodeProvisionTime", provisionTime)))
        .using(VolcanoPodGroups.NAME, VolcanoPodGroups.factory(args))
        .using(SchedulerPluginsPodGroups.NAME, SchedulerPluginsPodGroups.factory(args))
        .with(KaiQueue.of("q", ""), declared(group, "a", Map.of("minMember", 1, "minResources", Map.of("cpu", "3"))))
        .arrives(volcano ? driver.annotation("scheduling.k8s.io/group-name", "a") : driver.label("scheduling.x-k8s.io/pod-group", "a"))
        .after(SETTLE).then(bound("a", placed)).run();
  }
}
