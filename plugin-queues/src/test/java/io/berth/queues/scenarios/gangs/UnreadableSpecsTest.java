package io.berth.queues.scenarios.gangs;

import static io.berth.queues.scenarios.gangs.DistributedJobs.QUEUE;
import static io.berth.queues.scenarios.gangs.DistributedJobs.kind;
import static io.berth.queues.scenarios.gangs.DistributedJobs.master;
import static io.berth.queues.scenarios.gangs.DistributedJobs.pyTorchJob;
import static io.berth.queues.scenarios.gangs.DistributedJobs.workers;
import static io.berth.scenario.internal.gangs.Gangs.SETTLE;
import static io.berth.testkit.Fixtures.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.Cluster;
import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.berth.framework.cluster.WatchScope;
import io.berth.profile.DefaultProfile;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scheduler.Scheduler;
import io.berth.simulator.InMemoryCluster;
import io.berth.testkit.FakeTimers;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** No pod waits for a spec that the scheduler cannot get. The node has room for two pods. */
class UnreadableSpecsTest {
  private final FakeTimers time = new FakeTimers();
  private final InMemoryCluster cluster =
      InMemoryCluster.builder(time, time).kind(KaiQueue.KIND).kind(KaiPodGroup.KIND).kind(kind("PyTorchJob")).build();
  private final List<JobWatch> watches = new ArrayList<>();

  private record JobWatch(WatchScope<?> scope, EventSink<?> sink, Runnable open) {
    boolean readsSpecs() {
      return scope.kind().type() == GenericKubernetesResource.class;
    }

    void fail(WatchFailure.Reason reason) {
      sink.interrupted(new WatchFailure(scope.kind(), reason, ""));
    }
  }

  /** Starts a scheduler. The watches of PyTorchJobs that pass the test get no answer by themselves. */
  private Scheduler start(Predicate<JobWatch> isSilent) {
    cluster.create(node("n").cpu("2").obj());
    cluster.create(KaiQueue.of("q", "").withQuota("cpu", -1));
    InvocationHandler handler = (proxy, method, arguments) -> {
      if (method.getName().equals("watch") && arguments[0] instanceof WatchScope<?> scope && scope.kind().kind().equals("PyTorchJob")) {
        watches.add(watchOf(scope, (EventSink<?>) arguments[1]));
        if (isSilent.test(watches.getLast())) {
          return (ClusterEvents.Watch) () -> {};
        }
      }
      return method.isDefault() ? InvocationHandler.invokeDefault(proxy, method, arguments) : method.invoke(cluster, arguments);
    };
    var api = (Cluster) Proxy.newProxyInstance(Cluster.class.getClassLoader(), new Class<?>[] {Cluster.class}, handler);
    var profile = DefaultProfile.builder("berth").enable(QueueCapacity.NAME, QueueCapacity.factory())
        .enable(KaiPodGroups.NAME, KaiPodGroups.factory()).build();
    Scheduler scheduler = Scheduler.builder().cluster(api).profile(profile).singleThreaded(time, time).build();
    scheduler.start();
    time.advance(SETTLE);
    return scheduler;
  }

  @SuppressWarnings("unchecked") // the scheduler has passed both in one call
  private <T extends HasMetadata> JobWatch watchOf(WatchScope<T> scope, EventSink<?> sink) {
    return new JobWatch(scope, sink, () -> cluster.watch(scope, (EventSink<T>) sink));
  }

  /** Creates a job whose spec has so many workers, and its master and two workers. */
  private void submit(String job, int workers) {
    cluster.create(pyTorchJob(job, workers));
    Stream.concat(Stream.of(master(job)), Stream.of(workers(job, 0, 2))).map(pod -> pod.schedulerName("berth").label(QUEUE, "q"))
        .map(PodFixture::obj).forEach(cluster::create);
    time.advance(SETTLE);
  }

  private JobWatch ofSpecs() {
    return watches.stream().filter(JobWatch::readsSpecs).findFirst().orElseThrow();
  }

  private long boundPods() {
    time.advance(SETTLE);
    return cluster.list(ResourceKind.PODS).stream().filter(pod -> pod.getSpec().getNodeName() != null).count();
  }

  @ParameterizedTest
  @EnumSource(names = {"FORBIDDEN", "NOT_SERVED"})
  void aJobOfAnUnavailableKindIsPlacedPodByPod(WatchFailure.Reason reason) {
    try (var _ = start(_ -> true)) {
      submit("a", 2);
      watches.getFirst().fail(reason);

      assertThat(boundPods()).isEqualTo(2);
    }
  }

  @Test
  void theJobsOfAKindThatIsInstalledLateAreGangs() {
    try (var _ = start(watch -> watches.size() == 1 && !watch.readsSpecs())) {
      cluster.create(master("gone").schedulerName("berth").cpu("0").obj());
      time.advance(SETTLE);
      watches.getFirst().fail(WatchFailure.Reason.NOT_SERVED);
      assertThat(boundPods()).isEqualTo(1);

      watches.getFirst().open.run();
      submit("a", 2);

      assertThat(boundPods()).isEqualTo(1);
    }
  }

  @Test
  void podsStopWaitingWhenTheWatchOfSpecsFailsForGood() {
    try (var _ = start(JobWatch::readsSpecs)) {
      submit("a", 2);
      assertThat(boundPods()).isZero();

      ofSpecs().sink.stopped(new IllegalStateException("no JSON"));

      assertThat(boundPods()).isEqualTo(2);
    }
  }

  @Test
  void aPodStopsWaitingForALargerSpecWhenTheRightIsRevoked() {
    try (var _ = start(_ -> false)) {
      submit("a", 0);
      assertThat(boundPods()).isEqualTo(1);

      ofSpecs().fail(WatchFailure.Reason.FORBIDDEN);

      assertThat(boundPods()).isEqualTo(2);
    }
  }
}
