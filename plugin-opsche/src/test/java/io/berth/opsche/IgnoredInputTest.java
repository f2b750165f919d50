package io.berth.opsche;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.internal.LikelyMistakes;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.enforce.PlanEvent;
import io.berth.opsche.enforce.PlanObserver;
import io.berth.opsche.solver.LocalSearch;
import io.berth.testkit.FakeHandle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Input of the plugin that must not be dropped in silence. */
final class IgnoredInputTest {
  private final List<String> warnings = new ArrayList<>();

  @BeforeEach
  void capture() {
    LikelyMistakes.inInput().reportTo(warnings::add);
  }

  @AfterEach
  void restore() {
    LikelyMistakes.inInput().reportTo(LoggerFactory.getLogger(LikelyMistakes.class)::warn);
  }

  @ParameterizedTest
  @CsvSource({"periodicInterval, periodic, 8s", "stableIdleWindow, stable-queue, 8s", "stablePollInterval, stable-queue, 250ms"})
  void aTimeOfAnotherModeGetsAWarning(String field, String mode, String byDefault) {
    OpscheArgs.read(Map.of(field, "1m", "mode", mode));
    OpscheArgs.read(Map.of(field, byDefault, "mode", "scheduling-failure"));
    assertThat(warnings).isEmpty();

    OpscheArgs.read(Map.of(field, "1m", "mode", "scheduling-failure"));
    assertThat(warnings).singleElement().asString().contains(field + " has no effect", "set mode: " + mode);
  }

  @Test
  void aSolverInTheArgumentsGetsAWarningOnlyIfAnotherIsGiven() {
    OpscheArgs args = OpscheArgs.builder().solverCommand(List.of("solve")).build();
    Opsche.factory(args, PlanObserver.NONE);
    Opsche.factory(OpscheArgs.DEFAULT, new LocalSearch(), PlanObserver.NONE);
    assertThat(warnings).isEmpty();

    Opsche.factory(args, new LocalSearch(), PlanObserver.NONE);
    assertThat(warnings).singleElement().asString().contains("ignores the argument solverCommand");
  }

  @Test
  void theObserverOfEachProfileGetsEachEventOnce() {
    List<PlanEvent> first = new ArrayList<>();
    List<PlanEvent> second = new ArrayList<>();
    PlanObserver ofTwoProfiles = first::add;
    var handle = new FakeHandle();
    var plugin = (Opsche) Opsche.factory(OpscheArgs.DEFAULT, ofTwoProfiles).create(handle);
    Opsche.factory(OpscheArgs.DEFAULT, second::add).create(handle.profileName("second"));
    Opsche.factory(OpscheArgs.DEFAULT, ofTwoProfiles).create(handle.profileName("third"));

    plugin.submit(Map.of("default/missing", "n1"));
    handle.time().advance(Duration.ofSeconds(1));

    assertThat(second).isNotEmpty().isEqualTo(first);
  }
}
