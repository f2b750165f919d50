package io.berth.preemption;

import static io.berth.testkit.BerthAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.CycleState;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterExtensions;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The dry run's use of other plugins, and the number of nodes that it tries. */
class DryRunTest {
  /** A plugin that follows the pods which a dry run moves, and fails at one of those calls. */
  private record FailsAtCall(int failing, AtomicInteger calls) implements PreFilterPlugin, PreFilterExtensions {
    @Override
    public String name() {
      return "FailsAtCall";
    }

    @Override
    public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
      return PreFilterDecision.ALL_NODES;
    }

    @Override
    public PreFilterExtensions preFilterExtensions() {
      return this;
    }

    @Override
    public Status addPod(CycleState state, PodInfo pod, PodInfo added, NodeInfo node) {
      return answer(node);
    }

    @Override
    public Status removePod(CycleState state, PodInfo pod, PodInfo removed, NodeInfo node) {
      return answer(node);
    }

    private Status answer(NodeInfo node) {
      return calls.incrementAndGet() == failing ? Status.error("lost track of " + node.name()) : Status.SUCCESS;
    }
  }

  @ParameterizedTest(name = "{1}")
  @CsvSource({"1, when the victim is removed", "2, when it is put back", "3, when it is removed again"})
  void aPluginThatFailsToFollowAVictimEndsThePreemptionWithItsError(int failingCall, String when) {
    var bench = new Bench(PreemptionRules.UPSTREAM, new FailsAtCall(failingCall, new AtomicInteger()))
        .nodes(node("n1").cpu("1")).pods(pod("victim").cpu("1").on("n1"));

    assertThat(bench.cycle(pod("p").priority(10).cpu("1")).status()).as(when).isError().hasReasonContaining("lost track of n1");
  }

  @Test
  void noFurtherNodeIsTriedOnceThereAreEnoughCandidates() {
    List<String> tried = new ArrayList<>();
    PreemptionRules noting = PreemptionRules.UPSTREAM.andVictim((preemptor, victim, node) -> {
      tried.add(node.name());
      return PreemptionEligibility.ELIGIBLE;
    });
    var bench = new Bench(new DefaultPreemptionArgs(0, 2), noting);
    Stream.of("n1", "n2", "n3").forEach(name -> bench.nodes(node(name).cpu("1")).pods(pod("on-" + name).cpu("1").on(name)));

    bench.cycle(pod("p").priority(10).cpu("1"));

    assertThat(tried).hasSize(2);
  }
}
