package io.berth.queues.internal.limits;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scenario.Scenario;
import io.berth.testkit.NodeFixture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gangs")
final class GangsTest {
  @Test
  void theStandingOfAPodDependsOnTheNodeThatItNames() {
    var handle = new AtomicReference<Handle>();
    Scenario.withNodes(withGpuMemory("large", "80000"), withGpuMemory("small", "10000")).strict()
        .using(QueueCapacity.NAME, profile -> {
          handle.set(profile);
          return QueueCapacity.factory().create(profile);
        })
        .with(KaiQueue.of("team", "").withQuota("gpu", 0.5))
        .arrives(pod("waiting").label("kai.scheduler/queue", "team").annotation("gpu-memory", "10000").nodeSelector("no", "node"))
        .then(stage -> {
          Gangs gangs = Limits.of(handle.get()).gangs();
          PodInfo waiting = handle.get().pod("default/waiting");
          assertThat(gangs.standingOf(waiting).above()).isEmpty();
          assertThat(gangs.standingOf(waiting.withNodeName("small")).above()).containsExactly("team");
        }).run();
  }

  private static NodeFixture withGpuMemory(String name, String mebibytes) {
    return node(name).resource("nvidia.com/gpu", "1").label("nvidia.com/gpu.memory", mebibytes);
  }
}
