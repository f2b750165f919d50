package io.berth.profile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.berth.dynamicresources.DynamicResourcesArgs;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.Profile;
import io.berth.plugins.DefaultPlugins;
import io.berth.preemption.DefaultPreemption;
import io.berth.preemption.DefaultPreemptionArgs;
import io.berth.preemption.PreemptionRules;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DefaultProfileTest {
  private static List<String> weighted(Profile profile) {
    return profile.plugins().stream().map(plugin -> plugin.name() + "*" + plugin.weight()).toList();
  }

  @Test
  void devicesAndPreemptionHaveUpstreamsPositionAndWeight() {
    assertThat(weighted(DefaultProfile.profile()))
        .containsSubsequence(weighted(DefaultPlugins.profile()))
        .containsSequence("InterPodAffinity*2", "DynamicResources*2", "DefaultPreemption*1", "NodeResourcesBalancedAllocation*1");
  }

  @Test
  void preemptionRefusesToDropTheRulesOfAReplacedPlugin() {
    PreemptionRules rules = PreemptionRules.UPSTREAM.andVictim((preemptor, victim, node) -> PreemptionEligibility.notEligible("no"));
    var builder = DefaultProfile.builder("mine")
        .replace(DefaultPreemption.NAME, DefaultPreemption.factory(DefaultPreemptionArgs.DEFAULT, rules));
    assertThatIllegalArgumentException().isThrownBy(() -> builder.preemption(rules)).withMessageContaining("drops the eviction rules");
  }

  @Test
  void aSecondOrderOfVictimsIsRefused() {
    var builder = DefaultProfile.builder("mine").preemption(PreemptionRules.UPSTREAM.orderedBy((a, b) -> a.name().compareTo(b.name())))
        .preemption(PreemptionRules.UPSTREAM);
    assertThatIllegalArgumentException().isThrownBy(() -> builder.preemption(PreemptionRules.UPSTREAM.orderedBy((a, b) -> 0)))
        .withMessageContaining("orderedBy");
  }

  @Test
  void settingsKeepTheOrderAndOwnPluginsComeLast() {
    var builder = DefaultProfile.builder("mine").preemption(PreemptionRules.UPSTREAM).devices(DynamicResourcesArgs.DEFAULT);
    assertThat(weighted(builder.build())).isEqualTo(weighted(DefaultProfile.profile()));
    Profile profile = builder.enable("Own", handle -> () -> "Own", 4).disable("ImageLocality").build();
    assertThat(profile.schedulerName()).isEqualTo("mine");
    assertThat(weighted(profile)).endsWith("Own*4").doesNotContain("ImageLocality*1");
  }
}
