package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.GPU;
import static io.berth.queues.scenarios.queues.SharedCluster.SETTLE;
import static io.berth.queues.scenarios.queues.SharedCluster.evicted;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.placed;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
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
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.scheduler.Scheduler;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.RecordedEvent;
import io.berth.testkit.FakeTimers;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Pods that lose the owner which names their queue, and pods whose owner the scheduler may not read. */
final class PodOwnersScenarioTest {
  private static final String QUEUE = "kai.scheduler/queue";
  private static final String MISSING_RIGHT = "grant list and watch on jobsets.jobset.x-k8s.io, in the Helm chart with queues.ownerKinds";

  /** Returns a cluster of four GPUs on which the pod {@code web} has two, and its ReplicaSet has released it. */
  private static Scenario withReleasedPod(Map<String, String> podLabels) {
    ReplicaSet owner = new ReplicaSetBuilder().withNewMetadata().withNamespace("default").withName("web").withUid("web")
        .addToLabels(QUEUE, "a").endMetadata().withNewSpec().withReplicas(0).endSpec().build();
    Pod web = pod("web").labels(podLabels).request(GPU, "2").obj();
    web.addOwnerReference(owner).setController(true);
    return SharedCluster.cluster(4).with(queue("a", "", 0).withLimit("gpu", 2), queue("b", "", 4), owner, web).after(SETTLE)
        .then(placed("web", 1))
        .when("the ReplicaSet releases the pod", stage -> stage.changePod("web", pod -> pod.editMetadata().withOwnerReferences()
            .endMetadata()))
        .after(SETTLE);
  }

  private static List<RecordedEvent> events(InMemoryCluster cluster, String reason) {
    return cluster.events().stream().filter(event -> event.reason().equals(reason)).toList();
  }

  private static void restart(Stage stage) {
    stage.crashScheduler().startScheduler();
  }

  @Test
  void aReleasedPodCountsAgainstTheLimitUntilARestartWithoutStateAndGetsOneWarning() {
    withReleasedPod(Map.of()).arrives(in("a", "next", 1)).after(SETTLE)
        .then(stage -> {
          assertThat(stage.pod("next")).isHeldBecause("GPU limit");
          assertThat(events(stage.cluster(), "NoQueue")).isEmpty();
          assertThat(events(stage.cluster(), "OwnerLost")).singleElement().extracting(RecordedEvent::note).asString()
              .contains("pod default/web no longer belongs to ReplicaSet web", "queue a; delete the pod", QUEUE);
        })
        .when("the scheduler restarts", PodOwnersScenarioTest::restart).after(SETTLE)
        .then(placed("next", 1)).run();
  }

  @Test
  void aReleasedPodWithTheQueueLabelCountsAfterARestartToo() {
    withReleasedPod(Map.of(QUEUE, "a")).when("the scheduler restarts", PodOwnersScenarioTest::restart)
        .arrives(in("a", "next", 1)).after(SETTLE)
        .then(stage -> {
          assertThat(stage.pod("next")).isHeldBecause("GPU limit");
          assertThat(events(stage.cluster(), "OwnerLost")).isEmpty();
        })
        .run();
  }

  @Test
  void aReleasedPodCanBeReclaimed() {
    withReleasedPod(Map.of()).arrives(in("b", "large", 4)).after(SETTLE).then(evicted("web")).then(placed("large", 1)).run();
  }

  @Test
  void aSearchForVictimsLeavesAReleasedPodInItsQueue() {
    withReleasedPod(Map.of()).arrives(in("b", "other", 1), in("b", "third", 1).cpu("8")).after(SETTLE)
        .arrives(in("b", "unplaceable", 2).cpu("1")).after(SETTLE).then(evicted())
        .arrives(in("a", "next", 1)).after(SETTLE)
        .then(stage -> assertThat(stage.pod("next")).isHeldBecause("GPU limit")).run();
  }

  @Test
  void eachPodOfAnUnreadableOwnerGetsTheMissingRightAndNoOtherAdvice() {
    InMemoryCluster cluster = runForbiddenJobSet(Map.of());

    assertThat(events(cluster, "OwnerUnreadable")).allSatisfy(event -> assertThat(event.note()).contains("JobSet train", MISSING_RIGHT))
        .extracting(RecordedEvent::regarding).containsExactly("default/train-0", "default/train-1");
    assertThat(cluster.events()).extracting(RecordedEvent::reason).containsOnly("OwnerUnreadable", "Scheduled");
  }

  @Test
  void aPodThatNeedsAQueueIsBlockedWithTheMissingRight() {
    InMemoryCluster cluster = runForbiddenJobSet(Map.of("requireQueue", true));

    assertThat(cluster.list(ResourceKind.PODS)).hasSize(2).allSatisfy(pod -> assertThat(pod.getStatus().getConditions())
        .anySatisfy(condition -> assertThat(condition.getMessage()).contains(MISSING_RIGHT).doesNotContain("add the label")));
  }

  private static InMemoryCluster runForbiddenJobSet(Map<String, ?> arguments) {
    var time = new FakeTimers();
    InMemoryCluster cluster = InMemoryCluster.builder(time, time).kind(KaiQueue.KIND).kind(KaiPodGroup.KIND).build();
    cluster.create(node("n").cpu("8").obj());
    for (String name : List.of("train-0", "train-1")) {
      cluster.create(pod(name).schedulerName("berth").cpu("1").ownerReference("jobset.x-k8s.io/v1alpha2", "JobSet", "train").obj());
    }
    var profile = DefaultProfile.builder("berth").enable(QueueCapacity.NAME, QueueCapacity.factory(arguments))
        .enable(KaiPodGroups.NAME, KaiPodGroups.factory(Map.of())).build();
    try (var scheduler = Scheduler.builder().cluster(forbidJobSets(cluster, time)).profile(profile).singleThreaded(time, time).build()) {
      scheduler.start();
      time.advance(SETTLE);
    }
    return cluster;
  }

  private static Cluster forbidJobSets(Cluster cluster, FakeTimers time) {
    InvocationHandler handler = (proxy, method, arguments) -> {
      if (method.getName().equals("watch") && arguments[0] instanceof WatchScope<?> scope && scope.kind().kind().equals("JobSet")) {
        time.execute(() -> ((EventSink<?>) arguments[1]).interrupted(new WatchFailure(scope.kind(), WatchFailure.Reason.FORBIDDEN, "")));
        return (ClusterEvents.Watch) () -> {};
      }
      return method.isDefault() ? InvocationHandler.invokeDefault(proxy, method, arguments) : method.invoke(cluster, arguments);
    };
    return (Cluster) Proxy.newProxyInstance(Cluster.class.getClassLoader(), new Class<?>[] {Cluster.class}, handler);
  }
}
