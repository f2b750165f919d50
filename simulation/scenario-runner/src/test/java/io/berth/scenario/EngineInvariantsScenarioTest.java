package io.berth.scenario;

import static io.berth.testkit.Fixtures.node;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.testkit.NodeFixture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EngineInvariantsScenarioTest {
  private final AtomicInteger laterEvents = new AtomicInteger();

  /** Plays a step in which a task of the scheduler fails, and this many other events follow. */
  private void failATask(int nodes, int events) {
    failATask(nodes, events, _ -> {});
  }

  private void failATask(int nodes, int events, Consumer<Stage> lastEvent) {
    NodeFixture[] fixtures = IntStream.range(0, nodes).mapToObj(number -> node("n" + number)).toArray(NodeFixture[]::new);
    Scenario scenario = Scenario.withNodes(fixtures).inThisOrderOnly().allowPluginExceptions().when("a task fails", stage -> {
      requireNonNull(stage.world().scheduler()).schedulingExecutor().execute(() -> {
        throw new IllegalStateException("broken");
      });
      Executor later = stage.world().time().executor();
      IntStream.range(0, events).forEach(_ -> later.execute(laterEvents::incrementAndGet));
      later.execute(() -> lastEvent.accept(stage));
    });

    assertThatThrownBy(scenario::run).isInstanceOf(InvariantViolation.class).hasMessageContaining("a task of the scheduler failed");
  }

  @Test
  void aSmallClusterIsCheckedAfterEachEvent() {
    failATask(250, 100);

    assertThat(laterEvents).hasValue(0);
  }

  @Test
  void aLargeClusterIsCheckedAfterATenthAsManyEventsAsItHasObjects() {
    failATask(300, 100);

    assertThat(laterEvents).hasValue(29);
  }

  @Test
  void aLargeClusterIsCheckedAtTheEndOfAStep() {
    failATask(300, 5);

    assertThat(laterEvents).hasValue(5);
  }

  @Test
  void aLargeClusterIsCheckedBeforeItsSchedulerEnds() {
    failATask(300, 5, Stage::crashScheduler);
    failATask(300, 5, stage -> stage.world().replaceScheduler());

    assertThat(laterEvents).hasValue(10);
  }
}
