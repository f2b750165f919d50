package io.berth.dynamicresources.scenarios;

import static io.berth.dynamicresources.scenarios.DeviceObjects.claims;
import static io.berth.testkit.DeviceFixtures.deviceClass;
import static io.berth.testkit.DeviceFixtures.slice;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.testkit.AffinityKind;
import io.berth.testkit.PodFixture;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Trials with the default plugins: a removed pod is absent from every check, and a placed pod is present in every check. */
class TrialScenarioTest {
  private Handle handle;

  static Stream<Function<String, PodFixture>> conflicts() {
    return Stream.of(
        name -> pod(name).claims(name),
        name -> pod(name).res("example.com/card", "1"),
        name -> pod(name).hostPort(80),
        name -> pod(name).label("app", "x").podAntiAffinityIn("app", "kubernetes.io/hostname", AffinityKind.REQUIRED, "x"));
  }

  @ParameterizedTest
  @MethodSource("conflicts")
  void aMovedPodFreesItsOldNodeAndOccupiesTheNewOne(Function<String, PodFixture> pods) {
    DevicePreemptions.withNodes(node("n1").hostname())
        .using("Probe", given -> {
          handle = given;
          return () -> "Probe";
        })
        .with(slice("n1", "d1"), deviceClass("card", "example.com/card"))
        .with(claims("a", "b"))
        .arrives(pods.apply("a"))
        .when("a second node is added", stage -> stage.create(node("n2").hostname()).create(slice("n2", "d1")))
        .then(stage -> {
          PodInfo a = handle.pod("default/a");
          PodInfo b = pods.apply("b").info();
          List<Boolean> onEmptyNodes = handle.planning().trial(trial -> {
            assertThat(fits(trial, b)).containsExactly(false, true);
            trial.remove(a);
            assertThat(trial.place(a, "n2")).isEqualTo(Status.SUCCESS);
            assertThat(fits(trial, b)).containsExactly(true, false);
            trial.remove(a);
            return fits(trial, b);
          });
          assertThat(onEmptyNodes).containsExactly(true, true);
          List<Boolean> afterRollback = handle.planning().trial(trial -> fits(trial, b));
          assertThat(afterRollback).containsExactly(false, true);
        })
        .run();
  }

  private static List<Boolean> fits(Trial trial, PodInfo pod) {
    return trial.fits(pod, List.of("n1", "n2")).values().stream().map(Status::isSuccess).toList();
  }
}
