package io.berth.examples;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;

import io.berth.scenario.Scenario;
import org.junit.jupiter.api.Test;

final class MySchedulerTest {
  @Test
  void podsAvoidANodeInMaintenance() {
    Scenario.withNodes(node("large").cpu("8").label("maintenance", ""), node("small").cpu("1"))
        .using(new MyScheduler())
        .arrives(pod("web").cpu("1"))
        .arrives(pod("db").cpu("2"))
        .then(stage -> assertThat(stage.pod("web")).isOn("small"))
        .then(stage -> assertThat(stage.pod("db")).isPendingBecause("node is in maintenance"))
        .run();
  }
}
