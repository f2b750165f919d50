package io.berth.scheduler;

import static io.berth.scheduler.fake.Plugins.profile;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.scheduler.fake.FakeCluster;
import io.berth.scheduler.fake.SchedulerHarness;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The phases that the scheduler lets the API server leave out of its watch of pods. */
@NullMarked
final class FinishedPodsScenarioTest {
  private final Server server = new Server();

  /** Lists one succeeded pod, unless its phase is left out. */
  private static final class Server implements ClusterEvents {
    final FakeCluster objects = new FakeCluster();
    final List<String> leftOut = new ArrayList<>();

    @Override
    public <T extends HasMetadata> Watch watch(ResourceKind<T> kind, EventSink<T> sink) {
      return objects.watch(kind, sink);
    }

    @Override
    public Watch watchPodsExcept(List<String> phases, EventSink<Pod> sink) {
      leftOut.addAll(phases);
      if (!phases.contains("Succeeded")) {
        objects.put(pod("done").on("n1").obj().edit().editOrNewStatus().withPhase("Succeeded").endStatus().build());
      }
      return watch(ResourceKind.PODS, sink);
    }
  }

  /** Puts all pods into one gang of two. */
  private static final class Pair implements PodGroupSource {
    private final PodGroupInfo group = PodGroupInfo.builder("PodGroup", "default/pair").minPods(2).build();

    @Override
    public String name() {
      return "Pair";
    }

    @Override
    public String groupKeyOf(PodInfo pod) {
      return group.name();
    }

    @Override
    public Resolution resolve(PodInfo pod) {
      return new Resolution.Member(group, group);
    }
  }

  @Test
  void aSourceOfPodGroupsHasSucceededPodsWatchedButNotListed() {
    List<Lister<Pod>> listers = new ArrayList<>();
    var harness = new SchedulerHarness(builder -> builder.watches(server), profile("default-scheduler").enable("Pair", handle -> {
      listers.add(handle.lister(ResourceKind.PODS));
      return new Pair();
    }).build());

    for (HasMetadata object : List.of(node("n1").obj(), pod("replacement").obj())) {
      harness.cluster.put(object);
      server.objects.put(object);
    }
    harness.run();

    assertThat(harness.nodeOf("replacement")).isEqualTo("n1");
    assertThat(server.leftOut).containsExactly("Failed");
    assertThat(listers.get(0).list()).map(pod -> pod.getMetadata().getName()).containsExactly("replacement");
  }

  @Test
  void withoutASourceNoFinishedPodIsWatched() {
    new SchedulerHarness(builder -> builder.watches(server), profile("default-scheduler").build()).run();

    assertThat(server.leftOut).containsExactly("Succeeded", "Failed");
  }
}
