package io.berth.preemption;

import static io.berth.testkit.BerthAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pdb;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.PostFilterPlugin;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterExtensions;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.disruption.DisruptionBudgets;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.preemption.internal.PreemptionObserver;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.ports.QueueRules;
import io.berth.services.internal.ports.QueueSearch;
import io.berth.testkit.PodFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
      return calls.incrementAndGet() == failing ? Status.unschedulable("lost track of " + node.name()) : Status.SUCCESS;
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
  void aPluginThatFailsInTheSearchOfAQueueEndsThePreemptionWithItsError() {
    int callsOfFirstChoice = 3 + 3 + 2; // all are removed and put back, and the small ones are removed again
    var bench = new Bench(PreemptionRules.UPSTREAM, new FailsAtCall(callsOfFirstChoice + 1, new AtomicInteger())).nodes(node("n1").cpu("4"))
        .pods(pod("large").cpu("2").on("n1"));
    Stream.of("small-1", "small-2").forEach(name -> bench.pods(pod(name).cpu("1").on("n1")));
    QueueSearch search = new QueueSearch() {
      @Override
      public String queueOf(PodInfo pod) {
        return "team";
      }

      @Override
      public boolean isOwnerAgainst(PodInfo pod, PodInfo preemptor) {
        return false;
      }

      @Override
      public Optional<QueueSearch.Found> forPod(PodInfo pod, List<PodInfo> possible, QueueSearch.DryRuns runs,
          DisruptionBudgets budgets) {
        return Optional.of(new QueueSearch.Found(List.of(pod.withNodeName("n1")), possible, List.of()))
            .filter(all -> runs.fits("n1", all.victims()));
      }

      @Override
      public Optional<QueueSearch.Found> forGang(PodGroupState gang, List<PodInfo> members, List<PodInfo> possible,
          DisruptionBudgets budgets) {
        return Optional.empty();
      }
    };
    SchedulerServices.of(bench.handle).queueRules.provide(new QueueRules() {
      @Override
      public Optional<QueueSearch> searchFor(PodInfo preemptor) {
        return Optional.of(search);
      }
    });

    assertThat(bench.cycle(pod("p").priority(10).cpu("2")).status()).isError().hasReasonContaining("lost track of n1");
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

  @Test
  void aGroupsMemberOnAnotherNodeIsReportedToPluginsWithThatNode() {
    PodFixture[] members = {pod("here").cpu("1").on("n1"), pod("there").on("never")};
    var groups = new DeclaredGroups();
    groups.add("g", 2, 0, members);
    var bench = new Bench(PreemptionRules.UPSTREAM, groups, new FailsAtCall(2, new AtomicInteger()))
        .nodes(node("n1").cpu("1"), node("never")).pods(members);

    assertThat(bench.cycle(pod("p").priority(10).cpu("1")).status()).hasReasonContaining("lost track of never");
  }

  @Test
  void victimsAreEvictedFromTheMostImportantAlthoughProtectedOnesWereTriedFirst() {
    var bench = new Bench().nodes(node("n1").cpu("2")).budgets(pdb("db").matchLabel("app", "db").disruptionsAllowed(0))
        .pods(pod("protected").label("app", "db").cpu("1").on("n1"), pod("important").priority(5).cpu("1").on("n1"));

    assertThat(bench.victimsOf(pod("p").priority(10).cpu("2"))).containsExactly("important", "protected");
  }

  @Test
  void noMoreThanEnoughCandidatesThatViolateABudgetAreCompared() {
    var bench = new Bench().budgets(pdb("db").matchLabel("app", "db").disruptionsAllowed(0)).nodes(node("small"));
    Stream.of("n1", "n2").forEach(name -> bench.nodes(node(name).cpu("1")).pods(pod("on-" + name).label("app", "db").cpu("1").on(name)));
    List<String> considered = new ArrayList<>();
    PreemptionObserver observer =
        (preemptor, candidates, rejected, chosen) -> considered.add(candidates.size() + " candidate, rejected " + rejected.keySet());
    var plugin = DefaultPreemption.factory(new DefaultPreemptionArgs(0, 1), PreemptionRules.UPSTREAM, observer).create(bench.handle);

    assertThat(bench.handle.pods(pod("p").priority(10).cpu("1")).postFilter((PostFilterPlugin) plugin, "default/p")).isCompleted();

    assertThat(considered).containsExactly("1 candidate, rejected [small]");
  }

  @Test
  void aNodeOnWhichEveryPodCanBeSparedIsNoCandidate() {
    var calls = new AtomicInteger();
    FilterPlugin rejectsOnce = new FilterPlugin() {
      @Override
      public String name() {
        return "RejectsOnce";
      }

      @Override
      public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
        return calls.getAndIncrement() == 0 ? Status.unschedulable("not yet") : Status.SUCCESS;
      }
    };
    var bench = new Bench(PreemptionRules.UPSTREAM, rejectsOnce).nodes(node("n1")).pods(pod("bystander").on("n1"));

    assertThat(bench.cycle(pod("p").priority(10)).status()).hasReasonContaining("No preemption victims found for incoming pod");
  }
}
