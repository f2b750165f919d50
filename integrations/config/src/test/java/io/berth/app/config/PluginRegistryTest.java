package io.berth.app.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.PluginFactory;
import io.berth.framework.internal.LikelyMistakes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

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
}
