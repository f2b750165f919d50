package io.berth.conformance.profiles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.berth.framework.FeatureGates;
import io.berth.framework.Profile;
import io.berth.opsche.Opsche;
import io.berth.opsche.config.OpscheArgs;
import io.berth.profile.DefaultProfile;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scheduler.Scheduler;
import io.berth.scheduler.SchedulerBuilder;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.ports.DeviceRules;
import io.berth.services.internal.ports.ProfileRule;
import io.berth.services.internal.ports.QueueRules;
import io.berth.services.internal.ports.SchedulerRule;
import io.berth.services.internal.ports.SchedulingRules;
import io.berth.services.internal.ports.ShareRules;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The switches that each plugin turns on. */
class SchedulingRulesTest {
  private final VirtualTime time = VirtualTime.create();

  private SchedulerBuilder builder(Profile... profiles) {
    SchedulerBuilder builder =
        Scheduler.builder().cluster(InMemoryCluster.on(time)).timers(time).schedulingExecutor(time.executor())
            .workExecutor(time.executor());
    for (Profile profile : profiles) {
      builder.profile(profile);
    }
    return builder;
  }

  private static SchedulingRules rulesOf(SchedulerBuilder builder) {
    try (Scheduler scheduler = builder.build()) {
      return SchedulerServices.of(scheduler.room()).rules.get();
    }
  }

  private static Profile withFairShare(String policy) {
    return DefaultProfile.builder("berth").enable(QueueCapacity.NAME, QueueCapacity.factory())
        .enable(FairShare.NAME, FairShare.factory(Map.of("reclaimPolicy", policy))).build();
  }

  @Test
  void theDefaultProfileHasTheRulesOfKubeScheduler() {
    assertThat(rulesOf(builder(DefaultProfile.profile())).describe()).isEqualTo("those of kube-scheduler");
  }

  @Test
  void theGateForEqualPodsChangesNoOtherRule() {
    FeatureGates gates = FeatureGates.defaults().with(FeatureGates.RETRY_FIRST_OF_EQUAL_PODS, true);

    assertThat(rulesOf(builder(DefaultProfile.profile()).featureGates(gates)).describe())
        .isEqualTo("equal pods follow each other from 100 queued pods");
  }

  @Test
  void plansChangeOnlyThePreemptionsOfTheirOwnProfile() {
    Profile plans = DefaultProfile.builder("plans").enable(Opsche.NAME, Opsche.factory(OpscheArgs.DEFAULT)).build();
    SchedulingRules rules = rulesOf(builder(DefaultProfile.profile(), plans));

    assertThat(rules).isEqualTo(SchedulingRules.UPSTREAM.withAllProfileRules("plans"));
    assertThat(rules.has(ProfileRule.HOLDS_DOMAINS, Profile.DEFAULT_SCHEDULER_NAME)).isFalse();
  }

  @Test
  void queuesOrderByAgeAndLetEqualPodsFollow() {
    assertThat(rulesOf(builder(withFairShare("kai"))).describe())
        .startsWith("orders by age; equal pods follow each other from 100 queued pods; profile berth: holds domains, ");
  }

  @Test
  void theLeastLostWorkPolicyTurnsOnAllRulesOfTheScheduler() {
    assertThat(rulesOf(builder(withFairShare("leastLostWork"))).ofScheduler()).containsExactlyInAnyOrder(SchedulerRule.values());
  }

  @Test
  void noRuleOrProviderChangesOnceAllPluginsExist() {
    try (Scheduler scheduler = builder(DefaultProfile.profile()).build()) {
      SchedulerServices services = SchedulerServices.of(scheduler.room());

      assertThatIllegalStateException().isThrownBy(() -> services.rules.update(rules -> rules.with(SchedulerRule.ORDERS_BY_AGE)))
          .withMessageContaining("set them in a plugin's factory");
      assertThatIllegalStateException().isThrownBy(() -> services.queueRules.provide(QueueRules.NONE));
      assertThatIllegalStateException().isThrownBy(() -> services.shareRules.provide(ShareRules.NONE));
      assertThatIllegalStateException().isThrownBy(() -> services.deviceRules.provide(DeviceRules.NONE));
    }
  }
}
