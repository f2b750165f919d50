package io.berth.conformance.harm;

import static io.berth.conformance.harm.FullCluster.events;
import static io.berth.conformance.harm.FullCluster.victims;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.conformance.harm.FullCluster.Remedy;
import io.berth.scenario.Stage;
import io.berth.scenario.World;
import io.berth.scenario.internal.WorldAccess;
import io.berth.scenario.internal.WorldObserver;
import io.berth.scheduler.Scheduler;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.state.MemoryStorage;
import io.berth.simulator.WriteInterceptor.Verb;
import io.berth.simulator.WriteInterceptor.WriteDecision;
import io.berth.simulator.faults.WriteFault;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A restart with the stored state gives a failing winner no further victims. */
final class RestartedBrakesScenarioTest implements WorldObserver {
  private static final String RESTARTS = "berth.internal.restarts";

  private final MemoryStorage storage = new MemoryStorage();

  @Override
  public void schedulerStarted(World world, Scheduler scheduler) {
    SchedulerServices.of(scheduler.room()).storedState.keepIn(storage);
  }

  private static void restart(Stage stage) {
    stage.crashScheduler().startScheduler();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"RECLAIM", "PLAN"})
  void thePauseOfAWinnerGoesOnAndDoubles(Remedy remedy) {
    var cluster = new FullCluster(remedy, false);
    cluster.scenario.when("the state is stored, and bindings are refused", stage -> {
      WorldAccess.get().observe(stage.world(), this);
      restart(stage);
      stage.faults().arm(WriteFault.of(new WriteDecision.Fail("denied")).on(Verb.BIND).when(it -> it.name().startsWith("winner")));
    }).when("the winner asks", cluster::ask);
    for (int i = 0; i < 5; i++) {
      cluster.scenario.after(Duration.ofMinutes(13)).when("the scheduler restarts", RestartedBrakesScenarioTest::restart);
    }
    cluster.scenario.then(stage -> {
      assertThat(victims(stage)).isBetween(1L, 2L * remedy.victims);
      assertThat(events(stage, "EvictedInVain")).isNotEmpty().map(note -> note.replaceFirst(".* for (\\d+) minutes.*", "$1"))
          .doesNotHaveDuplicates();
    }).run();
  }

  @Test
  void plansStillLeaveAWorkloadAloneThatLacksAReplacement() {
    System.setProperty(RESTARTS, "1800000,3600000");
    try {
      assertThat(Story.play("plans-drain-a-workload", Story.PLANS, "--until=2h").victims()).containsExactly("web");
    } finally {
      System.clearProperty(RESTARTS);
    }
  }
}
