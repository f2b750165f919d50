package io.berth.scheduler;

import static io.berth.scheduler.fake.Plugins.profile;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.NodeOnly;
import io.berth.framework.Polled;
import io.berth.framework.Profile;
import io.berth.framework.Status;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.scheduler.fake.SchedulerHarness;
import io.berth.testkit.RecordingMetrics;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

/** A plugin keeps pods off the nodes that a source names. It polls every ten seconds, with a time-out of 30. */
final class PolledScenarioTest {
  private static final Callable<Set<String>> DOWN = () -> {
    throw new IOException("connection refused");
  };

  private final RecordingMetrics metrics = new RecordingMetrics();
  private final Queue<Runnable> heldCalls = new ArrayDeque<>();
  private final List<Handle> handles = new ArrayList<>();
  private Callable<Set<String>> source = () -> Set.of("n1");
  private int calls;

  /** Has its results cached, and registers no event. */
  private record Avoiding(String name, Polled<Set<String>> nodes) implements FilterPlugin, NodeOnly, EnqueueExtensions {
    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return nodes.latest().orElse(Set.of()).contains(node.name()) ? Status.unresolvable("hot") : Status.SUCCESS;
    }

    @Override
    public List<ClusterEventWithHint<?>> eventsToRegister() {
      return List.of();
    }
  }

  private Avoiding avoiding(Handle handle, Duration period) {
    handles.add(handle);
    return new Avoiding("Avoiding", handle.poll("hot", period, ofSeconds(30), () -> {
      calls++;
      return source.call();
    }));
  }

  private Profile polling(String name) {
    return profile(name).enable("Avoiding", handle -> avoiding(handle, ofSeconds(10))).build();
  }

  private SchedulerHarness withOnePod() {
    return new SchedulerHarness(builder -> builder.metrics(metrics), polling("default-scheduler")).given(node("n1").obj(), pod("p").obj());
  }

  private SchedulerHarness withHeldCalls() {
    return new SchedulerHarness(builder -> builder.metrics(metrics).workExecutor(heldCalls::add), polling("default-scheduler"))
        .given(node("n1").obj(), pod("p").obj());
  }

  @Test
  void podsWaitForTheFirstAnswer() {
    SchedulerHarness harness = withHeldCalls().advance(ofSeconds(29));
    assertThat(harness.nodeOf("p")).isEmpty();
    assertThat(harness.scheduler().notReadyReason()).hasValue("waiting for the first answer of the polled value hot");
    assertThat(harness.scheduler().problem()).isEmpty();

    heldCalls.remove().run();

    assertThat(harness.given(node("n2").obj()).advance(ofSeconds(2)).nodeOf("p")).isEqualTo("n2");
    assertThat(harness.scheduler().notReadyReason()).isEmpty();
  }

  @Test
  void podsWaitOnlyUntilTheTimeOut() {
    SchedulerHarness harness = withHeldCalls().advance(ofSeconds(30));

    assertThat(harness.nodeOf("p")).isEqualTo("n1");
    assertThat(metrics.value("berth_polls_total", "hot", "timeout")).isEqualTo(1);
  }

  @Test
  void aNewLeaderWaitsForASourceThatRefusesItsFirstCalls() {
    source = DOWN;
    SchedulerHarness harness = SchedulerHarness.standby(polling("default-scheduler")).given(node("n1").obj(), pod("p").obj());
    harness.advance(ofSeconds(60));
    assertThat(calls).isZero();

    harness.scheduler().start();
    harness.advance(ofSeconds(3));
    source = () -> Set.of("n1");
    harness.advance(ofSeconds(1));

    assertThat(harness.cluster.conditionMessage("p")).contains("hot");
    assertThat(harness.cluster.bindings()).isEmpty();
  }

  @Test
  void aChangeClearsTheCachesAndRetriesThePodsButAnEqualAnswerDoesNot() {
    SchedulerHarness harness = withOnePod().advance(ofSeconds(50));
    assertThat(harness.waiting("p").attempts()).isEqualTo(1);

    source = Set::of;

    assertThat(harness.advance(ofSeconds(10)).nodeOf("p")).isEqualTo("n1");
  }

  @Test
  void failedPollsRetryThePodsOnlyOfAPluginThatReadsTheAge() {
    SchedulerHarness harness = withOnePod();
    source = DOWN;
    assertThat(harness.advance(ofSeconds(25)).waiting("p").attempts()).isEqualTo(1);

    assertThat(harness.scheduler().plugin(Avoiding.class).nodes().age()).isEqualTo(ofSeconds(20));

    assertThat(harness.advance(ofSeconds(10)).waiting("p").attempts()).isEqualTo(2);
  }

  @Test
  void theLastAnswerStaysAndAgesWhileTheSourceFails() {
    SchedulerHarness harness = withOnePod();
    Polled<Set<String>> polled = harness.scheduler().plugin(Avoiding.class).nodes();
    source = DOWN;

    assertThat(harness.advance(ofSeconds(35)).nodeOf("p")).isEmpty();
    assertThat(polled.age()).isEqualTo(ofSeconds(30));
    assertThat(metrics.value("berth_polled_age_seconds", "hot")).isEqualTo(30);
    assertThat(metrics.value("berth_polls_total", "hot", "error")).isEqualTo(3);

    source = () -> Set.of("n1");
    harness.advance(ofSeconds(5));
    assertThat(polled.age()).isZero();
  }

  @Test
  void twoProfilesShareOnePollAndBothRetryTheirPods() {
    SchedulerHarness harness = new SchedulerHarness(sharing("a"), sharing("b"))
        .given(node("n1").obj(), pod("p").schedulerName("a").obj(), pod("q").schedulerName("b").obj());
    source = Set::of;

    assertThat(harness.advance(ofSeconds(10)).cluster.bindings()).containsExactlyInAnyOrder("p>n1", "q>n1");
    assertThat(calls).isEqualTo(2);
  }

  private Profile sharing(String name) {
    return profile(name).enable("Avoiding", handle -> handle.shared(Avoiding.class, () -> avoiding(handle, ofSeconds(10)))).build();
  }

  @Test
  void aNameIsPolledOnceAndNotAfterTheClose() {
    var harness = new SchedulerHarness(polling("a"), polling("b")).advance(ofSeconds(10));
    harness.scheduler().close();
    harness.time.advance(ofSeconds(60));

    assertThat(calls).isEqualTo(2);
  }

  @Test
  void misuseIsRefusedWithItsRemedy() {
    Profile faster = profile("b").enable("Avoiding", handle -> avoiding(handle, ofSeconds(1))).build();
    assertThatIllegalArgumentException().isThrownBy(() -> new SchedulerHarness(polling("a"), faster)).withMessageContaining("another name");

    withOnePod();
    assertThatIllegalStateException().isThrownBy(() -> avoiding(handles.getLast(), ofSeconds(10))).withMessageContaining("factory");
  }
}
