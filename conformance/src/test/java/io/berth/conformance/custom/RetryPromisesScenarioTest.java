package io.berth.conformance.custom;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.function.UnaryOperator.identity;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.ExtensionPoint;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.NodeToStatus;
import io.berth.framework.NominatingInfo;
import io.berth.framework.PluginFactory;
import io.berth.framework.PostFilterPlugin;
import io.berth.framework.PostFilterResult;
import io.berth.framework.Status;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.QueueingHint;
import io.berth.framework.event.QueueingHintFn;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.scenario.Scenario;
import io.fabric8.kubernetes.api.model.ConfigMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The promises of {@code EnqueueExtensions} and its hints, and those of {@code PostFilterPlugin}, beside queues and plans. */
@Tag("slow")
final class RetryPromisesScenarioTest {
  private final List<String> calls = new ArrayList<>();

  /** Rejects every node until the switch opens. */
  private class Closed extends Probe implements FilterPlugin {
    private final List<ClusterEventWithHint<?>> events;

    Closed(Handle handle, ClusterEventWithHint<?>... events) {
      super(handle);
      this.events = List.of(events);
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      calls.add("filter");
      return isOpen() ? Status.SUCCESS : Status.unresolvable("the switch is closed");
    }

    @Override
    public List<ClusterEventWithHint<?>> eventsToRegister() {
      calls.add("events");
      return events;
    }
  }

  /** Returns a cluster with two empty nodes, in which the switch has opened a minute after the pods were rejected. */
  private static Scenario opened(Remedy remedy, PluginFactory plugin) {
    return remedy.cluster(scenario -> scenario.using(Probe.NAME, plugin), identity()).allowPluginExceptions()
        .when("two replicas end", stage -> stage.delete("low0").delete("low1")).after(ofMinutes(1))
        .arrives(remedy.winners(identity())).after(ofMinutes(1)).then(stage -> assertThat(stage.pod("urgent0")).isNotBound())
        .when("the switch opens", Probe::open).after(ofSeconds(11));
  }

  @ParameterizedTest
  @EnumSource
  void aHintThatReturnsQueueRetriesThePodAndEventsAreAskedForOnlyAtTheStart(Remedy remedy) {
    QueueingHintFn<ConfigMap> hint = (pod, before, after) -> before == null && after != null ? QueueingHint.QUEUE : QueueingHint.QUEUE_SKIP;
    opened(remedy, handle -> new Closed(handle, Probe.opening().hint(hint))).then(remedy.startedAfterEvicting(0)).run();

    assertThat(calls).startsWith("events").containsSubsequence("events", "filter").doesNotContainSubsequence("filter", "events");
  }

  @ParameterizedTest
  @EnumSource
  void aHintThatThrowsRetriesThePod(Remedy remedy) {
    opened(remedy, handle -> new Closed(handle, Probe.opening().hint((pod, before, after) -> {
      throw new IllegalStateException("broken");
    }))).then(remedy.startedAfterEvicting(0)).run();
  }

  @ParameterizedTest
  @EnumSource
  void aPodThatAHintSkipsWaitsForFiveMinutes(Remedy remedy) {
    opened(remedy, handle -> new Closed(handle, Probe.opening().hint((pod, before, after) -> QueueingHint.QUEUE_SKIP)))
        .then(stage -> assertThat(stage.pod("urgent0")).isNotBound()).after(ofMinutes(5)).then(remedy.startedAfterEvicting(0)).run();
  }

  @ParameterizedTest
  @EnumSource
  void aPluginWithoutEventsHasItsPodsRetriedOnEveryEvent(Remedy remedy) {
    record WithoutEvents(Closed filter) implements FilterPlugin {
      @Override
      public String name() {
        return Probe.NAME;
      }

      @Override
      public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
        return filter.filter(state, pod, node);
      }
    }
    opened(remedy, handle -> new WithoutEvents(new Closed(handle))).then(remedy.startedAfterEvicting(0)).run();
  }

  private final class Fallback extends Probe implements PostFilterPlugin {
    private final PostFilterResult result;

    Fallback(Handle handle, PostFilterResult result) {
      super(handle);
      this.result = result;
    }

    @Override
    public CompletionStage<PostFilterResult> postFilter(CycleState state, PodInfo pod, NodeToStatus statuses, Cancellation cancellation) {
      calls.add(pod.name());
      return CompletableFuture.completedStage(result);
    }
  }

  /** Returns a full cluster in which the pods have asked for room, and may evict nothing. */
  private Scenario withFallback(Remedy remedy, PostFilterResult result) {
    return Probe.in(remedy, handle -> new Fallback(handle, result)).arrives(remedy.winners(pod -> pod.preemptionPolicy("Never")))
        .after(ofMinutes(1));
  }

  @ParameterizedTest
  @EnumSource(names = {"PREEMPTION", "PREEMPTION_WITH_PLANS", "PREEMPTION_IN_QUEUE", "RECLAIM"})
  void theReasonOfAPostFilterReachesThePodAndItsWaitsForRetryIt(Remedy remedy) {
    withFallback(remedy, new PostFilterResult(Status.unschedulable("no node is on order"), NominatingInfo.NOOP, Set.of(Probe.NAME)))
        .then(stage -> assertThat(Remedy.message(stage, "urgent0")).contains("no node is on order"))
        .when("the switch opens", stage -> {
          calls.clear();
          Probe.open(stage);
        }).after(ofSeconds(11)).then(stage -> assertThat(calls).contains("urgent0")).run();
  }

  @ParameterizedTest
  @EnumSource(names = {"PREEMPTION", "PREEMPTION_WITH_PLANS", "PREEMPTION_IN_QUEUE", "RECLAIM"})
  void aPodThatAPostFilterHasNominatedGetsThatNode(Remedy remedy) {
    withFallback(remedy, PostFilterResult.nominate("n2")).then(stage -> assertThat(stage.pod("urgent0")).isNominatedTo("n2"))
        .when("the node's replica ends", stage -> stage.delete("low2")).after(ofSeconds(20))
        .then(stage -> assertThat(stage.pod("urgent0")).isOn("n2")).run();
  }

  @ParameterizedTest
  @EnumSource(names = {"GANG_PREEMPTION", "GANG_PREEMPTION_IN_QUEUE"})
  void postFilterIsNotCalledForAGang(Remedy remedy) {
    withFallback(remedy, PostFilterResult.nominate("n2")).then(stage -> assertThat(stage.pod("urgent0")).isNotNominated()).run();

    assertThat(calls).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"PREEMPTION", "PREEMPTION_WITH_PLANS", "PREEMPTION_IN_QUEUE"})
  void anUnresolvableResultOfAnEarlierPostFilterPreventsPreemption(Remedy remedy) {
    var result = new PostFilterResult(Status.unresolvable("a node is on order"), NominatingInfo.NOOP);
    Probe.in(remedy, handle -> new Fallback(handle, result))
        .profile(profile -> profile.firstAt(ExtensionPoint.POST_FILTER, List.of(Probe.NAME)))
        .arrives(remedy.winners(identity())).after(ofMinutes(1)).then(Remedy::evictedNothing).run();
  }
}
