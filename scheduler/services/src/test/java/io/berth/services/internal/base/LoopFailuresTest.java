package io.berth.services.internal.base;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.metrics.SchedulerMetrics;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class LoopFailuresTest {
  @Test
  void theFailureOfAJobIsReportedWithItsPodAndDoesNotEndTheLoop() {
    PodInfo pod = PodInfo.of(new PodBuilder().withNewMetadata().withNamespace("team").withName("odd").endMetadata().build(),
        EffectiveRequests.upstream());
    List<String> log = new ArrayList<>();

    PluginExceptions.reportingTo(failure -> log.add(failure.message()), () -> log.add(LoopFailures.forJob("the reclaim", pod, () -> {
      throw new ArithmeticException("Invalid operation");
    }, () -> "refused")));

    assertThat(log).containsExactly("the reclaim for pod team/odd failed: Invalid operation", "refused");
  }

  @Test
  void aRunWithoutASearchChangesNothingAndOneSuccessEndsTheFailure() {
    var failures = new LoopFailures(SchedulerMetrics.NONE);
    Runnable bothThrow = () -> List.of("red", "blue").forEach(team -> search(failures, team, () -> {
      throw new IllegalStateException("broken");
    }));
    for (int run = 0; run < 3; run++) {
      assertThat(failures.notReadyReason()).isEmpty();
      failures.run("reclaim", bothThrow, () -> {});
      failures.run("reclaim", () -> {}, () -> {});
    }
    assertThat(failures.notReadyReason().orElseThrow()).contains("has failed 3 times");

    failures.run("reclaim", () -> {
      search(failures, "green", () -> "found");
      bothThrow.run();
    }, () -> {});
    assertThat(failures.notReadyReason()).isEmpty();
  }

  private static void search(LoopFailures failures, String team, Supplier<String> work) {
    PodInfo pod = PodInfo.of(new PodBuilder().withNewMetadata().withNamespace(team).withName("p").endMetadata().build(),
        EffectiveRequests.upstream());
    PluginExceptions.reportingTo(failure -> {},
        () -> failures.search("reclaim", "the reclaim", pod, () -> Optional.of(team), work, () -> ""));
  }
}
