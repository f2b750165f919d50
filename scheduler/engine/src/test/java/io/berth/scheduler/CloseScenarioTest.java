package io.berth.scheduler;

import static io.berth.scheduler.GangCluster.gang;
import static io.berth.scheduler.GangCluster.members;
import static io.berth.scheduler.fake.Plugins.now;
import static io.berth.scheduler.fake.Plugins.permit;
import static io.berth.scheduler.fake.Plugins.preBind;
import static io.berth.scheduler.fake.Plugins.profile;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.BindPlugin;
import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.ExtensionPoint;
import io.berth.framework.Handle;
import io.berth.framework.PermitDecision;
import io.berth.framework.Plugin;
import io.berth.framework.PreFlightDecision;
import io.berth.framework.Profile;
import io.berth.framework.ReservePlugin;
import io.berth.framework.Status;
import io.berth.framework.cluster.Cluster;
import io.berth.framework.cluster.ClusterSession;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.watches.ApiServerSession;
import io.berth.scheduler.fake.FakeCluster;
import io.berth.scheduler.fake.SchedulerHarness;
import io.fabric8.kubernetes.api.model.Pod;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A scheduler is closed while it has binding cycles. */
final class CloseScenarioTest {
  private final List<String> calls = new ArrayList<>();
  private final CompletableFuture<Status> attaching = new CompletableFuture<>();
  private BiConsumer<Handle, PodInfo> undo = (handle, pod) -> {};
  private boolean obeysCancellation = true;
  private boolean lacksLease;

  /** Counts as built in and has no PreBind, like a plugin with whose handle the shared writer of claims may have been created. */
  private final class Disk implements ReservePlugin, BuiltInPlugin, AutoCloseable {
    private final Handle handle;

    Disk(Handle handle) {
      this.handle = handle;
    }

    @Override
    public String name() {
      return "Disk";
    }

    @Override
    public Status reserve(CycleState state, PodInfo pod, String nodeName) {
      return Status.SUCCESS;
    }

    @Override
    public boolean reservesInPodGroupSearch() {
      return false;
    }

    @Override
    public void unreserve(CycleState state, PodInfo pod, String nodeName) {
      calls.add("unreserve " + pod.name());
      undo.accept(handle, pod);
    }

    @Override
    public void close() {
      calls.add("close");
    }
  }

  private CompletionStage<Status> attach(PodInfo pod, Cancellation cancellation) {
    cancellation.onCancel(() -> {
      calls.add("cancel " + pod.name());
      if (obeysCancellation) {
        attaching.complete(Status.error("stopped"));
      }
    });
    return attaching;
  }

  private Profile attachingDisks() {
    return profile("default-scheduler").enable("Disk", Disk::new)
        .enable("Attach", _ -> preBind("Attach", PreFlightDecision.run(), this::attach)).build();
  }

  private SchedulerHarness inPreBind(UnaryOperator<SchedulerBuilder> change) {
    return new SchedulerHarness(change, attachingDisks()).given(node("n1").obj(), pod("p").obj());
  }

  private static CompletableFuture<Void> close(SchedulerHarness harness) {
    harness.scheduler().close();
    harness.time.run();
    return harness.scheduler().closed().toCompletableFuture();
  }

  @Test
  void preBindIsCancelledAndItsPodUnreservedBeforeThePluginsClose() {
    SchedulerHarness harness = inPreBind(builder -> builder);

    assertThat(close(harness)).isCompleted();
    assertThat(calls).containsExactly("cancel p", "unreserve p", "close");
    assertThat(harness.cluster.bindings()).isEmpty();
    assertThat(harness.cluster.events()).isEmpty();
    assertThat(harness.time.waitingTimers()).isZero();
  }

  @Test
  void aPodThatWaitsInPermitIsUnreserved() {
    var harness = new SchedulerHarness(profile("default-scheduler").enable("Disk", Disk::new)
        .enable("Wait", _ -> permit("Wait", pod -> PermitDecision.waitAtMost(ofSeconds(60)))).build());

    assertThat(close(harness.given(node("n1").obj(), pod("p").obj()))).isCompleted();
    assertThat(calls).containsExactly("unreserve p", "close");
  }

  @Test
  void theCloseWaitsForTheCallAndTheWriteThatUndoTheWork() {
    Queue<Runnable> heldCalls = new ArrayDeque<>();
    undo = (handle, pod) -> handle.blocking(() -> calls.add("detach"))
        .thenCompose(_ -> handle.writes().delete(ObjectRef.of(ResourceKind.PODS, pod.pod())))
        .thenAccept(outcome -> calls.add("written: " + outcome.isDone()));
    SchedulerHarness harness = inPreBind(builder -> builder.workExecutor(heldCalls::add));
    CompletableFuture<Void> closed = close(harness);
    assertThat(closed).isNotDone();

    heldCalls.remove().run();
    harness.time.run();

    assertThat(closed).isCompleted();
    assertThat(calls).containsExactly("cancel p", "unreserve p", "detach", "written: true", "close");
  }

  @Test
  void onOwnThreadsTheCloseInterruptsPreBindAndReturnsWhenTheWorkIsUndone() throws InterruptedException {
    var entered = new CountDownLatch(1);
    var detached = new CompletableFuture<String>();
    undo = (handle, pod) -> handle.blocking(pod::name).thenAccept(detached::complete);
    Profile profile = profile("default-scheduler").enable("Disk", Disk::new)
        .enable("Attach", handle -> preBind("Attach", PreFlightDecision.run(), (pod, cancellation) -> handle.blocking(cancellation, () -> {
          entered.countDown();
          return attaching.get();
        }))).build();
    var cluster = new FakeCluster();
    cluster.put(node("n1").obj());
    cluster.put(pod("p").obj());

    try (Scheduler scheduler = Scheduler.builder().cluster(cluster).profile(profile).build()) {
      scheduler.start();
      entered.await();
    }

    assertThat(detached).isCompletedWithValue("p");
  }

  @Test
  void theRoomServiceEvictsNoPodDuringTheWait() {
    obeysCancellation = false;
    SchedulerHarness harness = inPreBind(builder -> builder);
    assertThat(close(harness)).isNotDone();

    Handle room = harness.scheduler().engine().parts().roomHandles().get("default-scheduler");
    room.writes().delete(ObjectRef.of(ResourceKind.PODS, harness.cluster.pod("p")));

    assertThat(harness.cluster.podNames()).containsExactly("p");
  }

  @Test
  void pluginsThatNeverAnswerDelayTheCloseBySevenSeconds() {
    obeysCancellation = false;
    undo = (handle, pod) -> handle.blocking(() -> "never runs");
    SchedulerHarness harness = inPreBind(builder -> builder.workExecutor(_ -> {}));
    CompletableFuture<Void> closed = close(harness);

    harness.time.advance(ofSeconds(3));
    assertThat(calls).containsExactly("cancel p", "unreserve p");
    assertThat(closed).isNotDone();
    harness.time.advance(ofSeconds(4));
    assertThat(closed).isCompleted();
  }

  @Test
  void aPodWhoseBindingIsSentIsNotUnreserved() {
    attaching.complete(Status.SUCCESS);
    var harness = new SchedulerHarness(attachingDisks());
    CompletableFuture<WriteOutcome<Pod>> binding = harness.cluster.holdNextBinding();
    CompletableFuture<Void> closed = close(harness.given(node("n1").obj(), pod("p").obj()));

    binding.complete(harness.cluster.bindNow("p", "n1"));
    harness.time.run();

    assertThat(closed).isCompleted();
    assertThat(calls).containsExactly("close");
  }

  @Test
  void closeNowUnreservesNothingSinceAnotherSchedulerMayBeBindingThePod() {
    SchedulerHarness harness = inPreBind(builder -> builder);

    harness.scheduler().closeNow();
    harness.time.run();

    assertThat(harness.scheduler().closed()).isCompleted();
    assertThat(calls).containsExactly("cancel p", "close");
  }

  @Test
  void aSchedulerThatHasLostItsLeaseUnreservesNothing() {
    var cluster = new FakeCluster();
    var harness = new SchedulerHarness(builder -> builder.cluster(elected(cluster)), attachingDisks());
    cluster.put(node("n1").obj());
    cluster.put(pod("p").obj());
    harness.run();
    lacksLease = true;

    assertThat(close(harness)).isCompleted();
    assertThat(calls).containsExactly("cancel p", "close");
  }

  private Cluster elected(FakeCluster cluster) {
    ClusterSession session = cluster.openSession();
    return (Cluster) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {ClusterSession.class, ApiServerSession.class},
        (proxy, method, arguments) -> switch (method.getName()) {
          case "openSession" -> proxy;
          case "requiredLease" -> Optional.empty();
          case "lacksLease" -> lacksLease;
          default -> method.invoke(session, arguments);
        });
  }

  @Tag("gangs")
  @Test
  void aGangThatWaitsForOneMemberIsUnreservedWhole() {
    Plugin slow =
        preBind("Attach", PreFlightDecision.run(), (pod, cancelled) -> pod.name().equals("g-1") ? attaching : now(Status.SUCCESS));
    GangCluster cluster =
        new GangCluster(profile -> profile.enable("Disk", Disk::new), slow).nodesWithCpus(1, 1, 1).add(gang("g", 3)).add(members("g", 3));
    CompletableFuture<Void> closed = close(cluster.harness);

    attaching.complete(Status.SUCCESS);
    cluster.harness.time.run();

    assertThat(closed).isCompleted();
    assertThat(calls).containsExactlyInAnyOrder("unreserve g-0", "unreserve g-1", "unreserve g-2", "close");
    assertThat(cluster.harness.cluster.bindings()).isEmpty();
  }

  private GangCluster gangWithTwoOfThreeBound() {
    Plugin slowBind = new SlowBind("SlowBind", attaching);
    GangCluster cluster = new GangCluster(
        profile -> profile.enable("Disk", Disk::new).firstAt(ExtensionPoint.BIND, List.of("SlowBind")), slowBind)
        .nodesWithCpus(1, 1, 1).add(gang("g", 3)).add(members("g", 3));
    assertThat(cluster.nodesOf("g")).hasSize(2);
    return cluster;
  }

  @Tag("gangs")
  @Test
  void aGangWhoseBindingHasBegunIsBoundWholeEvenIfThatTakesLong() {
    GangCluster cluster = gangWithTwoOfThreeBound();
    CompletableFuture<Void> closed = close(cluster.harness);

    cluster.harness.time.advance(ofSeconds(17));
    attaching.complete(Status.SKIP);
    cluster.harness.time.run();

    assertThat(closed).isCompleted();
    assertThat(cluster.nodesOf("g")).hasSize(3);
    assertThat(calls).containsExactly("close");
  }

  @Tag("gangs")
  @Test
  void aGangDelaysTheCloseByTwentySecondsAtMost() {
    GangCluster cluster = gangWithTwoOfThreeBound();
    CompletableFuture<Void> closed = close(cluster.harness);

    cluster.harness.time.advance(ofSeconds(18));
    attaching.complete(Status.SKIP);
    cluster.harness.time.advance(ofSeconds(2));

    assertThat(closed).isCompleted();
    assertThat(cluster.nodesOf("g")).hasSize(2);
    assertThat(calls).containsExactly("unreserve g-1", "close");
  }

  /** Keeps the binding of {@code g-1} from being sent, as a client's rate limit does. */
  private record SlowBind(String name, CompletionStage<Status> turn) implements BindPlugin {
    @Override
    public CompletionStage<Status> bind(CycleState state, PodInfo pod, String nodeName) {
      return pod.name().equals("g-1") ? turn : now(Status.SKIP);
    }
  }
}
