package io.berth.conformance.callbacks;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.conformance.GpuCluster;
import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.Handle;
import io.berth.framework.PermitDecision;
import io.berth.framework.PermitPlugin;
import io.berth.framework.Status;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.model.PodInfo;
import io.berth.resize.plugins.Backfill;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A pod fits, and a plugin takes it back after each placement. Backfill must not retry it at once, although it has waited for long. */
@Tag("queues")
final class RefusedBindingsScenarioTest {
  private final AtomicInteger attempts = new AtomicInteger();

  private record Refusing(String name, Handle handle, AtomicInteger attempts) implements PermitPlugin, EnqueueExtensions {
    @Override
    public PermitDecision permit(CycleState state, PodInfo pod, String nodeName) {
      assertThat(attempts.incrementAndGet()).isLessThan(30);
      if (name.equals("Failing")) {
        return PermitDecision.reject(Status.error("the service is down"));
      }
      handle.blocking(() -> "not approved").thenAccept(reason -> handle.waitingPod(pod.uid()).reject(name, reason));
      return PermitDecision.waitAtMost(Duration.ofMinutes(1));
    }

    @Override
    public List<ClusterEventWithHint<?>> eventsToRegister() {
      return List.of();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"Failing", "Rejecting"})
  void backfillRetriesThePodNoMoreOftenThanItsBackoffWould(String plugin) {
    GpuCluster.withNodes(node("n1").cpu("4"))
        .profile(profile -> profile.replace(Backfill.NAME, Backfill.factory(Map.of("holdAfter", "10s"))))
        .using(plugin, handle -> new Refusing(plugin, handle, attempts))
        .arrives(pod("p").cpu("1").restartPolicy("Never")).after(Duration.ofMinutes(2)).run();

    assertThat(attempts).hasValueBetween(1, 20);
  }
}
