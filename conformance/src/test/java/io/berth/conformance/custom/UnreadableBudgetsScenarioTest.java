package io.berth.conformance.custom;

import static io.berth.framework.cluster.ResourceKind.POD_DISRUPTION_BUDGETS;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.config.SchedulerConfiguration;
import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.scheduler.Scheduler;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One node is full of a pod that an urgent one could evict, and the scheduler may not read disruption budgets. */
@Tag("preemption")
final class UnreadableBudgetsScenarioTest {
  /** Plans require the kind, so their profile holds all its pods until the first list. */
  private static final String CAUSE = "(?s).*(PodDisruptionBudgets cannot be read|poddisruptionbudgets.policy/v1 is forbidden).*";

  private final VirtualTime time = VirtualTime.create();
  private final InMemoryCluster cluster = InMemoryCluster.on(time);
  private Consumer<WatchFailure.Reason> fail = reason -> {};
  private Runnable grant = () -> {};

  private final class Rights implements ClusterEvents {
    private final boolean listedOnce;

    Rights(boolean listedOnce) {
      this.listedOnce = listedOnce;
    }

    @Override
    public <T extends HasMetadata> Watch watch(ResourceKind<T> kind, EventSink<T> sink) {
      if (!kind.equals(POD_DISRUPTION_BUDGETS)) {
        return cluster.watch(kind, sink);
      }
      fail = reason -> sink.interrupted(new WatchFailure(POD_DISRUPTION_BUDGETS, reason, "no"));
      grant = listedOnce ? sink::resumed : () -> {
        sink.synced();
        sink.resumed();
      };
      return listedOnce ? cluster.watch(kind, sink) : () -> {};
    }
  }

  @ParameterizedTest
  @CsvSource(textBlock = """
      bin-packing.yaml, own,   false, false, FORBIDDEN
      bin-packing.yaml, own,   false, true,  FORBIDDEN
      bin-packing.yaml, own,   false, true,  ERROR
      bin-packing.yaml, own,   false, true,  FORBIDDEN ERROR
      bin-packing.yaml, own,   false, true,  FORBIDDEN UNREACHABLE
      gpu-cluster.yaml, own,   false, false, FORBIDDEN
      gpu-cluster.yaml, own,   true,  false, FORBIDDEN
      gpu-cluster.yaml, guest, false, false, FORBIDDEN
      gpu-cluster.yaml, guest, false, true,  FORBIDDEN
      gpu-cluster.yaml, guest, true,  false, FORBIDDEN
      opsche.yaml,      own,   false, false, FORBIDDEN
      opsche.yaml,      own,   false, true,  FORBIDDEN
      """)
  void nothingIsEvictedUntilBudgetsCanBeRead(String file, String queueOfVictim, boolean gang, boolean listedOnce, String failures) {
    var configuration = SchedulerConfiguration.load(Path.of("../examples/config", file));
    String name = configuration.profiles().get(0).schedulerName();
    cluster.createAll(List.of(node("n1").cpu("4").pods(110).obj(), KaiQueue.of("own", "").withQuota("cpu", 4000),
        KaiQueue.of("guest", "").withQuota("cpu", 0), KaiPodGroup.of("default", "gang", "own").withMinMember(2),
        pod("low").schedulerName(name).cpu("4").priority(1).label("kai.scheduler/queue", queueOfVictim).on("n1").obj()));
    try (Scheduler scheduler = configuration.schedulerBuilder().cluster(cluster).watches(new Rights(listedOnce)).strict()
        .singleThreaded(time, time.executor()).build()) {
      scheduler.start();
      time.advance(Duration.ofHours(1));
      for (String reason : failures.split(" ", -1)) {
        fail.accept(WatchFailure.Reason.valueOf(reason));
      }
      for (String member : gang ? List.of("urgent", "second") : List.of("urgent")) {
        PodFixture pod = pod(member).schedulerName(name).cpu("2").priority(90).label("kai.scheduler/queue", "own");
        cluster.create((gang ? pod.annotation(KaiPodGroup.ANNOTATION, "gang") : pod).obj());
      }
      time.advance(Duration.ofMinutes(10));

      assertThat(isRunning("low")).isTrue();
      assertThat(requireNonNull(cluster.pod("urgent")).getStatus().getConditions())
          .anyMatch(condition -> String.valueOf(condition.getMessage()).matches(CAUSE));

      grant.run();
      time.advance(Duration.ofSeconds(20));

      assertThat(isRunning("low")).isFalse();
    }
  }

  private boolean isRunning(String name) {
    var pod = cluster.pod(name);
    return pod != null && !pod.isMarkedForDeletion();
  }
}
