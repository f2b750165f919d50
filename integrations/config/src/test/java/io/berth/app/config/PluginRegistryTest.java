package io.berth.app.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.PluginFactory;
import io.berth.framework.internal.LikelyMistakes;
import io.berth.opsche.Opsche;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class PluginRegistryTest {
  private final PluginRegistry builtIn = PluginRegistry.builtIn();

  record Args(int size) {}

  private static PluginFactory named(String name) {
    return handle -> () -> name;
  }

  private static List<String> warningsOfTwoProfiles(PluginRegistry plugins) {
    List<String> warnings = new ArrayList<>();
    LikelyMistakes.inInput().reportTo(warnings::add);
    SchedulerConfiguration.ofDefaults(List.of("a", "b"), plugins);
    return warnings;
  }

  @Test
  void aBuiltInNameGetsOneWarningWithTheRemedy() {
    assertThat(warningsOfTwoProfiles(builtIn.plugin("Mine", named("Mine")).plugin("NodeAffinity", named("NodeAffinity")))).singleElement()
        .asString().contains("built-in plugin NodeAffinity", "with(name, args -> factory)");
  }

  @Tag("slow")
  @Test
  void theNameOfAPluginThatIsOffByDefaultIsBuiltInToo() {
    assertThat(warningsOfTwoProfiles(builtIn.plugin("Backfill", Args.class, (handle, args) -> () -> "Backfill"))).singleElement()
        .asString().contains("built-in plugin Backfill");
  }

  @Test
  void aReplacementOnPurposeIsSilent() {
    assertThat(warningsOfTwoProfiles(builtIn.with("NodeAffinity", args -> named("NodeAffinity")))).isEmpty();
    assertThat(warningsOfTwoProfiles(builtIn.enabled("NodeAffinity").plugin("NodeAffinity", named("NodeAffinity")))).isEmpty();
  }

  @Test
  void aModeThatOverridesAFilesGetsNoWarningForTheFilesTimes() {
    List<String> reported = new ArrayList<>();
    Map<String, String> args = Map.of("mode", "periodic", "periodicInterval", "1m");
    LikelyMistakes.inInput().reportTo(reported::add);
    try {
      PluginRegistry.builtIn().enabled(Opsche.NAME, "mode", "stable-queue").factory(Opsche.NAME, args);
    } finally {
      LikelyMistakes.inInput().reportTo(LoggerFactory.getLogger(LikelyMistakes.class)::warn);
    }

    assertThat(reported).isEmpty();
  }
}
