package io.berth.scenario;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.NodeChanges;
import io.berth.framework.PermitDecision;
import io.berth.framework.PermitPlugin;
import io.berth.framework.PluginFactory;
import io.berth.framework.ScorePlugin;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A scenario fails for a plugin's mistake, even though the engine catches the plugin's exceptions. */
class PluginMistakesScenarioTest {
  private record Careless(Handle handle, BiConsumer<Handle, PodInfo> mistake) implements FilterPlugin {
    @Override
    public String name() {
      return "Careless";
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      mistake.accept(handle, pod);
      return Status.SUCCESS;
    }
  }

  private static Outcome schedule(BiConsumer<Handle, PodInfo> mistake) {
    return Scenario.withNodes(node("n1").cpu("1")).allowPluginExceptions().using("Careless", handle -> new Careless(handle, mistake))
        .schedule(pod("p"));
  }

  @Test
  void lateListerFails() {
    assertThatThrownBy(() -> schedule((handle, pod) -> handle.lister(ResourceKind.PODS)))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContainingAll("plugin Careless asked for a lister of pods.v1 after the start", "PluginMistakesScenarioTest.java:");
  }

  @Test
  void callFromTheWorkExecutorFails() {
    assertThatThrownBy(() -> schedule((handle, pod) -> handle.blocking(() -> handle.pod(pod.key()))))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("plugin Careless called Handle.pod from a task of workExecutor()");
  }

  @Test
  void planningThatIsPassedToTheWorkExecutorFails() {
    assertThatThrownBy(() -> schedule((handle, pod) -> handle.blocking(handle.planning()::currentSnapshot)))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("plugin Careless called Planning.currentSnapshot from a task of workExecutor()");
  }

  @Test
  void callAfterABlockingCallIsOnTheRightThread() {
    assertThat(schedule((handle, pod) -> handle.blocking(pod::key).thenAccept(handle::pod))).isOn("n1");
  }

  @Test
  void setterOnABorrowedPodFails() {
    assertThatThrownBy(() -> schedule((handle, pod) -> pod.pod().getMetadata().setLabels(Map.of("hacked", "1"))))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("the borrowed Pod default/p was changed at .metadata.labels");
  }

  @Test
  void writeToABorrowedMapExplainsBorrowing() {
    assertThat(schedule((handle, pod) -> pod.pod().getMetadata().getLabels().put("hacked", "1")))
        .isPendingBecause("\"Careless\" filter plugin: UnsupportedOperationException", "borrowed object", "change a copy");
  }

  @Test
  void factoryThatThrowsIsNamed() {
    PluginFactory broken =
        handle -> {
          throw new IllegalStateException("no token");
        };
    assertThatThrownBy(Scenario.withNodes().using("Approval", broken)::run)
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("no token")
        .hasStackTraceContaining("the factory of plugin Approval failed");
  }

  private record Declaring(Handle handle) implements FilterPlugin {
    @Override
    public String name() {
      return "Declaring";
    }

    @Override
    public Set<ResourceKind<?>> reads() {
      return Set.of(ResourceKind.NAMESPACES);
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return handle.lister(ResourceKind.NAMESPACES).list().isEmpty() ? Status.unschedulable("no namespaces") : Status.SUCCESS;
    }
  }

  @Test
  void lateListerOfADeclaredKindIsComplete() {
    var shop = new NamespaceBuilder().withNewMetadata().withName("shop").endMetadata().build();
    assertThat(Scenario.withNodes(node("n1").cpu("1")).with(shop).using("Declaring", Declaring::new).schedule(pod("p"))).isOn("n1");
  }

  @Test
  void lateListerThatTheFactoryHasAskedForIsNoMistake() {
    PluginFactory factory = handle -> {
      handle.lister(ResourceKind.PODS);
      return new Careless(handle, (same, pod) -> same.lister(ResourceKind.PODS));
    };
    assertThat(Scenario.withNodes(node("n1").cpu("1")).using("Careless", factory).schedule(pod("p"))).isOn("n1");
  }

  /** Wakes the pod that it rejects, as a gang plugin does with the siblings of a member. */
  private record Restless(Handle handle) implements PermitPlugin {
    @Override
    public String name() {
      return "Restless";
    }

    @Override
    public PermitDecision permit(CycleState state, PodInfo pod, String nodeName) {
      handle.activator().activate(List.of(pod));
      return new PermitDecision.Reject(Status.unschedulable("not yet"));
    }
  }

  @Tag("slow")
  @Test
  void endlessRetriesFailWithPodAndPlugin() {
    assertThatThrownBy(() -> Scenario.withNodes(node("n1").cpu("1")).using("Restless", Restless::new).schedule(pod("p")))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageMatching("(?s).*and no end.*pod default/p was tried \\d+ times; rejected by Restless: .*not yet.*");
  }

  /** Reads a switch that its signatures leave out. */
  private record Switched(boolean pure, AtomicBoolean rejects, AtomicLong score) implements FilterPlugin, ScorePlugin {
    @Override
    public String name() {
      return "Switched";
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return rejects.get() ? Status.unschedulable("frozen") : Status.SUCCESS;
    }

    @Override
    public Object filterSignature(CycleState state, PodInfo pod) {
      return pod.namespace();
    }

    @Override
    public boolean isFilterPure() {
      return pure;
    }

    @Override
    public long score(CycleState state, PodInfo pod, NodeInfo node) {
      return score.get();
    }

    @Override
    public Object scoreSignature(CycleState state, PodInfo pod) {
      return pod.namespace();
    }
  }

  private static Outcome scheduleAfterSwitching(boolean pure, boolean before, boolean after, long score, boolean announced) {
    var plugin = new Switched(pure, new AtomicBoolean(before), new AtomicLong());
    var changes = new AtomicReference<NodeChanges>();
    return Scenario.withNodes(node("n1").cpu("1"), node("n2").cpu("1"), node("n3").cpu("1")).inThisOrderOnly()
        .using("Switched", handle -> {
          changes.set(handle.nodeChanges());
          return plugin;
        })
        .arrives(pod("first"))
        .when("the switch changes", stage -> {
          plugin.rejects().set(after);
          plugin.score().set(score);
          if (announced) {
            changes.get().allChanged();
          }
        })
        .schedule(pod("second"));
  }

  @ParameterizedTest
  @CsvSource({"true, false, true, 0, filter", "true, true, false, 0, filter", "false, true, false, 0, filter",
    "true, false, false, 7, score"})
  void aWrongSignatureFailsUnlessTheChangeIsAnnounced(boolean pure, boolean before, boolean after, long score, String method) {
    assertThatThrownBy(() -> scheduleAfterSwitching(pure, before, after, score, false))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContainingAll("plugin Switched has a wrong " + method + "Signature", "default/second", "handle.nodeChanges()");
    assertThatCode(() -> scheduleAfterSwitching(pure, before, after, score, true)).doesNotThrowAnyException();
  }
}
