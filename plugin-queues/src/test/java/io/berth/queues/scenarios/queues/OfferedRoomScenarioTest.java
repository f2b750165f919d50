package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.PodWait;
import io.berth.framework.Profile;
import io.berth.profile.DefaultProfile;
import io.berth.queues.scenarios.FairShareSettings;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scheduler.PendingPod;
import io.berth.scheduler.Scheduler;
import io.berth.scheduler.SchedulerOptions;
import io.berth.services.internal.SchedulerServices;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** In a long queue, freed room wakes pods only right before a cycle. The histories therefore judge such a pod after that offer. */
class OfferedRoomScenarioTest {
  private final BusyNodes nodes = new BusyNodes();

  @Test
  void aPodThatRestsUntilItsOfferIsPlacedByTheNextCycle() {
    Pod ending = nodes.running("ending", nodes.prepare(BusyNodes.Remedy.PREEMPTION, 1), 0, 8, 1).obj();
    nodes.add(ending, in(BusyNodes.OWN, "next", 8).label("job", "next").obj());
    try (Scheduler scheduler = withManualCycles()) {
      scheduler.start();
      nodes.time.advance(Duration.ofSeconds(2));
      assertThat(scheduler.scheduleOne()).isTrue();
      nodes.time.advance(Duration.ofSeconds(20));
      assertThat(scheduler.queue().waits()).extracting(PodWait::stage).containsExactly(PodWait.Stage.UNSCHEDULABLE);

      nodes.cluster.remove(ending);
      nodes.time.advance(Duration.ZERO);
      assertThat(scheduler.queue().count(PendingPod.Place.UNSCHEDULABLE)).isOne();
      assertThat(scheduler.queue().waits()).extracting(PodWait::stage).containsExactly(PodWait.Stage.ACTIVE);

      assertThat(scheduler.scheduleOne()).isTrue();
      nodes.time.advance(Duration.ZERO);
      assertThat(nodes.podsOf("next")).extracting(pod -> pod.getSpec().getNodeName()).containsExactly("n0");
    }
  }

  private Scheduler withManualCycles() {
    Profile profile = DefaultProfile.profile().toBuilder().disable("PrioritySort").enable(QueueCapacity.NAME, QueueCapacity.factory())
        .enable(FairShare.NAME, handle -> {
          SchedulerServices.of(handle).rules.update(rules -> rules.withEqualPodsFollowingFrom(0));
          return FairShareSettings.kai(nodes.fairShare).create(handle);
        }).build();
    return Scheduler.builder().cluster(nodes.cluster).profile(profile).timers(nodes.time).schedulingExecutor(nodes.time.executor())
        .workExecutor(nodes.time.executor()).options(SchedulerOptions.builder().manualCycles(true).build()).build();
  }
}
