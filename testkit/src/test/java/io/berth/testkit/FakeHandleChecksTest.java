package io.berth.testkit;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.QueueOrder;
import io.berth.framework.Status;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.event.QueueingHint;
import io.berth.framework.event.QueueingHintFn;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Planning;
import io.berth.framework.planning.Trial;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The fake handle fails the mistakes that a running scheduler only warns about, or cannot see. */
class FakeHandleChecksTest {
  private final FakeHandle handle = new FakeHandle(new FakeCache().nodes(node("n1").cpu("1")));
  private final PodInfo pod = pod("p").cpu("1").info();

  private record Careless(BiConsumer<PodInfo, NodeInfo> mistake) implements FilterPlugin {
    @Override
    public String name() {
      return "Careless";
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      mistake.accept(pod, node);
      return Status.SUCCESS;
    }
  }

  /** A custom resource without {@code hashCode}. */
  private static final class Licence implements HasMetadata {
    private final ObjectMeta metadata = pod("l").obj().getMetadata();
    int seats;

    @Override
    public ObjectMeta getMetadata() {
      return metadata;
    }

    @Override
    public void setMetadata(ObjectMeta value) {}

    @Override
    public void setApiVersion(String version) {}
  }

  private void filter(BiConsumer<PodInfo, NodeInfo> mistake) {
    new Careless(mistake).filter(new CycleState(), handle.lend(pod), handle.cache().node("n1"));
  }

  @Test
  void listerRequestedInAnExtensionPointFails() {
    assertThat(handle.lister(ResourceKind.PODS).list()).isEmpty();
    assertThatThrownBy(() -> filter((p, n) -> handle.lister(ResourceKind.PODS)))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContainingAll("lister of pods.v1 after the start", "FakeHandleChecksTest.java:", "in the plugin's constructor");
  }

  @Test
  void listerRequestedInAHintThatIsAMethodReferenceFails() {
    QueueingHintFn<PodInfo> hint = this::asksForALister;
    assertThatThrownBy(() -> hint.hint(pod, null, pod)).hasMessageContainingAll("lister of pods.v1 after the start", "asksForALister");
  }

  private QueueingHint asksForALister(PodInfo waiting, @Nullable PodInfo before, @Nullable PodInfo after) {
    return handle.lister(ResourceKind.PODS).list(waiting.namespace()).isEmpty() || Objects.equals(before, after)
        ? QueueingHint.QUEUE_SKIP
        : QueueingHint.QUEUE;
  }

  @Test
  void servicesObtainedOnTheSchedulersThreadStillCheckEachCall() {
    Planning planning = handle.planning();
    QueueOrder order = handle.queueOrder();
    Map<String, Runnable> calls = Map.of(
        "Planning.currentSnapshot", planning::currentSnapshot,
        "Planning.trial", () -> planning.trial(Trial::snapshot),
        "Planning.isSynced", planning::isSynced,
        "Planning.isRunning", planning::isRunning,
        "Planning.isClosed", planning::isClosed,
        "Planning.nominate", () -> planning.nominate(pod, "n1", List.of()),
        "Planning.withdraw", () -> planning.withdraw(pod, "n1", List.of()),
        "QueueOrder.groupChanged", () -> order.groupChanged("team"),
        "Handle.usage", () -> handle.usage(PodInfo::namespace));
    calls.forEach((name, call) -> {
      handle.workExecutor().execute(call);
      assertThatThrownBy(handle.time()::run).hasMessageContaining(name + " from a task of workExecutor()");
      assertThatThrownBy(handle::verify).hasMessageContaining(name);
      call.run();
    });
    assertThat(handle.changedGroups()).containsExactly("team");
  }

  @Test
  void callFromAnotherThreadFailsTheNextStepEvenIfAFutureSwallowsIt() {
    assertThatThrownBy(CompletableFuture.runAsync(() -> handle.activate(pod), task -> new Thread(task, "http").start())::join)
        .hasCauseInstanceOf(IllegalStateException.class);
    assertThatThrownBy(handle.time()::run).hasMessageContainingAll("PodActivator.activate from thread \"http\"", "schedulingExecutor()");
    assertThat(handle.activated()).isEmpty();
  }

  @Test
  void timersAndWorkCountAsOtherThreads() {
    handle.timers().schedule(Duration.ZERO, () -> handle.schedulingExecutor().execute(() -> handle.activate(pod)));
    handle.time().advance(Duration.ZERO);
    assertThat(handle.activated()).containsExactly(pod);

    Lister<Pod> pods = handle.lister(ResourceKind.PODS);
    handle.blocking(pods::list);
    assertThatThrownBy(handle.time()::run).hasMessageContaining("Lister.list from a task of workExecutor()");
    handle.timers().schedule(Duration.ZERO, handle::snapshot);
    assertThatThrownBy(() -> handle.time().advance(Duration.ZERO)).hasMessageContaining("Handle.snapshot from a task of timers()");
  }

  @Test
  void changedPodAndNodeAreNamedWithTheField() {
    filter((p, n) -> p.pod().getSpec().getContainers().get(0).setImage("other"));
    filter((p, n) -> n.node().getMetadata().setLabels(Map.of("hacked", "1")));
    assertThatThrownBy(handle.time()::run)
        .hasMessageContainingAll("Pod default/p was changed at .spec.containers", "Node n1 was changed at .metadata.labels", "a copy");
  }

  @Test
  void changedCustomResourceIsFoundAfterItWasReplaced() {
    var kind = new ResourceKind<>("example.com", "v1", "licences", "Licence", true, Licence.class);
    handle.objects(kind).add(new Licence());
    assertThat(handle.lister(kind).list().get(0).seats++).isZero();
    handle.objects(kind).update(new Licence());
    assertThatThrownBy(handle::verify).hasMessageContaining("Licence default/l was changed at .seats");
  }

  private record Declaring(FakeHandle handle) implements FilterPlugin {
    @Override
    public String name() {
      return "Declaring";
    }

    @Override
    public Set<ResourceKind<?>> reads() {
      return Set.of(ResourceKind.PODS);
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return handle.lister(ResourceKind.PODS).list().isEmpty() ? Status.SUCCESS : Status.unschedulable("pods exist");
    }
  }

  @Test
  void lateListerOfAPluginThatDeclaresKindsPasses() {
    assertThat(new Declaring(handle).filter(new CycleState(), pod, handle.cache().node("n1")).isSuccess()).isTrue();
  }
}
