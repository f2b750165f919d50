package io.berth.fit;

import static io.berth.fit.Samples.about;
import static io.berth.fit.Samples.headroom;
import static io.berth.fit.Samples.newPod;
import static io.berth.fit.Samples.node;
import static io.berth.testkit.Fixtures.pod;
import static io.berth.testkit.Fixtures.priorityClass;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.LifecycleExtensions;
import io.berth.framework.Profile;
import io.berth.framework.Status;
import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.ClusterEvents.Watch;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.profile.DefaultProfile;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LimitRange;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClass;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A check that follows a cluster. Events and questions share one queue, so a question sees every event that was sent before it. */
final class FollowingTest {
  private static final FitQuestion ROOM = headroom(newPod("web", "1"));

  private final InMemoryCluster cluster = InMemoryCluster.builder(VirtualTime.create(), Runnable::run).build();
  private final Map<ResourceKind<?>, EventSink<?>> sinks = new ConcurrentHashMap<>();

  /** Follows the cluster, except for the kinds whose sinks the function has dealt with. */
  private FitCheck follow(Profile profile, BiPredicate<ResourceKind<?>, EventSink<?>> intercepted) {
    return FitCheck.builder().profile(profile).follow(new ClusterEvents() {
      @Override
      public <T extends HasMetadata> Watch watch(ResourceKind<T> kind, EventSink<T> sink) {
        sinks.put(kind, sink);
        if (!kind.isMetadataOnly()) {
          cluster.register(kind);
        }
        return intercepted.test(kind, sink) ? () -> {} : cluster.watch(kind, sink);
      }
    });
  }

  private FitCheck follow(Profile profile) {
    return follow(profile, (kind, sink) -> false);
  }

  private FitCheck followWithout(ResourceKind<?> forbidden, Profile profile) {
    return follow(profile, (kind, sink) -> {
      if (kind.equals(forbidden)) {
        sink.interrupted(new WatchFailure(kind, WatchFailure.Reason.FORBIDDEN, "no role"));
      }
      return kind.equals(forbidden);
    });
  }

  private static Profile withFilter(Function<NodeInfo, Status> filter) {
    return DefaultProfile.profile().toBuilder().enable("Own", handle -> new FilterPlugin() {
      @Override
      public String name() {
        return "Own";
      }

      @Override
      public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
        return filter.apply(node);
      }
    }).build();
  }

  private record Repairs(String name, Function<String, List<ConfigMap>> byNode) implements FilterPlugin {
    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return byNode.apply(node.name()).isEmpty() ? Status.SUCCESS : Status.unresolvable("closed for a repair");
    }
  }

  @Test
  void followsChangesAndWritesNothing() throws InterruptedException {
    cluster.createAll(List.of(node("n1", "4"), priorityClass("high", 10), pod("waiting").cpu("1").obj()));
    try (var check = FitCheck.builder().profile(DefaultProfile.profile()).follow(cluster)) {
      assertThat(check.ask(ROOM).fitting()).isEqualTo(4);
      cluster.create(pod("running").cpu("3").on("n1").obj());
      long version = cluster.resourceVersion();

      assertThat(check.ask(ROOM).fitting()).isEqualTo(1);
      assertThat(check.ask(about(newPod("urgent", "4").priorityClassName("high")).withPreemption()).victims())
          .containsExactly("default/running");
      assertThat(check.ask(ROOM).fitting()).isEqualTo(1);
      assertThat(cluster.resourceVersion()).isEqualTo(version);
      assertThat(cluster.events()).isEmpty();
    }
  }

  @Test
  void anIndexHasTheObjectsOfAQuestionOnlyWhileItIsAnswered() throws InterruptedException {
    Profile profile = DefaultProfile.profile().toBuilder().enable("Repairs",
        handle -> new Repairs("Repairs", handle.lister(ResourceKind.of(ConfigMap.class)).index(map -> map.getData().get("closes"))))
        .build();
    ConfigMap repair =
        new ConfigMapBuilder().withNewMetadata().withNamespace("default").withName("repair").endMetadata().addToData("closes", "n1")
            .build();
    cluster.createAll(List.of(node("n1", "4"), node("n2", "1")));

    try (var check = FitCheck.builder().profile(profile).follow(cluster)) {
      assertThat(check.ask(ROOM.with(List.of(repair))).fitting()).isEqualTo(1);
      assertThat(check.ask(ROOM).fitting()).isEqualTo(5);
    }
  }

  @Test
  void saysWhichListIsMissingUntilItIsInSync() throws InterruptedException {
    var opened = new CountDownLatch(1);
    try (var check = follow(DefaultProfile.profile(), (kind, sink) -> {
      if (kind.equals(ResourceKind.PODS)) {
        opened.countDown();
      }
      return kind.equals(ResourceKind.PODS);
    })) {
      opened.await();
      assertThat(check.notReadyReason()).isPresent();
      assertThatExceptionOfType(FitCheckException.class).isThrownBy(() -> check.ask(ROOM.withTimeLimit(Duration.ofMillis(1))))
          .withMessageStartingWith("the fit check is not in sync: ");

      sinks.get(ResourceKind.PODS).synced();

      assertThat(check.ask(ROOM).fitting()).isZero();
      assertThat(check.notReadyReason()).isEmpty();
    }
  }

  @Test
  void aClusterInVirtualTimeIsRefusedWithTheCause() {
    var time = VirtualTime.create();
    var virtual = InMemoryCluster.builder(time, time.executor()).build();
    var failure = new AtomicReference<Throwable>();
    time.executor().execute(() -> {
      try (var check = FitCheck.builder().profile(DefaultProfile.profile()).follow(virtual)) {
        failure.set(catchThrowable(() -> check.ask(ROOM.withTimeLimit(Duration.ofMinutes(1)))));
      }
    });

    time.run();

    assertThat(failure.get()).isInstanceOf(FitCheckException.class)
        .hasMessageContainingAll("the watches could not be opened", "virtual time belongs to thread");
  }

  @Test
  void anAnswerDuringAnOutageIsStaleAndAfterTheEndOfAWatchThereIsNone() throws InterruptedException {
    cluster.create(node("n1", "4"));
    try (var check = follow(DefaultProfile.profile())) {
      check.ask(ROOM);
      EventSink<?> nodes = sinks.get(ResourceKind.NODES);

      nodes.interrupted(new WatchFailure(ResourceKind.NODES, WatchFailure.Reason.UNREACHABLE, "connection refused"));
      assertThat(check.ask(ROOM).staleReason()).contains("the API server is unreachable: connection refused");
      assertThat(check.ask(ROOM).doubts()).contains("the API server is unreachable: connection refused");
      nodes.resumed();
      assertThat(check.ask(ROOM).staleReason()).isEmpty();
      nodes.stopped(new IllegalStateException("its informer was stopped"));
      assertThatExceptionOfType(FitCheckException.class).isThrownBy(() -> check.ask(ROOM)).withMessageContaining("informer was stopped");
    }
  }

  @Tag("slow")
  @Test
  void aForbiddenKindIsNamedAndFailsTheQuestionsThatNeedIt() throws InterruptedException {
    cluster.create(node("n1", "4"));
    try (var check = followWithout(ResourceKind.of(PriorityClass.class), DefaultProfile.profile())) {
      assertThat(check.ask(ROOM).notChecked()).anyMatch(gap -> gap.startsWith("priorityclasses"));
      assertThatExceptionOfType(FitCheckException.class).isThrownBy(() -> check.ask(about(newPod("a", "1").priorityClassName("high"))))
          .withMessageContaining("priorityclasses").withMessageContaining("grant list and watch");
    }
    Profile queues = DefaultProfile.profile().toBuilder().enable(QueueCapacity.NAME, QueueCapacity.factory()).build();
    try (var check = followWithout(KaiQueue.KIND, queues)) {
      assertThatExceptionOfType(FitCheckException.class).isThrownBy(() -> check.ask(ROOM)).withMessageContaining("access to queues");
    }
  }

  @Test
  void aPluginsExceptionIsNoAnswerAndSpoilsNoLaterOne() throws InterruptedException {
    cluster.create(node("n1", "4"));
    var bug = new IllegalStateException("a bug");
    var calls = new AtomicInteger();
    try (var check = follow(withFilter(node -> {
      if (calls.incrementAndGet() == 4) {
        throw bug;
      }
      return Status.SUCCESS;
    }))) {
      assertThatExceptionOfType(FitCheckException.class).isThrownBy(() -> check.ask(ROOM)).withMessageContaining("Own").withCause(bug);
      assertThat(check.ask(ROOM).fitting()).isEqualTo(4);
    }
  }

  @Test
  void startsAndClosesThePlugins() throws InterruptedException {
    var started = new AtomicBoolean();
    var closed = new CountDownLatch(1);
    class Feed implements FilterPlugin, LifecycleExtensions {
      @Override
      public String name() {
        return "Feed";
      }

      @Override
      public void start() {
        started.set(true);
      }

      @Override
      public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
        return started.get() ? Status.SUCCESS : Status.unschedulable("no data yet");
      }

      @Override
      public void close() {
        closed.countDown();
      }
    }
    cluster.create(node("n1", "4"));
    var check = follow(DefaultProfile.profile().toBuilder().enable("Feed", handle -> new Feed()).build());

    assertThat(check.ask(ROOM).fitting()).isEqualTo(4);
    check.close();

    closed.await();
    assertThatExceptionOfType(FitCheckException.class).isThrownBy(() -> check.ask(ROOM)).withMessage("the fit check is closed");
  }

  @Test
  void anInterruptOrTheTimeLimitEndsTheWaitAndThenTheWork() throws InterruptedException {
    cluster.create(node("n1", "100"));
    Thread caller = Thread.currentThread();
    var release = new CompletableFuture<Void>();
    var calls = new AtomicInteger();
    try (var check = follow(withFilter(node -> {
      if (calls.incrementAndGet() == 1) {
        caller.interrupt();
        release.join();
      }
      return Status.SUCCESS;
    }))) {
      assertThatExceptionOfType(InterruptedException.class).isThrownBy(() -> check.ask(ROOM));
      assertThatExceptionOfType(FitCheckException.class).isThrownBy(() -> check.ask(ROOM.withTimeLimit(Duration.ofMillis(1))))
          .withMessageStartingWith("no answer within 1 ms");
      release.complete(null);

      assertThat(check.ask(about(newPod("all", "100"))).allFit()).isTrue();
      assertThat(calls).hasValueLessThan(6);
    }
  }

  @Tag("slow")
  @Test
  void manyThreadsGetTheAnswersOfTheirOwnQuestions() throws Exception {
    cluster.createAll(List.of(node("n1", "12"), node("n2", "12")));
    ExecutorService threads = Executors.newFixedThreadPool(4);
    try (var check = follow(DefaultProfile.profile())) {
      List<Callable<Integer>> questions = IntStream.range(0, 48)
          .<Callable<Integer>>mapToObj(i -> () -> check.ask(headroom(newPod("web", String.valueOf(1 + i % 12)))).fitting()).toList();

      List<Future<Integer>> answers = threads.invokeAll(questions);

      for (int i = 0; i < answers.size(); i++) {
        assertThat(answers.get(i).get()).isEqualTo(2 * (12 / (1 + i % 12)));
      }
    } finally {
      threads.shutdown();
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {ResourceQuota.class, LimitRange.class})
  void withoutTheRightToListTheLimitsOfNamespacesAQuestionFails(Class<? extends HasMetadata> type) {
    cluster.create(node("n1", "4"));
    try (var check = followWithout(ResourceKind.of(type), DefaultProfile.profile())) {
      assertThatExceptionOfType(FitCheckException.class).isThrownBy(() -> check.ask(ROOM))
          .withMessage("the question needs " + ResourceKind.of(type) + ", which cannot be listed; grant list and watch");
    }
  }

  @Test
  void withoutAKindThatThePodsDoNotNameTheCheckIsReadyAndItsAnswersAreInDoubt() throws InterruptedException {
    cluster.create(node("n1", "4"));
    try (var check = followWithout(ResourceKind.RESOURCE_CLAIM_TEMPLATES, DefaultProfile.profile())) {
      FitAnswer answer = check.ask(ROOM);

      assertThat(answer.fitting()).isEqualTo(4);
      assertThat(answer.doubts()).singleElement().asString().startsWith("resourceclaimtemplates");
      assertThat(answer.staleReason()).isEmpty();
      assertThat(check.notReadyReason()).isEmpty();
    }
  }

  private static Pod podOfAJob() {
    return pod("worker").cpu("1").on("n1").obj().edit().editMetadata().addNewOwnerReference().withApiVersion("batch/v1").withKind("Job")
        .withName("train").withUid("u").withController(true).endOwnerReference().endMetadata().build();
  }

  @Test
  void aQuestionWaitsForTheOwnersThatARunningPodHasJustNamed() throws InterruptedException {
    cluster.create(node("n1", "4"));
    Profile queues = DefaultProfile.profile().toBuilder().enable(QueueCapacity.NAME, QueueCapacity.factory()).build();
    try (var check = follow(queues, (kind, sink) -> kind.isMetadataOnly())) {
      check.ask(ROOM);
      cluster.create(podOfAJob());

      assertThatExceptionOfType(FitCheckException.class).isThrownBy(() -> check.ask(ROOM.withTimeLimit(Duration.ofMillis(100))));
    }
  }

  @Test
  void aForbiddenKindOfOwnerIsADoubt() throws InterruptedException {
    cluster.createAll(List.of(node("n1", "4"), podOfAJob()));
    Profile queues = DefaultProfile.profile().toBuilder().enable(QueueCapacity.NAME, QueueCapacity.factory()).build();
    try (var check = followWithout(ResourceKind.metadataOf("batch/v1", "Job"), queues)) {
      assertThat(check.ask(ROOM).doubts()).anyMatch(doubt -> doubt.startsWith("jobs") && doubt.endsWith("grant list and watch"));
    }
  }

  @Test
  void aPluginsPeriodicTaskRunsAndCannotWrite() throws Exception {
    Node node = cluster.create(node("n1", "4"));
    var write = new CompletableFuture<WriteOutcome<Node>>();
    Profile profile =
        withFilter(any -> write.isDone() ? Status.unschedulable("too hot") : Status.SUCCESS).toBuilder().enable("Poll", handle -> {
          handle.every(Duration.ofMillis(1),
              () -> handle.writes().delete(ObjectRef.of(ResourceKind.NODES, node)).thenAccept(write::complete));
          return () -> "Poll";
        }).build();
    try (var check = follow(profile)) {
      assertThat(write.get(1, TimeUnit.MINUTES).isDone()).isFalse();
      assertThat(check.ask(ROOM).reason().orElseThrow()).contains("too hot");
      assertThat(cluster.node("n1")).isNotNull();
    }
  }
}
