package io.berth.scenario;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.NominationExtensions;
import io.berth.framework.Status;
import io.berth.framework.Timers;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.usage.Usage;
import io.berth.plugins.DefaultPlugins;
import io.berth.scheduler.Scheduler;
import io.berth.scheduler.SchedulerOptions;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.testkit.FakeHandle;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link FakeHandle} behaves as the engine's handle does. The cluster has one node, with room for one pod. */
final class HandleContractTest {
  private static final NodeFixture NODE = node("n1").cpu("8");
  private static final PodFixture RUNNING = pod("running").cpu("1").on("n1");
  private static final PodFixture PENDING = pod("pending").cpu("2");

  /** A started plugin, and the way to let its time pass. */
  private record Subject(OnePodPerNode plugin, Consumer<Duration> advance) {
    Handle handle() {
      return plugin.handle;
    }

    PodInfo pod(String name) {
      return requireNonNull(handle().pod("default/" + name));
    }
  }

  private static final class OnePodPerNode implements FilterPlugin, NominationExtensions {
    final Handle handle;
    final Usage<String> usage;
    boolean failsToPrepare;
    boolean failsToFilter;

    OnePodPerNode(Handle handle) {
      this.handle = handle;
      this.usage = handle.usage(PodInfo::namespace);
    }

    @Override
    public String name() {
      return "OnePodPerNode";
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return failsToFilter ? Status.error("broken") : node.pods().isEmpty() ? Status.SUCCESS : Status.unschedulable("taken");
    }

    @Override
    public @Nullable Object prepareNomination(CycleState state, PodInfo pod, String nodeName, List<PodInfo> victims) {
      if (failsToPrepare) {
        throw new IllegalStateException("broken");
      }
      return null;
    }
  }

  private static Subject subject(String kind) {
    return kind.equals("fake") ? fake() : real();
  }

  private static Subject fake() {
    var handle = new FakeHandle();
    handle.cache().nodes(NODE).pods(RUNNING);
    handle.objects(ResourceKind.PODS).add(RUNNING.obj());
    handle.objects(ResourceKind.PODS).add(PENDING.obj());
    var plugin = new OnePodPerNode(handle);
    handle.running(plugin);
    return new Subject(plugin, handle.time()::advance);
  }

  private static Subject real() {
    var time = VirtualTime.create();
    var cluster = InMemoryCluster.on(time);
    List.of(NODE.obj(), RUNNING.obj(), PENDING.obj()).forEach(cluster::create);
    List<OnePodPerNode> plugins = new ArrayList<>();
    var profile = DefaultPlugins.builder("default-scheduler").enable("OnePodPerNode", handle -> {
      plugins.add(new OnePodPerNode(handle));
      return plugins.get(0);
    });
    Scheduler.builder().cluster(cluster).profile(profile.build()).singleThreaded(time, time.executor())
        .options(SchedulerOptions.builder().manualCycles(true).build()).build().start();
    time.advance(Duration.ZERO);
    return new Subject(plugins.get(0), time::advance);
  }

  @ParameterizedTest
  @ValueSource(strings = {"fake", "real"})
  void isRunningAndKnowsPodsAndSharedObjects(String kind) {
    Handle handle = subject(kind).handle();

    assertThat(List.of(handle.planning().isSynced(), handle.planning().isRunning(), !handle.planning().isClosed())).containsOnly(true);
    assertThat(handle.planning().currentSnapshot().nodes()).flatMap(NodeInfo::pods).map(PodInfo::name).containsExactly("running");
    assertThat(handle.pod("default/unknown")).isNull();
    assertThat(handle.shared(StringBuilder.class, StringBuilder::new)).isSameAs(handle.shared(StringBuilder.class, StringBuilder::new));
  }

  @ParameterizedTest
  @ValueSource(strings = {"fake", "real"})
  void aTrialChangesFitAndUsageAndLeavesNoTrace(String kind) {
    Subject subject = subject(kind);
    Usage<String> usage = subject.plugin().usage;

    long cpuInTrial = subject.handle().planning().trial(trial -> {
      assertThat(trial.place(subject.pod("pending"), "n1").plugin()).isEqualTo("OnePodPerNode");
      assertThatIllegalArgumentException().isThrownBy(() -> trial.place(subject.pod("running"), "n1"));
      trial.remove(subject.pod("running"));
      assertThat(trial.place(subject.pod("pending"), "n1").isSuccess()).isTrue();
      return usage.allocated("default").get(ResourceName.CPU);
    });

    assertThat(cpuInTrial).isEqualTo(2000);
    assertThat(usage.allocated("default").get(ResourceName.CPU)).isEqualTo(1000);
    assertThat(subject.handle().planning().currentSnapshot().nodes().get(0).pods()).map(PodInfo::name).containsExactly("running");
  }

  @ParameterizedTest
  @ValueSource(strings = {"fake", "real"})
  void aNominationIgnoresFilterAndIsWithdrawnOnlyFromItsNode(String kind) {
    Subject subject = subject(kind);
    Handle handle = subject.handle();
    PodInfo pod = subject.pod("pending");
    subject.plugin().failsToFilter = true;

    assertThat(handle.planning().nominate(pod, "n1", List.of()).isSuccess()).isTrue();
    handle.planning().withdraw(pod, "n2", List.of());
    assertThat(handle.nominator().nominatedNode(pod.uid())).isEqualTo("n1");
    handle.planning().withdraw(pod, "n1", List.of());
    assertThat(handle.nominator().isEmpty()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"fake", "real"})
  void anUnknownNodeAPlacedPodOrAFailingPluginPreventsANomination(String kind) {
    Subject subject = subject(kind);
    Handle handle = subject.handle();

    assertThat(handle.planning().nominate(subject.pod("pending"), "n2", List.of()).isRejected()).isTrue();
    assertThat(handle.planning().nominate(subject.pod("running"), "n1", List.of()).message()).contains("already has a node");
    subject.plugin().failsToPrepare = true;
    assertThat(handle.planning().nominate(subject.pod("pending"), "n1", List.of()).isError()).isTrue();
    assertThat(handle.nominator().isEmpty()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"fake", "real"})
  void tasksRunLaterAndPeriodicOnesUntilTheyAreCancelled(String kind) {
    Subject subject = subject(kind);
    Handle handle = subject.handle();
    List<String> runs = new ArrayList<>();

    handle.schedulingExecutor().execute(() -> runs.add("task"));
    Timers.Timer timer = handle.every(Duration.ofSeconds(10), () -> runs.add("tick"));
    assertThat(runs).isEmpty();
    subject.advance().accept(Duration.ofSeconds(25));
    assertThat(timer.cancel()).isTrue();
    subject.advance().accept(Duration.ofSeconds(25));

    assertThat(runs).containsExactly("task", "tick", "tick");
    assertThatIllegalArgumentException().isThrownBy(() -> handle.every(Duration.ZERO, () -> {}));
  }
}
