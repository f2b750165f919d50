package io.berth.examples;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.whatif.WhatIf;
import io.berth.whatif.result.SimulationResult;
import io.berth.whatif.result.ZoneLoss;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fails the build when the manifests no longer fit, or would not survive the loss of a zone. */
class ZoneLossTest {
  private final WhatIf shop = WhatIf.of(Path.of("manifests/two-zones"));

  @ParameterizedTest
  @ValueSource(strings = {"east", "west"})
  void theShopSurvivesTheLossOfAZone(String zone) {
    SimulationResult today = shop.run();
    assertTrue(today.everythingRuns(), today::toString);

    ZoneLoss loss = shop.loseZone(zone);
    assertTrue(loss.survives(), loss::toString);
  }
}
