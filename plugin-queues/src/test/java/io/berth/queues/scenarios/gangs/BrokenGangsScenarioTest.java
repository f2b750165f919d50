package io.berth.queues.scenarios.gangs;

import static io.berth.queues.scenarios.gangs.GangFormats.declared;
import static io.berth.queues.scenarios.gangs.GangFormats.kai;
import static io.berth.queues.scenarios.gangs.GangFormats.kaiGroup;
import static io.berth.scenario.internal.gangs.Gangs.SETTLE;
import static io.berth.scenario.internal.gangs.Gangs.bound;
import static io.berth.scenario.internal.gangs.Gangs.events;
import static io.berth.scenario.internal.gangs.Gangs.evicted;
import static io.berth.scenario.internal.gangs.Gangs.group;
import static io.berth.scenario.internal.gangs.Gangs.nodes;
import static io.berth.scenario.internal.gangs.Gangs.upstream;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.FeatureGates;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.profile.DefaultProfile;
import io.berth.queues.internal.formats.SpecObject;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.plugins.SchedulerPluginsPodGroups;
import io.berth.resize.plugins.StaleGangEviction;
import io.berth.resize.plugins.VolcanoPodGroups;
import io.berth.scenario.Scenario;
import io.berth.scheduler.Scheduler;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.WriteInterceptor.Verb;
import io.berth.simulator.faults.WriteFault;
import io.berth.testkit.PodFixture;
import io.berth.testkit.RecordingMetrics;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Gangs that stay below their minimum, in each format. */
class BrokenGangsScenarioTest {
  private final RecordingMetrics metrics = new RecordingMetrics();

  enum Format {
    KUBERNETES,
    KAI,
    VOLCANO,
    SCHEDULER_PLUGINS
  }

  /** A running gang of two that loses one member. The period, unless it is empty, is the annotation of its PodGroup. */
  private static Scenario broken(Format format, String ownPeriod) {
    HasMetadata group = switch (format) {
      case KUBERNETES -> group("g", 2);
      case KAI -> kaiGroup("g", 2);
      case VOLCANO -> declared(new SpecObject.VolcanoPodGroup(), "g", Map.of("minMember", 2));
      case SCHEDULER_PLUGINS -> declared(new SpecObject.SchedulerPluginsPodGroup(), "g", Map.of("minMember", 2));
    };
    group.getMetadata().setAnnotations(ownPeriod.isEmpty() ? Map.of() : Map.of(PodGroupSource.STALENESS_GRACE_PERIOD, ownPeriod));
    Scenario cluster = switch (format) {
      case KUBERNETES -> upstream(nodes(2));
      case KAI -> kai(nodes(2));
      case VOLCANO -> Scenario.withNodes(nodes(2)).strict().using(VolcanoPodGroups.NAME, VolcanoPodGroups.factory());
      case SCHEDULER_PLUGINS ->
          Scenario.withNodes(nodes(2)).strict().using(SchedulerPluginsPodGroups.NAME, SchedulerPluginsPodGroups.factory());
    };
    return cluster.inThisOrderOnly().with(group).arrives(member(format, "g-0"), member(format, "g-1")).after(SETTLE).then(bound("g", 2))
        .when("a member is lost", stage -> stage.delete("g-1"));
  }

  private static PodFixture member(Format format, String name) {
    return switch (format) {
      case KUBERNETES -> pod(name).podGroupName("g");
      case KAI -> pod(name).annotation(KaiPodGroup.ANNOTATION, "g");
      case VOLCANO -> pod(name).annotation("scheduling.k8s.io/group-name", "g");
      case SCHEDULER_PLUGINS -> pod(name).label("scheduling.x-k8s.io/pod-group", "g");
    };
  }

  private static Scenario evicting(Scenario scenario) {
    return scenario.using(StaleGangEviction.NAME, StaleGangEviction.factory(Map.of("stalenessGracePeriod", "2m")));
  }

  @ParameterizedTest
  @EnumSource(Format.class)
  void theSurvivorIsEvictedAfterTheGracePeriodAndThePodGroupSaysSo(Format format) {
    evicting(broken(format, "")).after(Duration.ofSeconds(119)).then(evicted())
        .then(stage -> assertThat(events(stage, "g", "GangBroken"))
            .containsExactly("gang default/g is below its minimum, and keeps 1 pod running; it is evicted after 120s in this state"))
        .after(Duration.ofMinutes(1)).then(evicted("g-0"))
        .then(stage -> assertThat(events(stage, "g", "GangEvicted"))
            .containsExactly("gang default/g has been below its minimum for 120s; evicting 1 pod"))
        .run();
  }

  @ParameterizedTest
  @EnumSource(Format.class)
  void aGroupsOwnPeriodOrOptOutComesFirst(Format format) {
    evicting(broken(format, "20s")).after(Duration.ofSeconds(19)).then(evicted()).after(SETTLE).then(evicted("g-0")).run();
    evicting(broken(format, "-1s")).after(Duration.ofMinutes(10)).then(evicted()).run();
    evicting(broken(format, "soon")).after(Duration.ofMinutes(10)).then(evicted())
        .then(stage -> assertThat(events(stage, "g", "GangSettingIgnored")).singleElement().asString().contains("grace period is invalid"))
        .run();
  }

  @ParameterizedTest
  @EnumSource(value = Format.class, mode = EnumSource.Mode.EXCLUDE, names = "KUBERNETES")
  void eachFormatThatBerthAddsIsEvictedAfterFiveMinutes(Format format) {
    broken(format, "").after(Duration.ofMinutes(4)).then(evicted()).after(Duration.ofMinutes(2)).then(evicted("g-0")).run();
  }

  @Test
  void inAPlainProfileABrokenGangOfKubernetesIsReportedAndStays() {
    broken(Format.KUBERNETES, "20s").after(Duration.ofMinutes(10)).then(evicted())
        .then(stage -> assertThat(events(stage, "g", "GangBroken"))
            .containsExactly("gang default/g is below its minimum, and keeps 1 pod running"))
        .run();
  }

  @Test
  void aGangThatIsWholeAgainSoonIsNeitherReportedNorEvicted() {
    evicting(broken(Format.KUBERNETES, "")).after(SETTLE).arrives(member(Format.KUBERNETES, "g-2")).after(Duration.ofMinutes(10))
        .then(evicted()).then(stage -> assertThat(events(stage, "g", "GangBroken")).isEmpty()).run();
  }

  @Test
  void aRefusedEvictionIsRepeatedAndReachesTheListenersOnce() {
    List<String> heard = new ArrayList<>();
    var listener = new RoomListener() {
      @Override
      public void evictedWithoutRequest(PodInfo victim, @Nullable PodInfo preemptor, String message) {
        heard.add(victim.name() + " for " + preemptor + ": " + message);
      }
    };
    evicting(broken(Format.KUBERNETES, "")).when("two deletions fail", stage -> {
      stage.world().scheduler().room().addListener(listener);
      stage.faults().arm(WriteFault.failing().on(Verb.DELETE).atMost(2));
    }).after(Duration.ofMinutes(4)).then(bound("g", 0)).run();

    assertThat(heard).containsExactly("g-0 for null: Evicted because gang default/g has been below its minimum for 120s");
  }

  @Test
  void theGaugeCountsTheGangsThatAreBrokenNow() {
    VirtualTime time = VirtualTime.create();
    InMemoryCluster cluster = InMemoryCluster.builder(time, time.executor()).build();
    cluster.createAll(List.of(node("n").obj(), group("g", 2), member(Format.KUBERNETES, "g-0").on("n").obj()));
    try (Scheduler scheduler = Scheduler.builder().cluster(cluster).profile(DefaultProfile.profile()).metrics(metrics)
        .featureGates(FeatureGates.defaults().with(FeatureGates.GENERIC_WORKLOAD, true)).singleThreaded(time, time.executor()).build()) {
      scheduler.start();
      time.advance(SETTLE);
      assertThat(metrics.value("berth_broken_gangs")).isOne();
      cluster.create(member(Format.KUBERNETES, "g-1").obj());
      time.advance(SETTLE);
      assertThat(metrics.value("berth_broken_gangs")).isZero();
    }
  }
}
