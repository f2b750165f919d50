package io.berth.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.scenario.Scenario;
import io.berth.whatif.WhatIf;
import io.berth.whatif.result.PodChange;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The manual's samples of asking "what if" from Java. */
class WhatIfSamplesTest {
  @Tag("slow")
  @Test
  void tenReplicasFitButNeedBothZones() {
    WhatIf shop = WhatIf.of(Path.of("manifests/two-zones")).apply(Path.of("changes/ten-web.yaml"));

    assertThat(shop.run().changes()).extracting(PodChange::kind).containsOnly(PodChange.Kind.ADDED);
    assertThat(shop.headroom("deployment/shop/web").replicas()).isEqualTo(6);
    assertThat(shop.drain("east-1", "east-2").order()).hasSize(1);
    assertThat(shop.loseZone("east").pending()).hasSize(2);
  }

  @Test
  void aScenarioGoesOnWhereASimulationEnds() {
    Scenario.fromManifests(Path.of("manifests/two-zones"))
        .when("a node is tainted",
            stage -> stage.changeNode("east-1",
                node -> node.editOrNewSpec().addNewTaint().withKey("repair").withEffect("NoExecute").endTaint().endSpec()))
        .after(Duration.ofMinutes(2))
        .then(stage -> assertThat(stage.podsOf("deployment/shop/web"))
            .hasSize(6)
            .allSatisfy(pod -> assertThat(pod.first().node()).isIn("east-2", "west-1", "west-2")))
        .run();
  }
}
