package io.berth.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.PermitDecision;
import io.berth.framework.PermitPlugin;
import io.berth.framework.Profile;
import io.berth.framework.model.PodInfo;
import io.berth.plugins.DefaultPlugins;
import io.berth.scheduler.Scheduler;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.SampleObjects;
import io.berth.simulator.VirtualTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class BlockingCallScenarioTest {
  private final VirtualTime time = VirtualTime.create();
  private final InMemoryCluster cluster = InMemoryCluster.on(time);
  private final Queue<Runnable> work = new ArrayDeque<>();
  private final List<String> steps = new ArrayList<>();

  private record Asks(String name, Handle handle, List<String> steps) implements PermitPlugin {
    @Override
    public PermitDecision permit(CycleState state, PodInfo pod, String nodeName) {
      handle.blocking(() -> steps.add("call")).thenRun(() -> {
        steps.add("answer");
        handle.waitingPod(pod.uid()).allow(name);
      });
      return PermitDecision.waitAtMost(Duration.ofMinutes(1));
    }
  }

  @Test
  void theCallRunsOnTheWorkExecutorAndItsAnswerOnTheSchedulersThread() {
    cluster.createAll(List.of(SampleObjects.node("n1", "1", "1Gi"), SampleObjects.pod("web", "1", "1Gi")));
    Profile profile = DefaultPlugins.builder(Profile.DEFAULT_SCHEDULER_NAME).enable("Asks", h -> new Asks("Asks", h, steps)).build();
    try (Scheduler scheduler =
        Scheduler.builder().cluster(cluster).profile(profile).singleThreaded(time, time.executor()).workExecutor(work::add).build()) {
      scheduler.start();
      time.run();
      assertThat(steps).isEmpty();
      work.remove().run();
      assertThat(steps).containsExactly("call");
      time.run();
      assertThat(steps).containsExactly("call", "answer");
      assertThat(cluster.pod("web").getSpec().getNodeName()).isEqualTo("n1");
    }
  }
}
