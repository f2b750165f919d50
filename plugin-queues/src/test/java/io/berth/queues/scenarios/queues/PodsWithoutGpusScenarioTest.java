package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pods without GPUs are the cheapest victims, but a job with GPUs gains from them only on a node that lacks what they use. */
class PodsWithoutGpusScenarioTest {
  @ParameterizedTest
  @CsvSource({"1, 1, 0", "1, 6, 2", "2, 3, 2"})
  void aReclaimEvictsThemOnlyForTheCpusThatItLacks(int members, int cpusOfEach, long evictedTools) {
    try (var nodes = new BusyNodes()) {
      nodes.add(node("n0").cpu("10").resource(SharedCluster.GPU, "8").obj(), queue(BusyNodes.OWN, "", 8).withQuota("cpu", 10_000),
          queue("borrower", "", 0).withQuota("cpu", 0));
      nodes.add(nodes.running("train", "borrower", 0, 8, 1).cpu("1").obj());
      for (int i = 0; i < 6; i++) {
        nodes.add(pod("tool-" + i).label("kai.scheduler/queue", "borrower").label("job", "tool").cpu("1").on("n0").phase("Running")
            .terminationGracePeriodSeconds(30).obj());
      }
      nodes.submit(IntStream.range(0, members).mapToObj(_ -> nodes.urgent(4).cpu(String.valueOf(cpusOfEach))).toList());

      Map<String, Long> victims = nodes.victimsOfStart();

      assertThat(victims).containsEntry("train", 1L);
      assertThat(victims.getOrDefault("tool", 0L)).isEqualTo(evictedTools);
    }
  }
}
