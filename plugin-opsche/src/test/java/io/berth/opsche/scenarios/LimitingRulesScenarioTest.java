package io.berth.opsche.scenarios;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pdb;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.opsche.config.Mode;
import io.berth.testkit.PodFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Two nodes run three replicas each, and a pod needs a whole node. */
class LimitingRulesScenarioTest {
  private final PlanWorld world = new PlanWorld();

  private void start(PodFixture replica) {
    world.start(node("n1").cpu("8"), node("n2").cpu("8")).workload(replica, "n1", "n1", "n1", "n2", "n2", "n2").after(5);
  }

  private String message() {
    return world.create(pod("large").cpu("8")).after(30).messageOf("large");
  }

  @ParameterizedTest
  @EnumSource
  void theLimitOnMovesIsNamed(Mode mode) {
    world.args.mode(mode).maxMoves(2);
    start(pod("web").cpu("1"));

    assertThat(message()).contains("takes about 3 moves, while a plan is limited to 2", "raise maxMoves");
  }

  @Test
  void aHigherPriorityIsNamedBeforeTheLimit() {
    world.args.maxMoves(2);
    start(pod("web").cpu("1").priority(9));

    assertThat(message()).contains("have a higher priority").doesNotContain("maxMoves");
  }

  @Test
  void aBudgetIsNamed() {
    start(pod("web").cpu("1"));
    world.world.cluster().create(pdb("web").matchLabel("app", "web").disruptionsAllowed(1).obj());

    assertThat(message()).contains("than a disruption budget allows");
  }

  @Test
  void noRuleIsNamedIfMovesCouldNotHelp() {
    world.args.maxMoves(2);
    start(pod("web").cpu("2").priority(9));

    assertThat(message()).endsWith("no placement plan makes room for the pod.");
  }
}
