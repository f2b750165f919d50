package io.berth.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.FilterPlugin;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.model.PodInfo;
import org.junit.jupiter.api.Test;

/**
 * The contract of a Filter plugin that registers events: a rejected pod is woken by each event after which it fits. The events are a new
 * node, a change of one property of a node, a pod's deletion, and a change of the {@linkplain #otherObjects other objects}. For PreEnqueue
 * plugins, see {@link PreEnqueueContract}.
 */
public abstract class EnqueueContract<P extends FilterPlugin & EnqueueExtensions> extends PluginContract<P> {
  /** For the subclasses, which are test classes. */
  protected EnqueueContract() {}

  @Test
  void registersTheSameEventsEachTime() {
    onEachCase(
        bench ->
            assertThat(bench.plugin().eventsToRegister().stream().map(ClusterEventWithHint::event).toList())
                .isEqualTo(bench.plugin().eventsToRegister().stream().map(ClusterEventWithHint::event).toList())
                .allSatisfy(event -> assertThat(event.actions()).isNotEqualTo(ActionType.NONE)));
  }

  @Test
  void aNewNodeThatThePodFitsOnWakesIt() {
    onEachCase(
        bench -> {
          PodInfo pod = randomPod(bench);
          if (bench.cache().list().stream().anyMatch(node -> !fits(bench, pod, node.name()))) {
            waitingFor("new", bench, pod).addNode("new");
          }
        });
  }

  @Test
  void aChangeOfANodeAfterWhichThePodFitsWakesIt() {
    onEachCase(
        bench -> {
          PodInfo pod = randomPod(bench);
          bench.cache().list().forEach(node -> waitingFor(node.name(), bench, pod).changeNode(node.name()));
        });
  }

  @Test
  void thePodWhoseDeletionMakesRoomWakesIt() {
    onEachCase(
        bench -> {
          PodInfo pod = randomPod(bench);
          bench.cache().list().forEach(node -> waitingFor(node.name(), bench, pod).deletePodsOf(node));
        });
  }

  @Test
  void aChangeOfAnotherObjectAfterWhichThePodFitsWakesIt() {
    onEachCase(bench -> waitingFor(Attempt.NODE, bench, randomPod(bench)).changeObjects(otherObjects(bench.random())));
  }

  private Wakeups waitingFor(String node, Bench<P> bench, PodInfo pod) {
    return new Wakeups(bench, pod, current -> fits(bench, current, node));
  }

  private boolean fits(Bench<P> bench, PodInfo pod, String node) {
    return bench.cache().snapshot().node(node) != null && Attempt.fits(bench, new CycleState(), pod, node);
  }
}
